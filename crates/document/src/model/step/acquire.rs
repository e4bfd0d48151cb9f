//! The step `acquire`.

use actors::Op;

use super::{Compiler, Effects, Entry, EntryValue, Listing, LockUse, Named, StepCheck, StepKind, StepWait};

/// Acquires a lock. Waits until the lock is granted.
#[derive(Clone, Debug, PartialEq, format::Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Acquire {
    /// Name of the lock.
    pub acquire: String,
}

impl StepKind for Acquire {
    const KEY: &'static str = "acquire";
    const NAMES: Option<Named> = Some(Named::Lock);

    fn effects(&self) -> Effects<'_> {
        Effects {
            lock: Some(LockUse::Acquires(&self.acquire)),
            reads: None,
            writes: None,
            waits: Some(StepWait::Grant),
            repeats: None,
        }
    }
    fn entries(&self) -> Vec<Entry<'_>> {
        vec![Entry { key: "acquire", label: "lock", value: EntryValue::Lock(&self.acquire) }]
    }
    fn check(&self, _check: &mut StepCheck<'_>) {}
    fn text(&self, listing: &Listing<'_>) -> String {
        format!("{} {}", if listing.is_consumer { "receive" } else { "acquire" }, self.acquire)
    }
    fn compile(&self, compiler: &mut Compiler<'_>) {
        compiler.push(Op::Acquire(compiler.client(&self.acquire)));
    }
}
