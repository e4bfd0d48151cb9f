//! The decision at the end of a sweep: which rows to re-queue.

use kernel::{Now, Outbox, ProcessId, Span};
use stores::{Claim, Op};

use super::{Finding, HeldBack, Sweeper, SweeperNote};
use crate::types::SimTypes;

impl Sweeper {
    /// Handles an answer of the lock service. After an outage, starts the grace period, in which
    /// holders can renew.
    pub(super) fn on_service_reply(&mut self, now: Now) {
        if std::mem::take(&mut self.is_service_silent) && self.config.grace > Span::ZERO {
            self.grace_until = Some(now.mono + self.config.grace);
        }
    }

    /// Re-queues rows when no store and no query is pending any more.
    pub(super) fn finish_sweep(&mut self, now: Now, out: &mut impl Outbox<SimTypes>) {
        if self.watches.iter().any(|watch| watch.scan.is_some() || watch.question.is_some()) {
            return;
        }
        let due: Vec<(usize, Claim)> = self.watches.iter().enumerate().filter_map(due).collect();
        let may = match self.held_back(now) {
            _ if due.is_empty() => return,
            Some(why) => {
                out.note(SweeperNote::HeldBack(why));
                0
            }
            None => self.config.max_requeues.map_or(due.len(), |most| due.len().min(most as usize)),
        };
        for (index, claim) in due.iter().take(may) {
            let store = self.config.stores[*index].0;
            self.watches[*index].seen = None;
            self.requeue(store, *claim, out);
        }
        let left = (due.len() - may) as u32;
        if may > 0 && left > 0 {
            out.note(SweeperNote::HeldBack(HeldBack::Limit { left }));
        }
    }

    fn held_back(&self, now: Now) -> Option<HeldBack> {
        if self.grace_until.is_some_and(|until| now.mono < until) {
            return Some(HeldBack::Grace);
        }
        let finding = || self.watches.iter().filter_map(|watch| watch.finding);
        let claims = finding().count() as u32;
        let orphans = finding().filter(|finding| *finding != Finding::Held).count() as u32;
        let brake = self.config.brake?;
        let is_too_much =
            u64::from(orphans) * u64::from(brake.of) > u64::from(claims) * u64::from(brake.times);
        (claims > 1 && is_too_much).then_some(HeldBack::Brake { orphans, claims })
    }

    fn requeue(&mut self, store: ProcessId, claim: Claim, out: &mut impl Outbox<SimTypes>) {
        let id = self.next_id();
        out.note(SweeperNote::OrphanConfirmed(store, claim.owner()));
        let server = if self.config.table == Some(store) { self.config.members[self.member] } else { store };
        out.send(server, stores::Msg::Request { id: id as u32, op: Op::Requeue(claim) });
    }
}

fn due((index, watch): (usize, &super::StoreWatch)) -> Option<(usize, Claim)> {
    match watch.finding? {
        Finding::Due(claim) => Some((index, claim)),
        Finding::Held | Finding::Orphan => None,
    }
}
