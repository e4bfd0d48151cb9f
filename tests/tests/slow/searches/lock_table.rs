//! The table of locks against faults: its setup, what is known about each lock, and its cells against plain runs.

use std::sync::LazyLock;

use document::model::{Client, Fault, Scenario, Store, StoreKind};
use document::{Document, Dur};
use explore::{Cell, Failure, LockFault, LockTable, Statement};
use kernel::Span;
use scenario::link::Link;
use scenario::{Availability, Data, Trial, simulate};

type Table = (LockTable, Vec<Option<Cell>>);

const STORE: &str = r#"store = [{ name = "data", kind = "unfenced" }]"#;
const JOB: &str = r#"program = [{ acquire = "l" }, { claim = "data" },
    { items = 6, steps = [{ work = "3s" }, { check = "stop-time" }, { write = "data" }] }, { release = "l" }]"#;

fn document(lock: &str, stores: &str, worker: &str) -> Document {
    let text = format!(
        "version = 1\ntitle = 'T'\nduration = '1m'\nlock = {{ {lock} }}\n{stores}\n[[worker]]\nname = 'W'\n{worker}"
    );
    Document::parse(&text).unwrap()
}

fn job() -> Document {
    document("kind = 'etcd', ttl = '10s'", STORE, JOB)
}

fn table(document: &Document, locks: &[&str], fence: Option<bool>) -> Table {
    let table = LockTable::new(document, locks, fence).unwrap();
    let cells = table.column_cells();
    (table, cells)
}

static UNFENCED: LazyLock<Table> = LazyLock::new(|| table(&job(), &LockTable::LOCKS, None));
static FENCED: LazyLock<Table> = LazyLock::new(|| table(&job(), &LockTable::LOCKS, Some(true)));

fn cells((table, cells): &Table) -> impl Iterator<Item = (&str, &Cell)> {
    let rows = table.report(cells).rows();
    rows.flat_map(|(row, cells)| cells.iter().map(|cell| (row.lock.as_str(), cell.as_ref().unwrap())))
}

fn cell<'a>(table: &'a Table, lock: &str, fault: LockFault) -> &'a Cell {
    cells(table).find(|(of, cell)| *of == lock && cell.fault == fault).unwrap().1
}

fn damaging(table: &Table, lock: &str) -> Vec<&'static str> {
    let damaged = cells(table).filter(|(of, cell)| *of == lock && cell.data == Data::Damaged);
    damaged.map(|(_, cell)| cell.fault.name()).collect()
}

fn unsafe_under(table: &Table, lock: &str) -> Vec<&'static str> {
    cells(table)
        .filter(|(of, cell)| *of == lock && cell.is_unsafe())
        .map(|(_, cell)| cell.fault.name())
        .collect()
}

fn idle(document: &Document) -> Span {
    Trial::new(&document.scenario().unwrap()).judge().longest_idle
}

fn assert_links_show_cells(table: &Table) {
    for (lock, cell) in cells(table) {
        let name = format!("{lock}, {}: {}", cell.fault.name(), cell.text());
        let opened = Link::parse(&cell.link()[1..]).unwrap().document().unwrap();
        let run = simulate(&opened.scenario().unwrap());
        assert_eq!(
            (run.assessment.data, run.assessment.availability),
            (cell.data, cell.availability),
            "{name}"
        );
        assert_ne!(cell.data, Data::Open, "{name}");
        let longest = idle(cell.idle_run.as_ref().unwrap_or(&opened));
        assert!(longest <= cell.idle && cell.idle <= longest.scaled(11, 10) + Span::from_millis(1), "{name}");
    }
}

/// After SIGTERM, nobody works until the other worker's next poll. The presets' polls have a random part.
#[test]
fn an_idle_time_includes_the_longest_wait_for_a_poll() {
    let story = fencepost_tests::documents::document("dynamodb", &[("network.delay", "188us")]);
    let locks = [LockTable::OWN, "kubernetes", "redlock", "redis-replicated"];
    for row in LockTable::new(&story, &locks, None).unwrap().rows {
        let mut search = row.search(LockFault::Shutdown);
        while !search.advance(u64::MAX) {}
        let cell = search.result().unwrap();
        let idle_after_sigterm = |millis| {
            let fault = format!("[{{ id = 'f', kind = 'terminate', on = 'A', at = '{millis}ms' }}]");
            idle(&fencepost_tests::documents::changed(row.document.clone(), &[("fault", &fault)]))
        };
        let longest = (10..5_700).step_by(37).map(idle_after_sigterm).max().unwrap();
        assert!(longest <= cell.idle, "{}: {longest:?} in a run, {:?} in the cell", row.lock, cell.idle);
    }
}

/// The holders' programs have no release, and end after their scenarios.
#[test]
fn links_end_with_work_that_outlasts_the_scenario() {
    // In `id-generator`, a jump of the clock back to an earlier write repeats an id.
    for (story, intact) in [("id-generator", 5), ("leader-election-lost", 7)] {
        let own = table(&fencepost_tests::documents::document(story, &[]), &[LockTable::OWN], None);
        assert_eq!(cells(&own).filter(|(_, cell)| !cell.is_unsafe()).count(), intact, "{story}");
        for (_, cell) in cells(&own) {
            let name = format!("{story}, {}", cell.fault.name());
            let longest = idle(cell.idle_run.as_ref().unwrap_or(&cell.run));
            let is_shown = longest <= cell.idle && cell.idle <= longest.scaled(11, 10) + Span::from_millis(1);
            assert!(is_shown, "{name}: {longest:?} in the link, {:?} in the cell", cell.idle);
            let shown = Trial::new(&cell.run.scenario().unwrap()).judge();
            assert_eq!(shown.assessment.is_unsafe, cell.is_unsafe(), "{name}");
        }
    }
}

/// A chunk takes many transactions. A holder that is cut off from its store leaves one half written, and the next one repeats it.
#[test]
fn no_lock_protects_a_holder_that_is_cut_off_in_the_middle_of_a_chunk() {
    let table =
        table(&fencepost_tests::documents::document("dynamodb", &[]), &[LockTable::OWN, "etcd"], None);
    for lock in [LockTable::OWN, "etcd"] {
        let partition = cell(&table, lock, LockFault::Partition);
        assert_eq!(partition.data, Data::Damaged, "{lock}");
        assert!(simulate(&partition.run.scenario().unwrap()).verdict.duplicates > 0, "{lock}");
    }
}

#[test]
fn a_link_that_runs_for_longer_keeps_the_goal_that_its_cell_has_missed() {
    let own =
        table(&fencepost_tests::documents::leaders_that_outlast_the_scenario(), &[LockTable::OWN], None);
    let crash = cell(&own, LockTable::OWN, LockFault::Crash);
    assert_eq!(crash.availability, Availability::Stuck);
    assert_eq!(simulate(&crash.run.scenario().unwrap()).assessment.availability, Availability::Stuck);
}

#[test]
fn without_a_fence_each_lock_has_its_known_weaknesses() {
    for (lock, faults) in [
        ("redis-replicated", &["pause", "delayed-write", "partition", "clock-jump", "server-failure"][..]),
        ("redlock", &["pause", "delayed-write", "clock-jump"]),
        ("etcd", &["pause", "delayed-write"]),
        // A follower that is cut off with the holder answers its pings while the leader expires the session.
        ("zookeeper", &["pause", "delayed-write", "partition"]),
        ("postgres-row", &["pause", "delayed-write", "clock-jump"]),
        ("kubernetes", &["pause", "delayed-write"]),
        (
            "none",
            &[
                "pause",
                "delayed-write",
                "partition",
                "clock-jump",
                "server-failure",
                "restart",
                "crash",
                "shutdown",
            ],
        ),
    ] {
        // The standby lacks a grant, but takes over only when the holder has given up.
        let lost_grant = if lock == "postgres-row" { &["server-failure"][..] } else { &[] };
        assert_eq!(unsafe_under(&UNFENCED, lock), [faults, lost_grant].concat(), "{lock}");
        assert_eq!(damaging(&UNFENCED, lock), faults, "{lock}");
    }
    assert!(cells(&UNFENCED).all(|(lock, cell)| cell.needs_no_fault == (lock == "none")));
}

#[test]
fn a_fence_helps_the_locks_whose_tokens_last() {
    for lock in ["etcd", "zookeeper", "postgres-row", "kubernetes"] {
        assert!(cells(&FENCED).all(|(of, cell)| of != lock || cell.data == Data::Intact), "{lock}");
    }
    assert_eq!(unsafe_under(&FENCED, "redis-replicated"), ["partition", "server-failure"]);
    let needy = FENCED.0.rows.iter().filter(|row| row.needs().is_some());
    assert_eq!(needy.map(|row| &row.lock).collect::<Vec<_>>(), ["redis-replicated", "redlock", "none"]);
    assert_eq!(FENCED.0.rows[0].document.get("lock.token").as_deref(), Some("counter"));
    for (_, cell) in cells(&FENCED).filter(|(lock, _)| ["redlock", "none"].contains(lock)) {
        assert_eq!(cell.availability, Availability::NoProgress);
    }
}

#[test]
fn clients_and_locks_outside_the_default_rows_have_their_known_weaknesses() {
    let unchecked =
        document("kind = 'etcd', ttl = '10s'", STORE, &JOB.replace(r#"{ check = "stop-time" }, "#, ""));
    let other = table(&unchecked, &["curator", "consul", "postgres-advisory", "shedlock"], None);
    // Curator's mutex does not tell its holder of the loss.
    assert!(damaging(&other, "curator").contains(&"partition"));
    // Consul frees a lock after two leases and its lock-delay.
    assert!(damaging(&other, "consul").contains(&"pause"));
    // A paused holder keeps its connection, and a lost host does not close it.
    assert!(cell(&other, "postgres-advisory", LockFault::Pause).idle >= other.0.setup.fault);
    assert_eq!(cell(&other, "postgres-advisory", LockFault::Pause).data, Data::Intact);
    assert!(cell(&other, "postgres-advisory", LockFault::Crash).availability >= Availability::Stuck);
    // ShedLock does not renew, and the job is longer than the lease.
    assert!(cell(&other, "shedlock", LockFault::Crash).needs_no_fault);
    assert_links_show_cells(&other);
}

#[test]
fn two_workers_at_once_without_damage_are_a_risk() {
    // The job's own check stops the writes, but not the work, of a holder whose client reports no loss.
    let other = table(&job(), &["redisson4"], None);
    let cut_off = cell(&other, "redisson4", LockFault::Partition);
    assert!(cut_off.is_at_risk && cut_off.data == Data::Intact);
    assert!(simulate(&cut_off.run.scenario().unwrap()).verdict.concurrent_work > Span::ZERO);
    assert!(cut_off.claims().iter().all(|claim| claim.statement != Statement::Never(Failure::Damage)));
}

#[test]
fn a_store_that_checks_versions_serves_the_locks_without_tokens() {
    let document = document("kind = 'etcd', ttl = '10s'", &STORE.replace("unfenced", "versioned-row"), JOB);
    let versioned = table(&document, &["redlock", "none"], None);
    assert!(cells(&versioned).all(|(_, cell)| cell.availability < Availability::Stuck));
    // A late claim takes the row from the newer holder, but the job is finished, and no effect is applied twice.
    assert_eq!(damaging(&versioned, "redlock"), [""; 0]);
    assert!(
        cells(&versioned).all(|(_, cell)| simulate(&cell.run.scenario().unwrap()).verdict.duplicates == 0)
    );
    assert_eq!(damaging(&versioned, "none"), [""; 0]);
}

#[test]
fn the_link_of_each_cell_shows_what_it_says() {
    assert_links_show_cells(&UNFENCED);
    assert_links_show_cells(&FENCED);
}

#[test]
fn no_other_start_is_worse_than_the_cell() {
    for (lock, cell) in cells(&UNFENCED).chain(cells(&FENCED)) {
        let faults = cell.run.scenario().unwrap().fault;
        for at in (0..12).map(|nth| Dur(Span::from_micros(37_300 + nth * 1_571_900))) {
            let mut moved = cell.run.clone();
            for fault in &faults {
                moved.set(&format!("fault.{}.at", fault.id()), &at.to_string()).unwrap();
            }
            let run = Trial::new(&moved.scenario().unwrap()).judge();
            let name = format!("{lock}, {} at {at}", cell.fault.name());
            assert!(run.assessment.data <= cell.data, "{name}");
            // The idle time is that of the column's own fault.
            let run = if cell.other_fault().is_some() {
                moved.set(&format!("fault.{}.from", faults[0].id()), "A").unwrap();
                moved.set(&format!("fault.{}.to", faults[0].id()), "lock").unwrap();
                Trial::new(&moved.scenario().unwrap()).judge()
            } else {
                run
            };
            assert!(run.assessment.availability <= cell.availability, "{name}");
            assert!(run.longest_idle <= cell.idle, "{name}: {}", Dur(run.longest_idle));
        }
    }
}

#[test]
fn the_faults_outlast_the_lease_unless_only_a_shorter_one_is_as_harmful() {
    let setup = &UNFENCED.0.setup;
    assert_eq!([setup.lease, setup.job, setup.fault], [10, 18, 25].map(Span::from_secs));
    for (lock, cell) in cells(&UNFENCED) {
        let run = simulate(&cell.run.scenario().unwrap());
        assert_eq!(run.facts.blocks.len(), run.scenario.fault.len(), "{lock}: each fault begins");
        for fault in &run.scenario.fault {
            match fault {
                Fault::ClockJump(jump) => assert_eq!(jump.by.0.unsigned_abs(), setup.fault.as_micros()),
                _ if cell.other_fault().is_some() => {
                    // A split can also outlast the failover.
                    let failover = Span::from_secs(if lock == "zookeeper" { 2 } else { 9 });
                    assert!(cell.is_unsafe() && fault.span() <= Some(Dur(setup.fault + failover)), "{lock}");
                }
                // The failover to an added standby also outlasts its promotion.
                _ if (lock, run.scenario.lock.nodes().len()) == ("postgres-row", 2) => {
                    assert_eq!(fault.span(), Some(Dur(setup.fault + Span::from_secs(34))));
                }
                _ if cell.is_unsafe() && fault.span().is_some() => {
                    assert!(fault.span() <= Some(Dur(setup.fault)), "{lock}");
                }
                _ if matches!(cell.fault, LockFault::Crash | LockFault::Shutdown) => {
                    assert_eq!(fault.span(), None)
                }
                _ if cell.fault == LockFault::Restart => {
                    assert_eq!(fault.span(), Some(Dur(Span::from_millis(100))));
                }
                _ => assert_eq!(fault.span(), Some(Dur(setup.fault)), "{lock}"),
            }
        }
    }
}

/// Returns the stores, without the host that they get from a lock in their database.
fn stores(scenario: &Scenario) -> Vec<Store> {
    let mut stores = scenario.store.clone();
    for store in stores.iter_mut().filter(|store| store.is_in_database_of(&scenario.lock)) {
        store.host = None;
    }
    stores
}

fn assert_rows_are_alike(name: &str, table: &LockTable) {
    let scenarios: Vec<_> = table.rows.iter().map(|row| row.document.scenario()).collect();
    let first = scenarios.iter().flatten().next().unwrap_or_else(|| panic!("{name}: no row can run"));
    for (row, scenario) in table.rows.iter().zip(&scenarios) {
        let Ok(scenario) = scenario else {
            assert!(row.problem.is_some(), "{name}, {}", row.lock);
            continue;
        };
        let client = Client::of(scenario, &scenario.worker[0]);
        assert_eq!(
            (stores(scenario), &scenario.worker[0].program),
            (stores(first), &first.worker[0].program)
        );
        assert_eq!(client.work_under_lock(), table.setup.job, "{name}, {}", row.lock);
        assert!([Span::ZERO, table.setup.lease].contains(&client.ttl), "{name}, {}", row.lock);
        assert!(table.setup.fault > client.free_after, "{name}, {}", row.lock);
    }
}

#[test]
fn all_rows_have_the_same_job_stores_and_lease() {
    for lease in ["500ms", "3s", "17.5s", "90s", "24h"] {
        let document = document(&format!("kind = 'redis', ttl = '{lease}'"), STORE, JOB);
        let usual = LockTable::new(&document, &LockTable::LOCKS, None).unwrap();
        assert!(usual.rows.iter().all(|row| row.problem.is_none()), "{lease}");
        assert_rows_are_alike(lease, &usual);
        let all: Vec<_> = explore::presets().into_iter().filter(|name| *name != "raft").collect();
        assert_rows_are_alike(lease, &LockTable::new(&document, &all, None).unwrap());
    }
}

#[test]
fn every_story_has_a_table() {
    for story in scenario::stories() {
        let document = Document::parse(story.text).unwrap();
        assert_rows_are_alike(story.name, &LockTable::new(&document, &LockTable::LOCKS, None).unwrap());
        let own = LockTable::new(&document, &[LockTable::OWN], None).unwrap().rows.remove(0);
        let is_raft = own.document.get("lock.kind").as_deref() == Some("raft");
        assert!(own.problem.is_none() || is_raft, "{}: {:?}", story.name, own.problem);
        let fenced = LockTable::new(&document, &["postgres-row"], Some(true)).unwrap();
        let run = simulate(&fenced.rows[0].document.scenario().unwrap());
        assert_eq!(
            (run.assessment.data, run.assessment.availability),
            (Data::Intact, Availability::Ok),
            "{}",
            story.name
        );
    }
}

#[test]
fn other_kinds_of_documents_have_a_table() {
    let once = r#"program = [{ acquire = "l" }, { work = "20s" }, { write = "data" }, { release = "l" }]"#;
    let two = r#"store = [{ name = "data", kind = "fenced-row" }, { name = "B", kind = "external-api" }]"#;
    for document in [
        document("kind = 'etcd'", "", r#"program = [{ acquire = "l" }, { work = "1h" }]"#),
        document("kind = 'postgres-advisory'", "", r#"program = [{ acquire = "l" }]"#),
        document("kind = 'message-queue'", STORE, once),
        document("kind = 'postgres-row'", STORE, &format!("client = 'shedlock'\nevery = '1m'\n{once}")),
        document("kind = 'etcd'", two, &once.replace("{ release", "{ write = 'B' }, { release")),
        document("kind = 'none'", STORE, r#"program = [{ work = "20s" }, { write = "data" }]"#),
    ] {
        let plain = table(&document, &["postgres-row"], None);
        assert_eq!(damaging(&plain, "postgres-row")[0], "pause", "{}", document.text());
        assert!(cells(&plain).all(|(_, cell)| !cell.needs_no_fault), "{}", document.text());
        assert_links_show_cells(&plain);
        let fenced = table(&document, &["postgres-row"], Some(true));
        assert!(fenced.0.setup.stores.iter().all(|(_, kind)| *kind == StoreKind::FencedRow));
        assert!(cells(&fenced).all(|(_, cell)| cell.data == Data::Intact), "{}", document.text());
    }
}

#[test]
fn a_lock_that_cannot_serve_the_store_has_no_cells() {
    let document = document("kind = 'etcd'", &STORE.replace("unfenced", "session-checked"), JOB);
    let (table, cells) = table(&document, &["redis", "raft"], None);
    assert!(table.rows.iter().all(|row| row.problem.is_some()));
    assert!(cells.iter().all(Option::is_none));
}

#[test]
fn a_document_without_a_job_and_wrong_names_are_refused() {
    let path = |document: &Document, locks: &[&str]| {
        LockTable::new(document, locks, None).unwrap_err().0[0].path.clone()
    };
    assert_eq!(path(&document("kind = 'etcd'", "", "program = [{ work = '1s' }]"), &["etcd"]), "worker");
    for locks in [&[][..], &["etcd", "etcd"], &["ectd"]] {
        assert_eq!(path(&job(), locks), "locks");
    }
}

#[test]
fn a_cell_is_the_same_in_single_steps_and_after_it_was_saved() {
    let row = &UNFENCED.0.rows[0];
    let (mut search, mut other) = (row.search(LockFault::Pause), row.search(LockFault::Pause));
    while !search.advance(1) {
        assert_eq!(search.result(), None);
    }
    other.restore(&search.save()).unwrap();
    assert_eq!(other.result().as_ref(), Some(cell(&UNFENCED, &row.lock, LockFault::Pause)));
    assert_eq!(other.restore(&"x".into()), None);
}

const FENCE: &str = r#"store = [{ name = "data", kind = "fenced-row" }]"#;

/// Returns a job with one item. `first` is its first step at the store, and `check` can be a step before the write.
fn design(lease: &str, store: &str, first: &str, check: &str) -> Document {
    let program = format!(
        "program = [{{ acquire = 'l' }}, {{ {first} = 'data' }}, \
         {{ items = 1, steps = [{{ work = '2s' }}, {check} {{ write = 'data' }}] }}, {{ release = 'l' }}]"
    );
    document(&format!("kind = 'etcd', ttl = '{lease}'"), store, &program)
}

fn word(document: &Document, lock: &str, fault: LockFault, fence: Option<bool>) -> &'static str {
    let mut search = LockTable::new(document, &[lock], fence).unwrap().rows[0].search(fault);
    search.advance(u64::MAX);
    search.result().unwrap().data_text()
}

#[test]
fn only_a_fence_that_is_raised_before_the_read_stops_a_late_write() {
    let check = "{ check = 'stop-time' },";
    for (name, document, expected) in [
        ("no protection", design("10s", STORE, "read", ""), "damaged"),
        ("check, then write", design("10s", STORE, "read", check), "damaged"),
        ("long lease", design("600s", STORE, "read", check), "damaged"),
        ("fence raised late", design("10s", FENCE, "read", ""), "damaged"),
        ("fence raised first", design("10s", FENCE, "claim", ""), "intact"),
    ] {
        for lock in [LockTable::OWN, "postgres-row", "kubernetes"] {
            for fault in [LockFault::Pause, LockFault::DelayedWrite] {
                assert_eq!(word(&document, lock, fault, None), expected, "{name}, {lock}, {fault:?}");
            }
        }
    }
}

#[test]
fn a_shorter_pause_finds_the_gap_before_the_successors_first_write() {
    let program = "program = [{ acquire = 'l' }, { read = 'data' }, \
                   { items = 9, steps = [{ work = '5s' }, { write = 'data' }] }, { release = 'l' }]";
    let late = table(&document("kind = 'etcd', ttl = '30s'", FENCE, program), &["etcd"], None);
    let run = simulate(&cell(&late, "etcd", LockFault::Pause).run.scenario().unwrap());
    assert_eq!(run.verdict.duplicates, 1);
    assert!(run.scenario.fault[0].span().unwrap().0 < late.0.setup.fault);
    assert_links_show_cells(&late);
}

#[test]
fn the_table_says_that_its_fence_needs_a_claim() {
    let document = design("10s", STORE, "read", "");
    assert_eq!(word(&document, "etcd", LockFault::Pause, Some(true)), "intact");
    let text = |fence| LockTable::new(&document, &["etcd"], fence).unwrap().setup.text();
    assert!(text(Some(true)).contains("Added: the job claims data first."));
    assert!(!text(None).contains("Added"));
}

#[test]
fn the_store_of_a_second_lock_is_kept() {
    let stores = "store = [{ name = 'left', kind = 'fenced-row', lock = 'x' }, \
                  { name = 'right', kind = 'unfenced', lock = 'y' }]";
    let program = "program = [{ acquire = 'x' }, { acquire = 'y' }, { claim = 'left' }, { claim = 'right' }, \
                   { items = 8, steps = [{ work = '2s' }, { write = 'right' }, { write = 'left' }] }, \
                   { release = 'y' }, { release = 'x' }]";
    let document = document("kind = 'etcd', ttl = '10s'", stores, program);
    assert_eq!(word(&document, "etcd", LockFault::Pause, None), "damaged");
}

#[test]
fn no_lock_looks_no_better_than_a_lock_with_the_same_effects() {
    let stores = STORE.replace("unfenced", "s3-manifest");
    let document = document("kind = 'etcd', ttl = '10s'", &stores, &JOB.replace("claim", "read"));
    let conditional = table(&document, &["redlock", "none"], None);
    assert_eq!(cell(&conditional, "redlock", LockFault::ClockJump).data_text(), "intact");
    for (lock, cell) in cells(&conditional) {
        assert_ne!(cell.data_text(), "damaged");
        assert!(lock != "none" || cell.data_text() == "unsafe");
    }
}

#[test]
fn a_lost_grant_is_unsafe_without_damage() {
    let document = document("kind = 'redis', ttl = '10s'", &STORE.replace("unfenced", "versioned-row"), JOB);
    let own = table(&document, &[LockTable::OWN], None);
    let restart = cell(&own, LockTable::OWN, LockFault::Restart);
    assert_eq!((restart.data_text(), restart.data), ("unsafe", Data::Intact));
    assert_eq!(restart.mark(), explore::Mark::GrantedTwice);
}

#[test]
fn the_own_row_keeps_the_lock_and_the_length_of_the_job() {
    let program = "program = [{ acquire = 'l' }, { read = 'data' }, { work = '40m' }, { write = 'data' }, { release = 'l' }]";
    let table =
        LockTable::new(&document("kind = 'postgres-advisory'", STORE, program), LockTable::ROWS, None)
            .unwrap();
    let own = table.rows.last().unwrap().document.scenario().unwrap();
    assert_eq!(own.lock.kind().name, "postgres-advisory");
    assert_eq!(Client::of(&own, &own.worker[0]).work_under_lock(), Span::from_secs(2_400));
    assert_eq!(table.setup.job, Span::from_secs(60));
    assert!(table.report(&[]).notes().last().unwrap().contains("In this row: job 40 min,"));
}

#[test]
fn a_delay_can_hold_back_the_release() {
    let mut document = Document::parse(include_str!("../claims/inputs/consul-latency.toml")).unwrap();
    document.set("worker.A.program", "[{ acquire = 'job' }, { work = '1m' }, { release = 'job' }]").unwrap();
    let cell = LockTable::new(&document, &["own"], None).unwrap().column_cells().remove(1).unwrap();
    // The health check fails after 6 s, and the lock-delay takes 15 s. The rival asks again within a second.
    assert_eq!((cell.fault, cell.idle), (LockFault::DelayedWrite, Span::from_secs(22)));
}

#[test]
fn a_service_with_one_server_waits_for_it() {
    let waiting = cells(&UNFENCED).filter(|(_, cell)| cell.idle_text() == "waits for the server");
    assert_eq!(
        waiting.map(|(lock, cell)| (lock, cell.fault)).collect::<Vec<_>>(),
        [("postgres-row", LockFault::ServerFailure), ("kubernetes", LockFault::ServerFailure)]
    );
}

#[test]
fn the_conclusion_follows_from_the_cells() {
    let conclusion = |(table, cells): &Table| table.report(cells).conclusion();
    assert_eq!(
        conclusion(&UNFENCED),
        "A pause or a delayed write damages the data with every lock here. etcd and Kubernetes stay safe under the other \
         faults, except for the holder's own retry; Redis + replica, Redlock, ZooKeeper and PostgreSQL row do not. No lock \
         is enough by itself: check versions at data."
    );
    assert_eq!(
        conclusion(&FENCED),
        "etcd, ZooKeeper and Kubernetes stay safe under all faults tried, except for the holder's own retry. \
         Redis + replica and PostgreSQL row do not; Redlock cannot do this job. \
         Among the safe ones, choose by the time in which nobody works. The holder's own retry applies a write twice, for \
         example if data is paused for 25 s."
    );
}

#[test]
fn failover_is_the_worse_of_its_two_columns() {
    let (table, cells) = table(&job(), &["redis", "redis-replicated"], None);
    let json = table.report(&cells).json();
    let of_one_server = cells.iter().flatten().filter(|cell| cell.fault == LockFault::ServerFailure);
    let runs: Vec<String> = of_one_server.map(|cell| cell.run.to_toml()).collect();
    // A single server that fails for a moment is the same as a restart of all. Of two equal columns, the first is shown.
    for (row, restart) in [(0, "damaged"), (1, "intact")] {
        let cells = &json["rows"][row]["cells"];
        assert_eq!([&cells["failover"]["data"], &cells["restart"]["data"]], ["damaged", restart]);
        assert_eq!(cells["failover"]["unsafe"], true);
        assert_eq!(cells["failover"]["link"], cells["server-failure"]["link"]);
        // `compare --run` searches this cell alone.
        let mut alone = table.rows[row].search(LockFault::Failover);
        while !alone.advance(u64::MAX) {}
        assert_eq!(alone.result().unwrap().run.to_toml(), runs[row]);
    }
}

#[test]
fn markdown_keeps_a_name_as_text() {
    let document = document("kind = 'etcd'", &STORE.replace("data", "_a_"), &JOB.replace("data", "_a_"));
    let table = LockTable::new(&document, &["etcd"], None).unwrap();
    assert!(table.report(&[]).markdown(None).contains(r"writes to \_a\_ (unfenced)"));
}

#[test]
fn a_jump_after_the_last_renewal_damages_a_job_that_writes_once() {
    let once = "program = [{ acquire = 'l' }, { read = 'data' }, { work = '3m' }, { write = 'data' }, { release = 'l' }]";
    let document = document("kind = 'etcd', ttl = '2m'", STORE, once);
    for lock in ["redis-replicated", "redlock", "postgres-row"] {
        assert_eq!(word(&document, lock, LockFault::ClockJump, None), "damaged", "{lock}");
    }
}

#[test]
fn a_late_claim_takes_a_store_without_tokens_back_but_does_no_damage() {
    for kind in ["versioned-row", "s3-manifest", "stream", "journal"] {
        let document = document("kind = 'postgres-row', ttl = '10s'", &STORE.replace("unfenced", kind), JOB);
        assert_eq!(word(&document, LockTable::OWN, LockFault::Pause, None), "intact", "{kind}");
    }
}
