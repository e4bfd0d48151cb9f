//! The risks of a sheet, compared with the table of locks, with the pauses that the verdict finds and with plain runs.

use document::Document;
use explore::{Effort, Extent, Figure, Limit, LockFault, Safety, SafetySearch, ToleranceSearch};
use fencepost_tests::documents::{changed, untitled};
use kernel::Span;
use scenario::{Data, Trial};

use super::{preset, seconds, sheet};
use crate::searches::agreement::{own_cell, sample};

const READ: &str = r#"{ read = "db" }, { items = 1, steps = [{ work = "2s" }, { write = "db" }] }"#;
const CHECK: &str =
    r#"{ read = "db" }, { items = 1, steps = [{ work = "2s" }, { check = "stop-time" }, { write = "db" }] }"#;
const CLAIM: &str = r#"{ claim = "db" }, { items = 1, steps = [{ work = "2s" }, { write = "db" }] }"#;

const UNFENCED: &str = r#"kind = "unfenced""#;
const FENCED: &str = r#"kind = "fenced-row""#;
/// Only a pause of more than six leases outlasts this fence.
const LAPSING: &str = r#"kind = "fenced-row", fence_ttl = "60s""#;

fn job(store: &str, steps: &str) -> Document {
    let text = format!(
        r#"
        version = 1
        title = "One write"
        duration = "120s"
        lock = {{ kind = "etcd", ttl = "10s" }}
        store = [{{ name = "db", {store} }}]
        [[worker]]
        name = "A"
        program = [{{ acquire = "job" }}, {steps}, {{ release = "job" }}]
        [[worker]]
        name = "B"
        extends = "A"
        start = "500ms"
        "#
    );
    Document::parse(&text).unwrap()
}

#[test]
fn a_sheet_has_the_pauses_that_the_verdict_finds() {
    for (store, steps) in [(UNFENCED, READ), (UNFENCED, CHECK), (FENCED, READ), (LAPSING, CLAIM)] {
        let document = job(store, steps);
        let mut search = SafetySearch::new(&document, 5_000_000).unwrap();
        while !search.advance(u64::MAX) {}
        let Safety::Exposed { fault, .. } = search.result() else { panic!("{store}, {steps}") };
        let risk = sheet(&document, &[Figure::RiskPause]).time(Figure::RiskPause);
        // A sheet does not look for a pause that is shorter by less than 10 ms.
        let most = fault.length + Span::from_millis(10);
        assert!(risk.is_some_and(|risk| risk <= most), "{store}, {steps}: {risk:?}, {fault:?}");
    }
}

#[test]
fn a_fence_that_is_raised_first_has_no_risk_but_the_repeated_write() {
    let mut document = job(FENCED, CLAIM);
    let risk = sheet(&document, &[Figure::RiskPause]).figures.remove(0);
    assert!(matches!(risk.limit, Limit::Beyond(_)) && risk.caveat().is_some(), "{risk:?}");
    document.set("worker.A.store_timeout", "1h").unwrap();
    assert_eq!(sheet(&document, &[Figure::RiskPause]).figures[0].caveat(), None);
}

/// The lease is oldest just before a renewal is sent, also for a client that counts from the answer.
#[test]
fn the_shortest_harmful_pause_does_not_depend_on_the_anchor_of_a_client_that_never_gives_up() {
    let risk = |anchor: &str| {
        let mut document =
            job(UNFENCED, r#"{ read = "db" }, { items = 4, steps = [{ work = "2.5s" }, { write = "db" }] }"#);
        document
            .set(
                "worker.A.renew",
                &format!("{{ anchor = '{anchor}', give_up = 'never', on_loss = 'retry' }}"),
            )
            .unwrap();
        seconds(&sheet(&document, &[Figure::RiskPause]), Figure::RiskPause)
    };
    let (of_request, of_answer) = (risk("sent"), risk("received"));
    assert!(of_request < 7.5 && (of_answer - of_request).abs() < 0.02, "{of_request}, {of_answer}");
}

#[test]
fn a_pause_that_outlasts_a_fence_is_a_risk() {
    assert!(seconds(&sheet(&job(LAPSING, CLAIM), &[Figure::RiskPause]), Figure::RiskPause) > 60.0);
}

/// With a much faster clock, the successor writes before the holder does, and the store rejects the stale write.
#[test]
fn a_small_drift_is_a_risk_although_a_large_one_does_no_damage() {
    let steps = r#"{ read = "db" }, { items = 4, steps = [{ work = "3s" }, { write = "db" }] }"#;
    for kind in [r#""versioned-row", check_gap = "1ms""#, r#""fenced-row""#] {
        let mut document = job(&format!(r#"kind = {kind}, disk_latency = "40ms""#), steps);
        document.set("lock", r#"{ kind = "dynamodb-item", ttl = "4s" }"#).unwrap();
        document.set("worker.B.start", "1s").unwrap();
        let is_unsafe_with = |ppm: u32| {
            let mut drifting = document.clone();
            let fault =
                format!(r#"[{{ id = "d", kind = "clock-drift", on = "B", at = "1ms", ppm = {ppm} }}]"#);
            drifting.set("fault", &fault).unwrap();
            Trial::new(&drifting.scenario().unwrap()).judge().assessment.is_unsafe
        };
        assert!(is_unsafe_with(350_000) && !is_unsafe_with(10_000_000), "{kind}");
        let risk = sheet(&document, &[Figure::RiskDrift]).figures.remove(0).limit;
        assert!(matches!(risk, Limit::At(Extent::Ppm(1..=350_000))), "{kind}: {risk:?}");
    }
}

/// An operator that reads, works and then writes with the version that it has read.
const OPERATOR: &str = r#"
    duration = "40s"
    lock = { kind = "kubernetes", ttl = "15s", renew_deadline = "10s" }
    store = [{ name = "cluster", kind = "versioned-row" }]
    [[worker]]
    name = "A"
    client = "controller-runtime"
    program = [
      { acquire = "job" },
      { repeat = 6, steps = [{ read = "cluster" }, { work = "1500ms" }, { write = "cluster", effects = 0 }] },
      { release = "job" },
    ]
    [[worker]]
    name = "B"
    extends = "A"
    start = "500ms"
"#;

const REDLOCK: &str = r#"
    duration = "40s"
    lock = { kind = "redlock", ttl = "8s" }
    store = [{ name = "db", kind = "unfenced" }]
    [[worker]]
    name = "A"
    on_store_timeout = "read-first"
    program = [
      { acquire = "job" },
      { read = "db" },
      { items = 3, steps = [{ work = "2s" }, { write = "db" }] },
      { release = "job" },
    ]
    [[worker]]
    name = "B"
    extends = "A"
    start = "500ms"
"#;

/// Returns the run of a risk, after checking that it has damage and the document's own programs.
fn shown(document: &Document, figure: Figure) -> Option<document::model::Scenario> {
    let run = sheet(document, &[figure]).figures.remove(0).run?.scenario().unwrap();
    assert!(Trial::new(&run).judge().assessment.is_unsafe, "{figure:?}");
    assert!(run.worker.starts_with(&document.scenario().unwrap().worker), "{figure:?}");
    Some(run)
}

#[test]
fn the_order_of_the_steps_decides_the_risk() {
    let as_written = untitled(OPERATOR, &[]);
    for risk in sheet(&as_written, &[Figure::RiskPause, Figure::RiskDrift]).figures {
        assert!(matches!(risk.limit, Limit::Beyond(_)), "{risk:?}");
    }
    // A version that is read after the work is new, so the store accepts the stale write.
    let steps = r#"[{ work = "1500ms" }, { read = "cluster" }, { write = "cluster", effects = 0 }]"#;
    assert!(shown(&changed(as_written, &[("worker.A.program.1.steps", steps)]), Figure::RiskPause).is_some());
}

#[test]
fn the_clocks_of_all_servers_can_jump_together() {
    for (nodes, count) in [(r#"["n1", "n2", "n3", "n4", "n5"]"#, 5), (r#"["n1", "n2", "n3"]"#, 3)] {
        let document = untitled(REDLOCK, &[("lock.nodes", nodes)]);
        let jump = seconds(&sheet(&document, &[Figure::RiskClockJump]), Figure::RiskClockJump);
        // The lease of 8 s is renewed after a third of it.
        assert!((5.3..=8.0).contains(&jump), "{nodes}: {jump}");
        assert_eq!(shown(&document, Figure::RiskClockJump).unwrap().fault.len(), count);
    }
}

#[test]
fn only_a_preset_and_a_job_without_a_store_get_a_program_of_the_sheet() {
    let has_risk =
        |document: &Document| sheet(document, &[Figure::RiskPause]).time(Figure::RiskPause).is_some();
    // B skips its only run, so nobody ever takes over from A.
    let own_job = r#"[{ acquire = "lock" }, { claim = "data" }, { work = "1s" }, { write = "data" }, { release = "lock" }]"#;
    assert!(!has_risk(&preset("shedlock", &[("worker.A.program", own_job)])));
    assert!(has_risk(&preset("shedlock", &[])));
    assert!(has_risk(&preset("shedlock", &[("title", "Another title")])));
    let only_works = r#"[{ acquire = "job" }, { work = "2s" }, { release = "job" }]"#;
    assert!(has_risk(&untitled(REDLOCK, &[("worker.A.program", only_works), ("store", "[]")])));
}

/// Quartz checks as often as it renews. A check just after each renewal would need twice the jump.
#[test]
fn the_rival_of_a_preset_also_polls_just_before_a_renewal() {
    let jump = seconds(&sheet(&preset("quartz", &[]), &[Figure::RiskClockJump]), Figure::RiskClockJump);
    assert!((7.5..7.6).contains(&jump), "{jump}");
}

/// Checks that the risk of a preset is at most that of a known run, and that its own run has damage.
fn check_preset(name: &str, figure: Figure, known: Extent) {
    let risk = sheet(&preset(name, &[]), &[figure]).figures.remove(0);
    assert!(matches!(risk.limit, Limit::At(size) if size <= known), "{name}: {figure:?} is {:?}", risk.limit);
    assert!(Trial::new(&risk.run.unwrap().scenario().unwrap()).judge().assessment.is_unsafe, "{name}");
}

#[test]
fn a_drift_between_two_wall_clocks_adds_up_for_the_whole_scenario() {
    check_preset("quartz", Figure::RiskDrift, Extent::Ppm(89_000));
    check_preset("dynamodb-item", Figure::RiskDrift, Extent::Ppm(171_000));
}

#[test]
fn the_job_of_a_preset_gets_its_worst_timing() {
    let millis = |count| Extent::Time(Span::from_millis(count));
    // The pause begins just before a renewal, and the lease ends just before a check of the server.
    check_preset("etcd-mutex", Figure::RiskPause, millis(40_030));
    // The rival polls just after the expiry.
    check_preset("node-redlock", Figure::RiskPause, millis(808));
    // Both random waits of the rival are short.
    check_preset("controller-runtime", Figure::RiskPause, millis(13_454));
}

/// The renewal is only 800 ms before the expiry, and a drift of 3 % leaves 80 ms for the rival's poll and a write.
#[test]
fn a_short_overlap_in_the_job_of_a_preset_has_a_write() {
    check_preset("node-redlock", Figure::RiskDrift, Extent::Ppm(30_000));
}

/// The work and the limit on renewals count on the same clock.
#[test]
fn no_drift_pushes_a_job_over_its_limit_on_renewals() {
    let job = [("worker.A.renew.max_duration", "1m"), ("worker.A.program.2.repeat", "50")];
    let risk = sheet(&preset("kafka-consumer", &job), &[Figure::RiskDrift]).figures.remove(0);
    assert!(matches!(risk.limit, Limit::Beyond(_)), "{risk:?}");
    let notes = sheet(&preset("kafka-consumer", &[]), &[Figure::RiskDrift]).notes().join(" ");
    assert!(notes.contains("Renewals end after 5 min"), "{notes}");
}

mod laws {
    use super::*;

    #[test]
    fn a_risk_and_the_cell_of_the_table_never_contradict_each_other() {
        let (mut compared, mut wrong) = (0, Vec::new());
        for (name, document) in sample(8) {
            for (figure, fault) in
                [(Figure::RiskPause, LockFault::Pause), (Figure::RiskClockJump, LockFault::ClockJump)]
            {
                let Ok(search) = ToleranceSearch::of_figures(&document, &[figure], Effort::Full) else {
                    continue;
                };
                let Some(cell) = own_cell(&document, fault) else { continue };
                let risk = search.finish().figures.remove(0);
                let shown = risk.run.as_ref().map(|run| Trial::new(&run.scenario().unwrap()).judge());
                // The table has no assumed store, and no pause that outlasts a setting of more than an hour. It shows a
                // worker's own retry apart from these columns, also one that needs no fault.
                let is_in_table = risk.time() <= Some(Span::from_secs(3_600))
                    && risk.run.as_ref().is_none_or(|run| run.get("store") == document.get("store"))
                    && !(risk.time() == Some(Span::ZERO) && shown.is_some_and(|run| run.is_only_own_retry));
                let contradicts = match risk.limit {
                    Limit::At(_) => cell.data == Data::Intact && is_in_table,
                    Limit::Beyond(_) => matches!(cell.data, Data::Damaged | Data::Open),
                    _ => cell.data == Data::Damaged,
                };
                let is_shown = shown.is_none_or(|run| run.assessment.is_unsafe);
                compared += 1;
                if contradicts || !is_shown {
                    wrong.push(format!(
                        "{name}: {figure:?} is {:?}, the cell {:?}; shown: {is_shown}",
                        risk.limit, cell.data
                    ));
                }
            }
        }
        assert!(wrong.is_empty() && compared > 0, "{wrong:#?}");
    }
}
