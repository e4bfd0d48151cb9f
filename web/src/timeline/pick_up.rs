//! A new fault from its pick-up to its drop: its size on each lane, and the place at which the user aims.

use document::{Dur, FaultKey, Path};
use explore::{DropLane, Dropped, FaultDrop, PickedFault};
use kernel::{ProcessId, SimTime, Span};
use leptos::ev::{KeyboardEvent, PointerEvent};
use leptos::prelude::*;
use scenario::Band;
use scenario::facts::FaultTarget;
use timeline::{Rect, Scale};

use super::TimelineContext;
use super::drag_edits::SNAP_OUTCOME;
use crate::state::search::{BandQuestion, BandTask, Drops, INPUTS_MAX, has_workers, number_of};
use crate::state::session::{Session, ValidDocument, WithFault};
use crate::ui::pointer::position;
use crate::ui::shared::Shared;
use crate::ui::signal::SetIfChanged as _;

/// Distance in pixels above and below a lane within which a drop hits it.
const REACH: f64 = 20.0;
/// Distance above a lane within which a drop means its track.
const TRACK_REACH: f64 = 4.0;
/// Number of presses of an arrow key that cross the view, at most.
const KEY_STEPS: f64 = 100.0;

/// A fault that is picked up.
pub(super) struct Picked {
    pub(super) fault: PickedFault,
    /// The open document at the pick-up. Any change of it puts the fault down.
    pub(super) base: Shared<ValidDocument>,
    /// The fault for each lane that can take it, from top to bottom. There is at least one.
    pub(super) lanes: Vec<DropLane>,
    pub(super) is_by_key: bool,
}

/// The place of a drop.
#[derive(Clone, Copy, PartialEq)]
pub(super) struct Aim {
    /// Index in [`Picked::lanes`].
    pub(super) lane: usize,
    pub(super) start: Span,
}

impl Picked {
    pub(super) fn at(&self, aim: Aim) -> &FaultDrop {
        self.lanes[aim.lane].fault_at(aim.start)
    }

    /// Returns the index of a process's lane, or else of the lock's. A failover hits the leader wherever it is dropped.
    fn lane_of(&self, process: Option<ProcessId>) -> Option<usize> {
        self.lanes.iter().position(|lane| lane.process() == process || self.fault.is_failover())
    }

    pub(super) fn band_task(&self, session: Session, scale: Scale) -> Option<BandTask> {
        let run = session.run.get_untracked();
        let would_block_page = run.inputs_taken > INPUTS_MAX && !has_workers();
        if would_block_page || session.hides_result() {
            return None;
        }
        let question = BandQuestion::Drops(Drops {
            fault: number_of(self.fault)?,
            lanes: self.lanes.iter().map(|lane| lane.process().map(|process| process.0)).collect(),
            written_duration: session.written_duration(),
            from_us: scale.from().as_micros(),
            to_us: scale.to().as_micros(),
        });
        Some(BandTask { document: self.base.document.to_toml(), question })
    }
}

impl TimelineContext {
    /// Sizes a fault for each lane, or says why no lane can take it.
    pub(crate) fn pick_up(self, fault: PickedFault, is_by_key: bool) {
        let session = self.session;
        let (base, run) = (session.document.get_untracked(), self.run.get_untracked());
        let written = session.with_written_duration(base.document.clone());
        let mut targets = vec![None];
        if !fault.is_failover() {
            targets.extend(self.layout.read_untracked().lanes.iter().map(|lane| Some(lane.process)));
        }
        let (mut lanes, mut refusal) = (Vec::new(), None);
        for process in targets {
            match DropLane::new(&written, &run, fault, process) {
                Ok(lane) => lanes.push(lane),
                Err(why) => refusal = Some(why),
            }
        }
        if lanes.is_empty() {
            return session.rejection.set(refusal);
        }
        self.put_down();
        session.is_dragging.set(true);
        self.picked.set(Some(Shared::new(Picked { fault, base, lanes, is_by_key })));
    }

    /// Aims at the target and the start of a suggested fault, or else at the beginning of the first lane.
    pub(crate) fn aim_like(self, suggested: &WithFault) {
        let Some(picked) = self.picked.get_untracked() else { return };
        let value = |key| {
            let (document, id) = suggested.as_ref().ok()?;
            document.get(&Path::fault(id, key))
        };
        let target = value(FaultKey::ON).or_else(|| value(FaultKey::FROM));
        let process = target.and_then(|name| self.run.read_untracked().topology.process(&name));
        let Dur(start) = value(FaultKey::AT).and_then(|at| at.parse().ok()).unwrap_or_default();
        self.aim_at(&picked, picked.lane_of(process).unwrap_or(0), SimTime::ZERO + start, 0.0);
    }

    pub(crate) fn picked_fault(self) -> Option<PickedFault> {
        self.picked.get().map(|picked| picked.fault)
    }

    /// Ends a pick-up without a drop.
    pub(crate) fn put_down(self) {
        if self.picked.read_untracked().is_some() {
            self.aim_at_nothing(None);
            self.picked.set(None);
            self.session.is_dragging.set(false);
        }
    }

    /// Adds the fault where the user aims, and returns its id.
    pub(crate) fn drop_fault(self) -> Option<String> {
        let (picked, refusal) = (self.picked.get_untracked()?, self.refusal.get_untracked());
        let dropped = match self.aim.get_untracked() {
            Some(aim) => picked.at(aim).at(aim.start),
            None => Err(refusal.unwrap_or_else(|| "Drop the fault on a lane of the timeline.".to_owned())),
        };
        self.put_down();
        match dropped {
            Ok(Dropped { document, id, .. }) => {
                self.session.add_fault(Ok((document, id.clone())));
                Some(id)
            }
            Err(why) => {
                self.session.notice.set(Some(format!("Nothing was added. {why}")));
                None
            }
        }
    }

    /// Aims at the lane or the track under the pointer.
    pub(crate) fn aim_by_pointer(self, event: &PointerEvent) {
        let (Some(root), Some(picked)) = (self.root.get_untracked(), self.picked.get_untracked()) else {
            return;
        };
        let (at, layout) = (position(event, &root), self.layout.get_untracked());
        let lanes = layout.lanes.iter().map(|lane| (lane.rect, lane.caption, Some(lane.process)));
        let lanes = layout.lock_lanes.iter().map(|lane| (lane.rect, lane.caption, None)).chain(lanes);
        let areas = lanes.map(|(rect, caption, process)| {
            (Rect::span(rect.x, caption.y.min(rect.y - TRACK_REACH), rect.right(), rect.bottom()), process)
        });
        // A track can touch the lane above. Of equally near areas, the lower one wins.
        let near = areas.rev().filter(|(area, _)| area.grown(0.0, REACH).contains(at));
        let Some((_, process)) = near.min_by_key(|(area, _)| area.distance(at).ceil() as u32) else {
            return self.aim_at_nothing(None);
        };
        let Some(lane) = picked.lane_of(process) else {
            let run = self.run.get_untracked();
            let name = process.map_or("The lock service", |process| run.name(process));
            return self.aim_at_nothing(Some(format!("{name} cannot have this fault.")));
        };
        let snap = if event.alt_key() { 0.0 } else { SNAP_OUTCOME };
        self.aim_at(&picked, lane, layout.scale.rounded_at(at.x), snap);
    }

    /// Moves the aim. Returns `None` if the key does not do that.
    pub(crate) fn aim_by_key(self, event: &KeyboardEvent) -> Option<()> {
        let (picked, scale) = (self.picked.get_untracked()?, self.layout.read_untracked().scale);
        let Aim { mut lane, mut start } = self.aim.get_untracked()?;
        let step = key_step(scale).times(if event.shift_key() { 10 } else { 1 });
        match event.key().as_str() {
            "ArrowLeft" => start = start.saturating_sub(step),
            "ArrowRight" => start += step,
            "ArrowUp" => lane = lane.saturating_sub(1),
            "ArrowDown" => lane = (lane + 1).min(picked.lanes.len() - 1),
            "n" | "N" => start = self.band_of_lane(lane)?.next_change(start, !event.shift_key())?,
            _ => return None,
        }
        self.aim_at(&picked, lane, SimTime::ZERO + start, 0.0);
        Some(())
    }

    fn aim_at_nothing(self, refusal: Option<String>) {
        self.aim.set_if_changed(None);
        self.refusal.set_if_changed(refusal);
        self.session.end_preview();
    }

    /// `snap` is a distance in pixels.
    fn aim_at(self, picked: &Picked, lane: usize, at: SimTime, snap: f64) {
        let scale = self.layout.read_untracked().scale;
        let start = at.clamp(scale.from(), scale.to()).since(SimTime::ZERO);
        let reach = Span::from_micros(scale.micros_of(snap).unsigned_abs());
        let aim =
            Aim { lane, start: self.band_of_lane(lane).map_or(start, |band| band.snapped(start, reach)) };
        if self.aim.get_untracked() != Some(aim) {
            self.aim.set(Some(aim));
            let shown = self.show_drop(picked.at(aim), aim.start);
            if shown != Ok(true) {
                self.session.end_preview();
            }
            self.refusal.set_if_changed(shown.err());
        }
    }

    /// Shows the run with the fault. Returns false if it is too long for that.
    fn show_drop(self, fault: &FaultDrop, start: Span) -> Result<bool, String> {
        let (Dropped { document, .. }, scenario) = fault.added(start)?;
        let Some(run) = self.session.try_fault(ValidDocument { document, scenario }) else {
            return Ok(false);
        };
        // A fault that hits nobody is refused.
        if run.facts.blocks.iter().any(|block| block.target == FaultTarget::NotFound) {
            fault.at(start)?;
        }
        Ok(true)
    }

    fn band_of_lane(self, lane: usize) -> Option<Band> {
        self.drop_bands.read_untracked().complete().get(lane).cloned()
    }
}

fn key_step(scale: Scale) -> Span {
    let micros = scale.to().since(scale.from()).as_micros() as f64 / KEY_STEPS;
    Span::from_micros(timeline::round_step(micros)).max(Span::from_millis(1))
}
