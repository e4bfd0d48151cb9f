//! The lowest layer: paths, problems, limits, and the words and numbers of messages.

pub mod limits;
mod location;
pub(crate) mod nearest;
pub(crate) mod path;
pub(crate) mod problem;
pub(crate) mod text;

pub(crate) use self::location::{Defect, Finding, Location, Segment};
pub(crate) use self::nearest::{choice_hint, hint, key_hint, list, nearest, plain};
pub(crate) use self::path::*;
pub(crate) use self::problem::{Problem, Problems};
