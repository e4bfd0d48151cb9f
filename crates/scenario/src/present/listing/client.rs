//! Describes a worker's effective settings as behaviours.

use document::limits::DURATION_MAX;
use document::model::{
    Anchor, Client, DisconnectAction, FailureAction, Feature, GiveUp, LossAction, Store, StoreCheck,
    TimeoutAction, Wait, WaitSupport,
};
use document::product::{FixedBehavior, Question};
use document::text::stated_length;
use document::{Document, Dur, LockKey};
use explain::words::phrases::quantity;
use kernel::Span;
use locks::redis::RedisRelease;

use super::behaviour::{Behaviour, Choice, Source, is_of_lock};
use super::lines::{Line, store};

/// Index of the choice in which a switch is off.
const OFF: usize = 1;

/// Values of [`FailureAction`], in its order.
const REACTIONS: [&str; 4] = ["stop", "restart", "ignore", "shut-down"];

pub(super) fn behaviour(document: &Document, client: &Client<'_>, lines: &[Line]) -> Vec<Behaviour> {
    let describer = Describer { document, client, lines };
    let has_lock = !client.worker.locks().is_empty() && !client.lock.is_none();
    let mut all = Vec::new();
    if has_lock {
        all.extend(describer.renewal());
        all.extend(describer.renewal_limits());
        all.push(describer.noticing());
        all.extend(describer.after_loss());
        all.extend(describer.release());
        all.extend(
            describer
                .fixed(FixedBehavior::ComparesBeforeDelete, "checks the owner and deletes in two requests"),
        );
        all.extend(
            describer
                .fixed(FixedBehavior::DeletesFreeKey, "deletes the free key, which resets its LockIndex"),
        );
        all.extend(
            describer
                .fixed(FixedBehavior::OwnsByHostName, "counts as one owner with the workers on its host"),
        );
        all.extend(describer.least_hold());
        all.extend(describer.wait());
        all.extend(describer.token());
        all.extend(describer.deciding_clock());
        all.extend(describer.connection());
    }
    all.extend(describer.after_rejection());
    all.extend(describer.repeated_write());
    all.extend(describer.schedule());
    if has_lock {
        all.push(describer.termination());
    }
    all
}

fn choice(text: &'static str, keys: &[(&'static str, &str)]) -> Choice {
    Choice { text, keys: keys.iter().map(|(key, value)| (*key, (*value).to_owned())).collect() }
}

struct Describer<'a> {
    document: &'a Document,
    client: &'a Client<'a>,
    lines: &'a [Line],
}

impl Describer<'_> {
    /// `keys` are those with which a document decides the behaviour, the main one first.
    fn one_of(
        &self,
        keys: &[&'static str],
        is_of_library: bool,
        choices: Vec<Choice>,
        chosen: usize,
    ) -> Behaviour {
        let Client { worker, scenario, .. } = self.client;
        let is_stated = |key: &&str| {
            let path = if is_of_lock(key) {
                Some((*key).to_owned())
            } else {
                self.document.stated_at(&worker.name, key)
            };
            path.is_some_and(|path| {
                self.document.at(&path).is_some()
                    && scenario.assumed.iter().all(|assumed| assumed.key != path)
            })
        };
        let source = if keys.iter().any(is_stated) {
            Source::Document
        } else if is_of_library && self.client.preset().is_some() {
            Source::Preset
        } else {
            Source::Default
        };
        let (workers, key, detail) = (vec![worker.name.clone()], keys[0], String::new());
        Behaviour {
            workers,
            key,
            source,
            choices,
            chosen,
            is_switch: false,
            detail,
            duration: None,
            careless: None,
        }
    }

    fn switch(
        &self,
        keys: &[&'static str],
        is_of_library: bool,
        choices: [Choice; 2],
        is_on: bool,
    ) -> Behaviour {
        Behaviour { is_switch: true, ..self.one_of(keys, is_of_library, choices.into(), usize::from(!is_on)) }
    }

    /// Returns a switch whose main key is `true` or `false`.
    fn flag(
        &self,
        keys: &[&'static str],
        question: Question,
        [on, off]: [&'static str; 2],
        is_on: bool,
    ) -> Behaviour {
        let choices = [choice(on, &[(keys[0], "true")]), choice(off, &[(keys[0], "false")])];
        self.switch(keys, self.is_known(question), choices, is_on)
    }

    fn reaction(
        &self,
        key: &'static str,
        action: Option<FailureAction>,
        texts: [&'static str; 4],
    ) -> Behaviour {
        let choices =
            texts.iter().zip(REACTIONS).map(|(text, value)| choice(text, &[(key, value)])).collect();
        let chosen = action.unwrap_or(FailureAction::Stop) as usize;
        Behaviour {
            careless: Some(FailureAction::Ignore as usize),
            ..self.one_of(&[key], action.is_some(), choices, chosen)
        }
    }

    /// Returns a behaviour that the listing cannot change.
    fn fact(&self, key: &'static str, text: &'static str) -> Behaviour {
        self.one_of(&[key], true, vec![choice(text, &[])], 0)
    }

    /// Returns a behaviour that has no key, if the worker's library has it.
    fn fixed(&self, behavior: FixedBehavior, text: &'static str) -> Option<Behaviour> {
        self.client.has(behavior).then(|| Behaviour { source: Source::Preset, ..self.fact("client", text) })
    }

    fn is_known(&self, question: Question) -> bool {
        self.client.preset().is_some_and(|library| library.product().is_known(question))
    }

    fn has_lease(&self) -> bool {
        self.client.ttl > Span::ZERO
    }

    fn is_connection(&self) -> bool {
        self.client.lock.connection().is_some()
    }

    fn is_queue(&self) -> bool {
        self.client.lock.is_queue()
    }

    fn written_stores(&self) -> impl Iterator<Item = &Store> {
        self.lines.iter().filter_map(|line| store(self.client.scenario, line.written_store()?))
    }

    fn renewal(&self) -> Option<Behaviour> {
        let Client { renews, every, renew, worker, lock, .. } = self.client;
        let texts = if self.is_connection() {
            ["tests the lock's connection", "does not test the lock's connection"]
        } else if self.has_lease() {
            ["renews the lease", "does not renew the lease"]
        } else {
            return None;
        };
        let keys = ["renew.automatic", "renew.every", "renew.max_duration"];
        let mut renewal =
            Behaviour { careless: Some(OFF), ..self.flag(&keys, Question::Renews, texts, *renews) };
        if !renews {
            return Some(renewal);
        }
        renewal.detail.extend(worker.sidecar.iter().map(|sidecar| format!(" in {sidecar}")));
        renewal
            .detail
            .extend(renew.max_duration.map(|most| format!(" for at most {},", stated_length(most.0))));
        if lock.has_key(LockKey::REPLY_BEFORE_EXPIRY) {
            renewal.detail.push_str(" after each answer");
        } else {
            renewal.detail.push_str(" every");
            renewal.duration = Some(("renew.every", *every));
        }
        Some(renewal)
    }

    /// Returns the ways in which renewals can end or succeed without the worker's knowledge.
    fn renewal_limits(&self) -> Vec<Behaviour> {
        let renew = &self.client.renew;
        let mut limits = Vec::new();
        if !self.client.renews {
            return limits;
        }
        if let Some(most) = renew.max_failures {
            let mut detail = format!(" after {} in a row", quantity(most.into(), "failures"));
            if self.client.lock.is_on(document::LockKey::WAIT_ON_RENEWAL) {
                detail += ", or when no replica confirms";
            }
            limits.push(Behaviour { detail, ..self.fact("renew.max_failures", "stops renewing for good") });
        }
        for (fixed, text) in [
            (FixedBehavior::NeverRenewsExpiredLease, "never renews a lease that has expired"),
            (
                FixedBehavior::NeverRenewsLeaseExpiredByWallClock,
                "never renews a lease that has expired by its wall clock",
            ),
            (FixedBehavior::NeverRetriesExpiredLease, "retries a renewal only until the lease has expired"),
            (FixedBehavior::RepeatsRejectedRenewal, "sends a rejected renewal 11 times before it gives up"),
            (FixedBehavior::RenewsByRevision, "cannot renew again after a renewal whose answer is lost"),
            (FixedBehavior::RenewsWithPut, "takes the key back with each renewal"),
            (FixedBehavior::RenewsBetweenGrants, "counts a new lease from the last check-in"),
            (FixedBehavior::RenewsAsItReleases, "also renews the lease of another holder"),
            (FixedBehavior::StaysWithSilentServer, "stays with a server that does not answer"),
        ] {
            limits.extend(self.fixed(fixed, text));
        }
        if renew.end_at_max_duration == Some(true) && renew.max_duration.is_some() {
            limits.push(self.fact("renew.end_at_max_duration", "ends the lease when its renewals end"));
        }
        if renew.checks_owner == Some(false) {
            limits.push(self.fact("renew.checks_owner", "also renews the lease of another holder"));
        }
        if renew.during_shutdown == Some(false) {
            limits.push(self.fact("renew.during_shutdown", "stops renewing on SIGTERM"));
        }
        limits
    }

    fn gives_up_on_disconnect(&self) -> bool {
        self.client.renew.on_disconnect == Some(DisconnectAction::GiveUp)
    }

    fn notices_loss(&self) -> bool {
        let Client { renews, on_loss, give_up, .. } = *self.client;
        let asks = renews && (self.has_lease() || self.is_connection());
        let hears_answer = asks && (on_loss == LossAction::Report || give_up == GiveUp::FirstError);
        hears_answer || self.gives_up_on_disconnect() || (self.has_lease() && give_up != GiveUp::Never)
    }

    fn noticing(&self) -> Behaviour {
        const UNNOTICED: &str = "does not notice a lost lock";
        let keys = ["renew.give_up", "renew.on_loss"];
        let is_known = self.is_known(Question::ReportsLoss);
        if !self.has_lease() && !self.is_connection() {
            return self.one_of(&keys, is_known, vec![choice(UNNOTICED, &[])], 0);
        }
        let means =
            if self.is_connection() { ("renew.automatic", "true") } else { ("renew.give_up", "stop-time") };
        let on = choice("notices a lost lock", &[means, ("renew.on_loss", "report")]);
        let mut off = choice(UNNOTICED, &[("renew.give_up", "never"), ("renew.on_loss", "retry")]);
        if self.gives_up_on_disconnect() {
            off.keys.push(("renew.on_disconnect", "reconnect".to_owned()));
        }
        let notices = self.notices_loss();
        let detail = if notices { self.when_it_notices() } else { String::new() };
        Behaviour { detail, careless: Some(OFF), ..self.switch(&keys, is_known, [on, off], notices) }
    }

    fn when_it_notices(&self) -> String {
        let client = self.client;
        if client.give_up == GiveUp::FirstError && client.renews {
            return ": gives it up at the first failure".to_owned();
        }
        let (Some(limit), true) = (client.gives_up_after(), self.has_lease()) else {
            return ", but only when the lock service says so".to_owned();
        };
        let limit =
            stated_length(limit + client.release_wait() + client.renew.check_every.unwrap_or_default().0);
        let reaction = if client.lock.has_key(LockKey::GRACE) { "waits" } else { "gives up" };
        let counts_anew = client.renews && matches!(client.anchor, Anchor::Attempt | Anchor::Failure);
        let exception = if counts_anew { ", or later after a pause" } else { "" };
        format!(": {reaction} after {limit} without a renewal{exception}")
    }

    fn after_loss(&self) -> Option<Behaviour> {
        let has_check = self.lines.iter().any(Line::is_check);
        let texts = if self.notices_loss() || has_check {
            [
                "stops the work after a loss",
                "starts again after a loss",
                "goes on after a loss",
                "shuts down after a loss",
            ]
        } else if self.client.lock.queue().is_some_and(|queue| queue.rejects_late_acks) {
            [
                "stops after a refused ack",
                "starts again after a refused ack",
                "goes on after a refused ack",
                "shuts down after a refused ack",
            ]
        } else {
            return None;
        };
        let mut reaction = self.reaction("on_lock_loss", self.client.worker.on_lock_loss, texts);
        if has_check {
            reaction.careless = None; // Whoever writes a check means it to have an effect.
        }
        Some(reaction)
    }

    fn release(&self) -> Option<Behaviour> {
        const KEY: &str = "release_checks_owner";
        const OWN: &str = "releases only its own lock";
        const ANY: &str = "releases the lock, whoever holds it";
        let checks_owner = self.client.worker.release_checks_owner != Some(false);
        let rule = match &*self.client.lock {
            lock if let Some(rule) = lock.release() => rule,
            lock if lock.has(Feature::NamedNodes) => {
                let texts = ["releases only its own node", "releases its node by name, without a GUID"];
                let has_guid = self.client.worker.release_checks_owner == Some(true);
                return Some(self.flag(&[KEY], Question::ChecksOwner, texts, has_guid));
            }
            lock if lock.is_plain() => {
                let flag = self.flag(&[KEY], Question::ChecksOwner, [OWN, ANY], checks_owner);
                return Some(Behaviour { careless: Some(OFF), ..flag });
            }
            _ if !checks_owner => {
                return Some(
                    self.fact(KEY, "releases the lease, whoever holds it, unless it has seen another leader"),
                );
            }
            _ => return None,
        };
        // In the order of `RedisRelease`.
        let mut choices = vec![
            choice(OWN, &[("lock.release", "atomic")]),
            choice("releases with GET, and then DEL", &[("lock.release", "check-then-delete")]),
            choice(ANY, &[("lock.release", "delete")]),
        ];
        let (mut keys, mut chosen, any) =
            (["lock.release", KEY], rule as usize, RedisRelease::Delete as usize);
        if !checks_owner {
            choices[..any].iter_mut().for_each(|choice| choice.keys.push((KEY, "true".to_owned())));
            keys.reverse();
            chosen = any;
        }
        let mut release = self.one_of(&keys, self.is_known(Question::ChecksOwner), choices, chosen);
        release.careless = Some(any);
        if chosen == any && self.notices_loss() {
            release.detail.push_str(", but not after it has noticed a loss");
        }
        Some(release)
    }

    fn least_hold(&self) -> Option<Behaviour> {
        const KEY: &str = "hold_at_least";
        let Client { worker, lock, ttl, .. } = self.client;
        let least = worker.hold_at_least.map(Span::from).filter(|least| *least > Span::ZERO);
        let has_use = lock.is_plain() && self.has_lease() && worker.every.is_some();
        if least.is_none() && !has_use {
            return None;
        }
        let usual = Dur(worker.every.map_or(*ttl, Span::from).min(*ttl).scaled(1, 2)).to_string();
        let on = choice("keeps the lock after a short job", &[(KEY, &usual)]);
        let off = choice("frees the lock at once after a short job", &[(KEY, "0s")]);
        Some(with_duration(self.switch(&[KEY], false, [on, off], least.is_some()), ", for", KEY, least))
    }

    fn wait(&self) -> Option<Behaviour> {
        if self.is_queue() {
            return None;
        }
        let usual = match self.client.lock.kind().wait_support {
            WaitSupport::Queue => "queue".to_owned(),
            WaitSupport::Watch => "watch".to_owned(),
            WaitSupport::Poll(every) => format!("{{ poll = \"{every}\" }}"),
        };
        let choices = vec![
            choice("waits if the lock is taken", &[("wait", &usual)]),
            choice("skips its run if the lock is taken", &[("wait", "skip")]),
        ];
        Some(self.one_of(&["wait"], true, choices, usize::from(self.client.wait == Wait::Skip)))
    }

    fn token(&self) -> Option<Behaviour> {
        self.written_stores().find(|store| {
            matches!(store.properties().check, StoreCheck::Token | StoreCheck::Grant)
                && !store.is_in_database_of(&self.client.lock)
        })?;
        let sends = self.client.worker.send_token != Some(false);
        if !self.client.lock.issues_tokens() {
            return Some(self.fact("lock.kind", "gets no token from this lock"));
        }
        let texts = ["sends its token with each write", "sends no token"];
        Some(Behaviour {
            careless: Some(OFF),
            ..self.flag(&["send_token"], Question::PassesToken, texts, sends)
        })
    }

    /// Says whose clock ends a lease, where the client decides that.
    fn deciding_clock(&self) -> Option<Behaviour> {
        let lock = &self.client.lock;
        let (key, choices) = if lock.has_key(LockKey::TIMESTAMPS) && self.has_lease() && !lock.is_queue() {
            let key = "lock.timestamps";
            (
                key,
                vec![
                    choice("lets the database's clock end a lease", &[(key, "server")]),
                    choice("lets the workers' clocks end a lease", &[(key, "client")]),
                ],
            )
        } else if lock.has_key(LockKey::TAKEOVER) {
            let key = "lock.takeover";
            (
                key,
                vec![
                    choice("measures another holder's lease on its own clock", &[(key, "unchanged")]),
                    choice("compares another holder's timestamp with its clock", &[(key, "timestamp")]),
                ],
            )
        } else {
            return None;
        };
        let compares_clocks = lock.expiry().clock_margin().is_some();
        let careless = Some(choices.len() - 1);
        Some(Behaviour { careless, ..self.one_of(&[key], true, choices, usize::from(compares_clocks)) })
    }

    /// Says how the writes are tied to a lock in PostgreSQL.
    fn connection(&self) -> Option<Behaviour> {
        let lock = &*self.client.lock;
        let other = self.written_stores().find(|store| !store.is_in_database_of(lock));
        let store = other.or_else(|| self.written_stores().next())?;
        if !store.is_in_database_of(lock) {
            let second = Behaviour {
                source: Source::Default,
                ..self.fact("lock.kind", "writes on a second connection")
            };
            return self.is_connection().then_some(second);
        }
        let text = if store.durations().check_gap.is_some_and(|gap| gap.0 > Span::ZERO) {
            "checks its lock in one statement, and writes in another"
        } else if self.is_connection() {
            "writes on the lock's own connection"
        } else {
            "checks the lease row in each write's transaction"
        };
        Some(self.fact("lock.kind", text))
    }

    fn after_rejection(&self) -> Option<Behaviour> {
        self.written_stores().find(|store| store.properties().can_reject)?;
        let texts = [
            "stops after a rejected write",
            "starts again after a rejected write",
            "goes on after a rejected write",
            "shuts down after a rejected write",
        ];
        Some(self.reaction("on_rejected_write", self.client.worker.on_rejected_write, texts))
    }

    fn repeated_write(&self) -> Option<Behaviour> {
        const KEY: &str = "on_store_timeout";
        const TIMEOUT: &str = "store_timeout";
        self.written_stores().next()?;
        let worker = self.client.worker;
        let mut choices = vec![
            choice("repeats an unanswered write", &[(KEY, "resend")]),
            choice("reads before it repeats a write", &[(KEY, "read-first")]),
        ];
        let never = choice("never repeats a write", &[(TIMEOUT, &Dur(DURATION_MAX).to_string())]);
        if !worker.repeats_writes() {
            for repeating in &mut choices {
                repeating.keys.push((TIMEOUT, Dur(document::model::Worker::STORE_TIMEOUT).to_string()));
            }
            let chosen = choices.len();
            choices.push(never);
            return Some(self.one_of(&[KEY, TIMEOUT], false, choices, chosen));
        }
        choices.push(never);
        let chosen = usize::from(worker.on_store_timeout == Some(TimeoutAction::ReadFirst));
        let repeats = self.one_of(&[KEY], worker.on_store_timeout.is_some(), choices, chosen);
        Some(with_duration(repeats, " after", TIMEOUT, Some(worker.store_timeout())))
    }

    fn schedule(&self) -> Option<Behaviour> {
        let every = self.client.worker.every.map(Span::from);
        if self.is_queue() && every.is_none() {
            return None;
        }
        let usual = self.client.scenario.duration.0.scaled(1, 3).rounded_up_to(Span::from_secs(5));
        let on = choice("starts on a schedule", &[("every", &Dur(usual).to_string())]);
        let off = choice("has no schedule", &[("every", "")]);
        Some(with_duration(
            self.switch(&["every"], false, [on, off], every.is_some()),
            ", every",
            "every",
            every,
        ))
    }

    fn termination(&self) -> Behaviour {
        let releases = self.client.worker.release_on_terminate != Some(false);
        let otherwise = if self.client.has(FixedBehavior::FinishesTaskAfterSigterm) {
            "finishes its task after SIGTERM"
        } else {
            "does not release the lock on SIGTERM"
        };
        let texts = ["releases the lock on SIGTERM", otherwise];
        let mut release = self.flag(&["release_on_terminate"], Question::ReleasesOnSigterm, texts, releases);
        if self.lines.iter().any(|line| line.list == "shutdown") {
            release.detail.push_str(if releases {
                ", after its shutdown"
            } else {
                ", unless its shutdown does"
            });
        }
        release
    }
}

fn with_duration(behaviour: Behaviour, words: &str, key: &'static str, span: Option<Span>) -> Behaviour {
    match span {
        Some(span) => Behaviour { detail: words.to_owned(), duration: Some((key, span)), ..behaviour },
        None => behaviour,
    }
}
