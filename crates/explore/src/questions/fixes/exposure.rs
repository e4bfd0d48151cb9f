//! Takes a run to repair from the first row of the table, for a scenario whose own faults do no damage.

use document::ValueChange;

use super::goal::Subject;
use super::variations::Range;
use super::{Failure, FixColumn, Origin};
use crate::kit::cell::FixCell;
use crate::kit::deviation::Deviation;
use crate::questions::system::{System, standby_among};

/// A run that fails with other faults than those of the document.
#[derive(Clone, Debug)]
pub(super) struct Exposure {
    pub(super) failure: Failure,
    pub(super) origin: Origin,
    pub(super) deviation: Deviation,
    pub(super) changes: Vec<ValueChange>,
    pub(super) has_fault: bool,
    /// All starts of its fault; `None` if that needs further changes of the document.
    pub(super) range: Option<Range>,
}

impl Exposure {
    /// Returns the run of the first cell with damage that a lock or a fence could prevent, and its column. One in which no
    /// write is repeated comes first, because remedies for the repeat would distract from those for the fault.
    pub(super) fn of_damage(
        subject: &Subject,
        system: &System,
        row: &[(FixColumn, &FixCell)],
    ) -> Option<(FixColumn, Self)> {
        let damaged = row.iter().filter(|(_, cell)| cell.fails() && !cell.is_own_retry());
        let (column, cell) =
            damaged.min_by_key(|(_, cell)| cell.added.as_ref().is_some_and(|hit| hit.has_repeat))?;
        let mut exposure = Self::of(cell, Failure::Damage)?;
        if let Some(changes) = system.unsafe_without_fault(cell) {
            exposure = Self { deviation: Deviation::NoFault, changes, has_fault: false, ..exposure };
        } else if let Some(hit) = &cell.added
            && !system.has_added_rival()
            && standby_among(&exposure.changes).is_none()
            && (hit.fault.on.len() == 1 || !hit.fault.other_side.is_empty())
            && let Some(range) = Range::of_added(subject, &hit.fault, hit.at)
        {
            let (deviation, changes) = (range.deviation(hit.at), range.changes(hit.at));
            exposure = Self { deviation, changes, range: Some(range), ..exposure };
        }
        Some((*column, exposure))
    }

    /// Returns the run of the worst other cell that a remedy could repair, and its column. The usual faults come first.
    pub(super) fn of_other_failure(row: &[(FixColumn, &FixCell)]) -> Option<(FixColumn, Self)> {
        let failing = row.iter().filter_map(|(column, cell)| {
            let failure = cell.least_mark.failure()?;
            failure.occurs_in(&cell.judged?).then_some((*column, cell, failure))
        });
        let (column, cell, failure) = failing.min_by_key(|(_, cell, failure)| (cell.is_unusual, *failure))?;
        Some((column, Self::of(cell, failure)?))
    }

    fn of(cell: &FixCell, failure: Failure) -> Option<Self> {
        let (deviation, changes) = (cell.deviation.clone(), cell.changes.clone()?);
        let origin = if cell.is_own_retry() { Origin::RepeatedWrite } else { Origin::Remains };
        Some(Self { failure, origin, deviation, changes, has_fault: true, range: None })
    }
}
