//! Reasons for which a run that contradicts a claim does not refute it.
//!
//! The fuzz test of claims accepts such a run only for these reasons, so users can meet these exceptions too.
//! `docs/formats/claims.md` refers them to this list.

use std::collections::BTreeMap;
use std::fmt;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Excuse {
    /// The drawn seed and starts contradict the claim without the fault.
    FailsAnyway,
    /// The holder loses the same grant without the fault.
    LostAnyway,
    /// A program ends without a release, so a long run has a stuck lock without any fault.
    StuckAnyway,
    /// A store rejects a valid write, which ends a job of any length.
    ValidWriteRejected,
    /// Two workers start together and both get the lock, whatever the length of their job.
    GrantedTwice,
    /// The run had settled without the failure, and only a longer one has work left at its end.
    HeldWhenSettled,
    /// A sampled time is exceeded by at most a fifth.
    SampledTime,
    /// The value is among the fifth of a sampled range that may contradict it.
    SampledRange,
}

impl Excuse {
    pub(super) const ALL: [Self; 8] = [
        Self::FailsAnyway,
        Self::LostAnyway,
        Self::StuckAnyway,
        Self::ValidWriteRejected,
        Self::GrantedTwice,
        Self::HeldWhenSettled,
        Self::SampledTime,
        Self::SampledRange,
    ];

    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::FailsAnyway => "fails-anyway",
            Self::LostAnyway => "lost-anyway",
            Self::StuckAnyway => "stuck-anyway",
            Self::ValidWriteRejected => "valid-write-rejected",
            Self::GrantedTwice => "granted-twice",
            Self::HeldWhenSettled => "held-when-settled",
            Self::SampledTime => "sampled-time",
            Self::SampledRange => "sampled-range",
        }
    }
}

/// Numbers of excused runs.
#[derive(Clone, Default, Debug)]
pub(super) struct Excused(BTreeMap<Excuse, u64>);

impl Excused {
    /// Share of the runs that one reason may excuse.
    const PERCENT_MAX: u64 = 5;
    /// Fewer runs count as this many, because one document can dominate them.
    const RUNS_MIN: u64 = 1_000;

    pub(super) fn add(&mut self, excuse: Excuse, runs: u64) {
        *self.0.entry(excuse).or_default() += runs;
    }

    pub(super) fn join(&mut self, other: &Self) {
        other.0.iter().for_each(|(excuse, runs)| self.add(*excuse, *runs));
    }

    pub(super) fn of(&self, excuse: Excuse) -> u64 {
        self.0.get(&excuse).copied().unwrap_or(0)
    }

    pub(super) fn total(&self) -> u64 {
        self.0.values().sum()
    }

    /// Returns the reasons that excuse too many of all `runs`.
    pub(super) fn above_cap(&self, runs: u64) -> Vec<Excuse> {
        let cap = runs.max(Self::RUNS_MIN) * Self::PERCENT_MAX / 100;
        Excuse::ALL.into_iter().filter(|excuse| self.of(*excuse) > cap).collect()
    }
}

impl fmt::Display for Excused {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} excused", self.total())?;
        let reasons: Vec<_> =
            self.0.iter().map(|(excuse, runs)| format!("{runs} {}", excuse.name())).collect();
        if reasons.is_empty() { Ok(()) } else { write!(f, " ({})", reasons.join(", ")) }
    }
}

#[test]
fn each_reason_has_its_own_cap() {
    let mut excused = Excused::default();
    excused.add(Excuse::LostAnyway, 100);
    excused.add(Excuse::FailsAnyway, 101);
    assert_eq!(excused.above_cap(2_000), [Excuse::FailsAnyway]);
}
