//! The step `read`.

use actors::Op;

use super::{Compiler, Effects, Entry, EntryValue, Listing, Named, StepCheck, StepKind};

/// Reads a store's row.
#[derive(Clone, Debug, PartialEq, format::Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Read {
    /// Name of the store.
    pub read: String,
}

impl StepKind for Read {
    const KEY: &'static str = "read";
    const NAMES: Option<Named> = Some(Named::Store);

    fn effects(&self) -> Effects<'_> {
        Effects { lock: None, reads: Some(&self.read), writes: None, waits: None, repeats: None }
    }
    fn entries(&self) -> Vec<Entry<'_>> {
        vec![Entry { key: "read", label: "store", value: EntryValue::Store(&self.read) }]
    }
    fn check(&self, _check: &mut StepCheck<'_>) {}
    fn text(&self, _listing: &Listing<'_>) -> String {
        format!("read {}", self.read)
    }
    fn compile(&self, compiler: &mut Compiler<'_>) {
        compiler.push(Op::Read(compiler.store(&self.read)));
    }
}
