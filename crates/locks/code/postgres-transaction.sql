-- Lock "{{lock}}" in PostgreSQL: an advisory lock that belongs to a transaction (psql)
-- This also works behind a pooler in transaction mode.
-- Run this with psql -f. It then ends at an error, and when \gset gets no row.
\set ON_ERROR_STOP on

-- Without BEGIN, the lock would end with the statement that takes it.
-- At a stricter level, the work could read a snapshot from before the grant.
BEGIN ISOLATION LEVEL READ COMMITTED;

-- Notice a lost client after 1 minute. Behind a pooler, set the pooler's keepalives too.
SET LOCAL tcp_keepalives_idle = 30;
SET LOCAL tcp_keepalives_interval = 10;
SET LOCAL tcp_keepalives_count = 3;

-- Acquire. No row: another transaction holds the lock.
SELECT true AS acquired WHERE pg_try_advisory_xact_lock(hashtextextended('{{lock}}', 0)) \gset

-- A COMMIT here frees the lock, so work that commits needs a second connection.
-- Run this regularly during the work. After any error, or without a row, the lock
-- is lost. There is no token: another store cannot recognize a late write.
-- Also stop the work after 10 s without an answer: psql waits for a silent server.
SELECT true AS held FROM pg_locks
WHERE locktype = 'advisory' AND granted AND pid = pg_backend_pid() AND objsubid = 1
  AND ((classid::bigint << 32) | objid::bigint) = hashtextextended('{{lock}}', 0)
LIMIT 1 \gset

-- Release, after all of the work.
COMMIT;
