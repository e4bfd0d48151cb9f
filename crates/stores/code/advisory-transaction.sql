-- Store "{{store}}" in the lock's database: writes use the lock's own transaction (psql)
-- Run this between the acquisition and the release. Do not commit: that frees the lock.
-- A crash or a lost lock rolls back all these writes. The next holder then repeats the
-- whole job, and with it any call to another system.
\set ON_ERROR_STOP on
CREATE TABLE IF NOT EXISTS "{{store}}" (id bigint PRIMARY KEY, state text NOT NULL);

-- After the grant, read what is done, and leave it out of the work.
SELECT id FROM "{{store}}" WHERE state = 'done';

-- A pool or a driver can replace a connection silently.
-- No row: this transaction does not hold the lock. Stop the work.
SELECT true AS held FROM pg_locks
WHERE locktype = 'advisory' AND granted AND pid = pg_backend_pid()
  AND mode = 'ExclusiveLock' AND objsubid = 1
  AND ((classid::bigint << 32) | objid::bigint) = hashtextextended('{{lock}}', 0)
LIMIT 1 \gset
INSERT INTO "{{store}}" VALUES (1, 'done')
ON CONFLICT (id) DO UPDATE SET state = excluded.state;
