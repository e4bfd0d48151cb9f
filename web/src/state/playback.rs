//! Playback: from step to step of the explanation, or at a chosen speed. Requests frames only while something moves.

use kernel::{SimTime, Span};
use leptos::prelude::*;
use scenario::Run;
use scenario::compare::divergence;
use timeline::Flight;
use timeline::schedule::{Caption, Moment, Schedule, shown_until};

use crate::state::session::{Session, ValidDocument, decision_in_logs, decisive_instant};
use crate::state::zoom::Zoom;
use crate::ui::shared::Shared;
use crate::ui::signal::{Depend as _, SetIfChanged as _, effect};
use crate::ui::theme::prefers_reduced_motion;
use crate::ui::timer::{FrameClock, now};

/// Playback speeds, as multiples of real time.
pub(crate) const SPEEDS: [u32; 6] = [1, 2, 4, 8, 30, 120];
/// Speed for a run without steps.
const SPEED_WITHOUT_STEPS: u32 = 4;

/// A write that falls over the result is faster than in a playback, so that it is gone within a second.
const REPLAY_SPEED: u64 = 2;

/// Number of frames for which the introduction follows the preview's clock, however long they take.
const CATCH_UP_FRAMES: u8 = 2;

/// Returns the schedule of a run from one instant to another one.
pub(crate) type Planner = fn(&Run, SimTime, SimTime) -> Schedule;

/// A playback by steps.
struct Stepping {
    schedule: Schedule,
    elapsed: Span,
    /// The stop that the user has asked for, and the time at which everything rests there.
    target: Option<(usize, Span)>,
    /// Time at which the preview began to play, in milliseconds, and the number of frames that still follow it.
    preview: Option<(f64, u8)>,
}

/// State of the playback.
#[derive(Clone, Copy)]
pub(crate) struct Playback {
    /// True from Play until Pause or the end.
    pub(crate) playing: RwSignal<bool>,
    /// Multiple of real time; `None` to go by steps.
    pub(crate) speed: RwSignal<Option<u32>>,
    /// True while the introduction of a first visit plays.
    pub(crate) is_introduction: RwSignal<bool>,
    /// Number of steps that have happened, while the steps replace the result: also between two steps that the user takes.
    pub(crate) reached: Memo<Option<usize>>,
    /// True while the steps replace the result.
    pub(crate) is_running: Memo<bool>,
    /// The instant just before the next step. The picture has nothing after it.
    pub(crate) shown_until: Memo<Option<SimTime>>,
    /// True while the playback is at an election or a promotion.
    pub(crate) shows_servers: Memo<bool>,
    session: Session,
    planner: Planner,
    caption: RwSignal<Option<Caption>>,
    /// Time since the deciding write was sent again, while it travels over the result.
    replay: RwSignal<Option<Span>>,
    stepping: StoredValue<Option<Stepping>>,
    moment: RwSignal<Option<Moment>>,
    /// The run in which the user last played or placed the playhead.
    seen: StoredValue<Shared<Run>>,
    clock: FrameClock,
    /// True while a frame is requested.
    asked: RwSignal<bool>,
}

impl Playback {
    pub(crate) fn new(session: Session, planner: Planner) -> Self {
        let (playing, moment) = (RwSignal::new(false), RwSignal::new(None::<Moment>));
        let reached = Memo::new(move |_| {
            let at_speed = || session.run.read().focus.steps.partition_point(|step| step.at <= session.at());
            moment.get().map(|moment| moment.reached).or_else(|| playing.get().then(at_speed))
        });
        let seen = StoredValue::new(session.run.get_untracked());
        Effect::new(move |last: Option<u32>| {
            let (at, openings, run) =
                (session.playhead.get(), session.openings.get(), session.run.get_untracked());
            if last != Some(openings) || at != decisive_instant(&run) {
                seen.set_value(run);
            }
            openings
        });
        let playback = Self {
            playing,
            speed: RwSignal::new(None),
            is_introduction: RwSignal::new(false),
            reached,
            is_running: Memo::new(move |_| reached.get().is_some()),
            shown_until: Memo::new(move |_| shown_until(&session.run.read().focus.steps, reached.get()?)),
            shows_servers: Memo::new(move |_| moment.get().is_some_and(|moment| moment.shows_servers)),
            session,
            planner,
            caption: RwSignal::new(None),
            replay: RwSignal::new(None),
            stepping: StoredValue::new(None),
            moment,
            seen,
            clock: FrameClock::new(),
            asked: RwSignal::new(false),
        };
        playback.follow_changes();
        playback.replay_after_release();
        playback
    }

    pub(crate) fn from_context() -> Self {
        expect_context()
    }

    /// Ends a playback by steps when its steps change, or when the user drags or moves the playhead.
    /// Continues with a new speed.
    fn follow_changes(self) {
        let session = self.session;
        let steps = Memo::new(move |_| {
            let steps = session.run.read().focus.steps.clone();
            (session.document.get(), session.is_dragging(), session.hidden_after.get(), steps)
        });
        Effect::watch(move || steps.depend(), move |(), _, _| self.end_steps(), false);
        effect(move || {
            let at = session.playhead.get();
            if self.moment.get_untracked().is_some_and(|moment| moment.at != at) {
                self.stop();
            }
        });
        effect(move || {
            let wants_steps = self.speed.get().is_none();
            if self.playing.get_untracked() && wants_steps != self.moment.get_untracked().is_some() {
                self.stop();
                untrack(|| self.toggle());
            }
        });
    }

    /// Replays the deciding write after a drag that has changed the run.
    fn replay_after_release(self) {
        let session = self.session;
        let is_held = Memo::new(move |_| session.is_held());
        // A key changes the document before an effect learns that it holds something.
        Effect::new(move |at_rest: Option<(Shared<ValidDocument>, bool)>| {
            let open = session.document.get();
            let (before, was_held) = at_rest.unwrap_or((open.clone(), false));
            if is_held.get() {
                self.replay.set_if_changed(None);
                return (before, true);
            }
            if was_held && before != open && !self.is_running.get_untracked() {
                self.replay_write();
            }
            (open, false)
        });
    }

    fn end_steps(self) {
        if self.moment.get_untracked().is_some() {
            self.stop();
        }
    }

    /// Returns the lines that replace the verdict.
    pub(crate) fn caption(self) -> Option<Caption> {
        let reached = self.reached.get()?;
        self.caption.get().or_else(|| Some(Caption::after_steps(&self.session.run.read(), reached)))
    }

    /// Returns the write that is on its way.
    pub(crate) fn flight(self) -> Option<Flight> {
        match self.moment.get() {
            Some(moment) => moment.flight,
            None => self
                .replay
                .get()
                .and_then(|elapsed| Flight::of_deciding_write(&self.session.run.read(), elapsed)),
        }
    }

    /// Returns the index of the write that falls over the result, until it has landed.
    pub(crate) fn falling_write(self) -> Option<usize> {
        let flight = self.flight()?;
        (self.moment.read().is_none() && !flight.has_arrived()).then_some(flight.write)
    }

    /// Lets the deciding write travel once more, while the result stays in view.
    pub(crate) fn replay_write(self) {
        if !prefers_reduced_motion() && !untrack(|| self.is_at_speed()) {
            self.stop();
            self.replay.set(Some(Span::ZERO));
            self.set_in_motion();
        }
    }

    /// Plays all steps from the beginning.
    pub(crate) fn play_again(self) {
        self.stop();
        self.seen.set_value(self.session.run.get_untracked());
        self.session.seek(Schedule::beginning(&self.session.run.read_untracked()));
        self.toggle();
    }

    /// Plays the steps up to the instant that decides about an entry, if that is the point of the run, and ends there. With
    /// reduced motion, goes there at once.
    pub(crate) fn play_to_decision(self) {
        let run = self.session.run.get_untracked();
        let Some(decided) = decision_in_logs(&run) else { return };
        self.seen.set_value(run.clone());
        self.show_result();
        if !prefers_reduced_motion() && self.speed.get_untracked().is_none() {
            self.begin((self.planner)(&run, Schedule::beginning(&run), decided), Span::ZERO, None);
            self.playing.set(self.moment.get_untracked().is_some());
            self.set_in_motion();
        }
    }

    /// Returns true while the run plays in true proportion.
    pub(crate) fn is_at_speed(self) -> bool {
        self.playing.get() && self.moment.read().is_none()
    }

    /// Starts or pauses playback. With a preference for reduced motion, goes one step on instead of playing by steps.
    pub(crate) fn toggle(self) {
        if self.playing.get_untracked() {
            return self.playing.set(false);
        }
        let is_by_steps = self.speed.get_untracked().is_none();
        if is_by_steps && prefers_reduced_motion() {
            return self.step(true);
        }
        if !is_by_steps {
            self.stop();
        }
        if let Some(stepping) = self.stepping.write_value().as_mut() {
            stepping.target = None;
        }
        if self.stepping.read_value().is_none() {
            let (start, run) = (self.start(), self.session.run.get_untracked());
            self.session.seek(start);
            if is_by_steps {
                let rest = (self.planner)(&run, start, self.session.end());
                self.begin(
                    if rest.length() > Span::ZERO { rest } else { self.whole_schedule() },
                    Span::ZERO,
                    None,
                );
            }
            self.seen.set_value(run);
        }
        self.playing.set(true);
        self.set_in_motion();
    }

    /// Goes to the next or the previous stop, and waits there. The result follows the last one.
    pub(crate) fn step(self, is_forward: bool) {
        let schedule = self.whole_schedule();
        let (stops, playhead) = (schedule.instants(), self.session.playhead.get_untracked());
        let target = self.stepping.read_value().as_ref().and_then(|stepping| stepping.target);
        let at_speed = || self.playing.get_untracked().then(|| stops.partition_point(|at| *at <= playhead));
        let in_moment = self.moment.get_untracked().map(|moment| moment.passed);
        let wanted = match (target.map(|(stop, _)| stop + 1).or(in_moment).or_else(at_speed), is_forward) {
            (Some(passed), true) => Some(passed),
            (Some(passed), false) => Some(passed.saturating_sub(2)),
            (None, true) => {
                let start = self.start();
                stops.iter().position(|at| *at >= start).or(Some(0))
            }
            (None, false) => stops.iter().rposition(|at| *at <= playhead),
        };
        let Some(wanted) = wanted else { return };
        let Some((leaves, rests)) = schedule.way_to_stop(wanted) else { return self.show_result() };
        self.playing.set_if_changed(false);
        let is_animated = is_forward && !prefers_reduced_motion();
        self.begin(schedule, if is_animated { leaves } else { rests }, Some((wanted, rests)));
        self.set_in_motion();
    }

    /// Plays the introduction of the first chapter. `started` is the time at which the preview began with it, in milliseconds.
    pub(crate) fn introduce(self, started: Option<f64>) {
        self.begin(
            Schedule::introduction(&self.session.run.get_untracked()),
            started.map_or(Span::ZERO, since),
            None,
        );
        if let Some(stepping) = self.stepping.write_value().as_mut() {
            stepping.preview = started.map(|started| (started, CATCH_UP_FRAMES));
        }
        self.is_introduction.set(self.moment.get_untracked().is_some());
        self.set_in_motion();
    }

    fn whole_schedule(self) -> Schedule {
        let run = self.session.run.get_untracked();
        (self.planner)(&run, Schedule::beginning(&run), self.session.end())
    }

    /// Shows a moment of a schedule. Does nothing if the schedule has ended by then.
    fn begin(self, schedule: Schedule, elapsed: Span, target: Option<(usize, Span)>) {
        let Some(moment) = schedule.moment(elapsed) else { return };
        let caption = schedule.caption_at(elapsed).cloned();
        self.stepping.set_value(Some(Stepping { schedule, elapsed, target, preview: None }));
        self.show(moment, caption);
    }

    fn show(self, moment: Moment, caption: Option<Caption>) {
        self.session.seek(moment.at);
        self.moment.set_if_changed(Some(moment));
        self.caption.set_if_changed(caption);
    }

    /// Returns the instant at which playback starts: after an edit, shortly before its first effect; at the decisive
    /// event, where a document opens, shortly before the first step; at the end, the beginning.
    fn start(self) -> SimTime {
        let (at, run, seen) =
            (self.session.playhead.get_untracked(), self.session.run.get_untracked(), self.seen.get_value());
        let changed = (seen != run).then(|| divergence(&seen, &run).first).flatten();
        match changed.filter(|changed| *changed < self.session.end()) {
            Some(changed) => {
                let lead = run.focus.to.since(run.focus.from).scaled(1, 10);
                changed.saturating_sub(lead)
            }
            None if at == decisive_instant(&run) => run.focus.from,
            None if at >= self.session.end() => SimTime::ZERO,
            None => at,
        }
    }

    /// Keeps a playhead that is at the decisive event there when an edit moves the event, unless `is_held`.
    pub(crate) fn follow_decisive_event(self, is_held: Memo<bool>, zoom: Zoom) {
        let session = self.session;
        Effect::new(move |last: Option<(u32, SimTime)>| {
            let (openings, decisive) = (session.openings.get(), decisive_instant(&session.run.get()));
            if let Some(last) = last.filter(|_| session.is_dragging()) {
                return last;
            }
            // A zoomed view would jump to the playhead.
            let is_free =
                untrack(|| !is_held.get() && !self.is_running.get() && session.view.get().is_none());
            let at = session.playhead.get_untracked();
            if is_free && last == Some((openings, at)) {
                // The view follows the playhead, and would leave the edited fault.
                if !zoom.has_in_view(decisive) {
                    return (openings, at);
                }
                session.playhead.set_if_changed(decisive.min(session.end()));
            }
            (openings, decisive)
        });
    }

    /// Ends the playback, and leaves the playhead where it is.
    pub(crate) fn stop(self) {
        self.playing.set_if_changed(false);
        self.is_introduction.set_if_changed(false);
        self.moment.set_if_changed(None);
        self.caption.set_if_changed(None);
        self.replay.set_if_changed(None);
        self.stepping.try_set_value(None);
    }

    /// Ends the playback at the decisive event.
    pub(crate) fn show_result(self) {
        self.stop();
        let run = self.session.run.get_untracked();
        self.session.seek(decisive_instant(&run));
        // The playhead then tells which instant the logs show.
        self.session.shows_playhead.set(decision_in_logs(&run).is_some());
    }

    fn set_in_motion(self) {
        self.clock.reset();
        self.request_frame();
    }

    fn request_frame(self) {
        if !self.asked.get_untracked() {
            self.asked.set(true);
            request_animation_frame(move || self.frame());
        }
    }

    fn frame(self) {
        // A figure can be removed from its page while it plays.
        if self.playing.is_disposed() {
            return;
        }
        self.asked.set(false);
        let passed = Span::from_micros(self.clock.tick());
        let goes_on = if self.moment.get_untracked().is_some() {
            self.advance_by_steps(passed)
        } else if self.playing.get_untracked() {
            self.advance_at_speed(passed)
        } else {
            self.advance_replay(passed.times(REPLAY_SPEED))
        };
        if goes_on {
            self.request_frame();
        }
    }

    /// Returns true if the playback goes on.
    fn advance_by_steps(self, passed: Span) -> bool {
        let is_playing = self.playing.get_untracked() || self.is_introduction.get_untracked();
        let mut stepping = self.stepping.write_value();
        let Some(Stepping { schedule, elapsed, target, preview }) = stepping.as_mut() else { return false };
        let rests = target.map_or(*elapsed, |(_, rests)| rests);
        *elapsed = if is_playing { *elapsed + passed } else { rests.min(*elapsed + passed) };
        // The preview plays on while the page builds its first frames.
        if let Some((started, frames @ 1..)) = preview {
            *elapsed = since(*started).max(*elapsed);
            *frames -= 1;
        }
        let caption = schedule.caption_at(*elapsed).cloned();
        let (moment, goes_on) = (schedule.moment(*elapsed), is_playing || *elapsed < rests);
        drop(stepping);
        match moment {
            Some(moment) => self.show(moment, caption),
            None => self.show_result(),
        }
        goes_on && moment.is_some()
    }

    /// Returns true if the playback goes on.
    fn advance_at_speed(self, passed: Span) -> bool {
        let speed = self.speed.get_untracked().unwrap_or(SPEED_WITHOUT_STEPS);
        self.session.seek(self.session.playhead.get_untracked() + passed.times(speed.into()));
        let goes_on = self.session.playhead.get_untracked() < self.session.end();
        self.playing.set_if_changed(goes_on);
        goes_on
    }

    /// Returns true if the replay goes on.
    fn advance_replay(self, passed: Span) -> bool {
        let Some(elapsed) = self.replay.get_untracked() else { return false };
        let goes_on =
            Flight::of_deciding_write(&self.session.run.read_untracked(), elapsed + passed).is_some();
        self.replay.set(goes_on.then_some(elapsed + passed));
        goes_on
    }
}

/// Returns the time since an instant of the page's clock.
fn since(millis: f64) -> Span {
    Span::from_millis((now() - millis) as u64)
}
