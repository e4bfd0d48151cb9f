-- Store "{{store}}" in the lock's database: each write checks the lease row (psql)
-- The token comes from the lock: psql -v token=...
-- Run this with psql -f. It then ends at an error, and when \gset gets no row.
\set ON_ERROR_STOP on
CREATE TABLE IF NOT EXISTS "{{store}}" (id bigint PRIMARY KEY, state text NOT NULL);

-- After the grant, read what is done, and leave it out of the work.
SELECT id FROM "{{store}}" WHERE state = 'done';

BEGIN;
-- A worker that is paused here would keep the row locked, and delay the takeover.
SET LOCAL idle_in_transaction_session_timeout = {{idle_ms}};
-- FOR UPDATE makes the next holder wait until this transaction ends.
-- The holder's own renewal waits too, so keep it much shorter than the lease.
-- No row: the lock is lost. Stop the work without a commit.
SELECT token FROM locks
WHERE name = '{{lock}}' AND holder = '{{worker}}' AND token = :'token'
  AND expires_at >= clock_timestamp()
FOR UPDATE \gset
INSERT INTO "{{store}}" VALUES (1, 'done')
ON CONFLICT (id) DO UPDATE SET state = excluded.state;
COMMIT;
