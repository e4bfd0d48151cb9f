//! Playback by steps: quickly through idle time, and slowly enough to read each sentence. A caption announces a write, and
//! then the clock holds while the write travels. The page, the animated SVG and the first visit all follow this schedule.
//!
//! A [`SimTime`] is an instant of the run, and a [`Span`] is the viewer's time since the playback began.

mod stops;

use document::text::words;
use kernel::{SimTime, Span};
use scenario::{ChapterCaption, FocusStep, Run};

use self::stops::Stop;
use crate::model::flight::TravellingWrite;
use crate::model::{Flight, flight};

/// Time for which a caption stays: this much, and `PER_WORD` for each word.
const GLANCE: Span = Span::from_millis(600);
const PER_WORD: Span = Span::from_millis(220);
/// Time in which the clock would cross the whole range of the steps.
const CROSSING: Span = Span::from_millis(2_500);
/// Minimum time for which the clock rests at a step.
const REST_MIN: Span = Span::from_millis(800);
/// Minimum time in which the clock crosses a stage of a failover, such as the way of a vote.
const STAGE_MIN: Span = Span::from_millis(1_600);

/// The two lines that replace the verdict during a playback.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Caption {
    pub sentence: String,
    pub note: String,
}

impl Caption {
    /// Returns the caption of a run once this many of its steps have happened.
    pub fn after_steps(run: &Run, reached: usize) -> Self {
        let steps = &run.focus.steps;
        match reached.checked_sub(1).and_then(|last| steps.get(last)) {
            Some(step) => {
                Self { sentence: step.text.clone(), note: format!("Step {reached} of {}", steps.len()) }
            }
            None => Self::line(run.scenario.title.clone()),
        }
    }

    const fn line(sentence: String) -> Self {
        Self { sentence, note: String::new() }
    }

    fn reading_time(&self) -> Span {
        GLANCE + PER_WORD.times((words(&self.sentence).len() + words(&self.note).len()) as u64)
    }
}

/// State of a playback.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Moment {
    /// Position of the playhead.
    pub at: SimTime,
    /// Number of steps that have happened. A write happens when it arrives.
    pub reached: usize,
    pub flight: Option<Flight>,
    /// Number of the run's stops that have happened: its steps, and the stages of its failovers if the schedule has them.
    pub passed: usize,
    /// True while a failover is under way that the picture "Now" should show.
    pub shows_servers: bool,
}

/// The way from one stop to the next.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) struct Leg {
    /// Number of steps before the stop at its end. It is the index of that stop's step, if it `is_step`.
    pub(crate) step: usize,
    is_step: bool,
    /// Index of the stop among all stops of the run.
    stop: usize,
    shows_servers: bool,
    pub(crate) from: SimTime,
    pub(crate) to: SimTime,
    /// Times at which the clock leaves `from`, and reaches `to`.
    pub(crate) leaves: Span,
    pub(crate) stops: Span,
    /// Time at which the step happens: `stops`, or later if a write travels.
    pub(crate) arrives: Span,
    pub(crate) write: Option<TravellingWrite>,
}

impl Leg {
    /// Returns the time from which nothing moves.
    fn rests(&self) -> Span {
        self.arrives + if self.write.is_some() { flight::LANDING } else { Span::ZERO }
    }
}

/// The times of a playback by steps.
#[derive(Clone, PartialEq, Debug)]
pub struct Schedule {
    pub(crate) legs: Vec<Leg>,
    /// The caption for each number of steps that have happened.
    captions: Vec<Caption>,
    /// The captions in the order of the playback, each with the time from which it is shown.
    pub(crate) shown: Vec<(Span, Caption)>,
    length: Span,
}

impl Schedule {
    /// Returns the schedule of all steps of a run.
    pub fn of(run: &Run) -> Self {
        Self::between(run, Self::beginning(run), SimTime::NEVER)
    }

    /// Returns the instant at which a playback of all steps begins. A document can name a focus that begins after the first.
    pub fn beginning(run: &Run) -> SimTime {
        run.focus.steps.first().map_or(run.focus.from, |first| first.at.min(run.focus.from))
    }

    /// Returns the schedule of the steps from one instant to another one, both included.
    pub fn between(run: &Run, from: SimTime, until: SimTime) -> Self {
        Self::with_stops(run, from, until, stops::of_steps(run), step_captions(run))
    }

    /// Returns the schedule of [`Self::between`], with further stops at the stages of each election and promotion.
    pub fn with_failovers(run: &Run, from: SimTime, until: SimTime) -> Self {
        Self::with_stops(run, from, until, stops::with_stages(run), step_captions(run))
    }

    /// Returns the schedule of a first visit. `run` is that of the first chapter, or of the first story.
    pub fn introduction(run: &Run) -> Self {
        let captions = stops::introduction(run);
        Self::with_stops(run, run.focus.from, SimTime::NEVER, stops::narrated(run, &captions), captions)
    }

    /// Returns the schedule of [`Self::between`] with the [narration](scenario::Chapter::narration) of the run's chapter.
    pub fn narrated(run: &Run, from: SimTime, until: SimTime, narration: &[ChapterCaption]) -> Self {
        let caption = |line: &ChapterCaption| Caption {
            sentence: line.sentence.to_owned(),
            note: line.note.to_owned(),
        };
        let captions: Vec<Caption> = narration.iter().map(caption).collect();
        Self::with_stops(run, from, until, stops::narrated(run, &captions), captions)
    }

    fn with_stops(
        run: &Run,
        mut from: SimTime,
        until: SimTime,
        all: Vec<Stop>,
        captions: Vec<Caption>,
    ) -> Self {
        let range = run.focus.to.since(run.focus.from).as_micros().max(1);
        let first = all.partition_point(|stop| stop.at < from);
        let mut step = run.focus.steps.partition_point(|step| step.at < from);
        let mut schedule = Self { legs: Vec::new(), shown: Vec::new(), length: Span::ZERO, captions };
        schedule.show(Span::ZERO, schedule.caption(step).cloned());
        for (index, stop) in all.into_iter().enumerate().skip(first).take_while(|(_, stop)| stop.at <= until)
        {
            let Stop { at: to, stage_from, write, before, after, shows_servers } = stop;
            let crossing = match stage_from {
                Some(_) => STAGE_MIN,
                None => CROSSING.scaled(to.since(from).as_micros().min(range), range),
            };
            let travel = if write.is_some() { flight::TRAVEL } else { Span::ZERO };
            // Something moves from the first moment on. Later, a new caption waits until the old one has been read.
            let overlap = if before.is_some() { Span::ZERO } else { crossing };
            let leaves = schedule.legs.last().map_or(Span::ZERO, |last| {
                (last.arrives + REST_MIN).max(schedule.length.saturating_sub(overlap))
            });
            // An announcement stays while its action runs, and during the rest after it if nothing replaces it.
            let stays = match (&before, &after) {
                (Some(_), None) => travel + REST_MIN,
                _ => travel,
            };
            schedule.show(leaves, before);
            let stops = (leaves + crossing).max(schedule.length.saturating_sub(stays));
            let (arrives, is_step) = (stops + travel, stage_from.is_none());
            from = from.max(stage_from.unwrap_or(from));
            let leg =
                Leg { step, is_step, stop: index, shows_servers, from, to, leaves, stops, arrives, write };
            schedule.show(arrives, after);
            schedule.length = schedule.length.max(leg.rests());
            schedule.legs.push(leg);
            (from, step) = (to, step + usize::from(is_step));
        }
        if schedule.legs.is_empty() {
            schedule.length = Span::ZERO;
        }
        schedule
    }

    /// Shows a caption from this time on. The schedule then ends when it has been read.
    fn show(&mut self, from: Span, caption: Option<Caption>) {
        if let Some(caption) = caption {
            self.length = from + caption.reading_time();
            self.shown.push((from, caption));
        }
    }

    /// Returns the time after which the result is shown; zero without steps.
    pub const fn length(&self) -> Span {
        self.length
    }

    /// Returns the caption for this number of steps that have happened.
    pub fn caption(&self, reached: usize) -> Option<&Caption> {
        self.captions.get(reached)
    }

    /// Returns the caption that is shown after this much time.
    pub fn caption_at(&self, elapsed: Span) -> Option<&Caption> {
        self.shown.iter().rfind(|(from, _)| *from <= elapsed).map(|(_, caption)| caption)
    }

    /// Returns the time at which the clock sets off for a step, and the time at which everything rests there; `None`
    /// if the schedule lacks the step.
    pub fn way_to(&self, step: usize) -> Option<(Span, Span)> {
        let leg = self.legs.iter().find(|leg| leg.is_step && leg.step == step)?;
        self.way_to_stop(leg.stop)
    }

    /// Returns the times of [`Self::way_to`] for a stop, which is counted as in [`Moment::passed`].
    pub fn way_to_stop(&self, stop: usize) -> Option<(Span, Span)> {
        self.legs.iter().find(|leg| leg.stop == stop).map(|leg| (leg.leaves, leg.rests()))
    }

    /// Returns the instants of the schedule's stops.
    pub fn instants(&self) -> Vec<SimTime> {
        self.legs.iter().map(|leg| leg.to).collect()
    }

    /// Returns the state after this much time; `None` from the end on.
    pub fn moment(&self, elapsed: Span) -> Option<Moment> {
        if elapsed >= self.length {
            return None;
        }
        let leg = self.legs.iter().rfind(|leg| leg.leaves <= elapsed)?;
        let has_arrived = elapsed >= leg.arrives;
        let (at, flight) = if elapsed < leg.stops {
            let (done, whole) = (elapsed.saturating_sub(leg.leaves), leg.stops.saturating_sub(leg.leaves));
            (leg.from + leg.to.since(leg.from).scaled(done.as_micros(), whole.as_micros()), None)
        } else {
            (leg.to, leg.write.and_then(|write| Flight::after(write, elapsed.saturating_sub(leg.stops))))
        };
        Some(Moment {
            at,
            reached: leg.step + usize::from(has_arrived && leg.is_step),
            flight,
            passed: leg.stop + usize::from(has_arrived),
            shows_servers: leg.shows_servers,
        })
    }
}

fn step_captions(run: &Run) -> Vec<Caption> {
    (0..=run.focus.steps.len()).map(|reached| Caption::after_steps(run, reached)).collect()
}

/// Returns the last instant that the picture shows once this many steps have happened, so that it does not give the next one
/// away; `None` after the last step.
pub fn shown_until(steps: &[FocusStep], reached: usize) -> Option<SimTime> {
    let before_next = steps.get(reached)?.at.saturating_sub(Span::from_micros(1));
    let last = reached.checked_sub(1).map_or(SimTime::ZERO, |last| steps[last].at);
    Some(before_next.max(last))
}
