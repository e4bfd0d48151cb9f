//! The sentences under a data sheet: what makes its figures doubtful, what it leaves out, and what it assumes.

use document::model::{Client, Host, Lock, PatroniTimeouts, Wait};
use document::text::{drift, join_words, length, offset, rounded_length};

use super::configuration::Configuration;
use super::experiment::{Experiment, FAILOVER};
use super::steady::Steady;
use super::{Figure, Tolerance};

/// Returns the notes for some figures, the most important ones first.
pub(super) fn notes(configuration: &Configuration, steady: &Steady, figures: &[Tolerance]) -> Vec<String> {
    let mut notes = without_fault(configuration, steady, figures);
    notes.extend(
        configuration.scenario.advice_of_log().map(|advice| format!("For the cause in the log: {advice}")),
    );
    notes.extend(imported(configuration));
    notes.extend(surroundings(configuration));
    notes.extend(left_out(configuration));
    notes.extend(settings(configuration));
    notes.extend(defaults_of_model(configuration, figures));
    notes.extend(parties(configuration));
    notes.extend(faults(configuration, steady));
    notes
}

/// Names the harm that needs no fault.
fn without_fault(configuration: &Configuration, steady: &Steady, figures: &[Tolerance]) -> Vec<String> {
    let mut notes = Vec::new();
    if !steady.is_exclusive || (steady.overlaps && configuration.renews()) {
        notes.push("Both workers hold the lock at once, even without a fault.".to_owned());
    } else if !steady.is_kept && configuration.renews() {
        notes.push("The holder loses the lock even without a fault.".to_owned());
    }
    if figures.iter().any(Tolerance::needs_no_fault) {
        notes.push(match configuration.unrenewed_job().zip(configuration.lease()) {
            Some((job, lease)) if job >= lease => format!(
                "Data is at risk even without a fault: the job of {} takes {}, and nobody renews its lease of {}.",
                configuration.holder.name,
                rounded_length(job),
                length(lease)
            ),
            _ => "Data is at risk even without a fault. The run of each such figure shows how.".to_owned(),
        });
    }
    notes
}

/// Names the settings that an import has assumed.
fn imported(configuration: &Configuration) -> Option<String> {
    let client = configuration.client();
    let assumed = configuration.settings().into_iter().filter(|known| client.is_assumed(known.setting));
    let names: Vec<&str> = assumed.map(|known| known.setting.name).collect();
    (!names.is_empty())
        .then(|| format!("The import assumed {}. Check the real values.", join_words(&names, "and")))
}

/// Names the durations that come from the model and not from a product, with the figures that they decide.
fn defaults_of_model(configuration: &Configuration, figures: &[Tolerance]) -> Option<String> {
    let (holder, candidate) =
        (configuration.client(), Client::of(&configuration.scenario, &configuration.candidate.resolved));
    let decides = figures.iter().any(|tolerance| tolerance.assumes.is_some());
    let effect = if decides { "decides the latency, and changes the outages" } else { "changes the outages" };
    let parts = [
        (holder.renews && holder.has_assumed_timeout(), holder.timeout, "renew.timeout", effect),
        (holder.has_assumed_retry(), holder.retry, "renew.retry", "changes the outages"),
        (
            candidate.has_assumed_poll(),
            candidate.duration("worker.wait").unwrap_or_default(),
            "wait",
            "is part of each takeover",
        ),
    ];
    let parts = parts.iter().filter(|(is_assumed, ..)| *is_assumed);
    let parts: Vec<String> =
        parts.map(|(_, value, key, effect)| format!("`{key}` of {} {effect}", length(*value))).collect();
    (!parts.is_empty()).then(|| format!("Defaults of our model, not of the product: {}.", parts.join("; ")))
}

fn clock(host: &Host) -> String {
    let (micros, name) = (host.wall_offset.0, &host.name);
    let way = if micros < 0 { "behind" } else { "ahead" };
    let shifted = (micros != 0).then(|| format!("{} {way}", offset(micros.abs())));
    let errors: Vec<String> =
        shifted.into_iter().chain((host.drift_ppm != 0).then(|| drift(host.drift_ppm))).collect();
    format!("the clock of {name} ({})", errors.join(", "))
}

fn is_included(configuration: &Configuration, host: &Host) -> bool {
    configuration.places(true).iter().any(|place| place.origin == Some(&host.name))
}

fn surroundings(configuration: &Configuration) -> Vec<String> {
    let mut notes = Vec::new();
    if configuration.loses_packets() {
        notes.push(
            "Packet loss is left out. With it, every figure can be worse, and the holder can lose the lock without a fault."
                .to_owned(),
        );
    }
    let clocks = configuration.wrong_clocks().filter(|host| is_included(configuration, host));
    let clocks: Vec<String> = clocks.map(clock).collect();
    if !clocks.is_empty() {
        let clocks = join_words(&clocks, "and");
        notes.push(format!("The figures include {clocks}. With another holder, they can be worse."));
    }
    if !configuration.has_plain_surroundings() {
        notes.push("With wrong clocks, or with lost or duplicated packets, no figure is proven.".to_owned());
    }
    notes
}

/// Names the parts of the document that no experiment has.
fn left_out(configuration: &Configuration) -> Option<String> {
    let Configuration { scenario, candidate, .. } = configuration;
    let mut parts = Vec::new();
    parts.extend((!scenario.fault.is_empty()).then(|| "the faults of the scenario".to_owned()));
    let is_party = |name: &String| configuration.parties().any(|party| party.resolved.name == *name);
    let workers = scenario.worker.iter().map(|worker| &worker.name).filter(|name| !is_party(name));
    let stores = scenario.store.iter().map(|store| &store.name);
    let stores = stores.filter(|name| configuration.writes.names().all(|used| used != *name));
    let sweepers = scenario.sweeper.iter().map(|sweeper| &sweeper.name);
    let processes: [(_, Vec<_>); 3] =
        [("worker", workers.collect()), ("sweeper", sweepers.collect()), ("store", stores.collect())];
    for (noun, names) in processes.into_iter().filter(|(_, names)| !names.is_empty()) {
        parts.push(format!(
            "the {noun}{} {}",
            if names.len() > 1 { "s" } else { "" },
            join_words(&names, "and")
        ));
    }
    parts.extend(configuration.wrong_clocks().filter(|host| !is_included(configuration, host)).map(clock));
    let places = configuration.places(true);
    for (nth, place) in places.iter().enumerate().filter(|(_, place)| place.origin.is_some()) {
        let first = places[..nth].iter().find(|other| other.origin == place.origin);
        parts.extend(first.map(|first| format!("that {} and {} share a host", first.name, place.name)));
    }
    parts.extend((!scenario.lock.background_writes().is_empty()).then(|| "`background_writes`".to_owned()));
    let is_unscheduled = candidate.resolved.every.is_some() && configuration.schedule().is_none();
    parts.extend(
        is_unscheduled.then(|| format!("the schedule of {}, which can delay a takeover", candidate.name)),
    );
    (!parts.is_empty()).then(|| format!("Left out: {}.", parts.join("; ")))
}

/// Names the settings that a real product would not have.
fn settings(configuration: &Configuration) -> Option<String> {
    let (lock, client) = (configuration.holders_lock(), configuration.client());
    if let Some(retry_timeout) = client.retry_timeout() {
        let given = PatroniTimeouts { ttl: client.requested, loop_wait: client.every, retry_timeout };
        if given.adjusted() != given {
            return Some(format!("Patroni 4.1 would change these settings to {}.", given.adjusted()));
        }
    } else if let Lock::Kubernetes(record) = &lock
        && record.renew_deadline.is_none()
        && record.effective_renew_deadline() != kernel::Span::from_secs(10)
    {
        return Some(
            "`lock.renew_deadline` is not set, so it is two thirds of the lease. Most programs keep 10 s instead."
                .to_owned(),
        );
    }
    let granted = configuration.lease().filter(|granted| *granted != lock.ttl().0)?;
    Some(format!("The lock service grants a lease of {}, not {}.", length(granted), length(lock.ttl().0)))
}

/// Describes what the workers do.
fn parties(configuration: &Configuration) -> Vec<String> {
    let (holder, candidate) = (&configuration.holder.name, &configuration.candidate.name);
    let mut notes = vec![format!(
        "{holder} holds the lock and {candidate} waits for it. Each figure is for one fault alone."
    )];
    if configuration.is_leadership() {
        notes.push(
            "Each server has a worker, and stops with it. Outages and latency are between the servers."
                .to_owned(),
        );
    }
    if configuration.scenario.wait(&configuration.candidate.resolved) == Wait::Skip {
        notes.push(match configuration.schedule() {
            Some(schedule) => format!(
                "{candidate} runs every {}, and skips its run if the lock is taken. Takeovers count until a run gets \
                 the lock. For the other figures, a run can begin at any time.",
                rounded_length(schedule.every)
            ),
            None => format!(
                "{candidate} skips its run if the lock is taken. Takeovers count until a run can get the lock."
            ),
        });
    }
    if let Some(most) = configuration.hold_limit().filter(|_| configuration.renews()) {
        notes.push(format!(
            "{holder} stops renewing after {}. Only `job` includes that.",
            rounded_length(most)
        ));
    }
    let stores = join_words(&configuration.writes.names().collect::<Vec<_>>(), "and");
    let how = match configuration.renews() {
        true => "steadily".to_owned(),
        false => format!("during a job of {}", rounded_length(configuration.job())),
    };
    let assumed = if configuration.writes.is_assumed { ", an assumed store that checks nothing" } else { "" };
    notes.push(format!(
        "For the risk to data, the holder writes {how} to {stores}{assumed}, and never repeats a write."
    ));
    if configuration.has_shutdown() {
        notes.push(format!("The `shutdown` steps of {holder} are left out: it stops at once."));
    }
    notes
}

/// Describes the faults.
fn faults(configuration: &Configuration, steady: &Steady) -> Vec<String> {
    let (lock, mut notes) = (configuration.holders_lock(), Vec::new());
    if let Lock::MessageQueue(queue) = &lock
        && let Some(every) = queue.check_interval()
    {
        notes.push(format!(
            "Takeovers include the longest wait for a check, which runs every {}. For the other figures, an expired message is back at once.",
            length(every)
        ));
    }
    if let Lock::PostgresAdvisory(_) = lock {
        notes.push(format!(
            "A crash closes the connection. If the holder's host is lost instead, the lock stays taken for up to {}.",
            rounded_length(configuration.free_after())
        ));
    }
    if configuration.client().is_on("lock.health_check") {
        notes.push(
            "The check serfHealth ends the session of a host that is cut off, whatever its TTL. `lock.health_check = false` \
             turns it off, as an empty list of checks does in Consul and Patroni (`consul.checks: []`)."
                .to_owned(),
        );
    }
    if configuration.client().retransmit {
        notes.push(
            "After an outage without answers, TCP delivers at once. Its real back-off can lower that figure."
                .to_owned(),
        );
    }
    if (Experiment { configuration, steady, figure: Figure::TakeoverFailover }).applies() {
        let server = if lock.nodes().len() > 1 { "leader" } else { "server" };
        notes.push(format!(
            "In the failover, the {server} of the lock service is down for {}, at any time before the takeover.",
            length(FAILOVER)
        ));
    }
    notes
}
