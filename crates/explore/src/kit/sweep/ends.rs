//! The sizes of a fault at one start: it ends in the gaps between the moments of its longest run, and then between two
//! ends that have different results.

use std::cmp::Reverse;

use kernel::{ProcessId, STEP_MICROS, Span};
use scenario::Judged;
use scenario::facts::{Facts, WriteKind};

use super::moments::{Event, Gap, Kind, Moment, StopByCheck, gaps};
use crate::kit::timed_fault::{span, steps};

/// Size with which a process is back before anything else happens.
pub(crate) const SHORTEST: Span = Span::from_micros(STEP_MICROS);

/// Returns the sizes with which a fault from `start` ends between the moments during its longest run, in order. `is_news` tells
/// the moments that the fault has brought about.
///
/// Each first moment of its kind begins a phase, in which the run only repeats itself. Round 0 ends the fault in the first
/// phase, and in each one from the first news on: in the middle of its first gap, which can be a race, and of its widest one.
/// Later rounds take the other gaps and other places in them. Round 0 also ends the fault right after a holder's
/// [last attempt](after_last_attempt).
pub(super) fn sizes_between(
    during: &[Moment],
    (start, longest): (Span, Span),
    round: usize,
    is_news: &dyn Fn(&Kind) -> bool,
) -> Vec<Span> {
    let gaps = gaps(during, start, start + longest);
    let (mut phases, mut seen): (Vec<Vec<&Gap>>, Vec<Kind>) = (vec![Vec::new()], Vec::new());
    let mut has_news = round > 0;
    for gap in &gaps {
        if let Some(phase) =
            phases.last_mut().filter(|phase| gap.from < gap.until && (has_news || phase.is_empty()))
        {
            phase.push(gap);
        }
        let first_of_kind: Vec<Kind> = gap.next.iter().copied().filter(|kind| !seen.contains(kind)).collect();
        has_news |= first_of_kind.iter().any(is_news);
        if has_news && !first_of_kind.is_empty() {
            phases.push(Vec::new());
        }
        seen.extend(first_of_kind);
    }
    let mut chosen: Vec<&Gap> = Vec::new();
    for phase in phases.iter().filter(|phase| !phase.is_empty()) {
        chosen.push(phase[round % phase.len()]);
        // `max_by_key` returns the last one of several.
        if round == 0 {
            chosen.extend(phase.iter().rev().max_by_key(|gap| gap.width()));
        }
    }
    let size = |gap: &Gap| {
        let (least, most) = (gap.from.saturating_sub(start), gap.until.saturating_sub(start));
        within(least, most, round).unwrap_or(most)
    };
    let mut sizes: Vec<Span> = chosen.into_iter().map(size).collect();
    sizes.extend(after_last_attempt(during).filter(|_| round == 0).map(|end| end.saturating_sub(start)));
    sizes.retain(|size| Span::ZERO < *size && *size < longest);
    kernel::order::by_key(&mut sizes, |size| *size);
    sizes.dedup();
    sizes
}

/// Returns the instant after the failed renewal that precedes a holder's write by the longest time. If an outage ends there, a
/// rival has the most time to take over, and no renewal tells the holder before it writes.
fn after_last_attempt(during: &[Moment]) -> Option<Span> {
    let is_attempt_or_write = |moment: &&Moment| {
        matches!(
            moment.kind.what,
            Event::RenewalFailed | Event::RenewalSent | Event::Renewed | Event::Send(_)
        )
    };
    let silences =
        during.iter().enumerate().filter(|(_, failed)| failed.kind.what == Event::RenewalFailed).filter_map(
            |(nth, failed)| {
                let next = during[nth + 1..]
                    .iter()
                    .filter(is_attempt_or_write)
                    .find(|next| next.kind.who == failed.kind.who)?;
                matches!(next.kind.what, Event::Send(_)).then_some(failed.at..next.at)
            },
        );
    let longest = silences.min_by_key(|silence| Reverse(silence.end.saturating_sub(silence.start)))?;
    Some((longest.start + SHORTEST).rounded_up_to(SHORTEST))
}

/// If a fault has delayed a holder's checks, and one of them has stopped it after its loss, returns the size with which the check
/// before that just passes. The holder then works on for longest. `usual` has the moments of the run without the fault.
pub(super) fn size_with_latest_check(
    (start, size): (Span, Span),
    facts: &Facts,
    usual: &[Moment],
) -> Option<Span> {
    let StopByCheck { holder, passed, lost, failed } = StopByCheck::after(start + size, facts)?;
    let is_same_check = |moment: &Moment| {
        (moment.kind.who, moment.at) == (holder, failed) && matches!(moment.kind.what, Event::Check { .. })
    };
    let slack = lost.saturating_sub(passed.max(start + size) + SHORTEST);
    let added = span(steps(slack));
    (added > Span::ZERO && !usual.iter().any(is_same_check)).then_some(size + added)
}

/// Returns a round size strictly between two others: for `nth` from 0 on, near 1/2, 1/4, 3/4, 1/8 of the way, and so on.
fn within(least: Span, most: Span, nth: usize) -> Option<Span> {
    const WHOLE: u64 = 1 << u16::BITS;
    let part = u64::from((nth as u16).wrapping_add(1).reverse_bits());
    let width = most.saturating_sub(least);
    let exact = (least + width.scaled(part, WHOLE)).as_micros();
    let units =
        [100 * STEP_MICROS, 10 * STEP_MICROS].into_iter().filter(|unit| 8 * unit <= width.as_micros());
    let mut rounded = units
        .chain([STEP_MICROS, 100, 10, 1])
        .map(|unit| Span::from_micros((exact + unit / 2) / unit * unit));
    rounded.find(|size| least < *size && *size < most)
}

/// The result of a run, as far as it tells on which side of a race the fault has ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Side {
    /// The run has the failure that is sought.
    Fails,
    /// With the first write that is late or rejected.
    Passes(Option<LateWrite>),
    /// The same, although the lock service has lost a grant.
    LosesGrant(Option<LateWrite>),
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct LateWrite {
    store: ProcessId,
    is_claim: bool,
    is_accepted: bool,
}

impl Side {
    pub(super) fn of(run: &Judged, facts: &Facts, fails: bool) -> Self {
        if fails {
            return Self::Fails;
        }
        let mut of_workers = facts.writes.iter().filter(|write| write.kind != WriteKind::Requeue);
        let late = of_workers.find(|write| write.stale || write.unlocked || !write.accepted);
        let late = late.map(|write| LateWrite {
            store: write.store,
            is_claim: write.kind == WriteKind::Raise,
            is_accepted: write.accepted,
        });
        if run.verdict.lost_acks > 0 { Self::LosesGrant(late) } else { Self::Passes(late) }
    }
}

/// The results on both sides of a race. It is the same race at every start of a fault.
pub(super) type Race = (Side, Side);

/// The sizes of one fault at one start.
#[derive(Clone, Debug)]
pub(super) struct Ends {
    /// Sizes that remain, the next one last.
    untried: Vec<Span>,
    /// In order of size.
    tried: Vec<(Span, Side)>,
    /// Distance between two sizes below which no event fits between their ends.
    resolution: Span,
    /// True once a run has led to [a size](size_with_latest_check).
    has_moved_check: bool,
}

impl Ends {
    /// `sizes` are in order, and below `longest`.
    pub(super) fn new(mut sizes: Vec<Span>, longest: Span, side: Side, resolution: Span) -> Self {
        sizes.dedup();
        sizes.reverse();
        Self { untried: sizes, tried: vec![(longest, side)], resolution, has_moved_check: false }
    }

    /// Lets the first such size come next, unless a fault of that size is no news.
    pub(super) fn move_check(&mut self, size: Span) {
        if !self.has_moved_check && self.tried.last().is_some_and(|(longest, _)| size < *longest) {
            self.has_moved_check = true;
            self.untried.push(size);
        }
    }

    pub(super) fn note(&mut self, size: Span, side: Side) {
        self.tried.insert(self.tried.partition_point(|(known, _)| *known < size), (size, side));
        if side == Side::Fails {
            // Only a shorter fault can still be news.
            self.untried.retain(|untried| *untried < size);
            self.tried.retain(|(known, _)| *known <= size);
        }
    }

    /// Returns the next size. It skips the races that are `decided`, and adds those that it has bisected to the end.
    pub(super) fn next(&mut self, decided: &mut Vec<Race>) -> Option<Span> {
        self.untried.pop().or_else(|| self.in_race(decided))
    }

    /// Bisects between two neighbours with different results. The least size that fails lies above zero.
    fn in_race(&self, decided: &mut Vec<Race>) -> Option<Span> {
        let mut shorter: Option<(Span, Side)> = None;
        for (size, side) in self.tried.iter().copied() {
            let least = shorter.map_or(Span::ZERO, |(least, _)| least);
            let distance = size.saturating_sub(least);
            if side == Side::Fails {
                // A limit is a whole number of steps, if that fails too.
                let whole = size.rounded_up_to(SHORTEST);
                let untried = self.tried.iter().all(|(known, _)| *known != whole).then_some(whole);
                return if distance > SHORTEST { within(least, size, 0) } else { untried };
            }
            if let Some((_, other)) =
                shorter.filter(|(_, other)| *other != side && !decided.contains(&(*other, side)))
            {
                if distance > self.resolution {
                    return within(least, size, 0);
                }
                decided.push((other, side));
            }
            shorter = Some((size, side));
        }
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn later_rounds_fill_a_gap_with_falling_spacing() {
        let size =
            |nth| within(Span::from_secs(2), Span::from_secs(10), nth).map(|size| size.as_micros() / 1_000);
        assert_eq!([0, 1, 2, 3].map(size), [6_000, 4_000, 8_000, 3_000].map(Some));
        assert_eq!(within(Span::from_micros(20), Span::from_micros(40), 0), Some(Span::from_micros(30)));
        assert_eq!(within(Span::from_micros(20), Span::from_micros(21), 0), None);
    }

    #[test]
    fn a_failure_within_a_race_is_found_and_shortened() {
        let side = |size: Span| match size.as_micros() / 1_000 {
            ..5_810 => Side::Passes(None),
            5_810..5_815 => Side::Fails,
            _ => Side::Passes(Some(LateWrite { store: ProcessId(0), is_claim: false, is_accepted: false })),
        };
        let longest = Span::from_secs(40);
        let mut ends = Ends::new([3, 7, 20].map(Span::from_secs).into(), longest, side(longest), SHORTEST);
        while let Some(size) = ends.next(&mut Vec::new()) {
            ends.note(size, side(size));
        }
        assert_eq!(ends.tried.last(), Some(&(Span::from_millis(5_810), Side::Fails)));
    }
}
