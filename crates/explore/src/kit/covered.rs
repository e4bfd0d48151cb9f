//! The faults and the steps that a sweep has covered.

use document::model::{Effects, LockUse, RowChange, Step};
use kernel::Span;
use serde_json::{Value, json};

/// The faults that were tried for an answer.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(crate) struct Covered {
    /// Names of the processes that they hit.
    pub(crate) targets: Vec<String>,
    /// The least and the greatest size; `None` if no fault has one.
    pub(crate) lengths: Option<(Span, Span)>,
    pub(crate) runs: u64,
    /// Number of runs without a result.
    pub(crate) unsettled: u64,
    pub(crate) unreached: Vec<Unreached>,
    /// True if this sums up several answers, and some of them have come to those steps.
    pub(crate) is_reached_elsewhere: bool,
    /// False if the search has ended before each fault had its first round.
    pub(crate) is_complete: bool,
    /// True if the job is too long for a run, so that no budget makes the search complete.
    pub(crate) lacks_end_of_job: bool,
}

/// A step of a worker that no run has come to.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Unreached {
    pub(crate) worker: String,
    /// True for a step of `shutdown`, false for one of `program`.
    pub(crate) is_shutdown: bool,
    /// Its place among the steps other than loops.
    pub(crate) index: usize,
    pub(crate) action: Action,
    /// Name of its lock or store; empty if it has none.
    pub(crate) target: String,
}

/// What a step does, whatever its options.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Action {
    Acquire,
    Release,
    Claim,
    Read,
    Take,
    Write,
    Finish,
    Put,
    Check,
    Work,
}

impl Action {
    const ALL: [Self; 10] = [
        Self::Acquire,
        Self::Release,
        Self::Claim,
        Self::Read,
        Self::Take,
        Self::Write,
        Self::Finish,
        Self::Put,
        Self::Check,
        Self::Work,
    ];
}

impl Action {
    /// Returns what a step does, and the lock, store or key that it concerns.
    pub(crate) fn of(step: &Step) -> (Self, &str) {
        let Effects { lock, reads, writes, .. } = step.effects();
        match (lock, writes, reads) {
            (Some(LockUse::Acquires(lock)), ..) => (Self::Acquire, lock),
            (Some(LockUse::Releases(lock)), ..) => (Self::Release, lock),
            (Some(LockUse::PutsKey(key)), ..) => (Self::Put, key),
            (Some(LockUse::ChecksLease), ..) => (Self::Check, ""),
            (None, Some((store, RowChange::Claim)), _) => (Self::Claim, store),
            (None, Some((store, RowChange::Item { .. })), _) => (Self::Write, store),
            (None, Some((store, RowChange::Finish)), _) => (Self::Finish, store),
            (None, None, Some(store)) if step.polled_store().is_some() => (Self::Take, store),
            (None, None, Some(store)) => (Self::Read, store),
            (None, None, None) => (Self::Work, ""),
        }
    }
}

impl Unreached {
    pub(crate) fn new(worker: &str, is_shutdown: bool, index: usize, step: &Step) -> Self {
        let (action, target) = Action::of(step);
        Self { worker: worker.to_owned(), is_shutdown, index, action, target: target.to_owned() }
    }

    fn save(&self) -> Value {
        json!([self.worker, self.is_shutdown, self.index, self.action as usize, self.target])
    }

    fn restore(saved: &Value) -> Option<Self> {
        let number = |nth: usize| usize::try_from(saved[nth].as_u64()?).ok();
        Some(Self {
            worker: saved[0].as_str()?.to_owned(),
            is_shutdown: saved[1].as_bool()?,
            index: number(2)?,
            action: *Action::ALL.get(number(3)?)?,
            target: saved[4].as_str()?.to_owned(),
        })
    }
}

impl Covered {
    /// Keeps the order of both lists, as far as they agree.
    pub(crate) fn add_targets(&mut self, targets: &[String]) {
        let mut place = self.targets.len();
        for target in targets {
            match self.targets.iter().position(|known| known == target) {
                Some(known) => place = known,
                None => self.targets.insert(place, target.clone()),
            }
            place += 1;
        }
    }

    /// Adds the runs of another sweep. The steps that are not reached stay as they are.
    pub(crate) fn add(&mut self, other: &Self) {
        self.add_targets(&other.targets);
        self.lengths = widened(self.lengths, other.lengths);
        self.runs += other.runs;
        self.unsettled += other.unsettled;
        self.is_complete &= other.is_complete;
        self.lacks_end_of_job |= other.lacks_end_of_job;
    }

    /// Returns what several answers have covered together, with each step that one of them has not reached.
    pub(crate) fn together<'a>(all: impl IntoIterator<Item = &'a Self>) -> Option<Self> {
        let mut all = all.into_iter();
        let mut sum = all.next()?.clone();
        for other in all {
            sum.add(other);
            sum.is_reached_elsewhere |= other.is_reached_elsewhere || other.unreached != sum.unreached;
            for step in &other.unreached {
                if !sum.unreached.contains(step) {
                    sum.unreached.push(step.clone());
                }
            }
        }
        Some(sum)
    }

    /// Returns JSON for [`Covered::restore`].
    pub(crate) fn save(&self) -> Value {
        json!({
            "targets": self.targets,
            "lengths_us": self.lengths.map(|(least, most)| [least, most].map(Span::as_micros)),
            "runs": self.runs,
            "unsettled": self.unsettled,
            "unreached": self.unreached.iter().map(Unreached::save).collect::<Value>(),
            "is_reached_elsewhere": self.is_reached_elsewhere,
            "is_complete": self.is_complete,
            "lacks_end_of_job": self.lacks_end_of_job,
        })
    }

    pub(crate) fn restore(saved: &Value) -> Option<Self> {
        let name = |name: &Value| name.as_str().map(str::to_owned);
        let length = |nth: usize| saved["lengths_us"][nth].as_u64().map(Span::from_micros);
        Some(Self {
            targets: saved["targets"].as_array()?.iter().map(name).collect::<Option<_>>()?,
            lengths: length(0).zip(length(1)),
            runs: saved["runs"].as_u64()?,
            unsettled: saved["unsettled"].as_u64()?,
            unreached: saved["unreached"]
                .as_array()?
                .iter()
                .map(Unreached::restore)
                .collect::<Option<_>>()?,
            is_reached_elsewhere: saved["is_reached_elsewhere"].as_bool()?,
            is_complete: saved["is_complete"].as_bool()?,
            lacks_end_of_job: saved["lacks_end_of_job"].as_bool()?,
        })
    }
}

/// Returns the least range that contains both.
pub(crate) fn widened(one: Option<(Span, Span)>, other: Option<(Span, Span)>) -> Option<(Span, Span)> {
    match (one, other) {
        (Some((least, most)), Some((other_least, other_most))) => {
            Some((least.min(other_least), most.max(other_most)))
        }
        _ => one.or(other),
    }
}
