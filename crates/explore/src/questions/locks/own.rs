//! The row with the lock and the client of the user's document.

use document::limits::HORIZON_MAX;
use document::model::{Client, FailureAction, Scenario, Worker};
use document::{Document, Problem, Problems, Value};
use kernel::Span;

use super::setup::{JOB_UNCUT, holder};
use super::{LockRow, LockSetup, LockTable, row};
use crate::kit::new_fault::text;

/// Longest lease. With a longer one, a run has too many heartbeats or polls.
const LEASE_MAX: Span = Span::from_secs(600);
/// Length up to which a job is not shortened if the servers of the lock exchange no heartbeats.
const QUIET_JOB_UNCUT: Span = Span::from_secs(3_600);
/// Keys of a worker that are not settings of its lock.
const OTHER_KEYS: [&str; 9] =
    ["name", "extends", "start", "every", "host", "address", "identity", "sidecar", "program"];
/// Keys that only suit the lease for which they were chosen.
const LEASE_KEYS: [&str; 4] = ["ttl", "margin", "renew.every", "hold_at_least"];

/// Returns the row, and its setup: the `wanted` one, with the times that this lock needs.
pub(super) fn row(document: &Document, wanted: LockSetup) -> Result<(LockRow, LockSetup), Problems> {
    let mut stated = document.scenario()?;
    let holder = holder(document, &stated)?.clone();
    let mut own = with_own_lock(document, &stated, &holder)?;
    stated.worker = vec![holder.clone()];
    row::wait_for_lock(&mut own, &stated)?;

    let mut setup = wanted;
    let client = Client::of(&stated, &holder);
    let mut takeover = if client.ttl < HORIZON_MAX { row::longest_takeover(&client) } else { Span::ZERO };
    if setup.lease > LEASE_MAX {
        takeover = takeover.scaled(LEASE_MAX.as_micros(), setup.lease.as_micros()) + stated.lock.delay().0;
        setup.fit_lease((Span::ZERO, LEASE_MAX));
        row::set_lease(&mut own, &stated, LEASE_MAX)?;
        for path in LEASE_KEYS.map(|key| format!("worker.A.{key}")) {
            if own.at(&path).is_some() {
                own.remove(&path)?;
            }
        }
    }
    let renewals = client.renew.max_duration.unwrap_or_default().0;
    let uncut = if stated.lock.kind().shape.has_leader() { JOB_UNCUT } else { QUIET_JOB_UNCUT };
    setup.fit_times(takeover.max(setup.lease), renewals, uncut);

    let mut row = LockRow::new(LockTable::OWN, &stated, own, &setup)?;
    if holder.on_lock_loss == Some(FailureAction::ShutDown) {
        row.document.set("worker.A.on_lock_loss", "shut-down")?;
    }
    Ok((row, setup))
}

/// Returns the document of a preset, with the user's lock and the settings of the holder.
fn with_own_lock(document: &Document, stated: &Scenario, holder: &Worker) -> Result<Document, Problems> {
    let mut own = crate::preset(stated.lock.kind().name)?;
    if let Some(lock) = document.at("lock") {
        own.set_value("lock", lock.clone())?;
    }
    copy_settings(&mut own, document, stated, holder)?;
    let sharers = stated.worker.iter().filter(|other| other.identity == holder.identity).count();
    for name in ["A", "B"] {
        if holder.sidecar.is_some() {
            own.set_value(&format!("worker.{name}.sidecar"), text(format!("{name}-sidecar")))?;
        }
        if let Some(identity) = &holder.identity {
            let identity = if sharers > 1 { identity } else { name };
            own.set_value(&format!("worker.{name}.identity"), text(identity))?;
        }
    }
    Ok(own)
}

/// Gives A the keys that a worker inherits, and then those that it states.
fn copy_settings(
    own: &mut Document,
    document: &Document,
    stated: &Scenario,
    worker: &Worker,
) -> Result<(), Problem> {
    if let Some(parent) = stated.worker.iter().find(|other| worker.extends.as_ref() == Some(&other.name)) {
        copy_settings(own, document, stated, parent)?;
    }
    let keys = document.at(&format!("worker.{}", worker.name)).and_then(Value::as_table);
    for (key, value) in keys.into_iter().flat_map(|keys| keys.iter()) {
        if !OTHER_KEYS.contains(&key) {
            own.set_value(&format!("worker.A.{key}"), value.clone())?;
        }
    }
    Ok(())
}
