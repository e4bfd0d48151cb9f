//! State of the tab Tune: the settings of the lock, and the run of a figure that is on the timeline in
//! place of the user's scenario.

mod advice;
mod sheet;
mod sliders;

use document::Document;
use editor::{Grip, Input, Move};
use explore::Settings;
use kernel::Span;
use leptos::prelude::*;
use scenario::Tone;

use crate::state::search::{Goal, reason};
use crate::state::session::{Bookmark, Session, ValidDocument, decisive_instant};
use crate::ui::shared::Shared;
pub(crate) use advice::Adviser;
pub(crate) use sheet::{Figures, TradeOffs};
pub(crate) use sliders::{Slider, Sliders};

/// The scenario whose settings are tuned.
#[derive(Clone, Copy)]
pub(crate) struct Tuner {
    session: Session,
    shown: RwSignal<Option<ShownRun>>,
    /// The open scenario, or the user's own while the run of a figure is open and unchanged.
    subject: Memo<Shared<ValidDocument>>,
    /// Changes if the figures of the subject can change.
    configuration: Memo<String>,
    /// The goal that was asked for last.
    pub(crate) goal: RwSignal<Option<Goal>>,
    demonstrate: Demonstrate,
}

/// Makes a change that only shows something. The page passes [`Session::demonstrate`]. An embedded figure saves nothing,
/// and is linked without the library.
type Demonstrate = fn(Session, &dyn Fn());

/// Opens a scenario that was left.
type Reopen = fn(Session, &Bookmark);

/// The run of a figure, and the scenario that it has replaced.
#[derive(Clone)]
struct ShownRun {
    figure: String,
    run: Shared<ValidDocument>,
    own: Shared<ValidDocument>,
    own_bookmark: Bookmark,
    /// Set if the run was opened as a scenario, and so is no revision of the user's own.
    reopen: Option<Reopen>,
}

impl Tuner {
    /// Returns the goal with which the form begins. An outage does not affect a holder that never renews its lease.
    pub(crate) fn usual_goal(self) -> Goal {
        let scenario = &self.subject.get().scenario;
        let holder = scenario.worker.iter().find(|worker| !worker.locks().is_empty());
        match holder.map(|holder| document::model::Client::of(scenario, holder)) {
            Some(client) if !client.renews => Goal {
                fault: explore::Figure::Job.name().to_owned(),
                survive: document::Dur(client.work_under_lock()).to_string(),
                takeover: String::new(),
            },
            Some(_) | None => Goal::default(),
        }
    }

    pub(crate) fn new(session: Session, goal: RwSignal<Option<Goal>>, demonstrate: Demonstrate) -> Self {
        let shown: RwSignal<Option<ShownRun>> = session.scope.signal();
        let subject = Memo::new(move |_| {
            let open = session.document.get();
            let is_unchanged =
                |shown: &ShownRun| shown.reopen.is_none() && shown.run.document == open.document;
            shown.get().filter(is_unchanged).map_or(open, |shown| shown.own)
        });
        let configuration = Memo::new(move |_| configuration(&subject.read().document));
        Self { session, shown, subject, configuration, goal, demonstrate }
    }

    pub(crate) fn from_context() -> Self {
        expect_context()
    }

    /// Returns the run of a figure if it is open, also after edits.
    fn shown(self) -> Option<ShownRun> {
        let open = self.session.document.get();
        self.shown.get().filter(|shown| shown.run.scenario.title == open.scenario.title)
    }

    /// Returns the name of the figure whose run is open.
    pub(crate) fn shown_figure(self) -> Option<String> {
        self.shown().map(|shown| shown.figure)
    }

    /// Returns the title and the bookmark of the scenario that is open, or that the run of a figure has replaced.
    pub(crate) fn own(self) -> (String, Bookmark) {
        let (own, bookmark) = self.own_revision();
        (own.scenario.title.clone(), bookmark)
    }

    fn own_revision(self) -> (Shared<ValidDocument>, Bookmark) {
        match untrack(|| self.shown()) {
            Some(shown) => (shown.own, shown.own_bookmark),
            None => (self.session.document.get_untracked(), self.session.bookmark()),
        }
    }

    /// Opens the run of a figure, as one undo step.
    pub(crate) fn show_run(self, figure: &str, run: &Document) {
        let session = self.session;
        if untrack(|| self.shown()).is_some_and(|shown| shown.reopen.is_some()) {
            self.go_back();
        }
        let (own, own_bookmark) = self.own_revision();
        (self.demonstrate)(session, &|| session.replace(run, None));
        let open = session.document.get_untracked();
        if open.document == *run {
            session.select_fault(open.fault_ids().into_iter().next());
            self.shown.set(Some(ShownRun {
                figure: figure.to_owned(),
                run: open,
                own,
                own_bookmark,
                reopen: None,
            }));
            self.seek_result();
        }
    }

    /// Lets `open` open a scenario that the user has made from the run of a figure. `reopen` is the way back.
    pub(crate) fn show_edited_run(self, figure: &str, open: &dyn Fn(), reopen: Reopen) {
        let (own, own_bookmark) = self.own_revision();
        open();
        let run = self.session.document.get_untracked();
        self.shown.set(Some(ShownRun {
            figure: figure.to_owned(),
            run,
            own,
            own_bookmark,
            reopen: Some(reopen),
        }));
    }

    /// Returns from the run of a figure, as one undo step.
    pub(crate) fn go_back(self) {
        let Some(shown) = untrack(|| self.shown()) else { return };
        if let Some(reopen) = shown.reopen {
            return reopen(self.session, &shown.own_bookmark);
        }
        self.session.replace(&shown.own.document, shown.own_bookmark.link.fault);
        self.seek_result();
    }

    /// Fits the view, and moves the playhead to the deciding event, or else to the first fault.
    fn seek_result(self) {
        self.session.fit();
        let run = self.session.run.get_untracked();
        let fault = run.events.iter().find(|event| event.tone == Tone::Fault).map(|event| event.at);
        self.session.seek(decisive_instant(&run).max(fault.unwrap_or_default()));
    }

    /// Gives the subject these values of its [`Settings`], in microseconds, as one undo step.
    pub(crate) fn apply(self, values: &[u64]) {
        match self.with_values(values) {
            Ok(document) => self.as_one_step(&|| self.slide_to(document.clone())),
            Err(why) => self.session.rejection.set(Some(why)),
        }
    }

    fn with_values(self, values: &[u64]) -> Result<Document, String> {
        let values: Vec<Span> = values.iter().copied().map(Span::from_micros).collect();
        let settings = Settings::of(&self.subject.get_untracked().document);
        settings.and_then(|settings| settings.with(&values)).map_err(|problems| reason(&problems))
    }

    /// Makes the moves of a change a gesture of their own.
    pub(crate) fn as_one_step(self, change: &dyn Fn()) {
        self.session.let_go();
        change();
        self.session.let_go();
    }

    /// Opens a changed subject, as a move of the slider's drag or of a series of keys.
    fn slide_to(self, changed: Document) {
        let (session, subject) = (self.session, self.subject.get_untracked());
        let is_return = subject != session.document.get_untracked();
        let own_fault = if is_return {
            self.shown.get_untracked().map(|shown| shown.own_bookmark.link.fault)
        } else {
            None
        };
        let change = match subject.followed_by(changed) {
            Ok(changed) => Move::Replace(Box::new(changed)),
            Err(problems) => return session.rejection.set(Some(reason(&problems))),
        };
        if untrack(|| session.grip()) == Some(Grip::Pointer) {
            session.send(Input::Move(change));
            // The sliders and the figures read the document.
            session.send(Input::Rest);
        } else {
            session.move_by_key(change);
        }
        if let Some(fault) = own_fault {
            session.select_fault(fault);
            self.seek_result();
        }
    }
}

/// Returns the text of a document without the parts on which no figure depends.
fn configuration(document: &Document) -> String {
    let mut document = document.clone();
    for unused in ["expect", "step", "variant", "fault"] {
        // A document without this key stays as it is.
        let _ = document.remove(unused);
    }
    document.to_toml()
}
