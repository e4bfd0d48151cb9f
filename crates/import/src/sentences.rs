//! Says what the lines show.

use document::product::Preset;
use document::text::{count, join_words, possessive};

use crate::formats::{Family, Nuance, Reason};
use crate::history::{Event, History};
use crate::model::compare::Mismatch;
use crate::model::incident::{Ending, Incident, advice, belong_together, reasons};
use crate::model::timing::Timing;
use crate::settings::Settings;
use crate::time::{self, DAY, Millis, SECOND, length};
use crate::{Cause, Fact, FactValue, Input, Kind};

/// Further losses that the answer names.
const LOSSES_MAX: usize = 5;
/// Events that the document marks.
const MARKS_MAX: usize = 24;
/// Longest wait for a failed request that the answer does not mention.
const UNREMARKABLE_WAIT: Millis = 6 * SECOND;
/// Beginning of the lesson steps that record the events of a log.
const MARK_PREFIX: &str = "In the log ";

/// Returns the answer, without what the simulation shows.
pub(crate) fn answer(
    history: &History,
    incident: Option<&Incident>,
    timing: &Timing,
    settings: &Settings,
) -> Vec<String> {
    let mut sentences = match incident {
        Some(incident) => of_incident(history, incident, timing),
        None if history.events.is_empty() => Vec::new(),
        None => without_incident(history),
    };
    sentences.extend(earlier_demotion(history));
    if incident.is_some() && timing.client == Some(Preset::CuratorLatch) {
        sentences.push("A line names LeaderLatch or LeaderSelector, which by default give up as soon as the connection is lost.".to_owned());
    }
    if !timing.stated.is_empty() {
        sentences.push(format!("The input gives {}.", join_words(&timing.stated, "and")));
    } else if history.events.is_empty() {
        sentences.push("The input sets no durations, so the scenario has the defaults.".to_owned());
    }
    sentences.extend(timing.adjustment.clone());
    if history.family == Family::Patroni {
        sentences.extend(settings.modes.iter().map(|mode| (*mode).to_owned()));
    }
    if settings.is_off {
        sentences.push("The input switches leader election off. The scenario has it on.".to_owned());
    }
    let mut configured = history.inputs.iter().filter_map(|input| input.configured);
    if let Some(other) = configured.find(|family| *family != history.family) {
        sentences.push(format!("The settings of {} were not used.", other.name()));
    }
    sentences.extend(
        settings
            .conflicts
            .iter()
            .map(|setting| format!("{} has several values; the last one counts.", setting.name())),
    );
    sentences.extend(settings.unreadable.iter().map(|why| format!("{why}; it was not used.")));
    if let Some((party, by)) = history.moved {
        sentences.push(format!(
            "{} log seems to have another time zone: its times were moved by {}.",
            possessive(&history.parties[party]),
            time::zone(by)
        ));
    }
    sentences.extend(history.notes.iter().cloned());
    sentences
}

/// Asks for the lines of the first demotion whose start is not in the log.
fn earlier_demotion(history: &History) -> Option<String> {
    let demoted = history.events.iter().find(|event| event.kind == Kind::Demoted)?;
    let has_led =
        |event: &&Event| event.at < demoted.at && matches!(event.kind, Kind::Acquired | Kind::Renewed);
    let time = match history.of(demoted.party).rfind(has_led) {
        Some(led) => format!("after {}", when(history, led.at)),
        None => "before its log begins".to_owned(),
    };
    Some(format!(
        "Line {} shows that {} was demoted {time}. To find the cause, import the earlier lines too: those before {}.",
        demoted.entry.line.number,
        history.parties[demoted.party],
        when(history, demoted.at)
    ))
}

/// Says which input each party comes from, and what was not used. The document does not get these sentences,
/// because they have paths.
pub(crate) fn inputs(history: &History, inputs: &[Input]) -> Vec<String> {
    let of = |(party, name): (usize, &String)| {
        let input = history.of(party).find(|event| !event.is_inferred)?.entry.writer.input;
        Some(format!("{name} in {}", history.inputs[input].name))
    };
    let mut sentences = Vec::new();
    if history.inputs.len() > 1 && (2..=8).contains(&history.parties.len()) {
        let parties: Vec<String> = history.parties.iter().enumerate().filter_map(of).collect();
        sentences.push(format!("The parties are {}.", join_words(&parties, "and")));
    }
    for Input { name, is_used, unread, unlisted, first_unread, preset, .. } in inputs {
        if !is_used {
            let preset =
                preset.map_or_else(String::new, |preset| format!(" Its product has the preset `{preset}`."));
            sentences.push(format!("Nothing in {name} was used.{preset}"));
        }
        if let Some(first) = first_unread {
            let more = if *unread > 1 { format!(" and {} more", count(unread - 1)) } else { String::new() };
            sentences.push(format!("Not understood, but possibly relevant: line {first}{more} in {name}."));
        }
        if *unlisted > 0 {
            sentences
                .push(format!("The list leaves out {} of them: cut the log to see more.", count(*unlisted)));
        }
    }
    sentences
}

/// Names the causes in the lines, unless the fate of the requests says as much.
fn causes(reasons: &[&Reason], advice: Option<&str>) -> Option<String> {
    let labels: Vec<&str> = reasons.iter().map(|reason| reason.label).collect();
    let text = format!("The log shows {}. {}", join_words(&labels, "and"), advice.unwrap_or_default());
    reasons.iter().any(|reason| !reason.is_plain()).then(|| text.trim_end().to_owned())
}

/// Formats a time, with its date if the log covers more than half a day.
fn when(history: &History, at: Millis) -> String {
    let span =
        history.events.first().zip(history.events.last()).map_or(0, |(first, last)| last.at - first.at);
    match history.date(at) {
        date if span > DAY / 2 && !date.is_empty() => format!("{} on {date}", time::second(at)),
        _ => time::second(at),
    }
}

/// Says what became of requests: "were refused", "timed out or were refused".
fn fate<'a>(failures: impl Iterator<Item = &'a Event>) -> String {
    let mut fates: Vec<&str> = Vec::new();
    for reason in failures.filter_map(|failure| failure.entry.reason) {
        let fate = match reason.cause {
            Cause::Refused if reason == Reason::REFUSED => "were refused",
            Cause::Refused => "did not reach the server",
            Cause::Timeout => "timed out",
            Cause::Closed => "lost their connection",
            Cause::Error => "got errors",
            Cause::Conflict | Cause::NotSent | Cause::Gone => continue,
        };
        if !fates.contains(&fate) {
            fates.push(fate);
        }
    }
    if fates.is_empty() { "failed".to_owned() } else { join_words(&fates, "or") }
}

fn period(history: &History, first: &Event, last: &Event) -> String {
    match (when(history, first.first_reported()), when(history, last.first_reported())) {
        (from, to) if from == to => format!("at {from}"),
        (from, to) => format!("from {from} to {to}"),
    }
}

fn paused(history: &History, pause: &Event) -> String {
    let lasted = length(pause.entry.duration.unwrap_or_default());
    format!("The JVM, the process or the host was paused for {lasted} until {}.", when(history, pause.at))
}

fn of_incident(history: &History, incident: &Incident, timing: &Timing) -> Vec<String> {
    let (holder, at) = (&history.parties[incident.holder], when(history, incident.at));
    let is_session = history.family == Family::Zookeeper;
    // After a stall, Curator's line is late as well.
    let is_timely = |failure: &&Event| failure.kind != Kind::Suspended || !incident.has_stalled();
    let outage = incident.outage().filter(is_timely).chain(incident.aftermath);
    let is_at_deadline = incident.event.entry.reason.is_some_and(Reason::is_deadline);
    let failed = outage.clone().next().zip(outage.clone().next_back());
    let failed = failed
        .map(|(first, last)| format!("requests {} {}", fate(outage.clone()), period(history, first, last)));
    let loss = if is_session { "lost its session" } else { "gave up" };
    let logged_at = when(history, incident.event.at);
    let loss_at = match incident.event.entry.nuance {
        Nuance::Late if at != logged_at => format!("{loss} between {at} and {logged_at}"),
        Nuance::Late | Nuance::LastWords => format!("{loss} by {at}"),
        _ => format!("{loss} at {at}"),
    };
    let mut sentences = vec![match (incident.ending, failed) {
        (Ending::Lost, Some(failed)) => format!("{holder} {loss_at}; its {failed}."),
        (Ending::Lost, None) if is_at_deadline => {
            format!("{holder} {loss_at}; its renewal ran into its deadline.")
        }
        (Ending::Lost, None) => {
            format!("{holder} {loss_at}; the import found no request that was refused or timed out.")
        }
        (Ending::ShutDown, _) if !incident.reasons.is_empty() => {
            format!("{holder} held the lock and stepped down at {at}.")
        }
        (Ending::ShutDown, _) => format!("{holder} held the lock and began an orderly stop at {at}."),
        (Ending::Replaced, None) if incident.event.entry.nuance == Nuance::Requested => {
            format!("{holder} held the lock until a switchover or a manual failover.")
        }
        (Ending::Replaced, None) => {
            format!("{holder} held the lock, and no line shows how its term ended before {at}.")
        }
        (Ending::Kept, None) if incident.event.kind == Kind::Paused => {
            format!("{holder} was paused. The import found no line in which it {loss}.")
        }
        (_, failed) => format!(
            "{} {}. The import found no line in which it {loss}.",
            possessive(holder),
            failed.unwrap_or("requests failed".to_owned())
        ),
    }];
    sentences.extend(causes(&incident.reasons, incident.advice));
    // The times of the failed requests alone would make the outage look shorter.
    if let Some((silence, first)) = incident.unanswered(timing.period).zip(incident.outage().next())
        && first.at - silence.from > UNREMARKABLE_WAIT
    {
        let (from, until) = (silence.line.at, silence.until);
        sentences.push(format!(
            "No line shows an answer to it in the {} from {} to {}.",
            length(until - from),
            when(history, from),
            when(history, until)
        ));
    }
    let read = history.of(incident.holder).rfind(|event| event.at <= incident.at && event.kind.is_answer());
    if let Some(leader) = read.and_then(|read| read.entry.leader.as_ref())
        && incident.reasons.contains(&Reason::GONE)
    {
        sentences.push(format!("It had read that {leader} held the lock."));
    }
    if let Some(pause) = incident.pause {
        sentences.push(paused(history, pause));
    } else if incident.reasons == [Reason::TOO_LATE] {
        sentences.push(
            "It rejects every request then, so the cause can also be a pause or a slow lock service."
                .to_owned(),
        );
    } else if incident.reasons.is_empty() && is_at_deadline {
        sentences.push(
            "The lines do not show whether its requests failed, were slow, or were held up by a pause."
                .to_owned(),
        );
    } else if incident.reasons.is_empty() && matches!(incident.ending, Ending::Lost | Ending::Kept) {
        sentences.push("The import found no cause in these lines.".to_owned());
    }
    if incident.was_told() {
        sentences.push("The server had ended the session before.".to_owned());
    }
    if is_session {
        sentences.extend(of_silence(incident, timing));
    }
    if is_session || incident.is_presumed {
        sentences.push("The scenario assumes that it held the lock.".to_owned());
    }
    if history.of(incident.holder).any(|event| event.kind == Kind::Failsafe) {
        sentences.push(
            "A line shows that it stayed leader in failsafe mode, which the scenario does not have."
                .to_owned(),
        );
    }
    if let Some(release) = incident.release {
        sentences.push(format!("Its release of the lease failed at {}.", when(history, release.at)));
    }
    let is_late_stop = |event: &&Event| {
        event.kind == Kind::Stopped && (SECOND..time::MINUTE).contains(&(event.at - incident.at))
    };
    if let Some(stop) = history.of(incident.holder).find(is_late_stop) {
        sentences.push(format!("It stopped only at {}.", when(history, stop.at)));
    }
    let later = history.of(incident.holder).filter(|event| event.at > incident.event.at);
    let is_before_next = |event: &Event| incident.next.is_none_or(|next| event.at <= next.at);
    let named = later.take_while(|event| event.kind == Kind::Leads && is_before_next(event)).last();
    if let Some(named) =
        named.filter(|named| incident.ending == Ending::Lost && named.at - incident.at > 5 * SECOND)
    {
        sentences
            .push(format!("The lock service still had it as the holder at {}.", when(history, named.at)));
    }
    if let Some(next) = incident.next {
        let again = if next.party == incident.holder { " again" } else { "" };
        let early = match incident.at - next.at {
            lead if lead > if next.entry.stamp.is_coarse { SECOND } else { 0 }
                && incident.ending == Ending::Lost =>
            {
                format!(", {} before {holder} gave up", length(lead))
            }
            _ => String::new(),
        };
        let at_or_by = if next.is_inferred { "by" } else { "at" };
        sentences.push(format!(
            "{} acquired the lock{again} {at_or_by} {}{early}.",
            history.parties[next.party],
            when(history, next.at)
        ));
    }
    let losses = history.events.iter().filter(|event| event.kind == Kind::GaveUp);
    let total = losses.clone().count();
    if total > 1 {
        let name = |loss: &Event| format!("{} at {}", history.parties[loss.party], when(history, loss.at));
        let mut others: Vec<String> = losses.skip(1).take(LOSSES_MAX).map(name).collect();
        if total - 1 > LOSSES_MAX {
            others.push(format!("{} more", count((total - 1 - LOSSES_MAX) as u64)));
        }
        sentences.push(format!(
            "The scenario has the first of {} losses. Later: {}.",
            count(total as u64),
            join_words(&others, "and")
        ));
    }
    sentences
}

/// Says what follows from the time for which a client of ZooKeeper had no answer.
fn of_silence(incident: &Incident, timing: &Timing) -> Vec<String> {
    let Some(silence) = incident.silence() else { return Vec::new() };
    let session = length(timing.ttl);
    let mut sentences = vec![format!("It had heard nothing from its server for {}.", length(silence))];
    if incident.pause.is_none() && incident.has_noticed_late(timing.timeout) {
        sentences.push(format!("With a session of {session}, that points to a pause."));
    }
    sentences.extend(incident.failures.iter().find_map(|failure| {
        let stall = failure.stall.as_ref()?;
        Some(format!(
            "Lines {} and {} report one timeout. The {} between them point to a stall of the client.",
            stall.first_line.number,
            failure.entry.line.number,
            length(stall.length)
        ))
    }));
    if incident.outlasts_session(timing.ttl) {
        sentences.push(format!("By then, a session of {session} has expired."));
    }
    sentences
}

fn without_incident(history: &History) -> Vec<String> {
    let mut sentences = vec![match history.blocked() {
        Some(failure) => format!(
            "No line shows a holder, so {} is a candidate that never gets the lock in the scenario.",
            history.parties[failure.party]
        ),
        None if history.events.iter().any(|event| event.kind == Kind::Demoted) => {
            "The log has only the end of a demotion, so the scenario has no fault.".to_owned()
        }
        None => "The import found no lost lock and no outage of a holder, so the scenario has no fault."
            .to_owned(),
    }];
    if let Some(first) = history.events.iter().find(|event| event.kind.holds()) {
        let verb = if first.kind == Kind::Acquired { "acquired" } else { "held" };
        sentences.push(format!(
            "{} {verb} the lock at {}.",
            history.parties[first.party],
            when(history, first.at)
        ));
    }
    sentences.extend(longest_wait(history));
    let pauses = history.events.iter().filter(|event| event.kind == Kind::Paused);
    sentences.extend(pauses.max_by_key(|pause| pause.entry.duration).map(|pause| paused(history, pause)));
    let is_failure = |event: &&Event| matches!(event.kind, Kind::RequestFailed | Kind::Suspended);
    if let Some(first) = history.events.iter().find(is_failure) {
        let all: Vec<&Event> = history.of(first.party).filter(is_failure).collect();
        let series = all.chunk_by(|a, b| belong_together(a, b)).next().unwrap_or_default();
        let period = period(history, first, series.last().unwrap_or(&first));
        let again = if series.len() < all.len() { ", and others failed later" } else { "" };
        let (name, failures) = (&history.parties[first.party], series.iter().copied());
        sentences.push(format!("Requests of {name} {} {period}{again}.", fate(failures.clone())));
        let reasons = reasons(failures.clone(), Millis::MAX / 2);
        sentences.extend(causes(&reasons, advice(failures, &reasons)));
    }
    if let Some(stop) = history.events.iter().find(|event| event.kind == Kind::ShutDown) {
        sentences.push(format!(
            "{} began an orderly stop at {}.",
            history.parties[stop.party],
            when(history, stop.at)
        ));
    }
    sentences
}

/// Describes the longest time for which a party waited for the lock, unless it got the lock at once.
fn longest_wait(history: &History) -> Option<String> {
    let mut since: Vec<Option<Millis>> = vec![None; history.parties.len()];
    let mut longest: Option<(Millis, &Event)> = None;
    for event in &history.events {
        match (event.kind, since[event.party]) {
            (Kind::Waiting, _) => since[event.party] = Some(event.at),
            (Kind::Acquired | Kind::Follows | Kind::RequestFailed, Some(since))
                if longest.is_none_or(|(wait, _)| event.at - since >= wait) =>
            {
                longest = Some((event.at - since, event));
            }
            _ => {}
        }
        since[event.party].take_if(|_| event.kind == Kind::Acquired);
    }
    let (wait, last) = longest.filter(|(wait, _)| *wait >= 5 * SECOND)?;
    let (name, wait) = (&history.parties[last.party], length(wait));
    Some(match last.kind {
        Kind::Acquired => format!(
            "{name} waited for the lock for {wait}. One possible cause is a predecessor that did not release its lease, which ReleaseOnCancel avoids."
        ),
        _ => format!("{name} still waited for the lock after {wait}."),
    })
}

/// Returns the instants to mark in a run, with their texts. Of a series of equal events, they are the first and
/// the last.
pub(crate) fn marks(history: &History, from: Millis, to: Millis) -> Vec<(Millis, String)> {
    let is_shown = |event: &&Event| {
        (from - SECOND..=to.min(from + DAY - 1)).contains(&event.at)
            && (event.is_outage()
                || event.entry.nuance == Nuance::Release
                || !matches!(event.kind, Kind::Waiting | Kind::Leads | Kind::Follows | Kind::RequestFailed))
    };
    let mut events: Vec<&Event> = history.events.iter().filter(is_shown).collect();
    kernel::order::by_key(&mut events, |event| event.party);
    let mut marks: Vec<(&Event, bool)> = Vec::new();
    for series in events.chunk_by(|a, b| (a.party, a.kind) == (b.party, b.kind)) {
        let (first, last) = (series[0], series[series.len() - 1]);
        if first.kind == Kind::Renewed {
            marks.push((last, false));
        } else {
            marks.push((first, false));
            marks.extend((last.at - first.at >= SECOND).then_some((last, true)));
        }
    }
    // Changes of the holder are the last to be left out.
    kernel::order::by_key(&mut marks, |(event, _)| {
        (!matches!(event.kind, Kind::GaveUp | Kind::Acquired), event.at)
    });
    marks.truncate(MARKS_MAX);
    kernel::order::by_key(&mut marks, |(event, _)| (event.at, event.entry.line.number));
    let text = |(marked, again): (&Event, bool)| {
        let last = if again { " (the last line of this series)" } else { "" };
        (marked.at.max(from), format!("{MARK_PREFIX}{}{last}.", event_at(history, marked)))
    };
    marks.into_iter().map(text).collect()
}

/// Returns true if a lesson step records an event of an imported log. Stored documents have no other sign of that than
/// the beginning of the text.
pub fn is_log_mark(step: &document::model::LessonStep) -> bool {
    step.text.strip_prefix(MARK_PREFIX).is_some_and(|event| event.starts_with("at "))
}

/// Says when a party does what: "at 05:49:24.120, A gives up".
pub(crate) fn event_at(history: &History, event: &Event) -> String {
    let (at, party) = (time::clock(event.at), &history.parties[event.party]);
    if let Some(leader) = &event.entry.leader
        && !event.is_inferred
    {
        return format!("at {at}, {party} reads that {leader} holds the lock");
    }
    let what = match (event.kind, event.entry.cause()) {
        _ if event.is_inferred => "holds the lock",
        (Kind::Waiting, _) => "begins to wait for the lock",
        (Kind::Acquired, _) => "acquires the lock",
        (Kind::Leads, _) => "reads that it holds the lock",
        (Kind::Follows, _) if event.entry.nuance == Nuance::Vacant => "finds that nobody holds the lock",
        (Kind::Follows, _) => "still waits for the lock",
        (Kind::Connected, _) => "is connected",
        (Kind::Suspended, _) => "reports SUSPENDED",
        (Kind::Failsafe, _) => "stays leader in failsafe mode",
        (Kind::GaveUp, _) if history.family == Family::Zookeeper => "loses its session",
        (Kind::GaveUp, _) if event.entry.nuance == Nuance::Late => "has demoted itself",
        (Kind::GaveUp, _) if event.entry.nuance == Nuance::LastWords => "has given up",
        (Kind::GaveUp, _) => "gives up",
        (Kind::Demoted, _) => "completes an earlier demotion",
        (Kind::Stopped, _) => "stops",
        (Kind::ShutDown, _) => "begins an orderly stop",
        (Kind::Paused, _) => {
            &format!("resumes after a pause of {}", length(event.entry.duration.unwrap_or_default()))
        }
        (Kind::RequestFailed, _) if event.entry.nuance == Nuance::Release => "fails to release the lease",
        (Kind::RequestFailed, _) if event.entry.reason == Some(Reason::REFUSED) => "is refused",
        (Kind::RequestFailed, _) if event.stall.is_some() => "acts on its timeout after a stall",
        (Kind::RequestFailed, Some(Cause::Timeout)) => "gets no answer in time",
        (Kind::RequestFailed, Some(Cause::Closed)) => "loses its connection",
        (Kind::RequestFailed, _) => "reports a failed request",
        (Kind::Renewed, _) => "renews",
    };
    format!("at {at}, {party} {what}")
}

/// Says what the run has in place of the fact of a line: "in the run, the release succeeds".
pub(crate) fn in_run(history: &History, mismatch: &Mismatch) -> String {
    let party = &history.parties[mismatch.event.party];
    let lasting = |millis: &u64| length(*millis as Millis);
    let what = match (mismatch.fact, &mismatch.logged, &mismatch.simulated) {
        (Fact::Holder, _, FactValue::Party(holder)) => &format!("{holder} holds the lock then"),
        (Fact::Holder, ..) => "nobody holds the lock then",
        (Fact::Acquisition, _, FactValue::Time(at)) => &format!("{party} acquires the lock at {at}"),
        (Fact::Acquisition, ..) => &format!("{party} does not acquire the lock then"),
        (Fact::Loss, FactValue::None, FactValue::Time(at)) => {
            &format!("{party} loses the lock at {at}, which no line shows")
        }
        (Fact::Loss, _, FactValue::Time(at)) => &format!("{} term ends at {at}", possessive(party)),
        (Fact::Loss, ..) => &format!("{party} does not lose the lock"),
        (Fact::Expiry, _, FactValue::Time(at)) => &format!("the lock changes hands only at {at}"),
        (Fact::Expiry, ..) => "nobody takes the lock over",
        (Fact::Silence, FactValue::Millis(logged), FactValue::Millis(simulated)) => {
            &format!("its time without an answer is {} instead of {}", lasting(simulated), lasting(logged))
        }
        (Fact::Outage, _, FactValue::Truth(true)) => &format!("{party} is cut off then"),
        (Fact::Outage | Fact::Silence, ..) => &format!("no request of {party} fails then"),
        (Fact::Pause, _, FactValue::Truth(true)) => &format!("{party} is paused then"),
        (Fact::Pause, ..) => &format!("{party} is not paused then"),
        (Fact::Release, ..) => "the release succeeds",
        (Fact::Failsafe, ..) => "there is no such mode",
    };
    format!("in the run, {what}")
}
