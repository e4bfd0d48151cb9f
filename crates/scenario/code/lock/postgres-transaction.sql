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

-- Run this regularly during the work, which must not commit. After any error, the lock
-- is lost. There is no token: another store cannot recognize a late write.
-- Also stop the work after 10 s without an answer: psql waits for a silent server.
SELECT 1;

-- Release, after all of the work.
COMMIT;
