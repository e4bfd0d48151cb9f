//! The lowest layer: paths, problems, limits, and the words and numbers of messages.

pub mod limits;
mod location;
pub mod nearest;
pub mod path;
pub mod problem;
pub mod text;

pub use self::location::{Defect, Finding, Location, Segment};
pub(crate) use self::nearest::choice_hint;
pub use self::nearest::{hint, key_hint, list, nearest, plain};
pub use self::path::*;
pub use self::problem::{Problem, Problems};
