//! The playground's goals.

use document::model::{FaultKind, StoreKind};

use super::{PlaygroundGoal, RepairCard, Start};

pub(super) const GOALS: [PlaygroundGoal; 5] = [
    PlaygroundGoal {
        name: "pause",
        task: "Get a customer charged twice by pausing a worker.",
        hint: "Drag Pause onto a worker while it holds the lock. The pause must last until its lease has expired.",
        explanation: "Your pause has got a customer charged twice.",
        faults: &[FaultKind::Pause, FaultKind::Suspend],
        is_on_worker: true,
        settings: &[],
        cards: &[],
        start: None,
    },
    PlaygroundGoal {
        name: "clock",
        task: "Get a customer charged twice with a clock skew.",
        hint: "Redis ends a lease by its own clock. Drag Clock skew onto the top lane while a worker holds the lock.",
        explanation: "Your clock skew has got a customer charged twice.",
        faults: &[FaultKind::ClockJump, FaultKind::ClockDrift],
        is_on_worker: false,
        settings: &[],
        cards: &[],
        start: None,
    },
    PlaygroundGoal {
        name: "failover",
        task: "Get a customer charged twice with a failover.",
        hint: "The replicas are 3 s behind. Drag Failover onto the top lane, just after a worker has got the lock.",
        explanation: "Your failover has got a customer charged twice.",
        faults: &[FaultKind::Failover, FaultKind::Crash, FaultKind::PowerOff, FaultKind::Promote],
        is_on_worker: false,
        settings: &[],
        cards: &[],
        start: None,
    },
    PlaygroundGoal {
        name: "repair",
        task: "Switch on repairs until no attack charges a customer twice.",
        hint: "Only the store can stop a late write. It needs a fence that each holder raises before it reads, and tokens \
               that survive a failover.",
        explanation: "The search has found no way past your repair.",
        faults: &[],
        is_on_worker: false,
        settings: &["lock.kind", "lock.ttl", "store.billing.kind", "store.billing.idempotency.retention"],
        cards: &[
            RepairCard::Check,
            RepairCard::LongerLease,
            RepairCard::Renewals,
            RepairCard::Fence,
            RepairCard::RaiseFirst,
            RepairCard::Etcd,
        ],
        start: Some(Start {
            // With a short timeout, a worker that wakes up would also repeat its write. That is the next goal's subject.
            store_timeout: "30s",
            on_store_timeout: "read-first",
            store: None,
            repairs: &[],
            attack: r#"[{ id = "a-pause", kind = "pause", on = "A", at = "2s", for = "4s" }]"#,
        }),
    },
    PlaygroundGoal {
        name: "provider",
        task: "Billing is now a payment provider, which cannot check tokens. Repair it again.",
        hint: "A call that times out is sent again, also by the rightful holder, so no lock helps. The provider must \
               recognize a charge that it has made.",
        explanation: "The search has found no way past your repair.",
        faults: &[],
        is_on_worker: false,
        settings: &["lock.kind", "lock.ttl", "store.billing.idempotency.retention"],
        cards: &[
            RepairCard::Check,
            RepairCard::LongerLease,
            RepairCard::Renewals,
            RepairCard::Fence,
            RepairCard::RaiseFirst,
            RepairCard::Etcd,
            RepairCard::IdempotencyKey,
        ],
        start: Some(Start {
            store_timeout: "1s",
            on_store_timeout: "resend",
            store: Some(StoreKind::ExternalApi),
            repairs: &[RepairCard::Renewals, RepairCard::Etcd],
            attack: r#"[{ id = "slow-provider", kind = "pause", on = "billing", at = "3s", for = "2500ms" }]"#,
        }),
    },
];
