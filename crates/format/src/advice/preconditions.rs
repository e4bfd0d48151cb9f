//! The conditions of remedies that no run can check, because a scenario does not state them.

use super::RemedyKind;

impl RemedyKind {
    /// Returns sentences about what a real system needs for this remedy; `None` if it needs only the change itself.
    pub const fn precondition(self) -> Option<&'static str> {
        Some(match self {
            Self::Fence => "The store must compare the token and write in one step.",
            Self::Versions => "The store must offer a conditional write, and every writer must use it.",
            Self::ClaimFirst | Self::ClaimAtStart => {
                "The claim must be a write that raises the token or the version."
            }
            Self::UniqueKey => {
                "All workers must give an item the same id, as in INSERT … ON CONFLICT (id) DO NOTHING. If that inserts no row, \
                 skip the item's other writes. They must be in the same transaction."
            }
            Self::IdempotencyKeys => {
                "The provider must support such keys. If it does not, commit each item under a unique key, and call only \
                 if its row is new: a crash then loses that call instead of repeating it."
            }
            Self::CheckLeaseRow => {
                "Lock the row with FOR UPDATE, and set idle_in_transaction_session_timeout, or a paused holder blocks the next."
            }
            Self::Persistence => {
                "Change the running server first: if you only edit redis.conf, Redis restarts without its data. \
                 Without a configuration file, CONFIG REWRITE prints an error: then start Redis with `--appendonly yes --appendfsync always`."
            }
            Self::Etcd | Self::Redlock | Self::ConnectionLock => {
                "Stop all workers for the switch: the new lock does not exclude those with the old code."
            }
            Self::LongerRetention => "The provider must let you choose how long it keeps its keys.",
            Self::LimitRenewals => {
                "The time counts from the grant, not from the start of the program. If the library has no such limit, take the lock, \
                 and run the work under `timeout -k`, which also ends a process that handles SIGTERM."
            }
            Self::KeepFence => "No write may be more than a day late.",
            Self::TransactionScope => {
                "Take the lock after BEGIN, or it ends at once. All the work must come before COMMIT."
            }
            Self::SessionPooler => "The database must allow one connection for each client.",
            Self::WaitForReplica | Self::WaitForReplicas => {
                "Send WAIT after SET, on the same connection, and start the work only if it counts enough replicas."
            }
            Self::SynchronousCommit => {
                "Promote only a standby that was synchronous. While none answers, each commit waits: do not cancel it, because it then reports success."
            }
            Self::StrongConsistency => {
                "The table must be new or empty, and have exactly three regions, of which one can be a witness. It has no TTL and no transactions, so data that needs them must be in another table."
            }
            Self::CpSubsystem => {
                "It needs at least three members and a restart of the cluster. Since Hazelcast 5.5, only the Enterprise Edition has it."
            }
            Self::KeepLog => "Only the Enterprise Edition of Hazelcast has CP Subsystem Persistence.",
            Self::Watchdog => {
                "Each host needs a /dev/watchdog that Patroni may write to, as after `modprobe softdog`."
            }
            Self::StopOnLoss | Self::StopAtOnce => "The work must be safe to interrupt.",
            Self::CountFromRequest | Self::CheckBeforeWrite => {
                "If the library does not tell when the lease ends, your program must keep that time itself."
            }
            Self::ReadProgress => "The store must be able to tell which items are done.",
            _ => return self.risk(),
        })
    }

    /// Returns a failure that the remedy adds or leaves in any system. It is also the precondition of a remedy without another.
    pub const fn risk(self) -> Option<&'static str> {
        Some(match self {
            Self::HoldLonger => "A worker that starts after the lock is free runs the job again.",
            Self::MinReplicas => {
                "Without a replica, Redis then rejects writes to all keys, not only to locks."
            }
            Self::FixedLease | Self::LimitRenewals => "A job that takes longer then loses its lock.",
            Self::ShorterLockDelay | Self::SmallerMargin => {
                "A shorter pause than before then makes a write late."
            }
            Self::ConnectionLock | Self::SessionPooler | Self::TransactionScope => {
                "The lock of a host that is lost can last until TCP keepalive ends its connection."
            }
            Self::LaterFailover => "After a real crash, nobody gets the lock for that long.",
            Self::StopOnLoss => "The holder writes until it learns of the loss.",
            Self::NoHealthCheck => "The lock of a host that is lost then lasts until its session expires.",
            Self::NoReaper => {
                "The lock of a dead job then lasts until it expires, or until an operator deletes it."
            }
            Self::ReapSooner => "A pause or an outage of a minute then costs a holder its lock more often.",
            Self::Expiry => {
                "A holder that does not renew within that time then loses its lock while it works."
            }
            Self::ShorterLease | Self::Keepalives | Self::IdleTimeout => {
                "A shorter pause or outage than before then costs a holder its lock."
            }
            _ => return None,
        })
    }
}
