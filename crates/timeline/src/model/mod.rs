//! The layout as data, its input, and what can be read from both.

mod arrival;
pub(crate) mod axis;
pub(crate) mod band;
mod caption;
mod cone;
mod fault_family;
pub(crate) mod fault_sides;
pub(crate) mod flight;
mod frame;
pub(crate) mod geometry;
pub(crate) mod items;
pub(crate) mod labels;
mod layout;
pub(crate) mod missed;
pub(crate) mod options;
pub(crate) mod protocol;
pub(crate) mod receipt;
pub(crate) mod ruler;
mod scale;
mod scene;
pub(crate) mod servers;
pub(crate) mod sorted;
mod text;
mod tone_style;
mod view;
pub(crate) mod wait;

pub use self::band::BandLayout;
pub use self::caption::{caption, lock_caption, role_caption};
pub use self::cone::{CausalCone, MessageArrow, cone, in_flight, messages};
pub use self::fault_family::FaultFamily;
pub use self::flight::{Flight, FlightPath};
pub use self::frame::{Detail, Frame};
pub use self::geometry::{Point, Rect};
pub use self::items::{
    CandidateBar, DataBar, FailoverShade, FencePart, Fold, LockLane, Marker, SkewGap, StepBadge, Timing,
    TimingHandle,
};
pub use self::labels::{Label, LabelStyle, text_width};
pub use self::layout::{
    BeliefPiece, BeliefState, Block, BlockPiece, FenceLine, Heading, HostBracket, Hue, Lane, Layout,
    LeaderTermBand, LeaseBar, LeaseTick, LeaseTickKind, Mark, MarkKind, MarkSource, MarkTone, PieceShape,
    WaitLine,
};
pub use self::options::{Captions, Options};
pub use self::protocol::{Arrow, Chip, CommitMark};
pub use self::receipt::{EmptyReceipt, Receipt, describe_receipts};
pub use self::ruler::{ClockLine, Reading};
pub use self::scale::{Scale, Tick, round_step};
pub use self::scene::Scene;
pub use self::servers::{Role, RoleBar, ServerItems};
pub use self::text::describe;
pub use self::tone_style::{ToneStyle, colour_style, tone_style};
pub use self::view::View;
pub use self::wait::WaitBar;
