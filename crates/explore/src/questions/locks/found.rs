//! The runs that decide a cell, and their order from harmless to worst.

use document::model::Scenario;
use kernel::{STEP_MICROS, Span};
use scenario::{Availability, Data};
use serde_json::{Value, json};

use crate::kit::catalogue::Role;
use crate::kit::cover::Steps;
use crate::kit::labels::coverage::Covered;
use crate::kit::new_fault::{Form, NewFault};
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
    /// True if a worker without an answer sends its write again. Only a state that an earlier release has saved can lack that.
    pub(super) repeats_writes: bool,
    /// True if the fault is not the one that every row has in this column.
    pub(super) is_other_fault: bool,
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
    /// Sentence about a fault after which a holder's own retry does damage.
    pub(super) repeated_write: Option<String>,
    /// `None` in a state that an earlier release has saved.
    pub(super) covered: Option<Covered>,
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
            repeated_write: self.repeated_write.or(later.repeated_write),
            covered: Covered::together(self.covered.iter().chain(&later.covered)),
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
            "repeated_write": self.repeated_write,
            "coverage": self.covered.as_ref().map(Covered::json),
        })
    }

    pub(super) fn restore(saved: &Value) -> Option<Self> {
        Some(Self {
            worst: Sample::restore(&saved["worst"])?,
            idlest: Sample::restore(&saved["idlest"])?,
            availability: item(&Availability::ALL, &saved["availability"])?,
            needs_no_fault: saved["needs_no_fault"].as_bool()?,
            gets_work_done: saved["gets_work_done"] != false,
            starts: (number(&saved["first_start"])?, number(&saved["last_start"])?),
            runs: number(&saved["runs"])?,
            repeated_write: saved["repeated_write"].as_str().map(str::to_owned),
            covered: Covered::from_json(&saved["coverage"]),
        })
    }
}

impl Sample {
    fn save(&self) -> Value {
        let Self { fault, role, at, repeats_writes, is_other_fault, end, badness } = self;
        let size = fault.size().unwrap_or_default();
        json!({
            "form": index(&forms(size), &fault.form),
            "on": fault.on,
            "other_side": fault.other_side,
            "size_us": size.as_micros(),
            "length_us": fault.length.map(Span::as_micros),
            "role": index(&Role::ALL, role),
            "at": steps(*at),
            "offset_us": at.as_micros() % STEP_MICROS,
            "repeats_writes": repeats_writes,
            "is_other_fault": is_other_fault,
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
        let names = |key: &str| -> Option<Vec<String>> {
            saved[key].as_array()?.iter().map(|name| name.as_str().map(str::to_owned)).collect()
        };
        Some(Self {
            fault: NewFault {
                form: item(&forms(time("size_us")?), &saved["form"])?,
                on: names("on")?,
                other_side: names("other_side").unwrap_or_default(),
                length: time("length_us"),
            },
            role: item(&Role::ALL, &saved["role"])?,
            at: span(number(&saved["at"])?) + time("offset_us").unwrap_or_default(),
            repeats_writes: saved["repeats_writes"].as_bool()?,
            is_other_fault: saved["is_other_fault"].as_bool()?,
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
