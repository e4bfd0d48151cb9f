//! The step `take`.

use actors::Op;
use format::Dur;
use format::base::text::stated_length;

use super::{Compiler, Effects, Entry, EntryValue, Listing, Named, StepCheck, StepKind, StepWait};

/// Polls a store's row until no worker owns it.
#[derive(Clone, Debug, PartialEq, format::Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Take {
    /// Name of the store.
    pub take: String,
    /// Interval between two reads of the row. At least "1ms".
    pub every: Dur,
}

impl StepKind for Take {
    const KEY: &'static str = "take";
    const NAMES: Option<Named> = Some(Named::Store);

    fn effects(&self) -> Effects<'_> {
        Effects {
            lock: None,
            reads: Some(&self.take),
            writes: None,
            waits: Some(StepWait::FreeRow(&self.take)),
            repeats: None,
        }
    }
    fn entries(&self) -> Vec<Entry<'_>> {
        vec![
            Entry { key: "take", label: "store", value: EntryValue::Store(&self.take) },
            Entry { key: "every", label: "every", value: EntryValue::Duration(self.every) },
        ]
    }
    fn check(&self, check: &mut StepCheck<'_>) {
        check.keys.interval("every", self.every);
    }
    fn text(&self, _listing: &Listing<'_>) -> String {
        format!("read {} every {}, until it is free", self.take, stated_length(self.every.0))
    }
    fn compile(&self, compiler: &mut Compiler<'_>) {
        compiler.push(Op::Take(compiler.store(&self.take), self.every.0));
    }
}
