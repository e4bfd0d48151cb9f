//! The runs that decide a cell, and their order from harmless to worst.

use document::model::Scenario;
use kernel::{STEP_MICROS, Span};
use scenario::{Availability, Data};
use serde_json::{Value, json};

use crate::kit::catalogue::Role;
use crate::kit::cover::Steps;
use crate::kit::covered::Covered;
use crate::kit::new_fault::{Form, NewFault};
use crate::kit::own_retry::OwnRetry;
use crate::kit::sweep::Hit;
use crate::kit::timed_fault::{span, steps};
use crate::kit::violation::Harm;

/// Longest time in which nobody works.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) struct Idle {
    pub(super) is_endless: bool,
    /// [Rounded up](rounded_up).
    pub(super) length: Span,
}

/// Result of one run. The greater of two is the worse one.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) struct Badness {
    pub(super) harm: Harm,
    pub(super) data: Data,
    pub(super) is_at_risk: bool,
    pub(super) availability: Availability,
    pub(super) idle: Idle,
}

impl Badness {
    pub(super) fn of(hit: &Hit, scenario: &Scenario) -> Self {
        let run = &hit.judged;
        Self {
            harm: hit.harm,
            data: run.assessment.data,
            is_at_risk: hit.is_at_risk(scenario),
            availability: run.assessment.availability,
            idle: Idle { is_endless: run.ends_idle, length: rounded_up(run.longest_idle) },
        }
    }
}

/// Rounds up to two digits, and to whole milliseconds.
pub(super) fn rounded_up(time: Span) -> Span {
    let unit = 10_u64.pow(time.as_micros().max(10_000).ilog10() - 1);
    Span::from_micros(time.as_micros().next_multiple_of(unit))
}

/// One run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Sample {
    pub(super) fault: NewFault,
    pub(super) role: Role,
    /// Start of the fault.
    pub(super) at: Span,
    /// True if the fault is not the one that every row has in this column.
    pub(super) is_other_fault: bool,
    /// True if the run has a standby that the document of its row leaves open.
    pub(super) has_standby: bool,
    /// Step at which the run has settled, or at which work that outlasts the scenario ends.
    pub(super) end: u64,
    pub(super) badness: Badness,
}

/// Summary of the runs of a cell.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Found {
    pub(super) worst: Sample,
    pub(super) idlest: Sample,
    /// Worst availability of all runs.
    pub(super) availability: Availability,
    pub(super) needs_no_fault: bool,
    /// False if the job is not done even without a fault.
    pub(super) gets_work_done: bool,
    /// First and last start of the fault.
    pub(super) starts: Steps,
    pub(super) runs: u64,
    pub(super) own_retry: Option<OwnRetry>,
    pub(super) covered: Covered,
}

impl Found {
    /// Adds later runs with the same starts. Of equally bad runs, the earlier one stays.
    pub(super) fn join(self, later: Self) -> Self {
        let is_idler = later.idlest.badness.idle > self.idlest.badness.idle;
        Self {
            worst: if later.worst.badness > self.worst.badness { later.worst } else { self.worst },
            idlest: if is_idler { later.idlest } else { self.idlest },
            availability: self.availability.max(later.availability),
            runs: self.runs + later.runs,
            own_retry: self.own_retry.or(later.own_retry),
            covered: Covered::together([&self.covered, &later.covered]).unwrap_or_default(),
            ..self
        }
    }

    /// Returns JSON for [`Found::restore`].
    pub(super) fn save(&self) -> Value {
        json!({
            "worst": self.worst.save(),
            "idlest": self.idlest.save(),
            "availability": index(&Availability::ALL, &self.availability),
            "needs_no_fault": self.needs_no_fault,
            "gets_work_done": self.gets_work_done,
            "first_start": self.starts.0,
            "last_start": self.starts.1,
            "runs": self.runs,
            "own_retry": self.own_retry.as_ref().map(|retry| json!([save_fault(&retry.fault), retry.has_duplicates])),
            "coverage": self.covered.save(),
        })
    }

    pub(super) fn restore(saved: &Value) -> Option<Self> {
        Some(Self {
            worst: Sample::restore(&saved["worst"])?,
            idlest: Sample::restore(&saved["idlest"])?,
            availability: item(&Availability::ALL, &saved["availability"])?,
            needs_no_fault: saved["needs_no_fault"].as_bool()?,
            gets_work_done: saved["gets_work_done"].as_bool()?,
            starts: (number(&saved["first_start"])?, number(&saved["last_start"])?),
            runs: number(&saved["runs"])?,
            own_retry: restore_fault(&saved["own_retry"][0])
                .map(|fault| OwnRetry { fault, has_duplicates: saved["own_retry"][1] == true }),
            covered: Covered::restore(&saved["coverage"])?,
        })
    }
}

impl Sample {
    fn save(&self) -> Value {
        let Self { fault, role, at, is_other_fault, has_standby, end, badness } = self;
        json!({
            "fault": save_fault(fault),
            "role": index(&Role::ALL, role),
            "at": steps(*at),
            "offset_us": at.as_micros() % STEP_MICROS,
            "is_other_fault": is_other_fault,
            "has_standby": has_standby,
            "end": end,
            "harm": index(&Harm::ALL, &badness.harm),
            "data": index(&Data::ALL, &badness.data),
            "is_at_risk": badness.is_at_risk,
            "availability": index(&Availability::ALL, &badness.availability),
            "is_endless": badness.idle.is_endless,
            "idle_us": badness.idle.length.as_micros(),
        })
    }

    fn restore(saved: &Value) -> Option<Self> {
        let time = |key: &str| number(&saved[key]).map(Span::from_micros);
        Some(Self {
            fault: restore_fault(&saved["fault"])?,
            role: item(&Role::ALL, &saved["role"])?,
            at: span(number(&saved["at"])?) + time("offset_us")?,
            is_other_fault: saved["is_other_fault"].as_bool()?,
            has_standby: saved["has_standby"].as_bool()?,
            end: number(&saved["end"])?,
            badness: Badness {
                harm: item(&Harm::ALL, &saved["harm"])?,
                data: item(&Data::ALL, &saved["data"])?,
                is_at_risk: saved["is_at_risk"].as_bool()?,
                availability: item(&Availability::ALL, &saved["availability"])?,
                idle: Idle { is_endless: saved["is_endless"].as_bool()?, length: time("idle_us")? },
            },
        })
    }
}

fn save_fault(fault: &NewFault) -> Value {
    let size = fault.size().unwrap_or_default();
    json!({
        "form": index(&forms(size), &fault.form),
        "on": fault.on,
        "other_side": fault.other_side,
        "size_us": size.as_micros(),
        "length_us": fault.length.map(Span::as_micros),
    })
}

fn restore_fault(saved: &Value) -> Option<NewFault> {
    let time = |key: &str| number(&saved[key]).map(Span::from_micros);
    let names = |key: &str| -> Option<Vec<String>> {
        saved[key].as_array()?.iter().map(|name| name.as_str().map(str::to_owned)).collect()
    };
    Some(NewFault {
        form: item(&forms(time("size_us")?), &saved["form"])?,
        on: names("on")?,
        other_side: names("other_side")?,
        length: time("length_us"),
    })
}

/// Returns the forms that a table has, for a fault of this size.
const fn forms(size: Span) -> [Form; 15] {
    [
        Form::Pause,
        Form::PauseBeforeSend,
        Form::CUT_OFF,
        Form::Partition("others"),
        Form::Delay("others", size),
        Form::Crash,
        Form::HostFailure,
        Form::Failover,
        Form::Jump(size.display_micros()),
        Form::Jump(-size.display_micros()),
        Form::Split,
        Form::SharedHostSuspension,
        Form::LateMessage("stores", size),
        Form::LateMessage("lock", size),
        Form::SIGTERM,
    ]
}

/// Reads a number that is small enough to be a time in steps.
fn number(saved: &Value) -> Option<u64> {
    const LIMIT: u64 = 1 << 40;
    saved.as_u64().filter(|number| *number < LIMIT)
}

fn index<T: PartialEq>(all: &[T], one: &T) -> Option<usize> {
    all.iter().position(|other| other == one)
}

fn item<T: Copy>(all: &[T], saved: &Value) -> Option<T> {
    all.get(usize::try_from(saved.as_u64()?).ok()?).copied()
}
