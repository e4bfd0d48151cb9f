//! What the risks of a lock's settings depend on. Each kind lists its own.

use locks::Usage;

use crate::model::{At, Client, Fault, FaultKind, Scenario};
use crate::product::FixedBehavior;
use crate::text::fault_text::FaultDetails;

/// Returns false only if a fault certainly does not refer to a server. A restore and an anchor can name any.
fn may_name(fault: &Fault, server: &str) -> bool {
    let FaultDetails { on, from, to, .. } = FaultDetails::of(fault);
    let has_time = matches!(fault.at(), At::Instant(_));
    !has_time
        || fault.kind() == FaultKind::Restore
        || [on, from, to].iter().any(|names| names.contains(server))
}

pub(super) fn usage(scenario: &Scenario) -> Usage {
    let Scenario { fault, lock, worker, .. } = scenario;
    let names_other_server = |fault| lock.nodes().iter().skip(1).any(|server| may_name(fault, server));
    Usage {
        is_restored: fault.iter().any(|fault| fault.enabled() && fault.kind() == FaultKind::Restore),
        deletes_free_key: worker
            .iter()
            .any(|worker| Client::of(scenario, worker).has(FixedBehavior::DeletesFreeKey)),
        has_store: scenario.has_store_in_database(),
        has_plain_names: worker.iter().any(|worker| worker.release_checks_owner != Some(true)),
        needs_all_servers: fault.iter().any(names_other_server),
    }
}
