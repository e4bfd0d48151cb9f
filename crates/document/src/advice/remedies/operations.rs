//! Edits of the remedies that an operator carries out.

use kernel::Span;

use super::RemedyKind as Kind;
use super::edits::{Edits, text};
use crate::model::{At, Crash, Fault, FaultKind, PowerOff, Terminate};
use format::base::{FaultKey, Owner, Path};
use format::syntax::value::Value;
use format::values::duration::Dur;

/// Time that the operator is taken to need, unless the takeover goal is shorter.
const REACTION: Span = Span::from_secs(600);

/// Deletes the lock without expiry of a worker that has crashed, or that SIGTERM has killed.
pub(super) fn force_unlock(_: Kind, edits: &mut Edits<'_>) -> Option<()> {
    let scenario = edits.scenario;
    let faults = || scenario.fault.iter().filter(|fault| fault.enabled());
    if !scenario.lock.never_expires() || faults().any(|fault| fault.kind() == FaultKind::ForceUnlock) {
        return None;
    }
    let (worker, Dur(crash)) = faults().find_map(|fault| match fault {
        Fault::Crash(Crash { on, at: At::Instant(at), .. })
        | Fault::PowerOff(PowerOff { on, at: At::Instant(at), .. }) => {
            scenario.worker.iter().any(|worker| worker.name == *on).then_some((on, *at))
        }
        Fault::Terminate(Terminate { on, at: At::Instant(at), .. }) => {
            let worker = scenario.worker.iter().find(|worker| worker.name == *on)?;
            let dies_at_once = worker.release_on_terminate == Some(false) && worker.shutdown.is_none();
            dies_at_once.then_some((on, *at))
        }
        _ => None,
    })?;
    let at = (crash + REACTION.min(scenario.takeover_goal().scaled(1, 2))).min(scenario.duration.0);
    let (id, at) = (edits.document.unused_fault_id("unlock"), text(at));
    let keys = [("id", id.as_str()), ("kind", FaultKind::ForceUnlock.name()), ("on", worker), ("at", &at)];
    let unlock = keys.map(|(key, value)| (key.to_owned(), Value::String(value.to_owned())));
    let mut all = edits.document.at("fault")?.as_array()?.to_vec();
    all.push(Value::Table(unlock.into_iter().collect()));
    edits.set(&Path::table(Owner::Fault, ""), &Value::Array(all).to_string());
    Some(())
}

/// Turns off the forced unlocks in a scenario in which no worker crashes.
pub(super) fn wait_for_holder(_: Kind, edits: &mut Edits<'_>) -> Option<()> {
    let scenario = edits.scenario;
    let faults = || scenario.fault.iter().filter(|fault| fault.enabled());
    if faults().any(|fault| fault.kind().is_crash()) {
        return None;
    }
    for unlock in faults().filter(|fault| fault.kind() == FaultKind::ForceUnlock) {
        edits.set(&Path::fault(unlock.id(), FaultKey::ENABLED), "false");
    }
    Some(())
}
