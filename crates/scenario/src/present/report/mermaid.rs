//! Reports a run as a Mermaid sequence diagram.
//!
//! Each event appears once: as an arrow between two processes, or as a note at one process.
//! Heartbeats, replication and repeated renewals and writes are not events and do not appear. The
//! diagram has no time scale, so each text begins with the true time.

use std::fmt::Write as _;

use document::model::EventKind;
use document::text::{instant, words};
use explain::words::events::Event;
use judge::facts::{IncidentKind, Lease};
use judge::world::topology::Member;
use kernel::{HostId, Map, ProcessId, RecordId};

use crate::present::run::Run;

/// Maximum number of characters in a line of text.
const LINE_WIDTH: usize = 44;

#[derive(Clone, Copy)]
enum ArrowHead {
    /// An accepted request.
    Done,
    /// An answer.
    Answer,
    /// A request that was rejected or lost.
    Refused,
}

/// Sender, arrowhead and receiver.
type Arrow = (ProcessId, ArrowHead, ProcessId);

/// Returns the diagram: the participants by host, the events in order and the verdict.
pub fn mermaid(run: &Run) -> String {
    let told: Vec<(&Event, Option<Arrow>)> =
        run.events.iter().map(|event| (event, arrow(run, event))).collect();
    let mut part: Map<ProcessId, ()> = Map::new();
    for (event, arrow) in &told {
        part.insert(event.process, ());
        if let Some((from, _, to)) = arrow {
            part.insert(*from, ());
            part.insert(*to, ());
        }
    }
    let parts = |process: ProcessId| part.get(&process).is_some();
    let hosts = by_host(run, parts);
    let all: Vec<&Member> = hosts.iter().flat_map(|(_, members)| members).copied().collect();
    let (Some(first), Some(last)) = (all.first(), all.last()) else {
        let everybody = run.topology.members.first();
        let name = everybody.map_or("no process", |member| &*member.name);
        return format!(
            "sequenceDiagram\n    participant p0 as {}\n    Note over p0: {}\n",
            escaped(name),
            escaped(&run.headline.sentence)
        );
    };
    let everybody = format!("{},{}", id(first.process), id(last.process));
    let mut out = format!("sequenceDiagram\n    title {}\n", escaped(&run.scenario.title));
    participants(&mut out, run, &hosts);
    for (event, arrow) in &told {
        let text = wrapped(&format!("{}: {}", instant(event.at), event.text));
        let _ = match arrow {
            Some((from, head, to)) => {
                let head = match head {
                    ArrowHead::Done => "->>",
                    ArrowHead::Answer => "-->>",
                    ArrowHead::Refused => "-x",
                };
                writeln!(out, "    {}{head}{}: {text}", id(*from), id(*to))
            }
            None if run.topology.members.get(event.process.index()).is_none() => {
                writeln!(out, "    Note over {everybody}: {text}")
            }
            None => writeln!(out, "    Note over {}: {text}", id(event.process)),
        };
    }
    let verdict = wrapped(&run.headline.text());
    let _ = writeln!(out, "    Note over {everybody}: {verdict}");
    out
}

/// Groups the participants by host, in the order of their processes.
fn by_host(run: &Run, parts: impl Fn(ProcessId) -> bool) -> Vec<(HostId, Vec<&Member>)> {
    let mut hosts: Vec<(HostId, Vec<&Member>)> = Vec::new();
    for member in run.topology.members.iter().filter(|member| parts(member.process)) {
        match hosts.iter_mut().find(|(host, _)| *host == member.host) {
            Some((_, members)) => members.push(member),
            None => hosts.push((member.host, vec![member])),
        }
    }
    hosts
}

/// Writes the participants. A host with several of them becomes a box.
fn participants(out: &mut String, run: &Run, hosts: &[(HostId, Vec<&Member>)]) {
    for (host, members) in hosts {
        let is_box = members.len() > 1;
        if is_box {
            let name = run.topology.hosts.get(usize::from(host.0)).map_or("", |name| name);
            // Without a colour, Mermaid would take a host name such as "red" for the colour.
            let _ = writeln!(out, "    box transparent host {}", escaped(name));
        }
        for member in members {
            let _ = writeln!(out, "    participant {} as {}", id(member.process), escaped(&member.name));
        }
        if is_box {
            out.push_str("    end\n");
        }
    }
}

/// Returns the participant's id in the diagram. Ids cannot collide with Mermaid keywords, unlike
/// names.
fn id(process: ProcessId) -> String {
    format!("p{}", process.0)
}

/// Returns the arrow for an event; `None` if the event concerns one process only.
#[expect(clippy::wildcard_enum_match_arm, reason = "all other events are based on a moment")]
fn arrow(run: &Run, event: &Event) -> Option<Arrow> {
    let (facts, of, who) = (&run.facts, event.record, event.process);
    match event.kind {
        EventKind::Acquired => {
            let learned = at_record(&facts.beliefs, of, |belief| belief.record);
            let lease = match learned {
                Some(belief) => facts.lease_of(belief)?,
                None => at_record(&facts.leases, of, |lease| lease.record)?,
            };
            let server = lease.deadlines.first().map(|deadline| deadline.server);
            Some((server.or_else(|| run.topology.only_server())?, ArrowHead::Answer, who))
        }
        EventKind::Renewed => {
            let mut leases = granted_before(run, of);
            leases
                .find_map(|lease| at_record(&lease.deadlines, of, |deadline| deadline.record))
                .map(|deadline| (who, ArrowHead::Done, deadline.server))
        }
        EventKind::Released => {
            let lease =
                granted_before(run, of).find(|lease| lease.end_record == of && lease.worker == who)?;
            let server = lease.deadlines.last().map(|deadline| deadline.server);
            Some((who, ArrowHead::Done, server.or_else(|| run.topology.only_server())?))
        }
        EventKind::Claimed
        | EventKind::WriteAccepted
        | EventKind::StaleAccepted
        | EventKind::Duplicated
        | EventKind::WriteRejected
        | EventKind::Finished => {
            let write = at_record(&facts.writes, of, |write| write.record)?;
            Some((who, if write.accepted { ArrowHead::Done } else { ArrowHead::Refused }, write.store))
        }
        EventKind::OrphanFound | EventKind::Requeued => {
            let sweep = at_record(&facts.sweeps, of, |sweep| sweep.record)?;
            Some((who, ArrowHead::Done, sweep.store))
        }
        _ => {
            let first = facts.incidents.partition_point(|incident| incident.record < of);
            let mut incidents = facts.incidents[first..].iter().take_while(|incident| incident.record == of);
            incidents
                .find(|incident| incident.process == who)
                .and_then(|incident| of_incident(who, &incident.what))
        }
    }
    .filter(|(from, _, to)| from != to)
}

/// Finds the item that was created in a record. The list must be sorted by record.
fn at_record<T>(list: &[T], of: RecordId, record: impl Fn(&T) -> RecordId) -> Option<&T> {
    list.binary_search_by_key(&of, record).ok().map(|index| &list[index])
}

/// Returns the leases that were granted before a record, newest first.
fn granted_before(run: &Run, of: RecordId) -> impl Iterator<Item = &Lease> {
    let leases = &run.facts.leases;
    leases[..leases.partition_point(|lease| lease.record < of)].iter().rev()
}

fn of_incident(who: ProcessId, what: &IncidentKind) -> Option<Arrow> {
    match what {
        IncidentKind::RenewalFailed { server, .. } => Some((who, ArrowHead::Refused, *server)),
        IncidentKind::Read { from, .. } => Some((*from, ArrowHead::Answer, who)),
        IncidentKind::Replayed { store, .. }
        | IncidentKind::PutOff { store, .. }
        | IncidentKind::RolledBack { store, .. } => Some((*store, ArrowHead::Answer, who)),
        IncidentKind::RowLocked { store }
        | IncidentKind::RowAwaited { store, .. }
        | IncidentKind::RecoveredEntry { store, .. } => Some((who, ArrowHead::Done, *store)),
        _ => None,
    }
}

/// Breaks a text into lines.
fn wrapped(text: &str) -> String {
    let mut out = String::new();
    let mut length = 0;
    for word in words(text) {
        let letters = word.chars().count();
        if length > 0 && length + 1 + letters > LINE_WIDTH {
            out.push_str("<br/>");
            length = 0;
        } else if length > 0 {
            out.push(' ');
            length += 1;
        }
        out.push_str(&escaped(word));
        length += letters;
    }
    out
}

/// Escapes characters that end a statement or begin an entity, directive, formula or tag.
fn escaped(text: &str) -> String {
    let mut out = String::new();
    for c in text.chars() {
        match c {
            '#' | ';' | '%' | '$' | '<' | '>' | '&' | '"' | '`' | '\\' | '{' | '}' => {
                let _ = write!(out, "#{};", u32::from(c));
            }
            c if c.is_control() => out.push(' '),
            c => out.push(c),
        }
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_syntax_is_written_as_entities() {
        assert_eq!(escaped("a;b #1 <i> %%{x}"), "a#59;b #35;1 #60;i#62; #37;#37;#123;x#125;");
    }

    #[test]
    fn lines_are_broken_between_words() {
        let text = wrapped("a word and another word and one more word that is too much; so");
        assert_eq!(text, "a word and another word and one more word<br/>that is too much#59; so");
    }
}
