//! Runs of the user's scenario, with all its programs and processes, and with one fault instead of its own.

use kernel::{Rng, Stream};

use super::experiment::{Experiment, Own, Probe};
use super::steady::millis;
use super::variants::{Hold, Variant};
use super::{Figure, FigureGroup};
use crate::kit::search::OVERHEAD;

/// Steps for the runs of one figure, and for a single one of them.
const COST: u64 = 120_000;
const RUN_COST_MAX: u64 = 150_000;
/// Least number of runs. Up to `ROUNDS` are made if they take at most `COST_MAX` steps.
const ROUNDS_MIN: u64 = 12;
const ROUNDS: u64 = 48;
const COST_MAX: u64 = 400_000;
/// Number of messages at either end of a hold next to which faults begin.
const SENDS: u64 = 5;

impl Experiment {
    /// Returns true if the runs of the user's scenario can be worse than those of the small one.
    pub(super) fn needs_own_runs(&self) -> bool {
        match self.figure {
            // This figure varies the program.
            Figure::Job => false,
            // A stop can come while the next worker makes its first attempt.
            Figure::TakeoverStop => true,
            _ => !self.is_argued,
        }
    }

    /// Returns the variant of a probe; `None` for the small scenario.
    pub(super) fn variant(&self, probe: &Probe) -> Option<&Variant> {
        self.variants.as_ref()?.all.get(probe.own?.variant)
    }

    /// Returns the holds of a variant that a fault can hit: none if the variant fails without the fault.
    fn holds<'a>(&self, variant: &'a Variant) -> Vec<&'a Hold> {
        let fails_anyway = self.has_failure(&variant.faultless);
        let can_be_hit = |hold: &&Hold| !fails_anyway && hold.acquired < self.latest_start(hold);
        variant.holds.iter().filter(can_be_hit).collect()
    }

    /// Returns the last start of a fault of a hold. A stop must be over before a loss, which leaves nothing to release.
    fn latest_start(&self, hold: &Hold) -> u64 {
        if self.figure != Figure::TakeoverStop || !hold.is_lost {
            return u64::MAX;
        }
        let stop = self.configuration.shutdown_time() + self.configuration.round_trip();
        hold.until.saturating_sub(stop.as_micros())
    }

    /// Returns the number of runs; 0 if such runs cannot tell or take too long.
    pub(super) fn own_rounds(&self) -> u64 {
        let mut variants = self.variants.iter().flat_map(|variants| &variants.all).enumerate();
        let cost = variants.find_map(|(nth, variant)| {
            let own = Own { variant: nth, worker: 0, at: self.holds(variant).first()?.acquired };
            let longest =
                self.duration(&Probe { own: Some(own), size: self.size_max(), ..Probe::FIRST }, false);
            let per_mille = longest.as_micros() / (variant.faultless.end.as_micros() / 1_000 + 1);
            Some(OVERHEAD + variant.faultless.steps * per_mille / 1_000)
        });
        match cost {
            Some(cost) if cost <= RUN_COST_MAX => {
                (COST / cost).max((COST_MAX / cost).clamp(ROUNDS_MIN, ROUNDS))
            }
            _ => 0,
        }
    }

    /// Returns the run of a round; `None` after the last one. At first, two of three faults have a
    /// [start that matters most](Self::first_start). The others hit any hold of any variant, or differ a little from
    /// the `worst` one. An outage gets one more round.
    pub(super) fn own_probe(&self, round: u64, size: u64, worst: Option<Probe>) -> Option<Probe> {
        let rounds = self.own_rounds();
        let variants =
            self.variants.as_ref().filter(|_| rounds > 0 && round <= rounds)?.all.iter().enumerate();
        let mut variants: Vec<_> = variants.map(|(nth, variant)| (nth, self.holds(variant))).collect();
        variants.retain(|(_, holds)| !holds.is_empty());
        if round == rounds {
            return variants
                .iter()
                .find_map(|(variant, holds)| self.outage_of_rival(*variant, holds[0], size));
        }
        let nth = round - round / 3;
        if round % 3 != 2 && nth < 2 * SENDS {
            return Some(self.first_probe(&variants, nth, size));
        }
        let rng = &mut Rng::new(Stream::new(round, self.figure as u64, 1));
        let (target, (variant, holds)) = (self.any_target(rng), pick(rng, &variants));
        let hold = if rng.below(2) == 0 { holds[0] } else { *pick(rng, holds) };
        let any = self.hit(*variant, hold, self.any_start(rng, hold));
        // Random waits decide a takeover.
        let has_new_seed = self.figure.group() == FigureGroup::Takeover && rng.below(2) == 0;
        let seed = if has_new_seed { round + 1 } else { any.seed };
        let any = Probe { size: self.any_size(rng, size), target, seed, ..any };
        let Some(worst) = worst.filter(|_| rng.below(3) == 0) else { return Some(any) };
        let near = match self.moved(&worst, *variant, holds[0]) {
            Some(_) if size > 0 && rng.below(3) == 0 => Probe { size: any.size, ..worst },
            Some(moved) => Probe { size, ..moved },
            None => any,
        };
        Some(Probe { target: worst.target, ..near })
    }

    /// Returns a fault in the first hold: `SENDS` of them in the scenario as it is, and as many with equal starts.
    fn first_probe(&self, variants: &[(usize, Vec<&Hold>)], nth: u64, size: u64) -> Probe {
        let (variant, holds) = &variants[usize::from(nth >= SENDS) % variants.len()];
        let (start, target) = (nth % SENDS, self.targets() - 1);
        Probe { size, target, ..self.hit(*variant, holds[0], self.first_start(holds[0], start as usize)) }
    }

    /// Returns an outage that drops only one request of another worker. That worker can then clean up after its attempt,
    /// and delete the holder's lock.
    fn outage_of_rival(&self, variant: usize, hold: &Hold, size: u64) -> Option<Probe> {
        let is_outage = matches!(self.figure, Figure::OutageRefused | Figure::OutageSilent);
        let sent = hold.rivals.iter().find(|sent| is_outage && **sent > hold.acquired)?;
        let size = size.min(1 + millis(self.configuration.round_trip()));
        Some(Probe { size, ..self.hit(variant, hold, sent + 1) })
    }

    /// Returns the fault that begins as long after the grant of another hold; `None` for one of the small scenario.
    fn moved(&self, probe: &Probe, variant: usize, hold: &Hold) -> Option<Probe> {
        let (own, holds) = (probe.own?, &self.variant(probe)?.holds);
        let hit = holds.iter().rfind(|hit| hit.worker == own.worker && hit.sends[0] <= own.at + 1)?;
        Some(self.hit(variant, hold, (hold.acquired + own.at).saturating_sub(hit.acquired)))
    }

    /// Returns a target. One that has not even cost the lock is unlikely to cost it with a smaller fault.
    fn any_target(&self, rng: &mut Rng) -> u64 {
        let mut targets: Vec<_> = (0..self.targets()).collect();
        if self.losing_targets != 0 && rng.below(4) != 0 {
            targets.retain(|target| self.losing_targets >> target & 1 == 1);
        }
        *pick(rng, &targets)
    }

    /// Returns a fault without a size that hits a hold of a variant.
    fn hit(&self, variant: usize, hold: &Hold, at: u64) -> Probe {
        // Only a worker that knows of its lock can release it.
        let at = if self.figure == Figure::TakeoverStop { at.max(hold.acquired + 1) } else { at };
        let at = at.min(self.latest_start(hold));
        Probe { own: Some(Own { variant, worker: hold.worker, at }), ..Probe::FIRST }
    }

    /// Returns one of the starts that matter most: around the first renewal if the lock must be kept, and otherwise
    /// around the acquisition.
    fn first_start(&self, Hold { acquired, sends, renewals, .. }: &Hold, nth: usize) -> u64 {
        let is_survival = self.figure.group() == FigureGroup::Survival;
        let marks = if is_survival && !renewals.is_empty() { renewals } else { sends };
        match nth.checked_sub(1) {
            None => marks[0].saturating_sub(1),
            Some(0) if is_survival => acquired + 1,
            Some(nth) => marks[(nth - usize::from(is_survival)) % marks.len()] + 1,
        }
    }

    /// Returns any time of a hold, or one just before a message or while it is under way.
    fn any_start(&self, rng: &mut Rng, Hold { acquired, until, sends, renewals, rivals, .. }: &Hold) -> u64 {
        let at_end = sends.len().min(SENDS as usize);
        let (first, last) = (&sends[..at_end], &sends[sends.len() - at_end..]);
        let marks: [&[u64]; 5] = match self.figure.group() {
            FigureGroup::Survival => [&[], &renewals[..renewals.len().min(2)], renewals, rivals, sends],
            FigureGroup::Overlap => [&[], &[], renewals, renewals, first],
            FigureGroup::Takeover | FigureGroup::Risk => [&[], renewals, first, first, last],
        };
        match *pick(rng, &marks) {
            [] => acquired + rng.below(until - acquired + 1),
            some => {
                let after = [0, 0, 2, self.configuration.round_trip().as_micros() / 2 + 2];
                (pick(rng, some) + pick(rng, &after)).saturating_sub(1)
            }
        }
    }

    /// Returns a size up to `most`. A loss need not grow with the size of the fault.
    fn any_size(&self, rng: &mut Rng, most: u64) -> u64 {
        let free = millis(self.configuration.free_after());
        let size = match rng.below(4) {
            0 => 1 + rng.below(most.max(1)),
            // A worker can harm the holder when a request has failed and the service is back.
            2 if self.figure.group() == FigureGroup::Survival => 1 + (most >> (1 + rng.below(6))),
            1 | 2 if self.figure == Figure::TakeoverFailover => free / 2 + rng.below(free / 2 + 1),
            1 => most - rng.below(most / 3 + 1),
            _ => most,
        };
        size.min(most)
    }
}

fn pick<'a, T>(rng: &mut Rng, all: &'a [T]) -> &'a T {
    &all[rng.below(all.len() as u64) as usize]
}
