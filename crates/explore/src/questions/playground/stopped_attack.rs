//! Finds a run that shows a repair at work.

use document::{Document, Dur, Path, ScenarioKey, skip_invalid};
use kernel::{SimTime, Span};
use scenario::facts::{Facts, IncidentKind};
use scenario::{Colour, Move, Trial, simulate};

use super::RepairCard;
use super::repair::customer;
use crate::kit::catalogue::{Entry, Role};
use crate::kit::new_fault::Form;
use crate::kit::sweep::Survey;

/// Returns the document with a pause after which the store stops a charge, and the id of that pause.
pub(super) fn find(calm: &Document, survey: &Survey) -> Option<(Document, String)> {
    let scenario = calm.scenario().ok()?;
    // A key is meant for a call that is sent again, and a fence for a holder that is late.
    let preferred = if RepairCard::IdempotencyKey.is_on(&scenario) { Role::Store } else { Role::Holder };
    let is_pause = |entry: &&Entry| {
        matches!(
            (entry.role, entry.fault.form),
            (Role::Holder | Role::Store, Form::Pause | Form::PauseBeforeSend)
        )
    };
    let mut pauses: Vec<&Entry> = survey.entries.iter().filter(is_pause).collect();
    kernel::order::by_key(&mut pauses, |entry| entry.role != preferred);
    // The shortest pause that shows it makes the clearest picture.
    let mut lengths = survey.lengths.all();
    kernel::order::by_key(&mut lengths, |length| *length);
    for (entry, length) in
        pauses.into_iter().flat_map(|entry| lengths.iter().map(move |length| (entry, *length)))
    {
        let fault = entry.fault.resized(length);
        for start in survey.first_starts(entry) {
            let Some((mut attacked, id)) = fault.alone_in(calm, start) else { continue };
            let (settled, facts) = Trial::new(&attacked.scenario().ok()?).settle_with_facts();
            if !has_stopped_charge(&facts) {
                continue;
            }
            let end = settled.end.since(SimTime::ZERO).rounded_up_to(Span::from_secs(1));
            let duration = Dur(end.max(scenario.duration.0)).to_string();
            skip_invalid(attacked.edit(&Path::scenario(ScenarioKey::DURATION), &duration))?;
            // In an amber run, something else has gone wrong, and the headline would be about that.
            if simulate(&attacked.scenario().ok()?).banner(Move::Opened).colour == Colour::Green {
                return Some((attacked, id));
            }
        }
    }
    None
}

/// Returns true if the store has rejected a charge, or has recognized the key of one.
fn has_stopped_charge(facts: &Facts) -> bool {
    facts.writes.iter().any(|write| !write.accepted && customer(write.kind).is_some())
        || facts.incidents.iter().any(|incident| matches!(incident.what, IncidentKind::Replayed { .. }))
}
