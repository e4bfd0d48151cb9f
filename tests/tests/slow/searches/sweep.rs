//! The sweep through its public views: it loses no witness, finds the faults that need a particular start or end, and says what
//! it has covered. `crates/explore/src/kit/sweep/laws.rs` has the laws of its cases.

use document::Document;
use explore::LockFault::{DelayedWrite, Pause, Restart, ServerFailure, Shutdown};
use explore::{
    Cell, CounterexampleSearch, Effort, Extent, Figure, FixSearch, Limit, LockFault, LockTable,
    ToleranceSearch,
};
use fencepost_tests::documents::{document, in_folder, untitled};
use fencepost_tests::sweeps;
use kernel::Span;
use scenario::{Data, simulate};
use serde_json::Value;

use super::{agreement, designs};

fn cell(document: &Document, fault: LockFault) -> Option<Cell> {
    let mut search = LockTable::new(document, &[LockTable::OWN], None).ok()?.rows[0].search(fault);
    while !search.advance(u64::MAX) {}
    search.result()
}

fn is_unsafe(document: &Document) -> bool {
    simulate(&document.scenario().unwrap()).assessment.is_unsafe
}

/// Returns the run that `search` reports, with the kinds of the command line.
fn searched(document: &Document) -> Option<Document> {
    let mut search = CounterexampleSearch::with_faults_of_table(document, 1, 4_000).unwrap();
    while !search.advance(u64::MAX) {}
    let answer = search.answer();
    answer.result.found.filter(|_| answer.has_flaw).map(|found| found.document)
}

/// Two workers with this program, a fenced store and one that checks nothing.
fn job(program: &str, changes: &[(&str, &str)]) -> Document {
    let text = r#"
        duration = "24s"
        lock = { kind = "postgres-row", ttl = "5s" }
        store = [{ name = "orders", kind = "fenced-row" }, { name = "feed", kind = "unfenced" }]
        worker = [{ name = "A", program = [] }, { name = "B", extends = "A", start = "300ms" }]
    "#;
    let program = format!("[{{ acquire = 'job' }}, {program}, {{ release = 'job' }}]");
    untitled(text, &[&[("worker.A.program", program.as_str())], changes].concat())
}

fn writes(count: u32, every: &str) -> String {
    format!("{{ repeat = {count}, steps = [{{ work = '{every}' }}, {{ write = 'orders', effects = 0 }}] }}")
}

const CLAIM: &str = "{ claim = 'orders' }";
const PUBLISH: &str = "{ check = 'stop-time' }, { write = 'feed', effects = 0 }";

#[test]
fn no_witness_of_the_last_release_is_lost() {
    let cases = in_folder("cases");
    let lines = include_str!("witnesses.txt").lines().filter(|line| !line.starts_with('#'));
    let mut lost = Vec::new();
    for (name, columns) in sweeps::part_of(lines.map(|line| line.split_once('\t').unwrap())) {
        let of_case = || cases.iter().find(|(case, _)| case == name).map(|(_, document)| document.clone());
        let all = [designs::named(name), scenario::story(name).map(|_| document(name, &[])), of_case()];
        for column in columns.split(' ') {
            let fault =
                LockFault::COLUMNS.iter().find(|fault| fault.name() == column.trim_end_matches('?')).unwrap();
            let shows_it = |cell: Cell| {
                if column.ends_with('?') { cell.is_unsafe() } else { cell.data == Data::Damaged }
            };
            if !all.iter().flatten().filter_map(|document| cell(document, *fault)).any(shows_it) {
                lost.push(format!("{name}: {column}"));
            }
        }
    }
    assert_eq!(lost, [""; 0]);
}

#[test]
fn faults_that_need_their_start_their_end_or_their_kind_are_found() {
    let only_orders = ("store", "[{ name = 'orders', kind = 'fenced-row' }]");
    let distant = [
        ("lock.kind", "etcd"),
        ("store", "[{ name = 'orders', kind = 'session-checked' }]"),
        ("network.link", "[{ from = 'stores', to = 'lock', delay = '12ms' }]"),
    ];
    let checkpoint = "[{ release = 'job' }, { work = '2s' }, { write = 'feed', effects = 0 }]";
    let scheduled = [
        only_orders,
        ("lock.release", "delete"),
        ("worker.A.every", "8s"),
        ("worker.A.wait", "skip"),
        ("worker.B.start", "4s"),
    ];
    let fence = [("store.billing.kind", "fenced-row")];
    for (name, document, fault) in [
        (
            "a store that asks a distant service",
            job(&format!("{{ read = 'orders' }}, {}", writes(3, "1s")), &distant),
            Pause,
        ),
        (
            "one write among many",
            job(&format!("{CLAIM}, {0}, {PUBLISH}, {0}", writes(45, "200ms")), &[]),
            Pause,
        ),
        (
            "a write after the duration",
            job(&format!("{CLAIM}, {{ read = 'feed' }}, {}, {PUBLISH}", writes(20, "3s")), &[]),
            Pause,
        ),
        (
            "shutdown steps",
            job(&format!("{CLAIM}, {}", writes(5, "1s")), &[("worker.A.shutdown", checkpoint)]),
            Shutdown,
        ),
        (
            "a token that starts again",
            job(&format!("{CLAIM}, {}", writes(1, "2s")), &scheduled),
            DelayedWrite,
        ),
        ("an outage that outlasts the lease, but not the job", document("double-charge", &[]), Restart),
        ("a primary that returns after the promotion", document("double-charge", &fence), ServerFailure),
    ] {
        let cell = cell(&document, fault).unwrap();
        assert!(cell.data == Data::Damaged && is_unsafe(&cell.run), "{name}: {}", cell.text());
        assert!(searched(&document).is_some(), "{name}");
        let mut fixes = FixSearch::of(&document).unwrap();
        while fixes.result().failures.is_empty() && !fixes.advance(500) {}
        assert!(!fixes.result().failures.is_empty(), "{name}");
    }
}

#[test]
fn a_restart_that_is_shorter_than_a_short_job_issues_a_token_again() {
    let redis = [("lock", "{ kind = 'redis', ttl = '30s', token = 'counter' }"), ("worker.B.start", "20ms")];
    let document = job("{ claim = 'orders' }, { work = '40ms' }, { write = 'orders' }", &redis);
    assert_eq!(cell(&document, Restart).unwrap().data, Data::Damaged);
}

#[test]
fn a_restart_ends_between_the_last_attempt_to_renew_and_a_write() {
    for (work, rival) in [("1s", "1s"), ("1.05s", "330ms")] {
        let settings = [
            ("lock", "{ kind = 'redis', ttl = '3s', token = 'counter' }"),
            ("network.link", "[{ from = 'A', to = 'lock', delay = '40ms' }]"),
            ("worker.A.renew.on_loss", "report"),
            ("worker.A.store_timeout", "168h"),
            ("worker.B.start", rival),
        ];
        let program =
            format!("{CLAIM}, {{ repeat = 2, steps = [{{ work = '{work}' }}, {{ write = 'orders' }}] }}");
        assert_eq!(cell(&job(&program, &settings), Restart).unwrap().data, Data::Damaged, "{work}");
    }
}

#[test]
fn a_partition_starts_after_the_renewal_with_which_the_next_check_comes_latest() {
    for ttl in ["5s", "4.4s"] {
        let text = format!(
            r#"
            duration = "60s"
            lock = {{ kind = "redis", ttl = "{ttl}" }}
            worker = [
              {{ name = "A", stop_delay = "8s", program = [{{ acquire = "m" }}, {{ repeat = 15, steps = [{{ work = "1s" }}, {{ check = "stop-time" }}] }}, {{ release = "m" }}] }},
              {{ name = "B", extends = "A", start = "1s", wait = {{ poll = "500ms" }} }},
            ]"#
        );
        assert!(cell(&untitled(&text, &[]), LockFault::Partition).unwrap().is_unsafe(), "{ttl}");
    }
}

/// Only one write is slow enough, relative to the renewals, to outlast the lease and the rival's poll.
#[test]
fn a_partition_lets_the_lease_end_during_a_slow_write() {
    let text = r#"
        duration = "30s"
        lock = { kind = "dynamodb-item", ttl = "5s", claim = "check-then-write", clock_margin = "3s" }
        network = { delay = "40ms" }
        store = [{ name = "db", kind = "unfenced", check_gap = "5s" }]
        worker = [
          { name = "A", store_timeout = "1h", program = [{ acquire = "m" }, { read = "db" }, { repeat = 2, steps = [{ work = "1s" }, { write = "db" }] }, { release = "m" }] },
          { name = "B", extends = "A", start = "1s" },
        ]"#;
    assert!(cell(&untitled(text, &[]), LockFault::Partition).unwrap().is_unsafe());
}

/// On PostgreSQL, the rival polls too late for the write that outlasts the lease by most.
#[test]
fn a_holder_crashes_after_each_write_that_can_outlast_its_lease() {
    for (lock, write, work, start) in [
        ("kind = 'redis', ttl = '6s'", 4400, 300, 220),
        ("kind = 'postgres-row', ttl = '5s'", 3800, 1900, 488),
    ] {
        let text = format!(
            r#"
            duration = "70s"
            lock = {{ {lock} }}
            store = [{{ name = "db", kind = "unfenced", check_gap = "{write}ms" }}]
            worker = [
              {{ name = "A", store_timeout = "1h", program = [{{ acquire = "m" }}, {{ read = "db" }}, {{ items = 7, steps = [{{ work = "{work}ms" }}, {{ write = "db" }}] }}, {{ release = "m" }}] }},
              {{ name = "B", extends = "A", start = "{start}ms" }},
            ]"#
        );
        assert!(cell(&untitled(&text, &[]), LockFault::Crash).unwrap().is_unsafe(), "{lock}");
    }
}

/// The rival's poll comes late after the expiry, so the holder's checks must come later still.
#[test]
fn a_pause_lasts_so_long_that_a_check_just_passes() {
    for (lock, start) in [("kind = 'redis', ttl = '5s'", 900), ("kind = 'postgres-row', ttl = '7s'", 780)] {
        let text = format!(
            r#"
            duration = "30s"
            lock = {{ {lock} }}
            worker = [
              {{ name = "A", stop_delay = "8s", renew.max_duration = "1s", program = [{{ acquire = "m" }}, {{ repeat = 15, steps = [{{ work = "1s" }}, {{ check = "stop-time" }}] }}, {{ release = "m" }}] }},
              {{ name = "B", extends = "A", start = "{start}ms", wait = {{ poll = "1s" }} }},
            ]"#
        );
        let document = untitled(&text, &[]);
        assert!(cell(&document, LockFault::Pause).unwrap().is_unsafe(), "{lock}");
        let sheet =
            ToleranceSearch::of_figures(&document, &[Figure::RiskPause], Effort::Full).unwrap().finish();
        assert_eq!(sheet.time(Figure::RiskPause), Some(Span::from_millis(start + 1)), "{lock}");
    }
}

#[test]
fn the_risk_from_a_pause_is_that_of_the_whole_job_and_of_an_embedded_server() {
    let program = format!(
        "{CLAIM}, {}, {{ read = 'feed' }}, {{ work = '300ms' }}, {{ write = 'feed', effects = 0 }}",
        writes(5, "600ms")
    );
    let raft = fencepost_tests::documents::new(
        document::new_document::Workload::Leader,
        "raft",
        "checks nothing",
        &[],
    );
    for (document, most) in [(job(&program, &[("store.feed.kind", "fenced-row")]), 7_000), (raft, 1_200)] {
        let sheet =
            ToleranceSearch::of_figures(&document, &[Figure::RiskPause], Effort::Full).unwrap().finish();
        let risk = &sheet.figures[0];
        assert!(
            matches!(risk.limit, Limit::At(Extent::Time(pause)) if pause <= Span::from_millis(most)),
            "{:?}",
            risk.limit
        );
        assert!(is_unsafe(risk.run.as_ref().unwrap()));
    }
}

fn coverage(document: &Document, column: LockFault) -> Value {
    let table = LockTable::new(document, &[LockTable::OWN], None).unwrap();
    let mut cells = vec![None; LockFault::COLUMNS.len()];
    let mut search = table.rows[0].search(column);
    while !search.advance(u64::MAX) {}
    cells[LockFault::COLUMNS.iter().position(|known| *known == column).unwrap()] = search.result();
    table.report(&cells).json()["rows"][0]["cells"][column.name()]["coverage"].clone()
}

#[test]
fn a_cell_has_its_targets_its_lengths_and_the_steps_that_no_run_reached() {
    let waits_in_vain = "[{ repeat = 10000, steps = [{ work = '1h' }] }, { acquire = 'job' }]";
    let workers = format!(
        "[{{ name = 'A', program = [{{ acquire = 'job' }}, {CLAIM}, {}, {{ release = 'job' }}] }}, \
          {{ name = 'B', extends = 'A', start = '1s' }}, {{ name = 'C', extends = 'A', start = '2s' }}, \
          {{ name = 'D', program = {waits_in_vain} }}]",
        writes(2, "1s")
    );
    let covered = coverage(
        &job(CLAIM, &[("store", "[{ name = 'orders', kind = 'fenced-row' }]"), ("worker", &workers)]),
        Pause,
    );
    assert_eq!(covered["targets"], serde_json::json!(["A", "B", "D", "n1", "orders"]));
    assert_eq!(
        (&covered["longest_us"], covered["unreached"].as_array().unwrap().len()),
        (&24_000_000.into(), 1)
    );
    assert!(covered["runs"].as_u64().unwrap() > 100);
}

#[test]
fn an_interrupted_table_concludes_nothing_about_any_lock() {
    let table = LockTable::new(&document("billing", &[]), &["redis", "etcd"], None).unwrap();
    let mut cells = vec![None; 2 * LockFault::COLUMNS.len()];
    let untouched = table.report(&cells).conclusion();
    let mut search = table.rows[0].search(Pause);
    while !search.advance(u64::MAX) {}
    cells[0] = search.result();
    assert_eq!(table.report(&cells).conclusion(), untouched);
    assert_eq!(table.report(&cells).headline_and_details().0, untouched);
}

mod laws {
    use super::*;

    #[test]
    fn every_witness_shows_its_failure_in_a_plain_run() {
        let (mut witnesses, mut wrong) = (0, Vec::new());
        for (name, document) in agreement::sample(4) {
            let cells = LockFault::COLUMNS.iter().filter_map(|fault| cell(&document, *fault));
            for cell in cells.filter(|cell| cell.data == Data::Damaged) {
                witnesses += 1;
                if !is_unsafe(&cell.run) {
                    wrong.push(format!("{name}: {}", cell.text()));
                }
            }
            let violates_safety = |found: &Document| {
                let run = simulate(&found.scenario().unwrap());
                run.assessment.violates_safety(&run.verdict)
            };
            if searched(&document).is_some_and(|found| !violates_safety(&found)) {
                wrong.push(format!("{name}: search"));
            }
        }
        assert!(wrong.is_empty() && witnesses > 0, "{wrong:#?}");
    }
}

/// The old primary must be back just before the waiting worker learns of the new one.
#[test]
fn damage_is_found_between_an_end_that_loses_a_grant_and_one_that_does_not() {
    let renewing = document("failover", &[("worker.W1.renew.automatic", "true")]);
    let found = cell(&renewing, ServerFailure).unwrap();
    assert!(found.data == Data::Damaged && is_unsafe(&found.run));
}
