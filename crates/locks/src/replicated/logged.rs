//! Puts a service that needs no log on one.

use kernel::{Mono, Now};

use super::{Entry, Replica, Route};
use crate::Request;
use crate::kinds::{AnyService, Describe, StateView};
use crate::service::{Caller, ServiceOutput};

/// A service whose requests all go through the log. It may not decide by its server's clock, or have deadlines.
#[derive(Clone, Debug)]
pub struct Logged(AnyService);

impl Logged {
    pub(crate) const fn new(service: AnyService) -> Self {
        Self(service)
    }

    pub const fn service(&self) -> &AnyService {
        &self.0
    }
}

impl Replica for Logged {
    fn route(&self, _request: &Request) -> Route {
        Route::Log
    }

    fn apply(&mut self, entry: Entry<'_>, now: Now, out: &mut ServiceOutput) {
        self.0.get_mut().on_request(entry.caller, entry.request, now, out);
    }

    fn on_request(&mut self, _: Caller, _: &Request, _: bool, _: Now, _: &mut ServiceOutput) -> bool {
        false
    }

    fn on_elected(&mut self, term: u64, _now: Now, out: &mut ServiceOutput) {
        // No election announces the first leader, and there are no deadlines to take over.
        out.note(raft::Note::BecameLeader { term });
    }

    fn on_demoted(&mut self) {}

    fn clear_volatile(&mut self) {}

    fn next_deadline(&self) -> Option<Mono> {
        None
    }

    fn on_deadline(&mut self, _is_leader: bool, _now: Now, _out: &mut ServiceOutput) {}
}

impl Describe for Logged {
    fn describe(&self, view: &mut StateView<'_>) {
        self.0.describe(view);
    }
}
