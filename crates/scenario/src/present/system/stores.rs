//! Stores with their fences and their last decisions.

use document::model::FaultKind;
use explain::words::events::Tone;
use judge::facts::Write;
use judge::world::topology::Group;
use kernel::ProcessId;

use super::{Moment, StoreView};

pub(super) fn stores(moment: Moment<'_>) -> Vec<StoreView> {
    moment.run.topology.group(Group::Stores).map(|member| store(moment, member.process)).collect()
}

fn store(moment: Moment<'_>, process: ProcessId) -> StoreView {
    let Moment { run, at } = moment;
    let (facts, topology) = (&run.facts, &run.topology);
    let rows = &facts.rows[..facts.rows.partition_point(|row| row.at <= at)];
    let fence = match rows.iter().rfind(|row| row.store == process) {
        Some(row) => row.fence,
        None => topology.kind_of(process).and_then(|kind| kind.guard().initial_fence()).map(|fence| fence.0),
    };
    let name = run.name(topology.journal_of(process).map_or(process, |(journal, _)| journal));
    let kind =
        run.scenario.store.iter().find(|store| store.name == name).map_or("", |store| store.kind().name());
    let (guard, checks) = match fence {
        _ if moment.faults_at(process).any(|kind| kind == FaultKind::FenceOff) => {
            ("fence off".to_owned(), false)
        }
        _ if topology.checks_nothing(process) => ("no fence".to_owned(), false),
        Some(fence) => (format!("fence {fence}"), true),
        None => (kind.to_owned(), true),
    };
    let writes = &facts.writes[..facts.writes.partition_point(|write| write.at <= at)];
    let decision = writes.iter().rfind(|write| write.store == process).map(|write| decision(moment, write));
    StoreView { node: moment.node(process), guard, checks, decision }
}

fn decision(moment: Moment<'_>, write: &Write) -> (String, Tone) {
    let subject = match (write.token, write.fence) {
        (Some(token), Some(fence)) if token < fence && !write.accepted => format!("{token} < {fence}"),
        _ if write.carried.is_empty() => format!("from {}", moment.run.name(write.worker)),
        _ => write.carried.clone(),
    };
    let (outcome, tone) = match (write.accepted, write.stale) {
        _ if write.lost.is_some_and(|loss| loss.at <= moment.at) => {
            ("lost", if write.is_lost_ack() { Tone::Bad } else { Tone::Plain })
        }
        (true, true) => ("stale, accepted", Tone::Bad),
        (true, false) if write.duplicates > 0 => ("applied twice", Tone::Bad),
        (true, false) => ("accepted", Tone::Plain),
        (false, true) => ("rejected", Tone::Good),
        (false, false) => ("rejected", Tone::Plain),
    };
    (format!("{subject}: {outcome}"), tone)
}
