//! An omission of the model that could do damage makes the results for its faults unknown, and no others.

use document::model::{Client, FaultKind};
use document::product::{Evidence, Preset};
use explore::{
    Bounds, CounterexampleSearch, FixColumn, FixSearch, LockFault, LockTable, Mark, OtherFaultSearch, Safety,
};
use kernel::Span;
use scenario::{Colour, Move, Tone, report};

use super::{document, faults, run};

/// A job that no single fault damages, with a lock whose model lacks the failover to another region.
const JOB: &str = r#"
duration = "30s"
lock = { kind = "postgres-row", ttl = "15s" }
store = [{ name = "data", kind = "versioned-row" }]

[[worker]]
name = "A"
client = "azure-blob-lease"
wait = { poll = "1s" }
renew = { retry = "500ms" }
on_rejected_write = "restart"
program = [{ acquire = "job" }, { read = "data" }, { items = 1, steps = [{ work = "2s" }, { write = "data" }] }, { release = "job" }]

[[worker]]
name = "B"
extends = "A"
start = "1s"
"#;
const FAILOVER: &str = "kind = 'failover', at = '500ms', for = '1s'";
const SETTLED: (&str, &str) = ("deployment", "['no-regional-failover']");

fn evidence(text: &str, changes: &[(&str, &str)], fault: &str) -> Evidence {
    let fault = faults(&[fault]);
    Evidence::of(&document(text, &[changes, &[("fault", &fault)]].concat()).scenario().unwrap())
}

fn unknown_columns(changes: &[(&str, &str)]) -> [Vec<LockFault>; 2] {
    let document = document(JOB, changes);
    let cells =
        LockTable::new(&document, &[LockTable::OWN], None).unwrap().column_cells().into_iter().flatten();
    let of_compare = cells.filter(|cell| cell.mark() == Mark::Unknown).map(|cell| cell.fault).collect();
    let mut search = FixSearch::of(&document).unwrap();
    while !search.advance(u64::MAX) {}
    let table = search.whole_table();
    let of_fix = table.columns.iter().zip(&table.rows[0].cells).filter_map(|(column, cell)| match column {
        FixColumn::Fault(fault) if cell.as_ref().unwrap().mark() == Mark::Unknown => Some(*fault),
        _ => None,
    });
    let of_fix: Vec<LockFault> = of_fix.collect();
    assert_eq!(search.result().needs_no_fix(), of_fix.is_empty());
    [of_compare, of_fix]
}

#[test]
fn an_omission_counts_only_with_its_faults_on_its_part() {
    assert!(evidence(JOB, &[], FAILOVER).is_open());
    assert!(evidence(JOB, &[], "kind = 'power-off', on = 'n1', at = '1s'").is_open());
    for other in
        ["kind = 'power-off', on = 'A', at = '1s'", "kind = 'pause', on = 'n1', at = '1s', for = '1s'"]
    {
        assert_eq!(evidence(JOB, &[], other).condition(), None, "{other}");
    }
    assert!(!evidence(JOB, &[], &format!("{FAILOVER}, enabled = false")).is_open());
}

#[test]
fn both_tables_lose_the_tick_of_that_fault_until_the_document_rules_it_out() {
    assert_eq!(unknown_columns(&[]), [[LockFault::ServerFailure]; 2]);
    assert_eq!(unknown_columns(&[SETTLED]), [[]; 2]);
    assert_eq!(unknown_columns(&[("deployment", "['no-standby']")]), [[LockFault::ServerFailure]; 2]);
    assert_eq!(evidence(JOB, &[SETTLED], FAILOVER).rests_on, [r#"deployment = ["no-regional-failover"]"#]);
}

#[test]
fn damage_stays_damage() {
    let changes = [
        ("store.data.kind", "unfenced"),
        ("worker.A.program", "[{ acquire = 'job' }, { work = '20s' }, { write = 'data' }]"),
    ];
    let table = LockTable::new(&document(JOB, &changes), &[LockTable::OWN], None).unwrap();
    let mut search = table.rows[0].search(LockFault::ServerFailure);
    while !search.advance(u64::MAX) {}
    assert_eq!(search.result().unwrap().mark(), Mark::Damage);
    let run = run(JOB, &[changes[0], changes[1], ("duration", "60s"), ("fault", &faults(&[FAILOVER]))]);
    let banner = run.banner(Move::Opened);
    assert_eq!((banner.colour, banner.condition), (Colour::Red, None));
}

#[test]
fn an_omission_in_another_mode_is_named_and_changes_no_result() {
    let latch = JOB.replace("azure-blob-lease", "curator-latch").replace("wait = { poll = \"1s\" }", "");
    let evidence = evidence(&latch, &[("lock", "{ kind = 'zookeeper' }")], FAILOVER);
    assert_eq!((evidence.could_do_damage.len(), evidence.is_open()), (1, false));
}

#[test]
fn a_run_with_such_a_fault_is_amber_and_each_report_says_why() {
    let failover = faults(&[FAILOVER]);
    let [open, settled] =
        [&[][..], &[SETTLED]].map(|fact| run(JOB, &[fact, &[("fault", &failover)]].concat()));
    assert_eq!(
        [&open, &settled].map(|run| run.banner(Move::Opened).colour),
        [Colour::Amber, Colour::Neutral]
    );
    assert_eq!(open.banner(Move::Opened).condition, Evidence::of(&open.scenario).why_open());
    let protected = Safety::Protected(Span::from_secs(60));
    let tones = [&open, &settled].map(|run| explore::with_safety(run, run.headline.clone(), &protected).tone);
    assert_eq!(tones, [Tone::Fault, Tone::Good]);
    for run in [open, settled] {
        let condition = Evidence::of(&run.scenario).condition().unwrap();
        for text in [report::summary(&run, ""), report::table(&run), report::markdown(&run, &[])] {
            let words = text.split_whitespace().collect::<Vec<_>>().join(" ").replace('\\', "");
            assert_eq!(words.matches(&condition).count(), 1, "{text}");
        }
    }
}

#[test]
fn an_early_expiry_matters_only_where_no_paused_holder_stands_for_it() {
    let text = JOB.replace(r#"client = "azure-blob-lease""#, "");
    let is_open = |store, fault: &str| {
        let changes = [("lock.kind", "etcd"), ("store.data.kind", store), ("fault", &faults(&[fault]))];
        Evidence::with_faults(&document(&text, &changes).scenario().unwrap(), &[FaultKind::Pause]).is_open()
    };
    let [of_server, of_holder] =
        ["n1", "A"].map(|on| format!("kind = 'pause', on = '{on}', at = '1s', for = '20s'"));
    assert!(is_open("unfenced", &of_server));
    assert!(!is_open("unfenced", &of_holder) && !is_open("versioned-row", &of_server));
}

#[test]
fn a_search_is_unknown_if_it_tries_such_a_fault() {
    let is_unknown = |changes: &[(&str, &str)], kind| {
        let bounds = Bounds { faults: 1, kinds: vec![kind], budget: 5_000 };
        let mut search = CounterexampleSearch::new(&document(JOB, changes), bounds).unwrap();
        while !search.advance(u64::MAX) {}
        search.answer().is_unknown()
    };
    assert!(is_unknown(&[], FaultKind::Failover));
    assert!(!is_unknown(&[], FaultKind::ClockJump) && !is_unknown(&[SETTLED], FaultKind::Failover));
    let mut search = OtherFaultSearch::new(&document(JOB, &[])).unwrap();
    while !search.advance(u64::MAX) {}
    assert_eq!(search.cell(), Some((FixColumn::Fault(LockFault::ServerFailure), Mark::Unknown)));
}

#[test]
fn each_such_omission_fits_into_the_sentence() {
    for library in Preset::all() {
        for kind in library.services() {
            let lease = if *kind == "postgres-advisory" { "" } else { ", ttl = '30s'" };
            let worker =
                format!("{{ name = 'A', client = '{}', program = [{{ acquire = 'job' }}] }}", library.name());
            let text = format!("duration = '1m'\nlock = {{ kind = '{kind}'{lease} }}\nworker = [{worker}]");
            let scenario = document(&text, &[]).scenario().unwrap();
            let clauses = Client::of(&scenario, &scenario.worker[0]).evidence().could_do_damage;
            assert!(
                clauses.len() <= 3 && clauses.iter().all(|clause| clause.starts_with("that ")),
                "{clauses:?}"
            );
        }
    }
}

#[test]
fn a_rollback_and_a_repeated_index_count_only_where_the_store_relies_on_them() {
    let count = |lock, client: &str, store| {
        let text = JOB.replace(r#"client = "azure-blob-lease""#, client);
        let scenario = document(&text, &[("lock", lock), ("store.data.kind", store)]).scenario().unwrap();
        Evidence::with_faults(&scenario, &[FaultKind::Pause, FaultKind::Terminate]).could_do_damage.len()
    };
    let transaction = "{ kind = 'postgres-advisory', scope = 'transaction' }";
    assert_eq!(count(transaction, "", "session-checked"), 1);
    assert_eq!(count(transaction, "", "versioned-row"), 0);
    assert_eq!(count("{ kind = 'postgres-advisory' }", "", "session-checked"), 0);
    let command = "client = 'consul-lock'\nsend_token = true";
    assert_eq!(count("{ kind = 'consul' }", command, "fenced-row"), 1);
    assert_eq!(count("{ kind = 'consul' }", command, "versioned-row"), 0);
    assert_eq!(count("{ kind = 'consul', token = 'modify-index' }", command, "fenced-row"), 0);
}

#[test]
fn a_failover_that_is_survived_without_lag_has_that_condition() {
    let failover = ("fault", "[{ id = 'f', kind = 'failover', at = '5s', for = '10s' }]");
    let conditions = |edits: &[(&str, &str)]| {
        let run = fencepost_tests::played("double-charge", Some("fenced"), edits);
        assert!(!run.assessment.is_unsafe);
        [run.banner(Move::Opened).condition.is_some(), Evidence::of(&run.scenario).condition().is_some()]
    };
    assert_eq!(conditions(&[failover]), [true; 2]);
    assert_eq!(conditions(&[]), [false; 2]);
    assert_eq!(conditions(&[failover, ("lock.lag", "100ms")]), [false; 2]);
    assert_eq!(conditions(&[failover, ("lock.wait", "1")]), [false; 2]);
}
