//! Checks each line that was read against a simulated run.

use std::ops::RangeInclusive;

use kernel::SimTime;
use scenario::Run;
use scenario::facts::{IncidentKind, Loss};

use super::draft::{Draft, Plan, restarted};
use super::incident::{Ending, Incident};
use super::plans::FAULT_MAX;
use crate::formats::{Family, Nuance};
use crate::history::Event;
use crate::time::{MINUTE, Millis, SECOND};
use crate::{Cause, Kind};

/// Difference up to which an instant of the simulation matches that of the log.
pub(super) const TOLERANCE: Millis = SECOND;
/// Default interval in which a server of ZooKeeper ends sessions.
pub(super) const TICK: Millis = 2 * SECOND;
/// A time after all lines.
pub(super) const NEVER: Millis = Millis::MAX / 2;

/// Result of a simulation, in clock times.
pub(super) struct Outcome<'a> {
    /// Time at which the holder lost the lock.
    pub(super) lost: Option<Millis>,
    /// The next worker that acquired the lock, and when.
    pub(super) next: Option<(String, Millis)>,
    /// True if the holder keeps or loses the lock as in the log.
    pub(super) has_same_end: bool,
    /// Lines that contradict the run. One about the holder's fate comes first.
    pub(super) against: Vec<&'a Event>,
    /// Distance of the takeover from that in the log; [`NEVER`] if another worker takes over first.
    pub(super) miss: Millis,
    /// Time in which each line was checked.
    pub(super) checked: RangeInclusive<Millis>,
    /// Parties that hold the lock in the run, and the last of them, unless that worker stands for no party.
    pub(super) holders: Vec<usize>,
    pub(super) last_holder: Option<usize>,
}

/// Time in which a worker believed that it held the lock.
struct Hold<'a> {
    worker: &'a str,
    from: Millis,
    until: Millis,
}

struct Check<'a> {
    draft: &'a Draft<'a>,
    incident: &'a Incident<'a>,
    plan: &'a Plan,
    run: &'a Run,
    holds: Vec<Hold<'a>>,
}

impl<'a> Outcome<'a> {
    /// Returns `None` if the draft has no incident, or if nobody held the lock in the run.
    pub(super) fn of(draft: &Draft<'a>, run: &Run) -> Option<Self> {
        let (incident, plan) = draft.incident?;
        let starts = draft.starts();
        let time = |at: SimTime| starts + (at.as_micros() / 1_000) as Millis;
        let holds = run.facts.beliefs.iter().map(|belief| Hold {
            worker: run.topology.name(belief.worker),
            from: time(belief.from),
            until: belief.ended.map_or(NEVER, |(at, _)| time(at)),
        });
        let check = Check { draft, incident, plan, run, holds: holds.collect() };
        let is_loss =
            |(_, loss): &(SimTime, Loss)| !matches!(loss, Loss::Released | Loss::Crashed | Loss::Abandoned);
        let lost = run.facts.beliefs.first()?.ended.filter(is_loss).map(|(at, _)| time(at));
        let next = check.holds.get(1);
        let miss = incident.next.map_or(0, |logged| {
            next.filter(|next| check.is_of(next, logged.party)).map_or(NEVER, |next| {
                let delay = next.from - logged.at;
                // A follower's line gives only the latest time.
                if logged.is_inferred { delay.max(0) } else { delay.abs() }
            })
        });
        // The lines can end before they show if the session has outlasted a pause.
        let is_cut = plan.ends.is_some_and(|ends| ends - plan.begins > FAULT_MAX + TOLERANCE);
        let is_whole_pause = plan.has_reported_pause() || (plan.fault_id == "pause" && !is_cut);
        let has_any_end = is_whole_pause && !incident.has_reconnected;
        let has_same_end = check.is_of(&check.holds[0], incident.holder)
            && match (incident.ending, plan.stops) {
                (_, Some(stops)) => lost.is_some_and(|lost| (lost - stops).abs() <= TOLERANCE),
                (Ending::Kept, None) => has_any_end || (lost.is_none() && next.is_none()),
                _ => incident.next.is_none() || next.is_some(),
            };
        let mut against: Vec<&Event> = (!has_same_end).then_some(incident.event).into_iter().collect();
        let (from, end) = (incident.acquired.map_or(starts, |at| at.max(starts)), time(run.horizon()));
        for event in &draft.history.events {
            // After the end of the run, lines count only while they show that nobody has taken over.
            let is_open = incident.next.is_none() && incident.ending != Ending::Kept;
            if event.at > end && !(is_open && matches!(event.kind, Kind::Follows | Kind::Acquired)) {
                break;
            }
            let is_covered =
                event.at >= from || incident.failures.first().is_some_and(|first| event.at >= first.at);
            let is_against = check.misses_renewals_after(event) || (is_covered && check.contradicts(event));
            if is_against && (has_same_end || !std::ptr::eq(event, incident.event)) {
                against.push(event);
            }
            if event.at > end && event.kind == Kind::Acquired {
                break;
            }
        }
        let party_of = |hold: &Hold| (0..draft.history.parties.len()).find(|party| check.is_of(hold, *party));
        Some(Self {
            checked: from..=end,
            holders: check.holds.iter().filter_map(party_of).collect(),
            last_holder: check.holds.last().and_then(party_of),
            lost,
            next: next.map(|next| (next.worker.to_owned(), next.from)),
            has_same_end,
            against,
            miss,
        })
    }
}

impl Check<'_> {
    fn is_of(&self, hold: &Hold, party: usize) -> bool {
        let name = &self.draft.history.parties[party];
        hold.worker == name || hold.worker == restarted(name)
    }

    /// Returns whether this is the last renewal in a log of client-go, which has all or none of them, and the run has
    /// later ones.
    fn misses_renewals_after(&self, event: &Event) -> bool {
        (self.draft.history.family, event.kind) == (Family::ClientGo, Kind::Renewed)
            && (event.party, Some(event.at)) == (self.incident.holder, self.incident.renewed)
            && self.incident.ending == Ending::Lost
            && self.plan.renewed > event.at + self.draft.timing.period + TOLERANCE
    }

    /// Returns whether a renewal of client-go has timed out, while none fails in the run and the holder keeps its lock.
    fn lacks_timeout(&self, event: &Event) -> bool {
        let is_timeout = self.draft.history.family == Family::ClientGo
            && event.party == self.incident.holder
            && event.entry.cause() == Some(Cause::Timeout);
        let has_failure =
            self.run.facts.incidents.iter().any(|one| matches!(one.what, IncidentKind::RenewalFailed { .. }));
        is_timeout && !has_failure && self.holds[0].until == NEVER
    }

    fn contradicts(&self, event: &Event) -> bool {
        let Self { draft: Draft { history, timing, .. }, incident, plan, run, holds } = self;
        let (at, is_holder) = (event.at, event.party == incident.holder);
        let (early, late) =
            (at - TOLERANCE, at + TOLERANCE + if event.entry.stamp.is_coarse { SECOND } else { 0 });
        // No line shows when a candidate looks at the lock. client-go waits for up to 2.2 periods.
        let wait = if history.family == Family::ClientGo { timing.period * 11 / 5 } else { timing.period };
        let mut own = holds.iter().filter(|hold| self.is_of(hold, event.party));
        let is_certain = |hold: &&Hold| hold.from < early - wait && late < hold.until;

        let process = run.topology.process(&history.parties[event.party]);
        let is_hit = process.is_some_and(|process| {
            run.facts.blocks.iter().any(|block| block.affects(process, run.topology.host_of(process)))
        });
        let ends = plan.ends.unwrap_or(NEVER);
        // Patroni can repeat the old holder's name during an outage. Only an answer gives it a new one.
        let names_successor = history.leader_in(event).is_some_and(|named| named != incident.holder);
        let is_answer = names_successor || matches!(event.kind, Kind::Renewed | Kind::Connected);
        let is_in_fault = is_hit && plan.ends.is_some() && plan.begins < early && late < ends;
        if is_in_fault && !event.is_inferred && (plan.fault_id == "pause" || is_answer) {
            return true;
        }
        // A term lasts until its release has failed, and no longer.
        if event.entry.nuance == Nuance::Release && own.clone().any(|hold| is_certain(&hold)) {
            return true;
        }
        if incident.release.is_some_and(|release| std::ptr::eq(release, event)) {
            return incident.ending == Ending::Lost && holds[0].until < early;
        }
        match event.kind {
            Kind::Acquired if is_holder && at <= plan.begins + TOLERANCE => false,
            Kind::Acquired if !event.is_inferred => !own.any(|hold| {
                (early - wait..=late + wait).contains(&hold.from) && (hold.from > plan.begins || !is_holder)
            }),
            // The record names a holder until it expires.
            Kind::Leads if is_holder => false,
            Kind::Failsafe => true,
            Kind::Acquired | Kind::Leads | Kind::Renewed => {
                !own.any(|hold| hold.from <= late + wait && early <= hold.until)
            }
            Kind::Follows => holds.iter().filter(is_certain).any(|hold| {
                let named = history.leader_in(event);
                self.is_of(hold, event.party)
                    || event.entry.nuance == Nuance::Vacant
                    || named.is_some_and(|named| !self.is_of(hold, named))
            }),
            Kind::GaveUp if incident.was_told() && std::ptr::eq(event, incident.event) => {
                holds.get(1).is_none_or(|next| next.from > late + TICK)
            }
            _ if std::ptr::eq(event, incident.event) && incident.ending != Ending::Kept => false,
            Kind::GaveUp => !own.any(|hold| (early..=late).contains(&hold.until)),
            Kind::Stopped => is_holder && holds[0].until < early && at < incident.at + MINUTE,
            Kind::Waiting | Kind::ShutDown => own.any(|hold| is_certain(&hold)),
            _ if event.is_outage() && process.is_some() => {
                let waited = match (event.entry.cause(), history.family) {
                    (Some(Cause::Refused | Cause::Closed | Cause::Error), _) => 0,
                    (_, Family::ClientGo) => timing.timeout,
                    _ => timing.timeout.max(timing.deadline),
                };
                let silence = event.entry.duration.filter(|_| history.family == Family::Zookeeper);
                let silence = silence.map(|silence| silence + at - event.first_reported());
                let was_answered =
                    silence.is_some_and(|silence| plan.begins > late - silence + timing.period);
                // A line that states its wait says exactly when the fault must still have lasted.
                let waited = silence.unwrap_or(waited);
                let is_outside_fault = late < plan.begins || ends < early - waited;
                !is_hit || was_answered || is_outside_fault || self.lacks_timeout(event)
            }
            _ => false,
        }
    }
}
