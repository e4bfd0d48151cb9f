//! Finds the reason for which no settings meet the goals, and the nearest goals.

use kernel::Span;

use super::evaluations::Missing;
use super::family::{Family, round_down};
use super::goals::meets;
use super::search::Tuner;
use super::{Goals, Proposal};
use crate::wording::tuning::Reasons;
use crate::{Effort, Figure, Limit, Tolerance, Tolerances};

/// The reason in words, and settings for the nearest goals.
type Conflict = Result<(String, Vec<Proposal>), Missing>;

impl Tuner<'_> {
    pub(super) fn conflict(&self, family: &Family<'_>, before: &Tolerances) -> Conflict {
        let settings = &self.sheets.settings;
        let reasons = Reasons { settings, goals: self.goals };
        let Some(values) = self.surviving(family)? else {
            return self.out_of_reach(family, before, &reasons);
        };
        if !self.keeps_exclusion(&values)? {
            return Ok((reasons.exclusion(&values, settings.lint_error(&values)), Vec::new()));
        }
        let floor = match family.grid(settings.pick(&values, family.varied.role))[..] {
            [_] if family.least_for_job().is_some() => Some(reasons.job()),
            [.., shorter, _] if self.goals.survive.is_empty() => {
                let shorter = family.values(shorter);
                (settings.with(&shorter).is_ok() && !self.keeps_exclusion(&shorter)?)
                    .then(Reasons::shorter_lease)
            }
            _ => None,
        };
        let mut nearest: Vec<Proposal> = self.proposal(Some(values.clone()))?.into_iter().collect();
        let takeover = nearest.first().and_then(|slow| slow.tolerances.time(Figure::TakeoverCrash));
        nearest.iter_mut().for_each(|slow| slow.goals.takeover = takeover);
        let only_takeover = Goals { survive: Vec::new(), takeover: self.goals.takeover };
        if let Some(fast) = self.proposal(Tuner { goals: &only_takeover, ..*self }.meeting_all(family)?)? {
            nearest.push(Proposal { goals: self.reached(&fast.tolerances, &|time| time), ..fast });
        }
        Ok((reasons.slow(&values, takeover, floor), nearest))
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
