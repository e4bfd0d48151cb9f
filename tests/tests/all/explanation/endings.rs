//! The ways in which a hold ends, and the faults that are named for it. `tests/golden/endings.txt` has the wording.

use document::Document;
use fencepost_tests::documents::untitled;
use fencepost_tests::golden;
use kernel::Span;
use scenario::facts::IncidentKind;
use scenario::{Run, simulate};

const JOB: &str = r#"
duration = "150s"
store = [{ name = "db", kind = "fenced-row" }]
[[worker]]
name = "A"
program = [{ acquire = "job" }, { claim = "db" }, { items = 5, steps = [{ work = "3s" }, { write = "db" }] }, { release = "job" }]
[[worker]]
name = "B"
extends = "A"
start = "500ms"
"#;
const UNFENCED: [(&str, &str); 2] = [
    ("store.db.kind", "unfenced"),
    (
        "worker.A.program",
        "[{ acquire = 'job' }, { read = 'db' }, { items = 1, steps = [{ work = '3s' }, { write = 'db' }] }, { release = 'job' }]",
    ),
];

fn job(lock: &str, changes: &[&[(&str, &str)]]) -> Document {
    untitled(&format!("lock = {{ {lock} }}{JOB}"), &changes.concat())
}

fn explained(document: &Document) -> Run {
    simulate(&document.scenario().unwrap_or_else(|problems| panic!("{problems}"))).explained()
}

fn minimum_hold(kind: &str, changes: &[(&str, &str)]) -> Run {
    let shedlock = [("worker.A.client", "shedlock"), ("worker.A.hold_at_least", "30s")];
    explained(&job(&format!("kind = '{kind}', ttl = '40s'"), &[&UNFENCED, &shedlock, changes]))
}

/// All servers have a fault of this kind, each `step` seconds after the previous one.
fn outage(lock: &str, kind: &str, step: f64) -> Run {
    let fault = |nth: u8| {
        let at = 4.0 + step * f64::from(nth - 1);
        format!("{{ id = 'f{nth}', kind = '{kind}', on = 'n{nth}', at = '{at}s', for = '17s' }}")
    };
    explained(&job(lock, &[&[("fault", &format!("[{}]", [1, 2, 3].map(fault).join(", ")))]]))
}

fn turned_away(lock: &str, start: &str) -> Run {
    let changes = [
        ("worker.A.wait", "skip"),
        ("worker.A.renew", "{ automatic = false, give_up = 'never' }"),
        ("worker.B.start", start),
        ("fault", "[{ id = 'f', kind = 'crash', on = 'A', at = '2s' }]"),
    ];
    explained(&job(lock, &[&UNFENCED, &changes]))
}

fn late_acknowledgement() -> Run {
    let changes = [
        ("worker.A.client", "bullmq"),
        ("lock.persistence", "always"),
        ("takeover_goal", "2m"),
        ("fault", "[{ id = 'f', kind = 'crash', on = 'n1', at = '2s', for = '41s' }]"),
    ];
    explained(&job("kind = 'message-queue'", &[&UNFENCED, &changes]))
}

#[test]
fn only_a_release_before_the_minimum_time_keeps_the_lock() {
    for kind in ["postgres-row", "dynamodb-item", "redis"] {
        let kept = |changes| {
            minimum_hold(kind, changes).facts.leases[0].kept_since.map(|at| at.as_micros() / 1_000_000)
        };
        assert_eq!(kept(&[]), Some(3), "{kind}");
        assert_eq!(kept(&[("worker.A.hold_at_least", "1s")]), None, "{kind}");
        assert_eq!(kept(&[("fault", "[{ id = 'f', kind = 'crash', on = 'A', at = '2s' }]")]), None, "{kind}");
    }
}

#[test]
fn an_outage_names_all_its_servers() {
    for (lock, kind) in [
        ("kind = 'consul', ttl = '10s', lock_delay = '5s'", "crash"),
        ("kind = 'etcd', ttl = '10s'", "pause"),
    ] {
        for step in [0.0, 0.2] {
            let run = outage(lock, kind, step);
            for text in [&run.focus.cause, &run.headline.because] {
                let named = ["n1", "n2", "n3"].into_iter().filter(|server| text.contains(server)).count();
                assert!(named == 0 || named == 3, "{text}");
            }
            assert!(run.headline.because.contains("n3"), "{}", run.headline.because);
        }
    }
}

#[test]
fn a_signal_is_placed_in_the_program_that_it_interrupts() {
    let shutdown = ("worker.A.shutdown", "[{ work = '9s' }, { write = 'db', effects = 0 }]");
    let unreleased = ("worker.A.program", "[{ acquire = 'job' }, { claim = 'db' }, { work = '1m' }]");
    let lines = |changes: &[(&str, &str)]| {
        let document = job("kind = 'etcd'", &[&[shutdown], changes]);
        let text = explore::fault_instructions(&document, &explained(&document)).unwrap();
        Vec::from_iter((1..12).filter(|line| text.contains(&format!("(line {line})"))))
    };
    let signal = ("fault", "[{ id = 'f', kind = 'terminate', on = 'A', at = '4s' }]");
    assert_eq!(lines(&[signal]), [2, 5]);
    assert_eq!(lines(&[signal, unreleased]), [2]);
}

#[test]
fn the_sentences_state_how_each_hold_ended() {
    let crash = ("fault", "[{ id = 'f', kind = 'crash', on = 'A', at = '6.03s' }]");
    let chubby = explained(&job("kind = 'chubby'", &[&[crash]]));
    let last = chubby.facts.leases[0].deadlines.last().unwrap();
    assert!(last.set > chubby.facts.blocks[0].from + Span::from_secs(1), "the master renews after the crash");
    let refused = late_acknowledgement();
    assert!(refused.facts.incidents.iter().any(|end| matches!(end.what, IncidentKind::Restarts { .. })));
    let runs = [
        minimum_hold("postgres-row", &[]),
        minimum_hold("redis", &[("worker.A.wait", "{ poll = '1s' }")]),
        outage("kind = 'consul', ttl = '10s', lock_delay = '5s'", "crash", 0.0),
        chubby,
        refused,
        turned_away("kind = 'dynamodb-item', ttl = '2m'", "1m"),
        turned_away("kind = 'dynamodb-item', ttl = '1h'", "1m"),
        turned_away("kind = 'redis', ttl = '2m'", "1s"),
        turned_away("kind = 'postgres-row', ttl = 'never'", "1m"),
    ];
    let text = |Run { focus, headline, .. }: Run| {
        let steps = focus.steps.iter().map(|step| format!("  {}", step.text));
        let lines = [focus.summary.clone(), focus.cause.clone(), headline.availability, headline.because];
        lines.into_iter().chain(steps).collect::<Vec<_>>().join("\n") + "\n"
    };
    golden::check("endings.txt", &runs.map(text).join("\n")).unwrap();
}
