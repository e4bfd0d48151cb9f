//! Keeps bands up to date with their task.

use leptos::prelude::*;
use scenario::Band;

use crate::state::search::{BandQuestion, BandTask, Report, Status, Task, Ticket, submit};
use crate::state::session::Session;

/// The bands so far.
#[derive(Clone, Default)]
pub(crate) struct Bands {
    pub(crate) all: Vec<Band>,
    /// Progress in percent; `None` if no search runs.
    pub(crate) progress: Option<u32>,
    /// True if the bands belong to the document before the last edit.
    pub(crate) is_outdated: bool,
    /// See [`explore::AttackRows::further_attack`].
    pub(crate) further_attack: Option<String>,
    question: Option<BandQuestion>,
}

impl Bands {
    /// Returns the bands once they are complete. Before that, a single sample would look like a thin line.
    pub(crate) fn complete(&self) -> &[Band] {
        if self.progress.is_none() { &self.all } else { &[] }
    }

    /// Returns the complete band with this name.
    pub(crate) fn named(&self, name: &str) -> Option<&Band> {
        self.complete().iter().find(|band| band.name == name)
    }

    /// Returns the value of `data-state`, by which the style sheet makes unfinished bands pale.
    pub(crate) fn state(&self) -> &'static str {
        match self.progress {
            None if self.all.is_empty() => "none",
            None => "complete",
            Some(_) if self.is_outdated => "outdated",
            Some(_) => "coarse",
        }
    }
}

/// Returns the bands of a task. Their search stops when the task changes or goes.
pub(crate) fn searched(session: Session, task: Memo<Option<BandTask>>) -> RwSignal<Bands> {
    let found = RwSignal::new(Bands::default());
    let take = move |Status { permille, is_over, report }| {
        let Some(report) = report else { return };
        let Some(mut found) = found.try_write() else { return };
        found.progress = (!is_over).then_some(permille / 10);
        found.is_outdated = false;
        found.all.clear();
        match report {
            Report::Bands { bands, further_attack } => {
                found.all.extend(bands.into_iter().map(Band::from));
                found.further_attack = further_attack;
            }
            Report::Failed(why) => session.notice.set(Some(why)),
            _ => {}
        }
    };
    Effect::new(move |previous: Option<Option<Ticket>>| {
        drop(previous);
        let task = task.get();
        let question = task.as_ref().map(|task| task.question.clone());
        let mut bands = found.write();
        if bands.question != question {
            *bands = Bands { question, ..Bands::default() };
        }
        let task = task?;
        (bands.progress, bands.is_outdated) = (Some(0), true);
        Some(submit(Task::Bands(task), take))
    });
    found
}
