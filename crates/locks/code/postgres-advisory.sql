-- Lock "{{lock}}" in PostgreSQL: an advisory lock that belongs to the connection (psql)
-- Not behind a pooler in transaction mode: there, the next client on the same server
-- connection gets the lock too. There, send BEGIN, then pg_try_advisory_xact_lock(), and
-- COMMIT after all of the work. Without BEGIN, that lock ends at once.

-- Run this with psql -f. It then ends at an error, and when \gset gets no row.
\set ON_ERROR_STOP on

-- Notice a lost client after 1 minute. By default, this takes more than 2 hours.
SET tcp_keepalives_idle = 30;
SET tcp_keepalives_interval = 10;
SET tcp_keepalives_count = 3;

-- Acquire. No row: another connection holds the lock.
SELECT true AS acquired WHERE pg_try_advisory_lock(hashtextextended('{{lock}}', 0)) \gset

-- Run this regularly during the work. An error means that the connection is closed and
-- the lock is lost. There is no token: the store cannot recognize a late write.
-- Also stop the work after 10 s without an answer: psql waits for a silent server.
SELECT 1;

-- Release, on the same connection. f: this connection does not hold the lock.
SELECT pg_advisory_unlock(hashtextextended('{{lock}}', 0));
