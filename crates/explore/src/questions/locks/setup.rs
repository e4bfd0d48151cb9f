//! The job, the stores and the lease that a table takes from the user's document.

use document::limits::HORIZON_MAX;
use document::model::{
    Client, FailureAction, FenceSwitch, Scenario, Store, StoreKind, Worker, any_step, requires_tokens,
    time_in,
};
use document::{
    Document, Dur, NetworkKey, Owner, Path, Problem, Problems, ScenarioKey, Table, Value, WorkerKey,
};
use kernel::Span;

use super::LockRow;
use super::job::{Adjustment, Job};
use crate::kit::catalogue::Lengths;
use crate::kit::new_fault::text;

const SECOND: Span = Span::from_secs(1);
/// Lease if the document's lock has none, and length of a job that the document does not describe.
const ASSUMED: Span = Span::from_secs(10);
/// etcd grants no shorter lease. With a longer one, a run has too many heartbeats.
const LEASES: (Span, Span) = (Span::from_secs(2), Span::from_secs(300));
/// Length up to which a job is never shortened.
const JOB_UNCUT: Span = Span::from_secs(60);

/// Everything that is the same in the rows of a table. The user's own row keeps its own job and lease.
#[derive(Clone, PartialEq, Debug)]
pub struct LockSetup {
    pub lease: Span,
    /// Time for which the job works.
    pub job: Span,
    /// Length of a pause, a delay, a partition and a server's failure, and size of a clock jump.
    pub fault: Span,
    /// True if all stores check the tokens of the lock.
    pub is_fenced: bool,
    /// Names and kinds of the stores.
    pub stores: Vec<(String, StoreKind)>,
    /// The lease and the job in the user's document; zero if it has none.
    pub(crate) own_lease: Span,
    pub(crate) own_job: Span,
    /// True if the user's job writes to no store.
    pub(crate) assumes_store: bool,
    /// True if a worker goes on after the loss of its lock, as the user's does.
    pub(crate) ignores_loss: bool,
    /// False if the table has only the user's own row.
    pub(crate) has_presets: bool,
    /// True if the user's job runs on a schedule.
    pub(crate) is_scheduled: bool,
    /// True if the user's client has a lease that it does not renew.
    pub(crate) lacks_renewals: bool,
    program: Job,
    /// Items of the list `store`.
    sections: Vec<Value>,
    seed: u64,
    /// The value of `deployment`, if the document has one.
    deployment: Option<Value>,
    delay: Span,
}

/// Returns the first worker that acquires a lock, or else the first one that writes.
pub(super) fn holder<'a>(document: &Document, scenario: &'a Scenario) -> Result<&'a Worker, Problem> {
    let find = |has: fn(&&Worker) -> bool| scenario.worker.iter().find(has);
    let holder = find(|worker| !worker.locks().is_empty()).or(find(|worker| !worker.jobs().is_empty()));
    let message = "no worker acquires a lock or writes to a store, so there is no job to compare locks for";
    holder.ok_or_else(|| document.problem_at("worker", message, None))
}

/// Returns the shortest and the longest lease that the locks of all these presets allow.
pub(super) fn common_leases<'a>(presets: impl Iterator<Item = &'a Scenario>) -> (Span, Span) {
    let (mut least, mut most) = LEASES;
    for preset in presets {
        let (kind, library) = (preset.lock.kind(), preset.worker[0].client);
        least = least.max(kind.ttl_min.0).max(library.and_then(|it| it.ttl_min()).unwrap_or(least));
        most = most.min(kind.ttl_max.map_or(most, |most| most.0));
    }
    (least, most)
}

/// Renames the stores that have the name of a worker or a server of the table.
fn with_free_names(document: &Document) -> Result<Document, Problems> {
    let mut renamed = document.clone();
    for Store { name, .. } in document.scenario()?.store {
        if matches!(name.as_bytes(), b"A" | b"B" | [b'n', b'1'..=b'9']) {
            renamed.rename_process(&name, &format!("{name}-store"))?;
        }
    }
    Ok(renamed)
}

impl LockSetup {
    /// Number of passes to which the loops of a job are cut.
    pub const ITEMS: u64 = 20;

    /// Takes the job of the [`holder`].
    pub(super) fn of(document: &Document, fence: Option<bool>) -> Result<Self, Problems> {
        let document = with_free_names(document)?;
        let scenario = document.scenario()?;
        let holder = holder(&document, &scenario)?;
        let (client, steps) = (Client::of(&scenario, holder), holder.program.as_deref().unwrap_or_default());
        let own_job = if holder.locks().is_empty() { time_in(steps) } else { client.work_under_lock() };
        let own_lease = if client.ttl < HORIZON_MAX { client.ttl } else { Span::ZERO };
        let mut names: Vec<&str> = holder.jobs().iter().map(|job| job.store).collect();
        let assumes_store = names.is_empty();
        if assumes_store {
            names.push("data");
        }
        let program = if any_step(steps, &|step| step.item_store().is_some()) {
            Job::of(steps, holder.start.unwrap_or_default().0, &names)
        } else {
            Job::assumed(&names, if own_job == Span::ZERO { ASSUMED } else { own_job })
        };
        let mut setup = Self {
            lease: if own_lease == Span::ZERO { ASSUMED } else { own_lease.rounded_up_to(SECOND) },
            job: program.length(),
            fault: Span::ZERO,
            is_fenced: true,
            stores: Vec::new(),
            own_lease,
            own_job,
            assumes_store,
            ignores_loss: holder.on_lock_loss == Some(FailureAction::Ignore),
            has_presets: true,
            is_scheduled: holder.every.is_some(),
            lacks_renewals: own_lease > Span::ZERO && !client.renews,
            program,
            sections: Vec::new(),
            deployment: document.at(&Path::scenario(ScenarioKey::DEPLOYMENT)).cloned(),
            seed: scenario.seed,
            delay: scenario.network.delay.map_or(Span::from_millis(1), |delay| delay.0),
        };
        for (nth, store) in scenario.store.iter().enumerate() {
            if !assumes_store && names.contains(&store.name.as_str()) {
                let keys = document.at("store").and_then(|all| all.item(nth)?.as_table());
                setup.add_store(store, keys.unwrap_or(&Table::new()), fence);
            } else {
                setup.program.note(Adjustment::Without(store.name.clone()));
            }
        }
        if assumes_store {
            setup.is_fenced = fence == Some(true);
            setup.add_section(names[0], kind(setup.is_fenced), Table::new());
        }
        for sweeper in &scenario.sweeper {
            setup.program.note(Adjustment::Without(sweeper.name.clone()));
        }
        Ok(setup)
    }

    /// Adds one of the user's stores, with its `keys` unless `fence` changes its kind.
    fn add_store(&mut self, store: &Store, keys: &Table, fence: Option<bool>) {
        let is_fenced = fence.unwrap_or(requires_tokens(store));
        let is_switched = is_fenced != requires_tokens(store);
        let is_kept = |key: &str| match key {
            "name" | "effect" => true,
            "host" | "lock" => false,
            _ => !is_switched,
        };
        let kept = keys.iter().filter(|(key, _)| is_kept(key));
        let mut kept: Table = kept.map(|(key, value)| (key.to_owned(), value.clone())).collect();
        let locks = self.program.locks();
        let lock = locks.iter().find(|lock| store.lock.as_ref() == Some(lock)).unwrap_or(&locks[0]);
        if locks.len() > 1 {
            kept.insert("lock", text(lock));
        }
        self.program.begin_at(&store.name, lock, fence == Some(true));
        self.is_fenced &= is_fenced;
        self.add_section(&store.name, if is_switched { kind(is_fenced) } else { store.kind() }, kept);
    }

    fn add_section(&mut self, name: &str, kind: StoreKind, mut keys: Table) {
        keys.insert("name", text(name));
        keys.insert("kind", text(kind.name()));
        self.stores.push((name.to_owned(), kind));
        self.sections.push(Value::Table(keys));
    }

    /// Returns true if the job checks its lease.
    pub(crate) fn checks_lease(&self) -> bool {
        self.program.checks_lease()
    }

    pub(crate) fn adjustments(&self) -> &[Adjustment] {
        &self.program.adjustments
    }

    /// Moves the lease into a range. A long job is shortened with its lease.
    pub(super) fn fit_lease(&mut self, (least, most): (Span, Span)) {
        let lease = self.lease.min(most).max(least);
        let scaled = self.job.scaled(lease.min(self.lease).as_micros(), self.lease.as_micros());
        self.job = scaled.max(self.job.min(lease.scaled(1, 2)));
        self.lease = lease;
    }

    /// Sizes the faults for the lock with the longest `takeover`. A job that is longer than a minute ends two leases
    /// after the longest limit on `renewals` and a takeover, when nothing new can happen.
    pub(super) fn fit_times(&mut self, takeover: Span, renewals: Span) {
        self.fault = Lengths::outlasting(takeover, self.lease);
        let longest = (renewals + takeover + self.lease.times(2)).max(JOB_UNCUT);
        // The second worker must find the first one at work.
        let shortest = self.second_start().times(2).max(SECOND);
        self.program.set_length(self.job.min(longest).max(shortest));
        self.job = self.program.length();
    }

    /// Takes the times of the user's own row, for a table that has no other one.
    pub(super) fn describe_only(&mut self, own: &LockRow) {
        (self.lease, self.job, self.fault, self.has_presets) = (own.lease, own.job, own.fault, false);
    }

    pub(super) fn second_start(&self) -> Span {
        self.delay.times(4).max(Span::from_millis(1)).rounded_up_to(Span::from_millis(100))
    }

    /// Writes the stores and the job into the document of a preset.
    pub(super) fn write_to(&self, document: &mut Document) -> Result<(), Problem> {
        let time = |time| text(Dur(time));
        let on_loss = |usual| text(if self.ignores_loss { "ignore" } else { usual });
        document.set("seed", &self.seed.to_string())?;
        if let Some(facts) = &self.deployment {
            document.set_value(&Path::scenario(ScenarioKey::DEPLOYMENT), facts.clone())?;
        }
        let duration = (self.program.total() + self.fault.times(2)).rounded_up_to(SECOND);
        [
            (Path::table(Owner::Store, ""), Value::Array(self.sections.clone())),
            (Path::scenario(ScenarioKey::DURATION), time(duration)),
            (Path::scenario(ScenarioKey::TAKEOVER_GOAL), time(self.fault.times(2))),
            (Path::network(NetworkKey::DELAY), time(self.delay)),
            (Path::worker("A", WorkerKey::PROGRAM), self.program.value()),
            // B must finish the job. If A asked again while it is cut off, the lock would count as wanted and unused.
            (Path::worker("A", WorkerKey::ON_LOCK_LOSS), on_loss("stop")),
            (Path::worker("B", WorkerKey::ON_LOCK_LOSS), on_loss("restart")),
            (Path::worker("B", WorkerKey::RESTART_DELAY), time(SECOND)),
            // A paused worker would repeat its own write when it resumes, which no lock prevents.
            (Path::worker("A", WorkerKey::STORE_TIMEOUT), time(HORIZON_MAX)),
            (Path::worker("B", WorkerKey::START), time(self.second_start())),
        ]
        .into_iter()
        .try_for_each(|(path, value)| document.set_value(&path, value))
    }
}

const fn kind(is_fenced: bool) -> StoreKind {
    if is_fenced { FenceSwitch::On.kind() } else { FenceSwitch::Off.kind() }
}
