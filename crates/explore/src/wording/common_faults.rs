//! Faults that a user adds: their names, the reasons against them, and the offers of other ones.

use std::fmt;

use document::Problems;
use document::text::{drift, instant, length, offset, possessive};
use kernel::SimTime;

use crate::questions::common_faults::{CommonFault, FaultOffer, Offered, PickedFault, Refusal};

impl CommonFault {
    /// Returns the name on buttons.
    pub const fn title(self) -> &'static str {
        match self {
            Self::Pause => "Pause",
            Self::ClockSkew => "Clock skew",
            Self::Failover => "Failover",
            Self::Partition => "Partition",
        }
    }

    /// Returns an explanation for people who choose a fault.
    pub const fn about(self) -> &'static str {
        match self {
            Self::Pause => "a process stops for a while, and its clocks keep running",
            Self::ClockSkew => "a host's clock jumps, or runs too fast or too slow",
            Self::Failover => "the lock service's leader crashes; a single server restarts",
            Self::Partition => "a worker is cut off from the lock service, or a server from all others",
        }
    }
}

impl PickedFault {
    /// Returns the name on buttons.
    pub fn title(self) -> &'static str {
        match self {
            Self::Common(fault) => fault.title(),
            Self::Kind(kind) => kind.text().title,
        }
    }
}

impl FaultOffer {
    /// Returns the text of a button.
    pub fn label(&self) -> String {
        let start = |word| {
            self.start.map(|at| format!(" {word} {}", instant(SimTime::ZERO + at))).unwrap_or_default()
        };
        let instead = |time| format!("{} for {} instead", start("at"), length(time));
        match &self.change {
            Offered::Pause { on, length } => format!("Pause {on}{}", instead(*length)),
            Offered::Partition { on, length } => format!("Cut {on} off{}", instead(*length)),
            Offered::Failover { length } => format!("Stop the leader{}", instead(*length)),
            Offered::Jump { on, by } => {
                let way = if *by < 0 { "back" } else { "ahead" };
                format!("Set {} clock {} {way}{}", possessive(on), offset(by.abs()), start("at"))
            }
            Offered::Drift { on, ppm } => {
                format!("Run {} clock {}{}", possessive(on), drift(*ppm), start("from"))
            }
            Offered::DriftInstead { ppm } => format!("Use a drift instead: {}", drift(*ppm)),
            Offered::WallClock { on, jump: None } => format!("Let {on} use its wall clock"),
            Offered::WallClock { on, jump: Some(by) } => {
                format!("Let {on} use its wall clock, jump {}", offset(*by))
            }
        }
    }
}

impl fmt::Display for Refusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoWorker => f.write_str("The scenario has no worker."),
            Self::NoLockService => f.write_str("This scenario has no lock service."),
            Self::NoProcess(name) => write!(f, "No process is called {name}."),
            Self::NothingToFailOver => f.write_str("This scenario has no lock service that could fail over."),
            Self::IndependentServers { service } => write!(
                f,
                "{service} has no leader that could fail over: its servers are independent. Crash one of them instead."
            ),
            Self::NoLeader => f.write_str("This fault would hit nobody: no server leads at that time."),
            Self::LineNotVisited => f.write_str("No worker spends any time at this line in this run."),
            Self::LineMissed => f.write_str(
                "No pause would hold a worker at this line, because another event comes first. Change a duration a little, or \
                 turn the other faults off.",
            ),
            Self::NotAllowed(Problems(all)) => {
                write!(f, "This fault cannot be added: {}.", all.first().map_or("", |problem| &problem.message))
            }
            Self::Edit(problem) => f.write_str(&problem.message),
            Self::Invalid(problems) => problems.fmt(f),
        }
    }
}

impl std::error::Error for Refusal {}

impl From<Refusal> for String {
    fn from(refusal: Refusal) -> Self {
        refusal.to_string()
    }
}
