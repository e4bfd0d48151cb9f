//! The step `release`.

use actors::Op;
use format::base::hint;

use super::{Compiler, Effects, Entry, EntryValue, Listing, LockUse, Named, StepCheck, StepKind};

/// Releases a lock.
#[derive(Clone, Debug, PartialEq, format::Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Release {
    /// Name of the lock.
    pub release: String,
}

impl StepKind for Release {
    const KEY: &'static str = "release";
    const NAMES: Option<Named> = Some(Named::Lock);

    fn effects(&self) -> Effects<'_> {
        Effects {
            lock: Some(LockUse::Releases(&self.release)),
            reads: None,
            writes: None,
            waits: None,
            repeats: None,
        }
    }
    fn entries(&self) -> Vec<Entry<'_>> {
        vec![Entry { key: "release", label: "lock", value: EntryValue::Lock(&self.release) }]
    }
    fn check(&self, check: &mut StepCheck<'_>) {
        if !check.locks.contains(&self.release.as_str()) {
            let message = format!("the program does not acquire the lock `{}`", self.release);
            check.keys.report_with_hint(Self::KEY, message, hint(&self.release, check.locks.iter().copied()));
        }
    }
    fn text(&self, listing: &Listing<'_>) -> String {
        format!("{} {}", if listing.is_consumer { "acknowledge" } else { "release" }, self.release)
    }
    fn compile(&self, compiler: &mut Compiler<'_>) {
        compiler.push(Op::Release(compiler.client(&self.release)));
    }
}
