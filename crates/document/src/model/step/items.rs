//! The step `items`.

use actors::Op;
use format::base::limits::REPEAT_MAX;
use format::base::text::count;

use super::{Compiler, Effects, Entry, EntryValue, Listing, Named, Passes, Step, StepCheck, StepKind};
use crate::model::item_stores;

/// Runs steps until each store that they write to has a given number of items.
#[derive(Clone, Debug, PartialEq, format::Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Items {
    /// Number of items, 1 to 10,000. Items that were written earlier count as well, if the worker
    /// has claimed or read the store. A store that has this number gets no more.
    pub items: u32,
    /// Steps to run. At least one of them must be a `write`.
    pub steps: Vec<Step>,
}

impl StepKind for Items {
    const KEY: &'static str = "items";
    const NAMES: Option<Named> = None;

    fn effects(&self) -> Effects<'_> {
        Effects {
            lock: None,
            reads: None,
            writes: None,
            waits: None,
            repeats: Some((Passes::Items(self.items), &self.steps)),
        }
    }
    fn entries(&self) -> Vec<Entry<'_>> {
        vec![Entry { key: "items", label: "items", value: EntryValue::Count(self.items) }]
    }
    fn check(&self, check: &mut StepCheck<'_>) {
        check.keys.up_to(Self::KEY, self.items.into(), REPEAT_MAX.into());
        if item_stores(&self.steps).is_empty() {
            check.keys.report("steps", "none of these steps writes an item, so the loop would never end");
        }
    }
    fn text(&self, listing: &Listing<'_>) -> String {
        let stores = item_stores(&self.steps);
        let item_of = |name: &&str| listing.store(name)?.effect.as_ref()?.item.as_deref();
        let item = stores.iter().find_map(item_of).unwrap_or("item");
        let skips_done = stores.iter().all(|store| (listing.has_read)(store));
        let last = count(self.items.into());
        match (self.items, skips_done) {
            (1, true) => format!("unless the {item} is there:"),
            (1, false) => format!("for one {item}:"),
            (_, true) => format!("for each missing {item} of {last}:"),
            (_, false) => format!("for {item} 1 to {last}:"),
        }
    }
    fn compile(&self, compiler: &mut Compiler<'_>) {
        let (stores, begin) = (item_stores(&self.steps), compiler.ops.len());
        // The loop starts with two operations for each store: the first skips the second if the
        // store has all items, the second goes to the steps.
        let first_step = begin + 2 * stores.len() + 1;
        for store in stores {
            let exit = compiler.ops.len() + 2;
            compiler.push(Op::WhileItems { store: compiler.store(store), items: self.items, exit });
            compiler.push(Op::Jump(first_step));
        }
        let leave = compiler.ops.len();
        compiler.push(Op::Jump(leave));
        let outer = compiler.items.replace(self.items);
        compiler.steps(&self.steps);
        compiler.items = outer;
        compiler.push(Op::Jump(begin));
        compiler.ops[leave] = Op::Jump(compiler.ops.len());
    }
    fn nested_mut(&mut self) -> Option<&mut Vec<Step>> {
        Some(&mut self.steps)
    }
}
