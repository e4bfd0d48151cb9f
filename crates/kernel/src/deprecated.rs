//! Deprecated names of release b2d82aa.

/// Deprecated name of [`MachineTypes`](crate::MachineTypes).
pub use crate::MachineTypes as Dialect;
use crate::{RecordKind, StartReason};

/// Old name of [`StartReason`].
#[deprecated(note = "use `StartReason`")]
pub type Start = StartReason;

/// Old name of [`RecordKind`].
#[deprecated(note = "use `RecordKind`")]
pub type What<D> = RecordKind<D>;

impl StartReason {
    /// Old name of [`StartReason::Restart`].
    #[deprecated(note = "use `StartReason::Restart`")]
    #[allow(non_upper_case_globals, reason = "it stands for a variant")]
    pub const Again: Self = Self::Restart;
}
