//! Fixes in words.

use document::remedies::{Remedy, RemedyKind};
use document::text::{capitalised, count, join_words, length, rounded_length};
use kernel::Span;
use scenario::{Data, Judged};

use super::goal::damage;
use super::{Cost, FailedRun, Failure, Fix, Fixes};
use crate::wording::strips::percent;

impl Fixes {
    fn has_store(&self) -> bool {
        self.written.is_none_or(|run| run.assessment.data != Data::NotModelled)
    }

    /// Returns a failure as a noun without an article.
    fn noun(&self, failure: Failure) -> &'static str {
        match failure {
            Failure::Damage if self.has_store() => "damage",
            Failure::Damage => "concurrent work",
            Failure::NoProgress => "unfinished work",
            Failure::Stuck => "stuck lock",
            Failure::Lost => "lost lock",
        }
    }

    /// Names a run: "as written", or "if A's pause starts at 4 s".
    fn scope(&self, run: &FailedRun) -> String {
        match (run.condition.as_str(), self.assumed.is_empty()) {
            ("", true) => "as written".to_owned(),
            ("", false) => "with the import's assumptions".to_owned(),
            (condition, _) => format!("if {condition}"),
        }
    }

    fn clause(&self, failure: Failure, run: &Judged) -> String {
        match failure {
            Failure::Damage if self.has_store() => "data is damaged".to_owned(),
            Failure::Damage => "two workers work at once".to_owned(),
            Failure::NoProgress => "the work does not finish".to_owned(),
            Failure::Stuck => format!("nobody works for {}", idle(run)),
            Failure::Lost => "a holder loses the lock".to_owned(),
        }
    }

    /// Returns true if the search is over, and all of its runs settled without a failure.
    pub fn needs_no_fix(&self) -> bool {
        self.is_over
            && self.before == 0.0
            && self.at_duration.is_none()
            && self.written.is_some_and(|run| {
                run.assessment.unsettled.is_none() && Failure::of(run.assessment).is_none()
            })
            && self.shares.is_none_or(|shares| shares.unknown == 0.0 && shares.failures == [0.0; 4])
    }

    /// Says what goes wrong without a change, and if no remedy was found for it.
    pub fn summary(&self) -> String {
        let mut out = Vec::new();
        if self.needs_no_fix() {
            out.push(format!("There is nothing to fix: no safety violation in {} runs, and no lock was lost or stuck. Other faults were not tried.", count(self.runs)));
            out.extend(self.unchecked.iter().map(|store| {
                format!("But {store} checks nothing: add a pause that outlasts the lease, and try again.")
            }));
        }
        match self.written.map(|run| (run, Failure::of(run.assessment), run.assessment.unsettled)) {
            Some((run, Some(failure), _)) if self.failures.is_empty() => {
                out.push(format!("As written, {}.", self.clause(failure, &run)))
            }
            Some((_, None, Some(why))) => {
                out.push(format!("The outcome as written is unknown: {}.", why.text()))
            }
            Some((_, None, None)) if self.at_duration.is_some() => out.push(
                "The work has stalled at the end of the run, and recovers without a change in a longer one."
                    .to_owned(),
            ),
            _ => {}
        }
        let mut tried = self.tried.as_slice();
        for (index, run) in self.failures.iter().enumerate() {
            let is_later = run.condition.is_empty() && self.at_duration.is_none_or(|own| own > run.failure);
            let when = if is_later { " but run for longer" } else { "" };
            out.push(format!(
                "{}{when}, {}.",
                capitalised(&self.scope(run)),
                self.clause(run.failure, &run.judged)
            ));
            if let Some((fault, span)) = run.tolerated.as_ref().filter(|_| run.failure == Failure::Lost) {
                out.push(format!("No lock is lost if {fault} lasts {}, with the same start.", length(*span)));
            }
            if self.is_over && self.unrepaired.contains(&index) && !self.is_open_ended {
                out.push("No remedy that was tried removes this and lets the work finish.".to_owned());
                if !tried.is_empty() {
                    out.push(format!("Tried without success: {}.", std::mem::take(&mut tried).join("; ")));
                }
            }
        }
        if let Some(shares) = self.shares.filter(|shares| shares.unknown > 0.0) {
            out.push(format!(
                "The outcome is unknown for {} of the varied runs, which did not settle.",
                share(shares.unknown)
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
        out.extend_from_slice(&self.assumed);
        out.join(" ")
    }

    /// Says which runs the claims cover.
    pub fn coverage(&self) -> String {
        let varied = match self.shares {
            Some(shares) => format!(
                "Varied{}: {}.",
                if shares.proven { "" } else { ", in samples" },
                self.varied.join("; ")
            ),
            None => "No start of a fault was varied.".to_owned(),
        };
        let rest = if self.is_cut_short {
            " The budget did not suffice for all remedies and their combinations."
        } else {
            ""
        };
        format!("{varied}{rest}")
    }

    /// Returns true if a fix removes its failure from all varied runs, also with a longer fault, and none of
    /// them has damage. A fix for damage must also leave no store that checks nothing.
    pub fn is_complete(&self, fix: &Fix) -> bool {
        let Some(run) = self.failures.get(fix.repairs) else { return false };
        let is_longer =
            |run: &FailedRun| run.changes.last().is_some_and(|change| change.path.ends_with(".for"));
        self.is_over
            && fix.removes
            && !(fix.has_unchecked_store && run.failure == Failure::Damage)
            && fix.harm == 0.0
            && !fix.still_breaks.iter().any(is_longer)
            && fix.shares.map_or(self.shares.is_none(), |shares| shares.is_free_of(run.failure))
    }

    /// Describes what a fix achieves: "No damage as written. None in any varied run."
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
        if fix.is_luck {
            let concurrent = rounded_length(after.verdict.concurrent_work);
            out.push(format!("That is luck: two workers still work at once for {concurrent}."));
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
                out.push(format!("The {} remains.", self.noun(other)));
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
                            share(now),
                            share(was)
                        ));
                    } else if other == failure && after.is_free_of(failure) && fix.removes {
                        out.push(format!("No {noun} in the {runs}."));
                    }
                }
                if after.unknown > 0.0 {
                    out.push(format!("{} of the {runs} did not settle.", capitalised(&share(after.unknown))));
                }
            }
            (Some(_), None) => out.push("No varied run was examined.".to_owned()),
            (None, _) => {}
        }
        if let Some((limit, (fault, _))) = fix.limit.zip(run.tolerated.as_ref()) {
            out.push(format!("Helps at every start if {fault} lasts at most {}.", length(limit)));
        }
        out.join(" ")
    }

    /// Says how a fix reduces a failure, unless it shortens the time in which nobody works.
    fn reduction(&self, run: &FailedRun, fix: &Fix) -> String {
        let (before, after) = (&run.judged, &fix.after);
        match run.failure {
            Failure::Damage if self.has_store() => {
                let nouns = ["duplicates", "stale writes", "writes without the lock", "lost changes"];
                let numbers = nouns.into_iter().zip(damage(before).into_iter().zip(damage(after)));
                let numbers = numbers.filter(|(_, (before, _))| *before > 0);
                let all: Vec<_> =
                    numbers.map(|(noun, (before, after))| compared(noun, before, after)).collect();
                format!(" in part ({})", all.join("; "))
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

    /// Describes what a fix costs: "Takeover 20 s after a crash instead of 10 s."
    pub fn cost_of(&self, fix: &Fix) -> String {
        if fix.unlocks_by_force() {
            return "Nobody takes over until an operator acts. If the holder is only slow, two workers then work at once.".to_owned();
        }
        let [(takeover, renewals), (takeover_before, renewals_before)] =
            [fix.cost, self.cost].map(|cost| (cost.takeover_text(), cost.renewals_text()));
        let mut costs = Vec::new();
        if takeover != takeover_before {
            costs.push(format!("Takeover after a crash: {takeover} instead of {takeover_before}."));
        }
        if renewals != renewals_before {
            costs.push(format!("Renewals per hour: {renewals} instead of {renewals_before}."));
        }
        if costs.is_empty() {
            "Same time to takeover, same number of renewals.".to_owned()
        } else {
            costs.join(" ")
        }
    }

    /// Names the faults that defeat a fix: "Still breaks if n1 restarts (damage)."
    pub fn breaks_of(&self, fix: &Fix) -> String {
        let of_failure = |runs: &[FailedRun]| {
            let conditions: Vec<_> = runs.iter().map(|run| format!("if {}", run.condition)).collect();
            format!("{} ({})", join_words(&conditions, "or"), self.noun(runs[0].failure))
        };
        let parts: Vec<_> =
            fix.still_breaks.chunk_by(|one, next| one.failure == next.failure).map(of_failure).collect();
        match fix.other_faults {
            _ if !parts.is_empty() => format!("Still breaks {}.", parts.join(", and ")),
            0 => "Other faults were not tried.".to_owned(),
            runs => format!("No {} in a sample of other faults ({runs} tried).", self.noun(Failure::Damage)),
        }
    }
}

impl Fix {
    /// Returns true if an operator unlocks after the crash. The fault that stands for this has a fixed time, so it
    /// does not fit runs with other faults.
    pub(super) fn unlocks_by_force(&self) -> bool {
        self.remedies.iter().any(|remedy| remedy.kind == RemedyKind::ForceUnlock)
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

fn idle(run: &Judged) -> String {
    format!("{}{}", if run.ends_idle { "at least " } else { "" }, rounded_length(run.longest_idle))
}

fn share(share: f64) -> String {
    match share {
        ..=0.0 => "none".to_owned(),
        1.0.. => "all".to_owned(),
        _ => percent(share),
    }
}
