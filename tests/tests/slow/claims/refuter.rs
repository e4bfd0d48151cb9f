//! Decides whether plain runs contradict a claim.

use document::Document;
use explore::{Basis, Claim, Failure, Outcome, Statement, Varied, Witness};
use kernel::Rng;
use scenario::Run;

use super::added_fault::without_faults;
use super::draft::{Draft, MILLISECOND, Micros, affordable, micros, text};
use super::draw::{number, round_trip};
use super::excuse::{Excuse, Excused};
use super::judge::{fits, has, has_harm, idle, takeover};

/// A run that contradicts a claim.
pub(super) struct Refutation {
    pub(super) reason: String,
    pub(super) draft: Box<Draft>,
}

impl Refutation {
    pub(super) fn new(reason: impl Into<String>, draft: &Draft) -> Self {
        Self { reason: reason.into(), draft: Box::new(draft.clone()) }
    }
}

/// Attack on one claim.
pub(super) struct Refuter<'a> {
    pub(super) claim: &'a Claim,
    pub(super) rng: Rng,
    /// Draws the ends of faults, so that their number does not change the other draws.
    pub(super) rng_of_ends: Rng,
    /// Number of runs to draw from a scope with faults.
    pub(super) draws: u64,
    /// Number of runs in the scope that were judged, including the excused ones.
    pub(super) judged: u64,
    pub(super) excused: Excused,
}

impl<'a> Refuter<'a> {
    pub(super) fn new(claim: &'a Claim, draws: u64) -> Self {
        let [rng, rng_of_ends] = [0, 1].map(crate::sampling::rng);
        Self { claim, rng, rng_of_ends, draws, judged: 0, excused: Excused::default() }
    }

    /// Counts a run that contradicts the claim, and does not refute it.
    pub(super) fn excuse(&mut self, excuse: Excuse) {
        self.excused.add(excuse, 1);
    }

    /// Attacks the claim about a document, then checks its witness.
    pub(super) fn attack(&mut self, document: &Document) -> Result<(), Refutation> {
        let written = Draft::of(document);
        let subject = written.clone().with_all(&self.claim.subject);
        let subject = subject.ok_or_else(|| Refutation::new("the subject cannot be applied", &written))?;
        let mut covered = subject.clone();
        covered.leave_out(self.claim);
        if let Some(duration) = self.claim.scope.duration {
            covered.try_set("duration", &text(duration.as_micros()));
        }
        match (self.claim.statement, &self.claim.witness, &self.claim.scope.varied) {
            (Statement::Shows(_), Some(_), _) => {}
            (Statement::Shows(_), None, Varied::Nothing) => return self.check_witness(&[covered]),
            (Statement::Shows(_), None, _) => return Err(Refutation::new("there is no witness", &subject)),
            (.., Varied::Nothing) => self.check(&covered, true)?,
            (.., Varied::Duration(path)) => self.vary_duration(&covered, path)?,
            (.., Varied::OwnFault { id, any_point }) => self.vary_own_fault(&covered, id, *any_point)?,
            (.., Varied::Added(fault)) => self.add_fault(&covered, *fault)?,
        }
        match &self.claim.witness {
            None => Ok(()),
            Some(Witness::Document(own)) => self.check_witness(&[Draft::of_other(own)]),
            Some(Witness::Changes(changes)) => {
                match (subject.clone().with_all(changes), covered.with_all(changes)) {
                    (Some(plain), Some(covered)) if plain.document != covered.document => {
                        self.check_witness(&[plain, covered])
                    }
                    (Some(plain), _) => self.check_witness(&[plain]),
                    (None, _) => Err(Refutation::new("the witness cannot be applied", &subject)),
                }
            }
        }
    }

    pub(super) fn is_sampled(&self) -> bool {
        matches!(self.claim.basis, Basis::Sampled(_))
    }

    /// Returns the sizes at which one failure refutes a limit. A sampled one may be a fifth too high.
    pub(super) fn sizes_under_limit(&self) -> Option<(u64, u64)> {
        let (least, most) = self.claim.scope.sizes.map(|(least, most)| (number(least), number(most)))?;
        Some((least, if self.is_sampled() { least.max(most - most / 5) } else { most }))
    }

    /// Returns the way in which a run contradicts the statement. A sampled time may be a fifth too short.
    pub(super) fn contradiction(&self, run: &Run) -> Option<String> {
        self.contradiction_with(run, self.is_sampled())
    }

    /// Does the same, and counts a run that only this allowance excuses.
    pub(super) fn counted_contradiction(&mut self, run: &Run) -> Option<String> {
        self.contradiction_with(run, false)?;
        let reason = self.contradiction(run);
        if reason.is_none() {
            self.excuse(Excuse::SampledTime);
        }
        reason
    }

    fn contradiction_with(&self, run: &Run, has_allowance: bool) -> Option<String> {
        let exceeds = |time: Micros, bound: Micros| time > bound + if has_allowance { bound / 5 } else { 0 };
        match self.claim.statement {
            Statement::Never(failure) => has(run, failure).then(|| format!("the run has {failure:?}")),
            Statement::Always(outcome) => {
                (!fits(run, outcome)).then(|| format!("the run is not {outcome:?}"))
            }
            Statement::TakeoverWithin(bound) => takeover(run)
                .filter(|time| exceeds(*time, bound.as_micros()))
                .map(|time| format!("nobody takes over for {}", text(time))),
            Statement::OverlapWithin(bound) => Some(run.verdict.concurrent_work.as_micros())
                .filter(|time| exceeds(*time, bound.as_micros()))
                .map(|time| format!("two workers work at once for {}", text(time))),
            Statement::IdleWithin(bound) => Some(idle(run))
                .filter(|time| exceeds(*time, bound.as_micros()))
                .map(|time| format!("nobody works for {}", text(time))),
            other => panic!("the refuter cannot judge {other:?}"),
        }
    }

    /// Returns true if no longer run can take a contradiction back. Work that is left can still be done, and
    /// harm can still come.
    fn is_final(&self, run: &Run) -> bool {
        match self.claim.statement {
            Statement::Never(failure) => matches!(failure, Failure::Damage | Failure::Lost),
            Statement::Always(_) => has_harm(run),
            _ => true,
        }
    }

    /// Returns the same document with growing durations, each with its run, until `is_enough` accepts one or
    /// they reach the `longest` one. `None` if the document is invalid.
    fn prolong(
        &self,
        draft: &Draft,
        longest: fn(&Run) -> Micros,
        mut is_enough: impl FnMut(&Run, u64) -> bool,
    ) -> Option<(Draft, Run)> {
        let (mut last, mut run) = (draft.clone(), draft.run()?);
        let (first, silence) = (micros(run.end()), run.scenario.longest_silence().as_micros());
        let faults: Micros =
            run.topology.faults.iter().filter_map(|fault| fault.span).map(|span| span.as_micros()).sum();
        let mut factor = 1;
        for (next, duration) in [(3, 3 * first), (10, 10 * first), (40, 40 * first + 4 * (silence + faults))]
        {
            let duration = duration.min(longest(&run));
            if is_enough(&run, factor)
                || self.claim.scope.duration.is_some()
                || duration <= micros(run.horizon())
            {
                break;
            }
            last = draft.lasting(duration);
            (run, factor) = (last.run()?, next);
        }
        Some((last, run))
    }

    /// Checks one document of the scope. Its run continues until it has settled and, if `is_long`, until it is
    /// ten times as long. A contradiction that a longer run can take back must be there at every length.
    pub(super) fn check(&mut self, draft: &Draft, is_long: bool) -> Result<(), Refutation> {
        let (mut has_held, least) = (false, if is_long { 10 } else { 1 });
        let last = self.prolong(draft, affordable, |run, factor| {
            if self.contradiction(run).is_some() {
                return self.is_final(run);
            }
            has_held |= run.assessment.unsettled.is_none();
            run.assessment.unsettled.is_none() && factor >= least
        });
        let expects_invalid = self.claim.statement == Statement::Always(Outcome::Invalid);
        let Some((last, run)) = last else {
            self.judged += u64::from(expects_invalid);
            let needs_run = matches!(self.claim.statement, Statement::Always(_))
                || self.claim.scope.varied == Varied::Nothing;
            return if needs_run && !expects_invalid {
                Err(Refutation::new("the document is invalid", draft))
            } else {
                Ok(())
            };
        };
        self.judged += 1;
        let Some(reason) = self.counted_contradiction(&run) else { return Ok(()) };
        // A run that settles while the work goes on says nothing about a missing release.
        let is_stuck_without_faults =
            |draft| without_faults(draft).run().map(|calm| has(&calm, Failure::Stuck));
        if self.claim.statement == Statement::Never(Failure::Stuck)
            && is_stuck_without_faults(draft) == Some(false)
            && is_stuck_without_faults(&last) == Some(true)
        {
            self.excuse(Excuse::StuckAnyway);
        } else if has_held && !self.is_final(&run) {
            self.excuse(Excuse::HeldWhenSettled);
        } else {
            return Err(Refutation::new(reason, &last));
        }
        Ok(())
    }

    /// Checks that one of the forms of a witness has the failure of an example or beyond a limit, or a time
    /// near the bound. It may need a longer duration for that.
    fn check_witness(&mut self, forms: &[Draft]) -> Result<(), Refutation> {
        // A bound adds a few round trips, which matter if it is small.
        let is_near = |run: &Run, time: Micros, bound: Micros| {
            let trip = round_trip(run) + run.scenario.lock.disk_latency().as_micros();
            time <= bound && time + bound / 5 + (5 * trip).max(30 * MILLISECOND) >= bound
        };
        let shows = |run: &Run| match self.claim.statement {
            Statement::Shows(failure) | Statement::Never(failure) => has(run, failure),
            Statement::TakeoverWithin(bound) => {
                takeover(run).is_some_and(|time| is_near(run, time, bound.as_micros()))
            }
            Statement::OverlapWithin(bound) => {
                is_near(run, run.verdict.concurrent_work.as_micros(), bound.as_micros())
            }
            Statement::IdleWithin(bound) => is_near(run, idle(run), bound.as_micros()),
            _ => true,
        };
        let is_shown_within = |longest| {
            let last_run = |form| self.prolong(form, longest, |run, _| shows(run));
            forms.iter().filter_map(last_run).any(|(_, run)| shows(&run))
        };
        let is_shown = is_shown_within(affordable) || is_shown_within(|_| kernel::HORIZON_MAX.as_micros());
        self.judged += u64::from(matches!(self.claim.statement, Statement::Shows(_)));
        if is_shown { Ok(()) } else { Err(Refutation::new("the witness does not show it", &forms[0])) }
    }
}
