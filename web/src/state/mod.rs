//! State of the page: the document, its run, and the searches over other runs. No elements.

pub(crate) mod bands;
pub(crate) mod catalog;
pub(crate) mod cell;
pub(crate) mod changes;
pub(crate) mod chapters;
pub(crate) mod compare;
pub(crate) mod conclusion;
pub(crate) mod fault_info;
mod fitted_frame;
pub(crate) mod fixes;
pub(crate) mod history;
pub(crate) mod importer;
pub(crate) mod labels;
pub(crate) mod lesson;
pub(crate) mod library;
pub(crate) mod locks;
pub(crate) mod outcomes;
pub(crate) mod playback;
pub(crate) mod risks;
pub(crate) mod run_log;
pub(crate) mod scope;
pub(crate) mod search;
pub(crate) mod sentences;
pub(crate) mod session;
pub(crate) mod tab;
pub(crate) mod trail;
pub(crate) mod tune;
#[cfg(all(test, target_arch = "wasm32"))]
mod two_tabs;
pub(crate) mod zoom;
