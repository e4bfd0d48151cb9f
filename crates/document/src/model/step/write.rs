//! The step `write`.

use actors::Op;
use format::base::limits::EFFECTS_MAX;
use format::base::text::{count, quantity};

use super::{Compiler, Effects, Entry, EntryValue, Listing, Named, RowChange, StepCheck, StepKind};

/// Writes the next item to a store.
#[derive(Clone, Debug, PartialEq, format::Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Write {
    /// Name of the store.
    pub write: String,
    /// Number of effects of this write, for example charged invoices. Default: 1. At most
    /// 1,000,000,000.
    #[serde(default = "one_effect")]
    pub effects: u32,
}

impl StepKind for Write {
    const KEY: &'static str = "write";
    const NAMES: Option<Named> = Some(Named::Store);

    fn effects(&self) -> Effects<'_> {
        Effects {
            lock: None,
            reads: None,
            writes: Some((&self.write, RowChange::Item { effects: self.effects })),
            waits: None,
            repeats: None,
        }
    }
    fn entries(&self) -> Vec<Entry<'_>> {
        vec![
            Entry { key: "write", label: "store", value: EntryValue::Store(&self.write) },
            Entry {
                key: "effects",
                label: "how many",
                value: EntryValue::Effects(&self.write, self.effects),
            },
        ]
    }
    fn check(&self, check: &mut StepCheck<'_>) {
        if self.effects > EFFECTS_MAX {
            let message = format!("{} effects are too many: the maximum is {EFFECTS_MAX}", self.effects);
            check.keys.report("effects", message);
        }
    }
    fn text(&self, listing: &Listing<'_>) -> String {
        let name = &self.write;
        let words = listing.store(name).and_then(|store| store.effect.as_ref());
        let effect = match (u64::from(self.effects), words) {
            (0, _) | (1, None) => String::new(),
            (effects, None) => format!(": {} effects", count(effects)),
            (effects, Some(words)) => format!(": {} {}", quantity(effects, &words.noun), words.verb),
        };
        // The work for one message or one period has a fixed number of items.
        let is_bounded = listing.is_consumer || listing.worker.every.is_some();
        let condition = if is_bounded && !listing.is_in_items && (listing.has_read)(name) {
            ", unless read as done"
        } else {
            ""
        };
        format!("write to {name}{effect}{condition}")
    }
    fn compile(&self, compiler: &mut Compiler<'_>) {
        let store = compiler.store(&self.write);
        if let Some(items) = compiler.items_of(&self.write) {
            compiler.push(Op::WhileItems { store, items, exit: compiler.ops.len() + 2 });
        }
        compiler.push(Op::Write(store, self.effects));
    }
}

const fn one_effect() -> u32 {
    1
}
