//! The two sentences with which a table opens.

use document::text::{capitalised, join_words};

use crate::questions::locks::Standing;
use crate::{LockFault, LockReport, LockRow, LockTable};

impl LockReport<'_> {
    /// Returns two sentences: what holds for all locks, and how they differ.
    pub fn conclusion(self) -> String {
        let standing = self.standing();
        let Standing { common, best, weaker, broken, unfit, .. } = &standing;
        if best.is_empty() && weaker.is_empty() && broken.is_empty() {
            return if unfit.is_empty() {
                "Without a lock, nothing keeps a second worker out. Only the store can protect the data."
            } else {
                "None of these locks has a result for this job. The notes say why."
            }
            .to_owned();
        }
        let (first, mut clauses) = (standing.first_sentence(), Vec::new());
        if common.len() == self.faults.len() && broken.is_empty() {
            clauses.push("the choice of the lock does not help".to_owned());
        } else if !common.is_empty() && !best.is_empty() {
            clauses.push(format!("{} safe under the other faults", subject(best, "stays", "stay")));
        }
        clauses.extend(standing.weaker_clauses());
        if !broken.is_empty() {
            clauses.push(format!("{} unsafe even without a fault", subject(broken, "is", "are")));
        }
        if !unfit.is_empty() {
            clauses.push(format!("{} do this job", subject(unfit, "cannot", "cannot")));
        }
        if clauses.is_empty() {
            clauses.push("what remains to compare is the time in which nobody works".to_owned());
        }
        format!("{first}. {}.", sentence_case(&clauses.join("; ")))
    }
}

impl Standing<'_> {
    fn first_sentence(&self) -> String {
        if !self.common.is_empty() {
            let result = if self.is_damage_common { "damages the data" } else { "is unsafe" };
            let locks =
                if self.unfit.is_empty() { "every lock here" } else { "every lock that can do this job" };
            format!("{} {result} with {locks}", capitalised(&either(&self.common)))
        } else if self.best.is_empty() {
            "None of these locks stays safe under all faults".to_owned()
        } else {
            sentence_case(&format!("{} safe under all faults tried", subject(&self.best, "stays", "stay")))
        }
    }

    /// Names the faults of the user's own lock, and of the only other row that has further ones.
    fn weaker_clauses(&self) -> Vec<String> {
        let (own, others): (Vec<_>, Vec<_>) =
            self.weaker.iter().partition(|(row, _)| row.lock == LockTable::OWN);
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
    if row.lock == LockTable::OWN { OWN_NAME.to_owned() } else { row.title() }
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
    if crate::presets().contains(&first_word) { text.to_owned() } else { capitalised(text) }
}
