//! The sweep: the one search for whether a single fault causes a failure.
//!
//! Its cases come from the order of events. A fault [starts](starts) in each gap between the [moments] of the run
//! without it. It first has its longest size, and then [ends] in each gap between the moments of that run. The cases are one
//! stream that depends only on the document and the [`Query`], of which a [`Budget`] takes a prefix. They run from
//! [snapshots](forks), and the [`Record`] keeps what they have covered.
//!
//! If a sweep misses a fault, one of these rules is wrong. Mend the rule, and never add a start or raise a count.

mod after_loss;
mod ends;
mod forks;
mod job;
#[cfg(test)]
mod laws;
mod moments;
mod record;
mod starts;
mod survey;

use std::sync::Arc;

use document::Dur;
use document::model::{At, Fault, FaultKind};
use kernel::{Region, SimTime, Span, observe};
use scenario::facts::Facts;
use scenario::{Judged, Trial};

use self::after_loss::{FaultRun, RULES};
pub(crate) use self::ends::SHORTEST;
use self::ends::{Ends, Race, Side, size_with_latest_check, sizes_between};
use self::moments::{Event, Kind, Moment, kinds, moments};
pub(crate) use self::record::{Hit, Record};
use self::starts::Start;
pub(crate) use self::starts::beside_moments;
pub(crate) use self::survey::{Survey, calm};
use super::catalogue::Entry;
use super::cover::{Cover, Steps, within};
use super::new_fault::{Form, NewFault};
use super::search::Work;
use super::timed_fault::{is_whole, span, steps};
use super::violation::{Harm, Sought, has_repeat};

#[derive(Clone, Debug)]
pub(crate) struct Query {
    /// Each with its longest size.
    pub(crate) faults: Vec<Entry>,
    pub(crate) sought: Sought,
    pub(crate) sizes: Sizes,
    pub(crate) budget: Budget,
}

impl Query {
    /// Asks for any run with the failure.
    pub(crate) const fn new(faults: Vec<Entry>, sought: Sought, budget: Budget) -> Self {
        Self { faults, sought, sizes: Sizes::All, budget }
    }
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Sizes {
    /// Only the longest one.
    Longest,
    All,
    /// After a failure, the sweep goes on with the sizes below it.
    Least,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Budget {
    /// The sweep ends when it has completed this number of rounds, and has done `enough` work.
    pub(crate) rounds: usize,
    pub(crate) enough: Work,
    /// Work at which it ends in any case.
    pub(crate) most: Work,
}

impl Budget {
    /// Steps with which round 0 of a job of some hours is complete.
    const STEPS_MAX: u64 = 60_000_000;

    /// Round 0, which an answer needs.
    pub(crate) const FIRST_ROUND: Self =
        Self { rounds: 1, enough: Work::steps(0), most: Work::steps(Self::STEPS_MAX) };
    /// Both ends of the gaps of round 0, which a limit needs, and the other gaps of a short run.
    pub(crate) const LIMIT: Self = Self { rounds: 2, enough: Work::steps(500_000), ..Self::FIRST_ROUND };
    /// For a caller that stops the sweep itself.
    pub(crate) const ENDLESS: Self = Self { rounds: usize::MAX, most: Work::ANY, ..Self::FIRST_ROUND };
}

/// A fault of the query, as the sweep runs it.
#[derive(Clone, Debug)]
struct Swept {
    /// As a scenario has it. A restart of all servers has one for each.
    parts: Arc<[Fault]>,
    starts: Arc<[Start]>,
    range: Steps,
    /// The part of that range that no run with the longest size has [proven](kernel::observe).
    cover: Cover,
    /// The races that this round has bisected.
    races: Vec<Race>,
    /// For each of the [`RULES`], true once this round has applied it.
    has_applied: [bool; RULES.len()],
}

#[derive(Clone, Copy, Debug)]
struct Case {
    /// Index in the query.
    fault: usize,
    at: Span,
    /// `None` for the longest one.
    size: Option<Span>,
}

/// A sweep, which can be interrupted after any run.
#[derive(Clone, Debug)]
pub(crate) struct Sweep {
    survey: Arc<Survey>,
    faults: Vec<Swept>,
    sought: Sought,
    sizes: Sizes,
    budget: Budget,
    upcoming: Option<Case>,
    /// The other starts of this round, the next one last.
    waiting: Vec<Case>,
    /// The latest start, while it has sizes left.
    ends: Option<(Case, Ends)>,
    /// The courses of the longest runs whose ends this round has had.
    courses: Vec<Course>,
    pub(crate) record: Record,
    pub(crate) work: Work,
}

/// The kinds of moment during and after a fault. Two starts with the same course get the same ends only once.
#[derive(Clone, PartialEq, Eq, Debug)]
struct Course {
    kind: FaultKind,
    on: Vec<String>,
    during: Vec<Kind>,
    after: Vec<Kind>,
}

impl Sweep {
    /// Leaves out the faults that the document does not allow.
    pub(crate) fn new(survey: &Arc<Survey>, query: Query) -> Self {
        let Query { faults, sought, sizes, budget } = query;
        let allowed = |entry: Entry| {
            let mut starts = survey.starts(&entry);
            let mut range = (0, steps(survey.scenario.duration.0));
            if let Some((after, last)) = entry.starts {
                starts.retain(|start| after < start.at && start.at <= last);
                range = (steps(after) + 1, steps(last).max(steps(after) + 1));
            }
            if sought == Sought::LongestIdle
                && entry.target.is_some()
                && let Some(at) = survey.start_between_attempts(range)
            {
                let end_of_first_round = starts.partition_point(|start| start.round == 0);
                starts.insert(end_of_first_round, Start { at, round: 0 });
            }
            let cover = if entry.target.is_some() { Cover::new(range) } else { Cover { gaps: Vec::new() } };
            let parts = entry.parts(&survey.calm)?.into();
            Some((
                Swept {
                    parts,
                    starts: starts.into(),
                    range,
                    cover,
                    races: Vec::new(),
                    has_applied: Default::default(),
                },
                entry,
            ))
        };
        let (faults, entries): (Vec<Swept>, Vec<Entry>) = faults.into_iter().filter_map(allowed).unzip();
        let mut sweep = Self {
            survey: Arc::clone(survey),
            faults,
            sought,
            sizes,
            budget,
            upcoming: None,
            waiting: Vec::new(),
            ends: None,
            courses: Vec::new(),
            record: Record::new(survey, entries.into_iter()),
            work: Work::default(),
        };
        sweep.begin_round();
        sweep.upcoming = sweep.next_case();
        sweep
    }

    pub(crate) fn is_over(&self) -> bool {
        let Budget { rounds, enough, most } = self.budget;
        let has_answer = match (&self.record.found, self.sizes) {
            (Some(found), Sizes::Least) => found.fault.size().is_none_or(|size| size <= SHORTEST),
            (found, _) => found.is_some(),
        };
        let has_done_enough = self.record.rounds >= rounds && self.work.reaches(enough);
        self.upcoming.is_none()
            || has_answer
            || has_done_enough
            || self.work.reaches(most)
            || self.is_hopeless()
    }

    /// Returns true if the budget cannot suffice for round 0, even without any ends. Each fault still gets a run, which
    /// can show the usual damage.
    fn is_hopeless(&self) -> bool {
        let Work { runs, steps } = self.work;
        let least = || (steps / runs).saturating_mul(runs + self.waiting.len() as u64);
        let (tried, untried) = self.record.tried_and_untried();
        self.record.rounds == 0 && tried > 0 && untried == 0 && least() > self.budget.most.steps
    }

    /// Runs the next case. Returns `None` if the sweep is over.
    pub(crate) fn next(&mut self) -> Option<Hit> {
        if self.is_over() {
            return None;
        }
        let case = self.upcoming?;
        let hit = self.run(case);
        self.upcoming = self.next_case();
        if self.is_over() {
            forks::forget();
        }
        Some(hit)
    }

    /// Returns the sum, over all faults, of the share of starts at which the result of the longest size is proven.
    pub(crate) fn proven_starts(&self) -> f64 {
        let count = |(first, last): Steps| (last - first + 1) as f64;
        let open = |fault: &Swept| fault.cover.gaps.iter().copied().map(count).sum::<f64>();
        self.faults.iter().map(|fault| 1.0 - open(fault) / count(fault.range)).sum()
    }

    /// Lets the faults take turns. One whose gaps are used up starts in the middle of the longest time that is not proven.
    fn begin_round(&mut self) {
        let (round, mut turns) = (self.record.rounds, Vec::new());
        for (fault, Swept { starts, cover, .. }) in self.faults.iter().enumerate() {
            let mut times: Vec<Span> = Vec::new();
            for start in starts.iter().filter(|start| start.round == round) {
                if !times.contains(&start.at) {
                    times.push(start.at);
                }
            }
            if starts.last().is_none_or(|last| last.round < round) {
                times.extend(cover.next(&|_| true).map(|(first, last)| span(first.midpoint(last))));
            }
            turns.extend(
                times.into_iter().enumerate().map(|(turn, at)| (turn, Case { fault, at, size: None })),
            );
        }
        kernel::order::by_key(&mut turns, |(turn, _)| *turn);
        self.waiting = turns.into_iter().rev().map(|(_, case)| case).collect();
        self.courses.clear();
        for fault in &mut self.faults {
            fault.races.clear();
            fault.has_applied = Default::default();
        }
    }

    fn next_case(&mut self) -> Option<Case> {
        if let Some((start, ends)) = &mut self.ends
            && let Some(size) = ends.next(&mut self.faults[start.fault].races)
        {
            return Some(Case { size: Some(size), ..*start });
        }
        self.ends = None;
        while self.waiting.is_empty() {
            self.record.rounds += 1;
            let has_starts = |fault: &Swept| {
                let has_gaps = fault.starts.last().is_some_and(|last| last.round >= self.record.rounds);
                has_gaps || !fault.cover.gaps.is_empty()
            };
            if !self.faults.iter().any(has_starts) {
                return None;
            }
            self.begin_round();
        }
        self.waiting.pop()
    }

    /// Returns a fault with its longest size that can still be news.
    fn longest(&self, fault: usize) -> NewFault {
        let longest = &self.record.faults[fault].entry.fault;
        let failing = self.record.found.as_ref().and_then(|found| found.fault.size());
        match failing.map(|failing| span(steps(failing.saturating_sub(SHORTEST)).max(1))) {
            Some(below) if longest.has_ends() && Some(below) < longest.size() => longest.resized(below),
            _ => longest.clone(),
        }
    }

    /// Returns the parts of a fault with the start of a case and with a size.
    fn placed(&self, case: Case, sized: &NewFault) -> Vec<Fault> {
        let mut parts = self.faults[case.fault].parts.to_vec();
        for part in &mut parts {
            part.set_times(At::Instant(Dur(case.at)), sized.length.map(Dur));
            match (part, sized.form) {
                (Fault::Delay(delay), Form::Delay(_, extra) | Form::LateMessage(_, extra)) => {
                    delay.extra = Dur(extra)
                }
                (Fault::ClockJump(jump), Form::Jump(by)) => jump.by.0 = by,
                _ => {}
            }
        }
        parts
    }

    fn run(&mut self, case: Case) -> Hit {
        let longest = self.longest(case.fault);
        let fault = case.size.map_or_else(|| longest.clone(), |size| longest.resized(size));
        let parts = self.placed(case, &fault);
        let only_ends_sooner = case.size.is_some() && fault.form == longest.form;
        let longest_parts = only_ends_sooner.then(|| self.placed(case, &longest));
        let mut trial = forks::fork(&self.survey, &parts, longest_parts.as_deref());
        let (judged, facts) = if case.size.is_none() && is_whole(case.at) {
            self.settle_and_prove(&mut trial, case)
        } else {
            trial.settle_early()
        };
        let (scenario, role) = (&self.survey.scenario, self.record.faults[case.fault].entry.role);
        let (violation, harm) = (self.sought.violation(&judged, &facts), Harm::of(&judged, &scenario.lock));
        let hit = Hit { fault, role, at: case.at, judged, violation, harm, has_repeat: has_repeat(&facts) };
        let fails = hit.is(self.sought);
        self.work = self.work.plus(Work::of_run(judged.steps));
        self.record.add(case.fault, &hit, &trial.steps_reached(), &self.survey);
        let side = Side::of(&judged, &facts, fails);
        match (case.size, &mut self.ends) {
            (Some(size), Some((_, ends))) => {
                ends.note(size, side);
                if let Some(size) = size_with_latest_check((case.at, size), &facts, &self.survey.moments) {
                    ends.move_check(size);
                }
            }
            _ if self.sizes != Sizes::Longest && hit.fault.has_ends() => {
                let moments = self.survey.alike(moments(&facts, trial.topology(), judged.end));
                self.ends = Some((case, self.ends_of(case, &hit, &moments, side)));
            }
            _ => {}
        }
        if fails {
            // A shorter fault can fail in the same race at another start.
            self.faults.iter_mut().for_each(|fault| fault.races.clear());
            self.record.found = Some(hit.clone());
        } else if self.sought != Sought::LongestIdle {
            self.start_again(case, &facts);
        }
        hit
    }

    /// If a holder has lost the lock in a run, the same fault comes next at [further starts](after_loss).
    fn start_again(&mut self, case: Case, facts: &Facts) {
        let fault = &mut self.faults[case.fault];
        let run = FaultRun { survey: &self.survey, facts, at: case.at, range: fault.range };
        for (rule, has_applied) in RULES.iter().zip(&mut fault.has_applied) {
            if !*has_applied && let Some(starts) = rule(&run) {
                *has_applied = true;
                let new = starts.into_iter().filter(|at| *at != case.at && run.allows(*at));
                self.waiting.extend(new.map(|at| Case { at, ..case }));
            }
        }
    }

    /// Notes the starts around that of the case with which the run makes the same decisions.
    fn settle_and_prove(&mut self, trial: &mut Trial, case: Case) -> (Judged, Facts) {
        let Swept { parts, cover, .. } = &mut self.faults[case.fault];
        let ((judged, facts), region) = observe(|| {
            for id in forks::added(trial, parts.len()) {
                trial.move_fault(id, SimTime::ZERO + case.at.varied());
            }
            trial.settle_early()
        });
        let step = steps(case.at);
        if let Some(gap) = cover.gap_at(step) {
            let region @ Region { before, after } = within(region, step, gap);
            cover.remove((step - before, step + after));
            // The time without work changes within a region, and is longest at one of its ends.
            let longest_known =
                self.record.idlest.as_ref().map_or(Span::ZERO, |known| known.judged.longest_idle);
            let is_idler = region.extremes(judged.longest_idle).1.as_micros() > longest_known.as_micros();
            if self.sought == Sought::LongestIdle && is_idler && !judged.ends_idle {
                self.waiting.extend([step - before, step + after].map(|end| Case { at: span(end), ..case }));
            }
        }
        (judged, facts)
    }

    /// Returns the sizes that follow the longest run of a start.
    ///
    /// News are the kinds of moment that the run without the fault lacks, and a grant to another worker than its target. A crash
    /// also gets the shortest length, because a process that is back at once meets what it has left behind.
    fn ends_of(&mut self, case: Case, longest: &Hit, moments: &[Moment], side: Side) -> Ends {
        let (entry, size) = (&self.record.faults[case.fault].entry, longest.fault.size().unwrap_or_default());
        let later = &moments[moments.partition_point(|moment| moment.at < case.at)..];
        let (during, after) = later.split_at(later.partition_point(|moment| moment.at < case.at + size));
        let course = Course {
            kind: entry.fault.form.kind(),
            on: entry.fault.on.clone(),
            during: kinds(during),
            after: kinds(after),
        };
        let mut sizes = Vec::new();
        // The least size differs between starts with the same course.
        if self.record.found.is_some() || !self.courses.contains(&course) {
            let is_news = |kind: &Kind| {
                let is_rivals_grant =
                    kind.what == Event::Grant && entry.worker.is_some_and(|worker| worker != kind.who);
                is_rivals_grant || self.survey.usual_kinds.binary_search(kind).is_err()
            };
            sizes = sizes_between(during, (case.at, size), self.record.rounds, &is_news);
            self.courses.push(course);
        }
        if longest.fault.form.kind().is_crash() && SHORTEST < size {
            sizes.push(SHORTEST);
        }
        kernel::order::by_key(&mut sizes, |size| *size);
        Ends::new(sizes, size, side, self.survey.resolution)
    }
}

/// Returns the lengths with which a fault from `start` ends between the moments of a trial that has it with the `longest` length.
pub(crate) fn lengths_between_moments(mut trial: Trial, start: Span, longest: Span) -> (Vec<Span>, Work) {
    let (judged, facts) = trial.settle_early();
    let mut during = moments(&facts, trial.topology(), judged.end);
    during.retain(|moment| start <= moment.at && moment.at < start + longest);
    (sizes_between(&during, (start, longest), 0, &|_| true), Work::of_run(judged.steps))
}
