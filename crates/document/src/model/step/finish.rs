//! The step `finish`.

use actors::Op;

use super::{Compiler, Effects, Entry, EntryValue, Listing, Named, RowChange, StepCheck, StepKind};

/// Marks the work as done.
#[derive(Clone, Debug, PartialEq, format::Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Finish {
    /// Name of the store.
    pub finish: String,
}

impl StepKind for Finish {
    const KEY: &'static str = "finish";
    const NAMES: Option<Named> = Some(Named::Store);

    fn effects(&self) -> Effects<'_> {
        Effects {
            lock: None,
            reads: None,
            writes: Some((&self.finish, RowChange::Finish)),
            waits: None,
            repeats: None,
        }
    }
    fn entries(&self) -> Vec<Entry<'_>> {
        vec![Entry { key: "finish", label: "store", value: EntryValue::Store(&self.finish) }]
    }
    fn check(&self, _check: &mut StepCheck<'_>) {}
    fn text(&self, _listing: &Listing<'_>) -> String {
        format!("mark {} as done", self.finish)
    }
    fn compile(&self, compiler: &mut Compiler<'_>) {
        compiler.push(Op::Finish(compiler.store(&self.finish)));
    }
}
