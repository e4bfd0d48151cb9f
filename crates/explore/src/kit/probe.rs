//! Looks for the length at which a fault of a holder does damage.
//!
//! A probe pauses a holder, delays its messages or cuts it off from the lock service, for the
//! [longest](super::catalogue::Lengths::longest) time. It tries the starts around the holder's actions first. Where that causes a stale
//! write, it also ends the fault between the actions of the successor, because some stores fail only if the write arrives
//! during the takeover.

use kernel::Span;

use super::catalogue::Entry;
use super::least_length::{LengthSearch, Placed};
use super::runner::{Runner, Step, Work};
use super::timed_fault::TimedFault;
use crate::kit::added_fault::HolderFault;
use crate::kit::strip::Interval;

/// Number of starts of each fault at which its length varies, besides the first one with a stale write.
const SWEEPS: usize = 2;

/// Numbers of simulations of a probe: for its starts, and for its lengths at one start.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Depth {
    pub(crate) starts: u64,
    lengths: u64,
}

impl Depth {
    /// Enough for the starts and the ends that the first actions suggest.
    pub(crate) const QUICK: Self = Self { starts: 12, lengths: 6 };
    /// Enough for the starts next to most actions, such as one within an acquisition.
    pub(crate) const MORE_STARTS: Self = Self { starts: 40, ..Self::QUICK };
    /// For a fault that is shorter than one that is known to do damage.
    pub(crate) const SHORTER: Self = Self { starts: 40, lengths: 60 };
    pub(crate) const FULL: Self = Self { starts: 120, lengths: 60 };
}

/// One fault of a holder, of which the start and the size vary.
#[derive(Clone, Debug)]
pub(crate) struct Probe {
    pub(crate) fault: TimedFault,
    pub(crate) entry: Entry,
    /// True if a holder loses the lock without a fault, so that a worker that is only late can meet it.
    pub(super) varies_delay: bool,
}

/// Result of a probe.
pub(crate) struct Probed {
    pub(crate) failing: Option<Placed>,
    /// True if all runs with the longest fault have a known result.
    pub(crate) all_settled: bool,
}

impl Probe {
    pub(crate) fn kind(&self) -> HolderFault {
        let mut kinds = HolderFault::ALL.into_iter();
        kinds.find(|kind| kind.form() == self.entry.fault.form).unwrap_or(HolderFault::Pause)
    }

    pub(crate) fn worker(&self) -> &str {
        &self.entry.fault.on[0]
    }

    pub(crate) fn search(&self) -> LengthSearch<'_> {
        LengthSearch {
            fault: &self.fault,
            fails: Interval::is_unsafe,
            is_thorough: false,
            first: &self.entry.starts.actions,
        }
    }

    /// Tries faults of at most `length` steps. Returns `None` without budget.
    pub(crate) fn run(&self, runner: &mut Runner, length: u64, depth: Depth) -> Step<Option<Probed>> {
        let search = self.search();
        // Such a fault does damage only while the next worker holds the lock, and need not outlast a lease.
        if let Some(start) = self.entry.starts.within_claim
            && let Some(failing) = search.sweep_within(runner, (start, length), Work::runs(depth.lengths))?
        {
            return Ok(Some(Probed { failing: Some(failing), all_settled: true }));
        }
        let Some(strip) = search.starts(runner, length, Work::runs(depth.starts))? else { return Ok(None) };
        let all_settled = strip.intervals().iter().all(|runs| runs.is_unexamined() || runs.tone().is_some());
        let mut failing = search.failing(&strip).map(|start| (start, length));
        for start in
            strip.with_stale_writes(SWEEPS).into_iter().chain(self.varies_delay.then_some(Span::ZERO))
        {
            if failing.is_none() {
                failing = search.sweep_within(runner, (start, length), Work::runs(depth.lengths))?;
            }
        }
        Ok(Some(Probed { failing, all_settled }))
    }
}

/// Returns the first probe that does damage, with the start and the length of its fault.
pub(crate) fn first_damage<'a>(
    runner: &mut Runner,
    probes: impl IntoIterator<Item = &'a Probe>,
    depth: Depth,
) -> Step<Option<(&'a Probe, Placed)>> {
    for probe in probes {
        let Some(probed) = probe.run(runner, probe.fault.length, depth)? else { break };
        if let Some(failing) = probed.failing {
            return Ok(Some((probe, failing)));
        }
    }
    Ok(None)
}
