//! The parts of which every search is built. None knows a particular question.

pub(crate) mod added_fault;
pub(crate) mod bisect;
pub(crate) mod catalogue;
pub(crate) mod cell;
pub(crate) mod claim;
pub(crate) mod cover;
pub(crate) mod covered;
pub(crate) mod deviation;
pub(crate) mod failed_run;
pub(crate) mod lab;
pub(crate) mod least_length;
pub(crate) mod mark;
pub(crate) mod new_fault;
pub(crate) mod outcome;
pub(crate) mod own_retry;
pub(crate) mod protection;
pub(crate) mod remedy_set;
pub(crate) mod search;
pub(crate) mod shown_run;
pub(crate) mod strip;
pub(crate) mod sweep;
pub(crate) mod timed_fault;
pub(crate) mod trial;
pub(crate) mod vary;
pub(crate) mod violation;
pub(crate) mod wait_after_work;
