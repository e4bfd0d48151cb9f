//! Writes the document.

use std::fmt::Write as _;

use document::{FaultKey, Owner, Path, Value};

use super::incident::Incident;
use super::timing::Timing;
use crate::history::{Event, History};
use crate::read::Dated;
use crate::time::{self, MINUTE, Millis, SECOND, clock, duration, rounded};
use crate::{Assumed, Cause, Kind, sentences};

/// Candidates in the document, besides the holder.
const CANDIDATES_MAX: usize = 4;
/// Width of the description.
const ABOUT_WIDTH: usize = 100;

/// A key of the document.
#[derive(Clone)]
pub(super) struct Key {
    pub(super) name: &'static str,
    pub(super) value: String,
    pub(super) is_text: bool,
    /// Reason for a value that no input states.
    pub(super) why: Option<String>,
    pub(super) range: [Option<String>; 2],
}

impl Key {
    pub(super) fn text(name: &'static str, value: impl Into<String>) -> Self {
        Self { name, value: value.into(), is_text: true, why: None, range: [None, None] }
    }

    pub(super) fn raw(name: &'static str, value: impl Into<String>) -> Self {
        Self { is_text: false, ..Self::text(name, value) }
    }

    pub(super) fn assumed(self, why: &str) -> Self {
        Self { why: Some(why.to_owned()), ..self }
    }
}

/// One explanation of an incident.
#[derive(Clone)]
pub(super) struct Plan {
    /// The holder's last renewal before the fault. It sets the phase of the renewals.
    pub(super) renewed: Millis,
    pub(super) begins: Millis,
    /// End of an outage or a pause.
    pub(super) ends: Option<Millis>,
    /// Last instant that the run has to include.
    pub(super) until: Millis,
    pub(super) fault_id: &'static str,
    pub(super) fault: Vec<Key>,
    /// Keys of the holder that replace or add to those of the settings.
    pub(super) worker: Vec<Key>,
    /// Time at which the holder must stop in the simulation; `None` if it must keep the lock.
    pub(super) stops: Option<Millis>,
}

impl Plan {
    /// Returns whether the fault is a pause that a line reports, so that nothing about it is assumed.
    pub(super) fn has_reported_pause(&self) -> bool {
        self.fault_id == "pause" && self.fault.iter().all(|key| key.why.is_none())
    }
}

/// A document before its text.
#[derive(Clone, Copy)]
pub(super) struct Draft<'a> {
    pub(super) history: &'a History,
    pub(super) timing: &'a Timing,
    pub(super) incident: Option<(&'a Incident<'a>, &'a Plan)>,
    /// The first failed request, if there is no incident and no line shows a holder.
    pub(super) blocked: Option<&'a Event>,
    pub(super) seed: u64,
    /// An event of the log that the run lacks or contradicts.
    pub(super) missing: Option<&'a Event>,
}

#[derive(Default)]
struct Text {
    toml: String,
    assumed: Vec<Assumed>,
}

impl Text {
    fn section(&mut self, header: &str, table: &Path, keys: &[Key]) {
        if !header.is_empty() {
            let _ = writeln!(self.toml, "\n{header}");
        }
        for Key { name, value, is_text, why, range: [from, to] } in keys {
            if let Some(why) = why.clone() {
                let (key, value) = (table.join(name).into(), value.clone());
                self.assumed.push(Assumed { key, value, from: from.clone(), to: to.clone(), why });
            }
            let _ = match is_text {
                true => writeln!(self.toml, "{name} = {}", Value::String(value.clone())),
                false => writeln!(self.toml, "{name} = {value}"),
            };
        }
    }

    fn about(&mut self, text: &str) {
        self.toml.push_str("about = \"\"\"\n");
        let mut width = 0;
        for word in document::text::words(text) {
            if width > 0 {
                let is_full = width + word.len() > ABOUT_WIDTH;
                self.toml.push_str(if is_full { " \\\n" } else { " " });
                width = if is_full { 0 } else { width + 1 };
            }
            self.toml.push_str(word);
            width += word.len();
        }
        self.toml.push_str("\"\"\"\n");
    }

    /// Writes the assumptions so far. That of the fault gets the cause that the log names. That of the start, which no
    /// remedy changes, gets what the run lacks.
    fn assumptions(&mut self, logged: Option<&str>, advice: Option<&str>, missing: Option<&str>) {
        for Assumed { key, value, from, to, why } in self.assumed.clone() {
            let missing = if key == "starts" { missing } else { None };
            let is_fault = Path::parse(&key).is(FaultKey::KIND);
            let (logged, advice) = if is_fault { (logged, advice) } else { (None, None) };
            let texts = [
                ("key", Some(key)),
                ("value", Some(value)),
                ("from", from),
                ("to", to),
                ("why", Some(why)),
                ("logged", logged.map(str::to_owned)),
                ("advice", advice.map(str::to_owned)),
                ("missing", missing.map(str::to_owned)),
            ];
            let keys: Vec<Key> =
                texts.into_iter().filter_map(|(name, text)| Some(Key::text(name, text?))).collect();
            self.section("[[assumed]]", &Path::default(), &keys);
        }
    }
}

impl Draft<'_> {
    pub(super) fn holder(&self) -> Option<usize> {
        let first_holder =
            || self.history.events.iter().find(|event| event.shows_holder()).map(|event| event.party);
        self.incident.map(|(incident, _)| incident.holder).or_else(first_holder)
    }

    /// Returns the time at which the holder acquires the lock in the simulation: as in the log, unless that
    /// was long before the incident.
    pub(super) fn starts(&self) -> Millis {
        let Some((incident, plan)) = self.incident else {
            let events = &self.history.events;
            return events
                .iter()
                .find(|event| event.shows_holder())
                .or(self.blocked)
                .or(events.first())
                .map_or(0, |event| event.at);
        };
        let period = self.timing.period;
        let lead = incident.acquired.map(|acquired| rounded(plan.renewed - acquired, period));
        plan.renewed - lead.filter(|lead| (0..=2 * MINUTE).contains(lead)).unwrap_or(2 * period)
    }

    /// Returns the names and the starts of the workers, the holder first.
    pub(super) fn workers(&self) -> Vec<(String, Option<Millis>)> {
        let (history, starts) = (self.history, self.starts());
        let until = self.incident.map_or(starts + MINUTE, |(_, plan)| plan.until);
        let next = self.incident.and_then(|(incident, _)| incident.next).map(|next| next.party);
        let start = |party, since: Millis| {
            let waits = history.of(party).find(|event| event.kind == Kind::Waiting && event.at > since);
            waits.map(|event| event.at)
        };
        let mut workers = Vec::new();
        let holder = self.holder();
        if let Some(holder) = holder {
            workers.push((history.parties[holder].clone(), None));
            // The presets restart a process after a loss, but not after a crash or an orderly stop.
            let ended = self.incident.filter(|(_, plan)| plan.stops.is_none());
            let since = ended.map(|(incident, plan)| incident.acquired.unwrap_or(starts).max(plan.begins));
            if let Some(at) = since.and_then(|since| start(holder, since)).filter(|at| *at <= until) {
                workers.push((restarted(&history.parties[holder]), Some(at)));
            }
        }
        let others = (0..history.parties.len()).filter(|party| Some(*party) != next);
        for party in
            next.into_iter().chain(others).filter(|party| Some(*party) != holder).take(CANDIDATES_MAX)
        {
            let at = start(party, Millis::MIN);
            if at.is_none_or(|at| at <= until)
                && workers.iter().all(|(name, _)| *name != history.parties[party])
            {
                workers.push((history.parties[party].clone(), at.filter(|at| *at > starts + 100)));
            }
        }
        workers
    }

    /// Returns the TOML, and its values that no input states. Without `about`, it has only what a simulation needs.
    pub(super) fn write(&self, about: &[String]) -> (String, Vec<Assumed>) {
        let (history, timing, starts) = (self.history, self.timing, self.starts());
        let run_for = self.incident.map_or(MINUTE, |(_, plan)| plan.until - starts);
        let run_for = rounded(run_for + 2 * timing.ttl + 4 * timing.period, 10 * SECOND) + 10 * SECOND;
        let source = if history.events.is_empty() { "settings" } else { "a log" };
        let mut text = Text::default();
        let title = Key::text("title", format!("Based on {source} of {}", history.family.name()));
        text.section("", &Path::default(), &[Key::raw("version", "1"), title]);
        if !about.is_empty() {
            text.about(&about.join(" "));
        }
        let mut general = vec![Key::text("duration", duration(run_for))];
        general.extend((!history.events.is_empty()).then(|| self.starts_key()));
        if self.seed != 1 {
            let why = "With the random waits of this seed, the takeover comes nearest to that in the log.";
            general.push(Key::raw("seed", self.seed.to_string()).assumed(why));
        }
        text.section("", &Path::default(), &general);
        text.section("[lock]", &Path::table(Owner::Lock, ""), &timing.lock);
        self.write_workers(&mut text);
        if let Some((_, plan)) = self.incident {
            let keys = [&[Key::text("id", plan.fault_id)], &plan.fault[..]].concat();
            text.section("[[fault]]", &Path::table(Owner::Fault, plan.fault_id), &keys);
        } else if let Some(failure) = self.blocked {
            text.section("[[fault]]", &Path::table(Owner::Fault, "outage"), &self.lasting_outage(failure));
        }
        if !about.is_empty() {
            if !timing.spelling.is_empty() {
                text.section("[spelling]", &Path::default(), &timing.spelling);
            }
            let missing = self.missing.map(|event| sentences::event_at(history, event));
            let (logged, advice) = self.cause();
            text.assumptions(logged.as_deref(), advice, missing.as_deref());
            for (at, mark) in sentences::marks(history, starts, starts + run_for) {
                let keys = [Key::text("at", clock(at)), Key::text("text", mark)];
                text.section("[[step]]", &Path::default(), &keys);
            }
        }
        (text.toml, text.assumed)
    }

    /// Returns the cause that the log names for the fault, and the advice for it.
    fn cause(&self) -> (Option<String>, Option<&'static str>) {
        if let Some((incident, _)) = self.incident {
            return (incident.logged(), incident.advice);
        }
        let reason = self.blocked.and_then(|failure| failure.entry.reason);
        let advice = reason.map(|reason| reason.advice).filter(|advice| !advice.is_empty());
        (reason.map(|reason| reason.label.to_owned()), advice)
    }

    /// Returns a fault that keeps the parties of the log from the lock for the whole run.
    fn lasting_outage(&self, failure: &Event) -> [Key; 6] {
        let parties = &self.history.parties;
        // The replicas of a program share their permissions and certificates.
        let hits_all = parties.len() > 1 || self.cause().1.is_some();
        let is_silent = failure.entry.cause() == Some(Cause::Timeout);
        [
            Key::text("id", "outage"),
            Key::text("kind", "partition")
                .assumed("A partition stands for the failed requests. No line shows when the outage ended."),
            Key::text("from", if hits_all { "workers" } else { &parties[failure.party] })
                .assumed("No line shows whether other parties reached the lock service."),
            Key::text("to", "lock"),
            Key::text("mode", if is_silent { "silent" } else { "refused" }),
            Key::text("at", clock(failure.at)),
        ]
    }

    fn starts_key(&self) -> Key {
        let (history, starts) = (self.history, self.starts());
        let zone = history.zone.filter(|zone| *zone != 0).map_or("Z".to_owned(), time::zone);
        let mut why = Vec::new();
        match history.dated {
            Dated::No => why.push("No line has a date."),
            Dated::WithoutYear => why.push("No line has a year."),
            Dated::Fully => {}
        }
        if history.events.iter().any(|event| event.entry.stamp.zone.is_none()) {
            why.push("Times without a zone are read as times of this zone.");
        }
        let acquired = self.incident.map(|(incident, _)| incident.acquired);
        if acquired.is_some_and(|acquired| acquired.is_none_or(|at| (at - starts).abs() > SECOND)) {
            why.push("The run begins with an acquisition shortly before the incident.");
        }
        if self.missing.is_some() {
            why.push("The run has only a part of the log.");
        }
        let why = (!why.is_empty()).then(|| why.join(" "));
        Key { why, ..Key::text("starts", format!("{}T{}{zone}", time::date(starts), clock(starts))) }
    }

    /// Returns the time from the holder's loss until it waits for the lock again, if a line shows that.
    fn restart_delay(&self) -> Option<Millis> {
        let (incident, plan) = self.incident?;
        let stops = plan.stops?;
        let waits = self
            .history
            .of(incident.holder)
            .find(|event| event.kind == Kind::Waiting && event.at >= stops)?;
        Some(waits.at - stops).filter(|delay| *delay <= 10 * MINUTE)
    }

    fn write_workers(&self, text: &mut Text) {
        let mut workers = self.workers();
        let logged = workers.len();
        let wanted = if self.restart_delay().is_some() { 1 } else { 2 };
        for letter in 'A'..='Z' {
            if workers.len() < wanted && !self.history.parties.contains(&letter.to_string()) {
                workers.push((letter.to_string(), None));
            }
        }
        let Some((first, _)) = workers.first() else { return };
        let changed = self.incident.map_or(&[][..], |(_, plan)| &plan.worker);
        let is_kept = |key: &&Key| changed.iter().all(|new| new.name != key.name);
        let lock = self.history.lock.as_deref().filter(|name| name.len() <= document::limits::NAME_CHARS_MAX);
        let program = format!("[{{ acquire = \"{}\" }}, {{ work = \"168h\" }}]", lock.unwrap_or("leader"));
        let mut keys = vec![Key::text("name", first)];
        keys.extend(self.timing.worker.iter().filter(is_kept).chain(changed).cloned());
        keys.extend(self.restart_delay().map(|delay| Key::text("restart.delay", duration(delay))));
        keys.push(Key::raw("program", program));
        text.section("[[worker]]", &Path::table(Owner::Worker, first), &keys);
        for (index, (name, start)) in workers.iter().enumerate().skip(1) {
            let mut start = Key::text("start", start.map_or_else(|| duration(500), clock));
            if index >= logged {
                start = start.assumed("No input shows this candidate. It is there to show the takeover.");
            }
            let keys = [Key::text("name", name), Key::text("extends", first), start];
            text.section("[[worker]]", &Path::table(Owner::Worker, name), &keys);
        }
    }
}

/// Returns the name of the worker that stands for a party after its restart.
pub(super) fn restarted(name: &str) -> String {
    format!("{name}-restarted")
}
