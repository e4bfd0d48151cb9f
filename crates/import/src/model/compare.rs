//! Compares the facts of each line with those of a run.

use std::ops::RangeInclusive;

use document::model::FaultKind;

use super::draft::Draft;
use super::incident::{Ending, Incident, Silence};
use super::simulated::{Hold, NEVER, Simulated};
use crate::formats::{Family, Nuance};
use crate::history::Event;
use crate::time::{MINUTE, Millis, SECOND, clock};
use crate::{Cause, Fact, FactValue, Kind};

/// Difference up to which an instant of the simulation matches that of the log.
pub(super) const TOLERANCE: Millis = SECOND;
/// Difference up to which a length matches, whose two ends are instants.
pub(super) const LENGTH_TOLERANCE: Millis = 2 * TOLERANCE;
/// Default interval in which a server of ZooKeeper ends sessions.
pub(super) const TICK: Millis = 2 * SECOND;

/// A fact of a line that has another value in the run.
#[derive(Clone)]
pub(crate) struct Mismatch<'a> {
    pub(crate) event: &'a Event,
    pub(crate) fact: Fact,
    pub(crate) logged: FactValue,
    pub(crate) simulated: FactValue,
}

impl<'a> Mismatch<'a> {
    pub(super) fn of_times(
        event: &'a Event,
        fact: Fact,
        logged: Option<Millis>,
        simulated: Option<Millis>,
    ) -> Self {
        let value = |at: Option<Millis>| at.map_or(FactValue::None, |at| FactValue::Time(clock(at)));
        Self { event, fact, logged: value(logged), simulated: value(simulated) }
    }

    /// Returns the mismatch of a fact that is true or false, and has the opposite value in the run.
    pub(super) fn of_truth(event: &'a Event, fact: Fact, logged: bool) -> Self {
        Self { event, fact, logged: FactValue::Truth(logged), simulated: FactValue::Truth(!logged) }
    }
}

pub(super) struct Comparison<'a, 'r> {
    pub(super) draft: &'r Draft<'a>,
    pub(super) run: &'r Simulated,
}

/// Returns the times of the run that match that of a line.
fn around(event: &Event) -> (Millis, Millis) {
    (event.at - TOLERANCE, event.at + TOLERANCE + if event.entry.stamp.is_coarse { SECOND } else { 0 })
}

/// Compares the time of a line with the times of its fact in the run, of which one must be allowed.
fn instant<'a>(
    event: &'a Event,
    fact: Fact,
    allowed: RangeInclusive<Millis>,
    times: &[Millis],
) -> Option<Mismatch<'a>> {
    if times.iter().any(|at| allowed.contains(at)) {
        return None;
    }
    let nearest = times.iter().copied().filter(|at| *at < NEVER).min_by_key(|at| (at - event.at).abs());
    Some(Mismatch::of_times(event, fact, Some(event.at), nearest))
}

impl<'a> Comparison<'a, '_> {
    fn incident(&self) -> Option<&'a Incident<'a>> {
        self.draft.incident.map(|(incident, _)| incident)
    }

    /// Returns the time from which on the run stands for the log.
    pub(super) fn first_checked(&self) -> Millis {
        let acquired = self.incident().and_then(|incident| incident.acquired);
        acquired.map_or(self.run.starts, |at| at.max(self.run.starts))
    }

    /// Returns the first mismatch of each line in the time of the run.
    pub(super) fn mismatches(&self) -> Vec<Mismatch<'a>> {
        let incident = self.incident();
        let first_failure =
            incident.and_then(|incident| incident.failures.first()).map_or(NEVER, |first| first.at);
        let from = self.first_checked().min(first_failure);
        // After the end of the run, lines count only while they show that nobody has taken over.
        let is_open =
            incident.is_some_and(|incident| incident.next.is_none() && incident.ending != Ending::Kept);
        let unanswered = incident.and_then(|incident| incident.unanswered(self.draft.timing.period));
        let mut mismatches = Vec::new();
        for event in &self.draft.history.events {
            let is_later = event.at > self.run.ends;
            if is_later && !(is_open && matches!(event.kind, Kind::Follows | Kind::Acquired)) {
                break;
            }
            let silence = unanswered.filter(|silence| std::ptr::eq(silence.line, event));
            if let Some(mismatch) = silence.and_then(|silence| self.silence(silence)) {
                mismatches.push(mismatch);
            } else if event.at >= from {
                mismatches.extend(
                    self.activity(event).or_else(|| self.release(event)).or_else(|| self.of_kind(event)),
                );
            }
            if is_later && event.kind == Kind::Acquired {
                break;
            }
        }
        let reconnection = incident.and_then(Incident::disconnected);
        mismatches.extend(reconnection.and_then(|silence| self.silence(silence)));
        mismatches
    }

    /// Returns the time for which a candidate can miss a free lock. client-go waits for up to 2.2 periods.
    fn wait(&self) -> Millis {
        let period = self.draft.timing.period;
        if self.draft.history.family == Family::ClientGo { period * 11 / 5 } else { period }
    }

    /// Returns the terms that include the time of a line, however its tolerance is used.
    fn certain_holds(&self, event: &Event) -> impl Iterator<Item = &Hold> {
        let ((early, late), wait) = (around(event), self.wait());
        self.run.holds.iter().filter(move |hold| hold.from < early - wait && late < hold.until)
    }

    pub(super) fn of_holders(
        &self,
        event: &'a Event,
        logged: Option<usize>,
        simulated: Option<&Hold>,
    ) -> Mismatch<'a> {
        let value = |name: Option<&String>| name.cloned().map_or(FactValue::None, FactValue::Party);
        Mismatch {
            event,
            fact: Fact::Holder,
            logged: value(logged.map(|party| &self.draft.history.parties[party])),
            simulated: value(simulated.map(|hold| &hold.worker)),
        }
    }

    /// Compares a line whose writer does not hold the lock.
    fn holds_not(&self, event: &'a Event) -> Option<Mismatch<'a>> {
        let own = self.certain_holds(event).find(|hold| hold.party == Some(event.party))?;
        Some(self.of_holders(event, None, Some(own)))
    }

    /// A paused process writes no line, and one that is cut off gets no answer.
    fn activity(&self, event: &'a Event) -> Option<Mismatch<'a>> {
        let ((early, late), fault) = (around(event), self.run.fault_of(event.party)?);
        if event.is_inferred || early <= fault.time.start || fault.time.end <= late {
            return None;
        }
        // Patroni can repeat the old holder's name during an outage. Only an answer gives it a new one.
        let named = self.draft.history.leader_in(event);
        let names_successor = named.is_some() && named != self.draft.holder();
        let is_answer = names_successor || matches!(event.kind, Kind::Renewed | Kind::Connected);
        match fault.kind {
            FaultKind::Pause if self.draft.holder() == Some(event.party) => {
                Some(Mismatch::of_truth(event, Fact::Pause, false))
            }
            FaultKind::Partition if is_answer => Some(Mismatch::of_truth(event, Fact::Outage, false)),
            _ => None,
        }
    }

    /// A release that has failed frees no lease, and the term lasts until that failure.
    fn release(&self, event: &'a Event) -> Option<Mismatch<'a>> {
        if event.entry.nuance != Nuance::Release {
            return None;
        }
        if self.run.releases(event.party, event.at) {
            return Some(Mismatch::of_truth(event, Fact::Release, false));
        }
        self.holds_not(event)
    }

    /// Compares the end of the first term with a line that its holder wrote while it still worked.
    fn works_until(&self, event: &'a Event) -> Option<Mismatch<'a>> {
        instant(event, Fact::Loss, around(event).0..=NEVER, &[self.run.holds.first()?.until])
    }

    fn of_kind(&self, event: &'a Event) -> Option<Mismatch<'a>> {
        let ((early, late), wait) = (around(event), self.wait());
        let is_holder = self.draft.holder() == Some(event.party);
        let begins = self.draft.incident.map_or(NEVER, |(_, plan)| plan.begins);
        let own = || self.run.holds_of(event.party);
        if let Some(incident) = self.incident() {
            if incident.release.is_some_and(|release| std::ptr::eq(release, event)) {
                return if incident.ending == Ending::Lost { self.works_until(event) } else { None };
            }
            if std::ptr::eq(event, incident.event) && incident.was_told() {
                let taken = self.run.holds.get(1).map_or(NEVER, |next| next.from);
                return instant(event, Fact::Expiry, Millis::MIN..=late + TICK, &[taken]);
            }
            if event.kind == Kind::Stopped && is_holder && event.at < incident.at + MINUTE {
                return self.works_until(event);
            }
        }
        // `Outcome` compares the end of the holder's term.
        let is_end = self
            .incident()
            .is_some_and(|incident| std::ptr::eq(event, incident.event) && incident.ending != Ending::Kept);
        match event.kind {
            Kind::Acquired if is_holder && event.at <= begins + TOLERANCE => None,
            Kind::Acquired if !event.is_inferred => {
                let times: Vec<Millis> =
                    own().map(|hold| hold.from).filter(|at| *at > begins || !is_holder).collect();
                instant(event, Fact::Acquisition, early - wait..=late + wait, &times)
            }
            // The record names a holder until it expires.
            Kind::Leads if is_holder => None,
            Kind::Failsafe => Some(Mismatch::of_truth(event, Fact::Failsafe, true)),
            Kind::Acquired | Kind::Leads | Kind::Renewed => {
                let holds = own().any(|hold| hold.from <= late + wait && early <= hold.until);
                (!holds).then(|| self.of_holders(event, Some(event.party), self.run.holder_at(event.at)))
            }
            Kind::Follows => {
                let named = self.draft.history.leader_in(event);
                let other = self.certain_holds(event).find(|hold| {
                    hold.party == Some(event.party)
                        || event.entry.nuance == Nuance::Vacant
                        || (named.is_some() && named != hold.party)
                })?;
                Some(self.of_holders(event, named, Some(other)))
            }
            _ if is_end => None,
            Kind::GaveUp => {
                instant(event, Fact::Loss, early..=late, &own().map(|hold| hold.until).collect::<Vec<_>>())
            }
            Kind::Waiting | Kind::ShutDown => self.holds_not(event),
            _ if event.is_outage() => self.outage(event),
            _ => None,
        }
    }

    /// Compares a failed request: the run must have its outage, for as long as the line says that it waited.
    pub(super) fn outage(&self, event: &'a Event) -> Option<Mismatch<'a>> {
        let (family, timing) = (self.draft.history.family, self.draft.timing);
        let ((early, late), stated) = (around(event), Silence::stated_in(event));
        let waited = match (event.entry.cause(), family) {
            (Some(Cause::Refused | Cause::Closed | Cause::Error), _) => 0,
            (_, Family::ClientGo) => timing.timeout,
            _ => timing.timeout.max(timing.deadline),
        };
        let waited = match stated {
            Some(silence) if family == Family::Zookeeper => silence.length(),
            _ => waited,
        };
        let has_outage = self.run.fault_of(event.party).is_some_and(|fault| match fault.kind {
            FaultKind::Partition | FaultKind::Pause => {
                fault.time.start <= late && early - waited <= fault.time.end
            }
            // A stop without a release stands for the requests that fail during the stop.
            FaultKind::Terminate => {
                (early - MINUTE..=late).contains(&fault.time.start)
                    && !self.run.releases(event.party, event.at)
            }
            _ => false,
        });
        if !has_outage || self.lacks_timeout(event) {
            return Some(Mismatch::of_truth(event, Fact::Outage, true));
        }
        if self.may_be_release(event) && self.run.releases(event.party, event.at) {
            return Some(Mismatch::of_truth(event, Fact::Release, false));
        }
        self.silence(stated?)
    }

    /// Returns whether a request of client-go has failed just after the loss, and no takeover shows more. New versions
    /// begin a release with a read, whose failure has the same words as that of a renewal.
    fn may_be_release(&self, event: &Event) -> bool {
        self.incident().is_some_and(|incident| {
            (self.draft.history.family, incident.ending, incident.holder)
                == (Family::ClientGo, Ending::Lost, event.party)
                && incident.next.is_none()
                && std::ptr::from_ref(event) > std::ptr::from_ref(incident.event)
                && event.at - incident.at <= self.draft.timing.deadline + TOLERANCE
        })
    }

    /// Returns whether a renewal of client-go has timed out, while none fails in the run and the holder keeps its lock.
    fn lacks_timeout(&self, event: &Event) -> bool {
        let is_timeout =
            self.draft.history.family == Family::ClientGo && event.entry.cause() == Some(Cause::Timeout);
        let keeps_lock = self
            .run
            .holds
            .first()
            .is_some_and(|first| (first.party, first.until) == (Some(event.party), NEVER));
        is_timeout && keeps_lock && !self.run.has_failed_renewal
    }

    fn silence(&self, silence: Silence<'a>) -> Option<Mismatch<'a>> {
        let Silence { line: event, answered, from, until } = silence;
        let simulated = self.run.longest_silence(event.party, answered..until) - (from - answered);
        let tolerance = LENGTH_TOLERANCE + if event.entry.stamp.is_coarse { SECOND } else { 0 };
        let value = |length: Millis| FactValue::Millis(length.max(0).unsigned_abs());
        (simulated + tolerance < silence.length()).then(|| Mismatch {
            event,
            fact: Fact::Silence,
            logged: value(silence.length()),
            simulated: value(simulated),
        })
    }
}
