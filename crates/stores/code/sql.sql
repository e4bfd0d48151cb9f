-- Store "{{store}}" with a fence that each transaction locks and checks (psql)
-- The token comes from the lock: psql -v token=...
-- Run this with psql -f. It then ends at an error, and when \gset gets no row.
-- If the lock belongs to a transaction, use a second connection: COMMIT would free it.
\set ON_ERROR_STOP on
CREATE TABLE IF NOT EXISTS fences (store text PRIMARY KEY, token bigint NOT NULL);
INSERT INTO fences VALUES ('{{store}}', 0) ON CONFLICT DO NOTHING;
CREATE TABLE IF NOT EXISTS "{{store}}" (id bigint PRIMARY KEY, state text NOT NULL);

-- Before the first read, raise the fence: from now on, lower tokens are rejected.
-- No row: another worker has a newer token.
UPDATE fences SET token = :'token' WHERE store = '{{store}}' AND token <= :'token'
RETURNING token \gset

BEGIN;
-- A worker that is paused here would keep the fence locked, and block the next holder.
SET LOCAL idle_in_transaction_session_timeout = {{idle_ms}};
-- Check the fence. The row lock makes other writers wait until this transaction ends.
-- No row: rejected, another worker has a newer token. Stop the work without a commit.
UPDATE fences SET token = :'token' WHERE store = '{{store}}' AND token <= :'token'
RETURNING token \gset
INSERT INTO "{{store}}" VALUES (1, 'done'), (2, 'done')
ON CONFLICT (id) DO UPDATE SET state = excluded.state;
COMMIT;
