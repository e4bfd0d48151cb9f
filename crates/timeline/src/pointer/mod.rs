//! Hit tests, tooltips, and the edits that a drag makes.

mod clock_readings;
mod fault_drag;
mod hit;
mod protocol;
mod skew_drag;
mod timing_drag;
mod tip;

pub use self::clock_readings::clock_readings;
pub use self::fault_drag::{Edit, FaultDrag, duration};
pub use self::hit::{BlockPart, Hit, tolerance};
pub use self::protocol::protocol_tip;
pub use self::skew_drag::SkewDrag;
pub use self::timing_drag::TimingDrag;
pub use self::tip::{bar_tip, record, tip};
