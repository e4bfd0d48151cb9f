//! Finds the reason for which no settings meet the goals, and the nearest goals.

use kernel::Span;

use super::conditions::{Breach, Floor};
use super::family::{Family, round_down};
use super::goals::meets;
use super::tuner::Tuner;
use super::{Goals, Proposal, Settings};
use crate::questions::tolerances::{Effort, Figure, Limit, Margin, Tolerance, Tolerances};

/// The reason for which no settings meet all goals, with every condition that excludes better ones.
#[derive(Clone, Debug, PartialEq)]
pub struct Conflict {
    pub(crate) reason: Reason,
    pub(crate) settings: Settings,
    pub(crate) goals: Goals,
    /// Margin of the current settings.
    pub(crate) margin: Option<Margin>,
}

/// Values are in the order of [`Settings::list`].
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Reason {
    /// These values survive the faults, but are less safe. With `is_late`, their takeover misses the goal, too.
    LessSafe { values: Vec<Span>, breach: Breach, is_late: bool },
    /// The shortest values that survive the faults miss the goal for the takeover.
    Slow { values: Vec<Span>, takeover: Option<Span>, floors: Vec<Floor> },
    /// The configuration has no such figure.
    Lacks(Figure),
    /// The client stops renewing after this time, before the job ends.
    HoldLimit(Span),
    /// The longest values could not be simulated.
    Unknown { longest: Vec<Span> },
    /// Even the longest values miss these figures.
    OutOfReach { longest: Vec<Span>, missed: Vec<Tolerance> },
}

/// A reason, and settings for the nearest goals.
type Explained = (Reason, Vec<Proposal>);

impl Tuner<'_> {
    pub(super) async fn conflict(&self, family: &Family<'_>, before: &Tolerances) -> Explained {
        let settings = &self.sheets.settings;
        let Some(values) = self.surviving(family).await else {
            return self.out_of_reach(family, before).await;
        };
        if let Some(breach) = self.breach(&values).await {
            let is_late =
                self.goals.takeover.is_some() && self.is_in_time(&values, Effort::Full).await == Some(false);
            return (Reason::LessSafe { values, breach, is_late }, Vec::new());
        }
        let floors = self.floors(family, settings.pick(&values, family.varied.role)).await;
        let mut nearest: Vec<Proposal> = self.proposal(Some(values.clone())).await.into_iter().collect();
        let takeover = nearest.first().and_then(|slow| slow.tolerances.time(Figure::TakeoverCrash));
        nearest.iter_mut().for_each(|slow| slow.goals.takeover = takeover);
        let only_takeover = Goals { survive: Vec::new(), takeover: self.goals.takeover };
        if let Some(fast) =
            self.proposal(Tuner { goals: &only_takeover, ..*self }.meeting_all(family).await).await
        {
            nearest.push(Proposal { goals: self.reached(&fast.tolerances, &|time| time), ..fast });
        }
        (Reason::Slow { values, takeover, floors }, nearest)
    }

    /// Returns every condition that excludes shorter settings than those with this value of the varied one.
    async fn floors(&self, family: &Family<'_>, varied: Span) -> Vec<Floor> {
        let mut floors = family.floors(varied);
        let [.., shorter, _] = family.grid(varied)[..] else { return floors };
        let shorter = family.values(shorter);
        if self.survives(&shorter, Effort::Quick).await && self.survives(&shorter, Effort::Full).await {
            floors.extend(self.breach(&shorter).await.map(Floor::Shorter));
        }
        floors
    }

    /// Explains a fault that no settings survive.
    async fn out_of_reach(&self, family: &Family<'_>, before: &Tolerances) -> Explained {
        let lacks = |figure: &Figure| before.get(*figure).is_none_or(|own| own.limit == Limit::NotApplicable);
        if let Some(figure) = self.figures().into_iter().find(lacks) {
            return (Reason::Lacks(figure), Vec::new());
        }
        let limit = self.sheets.settings.configuration.hold_limit();
        if let Some(most) = limit.filter(|most| self.goals.of(Figure::Job) >= Some(*most)) {
            return (Reason::HoldLimit(most), Vec::new());
        }
        let longest = family.values(self.candidates(family).0.last().copied().unwrap_or(family.varied.value));
        let is_known = |sheet: &Tolerances| sheet.figures.iter().all(|known| known.limit != Limit::Unknown);
        let Some(sheet) = self.sheet(Some(&longest), &self.figures(), Effort::Quick).await.filter(is_known)
        else {
            return (Reason::Unknown { longest }, Vec::new());
        };
        let goals = Goals { takeover: None, ..self.reached(&sheet, &round_down) };
        let relaxed = Tuner { goals: &goals, ..*self };
        let values = if goals.is_survived(before) { None } else { relaxed.meeting_all(family).await };
        let missed = self.goals.survive.iter().filter(|(figure, time)| !meets(&sheet, *figure, *time));
        let missed = missed.filter_map(|(figure, _)| sheet.get(*figure).cloned()).collect();
        (Reason::OutOfReach { longest, missed }, relaxed.proposal(values).await.into_iter().collect())
    }

    /// Returns the goals, with the faults lowered to what a sheet survives.
    fn reached(&self, sheet: &Tolerances, round: &dyn Fn(Span) -> Span) -> Goals {
        let lowered = |&(figure, time): &(Figure, Span)| {
            let reached = if meets(sheet, figure, time) { time } else { round(sheet.time(figure)?) };
            (reached > Span::ZERO).then_some((figure, reached))
        };
        Goals { survive: self.goals.survive.iter().filter_map(lowered).collect(), ..*self.goals }
    }
}
