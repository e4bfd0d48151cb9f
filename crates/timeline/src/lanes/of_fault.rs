//! The lanes in which a fault is drawn.

use document::model::FaultKind;
use kernel::{FaultId, ProcessId};
use scenario::facts::FaultTarget;
use scenario::{Group, Member};

use super::rows::{main_lane, skewed_host};
use crate::model::Scene;
use crate::model::fault_sides::smaller_side;

/// Returns the processes whose lanes a fault needs: those with its block, and all servers for a failover.
pub fn lanes_of_fault(scene: &Scene<'_>, fault: FaultId) -> Vec<ProcessId> {
    let Some(block) = scene.facts.block(fault) else { return Vec::new() };
    let mut members: Vec<&Member> = scene.topology.members.iter().collect();
    if let FaultTarget::Links(links) = &block.target {
        let lane = smaller_side(links).into_iter().find_map(|host| main_lane(&members, host));
        return Vec::from_iter(lane.map(|lane| members[lane].process));
    }
    if let Some(host) = skewed_host(scene, block) {
        return Vec::from_iter(main_lane(&members, host).map(|lane| members[lane].process));
    }
    let is_failover = scene.topology.fault(fault).kind == FaultKind::Failover;
    members.retain(|member| {
        block.affects(member.process, member.host) || (is_failover && member.group == Group::LockService)
    });
    members.iter().map(|member| member.process).collect()
}
