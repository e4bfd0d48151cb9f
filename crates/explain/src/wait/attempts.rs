//! Reads from a waiter's messages what it waits for while nothing else keeps it out.

use actors::types::{Msg, SimTypes};
use document::model::{Expiry, Feature, Wait};
use judge::assessment::Assessor;
use judge::facts::{Clocks, IncidentKind};
use judge::verdict::{Activity, Period};
use kernel::{InputKind, ProcessId, Record, RecordKind, SimTime, Trace, Wall};
use locks::{ClockReading, RequestPurpose};

use super::lock::deadline_at;
use super::{MOMENT, Part, Reason, contains, obstacles_in};
use crate::deciding_clock::{ClockOwner, DecidingClock};

/// An event between a client and the lock service.
#[derive(Clone, Copy, PartialEq)]
enum Contact {
    Request,
    Answer,
    Refusal,
}

/// State of a client between two contacts.
#[derive(Clone, Copy, PartialEq)]
enum State {
    /// A request is open.
    Asks,
    /// The client will ask again, after an answer.
    Sleeps,
    /// The same after a refusal.
    BacksOff,
    /// The service will speak next, or nobody does before the end of the run.
    Listens,
}

struct Interval {
    from: SimTime,
    until: SimTime,
    state: State,
}

impl Interval {
    fn is_long(&self) -> bool {
        self.until.since(self.from) >= MOMENT
    }
}

pub(super) struct Attempts<'a> {
    run: &'a Assessor<'a>,
    lock: &'a str,
    worker: ProcessId,
    intervals: Vec<Interval>,
}

impl<'a> Attempts<'a> {
    pub(super) fn of(
        run: &'a Assessor<'a>,
        trace: Option<&Trace<SimTypes>>,
        lock: &'a str,
        worker: ProcessId,
    ) -> Self {
        let client = run.activity.topology.sidecar_of(worker).unwrap_or(worker);
        let mut contacts = trace.map(|trace| contacts(trace, client)).unwrap_or_default();
        contacts.push((run.activity.end, Contact::Answer));
        let mut intervals = Vec::new();
        for (&(from, last), &(until, next)) in contacts.iter().zip(&contacts[1..]) {
            let state = match (last, next) {
                (Contact::Request, _) => State::Asks,
                (Contact::Refusal, _) => State::BacksOff,
                (Contact::Answer, Contact::Request) => State::Sleeps,
                (Contact::Answer, Contact::Answer | Contact::Refusal) => State::Listens,
            };
            if from < until {
                intervals.push(Interval { from, until, state });
            }
        }
        Self { run, lock, worker, intervals }
    }

    pub(super) fn parts(&self, (from, until): Period, clocks: &Clocks<'_>) -> Vec<Part<'a>> {
        let (facts, worker) = (self.run.activity.facts, self.worker);
        let later = &self.intervals[self.intervals.partition_point(|interval| interval.until <= from)..];
        let intervals = &later[..later.partition_point(|interval| interval.from < until)];
        // Only the last pause is a reason. The attempts after earlier ones have failed for another.
        let last_pause =
            intervals.iter().rfind(|interval| matches!(interval.state, State::Sleeps | State::BacksOff));
        let mut edges: Vec<SimTime> = intervals.iter().map(|interval| interval.from).collect();
        edges.extend(
            facts.newest_lease(self.lock, from).and_then(|lease| facts.leases[lease].ended).map(|(at, _)| at),
        );
        let own_count = self.own_count((from, until), clocks);
        edges.extend(own_count.into_iter().flat_map(|(first, last)| [first, last]));
        let reason_at = |at: SimTime| {
            if contains(own_count.as_slice(), at)
                && let Some(reason) = self.refusal(at)
            {
                return Some(reason);
            }
            let Some(now) = intervals[..intervals.partition_point(|interval| interval.from <= at)].last()
            else {
                return self.refusal(at);
            };
            match (now.state, last_pause) {
                (State::Asks, _) if now.is_long() => Some(Reason::Answer(worker)),
                (State::Listens, _) if now.is_long() => {
                    let is_answered = now.until < self.run.activity.end;
                    self.refusal(at).or(is_answered.then_some(Reason::Answer(worker)))
                }
                (State::Sleeps, _) if self.run.scenario.lock.expiry() == Expiry::WaitedOut => {
                    self.refusal(at)
                }
                // The delete would wake this worker before its next request.
                (State::Sleeps, _)
                    if self.watches()
                        && let Some(overdue) = self.refusal(at) =>
                {
                    Some(overdue)
                }
                (State::BacksOff, _) => Some(Reason::Reconnect(worker)),
                (_, Some(pause)) if at < pause.from => self.refusal(at),
                // Nothing shows that the attempt after this pause would have succeeded.
                (_, Some(pause)) if from < pause.from && until < pause.until => {
                    self.refusal(at).or(Some(self.pause(pause)))
                }
                (_, Some(pause)) => Some(self.pause(pause)),
                (_, None) => Some(Reason::Answer(worker)),
            }
        };
        obstacles_in((from, until), edges, &|at| Some(reason_at(at).unwrap_or(Reason::Unknown))).concat()
    }

    /// Returns the time in which the waiter takes the newest lease for valid, if its clock decides that. It counts the lease
    /// from the answer in which it first saw the last renewal, or else compares the expiry with its wall clock.
    fn own_count(&self, (from, until): Period, clocks: &Clocks<'_>) -> Option<Period> {
        let Activity { facts, topology, .. } = self.run.activity;
        let clock = DecidingClock::of(&self.run.scenario.lock);
        if clock.owner != ClockOwner::Waiter {
            return None;
        }
        let lease = &facts.leases[facts.newest_lease(self.lock, from)?];
        let (deadline, host) = (deadline_at(lease, from)?, topology.host_of(self.worker));
        if clock.is_wall {
            let expiry = ClockReading::Wall(Wall::from_micros(deadline.reading));
            let is_known = deadline.on_wall && !clocks.lines(host).is_empty();
            return is_known.then(|| (from, clocks.when(host, from, expiry)));
        }
        let seen = facts.incidents.iter().rfind(|read| {
            matches!(read.what, IncidentKind::LockHeld { is_record: true, .. })
                && read.process == self.worker
                && (deadline.set..until).contains(&read.at)
        })?;
        Some((seen.at, clocks.after(host, seen.at, deadline.until.since(deadline.set))))
    }

    fn watches(&self) -> bool {
        let (scenario, name) = (self.run.scenario, self.run.activity.topology.name(self.worker));
        scenario.worker.iter().any(|worker| worker.name == name && scenario.wait(worker) == Wait::Watch)
    }

    fn pause(&self, pause: &Interval) -> Reason<'a> {
        if pause.state == State::BacksOff {
            Reason::Reconnect(self.worker)
        } else {
            Reason::Poll(self.worker)
        }
    }

    /// Returns why an attempt fails, although no lease runs.
    fn refusal(&self, at: SimTime) -> Option<Reason<'a>> {
        let Self { run, worker, .. } = *self;
        let facts = run.activity.facts;
        if run.scenario.lock.has(Feature::AsksAllAtOnce) {
            let earlier = &facts.grant_copies[..facts.grant_copies.partition_point(|copy| copy.from <= at)];
            let has_key = earlier.iter().rev().any(|copy| at < copy.until);
            return has_key.then_some(Reason::KeysLeft(worker));
        }
        let lease = &facts.leases[facts.newest_lease(self.lock, at)?];
        // The next writer replaces the flag first, and then waits.
        if run.scenario.lock.expiry() == Expiry::WaitedOut {
            return Some(Reason::WaitsOut { worker, holder: lease.worker });
        }
        let is_overdue = deadline_at(lease, at)?.until <= at && lease.ended.is_none_or(|(end, _)| at < end);
        if !is_overdue {
            None
        } else if run.scenario.lock.expiry().is_by_workers() {
            Some(Reason::WaitsOut { worker, holder: lease.worker })
        } else {
            Some(Reason::Overdue(lease.worker))
        }
    }
}

/// Returns the contacts of a client in order, without the renewals of its session.
fn contacts(trace: &Trace<SimTypes>, client: ProcessId) -> Vec<(SimTime, Contact)> {
    let mut contacts = Vec::new();
    let mut renewal = None;
    for record in trace.records().iter().filter(|record| record.process == client) {
        let (contact, sent) = match record.what {
            RecordKind::Sent { .. } => (Contact::Request, Some(record)),
            RecordKind::Input(InputKind::Message) => (Contact::Answer, trace.get(record.cause)),
            RecordKind::Input(InputKind::Refused | InputKind::Closed) => {
                contacts.push((record.at, Contact::Refusal));
                continue;
            }
            _ => continue,
        };
        let Some(Record { what: RecordKind::Sent { msg: Msg::Lock(msg), .. }, .. }) = sent else { continue };
        if msg.purpose() == Some(RequestPurpose::Renewal) {
            renewal = msg.request_id();
        } else if msg.request_id() != renewal {
            contacts.push((record.at, contact));
        }
    }
    contacts
}
