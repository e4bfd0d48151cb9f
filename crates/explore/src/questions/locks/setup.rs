//! The job, the stores and the lease that a table takes from the user's document.

use document::limits::HORIZON_MAX;
use document::lint::requires_tokens;
use document::model::{Client, FailureAction, Items, Repeat, Scenario, Step, StoreKind, Worker, time_in};
use document::{Document, Dur, Problem, Problems, Value};
use kernel::Span;

const SECOND: Span = Span::from_secs(1);
/// Lease if the document's lock has none.
const LEASE: Span = Span::from_secs(10);
/// etcd grants no shorter lease. With a longer one, a run has too many heartbeats.
const LEASES: (Span, Span) = (Span::from_secs(2), Span::from_secs(300));

/// Everything that is the same in all rows of a table.
#[derive(Clone, PartialEq, Debug)]
#[non_exhaustive]
pub struct LockSetup {
    pub lease: Span,
    /// Time for which the job works.
    pub job: Span,
    /// Length of a pause, a partition and a failover, and size of a clock jump.
    pub fault: Span,
    /// True if all stores check the tokens of the lock.
    pub is_fenced: bool,
    /// Names and kinds of the stores.
    pub stores: Vec<(String, StoreKind)>,
    /// The lease and the job in the user's document; zero if it has none.
    pub(crate) own: (Span, Span),
    /// True if the user's job writes to no store.
    pub(crate) assumes_store: bool,
    /// True if a worker goes on after the loss of its lock, as the user's does.
    pub(crate) ignores_loss: bool,
    /// Steps before the items, for each item and after the items, as TOML.
    steps: [Vec<String>; 3],
    /// Items of the list `store`.
    sections: Vec<Value>,
    seed: u64,
    delay: Span,
}

impl LockSetup {
    /// Number of writes of the job to each store.
    pub const ITEMS: u64 = 20;

    /// Takes the job of the first worker that acquires a lock, or else of the first one that writes.
    pub(super) fn of(document: &Document, fence: Option<bool>) -> Result<Self, Problems> {
        let scenario = document.scenario()?;
        let find = |has: fn(&&Worker) -> bool| scenario.worker.iter().find(has);
        let holder = find(|worker| !worker.locks().is_empty()).or(find(|worker| !worker.jobs().is_empty()));
        let message =
            "no worker acquires a lock or writes to a store, so there is no job to compare locks for";
        let holder = holder.ok_or_else(|| document.problem_at("worker", message, None))?;
        let (client, locks) = (Client::of(&scenario, holder), holder.locks());
        let program = holder.program.as_deref().unwrap_or_default();
        let job = if locks.is_empty() { time_in(program) } else { client.work_under_lock() };
        let lease = if client.ttl < HORIZON_MAX { client.ttl } else { Span::ZERO };
        let mut setup = Self {
            lease: if lease == Span::ZERO { LEASE } else { lease.rounded_up_to(SECOND) },
            job,
            fault: Span::ZERO,
            is_fenced: true,
            stores: Vec::new(),
            own: (lease, job),
            assumes_store: false,
            ignores_loss: holder.on_lock_loss == Some(FailureAction::Ignore),
            steps: Default::default(),
            sections: Vec::new(),
            seed: scenario.seed,
            delay: scenario.network.delay.map_or(Span::from_millis(1), |delay| delay.0),
        };
        let (jobs, mut raised) = (holder.jobs(), Vec::new());
        for (nth, store) in scenario.store.iter().enumerate() {
            let is_protected = store.lock.as_deref().zip(locks.first()).is_none_or(|(of, lock)| of == *lock);
            if is_protected && jobs.iter().any(|job| job.store == store.name) {
                let switched = fence.filter(|fence| *fence != requires_tokens(store));
                let keys = document.at("store").and_then(|all| all.item(nth)?.as_table());
                let is_kept = |key: &str| {
                    matches!(key, "name" | "effect")
                        || (switched.is_none() && !matches!(key, "host" | "lock"))
                };
                let keys = keys.into_iter().flat_map(|keys| keys.iter()).filter(|(key, _)| is_kept(key));
                setup.is_fenced &= switched.unwrap_or(requires_tokens(store));
                setup.stores.push((store.name.clone(), switched.map_or(store.kind, kind)));
                setup
                    .sections
                    .push(Value::Table(keys.map(|(key, value)| (key.to_owned(), value.clone())).collect()));
                raised.push(switched == Some(true));
            }
        }
        if setup.stores.is_empty() {
            (setup.assumes_store, setup.is_fenced) = (true, fence == Some(true));
            setup.stores.push(("data".to_owned(), kind(setup.is_fenced)));
            setup.sections.push(Value::Table(Default::default()));
        }
        setup.add_steps(program, false);
        for (nth, (name, _)) in setup.stores.clone().iter().enumerate() {
            // The next holder must learn what is done, and raise a fence that the switch has turned on.
            let has = |verb| setup.steps.iter().flatten().any(|known| *known == step(verb, name));
            if !has("claim") && (!has("read") || raised.get(nth) == Some(&true)) {
                setup.steps[0].insert(0, step("claim", name));
            }
            setup.add_write(name, 1);
            // The workers and the servers of the table have these names.
            if matches!(name.as_bytes(), b"A" | b"B" | [b'n', b'1'..=b'9']) {
                setup.stores[nth].0 = format!("{name}-store");
                let (old, new) = (format!("\"{name}\""), format!("\"{name}-store\""));
                setup.steps.iter_mut().flatten().for_each(|step| *step = step.replace(&old, &new));
            }
        }
        Ok(setup)
    }

    /// Keeps the first step of each kind for each store, and a check of the lease.
    fn add_steps(&mut self, steps: &[Step], is_in_loop: bool) {
        // A loop that acquires the lock is a series of jobs.
        let place = usize::from(is_in_loop && !steps.iter().any(|step| matches!(step, Step::Acquire(_))));
        for next in steps {
            match next {
                Step::Claim(claim) => self.add_step(place, "claim", &claim.claim),
                Step::Read(read) => self.add_step(place, "read", &read.read),
                Step::Finish(finish) => self.add_step(2, "finish", &finish.finish),
                Step::Check(_) => self.add_step(1, "check", "stop-time"),
                Step::Write(write) => self.add_write(&write.write, write.effects),
                Step::Repeat(Repeat { steps, .. }) | Step::Items(Items { steps, .. }) => {
                    self.add_steps(steps, true);
                }
                _ => {}
            }
        }
    }

    /// Returns true if the job checks its lease before it writes.
    pub(crate) fn checks_lease(&self) -> bool {
        self.steps[1].contains(&step("check", "stop-time"))
    }

    fn has_store(&self, name: &str) -> bool {
        self.stores.iter().any(|(known, _)| known == name)
    }

    fn add_step(&mut self, place: usize, verb: &str, name: &str) {
        let step = step(verb, name);
        if (verb == "check" || self.has_store(name)) && !self.steps[place].contains(&step) {
            self.steps[place].push(step);
        }
    }

    fn add_write(&mut self, name: &str, effects: u32) {
        let start = format!("{{ write = \"{name}\",");
        if self.has_store(name) && !self.steps[1].iter().any(|step| step.starts_with(&start)) {
            self.steps[1].push(format!("{start} effects = {effects} }}"));
        }
    }

    /// Moves the lease into the range that the locks of these presets allow. A long job is shortened with its lease.
    pub(super) fn fit_lease<'a>(&mut self, presets: impl Iterator<Item = &'a Scenario>) {
        let (mut least, mut most) = LEASES;
        for preset in presets {
            let (kind, library) = (preset.lock.kind(), preset.worker[0].client);
            least = least.max(kind.ttl_min.0).max(library.and_then(|it| it.ttl_min()).unwrap_or(least));
            most = most.min(kind.ttl_max.map_or(most, |most| most.0));
        }
        let lease = self.lease.min(most).max(least);
        let scaled = self.job.scaled(lease.min(self.lease).as_micros(), self.lease.as_micros());
        self.job = scaled.max(self.job.min(lease.scaled(1, 2)));
        self.lease = lease;
    }

    /// Sizes the faults for the lock with the longest `takeover`. The job has time for a second worker to overlap with
    /// it, and ends two leases after the longest limit on `renewals` and a takeover, when nothing new can happen.
    pub(super) fn fit_times(&mut self, takeover: Span, renewals: Span) {
        self.fault = (takeover + self.lease + SECOND.times(5)).rounded_up_to(SECOND);
        let job =
            self.job.max(self.lease.scaled(1, 2).min(LEASE)).min(renewals + takeover + self.lease.times(2));
        self.job = job.rounded_up_to(Span::from_micros(Self::ITEMS));
    }

    /// Writes the stores and the job into the document of a preset.
    pub(super) fn write_to(&self, document: &mut Document) -> Result<(), Problem> {
        let list = |place: usize| self.steps[place].iter().flat_map(|step| [step, ", "]).collect::<String>();
        let (work, items) = (Dur(self.job.scaled(1, Self::ITEMS)), Self::ITEMS);
        let program = format!(
            "[{{ acquire = \"job\" }}, {}{{ items = {items}, steps = [{{ work = \"{work}\" }}, {}] }}, {}{{ release = \"job\" }}]",
            list(0),
            list(1),
            list(2)
        );
        let mut sections = self.sections.clone();
        for (section, (name, kind)) in sections.iter_mut().zip(&self.stores) {
            if let Value::Table(keys) = section {
                keys.insert("name", Value::String(name.clone()));
                keys.insert("kind", Value::String(kind.name().to_owned()));
            }
        }
        document.set_value("store", Value::Array(sections))?;
        let text = |time| Dur(time).to_string();
        let on_loss = |usual| String::from(if self.ignores_loss { "ignore" } else { usual });
        [
            ("duration", text((self.job + self.fault.times(2)).rounded_up_to(SECOND))),
            ("takeover_goal", text(self.fault.times(2))),
            ("seed", self.seed.to_string()),
            ("network.delay", text(self.delay)),
            ("worker.A.program", program),
            // B must finish the job. If A asked again while it is cut off, the lock would count as wanted and unused.
            ("worker.A.on_lock_loss", on_loss("stop")),
            ("worker.B.on_lock_loss", on_loss("restart")),
            ("worker.B.restart.delay", text(SECOND)),
            // A paused worker would repeat its own write when it resumes, which no lock prevents.
            ("worker.A.store_timeout", text(HORIZON_MAX)),
            (
                "worker.B.start",
                text(self.delay.times(4).max(Span::from_millis(1)).rounded_up_to(Span::from_millis(100))),
            ),
        ]
        .iter()
        .try_for_each(|(path, value)| document.set(path, value))
    }
}

const fn kind(is_fenced: bool) -> StoreKind {
    if is_fenced { StoreKind::FencedRow } else { StoreKind::Unfenced }
}

fn step(verb: &str, name: &str) -> String {
    format!("{{ {verb} = \"{name}\" }}")
}
