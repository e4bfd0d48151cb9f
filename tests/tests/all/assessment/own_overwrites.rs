//! A worker's delayed write can replace its own newer value. That damages the data, but is no flaw of the lock.

use fencepost_tests::documents::untitled;
use fencepost_tests::explained::text_of;
use fencepost_tests::golden;
use scenario::facts::WriteKind;
use scenario::{Colour, Data, FaultRole, Move, Run, StepSubject, Tone, report, simulate};

const TWO_VALUES: &str =
    "{ claim = 'db' }, { repeat = 2, steps = [{ work = '1s' }, { write = 'db', effects = 0 }] }";
const ONE_VALUE: &str = "{ claim = 'db' }, { work = '1s' }, { write = 'db', effects = 0 }";

/// The write that A sends at 1 s arrives at 6 s. A has sent it again at 2 s, and has gone on.
fn delayed(store: &str, steps: &str, changes: &[(&str, &str)]) -> Run {
    let text = format!(
        r#"
        duration = "30s"
        lock = {{ kind = "etcd", ttl = "10s" }}
        store = [{{ name = "db", kind = "{store}" }}]
        fault = [{{ id = "x", kind = "delay", at = "1s", for = "100ms", from = "A", to = "db", both_ways = false, extra = "5s" }}]
        worker = [
          {{ name = "A", program = [{{ acquire = "job" }}, {steps}, {{ release = "job" }}] }},
          {{ name = "B", extends = "A", start = "20s" }},
        ]
        "#
    );
    simulate(&untitled(&text, changes).scenario().unwrap()).explained()
}

/// Returns the indices of the writes that overwrite their worker's own value.
fn overwrites(run: &Run) -> Vec<usize> {
    let is_overwrite =
        |index: &usize| run.facts.overwrites_own_value(&run.facts.writes[*index], &run.topology);
    let all: Vec<usize> = (0..run.facts.writes.len()).filter(is_overwrite).collect();
    assert_eq!(run.own_overwrites(), all.len() as u64);
    assert_eq!(report::json(run, &[], false)["own_overwrites"], all.len());
    all
}

/// B has the lock when the first copy arrives, and has not used the store yet.
fn after_handover() -> Run {
    let program = "[{ acquire = 'job' }, { work = '3s' }, { write = 'db', effects = 0 }]";
    delayed("sql", TWO_VALUES, &[("worker.B.start", "5s"), ("worker.B.program", program)])
}

fn beside_damage() -> Run {
    delayed("unfenced", TWO_VALUES, &[("worker.B.start", "5.5s")])
}

#[test]
fn no_fence_stops_a_delayed_copy_with_the_same_token() {
    for store in ["unfenced", "fenced-row", "sql", "dynamodb"] {
        let run = delayed(store, TWO_VALUES, &[]);
        let [index] = overwrites(&run)[..] else { panic!("{store}: {}", text_of(&run)) };
        assert_eq!(run.facts.writes[index].kind, WriteKind::Item { item: 0, effects: 0 }, "{store}");
        assert_eq!((run.assessment.data, run.assessment.is_unsafe), (Data::Damaged, true), "{store}");
        let settled = run.settled();
        assert_eq!((settled.own_overwrites, settled.is_only_own_retry), (1, true), "{store}");
        assert_eq!((run.verdict.duplicates, run.verdict.stale_accepted), (0, 0), "{store}");
        assert_eq!((run.banner(Move::Opened).colour, run.headline.tone), (Colour::Red, Tone::Bad), "{store}");
        assert!(run.focus.steps.iter().any(|step| step.subject == StepSubject::Write(index)), "{store}");
        assert_eq!(run.focus.faults[0].role, FaultRole::Causes, "{store}");
    }
}

#[test]
fn a_version_check_rejects_the_copy_and_a_log_replaces_nothing() {
    for store in ["versioned-row", "s3-manifest", "stream", "kafka", "id-generator"] {
        assert_eq!(overwrites(&delayed(store, TWO_VALUES, &[])), [0; 0], "{store}");
    }
}

#[test]
fn a_copy_of_the_newest_value_replaces_nothing() {
    let run = delayed("sql", ONE_VALUE, &[]);
    let own = run.facts.writes.iter().filter(|write| run.name(write.worker) == "A" && write.accepted);
    assert_eq!((own.count(), overwrites(&run).len()), (3, 0));
}

#[test]
fn a_copy_with_effects_is_a_duplicate_instead() {
    let run = delayed("sql", &TWO_VALUES.replace("effects = 0", "effects = 1"), &[]);
    assert_eq!((run.verdict.duplicates, overwrites(&run).len()), (1, 0));
}

#[test]
fn a_copy_that_replaces_the_value_of_another_worker_is_damage_instead() {
    let run = delayed("unfenced", TWO_VALUES, &[("worker.B.start", "4s")]);
    assert_eq!((run.assessment.data, overwrites(&run).len()), (Data::Damaged, 0));
}

#[test]
fn a_new_pass_computes_a_newer_value_for_the_same_item() {
    let faults = "[{ id = 'x', kind = 'delay', at = '1s', for = '100ms', from = 'A', to = 'db', extra = '5s' }, \
        { id = 'c', kind = 'crash', on = 'A', at = '1.5s', for = '500ms' }]";
    let program = "[{ work = '1.05s' }, { write = 'db', effects = 0 }]";
    let run = delayed("unfenced", ONE_VALUE, &[("fault", faults), ("worker.A.program", program)]);
    assert_eq!(overwrites(&run).len(), 1, "{}", text_of(&run));
}

#[test]
fn a_stale_copy_counts_too() {
    for (run, is_only_own_retry) in [(after_handover(), true), (beside_damage(), false)] {
        assert_eq!(
            (run.verdict.stale_accepted, overwrites(&run).len(), run.assessment.data),
            (1, 1, Data::Damaged)
        );
        assert_eq!(run.settled().is_only_own_retry, is_only_own_retry);
    }
}

#[test]
fn every_report_has_the_sentence() {
    let run = delayed("sql", TWO_VALUES, &[]);
    let sentence = run.focus.summary.trim_end_matches('.').split_once(' ').unwrap().1;
    assert_eq!(run.headline.sentence, run.focus.summary);
    for run in [&run, &after_handover(), &beside_damage()] {
        assert!(report::summary(run, "").contains(sentence) && run.headline.text().contains(sentence));
    }
}

#[test]
fn an_own_overwrite_is_described() {
    let texts = [delayed("sql", TWO_VALUES, &[]), after_handover(), beside_damage()].map(|run| {
        let record = run.facts.writes[overwrites(&run)[0]].record;
        let event = run.events.iter().find(|event| event.record == record).unwrap();
        format!("{}\n{}\n{}\n", run.headline.data, text_of(&run), event.text)
    });
    golden::check("own-overwrites.txt", &texts.join("\n"))
        .unwrap_or_else(|difference| panic!("{difference}"));
}
