//! The sentences under a data sheet: what makes all its figures doubtful, and what it assumes.

use document::model::{Client, Expiry, Host, PatroniTimeouts, Wait};
use document::text::{drift, join_words, length, offset, rounded_length};
use document::{LockKey, Owner, Path};

use crate::kit::claim::LeftOut;
use crate::questions::tolerances::{
    Configuration, FAILOVER, Figure, Limit, Tolerance, Tolerances, WithoutFault,
};

pub(super) const NOT_EXCLUSIVE: &str = "Both workers hold the lock at once, even without a fault.";
const PACKET_LOSS: &str = "Packet loss is left out. With it, every value can be worse, and the holder can lose the lock \
    without a fault.";
const UNSAFE_VARIANT: &str = "Data is at risk even without a fault if the workers start at other times, or have more \
    items. The risks hold only for the workers as written.";
const NO_DEADLINE: &str = "`lock.renew_deadline` is not set, so it is two thirds of the lease. Most programs keep 10 s \
    instead.";
const REPEATS: &str = "A write that its own worker repeats does not count.";
const HANDLER: &str =
    "The orderly stop assumes a handler that releases the lock after SIGTERM. Most libraries have none.";
const LEADERSHIP: &str =
    "Each server has a worker, and stops with it. Outages and latency are between the servers.";
const APART: &str =
    "A worker whose `host` is not its server also fails alone, and that server keeps leading.";
const HEALTH_CHECK: &str = "The check serfHealth ends the session of a host that is cut off, whatever its TTL. \
    `lock.health_check = false` turns it off, as an empty list of checks does in Consul and Patroni (`consul.checks: []`).";

impl Tolerances {
    /// Returns the [notes](Self::notes) without which the figures would look safer than they are.
    pub fn warnings(&self) -> impl Iterator<Item = &'static str> {
        let of_loss = self.configuration.loses_packets().then_some(PACKET_LOSS);
        self.without_fault.map(WithoutFault::text).into_iter().chain(of_loss)
    }

    /// Returns the assumptions behind the figures, the most important ones first.
    pub fn notes(&self) -> Vec<String> {
        let (configuration, figures) = (&*self.configuration, &self.figures[..]);
        let mut notes = Vec::from_iter(self.without_fault.map(|harm| harm.text().to_owned()));
        notes
            .extend(figures.iter().any(Tolerance::needs_no_fault).then(|| risk_without_fault(configuration)));
        notes.extend(configuration.scenario.warning_of_import());
        let advice = configuration.scenario.advice_of_log();
        notes.extend(advice.map(|advice| format!("For the cause in the log: {advice}")));
        notes.extend(imported(configuration));
        notes.extend(configuration.loses_packets().then(|| PACKET_LOSS.to_owned()));
        let clocks = join_words(&configuration.wrong_clocks().map(clock).collect::<Vec<_>>(), "and");
        notes.extend((!clocks.is_empty()).then(|| format!("The values include {clocks}, for this holder.")));
        notes.extend(settings(configuration));
        notes.extend(defaults_of_model(configuration, figures));
        notes.extend(needs_handler(configuration, figures).then(|| HANDLER.to_owned()));
        notes.extend(parties(configuration));
        notes.extend(faults(configuration, figures));
        notes
    }
}

impl WithoutFault {
    const fn text(self) -> &'static str {
        match self {
            Self::NotExclusive => NOT_EXCLUSIVE,
            Self::NotKept => "The holder loses the lock even without a fault.",
            Self::UnsafeVariant => UNSAFE_VARIANT,
        }
    }
}

fn risk_without_fault(configuration: &Configuration) -> String {
    match configuration.unrenewed_job().zip(configuration.lease()) {
        Some((job, lease)) if job >= lease => format!(
            "Data is at risk even without a fault: the job of {} takes {}, and nobody renews its lease of {}.",
            configuration.holder.name,
            rounded_length(job),
            length(lease)
        ),
        _ => "Data is at risk even without a fault. The run of each such value shows how.".to_owned(),
    }
}

/// Names the settings that an import has assumed.
fn imported(configuration: &Configuration) -> Option<String> {
    let client = configuration.client();
    let assumed = configuration.settings().into_iter().filter(|known| client.is_assumed(known.setting));
    let names: Vec<&str> = assumed.map(|known| known.setting.name).collect();
    (!names.is_empty())
        .then(|| format!("The import assumed {}. Check the real values.", join_words(&names, "and")))
}

/// Names the values of the durations that come from the model and not from a product.
fn defaults_of_model(configuration: &Configuration, figures: &[Tolerance]) -> Option<String> {
    let (holder, candidate) =
        (configuration.client(), Client::of(&configuration.scenario, &configuration.candidate));
    let claims = || figures.iter().filter_map(|tolerance| tolerance.claim.as_ref());
    let named = |(key, client): (&str, &Client<'_>)| {
        claims().find(|claim| claim.left_out.contains(&LeftOut::Assumed(key.to_owned())))?;
        Some(format!("`{key}` of {}", length(client.duration(&Path::new(Owner::Worker, "", key))?)))
    };
    let keys = [("renew.timeout", &holder), ("renew.retry", &holder), ("wait", &candidate)];
    let keys: Vec<String> = keys.into_iter().filter_map(named).collect();
    (!keys.is_empty())
        .then(|| format!("Defaults of our model, not of the product: {}.", join_words(&keys, "and")))
}

/// Returns true if only the model's default makes the holder release its lease after SIGTERM.
fn needs_handler(configuration: &Configuration, figures: &[Tolerance]) -> bool {
    let Client { worker, lock, .. } = configuration.client();
    configuration.client().preset().is_none()
        && worker.release_on_terminate.is_none()
        && !lock.is_leadership()
        && !matches!(lock.expiry(), Expiry::Never | Expiry::WaitedOut)
        && figures.iter().any(|tolerance| tolerance.figure == Figure::TakeoverStop)
}

fn clock(host: &Host) -> String {
    let (micros, name) = (host.wall_offset.0, &host.name);
    let way = if micros < 0 { "behind" } else { "ahead" };
    let shifted = (micros != 0).then(|| format!("{} {way}", offset(micros.abs())));
    let errors: Vec<String> =
        shifted.into_iter().chain((host.drift_ppm != 0).then(|| drift(host.drift_ppm))).collect();
    format!("the clock of {name} ({})", errors.join(", "))
}

/// Names the settings that a real product would not have.
fn settings(configuration: &Configuration) -> Option<String> {
    let client = configuration.client();
    let lock = &*client.lock;
    if let Some(retry_timeout) = client.retry_timeout() {
        let given = PatroniTimeouts { ttl: client.requested, loop_wait: client.every, retry_timeout };
        if given.adjusted() != given {
            return Some(format!("Patroni 4.1 would change these settings to {}.", given.adjusted()));
        }
    } else if lock.follows_lease(LockKey::RENEW_DEADLINE)
        && lock.timer(LockKey::RENEW_DEADLINE) != Some(kernel::Span::from_secs(10))
    {
        return Some(NO_DEADLINE.to_owned());
    }
    let granted = configuration.lease().filter(|granted| *granted != lock.ttl().0)?;
    Some(format!("The lock service grants a lease of {}, not {}.", length(granted), length(lock.ttl().0)))
}

/// Describes what the workers do.
fn parties(configuration: &Configuration) -> Vec<String> {
    let (holder, candidate) = (&configuration.holder.name, &configuration.candidate.name);
    let mut notes = vec![format!(
        "{holder} holds the lock and {candidate} waits for it. Each value is for one fault alone, instead of those of the scenario."
    )];
    if configuration.is_leadership() {
        notes.push(LEADERSHIP.to_owned());
        let is_apart = configuration.scenario.worker.iter().any(|one| !configuration.is_on_server(one));
        notes.extend(is_apart.then(|| APART.to_owned()));
    }
    let skips = "skips its run if the lock is taken. Takeovers count until a run gets the lock";
    if let Some(every) = configuration.schedule().map(|schedule| rounded_length(schedule.every)) {
        notes.push(format!(
            "{candidate} runs every {every}, and {skips}. For the other values, except the risks, a run can begin at any time."
        ));
    } else if configuration.scenario.wait(&configuration.candidate) == Wait::Skip {
        notes.push(format!("{candidate} {skips}."));
    }
    let is_assumed = configuration.stores().is_empty();
    notes.push(if is_assumed || configuration.has_any_job {
        let job = rounded_length(configuration.steady_job());
        let how = if configuration.renews() {
            format!("steadily for {job}")
        } else {
            format!("during a job of {job}")
        };
        let store = configuration.steady_store();
        let assumed = if is_assumed { ", an assumed store that checks nothing" } else { "" };
        let limit =
            configuration.hold_limit().filter(|_| configuration.renews()).map_or_else(String::new, |limit| {
                format!(
                    " Renewals end after {}, so a job of nearly that length is at risk from smaller faults.",
                    rounded_length(limit)
                )
            });
        format!("For the risk to data, the holder writes {how} to {store}{assumed}. {REPEATS}{limit}")
    } else {
        format!("For the risk to data, the programs run as they are written. {REPEATS}")
    });
    notes
}

/// Describes the faults.
fn faults(configuration: &Configuration, figures: &[Tolerance]) -> Vec<String> {
    let (lock, mut notes) = (&configuration.scenario.lock, Vec::new());
    if let Some(every) = lock.timer(LockKey::CHECK_EVERY) {
        notes.push(format!(
            "Takeovers include the longest wait for a check, which runs every {}. For the other values, an expired message is back at once.",
            length(every)
        ));
    }
    if configuration.client().is_on(&Path::lock(LockKey::HEALTH_CHECK)) {
        notes.push(HEALTH_CHECK.to_owned());
    }
    let failover = figures.iter().find(|known| known.figure == Figure::TakeoverFailover);
    if failover.is_some_and(|known| known.limit != Limit::NotApplicable) {
        let server = if lock.nodes().len() > 1 { "leader" } else { "server" };
        notes.push(format!(
            "In the failover, the {server} of the lock service is down for {}, at any time before the takeover.",
            length(FAILOVER)
        ));
    }
    notes
}
