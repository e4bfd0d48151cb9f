-- Store "{{store}}" with a version that each write compares and increments (psql)
-- Run this with psql -f. It then ends at an error, and when \gset gets no row.
\set ON_ERROR_STOP on
CREATE TABLE IF NOT EXISTS "{{store}}" (
  id bigint PRIMARY KEY, state text NOT NULL, version bigint NOT NULL DEFAULT 1
);
INSERT INTO "{{store}}" (id, state) VALUES (1, 'new') ON CONFLICT DO NOTHING;

-- Read the version before the work. To claim the row, which shuts out the last holder at
-- once, use UPDATE ... SET version = version + 1 ... RETURNING state, version instead.
SELECT state, version FROM "{{store}}" WHERE id = 1 \gset

-- Write. No row: rejected, the row has changed since then. Stop the work, and read
-- again only after a new grant. A check of the lock is not enough: a pause can follow it.
UPDATE "{{store}}" SET state = 'done', version = version + 1
WHERE id = 1 AND version = :'version'
RETURNING version \gset
