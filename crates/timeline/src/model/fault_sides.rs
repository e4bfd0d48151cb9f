//! The side of a network fault on which a picture shows it.

use kernel::HostId;
use scenario::Member;
use scenario::facts::{Block, FaultTarget};

/// Returns the hosts on the smaller side of a network fault. Of equal sides, it is that of the first sender.
pub(crate) fn smaller_side(links: &[(HostId, HostId)]) -> Vec<HostId> {
    let Some(&(sender, receiver)) = links.first() else { return Vec::new() };
    let senders: Vec<_> = links.iter().filter(|(_, to)| *to == receiver).map(|(from, _)| *from).collect();
    let receivers: Vec<_> = links.iter().filter(|(from, _)| *from == sender).map(|(_, to)| *to).collect();
    if receivers.len() < senders.len() { receivers } else { senders }
}

/// Returns true if a fault hits a process, unless that is on the larger side of a network fault.
pub(crate) fn is_shown_on(block: &Block, member: &Member) -> bool {
    match &block.target {
        FaultTarget::Links(links) => smaller_side(links).contains(&member.host),
        _ => block.affects(member.process, member.host),
    }
}

/// Returns true if a fault hits a process or its host, and not only its links.
pub(crate) fn hits_directly(block: &Block, member: &Member) -> bool {
    !matches!(block.target, FaultTarget::Links(_)) && block.affects(member.process, member.host)
}
