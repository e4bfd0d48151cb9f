//! What the module of each step must provide.

use format::Dur;
use format::check::Check;

use super::{Compiler, Effects, Step};
use crate::model::{Scenario, Store, Worker};

/// The keys of one kind of step. The comments of the type describe them in the JSON Schema.
pub(super) trait StepKind {
    /// The key that names the action: the name of the type, in kebab case.
    const KEY: &'static str;
    /// What the value of that key names. It changes when that is renamed.
    const NAMES: Option<Named>;

    fn effects(&self) -> Effects<'_>;

    /// Returns the keys with their values, except for nested steps.
    fn entries(&self) -> Vec<Entry<'_>>;

    /// Reports invalid values. The names of stores and of acquired locks are checked for all steps.
    fn check(&self, check: &mut StepCheck<'_>);

    /// Returns the line of pseudocode.
    fn text(&self, listing: &Listing<'_>) -> String;

    /// Adds the operations. A step that is no loop has exactly one that is not a jump, because positions in a program
    /// are counted in steps.
    fn compile(&self, compiler: &mut Compiler<'_>);

    /// Returns the steps of a loop, to change them.
    fn nested_mut(&mut self) -> Option<&mut Vec<Step>> {
        None
    }
}

/// What a name in a step refers to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Named {
    Store,
    Lock,
}

/// A key of a step, with its value.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Entry<'a> {
    pub key: &'static str,
    /// Label in a form.
    pub label: &'static str,
    pub value: EntryValue<'a>,
}

/// Value of a key of a step.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum EntryValue<'a> {
    Store(&'a str),
    Lock(&'a str),
    Duration(Dur),
    Count(u32),
    /// Number of effects at this store. Documents leave out a 1.
    Effects(&'a str, u32),
    Text(&'a str),
    /// The only valid word.
    Word(&'static str),
}

/// Checks the keys of one step.
pub(crate) struct StepCheck<'a> {
    pub(crate) keys: Check<'a>,
    /// The scenario as written.
    pub(crate) scenario: &'a Scenario,
    /// The locks that the program acquires.
    pub(crate) locks: &'a [&'a str],
}

impl StepCheck<'_> {
    pub(super) fn needs_lock(&mut self, key: &str, what: &str) {
        if self.locks.is_empty() {
            self.keys.report(key, format!("this step {what} a lock, but the program acquires none"));
        }
    }
}

/// The place of a step in the pseudocode of a worker.
pub struct Listing<'a> {
    pub scenario: &'a Scenario,
    pub worker: &'a Worker,
    /// True if the lock is a message of a queue.
    pub is_consumer: bool,
    /// True inside a loop over items.
    pub is_in_items: bool,
    /// Returns true if an earlier line reads a store.
    pub has_read: &'a dyn Fn(&str) -> bool,
}

impl Listing<'_> {
    pub(super) fn store(&self, name: &str) -> Option<&Store> {
        self.scenario.store.iter().find(|store| store.name == name)
    }
}
