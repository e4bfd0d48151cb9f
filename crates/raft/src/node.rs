//! State of a Raft server, and the dispatch of its inputs.

use std::collections::VecDeque;
use std::rc::Rc;

use kernel::{Input, Mono, Outbox, ProcessId, Rng, Span};

use crate::leader::{Leader, State};
use crate::{
    App, Config, Disk, Entry, Halt, Log, Message, Progress, RaftTypes, ReadState, Reads, Snapshot, Write,
};

/// Timers of a server.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, kernel::TraceText)]
pub enum Timer {
    /// Election timeout of a follower or candidate. For a leader, the interval of the quorum check.
    Election,
    /// Time for a leader's next round of heartbeats.
    Heartbeat,
}

/// Role of a server.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Role {
    /// Follows a leader, or waits for one.
    Follower,
    /// Asks for pre-votes.
    PreCandidate,
    /// Asks for votes.
    Candidate,
    /// Leads the cluster.
    Leader,
}

/// One server of the cluster. The [crate] documentation shows how to embed it.
#[derive(Clone, Debug)]
pub struct Raft<A: App> {
    pub(crate) config: Config,
    /// Index of this server in the list of peers.
    pub(crate) position: usize,
    pub(crate) rng: Rng,
    /// Random number that identifies this incarnation of the server.
    pub(crate) life: u64,

    pub(crate) term: u64,
    pub(crate) vote: Option<ProcessId>,
    /// Term or vote changed since the last write to disk.
    pub(crate) unsaved: bool,
    pub(crate) log: Log<A>,
    pub(crate) snapshot: Option<Rc<Snapshot<A>>>,
    /// The state machine has not loaded the snapshot yet.
    pub(crate) unloaded: bool,
    /// The server was created by [`Raft::established`], and its initial state is not on disk yet.
    founded: bool,

    pub(crate) commit: u64,
    pub(crate) applied: u64,
    pub(crate) state: State,
    pub(crate) leader: Option<ProcessId>,
    /// Current election timeout.
    pub(crate) timeout: Span,
    /// Time until which this server refuses its vote, to protect the leader.
    pub(crate) protects_until: Mono,
    /// Reads that can be served once their entry is applied.
    pub(crate) reads_ready: VecDeque<ReadState>,
    pub(crate) halted: Option<Halt>,
}

impl<A: App> Raft<A> {
    /// Starts a server from its disk, as a follower. It does not know the leader, nor any committed
    /// entry after its snapshot. Its timers start at [`Input::Boot`].
    ///
    /// Panics if the list of peers is malformed or the range of election timeouts is empty.
    pub fn start(config: Config, disk: &Disk<A>, rng: Rng) -> Self {
        Self::with(config, disk, None, rng)
    }

    fn with(config: Config, disk: &Disk<A>, leader: Option<ProcessId>, mut rng: Rng) -> Self {
        config.assert_well_formed();
        let position = config.position(config.me).expect("the configuration was checked");
        let life = rng.below(1 << 32);
        let timeout = config.waits(leader).draw(&mut rng);
        // With leases, the server may have protected a leader before it crashed. So it refuses all
        // votes until it has booted, and for an election timeout after that.
        let protects_until = match config.reads {
            Reads::Lease { .. } => Mono::from_micros(u64::MAX),
            Reads::ReadIndex | Reads::CheckQuorum => Mono::default(),
        };
        let committed = disk.snapshot.as_ref().map_or(0, |snapshot| snapshot.last.index);
        Self {
            config,
            position,
            rng,
            life,
            term: disk.term,
            vote: disk.vote,
            unsaved: false,
            log: disk.log.clone(),
            snapshot: disk.snapshot.clone(),
            unloaded: disk.snapshot.is_some(),
            founded: false,
            commit: committed,
            applied: committed,
            state: State::Follower,
            leader,
            timeout,
            protects_until,
            reads_ready: VecDeque::new(),
            halted: None,
        }
    }

    /// Starts a server of a cluster that is already running. `leader` was elected unanimously in
    /// the term of the snapshot's last entry. That entry is the empty one with which the term
    /// began, and all servers have committed it. A real election can lead to this state. The
    /// server's first action is to write the state to disk.
    ///
    /// Panics in the same cases as [`Raft::start`], and if `leader` is not a peer or the snapshot's
    /// term or index is zero.
    pub fn established(config: Config, leader: ProcessId, snapshot: Snapshot<A>, rng: Rng) -> Self {
        let last = snapshot.last;
        assert!(last.term > 0 && last.index > 0, "terms and indices start at 1");
        assert!(config.position(leader).is_some(), "only a peer can lead");
        let disk = Disk {
            term: last.term,
            vote: Some(leader),
            snapshot: Some(Rc::new(snapshot)),
            log: Log::after(last),
        };
        let mut raft = Self::with(config, &disk, Some(leader), rng);
        raft.founded = true;
        if leader == raft.config.me {
            let progress = vec![Progress::caught_up(last.index); raft.config.peers.len()];
            raft.state = State::Leader(Box::new(Leader::new(progress, Mono::default(), &raft.config)));
        }
        raft
    }

    /// Handles one input. `now` is the reading of the host's monotonic clock.
    pub fn on(&mut self, input: Input<'_, RaftTypes<A>>, now: Mono, out: &mut impl Outbox<RaftTypes<A>>) {
        if self.halted.is_some() {
            return;
        }
        match input {
            Input::Message { from, msg } => self.receive(from, msg, now, out),
            Input::Timer(Timer::Heartbeat) => self.heartbeat_due(now, out),
            Input::Timer(Timer::Election) => self.election_due(now, out),
            Input::Refused { to, msg } => self.refused(to, msg),
            Input::Boot => self.boot(now, out),
            Input::Closed { peer, .. } => {
                if self.leader == Some(peer) {
                    self.follow(self.term, None, now, out);
                }
            }
        }
        self.save(out);
    }

    fn receive(&mut self, from: ProcessId, msg: &Message<A>, now: Mono, out: &mut impl Outbox<RaftTypes<A>>) {
        match *msg {
            Message::Heartbeat { term, commit, round } => {
                if self.follows(from, term, now, out) {
                    self.on_heartbeat(from, commit, round, out);
                }
            }
            Message::HeartbeatAnswer { term, round } => {
                if self.is_of_this_term(term, now, out) {
                    self.on_heartbeat_answer(from, round, now, out);
                }
            }
            Message::Append { term, ref append } => {
                if self.follows(from, term, now, out) {
                    self.on_append(from, append, out);
                }
            }
            Message::Accepted { term, through } => {
                if self.is_of_this_term(term, now, out) {
                    self.on_accepted(from, through, now, out);
                }
            }
            Message::Rejected { term, ref rejection } => {
                if self.is_of_this_term(term, now, out) {
                    self.on_rejected(from, **rejection, now, out);
                }
            }
            Message::Snapshot { term, ref snapshot } => {
                if self.follows(from, term, now, out) {
                    self.on_snapshot(from, snapshot.clone(), out);
                }
            }
            Message::PreVote { term, last } => self.on_pre_vote(from, term, last, now, out),
            Message::PreVoteAnswer { term, granted } => {
                self.on_pre_vote_answer(from, term, granted, now, out);
            }
            Message::Vote { term, last, forced } => self.on_vote(from, term, last, forced, now, out),
            Message::VoteAnswer { term, granted } => {
                if self.is_of_this_term(term, now, out) {
                    self.on_vote_answer(from, granted, now, out);
                }
            }
            Message::TimeoutNow { term } => {
                if self.is_of_this_term(term, now, out) {
                    self.on_timeout_now(now, out);
                }
            }
            Message::Outdated { term } => {
                self.is_of_this_term(term, now, out);
            }
            Message::Propose(ref command) => {
                // The sender cannot tell a rejected proposal from a lost one. Both have no effect.
                let _ = self.propose(A::Command::clone(command), now, out);
            }
            Message::Read { life, ctx } => self.on_read(from, life, ctx, now, out),
            Message::ReadAnswer { life, ctx, index } => self.on_read_answer(life, ctx, index),
            Message::Transfer { to } => self.transfer_leadership(to, now, out),
        }
    }

    fn boot(&mut self, now: Mono, out: &mut impl Outbox<RaftTypes<A>>) {
        if self.founded {
            self.founded = false;
            let snapshot = self.snapshot.clone().expect("an established server has a snapshot");
            out.persist(Write::Install { snapshot });
            self.unsaved = true;
            self.save(out);
        }
        if let Reads::Lease { .. } = self.config.reads {
            self.protects_until = now + self.config.election.min;
        }
        if let State::Leader(leader) = &mut self.state {
            // The server was already leader, so count all peers as just heard from.
            leader.window_began = now;
            leader.progress.iter_mut().for_each(|progress| progress.heard = Some(now));
            let check_due = leader.schedule_check(now, &self.config);
            self.heartbeat_due(now, out);
            out.arm(Timer::Election, check_due);
        } else {
            out.arm(Timer::Election, now + self.timeout);
        }
    }

    /// Sends a message, after writing a changed term or vote to disk.
    #[inline]
    pub(crate) fn send(&mut self, to: ProcessId, msg: Message<A>, out: &mut impl Outbox<RaftTypes<A>>) {
        self.save(out);
        out.send(to, msg);
    }

    /// Writes the term and vote to disk if they changed.
    #[inline]
    pub(crate) fn save(&mut self, out: &mut impl Outbox<RaftTypes<A>>) {
        if self.unsaved {
            self.unsaved = false;
            out.persist(Write::HardState { term: self.term, vote: self.vote });
        }
    }

    /// Returns the next committed entry for the state machine. Entries come in order, each one
    /// once, and count as applied when returned. Returns `None` also while a snapshot must be
    /// loaded first ([`Raft::take_snapshot`]).
    pub fn next_committed(&mut self) -> Option<Entry<A>> {
        if self.unloaded || self.applied >= self.commit {
            return None;
        }
        let entry = self
            .log
            .get(self.applied + 1)
            .expect("the log contains all committed entries that are not applied");
        self.applied += 1;
        Some(entry.clone())
    }

    /// Returns the role of this server.
    pub fn role(&self) -> Role {
        match self.state {
            State::Follower => Role::Follower,
            State::PreCandidate(_) => Role::PreCandidate,
            State::Candidate(_) => Role::Candidate,
            State::Leader(_) => Role::Leader,
        }
    }
    /// Reports if this server believes that it leads.
    pub fn is_leader(&self) -> bool {
        matches!(self.state, State::Leader(_))
    }
    /// Returns the leader, if this server knows one.
    pub fn leader(&self) -> Option<ProcessId> {
        self.leader
    }
    /// Returns the latest term that this server has seen.
    pub fn term(&self) -> u64 {
        self.term
    }
    /// Returns the candidate for which this server voted in the current term.
    pub fn vote(&self) -> Option<ProcessId> {
        self.vote
    }
    /// Returns the index of the last entry that this server knows to be committed.
    pub fn commit_index(&self) -> u64 {
        self.commit
    }
    /// Returns the index of the last entry that the state machine received.
    pub fn applied(&self) -> u64 {
        self.applied
    }
    /// Returns the index of the last entry in the log.
    pub fn last_index(&self) -> u64 {
        self.log.last().index
    }
    /// Returns the log.
    pub fn log(&self) -> &Log<A> {
        &self.log
    }
    /// Returns the latest snapshot.
    pub fn snapshot(&self) -> Option<&Snapshot<A>> {
        self.snapshot.as_deref()
    }
    /// Returns the configuration.
    pub fn config(&self) -> &Config {
        &self.config
    }
    /// Returns the reason if this server has stopped for good.
    pub fn halted(&self) -> Option<Halt> {
        self.halted
    }
    /// Returns the replication state of each peer, in the order of the configuration. `None` if
    /// this server does not lead.
    pub fn progress(&self) -> Option<&[Progress]> {
        match &self.state {
            State::Leader(leader) => Some(&leader.progress),
            State::Follower | State::PreCandidate(_) | State::Candidate(_) => None,
        }
    }
    /// Reports if this server leads and heard from a majority within the minimum election timeout.
    pub fn has_quorum_contact(&self, now: Mono) -> bool {
        match &self.state {
            State::Leader(leader) => {
                leader.heard_majority_within(self.position, self.config.election.min, now)
            }
            State::Follower | State::PreCandidate(_) | State::Candidate(_) => false,
        }
    }
    /// Returns the end of the lease for reads. `None` if this server has no lease
    /// ([`Reads::Lease`]).
    pub fn lease_until(&self) -> Option<Mono> {
        match (&self.state, self.config.reads) {
            (State::Leader(leader), Reads::Lease { span }) => leader.lease_end(&self.config, span),
            (State::Leader(_), Reads::ReadIndex | Reads::CheckQuorum)
            | (State::Follower | State::PreCandidate(_) | State::Candidate(_), _) => None,
        }
    }
}
