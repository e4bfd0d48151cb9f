//! The way from the open scenario to the run on the screen. The run of a tolerance can take the scenario's place, and that
//! of a cell the place of either. Each of them is a stop, with an entry in the browser's history.

use document::Document;
use leptos::prelude::*;
use scenario::link::Link;
use serde::{Deserialize, Serialize};

use crate::state::cell::{Selection, ShownCell, TableKind};
use crate::state::lesson::{Lesson, Playground};
use crate::state::locks::Locks;
use crate::state::session::{Bookmark, OpenRequest, Session};
use crate::state::tab::{LOCKS_IN_LINK, OpenTab};
use crate::state::tune::Tuner;

#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Stop {
    pub(crate) fragment: String,
    /// Id of the user's scenario. Its last version takes precedence over the link's document.
    pub(crate) id: Option<String>,
    pub(crate) kind: StopKind,
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(crate) enum StopKind {
    /// With its title.
    Scenario(String),
    /// With the name of its figure.
    Tolerance(String),
    /// With the position of the fence's switch, if the cell is in the table of locks.
    Cell(Box<ShownCell>, bool),
}

impl Stop {
    pub(crate) fn new(Bookmark { link, id }: Bookmark, tab: &str, kind: StopKind) -> Self {
        Self { fragment: Link { tab: Some(tab.to_owned()), ..link }.fragment(), id, kind }
    }

    /// Returns true if both have the same run, whatever their playheads and tabs.
    fn has_run_of(&self, other: &Self) -> bool {
        let document = |stop: &Self| {
            let link = Link::parse(&stop.fragment).ok()?;
            Some((link.story, link.variant, link.changes, link.text))
        };
        self.kind == other.kind && self.id == other.id && document(self) == document(other)
    }
}

/// Returns the number of stops with which both begin.
fn common(one: &[Stop], other: &[Stop]) -> usize {
    one.iter().zip(other).take_while(|(one, other)| one.has_run_of(other)).count()
}

#[derive(Clone, Copy)]
pub(crate) struct Trail {
    session: Session,
    tabs: OpenTab,
    lesson: Lesson,
    playground: Playground,
    selection: Selection,
    locks: Locks,
    tuner: Tuner,
    /// The kinds of the stops after the first.
    pub(crate) further: Memo<Vec<StopKind>>,
}

impl Trail {
    pub(crate) fn from_context() -> Self {
        let (selection, locks, tuner) =
            (Selection::from_context(), Locks::from_context(), Tuner::from_context());
        let further = Memo::new(move |_| {
            let cell = |cell| StopKind::Cell(Box::new(cell), untrack(|| locks.is_fenced()));
            tuner
                .shown_figure()
                .map(StopKind::Tolerance)
                .into_iter()
                .chain(selection.shown.get().map(cell))
                .collect()
        });
        Self {
            session: Session::from_context(),
            tabs: OpenTab::from_context(),
            lesson: Lesson::from_context(),
            playground: Playground::from_context(),
            selection,
            locks,
            tuner,
            further,
        }
    }

    /// Returns the scenario, followed by the runs in its place. The last stop is on the screen.
    pub(crate) fn stops(self) -> Vec<Stop> {
        let is_from_locks =
            untrack(|| self.selection.place()).is_some_and(|place| place.table == TableKind::Locks);
        let tab = if is_from_locks { LOCKS_IN_LINK.to_owned() } else { self.tabs.name_in_link() };
        let (title, own) = untrack(|| self.tuner.own());
        let stop = |kind: StopKind| {
            let StopKind::Cell(shown, _) = &kind else {
                return Stop::new(self.session.bookmark(), &tab, kind);
            };
            match shown.cell.run.as_deref().map(Document::parse) {
                Some(Ok(run)) => Stop::new(Bookmark { link: Link::to_whole(&run), id: None }, "steps", kind),
                Some(Err(_)) | None => Stop::new(self.session.bookmark(), &tab, kind),
            }
        };
        let first = Stop::new(own, &tab, StopKind::Scenario(title));
        [first].into_iter().chain(self.further.get_untracked().into_iter().map(stop)).collect()
    }

    /// Moves to other stops of the same scenario, which stays as it is. Returns false if it has to be opened.
    pub(crate) fn move_to(self, wanted: &[Stop]) -> bool {
        let now = self.stops();
        let common = common(&now, wanted);
        // A draft in the run of a tolerance would refuse the way back.
        let has_draft =
            self.session.draft.read_untracked().is_some() && untrack(|| self.tuner.shown_figure()).is_some();
        if common == 0 || has_draft || now.len().max(wanted.len()) == 1 {
            return false;
        }
        for left in now[common..].iter().rev() {
            match left.kind {
                StopKind::Cell(..) => self.selection.go_back(self.tabs),
                StopKind::Tolerance(_) | StopKind::Scenario(_) => self.tuner.go_back(),
            }
        }
        self.follow(wanted, common);
        true
    }

    /// Shows what a link names besides its document, which is open. Only `tab=lesson` and `has_lesson` open a lesson.
    pub(crate) fn show_parts_of(self, link: &Link, has_lesson: bool) {
        // Earlier releases left out the tab "Now". Their links always have the playhead.
        self.tabs.follow_link(link.tab.as_deref().or(link.at.map(|_| "now")));
        let names_lesson = link.tab.as_deref() == Some("lesson");
        if names_lesson && link.variant.is_none() {
            self.lesson.open(true);
        } else if names_lesson || has_lesson {
            self.lesson.resume();
        }
        self.playground.follow_link(link.tab.as_deref());
    }

    /// Shows the stops from this index on. Those before it are shown already.
    pub(crate) fn follow(self, stops: &[Stop], from: usize) {
        for (nth, stop) in stops.iter().enumerate().skip(from) {
            match &stop.kind {
                StopKind::Scenario(_) => {}
                StopKind::Tolerance(figure) => _ = self.show_tolerance(figure, stop),
                StopKind::Cell(shown, is_fenced) => {
                    if shown.place.table == TableKind::Locks {
                        self.locks.prepare_with_fence(*is_fenced);
                    } else if let Some(Ok(table)) =
                        stops[..nth].last().map(|stop| Link::parse(&stop.fragment))
                    {
                        self.tabs.follow_link(table.tab.as_deref());
                    }
                    self.tabs.shows_locks.set(false);
                    self.selection.show(ShownCell::clone(shown));
                }
            }
        }
    }

    fn show_tolerance(self, figure: &str, stop: &Stop) -> Option<()> {
        let (session, link) = (self.session, Link::parse(&stop.fragment).ok()?);
        if let Some(id) = &stop.id {
            // An edit has made the run one of the user's scenarios.
            let run = OpenRequest::of(&link).ok()?;
            self.tuner.show_edited_run(
                figure,
                &|| session.return_to(run.clone(), Some(id)),
                |session, own| {
                    if let Ok(request) = OpenRequest::of(&own.link) {
                        session.return_to(request, own.id.as_deref());
                    }
                },
            );
        } else {
            self.tuner.show_run(figure, &link.document().ok()?);
            link.at.into_iter().for_each(|at| session.seek(at));
        }
        self.tabs.follow_link(link.tab.as_deref());
        Some(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn only_the_document_and_its_owner_tell_two_stops_apart() {
        let stop = |link: &str, id: Option<&str>, kind| Stop {
            fragment: format!("v=1&story=billing{link}"),
            id: id.map(str::to_owned),
            kind,
        };
        let own = |link, id| stop(link, id, StopKind::Scenario("Billing".to_owned()));
        let run = |figure: &str| stop("&=lock.ttl=9s", None, StopKind::Tolerance(figure.to_owned()));
        let now = [own("&tab=tune&at=4s", None), run("pause")];
        for (wanted, shared) in [
            (vec![own("&tab=steps&at=9s&fault=a-pause", None)], 1),
            (vec![own("", None), run("pause")], 2),
            (vec![own("", None), run("latency")], 1),
            (vec![own("&variant=unfenced", None), run("pause")], 0),
            (vec![own("&=lock.ttl=12s", None)], 0),
            (vec![own("", Some("mine"))], 0),
        ] {
            assert_eq!(common(&now, &wanted), shared, "{}", wanted[0].fragment);
        }
    }
}
