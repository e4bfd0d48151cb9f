//! The step `put`.

use actors::Op;
use format::base::limits::NAME_CHARS_MAX;
use locks::Feature;

use super::{Compiler, Effects, Entry, EntryValue, Listing, LockUse, Named, StepCheck, StepKind};

/// Writes a plain key to the lock service. Only with `lock.kind = "etcd"`.
#[derive(Clone, Debug, PartialEq, format::Read)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Put {
    /// The key, 1 to 63 characters.
    pub put: String,
}

impl StepKind for Put {
    const KEY: &'static str = "put";
    const NAMES: Option<Named> = None;

    fn effects(&self) -> Effects<'_> {
        Effects {
            lock: Some(LockUse::PutsKey(&self.put)),
            reads: None,
            writes: None,
            waits: None,
            repeats: None,
        }
    }
    fn entries(&self) -> Vec<Entry<'_>> {
        vec![Entry { key: "put", label: "key", value: EntryValue::Text(&self.put) }]
    }
    fn check(&self, check: &mut StepCheck<'_>) {
        let length = self.put.chars().count();
        if length == 0 || length > NAME_CHARS_MAX {
            check.keys.report(Self::KEY, format!("the key must have 1 to {NAME_CHARS_MAX} characters"));
        }
        if !check.scenario.lock.has(Feature::PlainKeys) {
            let kind = check.scenario.lock.kind().name;
            let hint = "remove this step, or set `lock.kind = \"etcd\"`".to_owned();
            let message = format!("plain keys are supported for etcd only, not for {kind}");
            check.keys.report_with_hint(Self::KEY, message, Some(hint));
        }
    }
    fn text(&self, _listing: &Listing<'_>) -> String {
        format!("put the key {}", self.put)
    }
    fn compile(&self, compiler: &mut Compiler<'_>) {
        let client = compiler.any_client();
        compiler.push(Op::Put(client, self.put.as_str().into()));
    }
}
