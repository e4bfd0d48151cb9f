//! The figures of a data sheet, and their names.

/// A figure of a data sheet. Unless it is [proven](super::Tolerance::proven), it is only the worst one of the sampled runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Figure {
    /// Longest time in which the lock service refuses all connections, and the holder keeps the lock.
    OutageRefused,
    /// The same if the lock service does not answer at all.
    OutageSilent,
    /// Highest time that can be added to every round trip to the lock service.
    Latency,
    /// Longest pause after which the holder still has the lock.
    Pause,
    /// Longest job of a client that does not renew its lease, or only for a limited time.
    Job,
    /// Longest time until the candidate works after the holder got SIGKILL.
    TakeoverCrash,
    /// The same after SIGTERM.
    TakeoverStop,
    /// The same after SIGKILL, if the lock service fails over before the takeover.
    TakeoverFailover,
    /// Longest time in which two workers act, if only the holder cannot reach the lock service.
    Overlap,
    /// Shortest pause of a worker, a server or a store that damages data.
    RiskPause,
    /// Smallest jump of one wall clock, or of those of all servers, that damages data.
    RiskClockJump,
    /// Smallest drift of the clocks of one host that damages data.
    RiskDrift,
}

/// Section of a data sheet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FigureGroup {
    Survival,
    Takeover,
    Overlap,
    Risk,
}

impl Figure {
    /// All figures, in the order of a sheet.
    pub const ALL: [Self; 12] = [
        Self::OutageRefused,
        Self::OutageSilent,
        Self::Latency,
        Self::Pause,
        Self::Job,
        Self::TakeoverCrash,
        Self::TakeoverStop,
        Self::TakeoverFailover,
        Self::Overlap,
        Self::RiskPause,
        Self::RiskClockJump,
        Self::RiskDrift,
    ];

    const fn names(self) -> (&'static str, &'static str, FigureGroup) {
        use FigureGroup::{Overlap, Risk, Survival, Takeover};
        match self {
            Self::OutageRefused => ("outage_refused", "an outage, connections refused", Survival),
            Self::OutageSilent => ("outage_silent", "an outage, no answers", Survival),
            Self::Latency => ("latency", "added latency per round trip", Survival),
            Self::Pause => ("pause", "a pause", Survival),
            Self::Job => ("job", "a job", Survival),
            Self::TakeoverCrash => ("takeover_crash", "after a crash", Takeover),
            Self::TakeoverStop => ("takeover_stop", "after an orderly stop", Takeover),
            Self::TakeoverFailover => ("takeover_failover", "after a crash and a failover", Takeover),
            Self::Overlap => ("overlap", "if the holder is cut off", Overlap),
            Self::RiskPause => ("risk_pause", "a pause", Risk),
            Self::RiskClockJump => ("risk_clock_jump", "a clock jump", Risk),
            Self::RiskDrift => ("risk_drift", "clock drift", Risk),
        }
    }

    /// Returns the key in JSON and in expectations.
    pub const fn name(self) -> &'static str {
        self.names().0
    }

    /// Finds a figure by its [name](Figure::name).
    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|figure| figure.name() == name)
    }

    /// Returns the words that follow the [heading](FigureGroup::title).
    pub const fn label(self) -> &'static str {
        self.names().1
    }

    pub const fn group(self) -> FigureGroup {
        self.names().2
    }

    /// Returns true if the figure is a time that a run shows, so that less is better. The others are
    /// sizes of faults.
    pub const fn is_waiting_time(self) -> bool {
        matches!(self.group(), FigureGroup::Takeover | FigureGroup::Overlap)
    }
}
