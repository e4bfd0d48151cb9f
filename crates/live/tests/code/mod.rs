//! Runs the scripts of the tab *Code* as users copy them. They must not work without the lock, or
//! continue after an error.

mod patroni;
mod remedies;
mod servers;

use servers::Server;

use crate::scripts::{prints, sample, stops, store};

const REDIS: &str = "kind = 'redis', ttl = '10m'";
const REDIS_TOKEN: &str = "kind = 'redis', ttl = '10m', token = 'counter'";

fn lock(settings: &str) -> String {
    sample(settings, "unfenced")
}

/// Inserts a line before a comment of a script.
fn before(script: &str, comment: &str, line: &str) -> String {
    let (start, end) = script.split_once(comment).unwrap_or_else(|| panic!("no `{comment}` in {script}"));
    format!("{start}{line}\n{comment}{end}")
}

#[test]
fn redis_scripts_work_only_with_the_lock() {
    for (settings, lines) in [(REDIS, ["working"; 2]), (REDIS_TOKEN, ["working 1", "working 2"])] {
        let redis = Server::redis();
        let script = before(&lock(settings), "# Renew", "echo working $token");
        for line in lines {
            prints(&redis.run(&script), line);
        }
        // B takes over before the renewal, and then holds the lock.
        let lost = before(&lock(settings), "# Renew", "redis-cli SET lock:job B");
        stops(&redis.run(&before(&lost, "# Release", "echo working")), "OK");
        stops(&redis.run(&script), "");
        prints(&redis.run("redis-cli GET lock:job"), "B");
    }
}

#[test]
fn redis_scripts_work_in_cluster_mode() {
    let redis = Server::redis_cluster();
    for (settings, line) in [(REDIS, "working"), (REDIS_TOKEN, "working 1"), (REDIS_TOKEN, "working 2")] {
        prints(&redis.run(&before(&lock(settings), "# Release", "echo working $token")), line);
    }
}

#[test]
fn an_error_of_redis_is_no_grant() {
    for (command, error) in [
        ("CONFIG SET min-replicas-to-write 1", "NOREPLICAS"),
        ("CONFIG SET maxmemory 1", "OOM"),
        ("CONFIG SET requirepass secret", "NOAUTH"),
        ("SHUTDOWN", "Could not connect"),
    ] {
        let redis = Server::redis();
        assert!(redis.run(&format!("redis-cli {command}")).succeeded, "{command}");
        stops(&redis.run(&before(&lock(REDIS_TOKEN), "# Renew", "echo working")), error);
        stops(&redis.run(&before(&lock(REDIS), "# Renew", "echo working")), "");
    }
}

#[test]
fn redis_scripts_stop_if_the_server_is_silent() {
    std::thread::scope(|scope| {
        for token in ["", ", token = 'counter'"] {
            for (silent_at, work) in [("# Acquire", "# Renew"), ("# Renew", "# Release")] {
                scope.spawn(move || {
                    let script = lock(&format!("kind = 'redis', ttl = '9s'{token}"));
                    // After the pause, a script that has waited would get its answer and work.
                    let script = before(&script, silent_at, "redis-cli CLIENT PAUSE 6000");
                    stops(&Server::redis().run(&before(&script, work, "echo working")), "OK");
                });
            }
        }
    });
}

/// psql has no time limit of its own. Here the server is silent for a moment, and then closes the connection.
#[test]
fn sql_scripts_do_not_continue_without_an_answer() {
    const SILENCE: &str = "SELECT pg_backend_pid() AS backend \\gset\n\\setenv backend :backend\n\
        \\! kill -STOP $backend; (sleep 0.2; kill -TERM $backend; kill -CONT $backend) &";
    let postgres = Server::postgres();
    let (row, advisory) = (lock("kind = 'postgres-row', ttl = '10m'"), lock("kind = 'postgres-advisory'"));
    for (script, silent_at, work) in [
        (&row, "-- Acquire", "-- Renew"),
        (&row, "-- Renew", "-- Release"),
        (&advisory, "-- Acquire", "-- Run this regularly"),
        (&advisory, "-- Run this regularly", "-- Release"),
    ] {
        let script = before(&before(script, silent_at, SILENCE), work, "\\echo working");
        stops(&postgres.run(&script), "terminating connection");
    }
    for kind in ["fenced-row", "sql", "unfenced", "versioned-row"] {
        let script = format!("\\set token 5\n{SILENCE}\n{}\\echo working\n", store(kind));
        stops(&postgres.run(&script), "terminating connection");
    }
}

#[test]
fn the_script_for_a_row_works_only_with_the_lock() {
    let postgres = Server::postgres();
    let sample = lock("kind = 'postgres-row', ttl = '10m'");
    let script = before(&sample, "-- Renew", "\\echo working :token");
    prints(&postgres.run(&script), "working 1");
    prints(&postgres.run(&script), "working 2");
    let read_only = before(&script, "-- Acquire", "SET default_transaction_read_only = on;");
    stops(&postgres.run(&read_only), "read-only transaction");
    for loss in ["expires_at = '-infinity'", "holder = 'B', token = token + 1"] {
        let lost = before(&sample, "-- Renew", &format!("UPDATE locks SET {loss};"));
        stops(&postgres.run(&before(&lost, "-- Release", "\\echo working")), "no rows");
    }
    stops(&postgres.run(&script), "no rows");
    prints(&postgres.run("SELECT holder, token FROM locks"), "B|5");
}

#[test]
fn the_script_for_an_advisory_lock_works_only_with_the_lock() {
    const WORK: &str = "-- Run this regularly";
    let postgres = Server::postgres();
    let sample = lock("kind = 'postgres-advisory'");
    let script = before(&sample, WORK, "\\echo working");
    let free = postgres.run(&format!("{script}SELECT count(*) FROM pg_locks WHERE locktype = 'advisory'"));
    prints(&free, "working");
    prints(&free, "0");

    // The holder starts the same script in a second connection.
    let second = "\\if :{?second}\n\\echo working\n\\else\n\
                  \\! psql -X -v second=1 -f script.sql; echo exit $?\n\\endif";
    let held = postgres.run(&before(&sample, WORK, second));
    prints(&held, "exit 3");
    assert!(!held.text.contains("working"), "{held:?}");

    let forbid =
        "REVOKE ALL ON FUNCTION pg_try_advisory_lock(bigint) FROM PUBLIC; CREATE ROLE b; SET ROLE b;";
    stops(&postgres.run(&format!("{forbid}\n{script}")), "permission denied");
}

#[test]
fn sql_scripts_of_stores_stop_at_an_error() {
    let postgres = Server::postgres();
    for kind in ["fenced-row", "sql", "unfenced", "versioned-row"] {
        let script = format!("\\set token 5\n{}\\echo working\n", store(kind));
        prints(&postgres.run(&format!("DROP TABLE IF EXISTS billing;\n{script}")), "working");
        prints(&postgres.run("SELECT state FROM billing WHERE id = 1"), "done");
        stops(&postgres.run(&format!("SET default_transaction_read_only = on;\n{script}")), "read-only");
    }
}

#[test]
fn sql_scripts_of_stores_stop_at_a_rejected_write() {
    let postgres = Server::postgres();
    for (kind, write, takeover) in [
        ("fenced-row", "-- Write.", "UPDATE billing SET fence = 6;"),
        ("sql", "BEGIN;", "UPDATE fences SET token = 6;"),
        ("versioned-row", "-- Write.", "UPDATE billing SET version = version + 1;"),
    ] {
        let script = format!("DROP TABLE IF EXISTS billing;\n\\set token 5\n{}\\echo working\n", store(kind));
        stops(&postgres.run(&before(&script, write, takeover)), "no rows");
        prints(&postgres.run("SELECT count(*) FROM billing WHERE state = 'done'"), "0");
    }
}

#[test]
fn sql_scripts_do_not_begin_the_work_with_an_old_token() {
    let postgres = Server::postgres();
    for (kind, work) in [("fenced-row", "-- Write."), ("sql", "BEGIN;")] {
        let script = before(&store(kind), work, "\\echo working");
        prints(&postgres.run(&format!("DROP TABLE IF EXISTS billing;\n\\set token 34\n{script}")), "working");
        stops(&postgres.run(&format!("\\set token 33\n{script}")), "no rows");
        for token in [34, 100] {
            prints(&postgres.run(&format!("\\set token {token}\n{script}")), "working");
        }
    }
}

#[test]
fn sql_scripts_raise_the_fence_before_the_work() {
    let postgres = Server::postgres();
    for (kind, work, fence) in
        [("fenced-row", "-- Write.", "fence FROM billing"), ("sql", "BEGIN;", "token FROM fences")]
    {
        let script = before(&store(kind), work, &format!("SELECT 'fence', {fence};"));
        prints(&postgres.run(&format!("\\set token 5\n{script}")), "fence|5");
    }
}
