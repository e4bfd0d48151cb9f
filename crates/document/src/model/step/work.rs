//! The step `work`.

use actors::Op;
use format::Dur;
use format::base::text::stated_length;

use super::{Compiler, Effects, Entry, EntryValue, Listing, Named, StepCheck, StepKind, StepWait};

/// Works for some time without a request.
#[derive(Clone, Debug, PartialEq, format::Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Work {
    /// Duration of the work.
    pub work: Dur,
}

impl StepKind for Work {
    const KEY: &'static str = "work";
    const NAMES: Option<Named> = None;

    fn effects(&self) -> Effects<'_> {
        Effects {
            lock: None,
            reads: None,
            writes: None,
            waits: Some(StepWait::Work(self.work.0)),
            repeats: None,
        }
    }
    fn entries(&self) -> Vec<Entry<'_>> {
        vec![Entry { key: "work", label: "for", value: EntryValue::Duration(self.work) }]
    }
    fn check(&self, _check: &mut StepCheck<'_>) {}
    fn text(&self, _listing: &Listing<'_>) -> String {
        format!("work {}", stated_length(self.work.0))
    }
    fn compile(&self, compiler: &mut Compiler<'_>) {
        compiler.push(Op::Prepare(self.work.0));
    }
}
