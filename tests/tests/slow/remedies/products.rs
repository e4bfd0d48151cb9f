//! Remedies that the users of a product expect.

use document::product::Preset;
use document::remedies::RemedyKind as Kind;
use explore::{Fix, Fixes};

use super::{changed, document, listed, options, settled};

fn only(fixes: &Fixes, kind: Kind) -> &Fix {
    let found = fixes.fixes.iter().find(|fix| fix.remedies.len() == 1 && fix.remedies[0].kind == kind);
    found.unwrap_or_else(|| {
        panic!("{kind:?}: {:?}", fixes.fixes.iter().map(|fix| fix.name()).collect::<Vec<_>>())
    })
}

#[test]
fn lock_at_least_for_counts_from_the_grant_and_exceeds_the_skew() {
    for (name, value) in [("late-second-run", "15s"), ("short-cron-task", "3s")] {
        let fix = listed(&document(name, &[])).fixes.remove(0);
        assert_eq!(fix.snippets()[0].text, format!("lockAtLeastFor = \"{value}\""));
        for clock in ["client", "server"] {
            let entered = document(name, &[("worker.A.hold_at_least", value), ("lock.timestamps", clock)]);
            assert_eq!(settled(&entered).verdict.duplicates, 0, "{name}, {clock}");
        }
    }
    assert_eq!(listed(&document("short-cron-task", &[])).flaw(), None);
}

#[test]
fn the_renewals_for_a_hung_worker_get_a_limit() {
    let fixes = listed(&document("sidecar-of-hung-worker", &[]));
    assert_eq!(options(&only(&fixes, Kind::LimitRenewals).changes), ["worker.A.renew.max_duration=30s"]);
}

#[test]
fn a_thread_that_ends_needs_no_shutdown_hook() {
    let fixes = listed(&document("thread-without-release", &[]));
    let kinds: Vec<Kind> = fixes.fixes.iter().map(|fix| fix.remedies[0].kind).collect();
    assert_eq!(kinds, [Kind::FixedLease, Kind::ReleaseAfterWork]);
    assert_eq!(fixes.fixes[0].snippets()[0].text, "lock.lock(30000, TimeUnit.MILLISECONDS);");
}

#[test]
fn the_short_answer_names_failsafe_mode_only_for_an_outage() {
    let names_it =
        |changes| listed(&document("patroni-api-outage", changes)).headline().contains("failsafe_mode");
    assert!(names_it(&[]));
    assert!(!names_it(&[("fault", r#"[{ id = "f", kind = "pause", on = "A", at = "25s", for = "60s" }]"#)]));
}

#[test]
fn copies_of_a_worker_stay_alike() {
    let presets = Preset::all().map(|library| explore::preset(library.name()).unwrap());
    for document in presets.into_iter().chain([document("late-extensions", &[])]) {
        let scenario = document.scenario().unwrap();
        let of_lint = document.remedies_of_findings(&scenario).into_iter().flatten();
        for remedy in of_lint.chain(document.remedies(&scenario)) {
            assert!(remedy.changes.iter().all(|change| !change.path.starts_with("worker.B")), "{remedy:?}");
        }
    }
    let late = document("late-extensions", &[]);
    let fixes = listed(&late).fixes;
    assert_eq!(
        [0, 1, 2].map(|nth| fixes[nth].remedies[0].kind),
        [Kind::LongerLease, Kind::Versions, Kind::UniqueKey]
    );
    for fix in &fixes {
        let workers = changed(&late, &fix.changes).scenario().unwrap().worker;
        assert_eq!(workers[0].renew, workers[1].renew, "{}", fix.name());
    }
}
