//! The editor behind every gesture of the page: a drag, the pick-up of a new fault, a series of keys, and a slider.
//!
//! [`Editor`] is a machine like those of the kernel. It is idle, or its [`Hand`] holds something. [`Editor::step`] takes one
//! [`Input`] and returns the [`Effect`]s that the page carries out. It knows no signals, timers or DOM.
//!
//! A move only simulates a changed copy of the document. The page follows when the hand rests, and the history gets its one
//! step at the commit. So a cancel has nothing to take back but the shown document.

mod chapter;
mod evaluate;
mod fault_end;
mod hand;
mod lanes;
mod new_fault;
mod replace;
mod room;
mod step;
mod valid_document;

pub use chapter::{Lost, MadeMove, is_shown_by, next_move, variant_of};
pub use evaluate::Evaluated;
pub use fault_end::moved_end;
pub use hand::{Grip, Hand};
pub use lanes::{Lane, LaneChange};
pub use new_fault::{Aim, NewFault};
pub use replace::{bring_back, has_only_written_fault, has_work, replaced_fault, without_only_fault};
pub use room::with_room_for_fault;
pub use step::{Editor, Effect, Input, Move};
pub use valid_document::ValidDocument;

/// Maximum number of inputs of a run for work that starts by itself. A slice cannot interrupt a run, and a search needs
/// hundreds of them.
pub const INPUTS_MAX: u64 = 20_000;
