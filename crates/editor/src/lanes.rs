//! Moves a fault to another lane.

use document::model::{At, Fault, FaultKind};
use explore::FaultDrop;
use kernel::{ProcessId, SimTime};
use scenario::{Group, Run};
use timeline::{Layout, Point, Rect};

use crate::valid_document::ValidDocument;

/// Distance in pixels above and below a lane within which a pointer means it.
const REACH: f64 = 20.0;
/// Distance above a lane within which a pointer means its track.
const TRACK_REACH: f64 = 4.0;

/// A lane of the timeline.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Lane {
    /// The lane of a lock stands for the server that leads.
    LockService,
    Of(ProcessId),
}

impl Lane {
    /// Returns the lanes of a picture, from top to bottom.
    pub fn all(layout: &Layout) -> Vec<Self> {
        let lock_service = layout.lock_lanes.first().map(|_| Self::LockService);
        lock_service.into_iter().chain(layout.lanes.iter().map(|lane| Self::Of(lane.process))).collect()
    }

    /// Returns the lane or the track at a point.
    pub fn at(layout: &Layout, point: Point) -> Option<Self> {
        let of_locks = layout.lock_lanes.iter().map(|lane| (lane.rect, lane.caption, Self::LockService));
        let lanes =
            of_locks.chain(layout.lanes.iter().map(|lane| (lane.rect, lane.caption, Self::Of(lane.process))));
        let areas = lanes.map(|(rect, caption, lane)| {
            (Rect::span(rect.x, caption.y.min(rect.y - TRACK_REACH), rect.right(), rect.bottom()), lane)
        });
        // A track can touch the lane above. Of equally near areas, the lower one wins.
        let near = areas.rev().filter(|(area, _)| area.grown(0.0, REACH).contains(point));
        near.min_by_key(|(area, _)| area.distance(point).ceil() as u32).map(|(_, lane)| lane)
    }

    pub const fn process(self) -> Option<ProcessId> {
        match self {
            Self::LockService => None,
            Self::Of(process) => Some(process),
        }
    }

    /// Says that the lane takes no fault of the kind in the hand.
    pub fn refusal(self, run: &Run) -> String {
        format!(
            "{} cannot have this fault.",
            self.process().map_or("The lock service", |process| run.name(process))
        )
    }

    fn is_of_lock_service(self, run: &Run) -> bool {
        self.process().is_none_or(|process| run.topology.members[process.index()].group == Group::LockService)
    }

    fn name(self, run: &Run, at: SimTime) -> Option<&str> {
        self.process()
            .or_else(|| FaultDrop::leader(run, at))
            .map(|process| run.topology.name_in_document(process))
    }
}

/// The wish to move a fault to another lane.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LaneChange {
    /// Id of the fault.
    pub fault: String,
    /// The lane on which the hand has taken it.
    pub from: Lane,
    /// The first of these lanes that can take the fault gets it.
    pub to: Vec<Lane>,
}

impl LaneChange {
    /// Returns the move to the nearest lane above or below that can take the fault.
    pub fn to_neighbour(layout: &Layout, fault: &str, from: Lane, is_upwards: bool) -> Self {
        let mut lanes = Lane::all(layout);
        if is_upwards {
            lanes.reverse();
        }
        Self {
            fault: fault.to_owned(),
            from,
            to: lanes.into_iter().skip_while(|lane| *lane != from).skip(1).collect(),
        }
    }

    /// Returns the revision with the fault on its new lane, or the reason why the first lane cannot take it. `run` is a run
    /// with the same processes.
    pub(crate) fn apply(&self, revision: &ValidDocument, run: &Run) -> Result<ValidDocument, String> {
        let fault = revision.scenario.fault.iter().find(|fault| fault.id() == self.fault);
        let fault = fault.ok_or("This fault no longer exists.")?;
        let mut refusal = None;
        for &lane in &self.to {
            match self.move_to(lane, fault, revision, run) {
                // Several lanes can stand for one host, or for the leader.
                Ok(moved) if moved.document == revision.document => {}
                Ok(moved) => return Ok(moved),
                Err(why) => refusal = refusal.or(Some(why)),
            }
        }
        refusal.map_or_else(|| Ok(revision.clone()), Err)
    }

    fn move_to(
        &self,
        lane: Lane,
        fault: &Fault,
        revision: &ValidDocument,
        run: &Run,
    ) -> Result<ValidDocument, String> {
        if fault.kind() == FaultKind::Failover {
            if lane.is_of_lock_service(run) {
                return Ok(revision.clone());
            }
            return Err("A failover always hits the server that leads.".to_owned());
        }
        let start = match fault.at() {
            At::Instant(at) => SimTime::ZERO + at.0,
            At::After(_) => SimTime::ZERO,
        };
        let (from, to) =
            (self.from.name(run, start), lane.name(run, start).ok_or_else(|| lane.refusal(run))?);
        revision.revised(&|document| document.move_fault(fault, from.unwrap_or_default(), to)).map_err(
            |problems| {
                let why = problems.0.first().map_or("", |problem| &problem.message);
                format!("{to} cannot have this fault: {why}.")
            },
        )
    }
}
