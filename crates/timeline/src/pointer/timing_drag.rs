//! Dragging a handle of a lease changes a duration in the document: the length of the lease, the margin or the
//! renewal interval.

use document::model::{Client, Scenario};
use document::text::length;
use document::{LockKey, Path, WorkerKey};
use kernel::{SimTime, Span};

use crate::model::{Layout, Point, Scale, Timing, TimingHandle};
use crate::pointer::{Edit, duration};

/// A drag of a [`Timing`], with the duration from before the drag.
#[derive(Clone, PartialEq, Debug)]
pub struct TimingDrag {
    /// Path of the duration in the document.
    pub path: Path,
    timing: Timing,
    /// Duration before the drag.
    pub length: Span,
    factor: f64,
}

impl Layout {
    /// Returns the index of the nearest handle within `tolerance` of a point.
    pub fn timing_handle_at(&self, p: Point, tolerance: f64) -> Option<usize> {
        let near = |handle: &TimingHandle| {
            let dx = (handle.x - p.x).abs();
            (dx <= tolerance && p.y >= handle.top - 2.0 && p.y <= handle.bottom + 2.0).then_some(dx)
        };
        let reached =
            self.timing_handles.iter().enumerate().filter_map(|(nth, handle)| Some((nth, near(handle)?)));
        reached.min_by(|(_, a), (_, b)| a.total_cmp(b)).map(|(nth, _)| nth)
    }
}

impl TimingHandle {
    /// Starts a drag. `worker` is the name of the lane's process. Returns `None` if the document
    /// has no such duration.
    pub fn timing_drag(&self, scenario: &Scenario, worker: &str) -> Option<TimingDrag> {
        Some(TimingDrag { factor: self.factor, ..TimingDrag::of(scenario, self.timing, worker)? })
    }
}

impl TimingDrag {
    /// Returns a duration of this worker's lease, to change it without a handle; `None` if the
    /// document has no such duration.
    pub fn of(scenario: &Scenario, timing: Timing, worker: &str) -> Option<Self> {
        let client = Client::of(scenario, scenario.worker.iter().find(|each| each.name == worker)?);
        let (path, length) = match timing {
            Timing::Ttl if client.worker.ttl.is_some() => {
                (Path::worker(worker, WorkerKey::TTL), client.requested)
            }
            Timing::Ttl => (Path::lock(LockKey::TTL), client.requested),
            Timing::Margin => (Path::worker(worker, WorkerKey::MARGIN), client.margin),
            Timing::Interval => (Path::worker(worker, WorkerKey::RENEW_EVERY), client.every),
        };
        (timing != Timing::Ttl || length > Span::ZERO).then_some(Self { path, timing, length, factor: 1.0 })
    }

    /// Returns the edit that moves the instant by `micros` from its original position. The duration
    /// is rounded to a multiple of `drag_step`.
    pub fn moved(&self, micros: i64, drag_step: Span) -> Vec<Edit> {
        self.by((micros as f64 * self.factor).round() as i64, drag_step)
    }

    /// Returns the edit that changes the duration by `micros`, rounded to a multiple of `drag_step`.
    pub fn by(&self, micros: i64, drag_step: Span) -> Vec<Edit> {
        let to = SimTime::from_micros(self.length.as_micros().saturating_add_signed(micros));
        let to = Scale::rounded(to, drag_step).as_micros();
        let least = match self.timing {
            Timing::Margin => 0,
            Timing::Ttl | Timing::Interval => drag_step.as_micros(),
        };
        vec![(self.path.clone(), duration(to.max(least)))]
    }

    /// Returns the text of the handle's tooltip.
    pub fn sentence(&self) -> String {
        let length = length(self.length);
        match self.timing {
            Timing::Ttl => {
                format!("the lease expires here unless renewed; it lasts {length}: drag to change")
            }
            Timing::Margin => {
                format!("stop time, {length} before the lease expires: drag to change the margin")
            }
            Timing::Interval => format!("renewal, every {length}: drag to change the interval"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Options, fixture, layout};

    fn timing_drag(timing: Timing, length: u64, factor: f64) -> TimingDrag {
        TimingDrag { path: Path::parse("p"), timing, length: Span::from_millis(length), factor }
    }
    #[track_caller]
    fn check(timing_drag: &TimingDrag, millis: i64, to: &str) {
        assert_eq!(
            timing_drag.moved(millis * 1_000, Span::from_millis(50)),
            [(Path::parse("p"), to.to_owned())]
        );
    }

    #[test]
    fn a_length_follows_its_share_of_the_way() {
        check(&timing_drag(Timing::Ttl, 10_000, 1.0), -2_520, "7.5s");
        check(&timing_drag(Timing::Ttl, 10_000, 1.0), -12_000, "0.05s");
        check(&timing_drag(Timing::Margin, 2_000, -1.0), 1_200, "0.8s");
        check(&timing_drag(Timing::Margin, 2_000, -1.0), 9_000, "0s");
        check(&timing_drag(Timing::Interval, 3_000, 1.0 / 3.0), 900, "3.3s");
    }

    #[test]
    fn what_is_near_is_reached_and_nothing_else() {
        let layout = fixture::with_scene(|scene| layout(scene, &Options::for_width(1_400.0)));
        let stop = layout
            .timing_handles
            .iter()
            .position(|handle| handle.timing == Timing::Margin)
            .expect("A has a stop time");
        let handle = layout.timing_handles[stop];
        let at = |dx: f64, y: f64| layout.timing_handle_at(Point { x: handle.x + dx, y }, 6.0);
        let middle = (handle.top + handle.bottom) / 2.0;
        assert_eq!(at(1.0, middle).map(|nth| layout.timing_handles[nth].lane), Some(handle.lane));
        assert_eq!(at(0.0, handle.bottom + 5.0), None);
    }
}
