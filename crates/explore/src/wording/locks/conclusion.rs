//! The sentences with which a table opens.

use document::lint::{Level, Rule};
use document::model::Client;
use document::product::Evidence;
use document::text::{capitalised, join_words};

use crate::kit::catalogue::KINDS;
use crate::kit::mark::Mark;
use crate::questions::locks::{Adjustment, Cell, LockFault, LockReport, LockRow, LockTable, Standing};
use crate::wording::faults::{added_standby, assumed_copies, not_tried};
use crate::wording::fixes::joined;

impl LockReport<'_> {
    /// Returns what holds for all locks, how they differ, what was not tried, and advice.
    pub fn conclusion(self) -> String {
        self.sentences().join(" ")
    }

    /// Divides the [conclusion](Self::conclusion) into its result with the advice, and the sentences between them.
    pub fn headline_and_details(self) -> (String, String) {
        match self.sentences().as_slice() {
            [result, details @ .., advice] => (format!("{result} {advice}"), details.join(" ")),
            only => (only.concat(), String::new()),
        }
    }

    fn sentences(self) -> Vec<String> {
        let standing = self.standing();
        let Standing { common, best, weaker, stalled, broken, unfit, unjudged, unfinished, .. } = &standing;
        if !unfinished.is_empty() {
            let lacking = subject(unfinished, "lacks", "lack");
            return vec![format!(
                "The search was interrupted, and {lacking} some results. So the table has no conclusion."
            )];
        }
        if best.is_empty()
            && weaker.is_empty()
            && stalled.is_empty()
            && broken.is_empty()
            && unjudged.is_empty()
        {
            let only = if unfit.is_empty() {
                "Without a lock, nothing keeps a second worker out. Only the store can protect the data."
            } else if self.cells.iter().flatten().any(|cell| !cell.gets_work_done()) {
                "The job is not done with any of these locks, even without a fault, so none of them is safe."
            } else {
                "None of these locks has a result for this job. The notes say why."
            };
            return vec![self.with_lint_errors(only.to_owned())];
        }
        let retry = self.own_retry();
        let except = if retry.is_some() { ", except for the holder's own retry" } else { "" };
        let (first, mut clauses) =
            (standing.first_sentence(self.table.setup.has_presets, except), Vec::new());
        if self.table.setup.has_presets
            && (1..LockFault::COLUMNS.len()).contains(&common.len())
            && !best.is_empty()
        {
            clauses.push(format!("{} safe under the other faults{except}", subject(best, "stays", "stay")));
        }
        clauses.extend(standing.weaker_clauses());
        for same in stalled.chunk_by(|(_, faults), (_, next)| faults == next) {
            let rows: Vec<&LockRow> = same.iter().map(|(row, _)| *row).collect();
            clauses.push(format!(
                "{} the job undone after {}",
                subject(&rows, "leaves", "leave"),
                either(&same[0].1)
            ));
        }
        for (row, faults) in unjudged {
            clauses.push(format!("{} could not be judged under {}", name(row), either(faults)));
        }
        if !broken.is_empty() {
            clauses.push(format!("{} unsafe even without a fault", subject(broken, "is", "are")));
        }
        if !unfit.is_empty() {
            clauses.push(format!("{} do this job", subject(unfit, "cannot", "cannot")));
        }
        let second = (!clauses.is_empty()).then(|| format!("{}.", sentence_case(&clauses.join("; "))));
        let mut scenarios = self.table.rows.iter().filter_map(|row| row.document.scenario().ok());
        let untried = scenarios.find_map(|scenario| not_tried(&scenario));
        let condition = self.table.rows.iter().find(|row| row.is_own()).and_then(LockRow::condition);
        // Damage that a check at the store has to prevent comes first.
        let advice = match retry.filter(|_| common.is_empty() || self.loses_only_grants()) {
            Some(retry) => format!("{} {}", self.advice(&standing), retry.sentence()),
            None => self.advice(&standing),
        };
        let sentences = [Some(first + "."), second, untried, condition, self.differences(), Some(advice)];
        sentences.into_iter().flatten().collect()
    }

    /// Says what the rows of presets do that the user's workers do not; `None` if they run the same program.
    pub fn differences(self) -> Option<String> {
        let LockTable { setup, rows } = self.table;
        if !setup.has_presets {
            return None;
        }
        let renews = |row: &LockRow| !row.is_own() && Client::of(&row.preset, &row.preset.worker[0]).renews;
        let mut all = Vec::new();
        if setup.lacks_renewals && rows.iter().any(renews) {
            all.push("renew their lease".to_owned());
        }
        for adjustment in setup.adjustments() {
            match adjustment {
                Adjustment::AddedRead(store) => all.push(format!("read {store} first")),
                Adjustment::AddedClaim(store) => all.push(format!("claim {store} first")),
                Adjustment::AddedLock => all.push("take a lock".to_owned()),
                Adjustment::AddedRelease => all.push("release the lock at the end".to_owned()),
                Adjustment::AssumedWrites => all.push("write to a store".to_owned()),
                _ => {}
            }
        }
        if setup.is_scheduled {
            all.push("run the job only once".to_owned());
        }
        let which = if rows.iter().any(LockRow::is_own) { "The other rows" } else { "These rows" };
        (!all.is_empty())
            .then(|| format!("{which} run another program than yours: they {}.", join_words(&all, "and")))
    }

    fn advice(self, standing: &Standing<'_>) -> String {
        let Standing { common, best, .. } = standing;
        if standing.is_open() && self.cells.iter().flatten().any(Cell::is_left_open) {
            return "Check in your own system what the model leaves out.".to_owned();
        }
        if standing.is_open() {
            return "Those runs do not settle, so open them to see what is still under way.".to_owned();
        }
        let has_presets = self.table.setup.has_presets;
        if common.is_empty() && !best.is_empty() {
            return match (best.len(), best.iter().any(|row| row.is_own())) {
                (1, true) => self.with_lint_errors(self.with_stops("Keep your lock.")),
                (1, false) => format!("Choose {}.", name(best[0])),
                _ => self.with_lint_errors(
                    "Among the safe ones, choose by the time in which nobody works.".to_owned(),
                ),
            };
        }
        if common.is_empty() && standing.weaker.is_empty() && standing.broken.is_empty() {
            return self.with_lint_errors(
                "A job that is not done is not safe: open those runs to see why it stops.".to_owned(),
            );
        }
        if self.loses_only_grants() {
            let advice = "The lock can be granted twice, but the store's check kept the data intact.";
            return self.with_lint_errors(self.with_stops(advice));
        }
        let subject = if has_presets { "No lock is" } else { "Your lock is not" };
        let Some(protection) = self.protection() else {
            if self.checks_writes() {
                return format!("{subject} enough, and no other check at the store repairs these runs.");
            }
            return self.with_lint_errors(format!(
                "{subject} enough by itself: the store has to reject stale and repeated writes."
            ));
        };
        let action = joined(&protection.remedies, |remedy| &remedy.action);
        let rest = if protection.defeats > 0 { " That does not repair every run." } else { "" };
        format!("{subject} enough by itself: {action}.{rest}")
    }

    /// Adds the faults after which the work stops in the row that the advice is about.
    fn with_stops(self, advice: &str) -> String {
        let mut advice = advice.to_owned();
        for (mark, result) in
            [(Mark::NotDone, "The job can stay undone"), (Mark::StuckLock, "The lock can get stuck")]
        {
            let faults = self.faults_with(mark);
            if !faults.is_empty() {
                advice += &format!(" {result} after {}.", either(&faults));
            }
        }
        advice
    }

    /// Adds the errors that `lint` finds in the user's own row, one for each rule.
    fn with_lint_errors(self, mut advice: String) -> String {
        let Some(LockRow { document, .. }) = self.table.rows.iter().find(|row| row.is_own()) else {
            return advice;
        };
        let findings = document.scenario().map(|scenario| document.lint(&scenario)).unwrap_or_default();
        let errors = Rule::ALL.iter().filter(|rule| rule.level() == Level::Error);
        let first_of = |rule: &Rule| {
            Some(findings.iter().find(|finding| finding.rule == *rule)?.problem.message.as_str())
        };
        let messages: Vec<&str> = errors.filter_map(first_of).collect();
        if !messages.is_empty() {
            let errors = if messages.len() == 1 { "an error" } else { "errors" };
            advice += &format!(" But `lint` finds {errors}: {}", messages.join(" "));
        }
        advice
    }
}

impl LockRow {
    /// Returns sentences about what the model of the row's products leaves out that could do damage, and about the copies
    /// that it assumes.
    pub(super) fn condition(&self) -> Option<String> {
        let scenario = self.document.scenario().ok()?;
        // The settings of a preset have its lag.
        let copies = if self.is_own() { assumed_copies(&scenario) } else { added_standby(&scenario) };
        Evidence::of_table(&scenario, &KINDS)
            .condition()
            .into_iter()
            .chain(copies)
            .reduce(|one, next| format!("{one} {next}"))
    }
}

impl Standing<'_> {
    /// `except` limits a statement that no run did damage.
    fn first_sentence(&self, has_presets: bool, except: &str) -> String {
        if !self.common.is_empty() {
            let result = if self.is_damage_common { "damages the data" } else { "is unsafe" };
            let locks = match (has_presets, self.unfit.is_empty()) {
                (false, _) => OWN_NAME,
                (true, true) => "every lock here",
                (true, false) => "every lock that can do this job",
            };
            format!("{} {result} with {locks}", capitalised(&either(&self.common)))
        } else if self.is_open() {
            format!("No run did damage{except}, but some have no result")
        } else if self.best.is_empty() && self.weaker.is_empty() && self.broken.is_empty() {
            format!("No run did damage{except}, but the job is not always done")
        } else if self.best.is_empty() && !self.unjudged.is_empty() {
            "None of these locks was shown to be safe under all faults".to_owned()
        } else if self.best.is_empty() {
            "None of these locks stays safe under all faults".to_owned()
        } else {
            sentence_case(&format!(
                "{} safe under all faults tried{except}",
                subject(&self.best, "stays", "stay")
            ))
        }
    }

    /// Names the faults of the user's own lock, and of the only other row that has further ones.
    fn weaker_clauses(&self) -> Vec<String> {
        let (own, others): (Vec<_>, Vec<_>) = self.weaker.iter().partition(|(row, _)| row.is_own());
        let with_faults = |(row, faults): &(&LockRow, Vec<LockFault>)| {
            format!("{} is not safe under {}", name(row), either(faults))
        };
        let mut clauses = Vec::new();
        if let [only] = others[..] {
            clauses.push(with_faults(only));
        } else if !others.is_empty() {
            let rows: Vec<_> = others.iter().map(|(row, _)| *row).collect();
            let verb = if self.best.is_empty() { "each have a weakness of their own" } else { "do not" };
            clauses.push(subject(&rows, verb, verb));
        }
        clauses.extend(own.into_iter().map(with_faults));
        clauses
    }
}

const OWN_NAME: &str = "your lock";

fn name(row: &LockRow) -> String {
    if row.is_own() { OWN_NAME.to_owned() } else { row.title() }
}

/// Returns the names of rows, and the verb that agrees with them.
fn subject(rows: &[&LockRow], singular: &str, plural: &str) -> String {
    let names: Vec<_> = rows.iter().map(|row| name(row)).collect();
    format!("{} {}", join_words(&names, "and"), if rows.len() == 1 { singular } else { plural })
}

fn either(faults: &[LockFault]) -> String {
    join_words(&faults.iter().map(|fault| fault.noun()).collect::<Vec<_>>(), "or")
}

/// Capitalises a sentence, unless it begins with the name of a product, such as etcd.
fn sentence_case(text: &str) -> String {
    let first_word = text.split([' ', ',']).next().unwrap_or_default();
    if crate::questions::presets::presets().contains(&first_word) {
        text.to_owned()
    } else {
        capitalised(text)
    }
}
