//! The scenario of one lock, without faults.

use document::lint::requires_tokens;
use document::model::{Client, Lock, Scenario, Wait};
use document::remedies::{RemedyKind, has_no_token};
use document::{Document, Dur, Problem};
use kernel::Span;

use super::{CellSearch, LockFault, LockSetup};

/// Replication lag of Redis. The model has none by default, which no network achieves.
pub(crate) const LAG: Span = Span::from_millis(100);
/// Sentinel's down-after-milliseconds, as in its tutorial.
pub(crate) const DOWN_AFTER: Span = Span::from_secs(5);

/// Way in which a lock serves a store that checks tokens.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Token {
    /// The lock has a token, or no store needs one.
    Sufficient,
    /// The row has added a counter.
    Counter,
    Missing,
}

/// A lock with the job and the stores of its table.
#[derive(Clone, PartialEq, Debug)]
#[non_exhaustive]
pub struct LockRow {
    /// Name of the [preset](crate::presets).
    pub lock: String,
    /// The scenario without faults. The claims of the row's cells are about it.
    pub document: Document,
    /// Reason for which the lock cannot run with this setup. The cells have no results then.
    pub problem: Option<String>,
    pub(crate) token: Token,
    /// The scenario of the preset.
    pub(crate) preset: Scenario,
    pub(crate) fault: Span,
}

/// Gives the lock of a preset a lease, and the settings that its documentation recommends with it.
pub(super) fn configure(document: &mut Document, preset: &Scenario, lease: Span) -> Result<(), Problem> {
    let mut set = |path: &str, value: &str| document.set(path, value);
    let text = |time: Span| Dur(time.rounded_up_to(Span::from_millis(1))).to_string();
    if preset.lock.ttl().0 > Span::ZERO {
        set("lock.ttl", &text(lease))?;
    }
    // A worker that skips a taken lock would never meet the holder.
    if preset.wait(&preset.worker[0]) == Wait::Skip {
        set("worker.A.wait", "{ poll = \"1s\" }")?;
    }
    match &preset.lock {
        Lock::RedisReplicated(_) => {
            set("lock.nodes", "[\"n1\", \"n2\"]")?;
            set("lock.lag", &text(LAG))?;
            set("lock.down_after", &text(DOWN_AFTER))
        }
        Lock::Zookeeper(servers) => {
            // The usual client is Curator, which reports a lost session only after the next holder has begun.
            if preset.worker[0].client.is_none() {
                set("worker.A.renew.anchor", "sent")?;
            }
            set("lock.tick", &text(servers.tick.0.clamp(lease.scaled(1, 20), lease.scaled(1, 2))))
        }
        // The proportions of client-go's 15 s, 10 s and 2 s.
        Lock::Kubernetes(_) => {
            set("lock.renew_deadline", &text(lease.scaled(2, 3)))?;
            set("lock.retry", &text(lease.scaled(2, 15)))
        }
        Lock::Hazelcast(group) => {
            set("lock.session_heartbeat", &text(group.session_heartbeat.0.min(lease.scaled(1, 3))))
        }
        _ => Ok(()),
    }
}

/// Returns the time after which the lock of a silent holder is free.
pub(super) fn longest_takeover(client: &Client<'_>) -> Span {
    match &*client.lock {
        Lock::MessageQueue(queue) => client.free_after + queue.longest_check_delay(client.free_after),
        _ => client.free_after,
    }
}

impl LockRow {
    pub(super) fn new(
        lock: &str,
        preset: &Scenario,
        mut document: Document,
        setup: &LockSetup,
    ) -> Result<Self, Problem> {
        setup.write_to(&mut document)?;
        let (mut token, mut problem) = (Token::Sufficient, None);
        match document.scenario() {
            Err(problems) => {
                let text = |first: Problem| {
                    [Some(first.message), first.hint].into_iter().flatten().collect::<Vec<_>>().join("; ")
                };
                problem = problems.0.into_iter().next().map(text);
            }
            Ok(Scenario { lock: Lock::Raft(_), .. }) => {
                problem = Some("only the worker beside the leader can hold it".to_owned());
            }
            Ok(scenario) if scenario.store.iter().any(requires_tokens) && has_no_token(&scenario) => {
                let counter = document.remedy(&scenario, RemedyKind::Counter, None);
                token = if counter.is_some() { Token::Counter } else { Token::Missing };
                for change in counter.iter().flat_map(|counter| &counter.changes) {
                    document.set(&change.path, &change.value)?;
                }
            }
            Ok(_) => {}
        }
        if token != Token::Missing {
            document.set("worker.B.on_rejected_write", "restart")?;
        }
        let mut row = Self {
            lock: lock.to_owned(),
            document,
            problem,
            token,
            preset: preset.clone(),
            fault: setup.fault,
        };
        row.document.set("title", &row.title())?;
        Ok(row)
    }

    /// Returns the search for the cell of a fault.
    pub fn search(&self, fault: LockFault) -> CellSearch {
        CellSearch::new(self, fault)
    }
}
