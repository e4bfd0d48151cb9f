//! The result of the search for other faults, in words.

use document::model::{At, Fault, FaultKind};
use document::product::Evidence;
use document::text::{exact_time, join_words, length, rounded_length};
use kernel::Span;

use super::faults::{assumed_copies, limits, noun, retry_advice};
use super::marks::OWN_RETRY;
use crate::kit::catalogue::KINDS;
use crate::kit::mark::Mark;
use crate::questions::locks::LockFault;
use crate::questions::other_faults::{BreakingRun, Difference, OtherFaultSearch, Summary};
use crate::questions::safety::Safety;
use crate::questions::system::FixColumn;

const RETRY: &str = "A retry does damage";
const NOT_TRIED: &str = "This is a sample, not a proof. Not covered: skews of other sizes, lost or duplicated messages, faults of \
                         disks, and a new fault together with any other.";

impl OtherFaultSearch {
    /// The [summary](Self::summary) of a search that has no result yet.
    pub const CHECKING: &str = "Checking…";

    /// Returns the result so far in a few words, such as "A pause of 11 s breaks it".
    pub fn summary(&self) -> String {
        if let Some(found) = self.found() {
            return if self.retry().is_some() { RETRY.to_owned() } else { found.summary() };
        }
        match self.cell() {
            Some((_, Mark::Damage)) if self.row().is_some_and(|row| row.repeats_write) => RETRY.to_owned(),
            Some((column, Mark::GrantedTwice)) => format!("{}: two holders", column.title()),
            Some((column, Mark::StuckLock)) => format!("{}: a stuck lock", column.title()),
            Some((column, Mark::NotDone)) => format!("{}: job not done", column.title()),
            _ if !self.is_over() => Self::CHECKING.to_owned(),
            _ if !self.has_found_none() => "Unknown".to_owned(),
            _ if self.scenario.lock.has_replicas_without_lag() => "None found if no replica lags".to_owned(),
            _ => "None found".to_owned(),
        }
    }

    /// Returns sentences about what the search has found, or else about what it has tried and what it has not.
    pub fn details(&self) -> Vec<String> {
        if let Some(found) = self.found() {
            let repeat = self
                .retry()
                .map(|run| format!("The holder repeats its own write. {}", retry_advice(run.duplicates > 0)));
            let is_failover = matches!(self.cell(), Some((FixColumn::Fault(LockFault::ServerFailure), _)));
            let copies = if is_failover { assumed_copies(&self.scenario) } else { None };
            return [found.sentence()].into_iter().chain(repeat).chain(copies).collect();
        }
        let mut details = match self.safety() {
            Safety::Protected(longest) => vec![format!(
                "No stale write did damage in pauses and partitions of a worker, up to {}.",
                rounded_length(*longest)
            )],
            Safety::Unknown => Vec::new(),
            Safety::Exposed { .. } | Safety::Damaged => vec![self.safety().text()],
        };
        if let Some(Summary { worst: (mark, column), repeats_write, covered }) = self.row() {
            details.push(match mark {
                Mark::NoneFound if *repeats_write => "No other single fault did damage.".to_owned(),
                Mark::NoneFound => "No single fault did damage.".to_owned(),
                _ => format!("With {}: {}.", column.noun(), mark.text()),
            });
            if *repeats_write {
                details.push(OWN_RETRY.to_owned());
            }
            details.extend([covered.text(), NOT_TRIED.to_owned()]);
            let evidence =
                Evidence::of_table(&self.scenario, &[KINDS.as_slice(), &[FaultKind::ClockDrift]].concat());
            details.extend(limits(&self.scenario, &evidence));
            details.extend(assumed_copies(&self.scenario));
        }
        details
    }
}

impl BreakingRun {
    fn summary(&self) -> String {
        let kind = |fault: &Fault| match fault.kind() {
            // Its title is a verb.
            FaultKind::Suspend => "suspension".to_owned(),
            FaultKind::Terminate => "shutdown".to_owned(),
            kind => kind.text().title.to_ascii_lowercase(),
        };
        let subject = match &self.difference {
            Difference::OnlyFault(fault) => format!("A {}{}", kind(fault), size(fault)),
            Difference::AllServers(_) => "A fault of several servers".to_owned(),
            Difference::Start(_, at) => format!("A start at {}", exact_time(*at)),
            Difference::NoFault => return "It breaks even without a fault".to_owned(),
            Difference::Duration => "A longer run".to_owned(),
        };
        format!("{subject} {}", if self.is_unsafe { "breaks it" } else { "loses a grant" })
    }

    fn sentence(&self) -> String {
        let condition = match &self.difference {
            Difference::OnlyFault(fault) => {
                format!("With {}{}{} as the only fault", noun(fault), size(fault), start(fault))
            }
            Difference::AllServers(faults) => {
                let nouns: Vec<String> = faults.iter().map(|fault| noun(fault) + &start(fault)).collect();
                format!("With {} as the only faults", join_words(&nouns, "and"))
            }
            Difference::Start(fault, at) => format!("With {} at {}", noun(fault), exact_time(*at)),
            Difference::NoFault => "Without any fault".to_owned(),
            Difference::Duration => "If it goes on for longer".to_owned(),
        };
        let result = if self.is_unsafe { "the run is unsafe" } else { "the lock service loses a grant" };
        format!("{condition}, {result}.")
    }
}

fn start(fault: &Fault) -> String {
    match fault.at() {
        At::Instant(at) => format!(" at {}", exact_time(at.0)),
        At::After(_) => String::new(),
    }
}

/// Returns the size that decides what a fault does, with its leading space: " of 11 s".
fn size(fault: &Fault) -> String {
    let size = match fault {
        Fault::ClockJump(jump) => Some(Span::from_micros(jump.by.0.unsigned_abs())),
        Fault::Delay(delay) => Some(delay.extra.0),
        Fault::Pause(_) | Fault::Suspend(_) | Fault::Partition(_) => fault.span().map(Span::from),
        _ => None,
    };
    size.map_or_else(String::new, |size| format!(" of {}", length(size)))
}
