//! Layout and drawing of a run's timeline: lanes, bars, blocks, marks, labels and the time axis.
//!
//! The picture has three bands: what the lock service grants, what the workers believe, and what the stores
//! hold. A [`Frame`] selects its time range, its lanes and its level of detail.
//!
//! [`layout`] computes a [`Layout`] from a [`Scene`]: plain numbers in CSS pixels, with hit tests
//! for a pointer. [`paint`] draws the layout with a [`Pen`](paint::Pen), and [`svg`] writes it to a
//! file. [`layout_of_run`] adds the messages and the log entries of the run's trace. A [`Schedule`](schedule::Schedule) has the times of a playback.
//!
//! This crate neither runs simulations nor judges them: whether a write was stale is in the facts.
//!
//! The modules are layers, each of which uses only the earlier ones: `model`, `placement`, `lanes`, `build`, `pointer`,
//! `paint`, `schedule`, `now` and `svg`.

mod build;
#[cfg(test)]
mod fixture;
mod lanes;
mod model;
pub mod now;
pub mod paint;
mod placement;
mod pointer;
pub mod schedule;
pub mod svg;
#[cfg(test)]
mod tests;

pub use build::{layout, layout_in, layout_of_run, layout_of_run_in};
pub use document::text::count as with_commas;
pub use lanes::{Geometry, lanes_of_fault};
pub use model::{
    Arrow, BandLayout, BeliefPiece, BeliefState, Block, BlockPiece, CandidateBar, Captions, CausalCone, Chip,
    ClockLine, CommitMark, DataBar, Detail, EmptyReceipt, FailoverShade, FaultFamily, FenceLine, FencePart,
    Flight, FlightPath, Fold, Frame, Heading, HostBracket, Hue, Label, LabelStyle, Lane, Layout,
    LeaderTermBand, LeaseBar, LeaseTick, LeaseTickKind, LockLane, Mark, MarkKind, MarkSource, MarkTone,
    Marker, MessageArrow, Options, PieceShape, Point, Reading, Receipt, Rect, Role, RoleBar, Scale, Scene,
    ServerItems, SkewGap, StepBadge, Tick, Timing, TimingHandle, ToneStyle, View, WaitBar, WaitLine, caption,
    colour_style, cone, describe, describe_receipts, in_flight, lock_caption, messages, role_caption,
    round_step, text_width, tone_style,
};
pub use pointer::{
    BlockPart, Edit, FaultDrag, Hit, SkewDrag, TimingDrag, bar_tip, clock_readings, duration, protocol_tip,
    record, tip, tolerance,
};
