//! Faults that explain the lines of ZooKeeper's client.

use document::product::Preset;

use super::{AFTER_ANSWER, BY_SETTINGS, Bounded, Planner, STEP};
use crate::model::compare::TICK;
use crate::model::draft::{Key, Plan};
use crate::model::incident::{Ending, RECONNECT, endangers};
use crate::time::{Millis, SECOND, clock, duration};
use crate::{Cause, Kind};

impl Planner<'_> {
    /// Returns faults of a session of ZooKeeper.
    pub(super) fn session(&self) -> Vec<Plan> {
        let (incident, timing) = (self.incident, self.timing);
        let cause = incident.failures.first().and_then(|first| first.entry.cause());
        let is_closed = matches!(cause, Some(Cause::Closed | Cause::Refused));
        let usual_silence = if is_closed { timing.period - STEP / 2 } else { timing.timeout };
        let mut plans = self.session_faults(is_closed, usual_silence);
        // A session lasts longest without a connection if that was closed just after an answer.
        if incident.disconnected().is_some() && incident.silence().is_none() && cause != Some(Cause::Timeout)
        {
            plans.extend(self.session_faults(true, STEP));
        }
        plans
    }

    /// `usual_silence` is the time from the last answer to the first line, unless that line states it.
    fn session_faults(&self, is_closed: bool, usual_silence: Millis) -> Vec<Plan> {
        let (incident, timing) = (self.incident, self.timing);
        let is_lost = incident.ending == Ending::Lost;
        let end = incident.at;
        let first = incident.failures.first().copied();
        let silence = first.and_then(|first| first.entry.duration);
        let noticed = first.map_or(end - timing.ttl, |first| first.at);
        let answered =
            self.history.of(incident.holder).find(|event| event.kind == Kind::Connected && event.at >= end);
        let answered = answered.map(|event| event.at);
        let cause = first.and_then(|first| first.entry.cause());
        let heard = incident.last_heard().unwrap_or(noticed - usual_silence);
        // A server ends a session only after a whole timeout, even if the client has not noticed the silence.
        let is_unnoticed =
            incident.was_told() && silence.is_none() && end - noticed < RECONNECT.min(timing.ttl);
        let heard = if is_unnoticed { noticed - timing.ttl - TICK } else { heard };
        let mut plans = Vec::new();
        let is_late = incident.has_noticed_late(timing.timeout);
        // A monitor's pause has only the stall, without the silence before it.
        let reported = if incident.has_stalled() { None } else { incident.pause };
        let reported = reported.and_then(|pause| Some((pause.at, pause.entry.duration?)));
        let reported = reported.filter(|(at, length)| *at > heard && endangers(*length, timing.ttl));
        if let Some((until, length)) = reported {
            let begins = until - length;
            let fault = vec![
                Key::text("kind", "pause"),
                Key::text("on", self.name()),
                Key::text("at", clock(begins)),
                Key::text("for", duration(length)),
            ];
            let renewed = heard.max(begins - timing.period + STEP).min(begins - STEP);
            plans.push(Plan { ends: Some(until), ..self.plan("pause", renewed, begins, fault) });
        } else if is_unnoticed || is_late || incident.has_stalled() {
            let begins = Bounded { value: heard + STEP, ..Bounded::middle(heard, heard + timing.timeout) };
            let resumes = Bounded::middle(noticed, noticed);
            let pause = self.pause(heard, begins, resumes);
            if is_lost && end - noticed < RECONNECT {
                plans.push(self.pause(heard, begins, Bounded { value: end, ..resumes }));
                // The model's client connects again at once, and so learns of the loss sooner.
                plans.push(Plan { stops: Some(noticed), ..pause });
            } else {
                plans.push(pause);
            }
        }
        let begins = if is_closed && !is_unnoticed {
            // A refused connection is a new one, so the old one has ended earlier.
            let from = (cause != Some(Cause::Refused)).then_some(noticed);
            let why = "The outage began when the connection ended, which the client notices at once.";
            (Bounded { value: noticed, from, to: Some(noticed) }, why)
        } else {
            (
                Bounded::middle(heard, heard + timing.period),
                if silence.is_some() { AFTER_ANSWER } else { BY_SETTINGS },
            )
        };
        let from = Key::text("from", self.name())
            .assumed("The lines do not show whether the servers or the network failed.");
        let mode = Key::text("mode", if is_closed { "refused" } else { "silent" });
        let mode = if matches!(cause, Some(Cause::Closed | Cause::Refused)) || silence.is_some() {
            mode
        } else {
            mode.assumed("No line tells why the connection was lost.")
        };
        let failed = incident.failures.last().map_or(noticed, |last| last.at);
        let failing = self.failures_of(incident.holder, heard, end).0.last().map(|last| last.at);
        let failed = failing
            .filter(|at| answered.is_none_or(|answered| *at <= answered))
            .map_or(failed, |at| at.max(failed));
        // Curator gives the timeout only if it has had no connection for that long.
        let failed = if is_lost && incident.event.entry.duration.is_some() { end } else { failed };
        // A server tells a client that connects again that its session has expired.
        let ends = match is_lost {
            true => vec![failed.max(end) + STEP, end - STEP, end - SECOND / 2, end - SECOND],
            false => vec![answered.map_or(failed + STEP, |answered| answered - STEP), failed + STEP],
        };
        // A partition does not delay the client's own timer.
        if reported.is_none() && !is_late {
            for value in ends {
                let ends = Bounded { value, from: Some(failed), to: answered };
                plans.push(self.partition(heard, [from.clone(), mode.clone()], begins, ends));
            }
        }
        let with = |plan: &Plan, keys: &[Key]| Plan { worker: keys.to_vec(), ..plan.clone() };
        if timing.client == Some(Preset::CuratorLatch) && first.is_some() {
            // A latch gives up as soon as the connection is lost.
            let at_once = [Key::text("renew.give_up", "first-error")
                .assumed("A latch gives up when its connection is closed.")];
            let stops = if plans[0].fault_id == "pause" {
                noticed.max(end.min(noticed + 5 * SECOND))
            } else {
                noticed
            };
            plans.iter_mut().for_each(|plan| plan.stops = Some(stops));
            plans.push(with(&plans[0], &at_once));
        } else if is_lost {
            let never = [Key::text("renew.give_up", "never")
                .assumed("The client waited until a server reported the expiry.")];
            let why = "The client gave up this long after its last answer.";
            let after = [
                Key::text("renew.anchor", "sent").assumed(why),
                Key::text("renew.give_up.after", duration((end - heard).max(timing.period + STEP)))
                    .assumed(why),
            ];
            let patient: Vec<Plan> = plans.iter().map(|plan| with(plan, &never)).collect();
            let timed = plans.iter().find(|plan| plan.fault_id == "outage").map(|plan| with(plan, &after));
            plans.extend(patient.into_iter().chain(timed));
        }
        plans
    }
}
