//! The settings of client-go's leader election.

use document::product::Preset;

use super::{Timing, Value, because, intervals, key, most_frequent};
use crate::history::{Event, History};
use crate::model::draft::Key;
use crate::model::incident::{Ending, Incident};
use crate::settings::{Origin, Setting, Settings};
use crate::time::{self, Millis, SECOND, duration, length, rounded};
use crate::{Cause, Kind};

pub(super) const LEASE_SETTINGS: [Setting; 3] =
    [Setting::LeaseDuration, Setting::RenewDeadline, Setting::RetryPeriod];
/// Their values in OpenShift, on clusters with several nodes and with one.
const OPENSHIFT: [[Millis; 3]; 2] = [[137_000, 107_000, 26_000], [270_000, 240_000, 60_000]];
/// Their defaults in cert-manager.
const CERT_MANAGER: [Millis; 3] = [60_000, 40_000, 15_000];

/// Returns the settings that the program has logged, unless other inputs contradict them. library-go logs its
/// defaults before it replaces them on a cluster with one node.
pub(super) fn announced(history: &History, settings: &Settings) -> Option<([Millis; 3], Origin)> {
    let (values @ [_, deadline, _], origin) = settings.announced?;
    let stated = LEASE_SETTINGS.map(|setting| settings.get(setting));
    let mut timeouts = history.events.iter().filter_map(|event| event.entry.duration);
    let agrees =
        stated.iter().zip(values).all(|(stated, value)| stated.is_none_or(|(stated, _)| stated == value));
    (agrees && timeouts.all(|timeout| timeout <= deadline)).then_some((values, origin))
}

pub(super) fn timing(
    history: &History,
    incident: Option<&Incident>,
    [ttl, deadline, period]: [Option<Value>; 3],
    program: Option<Preset>,
) -> Timing {
    let failures: Vec<&Event> = incident.iter().flat_map(|incident| incident.outage()).collect();
    let loss = incident.filter(|incident| incident.ending == Ending::Lost).map(|incident| incident.at);
    let is_quick =
        |event: &&Event| matches!(event.entry.cause(), Some(Cause::Refused | Cause::Closed | Cause::Error));
    let quick: Vec<&Event> = failures.iter().copied().filter(is_quick).collect();
    let of_failures = most_frequent(intervals(quick.iter().copied(), 250)).filter(|(_, count)| *count >= 2);
    let of_renewals = || {
        let renewals = history.of(incident?.holder).filter(|event| event.kind == Kind::Renewed);
        // Between only two renewals, an excerpt can lack others. RenewDeadline exceeds 1.2 periods.
        let failing = loss.zip(incident?.renewed).map_or(0, |(loss, renewed)| loss - renewed);
        most_frequent(intervals(renewals, 250))
            .filter(|(period, count)| *count >= 2 || period * 11 / 5 < failing)
    };
    let seen_period =
        of_failures.or_else(of_renewals).map(|(period, _)| period).filter(|period| *period < time::HOUR);
    let timeout = failures.iter().copied().chain(&history.events).find_map(|event| event.entry.duration);
    let failing_for = failures.first().zip(incident).map_or(0, |(first, incident)| incident.at - first.at);
    // The last series of refused requests in which no attempt is missing.
    let unbroken = seen_period.and_then(|period| {
        let series = quick.chunk_by(|a, b| b.entry.continues || b.at - a.at < period * 3 / 2).next_back()?;
        Some(rounded(loss.unwrap_or(series[series.len() - 1].at + 2 * period) - series[0].at, SECOND))
    });
    let known_period = period.as_ref().map(|(period, _)| *period).or(seen_period);
    let least = known_period.map_or(0, |period| period * 6 / 5);
    let fits = |value: &Value| value.0 > least && ttl.as_ref().is_none_or(|(ttl, _)| value.0 < *ttl);
    let of_openshift = |deadline| OPENSHIFT.into_iter().find(|values| values[1] == deadline);
    // Many programs give all their requests one round timeout, which says nothing about the lease.
    let is_of_lease = |timeout: &Millis| {
        let is_round = *timeout > time::MINUTE || [30 * SECOND, 32 * SECOND, time::MINUTE].contains(timeout);
        let is_openshift = of_openshift(*timeout).or(of_openshift(2 * timeout)).is_some();
        // The requests fail for too long for this timeout, but not for the default of RenewDeadline.
        let is_outlasted = (2 * timeout + SECOND..=10 * SECOND).contains(&failing_for);
        // A request can use up its timeout only if RenewDeadline is longer.
        let is_used_up = failures.iter().any(|failure| failure.entry.waited == Some(*timeout));
        !is_outlasted && (!is_round || is_used_up || failing_for >= timeout - SECOND || is_openshift)
    };
    let of_timeout = timeout.filter(is_of_lease).map(|timeout| match timeout {
        10_000 if failing_for < SECOND => because(
            timeout,
            "The requests have a timeout of 10 s, which is RenewDeadline in older programs. In newer ones it is half of it.",
        ),
        _ if failing_for <= timeout + SECOND && of_openshift(timeout).is_some() => because(
            timeout,
            &format!("The requests have a timeout of {}, which is RenewDeadline in OpenShift.", length(timeout)),
        ),
        _ => because(
            2 * timeout,
            &format!("The requests have a timeout of {}, which is usually half of RenewDeadline.", length(timeout)),
        ),
    });
    let usual = of_timeout.as_ref().map_or(10 * SECOND, |(value, _)| *value);
    let has_led = loss.is_some() || incident.is_some_and(|incident| incident.acquired.is_some());
    let of_series = unbroken.filter(|span| has_led && *span > usual + SECOND && *span < time::HOUR);
    // Requests that fail at once show the first attempt, unless the log begins later.
    let of_all_attempts = unbroken.filter(|span| {
        let has_start =
            Some(*span) == timeout || incident.is_some_and(|incident| incident.acquired.is_some());
        let is_whole = failures.first().is_some_and(is_quick) && *span == rounded(failing_for, SECOND);
        loss.is_some() && has_start && is_whole && (10 * SECOND..usual - SECOND).contains(span)
    });
    // If renewals are logged, the last one was RetryPeriod and RenewDeadline before the loss. Without a failed
    // request soon after it, the holder can also have been paused.
    let interval = known_period.unwrap_or(2 * SECOND);
    let trying = incident.filter(|incident| !failures.is_empty() && !incident.was_silent(interval));
    let renewed = trying.and_then(|incident| incident.renewed);
    let of_renewal = loss.zip(renewed).map(|(loss, renewed)| rounded(loss - renewed - interval, SECOND));
    let of_renewal = of_renewal.filter(|span| (span - usual).abs() > SECOND && *span <= 5 * time::MINUTE);
    let is_cert_manager = history.lock.as_ref().is_some_and(|lock| lock.contains("/cert-manager-c"));
    let deadline = deadline
        .or(of_renewal
            .map(|span| {
                because(
                    span,
                    "RetryPeriod and RenewDeadline add up to the time from the last renewal to the loss.",
                )
            })
            .filter(fits))
        .or(of_all_attempts
            .map(|span| because(span, "RenewDeadline is the time from the first failed request to the loss."))
            .filter(fits))
        .or(of_series
            .map(|span| because(span, "RenewDeadline is at least as long as the series of failed requests."))
            .filter(fits))
        .or(of_timeout.filter(fits))
        .or(is_cert_manager
            .then(|| {
                because(CERT_MANAGER[1], "No input gives RenewDeadline. This is cert-manager's default.")
            })
            .filter(fits))
        .or(Some(because(10 * SECOND, "No input gives RenewDeadline. This is its default.")).filter(fits))
        .unwrap_or_else(|| {
            let value = ttl.as_ref().map_or(2 * least, |(ttl, _)| (ttl * 2 / 3).max((ttl + least) / 2));
            because(
                value,
                "No input gives RenewDeadline, and its default of 10 s does not fit the other settings.",
            )
        });
    let of_product = |place: usize| {
        let (product, values) = match is_cert_manager && deadline.0 == CERT_MANAGER[1] {
            true => ("cert-manager", CERT_MANAGER),
            false => ("OpenShift", of_openshift(deadline.0)?),
        };
        let name = LEASE_SETTINGS[place].name();
        Some(because(
            values[place],
            &format!("{product} uses this {name} with a RenewDeadline of {}.", length(deadline.0)),
        ))
    };
    let seen_period = seen_period.filter(|period| period * 6 / 5 < deadline.0);
    let period = period.or_else(|| of_product(2).filter(|_| seen_period.is_none()));
    // A candidate waits for 1 to 2.2 periods, so slow attempts rule out the default.
    let attempts = |party| intervals(history.of(party).filter(|event| event.kind == Kind::Follows), 250);
    let of_candidate = (0..history.parties.len().min(16))
        .flat_map(attempts)
        .min()
        .filter(|gap| seen_period.is_none() && (5 * SECOND..deadline.0 * 6 / 5).contains(gap))
        .map(|gap| {
            because(rounded(gap * 5 / 8, SECOND), "A candidate waits for 1 to 2.2 times RetryPeriod.")
        });
    let period = period.or(of_candidate).unwrap_or_else(|| match seen_period {
        Some(period) => because(period, "RetryPeriod is the interval between the holder's requests."),
        None if deadline.0 > 2_400 => because(2 * SECOND, "No input gives RetryPeriod. This is its default."),
        None => because(
            (deadline.0 / 5).max(1),
            "No input gives RetryPeriod, and its default of 2 s is too long.",
        ),
    });
    let ttl = ttl.or_else(|| of_product(0)).unwrap_or_else(|| match deadline.0 {
        ..15_000 => because(15 * SECOND, "No input gives LeaseDuration. This is its default."),
        deadline => because(
            rounded(deadline * 3 / 2, SECOND),
            "No input gives LeaseDuration. It must exceed RenewDeadline, and is 1.5 times as long by default.",
        ),
    });
    let of_lease = match history.lock.as_deref() {
        Some("kube-system/kube-scheduler") => Some(Preset::KubeScheduler),
        Some("kube-system/kube-controller-manager") => Some(Preset::KubeControllerManager),
        _ => None,
    };
    let program = of_lease.or(program.filter(|program| program.services() == ["kubernetes"]));
    let client = match program {
        Some(Preset::KubeScheduler) => Key::text("client", "kube-scheduler"),
        Some(_) => Key::text("client", "kube-controller-manager"),
        None => Key::text("client", "controller-runtime")
            .assumed("No input names the program. Programs differ in when they release the lease."),
    };
    let mut worker = vec![client];
    let usual_timeout = (deadline.0 / 2).max(SECOND);
    let timeout = timeout.unwrap_or(usual_timeout).min(deadline.0.max(SECOND));
    if timeout != usual_timeout {
        worker.push(Key::text("renew.timeout", duration(timeout)));
    }
    Timing {
        ttl: ttl.0,
        period: period.0,
        deadline: deadline.0,
        timeout,
        client: program.or(Some(Preset::ControllerRuntime)),
        lock: vec![
            Key::text("kind", "kubernetes"),
            key("ttl", ttl),
            key("renew_deadline", deadline),
            key("retry", period),
        ],
        worker,
        stated: Vec::new(),
        origins: Vec::new(),
        spelling: Vec::new(),
        adjustment: None,
    }
}
