//! The whole system at one instant, as plain data: the content of the picture "Now".
//!
//! [`view`] is a pure function of a run and an instant. Roles, leases and decisions come from the
//! facts, as on the timeline. Logs, timers and records come from the replayed simulation, so a
//! recording has none. Messages come from the trace.

mod clients;
mod exchange;
mod flights;
mod lines;
mod log_table;
mod logs;
mod messages;
mod model;
mod named;
mod phrases;
mod records;
mod servers;
mod stages;
mod stores;

use document::model::{FaultKind, Shape};
use document::text::instant;
use judge::facts::{Block, FaultTarget};
use kernel::{Health, ProcessId, SimTime};
use locks::ClockReading;

use crate::present::run::Run;
pub use exchange::exchange;
pub use flights::{deciding_instant, step};
pub(crate) use flights::{sent_between, vote_behind};
pub use lines::time_left;
pub use log_table::{LogCell, LogRow, LogTable, log_table};
pub use logs::{entry_name, entry_title};
pub use messages::{Message, Prominence, Topic, messages_between};
pub use model::*;
pub use named::EntryInQuestion;
pub use named::{entries_of_steps, entry_in_question, messages_of_steps};
pub use stages::{Stage, commit_stages, stages};

/// Returns the system at an instant, after all inputs of that instant. Heartbeats and their answers
/// are among the messages only if `heartbeats` is true.
pub fn view(run: &Run, at: SimTime, heartbeats: bool) -> SystemView {
    let moment = Moment { run, at: at.min(run.end()) };
    let servers = servers::servers(moment);
    let (messages, sentence) = flights::in_flight(moment, heartbeats);
    let shape = run.topology.shape;
    SystemView {
        at: moment.at,
        shape,
        note: match shape {
            Shape::ReplicatedLog { stands_in_for: Some(real) } => Some(format!("Raft stands in for {real}")),
            _ => None,
        },
        workers: clients::workers(moment, &servers),
        others: clients::others(moment),
        stores: stores::stores(moment),
        partitions: partitions(moment),
        sentence: sentence.unwrap_or_else(|| latest_event(moment)),
        servers,
        messages,
    }
}

/// An instant of a run.
#[derive(Clone, Copy)]
struct Moment<'a> {
    run: &'a Run,
    at: SimTime,
}

impl<'a> Moment<'a> {
    /// Returns the faults in force, with their kinds.
    fn faults(self) -> impl Iterator<Item = (&'a Block, FaultKind)> {
        let blocks = self.run.facts.blocks.iter();
        let active = blocks.filter(move |block| block.from <= self.at && self.is_before(block.until));
        active.map(move |block| (block, self.run.topology.fault(block.fault).kind))
    }

    /// Returns the kinds of the faults in force at a process, its host or its links.
    fn faults_at(self, process: ProcessId) -> impl Iterator<Item = FaultKind> {
        let host = self.run.topology.host_of(process);
        self.faults().filter(move |(block, _)| block.affects(process, host)).map(|(_, kind)| kind)
    }

    /// Returns true if something that ends at `until` has not ended.
    fn is_before(self, until: Option<SimTime>) -> bool {
        until.is_none_or(|until| self.at < until)
    }

    fn health(self, process: ProcessId) -> Health {
        if self.faults_at(process).any(FaultKind::is_crash) {
            Health::Down
        } else if self.faults_at(process).any(FaultKind::stops_processes) {
            Health::Paused
        } else {
            Health::Running
        }
    }

    fn node(self, process: ProcessId) -> Node {
        Node { process, name: self.run.name(process).to_owned(), health: self.health(process) }
    }

    /// Returns the microseconds until a clock of a process's host shows `reading`.
    fn until(self, process: ProcessId, reading: i64, on_wall: bool) -> i64 {
        let (mono, wall) = self.run.clocks_at(self.run.topology.host_of(process), self.at);
        reading.saturating_sub(if on_wall { wall.display_micros() } else { mono.display_micros() })
    }

    fn until_reading(self, process: ProcessId, reading: ClockReading) -> i64 {
        match reading {
            ClockReading::Mono(mono) => self.until(process, mono.display_micros(), false),
            ClockReading::Wall(wall) => self.until(process, wall.display_micros(), true),
        }
    }
}

fn partitions(moment: Moment<'_>) -> Vec<Partition> {
    let topology = &moment.run.topology;
    let on_host = |host| {
        let members = topology.members.iter().filter(move |member| member.host == host);
        members.map(|member| member.process).find(|process| topology.lock_owner(*process) == *process)
    };
    let partition = |(block, kind): (&Block, FaultKind)| {
        let (FaultKind::Partition, FaultTarget::Links(hosts)) = (kind, &block.target) else { return None };
        let mut links = Vec::new();
        for &(from, to) in hosts.iter().filter(|(from, to)| from < to || !hosts.contains(&(*to, *from))) {
            links.extend(on_host(from).zip(on_host(to)));
        }
        let fault = topology.fault(block.fault);
        Some(Partition { text: fault.details.fill("A network partition separates {from} from {to}."), links })
    };
    moment.faults().filter_map(partition).collect()
}

fn latest_event(moment: Moment<'_>) -> String {
    let events = &moment.run.events;
    match events[..events.partition_point(|event| event.at <= moment.at)].last() {
        Some(event) => format!("At {}, {}.", instant(event.at), event.text),
        None => "There has been no event yet.".to_owned(),
    }
}
