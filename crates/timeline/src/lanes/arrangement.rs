//! The lanes and rows that a layout keeps from the previous one, so that an edit moves no lane.

use document::model::FaultKind;
use kernel::{FaultId, ProcessId};
use scenario::facts::FaultTarget;
use scenario::{Group, Member};

use super::room::Room;
use super::rows::{Row, main_lane, skewed_host};
use crate::model::Scene;
use crate::model::fault_sides::smaller_side;

/// The choices of a layout that depend on its run: which servers have a lane of their own, and which rows each lane has.
/// The default has made no choice.
#[derive(Clone, Debug, Default)]
pub struct Arrangement {
    pub(super) with_lane: Vec<ProcessId>,
    /// Servers of the scene that share a lane, or for which there is no room.
    pub(super) without_lane: Vec<ProcessId>,
    pub(super) rows: Vec<Row>,
    /// A wait that an edit brings about gets no row, and is drawn in the footer.
    pub(super) has_wait_row: Option<bool>,
    /// Ids of the run's faults.
    pub(super) faults: Vec<String>,
    pub(super) has_bands: bool,
    pub(super) room: Vec<Room>,
    pub(super) faults_at_pick_up: usize,
}

impl Arrangement {
    /// Returns the choices that still hold for an edited run. A removed fault loses its rows, and a new fault of a
    /// server can divide a shared lane, unless its room is there already.
    pub(super) fn for_scene(&self, scene: &Scene<'_>) -> Self {
        let mut kept = self.clone();
        kept.faults = scene.topology.faults.iter().map(|fault| fault.id.to_string()).collect();
        kept.rows.retain(|row| row.fault.as_ref().is_none_or(|id| kept.faults.contains(id)));
        kept.has_wait_row.get_or_insert(!scene.wait().is_empty());
        let has_lost_fault = self.faults.iter().any(|id| !kept.faults.contains(id));
        if has_lost_fault || kept.faults.len() > self.faults_at_pick_up + 1 {
            kept.room.clear();
        }
        let is_server =
            |process: &ProcessId| scene.topology.members[process.index()].group == Group::LockService;
        let mut new = kept.faults.iter().zip((0..).map(FaultId)).filter(|(id, _)| !self.faults.contains(id));
        if kept.room.is_empty() && new.any(|(_, fault)| lanes_of_fault(scene, fault).iter().any(is_server)) {
            kept.without_lane.clear();
        }
        kept
    }
}

/// Returns the processes whose lanes a fault needs: those with its block, and all servers for a failover.
pub fn lanes_of_fault(scene: &Scene<'_>, fault: FaultId) -> Vec<ProcessId> {
    let Some(block) = scene.facts.blocks.iter().find(|block| block.fault == fault) else { return Vec::new() };
    let mut members: Vec<&Member> = scene.topology.members.iter().collect();
    if let FaultTarget::Links(links) = &block.target {
        let lane = smaller_side(links).into_iter().find_map(|host| main_lane(&members, host));
        return Vec::from_iter(lane.map(|lane| members[lane].process));
    }
    if let Some(host) = skewed_host(scene, block) {
        return Vec::from_iter(main_lane(&members, host).map(|lane| members[lane].process));
    }
    let is_failover = scene.topology.faults[usize::from(fault.0)].kind == FaultKind::Failover;
    members.retain(|member| {
        block.affects(member.process, member.host) || (is_failover && member.group == Group::LockService)
    });
    members.iter().map(|member| member.process).collect()
}
