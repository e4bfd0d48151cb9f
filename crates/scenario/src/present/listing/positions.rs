//! Ties a listing to a run: the line at which each worker is. This reads the workers' state, so a recording has none.

use actors::types::Note;
use actors::{Actor, WorkerNote};
use document::model::RowChange;
use judge::facts::{Write, WriteKind};
use judge::world::topology::plan;
use kernel::{FaultId, Health, ProcessId, RecordKind, SimTime, Span, Trace, World};

use super::Program;
use crate::present::focus::StepSubject;
use crate::present::run::Run;

/// Number of inputs after which [`Program::visits`] stops, so that it stays quick.
const INPUTS_MAX: u64 = 200_000;

/// The place of a worker in its program.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Position {
    pub worker: ProcessId,
    /// Index of the line.
    pub line: usize,
    pub is_paused: bool,
}

/// A time that a worker spends at a line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Visit {
    pub worker: ProcessId,
    /// Index of the line.
    pub line: usize,
    pub from: SimTime,
    pub until: SimTime,
}

impl Program {
    /// Returns the positions of the workers that are running the program at an instant, paused ones included.
    pub fn positions(&self, run: &Run, at: SimTime) -> Vec<Position> {
        let Some(world) = run.world_at(at) else { return Vec::new() };
        self.processes(run).filter_map(|worker| self.position(&world, worker)).collect()
    }

    /// Returns the position at which a pause or a suspension holds one of the workers.
    pub fn interrupted_by(&self, run: &Run, fault: FaultId) -> Option<Position> {
        let block = run.facts.block(fault)?;
        let is_hit = |worker| block.affects(worker, run.topology.host_of(worker));
        let kind = run.topology.faults.get(usize::from(fault.0))?.kind;
        if !kind.stops_processes() || !self.processes(run).any(is_hit) {
            return None;
        }
        // A pause before a send lets the worker take one more input, so its end counts.
        let length = block.until.unwrap_or(run.end()).since(block.from);
        let last = block.from + length.saturating_sub(Span::from_micros(1));
        self.positions(run, last).into_iter().find(|position| position.is_paused && is_hit(position.worker))
    }

    /// Returns the write that decides the run and the index of its line, if one of the workers has sent it.
    pub fn deciding_write<'r>(&self, run: &'r Run) -> Option<(usize, &'r Write)> {
        let writes = run.focus.steps.iter().filter_map(|step| match step.subject {
            StepSubject::Write(index) => run.facts.writes.get(index),
            _ => None,
        });
        let write = writes.clone().find(|write| write.does_damage());
        let write = write.or_else(|| writes.clone().find(|write| write.stale || !write.accepted))?;
        self.processes(run).find(|worker| *worker == write.worker)?;
        let sends_it = |index: &usize| {
            let Some((store, change)) =
                self.lines[*index].step.as_ref().and_then(|step| step.effects().writes)
            else {
                return false;
            };
            let is_same_kind = match change {
                RowChange::Item { .. } => matches!(write.kind, WriteKind::Item { .. }),
                RowChange::Claim => write.kind == WriteKind::Raise,
                RowChange::Finish => write.kind == WriteKind::Finish,
            };
            is_same_kind && store == run.name(write.store)
        };
        let lines: Vec<usize> = (0..self.lines.len()).filter(sends_it).collect();
        if let [only] = lines[..] {
            return Some((only, write));
        }
        // A worker that resumes can send the write and stop within one instant.
        let just_before =
            SimTime::ZERO + write.sent.since(SimTime::ZERO).saturating_sub(Span::from_micros(1));
        let at = |at| self.position(&run.world_at(at)?, write.worker).map(|position| position.line);
        let reached = at(write.sent).filter(sends_it).or_else(|| at(just_before))?;
        Some((lines.into_iter().find(|line| *line >= reached)?, write))
    }

    /// Returns the times that the workers spend at their lines, in the order of their starts. Simulates the run again, and
    /// covers only the beginning of a very long one.
    pub fn visits(&self, run: &Run) -> Vec<Visit> {
        let workers: Vec<ProcessId> = self.processes(run).collect();
        let mut world = World::new(plan(&run.scenario).1);
        let mut visits: Vec<Visit> = Vec::new();
        // The index of each worker's current visit.
        let mut current: Vec<Option<usize>> = vec![None; workers.len()];
        let inputs = if run.stopped_at.is_some() { run.inputs_taken.min(INPUTS_MAX) } else { INPUTS_MAX };
        let mut goes_on = !run.is_recorded();
        while goes_on && world.inputs_taken() < inputs {
            goes_on = actors::step(&mut world, run.end(), &mut Trace::off());
            for (&worker, current) in workers.iter().zip(&mut current) {
                if let Some(index) = *current {
                    visits[index].until = world.now();
                }
                if worker != world.latest_taker() && world.health(worker) != Health::Down {
                    continue;
                }
                let line = self.position(&world, worker).map(|position| position.line);
                if line != current.map(|index| visits[index].line) {
                    *current = line.map(|_| visits.len());
                    visits.extend(line.map(|line| Visit {
                        worker,
                        line,
                        from: world.now(),
                        until: world.now(),
                    }));
                }
            }
        }
        let checks = self.checks(run, &visits, world.now());
        visits.extend(checks);
        kernel::order::by_key(&mut visits, |visit| visit.from);
        visits
    }

    /// Returns the checks up to `end`. They take no time, so only the trace has them.
    fn checks(&self, run: &Run, visits: &[Visit], end: SimTime) -> Vec<Visit> {
        let mut checks = Vec::new();
        for record in run.trace.records().iter().take_while(|record| record.at <= end) {
            let RecordKind::Noted(Note::Worker(WorkerNote::Checked { .. })) = &record.what else { continue };
            // A pause can delay the note, but not the input that causes it.
            let (worker, at) = (record.process, run.trace.get(record.cause).unwrap_or(record).at);
            if !self.workers.iter().any(|name| name == run.name(worker)) {
                continue;
            }
            let mut own = visits[..visits.partition_point(|visit| visit.from <= at)]
                .iter()
                .filter(|visit| visit.worker == worker);
            let Some(latest) = own.next_back() else { continue };
            let left = if latest.from == at { own.next_back().unwrap_or(latest) } else { latest };
            let neighbours = [latest.line.saturating_sub(1), left.line + 1];
            let mut lines = neighbours.into_iter().chain(left.line..self.lines.len()).chain(0..left.line);
            let line = lines.find(|line| self.lines.get(*line).is_some_and(|line| line.is_check()));
            checks.extend(line.map(|line| Visit { worker, line, from: at, until: at }));
        }
        checks
    }

    fn processes(&self, run: &Run) -> impl Iterator<Item = ProcessId> {
        self.workers.iter().filter_map(|name| run.topology.process(name))
    }

    fn position(&self, world: &World<Actor>, worker: ProcessId) -> Option<Position> {
        let (Actor::Worker(machine), health @ (Health::Running | Health::Paused)) =
            (world.machine(worker), world.health(worker))
        else {
            return None;
        };
        let line = (0..self.lines.len())
            .filter(|line| self.lines[*line].is_action())
            .nth(machine.current_action()?)?;
        Some(Position { worker, line, is_paused: health == Health::Paused })
    }
}
