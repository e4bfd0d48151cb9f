//! No lock at all: every worker continues at once, and no grants are recorded. Only the store can
//! protect the data.

mod kind;

pub use kind::Settings;

use crate::client::{Context, Purpose, Step};
use crate::{GrantId, Key, Msg, Request};

/// Client without a lock service.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Protocol;

impl crate::client::ClientProtocol for Protocol {
    fn start_attempt(&mut self, cx: Context<'_>) -> Step {
        Step::Hold { grant: GrantId(cx.unique_value()), token: None, lease: None }
    }
    fn on_reply(&mut self, _purpose: Purpose, _msg: &Msg, _cx: Context<'_>) -> Step {
        Step::Nothing
    }
    fn on_watch_triggered(&mut self, _cx: Context<'_>) -> Step {
        Step::Nothing
    }
    fn keep_alive(&mut self, _cx: Context<'_>) -> Option<Request> {
        None
    }
    fn release_request(&mut self, _cx: Context<'_>) -> Option<Request> {
        None
    }
    fn put(&self, _key: Key, _value: u64) -> Option<Request> {
        None
    }
    fn forget(&mut self) {}
}
