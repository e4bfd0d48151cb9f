//! Goals for the tolerances of a configuration.

use document::text::rounded_length;
use document::{Dur, hint};
use kernel::Span;

use crate::kit::claim::Extent;
use crate::questions::tolerances::{Figure, FigureGroup, Tolerances};

/// Longest fault or takeover in a goal.
const GOAL_MAX: Span = Span::from_secs(12 * 3_600);

/// Faults that the holder has to survive, and the longest acceptable takeover after a crash.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Goals {
    /// Figures of [`FigureGroup::Survival`], each with its least value.
    pub survive: Vec<(Figure, Span)>,
    pub takeover: Option<Span>,
}

impl Goals {
    /// Adds a goal such as `outage=30s`. `outage` stands for both `outage_refused` and `outage_silent`.
    ///
    /// # Errors
    /// If the name or the duration is invalid.
    pub fn add_survival(&mut self, text: &str) -> Result<(), String> {
        let (name, value) = text.split_once('=').ok_or("expected FAULT=DURATION, for example outage=30s")?;
        let (name, time) = (name.trim(), Self::duration(value)?);
        let known = || Figure::ALL.into_iter().filter(|figure| figure.group() == FigureGroup::Survival);
        let is_meant = |figure: &Figure| match name {
            "outage" => matches!(figure, Figure::OutageRefused | Figure::OutageSilent),
            _ => figure.name() == name,
        };
        if !known().any(|figure| is_meant(&figure)) {
            let hint = hint(name, std::iter::once("outage").chain(known().map(Figure::name)));
            let hint = hint.map_or_else(String::new, |hint| format!("; {hint}"));
            return Err(format!("unknown fault `{name}`{hint}"));
        }
        for figure in known().filter(is_meant) {
            match self.survive.iter_mut().find(|(other, _)| *other == figure) {
                Some((_, earlier)) => *earlier = time.max(*earlier),
                None => self.survive.push((figure, time)),
            }
        }
        Ok(())
    }

    /// Reads the duration of a goal.
    ///
    /// # Errors
    /// If it is invalid, zero, or longer than 12 h.
    pub fn duration(text: &str) -> Result<Span, String> {
        let Dur(time) = text.trim().parse::<Dur>().map_err(|error| error.to_string())?;
        match time > Span::ZERO && time <= GOAL_MAX {
            true => Ok(time),
            false => Err(format!("expected more than 0 s and at most {}", rounded_length(GOAL_MAX))),
        }
    }

    pub(crate) fn of(&self, figure: Figure) -> Option<Span> {
        self.survive.iter().find(|(other, _)| *other == figure).map(|(_, time)| *time)
    }

    pub(super) fn is_survived(&self, sheet: &Tolerances) -> bool {
        self.survive.iter().all(|(figure, time)| meets(sheet, *figure, *time))
    }

    pub(super) fn is_in_time(&self, sheet: &Tolerances) -> bool {
        self.takeover.is_none_or(|time| meets(sheet, Figure::TakeoverCrash, time))
    }

    /// Returns true if a sheet meets all goals.
    pub fn are_met(&self, sheet: &Tolerances) -> bool {
        self.is_survived(sheet) && self.is_in_time(sheet)
    }
}

pub(super) fn meets(sheet: &Tolerances, figure: Figure, time: Span) -> bool {
    sheet.get(figure).is_some_and(|tolerance| tolerance.meets(Extent::Time(time)))
}
