//! The step `until`.

use actors::Op;
use format::Dur;
use format::base::text::stated_length;

use super::{Compiler, Effects, Entry, EntryValue, Listing, Named, StepCheck, StepKind, StepWait};

/// Waits for an instant.
#[derive(Clone, Debug, PartialEq, format::Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Until {
    /// Instant, on the monotonic clock of the worker's host, counted from the start of the
    /// simulation.
    pub until: Dur,
}

impl StepKind for Until {
    const KEY: &'static str = "until";
    const NAMES: Option<Named> = None;

    fn effects(&self) -> Effects<'_> {
        Effects {
            lock: None,
            reads: None,
            writes: None,
            waits: Some(StepWait::Until(self.until.0)),
            repeats: None,
        }
    }
    fn entries(&self) -> Vec<Entry<'_>> {
        vec![Entry { key: "until", label: "until", value: EntryValue::Duration(self.until) }]
    }
    fn check(&self, _check: &mut StepCheck<'_>) {}
    fn text(&self, _listing: &Listing<'_>) -> String {
        format!("wait until {}", stated_length(self.until.0))
    }
    fn compile(&self, compiler: &mut Compiler<'_>) {
        compiler.push(Op::Until(self.until.0));
    }
}
