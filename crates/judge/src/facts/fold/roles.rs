//! Leaders and candidates of the lock service.

use kernel::{ProcessId, Record, RecordId, SimTime};

use super::Fold;
use crate::facts::{Campaign, IncidentKind, LeaderTerm, StopCause};
use actors::types::SimTypes;

impl Fold<'_> {
    pub(super) fn first_leader(&mut self) {
        let Some((process, term)) = self.topology.first_leader else { return };
        let mut at_start = self.trace.records().iter().take_while(|record| record.at.as_micros() == 0);
        let boot = at_start.position(|record| record.process == process);
        let record = boot.map_or(RecordId::NONE, |index| RecordId(index as u32));
        self.leader_term_begins(LeaderTerm { process, term, from: SimTime::ZERO, until: None, record });
    }

    pub(super) fn raft(&mut self, id: RecordId, record: &Record<SimTypes>, note: &raft::Note) {
        let Record { at, process, .. } = *record;
        match *note {
            raft::Note::Campaigns { term, .. } => match self.state.index.campaigns.get(&process) {
                Some(&open) => self.state.facts.campaigns[open].term = term,
                None => {
                    self.state.index.campaigns.insert(process, self.state.facts.campaigns.len());
                    self.state.facts.campaigns.push(Campaign { process, term, from: at, until: None });
                }
            },
            raft::Note::BecameLeader { term } => self.leader_term(id, record, term),
            raft::Note::SteppedDown { .. } => self.leader_term_ends(process, at),
            raft::Note::BecameFollower { .. } => self.campaign_ends(process, at),
            raft::Note::Voted { .. }
            | raft::Note::TransferBegan { .. }
            | raft::Note::TransferAborted { .. }
            | raft::Note::SentSnapshot { .. }
            | raft::Note::InstalledSnapshot { .. } => {}
            raft::Note::Halted(_) => {
                self.leader_term_ends(process, at);
                self.campaign_ends(process, at);
                self.incident(id, at, process, IncidentKind::Stopped { why: StopCause::DataLost });
            }
        }
    }

    /// Records that a server leads. Several notes can announce the same term, and a Redis primary
    /// that restarts leads again in its old one.
    pub(super) fn leader_term(&mut self, id: RecordId, record: &Record<SimTypes>, term: u64) {
        let Record { at, process, .. } = *record;
        let open = self.state.index.leader_terms.get(&process);
        if open.is_none_or(|&open| self.state.facts.leader_terms[open].term != term) {
            self.leader_term_ends(process, at);
            self.campaign_ends(process, at);
            self.leader_term_begins(LeaderTerm { process, term, from: at, until: None, record: id });
        }
    }

    fn leader_term_begins(&mut self, leader_term: LeaderTerm) {
        self.state.index.leader_terms.insert(leader_term.process, self.state.facts.leader_terms.len());
        self.state.facts.leader_terms.push(leader_term);
    }

    pub(super) fn leader_term_ends(&mut self, process: ProcessId, at: SimTime) {
        if let Some(place) = self.state.index.leader_terms.remove(&process) {
            self.state.facts.leader_terms[place].until = Some(at);
        }
    }

    pub(super) fn campaign_ends(&mut self, process: ProcessId, at: SimTime) {
        if let Some(place) = self.state.index.campaigns.remove(&process) {
            self.state.facts.campaigns[place].until = Some(at);
        }
    }
}
