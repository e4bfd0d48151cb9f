//! The part of a run that a picture shows, and its level of detail.

use kernel::{FaultId, ProcessId, SimTime};
use scenario::focus::active_processes;
use scenario::{Focus, Group, Member, Run};

use crate::model::View;
use crate::model::fault_sides::is_shown_on;

/// Level of detail of a layout.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Detail {
    /// Leases, beliefs, faults, the stores' data, and the events that are steps of the focus. Only what the steps talk
    /// about has labels.
    #[default]
    Steps,
    /// Also headings, renewals, stop times, checks and every write.
    All,
    /// Like `Steps`, but low: without numbers and folds.
    Compact,
}

/// The part of a run that a picture shows. It is a value of its own, so that a page can keep it while the run
/// changes.
#[derive(Clone, PartialEq, Debug)]
pub struct Frame {
    pub view: View,
    /// Interval that is magnified if it would be less than 8 pixels wide.
    pub magnified: Option<View>,
    /// Processes that have a lane; `None` for all. The others are folded.
    pub processes: Option<Vec<ProcessId>>,
    pub detail: Detail,
}

impl Frame {
    /// Returns the frame that fits a focus.
    pub fn of(focus: &Focus) -> Self {
        Self {
            view: View { from: focus.from, to: focus.to },
            magnified: focus.decisive.map(|(from, to)| View { from, to }),
            processes: Some(focus.processes.clone()),
            detail: Detail::Steps,
        }
    }

    /// Returns the frame of a run after an edit. Its view is the `opened` one, widened as far as the steps, the headline
    /// and the start of the `selected` fault need.
    pub fn after_edit(run: &Run, opened: View, selected: Option<FaultId>) -> Self {
        let (focus, horizon) = (&run.focus, run.horizon());
        let mut needed: Vec<SimTime> = focus.steps.iter().map(|step| step.at).collect();
        needed.extend(focus.wait.iter().flat_map(|part| [part.from, part.until]));
        needed.extend(focus.decisive.map(|(_, end)| end));
        if run.assessment.is_unsafe {
            needed.extend(run.facts.writes.iter().filter(|write| write.does_damage()).map(|write| write.at));
        }
        let blocks = run.facts.blocks.iter();
        needed.extend(blocks.filter(|block| Some(block.fault) == selected).map(|block| block.from));
        let mut frame = Self { view: opened.within(horizon).including(horizon, &needed), ..Self::of(focus) };
        frame.unfold_active(run);
        frame.fold_idle_servers(run);
        frame
    }

    /// Folds the servers that have no part in a fault, a step or a change of the leader. Without a leader, each of them decides.
    pub fn fold_idle_servers(&mut self, run: &Run) {
        let (Some(processes), terms @ [_, ..]) = (&mut self.processes, &run.facts.leader_terms[..]) else {
            return;
        };
        let Focus { steps, marks, .. } = &run.focus;
        let is_idle = |server: &&Member| {
            let mut acting =
                steps.iter().map(|step| step.process).chain(marks.iter().map(|mark| mark.process));
            let mut named = run.scenario.focus.iter().flat_map(|focus| &focus.on);
            !run.facts.blocks.iter().any(|block| is_shown_on(block, server))
                && !acting.any(|process| process == server.process)
                && (terms.len() == 1 || terms.iter().all(|term| term.process != server.process))
                && !named.any(|name| **name == *server.name)
        };
        for server in run.topology.group(Group::LockService).filter(is_idle) {
            processes.retain(|process| *process != server.process);
        }
    }

    /// Returns the frame with the whole run, all lanes and every detail.
    pub fn all(run: &Run) -> Self {
        Self { view: View::whole(run.horizon()), magnified: None, processes: None, detail: Detail::All }
    }

    /// Returns the frame of `other` beside `run` in this frame: the same view, the same workers and stores, and the
    /// lanes that its own steps need. Processes correspond by their names.
    #[must_use]
    pub fn for_compared(&self, run: &Run, other: &Run) -> Self {
        let in_other =
            |process: &ProcessId| other.topology.process(&run.topology.members.get(process.index())?.name);
        let mut frame = Self {
            magnified: Self::of(&other.focus).magnified.filter(|_| self.processes.is_some()),
            processes: self.processes.as_ref().map(|_| Vec::new()),
            ..*self
        };
        frame.unfold(self.processes.iter().flatten().filter_map(in_other));
        frame.unfold(other.focus.processes.iter().copied());
        frame.unfold_active(other);
        frame
    }

    /// Unfolds the lanes of the processes that take part in the view, and of the servers and stores of the focus.
    pub fn unfold_active(&mut self, run: &Run) {
        let active = active_processes(&run.facts, &run.topology, self.view.from, self.view.to);
        let View { from, to } = self.view;
        let steps =
            run.focus.steps.iter().filter(|step| (from..=to).contains(&step.at)).map(|step| step.process);
        let is_no_worker =
            |process: &ProcessId| run.topology.members[process.index()].group != Group::Workers;
        let others = run.focus.processes.iter().copied().filter(is_no_worker);
        self.unfold(active.into_iter().chain(steps).chain(others));
    }

    /// Unfolds lanes.
    pub fn unfold(&mut self, more: impl Iterator<Item = ProcessId>) {
        if let Some(processes) = &mut self.processes {
            more.for_each(|process| crate::model::sorted::insert(processes, process));
        }
    }
}
