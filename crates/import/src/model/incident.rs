//! Finds the incident in a history.

use document::text::join_words;

use super::compare::{LENGTH_TOLERANCE, TICK};
use crate::formats::{Family, Nuance, Reason};
use crate::history::{DEMOTION_MAX, Event, History, SILENCE_MAX, request_for};
use crate::time::{MINUTE, Millis, SECOND, length};
use crate::{Cause, Kind};

/// Longest time between two failed requests of one outage, in addition to the timeout of a request.
const FAILURE_GAP: Millis = 35 * SECOND;
/// Longest time between two failed requests of one outage for ZooKeeper's client, which can be silent for a whole session.
const SESSION_MAX: Millis = 30 * MINUTE;
/// Longest time for which a request is taken to have waited, if its line gives no timeout.
pub(super) const REQUEST_MAX: Millis = 30 * SECOND;
/// Time by which a request can fail later than its period and its timeout explain.
const REQUEST_SLACK: Millis = 5 * SECOND;
/// Time after a loss in which a failed request still shows its cause.
const AFTERMATH: Millis = 5 * SECOND;
/// Time within which a client of ZooKeeper connects again if a server can be reached.
pub(super) const RECONNECT: Millis = 5 * SECOND;
/// Session timeout that Curator gets by default.
pub(super) const USUAL_SESSION: Millis = 40 * SECOND;

/// End of the holder's term.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Ending {
    /// The holder gave up.
    Lost,
    /// The holder began an orderly stop.
    ShutDown,
    /// The term ended, and no line of the holder tells why.
    Replaced,
    /// Requests of the holder failed or it was paused, and no line shows that it lost the lock.
    Kept,
}

/// A time in which the lines show that a party had no answer from the lock service.
#[derive(Clone, Copy)]
pub(crate) struct Silence<'a> {
    /// The line that shows it.
    pub(crate) line: &'a Event,
    /// Latest time of the last answer before it.
    pub(crate) answered: Millis,
    pub(crate) from: Millis,
    pub(crate) until: Millis,
}

impl<'a> Silence<'a> {
    /// Returns the time for which the line of a failed request says that it has waited.
    pub(super) fn stated_in(line: &'a Event) -> Option<Self> {
        let entry = &line.entry;
        let length = if entry.writer.family == Family::Zookeeper { entry.duration } else { entry.waited };
        let from = line.first_reported() - length?;
        Some(Self { line, answered: from, from, until: line.at })
    }

    pub(crate) fn length(self) -> Millis {
        self.until - self.from
    }
}

pub(crate) struct Incident<'a> {
    pub(crate) holder: usize,
    pub(crate) ending: Ending,
    /// The loss, the stop, the first line after a change of the holder, the last failed request, or the pause.
    pub(crate) event: &'a Event,
    /// Time of `event`; for a demotion, of its start.
    pub(crate) at: Millis,
    /// The holder's failed requests that lead up to `event`.
    pub(crate) failures: Vec<&'a Event>,
    /// The holder's first failed request just after a loss, or its release, if no earlier line names a cause.
    pub(crate) aftermath: Option<&'a Event>,
    /// The holder's last acquisition before `event`.
    pub(crate) acquired: Option<Millis>,
    /// The holder's last renewal before the failures, if renewals are logged.
    pub(crate) renewed: Option<Millis>,
    /// The last line that shows it as the holder before its last failed request.
    pub(super) cycle: Option<&'a Event>,
    /// The holder's last line before its first failed request, if that is a renewal or a part of a cycle.
    pub(super) first_cycle: Option<&'a Event>,
    /// The next acquisition by any party.
    pub(crate) next: Option<&'a Event>,
    /// Causes that the holder's lines name, in their order.
    pub(crate) reasons: Vec<&'static Reason>,
    /// Advice, if a cause that other durations do not repair prevails.
    pub(crate) advice: Option<&'static str>,
    /// The longest pause that a monitor has reported around the incident.
    pub(crate) pause: Option<&'a Event>,
    /// The holder's failed attempt to release the lease at the end of its term.
    pub(crate) release: Option<&'a Event>,
    /// The first answer that the holder's session has after `event`.
    pub(crate) reconnection: Option<&'a Event>,
    /// True if requests of client-go or Patroni have failed, and no line shows that they were those of a holder.
    pub(crate) is_presumed: bool,
}

impl<'a> Incident<'a> {
    /// Returns the first loss; otherwise the first change of the holder, the holder's longest series of
    /// failed requests, or the longest pause.
    pub(crate) fn find(history: &'a History) -> Option<Self> {
        let loss = history.events.iter().find(|event| event.kind == Kind::GaveUp);
        let (holder, ending, event) = loss
            .map(|loss| (loss.party, Ending::Lost, loss))
            .or_else(|| change(history))
            .or_else(|| survived(history))
            .or_else(|| paused(history))?;
        let is_own = |other: &&Event| history.family != Family::Zookeeper || is_same_session(other, event);
        let before = history.of(holder).rev().filter(|other| other.at <= event.at).filter(is_own);
        // Lines of one millisecond keep their order.
        let before = before
            .filter(|other| other.at < event.at || std::ptr::from_ref(*other) <= std::ptr::from_ref(event));
        let mut failures: Vec<&Event> = Vec::new();
        let mut later = event;
        for earlier in
            before.clone().take_while(|other| !other.kind.is_answer() && other.kind != Kind::Waiting)
        {
            if matches!(earlier.kind, Kind::RequestFailed | Kind::Suspended) {
                let is_demotion = later.entry.nuance == Nuance::Late && later.at - earlier.at < DEMOTION_MAX;
                let is_in_session =
                    history.family == Family::Zookeeper && later.at - earlier.at < SESSION_MAX;
                if !belong_together(earlier, later) && !is_demotion && !is_in_session {
                    break;
                }
                failures.push(earlier);
                later = earlier;
            }
        }
        // The answer that a session has expired is the loss itself, not its cause.
        failures.retain(|failure| history.family != Family::Zookeeper || failure.is_outage());
        failures.reverse();
        let previous = before.clone().nth(1).filter(|previous| event.at - previous.at < MINUTE);
        let read = previous.filter(|previous| previous.kind == Kind::Follows);
        let is_late = ending == Ending::Lost && event.entry.nuance == Nuance::Late;
        let at = if is_late { failures.last().copied().or(read).unwrap_or(event).at } else { event.at };
        // The loss can follow at once after the last line.
        let is_last_line = history.of(holder).next_back().is_some_and(|last| std::ptr::eq(last, event));
        let loss = if ending == Ending::Lost || is_last_line { at } else { at + MINUTE };
        let mut reasons = reasons(failures.iter().copied().chain([event]), loss);
        if ending == Ending::Lost && reasons.is_empty() && read.is_some() {
            reasons.push(Reason::GONE);
        }
        let after = history.of(holder).filter(|other| std::ptr::from_ref(*other) > std::ptr::from_ref(event));
        let release = after
            .clone()
            .take_while(|other| other.at - event.at < 5 * MINUTE && other.kind != Kind::Acquired)
            .chain(failures.iter().copied().filter(|_| ending != Ending::Kept))
            .find(|other| other.entry.nuance == Nuance::Release);
        let reconnection = after.clone().filter(is_own).find(|other| other.kind == Kind::Connected);
        let goes_on = after.clone().find(|other| other.kind != Kind::RequestFailed);
        let has_led = before.clone().any(Event::shows_holder)
            || goes_on.is_some_and(|next| matches!(next.kind, Kind::Leads | Kind::Renewed));
        let is_presumed = ending == Ending::Kept && history.family != Family::Zookeeper && !has_led;
        // Old versions of client-go log the request that was under way after the loss.
        let aftermath = after
            .take_while(|other| other.at - event.at < AFTERMATH && !other.kind.is_answer())
            .chain(release)
            .find(|other| other.is_outage() && other.entry.reason.is_some())
            .filter(|_| ending == Ending::Lost && reasons.is_empty() && history.family != Family::Zookeeper);
        reasons.extend(aftermath.and_then(|failure| failure.entry.reason));
        let vague = event.entry.reason.filter(|reason| reason.is_vague() && *reason != Reason::DEADLINE);
        reasons.extend(vague.filter(|_| reasons.is_empty()));
        let first = failures.first().map_or(at, |first| first.at);
        // A monitor reports a pause at its end, so its line can follow those of the client.
        let is_near = |pause: &&Event| {
            pause.kind == Kind::Paused
                && pause.entry.writer == event.entry.writer
                && (first - MINUTE..at + 5 * SECOND).contains(&pause.at)
        };
        let pause = history.events.iter().filter(is_near).max_by_key(|pause| pause.entry.duration);
        let last = |kind| before.clone().find(|other| other.kind == kind).map(|other| other.at);
        let (acquired, renewed) = (last(Kind::Acquired), last(Kind::Renewed));
        let last_failure = failures.iter().rfind(|failure| failure.is_outage());
        let cycle = last_failure
            .and_then(|last| before.clone().find(|other| other.kind.holds() && other.at < last.at));
        let first_failure = failures.iter().copied().find(|failure| failure.is_outage()).unwrap_or(event);
        let first_cycle = before
            .clone()
            .filter(|other| {
                std::ptr::from_ref(*other) < std::ptr::from_ref(first_failure) && !other.is_inferred
            })
            .find(|other| !matches!(other.kind, Kind::RequestFailed | Kind::Failsafe))
            .filter(|other| match other.kind {
                Kind::Leads | Kind::Renewed => first_failure.at - other.at < SILENCE_MAX,
                // An excerpt often has a promotion without the cycles after it.
                Kind::Acquired => history.family == Family::Patroni && first_failure.at - other.at < MINUTE,
                _ => false,
            });
        let since = acquired.max(renewed).unwrap_or(event.at - 10 * MINUTE);
        let next = history.events.iter().find(|next| {
            next.kind == Kind::Acquired && next.at > since && (next.party != holder || next.at >= event.at)
        });
        let next = next.filter(|next| ending != Ending::Kept && next.at < event.at + 10 * MINUTE);
        Some(Self {
            holder,
            ending,
            event,
            at,
            advice: advice(failures.iter().copied().chain(aftermath), &reasons),
            reasons,
            pause,
            release,
            reconnection,
            is_presumed,
            failures,
            aftermath,
            acquired,
            renewed: renewed.filter(|at| Some(*at) >= acquired),
            cycle,
            first_cycle,
            next,
        })
    }

    /// Returns the failed requests that point to an outage.
    pub(crate) fn outage(&self) -> impl DoubleEndedIterator<Item = &'a Event> + Clone {
        self.failures.iter().copied().filter(|failure| failure.is_outage())
    }

    /// Returns the time at which the holder sent its first request after `cycle`.
    pub(super) fn attempts_begin(&self, period: Millis) -> Option<Millis> {
        self.cycle.map(|cycle| next_request(cycle, period))
    }

    /// Returns the time from the holder's first request after `first_cycle` to its last failed one, or to its loss. A log
    /// that has one cycle or renewal has all of them.
    pub(crate) fn unanswered(&self, period: Millis) -> Option<Silence<'a>> {
        let line = self.first_cycle?;
        let from = next_request(line, period);
        let until = if self.ending == Ending::Lost { self.at } else { self.outage().next_back()?.at };
        let shown = self.renewed.filter(|at| (from - period - LENGTH_TOLERANCE..from).contains(at));
        (from < until).then_some(Silence { line, answered: shown.unwrap_or(from - period), from, until })
    }

    /// Returns the time for which a client of ZooKeeper had no connection to a session that it kept.
    pub(super) fn disconnected(&self) -> Option<Silence<'a>> {
        let (from, line) = (self.failures.first()?.at, self.reconnection?);
        let is_known = self.ending == Ending::Kept && line.at - self.at < SILENCE_MAX;
        is_known.then_some(Silence { line, answered: from, from, until: line.at })
    }

    /// Returns whether the holder was silent before its failed requests for longer than one request explains.
    pub(super) fn was_silent(&self, period: Millis) -> bool {
        let (Some(cycle), Some(sent)) = (self.cycle, self.attempts_begin(period)) else { return false };
        let first = self.outage().find(|failure| failure.at > cycle.at);
        first.is_some_and(|first| {
            let longest = first.entry.duration.unwrap_or(REQUEST_MAX).max(first.entry.waited.unwrap_or(0));
            first.at - sent > longest + REQUEST_SLACK
        })
    }

    /// Returns the time for which a client of ZooKeeper had heard nothing from its server.
    pub(crate) fn silence(&self) -> Option<Millis> {
        self.failures.iter().find_map(|failure| failure.entry.duration)
    }

    /// Returns whether a client of ZooKeeper stalled while it reported its first failure.
    pub(crate) fn has_stalled(&self) -> bool {
        self.failures.first().is_some_and(|first| first.stall.is_some())
    }

    /// Returns the time of the last answer to a client of ZooKeeper, if its first failure gives that.
    pub(crate) fn last_heard(&self) -> Option<Millis> {
        let first = self.failures.first()?;
        Some(first.first_reported() - first.entry.duration?)
    }

    /// Returns whether a client of ZooKeeper has reported its silence later than a running one with this timeout does.
    pub(crate) fn has_noticed_late(&self, timeout: Millis) -> bool {
        let Some(first) = self.failures.first() else { return false };
        let usual = if first.entry.nuance == Nuance::Expired { 2 * timeout } else { timeout };
        first.entry.duration.is_some_and(|silence| silence > usual + SECOND.max(usual / 10))
    }

    /// Returns whether the first silence was too long for a session, and no line tells what became of that session.
    pub(crate) fn outlasts_session(&self, ttl: Millis) -> bool {
        let is_open = self.ending == Ending::Kept && self.reconnection.is_none();
        is_open && self.last_heard().is_some_and(|heard| self.failures[0].at - heard > ttl + TICK)
    }

    /// Returns whether the loss is a server's answer that the session had already expired.
    pub(crate) fn was_told(&self) -> bool {
        self.event.entry.nuance == Nuance::Told
    }

    /// Returns the causes that the lines name, as they follow "The log shows".
    pub(crate) fn logged(&self) -> Option<String> {
        let pause = self.pause.and_then(|pause| pause.entry.duration);
        let pause = pause.map(|pause| format!("a pause of the process of {}", length(pause)));
        let labels: Vec<&str> = pause
            .as_deref()
            .into_iter()
            .chain(self.reasons.iter().map(|reason| reason.label))
            .take(3)
            .collect();
        (!labels.is_empty()).then(|| join_words(&labels, "and"))
    }
}

/// Returns the advice for a cause that other durations do not repair, if most of the failures with one of the `reasons`
/// have that cause.
pub(crate) fn advice<'a>(
    failures: impl Iterator<Item = &'a Event>,
    reasons: &[&Reason],
) -> Option<&'static str> {
    let named = failures.filter_map(|failure| failure.entry.reason).filter(|reason| reasons.contains(reason));
    let (lasting, passing): (Vec<&Reason>, Vec<&Reason>) =
        named.partition(|reason| !reason.advice.is_empty());
    if lasting.len() > passing.len() { Some(lasting[0].advice) } else { None }
}

/// Returns the different causes that some lines name, except for vague ones. A request that was not sent at the
/// instant of the `loss` counts only without other causes.
pub(crate) fn reasons<'a>(events: impl Iterator<Item = &'a Event>, loss: Millis) -> Vec<&'static Reason> {
    let (mut reasons, mut late) = (Vec::new(), None);
    for event in events {
        match event.entry.reason {
            Some(reason) if reason.cause == Cause::NotSent && loss - event.at < SECOND => {
                late = Some(if reason == Reason::RATE_LIMITER { Reason::TOO_LATE } else { reason });
            }
            Some(reason) if !reason.is_vague() && !reasons.contains(&reason) => reasons.push(reason),
            _ => {}
        }
    }
    if reasons.is_empty() { late.into_iter().collect() } else { reasons }
}

/// Returns the time of a holder's next request after a line. Patroni renews at once when it has read its own name.
pub(super) fn next_request(cycle: &Event, period: Millis) -> Millis {
    if cycle.kind == Kind::Leads { cycle.at } else { cycle.at + period }
}

fn is_same_session(one: &Event, other: &Event) -> bool {
    one.entry.subject.as_ref().zip(other.entry.subject.as_ref()).is_none_or(|(one, other)| one == other)
}

/// Returns whether two events of a party can be part of one outage.
pub(crate) fn belong_together(earlier: &Event, later: &Event) -> bool {
    let timeout = earlier.entry.duration.max(later.entry.duration).unwrap_or(0).min(4 * MINUTE);
    let timeout = timeout.max(later.entry.waited.unwrap_or(0));
    later.entry.continues || later.continues_outage || later.at - earlier.at <= FAILURE_GAP + timeout
}

/// Returns the holder after an event.
pub(super) fn holder_after(holder: Option<usize>, event: &Event) -> Option<usize> {
    match event.kind {
        _ if event.shows_holder() => Some(event.party),
        Kind::Follows | Kind::ShutDown | Kind::GaveUp if holder == Some(event.party) => None,
        _ => holder,
    }
}

fn change(history: &History) -> Option<(usize, Ending, &Event)> {
    let mut holder = None;
    let mut has_restarted = false;
    // A change that no acquisition shows.
    let mut implied = None;
    let releases: Vec<&Event> =
        history.events.iter().filter(|event| event.entry.nuance == Nuance::Release).collect();
    let is_release_of = |release: &Event, stop: &Event| {
        release.party == stop.party && (0..MINUTE).contains(&(release.at - stop.at))
    };
    for event in &history.events {
        match (holder, event.kind) {
            (Some(old), Kind::ShutDown) if old == event.party => return Some((old, Ending::ShutDown, event)),
            // Only a leader demotes itself.
            (None, Kind::ShutDown)
                if history.family == Family::Patroni && event.entry.nuance != Nuance::OfDatabase =>
            {
                return Some((event.party, Ending::ShutDown, event));
            }
            // Only a holder releases the lease.
            (None, Kind::ShutDown) if releases.iter().any(|release| is_release_of(release, event)) => {
                return Some((event.party, Ending::ShutDown, event));
            }
            (Some(old), Kind::Waiting | Kind::Follows) if old == event.party => {
                has_restarted |= event.kind == Kind::Waiting;
                implied = implied.or(Some((old, Ending::Replaced, event)));
            }
            (Some(old), Kind::Acquired) if old != event.party || has_restarted => {
                return Some((old, Ending::Replaced, event));
            }
            (Some(old), kind) if kind.holds() && old != event.party => {
                implied = implied.or(Some((old, Ending::Replaced, event)));
            }
            _ => {}
        }
        holder = holder_after(holder, event);
    }
    implied
}

fn survived(history: &History) -> Option<(usize, Ending, &Event)> {
    let mut holder = None;
    let mut is_candidate = vec![false; history.parties.len()];
    // The first and the last failure of each party's current series.
    let mut series: Vec<Option<(Millis, &Event)>> = vec![None; history.parties.len()];
    let mut longest: Option<(Millis, &Event)> = None;
    for event in &history.events {
        holder = holder_after(holder, event);
        if event.kind.holds() || matches!(event.kind, Kind::Waiting | Kind::Follows | Kind::ShutDown) {
            is_candidate[event.party] = !event.kind.holds();
        }
        let series = &mut series[event.party];
        if event.kind.is_answer() {
            *series = None;
        }
        let may_hold = holder.is_none_or(|holder| holder == event.party) && !is_candidate[event.party];
        // A client of ZooKeeper that has no session yet cannot hold a lock.
        let has_session = history.family != Family::Zookeeper
            || event.entry.subject.is_some()
            || event.kind == Kind::Suspended;
        let is_throttled = event.entry.reason == Some(Reason::RATE_LIMITER);
        if (event.is_outage() || is_throttled) && may_hold && has_session {
            let first = series
                .filter(|(_, last)| belong_together(last, event))
                .map_or(event.first_reported(), |(first, _)| first);
            *series = Some((first, event));
            if longest.is_none_or(|(length, _)| event.at - first > length) {
                longest = Some((event.at - first, event));
            }
        }
    }
    longest.map(|(_, last)| (last.party, Ending::Kept, last))
}

/// Returns whether a pause is long enough to endanger a session. A shorter one only happens to be near an incident.
pub(super) fn endangers(pause: Millis, session: Millis) -> bool {
    3 * pause >= session
}

fn paused(history: &History) -> Option<(usize, Ending, &Event)> {
    let pauses = history.events.iter().filter(|event| event.kind == Kind::Paused);
    let longest = pauses.max_by_key(|pause| pause.entry.duration)?;
    let opened = history.timeouts.iter().rfind(|opened| opened.party == longest.party);
    let opened = opened.or_else(|| request_for(&history.requests, longest));
    let session = opened.and_then(|opened| opened.entry.duration).unwrap_or(USUAL_SESSION);
    endangers(longest.entry.duration?, session).then_some((longest.party, Ending::Kept, longest))
}
