//! Behavior of a client library that the configuration of a worker does not describe.

use std::rc::Rc;

/// Behavior of a particular client library. The default is that of a library without any of it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LibraryBehavior {
    /// True if a holder ends its renewals for good when its lease has ended by its own count.
    pub never_renews_expired_lease: bool,
    /// True if a worker that is asked to stop finishes its current task first.
    pub finishes_task_after_sigterm: bool,
    /// True if a holder ends its renewals for good when its wall clock has passed the end of its lease.
    pub never_renews_lease_expired_by_wall_clock: bool,
    /// True if renewals do not leave a server that has stopped answering.
    pub stays_with_silent_server: bool,
    /// True if a worker skips its run when no server answers its request for the lock.
    pub skips_after_failure: bool,
    /// True if a holder stops retrying a renewal when its lease has ended by its own count.
    pub never_retries_expired_lease: bool,
    /// True if a client of Consul deletes the key after it has released or lost the lock, unless another one holds it.
    pub deletes_free_key: bool,
    pub second_acquire: SecondAcquire,
}

/// Result of a request for a lock that the worker holds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum SecondAcquire {
    /// It succeeds, and one release frees the lock.
    #[default]
    Returns,
    /// It succeeds, and needs a release of its own.
    Counts,
    /// It fails, and the worker stops.
    Fails,
    /// It waits for the end of the worker's own grant.
    Waits,
}

impl LibraryBehavior {
    /// Creates an idle lock client with this behavior.
    pub(crate) fn client(self, config: &Rc<locks::ClientConfig>, first_id: u64) -> locks::Client {
        let mut client = config.client(first_id);
        if self.never_renews_expired_lease {
            client.never_renew_expired_lease();
        }
        if self.never_renews_lease_expired_by_wall_clock {
            client.never_renew_lease_expired_by_wall_clock();
        }
        if self.never_retries_expired_lease {
            client.never_retry_expired_lease();
        }
        if self.stays_with_silent_server {
            client.stay_with_silent_server();
        }
        if self.deletes_free_key {
            client.delete_free_key();
        }
        if self.skips_after_failure {
            client.skip_after_failure();
        }
        client
    }
}
