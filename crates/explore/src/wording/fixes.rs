//! Fixes in words, with all details.

use document::remedies::{Remedy, RemedyKind};
use document::text::{capitalised, count, join_words, length, rounded_length};
use document::{Owner, ValueChange, WorkerKey};
use kernel::{SimTime, Span};
use scenario::{Data, Judged};

use super::faults::{noun, retry_effect};
use super::strips::percent;
use crate::kit::failed_run::{FailedRun, Origin};
use crate::kit::outcome::Failure;
use crate::kit::remedy_set::KEY_RETENTION;
use crate::questions::fixes::goal::damage;
use crate::questions::fixes::{Cost, Examined, Fix, Fixes};

pub(super) const NOT_ALL_TRIED: &str = "The runs are too long to try all other faults.";

impl Fixes {
    pub(super) fn has_store(&self) -> bool {
        self.written.is_none_or(|run| run.assessment.data != Data::NotModelled)
    }

    /// Returns a failure as a noun without an article.
    pub(super) fn noun(&self, failure: Failure) -> &'static str {
        match failure {
            Failure::Damage if self.has_store() => "damage",
            Failure::Damage => "concurrent work",
            Failure::NoProgress => "unfinished work",
            Failure::Stuck => "stuck lock",
            Failure::Lost => "lost lock",
        }
    }

    /// Names a run: "as written", or "if A's pause starts at 4 s".
    pub(super) fn scope(&self, run: &FailedRun) -> String {
        if !run.is_as_written() {
            format!("if {}", run.deviation)
        } else if self.has_assumptions() {
            "with the import's assumptions".to_owned()
        } else {
            "as written".to_owned()
        }
    }

    fn clause(&self, failure: Failure, run: &Judged) -> String {
        match failure {
            Failure::Damage if self.has_store() => "data is damaged".to_owned(),
            Failure::Damage => "two workers work at once".to_owned(),
            Failure::NoProgress if run.missed_periods > 0 => "a scheduled run stays undone".to_owned(),
            Failure::NoProgress => "the work does not finish".to_owned(),
            Failure::Stuck if run.missed_periods > 0 => {
                format!("nobody works for {}, and scheduled runs stay undone", idle(run))
            }
            Failure::Stuck => format!("nobody works for {}", idle(run)),
            Failure::Lost => "a holder loses the lock".to_owned(),
        }
    }

    /// Returns [`Fixes::findings`], followed by the [caveats](Fixes::caveats).
    pub fn summary(&self) -> String {
        std::iter::once(self.findings()).chain(self.caveats()).collect::<Vec<_>>().join(" ")
    }

    /// Says what goes wrong without a change, and if no remedy was found for it.
    pub fn findings(&self) -> String {
        let tried = (self.is_over && self.fixes.is_empty() && !self.tried.is_empty() && !self.is_open_ended)
            .then(|| format!("Tried without success: {}.", self.tried_phrases().join("; ")));
        self.lead(true).into_iter().chain(tried).collect::<Vec<_>>().join(" ")
    }

    /// Names the single remedies that were [tried](Fixes::tried) without success: "a lease of 20 s".
    pub fn tried_phrases(&self) -> Vec<String> {
        self.tried.iter().map(|remedies| phrase(remedies)).collect()
    }

    /// Returns the sentences about the scenario without a change.
    pub(super) fn lead(&self, has_details: bool) -> Vec<String> {
        let is_unsafe = self.written.is_some_and(|run| run.assessment.is_unsafe);
        let (first, last) = if is_unsafe { (self.flaw(), None) } else { (None, self.flaw()) };
        let mut out = Vec::from_iter(first);
        if self.needs_no_fix() {
            out.push(format!("There is nothing to fix: in {} runs, no fault that was tried did damage, and the scenario's own left no lock lost or stuck.", count(self.runs)));
            out.extend(self.unchecked.iter().map(|store| format!("But {store} would accept a stale write.")));
        } else if self.found_no_failure() && !self.is_open_ended {
            out.push(format!(
                "The scenario has no failure in {} runs, but not every fault has a result.",
                count(self.runs)
            ));
        } else if self.found_no_failure() {
            out.push(format!(
                "The scenario has no failure in {} runs, but it can be milder than the incident.",
                count(self.runs)
            ));
        }
        match self.written.map(|run| (run, Failure::of(run.assessment), run.assessment.unsettled)) {
            Some((run, Some(failure), _)) if self.failures.is_empty() => {
                out.push(format!("As written, {}.", self.clause(failure, &run)))
            }
            Some((_, None, Some(why))) => {
                out.push(format!("The outcome as written is unknown: {}.", scenario::unsettled_reason(why)))
            }
            Some((_, None, None)) if self.at_duration.is_some() => out.push(
                "The work has stalled at the end of the run, and recovers without a change in a longer one."
                    .to_owned(),
            ),
            _ => {}
        }
        for (index, run) in self.failures.iter().enumerate() {
            // Above the remedies for the user's own run, a short answer omits a wait in another one. The table is about the first run.
            let is_aside = index > 0
                && !run.is_as_written()
                && run.failure != Failure::Damage
                && !self.fixes.is_empty()
                && self.fixes.iter().all(|fix| fix.repairs != index);
            if is_aside && !has_details {
                continue;
            }
            let is_later = run.is_as_written() && self.at_duration.is_none_or(|own| own > run.failure);
            let when = if is_later { " but run for longer" } else { "" };
            let mut clause = self.clause(run.failure, &run.judged);
            if run.origin == Origin::RepeatedWrite {
                clause = format!(
                    "the holder's own retry {}, so {clause}",
                    retry_effect(run.judged.verdict.duplicates > 0)
                );
            }
            out.push(match has_details || is_later || !run.is_as_written() || self.has_assumptions() {
                true => format!("{}{when}, {clause}.", capitalised(&self.scope(run))),
                false => format!("{}.", capitalised(&clause)),
            });
            if let Some((fault, span)) =
                run.tolerated.as_ref().filter(|_| has_details && run.failure == Failure::Lost)
            {
                out.push(format!(
                    "No lock is lost if {} lasts {}, with the same start.",
                    noun(fault),
                    length(*span)
                ));
            }
            if self.is_over && self.unrepaired.contains(&index) && !self.is_open_ended {
                let what =
                    format!("{}{}", self.noun(run.failure), if is_aside { " of that run" } else { "" });
                out.push(if self.is_cut_short {
                    format!("The runs are too long to try all remedies, and none so far removes the {what}.")
                } else {
                    format!("No remedy that was tried removes the {what} without making something worse.")
                });
            }
        }
        if !self.failures.is_empty() && !self.evidence.other_remedies.is_empty() {
            out.push(format!("Not simulated: {}.", self.evidence.other_remedies.join("; ")));
        }
        if let Some(shares) = self.shares.filter(|shares| shares.unknown > 0.0) {
            out.push(format!(
                "The outcome is unknown for {} of the varied runs, which did not settle.",
                share(shares.unknown, shares.proven)
            ));
        }
        if !self.is_over {
            out.push("The search has not finished.".to_owned());
        } else if out.is_empty() {
            let lost_grant =
                self.before > 0.0 && self.shares.is_none_or(|shares| shares.failures == [0.0; 4]);
            out.push(
                if lost_grant {
                    "The lock service loses a grant, but no data and no holder is affected."
                } else {
                    "The search ended without a run to repair, so the outcome is unknown."
                }
                .to_owned(),
            );
        }
        out.extend(last);
        out
    }

    /// Says which runs the claims cover.
    pub fn coverage(&self) -> String {
        match self.shares {
            Some(shares) => format!(
                "Varied{}: {}.",
                if shares.proven { "" } else { ", in samples" },
                self.varied.iter().map(Examined::text).collect::<Vec<_>>().join("; ")
            ),
            None => "No start of a fault was varied.".to_owned(),
        }
    }

    /// Describes what a fix achieves: "No damage as written."
    pub fn effect_of(&self, fix: &Fix) -> String {
        let Some(run) = self.failures.get(fix.repairs) else { return String::new() };
        let (failure, before, after) = (run.failure, &run.judged, &fix.after);
        let mut out = vec![if fix.removes {
            format!("No {} {}.", self.noun(failure), self.scope(run))
        } else {
            format!(
                "{}, the {} remains{}.",
                capitalised(&self.scope(run)),
                self.noun(failure),
                self.reduction(run, fix)
            )
        }];
        if fix.removes && !after.assessment.is_unsafe {
            out.extend(self.remaining_loss(fix).map(str::to_owned));
        }
        if fix.is_luck && after.verdict.concurrent_work > Span::ZERO {
            let concurrent = rounded_length(after.verdict.concurrent_work);
            out.push(format!("That is luck: two workers still work at once for {concurrent}."));
        } else if fix.is_luck {
            out.push("That is luck: other starts of the fault fail as before.".to_owned());
        }
        let is_slower = after.longest_idle > before.longest_idle.times(2) + Span::from_secs(5);
        let is_about_time =
            failure == Failure::Stuck || (failure == Failure::Lost && !fix.removes) || is_slower;
        // A worker that had stopped for good did not wait, so that time is not in the number to compare with.
        if fix.remedies[0].kind == RemedyKind::AcquireAgain && after.longest_idle > before.longest_idle {
            out.push(format!("Nobody works for {}.", idle(after)));
        } else if idle(after) != idle(before) && (is_about_time || Failure::Stuck.is_in(after.assessment)) {
            out.push(format!("Nobody works for {} instead of {}.", idle(after), idle(before)));
        } else if Failure::Stuck.is_in(after.assessment) {
            out.push(format!("Nobody works for {}, as before.", idle(after)));
        }
        for other in [Failure::Damage, Failure::NoProgress] {
            if other != failure && other.occurs_in(after) {
                let noun = self.noun(other);
                out.push(if other.occurs_in(before) {
                    format!("The {noun} remains.")
                } else {
                    format!("New: {noun}.")
                });
            }
        }
        match (self.shares, fix.shares) {
            (Some(before), Some(after)) => {
                let runs = if after.proven { "varied runs" } else { "sampled runs" };
                for other in Failure::ALL {
                    let (noun, now, was) = (self.noun(other), after.of(other), before.of(other));
                    let is_news = other == Failure::Damage
                        || failure.is_hidden_by(other)
                        || (other == Failure::NoProgress && now > was + 0.01);
                    if now > 0.0 && (other == failure || is_news) {
                        out.push(format!(
                            "{} in {} of the {runs} (before: {}).",
                            capitalised(noun),
                            share(now, after.proven),
                            share(was, before.proven)
                        ));
                    }
                }
                if after.unknown > 0.0 {
                    out.push(format!(
                        "{} of the {runs} did not settle.",
                        capitalised(&share(after.unknown, after.proven))
                    ));
                }
            }
            (Some(_), None) => out.push("No varied run was examined.".to_owned()),
            (None, _) => {}
        }
        if let Some((limit, (fault, _))) = fix.limit.zip(run.tolerated.as_ref()) {
            out.push(format!("Helps at every start if {} lasts at most {}.", noun(fault), length(limit)));
        }
        out.join(" ")
    }

    /// Says how a fix reduces a failure, unless it shortens the time in which nobody works.
    fn reduction(&self, run: &FailedRun, fix: &Fix) -> String {
        let (before, after) = (&run.judged, &fix.after);
        match run.failure {
            Failure::Damage if self.has_store() => {
                let nouns = [
                    "duplicates",
                    "stale writes",
                    "writes without the lock",
                    "lost changes",
                    "replaced values",
                ];
                let numbers = nouns.into_iter().zip(damage(before).into_iter().zip(damage(after)));
                let numbers = numbers.filter(|(_, (before, _))| *before > 0);
                let all: Vec<_> =
                    numbers.map(|(noun, (before, after))| compared(noun, before, after)).collect();
                // The counts can be higher than those of the verdict.
                let is_longer = before.end.max(after.end) > SimTime::ZERO + self.scenario.duration.0;
                format!(" in part ({}{})", if is_longer { "in a longer run, " } else { "" }, all.join("; "))
            }
            Failure::Damage => {
                let [before, after] = [before, after].map(|run| rounded_length(run.verdict.concurrent_work));
                format!(", for {after} instead of {before}")
            }
            Failure::Lost if after.losses < before.losses => {
                format!(" in part ({})", compared("losses", before.losses, after.losses))
            }
            Failure::Lost if fix.remedies[0].kind == RemedyKind::AcquireAgain => {
                ", but the work resumes".to_owned()
            }
            _ => String::new(),
        }
    }

    /// Describes what a fix costs: "Takeover after a crash: 20 s instead of 10 s."
    pub fn cost_of(&self, fix: &Fix) -> String {
        self.price(fix).unwrap_or_else(|| "Same time to takeover, same number of renewals.".to_owned())
    }

    /// Returns `None` if the takeover and the renewals stay the same.
    pub(super) fn price(&self, fix: &Fix) -> Option<String> {
        if fix.needs_operator() {
            return Some("Nobody takes over until an operator acts.".to_owned());
        }
        let (now, was) = (fix.cost, self.cost);
        let differs = |now: f64, was: f64| (now - was).abs() > now.max(was) / 20.0;
        let takeover = now.takeover_compared_with(&was);
        // A job that ends before its first renewal has the rate 0, whatever its settings.
        let is_of_lease = |change: &ValueChange| {
            let path = change.target();
            path.owner() == Owner::Lock || path.is_within(WorkerKey::RENEW) || path.is(WorkerKey::TTL)
        };
        let is_changed = fix.changes.iter().any(is_of_lease);
        let renewals = (is_changed && differs(now.renewals_per_held_second, was.renewals_per_held_second))
            .then(|| {
                format!("Renewals per hour: {} instead of {}.", now.renewals_text(), was.renewals_text())
            });
        takeover.into_iter().chain(renewals).reduce(|takeover, renewals| format!("{takeover} {renewals}"))
    }

    /// Names the faults that defeat a fix: "Still breaks if n1 restarts (damage)." The scenario's own kind of fault
    /// comes first, and new risks last.
    pub fn breaks_of(&self, fix: &Fix) -> String {
        let mut out = Vec::new();
        for (origin, start) in [(Origin::Remains, "Still breaks"), (Origin::New, "New risk: it breaks")] {
            let runs: Vec<&FailedRun> = fix.still_breaks.iter().filter(|run| run.origin == origin).collect();
            let of_failure = |runs: &[&FailedRun]| {
                let conditions: Vec<_> = runs.iter().map(|run| format!("if {}", run.deviation)).collect();
                format!("{} ({})", conditions.join(", or "), self.noun(runs[0].failure))
            };
            let parts: Vec<_> =
                runs.chunk_by(|one, next| one.failure == next.failure).map(of_failure).collect();
            if !parts.is_empty() {
                out.push(format!("{start} {}.", parts.join(", and ")));
            }
        }
        if !fix.is_defeated() {
            out.push(self.without_breaks(fix));
        } else if fix.still_breaks.iter().any(|run| run.origin == Origin::RepeatedWrite) {
            out.push("The holder can also repeat its own write.".to_owned());
        }
        // No run need show this risk, for example if the other worker tries only once.
        if fix.has_unchecked_store && !fix.is_defeated_with(Failure::Damage) {
            out.push("The store would still accept a stale write.".to_owned());
        }
        out.extend(self.risks_of(fix));
        out.join(" ")
    }

    /// Returns sentences about the risks of a fix that no tried fault shows.
    pub(super) fn risks_of(&self, fix: &Fix) -> Vec<String> {
        let mut out = Vec::new();
        if fix.needs_operator() {
            out.push("If the holder is only slow, two workers then work at once.".to_owned());
        }
        if fix.has_untried_counter() && self.is_over {
            out.push("The fence fails if a restart or a failover sets the counter back.".to_owned());
        }
        let expires = |remedy: &Remedy| {
            matches!(
                remedy.kind,
                RemedyKind::IdempotencyKeys | RemedyKind::LongerRetention | RemedyKind::KeepFence
            )
        };
        if fix.remedies.iter().any(expires) {
            out.push(format!(
                "A write that is more than {} late still gets through.",
                rounded_length(KEY_RETENTION)
            ));
        }
        if let Some(new) = self.new_failure(fix)
            && !fix.is_defeated_with(new)
        {
            out.push(format!("New risk: {}.", self.noun(new)));
        }
        out.extend(fix.remedies.iter().filter_map(|remedy| remedy.kind.risk()).map(str::to_owned));
        out.extend(fix.lint_error.map(|rule| format!("It adds a risky setting ({}).", rule.name())));
        out
    }

    /// Says what was tried against a fix that at most a repeated write defeats.
    fn without_breaks(&self, fix: &Fix) -> String {
        const REPEAT: &str = "Still breaks if the holder repeats its own write.";
        let tried = if fix.other_faults > 0 {
            format!("No {} with other faults ({} runs).", self.noun(Failure::Damage), count(fix.other_faults))
        } else if self.is_over && !fix.needs_operator() {
            NOT_ALL_TRIED.to_owned()
        } else {
            "Other faults were not tried.".to_owned()
        };
        if fix.still_breaks.is_empty() { tried } else { format!("{REPEAT} {tried}") }
    }

    /// Explains once why a slow store defeats some of the fixes; `None` if it defeats none.
    pub fn repeated_writes(&self) -> Option<String> {
        let repeats =
            |fix: &Fix| fix.still_breaks.iter().find(|run| run.origin == Origin::RepeatedWrite).cloned();
        let affected = self.fixes.iter().filter(|fix| repeats(fix).is_some());
        let names: Vec<String> = affected.map(|fix| phrase(&fix.remedies)).collect();
        let run = self.fixes.iter().find_map(repeats)?;
        let advice = if run.judged.verdict.duplicates > 0 {
            "No lock or fence prevents that duplicate; an idempotency key or a unique key does"
        } else {
            "The late copy replaces its newer value. No lock or fence prevents that; a version check does"
        };
        Some(format!(
            "If {}, the holder gets no answer and sends its own write again. {advice}. It remains with {}.",
            run.deviation,
            names.join("; with ")
        ))
    }
}

impl Examined {
    /// Returns "the start of A's pause from 0 s to 40 s".
    fn text(&self) -> String {
        let Self { vary, fault, lengths } = self;
        let what = fault
            .as_ref()
            .map_or_else(|| vary.path.to_string(), |fault| format!("the start of {}", noun(fault)));
        let lengths = join_words(&lengths.iter().copied().map(length).collect::<Vec<_>>(), "or");
        let lasting = if lengths.is_empty() { lengths } else { format!(" (lasting {lengths})") };
        format!("{what}{lasting} from {} to {}", length(vary.from), length(vary.to))
    }
}

impl Fix {
    /// Returns the name for a label or a button: "A fence at billing".
    pub fn name(&self) -> String {
        let phrase = phrase(&self.remedies);
        if self.remedies[0].kind == RemedyKind::Etcd { phrase } else { capitalised(&phrase) }
    }

    fn is_defeated_with(&self, failure: Failure) -> bool {
        self.still_breaks.iter().any(|run| run.failure == failure && run.origin != Origin::RepeatedWrite)
    }

    /// Says what the user has to change: "setting: LeaseDuration", or "code change".
    pub fn sort_text(&self) -> String {
        let mut all: Vec<String> = Vec::new();
        for Remedy { sort, setting, .. } in &self.remedies {
            let sort = sort.name().replace('-', " ");
            let text = setting.map_or_else(|| sort.clone(), |name| format!("{sort}: {name}"));
            if !all.contains(&text) {
                all.push(text);
            }
        }
        all.join("; ")
    }
}

impl Cost {
    /// Returns `None` if the takeovers differ by no more than a twentieth and a few round trips, or if both are unknown.
    fn takeover_compared_with(&self, before: &Self) -> Option<String> {
        let (now, was) = (self.takeover_text(), before.takeover_text());
        let (shorter, longer) = (self.takeover.min(before.takeover), self.takeover.max(before.takeover));
        let noise = longer.scaled(1, 20).min(Span::from_millis(100));
        match (self.takes_over, before.takes_over) {
            (true, true) if longer <= shorter + noise || now == was => None,
            (false, false) if longer < Span::from_secs(1) => None,
            // Two lower bounds cannot be compared.
            (false, false) => {
                Some(format!("Takeover after a crash: still none within {}.", rounded_length(shorter)))
            }
            _ => Some(format!("Takeover after a crash: {now} instead of {was}.")),
        }
    }

    /// Returns the time to a takeover: "45 s", or "more than 10 min".
    pub fn takeover_text(&self) -> String {
        match self.takes_over {
            true => rounded_length(self.takeover),
            false if self.takeover < Span::from_secs(1) => "unknown".to_owned(),
            false => format!("more than {}", rounded_length(self.takeover)),
        }
    }

    /// Returns the number of renewals in an hour of holding the lock.
    pub fn renewals_text(&self) -> String {
        count((self.renewals_per_held_second * 3_600.0).round() as u64)
    }
}

fn compared(noun: &str, before: u64, after: u64) -> String {
    if after == before {
        format!("{noun}: still {}", count(after))
    } else {
        format!("{noun}: {} instead of {}", count(after), count(before))
    }
}

/// A sample aims at the runs that fail, so only a proven share is a number.
fn share(share: f64, is_proven: bool) -> String {
    match share {
        ..=0.0 => "none".to_owned(),
        1.0.. => "all".to_owned(),
        _ if is_proven => percent(share),
        _ => "some".to_owned(),
    }
}

/// Joins one text of each remedy: "a fence, and a counter".
pub(super) fn joined(remedies: &[Remedy], text: fn(&Remedy) -> &str) -> String {
    match remedies.iter().map(text).collect::<Vec<_>>().as_slice() {
        [others @ .., last] if !others.is_empty() => format!("{}, and {last}", others.join(", ")),
        one => one.concat(),
    }
}

pub(super) fn phrase(remedies: &[Remedy]) -> String {
    joined(remedies, |remedy| &remedy.phrase)
}

pub(super) fn idle(run: &Judged) -> String {
    format!("{}{}", if run.ends_idle { "at least " } else { "" }, rounded_length(run.longest_idle))
}
