//! Finds where a sample does not follow its scenario. Each clause follows "Unlike the scenario, it".

use document::StoreKey;
use document::model::{
    Client, FailureAction, GiveUp, Scenario, Step, Store, TimeoutAction, Wait, Worker, requires_tokens, visit,
};
use document::product::Preset;
use document::remedies::has_no_token;
use locks::{Feature, LockSample};
use stores::SampleStart;

use super::libraries::{has_keep_alive, shedlock_checks_owner};

/// Risky keys of `lock` that describe the client's requests. The samples have their safe values.
const KEYS_OF_REQUESTS: [&str; 8] =
    ["claim", "release", "token", "quorum", "duration_of", "remember", "deleted_after", "recheck_own_key"];

pub(super) fn of_lock(sample: LockSample, client: &Client<'_>) -> Vec<String> {
    let mut all = behavior(sample, client);
    all.extend(lock_steps(client.worker));
    let mut all: Vec<String> = all.into_iter().map(str::to_owned).collect();
    all.extend(ignored("lock.", &lock_keys(sample, client)));
    all.extend(ignored("", &worker_keys(client)));
    all
}

/// Returns the texts whose conditions hold.
fn holding(rows: &[(bool, &'static str)]) -> Vec<&'static str> {
    rows.iter().filter(|(holds, _)| *holds).map(|(_, text)| *text).collect()
}

fn ignored(table: &str, keys: &[&str]) -> Option<String> {
    let mut keys: Vec<String> = keys.iter().map(|key| format!("{table}{key}")).collect();
    keys.dedup();
    (!keys.is_empty()).then(|| format!("does not follow {}", keys.join(", ")))
}

fn behavior(sample: LockSample, client: &Client<'_>) -> Vec<&'static str> {
    let &Client { scenario, worker, .. } = client;
    let is_shedlock = worker.client == Some(Preset::Shedlock);
    let is_script = matches!(sample.sample.file.rsplit('.').next(), Some("sh" | "sql"));
    let sample_renews = match worker.client {
        Some(Preset::Shedlock) => has_keep_alive(client),
        Some(Preset::Redisson | Preset::Redisson4) => client.renews,
        _ => true,
    };
    let checks_owner = worker.release_checks_owner != Some(false);
    let depends_on_version = scenario.lock.has(Feature::RereadsOnRelease);
    let sample_checks_owner = !is_shedlock || shedlock_checks_owner(&scenario.lock, checks_owner);
    let stops = client.give_up != GiveUp::Never && worker.on_lock_loss != Some(FailureAction::Ignore);
    let waits = client.wait != Wait::Skip;
    let has_token = !has_no_token(scenario) && scenario.store.iter().any(requires_tokens);
    let releases = worker.release_on_terminate != Some(false);
    let restarts =
        worker.on_lock_loss == Some(FailureAction::Restart) && worker.client != Some(Preset::Patroni);
    let is_program = matches!(
        worker.client,
        Some(
            Preset::ConsulLock
                | Preset::ControllerRuntime
                | Preset::KubeScheduler
                | Preset::KubeControllerManager
        )
    );
    holding(&[
        (is_program, "uses the interface on which the workers' client is built"),
        (
            scenario.worker.iter().any(|other| other.client != worker.client),
            "has only the client of {{worker}}",
        ),
        (scenario.locks().len() > 1, "has only one lock"),
        (waits && !sample.waits, "gives up if the lock stays taken"),
        (!waits && sample.waits, "waits for the lock"),
        (client.renews && is_script, "renews only once: repeat that step during the work"),
        (client.renews && !sample_renews, "does not renew"),
        (!client.renews && sample_renews, "renews"),
        (stops && !sample.stops, "does not stop the work when the lock is lost"),
        (!stops && sample.stops, "stops when it cannot renew"),
        (restarts, "does not start again after a loss"),
        (checks_owner && !sample_checks_owner, "releases without a check of the owner"),
        (!checks_owner && sample_checks_owner && !depends_on_version, "checks the owner in its release"),
        (
            depends_on_version && worker.release_checks_owner == Some(true),
            "does not check the owner in its release with client-go 0.34 to 0.37",
        ),
        (releases && !sample.ends_at_sigterm, "has no handler that releases the lock after SIGTERM"),
        (has_token && !sample.has_token, "gives the work no token"),
        (is_shedlock && worker.hold_at_least.is_none(), "has a lockAtLeastFor"),
    ])
}

fn lock_steps(worker: &Worker) -> Vec<&'static str> {
    let steps = steps_of(worker);
    let release = steps.iter().rposition(|step| step.released_lock().is_some());
    let last_write = steps.iter().rposition(|step| step.writes_result());
    let is_early = release.is_some() && release < last_write;
    let keeps = release.is_none() && worker.client != Some(Preset::Patroni);
    holding(&[
        (steps.iter().any(|step| step.checks_lease()), "leaves the step `check` to your work"),
        (is_early || keeps, "holds the lock for as long as the work lasts"),
    ])
}

fn lock_keys(sample: LockSample, client: &Client<'_>) -> Vec<&'static str> {
    let library = client.worker.client;

    let is_patroni = library == Some(Preset::Patroni);
    let is_ignored = |key: &&str| match *key {
        "timestamps" => library != Some(Preset::Shedlock),
        "takeover" => !is_patroni,
        key => KEYS_OF_REQUESTS.contains(&key),
    };
    let mut keys: Vec<_> =
        client.scenario.lock_risks().iter().map(|risk| risk.key).filter(is_ignored).collect();
    keys.extend(holding(&client.scenario.lock.keys_beyond(sample.sample.file)));
    keys
}

/// Returns the keys that differ from the defaults of the worker's library, and for which no sample has a place.
fn worker_keys(client: &Client<'_>) -> Vec<&'static str> {
    let Client { scenario, worker, renew, .. } = client;
    let plain = worker.with_usual_renewals(&scenario.lock);
    let usual = Client::of(scenario, &plain);
    let is_patroni = worker.client == Some(Preset::Patroni);
    let derives_interval = scenario.lock.has(Feature::DerivedInterval)
        || matches!(
            worker.client,
            Some(Preset::EtcdMutex | Preset::Redisson | Preset::Redisson4 | Preset::Shedlock)
        );
    holding(&[
        (worker.every.is_some(), "every"),
        (worker.hold_at_least.is_some() && worker.client != Some(Preset::Shedlock), "hold_at_least"),
        (worker.sidecar.is_some() && !is_patroni, "sidecar"),
        (worker.identity.is_some(), "identity"),
        (worker.shutdown.is_some(), "shutdown"),
        (worker.margin != plain.margin, "margin"),
        (client.every != usual.every && derives_interval && !is_patroni, "renew.every"),
        (client.timeout != usual.timeout && !is_patroni, "renew.timeout"),
        (client.give_up != usual.give_up && !is_patroni, "renew.give_up"),
        (client.retry != usual.retry, "renew.retry"),
        (renew.retry_percent != usual.renew.retry_percent, "renew.retry_percent"),
        (client.anchor != usual.anchor, "renew.anchor"),
        (renew.clock != usual.renew.clock, "renew.clock"),
        (renew.max_duration != usual.renew.max_duration, "renew.max_duration"),
        (renew.max_failures != usual.renew.max_failures, "renew.max_failures"),
        (renew.on_disconnect != usual.renew.on_disconnect, "renew.on_disconnect"),
        (renew.checks_owner == Some(false), "renew.checks_owner"),
    ])
}

pub(super) fn of_store(start: SampleStart, store: &Store, scenario: &Scenario) -> Vec<String> {
    let name = &store.name;
    let writers =
        || scenario.worker.iter().filter(|worker| worker.jobs().iter().any(|job| job.store == name));
    let is_claim = |step: &Step| step.claimed_store() == Some(name);
    let starts = || writers().filter_map(|worker| first_use(worker, name));
    let sample_claims = start == SampleStart::Claims;
    let sample_reads = start == SampleStart::ReadsVersion;
    let replays = store.properties().replays.is_some();
    let asks = |step: &Step| step.read_at_once() == Some(name);
    let clauses = holding(&[
        (sample_claims && !starts().all(is_claim), "claims the store before it reads, works or writes"),
        (
            sample_reads && writers().flat_map(steps_of).any(is_claim),
            "only reads at first, so the previous holder can still write",
        ),
        (
            (sample_reads || start == SampleStart::ReadsProgress) && !starts().all(asks),
            "reads before the work",
        ),
        (
            start == SampleStart::StartsOver && writers().flat_map(steps_of).any(asks),
            "does not read what is done",
        ),
        (start == SampleStart::ReliesOnKeys && !replays, "needs an API with idempotency keys"),
        (requires_tokens(store) && writers().any(|worker| worker.send_token == Some(false)), "sends a token"),
    ]);
    // The brokers decide about verification.
    let mut keys: Vec<_> =
        store.risks().iter().map(|risk| risk.key).filter(|key| *key != "verify_transactions").collect();
    keys.extend(holding(&[
        (store.is_claimed_without_token(), "claim"),
        (replays && store.kind().has_key(StoreKey::PUT_CONDITION), "put_condition"),
        (
            writers().any(|worker| worker.on_store_timeout == Some(TimeoutAction::ReadFirst)),
            "on_store_timeout",
        ),
        (
            writers().any(|worker| worker.on_rejected_write.is_some_and(|then| then != FailureAction::Stop)),
            "on_rejected_write",
        ),
    ]));
    clauses.into_iter().map(str::to_owned).chain(ignored("", &keys)).collect()
}

/// Returns the first step from the grant on that works, or that uses a store.
fn first_use<'w>(worker: &'w Worker, store: &str) -> Option<&'w Step> {
    let steps = steps_of(worker);
    let acquire = steps.iter().position(|step| step.acquired_lock().is_some()).unwrap_or(0);
    steps.into_iter().skip(acquire).find(|step| {
        step.read_at_once() == Some(store) || step.item_store() == Some(store) || step.passes_time()
    })
}

/// Returns the steps of a program, with one pass of each loop.
fn steps_of(worker: &Worker) -> Vec<&Step> {
    let mut all = Vec::new();
    visit(worker.program.as_deref().unwrap_or_default(), &mut |step| all.push(step));
    all.retain(|step| step.nested().is_none());
    all
}
