-- Store "{{store}}" with a unique key: only the first write of an item has an effect (psql)
-- All workers must give an item the same id: psql -v item=...
-- Run this with psql -f. It then ends at an error.
-- If the lock belongs to a transaction, use a second connection: COMMIT would free it.
\set ON_ERROR_STOP on
CREATE TABLE IF NOT EXISTS "{{store}}" (id text PRIMARY KEY, state text NOT NULL);

BEGIN;
-- A worker that is paused here would block the next one that inserts this item.
SET LOCAL idle_in_transaction_session_timeout = {{idle_ms}};
-- DO NOTHING skips only this INSERT, and not the rest of the transaction.
WITH inserted AS (
  INSERT INTO "{{store}}" VALUES (:'item', 'done') ON CONFLICT (id) DO NOTHING RETURNING id
)
SELECT count(*) = 1 AS is_new FROM inserted \gset
\if :is_new
  -- Put the item's other writes here. Calls to other systems are not protected.
\endif
COMMIT;
