//! Runs the code of remedies against the case that each is meant to stop, and also without its deciding part.

use document::remedies::RemedyKind;

use super::servers::Server;
use super::{REDIS_TOKEN, before, lock};
use crate::scripts::{document, prints, stops};

const TRANSACTION: &str = "kind = 'postgres-advisory', scope = 'transaction'";
const UNIQUE_KEY: &str = "kind = 'external-api', idempotency = { retention = '10000h' }";
const IDLE_TIMEOUT: &str = "SET LOCAL idle_in_transaction_session_timeout";

/// Returns the code for a lock and for a store with these keys.
fn samples(lock: &str, store: &str) -> [String; 2] {
    let code = scenario::code::code(&document(lock, store).scenario().unwrap());
    [code[0].text.clone(), code[1].text.clone()]
}

/// Lets a script stand still before a line, until a second copy with the token 6 has ended.
fn with_second_copy(script: &str, line: &str) -> String {
    let second = "\\if :{?second}\n\\else\n\
                  \\! psql -X -v second=1 -v token=6 -f script.sql; echo second copy: $?\n\\endif";
    format!("\\if :{{?second}}\n\\else\n\\set token 5\n\\endif\n{}", before(script, line, second))
}

fn without(script: &str, statement: &str) -> String {
    script.lines().filter(|line| !line.starts_with(statement)).flat_map(|line| [line, "\n"]).collect()
}

#[test]
fn only_a_lock_in_a_transaction_excludes_others_behind_a_pooler() {
    let postgres = Server::postgres();
    let pooler = postgres.pgbouncer("transaction");
    let transaction = with_second_copy(&lock(TRANSACTION), "-- Release");
    for server in [&postgres, &pooler] {
        prints(&server.run(&transaction), "second copy: 3");
        stops(&server.run(&without(&transaction, "BEGIN")), "no rows");
    }
    let session = with_second_copy(&lock("kind = 'postgres-advisory'"), "-- Release");
    prints(&postgres.pgbouncer("session").run(&session), "second copy: 3");
    prints(&postgres.pgbouncer("transaction").run(&session), "second copy: 0");
}

/// *New* has a store that checks nothing for this system.
#[test]
fn behind_a_pooler_the_locks_database_takes_the_writes_of_two_holders() {
    let postgres = Server::postgres();
    let [lock, store] = samples("kind = 'postgres-advisory'", "kind = 'session-checked'");
    let script = with_second_copy(&before(&lock, "-- Release", &store), "-- Release");
    prints(&postgres.run(&script), "second copy: 3");
    prints(&postgres.pgbouncer("transaction").run(&script), "second copy: 0");
}

#[test]
fn a_write_needs_the_lock_of_its_transaction_and_keeps_it() {
    let postgres = Server::postgres();
    let pooler = postgres.pgbouncer("transaction");
    let [lock, store] = samples(TRANSACTION, "kind = 'session-checked'");
    stops(&pooler.run(&store), "no rows");
    let run = |store: &str| pooler.run(&with_second_copy(&before(&lock, "-- Release", store), "-- Release"));
    prints(&run(&store), "second copy: 3");
    prints(&pooler.run("SELECT state FROM billing"), "done");
    let [_, committing] = samples("kind = 'postgres-advisory'", "kind = 'session-checked'");
    prints(&run(&committing), "second copy: 0");
}

#[test]
fn a_store_that_commits_keeps_a_transactions_lock_only_on_a_second_connection() {
    let postgres = Server::postgres();
    let pooler = postgres.pgbouncer("transaction");
    for store in [UNIQUE_KEY, "kind = 'sql'"] {
        let [lock, store] = samples(TRANSACTION, store);
        let run = |work: &str| {
            prints(&pooler.run("DROP TABLE IF EXISTS billing, fences"), "DROP TABLE");
            let holder = with_second_copy(&before(&lock, "-- A COMMIT here", work), "-- Release");
            pooler.run(&format!("\\set item 1\n\\if :{{?store}}\n{store}\\else\n{holder}\\endif\n"))
        };
        stops(&run(&store), "no rows");
        prints(&run("\\! psql -X -v store=1 -v token=5 -f script.sql"), "second copy: 3");
        prints(&pooler.run("SELECT state FROM billing"), "done");
    }
}

#[test]
fn a_lost_lock_rolls_back_the_writes_of_its_transaction() {
    let postgres = Server::postgres();
    let [lock, store] = samples(TRANSACTION, "kind = 'session-checked'");
    prints(&postgres.run("CREATE TABLE billing (id bigint PRIMARY KEY, state text)"), "CREATE TABLE");
    prints(&postgres.run(&before(&lock, "-- Release", &format!("{store}\\quit"))), "INSERT 0 1");
    prints(&postgres.run("SELECT 'rows: ' || count(*) FROM billing"), "rows: 0");
}

#[test]
fn a_unique_key_skips_the_other_writes_of_a_repeated_item() {
    const PAY: &str = "UPDATE account SET balance = balance + 100;";
    let [_, store] = samples("kind = 'redis'", UNIQUE_KEY);
    let postgres = Server::postgres();
    for (place, balance) in [("-- Put the item's", "100"), ("COMMIT;", "200")] {
        let payment = before(&store, place, PAY);
        let script = format!(
            "DROP TABLE IF EXISTS billing, account; CREATE TABLE account AS SELECT 0 AS balance;\n\
             \\set item 1\n{payment}{payment}SELECT balance FROM account;"
        );
        prints(&postgres.run(&script), balance);
    }
}

#[test]
fn a_pause_before_the_commit_does_not_block_the_next_holder() {
    let postgres = Server::postgres();
    let [row_lock, row_check] = samples("kind = 'postgres-row', ttl = '3s'", "kind = 'session-checked'");
    // The next holder comes when the lease has expired.
    let row_lock = before(&row_lock, "-- Acquire", "\\if :{?second}\n\\! sleep 3\n\\endif");
    let [_, fence] = samples("kind = 'etcd', ttl = '3s'", "kind = 'sql'");
    let [_, unique_key] = samples("kind = 'etcd', ttl = '3s'", UNIQUE_KEY);
    for sample in [fence, unique_key, before(&row_lock, "-- Release", &row_check)] {
        let run = |sample: &str| {
            prints(&postgres.run("DROP TABLE IF EXISTS billing, fences, locks"), "DROP TABLE");
            postgres.run(&with_second_copy(
                &format!("SET lock_timeout = '4s';\n\\set item 1\n{sample}"),
                "COMMIT;",
            ))
        };
        stops(&run(&sample), "second copy: 0");
        prints(&run(&without(&sample, IDLE_TIMEOUT)), "second copy: 3");
    }
}

#[test]
fn a_transaction_has_time_for_its_writes_with_any_lease() {
    let postgres = Server::postgres();
    for lock in ["kind = 'postgres-advisory'", "kind = 'redis', ttl = '5000h'"] {
        let [_, store] = samples(lock, "kind = 'sql'");
        prints(
            &postgres.run(&format!("\\set token 5\n{}", before(&store, "COMMIT;", "\\! sleep 0.2"))),
            "COMMIT",
        );
    }
}

#[test]
fn redis_keeps_its_counter_when_persistence_is_turned_on() {
    let document = document(REDIS_TOKEN, "kind = 'fenced-row'");
    let remedy = document.remedy(&document.scenario().unwrap(), RemedyKind::Persistence, None).unwrap();
    let only_in_file = "printf 'appendonly yes\\nappendfsync always\\n' >> redis.conf";
    let acquire = before(&lock(REDIS_TOKEN), "# Renew", "echo token $token");
    for (change, next) in
        [(remedy.texts[0].text.as_str(), "token 35"), (only_in_file, "token 1"), ("", "token 34")]
    {
        for redis in [Server::redis(), Server::redis_6()] {
            // The delay stands for a large data set, which takes time to write.
            let data = "redis-cli SET 'token:{lock:job}' 33; redis-cli SAVE; redis-cli CONFIG SET rdb-key-save-delay 500000";
            prints(&redis.run(&format!("{data}\n{change}\n{acquire}")), "token 34");
            prints(&redis.crashed_redis().run(&acquire), next);
        }
    }
}
