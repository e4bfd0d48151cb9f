//! The faults of the columns.

use document::text::rounded_length;

use crate::kit::catalogue::RESTART;
use crate::questions::locks::{LockFault, LockSetup};

impl LockFault {
    /// Returns the heading of the column.
    pub const fn title(self) -> &'static str {
        match self {
            Self::Pause => "Pause",
            Self::DelayedWrite => "Delayed write",
            Self::Partition => "Partition",
            Self::ClockJump => "Clock jump",
            Self::Failover => "Failover",
            Self::ServerFailure => "Server fails",
            Self::Restart => "All restart",
            Self::Crash => "Crash",
            Self::Shutdown => "Shutdown",
        }
    }

    pub(crate) const fn noun(self) -> &'static str {
        match self {
            Self::Pause => "a pause",
            Self::DelayedWrite => "a delayed write",
            Self::Partition => "a partition",
            Self::ClockJump => "a clock jump",
            Self::Failover => "a failover",
            Self::ServerFailure => "the failure of one server",
            Self::Restart => "a restart of all servers",
            Self::Crash => "a crash",
            Self::Shutdown => "a shutdown",
        }
    }

    /// Returns the fault with its size, as a clause.
    pub fn text(self, setup: &LockSetup) -> String {
        let size = rounded_length(setup.fault);
        match self {
            Self::Pause => format!("the holder is paused for up to {size}"),
            Self::DelayedWrite => format!("the holder's writes and renewals arrive up to {size} late"),
            Self::Partition => format!("the holder cannot reach the lock service for up to {size}"),
            Self::ClockJump => format!("the wall clock of a worker or of all servers jumps by {size}"),
            Self::Failover => {
                format!("{}, or {}", Self::ServerFailure.text(setup), Self::Restart.text(setup))
            }
            Self::ServerFailure => format!("the leader or the first server is down for up to {size}"),
            Self::Restart => {
                format!("all servers are down for up to {size}; idle time for {}", rounded_length(RESTART))
            }
            Self::Crash => "the holder or its host crashes and stays down".to_owned(),
            Self::Shutdown => "the holder gets SIGTERM".to_owned(),
        }
    }
}
