//! Searches the settings that meet goals: round ones that renew as often as now, and the tightest ones.

use document::product::Role;
use kernel::Span;

use super::conditions::Breach;
use super::family::Family;
use super::goals::meets;
use super::sheets::Sheets;
use super::{Conflict, Goals, Proposal, Settings, Tuning};
use crate::kit::bisect::Bisection;
use crate::kit::lab::Lab;
use crate::questions::tolerances::{Effort, Figure, Limit, Margin, Tolerances};

/// Factor by which the varied setting can exceed the longest goal.
const REACH: u64 = 8;

/// A property of settings that holds from some place in a list of them on.
#[derive(Clone, Copy)]
enum Property {
    Survives(Effort),
    KeepsExclusion,
    /// The takeover is in time, or the values are so short that they are invalid.
    IsShort(Effort),
}

/// A search for settings that meet goals.
#[derive(Clone, Copy)]
pub(super) struct Tuner<'a> {
    pub(super) lab: &'a Lab,
    pub(super) sheets: &'a Sheets,
    pub(super) goals: &'a Goals,
}

impl<'a> Tuner<'a> {
    /// Returns `None` if the values are invalid. Without values, the document stays as it is.
    pub(super) async fn sheet(
        &self,
        values: Option<&[Span]>,
        figures: &[Figure],
        effort: Effort,
    ) -> Option<Tolerances> {
        self.sheets.sheet(self.lab, values, figures, effort).await
    }

    fn family(&self) -> Option<Family<'a>> {
        Family::round(&self.sheets.settings, self.goals.of(Figure::Latency))
    }

    pub(super) async fn tuning(&self) -> Option<Tuning> {
        let before = self.sheets.for_result(self.lab, None).await?;
        let (settings, mut proposals) = (&self.sheets.settings, Vec::new());
        if self.goals.are_met(&before) {
            let is_sound = settings.lint_error(&settings.values()).is_none();
            proposals.extend(self.proposal(is_sound.then(|| settings.values())).await);
        } else if let Some(family) = self.family().map(Family::tight) {
            let (usual, tight) = (self.usual().await, self.meeting_all(&family).await);
            proposals.extend(self.proposal(usual.clone()).await);
            proposals.extend(self.proposal(tight.filter(|tight| Some(tight) != usual.as_ref())).await);
            if proposals.is_empty() {
                let (reason, mut nearest) = self.conflict(&family, &before).await;
                nearest.retain(|proposal| proposal.values != settings.values());
                let conflict = Conflict {
                    reason,
                    settings: Settings::clone(settings),
                    goals: self.goals.clone(),
                    margin: before.margin,
                };
                return Some(Tuning { before, proposals, conflict: Some(conflict), nearest });
            }
        }
        Some(Tuning { before, proposals, conflict: None, nearest: Vec::new() })
    }

    /// Returns the settings that renew as often as now: round ones, unless only others meet the goals or spare the
    /// servers a change.
    pub(super) async fn usual(&self) -> Option<Vec<Span>> {
        let (settings, family) = (&self.sheets.settings, self.family()?);
        let tick = settings.pick(&settings.values(), Role::Tick);
        let spares_servers = |values: &Vec<Span>| settings.pick(values, Role::Tick) == tick;
        let round = self.meeting_all(&family).await;
        if round.as_ref().is_some_and(spares_servers) {
            return round;
        }
        let fine = self.meeting_all(&family.fine()).await;
        if round.is_none() || fine.as_ref().is_some_and(spares_servers) { fine } else { round }
    }

    pub(super) async fn proposal(&self, values: Option<Vec<Span>>) -> Option<Proposal> {
        let (settings, values) = (&self.sheets.settings, values?);
        let changed = Some(&values[..]).filter(|values| *values != settings.values());
        let sheet = self.sheets.for_result(self.lab, changed).await;
        sheet.zip(settings.with(&values).ok()).map(|(sheet, document)| Proposal {
            goals: self.goals.clone(),
            set: settings.changes(&values),
            snippets: settings.snippets(&values),
            values,
            document,
            tolerances: sheet,
        })
    }

    pub(super) async fn meeting_all(&self, family: &Family<'_>) -> Option<Vec<Span>> {
        let found = if self.goals.survive.is_empty() {
            self.in_time(family).await
        } else {
            self.surviving(family).await
        };
        let values = found?;
        let is_late =
            self.goals.takeover.is_some() && self.is_in_time(&values, Effort::Full).await != Some(true);
        (!is_late && self.breach(&values).await.is_none()).then_some(values)
    }

    /// Returns `None` if the values are invalid.
    pub(super) async fn is_in_time(&self, values: &[Span], effort: Effort) -> Option<bool> {
        let sheet = self.sheet(Some(values), &[Figure::TakeoverCrash], effort).await;
        let sheet = sheet.filter(|sheet| sheet.figures[0].limit != Limit::NotApplicable);
        sheet.map(|sheet| self.goals.is_in_time(&sheet))
    }

    async fn margin_without_overlap(&self, values: Option<&[Span]>, effort: Effort) -> Option<Margin> {
        let sheet = self.sheet(values, &[Figure::Overlap], effort).await?;
        sheet.margin.filter(|_| meets(&sheet, Figure::Overlap, Span::ZERO))
    }

    pub(super) async fn survives(&self, values: &[Span], effort: Effort) -> bool {
        let sheet = self.sheet(Some(values), &self.figures(), effort).await;
        sheet.is_some_and(|sheet| self.goals.is_survived(&sheet))
    }

    /// Returns the way in which values are less safe than the current ones: `lint` finds an error in them, only they let
    /// two workers act at once, or they leave a smaller share of the lease as the margin.
    pub(super) async fn breach(&self, values: &[Span]) -> Option<Breach> {
        if let Some(error) = self.sheets.settings.lint_error(values) {
            return Some(Breach::Lint(Box::new(error)));
        }
        let before = self.margin_without_overlap(None, Effort::Full).await?;
        // A thorough search can only find a longer overlap and a smaller margin.
        for effort in [Effort::Quick, Effort::Full] {
            match self.margin_without_overlap(Some(values), effort).await {
                None => return Some(Breach::Overlap),
                Some(after) if after.ppm < before.ppm => return Some(Breach::Margin { before, after }),
                Some(_) => {}
            }
        }
        None
    }

    pub(super) fn figures(&self) -> Vec<Figure> {
        self.goals.survive.iter().map(|(figure, _)| *figure).collect()
    }

    /// Returns the round values that are within reach of the faults to survive, and the place of the longest fault.
    pub(super) fn candidates(&self, family: &Family<'_>) -> (Vec<Span>, usize) {
        let longest = self.goals.survive.iter().map(|(_, time)| *time).max().unwrap_or_default();
        let grid = family.grid(longest.times(REACH).max(family.varied.value).max(family.varied.least));
        let start = grid.partition_point(|value| *value < longest);
        (grid, start)
    }

    /// Returns the shortest settings that survive the faults; if possible, those that also keep the exclusion.
    pub(super) async fn surviving(&self, family: &Family<'_>) -> Option<Vec<Span>> {
        let (grid, start) = self.candidates(family);
        // Nobody shortens a setting in order to survive more.
        let keeps_current = family.is_round && self.goals.takeover.is_none();
        let floor = grid.partition_point(|value| keeps_current && *value < family.varied.value);
        // A thorough search can only find a shorter fault that is not survived.
        let least = self.first(family, &grid, (floor, start), Property::Survives(Effort::Quick)).await;
        let place = self.first(family, &grid, (least, least), Property::Survives(Effort::Full)).await;
        // A holder that does not count its lease needs one that outlasts its attempts.
        let end = if family.varied.role == Role::Lease { grid.len() } else { place };
        let exclusive = self.first(family, &grid[..end], (place, place), Property::KeepsExclusion).await;
        grid.get(exclusive).or(grid.get(place)).map(|value| family.values(*value))
    }

    /// Returns the longest settings whose takeover is in time.
    pub(super) async fn in_time(&self, family: &Family<'_>) -> Option<Vec<Span>> {
        let mut grid = family.grid(self.goals.takeover.unwrap_or_default());
        grid.reverse();
        let least = self.first(family, &grid, (0, 0), Property::IsShort(Effort::Quick)).await;
        let place = self.first(family, &grid, (least, least), Property::IsShort(Effort::Full)).await;
        let values = family.values(*grid.get(place)?);
        self.is_in_time(&values, Effort::Full).await.map(|_| values)
    }

    /// Bisects a grid for the first place at or after `from` that has a property, beginning at `guess`.
    async fn first(
        &self,
        family: &Family<'_>,
        grid: &[Span],
        (from, guess): (usize, usize),
        property: Property,
    ) -> usize {
        let mut places = Bisection::new((from as u64, grid.len() as u64), Some((guess as u64, 1)));
        while let Some((place, _)) = places.next() {
            let values = family.values(grid[place as usize]);
            let holds = match property {
                Property::Survives(effort) => self.survives(&values, effort).await,
                Property::KeepsExclusion => self.breach(&values).await.is_none(),
                Property::IsShort(effort) => self.is_in_time(&values, effort).await != Some(false),
            };
            places.note((holds, (place, place)));
        }
        places.first() as usize
    }
}
