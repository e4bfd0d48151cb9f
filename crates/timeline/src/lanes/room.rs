//! The room that lanes make for a fault that is picked up, so that nothing moves when it is dropped.
//! Only released programs use it.

use document::model::FaultKind;
use kernel::ProcessId;
use scenario::{Group, Member, Topology};

use super::Arrangement;
use super::rows::{FAULT_ROWS, is_skew, main_lane};
use crate::model::{Layout, Rect};

/// The rows that a lane has at least.
#[derive(Clone, Copy, Debug)]
pub(super) struct Room {
    pub(super) process: ProcessId,
    pub(super) fault_rows: usize,
    pub(super) has_clock_row: bool,
    pub(super) has_band: bool,
    /// True if the lane had a fault at the pick-up.
    had_fault: bool,
    /// True if its top row stays empty unless it gets the new fault.
    has_free_top: bool,
}

impl Arrangement {
    /// Returns an arrangement without choices, in which each lane with a fault has room for [a band](crate::Lane::band),
    /// as long as the lanes fit their height.
    #[deprecated(note = "a band needs no row: use `Layout::band_area`")]
    pub fn with_bands() -> Self {
        Self { has_bands: true, ..Self::default() }
    }

    /// Returns this arrangement with a lane and a band for each of the `targets`, and with the rows that a new fault of
    /// any of them needs. The room lasts until a fault is removed, or a second one is added.
    #[must_use]
    #[deprecated(note = "a new fault needs no room: use `layout_in`")]
    pub fn with_room(&self, topology: &Topology, kind: FaultKind, targets: &[ProcessId]) -> Self {
        let members: Vec<&Member> = topology.members.iter().collect();
        let mut roomy = Self { room: Vec::new(), faults_at_pick_up: self.faults.len(), ..self.clone() };
        for (index, &&Member { process, host, group, .. }) in members.iter().enumerate() {
            let is_target = targets.contains(&process);
            let shares_host = targets.iter().any(|target| members[target.index()].host == host);
            let has_clock_row = is_skew(kind) && main_lane(&members, host) == Some(index);
            let hits_host = has_clock_row || matches!(kind, FaultKind::Suspend | FaultKind::PowerOff);
            let is_hit = is_target || (shares_host && hits_host);
            let takes_part_in_election = kind == FaultKind::Failover && group == Group::LockService;
            if !is_hit && !takes_part_in_election {
                continue;
            }
            let rows = || self.rows.iter().filter(|row| row.process == process);
            let fault_rows = rows().filter(|row| !row.is_of_clock).count();
            let gets_fault_row = is_hit && !is_skew(kind) && fault_rows < FAULT_ROWS;
            roomy.room.push(Room {
                process,
                fault_rows: if gets_fault_row { fault_rows + 1 } else { 0 },
                has_clock_row,
                has_band: is_hit,
                had_fault: rows().any(|row| row.fault.is_some()),
                has_free_top: (has_clock_row || gets_fault_row) && !rows().any(|row| row.is_of_clock),
            });
            roomy.with_lane.push(process);
            roomy.without_lane.retain(|server| *server != process);
        }
        roomy
    }

    /// Returns the place for the band of the fault with this id, in a layout with this arrangement.
    #[deprecated(note = "use `Layout::band_area`")]
    pub fn band_of_fault(&self, layout: &Layout, id: &str) -> Option<Rect> {
        let process = self.rows.iter().find(|row| row.fault.as_deref() == Some(id))?.process;
        let lane = layout.lanes[layout.lane_of(process)?];
        Some(if self.has_band_row(process) { lane.band_row() } else { lane.thin_band() })
    }

    /// Returns true if the faults of a process have a row for their band.
    pub(super) fn has_band_row(&self, process: ProcessId) -> bool {
        self.has_bands || self.room_of(process).is_some_and(|room| room.has_band)
    }

    pub(super) fn room_of(&self, process: ProcessId) -> Option<&Room> {
        self.room.iter().find(|room| room.process == process)
    }

    /// Returns true if the band of a lane can lie in the top row of the lane below. Only one of the two gets the new
    /// fault, so either the band or that row stays empty.
    pub(super) fn shares_row(&self, upper: ProcessId, lower: ProcessId) -> bool {
        self.room_of(upper).is_some_and(|room| !room.had_fault)
            && self.room_of(lower).is_some_and(|room| room.has_free_top)
    }
}
