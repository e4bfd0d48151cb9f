//! Describes a failover.

use document::text::{length, possessive};
use judge::facts::{Facts, Failover, LeaseFate, Succession};
use judge::world::topology::Topology;

/// Describes the time without a leader, the successor and the fate of each lease.
pub fn failover_sentence(failover: &Failover, facts: &Facts, topology: &Topology) -> String {
    let server = topology.name(failover.server);
    let successor =
        failover.successor.map(|(next, since)| (topology.name(next), length(since.since(failover.from))));
    let text = match (failover.how, successor) {
        (Succession::Election, Some((next, gap))) => {
            format!("{server} crashes. After {gap} without a leader, {next} is elected.")
        }
        (Succession::Promotion, Some((next, gap))) => {
            format!("{server} crashes. After {gap} without a primary, {next} is promoted.")
        }
        (Succession::Restart, Some((_, gap))) if topology.only_server().is_none() => {
            format!("{server} crashes. It is the primary again after {gap}, before any replica is promoted.")
        }
        (Succession::Restart, Some((_, gap))) => {
            format!("{server} is the only server, so this is a restart. It serves again after {gap}.")
        }
        (Succession::Election, None) => {
            format!("{server} crashes. No leader is elected before the run ends.")
        }
        (Succession::Promotion, None) => {
            format!("{server} crashes. No replica is promoted before the run ends.")
        }
        (Succession::Restart, None) => {
            format!("{server} is the only server. It does not serve again before the run ends.")
        }
    };
    text + &lease_fates(failover, facts, topology)
}

/// Describes the fate of each lease. Each sentence follows a space.
pub fn lease_fates(failover: &Failover, facts: &Facts, topology: &Topology) -> String {
    let mut text = String::new();
    for &(index, fate) in &failover.leases {
        let lease = &facts.leases[index];
        let owner = possessive(topology.name(lease.worker));
        let what = lease.noun();
        let is_one_of_several =
            failover.leases.iter().any(|(other, _)| facts.leases[*other].lock != lease.lock);
        let of = if is_one_of_several { format!(" on {}", lease.lock) } else { String::new() };
        let outcome = match fate {
            LeaseFate::Restarted => "is restarted at full length",
            LeaseFate::Kept => "is kept",
            LeaseFate::Lost => "is lost",
            LeaseFate::Expired => "has expired by then",
        };
        text += &format!(" {owner} {what}{of} {outcome}.");
    }
    text
}
