//! The effect of one column's faults on the data of one row. The tables of locks and of remedies both show this answer.

use std::sync::Arc;

use kernel::Span;
use scenario::{Data, Trial};

use super::{LockFault, LockRow};
use crate::kit::catalogue::Lengths;
use crate::kit::labels::coverage::Covered;
use crate::kit::runner::{Runner, Step, Work};
use crate::kit::sweep::{Budget, Hit, Query, Record, Survey};
use crate::kit::violation::{Harm, Sought};

/// Returns the survey of a row; `None` if its lock is not granted even without a fault.
pub(super) fn survey(row: &LockRow) -> Option<(Survey, Work)> {
    // The scenario of a preset is only as long as the table has made it.
    let of_row = |own: Lengths| {
        let mut lengths = own;
        lengths.long = row.fault;
        lengths.longest = if row.is_own() || own.has_stated { own.longest.max(row.fault) } else { row.fault };
        lengths
    };
    Survey::with_lengths(&row.document, &of_row).filter(|(survey, _)| survey.is_granted)
}

/// The records of a column's sweeps.
pub(super) struct Column {
    /// The worst run, without those whose only damage is a repeated write.
    pub(super) worst: Option<Hit>,
    /// True if its fault is not one that every row has.
    pub(super) is_other_fault: bool,
    pub(super) repeat: Option<Hit>,
    pub(super) covered: Covered,
    has_found_none: bool,
}

impl Column {
    /// Sweeps the faults that every row has in a column, and then the others, until a run is a sought one.
    pub(super) fn search(
        runner: &mut Runner,
        row: &LockRow,
        survey: &Arc<Survey>,
        fault: LockFault,
        sought: Sought,
    ) -> Step<Self> {
        let common =
            runner.sweep(survey, &|| Query::new(fault.common(survey), sought, Budget::FIRST_ROUND))?;
        let mut records = vec![common];
        if records[0].found.is_none() {
            let query = || Query::new(fault.others(survey, row.is_own()), sought, Budget::FIRST_ROUND);
            records.push(runner.sweep(survey, &query)?);
        }
        let records: Vec<&Record> = records.iter().map(|record| &**record).collect();
        let badness =
            |record: &Record| record.worst.as_ref().map(|hit| (hit.harm, hit.is_at_risk(&survey.scenario)));
        let other = records.get(1).filter(|others| badness(others) > badness(records[0]));
        let mut worst = other.unwrap_or(&records[0]).worst.clone();
        if let Some(worst) = &mut worst {
            shorten(runner, survey, worst)?;
        }
        Ok(Self {
            worst,
            is_other_fault: other.is_some(),
            repeat: records.iter().find_map(|record| record.repeat.clone()),
            covered: Record::covered_by(&records, &survey.scenario),
            has_found_none: records.iter().all(|record| record.has_found_none()),
        })
    }

    /// Returns the result for the data. Without damage, it is open unless both sweeps have found none.
    pub(super) fn data(&self, survey: &Survey) -> Data {
        match &self.worst {
            Some(worst) if worst.harm >= Harm::Unjudged => worst.judged.assessment.data,
            _ if !self.has_found_none => Data::Open,
            _ if survey.scenario.store.is_empty() => Data::NotModelled,
            _ => Data::Intact,
        }
    }
}

/// Gives a run the usual length of a fault, if that shows the same. The longest one outlasts the whole scenario.
pub(super) fn shorten(runner: &mut Runner, survey: &Survey, hit: &mut Hit) -> Step<()> {
    let usual: Span = survey.lengths.long;
    if !hit.fault.has_ends() || hit.fault.size() <= Some(usual) {
        return Ok(());
    }
    let shorter = runner.ask(&|| {
        let fault = hit.fault.resized(usual);
        let scenario = fault.alone_in(&survey.calm, hit.at)?.0.scenario().ok()?;
        let (judged, facts) = Trial::new(&scenario).settle_with_facts();
        let harm = Harm::of(&judged, &facts, &scenario.lock);
        Some((Hit { fault, judged, harm, ..hit.clone() }, Work::of_run(judged.steps)))
    })?;
    let shows = |hit: &Hit| {
        let assessment = hit.judged.assessment;
        (hit.harm, hit.is_at_risk(&survey.scenario), assessment.is_unsafe, assessment.unsettled.is_some())
    };
    if let Some(shorter) = shorter.filter(|shorter| shows(shorter) == shows(hit)) {
        *hit = shorter;
    }
    Ok(())
}
