//! The state of a server, in words.

use format::base::text::{instant, reading, token};
use kernel::{Mono, ProcessId, SimTime};

use super::Server;
use crate::ClockReading;
use crate::claim::ClaimTable;

/// Collects the names and values that describe a server.
pub struct StateView<'a> {
    /// Returns the name of a process.
    pub names: &'a dyn Fn(ProcessId) -> &'a str,
    /// Returns the instant at which the server's monotonic clock will have a reading.
    pub instants: &'a dyn Fn(Mono) -> SimTime,
    pub lines: &'a mut Vec<(String, String)>,
}

/// A server, or a part of one, that can say what its state is.
pub(crate) trait Describe {
    fn describe(&self, view: &mut StateView<'_>);
}

impl Server {
    pub fn describe(&self, view: &mut StateView<'_>) {
        match self {
            Self::Etcd(server) => server.describe(view),
            Self::Member(member) => {
                view.log(member.raft());
                member.service().describe(view);
            }
            Self::Single(server) => server.service().describe(view),
        }
    }
}

impl ClockReading {
    /// Returns the reading with the name of its clock.
    pub fn text(self) -> String {
        match self {
            Self::Mono(mono) => format!("{} on its monotonic clock", reading(mono.as_micros() as i64)),
            Self::Wall(wall) => format!("{} on its wall clock", reading(wall.as_micros())),
        }
    }
}

impl<'a> StateView<'a> {
    pub(crate) fn add(&mut self, name: &str, value: String) {
        self.lines.push((name.into(), value));
    }

    pub(crate) fn name(&self, process: ProcessId) -> &'a str {
        (self.names)(process)
    }

    /// Returns a function that names the client of a session, which the server may not know.
    pub(crate) fn client_names(&self) -> impl Fn(Option<ProcessId>) -> &'a str + use<'a> {
        let names = self.names;
        move |client| client.map_or("an unknown client", names)
    }

    pub(crate) fn until(&self, deadline: Mono) -> String {
        let at = (self.instants)(deadline);
        if at == SimTime::NEVER { "does not expire".into() } else { format!("until {}", instant(at)) }
    }

    pub(crate) fn holder_text(holder: Option<&str>) -> String {
        holder.map_or_else(|| "free".to_owned(), |holder| format!("held by {holder}"))
    }

    pub(crate) fn claims(&mut self, table: &ClaimTable) {
        for (lock, claim) in table.iter() {
            let with = token(claim.token.map(|token| token.0));
            let until = if claim.expires { claim.deadline.text() } else { "it is released".to_owned() };
            self.add("lock", format!("{lock}: held by {} ({with}) until {until}", self.name(claim.holder)));
        }
        if table.iter().next().is_none() {
            self.add("locks", "all free".into());
        }
    }

    /// Adds the role, the term and the commit index of a member.
    pub(crate) fn log<A: raft::App>(&mut self, raft: &raft::Raft<A>) {
        let role = match (raft.is_leader(), raft.leader()) {
            (true, _) => "leader".to_owned(),
            (false, Some(leader)) => format!("follower of {}", self.name(leader)),
            (false, None) => "no known leader".to_owned(),
        };
        self.add("role", role);
        self.add("term", raft.term().to_string());
        self.add("commit index", raft.commit_index().to_string());
    }
}
