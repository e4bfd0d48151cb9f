//! A table in the database of the lock. Its commits reach the replicas in one order with the grants.

use std::any::Any;
use std::rc::Rc;

use kernel::{Mono, Now};

use super::Copies;
use crate::Key;
use crate::service::ServiceOutput;

/// Contents of a table. The servers only copy them.
pub type Table = Rc<dyn Any>;

/// State of a server that has the role of the primary.
#[derive(Clone, Copy, Debug)]
pub struct Primary<'a> {
    /// Number of the failover that promoted it.
    pub epoch: u64,
    /// False while it has restarted, and does not know yet whether it has been replaced.
    pub serves: bool,
    /// `None` before the first commit.
    pub table: Option<&'a Table>,
    /// Number of changes that it has made.
    pub offset: u64,
    /// Number of changes for whose answers enough replicas have them.
    pub confirmed: u64,
}

impl Copies {
    pub(crate) fn as_primary(&self, now: Mono) -> Option<Primary<'_>> {
        self.is_primary.then(|| Primary {
            epoch: self.epoch,
            serves: self.serves(now),
            table: self.table.as_ref(),
            offset: self.offset,
            confirmed: self.confirmed_offset(),
        })
    }

    pub(crate) fn has_grant(&mut self, lock: &Key, digest: u32, now: Now, out: &mut ServiceOutput) -> bool {
        let has_grant = self.data_mut().check_grant(lock, digest, now, out);
        self.after_step(now.mono, out);
        has_grant == Some(true)
    }

    pub(crate) fn commit(&mut self, table: Table, now: Mono, out: &mut ServiceOutput) {
        self.table = Some(table);
        out.must_persist = true;
        self.log_change(now);
    }
}
