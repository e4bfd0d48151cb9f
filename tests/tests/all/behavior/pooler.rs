//! The idle timeout of PostgreSQL behind a pooler in transaction mode.

use super::{document, holders, run};

const IDLE_HOLDERS: &str = r#"
duration = "60s"
lock = { kind = "postgres-advisory", scope = "transaction", pooler = "transaction", idle_timeout = "10s" }
worker = [
  { name = "A", wait = "queue", renew = { automatic = false }, program = [{ acquire = "job" }, { work = "1h" }] },
  { name = "B", extends = "A", start = "1s" },
  { name = "C", extends = "A", start = "2s" },
]
"#;

/// PostgreSQL 15.18 freed such a lock behind PgBouncer 1.18.
#[test]
fn a_transaction_is_idle_from_its_grant_however_long_it_waited_for_the_pool() {
    for size in ["1", "2", "3"] {
        let run = run(IDLE_HOLDERS, &[("lock.pool_size", size)]);
        assert_eq!(holders(&run), [("A", 0), ("B", 10), ("C", 20)], "{size}");
    }
}

#[test]
fn the_timeout_is_unused_only_with_a_session_lock() {
    for (scope, unused) in [("transaction", 0), ("session", 1)] {
        let document = document(IDLE_HOLDERS, &[("lock.scope", scope), ("lock.pool_size", "3")]);
        assert_eq!(document.unused(&document.scenario().unwrap()).len(), unused, "{scope}");
    }
}
