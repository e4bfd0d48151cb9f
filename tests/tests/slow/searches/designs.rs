//! Textbook designs with known answers: against pauses on every lock service that can carry them, and against clock jumps,
//! restarts and failovers.

use document::model::FaultKind;
use document::{Document, Dur, Path};
use explore::{Bounds, CounterexampleSearch, Safety, SafetySearch, SearchAnswer};
use fencepost_tests::documents::{document, untitled};
use kernel::Span;
use scenario::{Data, simulate};

use crate::sampling;

#[derive(Clone, Copy, PartialEq, Debug)]
enum Design {
    NoProtection,
    /// With the longest lease, this is also the design that relies on a long lease.
    CheckThenWrite,
    FenceRaisedLate,
    FenceRaisedFirst,
}

const FLAWED: [Design; 3] = [Design::NoProtection, Design::CheckThenWrite, Design::FenceRaisedLate];
const LEASES: [Span; 3] = [Span::from_secs(2), Span::from_secs(10), Span::from_secs(600)];
/// Number of [`SERVICES`] whose servers elect a leader. They come first.
const CLUSTERS: usize = 5;
/// Lock services with a lease for which any worker can compete.
const SERVICES: [&str; 13] = [
    "etcd",
    "zookeeper",
    "consul",
    "hazelcast",
    "chubby",
    "redis",
    "redis-replicated",
    "redlock",
    "kubernetes",
    "dynamodb-item",
    "dynamodb-lock-client",
    "postgres-row",
    "lab",
];

impl Design {
    fn is_fenced(self) -> bool {
        matches!(self, Self::FenceRaisedLate | Self::FenceRaisedFirst)
    }

    fn on(self, service: &str, lease: Span) -> Document {
        let store = if self.is_fenced() { "fenced-row" } else { "unfenced" };
        let first = if self == Self::FenceRaisedFirst { "claim" } else { "read" };
        let check = if self == Self::CheckThenWrite { r#"{ check = "stop-time" },"# } else { "" };
        let mut document = Document::parse(&format!(
            r#"
            version = 1
            title = "A design"
            duration = "60s"
            lock = {{ kind = "{service}", ttl = "{}" }}
            store = [{{ name = "billing", kind = "{store}" }}]

            [[worker]]
            name = "W1"
            program = [
              {{ acquire = "job" }},
              {{ {first} = "billing" }},
              {{ items = 1, steps = [{{ work = "2s" }}, {check} {{ write = "billing" }}] }},
              {{ release = "job" }},
            ]

            [[worker]]
            name = "W2"
            extends = "W1"
            start = "500ms"
            "#,
            Dur(lease)
        ))
        .unwrap();
        let part = |parts, of| Dur(lease.scaled(parts, of)).to_string();
        let settings = match service {
            "zookeeper" => vec![("lock.tick", part(1, 10))],
            "hazelcast" => vec![("lock.session_heartbeat", part(1, 4))],
            "kubernetes" => vec![("lock.renew_deadline", part(3, 4)), ("lock.retry", part(1, 10))],
            "redis" | "redis-replicated" if self.is_fenced() => vec![("lock.token", "counter".to_owned())],
            _ => Vec::new(),
        };
        settings.iter().for_each(|(path, value)| document.set(path, value).unwrap());
        // With their defaults, these services issue a token again after a pause of their primary.
        match (self, service) {
            (Self::FenceRaisedFirst, "hazelcast") => document.set("lock.cp_subsystem", "true").unwrap(),
            (Self::FenceRaisedFirst, "redis-replicated") => document.set("lock.lag", "0s").unwrap(),
            _ => {}
        }
        document
    }
}

/// Returns the design with a name such as "NoProtection on etcd", with a lease of 10 s.
pub(super) fn named(name: &str) -> Option<Document> {
    let (design, service) = name.split_once(" on ")?;
    let design =
        FLAWED.into_iter().chain([Design::FenceRaisedFirst]).find(|known| format!("{known:?}") == design)?;
    Some(design.on(service, LEASES[1]))
}

/// Returns the valid combinations of services and leases: all of them in `deep`, and otherwise one lease for each service.
fn variants(design: Design) -> Vec<(String, Document)> {
    let mut all = Vec::new();
    for (nth, service) in SERVICES.into_iter().enumerate() {
        let lacks_token = matches!(service, "redlock" | "dynamodb-lock-client");
        if design.is_fenced() && lacks_token {
            continue;
        }
        for (place, lease) in LEASES.into_iter().enumerate() {
            // A long lease takes many heartbeats of a cluster.
            let leases = if nth < CLUSTERS { LEASES.len() - 1 } else { LEASES.len() };
            let is_chosen = sampling::is_deep() || place == (nth + design as usize) % leases;
            if is_chosen {
                let lease = match service {
                    "consul" => lease.max(Span::from_secs(10)),
                    "chubby" => lease.min(Span::from_secs(60)),
                    _ => lease,
                };
                all.push((format!("{design:?} on {service} with {}", Dur(lease)), design.on(service, lease)));
            }
        }
    }
    all
}

/// A design that one fault of this kind damages, and the same design with a change that makes it sound.
pub(super) struct Flawed {
    pub(super) name: &'static str,
    pub(super) kind: FaultKind,
    pub(super) document: Document,
    pub(super) sound: Document,
}

pub(super) fn flawed_by_other_faults() -> Vec<Flawed> {
    use FaultKind::{ClockJump, Crash};
    const JOB: &str = r#"
        duration = "60s"
        store = [{ name = "db", kind = "fenced-row" }]
        worker = [
          { name = "A", program = [{ acquire = "job" }, { claim = "db" }, { items = 4, steps = [{ work = "2s" }, { write = "db" }] }, { release = "job" }] },
          { name = "B", extends = "A", start = "1s" },
        ]
    "#;
    const SIDECARS: [(&str, &str); 3] =
        [("worker.A.sidecar", "A-agent"), ("worker.B.sidecar", "B-agent"), ("store.db.kind", "unfenced")];
    const FENCE: (&str, &str) = ("store.db.kind", "fenced-row");
    const VERSIONS: (&str, &str) = ("store.db.kind", "versioned-row");
    const IDS: (&str, &str) =
        ("store", "[{ name = 'db', kind = 'id-generator', keep_last_timestamp = false }]");
    const LAST_TIMESTAMP: (&str, &str) = ("store.db.keep_last_timestamp", "true");
    let one_id = (
        "worker.A.program",
        "[{ acquire = 'job' }, { work = '777ms' }, { write = 'db' }, { release = 'job' }]",
    );
    let flawed = |name, kind, lock: &str, changes: &[(&str, &str)], repair: (&str, &str)| {
        let changes = [&[("lock", lock)], changes].concat();
        Flawed {
            name,
            kind,
            document: untitled(JOB, &changes),
            sound: untitled(JOB, &[&changes[..], &[repair]].concat()),
        }
    };
    let no_expiry = "{ kind = 'postgres-row', ttl = 'never' }";
    let counter = "{ kind = 'redis', ttl = '10s', token = 'counter', persistence = 'everysec' }";
    let long_lease = "{ kind = 'redis', ttl = '10m', token = 'counter' }";
    let replicas = "{ kind = 'redis-replicated', ttl = '30s', token = 'counter', persistence = 'always', lag = '200ms', down_after = '2s' }";
    vec![
        flawed(
            "a margin of 2 min",
            ClockJump,
            "{ kind = 'dynamodb-item', ttl = '10s', clock_margin = '2m' }",
            &SIDECARS,
            FENCE,
        ),
        flawed(
            "a margin of 20 min",
            ClockJump,
            "{ kind = 'dynamodb-lock-client', ttl = '10s', takeover = 'timestamp', clock_margin = '20m' }",
            &SIDECARS,
            VERSIONS,
        ),
        flawed(
            "a server's wall clock",
            ClockJump,
            "{ kind = 'postgres-row', ttl = '10m' }",
            &SIDECARS,
            FENCE,
        ),
        flawed("a series of IDs", ClockJump, no_expiry, &[IDS], LAST_TIMESTAMP),
        flawed("one ID for each holder", ClockJump, no_expiry, &[IDS, one_id], LAST_TIMESTAMP),
        flawed("a counter that is saved every second", Crash, counter, &[], ("lock.persistence", "always")),
        flawed("a long lease in memory", Crash, long_lease, &[], VERSIONS),
        flawed("a counter with a replica that lags", Crash, replicas, &[], VERSIONS),
    ]
}

fn search(document: &Document, kinds: &[FaultKind], budget: u64) -> SearchAnswer {
    let bounds = Bounds { faults: 1, kinds: kinds.to_vec(), budget };
    let mut search = CounterexampleSearch::new(document, bounds).unwrap();
    while !search.advance(u64::MAX) {}
    search.answer()
}

fn safety(document: &Document) -> Safety {
    let mut search = SafetySearch::new(document, 500_000_000).unwrap();
    while !search.advance(u64::MAX) {}
    search.result()
}

/// Returns true if the plain run of the faults that were found has a stale write that damages the data.
fn shows_stale_write(answer: &SearchAnswer) -> bool {
    answer.result.found.as_ref().is_some_and(|found| {
        let run = simulate(&found.document.scenario().unwrap());
        run.assessment.data == Data::Damaged && run.verdict.corrupting > 0
    })
}

/// Each design in the lock's own database, with its careless variant.
#[test]
fn only_the_careless_use_of_the_lock_s_database_has_a_flaw() {
    let kinds =
        [FaultKind::Pause, FaultKind::Crash, FaultKind::Partition, FaultKind::ClockJump, FaultKind::Failover];
    for (story, careless) in [("lease-row", "separate"), ("advisory-connection", "second-connection")] {
        let sound = document(story, &[]);
        let answer = search(&sound, &kinds, sampling::sample(1_000, 10_000));
        assert!(!answer.has_flaw, "{story}: {}", answer.sentence());
        let answer = search(&sound.with_variant(careless).unwrap(), &kinds, 1_000);
        assert!(answer.has_flaw && shows_stale_write(&answer), "{careless}: {}", answer.sentence());
    }
}

mod laws {
    use super::*;

    #[test]
    fn every_search_finds_the_flaw_of_a_design() {
        let mut wrong = Vec::new();
        for (name, document) in FLAWED.into_iter().flat_map(variants) {
            let answer = search(&document, &Bounds::default().kinds, Bounds::default().budget);
            if !(answer.has_flaw && shows_stale_write(&answer) && answer.result.runs <= 200) {
                wrong.push(format!("{name}: {} {:?}", answer.sentence(), answer.instruction()));
            }
            if !matches!(Safety::warning(&document), Some(Safety::Exposed { .. })) {
                wrong.push(format!("{name}: a report has no warning"));
            }
        }
        assert_eq!(wrong, [""; 0]);
    }

    #[test]
    fn no_search_blames_a_fence_that_is_raised_first() {
        let mut wrong = Vec::new();
        for (name, document) in variants(Design::FenceRaisedFirst) {
            let answer = search(&document, &[FaultKind::Pause], 120);
            let warning = Safety::warning(&document);
            if answer.has_flaw || !answer.repeats_write || warning.is_some() {
                wrong.push(format!("{name}: {} {:?} {warning:?}", answer.sentence(), answer.instruction()));
            }
        }
        assert_eq!(wrong, [""; 0]);
    }
}

#[test]
fn a_search_finds_the_clock_jump_the_restart_or_the_failover_that_damages_a_design() {
    for Flawed { name, kind, document, sound } in flawed_by_other_faults() {
        let is_damaged = |document: &Document| {
            let answer = search(document, &[kind], 300);
            let run = answer.result.found.map(|found| simulate(&found.document.scenario().unwrap()));
            answer.has_flaw && run.is_some_and(|run| run.assessment.data == Data::Damaged)
        };
        assert_eq!([&document, &sound].map(is_damaged), [true, false], "{name}");
    }
}

#[test]
fn a_pause_outlasts_the_margin_and_the_offset_that_delay_a_takeover() {
    for (path, value) in [("lock.clock_margin", "5m"), ("host", "[{ name = 'W2', wall_offset = '-10m' }]")] {
        let mut document = Design::NoProtection.on("dynamodb-item", LEASES[1]);
        document.set(path, value).unwrap();
        assert!(shows_stale_write(&search(&document, &[FaultKind::Pause], 300)), "{path}");
    }
}

#[test]
fn the_answer_names_the_lines_around_the_pause() {
    for (design, lines) in FLAWED.into_iter().zip([[2, 5], [5, 6], [2, 5]]) {
        let answer = search(&design.on("etcd", LEASES[1]), &Bounds::default().kinds, 1_000);
        let instruction = answer.instruction().unwrap();
        let named: Vec<usize> =
            (1..10).filter(|line| instruction.contains(&format!("(line {line})"))).collect();
        assert_eq!(named, lines, "{instruction}");
        assert!(answer.repeats_write);
    }
}

#[test]
fn a_token_from_replicated_redis_fails_with_its_primary() {
    let document = Design::FenceRaisedFirst.on("redis-replicated", LEASES[1]);
    let answer = search(&document, &Bounds::default().kinds, Bounds::default().budget);
    let found = answer.result.found.unwrap();
    let key = |key: &str| found.document.get(&format!("fault.{}.{key}", found.faults[0])).unwrap();
    assert_eq!([key("kind"), key("on")], ["crash", "n1"]);
    assert!(answer.has_flaw && answer.result.runs <= 1_000, "{}", answer.result.runs);
    assert_eq!((found.verdict.duplicates, found.verdict.token_regressions), (1, 1));
}

#[test]
fn a_repeated_write_is_the_result_only_if_nothing_else_is_found() {
    let mut document = Design::FenceRaisedFirst.on("postgres-row", LEASES[1]);
    assert!(matches!(safety(&document), Safety::Protected(_)));
    let answer = search(&document, &[FaultKind::Pause], 1_000);
    let found = answer.result.found.unwrap();
    assert!(!answer.has_flaw && found.verdict.duplicates == 1 && found.verdict.corrupting == 0);

    document
        .set("store", r#"[{ name = "billing", kind = "external-api", idempotency = { retention = "24h" } }]"#)
        .unwrap();
    document
        .set(
            "worker.W1.program",
            r#"[{ acquire = "job" }, { work = "1s" }, { write = "billing" }, { release = "job" }]"#,
        )
        .unwrap();
    let answer = search(&document, &[FaultKind::Pause], 1_000);
    assert!(answer.result.found.is_none() && !answer.repeats_write && answer.result.judged > 0);
}

#[test]
fn a_program_that_gets_no_work_done_is_never_safe() {
    let without_write =
        r#"[{ acquire = "job" }, { claim = "billing" }, { work = "1s" }, { release = "job" }]"#;
    for (path, value) in [("worker.W1.program", without_write), ("worker.W1.send_token", "false")] {
        let mut document = Design::FenceRaisedFirst.on("postgres-row", LEASES[1]);
        document.set(path, value).unwrap();
        let answer = search(&document, &[FaultKind::Pause], 200);
        assert!(!answer.gets_work_done && answer.result.judged == 0, "{path}");
        assert_eq!(safety(&document), Safety::Unknown, "{path}");
    }
}

#[test]
fn two_workers_with_a_store_each_violate_safety_in_every_answer() {
    let mut document = Design::NoProtection.on("redis", LEASES[0]);
    document
        .set("store", r#"[{ name = "billing", kind = "unfenced" }, { name = "mail", kind = "unfenced" }]"#)
        .unwrap();
    for (worker, store) in [("W1", "billing"), ("W2", "mail")] {
        let job = format!(r#"{{ items = 15, steps = [{{ work = "2s" }}, {{ write = "{store}" }}] }}"#);
        document
            .set(&format!("worker.{worker}.program"), &format!(r#"[{{ acquire = "job" }}, {job}]"#))
            .unwrap();
    }
    document.set("worker.W1.on_lock_loss", "ignore").unwrap();
    let cut = r#"[{ id = "cut", kind = "partition", from = "W1", to = "lock", at = "2s", for = "15s" }]"#;
    document.set("fault", cut).unwrap();
    let strip = explore::Strip::of(
        &document,
        &explore::Vary::new(Path::parse("fault.cut.at"), "2s..3s".parse().unwrap()).unwrap(),
    )
    .unwrap();
    assert_eq!(strip.share(explore::Outcome::Harm), 1.0);
    let result = search(&document, &[FaultKind::Partition], 500).result;
    assert!(result.found.is_some() && result.concurrent().is_some());
}
