//! Numbers of the verdict in small scenarios.

use document::Document;
use kernel::Span;
use scenario::{Run, Tone, simulate};

/// Workers and faults as TOML, with a lock service and the fenced stores `a` and `b`.
fn run(lock: &str, rest: &str) -> Run {
    let text = format!(
        "version = 1\ntitle = \"t\"\nduration = \"60s\"\nlock = {{ {lock} }}\n\
         store = [{{ name = \"a\", kind = \"fenced-row\" }}, {{ name = \"b\", kind = \"unfenced\" }}]\n{rest}"
    );
    let document = Document::parse(&text).unwrap_or_else(|problems| panic!("{problems}\n{text}"));
    simulate(&document.scenario().unwrap_or_else(|problems| panic!("{problems}\n{text}")))
}

/// Two workers with the same job of ten items, one second each.
fn two_workers(settings: &str, faults: &str) -> String {
    let program = "program = [{ acquire = \"job\" }, { claim = \"a\" }, \
                   { items = 10, steps = [{ work = \"1s\" }, { write = \"a\" }] }, { finish = \"a\" }, { release = \"job\" }]";
    format!(
        "worker = [{{ name = \"A\", {settings} {program} }}, {{ name = \"B\", start = \"500ms\", {program} }}]\n\
         fault = [{faults}]"
    )
}

/// Returns a time in tenths of a second: message delays do not matter here.
fn tenths(span: Span) -> u64 {
    (span.as_micros() + 50_000) / 100_000
}

const ETCD: &str = "kind = \"etcd\", ttl = \"5s\"";
const DIES: &str = "{ id = \"dies\", kind = \"crash\", on = \"A\", at = \"3s\" }";

/// Returns the time between an instant and the start of B's first belief.
fn until_b_holds(run: &Run, from: u64) -> u64 {
    let b = run.topology.process("B").expect("B is there");
    let belief = run.facts.beliefs.iter().find(|belief| belief.worker == b).expect("B acquires the lock");
    tenths(belief.from.since(kernel::SimTime::from_secs(from)))
}

#[test]
fn a_dead_holder_leaves_a_gap_while_the_record_still_names_it() {
    for lock in [ETCD, "kind = \"kubernetes\"", "kind = \"redis\", token = \"counter\", ttl = \"5s\""] {
        let run = run(lock, &two_workers("", DIES));
        let takeover = until_b_holds(&run, 3);
        assert!(takeover > 15, "{lock}: the record names A for some time");
        assert_eq!(tenths(run.verdict.longest_takeover), takeover, "{lock}");
        assert_eq!(tenths(run.verdict.gap), takeover, "{lock}");
    }
}

#[test]
fn a_paused_holder_leaves_a_gap_even_if_its_sidecar_renews() {
    let pause = "{ id = \"gc\", kind = \"pause\", on = \"A\", at = \"3s\", for = \"20s\" }";
    let run = run(ETCD, &two_workers("sidecar = \"agent\",", pause));
    assert_eq!(tenths(run.verdict.longest_takeover), 200);
}

/// A finishes after one second and keeps the lock; its client renews the lease until the end.
#[test]
fn a_finished_holder_leaves_a_gap() {
    let workers = "worker = [{ name = \"A\", program = [{ acquire = \"job\" }, { work = \"1s\" }] }, \
                   { name = \"B\", start = \"500ms\", program = [{ acquire = \"job\" }] }]";
    assert_eq!(tenths(run(ETCD, workers).verdict.gap), 590);
}

/// A is paused until long after B has taken over. B finishes its program without a release.
#[test]
fn a_belief_ends_with_its_program() {
    let workers = "worker = [{ name = \"A\", program = [{ acquire = \"job\" }, { work = \"30s\" }] }, \
                   { name = \"B\", program = [{ acquire = \"job\" }, { work = \"2s\" }] }]\n\
                   fault = [{ id = \"gc\", kind = \"pause\", on = \"A\", at = \"1s\", for = \"40s\" }]";
    let run = run(ETCD, workers);
    assert_eq!((tenths(run.verdict.overlap), tenths(run.verdict.concurrent_holders)), (20, 0));
}

/// Without its sidecar, A works on until the fence rejects its write.
#[test]
fn a_worker_without_its_sidecar_still_acts() {
    let dies = "{ id = \"dies\", kind = \"crash\", on = \"agent\", at = \"3500ms\" }";
    let run = run(ETCD, &two_workers("sidecar = \"agent\",", dies));
    assert!(run.verdict.stale_rejected > 0);
    let b = until_b_holds(&run, 0);
    let rejected = run.facts.writes.iter().find(|write| write.stale).expect("A's write is stale");
    let until = tenths(rejected.at.since(kernel::SimTime::ZERO));
    assert_eq!(tenths(run.verdict.concurrent_holders), until - b);
    assert_eq!(run.verdict.overlap, run.verdict.concurrent_holders);
}

#[test]
fn writes_next_to_the_holder_are_counted() {
    let workers = |lock: &str| {
        format!(
            "worker = [{{ name = \"A\", program = [{{ acquire = \"{lock}\" }}, {{ work = \"10s\" }}, {{ release = \"{lock}\" }}] }}, \
             {{ name = \"B\", start = \"1s\", program = [{{ write = \"b\" }}, {{ write = \"b\" }}, {{ work = \"20s\" }}, {{ write = \"b\" }}] }}]"
        )
    };
    let unlocked = run(ETCD, &workers("job"));
    assert_eq!(unlocked.verdict.unlocked_accepted, 2, "the third write comes after the release");
    assert_eq!(unlocked.headline.tone, Tone::Bad);
    assert_eq!(unlocked.headline.sentence, "2 writes accepted without the lock.");
    let without_locks = "worker = [{ name = \"A\", program = [{ write = \"b\" }] }, \
                         { name = \"B\", program = [{ write = \"b\" }] }]";
    assert_eq!(run("kind = \"none\"", without_locks).verdict.unlocked_accepted, 0);
}

#[test]
fn the_same_term_for_the_same_leader_is_no_regression() {
    let again = "{ acquire = \"job\" }, { work = \"1s\" }, { release = \"job\" }";
    let worker = |name: &str| format!("{{ name = \"{name}\", program = [{again}, {again}, {again}] }}");
    let raft = "kind = \"raft\", nodes = [\"n1\", \"n2\", \"n3\"]";
    let alone = run(raft, &format!("worker = [{}]", worker("A")));
    let tokens: Vec<_> = alone.facts.leases.iter().map(|lease| lease.token).collect();
    assert_eq!((tokens.len(), alone.verdict.token_regressions), (3, 0), "{tokens:?}");
    assert!(tokens.iter().all(|token| *token == tokens[0]));
    assert_eq!(alone.headline.tone, Tone::Plain);
    // No other service issues a token twice.
    for kind in document::model::KINDS {
        let run = run(&format!("kind = \"{}\"", kind.name), &format!("worker = [{}]", worker("A")));
        assert_eq!(run.verdict.token_regressions, 0, "{}", kind.name);
    }
    // A and D ask the same node, so the term does not tell them apart.
    let shared = format!("worker = [{}]", ["A", "B", "C", "D"].map(worker).join(", "));
    assert!(run(raft, &shared).verdict.token_regressions > 0);
}

/// Redis restarts without its counter. The only worker gets its first token again.
#[test]
fn a_lost_counter_is_a_regression_even_for_the_same_worker() {
    let again = "{ acquire = \"job\" }, { work = \"1s\" }, { release = \"job\" }";
    let rest = format!(
        "worker = [{{ name = \"A\", program = [{again}, {{ work = \"10s\" }}, {again}] }}]\n\
         fault = [{{ id = \"x\", kind = \"crash\", on = \"r1\", at = \"5s\", for = \"1s\" }}]"
    );
    let run = run("kind = \"redis\", nodes = [\"r1\"], token = \"counter\", persistence = \"none\"", &rest);
    assert_eq!(run.verdict.token_regressions, 1);
}

#[test]
fn work_that_no_worker_will_do_is_unfinished() {
    let both_die =
        format!("{DIES}, {}", DIES.replace("dies", "b").replace("\"A\"", "\"B\"").replace("3s", "12s"));
    let left = run(ETCD, &two_workers("", &both_die));
    let done = left.facts.rows.last().map_or(0, |row| row.done);
    assert_eq!(left.verdict.unfinished, u64::from(10 - done));
    assert_eq!(left.headline.tone, Tone::Fault);
    let sentence = format!("Only {done} of 10 items were written: no worker is left to finish the work.");
    assert_eq!(left.headline.sentence, sentence + " Nobody worked for the last 48 s of the run.");
    // B takes over, or is still at work when the simulation ends.
    assert_eq!(run(ETCD, &two_workers("", DIES)).verdict.unfinished, 0);
    let slow = two_workers("", DIES).replace("work = \"1s\"", "work = \"20s\"");
    assert_eq!(run(ETCD, &slow).verdict.unfinished, 0);
}

/// The sidecar of the dead A renews its lock forever, so B never gets it.
#[test]
fn a_worker_that_waits_forever_finishes_nothing() {
    let run = run(ETCD, &two_workers("sidecar = \"agent\",", DIES));
    assert_eq!(run.verdict.unfinished, 8);
    assert_eq!(tenths(run.verdict.longest_takeover), 570);
    let because = "B waited for the lock from 0.5 s on; A was down from 3 s on.";
    assert_eq!(run.headline.because, because);
}

/// A loses its second lock to a rejected write and restarts its program. It still holds the first.
#[test]
fn a_restarted_program_uses_the_locks_that_it_still_holds() {
    let text = r#"
        version = 1
        title = "t"
        duration = "70s"
        lock = { kind = "etcd" }
        store = [
          { name = "a", kind = "fenced-row", lock = "one" },
          { name = "b", kind = "fenced-row", lock = "two", equal_token = "rejected" },
        ]
        worker = [{ name = "A", on_rejected_write = "restart", program = [
          { acquire = "one" }, { acquire = "two" }, { claim = "a" }, { claim = "b" }, { write = "b" },
        ] }]"#;
    let run = simulate(&Document::parse(text).unwrap().scenario().unwrap());
    let a = run.topology.process("a").unwrap();
    let claims: Vec<_> = run.facts.writes.iter().filter(|write| write.store == a).collect();
    assert!(claims.len() > 1 && claims.iter().all(|claim| claim.accepted), "{claims:?}");
}
