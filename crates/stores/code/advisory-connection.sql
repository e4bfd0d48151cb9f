-- Store "{{store}}" in the lock's database: writes use the lock's own connection (psql)
-- Run this between the acquisition and the release, on the same connection.
-- If that connection ends, the lock is free and every further statement fails.
\set ON_ERROR_STOP on
CREATE TABLE IF NOT EXISTS "{{store}}" (id bigint PRIMARY KEY, state text NOT NULL);

-- After the grant, read what is done, and leave it out of the work.
SELECT id FROM "{{store}}" WHERE state = 'done';

BEGIN;
-- idle_session_timeout does not end a worker that is paused inside a transaction.
SET LOCAL idle_in_transaction_session_timeout = {{idle_ms}};
-- A pool or a driver can replace a connection silently.
-- No row: this connection does not hold the lock. Stop the work without a commit.
SELECT true AS held FROM pg_locks
WHERE locktype = 'advisory' AND granted AND pid = pg_backend_pid()
  AND mode = 'ExclusiveLock' AND objsubid = 1
  AND ((classid::bigint << 32) | objid::bigint) = hashtextextended('{{lock}}', 0)
LIMIT 1 \gset
INSERT INTO "{{store}}" VALUES (1, 'done')
ON CONFLICT (id) DO UPDATE SET state = excluded.state;
COMMIT;
