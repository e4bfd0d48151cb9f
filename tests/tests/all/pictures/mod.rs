//! The timeline, the picture "Now", and exports.

mod arrows;
mod edits;
mod expiries;
mod exports;
mod focus;
mod kept_lanes;
mod layouts;
mod logs;
mod marks;
mod mechanisms;
mod now;
mod page_files;
mod protocol;
mod receipts;
mod roles;
mod rulers;
mod saved_files;
mod schedule;
