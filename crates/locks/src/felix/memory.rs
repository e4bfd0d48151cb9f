//! Cache in the memory of one process: no log, no watches, nothing left after a restart.

use kernel::{Mono, Now, Span, StartReason};

use super::Cache;
use crate::Note;
use crate::kinds::{Describe, StateView};
use crate::service::{AddHolder, Caller, Service, ServiceOutput};

const SCAN_EVERY: Span = Span::from_secs(1);

/// First version if the wall clock reads zero. The offset leaves room for clocks that are set back.
/// The real service counts from 1970; the source does not name the unit, so milliseconds are an
/// assumption.
const INITIAL_VERSION: i64 = 1_000_000;

#[derive(Clone, Debug, Default)]
pub struct MemoryCache {
    cache: Cache,
    next_scan: Option<Mono>,
}

impl MemoryCache {
    pub fn cache(&self) -> &Cache {
        &self.cache
    }

    fn schedule_scan(&mut self, now: Mono) {
        self.next_scan = (!self.cache.is_empty()).then_some(now + SCAN_EVERY);
    }
}

impl Service for MemoryCache {
    fn on_start(&mut self, start: StartReason, now: Now, out: &mut ServiceOutput) {
        let clock = INITIAL_VERSION + now.wall.as_micros().div_euclid(1_000);
        *self = Self { cache: Cache::after(clock.max(0) as u64), next_scan: None };
        if start != StartReason::First {
            out.note(Note::Restarted { leases: Vec::new() });
        }
    }

    fn on_request(&mut self, caller: Caller, request: &crate::Request, now: Now, out: &mut ServiceOutput) {
        let crate::Request::Felix(request) = request else { return };
        let reply = match self.cache.evaluate(caller.client, request, now) {
            Ok(write) => self.cache.apply(&self.cache.next_record(write), true, out),
            Err(reply) => reply,
        };
        out.reply(caller, reply);
        if self.next_scan.is_none() {
            self.schedule_scan(now.mono);
        }
    }

    fn next_deadline(&self, _now: Now) -> Option<Mono> {
        self.next_scan
    }

    fn on_deadline(&mut self, now: Now, out: &mut ServiceOutput) {
        for write in self.cache.expired(now.wall) {
            self.cache.apply(&self.cache.next_record(write), true, out);
        }
        self.schedule_scan(now.mono);
    }

    fn holders(&self, add: &mut AddHolder<'_>) {
        for (lock, entry) in self.cache().iter() {
            add(lock, Some(entry.holder), Some(crate::ClockReading::Wall(entry.expiry)));
        }
    }
}

impl Describe for MemoryCache {
    fn describe(&self, view: &mut StateView<'_>) {
        self.cache().describe(view);
    }
}
