//! Proposes faults that can explain an incident, the most likely one first.

mod outage;
mod session;

use document::product::Preset;

use super::compare::LENGTH_TOLERANCE;
use super::draft::{Key, Plan};
use super::incident::{Ending, Incident};
use super::timing::Timing;
use crate::Kind;
use crate::formats::{Family, Nuance, Reason};
use crate::history::{Event, History, SILENCE_MAX};
use crate::time::{HOUR, MINUTE, Millis, SECOND, clock, duration};

/// Distance from a limit, so that a request at the limit is on the intended side.
const STEP: Millis = 100;
/// Longest fault whose length is assumed.
pub(super) const FAULT_MAX: Millis = HOUR;
const FAILED_RELEASE: &str = "A stop without a release stands for the release that failed.";
/// Reasons for the start of an outage.
const AFTER_ANSWER: &str = "The outage began between the last answer and the first request that failed.";
const BY_SETTINGS: &str =
    "No line shows the last answer before the outage. Its time follows from the settings.";

/// A value, with the limits that the lines give it.
#[derive(Clone, Copy)]
struct Bounded {
    value: Millis,
    from: Option<Millis>,
    to: Option<Millis>,
}

impl Bounded {
    fn middle(from: Millis, to: Millis) -> Self {
        Self { value: from.midpoint(to), from: Some(from), to: Some(to) }
    }

    fn key(self, name: &'static str, text: fn(Millis) -> String, why: &str) -> Key {
        let range = [self.from.map(|from| from.min(self.value)), self.to.map(|to| to.max(self.value))];
        Key { range: range.map(|limit| limit.map(text)), ..Key::text(name, text(self.value)).assumed(why) }
    }

    /// Returns the length from a start to this end.
    fn since(self, start: Self) -> Self {
        Self {
            value: (self.value - start.value).clamp(1, FAULT_MAX),
            from: self.from.zip(start.to).map(|(end, start)| (end - start).max(0)),
            to: self.to.zip(start.from).map(|(end, start)| end - start),
        }
    }
}

pub(super) struct Planner<'a> {
    pub(super) history: &'a History,
    pub(super) incident: &'a Incident<'a>,
    pub(super) timing: &'a Timing,
}

impl Planner<'_> {
    /// Returns at least one plan.
    pub(super) fn plans(&self) -> Vec<Plan> {
        match self.incident.ending {
            _ if self.history.family == Family::Zookeeper => self.session(),
            Ending::Lost => self.loss(),
            Ending::Kept => self.survived(),
            Ending::ShutDown => self.shutdown(),
            Ending::Replaced => self.replacement(),
        }
    }

    fn name(&self) -> &str {
        &self.history.parties[self.incident.holder]
    }

    fn plan(&self, fault_id: &'static str, renewed: Millis, begins: Millis, fault: Vec<Key>) -> Plan {
        let Incident { at, next, ending, .. } = *self.incident;
        let until = next.map_or(at, |next| next.at.max(at)).min(begins + 2 * HOUR);
        let stops = (ending == Ending::Lost).then_some(at);
        Plan { renewed, begins, ends: None, until, fault_id, fault, worker: Vec::new(), stops }
    }

    fn loss(&self) -> Vec<Plan> {
        let (incident, timing) = (self.incident, self.timing);
        let (lost, is_client_go) = (incident.at, self.history.family == Family::ClientGo);
        let round = lost - timing.deadline;
        let outages = self.outage(round - timing.period, lost);
        let has_outage = incident.outage().any(|failure| failure.at >= round - SECOND);
        // client-go tries for another RenewDeadline after a pause. Patroni reads the key first.
        let resumes = if is_client_go { round } else { lost };
        let taken = incident.next.filter(|next| !next.is_inferred && next.at < resumes).map(|next| next.at);
        let is_gone = incident.reasons.contains(&Reason::GONE);
        let is_held_back =
            [Reason::RATE_LIMITER, Reason::CANCELLED].iter().any(|own| incident.reasons.contains(own));
        let was_paused = taken.is_some()
            || (!has_outage
                && !is_held_back
                && (is_gone
                    || match incident.renewed {
                        Some(renewed) => resumes - renewed > timing.ttl,
                        None => !incident.failures.is_empty() && incident.acquired.is_some(),
                    }));
        let mut plans = outages;
        // The lines can show a longer outage than a holder with these settings outlasts.
        if let Some(silence) = incident.unanswered(timing.period)
            && silence.answered + LENGTH_TOLERANCE < round - timing.period
            && !was_paused
        {
            plans.extend(self.outage(silence.answered, lost));
        }
        if let Some(cycle) = incident.cycle
            && cycle.kind != Kind::Acquired
            && incident.was_silent(timing.period)
            && (timing.ttl..SILENCE_MAX).contains(&(resumes - cycle.at))
        {
            let (mut renewed, mut begins) = (cycle.at, Bounded::middle(cycle.at, cycle.at + timing.period));
            if cycle.kind == Kind::Leads {
                // The cycle did not get as far as its renewal.
                (renewed, begins.value) = (cycle.at + STEP - timing.period, cycle.at);
            }
            plans.insert(0, self.pause(renewed, begins, Bounded::middle(resumes, resumes)));
        }
        if was_paused {
            let latest = taken.unwrap_or(if is_client_go { resumes - 4 * timing.period } else { resumes });
            let (renewed, begins) = match incident
                .renewed
                .filter(|at| taken.is_none() && (timing.ttl..SILENCE_MAX).contains(&(resumes - at)))
            {
                Some(renewed) => (renewed, Bounded::middle(renewed, renewed + timing.period)),
                None => self.silence_before(latest, self.held()),
            };
            // If the lock was gone sooner than the lease allows, only a pause that begins before the holder's last
            // lines lets the successor take over. The check then names those lines.
            for (renewed, begins) in [self.silence_before(latest, None), (renewed, begins)] {
                plans.insert(0, self.pause(renewed, begins, Bounded::middle(resumes, resumes)));
            }
        }
        if is_client_go {
            plans.into_iter().flat_map(|plan| self.with_release(plan)).collect()
        } else {
            plans
        }
    }

    /// Returns the plan with and without an attempt to release the lease after the loss. A holder such as
    /// kube-scheduler works on until that attempt has ended.
    fn with_release(&self, plan: Plan) -> Vec<Plan> {
        let lost = self.incident.at;
        let ends = |event: &&Event| {
            event.kind == Kind::Stopped && (0..=self.timing.deadline + SECOND).contains(&(event.at - lost))
        };
        let stopped = self.history.of(self.incident.holder).find(ends).map(|event| event.at);
        let releases = self.timing.client == Some(Preset::KubeScheduler);
        let with = |value: bool, stops: Millis, why: &str| {
            let key = Key::raw("renew.release_on_give_up", value.to_string()).assumed(why);
            Plan {
                worker: (value != releases).then_some(key).into_iter().collect(),
                stops: Some(stops),
                ..plan.clone()
            }
        };
        let failed = self.incident.release.map(|release| release.at);
        let why = match failed {
            Some(_) => FAILED_RELEASE,
            None => "No line shows that the holder released the lease after it gave up.",
        };
        let without = with(false, lost, why);
        let stops = stopped.or(failed).unwrap_or(lost);
        let has_tried = releases || failed.is_some() || stops - lost > SECOND;
        // The model's lock service accepts a release that reaches it, so a rejected one is left out.
        let was_rejected = self.incident.release.is_some_and(|release| !release.is_outage());
        if !has_tried || was_rejected {
            return vec![without];
        }
        let why = "The lines after the loss fit a release of the lease, as with ReleaseOnCancel.";
        vec![with(true, stops, why), without]
    }

    fn survived(&self) -> Vec<Plan> {
        let (incident, timing) = (self.incident, self.timing);
        let first = incident.outage().next().unwrap_or(incident.event);
        let renewed = incident.renewed.filter(|at| first.at - at < timing.period + timing.deadline + SECOND);
        let renewed = incident.unanswered(timing.period).map(|silence| silence.answered).or(renewed);
        let renewed = renewed.unwrap_or(timing.sent(first) - timing.period);
        // Unless client-go logs its renewals, there can be one between two failed requests.
        let limit = match self.history.family {
            Family::ClientGo if incident.first_cycle.is_none() => {
                renewed + timing.period + timing.deadline - SECOND
            }
            _ => Millis::MAX,
        };
        let last = incident.outage().rfind(|failure| failure.at < limit).unwrap_or(first);
        self.outage(renewed, last.at)
    }

    fn partition(
        &self,
        renewed: Millis,
        [from, mode]: [Key; 2],
        (begins, why_start): (Bounded, &str),
        ends: Bounded,
    ) -> Plan {
        let length = ends.since(begins);
        let why = match ends.to {
            Some(_) => "The outage ended between the last failed request and the next answer.",
            None => "No line shows when the outage ended.",
        };
        let why_start = match begins.from {
            Some(_) => why_start,
            None => "No line shows when the outage began.",
        };
        let fault = vec![
            Key::text("kind", "partition").assumed(match self.incident.logged() {
                Some(_) => "A partition stands for the failure that the lines show, because it also stops the renewals.",
                None => "The import found no cause for which the renewals failed. The holder can also have been paused.",
            }),
            from,
            Key::text("to", "lock"),
            mode,
            begins.key("at", clock, why_start),
            length.key("for", duration, why),
        ];
        let plan = self.plan("outage", renewed, begins.value, fault);
        let ends = begins.value + length.value;
        Plan { until: plan.until.max(ends), ends: Some(ends), ..plan }
    }

    fn pause(&self, renewed: Millis, begins: Bounded, ends: Bounded) -> Plan {
        let why = if self.incident.has_stalled() {
            "One pause stands for the silence and the stall, although the client wrote a line between them. The silence can also come from the network or the server."
        } else {
            "The holder was silent for too long, as in a pause. No line reports one."
        };
        let fault = vec![
            Key::text("kind", "pause").assumed(why),
            Key::text("on", self.name()),
            begins.key("at", clock, "No line shows when the pause began."),
            ends.since(begins).key("for", duration, "The pause ended when the holder went on."),
        ];
        Plan { ends: Some(ends.value), ..self.plan("pause", renewed, begins.value, fault) }
    }

    /// Returns the time of the holder's last acquisition or renewal.
    fn held(&self) -> Option<Millis> {
        self.incident.acquired.max(self.incident.renewed)
    }

    /// Returns the last renewal and the start of the holder's silence, if the lock was taken over at an instant. Neither
    /// is before `held`.
    fn silence_before(&self, taken: Millis, held: Option<Millis>) -> (Millis, Bounded) {
        let Timing { ttl, period, .. } = *self.timing;
        // A candidate of client-go needs up to 2.2 periods to see the last renewal, and again to see the expiry.
        let (usual, most) = match self.history.family {
            Family::ClientGo => (period * 3 / 2, period * 22 / 5),
            _ => (SECOND / 2, period),
        };
        let held = held.filter(|at| *at < taken);
        if let Some(renewed) =
            self.incident.renewed.filter(|at| (ttl - SECOND..=ttl + most).contains(&(taken - at)))
        {
            return (renewed, Bounded::middle(renewed, renewed + period));
        }
        let renewed = (taken - ttl - usual).max(held.unwrap_or(Millis::MIN));
        let from = (taken - ttl - most).max(held.unwrap_or(Millis::MIN));
        let known = self.incident.next.is_some_and(|next| next.at == taken && !next.is_inferred);
        let from = if known { Some(from) } else { held };
        (renewed, Bounded { value: renewed + period / 2, from, to: Some(taken - ttl + period) })
    }

    /// Returns the renewal before an instant, in the phase of the last one that a line shows.
    fn renewal_before(&self, at: Millis) -> Millis {
        let (known, period) = (self.incident.renewed.or(self.incident.acquired), self.timing.period);
        known.map_or(at - period / 2, |known| at - 1 - (at - 1 - known).rem_euclid(period))
    }

    fn shutdown(&self) -> Vec<Plan> {
        let at = self.incident.at;
        let why = self.incident.logged().map(|_| "An orderly stop stands for the demotion.".to_owned());
        self.terminations(at, Key { why, ..Key::text("kind", "terminate") }, Key::text("at", clock(at)))
    }

    fn terminations(&self, at: Millis, kind: Key, start: Key) -> Vec<Plan> {
        let plan =
            self.plan("stop", self.renewal_before(at), at, vec![kind, Key::text("on", self.name()), start]);
        let releases = matches!(self.timing.client, Some(Preset::KubeScheduler | Preset::Patroni));
        let (has_released, why) = match (self.incident.release, self.incident.next) {
            (Some(_), _) => (false, FAILED_RELEASE),
            (None, Some(next)) => {
                (next.at - at < self.timing.ttl - self.timing.period, "This fits the time of the takeover.")
            }
            (None, None) if self.has_failed_in_stop(at) => {
                (false, "Requests failed during the stop, so the release is taken to have failed, too.")
            }
            (None, None) => return vec![plan],
        };
        let key = Key::raw("release_on_terminate", has_released.to_string()).assumed(why);
        vec![Plan { worker: (releases != has_released).then_some(key).into_iter().collect(), ..plan }]
    }

    /// Returns whether the holder's last request in a stop that began at a time has failed.
    fn has_failed_in_stop(&self, at: Millis) -> bool {
        let mut lines =
            self.history.of(self.incident.holder).filter(|event| (at..at + MINUTE).contains(&event.at));
        lines.rfind(|event| event.is_outage() || event.kind.is_answer()).is_some_and(Event::is_outage)
    }

    fn replacement(&self) -> Vec<Plan> {
        let (incident, timing) = (self.incident, self.timing);
        let taken = incident.at;
        let own = || self.history.of(incident.holder).filter(|event| event.at < taken);
        let restart = own().rfind(|event| event.kind == Kind::Waiting && Some(event.at) > incident.acquired);
        let gone_by = restart.map_or(taken, |restart| restart.at);
        let alive = own().rfind(|event| event.at < gone_by).map_or(gone_by - 1, |event| event.at);
        let held = self.held().unwrap_or(Millis::MIN);
        let waited = self.history.of(incident.event.party).rfind(|event| {
            event.kind == Kind::Waiting && event.at <= taken && incident.event.kind == Kind::Acquired
        });
        if incident.event.entry.nuance == Nuance::Requested {
            let at = Bounded { value: (gone_by - STEP).max(alive), ..Bounded::middle(alive, gone_by) };
            let why = "In a switchover, the holder releases the lock. Before a manual failover, it can also have crashed.";
            let start = at.key("at", clock, "No line shows when the holder stopped.");
            return self.terminations(at.value, Key::text("kind", "terminate").assumed(why), start);
        }
        if held > taken - timing.ttl + SECOND
            || waited.is_some_and(|start| taken - start.at < timing.ttl - SECOND)
        {
            let at = Bounded {
                value: (gone_by - SECOND).max(alive.midpoint(gone_by)),
                ..Bounded::middle(alive, gone_by)
            };
            let why = "The lock changed hands sooner than the lease allows. So the holder released it, or the lease is shorter.";
            let start = at.key("at", clock, "No line shows when the holder stopped.");
            return self.terminations(at.value, Key::text("kind", "terminate").assumed(why), start);
        }
        let (renewed, begins) = self.silence_before(taken.min(gone_by + timing.ttl), self.held());
        if incident.outage().next().is_some() {
            return self.outage(renewed, taken - SECOND);
        }
        // An outage delays the takeover, and only a log of the candidate's wait rules that out.
        let from = if waited.is_some() { begins.from } else { self.held() };
        let why = "No line shows why the holder's term ended. A pause, a partition or an orderly stop is also possible.";
        let fault = vec![
            Key::text("kind", "crash").assumed(why),
            Key::text("on", self.name()),
            Bounded { from, to: Some(gone_by), ..begins }.key(
                "at",
                clock,
                "A crash comes one lease before the takeover. An orderly stop can be later.",
            ),
        ];
        vec![self.plan("crash", renewed, begins.value, fault)]
    }
}
