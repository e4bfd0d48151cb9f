//! What the run adds to a line: the workers at the playhead, the selected pause, and the deciding write.

use kernel::ProcessId;
use leptos::prelude::*;
use scenario::Run;
use scenario::facts::Write;
use scenario::listing::Position;

use super::Listing;
use crate::state::playback::Playback;
use crate::timeline::{TimelineContext, fault_named};
use crate::ui::colours::hue_colour;

/// Number of workers that a line names.
const WORKERS_MAX: usize = 3;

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
    worker: ProcessId,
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
            (!is_ahead).then(|| DecidingWrite { line, worker: write.worker, tag: outcome(&run, write) })
        });
        Self { listing, timeline: TimelineContext::from_context(), positions, paused, write }
    }

    pub(super) fn of(self, line: usize) -> Vec<Tag> {
        let paused = self.paused.get().filter(|paused| paused.line == line);
        let mut here = self.positions.get();
        let write = self.write.get().filter(|write| write.line == line);
        // A line names each worker once.
        let named = [paused.map(|paused| paused.worker), write.as_ref().map(|write| write.worker)];
        here.retain(|position| position.line == line && !named.contains(&Some(position.worker)));
        let mut tags =
            Vec::from_iter(paused.map(|paused| self.of_worker("pause", paused.worker, " is paused here")));
        for position in here.iter().take(WORKERS_MAX) {
            tags.push(self.of_worker(
                "worker",
                position.worker,
                if position.is_paused { ", paused" } else { "" },
            ));
        }
        if here.len() > WORKERS_MAX {
            tags.push(Tag {
                kind: "more",
                text: format!("+{}", here.len() - WORKERS_MAX),
                colour: "var(--ink-soft)".to_owned(),
            });
        }
        tags.extend(write.map(|write| write.tag));
        tags
    }

    fn of_worker(self, kind: &'static str, worker: ProcessId, words: &str) -> Tag {
        let text = format!("{}{words}", self.listing.session.run.read().name(worker));
        Tag { kind, text, colour: hue_colour(self.timeline.hue(worker)) }
    }
}

fn outcome(run: &Run, write: &Write) -> Tag {
    let (words, colour) = match (write.stale, write.accepted) {
        (true, true) => {
            ("stale, accepted", if write.does_damage() && run.assessment.is_unsafe { "bad" } else { "warn" })
        }
        (true, false) => ("stale, rejected", "good"),
        (false, true) => (if write.duplicates > 0 { "applied again" } else { "without the lock" }, "bad"),
        (false, false) if write.is_wrongly_rejected(&run.facts, &run.topology) => ("rejected", "warn"),
        (false, false) => ("rejected", "good"),
    };
    Tag {
        kind: "write",
        text: format!("{}: {words}", run.name(write.worker)),
        colour: format!("var(--{colour})"),
    }
}
