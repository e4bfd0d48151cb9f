//! What the run adds to a line: the workers at the playhead, the selected pause, and the deciding write.

use leptos::prelude::*;
use scenario::Run;
use scenario::facts::Write;
use scenario::listing::Position;

use super::Listing;
use crate::state::fault_info::fault_named;
use crate::state::playback::Playback;
use crate::timeline::TimelineContext;
use crate::ui::colours::hue_colour;

/// Number of workers that a line names.
const WORKERS_MAX: usize = 3;
/// Colour of a tag for several workers.
const SEVERAL: &str = "var(--ink-soft)";

#[derive(Clone, PartialEq)]
pub(super) struct Tag {
    /// Value of `data-tag`.
    pub(super) kind: &'static str,
    pub(super) text: String,
    pub(super) colour: String,
}

#[derive(Clone, PartialEq)]
struct DecidingWrite {
    line: usize,
    tag: Tag,
}

#[derive(Clone, Copy)]
pub(super) struct Tags {
    listing: Listing,
    timeline: TimelineContext,
    positions: Memo<Vec<Position>>,
    paused: Memo<Option<Position>>,
    write: Memo<Option<DecidingWrite>>,
}

impl Tags {
    pub(super) fn new(listing: Listing) -> Self {
        let Listing { session, program, .. } = listing;
        // During a long simulation, the run is that of an earlier program.
        let run = move || session.progress.read().is_none().then(|| session.run.get());
        let shown_until = Playback::from_context().shown_until;
        let positions = Memo::new(move |_| {
            // While a write travels, its worker is still at that line.
            let at = shown_until.get().map_or(session.at(), |until| until.min(session.at()));
            run().map_or_else(Vec::new, |run| program.read().positions(&run, at))
        });
        let paused = Memo::new(move |_| {
            let (id, run) = (session.selected_fault.get()?, run()?);
            program.read().interrupted_by(&run, fault_named(&run.topology, &id)?)
        });
        let write = Memo::new(move |_| {
            let run = run()?;
            let (line, write) = program.read().deciding_write(&run)?;
            let is_ahead = session.hides_result() || shown_until.get().is_some_and(|until| until < write.at);
            (!is_ahead).then(|| DecidingWrite { line, tag: outcome(&run, write) })
        });
        Self { listing, timeline: TimelineContext::from_context(), positions, paused, write }
    }

    /// Returns the most important tag of a line.
    pub(super) fn of(self, line: usize) -> Option<Tag> {
        if let Some(write) = self.write.get().filter(|write| write.line == line) {
            return Some(write.tag);
        }
        let run = self.listing.session.run.get();
        let colour_of = |position: Position| hue_colour(self.timeline.hue(position.worker));
        if let Some(paused) = self.paused.get().filter(|paused| paused.line == line) {
            let text = format!("{} is paused here", run.name(paused.worker));
            return Some(Tag { kind: "pause", text, colour: colour_of(paused) });
        }
        let mut here = self.positions.get();
        here.retain(|position| position.line == line);
        let names: Vec<&str> = here.iter().map(|position| run.name(position.worker)).collect();
        let (text, colour) = match here[..] {
            [] => return None,
            [only] if only.is_paused => (format!("{}, paused", names[0]), colour_of(only)),
            [only] => (names[0].to_owned(), colour_of(only)),
            _ if here.len() <= WORKERS_MAX => (names.join(", "), SEVERAL.to_owned()),
            _ => (format!("{} workers", here.len()), SEVERAL.to_owned()),
        };
        Some(Tag { kind: "worker", text, colour })
    }
}

fn outcome(run: &Run, write: &Write) -> Tag {
    let (words, colour) = match (write.stale, write.accepted) {
        _ if write.is_lost_ack() => ("accepted, but lost", "bad"),
        (true, true) => {
            ("stale, accepted", if write.does_damage() && run.assessment.is_unsafe { "bad" } else { "warn" })
        }
        (true, false) => ("stale, rejected", "good"),
        (false, true) if write.duplicates > 0 => ("applied again", "bad"),
        (false, true) => ("without the lock", if run.assessment.is_unsafe { "bad" } else { "warn" }),
        (false, false) if write.is_wrongly_rejected(&run.facts, &run.topology) => ("rejected", "warn"),
        (false, false) => ("rejected", "good"),
    };
    Tag {
        kind: "write",
        text: format!("{}: {words}", run.name(write.worker)),
        colour: format!("var(--{colour})"),
    }
}
