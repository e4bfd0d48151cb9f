//! The events of a run, their lines in a recording, and what the recording does not show.

mod events;
mod evidence;
pub(crate) mod failures;
mod holders;
mod lines;
#[cfg(test)]
mod samples;

pub(crate) use events::{Context, Entry, Event, Held, Report, Request, Work, fingerprint, own_grant};
pub(crate) use evidence::Evidence;
pub(crate) use holders::with_holders;
pub(crate) use lines::lines;
