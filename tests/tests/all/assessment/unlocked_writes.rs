//! A write without the lock does no damage if a version check lets only one of two writes take effect.

use fencepost_tests::documents::untitled;
use fencepost_tests::explained::text_of;
use fencepost_tests::golden;
use scenario::{Colour, Data, Move, Run, Tone, Trial, simulate};

const READ: &str = "{ read = 'db' }";
const CLAIM: &str = "{ claim = 'db' }";
const WORK: &str = "{ work = '1s' }";
const WRITE: &str = "{ write = 'db' }";
const REPLACE: &str = "{ write = 'db', effects = 0 }";
const ACQUIRE: &str = "{ acquire = 'job' }";
const RELEASE: &str = "{ release = 'job' }";

/// A runs its steps without the lock from 0.1 s on. B has the lock from the start, for all of its own steps.
fn beside_holder(store: &str, unlocked: &[&str], locked: &[&str], changes: &[(&str, &str)]) -> Run {
    let (unlocked, locked) = (unlocked.join(", "), locked.join(", "));
    let text = format!(
        r#"
        duration = "30s"
        lock = {{ kind = "etcd", ttl = "10s" }}
        store = [{{ name = "db", kind = "{store}" }}]
        worker = [
          {{ name = "A", start = "100ms", program = [{unlocked}] }},
          {{ name = "B", program = [{ACQUIRE}, {locked}, {RELEASE}] }},
        ]
        "#
    );
    simulate(&untitled(&text, changes).scenario().unwrap())
}

/// Checks that everything that judges a run with an unlocked write agrees.
#[track_caller]
fn check(run: &Run, data: Data) {
    let (is_damaged, text) = (data == Data::Damaged, text_of(run));
    assert!(run.verdict.unlocked_accepted > 0, "{text}");
    assert_eq!((run.assessment.data, run.assessment.is_unsafe), (data, is_damaged), "{text}");
    assert_eq!(Trial::new(&run.scenario).settle().assessment.data, data, "{text}");
    let rating = if is_damaged { (Colour::Red, Tone::Bad) } else { (Colour::Amber, Tone::Fault) };
    assert_eq!((run.banner(Move::Opened).colour, run.headline.tone), rating, "{text}");
}

fn first_of_two(store: &str, changes: &[(&str, &str)]) -> Run {
    beside_holder(store, &[READ, WORK, WRITE], &[READ, WORK, WORK, WRITE], changes)
}

/// Only a program with a lock may claim, so A has the lock for a moment before B starts.
fn after_claim(store: &str) -> Run {
    let unlocked = [ACQUIRE, RELEASE, "{ work = '500ms' }", CLAIM, WORK, WRITE];
    beside_holder(store, &unlocked, &[CLAIM, WORK, WORK, WRITE], &[("worker.B.start", "200ms")])
}

fn before_read() -> Run {
    beside_holder("versioned-row", &[READ, WORK, WRITE], &[WORK, WORK, READ, WORK, WRITE], &[])
}

#[test]
fn the_first_of_two_writes_needs_no_lock() {
    for store in ["versioned-row", "s3-manifest", "stream"] {
        let run = first_of_two(store, &[]);
        check(&run, Data::Intact);
        assert_eq!((run.verdict.unlocked_accepted, run.verdict.valid_rejected), (1, 1), "{store}");
    }
    for store in ["versioned-row", "s3-manifest", "stream", "journal", "kafka"] {
        check(&after_claim(store), Data::Intact);
    }
}

#[test]
fn a_holder_that_works_on_the_unlocked_write_loses_nothing() {
    check(&before_read(), Data::Intact);
}

#[test]
fn a_store_without_an_atomic_check_is_damaged() {
    check(&first_of_two("versioned-row", &[("store.db.check_gap", "10ms")]), Data::Damaged);
    // These Kafka producers have no epoch.
    for store in ["unfenced", "kafka"] {
        check(
            &beside_holder(store, &[READ, WORK, REPLACE], &[READ, WORK, WORK, REPLACE], &[]),
            Data::Damaged,
        );
    }
}

#[test]
fn an_unlocked_writer_that_rereads_after_its_work_does_damage() {
    let unlocked = [READ, WORK, WORK, READ, WRITE];
    check(&beside_holder("versioned-row", &unlocked, &[READ, WORK, WRITE, WORK, WORK], &[]), Data::Damaged);
}

#[test]
fn a_holder_that_rereads_after_its_work_loses_the_unlocked_update() {
    for store in ["versioned-row", "s3-manifest", "stream"] {
        let run = beside_holder(store, &[READ, WORK, WRITE], &[READ, WORK, WORK, READ, WRITE], &[]);
        assert_eq!(run.verdict.duplicates, 0, "{store}");
        check(&run, Data::Damaged);
    }
}

#[test]
fn a_retry_after_a_rejection_needs_new_work() {
    let retry = |steps: &[&str]| {
        let locked = [&[READ, WORK, WORK, WRITE], steps].concat();
        let changes = [("worker.B.on_rejected_write", "ignore")];
        beside_holder("versioned-row", &[READ, WORK, WRITE], &locked, &changes)
    };
    check(&retry(&[READ, WRITE]), Data::Damaged);
    check(&retry(&[READ, WORK, WRITE]), Data::Intact);
}

#[test]
fn a_check_that_the_holder_never_meets_excuses_nothing() {
    let stores =
        [("store", "[{ name = 'db', kind = 'versioned-row' }, { name = 'west', kind = 'versioned-row' }]")];
    let locked = [READ, WORK, WORK, "{ write = 'west' }"];
    check(&beside_holder("versioned-row", &[READ, WORK, WRITE], &locked, &stores), Data::Damaged);
}

#[test]
fn a_harmless_write_without_the_lock_is_described() {
    let runs = [first_of_two("versioned-row", &[]), after_claim("journal"), before_read()];
    let texts = runs.map(Run::explained).map(|run| format!("{}\n{}\n", run.headline.data, text_of(&run)));
    golden::check("unlocked-writes.txt", &texts.join("\n"))
        .unwrap_or_else(|difference| panic!("{difference}"));
}
