//! State of a process in a few words, for the caption of its lane.

use document::text::token;
use kernel::{ProcessId, SimTime};
use scenario::facts::{RowState, RowStep, ServerRole};
use scenario::{Group, Member};

use crate::model::fault_sides::hits_directly;
use crate::model::{Detail, LockLane, Scene};
use document::model::Shape;

/// Returns the state of a process at an instant, such as "holds · token 7"; empty if there is
/// nothing to report.
pub fn caption(scene: &Scene<'_>, process: ProcessId, at: SimTime) -> String {
    let Some(member) = scene.topology.members.iter().find(|member| member.process == process) else {
        return String::new();
    };
    if let Some(label) = fault_label(scene, member, at) {
        return label.to_string();
    }
    match member.group {
        // The bars show the state.
        Group::Stores | Group::Workers if scene.detail != Detail::All => role_caption(scene, process),
        Group::LockService => server(scene, process, at),
        Group::Workers => worker(scene, process, at),
        Group::Stores => store(scene, process, at),
        Group::Sweepers | Group::Others => role_caption(scene, process),
    }
}

/// Returns the name of a lock's lane: that of the service, or of the lock if there are several. It also says if
/// the service gives no tokens to a store that could use them.
pub fn lock_caption(scene: &Scene<'_>, lane: &LockLane) -> (String, &'static str) {
    let terms = scene.terms;
    let name = if terms.locks.len() > 1 { &terms.locks[lane.lock].0 } else { terms.service };
    let note = if scene.facts.lacks_tokens() && terms.tokens_matter && lane.lock == 0 {
        "no token"
    } else if !terms.confirmation.is_empty() {
        terms.confirmation
    } else if scene.detail == Detail::Steps {
        "grants"
    } else {
        ""
    };
    (name.to_owned(), note)
}

/// Returns what a store checks, such as "no fence", whose sidecar a process is, or that a worker's lane shows its
/// belief; empty for any other process.
pub fn role_caption(scene: &Scene<'_>, process: ProcessId) -> String {
    let owner = scene.topology.lock_owner(process);
    let is_worker = scene.topology.group(Group::Workers).any(|worker| worker.process == process);
    if let Some(store) = scene.terms.store(process) {
        store.words.caption.to_owned()
    } else if owner != process {
        format!("renews for {}", scene.topology.name(owner))
    } else if is_worker && scene.detail == Detail::Steps {
        let host = scene.topology.host_of(process);
        match scene.topology.group(Group::LockService).find(|server| server.host == host) {
            Some(server) => format!("on {}, believes", server.name),
            None => "believes".to_owned(),
        }
    } else {
        String::new()
    }
}

/// Returns the label of the fault that affects a process at an instant.
fn fault_label<'a>(scene: &Scene<'a>, member: &Member, at: SimTime) -> Option<&'a str> {
    let active_blocks = scene.facts.blocks.iter().filter(|block| {
        hits_directly(block, member) && block.from <= at && block.until.is_none_or(|until| at < until)
    });
    let planned_faults = active_blocks.map(|block| scene.topology.fault(block.fault));
    // A crash ends a pause, and a stopped process has no other state.
    let kinds = planned_faults.map(|planned| planned.kind).filter(|kind| kind.text().state.is_some());
    kinds.min_by_key(|kind| (!kind.is_crash(), !kind.stops_processes()))?.text().state
}

fn server(scene: &Scene<'_>, process: ProcessId, at: SimTime) -> String {
    match scene.facts.role_at(scene.topology, process, at) {
        Some(role @ ServerRole::Leader { term }) => format!("{} · term {term}", role.word()),
        Some(role) => role.word().to_string(),
        None => String::new(),
    }
}

fn worker(scene: &Scene<'_>, process: ProcessId, at: SimTime) -> String {
    let facts = scene.facts;
    let held = facts.beliefs.iter().rfind(|belief| {
        belief.worker == process && belief.from <= at && belief.ended.is_none_or(|(until, _)| at < until)
    });
    if let Some(belief) = held {
        return match belief.token {
            _ if scene.topology.shape == Shape::NoService => "works".to_owned(),
            // The bar has room for a long token.
            None | Some(1_000_000..) => "holds".to_owned(),
            _ => format!("holds · {}", token(belief.token)),
        };
    }
    let waits = facts.lock_waits.iter().any(|lock_wait| {
        lock_wait.worker == process && lock_wait.from <= at && lock_wait.until.is_none_or(|until| at < until)
    });
    if waits { "waiting".to_string() } else { String::new() }
}

fn store(scene: &Scene<'_>, process: ProcessId, at: SimTime) -> String {
    let rows = &scene.facts.rows;
    let row = row_at(rows, process, at);
    let has_job = rows.iter().any(|row| row.store == process && row.state != RowState::Queued);
    let state = has_job.then(|| match row.map_or(RowState::Queued, |row| row.state) {
        RowState::Queued => "queued",
        RowState::Running => "running",
        RowState::Done => "done",
    });
    match (row.and_then(|row| row.fence), state) {
        (Some(fence), Some(state)) => format!("fence {} · {state}", scene.terms.token(fence)),
        (Some(fence), None) => format!("fence {}", scene.terms.token(fence)),
        (None, Some(state)) => state.to_string(),
        (None, None) if scene.topology.checks_nothing(process) => "no fence".to_string(),
        (None, None) => String::new(),
    }
}

/// Returns the state of a store's row at an instant.
fn row_at(rows: &[RowStep], store: ProcessId, at: SimTime) -> Option<&RowStep> {
    rows.iter().rfind(|row| row.store == store && row.at <= at)
}
