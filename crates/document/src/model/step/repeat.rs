//! The step `repeat`.

use actors::Op;
use format::base::limits::REPEAT_MAX;
use format::base::text::quantity;

use super::{Compiler, Effects, Entry, EntryValue, Listing, Named, Passes, Step, StepCheck, StepKind};

/// Runs steps a fixed number of times.
#[derive(Clone, Debug, PartialEq, format::Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Repeat {
    /// Number of times, 1 to 10,000.
    pub repeat: u32,
    /// Steps to run.
    pub steps: Vec<Step>,
}

impl StepKind for Repeat {
    const KEY: &'static str = "repeat";
    const NAMES: Option<Named> = None;

    fn effects(&self) -> Effects<'_> {
        Effects {
            lock: None,
            reads: None,
            writes: None,
            waits: None,
            repeats: Some((Passes::Times(self.repeat), &self.steps)),
        }
    }
    fn entries(&self) -> Vec<Entry<'_>> {
        vec![Entry { key: "repeat", label: "times", value: EntryValue::Count(self.repeat) }]
    }
    fn check(&self, check: &mut StepCheck<'_>) {
        check.keys.up_to(Self::KEY, self.repeat.into(), REPEAT_MAX.into());
    }
    fn text(&self, _listing: &Listing<'_>) -> String {
        format!("repeat {}:", quantity(self.repeat.into(), "times"))
    }
    fn compile(&self, compiler: &mut Compiler<'_>) {
        if self.repeat == 0 {
            return;
        }
        let counter = compiler.counters;
        compiler.counters += 1;
        compiler.push(Op::BeginLoop { counter });
        let to = compiler.ops.len();
        compiler.steps(&self.steps);
        compiler.push(Op::EndLoop { counter, times: self.repeat, to });
    }
    fn nested_mut(&mut self) -> Option<&mut Vec<Step>> {
        Some(&mut self.steps)
    }
}
