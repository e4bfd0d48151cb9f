//! The settings of Patroni.

use document::model::PatroniTimeouts;
use document::product::Preset;

use super::zookeeper::tick;
use super::{Timing, Value, because, intervals, key, most_frequent};
use crate::formats::Reason;
use crate::history::History;
use crate::model::compare::LENGTH_TOLERANCE;
use crate::model::draft::Key;
use crate::model::incident::{Ending, Incident, REQUEST_MAX, next_request};
use crate::settings::Settings;
use crate::time::{self, Millis, SECOND, duration, rounded, span};
use crate::{Cause, Kind};

/// Default of `retry_timeout`.
const RETRY_TIMEOUT: Millis = 10 * SECOND;

/// The leader's attempts to reach the lock service in one cycle.
#[derive(Clone, Copy)]
struct Attempts {
    lasted: Millis,
    /// True if they lasted for `retry_timeout`. Otherwise they give only a lower bound.
    have_run_out: bool,
}

fn attempts(history: &History, incident: &Incident, period: Millis) -> Option<Attempts> {
    if !matches!(incident.ending, Ending::Lost | Ending::Kept) {
        return None;
    }
    let attempts = of_first_cycle(history, incident, period)
        .or_else(|| of_last_cycle(incident, period))
        .or_else(|| of_requests(incident, period))
        .or_else(|| of_demotion(incident, period))?;
    let longest = if attempts.have_run_out { 5 * time::MINUTE } else { time::MINUTE };
    (3 * SECOND..=longest).contains(&attempts.lasted).then_some(attempts)
}

/// Returns the first failed cycle of a leader that goes on after it, as in failsafe mode and in pause mode.
fn of_first_cycle(history: &History, incident: &Incident, period: Millis) -> Option<Attempts> {
    let first = incident.outage().next()?;
    let later = history.of(incident.holder).skip_while(|event| !std::ptr::eq(*event, first));
    let result = later
        .take_while(|event| !event.kind.is_answer() && event.kind != Kind::GaveUp)
        .find(|event| event.kind == Kind::Failsafe || event.shows_candidate())?;
    let last = incident.outage().rfind(|failure| failure.at <= result.at)?;
    let cycle = history
        .of(incident.holder)
        .rfind(|event| event.kind == Kind::Leads && (first.at..last.at).contains(&event.at));
    let lasted = rounded(last.at - next_request(cycle.or(incident.first_cycle)?, period), SECOND);
    Some(Attempts { lasted, have_run_out: last.entry.cause() != Some(Cause::Error) })
}

fn of_last_cycle(incident: &Incident, period: Millis) -> Option<Attempts> {
    // A long silence points to a pause, unless the leader has begun its cycle and kept its lock.
    let is_in_cycle = incident.ending == Ending::Kept && incident.cycle?.kind == Kind::Leads;
    if incident.was_silent(period) && !is_in_cycle {
        return None;
    }
    let last = incident.outage().next_back()?;
    let lasted = rounded(last.at - incident.attempts_begin(period)?, SECOND);
    // Patroni does not repeat a request after a conflict, or after every kind of error.
    let was_answered = last.entry.cause() == Some(Cause::Error) || !incident.failures.last()?.is_outage();
    Some(Attempts { lasted, have_run_out: incident.ending == Ending::Lost && !was_answered })
}

/// Returns what the failed requests alone show, if that is more than the default allows.
fn of_requests(incident: &Incident, period: Millis) -> Option<Attempts> {
    let is_lost = incident.ending == Ending::Lost;
    let waited = incident.outage().filter_map(|failure| failure.entry.waited).max().unwrap_or(0);
    let first = incident.outage().next()?;
    let series = incident.outage().next_back()?.at - first.at + first.entry.waited.unwrap_or(0);
    // The requests of other threads can fail a whole interval before the cycle begins.
    let is_one_cycle = is_lost && series > period + RETRY_TIMEOUT + LENGTH_TOLERANCE;
    let lasted = rounded(if is_one_cycle { series } else { waited }, SECOND);
    (lasted > RETRY_TIMEOUT).then_some(Attempts { lasted, have_run_out: is_lost })
}

/// Returns the cycle that ends with a demotion, if no line shows its requests, and it is longer than the default allows.
fn of_demotion(incident: &Incident, period: Millis) -> Option<Attempts> {
    if !incident.failures.is_empty() || incident.reasons.contains(&Reason::GONE) {
        return None;
    }
    let lasted = rounded(incident.unanswered(period)?.length(), SECOND);
    (RETRY_TIMEOUT + LENGTH_TOLERANCE..=REQUEST_MAX)
        .contains(&lasted)
        .then_some(Attempts { lasted, have_run_out: true })
}

/// Returns `retry_timeout` if no input states it. `room` is the longest one that a stated `ttl` allows.
fn retry_timeout(attempts: Option<Attempts>, of_request: Option<Millis>, room: Option<Millis>) -> Value {
    let Attempts { lasted, have_run_out } = attempts.unwrap_or(Attempts { lasted: 0, have_run_out: false });
    let least = if have_run_out { lasted - 2 * SECOND } else { lasted + SECOND };
    if let Some(time) = of_request.filter(|time| *time >= least) {
        return because(time, "The timeout of a request follows from retry_timeout.");
    }
    if have_run_out {
        return because(
            lasted,
            "retry_timeout is the time for which the leader tried to reach the lock service.",
        );
    }
    let longer = (lasted * 3 / 2).min(room.unwrap_or(Millis::MAX));
    if lasted > RETRY_TIMEOUT && longer > lasted {
        return because(
            longer / SECOND * SECOND,
            "The leader tried for longer than the default of retry_timeout allows.",
        );
    }
    because(RETRY_TIMEOUT, "No input gives retry_timeout. Its default is 10 s.")
}

pub(super) fn timing(
    history: &History,
    incident: Option<&Incident>,
    [ttl, period, deadline]: [Option<Value>; 3],
    settings: &Settings,
) -> Timing {
    let cycles = |party| {
        let of = |kind| intervals(history.of(party).filter(move |event| event.kind == kind), SECOND);
        [of(Kind::Renewed), of(Kind::Follows)].concat()
    };
    // Patroni runs additional cycles after a change of the leader.
    let seen = most_frequent((0..history.parties.len().min(16)).flat_map(cycles).collect()).filter(
        |(period, count)| *period <= 5 * time::MINUTE && (*count >= 3 || (*count == 2 && *period > SECOND)),
    );
    let period = period.unwrap_or_else(|| match seen {
        Some((period, _)) => because(period, "loop_wait is the interval between the cycles in the log."),
        None => because(10 * SECOND, "No input gives loop_wait. This is its default."),
    });
    let attempts = incident.and_then(|incident| attempts(history, incident, period.0));
    let tried_for = attempts.map(|attempts| attempts.lasted);
    let room = ttl.as_ref().map(|(ttl, _)| (ttl - period.0) / 2);
    let deadline = deadline.unwrap_or_else(|| retry_timeout(attempts, settings.retry_timeout, room));
    let ttl = ttl.unwrap_or_else(|| match period.0 + 2 * deadline.0 {
        ..=30_000 => because(30 * SECOND, "No input gives ttl. This is its default."),
        least => {
            because(least, "No input gives ttl. It must be at least loop_wait plus twice retry_timeout.")
        }
    });
    let ([ttl, period, deadline], adjustment) =
        adjusted([ttl, period, deadline], seen.map(|(period, _)| period), tried_for);
    let kind = match settings.service {
        Some((kind, false)) => Key::text("kind", kind),
        Some((kind, true)) => Key::text("kind", kind).assumed("The requests go to its usual port."),
        None => Key::text("kind", "etcd")
            .assumed("Found no name of the lock service. This is the most common one."),
    };
    let mut lock = vec![
        kind.clone(),
        Key::raw("nodes", "[\"n1\"]")
            .assumed("The servers are modelled as one, which the parties reach or not."),
        key("ttl", ttl.clone()),
    ];
    lock.extend((kind.value == "zookeeper").then(|| tick(ttl.0)));
    let timeout = (deadline.0 / 3).max(1);
    let why = deadline.1.map(|why| format!("This is loop_wait plus retry_timeout. {why}"));
    Timing {
        ttl: ttl.0,
        period: period.0,
        deadline: deadline.0,
        timeout,
        client: Some(Preset::Patroni),
        lock,
        worker: vec![
            Key::text("client", "patroni"),
            key("renew.give_up.after", (period.0 + deadline.0, why)),
            key("renew.every", period),
            Key::text("renew.timeout", duration(timeout)),
        ],
        stated: Vec::new(),
        origins: Vec::new(),
        spelling: Vec::new(),
        adjustment,
    }
}

/// Returns `ttl`, `loop_wait` and `retry_timeout` as Patroni runs with them, and a sentence if it does not accept them.
/// Old versions take any values, which the cycles and the attempts in a log can show.
fn adjusted(
    values: [Value; 3],
    cycle: Option<Millis>,
    tried_for: Option<Millis>,
) -> ([Value; 3], Option<String>) {
    let [ttl, loop_wait, retry_timeout] = values.each_ref().map(|(value, _)| span(*value));
    let given = PatroniTimeouts { ttl, loop_wait, retry_timeout };
    let used = given.adjusted();
    if used == given {
        return (values, None);
    }
    let rule = format!("Patroni 4.1 does not accept these settings, and runs with {used}.");
    let is_refuted = cycle.is_some_and(|cycle| span(cycle) != used.loop_wait)
        || tried_for.is_some_and(|time| span(time - SECOND) > used.retry_timeout);
    if is_refuted {
        return (
            values,
            Some(format!("{rule} The log does not fit that, so the scenario has them unchanged.")),
        );
    }
    let mut values = values;
    for (value, used) in values.iter_mut().zip([used.ttl, used.loop_wait, used.retry_timeout]) {
        if span(value.0) != used {
            let why =
                "Patroni changes its settings to fit its minimums and loop_wait + 2 × retry_timeout ≤ ttl.";
            *value = because(used.display_micros() / 1_000, why);
        }
    }
    (values, Some(format!("{rule} The scenario has the changed values.")))
}
