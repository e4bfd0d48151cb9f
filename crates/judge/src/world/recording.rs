//! Recordings: the events of a scenario that ran on real servers, as text in the document.
//!
//! Each line has a time, a process and an event. All times are microseconds since the start; `-`
//! stands for a missing value. `verbs` lists the events. Documents keep recordings for years,
//! so the meaning of a line must not change.

mod invalid;

use std::fmt::Display;
use std::str::SplitWhitespace;

use actors::types::{Note, SimTypes};
use actors::{SweeperNote, WorkerNote};
use document::limits::DURATION_MAX;
use kernel::{
    ClockSegment, Delivery, FaultEvent, FaultId, HostId, InputKind, Mono, Phase, ProcessId, Rate, Record,
    RecordId, RecordKind, SimTime, Span, Trace, Wall,
};
use locks::message_queue::Removal;
use locks::{
    Acquired, ClockReading, DeadlineBasis, EndReason, Freed, GrantId, Granted, LeaseId, Note as LockNote,
};
use stores::{Admission, Claim, Decision, Item, Op, Owner, Precondition, Rejection, Row, StoreState};
use stores::{Token, Version};

use self::invalid::Defect;
pub use self::invalid::InvalidLine;
pub use self::invalid::check;
use crate::world::topology::{Group, Topology};
use actors::StopReason;

/// Words for the reasons for which a service ends a grant.
const FREED: [(&str, Freed); 6] = [
    // Followed by the process that deleted the lock.
    ("deleted", Freed::Deleted(ProcessId::NONE)),
    ("expired", Freed::Expired),
    ("released", Freed::Released),
    ("replaced", Freed::Replaced),
    ("disconnected", Freed::Disconnected),
    ("host-failed", Freed::HostFailed),
];

/// Words for the reasons for which a client stops holding a lock.
const ENDED: [(&str, EndReason); 9] = [
    ("released", EndReason::Released),
    ("stop-time", EndReason::StopTime),
    ("lease-gone", EndReason::LeaseGone),
    ("renewal-failed", EndReason::RenewalFailed),
    ("write-refused", EndReason::WriteRefused),
    ("jeopardy", EndReason::Jeopardy),
    ("grace-expired", EndReason::GraceExpired),
    ("abandoned", EndReason::Abandoned),
    ("disconnected", EndReason::Disconnected),
];

/// Words for the phases of a fault.
const PHASES: [(&str, Phase); 3] =
    [("begins", Phase::Begins), ("ends", Phase::Ends), ("skipped", Phase::Skipped)];

/// Reasons for a failed renewal. A client reports them as they are.
const FAILURES: [&str; 2] = ["connection refused", "no answer in time"];

/// Returns the events that the processes of a group can have.
fn verbs(group: Group) -> &'static str {
    match group {
        Group::LockService => "leads grants extends frees takes-over recovers",
        Group::Stores => "accepts rejects answers",
        Group::Workers | Group::Sweepers | Group::Others => {
            "requests waits wakes cancels acquires renews postpones fails loses checks sends shuts-down \
             stops restarts finishes acquires-again awaits-own keeps finds confirms skips"
        }
    }
}

fn word_of<T: PartialEq>(words: &[(&'static str, T)], value: &T) -> Option<&'static str> {
    words.iter().find(|(_, known)| known == value).map(|(word, _)| *word)
}

/// Writes the lines of a recording.
#[derive(Clone, Copy, Debug)]
pub struct Writer<'a>(pub &'a Topology);

fn optional(value: Option<impl Display>) -> String {
    value.map_or_else(|| "-".to_owned(), |value| value.to_string())
}

fn reading(reading: ClockReading) -> String {
    match reading {
        ClockReading::Mono(mono) => mono.as_micros().to_string(),
        ClockReading::Wall(wall) => format!("w{}", wall.as_micros()),
    }
}

impl Writer<'_> {
    /// Returns the line of a note. Returns `None` for notes that recordings do not contain.
    pub fn note(self, at: SimTime, process: ProcessId, note: &Note) -> Option<String> {
        let event = match note {
            Note::Raft(raft::Note::BecameLeader { term }) => format!("leads {term}"),
            Note::Lock(note) => self.lock(note)?,
            Note::Worker(note) => self.work(note)?,
            Note::Sweep(note) => self.sweep(*note)?,
            Note::Store(stores::Note::Decision(decision)) => {
                let verb = if decision.rejection.is_none() { "accepts" } else { "rejects" };
                let fence = optional(decision.row.fence);
                format!("{verb} {} {} {fence}", self.0.name(decision.from), decision.id)
            }
            Note::Store(stores::Note::Answered { to, id, .. }) => {
                format!("answers {} {id}", self.0.name(*to))
            }
            Note::Raft(_) | Note::Store(_) => return None,
        };
        Some(format!("{} {} {event}", at.as_micros(), self.0.name(process)))
    }

    /// Returns the line for a process that finds the lock held by another one.
    pub fn lock_held(self, at: SimTime, process: ProcessId) -> String {
        format!("{} {} waits", at.as_micros(), self.0.name(process))
    }

    /// Returns the line for a new offset of a host's wall clock, in microseconds.
    pub fn clock(self, at: SimTime, host: HostId, offset: i64) -> String {
        format!("{} {} clock {offset}", at.as_micros(), self.0.hosts[usize::from(host.0)])
    }

    /// Returns the line for the beginning or the end of a fault.
    pub fn fault(self, at: SimTime, event: &FaultEvent) -> String {
        let fault = &self.0.faults[usize::from(event.fault.0)].id;
        let phase = word_of(&PHASES, &event.phase).unwrap_or_default();
        let host = |host: HostId| &self.0.hosts[usize::from(host.0)];
        let mut line = format!("{} !{fault} {phase}", at.as_micros());
        for process in event.processes.iter() {
            line = format!("{line} {}", self.0.name(*process));
        }
        if let Some(of) = event.host {
            line = format!("{line} @{}", host(of));
        }
        // The host of `OTHER_USERS` is left out: its name has a space.
        for (from, to) in event.links.iter().map(|(from, to)| (host(*from), host(*to))) {
            if !from.contains(' ') && !to.contains(' ') {
                line = format!("{line} {from}>{to}");
            }
        }
        line
    }

    fn lock(self, note: &LockNote) -> Option<String> {
        Some(match note {
            LockNote::Granted(granted) => {
                let Granted { lock, holder, grant, token, deadline, .. } = &**granted;
                let (token, deadline) = (optional(*token), optional(deadline.map(reading)));
                format!("grants {lock} {} {} {token} {deadline}", self.0.name(*holder), grant.0)
            }
            LockNote::Renewed { lease, deadline } => format!("extends {} {}", lease.0, reading(*deadline)),
            LockNote::Freed { lock, grant, how, .. } => {
                let how = match how {
                    Freed::Deleted(by) => format!("deleted {}", self.0.name(*by)),
                    how => word_of(&FREED, how)?.to_owned(),
                };
                format!("frees {lock} {} {how}", grant.0)
            }
            LockNote::AcquireStarted { lock } => format!("requests {lock}"),
            LockNote::AcquireCanceled { lock } => format!("cancels {lock}"),
            LockNote::Acquired(acquired) => {
                let Acquired { lock, grant, token, sent, stop } = &**acquired;
                let (token, stop) = (optional(*token), optional(stop.map(reading)));
                format!("acquires {lock} {} {token} {} {stop}", grant.0, sent.as_micros())
            }
            LockNote::LeaseExtended { lock, grant, sent, stop } => {
                format!("renews {lock} {} {} {}", grant.0, sent.as_micros(), reading(*stop))
            }
            LockNote::StopTimeExtended { lock, grant, sent, stop, late } => {
                let (sent, late) = (sent.as_micros(), late.as_micros());
                format!("postpones {lock} {} {sent} {} {late}", grant.0, reading(*stop))
            }
            LockNote::RenewalFailed { lock, server, why } => {
                let why = FAILURES.iter().position(|known| known == why).unwrap_or(FAILURES.len());
                format!("fails {lock} {} {why}", self.0.name(*server))
            }
            LockNote::HoldEnded { lock, grant, why } => {
                format!("loses {lock} {} {}", grant.0, word_of(&ENDED, why)?)
            }
            LockNote::Woken { lock } => format!("wakes {lock}"),
            LockNote::TookOver { term, leases } => {
                let lease = |(lease, deadline, _): &(LeaseId, ClockReading, _)| {
                    format!(" {} {}", lease.0, reading(*deadline))
                };
                format!("takes-over {term}{}", leases.iter().map(lease).collect::<String>())
            }
            LockNote::Restarted { leases } => {
                format!("recovers{}", leases.iter().map(|lease| format!(" {}", lease.0)).collect::<String>())
            }
            LockNote::Message { .. }
            | LockNote::InRegion { .. }
            | LockNote::KeyWritten { .. }
            | LockNote::RenewedForOther { .. }
            | LockNote::PlaceLost { .. }
            | LockNote::ReadServed { .. }
            | LockNote::GivesUp { .. } => {
                return None;
            }
        })
    }

    fn work(self, note: &WorkerNote) -> Option<String> {
        let reason = |why: &StopReason| match why {
            StopReason::LostLock(why) => word_of(&ENDED, why).unwrap_or_default(),
            StopReason::Rejected(_) => "rejected",
            StopReason::StopTime => "checked",
            StopReason::Terminated => "terminated",
            StopReason::Taken => "taken",
            StopReason::Prefetched => "prefetched",
            StopReason::AlreadyHeld => "already-held",
            StopReason::Watchdog => "watchdog",
            StopReason::Gone(Removal::Acknowledged) => "acknowledged",
            StopReason::Gone(Removal::DeadLettered) => "dead-lettered",
        };
        Some(match note {
            WorkerNote::Checked { passed, stop } => {
                format!("checks {} {}", u8::from(*passed), optional(stop.map(reading)))
            }
            WorkerNote::Requested { store, id, op, under } => {
                let under = optional(under.map(|grant| grant.0));
                format!("sends {} {id} {under} {}", self.0.name(*store), operation(*op)?)
            }
            WorkerNote::ShutsDown { why } => format!("shuts-down {}", reason(why)),
            WorkerNote::Stopped { why } => format!("stops {}", reason(why)),
            WorkerNote::Restarts { why } => format!("restarts {}", reason(why)),
            WorkerNote::Finished => "finishes".to_owned(),
            WorkerNote::Starts { left_out, period } => format!("begins-run {left_out} {}", optional(*period)),
            WorkerNote::AcquiredAgain { lock, count } => format!("acquires-again {lock} {count}"),
            WorkerNote::AwaitsOwnLock { lock } => format!("awaits-own {lock}"),
            WorkerNote::KeptLock { lock, count, is_last } => {
                format!("keeps {lock} {count} {}", u8::from(*is_last))
            }
        })
    }

    fn sweep(self, note: SweeperNote) -> Option<String> {
        let (verb, store, owner) = match note {
            SweeperNote::OrphanSeen(store, owner) => ("finds", store, owner),
            SweeperNote::OrphanConfirmed(store, owner) => ("confirms", store, owner),
            SweeperNote::Skipped(store, owner) => ("skips", store, owner),
            SweeperNote::HeldBack(_) => return None,
        };
        Some(format!("{verb} {} {}", self.0.name(store), optional(owner.0)))
    }
}

fn operation(op: Op) -> Option<String> {
    let precondition = |sent: Precondition| format!("{} {}", optional(sent.token()), sent.version().0);
    Some(match op {
        Op::Raise(sent) => format!("claim {}", precondition(sent)),
        Op::Write(sent, item) => {
            format!("write {} {} {}", precondition(sent), item.number, item.effects)
        }
        Op::Finish(sent) => format!("finish {}", precondition(sent)),
        Op::Read => "read".to_owned(),
        Op::Requeue(claim) => format!("requeue {} {}", optional(claim.owner().0), optional(claim.fence())),
        Op::Part(..) | Op::Scan => return None,
    })
}

/// Reads the lines of a recording.
#[derive(Clone, Debug)]
pub struct Reader<'a> {
    topology: &'a Topology,
    records: Vec<Record<SimTypes>>,
    clocks: Vec<(HostId, ClockSegment)>,
    /// Requests to stores: the process, its ID for the request, and the operation.
    asked: Vec<(ProcessId, u32, Op)>,
    /// Row of each store, in the order of the topology.
    rows: Vec<Row>,
    /// Locks that lines may name; all if it is empty.
    locks: Vec<&'a str>,
}

/// Values of one line. A missing or invalid value is replaced, and makes the line invalid. So the many
/// callers need no code for errors, which the page would have to load.
struct Values<'a, 'l> {
    topology: &'a Topology,
    words: SplitWhitespace<'l>,
    /// The word that was read last.
    last: &'l str,
    /// The first defect of the line.
    defect: Option<Defect>,
}

impl<'l> Values<'_, 'l> {
    fn word(&mut self) -> &'l str {
        self.last = self.words.next().unwrap_or_default();
        self.last
    }
    fn has_more(&self) -> bool {
        self.words.clone().next().is_some()
    }
    /// Checks the last word.
    fn require(&mut self, is_valid: bool, expected: &'static str) {
        if !is_valid && self.defect.is_none() {
            self.defect = Some(Defect::Unexpected(self.last.to_owned(), expected));
        }
    }
    fn valid<T>(&mut self, value: Option<T>, otherwise: T, expected: &'static str) -> T {
        self.require(value.is_some(), expected);
        value.unwrap_or(otherwise)
    }
    /// Checks that the scenario has something of this name.
    fn require_name(&mut self, is_known: bool, name: &str, kind: &'static str) {
        self.require(!name.is_empty(), "a name");
        if !is_known && self.defect.is_none() {
            self.defect = Some(Defect::UnknownName(name.to_owned(), kind));
        }
    }
    fn signed(&mut self) -> i64 {
        let value = self.word().parse().ok();
        self.valid(value, 0, "a number")
    }
    fn number(&mut self) -> u64 {
        self.at_most(u64::MAX, "a number")
    }
    fn at_most(&mut self, most: u64, expected: &'static str) -> u64 {
        let value = self.word().parse().ok();
        self.valid(value.filter(|value| *value <= most), 0, expected)
    }
    fn small(&mut self) -> u32 {
        self.at_most(u32::MAX.into(), "a number of 32 bits") as u32
    }
    /// Returns the next value; `None` for `-`.
    fn optional(&mut self) -> Option<u64> {
        let word = self.word();
        let value = word.parse().ok();
        self.require(value.is_some() || word == "-", "a number or `-`");
        value
    }
    fn reading(&mut self) -> Option<ClockReading> {
        let word = self.word();
        let (digits, is_wall) = word.strip_prefix('w').map_or((word, false), |digits| (digits, true));
        let value: Option<i64> = digits.parse().ok();
        self.require(value.is_some() || word == "-", "a clock reading");
        value.map(|micros| match is_wall {
            true => ClockReading::Wall(Wall::from_micros(micros)),
            false => ClockReading::Mono(Mono::from_micros(micros as u64)),
        })
    }
    /// Returns a reading that must not be missing.
    fn deadline(&mut self) -> ClockReading {
        let reading = self.reading();
        self.valid(reading, ClockReading::Mono(Mono::default()), "a clock reading")
    }
    fn process(&mut self) -> ProcessId {
        let name = self.word();
        self.process_named(name)
    }
    fn process_named(&mut self, name: &str) -> ProcessId {
        let process = self.topology.process(name);
        self.require_name(process.is_some(), name, "process");
        process.unwrap_or(ProcessId::NONE)
    }
    fn host_named(&mut self, name: &str) -> HostId {
        let host = self.topology.host(name);
        self.require_name(host.is_some(), name, "host");
        host.unwrap_or(HostId(0))
    }
    fn store(&mut self) -> ProcessId {
        let store = self.process();
        self.require(self.topology.kind_of(store).is_some(), "a store");
        store
    }
    fn one_of<T: Copy>(&mut self, words: &[(&str, T)], expected: &'static str) -> T {
        let word = self.word();
        let value = words.iter().find(|(known, _)| *known == word).map(|(_, value)| *value);
        self.valid(value, words[0].1, expected)
    }
    fn token(&mut self) -> Option<Token> {
        self.optional().map(Token)
    }
    fn operation(&mut self) -> Op {
        let verb = self.word();
        if verb == "read" {
            return Op::Read;
        }
        let (token, version) = (self.token(), self.optional());
        if verb == "requeue" {
            let claim = |owner| Claim::new(owner, version.map(Token));
            return Op::Requeue(token.map_or(Claim::without_token(0), claim));
        }
        let sent = Precondition::new(token, Version(version.unwrap_or_default() as u32));
        match verb {
            "claim" => Op::Raise(sent),
            "finish" => Op::Finish(sent),
            "write" => {
                // The row counts the items up to this one.
                let number = self.at_most((u32::MAX - 1).into(), "the number of an item") as u32;
                Op::Write(sent, Item { number, effects: self.small(), first: 0 })
            }
            _ => {
                self.last = verb;
                self.valid(None, Op::Scan, "an operation")
            }
        }
    }
    fn lock(&mut self, known: &[&str]) -> locks::Key {
        let lock = self.word();
        self.require_name(known.is_empty() || known.contains(&lock), lock, "lock");
        lock.into()
    }
    fn reason(&mut self) -> StopReason {
        match self.word() {
            // The store's decision has the details.
            "rejected" => StopReason::Rejected(Rejection::ClaimChanged),
            "checked" => StopReason::StopTime,
            "terminated" => StopReason::Terminated,
            "taken" => StopReason::Taken,
            "prefetched" => StopReason::Prefetched,
            "already-held" => StopReason::AlreadyHeld,
            "watchdog" => StopReason::Watchdog,
            "acknowledged" => StopReason::Gone(Removal::Acknowledged),
            "dead-lettered" => StopReason::Gone(Removal::DeadLettered),
            word => {
                let lost = ENDED.iter().find(|(known, _)| *known == word).map(|(_, why)| *why);
                StopReason::LostLock(self.valid(lost, EndReason::LeaseGone, "a reason"))
            }
        }
    }
}

impl<'a> Reader<'a> {
    /// Creates a reader for a run with these processes.
    pub fn new(topology: &'a Topology) -> Self {
        let start = |host| (HostId(host), segment(SimTime::ZERO, 0));
        let clocks = (0..topology.hosts.len() as u16).map(start).collect();
        let mut reader = Self {
            topology,
            records: Vec::new(),
            clocks,
            asked: Vec::new(),
            rows: Vec::new(),
            locks: Vec::new(),
        };
        for (store, kind) in &topology.stores {
            let row = Row { fence: kind.guard().initial_fence(), ..Row::default() };
            reader.rows.push(row);
            reader.push(SimTime::ZERO, *store, RecordKind::Noted(stores::Note::Opened(row).into()));
        }
        reader
    }

    /// Reads one more line, and returns its process and its note, if it has one.
    pub fn follow(&mut self, line: &str) -> Option<(ProcessId, &Note)> {
        let before = self.records.len();
        // Lines of different processes arrive in any order.
        self.line(line, SimTime::ZERO).ok()?;
        match self.records.get(before) {
            Some(Record { process, what: RecordKind::Noted(note), .. }) => Some((*process, note)),
            Some(_) | None => None,
        }
    }

    /// Reads a recording and returns its trace.
    pub fn read(mut self, events: &[String]) -> Result<Trace<SimTypes>, String> {
        self.lines(events).map_err(|invalid| invalid.to_string())?;
        Ok(Trace::from_records(self.records, self.clocks))
    }

    fn lines(&mut self, events: &[String]) -> Result<(), InvalidLine> {
        for (index, line) in events.iter().enumerate() {
            let earliest = self.records.last().map_or(SimTime::ZERO, |record| record.at);
            self.line(line, earliest).map_err(|defect| InvalidLine { index, line: line.clone(), defect })?;
        }
        Ok(())
    }

    fn push(&mut self, at: SimTime, process: ProcessId, what: RecordKind<SimTypes>) {
        self.push_caused(at, process, RecordId::NONE, what);
    }

    fn push_caused(&mut self, at: SimTime, process: ProcessId, cause: RecordId, what: RecordKind<SimTypes>) {
        self.records.push(Record { at, process, cause, previous: RecordId::NONE, what });
    }

    /// Records that a process learned from a server that another one holds the lock.
    fn push_lock_held(&mut self, at: SimTime, process: ProcessId) {
        // The lock service's first server is the first process.
        let reply = locks::Reply::Claim(locks::claim::Reply::Taken.into());
        let msg = locks::Msg::Reply { id: 0, reply }.into();
        let answer = RecordId(self.records.len() as u32);
        self.push(at, ProcessId(0), RecordKind::Sent { to: process, msg, delivery: Delivery::Arrives(at) });
        self.push_caused(at, process, answer, RecordKind::Input(InputKind::Message));
    }

    /// Reads a line, whose time must not be before `earliest`.
    fn line(&mut self, line: &str, earliest: SimTime) -> Result<(), Defect> {
        let mut values =
            Values { topology: self.topology, words: line.split_whitespace(), last: "", defect: None };
        let at = SimTime::from_micros(values.at_most(DURATION_MAX.as_micros(), "a time in microseconds"));
        values.require(at >= earliest, "a time that is not before that of the previous event");
        self.event(at, &mut values);
        let rest = values.word();
        values.require(rest.is_empty(), "the end of the line");
        values.defect.map_or(Ok(()), Err)
    }

    /// Reads the rest of a line after its time.
    fn event(&mut self, at: SimTime, values: &mut Values<'_, '_>) {
        let subject = values.word();
        if let Some(fault) = subject.strip_prefix('!') {
            let event = fault_event(fault, values);
            let process = event.processes.first().copied().unwrap_or(ProcessId::NONE);
            return self.push(at, process, RecordKind::Fault(event));
        }
        let verb = values.word();
        if verb == "clock" {
            return self.clocks.push((values.host_named(subject), segment(at, values.signed())));
        }
        let process = values.process_named(subject);
        let Some(member) = self.topology.members.get(process.index()) else { return };
        values.require(verbs(member.group).split(' ').any(|known| known == verb), "an event of this process");
        if verb == "waits" {
            self.push_lock_held(at, process);
        } else if let Some(note) = self.note(process, verb, values) {
            self.push(at, process, RecordKind::Noted(note));
        } else {
            values.require(false, "an event of this process");
        }
    }

    fn note(&mut self, process: ProcessId, verb: &str, values: &mut Values<'_, '_>) -> Option<Note> {
        let work = match verb {
            "leads" => return Some(Note::Raft(raft::Note::BecameLeader { term: values.number() })),
            "accepts" | "rejects" | "answers" => return self.decision(process, verb, values),
            "finds" | "confirms" | "skips" => {
                let (store, owner) = (values.store(), Owner(values.token()));
                return Some(Note::Sweep(match verb {
                    "finds" => SweeperNote::OrphanSeen(store, owner),
                    "confirms" => SweeperNote::OrphanConfirmed(store, owner),
                    _ => SweeperNote::Skipped(store, owner),
                }));
            }
            "checks" => {
                WorkerNote::Checked { passed: values.at_most(1, "0 or 1") == 1, stop: values.reading() }
            }
            "sends" => {
                let (store, id) = (values.store(), values.small());
                let (under, op) = (values.optional().map(GrantId), values.operation());
                self.asked.push((process, id, op));
                WorkerNote::Requested { store, id, op, under }
            }
            "shuts-down" => WorkerNote::ShutsDown { why: values.reason() },
            "stops" => WorkerNote::Stopped { why: values.reason() },
            "restarts" => WorkerNote::Restarts { why: values.reason() },
            "finishes" => WorkerNote::Finished,
            "acquires-again" => {
                WorkerNote::AcquiredAgain { lock: values.lock(&self.locks), count: values.small() }
            }
            "awaits-own" => WorkerNote::AwaitsOwnLock { lock: values.lock(&self.locks) },
            "keeps" => {
                let (lock, count) = (values.lock(&self.locks), values.small());
                WorkerNote::KeptLock { lock, count, is_last: values.at_most(1, "0 or 1") == 1 }
            }
            "begins-run" => {
                let left_out = values.at_most(u32::MAX.into(), "a number") as u32;
                let period = if values.has_more() { values.optional() } else { None };
                values.require(period.is_none_or(|period| period <= u32::MAX.into()), "a number of 32 bits");
                WorkerNote::Starts { left_out, period }
            }
            _ => return lock_note(verb, &self.locks, values).map(Note::Lock),
        };
        Some(Note::Worker(work))
    }

    /// Returns what a store did with a process's last request with an ID. The reason of a decision follows
    /// from the kind of the store.
    fn decision(&mut self, store: ProcessId, verb: &str, values: &mut Values<'_, '_>) -> Option<Note> {
        let (from, id) = (values.process(), values.small());
        let index = self.topology.stores.iter().position(|(known, _)| *known == store)?;
        let row = &mut self.rows[index];
        if verb == "answers" {
            return Some(stores::Note::Answered { to: from, id, version: row.version }.into());
        }
        let asked = self.asked.iter().rfind(|asked| (asked.0, asked.1) == (from, id));
        values.require(asked.is_some(), "the ID of an earlier request");
        let (op, fence) = (asked?.2, values.token());
        let before = *row;
        let rejection = (verb == "rejects").then(|| {
            match self.topology.stores[index].1.guard().admit(&StoreState::new(before), op) {
                Admission::Reject(why) => why,
                _ => Rejection::ClaimChanged,
            }
        });
        if rejection.is_none() {
            row.apply(op);
            row.fence = fence.or(before.fence);
        }
        // Without a fence in the line, the store has not compared the token.
        let decision = Decision { from, id, op, fence: fence.and(before.fence), rejection, row: *row };
        Some(stores::Note::Decision(Box::new(decision)).into())
    }
}

fn lock_note(verb: &str, known_locks: &[&str], values: &mut Values<'_, '_>) -> Option<LockNote> {
    if verb == "extends" {
        return Some(LockNote::Renewed { lease: LeaseId(values.number()), deadline: values.deadline() });
    }
    if verb == "takes-over" {
        let (term, mut leases) = (values.number(), Vec::new());
        while values.has_more() {
            leases.push((LeaseId(values.number()), values.deadline(), DeadlineBasis::Full));
        }
        return Some(LockNote::TookOver { term, leases });
    }
    if verb == "recovers" {
        let leases = std::iter::from_fn(|| values.has_more().then(|| LeaseId(values.number())));
        return Some(LockNote::Restarted { leases: leases.collect() });
    }
    let lock = values.lock(known_locks);
    Some(match verb {
        "requests" => LockNote::AcquireStarted { lock },
        "cancels" => LockNote::AcquireCanceled { lock },
        "wakes" => LockNote::Woken { lock },
        "grants" => {
            let (holder, grant) = (values.process(), values.number());
            let (token, deadline) = (values.optional().map(locks::Token), values.reading());
            let (grant, lease) = (GrantId(grant), LeaseId(grant));
            LockNote::Granted(Box::new(Granted { lock, holder, grant, lease, token, deadline }))
        }
        "fails" => {
            let server = values.process();
            let why = FAILURES.get(values.number() as usize).unwrap_or(&"the server reported an error");
            LockNote::RenewalFailed { lock, server, why }
        }
        _ => {
            let grant = GrantId(values.number());
            match verb {
                "frees" => {
                    let how = match values.one_of(&FREED, "a reason") {
                        Freed::Deleted(_) => Freed::Deleted(values.process()),
                        how => how,
                    };
                    LockNote::Freed { lock, grant, how, revision: None }
                }
                "loses" => LockNote::HoldEnded { lock, grant, why: values.one_of(&ENDED, "a reason") },
                "acquires" => {
                    let token = values.optional().map(locks::Token);
                    let (sent, stop) = (Mono::from_micros(values.number()), values.reading());
                    LockNote::Acquired(Box::new(Acquired { lock, grant, token, sent, stop }))
                }
                "renews" | "postpones" => {
                    let (sent, stop) = (Mono::from_micros(values.number()), values.deadline());
                    if verb == "renews" {
                        LockNote::LeaseExtended { lock, grant, sent, stop }
                    } else {
                        let late = Span::from_micros(values.number());
                        LockNote::StopTimeExtended { lock, grant, sent, stop, late }
                    }
                }
                _ => return None,
            }
        }
    })
}

fn fault_event(fault: &str, values: &mut Values<'_, '_>) -> FaultEvent {
    let topology = values.topology;
    let index = topology.faults.iter().position(|known| &*known.id == fault);
    values.require_name(index.is_some(), fault, "fault");
    let fault = FaultId(index.unwrap_or(0) as u16);
    let phase = values.one_of(&PHASES, "the phase of a fault");
    let (mut processes, mut host, mut links) = (Vec::new(), None, Vec::new());
    while let Some(target) = values.words.next() {
        if let Some(of) = target.strip_prefix('@') {
            host = Some(values.host_named(of));
        } else if let Some((from, to)) = target.split_once('>') {
            links.push((values.host_named(from), values.host_named(to)));
        } else {
            processes.push(values.process_named(target));
        }
    }
    FaultEvent { fault, phase, processes: processes.into(), host, links: links.into() }
}

/// Returns the segment of a host's clocks that starts at `from`. On one machine, all clocks have the
/// same rate.
fn segment(from: SimTime, offset: i64) -> ClockSegment {
    let micros = from.as_micros();
    ClockSegment {
        from,
        mono: Mono::from_micros(micros),
        wall: Wall::from_micros(micros as i64).shifted_by(offset),
        rate: Some(Rate::NOMINAL),
    }
}
