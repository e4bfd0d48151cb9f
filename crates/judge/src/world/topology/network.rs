//! The links between the hosts.

use actors::Actor;
use document::model::{Link, Network};
use kernel::{HostId, LinkSpec, Plan, Span};

use super::{Topology, hosts_of, others};

pub(super) fn links(network: &Network, topology: &Topology, plan: &mut Plan<Actor>) {
    plan.link_all(default_spec(network));
    for link in &network.link {
        let (spec, (from, to)) = (spec_of(network, link), ends(link, topology));
        for &a in &from {
            for &b in to.iter().filter(|&&b| b != a) {
                plan.link(a, b, spec);
                if link.both_ways {
                    plan.link(b, a, spec);
                }
            }
        }
    }
}

/// Returns the mean time that a message takes from one host to another, without faults.
pub fn usual_delay(network: &Network, topology: &Topology, sender: HostId, receiver: HostId) -> Span {
    let own = network.link.iter().rfind(|link| {
        let (from, to) = ends(link, topology);
        let leads = |a, b| from.contains(&a) && to.contains(&b);
        leads(sender, receiver) || (link.both_ways && leads(receiver, sender))
    });
    let spec = own.map_or_else(|| default_spec(network), |link| spec_of(network, link));
    spec.delay + spec.jitter.scaled(1, 2)
}

fn default_spec(network: &Network) -> LinkSpec {
    LinkSpec {
        delay: network.delay.map_or(Span::from_millis(1), |delay| delay.0),
        jitter: network.jitter.0,
        loss: network.loss.0,
        duplicate: network.duplicate.0,
    }
}

fn spec_of(network: &Network, link: &Link) -> LinkSpec {
    let all = default_spec(network);
    LinkSpec {
        delay: link.delay.map_or(all.delay, |delay| delay.0),
        jitter: link.jitter.map_or(all.jitter, |jitter| jitter.0),
        loss: link.loss.map_or(all.loss, |loss| loss.0),
        duplicate: link.duplicate.map_or(all.duplicate, |duplicate| duplicate.0),
    }
}

/// Returns the senders and the receivers of a link.
fn ends(link: &Link, topology: &Topology) -> (Vec<HostId>, Vec<HostId>) {
    let (from, to) = (hosts_of(link.from.iter(), topology), hosts_of(link.to.iter(), topology));
    let from = from.unwrap_or_else(|| others(topology, to.as_deref().unwrap_or_default()));
    let to = to.unwrap_or_else(|| others(topology, &from));
    (from, to)
}
