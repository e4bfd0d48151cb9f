//! A write on its way down its arrow. A rejected one bounces off the store's wall, and an accepted one sinks into the data.

use kernel::Span;
use scenario::facts::Write;
use scenario::{FocusStep, Run, StepSubject};

use crate::model::geometry::between;
use crate::model::{Hue, Layout, MarkSource, Point};

/// Time from the worker to the store.
pub(crate) const TRAVEL: Span = Span::from_millis(1_200);
/// Time from the arrival until the write is gone.
pub(crate) const LANDING: Span = Span::from_millis(700);

/// Distance by which a rejected write bounces back, and by which an accepted one sinks, in pixels.
const BOUNCE: f64 = 46.0;
const SINK: f64 = 22.0;
/// Distance from the middle of a write to its lower edge, in pixels.
pub(crate) const HALF_HEIGHT: f64 = 11.0;

#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) struct TravellingWrite {
    /// Index in the facts.
    pub(crate) index: usize,
    pub(crate) is_accepted: bool,
}

impl TravellingWrite {
    pub(crate) fn of(run: &Run, step: &FocusStep) -> Option<Self> {
        let StepSubject::Write(index) = step.subject else { return None };
        let write = run.facts.writes.get(index)?;
        (write.at == step.at).then_some(Self { index, is_accepted: write.accepted })
    }
}

/// Returns what a write carries for the store to compare, such as "token 33".
pub(crate) fn carried(run: &Run, write: &Write) -> Option<String> {
    if write.carried.is_empty() {
        write.token.map(|token| format!("token {}", run.terms.token(token)))
    } else {
        Some(write.carried.clone())
    }
}

/// Place and opacity of a write. Between two poses, all values change evenly.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) struct Pose {
    /// Share of the arrow that lies behind the write.
    way: f64,
    /// Further distance towards the store, in pixels.
    beyond: f64,
    pub(crate) opacity: f64,
}

/// Returns the poses of a write, each with its time since the write was sent.
pub(crate) fn poses(write: TravellingWrite) -> [(Span, Pose); 4] {
    let at_store = |beyond, opacity| Pose { way: 1.0, beyond, opacity };
    let (halfway, last) = if write.is_accepted {
        (at_store(SINK, 1.0), at_store(SINK, 0.0))
    } else {
        (at_store(-BOUNCE, 1.0), at_store(-1.2 * BOUNCE, 0.0))
    };
    [
        (Span::ZERO, Pose { way: 0.0, beyond: 0.0, opacity: 1.0 }),
        (TRAVEL, at_store(0.0, 1.0)),
        (TRAVEL + LANDING.scaled(1, 3), halfway),
        (TRAVEL + LANDING, last),
    ]
}

/// A write that is on its way.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Flight {
    /// Index in [`Facts::writes`](scenario::Facts::writes).
    pub write: usize,
    pub(crate) pose: Pose,
    pub(crate) has_arrived: bool,
}

impl Flight {
    pub const fn has_arrived(&self) -> bool {
        self.has_arrived
    }

    /// Returns the flight of the first stale, repeated or rejected write among a run's steps, at this time since it was sent; `None`
    /// without such a write, and once the flight is over.
    pub fn of_deciding_write(run: &Run, elapsed: Span) -> Option<Self> {
        let mut writes = run.focus.steps.iter().filter_map(|step| TravellingWrite::of(run, step));
        let decides = |write: &Write| !write.accepted || write.stale || write.duplicates > 0;
        Self::after(writes.find(|write| decides(&run.facts.writes[write.index]))?, elapsed)
    }

    /// Returns the flight at this time since the write was sent; `None` once it is over.
    pub(crate) fn after(write: TravellingWrite, elapsed: Span) -> Option<Self> {
        let all = poses(write);
        let next = all.iter().position(|(time, _)| *time > elapsed)?;
        let ((begins, from), (ends, to)) = (all[next - 1], all[next]);
        let share = elapsed.saturating_sub(begins).as_micros() as f64
            / ends.saturating_sub(begins).as_micros() as f64;
        let pose = Pose {
            way: between(from.way, to.way, share),
            beyond: between(from.beyond, to.beyond, share),
            opacity: between(from.opacity, to.opacity, share),
        };
        Some(Self { write: write.index, pose, has_arrived: elapsed >= TRAVEL })
    }
}

/// The arrow along which a write travels, and what the write carries.
#[derive(Clone, PartialEq, Debug)]
pub struct FlightPath {
    pub(crate) from: Point,
    /// Middle of the write when it touches the wall or the data.
    pub(crate) to: Point,
    pub(crate) hue: Hue,
    pub(crate) text: String,
    pub(crate) type_scale: f64,
}

impl FlightPath {
    /// Returns the path of the write with this index, if a layout of the run has its arrow.
    pub fn of(run: &Run, layout: &Layout, write: usize) -> Option<Self> {
        let mark = layout.marks.iter().find(|mark| mark.source == MarkSource::Write(write))?;
        let write = run.facts.writes.get(write)?;
        let text = carried(run, write).unwrap_or_else(|| "write".to_owned());
        // The mark of a rejected write stands on the wall.
        let surface = mark.centre.y + if write.accepted { 0.0 } else { mark.radius };
        let to = Point { x: mark.centre.x, y: surface - HALF_HEIGHT };
        Some(Self { from: mark.origin?, to, hue: mark.hue, text, type_scale: layout.options.type_scale })
    }

    /// Returns the middle of the write in a pose.
    pub(crate) fn place(&self, pose: Pose) -> Point {
        Point {
            x: between(self.from.x, self.to.x, pose.way),
            y: between(self.from.y, self.to.y, pose.way) + pose.beyond,
        }
    }
}
