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
use crate::state::session::{Session, ValidDocument, decisive_instant};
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

/// The run of a figure, and the scenario that it has replaced.
#[derive(Clone)]
struct ShownRun {
    figure: String,
    run: Shared<ValidDocument>,
    own: Shared<ValidDocument>,
    own_fault: Option<String>,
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
        let shown: RwSignal<Option<ShownRun>> = RwSignal::new(None);
        let subject = Memo::new(move |_| {
            let open = session.document.get();
            shown.get().filter(|shown| shown.run.document == open.document).map_or(open, |shown| shown.own)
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

    /// Opens the run of a figure, as one undo step.
    pub(crate) fn show_run(self, figure: &str, run: &str) {
        let (session, Ok(run)) = (self.session, Document::parse(run)) else { return };
        let (own, own_fault) = match untrack(|| self.shown()) {
            Some(shown) => (shown.own, shown.own_fault),
            None => (session.document.get_untracked(), session.selected_fault.get_untracked()),
        };
        (self.demonstrate)(session, &|| session.replace(&run, None));
        let open = session.document.get_untracked();
        if open.document == run {
            session.select_fault(open.fault_ids().into_iter().next());
            self.shown.set(Some(ShownRun { figure: figure.to_owned(), run: open, own, own_fault }));
            self.seek_result();
        }
    }

    /// Returns from the run of a figure, as one undo step.
    pub(crate) fn go_back(self) {
        if let Some(shown) = untrack(|| self.shown()) {
            self.session.replace(&shown.own.document, shown.own_fault);
            self.seek_result();
        }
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
        let own_fault =
            if is_return { self.shown.get_untracked().map(|shown| shown.own_fault) } else { None };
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
