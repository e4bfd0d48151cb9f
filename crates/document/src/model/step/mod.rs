//! The steps of programs. Each is one module, and the list below adds it. Other code asks for its [`Effects`].

mod acquire;
mod check;
mod claim;
mod compiler;
mod effects;
mod finish;
mod items;
mod kind;
mod put;
mod read;
mod release;
mod repeat;
mod take;
mod until;
mod work;
mod write;

pub use self::check::CheckTarget;
pub use self::compiler::Compiler;
pub use self::effects::{Effects, LockUse, Passes, RowChange, StepWait};
use self::kind::StepKind;
pub use self::kind::{Entry, EntryValue, Listing};
pub(crate) use self::kind::{Named, StepCheck};

/// Defines the enum. Each module has a struct with the name of its step, which implements [`StepKind`].
macro_rules! steps {
    ($($(#[$doc:meta])* $Step:ident = $module:ident,)*) => {
        $(pub use self::$module::$Step;)*

        /// A step of a program: a table with one of these keys.
        #[derive(Clone, Debug, PartialEq, format::Read)]
        #[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(untagged))]
        #[serde(rename_all = "kebab-case")]
        #[read(action)]
        pub enum Step {
            $($(#[$doc])* $Step($Step),)*
        }

        impl Step {
            /// Returns what the value of a key names, if the key is the action of a step.
            pub(crate) fn named_by(key: &str) -> Option<Named> {
                [$(($Step::KEY, $Step::NAMES)),*].into_iter().find(|(own, _)| *own == key)?.1
            }

            /// Returns true if some step has this key beside its action.
            pub(crate) fn is_option(key: &str) -> bool {
                let all = [$(($Step::KEY, <$Step as format::read::Keys>::NAMES)),*];
                all.iter().any(|(action, keys)| *action != key && keys.contains(&key))
            }

            /// Returns the key that names the action.
            pub const fn key(&self) -> &'static str {
                match self { $(Self::$Step(_) => $Step::KEY,)* }
            }

            pub fn effects(&self) -> Effects<'_> {
                match self { $(Self::$Step(step) => step.effects(),)* }
            }

            /// Returns the keys with their values, except for nested steps.
            pub fn entries(&self) -> Vec<Entry<'_>> {
                match self { $(Self::$Step(step) => step.entries(),)* }
            }

            /// Returns the line of pseudocode.
            pub fn text(&self, listing: &Listing<'_>) -> String {
                match self { $(Self::$Step(step) => step.text(listing),)* }
            }

            /// Returns the steps of a loop, to change them.
            pub fn nested_mut(&mut self) -> Option<&mut Vec<Self>> {
                match self { $(Self::$Step(step) => step.nested_mut(),)* }
            }

            pub(crate) fn check(&self, check: &mut StepCheck<'_>) {
                match self { $(Self::$Step(step) => step.check(check),)* }
            }

            fn compile(&self, compiler: &mut Compiler<'_>) {
                match self { $(Self::$Step(step) => step.compile(compiler),)* }
            }
        }
    };
}

steps! {
    /// Acquires the lock of this name. Waits until the lock is granted.
    Acquire = acquire,
    /// Releases the lock of this name.
    Release = release,
    /// Claims the store's row and raises the store's fence to the worker's token, in one
    /// conditional write. The answer tells how many items are done.
    Claim = claim,
    /// Reads the store's row, which tells how many items are done.
    Read = read,
    /// Polls the store's row until no worker owns it.
    Take = take,
    /// Works for this duration.
    Work = work,
    /// Waits until the host's monotonic clock has advanced by this duration since the start of the
    /// simulation.
    Until = until,
    /// Checks the stop time. If it has passed, the worker gives up the lock and stops.
    Check = check,
    /// Writes the next item.
    Write = write,
    /// Marks the work as done.
    Finish = finish,
    /// Writes a plain key to the lock service. Only with `lock.kind = "etcd"`.
    Put = put,
    /// Runs steps a fixed number of times.
    Repeat = repeat,
    /// Runs steps until the store has this many items, including those that were written earlier.
    Items = items,
}
