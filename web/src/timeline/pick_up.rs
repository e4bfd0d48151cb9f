//! Turns the pointer and the keys into the aim of a new fault, and asks for its bands.

use document::{Dur, FaultKey, Path};
use editor::{Aim, Grip, Input, Lane, Move, NewFault};
use explore::PickedFault;
use kernel::{SimTime, Span};
use leptos::ev::{KeyboardEvent, PointerEvent};
use leptos::prelude::*;
use scenario::Band;
use timeline::Scale;

use super::TimelineContext;
use super::drag_edits::SNAP_OUTCOME;
use crate::state::search::{BandQuestion, BandTask, Drops, has_workers, number_of};
use crate::state::session::{Session, WithFault};
use crate::ui::pointer::position;

/// Number of presses of an arrow key that cross the view, at most.
const KEY_STEPS: f64 = 100.0;

/// Returns the search for the bands of the fault that is picked up.
pub(super) fn band_task(session: Session, new_fault: &NewFault, scale: Scale) -> Option<BandTask> {
    let would_block_page = new_fault.is_slow && !has_workers();
    if would_block_page || session.hides_result() {
        return None;
    }
    let question = BandQuestion::Drops(Drops {
        fault: number_of(new_fault.fault)?,
        lanes: new_fault.lanes.iter().map(|lane| lane.process().map(|process| process.0)).collect(),
        replaces: (0..new_fault.lanes.len()).map(|lane| new_fault.replaces_on(lane)).collect(),
        written_duration: new_fault.target.written_duration().to_owned(),
        from_us: scale.from().as_micros(),
        to_us: scale.to().as_micros(),
    });
    Some(BandTask { document: new_fault.target.document.to_toml(), question })
}

impl TimelineContext {
    /// Sizes a fault for each lane, or says why no lane can take it.
    pub(crate) fn pick_up(self, fault: PickedFault, grip: Grip) {
        let session = self.session;
        session.let_go();
        let lanes = Lane::all(&self.layout.get_untracked());
        let (open, run) = (session.document.get_untracked(), session.run.get_untracked());
        match NewFault::new(&open, &run, fault, &lanes) {
            Ok(new_fault) if session.replaces_fault.get_untracked() => {
                session.begin(grip, Some(new_fault.replacing_only_fault()));
            }
            Ok(new_fault) => session.begin(grip, Some(new_fault)),
            Err(why) => session.rejection.set(Some(why)),
        }
    }

    /// Aims at the target and the start of a suggested fault, or else at the beginning of the first lane.
    pub(crate) fn aim_like(self, suggested: &WithFault) {
        let Some(new_fault) = untrack(|| self.session.new_fault()) else { return };
        let value = |key| {
            let (document, id) = suggested.as_ref().ok()?;
            document.get(&Path::fault(id, key))
        };
        let target = value(FaultKey::ON).or_else(|| value(FaultKey::FROM));
        let process = target.and_then(|name| self.run.read_untracked().topology.process(&name));
        let lane = process.and_then(|process| new_fault.index_of(Lane::Of(process)));
        let Dur(start) = value(FaultKey::AT).and_then(|at| at.parse().ok()).unwrap_or_default();
        self.aim_at(lane.unwrap_or(0), SimTime::ZERO + start, 0.0);
    }

    /// Adds the fault where the user aims, and returns its id.
    pub(crate) fn drop_fault(self) -> Option<String> {
        let session = self.session;
        let (new_fault, aim) = untrack(|| (session.new_fault(), session.aim()));
        new_fault?;
        session.send(Input::Commit);
        aim.and(session.selected_fault.get_untracked())
    }

    /// Drops the fault at the release of the pointer that has picked it up.
    pub(crate) fn drop_by_pointer(self, event: &PointerEvent) {
        if let (Some(id), Some(root)) = (self.drop_fault(), self.root.get_untracked()) {
            self.hide_tips(position(event, &root));
            self.uncover_fault(id);
        }
    }

    /// Aims at the lane or the track under the pointer.
    pub(crate) fn aim_by_pointer(self, event: &PointerEvent) {
        let session = self.session;
        let (Some(root), Some(new_fault)) = (self.root.get_untracked(), untrack(|| session.new_fault()))
        else {
            return;
        };
        let (at, layout) = (position(event, &root), self.layout.get_untracked());
        let under_pointer = Lane::at(&layout, at);
        let Some(lane) = under_pointer.and_then(|lane| new_fault.index_of(lane)) else {
            let refusal = under_pointer.map(|lane| lane.refusal(&self.run.get_untracked()));
            return session.send(Input::Move(Move::Miss(refusal)));
        };
        let snap = if event.alt_key() { 0.0 } else { SNAP_OUTCOME };
        self.aim_at(lane, layout.scale.rounded_at(at.x), snap);
    }

    /// Moves the aim. Returns `None` if the key does not do that.
    pub(crate) fn aim_by_key(self, event: &KeyboardEvent) -> Option<()> {
        let (new_fault, aim) = untrack(|| self.session.new_fault().zip(self.session.aim()))?;
        let Aim { mut lane, mut start } = aim;
        let step = key_step(self.layout.read_untracked().scale).times(if event.shift_key() { 10 } else { 1 });
        match event.key().as_str() {
            "ArrowLeft" => start = start.saturating_sub(step),
            "ArrowRight" => start += step,
            "ArrowUp" => lane = lane.saturating_sub(1),
            "ArrowDown" => lane = (lane + 1).min(new_fault.lanes.len() - 1),
            "n" | "N" => start = self.band_of_lane(lane)?.next_change(start, !event.shift_key())?,
            _ => return None,
        }
        self.aim_at(lane, SimTime::ZERO + start, 0.0);
        Some(())
    }

    /// `snap` is a distance in pixels.
    fn aim_at(self, lane: usize, at: SimTime, snap: f64) {
        let scale = self.layout.read_untracked().scale;
        let start = at.clamp(scale.from(), scale.to()).since(SimTime::ZERO);
        let reach = Span::from_micros(scale.micros_of(snap).unsigned_abs());
        let start = self.band_of_lane(lane).map_or(start, |band| band.snapped(start, reach));
        self.session.send(Input::Move(Move::Aim(Aim { lane, start })));
    }

    fn band_of_lane(self, lane: usize) -> Option<Band> {
        self.drop_bands.read_untracked().complete().get(lane).cloned()
    }
}

fn key_step(scale: Scale) -> Span {
    let micros = scale.to().since(scale.from()).as_micros() as f64 / KEY_STEPS;
    Span::from_micros(timeline::round_step(micros)).max(Span::from_millis(1))
}
