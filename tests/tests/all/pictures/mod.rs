//! The timeline, the picture "Now", figures and exports.

mod arrows;
mod exports;
pub(crate) mod figures;
mod focus;
mod layouts;
mod marks;
mod now;
mod page_files;
mod schedule;
