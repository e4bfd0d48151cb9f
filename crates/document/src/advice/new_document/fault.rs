//! Writes the faults that stand for an incident.

use std::fmt::Write as _;

use kernel::Span;

use super::Incident;
use crate::model::Lock;
use format::values::duration::Dur;

/// The fault that stands for an incident.
pub(super) struct IncidentFault {
    pub(super) incident: Incident,
    pub(super) begins: Span,
    /// Duration of the fault or size of the jump, as in a document.
    pub(super) length: String,
    pub(super) clock_of: &'static str,
    /// The server that crashes in place of a failover, if the lock has none.
    pub(super) crashing: Option<String>,
    /// True if the holder is part of the server n1, so that only links between servers can fail.
    pub(super) is_in_server: bool,
}

impl IncidentFault {
    /// Returns the first server of a lock that has no failover.
    pub(super) fn crashing(lock: &Lock) -> Option<String> {
        (!lock.has_failover()).then(|| lock.nodes().first().map_or("n1", String::as_str).to_owned())
    }

    pub(super) fn write(self, out: &mut String) {
        let Self { incident, begins, length, clock_of, crashing, is_in_server } = self;
        let jumping = format!("on   = \"{clock_of}\"");
        let crashing = crashing.map(|server| format!("on   = \"{server}\""));
        let (kind, target) = match incident {
            Incident::Nothing | Incident::LongJob => return,
            Incident::Pause if is_in_server => ("suspend", "on   = \"A\""),
            Incident::Pause => ("pause", "on   = \"A\""),
            Incident::LostNode => ("power-off", "on   = \"A\""),
            Incident::Partition if is_in_server => ("partition", "from = \"n1\"\nto   = \"lock\""),
            Incident::Partition => ("partition", "from = \"A\"\nto   = \"lock\""),
            Incident::Outage => ("partition", "from = \"workers\"\nto   = \"lock\""),
            Incident::ClockJump => ("clock-jump", jumping.as_str()),
            Incident::Failover => crashing.as_deref().map_or(("failover", ""), |target| ("crash", target)),
            Incident::Deploy => ("terminate", "on   = \"A\""),
        };
        let at = match incident {
            Incident::Failover => "{ after = \"A acquires\", plus = \"50ms\" }".to_owned(),
            _ => format!("\"{}\"", Dur(begins)),
        };
        let _ = write!(out, "\n[[fault]]\nid   = \"incident\"\nkind = \"{kind}\"\n");
        if !target.is_empty() {
            let _ = writeln!(out, "{target}");
        }
        let _ = writeln!(out, "at   = {at}");
        let _ = match incident {
            Incident::Pause | Incident::Partition | Incident::Outage => writeln!(out, "for  = \"{length}\""),
            Incident::Failover => writeln!(out, "for  = \"40s\""),
            Incident::ClockJump => writeln!(out, "by   = \"{length}\""),
            Incident::LostNode | Incident::Deploy | Incident::Nothing | Incident::LongJob => Ok(()),
        };
    }
}

/// Writes the fault after which A waits for an answer of its store for ever. Unlike a pause, it does not stop A's renewals.
pub(super) fn write_hang(store: &str, begins: Span, out: &mut String) {
    let _ = write!(
        out,
        "\n# A hangs in a call that never returns, and its renewals go on.\n[[fault]]\nid   = \"hang\"\nkind = \"partition\"\n\
         from = \"A\"\nto   = \"{store}\"\nat   = \"{}\"\nmessages = \"writes\"\n",
        Dur(begins)
    );
}
