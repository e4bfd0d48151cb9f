//! Documents just below, at and just above each limit. Those within a limit must run; the others must be
//! rejected.

use document::limits::*;
use document::text::count;
use document::{Document, Problems};
use kernel::Span;
use scenario::{Simulation, simulate};

use crate::exercise::{assert_located, report_all};

const BASE: &str = r#"version = 1
title = "Limits"
duration = "3s"
lock = { kind = "redis", ttl = "10s" }
store = [{ name = "db", kind = "unfenced" }]
worker = [{ name = "A", program = [{ acquire = "job" }, { write = "db" }, { release = "job" }] }]
"#;

/// A limit, with a document for any value.
struct Limit {
    /// Name of the constant, which `docs/models/limits.md` has, too.
    name: &'static str,
    /// The last valid value.
    value: i64,
    /// The same as the docs write it.
    text: String,
    document: fn(i64) -> Result<Document, Problems>,
}

/// Returns the base document with changes, one `path=value` in each line.
fn with(changes: &str) -> Result<Document, Problems> {
    let mut document = Document::parse(BASE)?;
    for change in changes.lines() {
        let (path, value) = change.split_once('=').expect("a path and a value");
        document.set(path, value).expect("a valid path");
    }
    Ok(document)
}

/// Repeats an item, with its index in place of `#`.
fn list(times: i64, item: &str) -> String {
    (0..times).map(|index| item.replace('#', &index.to_string())).collect::<Vec<_>>().join(", ")
}

fn letters(times: i64) -> String {
    "é".repeat(times as usize)
}

fn number(value: impl TryInto<i64>) -> (i64, String) {
    let value = value.try_into().unwrap_or_else(|_| panic!("a limit fits into 63 bits"));
    (value, format!("{}{}", if value < 0 { "−" } else { "" }, count(value.unsigned_abs())))
}

fn below(bound: u64) -> (i64, String) {
    number(bound - 1)
}

fn span(span: Span) -> (i64, String) {
    let hours = span.as_micros() / 3_600_000_000;
    (span.display_micros(), if hours > 0 { format!("{} h", count(hours)) } else { span.to_string() })
}

fn limits() -> Vec<Limit> {
    macro_rules! limits {
        ($($kind:ident($name:ident): |$n:ident| $($format:expr),+;)*) => {
            vec![$({
                let (value, text) = $kind($name);
                Limit { name: stringify!($name), value, text, document: |$n| with(&format!($($format),+)) }
            }),*]
        };
    }
    let mut limits = limits! {
        span(HORIZON_MAX): |n| "duration={}us", n;
        span(DURATION_MAX): |n| "lock.ttl={0}us\nhost.n1.wall_offset={0}us\nhost.A.wall_offset=-{0}us", n;
        span(INTERVAL_MIN): |n| "worker.A.renew.every={}us", n;
        span(DELAY_MAX): |n| "network.delay={0}us\nnetwork.jitter={0}us\nstore.db.disk_latency={0}us", n;
        span(LOCK_DELAY_MAX): |n| "lock.kind=consul\nlock.lock_delay={}us", n;
        number(PPM_MIN): |n| "duration=168h\nhost.A.drift_ppm={}", n;
        number(PPM_MAX): |n| "duration=168h\nhost.A.drift_ppm={}", n;
        below(EXACT_MAX): |n| "seed={}", n;
        below(COUNTER_MAX): |n| "lock.kind=etcd\nlock.term={0}\nlock.revision={0}", n;
        below(EPOCH_MAX): |n| "lock.kind=zookeeper\nlock.epoch={}", n;
        number(SYNC_LIMIT_MAX): |n| "lock.kind=zookeeper\nlock.sync_limit={}", n;
        number(POOL_SIZE_MAX): |n| "lock.kind=postgres-advisory\nlock.pool_size={}", n;
        number(KEEPALIVES_MAX): |n| "lock.kind=postgres-advisory\nlock.keepalives_count={}", n;
        number(NAME_CHARS_MAX): |n| "worker.A.name={}", letters(n);
        number(TITLE_CHARS_MAX): |n| "title={}", letters(n);
        number(TEXT_CHARS_MAX): |n| "about={}", letters(n);
        number(EFFECT_CHARS_MAX): |n| "store.db.effect={{ noun = '{0}', verb = '{0}' }}", letters(n);
        number(VARIANT_CHARS_MAX): |n| "variant.{}.about=x", letters(n);
        number(NODES_MAX): |n| "lock.kind=etcd\nlock.nodes=[{}]", list(n, "'n#'");
        number(WORKERS_MAX): |n| "worker=[{}]", list(n, "{ name = 'w#', program = [{ acquire = 'job' }] }");
        number(STORES_MAX): |n|
            "store=[{}]\nstore.0.name=db", list(n, "{ name = 's#', kind = 'unfenced' }");
        number(SWEEPERS_MAX): |n| "sweeper=[{}]", list(n, "{ name = 's#', store = 'db', every = '1s' }");
        number(FAULTS_MAX): |n|
            "fault=[{}]", list(n, "{ id = 'f#', kind = 'clock-jump', on = 'n1', at = '#ms', by = '10000h' }");
        number(LIST_MAX): |n| "network.link=[{}]", list(n, "{ from = 'A', to = 'db', delay = '#ms' }");
        number(STEPS_MAX): |n| "worker.A.program=[{{ acquire = 'job' }}, {}]", list(n - 1, "{ work = '1ms' }");
        number(NESTING_MAX): |n|
            "worker.A.program.1={}{{ work = '1ms' }}{}",
            "{ repeat = 2, steps = [".repeat(n as usize),
            "] }".repeat(n as usize);
        number(REPEAT_MAX): |n| "worker.A.program.1={{ repeat = {}, steps = [{{ work = '1us' }}] }}", n;
        number(EFFECTS_MAX): |n| "worker.A.program.1.effects={}", n;
        number(LOCKS_PER_WORKER_MAX): |n| "store=[]\nworker.A.program=[{}]", list(n, "{ acquire = 'l#' }");
        number(PARTITIONS_MAX): |n| "store.db.kind=kafka\nstore.db.partitions={}", n;
        number(JOURNAL_NODES_MAX): |n| "store.db.kind=journal\nstore.db.nodes=[{}]", list(n, "'j#'");
        number(REQUEUES_MAX): |n|
            "sweeper=[{{ name = 's', store = 'db', every = '1s', max_requeues = {} }}]", n;
        number(BACKGROUND_WRITES_MAX): |n| "lock.kind=etcd\nlock.background_writes=[{}]", list(n, "'#ms'");
        number(NTH_MAX): |n|
            "fault=[{{ id = 'f', kind = 'crash', on = 'A', at = {{ after = 'A writes', nth = {} }} }}]", n;
        number(OPTIONS_MAX): |n|
            "step=[{{ at = '1s', text = 't' }}]\nstep.0.ask={{ question = 'q', options = [{}], answer = 'o0', \
             explanation = 'e', expect = [{{ verdict = {{ duplicates = 0 }} }}] }}",
            list(n, "'o#'");
    };
    let (value, text) = number(TEXT_BYTES_MAX);
    let document =
        |bytes: i64| Document::parse(&format!("{BASE}{}", "#".repeat(bytes as usize - BASE.len())));
    limits.push(Limit { name: "TEXT_BYTES_MAX", value, text, document });
    limits
}

#[test]
fn documents_run_up_to_each_limit_and_no_further() {
    let _alone = crate::ALONE.lock();
    for Limit { name, value, document, .. } in limits() {
        let outwards = if name.ends_with("_MIN") { -1 } else { 1 };
        let read = |value| document(value).and_then(|document| Ok((document.scenario()?, document)));
        for value in [value - outwards, value] {
            let (scenario, document) = read(value).unwrap_or_else(|problems| panic!("{name}: {problems}"));
            let run = simulate(&scenario);
            assert_eq!(run.stopped_at, None, "{name}");
            report_all(&document, &run, None);
        }
        let Err(problems) = read(value + outwards) else { panic!("{name} is not enforced") };
        assert_located(&problems);
    }
}

#[test]
fn each_limit_is_tried_and_documented() {
    let _alone = crate::ALONE.lock();
    let (limits, page) = (limits(), include_str!("../../../../docs/models/limits.md"));
    let source = include_str!("../../../../crates/format/src/base/limits.rs");
    for (name, _) in source.lines().filter_map(|line| line.strip_prefix("pub const ")?.split_once(':')) {
        // The tests of the command line try the size of files.
        let is_exempt = ["VERSION", "FILE_BYTES_MAX"].contains(&name);
        assert!(is_exempt || limits.iter().any(|limit| limit.name == name), "{name} is not tried");
    }
    for Limit { name, text, .. } in limits {
        let row = format!("| {text} | `{name}` |");
        assert!(page.contains(&row), "docs/models/limits.md has no row that ends with {row}");
    }
    assert!(page.contains(&format!("budget of {} steps", count(Simulation::STEPS_MAX))));
}
