//! The step `claim`.

use actors::Op;

use super::{Compiler, Effects, Entry, EntryValue, Listing, Named, RowChange, StepCheck, StepKind};
use crate::model::requires_tokens;

/// Claims a store's row and raises the store's fence to the worker's token.
#[derive(Clone, Debug, PartialEq, format::Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Claim {
    /// Name of the store.
    pub claim: String,
}

impl StepKind for Claim {
    const KEY: &'static str = "claim";
    const NAMES: Option<Named> = Some(Named::Store);

    fn effects(&self) -> Effects<'_> {
        Effects {
            lock: None,
            reads: Some(&self.claim),
            writes: Some((&self.claim, RowChange::Claim)),
            waits: None,
            repeats: None,
        }
    }
    fn entries(&self) -> Vec<Entry<'_>> {
        vec![Entry { key: "claim", label: "store", value: EntryValue::Store(&self.claim) }]
    }
    fn check(&self, check: &mut StepCheck<'_>) {
        let mut stores = check.scenario.store.iter();
        if !stores.any(|store| store.name == self.claim && store.is_claimed_without_token()) {
            check.needs_lock(Self::KEY, "raises the fence to the token of");
        }
    }
    fn text(&self, listing: &Listing<'_>) -> String {
        let name = &self.claim;
        if listing.store(name).is_some_and(requires_tokens) {
            format!("raise the fence of {name}, and read it")
        } else {
            format!("claim {name}, and read it")
        }
    }
    fn compile(&self, compiler: &mut Compiler<'_>) {
        compiler.push(Op::Raise(compiler.store(&self.claim)));
    }
}
