//! Checks workers and sweepers.

use format::{Dur, LockKey};
use kernel::Span;

use super::Checker;
use crate::model::{
    Backoff, DisconnectAction, Feature, GiveUp, Names, Renew, TimeoutAction, Wait, WaitSupport, Worker,
    kinds_with, visit,
};
use format::base::limits::REQUEUES_MAX;
use format::base::text::rounded_length;
use format::base::{Location, hint, list};
use format::values::anchor::ProcessKind;

impl Checker<'_> {
    pub(super) fn sweepers(&mut self) {
        for (index, sweeper) in self.raw.sweeper.iter().enumerate() {
            let location = Location::root().key("sweeper").item(index, Some(&sweeper.name));
            self.interval(location.key("every"), Some(sweeper.every));
            if let Some(heartbeat) = &sweeper.heartbeat {
                let location = location.key("heartbeat");
                self.interval(location.key("every"), Some(heartbeat.every));
                let kind = self.raw.lock.kind().name;
                if !self.raw.lock.is_plain() {
                    let message = format!("a sweeper cannot delete locks of {kind}");
                    let hint = format!("this works with {}", list(&kinds_with(Feature::Plain), "and"));
                    self.report_with_hint(location, message, Some(hint));
                }
            }
            self.delay(location.key("recheck_after"), Some(sweeper.recheck_after));
            self.delay(location.key("grace"), Some(sweeper.grace));
            if let Some(most) = sweeper.max_requeues.filter(|most| !(1..=REQUEUES_MAX).contains(most)) {
                self.report(
                    location.key("max_requeues"),
                    format!("{most} is out of range: expected 1 to {REQUEUES_MAX}"),
                );
            }
            self.swept_stores(&location.key("store"), &sweeper.store);
            match sweeper.lock.as_deref() {
                Some(lock) => self.acquired_lock(location.key("lock"), lock),
                None if self.locks.is_empty() => {
                    self.report(
                        location,
                        "a sweeper checks the holder of a lock, but no worker acquires one",
                    );
                }
                None => {}
            }
        }
    }

    /// Checks the stores of a sweeper.
    fn swept_stores(&mut self, location: &Location, stores: &Names) {
        if stores.iter().next().is_none() {
            self.report(location.clone(), "expected at least one store");
        }
        for (index, name) in stores.iter().enumerate() {
            let location = stores.location(location, index);
            if self.is_journal(name) {
                self.report(
                    location.clone(),
                    "a sweeper cannot check a journal, which has no index of claims",
                );
            }
            if stores.iter().take(index).any(|earlier| earlier == name) {
                self.report(location.clone(), format!("`{name}` is listed twice"));
            }
            self.expect_process(location, name, ProcessKind::Store);
        }
    }

    /// Checks the workers.
    pub(super) fn workers(&mut self) {
        for (index, (raw, resolved)) in self.raw.worker.iter().zip(&self.resolved.worker).enumerate() {
            let location = Location::root().key("worker").item(index, Some(&raw.name));
            self.ttl = self.raw.lock_of(resolved).granted_ttl();
            self.client(&location, raw);
            self.margin(location.key("margin"), raw);
            self.starts(&location, raw, resolved);
            self.consumer(&location, raw, resolved);
            if let Some(own) = &raw.renew {
                self.renew(&location.key("renew"), own, resolved.renew.as_ref().unwrap_or(own));
            }
            self.wait(location.key("wait"), raw.wait);
            self.interval(location.key("store_timeout"), raw.store_timeout);
            self.delay(location.key("stop_delay"), raw.stop_delay);
            if raw.on_store_timeout.is_some() || raw.program.is_some() {
                self.read_first(location.key("on_store_timeout"), resolved);
            }
            if resolved.program.is_none() {
                let hint = Some("add a `program`, or inherit one with `extends`".to_owned());
                self.report_with_hint(location, "missing program", hint);
            }
        }
    }

    /// Rejects `on_store_timeout = "read_first"` for writers of a journal. A read of a journal can return
    /// an entry that no majority has accepted; only the next claim, which recovers the entry,
    /// decides.
    fn read_first(&mut self, location: Location, worker: &Worker) {
        if worker.on_store_timeout != Some(TimeoutAction::ReadFirst) {
            return;
        }
        let mut journal = None;
        visit(worker.program.as_deref().unwrap_or_default(), &mut |step| {
            journal = journal.or_else(|| step.written_store().filter(|name| self.is_journal(name)));
        });
        if let Some(name) = journal {
            let message = format!(
                "a read of the journal `{name}` does not show whether a majority has accepted an entry"
            );
            let hint = "remove this key: the worker then sends the same entry again".to_owned();
            self.report_with_hint(location, message, Some(hint));
        }
    }

    fn wait(&mut self, location: Location, wait: Option<Wait>) {
        match wait {
            Some(Wait::Poll(every)) => self.interval(location.key("poll"), Some(every)),
            Some(Wait::Queue) if self.raw.lock.kind().wait_support == WaitSupport::Watch => {
                let message = format!("{} has no queue", self.raw.lock.kind().name);
                self.report_with_hint(
                    location,
                    message,
                    Some("use `wait = \"watch\"`, its default".to_owned()),
                );
            }
            Some(Wait::Queue | Wait::Watch) => {
                let kind = self.raw.lock.kind();
                if let WaitSupport::Poll(every) = kind.wait_support {
                    let message = format!("{} has neither a queue nor watches", kind.name);
                    let hint = format!("use `wait = {{ poll = \"{every}\" }}`, its default");
                    self.report_with_hint(location, message, Some(hint));
                }
            }
            Some(Wait::Skip) | None => {}
        }
    }

    /// Rejects a lock for which some workers wait in a queue and others do not. Those in the queue
    /// have a key of their own, the others use the key of the lock, so that both groups could hold
    /// it at once.
    pub(super) fn check_waits(&mut self) {
        if !self.raw.lock.has(Feature::SeparateQueue) {
            return;
        }
        let workers = &self.resolved.worker;
        for lock in self.locks.clone() {
            let mut takers = workers.iter().enumerate().filter(|(_, worker)| worker.locks().contains(&lock));
            let Some((_, first)) = takers.next() else { continue };
            if let Some((index, other)) = takers
                .find(|(_, other)| self.resolved.waits_in_queue(other) != self.resolved.waits_in_queue(first))
            {
                let location = Location::root().key("worker").item(index, Some(&other.name)).key("wait");
                let (one, another) =
                    if self.resolved.waits_in_queue(first) { (first, other) } else { (other, first) };
                let (one, another) = (&one.name, &another.name);
                let message = format!(
                    "{one} waits for `{lock}` in a queue, which is the default, and {another} does not, so both could hold it at once"
                );
                let hint = "set the same `wait` for all workers of this lock".to_owned();
                self.report_with_hint(location, message, Some(hint));
            }
        }
    }

    /// Checks the keys that not every lock service supports.
    fn client(&mut self, location: &Location, worker: &Worker) {
        let lock = &self.raw.lock;
        let kind = lock.kind().name;
        if let Some(library) = worker.client.filter(|library| !library.services().contains(&kind)) {
            let message = format!("`{}` does not use {kind}", library.name());
            let hint = format!("use it with {}", list(library.services(), "or"));
            self.report_with_hint(location.key("client"), message, Some(hint));
        }
        if let Some(preset) = worker.client.filter(|preset| preset.server().is_some() && lock.has_regions()) {
            let hint = "for standbys, use it with `postgres-row`".to_owned();
            self.report_with_hint(
                location.key("client"),
                format!("`{}` has no regions", preset.name()),
                Some(hint),
            );
        }
        if let Some(ttl) = worker.ttl {
            if lock.has(Feature::ChosenTtl) && lock.ttl().0 > Span::ZERO {
                self.lease_range(location.key("ttl"), ttl);
            } else if lock.never_expires() {
                self.report(location.key("ttl"), "the lock has no lease: `lock.ttl` is \"never\"");
            } else {
                let message = format!("{kind} does not let a client choose the duration of its leases");
                self.report(location.key("ttl"), message);
            }
        }
        if worker.identity.is_some() && !lock.has(Feature::Identity) {
            let message = format!("{kind} does not store the name of a holder");
            self.report(location.key("identity"), message);
        }
        let unchecked = [Feature::Plain, Feature::NamedNodes, Feature::RereadsOnRelease];
        if worker.release_checks_owner == Some(false) && !unchecked.iter().any(|feature| lock.has(*feature)) {
            let kinds = unchecked.map(kinds_with).concat();
            let message = format!("{kind} has no release without a check of the owner");
            let hint = format!("this works with {}", list(&kinds, "and"));
            self.report_with_hint(location.key("release_checks_owner"), message, Some(hint));
        }
        let renew = worker.renew.clone().unwrap_or_default();
        for (key, is_set, feature) in [
            ("checks_owner", renew.checks_owner == Some(false), Feature::Plain),
            ("reuse_lease", renew.reuse_lease == Some(true), Feature::ReusedLeases),
            ("end_at_max_duration", renew.end_at_max_duration == Some(true), Feature::EndedLeases),
            ("on_disconnect", renew.on_disconnect == Some(DisconnectAction::GiveUp), Feature::Disconnects),
        ] {
            if is_set && !lock.has(feature) {
                let kinds = list(&kinds_with(feature), "or");
                let message = format!("only a client of {kinds} can do this, not one of {kind}");
                self.report(location.key("renew").key(key), message);
            }
        }
        for (key, count) in [("max_failures", renew.max_failures), ("attempts", renew.attempts)] {
            if count == Some(0) {
                self.report(location.key("renew").key(key), "0 is out of range: expected at least 1");
            }
        }
        for (key, is_set) in [
            ("backoff", renew.backoff.is_some()),
            ("attempts", renew.attempts.is_some()),
            ("retry_percent", renew.retry_percent.is_some()),
        ] {
            if is_set && lock.has(Feature::AsksAllAtOnce) {
                let message = format!("a client of {kind} cannot do this: it asks all servers at once");
                self.report(location.key("renew").key(key), message);
            }
        }
    }

    /// Checks a consumer of a queue.
    fn consumer(&mut self, location: &Location, raw: &Worker, resolved: &Worker) {
        if !self.raw.lock.is_queue() {
            return;
        }
        if raw.sidecar.is_some() {
            self.report(location.key("sidecar"), "a sidecar cannot acknowledge a message");
        }
        if raw.work_outlives_client == Some(true) {
            self.report(
                location.key("work_outlives_client"),
                "a separate client cannot acknowledge a message",
            );
        }
        if raw.locks().len() > 1 {
            let hint = "give each message workers and a store of its own".to_owned();
            self.report_with_hint(location.key("program"), "a consumer works on one message", Some(hint));
        }
        if let Some(library) = resolved.client.filter(|_| raw.client.is_some() || raw.ttl.is_some())
            && let Some(most) = library.ttl_max().filter(|most| self.ttl.0 > *most)
        {
            let at =
                if raw.ttl.is_some() { location.key("ttl") } else { Location::root().key("lock").key("ttl") };
            let (most, ttl) = (rounded_length(most), rounded_length(self.ttl.0));
            self.report(
                at,
                format!("the queue of `{}` allows a lease of at most {most}, not {ttl}", library.name()),
            );
        }
    }

    /// Describes the duration of a lease as granted, and the key that sets it.
    pub(super) fn lease_text(&self) -> String {
        let (lock, granted) = (&self.raw.lock, self.ttl);
        let of = if granted == lock.ttl() {
            String::new()
        } else {
            format!("adjusted by {} from ", lock.kind().name)
        };
        format!("a lease of {granted} ({of}`lock.ttl`)")
    }

    fn margin(&mut self, location: Location, worker: &Worker) {
        let ttl = self.ttl;
        if let Some(margin) = worker.margin.filter(|margin| *margin >= ttl && ttl.0 > Span::ZERO) {
            let message = format!("a margin of {margin} is too long for {}", self.lease_text());
            self.report_with_hint(
                location,
                message,
                Some("use a shorter margin or a longer lease".to_owned()),
            );
            return;
        }
        if let Some(before) = self.raw.lock.timer(LockKey::REPLY_BEFORE_EXPIRY).map(Dur)
            && let Some(margin) = worker.margin.filter(|margin| *margin >= before)
        {
            let message = format!(
                "a margin of {margin} puts the session in jeopardy before each extension, which arrives {before} before the lease expires (`lock.reply_before_expiry`)"
            );
            self.report_with_hint(
                location,
                message,
                Some("use a shorter margin or a longer `lock.reply_before_expiry`".to_owned()),
            );
        }
    }

    fn renew(&mut self, location: &Location, own: &Renew, resolved: &Renew) {
        self.interval(location.key("every"), own.every);
        self.interval(location.key("first"), own.first);
        self.interval(location.key("timeout"), own.timeout);
        if let Some(backoff) = own.backoff {
            self.backoff(location.key("backoff"), backoff);
        }
        self.interval(location.key("retry"), own.retry);
        self.growth(location.key("retry_percent"), own.retry_percent);
        self.interval(location.key("max_duration"), own.max_duration);
        self.delay(location.key("check_every"), own.check_every);
        let ttl = self.ttl;
        let gives_up_in_time = match resolved.give_up {
            None | Some(GiveUp::StopTime | GiveUp::Deadline) => true,
            Some(GiveUp::FirstError | GiveUp::After(_) | GiveUp::Never) => false,
        };
        for (key, span) in [("every", own.every), ("first", own.first)] {
            if let Some(span) = span.filter(|span| gives_up_in_time && *span >= ttl && ttl.0 > Span::ZERO) {
                let message = format!("an interval of {span} is too long for {}", self.lease_text());
                self.report(location.key(key), message);
            }
        }
    }

    fn growth(&mut self, location: Location, percent: Option<u32>) {
        if let Some(percent @ (..100 | 1_001..)) = percent {
            self.report(location, format!("{percent} is out of range: expected 100 to 1000"));
        }
    }

    fn backoff(&mut self, location: Location, backoff: Backoff) {
        self.interval(location.key("initial"), Some(backoff.initial));
        self.growth(location.key("percent"), Some(backoff.percent));
        if backoff.max < backoff.initial {
            self.report(location.key("max"), format!("{} is shorter than `initial`", backoff.max));
        }
    }

    /// Checks that a process exists and is of this kind.
    pub(super) fn expect_process(&mut self, location: Location, name: &str, process_kind: ProcessKind) {
        match self.processes.get(name) {
            Some(process) if process.process_kind == process_kind => {}
            Some(process) => {
                let (is, wanted) = (process.process_kind.words(), process_kind.words());
                let hint = hint(name, self.processes.names_of(process_kind));
                self.report_with_hint(location, format!("expected {wanted}, but `{name}` is {is}"), hint);
            }
            None => {
                let noun = process_kind.words().split_once(' ').map_or("process", |(_, noun)| noun);
                let names: Vec<&str> = self.processes.names_of(process_kind).collect();
                let message = match names.as_slice() {
                    [] => format!("unknown {noun} `{name}`: the document has none"),
                    _ => format!("unknown {noun} `{name}`"),
                };
                self.report_with_hint(location, message, hint(name, names));
            }
        }
    }

    /// Checks that some worker acquires the lock.
    pub(super) fn acquired_lock(&mut self, location: Location, lock: &str) {
        if !self.locks.contains(&lock) {
            let hint = hint(lock, self.locks.iter().copied());
            self.report_with_hint(location, format!("no worker acquires the lock `{lock}`"), hint);
        }
    }
}
