//! Edge cases that the built-in scenarios don't cover, as short scenarios. The expected numbers
//! follow from the behaviour of the real systems.

use fencepost_tests::run_text;
use scenario::Run;
use scenario::facts::{SweepKind, WriteKind};

use super::run::ms;

/// Runs two workers with the same job of five items, one second each. B starts at `b_starts`.
fn job(lock: &str, store: &str, b_starts: &str, rest: &str) -> Run {
    run_text(&format!(
        r#"
version = 1
title   = "A job"
duration = "60s"
[lock]
{lock}
[[store]]
name = "db"
{store}
[[worker]]
name    = "A"
program = [
  {{ acquire = "job" }},
  {{ claim = "db" }},
  {{ items = 5, steps = [ {{ work = "1s" }}, {{ write = "db", effects = 10 }} ] }},
  {{ finish = "db" }},
  {{ release = "job" }},
]
[[worker]]
name  = "B"
extends  = "A"
start = "{b_starts}"
{rest}
"#
    ))
}

fn events_of(run: &Run, kind: &str) -> Vec<(u64, String)> {
    let of_kind = run.events.iter().filter(|event| event.kind.name() == kind);
    of_kind.map(|event| (ms(event.at), event.text.clone())).collect()
}

const REPLICATED: &str = r#"kind = "redis-replicated"
ttl = "10s"
down_after = "5s"
token = "counter""#;

/// Redisson releases the lock if too few replicas have the key. Otherwise, the key would block all
/// workers for the length of a lease.
#[test]
fn a_key_that_too_few_replicas_have_keeps_nobody_out() {
    let lock = format!("{REPLICATED}\nwait = 2\nwait_timeout = \"500ms\"");
    let cut = r#"[[fault]]
id = "cut"
kind = "partition"
from = "n3"
to = "lock"
at = "0s"
for = "2s""#;
    let run = job(&lock, "kind = \"unfenced\"", "30s", cut);
    let first = run.facts.leases.first().expect("a first grant");
    assert!(
        events_of(&run, "acquired")[0].1.starts_with("A is granted the lock (token 1) but never holds it")
    );
    assert_eq!(first.ended.map(|(at, _)| ms(at)), Some(503), "released after the answer at 502 ms");
    let a = run.facts.beliefs.first().expect("A acquires the lock later");
    assert!((2_000..3_000).contains(&ms(a.from)), "{:?}", a.from);
}

#[test]
fn a_wait_that_always_ends_before_the_lag_is_not_blamed_on_one_lease() {
    let lock = format!("{REPLICATED}\nlag = \"3s\"\nwait = 1\nwait_timeout = \"500ms\"");
    let run = job(&lock, "kind = \"unfenced\"", "1s", "");
    let attempts = run.facts.leases.iter().filter(|lease| lease.ended.is_some()).count();
    assert!(run.facts.beliefs.is_empty() && attempts > 100, "{attempts}");
    let longest = run.focus.wait.iter().max_by_key(|part| part.length()).expect("nobody works");
    let within =
        run.facts.leases.iter().filter(|lease| (longest.from..longest.until).contains(&lease.granted));
    assert_eq!((within.count(), &run.focus.cause), (attempts, &longest.text));
}

/// The empty state of a restarted former primary does not count as lost: the new primary has the
/// data.
#[test]
fn an_old_primary_that_comes_up_empty_has_forgotten_nothing_that_the_new_one_keeps() {
    let crash = r#"[[fault]]
id = "crash"
kind = "crash"
on = "n1"
at = "1s"
for = "8s""#;
    // n2 is promoted at 6 s and has A's lock, so A renews via n2.
    let lock = REPLICATED.replace("5s", "4s");
    let run = job(&lock, "kind = \"unfenced\"\ndisk_latency = \"1s\"", "30s", crash);
    assert_eq!(events_of(&run, "forgotten"), []);
    assert_eq!((run.verdict.lost_acks, run.verdict.stale_accepted), (0, 0));
    let renewed = events_of(&run, "renewed");
    assert!(renewed.iter().any(|(_, text)| text.starts_with("A renews via n2")), "{renewed:?}");
}

/// The lease expires at the new primary, which did not receive the renewal sent to the old one.
#[test]
fn a_lease_that_two_primaries_keep_is_ended_by_the_one_that_ends_it() {
    let cut = r#"[[fault]]
id = "cut"
kind = "partition"
from = ["n1", "A"]
to = ["n2", "n3", "B"]
at = "1s"
for = "30s""#;
    let run = job(REPLICATED, "kind = \"unfenced\"\ndisk_latency = \"1s\"", "500ms", cut);
    let expired = run.events.iter().find(|event| event.kind.name() == "expired").expect("the lease expires");
    assert_eq!(Some(expired.process), run.topology.process("n2"));
}

/// A producer's retry has the sequence number of the original request (idempotence, which a
/// transactional id implies).
#[test]
fn a_lost_answer_makes_no_duplicates_at_kafka() {
    let cut = r#"[[fault]]
id = "cut"
kind = "partition"
from = "db"
to = "A"
both_ways = false
at = { after = "A writes", nth = 2, plus = "100us" }
for = "1200ms""#;
    let duplicates = |store| job("kind = \"etcd\"\nttl = \"10s\"", store, "30s", cut).verdict.duplicates;
    assert_eq!(duplicates("kind = \"kafka\""), 0);
    assert_eq!(duplicates("kind = \"unfenced\""), 20, "applied three times without a comparison");
}

/// No statement of a transaction is acknowledged before its commit.
#[test]
fn a_transaction_that_a_crash_of_the_server_rolls_back_loses_no_acknowledged_write() {
    let run = run_text(
        r#"
version = 1
title   = "A row lock"
duration = "30s"
[lock]
kind = "none"
[[store]]
name  = "db"
kind  = "sql"
claim = "row-lock"
[[worker]]
name    = "A"
program = [
  { claim = "db" },
  { items = 4, steps = [ { work = "1s" }, { write = "db", effects = 10 } ] },
  { finish = "db" },
]
[[fault]]
id   = "crash"
kind = "crash"
on   = "db"
at   = "2500ms"
for  = "1s"
"#,
    );
    assert_eq!(run.verdict.lost_acks, 0);
    assert_eq!(run.facts.writes.iter().filter(|write| write.accepted).count(), 0);
}

/// A disk that persisted nothing loses the acknowledged writes at the first restart; the next
/// restart does not count them again.
#[test]
fn what_a_restart_has_lost_the_next_does_not_lose_again() {
    let faults = r#"[[fault]]
id = "loss"
kind = "lost-writes"
on = "db"
at = "1500ms"
for = "1900ms"
[[fault]]
id = "crash"
kind = "crash"
on = "db"
at = "3300ms"
for = "100ms"
[[fault]]
id = "again"
kind = "crash"
on = "db"
at = "3800ms"
for = "100ms""#;
    let lost = |faults: &str| {
        job("kind = \"etcd\"\nttl = \"10s\"", "kind = \"unfenced\"", "30s", faults).verdict.lost_acks
    };
    let (once, _) = faults.split_once("[[fault]]\nid = \"again\"").expect("three faults");
    assert_eq!((lost(once), lost(faults)), (2, 2));
}

const DIES: &str = r#"[[sweeper]]
name = "sweeper"
store = "db"
every = "2s"
[[fault]]
id = "dies"
kind = "crash"
on = "A"
at = "2500ms""#;

/// The sweeper also re-queues abandoned claims that have no token.
#[test]
fn a_sweeper_puts_back_what_was_claimed_without_a_token() {
    for lock in [
        "kind = \"redis\"\nttl = \"5s\"",
        "kind = \"redlock\"\nttl = \"5s\"",
        "kind = \"dynamodb-lock-client\"\nttl = \"5s\"",
        "kind = \"postgres-advisory\"",
    ] {
        let run = job(lock, "kind = \"unfenced\"", "40s", DIES);
        let found: Vec<_> = run.facts.sweeps.iter().map(|sweep| (sweep.owner, sweep.kind)).collect();
        let twice = [(None, SweepKind::OrphanSeen), (None, SweepKind::OrphanConfirmed)];
        assert!(found.windows(2).any(|pair| pair == twice), "{lock}: {found:?}");
        let requeued = run.facts.writes.iter().find(|write| write.kind == WriteKind::Requeue);
        assert!(requeued.is_some_and(|write| write.accepted), "{lock}");
    }
}

/// B claims the row between the sweeper's check and its re-queue, which the store then rejects.
#[test]
fn a_claim_without_a_token_is_not_put_back_when_another_has_taken_it_over() {
    let slow = r#"[[fault]]
id = "slow"
kind = "pause"
on = "sweeper"
point = "before-send"
at = "10003ms"
for = "1500ms""#;
    let rest = format!("{DIES}\n{slow}");
    // The key expires at 6.667 s; the sweeper finds the orphan at 8 s and confirms it at 10.004 s.
    let run = job("kind = \"redis\"\nttl = \"5s\"", "kind = \"unfenced\"", "10500ms", &rest);
    let requeued = run.facts.writes.iter().find(|write| write.kind == WriteKind::Requeue);
    assert!(requeued.is_some_and(|write| !write.accepted), "{:?}", run.events);
}

#[test]
fn a_claim_without_a_token_that_nobody_finishes_is_unfinished() {
    let dies = DIES.split_once("[[fault]]").map_or("", |(_, fault)| fault);
    let run =
        job("kind = \"redis\"\nttl = \"5s\"", "kind = \"unfenced\"", "59s", &format!("[[fault]]{dies}"));
    let before =
        job("kind = \"redis\"\nttl = \"5s\"", "kind = \"unfenced\"", "30s", &format!("[[fault]]{dies}"));
    assert_eq!(
        (run.verdict.unfinished, before.verdict.unfinished),
        (0, 0),
        "B holds the job or has finished it"
    );
    let alone = format!("[[fault]]{dies}\n[[fault]]\nid = \"b\"\nkind = \"crash\"\non = \"B\"\nat = \"0s\"");
    let run = job("kind = \"redis\"\nttl = \"5s\"", "kind = \"unfenced\"", "30s", &alone);
    assert_eq!(run.verdict.unfinished, 3, "A has written two of five items");
}

/// The lease has expired long before. The deletion removes the item, and with it the epoch.
#[test]
fn an_item_that_dynamodb_deletes_is_told_as_that() {
    let lock = "kind = \"dynamodb-item\"\nttl = \"5s\"\ndeleted_after = \"3s\"\nepoch = 41";
    let dies = DIES.split_once("[[fault]]").map_or("", |(_, fault)| fault);
    let run = job(lock, "kind = \"unfenced\"", "20s", &format!("[[fault]]{dies}"));
    let (_, text) = &events_of(&run, "expired")[0];
    assert_eq!(text, "DynamoDB's TTL deletes A's item: epochs start at 1 again");
}
