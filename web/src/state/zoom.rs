//! The part of the run that the timeline shows: the frame that fits the focus, and the user's changes to it.

use kernel::{ProcessId, SimTime};
use leptos::prelude::*;
use scenario::{Focus, Group, Run};
use timeline::{Detail, Frame, Scale, View};

use crate::state::fault_info::FaultInfo;
use crate::state::fitted_frame::{FittedFrame, LessonFocus, as_opened};
use crate::state::session::Session;
use crate::ui::shared::Shared;
use crate::ui::signal::{Depend as _, SetIfChanged as _};

/// Zoom factors of a click or key press, and of a notch of the mouse wheel.
const STEP: f64 = 0.5;
const NOTCH: f64 = 0.85;

#[derive(Clone, Copy)]
pub(crate) struct Zoom {
    session: Session,
    lesson_focus: LessonFocus,
    fitted: Memo<FittedFrame>,
    /// A number that changes whenever the user asks for another view or other lanes, and not with an edit.
    pub(crate) choices: Memo<u32>,
    /// The user's choice to see the lanes of the servers, or not; `None` leaves it to the run.
    shows_servers: RwSignal<Option<bool>>,
    /// True if the user has unfolded the lanes that take no part.
    shows_others: RwSignal<bool>,
    /// The frame with all of the user's changes.
    pub(crate) frame: Memo<Frame>,
    /// Keep the playhead in view.
    pub(crate) follows: RwSignal<bool>,
}

impl Zoom {
    /// The fitted view also has the focus of the `compared` run.
    pub(crate) fn new(session: Session, compared: Signal<Option<Shared<Run>>>) -> Self {
        let lesson_focus = RwSignal::new(None);
        let fitted = FittedFrame::of(session, lesson_focus);
        let (shows_servers, shows_others) = (RwSignal::new(None), RwSignal::new(false));
        let is_comparing = Memo::new(move |_| compared.read().is_some());
        let choices = Memo::new(move |last: Option<&u32>| {
            is_comparing.depend();
            session.openings.track();
            session.view.track();
            session.comparison.track();
            shows_servers.track();
            shows_others.track();
            last.map_or(0, |last| last.wrapping_add(1))
        });
        let compared_view = Memo::new(move |_| {
            choices.depend();
            session.fits.track();
            compared.get_untracked().map(|other| Frame::of(&other.focus).view)
        });
        let frame = Memo::new(move |_| {
            let run = session.run.get();
            let mut frame =
                if session.shows_all.get() { Frame::all(&run) } else { fitted.read().frame.clone() };
            if let Some(other) = compared_view.get().filter(|_| session.view.read().is_none()) {
                let View { from, to } = frame.view;
                frame.view = View { from: from.min(other.from), to: to.max(other.to).min(run.horizon()) };
            }
            if let Some(view) = session.view.get().map(|view| view.within(run.horizon())) {
                if view.span() * 2 <= frame.view.span() {
                    frame.detail = Detail::All;
                }
                frame.view = view;
                frame.unfold_active(&run);
            }
            folded(frame, &run, shows_servers.get(), shows_others.get())
        });
        let follows = RwSignal::new(true);
        let zoom =
            Self { session, lesson_focus, fitted, choices, shows_servers, shows_others, frame, follows };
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
        let selected = Memo::new(move |last: Option<&Option<FaultInfo>>| match last {
            Some(before_hold) if session.is_held() => before_hold.clone(),
            _ => FaultInfo::find(&session.run.read(), &session.selected_fault.get()?),
        });
        Effect::new(move |last: Option<u32>| {
            if let Some((begins, ends)) = selected.get().and_then(|fault| fault.times)
                && !keeps_view(last)
            {
                zoom.show_selected_fault(begins, ends);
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
        self.session.view.read().is_some() && self.frame.read().view.span() < fitted.span()
    }

    pub(crate) fn is_whole(self) -> bool {
        self.frame.read().view.is_whole(self.session.run.with(|run| run.horizon()))
    }

    /// Returns true if [`Session::fit`] would end a zoom, or show the steps at least twice as large.
    pub(crate) fn can_fit(self) -> bool {
        let wanted = as_opened(self.session, &self.session.run.get(), self.lesson_focus).view;
        let is_too_wide = wanted.span() * 2 <= self.fitted.read().frame.view.span();
        self.session.view.read().is_some() || (is_too_wide && !self.session.shows_all.get())
    }

    /// Fits the view to the step of a lesson; `None` returns to the run's focus.
    pub(crate) fn fit_lesson(self, focus: Option<Focus>) {
        if focus.is_some() || self.lesson_focus.read_untracked().is_some() {
            let scenario = self.session.run.read_untracked().scenario.clone();
            self.lesson_focus.set(focus.map(|focus| (scenario, focus)));
            self.session.fit();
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

    pub(crate) fn has_unfolded(self, group: Group) -> bool {
        if group == Group::LockService { self.shows_servers.get() == Some(true) } else { self.shows_others() }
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

    /// Shows a range of time with the lanes of the servers, and moves the playhead to its middle.
    pub(crate) fn show_servers_in(self, view: View) {
        let middle = view.from + view.to.since(view.from).scaled(1, 2);
        self.shows_servers.set(Some(true));
        // A range that is shorter than any view grows on both sides.
        self.session.view.set(Some(view.zoomed(self.horizon(), middle, 1.0)));
        self.session.seek(middle);
    }

    /// Shows an event that the picture leaves out: outside the view, or else in a folded lane.
    pub(crate) fn reveal(self, at: SimTime) {
        if self.has_in_view(at) {
            self.shows_servers.set(Some(true));
            self.shows_others.set(true);
        }
        self.show(at);
    }

    /// Keeps the selected fault in view when it is selected, added, or moved by a key.
    fn show_selected_fault(self, begins: SimTime, ends: Option<SimTime>) {
        let View { from, to } = self.frame.read_untracked().view;
        let is_out_of_view = begins > to || ends.is_some_and(|ends| ends < from);
        if is_out_of_view {
            self.show(begins);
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
