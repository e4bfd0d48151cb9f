//! The part of the run that the timeline shows: the frame that fits the focus, and the user's changes to it.

use kernel::{ProcessId, SimTime};
use leptos::prelude::*;
use scenario::{Focus, Group, Run};
use timeline::{Detail, Frame, Scale, View};

use crate::state::fault_info::FaultInfo;
use crate::state::session::Session;
use crate::ui::shared::Shared;
use crate::ui::signal::SetIfChanged as _;

/// Zoom factors of a click or key press, and of a notch of the mouse wheel.
const STEP: f64 = 0.5;
const NOTCH: f64 = 0.85;

#[derive(Clone, Copy)]
pub(crate) struct Zoom {
    session: Session,
    /// Focus of a lesson's step, which replaces that of the run.
    lesson_focus: RwSignal<Option<Focus>>,
    /// Number of requests to fit the frame.
    fits: RwSignal<u32>,
    fitted: Memo<Fitted>,
    /// The user's choice to see the lanes of the servers, or not; `None` leaves it to the run.
    shows_servers: RwSignal<Option<bool>>,
    /// True if the user has unfolded the lanes that take no part.
    shows_others: RwSignal<bool>,
    /// The frame with all of the user's changes.
    pub(crate) frame: Memo<Frame>,
    /// Keep the playhead in view.
    pub(crate) follows: RwSignal<bool>,
    /// Draw messages as lines.
    pub(crate) messages: RwSignal<bool>,
}

/// A frame that was fitted to a focus. It stays while the run is edited, so that the picture holds still.
#[derive(Clone, PartialEq)]
struct Fitted {
    /// Everything whose change needs a new frame: the opened document, its processes, its duration, and requests.
    key: (u32, Vec<String>, SimTime, u32),
    run: Shared<Run>,
    frame: Frame,
}

impl Fitted {
    /// Returns the frame for a run after an edit that is no drag. The view stays if it has all steps; a new one
    /// includes the selected fault.
    fn edited(&self, run: &Run, focus: &Focus, selected: Option<String>) -> Frame {
        let View { from, to } = self.frame.view;
        let mut frame = Frame::of(focus);
        if run.focus.steps.iter().all(|step| (from..=to).contains(&step.at)) {
            frame.view = self.frame.view;
            frame.unfold(self.frame.processes.iter().flatten().copied());
        } else if let Some((begins, ends)) = selected.and_then(|id| FaultInfo::find(run, &id)?.times) {
            let margin = focus.to.since(focus.from).scaled(1, 20);
            frame.view.from = focus.from.min(begins.saturating_sub(margin));
            frame.view.to = focus.to.max((ends.unwrap_or(begins) + margin).min(run.horizon()));
        }
        frame
    }
}

impl Zoom {
    /// The fitted view also has the focus of the `compared` run.
    pub(crate) fn new(session: Session, compared: Signal<Option<Shared<Run>>>) -> Self {
        let (lesson_focus, fits) = (RwSignal::new(None::<Focus>), RwSignal::new(0));
        let fitted = Memo::new(move |last: Option<&Fitted>| {
            let (run, is_dragging, lesson) =
                (session.run.get(), session.is_dragging.get(), lesson_focus.get());
            let key = (session.openings.get(), session.kinds.read().1.clone(), run.horizon(), fits.get());
            let focus = lesson.as_ref().unwrap_or(&run.focus);
            let mut frame = match last.filter(|last| last.key == key) {
                None => Frame::of(focus),
                Some(last) if is_dragging || is_same_simulation(&last.run, &run) => last.frame.clone(),
                Some(last) => last.edited(&run, focus, session.selected_fault.get_untracked()),
            };
            if !is_dragging {
                frame.unfold_active(&run);
            }
            Fitted { key, run, frame }
        });
        let (shows_servers, shows_others) = (RwSignal::new(None), RwSignal::new(false));
        let frame = Memo::new(move |last: Option<&Frame>| {
            let run = session.run.get();
            let mut frame =
                if session.shows_all.get() { Frame::all(&run) } else { fitted.read().frame.clone() };
            if let Some(other) = compared.get().filter(|_| session.view.read().is_none()) {
                let View { from, to } = frame.view;
                let both =
                    View { from: from.min(other.focus.from), to: to.max(other.focus.to).min(run.horizon()) };
                frame.view = last.filter(|_| session.is_dragging.get()).map_or(both, |last| last.view);
            }
            if let Some(view) = session.view.get().map(|view| view.within(run.horizon())) {
                if view.span() * 2 <= frame.view.span() {
                    frame.detail = Detail::All;
                }
                frame.view = view;
                frame.unfold_active(&run);
            }
            if let Some(last) = last.filter(|_| session.is_dragging.get()) {
                frame.processes.clone_from(&last.processes);
            }
            folded(frame, &run, shows_servers.get(), shows_others.get())
        });
        let (follows, messages) = (RwSignal::new(true), RwSignal::new(false));
        let zoom = Self {
            session,
            lesson_focus,
            fits,
            fitted,
            shows_servers,
            shows_others,
            frame,
            follows,
            messages,
        };
        // The view of a link wins over its playhead and its selected fault.
        let keeps_view = move |last: Option<u32>| {
            last != Some(session.openings.get()) && session.view.read_untracked().is_some()
        };
        Effect::new(move |last: Option<u32>| {
            let at = session.playhead.get();
            if !keeps_view(last) && zoom.follows.get_untracked() {
                zoom.show(at);
            }
            session.openings.get()
        });
        Effect::new(move |last: Option<u32>| {
            session.selected_fault.track();
            session.run.track();
            if !keeps_view(last) {
                zoom.show_selected_fault();
            }
            session.openings.get()
        });
        Effect::watch(move || session.openings.get(), move |_, _, _| zoom.fold_again(), false);
        zoom
    }

    pub(crate) fn from_context() -> Self {
        expect_context()
    }

    fn horizon(self) -> SimTime {
        self.session.run.with_untracked(|run| run.horizon())
    }

    /// Returns true if the user has made the view shorter than the fitted one.
    pub(crate) fn is_zoomed_in(self) -> bool {
        let horizon = self.session.run.with(|run| run.horizon());
        let fitted =
            if self.session.shows_all.get() { View::whole(horizon) } else { self.fitted.read().frame.view };
        self.frame.read().view.span() < fitted.span()
    }

    pub(crate) fn is_whole(self) -> bool {
        self.frame.read().view.is_whole(self.session.run.with(|run| run.horizon()))
    }

    /// Returns true if [`Self::fit`] would change the view.
    pub(crate) fn can_fit(self) -> bool {
        let wanted = Frame::of(self.lesson_focus.read().as_ref().unwrap_or(&self.session.run.read().focus));
        let fitted = &self.fitted.read().frame;
        let is_outdated = (fitted.view, fitted.magnified) != (wanted.view, wanted.magnified);
        self.session.view.read().is_some() || (is_outdated && !self.session.shows_all.get())
    }

    /// Fits the view to the steps, or to the whole run if every detail is shown.
    pub(crate) fn fit(self) {
        self.session.view.set_if_changed(None);
        self.fits.update(|fits| *fits += 1);
    }

    /// Fits the view to the step of a lesson; `None` returns to the run's focus.
    pub(crate) fn fit_lesson(self, focus: Option<Focus>) {
        if focus.is_some() || self.lesson_focus.read_untracked().is_some() {
            self.lesson_focus.set(focus);
            self.fit();
        }
    }

    /// Folds or unfolds the lanes of the servers, or else those of the other processes that take no part.
    pub(crate) fn unfold(self, are_servers: bool, is_open: bool) {
        if are_servers { self.shows_servers.set(Some(is_open)) } else { self.shows_others.set(is_open) }
    }

    fn fold_again(self) {
        self.shows_servers.set_if_changed(None);
        self.shows_others.set_if_changed(false);
    }

    /// Returns true if the user has unfolded the servers.
    pub(crate) fn shows_servers(self) -> bool {
        self.shows_servers.get() == Some(true)
    }

    /// Subscribes to the user's choice of lanes and details.
    pub(crate) fn track_folds(self) {
        self.shows_servers.track();
        self.shows_others.track();
        self.session.shows_all.track();
    }

    /// Returns true if the user has unfolded the lanes that take no part.
    pub(crate) fn shows_others(self) -> bool {
        self.shows_others.get() && !self.session.shows_all.get()
    }

    pub(crate) fn has_in_view(self, at: SimTime) -> bool {
        let View { from, to } = self.frame.read_untracked().view;
        (from..=to).contains(&at)
    }

    /// Scrolls an instant into view. The fitted view stays as long as it has the instant.
    pub(crate) fn show(self, at: SimTime) {
        if self.session.view.read_untracked().is_some() || !self.has_in_view(at) {
            self.change(|view, horizon| view.scrolled_to(horizon, at));
        }
    }

    /// Shows an event that the picture leaves out, and unfolds the servers if the user has folded them.
    pub(crate) fn reveal(self, at: SimTime) {
        self.shows_servers.update(|shows| *shows = shows.filter(|shows| *shows));
        self.change(|view, horizon| view.scrolled_to(horizon, at));
    }

    /// Keeps the selected fault in view when it is selected, added, or moved by a key.
    fn show_selected_fault(self) {
        let (id, run) = (self.session.selected_fault.get(), self.session.run.get());
        let is_selected = |fault: usize| Some(&*run.topology.faults[fault].id) == id.as_deref();
        let Some(block) = run.facts.blocks.iter().find(|block| is_selected(block.fault.0.into())) else {
            return;
        };
        let View { from, to } = self.frame.read_untracked().view;
        if !self.session.is_dragging.get_untracked()
            && (block.from > to || block.until.is_some_and(|until| until < from))
        {
            self.reveal(block.from);
        }
    }

    fn change(self, change: impl FnOnce(View, SimTime) -> View) {
        let now = self.frame.read_untracked().view;
        let new = change(now, self.horizon());
        if new != now {
            self.session.view.set(Some(new));
        }
    }

    /// Zooms in or out at the playhead.
    pub(crate) fn step(self, closer: bool) {
        let at = self.session.playhead.get_untracked();
        self.change(|view, horizon| {
            let factor = if closer { STEP } else { 1.0 / STEP };
            view.scrolled_to(horizon, at).zoomed(horizon, at, factor)
        });
    }

    /// Zooms in at an instant by a number of wheel notches. Negative numbers zoom out.
    pub(crate) fn wheel(self, around: SimTime, notches: f64) {
        self.change(|view, horizon| view.zoomed(horizon, around, NOTCH.powf(notches)));
    }

    /// Moves the view by `micros` microseconds.
    pub(crate) fn pan(self, micros: i64) {
        self.change(|view, horizon| view.panned(horizon, micros));
    }

    /// Moves the view by a share of its length.
    pub(crate) fn pan_by(self, share: f64) {
        self.change(|view, horizon| {
            view.panned(horizon, (view.to.since(view.from).as_micros() as f64 * share) as i64)
        });
    }

    /// Zooms and moves the view with two fingers. `held` are the instants under the fingers at the
    /// start, and `now` the positions of the fingers.
    pub(crate) fn pinch(self, held: (SimTime, SimTime), scale: &Scale, now: (f64, f64)) {
        self.change(|view, horizon| view.pinched(horizon, held, scale, now));
    }
}

/// Applies the user's folds to a frame.
fn folded(mut frame: Frame, run: &Run, shows_servers: Option<bool>, shows_others: bool) -> Frame {
    let is_server = |process: &ProcessId| {
        run.topology.members.get(process.index()).is_some_and(|member| member.group == Group::LockService)
    };
    let all = || run.topology.members.iter().map(|member| member.process);
    frame.unfold(
        all().filter(|process| if is_server(process) { shows_servers == Some(true) } else { shows_others }),
    );
    if shows_servers == Some(false) {
        frame.processes.get_or_insert_with(|| all().collect()).retain(|process| !is_server(process));
    }
    frame
}

/// Returns true if two runs differ at most in the test of their causes, which does not move the view.
fn is_same_simulation(one: &Run, other: &Run) -> bool {
    one.scenario == other.scenario && one.end() == other.end()
}
