-- Store "{{store}}" without a check (psql)
\set ON_ERROR_STOP on
CREATE TABLE IF NOT EXISTS "{{store}}" (id bigint PRIMARY KEY, state text NOT NULL);
INSERT INTO "{{store}}" VALUES (1, 'new') ON CONFLICT DO NOTHING;

-- This write checks no token: a late one overwrites newer data.
UPDATE "{{store}}"
SET state = 'done'
WHERE id = 1;
