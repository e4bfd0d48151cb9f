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
pub use model::BeliefPiece;
pub use model::BlockPiece;
pub use model::CandidateBar;
pub use model::ClockLine;
pub use model::CommitMark;
pub use model::DataBar;
pub use model::EmptyReceipt;
pub use model::FailoverShade;
pub use model::FenceLine;
pub use model::FencePart;
pub use model::HostBracket;
pub use model::LeaderTermBand;
pub use model::LeaseTick;
pub use model::LeaseTickKind;
pub use model::Receipt;
pub use model::RoleBar;
pub use model::ServerItems;
pub use model::SkewGap;
pub use model::StepBadge;
pub use model::ToneStyle;
pub use model::WaitBar;
pub use model::WaitLine;
pub use model::{
    Arrow, BandLayout, BeliefState, Block, Captions, CausalCone, Chip, Detail, FaultFamily, Flight,
    FlightPath, Fold, Frame, Heading, Hue, Label, LabelStyle, Lane, Layout, LeaseBar, LockLane, Mark,
    MarkKind, MarkSource, MarkTone, Marker, MessageArrow, Options, PieceShape, Point, Reading, Rect, Role,
    Scale, Scene, Tick, Timing, TimingHandle, View, caption, colour_style, cone, describe, describe_receipts,
    in_flight, lock_caption, messages, role_caption, round_step, text_width, tone_style,
};
pub use pointer::{
    BlockPart, Edit, FaultDrag, Hit, SkewDrag, TimingDrag, bar_tip, clock_readings, duration, protocol_tip,
    record, tip, tolerance,
};
