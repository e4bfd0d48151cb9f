//! The text form of a view, for screen readers.

use kernel::{Health, ProcessId, Span};

use super::{
    LogEntry, Node, ServerView, ServiceLease, StoreView, SystemView, Votes, WorkerState, WorkerView,
};
use document::text::{instant, rounded_length};

/// Formats the microseconds that are left of a lease: "4.55 s", or "0 s" once they have passed.
pub fn time_left(micros: i64) -> String {
    if micros <= 0 { "0 s".to_owned() } else { rounded_length(Span::from_micros(micros.unsigned_abs())) }
}

impl SystemView {
    /// Returns the name of a process in the picture.
    pub fn name(&self, process: ProcessId) -> &str {
        let servers = self.servers.iter().map(|server| &server.node);
        let workers = self.workers.iter().map(|worker| &worker.node);
        let mut nodes =
            servers.chain(workers).chain(&self.others).chain(self.stores.iter().map(|store| &store.node));
        nodes.find(|node| node.process == process).map_or("", |node| &node.name)
    }

    /// Returns the content of the picture as text, with one line for each process and message.
    pub fn lines(&self) -> Vec<String> {
        let mut lines = vec![format!("The system at {}.", instant(self.at))];
        lines.extend(self.note.iter().map(|note| format!("{note}.")));
        lines.extend(self.servers.iter().map(|server| self.server_line(server)));
        lines.extend(self.workers.iter().map(worker_line));
        lines.extend(self.others.iter().map(|node| line(node, Vec::new())));
        lines.extend(self.stores.iter().map(store_line));
        lines.extend(self.partitions.iter().map(|partition| partition.text.clone()));
        lines.extend(self.messages.iter().map(|message| {
            let (from, to) = (self.name(message.from), self.name(message.to));
            let lost = if message.is_lost { "; it will not arrive" } else { "" };
            format!("Message from {from} to {to}: “{}”{lost}.", message.name)
        }));
        lines
    }

    fn server_line(&self, server: &ServerView) -> String {
        let mut parts: Vec<String> = server.role.iter().map(|role| role.word().to_owned()).collect();
        parts.extend(server.term.map(|term| format!("term {term}")));
        parts.extend(server.votes.map(Votes::text));
        let percent =
            |share: f64| format!("{} % of its election timeout left", (share * 100.0).round() as u32);
        parts.extend(server.election_timer.map(percent));
        if server.records.as_ref().is_some_and(Vec::is_empty) {
            parts.push("no holder".to_owned());
        }
        for record in server.records.iter().flatten() {
            let left = record.left.map_or(String::new(), |left| format!(" with {} left", time_left(left)));
            parts.push(format!("{} held by {}{left}", record.lock, self.name(record.holder)));
        }
        let mut text = line(&server.node, parts);
        if !server.log.is_empty() {
            text += &format!(" Log: {}.", server.log.iter().map(entry_text).collect::<Vec<_>>().join("; "));
        }
        text
    }
}

impl Node {
    /// Returns "down" or "paused"; `None` while the process runs.
    pub fn trouble(&self) -> Option<&'static str> {
        match self.health {
            Health::Running => None,
            Health::Paused => Some("paused"),
            Health::Down => Some("down"),
        }
    }
}

impl Votes {
    /// Returns the count in words, such as "1 of 3 votes".
    pub fn text(self) -> String {
        format!("{} of {} {}votes", self.granted, self.voters, if self.are_pre_votes { "pre-" } else { "" })
    }
}

impl WorkerView {
    /// Returns the worker's belief in words, such as "holds token 7".
    pub fn belief(&self) -> String {
        let holds = if self.service == Some(ServiceLease::Ended) { "believes it holds" } else { "holds" };
        match (self.state, self.token) {
            (WorkerState::Holds, Some(token)) => format!("{holds} token {token}"),
            (WorkerState::Holds, None) => format!("{holds} the lock"),
            (WorkerState::Waits, _) => "waiting".to_owned(),
            (WorkerState::NoLock, _) => "no lock".to_owned(),
        }
    }
}

fn line(node: &Node, mut parts: Vec<String>) -> String {
    if let Some(health) = node.trouble().or(parts.is_empty().then_some("running")) {
        parts.insert(0, health.to_owned());
    }
    format!("{}: {}.", node.name, parts.join(", "))
}

fn entry_text(entry: &LogEntry) -> String {
    let token = entry.token.map_or(String::new(), |token| format!(", token {token}"));
    let state = if entry.is_committed { "committed" } else { "not known to be committed" };
    format!("entry {}, {}{token}, {state}", entry.index, entry.text)
}

fn worker_line(worker: &WorkerView) -> String {
    let mut parts = vec![worker.belief()];
    parts.extend(
        worker.own.map(|own| format!("{} until its stop time by its own clock", time_left(own.left))),
    );
    parts.extend(worker.service.map(|lease| match lease {
        ServiceLease::Runs(lease) => {
            format!("{} of its lease left by the service's clock", time_left(lease.left))
        }
        ServiceLease::Unlimited => "its lock has no expiry".to_owned(),
        ServiceLease::Unknown => "no running server keeps the deadline of its lease".to_owned(),
        ServiceLease::Ended => "but the service has ended that grant".to_owned(),
    }));
    line(&worker.node, parts)
}

fn store_line(store: &StoreView) -> String {
    let decision = store.decision.iter().map(|(text, _)| format!(" Last request, {text}."));
    line(&store.node, vec![store.guard.clone()]) + &decision.collect::<String>()
}
