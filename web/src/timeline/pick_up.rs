//! A new fault from its pick-up to its drop: its size on each lane, and the place at which the user aims.

use document::Dur;
use explore::{Dropped, FaultDrop, PickedFault};
use kernel::{ProcessId, SimTime, Span};
use leptos::ev::{KeyboardEvent, PointerEvent};
use leptos::prelude::*;
use scenario::{Band, Group, Run};
use timeline::{Layout, Rect, Scale};

use super::TimelineContext;
use super::drag_edits::SNAP_OUTCOME;
use crate::state::search::{BandQuestion, BandTask, INPUTS_MAX, has_workers, number_of};
use crate::state::session::{Session, ValidDocument, WithFault};
use crate::ui::pointer::position;
use crate::ui::shared::Shared;
use crate::ui::signal::SetIfChanged as _;

/// Distance in pixels above and below a lane within which a drop hits it.
const REACH: f64 = 20.0;
/// Number of presses of an arrow key that cross the view, at most.
const KEY_STEPS: f64 = 100.0;

/// A fault that is picked up.
pub(super) struct Picked {
    pub(super) fault: PickedFault,
    /// The open document at the pick-up. Any change of it puts the fault down.
    pub(super) base: Shared<ValidDocument>,
    /// The fault for each lane that can take it, from top to bottom. There is at least one.
    pub(super) lanes: Vec<FaultDrop>,
    pub(super) is_by_key: bool,
}

/// The place of a drop.
#[derive(Clone, Copy, PartialEq)]
pub(super) struct Aim {
    pub(super) process: ProcessId,
    pub(super) start: Span,
}

impl Picked {
    pub(super) fn on(&self, process: ProcessId) -> Option<&FaultDrop> {
        self.lanes.iter().find(|sized| sized.process() == process)
    }

    /// Returns the lanes that have a band. A failover is the same on all of its lanes.
    fn with_band(&self) -> &[FaultDrop] {
        if self.fault.is_failover() { &self.lanes[..1] } else { &self.lanes }
    }

    pub(super) fn dropped(&self, run: &Run, Aim { process, start }: Aim) -> Result<Dropped, String> {
        self.on(process).ok_or_else(|| format!("{} cannot have this fault.", run.name(process)))?.at(start)
    }

    pub(super) fn band_task(&self, session: Session, scale: Scale) -> Option<BandTask> {
        let run = session.run.get_untracked();
        let would_block_page = run.inputs_taken > INPUTS_MAX && !has_workers();
        if would_block_page || session.hides_result() {
            return None;
        }
        let question = BandQuestion::Drops {
            fault: number_of(self.fault)?,
            lanes: self.with_band().iter().map(|sized| run.name(sized.process()).to_owned()).collect(),
            from_us: scale.from().as_micros(),
            to_us: scale.to().as_micros(),
        };
        Some(BandTask { document: self.base.document.to_toml(), question })
    }
}

/// Returns the processes that a drop in a picture can hit. The lane of a lock stands for the leader at each time.
fn targets(run: &Run, layout: &Layout, fault: PickedFault) -> Vec<ProcessId> {
    let (from, to) = (layout.scale.from(), layout.scale.to());
    let is_target = |process: ProcessId| {
        let mut terms = run.facts.leader_terms.iter();
        let leads = FaultDrop::leader(run, from) == Some(process)
            || terms.any(|term| term.process == process && (from..=to).contains(&term.from));
        leads || (!fault.is_failover() && layout.lanes.iter().any(|lane| lane.process == process))
    };
    let servers = run.topology.group(Group::LockService).map(|server| server.process);
    let others = layout.lanes.iter().filter(|lane| lane.group != Group::LockService).map(|lane| lane.process);
    servers.chain(others).filter(|process| is_target(*process)).collect()
}

impl TimelineContext {
    /// Sizes a fault for each lane, or says why no lane can take it.
    pub(crate) fn pick_up(self, session: Session, fault: PickedFault, is_by_key: bool) {
        let (base, run, layout) =
            (session.document.get_untracked(), self.run.get_untracked(), self.layout.get_untracked());
        let (mut lanes, mut refusal) = (Vec::new(), "This scenario has no lock service.".to_owned());
        for process in targets(&run, &layout, fault) {
            match FaultDrop::new(&base.document, &run, fault, run.name(process)) {
                Ok(sized) => lanes.push(sized),
                Err(why) => refusal = why,
            }
        }
        if lanes.is_empty() {
            return session.rejection.set(Some(refusal));
        }
        self.picked.set(Some(Shared::new(Picked { fault, base, lanes, is_by_key })));
    }

    /// Aims at the target and the start of a suggested fault, or else at the beginning of the first lane.
    pub(crate) fn aim_like(self, suggested: &WithFault) {
        let Some(picked) = self.picked.get_untracked() else { return };
        let value = |key: &str| {
            let (document, id) = suggested.as_ref().ok()?;
            document.get(&format!("fault.{id}.{key}"))
        };
        let target = value("on").or_else(|| value("from"));
        let sized = target.and_then(|name| picked.on(self.run.read_untracked().topology.process(&name)?));
        let Dur(start) = value("at").and_then(|at| at.parse().ok()).unwrap_or_default();
        self.aim_at(Some(sized.unwrap_or(&picked.lanes[0]).process()), SimTime::ZERO + start, 0.0);
    }

    pub(crate) fn picked_fault(self) -> Option<PickedFault> {
        self.picked.get().map(|picked| picked.fault)
    }

    /// Ends a pick-up without a drop.
    pub(crate) fn put_down(self) {
        self.aim.set_if_changed(None);
        self.picked.set_if_changed(None);
    }

    /// Adds the fault where the user aims, and returns its id.
    pub(crate) fn drop_fault(self, session: Session) -> Option<String> {
        let (picked, aim) = (self.picked.get_untracked()?, self.aim.get_untracked());
        self.put_down();
        let aim = aim.ok_or_else(|| "Drop the fault on a lane of the timeline.".to_owned());
        match aim.and_then(|aim| picked.dropped(&self.run.get_untracked(), aim)) {
            Ok(Dropped { document, id, .. }) => {
                self.layouts.keep_room();
                session.replace(&document, Some(id.clone()));
                Some(id)
            }
            Err(why) => {
                session.notice.set(Some(format!("Nothing was added. {why}")));
                None
            }
        }
    }

    /// Aims at the lane or the band under the pointer.
    pub(crate) fn aim_by_pointer(self, event: &PointerEvent) {
        let Some(root) = self.root.get_untracked() else { return };
        let (at, layout) = (position(event, &root), self.layout.get_untracked());
        // A band can lie in the next lane. Of equally near areas, the first wins.
        let lanes = layout.lanes.iter().map(|lane| (lane.rect.with(&lane.band()), Some(lane.process)));
        let lanes = layout.lock_lanes.iter().map(|lane| (lane.rect, None)).chain(lanes);
        let distance = |rect: &Rect| rect.distance(at).ceil() as u32;
        let near = lanes.filter(|(rect, _)| rect.grown(0.0, REACH).contains(at));
        let Some((_, lane)) = near.min_by_key(|(rect, _)| distance(rect)) else {
            return self.aim.set_if_changed(None);
        };
        let snap = if event.alt_key() { 0.0 } else { SNAP_OUTCOME };
        self.aim_at(lane, layout.scale.rounded_at(at.x), snap);
    }

    /// Moves the aim. Returns `None` if the key does not do that.
    pub(crate) fn aim_by_key(self, event: &KeyboardEvent) -> Option<()> {
        let (picked, scale) = (self.picked.get_untracked()?, self.layout.read_untracked().scale);
        let Aim { mut process, mut start } = self.aim.get_untracked()?;
        let step = key_step(scale).times(if event.shift_key() { 10 } else { 1 });
        let lane = picked.lanes.iter().position(|sized| sized.process() == process)?;
        match event.key().as_str() {
            "ArrowLeft" => start = start.saturating_sub(step),
            "ArrowRight" => start += step,
            "ArrowUp" => process = picked.lanes[lane.saturating_sub(1)].process(),
            "ArrowDown" => process = picked.lanes.get(lane + 1).map_or(process, FaultDrop::process),
            "n" | "N" => start = self.band_for(&picked, process)?.next_change(start, !event.shift_key())?,
            _ => return None,
        }
        self.aim_at(Some(process), SimTime::ZERO + start, 0.0);
        Some(())
    }

    /// `lane` is `None` for the lane of a lock. `snap` is a distance in pixels.
    fn aim_at(self, lane: Option<ProcessId>, at: SimTime, snap: f64) {
        let Some(picked) = self.picked.get_untracked() else { return };
        let own = if picked.fault.is_failover() { None } else { lane };
        let scale = self.layout.read_untracked().scale;
        let at = at.clamp(scale.from(), scale.to());
        let reach = Span::from_micros(scale.micros_of(snap).unsigned_abs());
        let aim = own.or_else(|| FaultDrop::leader(&self.run.get_untracked(), at)).map(|process| {
            let start = at.since(SimTime::ZERO);
            Aim {
                process,
                start: self.band_for(&picked, process).map_or(start, |band| band.snapped(start, reach)),
            }
        });
        self.aim.set_if_changed(aim);
    }

    fn band_for(self, picked: &Picked, process: ProcessId) -> Option<Band> {
        let lane = if picked.fault.is_failover() { picked.lanes[0].process() } else { process };
        self.drop_bands.read_untracked().complete(self.run.get_untracked().name(lane)).cloned()
    }
}

fn key_step(scale: Scale) -> Span {
    let micros = scale.to().since(scale.from()).as_micros() as f64 / KEY_STEPS;
    Span::from_micros(timeline::round_step(micros)).max(Span::from_millis(1))
}
