//! Settings of workers as candidates for causes: the risky ones, and durations that differ from the usual ones.

use document::model::{Anchor, Client, Renew, Worker};
use document::risks::Sign;
use judge::facts::{Ending, IncidentKind};
use judge::verdict::LostBy;
use kernel::{SimTime, Span};

use super::{Candidate, Cause, Explainer, Removal, WorkerSetting};
use crate::outcome::Outcome;

/// Setting of a worker.
struct Setting {
    key: &'static str,
    what: WorkerSetting,
    at: SimTime,
    /// True if the trace suggests the setting as a cause, given that the worker took part.
    is_suspect: bool,
    reset: fn(&mut Worker),
}

fn renew(worker: &mut Worker) -> &mut Renew {
    worker.renew.get_or_insert_default()
}

impl Explainer<'_> {
    /// Adds the settings of workers. One of the subject stands for the same key of all workers, because
    /// they usually run the same code.
    pub(super) fn worker_settings(&self, all: &mut Vec<Candidate>) {
        let name = self.subject.worker.map(|worker| self.name(worker));
        let workers = &self.scenario.worker;
        let subject = workers.iter().position(|worker| Some(&*worker.name) == name);
        let writer = self.subject.write.map(|write| self.name(write.worker));
        let mut own_keys = Vec::new();
        if let Some(index) = subject {
            for Setting { key, what, at, is_suspect, reset } in self.settings_of(&workers[index]) {
                own_keys.push(key);
                all.push(Candidate::setting(
                    at,
                    Cause::Worker(index, what),
                    is_suspect,
                    Removal::Worker(None, reset),
                ));
            }
        }
        for (index, worker) in workers.iter().enumerate().filter(|(index, _)| Some(*index) != subject) {
            for setting in
                self.settings_of(worker).into_iter().filter(|setting| !own_keys.contains(&setting.key))
            {
                all.push(Candidate::setting(
                    setting.at,
                    Cause::Worker(index, setting.what),
                    setting.is_suspect && Some(&*worker.name) == writer,
                    Removal::Worker(Some(index), setting.reset),
                ));
            }
        }
    }

    fn settings_of(&self, worker: &Worker) -> Vec<Setting> {
        let mut all = Vec::new();
        let granted = self.subject.lease.map_or(SimTime::ZERO, |lease| lease.granted);
        let has_lock = !self.scenario.lock.is_none();
        if has_lock {
            self.durations(&Client::of(self.scenario, worker), granted, &mut all);
        }
        for risk in self.scenario.worker_risks(worker) {
            all.extend(risk.cause.map(|(sign, text)| {
                let is_of_renewals = matches!(
                    sign,
                    Sign::LostWhileRunning | Sign::LostWithWrongClock | Sign::GaveUpConnection
                );
                let at = if is_of_renewals { granted } else { self.subject.at };
                Setting {
                    key: risk.key,
                    what: WorkerSetting::Risk(text),
                    at,
                    is_suspect: self.shows(sign, None),
                    reset: risk.reset,
                }
            }));
        }
        if has_lock {
            self.stops(worker, &mut all);
        }
        self.shared_names(worker, &mut all);
        all
    }

    /// Adds the durations because of which a holder loses its lock. They take effect `at` its grant.
    fn durations(&self, client: &Client<'_>, at: SimTime, all: &mut Vec<Setting>) {
        let &Client { renew: ref set, ref lock, worker, expires_after, .. } = client;
        let usual = lock.client_defaults();
        let mut add = |key, what: Option<WorkerSetting>, is_suspect, reset: fn(&mut Worker)| {
            all.extend(what.map(|what| Setting { key, what, at, is_suspect, reset }));
        };
        let is_lost = self.shows(Sign::LostWhileRunning, None);
        let ran_out = is_lost && self.subject.lease.is_none_or(|lease| lease.taken_early().is_none());
        let has_no_fault = self.facts.blocks.is_empty() && self.facts.wrong_clocks.is_empty();
        add(
            "renew.automatic",
            (!client.renews && !lock.never_expires() && !self.was_lease_in_time())
                .then_some(WorkerSetting::NoRenewal),
            ran_out,
            |worker| renew(worker).automatic = Some(true),
        );
        let has_reached = |most: Span| self.subject.lost().is_some_and(|(lost, _)| at + most <= lost);
        add(
            "renew.max_duration",
            set.max_duration.map(|most| WorkerSetting::RenewalLimit(most.0)),
            is_lost && set.max_duration.is_some_and(|most| has_reached(most.0)),
            |worker| renew(worker).max_duration = None,
        );
        // No rate of renewals bridges a whole lease. Another one would change the outcome only by its timing.
        let could_renew = client.ttl == Span::ZERO || !self.was_out_of_reach(expires_after);
        let rare = set
            .every
            .filter(|every| could_renew && every.0 > usual.renew_every.max(expires_after.scaled(1, 2)));
        add(
            "renew.every",
            rare.map(|every| WorkerSetting::RenewalInterval(every.0)),
            is_lost && has_no_fault && set.max_duration.is_none(),
            |worker| renew(worker).every = None,
        );
        let late = set.retry.filter(|retry| could_renew && retry.0 > usual.retry.max(usual.renew_every));
        add("renew.retry", late.map(|retry| WorkerSetting::Retry(retry.0)), is_lost, |worker| {
            renew(worker).retry = None
        });
        let short = set.timeout.filter(|timeout| timeout.0 < usual.timeout);
        add("renew.timeout", short.map(|timeout| WorkerSetting::Timeout(timeout.0)), false, |worker| {
            renew(worker).timeout = None
        });
        let early = worker.margin.filter(|margin| margin.0 > usual.margin && self.outcome == Outcome::Lost);
        add("margin", early.map(|margin| WorkerSetting::Margin(margin.0)), false, |worker| {
            worker.margin = None
        });
    }

    /// Returns true if the subject's lease had not run out at the outcome, by anybody's clock. A renewal could then only
    /// have revealed another failure.
    fn was_lease_in_time(&self) -> bool {
        let deadline = self.subject.lease.and_then(|lease| lease.deadlines.last());
        let has_expired = matches!(
            self.subject.ended(),
            Some((_, Ending::Expired | Ending::Replaced | Ending::Disconnected))
        );
        let has_given_up = matches!(self.subject.lost(), Some((_, LostBy::Holder(_))));
        deadline.is_some_and(|last| self.subject.at < last.until) && !has_expired && !has_given_up
    }

    /// Adds the settings that move the stop of a holder, and that are no risk by themselves.
    fn stops(&self, worker: &Worker, all: &mut Vec<Setting>) {
        let (at, client) = (self.subject.at, Client::of(self.scenario, worker));
        let mut add = |key, what: Option<WorkerSetting>, at, is_suspect, reset: fn(&mut Worker)| {
            all.extend(what.map(|what| Setting { key, what, at, is_suspect, reset }));
        };
        let is_shortened = client.anchor == Anchor::FirstAttempt && !self.is_late_work();
        let first = is_shortened.then_some(WorkerSetting::FirstAttempt);
        let belief = self.subject.hold.map(|hold| hold.belief);
        let is_used_up =
            belief.is_some_and(|belief| belief.stops.first().is_some_and(|stop| stop.at <= belief.from));
        let granted = belief.map_or(at, |belief| belief.from);
        add("renew.anchor", first, granted, is_used_up, |worker| renew(worker).anchor = Some(Anchor::Sent));
        let check = client.renew.check_every.filter(|every| every.0 > Span::ZERO);
        add(
            "renew.check_every",
            check.map(|every| WorkerSetting::CheckInterval(every.0)),
            at,
            self.shows(Sign::Unaware, None),
            |worker| renew(worker).check_every = None,
        );
        let process = worker.shutdown.as_ref().and_then(|_| self.topology.process(&worker.name));
        let shutdown = process.and_then(|process| {
            self.facts.incidents.iter().find(|start| {
                start.process == process && matches!(start.what, IncidentKind::ShutsDown { .. })
            })
        });
        if let Some(start) = shutdown {
            add("shutdown", Some(WorkerSetting::Shutdown), start.at, start.at <= at, |worker| {
                worker.shutdown = None
            });
        }
    }

    /// Adds an identity or an address that the worker shares with another one.
    fn shared_names(&self, worker: &Worker, all: &mut Vec<Setting>) {
        let mut add = |key, of: fn(&Worker) -> &str, is_suspect, reset: fn(&mut Worker)| {
            let other = self
                .scenario
                .worker
                .iter()
                .position(|other| other.name != worker.name && of(other) == of(worker));
            let what = other.map(|other| WorkerSetting::Shared { key, other });
            all.extend(what.map(|what| Setting { key, what, at: SimTime::ZERO, is_suspect, reset }));
        };
        let is_accepted = self.subject.write.is_some_and(|write| write.stale && write.accepted);
        add(
            "identity",
            |worker| worker.identity.as_ref().unwrap_or(&worker.name),
            true,
            |worker| worker.identity = None,
        );
        add(
            "address",
            |worker| worker.address.as_ref().unwrap_or(&worker.name),
            is_accepted,
            |worker| worker.address = None,
        );
    }
}
