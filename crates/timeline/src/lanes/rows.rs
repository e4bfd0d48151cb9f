//! Rows above the bars of a lane: one for each fault, and one for a wrong clock.

use kernel::{HostId, ProcessId};
use scenario::facts::{Block, FaultTarget};
use scenario::{Group, Member};

use crate::model::Scene;
use crate::model::fault_sides::smaller_side;

/// Maximum number of rows for faults in a lane. Further faults share them.
const FAULT_ROWS: usize = 3;

/// A row that a lane has for a fault, or for a clock that is wrong from the start.
#[derive(Clone, PartialEq, Debug)]
struct Row {
    process: ProcessId,
    /// Id of the fault.
    fault: Option<String>,
    is_of_clock: bool,
}

/// Rows of all lanes.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Rows {
    all: Vec<Row>,
    /// Number of faults with a block, by lane.
    faults: Vec<usize>,
    /// Lanes and rows of the blocks of each fault, by index in `facts.blocks`.
    pub(crate) of_block: Vec<Vec<(usize, usize)>>,
    /// Lanes that show the clock of their host.
    pub(crate) clocks: Vec<usize>,
    /// Ids of the faults that have hit no process with a lane.
    pub(crate) folded: Vec<String>,
}

fn id_of<'a>(scene: &Scene<'a>, block: &Block) -> &'a str {
    &scene.topology.fault(block.fault).id
}

/// Returns the host whose clock a fault skews.
pub(crate) fn skewed_host(scene: &Scene<'_>, block: &Block) -> Option<HostId> {
    let FaultTarget::Host(host) = block.target else { return None };
    scene.topology.fault(block.fault).is_skew().then_some(host)
}

impl Rows {
    /// `members` are the processes of the lanes.
    pub(super) fn of(scene: &Scene<'_>, members: &[&Member]) -> Self {
        let mut all = Vec::new();
        let mut add = |lane: usize, fault: Option<&str>, is_of_clock: bool| {
            let row = Row { process: members[lane].process, fault: fault.map(str::to_owned), is_of_clock };
            if !all.contains(&row) {
                all.push(row);
            }
        };
        for lane in scene.facts.wrong_clocks.iter().filter_map(|clock| main_lane(members, clock.host)) {
            add(lane, None, true);
        }
        let mut folded = Vec::new();
        for block in &scene.facts.blocks {
            let (id, skewed) = (id_of(scene, block), skewed_host(scene, block));
            let lanes = match skewed {
                Some(host) => Vec::from_iter(main_lane(members, host)),
                None => lanes_with_block(block, members),
            };
            if lanes.is_empty() {
                folded.push(id.to_owned());
            }
            for lane in lanes {
                add(lane, Some(id), skewed.is_some());
            }
        }
        let mut rows =
            Self { all, faults: vec![0; members.len()], of_block: Vec::new(), clocks: Vec::new(), folded };
        rows.of_block =
            scene.facts.blocks.iter().map(|block| rows.places_of(scene, block, members)).collect();
        for row in &rows.all {
            let Some(lane) = members.iter().position(|member| member.process == row.process) else {
                continue;
            };
            if row.is_of_clock {
                rows.clocks.push(lane);
            } else {
                rows.faults[lane] += 1;
            }
        }
        rows
    }

    /// Returns the lanes that have a row for a block, each with the number of that row.
    pub(super) fn places_of(
        &self,
        scene: &Scene<'_>,
        block: &Block,
        members: &[&Member],
    ) -> Vec<(usize, usize)> {
        let place = |lane: usize| {
            let mut rows =
                self.all.iter().filter(|row| row.process == members[lane].process && !row.is_of_clock);
            Some((lane, rows.position(|row| row.fault.as_deref() == Some(id_of(scene, block)))? % FAULT_ROWS))
        };
        lanes_with_block(block, members).into_iter().filter_map(place).collect()
    }

    /// Returns the number of rows for faults in a lane.
    pub(crate) fn fault_rows(&self, lane: usize) -> usize {
        self.faults[lane].min(FAULT_ROWS)
    }
}

/// Returns the lane that stands for a host: that of its server or its worker, or else of its first process.
pub(super) fn main_lane(members: &[&Member], host: HostId) -> Option<usize> {
    let first_of = |group| members.iter().position(|member| member.host == host && member.group == group);
    let first = || members.iter().position(|member| member.host == host);
    first_of(Group::LockService).or_else(|| first_of(Group::Workers)).or_else(first)
}

/// Returns the lanes that have a block of a fault. A network fault has one, on its smaller side if that has a lane.
fn lanes_with_block(block: &Block, members: &[&Member]) -> Vec<usize> {
    let FaultTarget::Links(links) = &block.target else {
        let is_struck = |lane: &usize| block.affects(members[*lane].process, members[*lane].host);
        return (0..members.len()).filter(is_struck).collect();
    };
    let hosts = links.iter().flat_map(|(from, to)| [*from, *to]);
    smaller_side(links)
        .into_iter()
        .chain(hosts)
        .find_map(|host| main_lane(members, host))
        .into_iter()
        .collect()
}
