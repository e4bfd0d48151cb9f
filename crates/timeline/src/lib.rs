//! Layout and drawing of a run's timeline: lanes, bars, blocks, marks, labels and the time axis.
//!
//! The picture has three bands: what the lock service grants, what the workers believe, and what the stores
//! hold. A [`Frame`] selects its time range, its lanes and its level of detail.
//!
//! [`layout`] computes a [`Layout`] from a [`Scene`]: plain numbers in CSS pixels, with hit tests
//! for a pointer. [`paint`] draws the layout with a [`Pen`](paint::Pen), and [`svg`] writes it to a
//! file. A [`Schedule`](schedule::Schedule) has the times of a playback.
//!
//! This crate neither runs simulations nor judges them: whether a write was stale is in the facts.

mod axis;
mod bars;
mod blocks;
mod builder;
mod caption;
mod clock_readings;
mod cone;
mod data;
mod difference;
mod failovers;
mod fault_drag;
mod fault_family;
#[cfg(test)]
mod fixture;
mod flight;
mod frame;
mod geometry;
mod grants;
mod hit;
mod labels;
mod lanes;
mod layout;
mod lease_events;
mod left_out;
mod marks;
mod named_holds;
pub mod now;
mod occupied_space;
mod options;
pub mod paint;
mod placement;
mod remarks;
mod rows;
mod scale;
pub mod schedule;
mod shared_lanes;
mod skew_drag;
mod skew_gaps;
mod skews;
mod steps;
mod stores;
pub mod svg;
#[cfg(test)]
mod tests;
mod text;
mod timing_handles;
mod tip;
mod tone_style;
mod view;
mod write_labels;
mod writes;

pub use builder::{Scene, layout, layout_with_selection};
pub use caption::{caption, lock_caption, role_caption};
pub use clock_readings::clock_readings;
pub use cone::{CausalCone, MessageArrow, cone, in_flight, messages};
pub use data::DataBar;
pub use document::text::count as with_commas;
pub use failovers::{CandidateBar, FailoverShade};
pub use fault_drag::{Edit, FaultDrag, duration};
pub use fault_family::FaultFamily;
pub use flight::{Flight, FlightPath};
pub use frame::{Detail, Frame};
pub use geometry::{Point, Rect};
pub use grants::LockLane;
pub use hit::{BlockPart, Hit, tolerance};
pub use labels::{Label, LabelStyle, text_width};
pub use layout::{
    BeliefPiece, BeliefState, Block, BlockPiece, FenceLine, Heading, HostBracket, Hue, Lane, Layout,
    LeaderTermBand, LeaseBar, LeaseTick, LeaseTickKind, Mark, MarkKind, MarkSource, MarkTone, PieceShape,
    WaitLine,
};
pub use left_out::{Fold, Marker};
pub use options::{Captions, Options};
pub use scale::{Scale, Tick, round_step};
pub use skew_drag::SkewDrag;
pub use skew_gaps::SkewGap;
pub use skews::ClockLine;
pub use steps::StepBadge;
pub use text::describe;
pub use timing_handles::{Timing, TimingDrag, TimingHandle};
pub use tip::{bar_tip, record, tip};
pub use tone_style::{ToneStyle, subjects, tone_style};
pub use view::View;
