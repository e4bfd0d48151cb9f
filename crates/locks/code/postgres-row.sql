-- Lock "{{lock}}" in PostgreSQL: a row with an expiry time and a token (psql)
-- Run this with psql -f. It then ends at an error, and when \gset gets no row.
\set ON_ERROR_STOP on
-- A statement must not wait for a locked row until the lease has expired.
SET statement_timeout = {{timeout_ms}};

CREATE TABLE IF NOT EXISTS locks (
  name text PRIMARY KEY, holder text,
  expires_at timestamptz NOT NULL, token bigint NOT NULL
);

-- Acquire, and commit before the work begins. No row: another worker holds the lock.
-- Not now(): that is the start of the transaction, which may have waited for the row.
INSERT INTO locks AS l (name, holder, expires_at, token)
VALUES ('{{lock}}', '{{worker}}', clock_timestamp() + interval '{{ttl_ms}} ms', 1)
ON CONFLICT (name) DO UPDATE
  SET holder = excluded.holder,
      expires_at = clock_timestamp() + interval '{{ttl_ms}} ms',
      token = l.token + 1
  WHERE l.expires_at < clock_timestamp()
RETURNING token \gset

-- Renew every {{renew_ms}} ms during the work. No row: the lock is lost, stop the work.
-- Also stop it after {{timeout_ms}} ms without an answer: psql waits for a silent server.
UPDATE locks SET expires_at = clock_timestamp() + interval '{{ttl_ms}} ms'
WHERE name = '{{lock}}' AND token = :'token' AND expires_at >= clock_timestamp()
RETURNING token \gset

-- Release. Keep the row: without it, the next token would be 1 again.
UPDATE locks SET holder = NULL, expires_at = '-infinity'
WHERE name = '{{lock}}' AND token = :'token';
