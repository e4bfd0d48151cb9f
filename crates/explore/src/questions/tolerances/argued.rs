//! The keys and steps that a proof takes into account. With any other one, also one that the format gains later, a
//! figure is sampled, and [runs of the scenario itself](super::own_runs) are among the samples.

use document::model::Worker;
use document::{Document, Table, Value};

use super::{Configuration, Figure};

/// Returns the accepted keys of a table; `None` if all are. One with `=` is accepted with that value only.
fn argued(table: &str) -> Option<&'static str> {
    Some(match table {
        // The first four change a run. The others do not, or a figure holds for all their values.
        "" => {
            "network lock store worker $schema version title about takeaway subject keywords source duration \
             takeover_goal deployment starts seed fault assumed spelling focus expect variant recording step"
        }
        // Experiments have these unchanged, and `bounds` has the conditions for their values.
        "network" | "link" => "delay jitter link from to both_ways",
        // A claim or a release in several requests can be interrupted, and experiments begin after the claim.
        "lock" => {
            "kind nodes ttl disk_latency leader term revision heartbeat election_timeout pre_vote check_quorum clock \
             expiry_check promote_extend min_ttl token initial_counter persistence retry renew_deadline jitter \
             takeover clock_margin duration_of transitions epoch timestamps drift claim=atomic release=atomic \
             release=keep"
        }
        // The keys from `address` on concern only the stores.
        "worker" => {
            "name extends start program shutdown client ttl margin wait renew on_lock_loss restart on_lost_claim \
             release_on_terminate release_checks_owner address send_token store_timeout on_store_timeout \
             on_rejected_write"
        }
        "renew" => {
            "every first timeout retry backoff anchor clock give_up check_every automatic schedule blocking attempts \
             max_failures on_loss exposes_stop_time release_on_give_up reuse_lease retransmit during_shutdown"
        }
        // Such a store answers at once, and a client renews while its program works or writes.
        "store" => "name kind lock effect equal_token fence_ttl",
        "program" | "steps" => {
            "acquire release work until claim read write effects finish repeat items steps check"
        }
        // The keys of a fault or a lesson change nothing, and those of `wait`, `restart` and so on are all kept.
        _ => return None,
    })
}

/// Returns true if the proof of a figure takes all parts of a document into account.
pub(super) fn is_argued(document: &Document, configuration: &Configuration, figure: Figure) -> bool {
    // A check can only stop a holder sooner, and `shutdown` steps follow only a loss or a request to stop.
    let decides = match figure {
        Figure::TakeoverStop | Figure::Overlap => "shutdown",
        _ if figure.is_waiting_time() => "",
        _ => "check",
    };
    // The figures are those of the holder's client, for one lock.
    let Configuration { scenario, holder, lock_name, .. } = configuration;
    let is_alike = |worker: &Worker| {
        let Worker { name, extends, start, program, .. } = holder.clone();
        let has_client = Worker { name, extends, start, program, ..worker.clone() } == *holder;
        worker.locks().iter().all(|lock| lock == lock_name && has_client)
    };
    let accepts = |key| document.at(key).is_some_and(|value| accepts("", key, value, decides));
    scenario.worker.iter().all(is_alike) && document.top_level_keys().all(accepts)
}

/// Returns true if a key of a table is accepted, with all keys below it.
fn accepts(table: &str, key: &str, value: &Value, decides: &str) -> bool {
    let Some(accepted) = argued(table) else { return true };
    let with_value = format!("{key}={}", value.as_str().unwrap_or_default());
    let tables = value.as_array().unwrap_or(std::slice::from_ref(value)).iter().filter_map(Value::as_table);
    key != decides
        && accepted.split(' ').any(|name| name == key || name == with_value)
        && tables.flat_map(Table::iter).all(|(inner, value)| accepts(key, inner, value, decides))
}
