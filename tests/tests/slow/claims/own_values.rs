//! Runs in which a duration or a fault of the document varies. The seed and the starts of the workers stay.

use document::model::FaultKind;

use super::draft::{Draft, MILLISECOND, Micros, text};
use super::draw::{between, during_acquisition, instant, number, one_in, pause_point, pick, size};
use super::ends::Ends;
use super::excuse::Excuse;
use super::refuter::{Refutation, Refuter};

/// Number of values that are drawn from a range. A document has many ranges.
const RANGE_DRAWS: u64 = 10;

/// Number of drawn faults of which one is run again with its end next to an event.
const DRAWS_PER_END: usize = 8;

/// Returns a time in whole milliseconds, the steps of a range, unless that is below the range.
fn in_steps(time: Micros, least: Micros) -> Micros {
    (time - time % MILLISECOND).max(least)
}

impl Refuter<'_> {
    /// Checks values of a duration. "Safe from 2 s to 5 s" includes both ends, where a proof is most likely wrong.
    pub(super) fn vary_duration(&mut self, subject: &Draft, path: &str) -> Result<(), Refutation> {
        let Some((least, most)) = self.claim.scope.sizes else { return self.check(subject, true) };
        let (least, most) = (number(least), number(most));
        let count = if self.is_sampled() { RANGE_DRAWS } else { RANGE_DRAWS.min(self.draws / 8) };
        let mut values = self.spread((least, most), count);
        if !self.is_sampled() {
            values.extend([least, most]);
        }
        values.sort_unstable();
        values.dedup();
        let drafts = values.into_iter().map(|value| subject.clone().with(path, &text(value)));
        let drafts = drafts.collect::<Option<Vec<_>>>();
        self.check_all(
            &drafts.ok_or_else(|| Refutation::new("the path is unknown", subject))?,
            self.is_sampled(),
        )
    }

    /// Checks starts and lengths of a fault. Lengths from zero read as a limit, "safe for pauses up to 30 s",
    /// which one bad start refutes. Anything else is a range, of which a sample may miss a fifth.
    pub(super) fn vary_own_fault(
        &mut self,
        subject: &Draft,
        id: &str,
        any_point: bool,
    ) -> Result<(), Refutation> {
        let path = |key: &str| format!("fault.{id}.{key}");
        let mut calm = subject.clone();
        calm.try_set(&path("enabled"), "false");
        let calm = calm.run().ok_or_else(|| Refutation::new("the document is invalid", subject))?;
        let fault = calm.scenario.fault.iter().find(|fault| fault.id() == id);
        let fault = fault.ok_or_else(|| Refutation::new("the fault is unknown", subject))?;
        let scope = &self.claim.scope;
        let any_time = (0, calm.scenario.duration.as_micros());
        let (first, last) =
            scope.starts.map_or(any_time, |(first, last)| (first.as_micros(), last.as_micros()));
        let sizes = scope.sizes.map(|(least, most)| (number(least), number(most)));
        let limit = self.sizes_under_limit().filter(|(least, _)| *least == 0);
        let is_share = self.is_sampled() && limit.is_none();
        let mut drafts = Vec::new();
        for even in self.spread((first, last), self.draws) {
            let rng = &mut self.rng;
            let belief = pick(rng, &calm.facts.beliefs).filter(|_| !is_share && one_in(rng, 2));
            let aimed = belief.map(|belief| match rng.below(12) {
                part @ 0..3 => during_acquisition(rng, &calm, belief, part),
                _ => instant(rng, &calm, belief),
            });
            let aimed = aimed.filter(|at| (first..=last).contains(at));
            let at = aimed.unwrap_or(even);
            let mut draft = subject.lasting(at).with(&path("at"), &text(at));
            if let Some((least, most)) = limit.or(sizes) {
                let length = if is_share { between(rng, least, most) } else { size(rng, (least, most)) };
                draft = draft.and_then(|draft| draft.with(&path("for"), &text(in_steps(length, least))));
            }
            if any_point && fault.kind() == FaultKind::Pause {
                draft = draft.and_then(|draft| draft.with(&path("point"), pause_point(rng)));
            }
            drafts.extend(draft.map(|draft| (at, draft)));
        }
        let (starts, drafts): (Vec<_>, Vec<_>) = drafts.into_iter().unzip();
        self.check_all(&drafts, is_share)?;
        // Aimed ends would distort a share.
        if !is_share && let Some(lengths) = limit.or(sizes).filter(|(least, most)| least < most) {
            for (at, draft) in starts.into_iter().zip(drafts).step_by(DRAWS_PER_END) {
                if let Some(ended) = self.ended_at_event(draft, &path("for"), at, lengths) {
                    self.check(&ended, false)?;
                }
            }
        }
        Ok(())
    }

    /// Returns the draft with a length at `path` that ends its fault next to an event of the run with the longest one.
    fn ended_at_event(
        &mut self,
        draft: Draft,
        path: &str,
        at: Micros,
        lengths: (Micros, Micros),
    ) -> Option<Draft> {
        let longest = draft.with(path, &text(lengths.1))?;
        let length =
            Ends::of(&longest.lasting(at + lengths.1).run()?, at, lengths).draw(&mut self.rng_of_ends)?;
        longest.with(path, &text(length))
    }

    /// Returns one random value from each of `count` equal parts of a range.
    fn spread(&mut self, (least, most): (Micros, Micros), count: u64) -> Vec<Micros> {
        let edge = |part: u64| least + (most - least) * part / count;
        (0..count).map(|part| in_steps(between(&mut self.rng, edge(part), edge(part + 1)), least)).collect()
    }

    /// Checks documents. With `is_share`, a fifth of them may contradict the claim.
    fn check_all(&mut self, drafts: &[Draft], is_share: bool) -> Result<(), Refutation> {
        let mut allowed = if is_share { drafts.len() / 5 } else { 0 };
        for (index, draft) in drafts.iter().enumerate() {
            match self.check(draft, index % 4 == 0) {
                Err(refutation) if allowed == 0 => return Err(refutation),
                Err(_) => {
                    allowed -= 1;
                    self.excuse(Excuse::SampledRange);
                }
                Ok(()) => {}
            }
        }
        Ok(())
    }
}
