//! Describes faults in words. [`FaultKind::text`] has all texts about a kind in one place.

use crate::model::{EventKind, Fault, FaultKind, Lock, Names, Shape};
use crate::text::{drift, join_words, length, offset, possessive};

/// Texts about a kind of fault. These placeholders stand for details of a fault:
///
/// - `{on}`, `{on's}`: the target, and its possessive form
/// - `{from}`, `{to}`: the two ends of a partition
/// - `{sides}`: both of them, such as "between A and B"
/// - `{links}`: the links of another network fault, such as "between A and all others"
/// - `{detail}`: the size of the fault, such as "−3 s" or "1/2"; for a failover, what it means for the service
/// - `{for}`: " for 15 s", or nothing if the fault lasts until the end
#[derive(Debug)]
pub struct FaultText {
    /// Name on buttons.
    pub title: &'static str,
    /// Several faults of this kind, such as "pauses".
    pub plural: &'static str,
    /// Explanation for people who choose a fault.
    pub about: &'static str,
    /// Label of the fault on a timeline.
    pub label: &'static str,
    /// Noun phrase with its article or owner, such as "{on's} pause".
    pub noun: &'static str,
    /// Event when the fault begins.
    pub begins: &'static str,
    /// Kind of that event.
    pub event: EventKind,
    /// Event when the fault ends. `None` if another event tells it, such as a restart, and for
    /// instantaneous faults.
    pub ends: Option<&'static str>,
    /// Clause in the past tense, for explanations of a verdict.
    pub past: &'static str,
    /// State of the target in a word or two, for its lane on the timeline.
    pub state: Option<&'static str>,
}

impl FaultKind {
    /// Returns true if the fault happens at an instant and has no duration.
    pub const fn is_instant(self) -> bool {
        matches!(
            self,
            Self::Terminate | Self::ClockJump | Self::Disconnect | Self::Promote | Self::ForceUnlock
        )
    }

    /// Returns true if the processes lose their memory.
    pub const fn is_crash(self) -> bool {
        matches!(self, Self::Crash | Self::PowerOff | Self::Restore | Self::Failover)
    }

    /// Returns true if the processes do nothing during the fault.
    pub const fn stops_processes(self) -> bool {
        self.is_crash() || matches!(self, Self::Pause | Self::Suspend)
    }

    /// Returns the texts about this kind.
    pub const fn text(self) -> &'static FaultText {
        match self {
            Self::Pause => &FaultText {
                title: "Pause",
                plural: "pauses",
                about: "a process stops; it keeps its memory, and its clocks keep running",
                label: "pause",
                noun: "{on's} pause",
                begins: "{on} is paused{for}",
                event: EventKind::Paused,
                ends: None,
                past: "{on} was paused",
                state: Some("paused"),
            },
            Self::Suspend => &FaultText {
                title: "Suspend",
                plural: "suspensions",
                about: "a host stops, and so does its monotonic clock",
                label: "suspended",
                noun: "{on's} suspension",
                begins: "{on's} host is suspended{for}",
                event: EventKind::Suspended,
                ends: None,
                past: "{on's} host was suspended",
                state: Some("suspended"),
            },
            Self::Crash => &FaultText {
                title: "Crash",
                plural: "crashes",
                about: "a process crashes and loses its memory; its disk survives",
                label: "crash",
                noun: "{on's} crash",
                begins: "{on} crashes and stays down{for}",
                event: EventKind::Crashed,
                ends: None,
                past: "{on} was down",
                state: Some("down"),
            },
            Self::Terminate => &FaultText {
                title: "Terminate",
                plural: "terminations",
                about: "a worker is asked to stop, and shuts down in order",
                label: "terminate",
                noun: "{on's} termination",
                begins: "{on} is asked to stop",
                event: EventKind::Terminated,
                ends: None,
                past: "{on} was asked to stop",
                state: None,
            },
            Self::ClockJump => &FaultText {
                title: "Clock jump",
                plural: "clock jumps",
                about: "a host's wall clock jumps forward or back",
                label: "clock {detail}",
                noun: "{on's} clock jump",
                begins: "{on's} wall clock jumps by {detail}; its monotonic clock does not",
                event: EventKind::ClockJumped,
                ends: None,
                past: "{on's} wall clock jumped by {detail}",
                state: None,
            },
            Self::ClockDrift => &FaultText {
                title: "Clock drift",
                plural: "periods of clock drift",
                about: "a host's clocks run too fast or too slow",
                label: "clocks {detail}",
                noun: "{on's} clock drift",
                begins: "{on's} clocks run {detail}{for}",
                event: EventKind::FaultStarted,
                ends: Some("{on's} clocks run at normal speed again"),
                past: "{on's} clocks ran {detail}",
                state: None,
            },
            Self::Partition => &FaultText {
                title: "Partition",
                plural: "partitions",
                about: "links deliver no messages",
                label: "partition",
                noun: "the partition {sides}",
                begins: "a network partition separates {from} from {to}{for}",
                event: EventKind::FaultStarted,
                ends: Some("the network partition {sides} ends"),
                past: "a network partition separated {from} from {to}",
                state: None,
            },
            Self::PacketLoss => &FaultText {
                title: "Packet loss",
                plural: "periods of packet loss",
                about: "links lose some messages",
                label: "loss {detail}",
                noun: "the packet loss {links}",
                begins: "{detail} of the messages {links} are lost{for}",
                event: EventKind::FaultStarted,
                ends: Some("the packet loss {links} ends"),
                past: "{detail} of the messages {links} were lost",
                state: None,
            },
            Self::Delay => &FaultText {
                title: "Delay",
                plural: "periods of delay",
                about: "links deliver messages later",
                label: "delay {detail}",
                noun: "the delay {links}",
                begins: "messages {links} take {detail} longer{for}",
                event: EventKind::FaultStarted,
                ends: Some("the delay {links} ends"),
                past: "messages {links} took {detail} longer",
                state: None,
            },
            Self::Duplicate => &FaultText {
                title: "Duplicates",
                plural: "periods of duplication",
                about: "links deliver some messages twice",
                label: "duplicates {detail}",
                noun: "the duplication {links}",
                begins: "{detail} of the messages {links} are delivered twice{for}",
                event: EventKind::FaultStarted,
                ends: Some("the duplication {links} ends"),
                past: "{detail} of the messages {links} were delivered twice",
                state: None,
            },
            Self::Disconnect => &FaultText {
                title: "Disconnect",
                plural: "lost connections",
                about: "connections are closed",
                label: "disconnect",
                noun: "the lost connection {links}",
                begins: "the connections {links} are closed",
                event: EventKind::FaultStarted,
                ends: None,
                past: "the connections {links} were closed",
                state: None,
            },
            Self::DiskStall => &FaultText {
                title: "Disk stall",
                plural: "disk stalls",
                about: "a disk does not answer",
                label: "disk stall",
                noun: "{on's} disk stall",
                begins: "{on's} disk stalls{for}",
                event: EventKind::FaultStarted,
                ends: Some("{on's} disk answers again"),
                past: "{on's} disk stalled",
                state: None,
            },
            Self::LostWrites => &FaultText {
                title: "Lost writes",
                plural: "periods of lost writes",
                about: "a disk acknowledges writes that it does not persist",
                label: "lost writes",
                noun: "{on's} lost writes",
                begins: "{on's} disk acknowledges writes without persisting them{for}",
                event: EventKind::FaultStarted,
                ends: Some("{on's} disk persists writes again"),
                past: "{on's} disk did not persist writes",
                state: None,
            },
            Self::PowerOff => &FaultText {
                title: "Power off",
                plural: "power-offs",
                about: "an operator powers a host off",
                label: "power off",
                noun: "{on's} power-off",
                begins: "an operator powers {on's} host off{for}",
                event: EventKind::PoweredOff,
                ends: None,
                past: "{on's} host was off",
                state: Some("down"),
            },
            Self::Promote => &FaultText {
                title: "Promote",
                plural: "promotions",
                about: "an operator makes a replica the primary",
                label: "promoted",
                noun: "{on's} promotion",
                begins: "an operator promotes {on} to primary",
                event: EventKind::Promoted,
                ends: None,
                past: "{on} was promoted to primary",
                state: None,
            },
            Self::FenceOff => &FaultText {
                title: "Fence off",
                plural: "periods without a fence",
                about: "an operator turns a store's fence off",
                label: "fence off",
                noun: "{on's} disabled fence",
                begins: "an operator turns {on's} fence off{for}",
                event: EventKind::FenceOff,
                ends: Some("{on's} fence is on again"),
                past: "{on's} fence was off",
                state: Some("fence off"),
            },
            Self::Restore => &FaultText {
                title: "Restore",
                plural: "restores",
                about: "a process restarts from an older backup",
                label: "restore",
                noun: "the restore of {on}",
                begins: "an operator restores {on} from the backup taken at {detail}",
                event: EventKind::Restored,
                ends: None,
                past: "{on} was being restored",
                state: Some("restoring"),
            },
            Self::ForceUnlock => &FaultText {
                title: "Force unlock",
                plural: "forced unlocks",
                about: "an operator deletes a lock, whether its holder is alive or not",
                label: "force unlock",
                noun: "the forced unlock",
                begins: "an operator forces the release of {detail}",
                event: EventKind::FaultStarted,
                ends: None,
                past: "an operator forced the release of {detail}",
                state: None,
            },
            Self::Failover => &FaultText {
                title: "Failover",
                plural: "failovers",
                about: "the lock service's leader crashes; a single server restarts",
                label: "failover",
                noun: "the failover",
                begins: "{on} crashes and stays down{for}: {detail}",
                event: EventKind::Crashed,
                ends: None,
                past: "{on} was down",
                state: Some("down"),
            },
        }
    }
}

/// Values of the placeholders for one fault.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct FaultDetails {
    /// Target: a name of the document, or a role such as "the holder".
    pub on: String,
    pub from: String,
    pub to: String,
    pub links: String,
    pub detail: String,
    pub duration: String,
    /// True if no log states the fault. Each text then says so.
    pub is_assumed: bool,
}

impl FaultDetails {
    /// Returns the details of a fault.
    pub fn of(fault: &Fault) -> Self {
        let only = fault.messages().map_or(String::new(), |kind| format!(" (only {})", kind.name()));
        let links = |from, to, both_ways| {
            let (from, to) = (list(from), list(to));
            let (way, links) = if both_ways {
                ("", format!("between {from} and {to}{only}"))
            } else {
                (" in one direction", format!("from {from} to {to}{only}"))
            };
            Self { from, to: to + way + &only, links, ..Self::default() }
        };
        let on = |name: &str| Self { on: group(name).to_owned(), ..Self::default() };
        let (details, detail) = match fault {
            Fault::Pause(fault) => (on(&fault.on), String::new()),
            Fault::Suspend(fault) => (on(&fault.on), String::new()),
            Fault::Crash(fault) => (on(&fault.on), String::new()),
            Fault::Terminate(fault) => (on(&fault.on), String::new()),
            Fault::ClockJump(fault) => {
                let plus = if fault.by.0 > 0 { "+" } else { "" };
                (on(&fault.on), format!("{plus}{}", offset(fault.by.0)))
            }
            Fault::ClockDrift(fault) => (on(&fault.on), drift(fault.ppm)),
            Fault::Partition(fault) => (links(&fault.from, &fault.to, fault.both_ways), String::new()),
            Fault::PacketLoss(fault) => {
                (links(&fault.from, &fault.to, fault.both_ways), fault.chance.to_string())
            }
            Fault::Delay(fault) => (links(&fault.from, &fault.to, fault.both_ways), length(fault.extra.0)),
            Fault::Duplicate(fault) => {
                (links(&fault.from, &fault.to, fault.both_ways), fault.chance.to_string())
            }
            Fault::Disconnect(fault) => (links(&fault.from, &fault.to, true), String::new()),
            Fault::DiskStall(fault) => (on(&fault.on), String::new()),
            Fault::LostWrites(fault) => (on(&fault.on), String::new()),
            Fault::PowerOff(fault) => (on(&fault.on), String::new()),
            Fault::Promote(fault) => (on(&fault.on), String::new()),
            Fault::FenceOff(fault) => (on(&fault.on), String::new()),
            Fault::Restore(fault) => (on(&list(&fault.on)), length(fault.backup_at.0)),
            Fault::ForceUnlock(fault) => (
                on("lock"),
                format!("{} lock", fault.on.as_deref().map_or_else(|| "the".to_owned(), possessive)),
            ),
            Fault::Failover(_) => (on("leader"), "the lock service has lost its leader".to_owned()),
        };
        let duration = fault.span().map_or(String::new(), |span| format!(" for {}", length(span.0)));
        Self { detail, duration, ..details }
    }

    /// Returns the details of a fault, in the words that fit a lock service.
    pub fn with_lock(fault: &Fault, lock: &Lock) -> Self {
        let (on, detail) = match (fault, lock.nodes()) {
            (Fault::Failover(_), [only]) => (only.as_str(), "with a single server, a failover is a restart"),
            (Fault::Failover(_), _) if lock.kind().shape == Shape::PrimaryWithReplicas => {
                ("the primary", "the lock service has lost its primary")
            }
            _ => return Self::of(fault),
        };
        Self { on: on.to_owned(), detail: detail.to_owned(), ..Self::of(fault) }
    }

    /// Fills in a text of [`FaultText`].
    pub fn fill(&self, text: &str) -> String {
        self.fill_for(text, &self.on)
    }

    /// Fills in a text, with the name of the actual target.
    pub fn fill_for(&self, text: &str, on: &str) -> String {
        // An assumed partition stands for any outage, whatever its cause.
        let text = match self.is_assumed {
            false => text,
            true if text.contains("partition") => &text
                .replace("a network", "an")
                .replace("network ", "")
                .replace("partition", "assumed outage"),
            true => &format!("{text} (assumed)"),
        };
        // "Between n1 and n2 and n3" would not say where the partition is.
        let has_list = self.from.contains(" and ") || self.to.contains(" and ");
        let sides = if has_list { "that separates {from} from {to}" } else { "between {from} and {to}" };
        text.replace("{sides}", sides)
            .replace("{on}", on)
            .replace("{on's}", &possessive(on))
            .replace("{from}", &self.from)
            .replace("{to}", &self.to)
            .replace("{links}", &self.links)
            .replace("{detail}", &self.detail)
            .replace("{for}", &self.duration)
    }
}

/// Joins names: "n1, n2 and n3".
fn list(names: &Names) -> String {
    join_words(&names.iter().map(group).collect::<Vec<_>>(), "and")
}

/// Returns the name of a process, or the words for a role or a group.
fn group(name: &str) -> &str {
    match name {
        "leader" => "the leader",
        "follower" => "a follower",
        "holder" => "the holder",
        "workers" => "the workers",
        "stores" => "the stores",
        "lock" => "the lock service",
        "others" => "all others",
        name => name,
    }
}
