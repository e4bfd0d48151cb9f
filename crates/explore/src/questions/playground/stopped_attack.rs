//! Finds a run that shows a repair at work.

use document::{Document, Dur};
use kernel::{SimTime, Span};
use scenario::Trial;
use scenario::facts::{Facts, IncidentKind};

use super::RepairCard;
use super::repair::customer;
use crate::kit::catalogue::{Entry, Role};
use crate::kit::new_fault::Form;
use crate::kit::timed_fault::span;

/// Number of starts that are tried for each pause.
const STARTS: usize = 8;
/// Least time for which the run continues after the store has stopped the charge.
const MARGIN: Span = Span::from_secs(1);

/// Returns the document with a pause after which the store stops a charge, and the id of that pause.
pub(super) fn find(calm: &Document, catalogue: &[Entry]) -> Option<(Document, String)> {
    let scenario = calm.scenario().ok()?;
    // A key is meant for a call that is sent again, and a fence for a holder that is late.
    let preferred = if RepairCard::IdempotencyKey.is_on(&scenario) { Role::Store } else { Role::Holder };
    let is_pause = |entry: &&Entry| {
        matches!(
            (entry.role, entry.fault.form),
            (Role::Holder | Role::Store, Form::Pause | Form::PauseBeforeSend)
        )
    };
    let mut pauses: Vec<&Entry> = catalogue.iter().filter(is_pause).collect();
    kernel::order::by_key(&mut pauses, |entry| (entry.role != preferred, entry.fault.length));
    for Entry { fault, starts, .. } in pauses {
        for start in starts.all().take(STARTS) {
            let Some((mut attacked, id)) = fault.alone_in(calm, span(start)) else { continue };
            let (run, facts) = Trial::new(&attacked.scenario().ok()?).settle_with_facts();
            let is_harmless = run.verdict.duplicates == 0 && !run.assessment.is_unsafe;
            if is_harmless && let Some(stopped) = first_stopped_charge(&facts) {
                let end = (stopped + MARGIN).since(SimTime::ZERO).rounded_up_to(MARGIN);
                attacked.set("duration", &Dur(end.max(scenario.duration.0)).to_string()).ok()?;
                return Some((attacked, id));
            }
        }
    }
    None
}

/// Returns the instant at which the store first rejects a charge, or else recognizes the key of one.
fn first_stopped_charge(facts: &Facts) -> Option<SimTime> {
    let rejected = facts.writes.iter().find(|write| !write.accepted && customer(write.kind).is_some());
    let known =
        facts.incidents.iter().find(|incident| matches!(incident.what, IncidentKind::Replayed { .. }));
    rejected.map(|write| write.at).or(known.map(|incident| incident.at))
}
