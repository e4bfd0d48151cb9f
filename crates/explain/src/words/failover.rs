//! Describes what a failover does to the leases.

use document::text::possessive;
use judge::facts::{Facts, Failover, LeaseFate};
use judge::world::topology::Topology;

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
