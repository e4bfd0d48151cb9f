//! The moments of a run: its events without heartbeats and polls. Faults start and end in the gaps between them.

use kernel::{ProcessId, RecordKind, SimTime, Span};
use scenario::facts::{Belief, DeadlineBy, Ending, Facts, IncidentKind, Loss, SweepKind, WriteKind};
use scenario::{Group, Run, Topology};

#[derive(Clone, Copy, Debug)]
pub(super) struct Moment {
    pub(super) at: Span,
    pub(super) kind: Kind,
}

/// The process, the event and the result of a moment.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) struct Kind {
    pub(super) who: ProcessId,
    pub(super) what: Event,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Event {
    Request,
    Grant,
    /// The worker learns of its grant.
    Acquired,
    RenewalSent,
    Renewed,
    RenewalFailed,
    /// The deadline of a lease passes, even if nobody acts on it.
    Deadline,
    /// The same for the holder's own stop time.
    StopTime,
    LeaseEnds {
        is_released: bool,
    },
    HoldEnds {
        is_released: bool,
    },
    Check {
        passed: bool,
    },
    Read(ProcessId),
    Send(ProcessId),
    /// The same write again, for lack of an answer.
    SendAgain(ProcessId),
    Decision {
        store: ProcessId,
        is_claim: bool,
        result: Decision,
    },
    /// A store makes the worker wait, or answers with an earlier result.
    HeldAt(ProcessId),
    Sweep {
        finds_orphan: bool,
    },
    /// The reaper looks for the locks of dead jobs.
    Reap,
    Leads,
    StepsDown,
    ProgramEnds,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Decision {
    Accepted,
    AcceptedAgain,
    AcceptedLate,
    Rejected,
}

impl Event {
    /// Returns the store that takes part in the event.
    pub(super) const fn store(self) -> Option<ProcessId> {
        match self {
            Self::Read(store)
            | Self::Send(store)
            | Self::SendAgain(store)
            | Self::HeldAt(store)
            | Self::Decision { store, .. } => Some(store),
            _ => None,
        }
    }

    pub(super) const fn is_at_lock_service(self) -> bool {
        matches!(
            self,
            Self::Grant
                | Self::Deadline
                | Self::LeaseEnds { .. }
                | Self::Reap
                | Self::Leads
                | Self::StepsDown
        )
    }

    /// Returns true for a grant or a renewal that has reached the holder.
    pub(super) const fn starts_lease(self) -> bool {
        matches!(self, Self::Acquired | Self::Renewed)
    }

    pub(super) const fn sends_to_lock_service(self) -> bool {
        matches!(self, Self::Request | Self::RenewalSent | Self::HoldEnds { is_released: true })
    }

    /// A read can follow the grant.
    pub(super) const fn sends_to_store(self) -> bool {
        matches!(self, Self::Send(_) | Self::Acquired)
    }
}

/// Returns the moments of a run that has lasted until `end`, in order of time.
pub(super) fn moments(facts: &Facts, topology: &Topology, end: SimTime) -> Vec<Moment> {
    let mut all = Vec::new();
    let mut add = |at: SimTime, who: ProcessId, what: Event| {
        // The times can depend on a varied start, and the moments do not.
        if at.display_micros() <= end.display_micros() {
            all.push(Moment { at: time(at), kind: Kind { who, what } });
        }
    };
    of_leases(facts, &mut add);
    of_holds(facts, &mut add);
    of_work(facts, topology, &mut add);
    kernel::order::by_key(&mut all, |moment| (moment.at, moment.kind));
    all
}

/// Returns the runs of the reaper. The facts have only those that delete a lock.
pub(super) fn of_reaper(run: &Run) -> impl Iterator<Item = Moment> {
    let reaper = run.topology.reaper();
    let sent = run.trace.records().iter().filter(move |record| {
        Some(record.process) == reaper && matches!(record.what, RecordKind::Sent { .. })
    });
    sent.map(|record| Moment { at: time(record.at), kind: Kind { who: record.process, what: Event::Reap } })
}

type Add<'a> = dyn FnMut(SimTime, ProcessId, Event) + 'a;

fn of_leases(facts: &Facts, add: &mut Add<'_>) {
    for term in &facts.leader_terms {
        add(term.from, term.process, Event::Leads);
        if let Some(until) = term.until {
            add(until, term.process, Event::StepsDown);
        }
    }
    for lease in &facts.leases {
        add(lease.granted, lease.worker, Event::Grant);
        let end = lease.ended.map_or(SimTime::NEVER, |(at, _)| at);
        for (nth, deadline) in lease.deadlines.iter().enumerate() {
            let replaced = lease.deadlines.get(nth + 1).map_or(end, |next| next.set);
            if deadline.until < replaced {
                add(deadline.until, lease.worker, Event::Deadline);
            }
            if !matches!(deadline.by, DeadlineBy::Grant | DeadlineBy::Renewal) {
                add(deadline.set, deadline.server, Event::Leads);
            }
        }
        if let Some((at, how)) = lease.ended {
            add(at, lease.worker, Event::LeaseEnds { is_released: how == Ending::Released });
        }
    }
}

fn of_holds(facts: &Facts, add: &mut Add<'_>) {
    for wait in &facts.lock_waits {
        add(wait.from, wait.worker, Event::Request);
    }
    for hold in &facts.beliefs {
        add(hold.from, hold.worker, Event::Acquired);
        let end = hold.ended.map_or(SimTime::NEVER, |(at, _)| at);
        for (nth, stop) in hold.stops.iter().enumerate() {
            if nth > 0 {
                let is_earlier =
                    |requested: &SimTime| requested.display_micros() < stop.sent.display_micros();
                add(stop.requested.filter(is_earlier).unwrap_or(stop.sent), hold.worker, Event::RenewalSent);
                add(stop.set, hold.worker, Event::Renewed);
            }
            if stop.at < hold.stops.get(nth + 1).map_or(end, |next| next.set) {
                add(stop.at, hold.worker, Event::StopTime);
            }
        }
        if let Some((at, why)) = hold.ended {
            add(at, hold.worker, Event::HoldEnds { is_released: why == Loss::Released });
        }
    }
}

fn of_work(facts: &Facts, topology: &Topology, add: &mut Add<'_>) {
    for write in &facts.sent_writes {
        let wait = facts.store_waits.iter().rfind(|wait| wait.worker == write.worker && wait.from < write.at);
        let is_again = wait.is_some_and(|wait| wait.until.is_none_or(|until| write.at < until));
        add(
            write.at,
            write.worker,
            if is_again { Event::SendAgain(write.store) } else { Event::Send(write.store) },
        );
    }
    for write in &facts.writes {
        let result = match write {
            _ if !write.accepted => Decision::Rejected,
            _ if write.stale || write.unlocked => Decision::AcceptedLate,
            _ if write.duplicates > 0 => Decision::AcceptedAgain,
            _ => Decision::Accepted,
        };
        let is_claim = write.kind == WriteKind::Raise;
        add(write.at, write.worker, Event::Decision { store: write.store, is_claim, result });
    }
    for sweep in &facts.sweeps {
        add(sweep.at, sweep.sweeper, Event::Sweep { finds_orphan: sweep.kind != SweepKind::Skipped });
    }
    let is_store = |process: ProcessId| topology.group(Group::Stores).any(|store| store.process == process);
    for incident in &facts.incidents {
        let what = match incident.what {
            IncidentKind::Checked { passed, .. } => Event::Check { passed },
            IncidentKind::RenewalFailed { .. } => Event::RenewalFailed,
            IncidentKind::Read { from, .. } if is_store(from) => Event::Read(from),
            IncidentKind::Replayed { store, .. }
            | IncidentKind::RowLocked { store }
            | IncidentKind::RowAwaited { store, .. }
            | IncidentKind::RolledBack { store, .. } => Event::HeldAt(store),
            IncidentKind::Finished | IncidentKind::Stopped { .. } | IncidentKind::Restarts { .. } => {
                Event::ProgramEnds
            }
            _ => continue,
        };
        add(incident.at, incident.process, what);
    }
}

/// Returns the time since the start, without its dependence on a varied one.
pub(super) fn time(at: SimTime) -> Span {
    Span::from_micros(at.display_micros().unsigned_abs())
}

/// A holder that has worked on after its loss until a check stopped it.
#[derive(Clone, Copy)]
pub(super) struct StopByCheck {
    pub(super) holder: ProcessId,
    /// Time of its last check before the loss, or zero.
    pub(super) passed: Span,
    pub(super) lost: Span,
    pub(super) failed: Span,
}

impl StopByCheck {
    /// Returns the first one whose loss does not precede `at`.
    pub(super) fn after(at: Span, facts: &Facts) -> Option<Self> {
        lost_holds(facts).find_map(|(hold, lost)| {
            let checks = |result: bool| {
                let own = facts.incidents.iter().filter(move |check| {
                    check.process == hold.worker
                        && matches!(check.what, IncidentKind::Checked { passed, .. } if passed == result)
                });
                own.map(|check| time(check.at))
            };
            let failed = checks(false).find(|failed| at <= lost && lost <= *failed)?;
            let passed = checks(true).rfind(|passed| *passed < lost).unwrap_or_default();
            Some(Self { holder: hold.worker, passed, lost, failed })
        })
    }
}

/// Returns the holds that have ended without a release, each with the time of that end.
pub(super) fn lost_holds(facts: &Facts) -> impl Iterator<Item = (&Belief, Span)> {
    let lost = |hold: &Belief| hold.ended.filter(|(_, why)| *why != Loss::Released).map(|(at, _)| time(at));
    facts.beliefs.iter().filter_map(move |hold| Some((hold, lost(hold)?)))
}

/// Returns the kinds of some moments, sorted and without repetitions.
pub(super) fn kinds<'a>(moments: impl IntoIterator<Item = &'a Moment>) -> Vec<Kind> {
    let mut all = Vec::new();
    for moment in moments {
        if let Err(place) = all.binary_search(&moment.kind) {
            all.insert(place, moment.kind);
        }
    }
    all
}

/// The time after one instant with moments, up to and including the next. A fault precedes the events of its own instant.
#[derive(Clone, Debug)]
pub(super) struct Gap {
    pub(super) from: Span,
    pub(super) until: Span,
    /// Kinds of the moments at `until`.
    pub(super) next: Vec<Kind>,
    /// 0 for the first and the last gap between the same kinds of moment. It counts up towards the middle.
    pub(super) round: usize,
}

impl Gap {
    pub(super) fn width(&self) -> Span {
        self.until.saturating_sub(self.from)
    }
}

/// Returns the gaps from `from` to `until`, between moments that are in order and within these limits.
pub(super) fn gaps(moments: &[Moment], from: Span, until: Span) -> Vec<Gap> {
    let instants = moments.chunk_by(|one, next| one.at == next.at).map(|same| (same[0].at, kinds(same)));
    let last = moments.last().is_none_or(|last| last.at < until).then(|| (until, Vec::new()));
    // Each pair of kinds, with the indices of its gaps.
    let mut pairs: Vec<([Vec<Kind>; 2], Vec<usize>)> = Vec::new();
    let (mut all, mut previous) = (Vec::new(), (from, Vec::new()));
    for (at, next) in instants.chain(last) {
        let (from, before) = std::mem::replace(&mut previous, (at, next.clone()));
        let pair = [before, next.clone()];
        match pairs.iter_mut().find(|(known, _)| *known == pair) {
            Some((_, alike)) => alike.push(all.len()),
            None => pairs.push((pair, vec![all.len()])),
        }
        all.push(Gap { from, until: at, next, round: 0 });
    }
    for (_, alike) in pairs {
        for (nth, index) in alike.iter().enumerate() {
            all[*index].round = nth.min(alike.len() - 1 - nth);
        }
    }
    all
}
