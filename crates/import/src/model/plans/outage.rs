//! Partitions that explain the failed requests of client-go and Patroni.

use super::{AFTER_ANSWER, BY_SETTINGS, Bounded, Planner, STEP};
use crate::formats::Family;
use crate::history::Event;
use crate::model::draft::{Key, Plan};
use crate::model::incident::{Ending, belong_together};
use crate::time::{Millis, SECOND};
use crate::{Cause, Kind};

impl Planner<'_> {
    /// Returns partitions that begin after a renewal and last at least until an instant.
    pub(super) fn outage(&self, renewed: Millis, at_least: Millis) -> Vec<Plan> {
        let (history, incident, timing) = (self.history, self.incident, self.timing);
        let is_kept = incident.ending == Ending::Kept;
        let series: Vec<(Vec<&Event>, Option<Millis>)> = (0..history.parties.len().min(32))
            .chain((incident.holder >= 32).then_some(incident.holder))
            .map(|party| self.failures_of(party, renewed, at_least))
            .filter(|(failures, _)| !failures.is_empty())
            .collect();
        let is_holder = |failures: &[&Event]| failures[0].party == incident.holder;
        let own =
            series.iter().find(|(failures, _)| is_holder(failures)).map_or(&[][..], |(failures, _)| failures);
        let last_own = own.last().filter(|_| !is_kept).map_or(at_least, |last| last.at.max(at_least));
        let telling = incident.aftermath.map_or(at_least, |failure| failure.at);
        let count = |cause| {
            own.iter().filter(|event| event.at <= telling && event.entry.cause() == Some(cause)).count()
        };
        let (timeouts, errors) = (count(Cause::Timeout), count(Cause::Error));
        let refusals = count(Cause::Refused) + count(Cause::Closed);
        let is_refused = refusals + errors > timeouts;
        let is_taken_meanwhile =
            incident.next.is_some_and(|next| next.party != incident.holder && next.at < last_own - SECOND);
        let others_failed = series.iter().any(|(failures, _)| !is_holder(failures));
        let has_restarted = history
            .of(incident.holder)
            .any(|event| event.kind == Kind::Waiting && (at_least..last_own).contains(&event.at));
        // Any candidate that could reach the lock service would have got the lock in the meantime.
        let is_retaken =
            incident.next.is_some_and(|next| next.party == incident.holder && next.at > renewed + timing.ttl);
        let hits_all = !is_taken_meanwhile
            && (others_failed || has_restarted || is_retaken || (is_refused && history.parties.len() == 1));
        let affected = || series.iter().filter(|(failures, _)| hits_all || is_holder(failures));

        let first = affected().map(|(failures, _)| failures[0].at).min().unwrap_or(Millis::MAX);
        let unanswered = incident.unanswered(timing.period).filter(|silence| silence.from > renewed);
        let latest =
            first.min(renewed + timing.period).min(unanswered.map_or(first, |silence| silence.from)) - 1;
        let earliest =
            incident.renewed.filter(|at| (renewed - 2 * SECOND..latest).contains(at)).unwrap_or(renewed);
        let mut begins = Bounded::middle(earliest, latest.max(earliest + STEP));
        // The log can begin within the outage. Without a loss, the settings do not limit the start either.
        let held = history.of(incident.holder).rfind(|event| event.at < first && event.kind.holds());
        let shown = incident.renewed.filter(|at| *at <= earliest);
        begins.from = shown.or(begins.from);
        let mut why_start = if shown.is_some() { AFTER_ANSWER } else { BY_SETTINGS };
        if incident.ending == Ending::Replaced {
            why_start = AFTER_ANSWER;
            let own_first = incident.outage().next().map(|failure| failure.at.min(first));
            (begins.from, begins.to) = (held.map(|held| held.at), own_first);
        } else if held.is_none() || (is_kept && own.is_empty()) {
            begins.from = None;
        }
        let last = affected().filter_map(|(failures, _)| failures.last()).map(|last| last.at).max();
        let failed = last.filter(|_| !is_kept).unwrap_or(at_least);
        let last = failed.max(at_least);
        let answered = affected().filter_map(|(_, answered)| *answered).filter(|at| *at >= failed).min();
        // A holder of client-go whose requests fail for longer than RenewDeadline has renewed in between.
        let has_renewed = is_kept && history.family == Family::ClientGo && incident.at > at_least;
        let ended_by = if has_renewed { Some(renewed + timing.period + timing.deadline) } else { answered };

        let from = match (hits_all, others_failed) {
            (true, true) => Key::text("from", "workers"),
            (true, false) => Key::text("from", "workers")
                .assumed("No line shows whether other parties reached the lock service."),
            (false, _) => Key::text("from", self.name())
                .assumed("No line shows that other parties were cut off for as long."),
        };
        let mode = match is_refused {
            true if errors > refusals => {
                Key::text("mode", "refused").assumed("Answers with an error are modelled as refusals.")
            }
            true if count(Cause::Refused) == 0 => {
                Key::text("mode", "refused").assumed("Lost connections are modelled as refusals.")
            }
            true => Key::text("mode", "refused"),
            false if timeouts == 0 => {
                Key::text("mode", "silent").assumed("No line shows a request that was refused.")
            }
            false => Key::text("mode", "silent")
                .assumed("The requests timed out. A slow lock service gives the same lines as a partition."),
        };
        let succeeded = incident.next.filter(|next| next.party != incident.holder).map(|next| next.at);
        let taken = succeeded.filter(|at| *at > last && answered.is_none_or(|answered| *at < answered));
        let ends = [
            Some(last + STEP),
            ended_by.map(|ended_by| last.midpoint(ended_by)),
            answered.filter(|_| !is_kept).map(|answered| last.max(answered - STEP)),
            if is_kept { Some(last - STEP) } else { (failed < last).then_some(failed + STEP) },
            taken.map(|at| at + STEP),
            // The successor takes over even if the lines leave less time than the lease needs. The check names them.
            succeeded.map(|_| last.max(renewed + timing.ttl + 2 * timing.period)),
        ];
        let partition = |value| {
            let ends = Bounded { value, from: Some(failed), to: answered };
            self.partition(renewed, [from.clone(), mode.clone()], (begins, why_start), ends)
        };
        ends.into_iter().flatten().map(partition).collect()
    }

    /// Returns a party's series of failed requests that begins in a time, and the answer that follows it.
    pub(super) fn failures_of(
        &self,
        party: usize,
        from: Millis,
        to: Millis,
    ) -> (Vec<&Event>, Option<Millis>) {
        let mut failures: Vec<&Event> = Vec::new();
        let slack = 3 * self.timing.period + self.timing.timeout;
        for event in self.history.of(party).filter(|event| event.at > from) {
            let belongs = failures.last().map_or(event.at <= to + slack, |last| belong_together(last, event));
            if event.kind.is_answer() && !failures.is_empty() {
                return (failures, Some(event.at));
            } else if event.is_outage() && belongs {
                failures.push(event);
            }
        }
        (failures, None)
    }
}
