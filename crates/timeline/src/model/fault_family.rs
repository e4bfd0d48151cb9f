//! Families of faults. A fault's block and its button have the colour of its family.

use document::model::FaultKind;

use crate::model::Hue;

/// A group of kinds of fault.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum FaultFamily {
    Pause,
    Clock,
    Crash,
    Network,
    Operator,
}

impl FaultFamily {
    /// All families, in the order of a menu.
    pub const ALL: &'static [Self] = &[Self::Pause, Self::Clock, Self::Crash, Self::Network, Self::Operator];

    pub const fn of(kind: FaultKind) -> Self {
        match kind {
            FaultKind::Pause | FaultKind::Suspend | FaultKind::DiskStall => Self::Pause,
            FaultKind::ClockJump | FaultKind::ClockDrift => Self::Clock,
            FaultKind::Crash
            | FaultKind::Failover
            | FaultKind::PowerOff
            | FaultKind::Terminate
            | FaultKind::LostWrites => Self::Crash,
            FaultKind::Partition
            | FaultKind::PacketLoss
            | FaultKind::Delay
            | FaultKind::Duplicate
            | FaultKind::Disconnect => Self::Network,
            FaultKind::Restore | FaultKind::Promote | FaultKind::ForceUnlock | FaultKind::FenceOff => {
                Self::Operator
            }
        }
    }

    /// Returns the heading of the family in a menu.
    pub const fn title(self) -> &'static str {
        match self {
            Self::Pause => "Pauses",
            Self::Clock => "Clocks",
            Self::Crash => "Crashes",
            Self::Network => "Network",
            Self::Operator => "Operators",
        }
    }

    /// Returns the family's colour. Red is kept for damage, and the first two hues for the usual two workers.
    pub const fn hue(self) -> Hue {
        match self {
            Self::Pause | Self::Operator => Hue::Plain,
            Self::Clock => Hue::Worker(2),
            Self::Crash => Hue::Worker(3),
            Self::Network => Hue::Worker(4),
        }
    }
}
