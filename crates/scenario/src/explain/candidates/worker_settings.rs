//! Settings of workers as candidates for causes: the risky ones, and durations that differ from the usual ones.

use document::model::{Anchor, Client, Lock, Renew, Worker, longest_hold};
use document::risks::Sign;
use document::text::rounded_length;
use kernel::{SimTime, Span};

use super::{Candidate, Explainer, Removal, text_if};
use crate::explain::outcome::Outcome;
use crate::judge::facts::{Ending, IncidentKind, Loss};
use crate::judge::verdict::LostBy;
use crate::words::phrases::instant;
use crate::words::sentence::Phrase;

/// Setting of a worker.
struct Setting {
    key: &'static str,
    /// Words after the name of the worker.
    text: String,
    at: SimTime,
    /// True if the trace suggests the setting as a cause, given that the worker took part.
    is_suspect: bool,
    reset: fn(&mut Worker),
}

fn renew(worker: &mut Worker) -> &mut Renew {
    worker.renew.get_or_insert_default()
}

/// Says that a worker does not renew, with the library's name for the lease, and the work that outlasts it.
fn unrenewed(client: &Client<'_>) -> String {
    let is_queue = matches!(*client.lock, Lock::MessageQueue(_));
    let verb = if is_queue { "extend the message's timeout" } else { "renew its lease" };
    let text = format!("does not {verb} of {}", rounded_length(client.ttl));
    let job = client.worker.program.as_deref().map_or(Span::ZERO, longest_hold);
    if job <= client.ttl {
        return text;
    }
    let mut settings = client.settings().into_iter().map(|value| value.setting);
    let (job, ttl) = (rounded_length(job), rounded_length(client.ttl));
    match settings.find(|setting| setting.key == "lock.ttl") {
        Some(setting) if client.worker.client.is_some() => {
            format!("works for {job}, longer than its {} of {ttl}", setting.name)
        }
        Some(_) | None => format!("works for {job} but {text}"),
    }
}

impl Explainer<'_> {
    /// Adds the settings of workers. One of the subject stands for the same key of all workers, because
    /// they usually run the same code.
    pub(super) fn worker_settings(&self, all: &mut Vec<Candidate>) {
        let name = self.subject.worker.map(|worker| self.name(worker));
        let subject = self.scenario.worker.iter().find(|worker| Some(&*worker.name) == name);
        let writer = self.subject.write.map(|write| self.name(write.worker));
        let own = subject.map_or_else(Vec::new, |worker| self.settings_of(worker));
        for setting in &own {
            let text = Phrase::by(name.unwrap_or_default(), setting.text.clone());
            all.push(Candidate::setting(
                setting.at,
                text,
                setting.is_suspect,
                Removal::Worker(None, setting.reset),
            ));
        }
        for (index, worker) in
            self.scenario.worker.iter().enumerate().filter(|(_, worker)| Some(&*worker.name) != name)
        {
            let is_new = |setting: &Setting| own.iter().all(|known| known.key != setting.key);
            for setting in self.settings_of(worker).into_iter().filter(is_new) {
                all.push(Candidate::setting(
                    setting.at,
                    Phrase::by(&worker.name, setting.text),
                    setting.is_suspect && Some(&*worker.name) == writer,
                    Removal::Worker(Some(index), setting.reset),
                ));
            }
        }
    }

    fn settings_of(&self, worker: &Worker) -> Vec<Setting> {
        let mut all = Vec::new();
        let granted = self.subject.lease.map_or(SimTime::ZERO, |lease| lease.granted);
        let has_lock = !matches!(self.scenario.lock, Lock::None(_));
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
                Setting { key: risk.key, text, at, is_suspect: self.shows(sign, None), reset: risk.reset }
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
        let &Client { renew: ref set, ref lock, worker, ttl, expires_after, .. } = client;
        let usual = lock.client_defaults();
        let mut add = |key, text: Option<String>, is_suspect, reset: fn(&mut Worker)| {
            all.extend(text.map(|text| Setting { key, text, at, is_suspect, reset }));
        };
        let is_lost = self.shows(Sign::LostWhileRunning, None);
        let ran_out = is_lost && self.subject.lease.is_none_or(|lease| lease.taken_early().is_none());
        let has_no_fault = self.facts.blocks.is_empty() && self.facts.wrong_clocks.is_empty();
        let no_renewal = || match self.subject.lost() {
            _ if ttl == Span::ZERO => "does not check its connection".to_owned(),
            // The sentence about the loss says that the holder does not renew.
            Some((_, LostBy::Holder(Loss::StopTime))) if self.outcome == Outcome::Lost => {
                format!("needs the lock for longer than its lease of {} allows", rounded_length(ttl))
            }
            _ => unrenewed(client),
        };
        add(
            "renew.automatic",
            (!client.renews && !lock.never_expires() && !self.was_lease_in_time()).then(no_renewal),
            ran_out,
            |worker| renew(worker).automatic = None,
        );
        let has_reached = |most: Span| self.subject.lost().is_some_and(|(lost, _)| at + most <= lost);
        add(
            "renew.max_duration",
            set.max_duration.map(|most| format!("stops renewing after {}", rounded_length(most.0))),
            is_lost && set.max_duration.is_some_and(|most| has_reached(most.0)),
            |worker| renew(worker).max_duration = None,
        );
        let rare = set.every.filter(|every| every.0 > usual.renew_every.max(expires_after.scaled(1, 2)));
        let verb = if ttl == Span::ZERO { "checks its connection" } else { "renews" };
        add(
            "renew.every",
            rare.map(|every| format!("{verb} only every {}", rounded_length(every.0))),
            is_lost && has_no_fault && set.max_duration.is_none(),
            |worker| renew(worker).every = None,
        );
        let late = set.retry.filter(|retry| retry.0 > usual.retry.max(usual.renew_every));
        add(
            "renew.retry",
            late.map(|retry| format!("retries a renewal only after {}", rounded_length(retry.0))),
            is_lost,
            |worker| renew(worker).retry = None,
        );
        let short = set.timeout.filter(|timeout| timeout.0 < usual.timeout);
        add(
            "renew.timeout",
            short.map(|timeout| format!("waits only {} for the lock service", rounded_length(timeout.0))),
            false,
            |worker| renew(worker).timeout = None,
        );
        let early = worker.margin.filter(|margin| margin.0 > usual.margin && self.outcome == Outcome::Lost);
        add(
            "margin",
            early.map(|margin| format!("stops {} before its lease expires", rounded_length(margin.0))),
            false,
            |worker| worker.margin = None,
        );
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
        let mut add = |key, text: Option<String>, at, is_suspect, reset: fn(&mut Worker)| {
            all.extend(text.map(|text| Setting { key, text, at, is_suspect, reset }));
        };
        let is_shortened = client.anchor == Anchor::FirstAttempt && !self.is_late_work();
        let first = text_if(is_shortened, "counts its lease from its first attempt to acquire the lock");
        let belief = self.subject.hold.map(|hold| hold.belief);
        let is_used_up =
            belief.is_some_and(|belief| belief.stops.first().is_some_and(|stop| stop.at <= belief.from));
        let granted = belief.map_or(at, |belief| belief.from);
        add("renew.anchor", first, granted, is_used_up, |worker| renew(worker).anchor = Some(Anchor::Sent));
        let check = client.renew.check_every.filter(|every| every.0 > Span::ZERO);
        add(
            "renew.check_every",
            check.map(|every| format!("checks its lease only every {}", rounded_length(every.0))),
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
            let text = format!("began its shutdown steps at {}", instant(start.at));
            add("shutdown", Some(text), start.at, start.at <= at, |worker| worker.shutdown = None);
        }
    }

    /// Adds an identity or an address that the worker shares with another one.
    fn shared_names(&self, worker: &Worker, all: &mut Vec<Setting>) {
        let mut add = |key, of: fn(&Worker) -> &str, is_suspect, reset: fn(&mut Worker)| {
            let other = self
                .scenario
                .worker
                .iter()
                .find(|other| other.name != worker.name && of(other) == of(worker));
            let text = other.map(|other| format!("has the same {key} as {}", other.name));
            all.extend(text.map(|text| Setting { key, text, at: SimTime::ZERO, is_suspect, reset }));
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
