//! Properties of the remedies for stories, cases and generated documents. `cargo xtask test laws` examines many
//! more of them.

use document::model::Scenario;
use document::text::rounded_length;
use document::{Document, Dur};
use explore::{Failure, Fix, FixSearch, Fixes};
use fencepost_tests::sweeps;
use kernel::Span;
use scenario::{Availability, Data, Judged, Trial, report, simulate};

use super::{changed, finished, listed, options, settled, sheet_takeover};
use crate::assessment::laws::DOCUMENTS;
use crate::sampling;
use crate::worlds::draw::{Kind, draw};

/// Returns a seeded sample of the documents.
pub(super) fn sample(quick: u64) -> Vec<(String, Document)> {
    let mut all = DOCUMENTS.clone();
    for seed in sampling::seeds(120) {
        let kind = if seed % 2 == 0 { Kind::Any } else { Kind::Unfenced };
        all.push((format!("seed {seed}"), Document::parse(&draw(seed, kind).text).unwrap()));
    }
    let count = sampling::sample(quick, all.len() as u64);
    sampling::choose(all, count)
}

fn adds_no_damage_or_undone_work(before: &Judged, after: &Judged) -> bool {
    let has_no_new = |failure: Failure| failure.is_in(before.assessment) || !failure.is_in(after.assessment);
    // A compare-and-set can count a write as corrupting and still leave the data intact.
    let corrupts_more =
        after.assessment.data != Data::Intact && after.verdict.corrupting > before.verdict.corrupting;
    let does_as_much =
        has_no_new(Failure::NoProgress) && after.verdict.unfinished <= before.verdict.unfinished;
    // Nobody repeats a scheduled run whose stale write was stopped.
    let stops_scheduled_run =
        before.assessment.is_unsafe && !after.assessment.is_unsafe && after.missed_periods > 0;
    has_no_new(Failure::Damage)
        && (does_as_much || stops_scheduled_run)
        && after.verdict.duplicates <= before.verdict.duplicates
        && !corrupts_more
        && (after.items_done > 0 || before.items_done == 0)
}

fn without_faults(document: &Document) -> Scenario {
    Scenario { fault: Vec::new(), ..document.scenario().unwrap() }
}

#[test]
fn every_failure_gets_remedies_that_do_what_they_say() {
    let (mut offered, mut wrong) = (0, Vec::new());
    for (name, document) in sample(sweeps::count_of(20)) {
        let fixes = finished(FixSearch::of(&document).unwrap().with_budget(FixSearch::STEPS_MAX / 4));
        offered += fixes.fixes.len();
        let check = || {
            a_failure_is_answered(&document, &fixes);
            cures_of_lint_are_listed(&document, &fixes);
            for fix in &fixes.fixes {
                removes_what_it_claims(&document, &fixes, fix);
                figures_are_simulated(&document, &fixes, fix);
            }
        };
        if std::panic::catch_unwind(check).is_err() {
            eprintln!("in {name}");
            wrong.push(name);
        }
    }
    assert_eq!(wrong, [""; 0]);
    assert!(offered >= 5, "only {offered} fixes were checked");
}

/// The first scenario has far longer runs with etcd than without, and the second far shorter ones.
#[test]
fn a_cure_of_lint_is_listed_despite_long_runs() {
    for seed in [20_819_000_024, 20_819_000_104] {
        let mut document = Document::parse(&draw(seed, Kind::Any).text).unwrap();
        // With DynamoDB's defaults, a lock alone would not get the work done.
        for store in
            document.scenario().unwrap().store.iter().filter(|store| store.kind().name() == "dynamodb")
        {
            for key in ["retry_conflicts", "consistent_read"] {
                document.set(&format!("store.{}.{key}", store.name), "true").unwrap();
            }
        }
        let fixes = finished(FixSearch::of(&document).unwrap().with_budget(FixSearch::STEPS_MAX / 4));
        assert!(fixes.fixes.iter().any(|fix| options(&fix.changes) == ["lock.kind=etcd"]), "{seed}");
    }
}

#[test]
fn a_version_check_that_accepts_only_the_stale_write_removes_the_duplicate() {
    let document = super::document("late-extensions", &[]);
    let fixes = listed(&document);
    let kind = |fix: &Fix| changed(&document, &fix.changes).get("store.db.kind");
    let fix = fixes.fixes.iter().find(|fix| kind(fix).as_deref() == Some("versioned-row")).unwrap();
    let after = settled(&changed(&document, &fix.changes));
    assert_eq!((after.verdict.corrupting, after.verdict.duplicates, after.items_done), (1, 0, 1));
    removes_what_it_claims(&document, &fixes, fix);
}

fn a_failure_is_answered(document: &Document, fixes: &Fixes) {
    let plain = simulate(&document.scenario().unwrap()).assessment;
    let (settled, text) = (settled(document).assessment, fixes.summary());
    if Failure::of(plain).or(Failure::of(settled)).is_some() || settled.unsettled.is_some() {
        assert!(!fixes.needs_no_fix() && !text.contains("nothing to fix"), "{plain:?}: {text}");
    }
    if Failure::of(settled).is_some() && fixes.fixes.is_empty() {
        assert!(text.contains("Tried without success: ") || fixes.is_cut_short, "{text}");
    }
}

fn removes_what_it_claims(document: &Document, fixes: &Fixes, fix: &Fix) {
    let run = &fixes.failures[fix.repairs];
    let failed = changed(document, &run.changes);
    let (before, after) = (settled(&failed), settled(&changed(&failed, &fix.changes)));
    let is_behind_schedule = run.failure == Failure::Stuck && before.is_stuck_with_missed_periods;
    assert!(run.failure.is_in(before.assessment) || is_behind_schedule, "{run:?}");
    assert!(!fix.removes || !run.failure.is_in(after.assessment), "{}", fix.name());
    assert!(adds_no_damage_or_undone_work(&before, &after), "{}", fix.name());
    let fixed = changed(document, &fix.changes);
    assert!(adds_no_damage_or_undone_work(&settled(document), &settled(&fixed)), "{}", fix.name());
    if run.failure == Failure::Stuck {
        assert!(after.longest_idle < before.longest_idle, "{}", fix.name());
        assert!(fixes.effect_of(fix).contains(&rounded_length(after.longest_idle)), "{}", fix.name());
    }
}

fn figures_are_simulated(document: &Document, fixes: &Fixes, fix: &Fix) {
    let fixed = changed(document, &fix.changes);
    for run in &fix.still_breaks {
        let worst = Failure::of(settled(&changed(&fixed, &run.changes)).assessment);
        assert!(worst.is_some_and(|worst| worst <= run.failure), "{}: {}", fix.name(), run.condition());
    }
    let calm = simulate(&without_faults(&fixed));
    if calm.inputs_taken < 20_000 {
        let renewals = report::load(&calm).renewals_per_ks as f64 / 1_000.0;
        assert!((renewals - fix.cost.renewals_per_second).abs() < 0.002, "{}", fix.name());
    }
    let Some(limit) = fix.limit else { return };
    let length = &fix.still_breaks[0].changes.last().unwrap().path;
    let mut run = changed(&fixed, &fixes.failures[fix.repairs].changes);
    run.set(length, &Dur(limit).to_string()).unwrap();
    for nth in 0..13 {
        let at = Dur(Span::from_millis(calm.scenario.duration.as_micros() / 13_000 * nth));
        run.set(&length.replace(".for", ".at"), &at.to_string()).unwrap();
        assert!(!settled(&run).assessment.is_unsafe, "{}: {limit:?} at {at}", fix.name());
    }
}

fn cures_of_lint_are_listed(document: &Document, fixes: &Fixes) {
    let before = settled(document);
    let Some(failure) = Failure::of(before.assessment) else { return };
    for finding in document.lint(&document.scenario().unwrap()) {
        let fixed = changed(document, &finding.fix);
        let (after, calm) = (settled(&fixed), Trial::new(&without_faults(&fixed)).settle());
        let cures = after.assessment.unsettled.is_none()
            && Failure::of(after.assessment).is_none_or(|left| left > failure)
            && !after.ends_idle;
        let works = !calm.assessment.is_unsafe
            && calm.assessment.availability == Availability::Ok
            && calm.verdict.valid_rejected == 0;
        let includes = |fix: &Fix| {
            let fixed = changed(document, &fix.changes);
            changed(&fixed, &finding.fix).scenario().ok() == fixed.scenario().ok()
        };
        if cures && works && adds_no_damage_or_undone_work(&before, &after) {
            assert!(fixes.fixes.iter().any(includes), "{:?} is missing", options(&finding.fix));
        }
    }
}

#[test]
fn no_fix_of_lint_damages_an_intact_run() {
    let is_unsafe =
        |document: &Document| Trial::new(&document.scenario().unwrap()).judge().assessment.is_unsafe;
    let mut checked = 0;
    for (name, document) in sample(80).into_iter().filter(|(_, document)| !is_unsafe(document)) {
        let findings = scenario::lint::lint_one(&document);
        for finding in findings.iter().filter(|finding| !finding.fix.is_empty()) {
            assert!(!is_unsafe(&changed(&document, &finding.fix)), "{name}: {finding:?}");
            checked += 1;
        }
    }
    assert!(checked >= 10, "only {checked} fixes were checked");
}

#[test]
fn each_remedy_costs_the_takeover_of_its_sheet() {
    for name in ["redis", "fix-takeover-time"] {
        let document = super::document(name, &[]);
        let fixes = listed(&document).fixes;
        assert!(fixes.len() > 1, "{name}");
        for fix in fixes {
            let sheet = sheet_takeover(&changed(&document, &fix.changes));
            assert_eq!(Some(fix.cost.takeover), sheet, "{name}: {}", fix.name());
        }
    }
}

#[test]
fn the_cost_is_the_takeover_after_a_crash_with_every_lease() {
    for kind in sweeps::part_of([
        "etcd",
        "zookeeper",
        "consul",
        "hazelcast",
        "chubby",
        "redis",
        "redlock",
        "kubernetes",
        "dynamodb-item",
        "dynamodb-lock-client",
        "postgres-row",
        "felix",
        "lab",
    ]) {
        let crash = r#"[{ id = "f", kind = "crash", on = "holder", at = { after = "anyone acquires", plus = "1ms" } }]"#;
        let document = super::document("fix-takeover-time", &[("lock.kind", kind), ("fault", crash)]);
        let cost =
            listed(&super::document("fix-takeover-time", &[("lock.kind", kind), ("fault", "[]")])).cost;
        assert_eq!(Some(cost.takeover), sheet_takeover(&document), "{kind}");
        assert!(cost.takeover >= settled(&document).longest_idle, "{kind}");
    }
}
