//! Runs that end during their work. `tests/golden/early-ends.txt` has the wording.

use document::Document;
use explore::Continued;
use fencepost_tests::documents::document;
use fencepost_tests::golden;
use scenario::{Move, Run, simulate};

const SLOW_STORE: (&str, &str) =
    ("fault", r#"[{ id = "pause", kind = "pause", on = "billing", at = "2.9s", for = "9s" }]"#);
const HEALTHY: (&str, &str) = ("fault", "[]");
const FENCE: (&str, &str) = ("store.billing.kind", "fenced-row");
const NO_FOCUS: (&str, &str) = ("focus", "{}");

fn billing(changes: &[(&str, &str)]) -> Document {
    document("double-charge", &[&[NO_FOCUS], changes].concat())
}

fn run(document: &Document) -> Run {
    simulate(&document.scenario().unwrap())
}

fn charges(run: &Run) -> u32 {
    run.facts.rows.last().map_or(0, |row| row.done)
}

#[test]
fn an_edited_run_is_continued_until_its_work_is_done() {
    let late_start = [HEALTHY, ("worker.A.start", "15s"), ("worker.B.start", "16s")];
    let slow_takeover =
        [("fault", r#"[{ id = "f", kind = "crash", on = "A", at = "17s" }]"#), ("lock.ttl", "8s")];
    for changes in [&[SLOW_STORE][..], &[SLOW_STORE, FENCE], &late_start, &slow_takeover] {
        let mut document = billing(changes);
        let cut = run(&document);
        assert!(charges(&cut) < 6 && cut.ends_during_work, "{changes:?}");
        assert!(Continued::is_needed(&cut.scenario, &cut), "{changes:?}");
        Continued::to_result(&cut.scenario).apply_to(&mut document).unwrap();
        let whole = run(&document);
        assert_eq!((charges(&whole), whole.ends_during_work), (6, false), "{changes:?}");
    }
}

#[test]
fn a_duration_that_is_shorter_than_the_program_is_kept() {
    let cut = run(&billing(&[HEALTHY, ("duration", "10s")]));
    assert!(cut.ends_during_work && cut.terms.stores[0].has_work_left);
    assert!(!Continued::is_needed(&cut.scenario, &cut));
    assert_eq!(Continued::to_result(&cut.scenario).duration, cut.scenario.duration.0);
}

#[test]
fn work_that_is_done_or_abandoned_is_not_under_way() {
    let both_crash = r#"[{ id = "a", kind = "crash", on = "A", at = "5s" }, { id = "b", kind = "crash", on = "B", at = "5s" }]"#;
    for changes in [&[][..], &[HEALTHY], &[("fault", both_crash)]] {
        let run = run(&billing(changes));
        assert!(!run.ends_during_work && !run.terms.stores[0].has_work_left, "{changes:?}");
    }
}

#[test]
fn each_view_says_that_the_work_is_not_finished() {
    let uncounted = "[{ acquire = 'job' }, { repeat = 6, steps = [{ work = '3s' }, { write = 'billing' }] }, { release = 'job' }]";
    let cases = [
        &[SLOW_STORE][..],
        &[HEALTHY, ("duration", "2s")],
        &[HEALTHY, ("duration", "4s")],
        &[HEALTHY, ("duration", "10s"), ("worker.A.program", uncounted)],
        &[FENCE, ("duration", "20s")],
        &[("duration", "19s")],
    ];
    let mut texts = String::new();
    for changes in cases {
        let run = run(&billing(changes)).explained();
        assert!(run.ends_during_work, "{changes:?}");
        let (banner, receipts) =
            (run.banner(Move::Opened), timeline::describe_receipts(&timeline::Scene::of(&run)));
        let lines = [banner.headline, banner.details.join(" "), run.headline.availability, receipts];
        texts += &(lines.join("\n") + "\n\n");
    }
    golden::check("early-ends.txt", &texts).unwrap();
}
