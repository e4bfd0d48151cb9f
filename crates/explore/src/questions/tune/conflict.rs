//! Finds the reason for which no settings meet the goals, and the nearest goals.

use kernel::Span;

use super::conditions::Floor;
use super::evaluations::Missing;
use super::family::{Family, round_down};
use super::goals::meets;
use super::reasons::Reasons;
use super::search::Tuner;
use super::{Goals, Proposal};
use crate::questions::tolerances::{Effort, Figure, Limit, Tolerance, Tolerances};

/// The reason in words, and settings for the nearest goals.
type Conflict = Result<(String, Vec<Proposal>), Missing>;

impl Tuner<'_> {
    pub(super) fn conflict(&self, family: &Family<'_>, before: &Tolerances) -> Conflict {
        let settings = &self.sheets.settings;
        let reasons = Reasons { settings, goals: self.goals, margin: before.margin };
        let Some(values) = self.surviving(family)? else {
            return self.out_of_reach(family, before, &reasons);
        };
        if let Some(breach) = self.breach(&values)? {
            let is_late =
                self.goals.takeover.is_some() && self.is_in_time(&values, Effort::Full)? == Some(false);
            return Ok((reasons.exclusion(&values, &breach, is_late), Vec::new()));
        }
        let floors = self.floors(family, settings.pick(&values, family.varied.role))?;
        let mut nearest: Vec<Proposal> = self.proposal(Some(values.clone()))?.into_iter().collect();
        let takeover = nearest.first().and_then(|slow| slow.tolerances.time(Figure::TakeoverCrash));
        nearest.iter_mut().for_each(|slow| slow.goals.takeover = takeover);
        let only_takeover = Goals { survive: Vec::new(), takeover: self.goals.takeover };
        if let Some(fast) = self.proposal(Tuner { goals: &only_takeover, ..*self }.meeting_all(family)?)? {
            nearest.push(Proposal { goals: self.reached(&fast.tolerances, &|time| time), ..fast });
        }
        Ok((reasons.slow(&values, takeover, &floors), nearest))
    }

    /// Returns every condition that excludes shorter settings than those with this value of the varied one.
    fn floors(&self, family: &Family<'_>, varied: Span) -> Result<Vec<Floor>, Missing> {
        let mut floors = family.floors(varied);
        let [.., shorter, _] = family.grid(varied)[..] else { return Ok(floors) };
        let shorter = family.values(shorter);
        for effort in [Effort::Quick, Effort::Full] {
            let sheet = self.sheets.sheet(Some(&shorter), &self.figures(), effort)?;
            if !sheet.is_some_and(|sheet| self.goals.is_survived(sheet)) {
                return Ok(floors);
            }
        }
        floors.extend(self.breach(&shorter)?.map(Floor::Shorter));
        Ok(floors)
    }

    /// Explains a fault that no settings survive.
    fn out_of_reach(&self, family: &Family<'_>, before: &Tolerances, reasons: &Reasons<'_>) -> Conflict {
        let lacks = |figure: &Figure| before.get(*figure).is_none_or(|own| own.limit == Limit::NotApplicable);
        if let Some(figure) = self.figures().into_iter().find(lacks) {
            return Ok((reasons.lacks(figure).to_owned(), Vec::new()));
        }
        let limit = self.sheets.settings.configuration.hold_limit();
        if let Some(most) = limit.filter(|most| self.goals.of(Figure::Job) >= Some(*most)) {
            return Ok((reasons.hold_limit(most), Vec::new()));
        }
        let longest = family.values(self.candidates(family).0.last().copied().unwrap_or(family.varied.value));
        let is_known = |sheet: &&Tolerances| sheet.figures.iter().all(|known| known.limit != Limit::Unknown);
        let Some(sheet) = self.sheets.sheet(Some(&longest), &self.figures(), Effort::Quick)?.filter(is_known)
        else {
            return Ok((reasons.unknown(&longest), Vec::new()));
        };
        let goals = Goals { takeover: None, ..self.reached(sheet, &round_down) };
        let relaxed = Tuner { goals: &goals, ..*self };
        let values = if goals.is_survived(before) { None } else { relaxed.meeting_all(family)? };
        let missed = self.goals.survive.iter().filter(|(figure, time)| !meets(sheet, *figure, *time));
        let missed: Vec<&Tolerance> = missed.filter_map(|(figure, _)| sheet.get(*figure)).collect();
        Ok((reasons.out_of_reach(&longest, &missed), relaxed.proposal(values)?.into_iter().collect()))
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
