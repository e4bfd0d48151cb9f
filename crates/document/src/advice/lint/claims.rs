//! Rules about work that a crashed worker leaves behind, and about the processes that look after it.

use kernel::Span;

use super::{Linter, RemedyKind, Rule};
use crate::model::Client;
use crate::text::length;
use format::base::{Owner, Path, SweeperKey, WorkerKey};

impl Linter<'_> {
    pub(super) fn claims(&mut self) {
        let scenario = self.scenario;
        for worker in &scenario.worker {
            if let Some(sidecar) = &worker.sidecar {
                let name = &worker.name;
                let mut text = format!(
                    "{sidecar} renews the lease of {name} even if {name} hangs, so nobody takes over."
                );
                if Client::of(scenario, worker).watchdog_timeout().is_none() {
                    text += &format!(" If {sidecar} hangs, {name} works on without a lease.");
                }
                self.find(Rule::RenewedBySidecar, &Path::worker(name, WorkerKey::SIDECAR), text, &[]);
            }
        }
        for store in &scenario.store {
            let is_taken = scenario.worker.iter().any(|worker| worker.takes(&store.name));
            let is_swept =
                scenario.sweeper.iter().any(|sweeper| sweeper.store.iter().any(|of| of == store.name));
            if is_taken && !is_swept {
                let name = &store.name;
                let text = format!(
                    "Workers wait until nobody owns the row of {name}. If its owner crashes, they wait forever. Add a sweeper."
                );
                self.find(Rule::NoSweeper, &Path::table(Owner::Store, name), text, &[RemedyKind::AddSweeper]);
            }
        }
        for sweeper in &scenario.sweeper {
            if let Some(heartbeat) = sweeper.heartbeat {
                let name = &sweeper.name;
                let text = format!(
                    "{name} deletes the lock of a worker from which it has not heard for {}, even if the worker renews its lease.",
                    length(heartbeat.dead_after.0)
                );
                self.find(Rule::HeartbeatLock, &Path::sweeper(name, SweeperKey::HEARTBEAT), text, &[]);
            }
            let has_limit = sweeper.max_requeues.is_some() || sweeper.max_orphan_share.is_some();
            if !has_limit && sweeper.grace.0 == Span::ZERO && sweeper.recheck_after.0 == Span::ZERO {
                let name = &sweeper.name;
                let path = Path::sweeper(name, SweeperKey::MAX_ORPHAN_SHARE);
                let text = format!(
                    "After an outage of the lock service, all claims can look orphaned. {name} re-queues all of them at once."
                );
                self.find(Rule::SweeperWithoutLimit, &path, text, &[RemedyKind::SweeperLimit]);
            }
        }
    }
}
