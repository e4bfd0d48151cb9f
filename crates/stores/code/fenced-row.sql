-- Store "{{store}}" with a fence: the row keeps the highest token it has seen (psql)
-- The token comes from the lock: psql -v token=...
-- Run this with psql -f. It then ends at an error, and when \gset gets no row.
\set ON_ERROR_STOP on
CREATE TABLE IF NOT EXISTS "{{store}}" (
  id bigint PRIMARY KEY, state text NOT NULL, fence bigint NOT NULL DEFAULT 0
);
INSERT INTO "{{store}}" (id, state) VALUES (1, 'new') ON CONFLICT DO NOTHING;

-- Before the first read, raise the fence: from now on, lower tokens are rejected.
-- No row: another worker has a newer token.
UPDATE "{{store}}" SET fence = :'token'
WHERE id = 1 AND fence <= :'token'
RETURNING state \gset

-- Write. No row: rejected, another worker has a newer token. Stop the work.
-- Use <= and not <: otherwise, the holder's own second write is rejected.
UPDATE "{{store}}" SET state = 'done', fence = :'token'
WHERE id = 1 AND fence <= :'token'
RETURNING state \gset
