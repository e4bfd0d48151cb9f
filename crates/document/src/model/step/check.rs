//! The step `check`.

use actors::Op;
use kernel::Span;

use super::{Compiler, Effects, Entry, EntryValue, Listing, LockUse, Named, StepCheck, StepKind};
use crate::model::FailureAction;

/// Checks the stop time. If it has passed, the worker gives up the lock and stops.
#[derive(Clone, Debug, PartialEq, format::Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Check {
    /// Instant to check. Always "stop-time".
    pub check: CheckTarget,
}

impl StepKind for Check {
    const KEY: &'static str = "check";
    const NAMES: Option<Named> = None;

    fn effects(&self) -> Effects<'_> {
        Effects { lock: Some(LockUse::ChecksLease), reads: None, writes: None, waits: None, repeats: None }
    }
    fn entries(&self) -> Vec<Entry<'_>> {
        vec![Entry { key: "check", label: "", value: EntryValue::Word(self.check.name()) }]
    }
    fn check(&self, check: &mut StepCheck<'_>) {
        check.needs_lock(Self::KEY, "checks the stop time of");
    }
    fn text(&self, listing: &Listing<'_>) -> String {
        let is_hidden =
            listing.worker.renew.as_ref().is_some_and(|renew| renew.exposes_stop_time == Some(false));
        let has_lease = listing.scenario.lock.ttl().0 > Span::ZERO;
        let subject = if has_lease && !is_hidden { "the lease" } else { "that no loss was reported" };
        let otherwise = match listing.worker.on_lock_loss {
            None | Some(FailureAction::Stop) => "or stop",
            Some(FailureAction::Restart) => "or start again",
            Some(FailureAction::ShutDown) => "or shut down",
            Some(FailureAction::Ignore) => "and go on anyway",
        };
        format!("check {subject}, {otherwise}")
    }
    fn compile(&self, compiler: &mut Compiler<'_>) {
        compiler.push(Op::Check);
    }
}

/// Instant that a `check` step checks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, format::Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum CheckTarget {
    /// The worker's own stop time.
    StopTime,
}
