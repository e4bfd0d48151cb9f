//! Runs about which it is easy to say something false. Their wording is in `golden/truth.txt`.

use std::fmt::Write as _;
use std::path::Path;

use document::Document;
use document::model::EventKind;
use fencepost_tests::documents::{document, untitled};
use fencepost_tests::explained::{numbers, text_of};
use fencepost_tests::{golden, layouts, run_text};
use kernel::SimTime;
use scenario::focus::{LeaseEvent, MarkSubject, WriteRole};
use scenario::{Run, StepSubject};
use timeline::{Frame, Options, Scene, layout};

/// Runs a document with further faults, each given as its keys.
pub(super) fn with_faults(document: &Document, faults: &[&str]) -> Run {
    let mut text = document.to_toml();
    for (index, keys) in faults.iter().enumerate() {
        write!(text, "\n[[fault]]\nid = 'added-{index}'\n{}", keys.replace(", ", "\n")).unwrap();
    }
    run_text(&text).explained()
}

pub(super) fn story(name: &str, faults: &[&str]) -> Run {
    with_faults(&document(name, &[]), faults)
}

pub(super) fn millis(at: SimTime) -> u64 {
    at.as_micros() / 1_000
}

pub(super) fn times(run: &Run, kind: EventKind) -> Vec<u64> {
    run.events.iter().filter(|event| event.kind == kind).map(|event| millis(event.at)).collect()
}

/// Returns a document whose workers A, B and C have the same keys, and start one after the other.
fn three_workers(lock: &str, worker: &str, changes: &[(&str, &str)]) -> Document {
    let text = format!(
        "duration = '180s'\nlock = {{ {lock} }}\nstore = [{{ name = 'data', kind = 'unfenced' }}]\n\
         host = [{{ name = 'A' }}]\n[[worker]]\nname = 'A'\n{worker}\n\
         [[worker]]\nname = 'B'\nextends = 'A'\nstart = '1s'\n[[worker]]\nname = 'C'\nextends = 'A'\nstart = '2s'"
    );
    untitled(&text, changes)
}

fn update(work: &str) -> String {
    format!(
        "program = [{{ acquire = 'it' }}, {{ read = 'data' }}, {{ work = '{work}' }}, {{ write = 'data' }}, {{ release = 'it' }}]"
    )
}

const LEADER: &str = "program = [{ acquire = 'it' }, { repeat = 100, steps = [{ work = '3s' }, { write = 'data', effects = 0 }] }]";

fn two_pauses() -> Run {
    story("billing", &["kind = 'pause', on = 'A', at = '12.2s', for = '15s'"])
}

fn two_crashes() -> Run {
    story(
        "kubernetes",
        &[
            "kind = 'crash', on = 'n1', at = '5s', for = '14s'",
            "kind = 'failover', at = '10.2s', for = '12s'",
        ],
    )
}

fn fast_table() -> Run {
    story("dynamodb-item", &["kind = 'clock-drift', on = 'n1', at = '8.25s', ppm = 3000000"])
}

fn fast_consul() -> Run {
    story("consul", &["kind = 'clock-drift', on = 'n1', at = '9.2s', ppm = 1000000"])
}

fn three_updates() -> Run {
    let worker =
        format!("renew = {{ automatic = false, give_up = 'never', on_loss = 'retry' }}\n{}", update("45s"));
    with_faults(&three_workers("kind = 'redis', release = 'delete'", &worker, &[]), &[])
}

fn cut_off_updater() -> Run {
    let worker = format!("client = 'node-redlock'\n{}", update("200ms"));
    let partition = "kind = 'partition', from = 'A', to = 'others', at = '53ms', for = '15s'";
    with_faults(&three_workers("kind = 'redlock', ttl = '5s'", &worker, &[]), &[partition])
}

#[test]
fn a_process_returns_once_from_overlapping_faults() {
    assert_eq!(times(&two_pauses(), EventKind::Resumed), [27_200]);
    let run = two_crashes();
    assert_eq!(times(&run, EventKind::Started), [22_200]);
    assert_eq!(scenario::facts::failovers(&run.facts, &run.topology).len(), 1);
}

#[test]
fn the_clock_of_a_table_ends_no_lease() {
    assert_eq!(millis(fast_table().facts.leases[0].deadlines.last().unwrap().until), 13_000);
}

#[test]
fn a_lock_delay_at_double_speed_takes_half_as_long() {
    let delay = fast_consul().focus.marks.iter().find_map(|mark| match mark.subject {
        MarkSubject::Lease(_, LeaseEvent::LockDelay { until }) => Some(millis(until) - millis(mark.at)),
        _ => None,
    });
    assert_eq!(delay, Some(7_500));
}

#[test]
fn a_lease_expires_before_its_item_is_deleted() {
    let lock = "kind = 'dynamodb-item', ttl = '10s', deleted_after = '30s'";
    let late_rivals = [("worker.B.start", "50s"), ("worker.C.start", "50s")];
    let pause = "kind = 'pause', on = 'A', at = '1s', for = '55s'";
    let run = with_faults(&three_workers(lock, &update("2s"), &late_rivals), &[pause]);
    let gave_up = run.events.iter().find(|event| event.kind == EventKind::GaveUp).unwrap();
    assert_eq!(numbers(&gave_up.text).last(), Some(&46), "{}", gave_up.text);
}

#[test]
fn the_write_that_loses_an_update_for_good_is_marked() {
    let run = three_updates();
    let last = run.facts.writes.len() - 1;
    assert!(
        run.focus.marks.iter().any(|mark| mark.subject == MarkSubject::Write(last, WriteRole::Overwrite))
    );
    assert!(run.focus.steps.iter().any(|step| step.subject == StepSubject::Write(last)));
}

#[test]
fn one_write_can_lose_two_updates() {
    assert_eq!(numbers(&cut_off_updater().focus.summary), [2]);
}

#[test]
fn the_sentences_and_labels_are_those_of_the_golden_file() {
    const FIRST: &str = "kleppmann-gc-pause";
    let outages = ["8s", "50s", "100s"]
        .map(|at| format!("kind = 'partition', from = 'workers', to = 'lock', at = '{at}', for = '20s'"));
    let electors = three_workers("kind = 'kubernetes'", &format!("client = 'client-go'\n{LEADER}"), &[]);
    let ahead = three_workers(
        "kind = 'postgres-row', ttl = '10s', timestamps = 'client'",
        LEADER,
        &[("host.A.wall_offset", "2h")],
    );
    let fenced = document(FIRST, &[("store.storage.kind", "fenced-row"), ("duration", "40s")]);
    let runs = [
        ("two pauses", two_pauses()),
        ("two crashes", two_crashes()),
        ("a table with a fast clock", fast_table()),
        ("a lock-delay on a fast clock", fast_consul()),
        ("three updates", three_updates()),
        ("a partition that no renewal bridges", cut_off_updater()),
        ("a late renewal", with_faults(&document("consul", &[("fault.a-pause.for", "11.5s")]), &[])),
        (
            "a late renewal on a slow clock",
            story(
                "external-api",
                &["kind = 'clock-drift', on = 'n1', at = '1.1s', for = '15s', ppm = -500000"],
            ),
        ),
        (
            "a rejection in both runs",
            story("dynamodb-item", &["kind = 'failover', at = '17.8s', for = '37s'"]),
        ),
        ("a worker that still waits", story(FIRST, &["kind = 'failover', at = '5.2s', for = '2s'"])),
        ("a pause after the program", with_faults(&document(FIRST, &[("fault.gc.at", "3.55s")]), &[])),
        (
            "a fence that has not been raised",
            with_faults(
                &fenced,
                &["kind = 'clock-drift', on = 'W2', at = '5.15s', for = '15s', ppm = -900000"],
            ),
        ),
        ("no leader is left", with_faults(&electors, &outages.each_ref().map(String::as_str))),
        ("a dead holder's long lease", with_faults(&ahead, &["kind = 'crash', on = 'A', at = '8s'"])),
    ];
    let texts = runs.map(|(name, run)| {
        let frame = Frame::of(&run.focus);
        let picture = layout(
            &Scene::framed(&run, &frame),
            &Options { view: Some(frame.view), ..Options::for_width(1_400.0) },
        );
        let mut labels = layouts::texts(&picture);
        labels.sort_unstable();
        format!("# {name}\n{}  labels: {}\n", text_of(&run), labels.join(" | "))
    });
    golden::check_file(&Path::new(env!("CARGO_MANIFEST_DIR")).join("golden/truth.txt"), &texts.join("\n"))
        .unwrap();
}

#[test]
fn a_scenario_without_faults_is_not_compared_with_itself() {
    let document = three_workers(
        "kind = 'postgres-row', ttl = '5m', timestamps = 'client'",
        "client = 'shedlock'\nevery = '300s'\n\
         program = [{ acquire = 'job' }, { work = '60s' }, { write = 'data' }, { release = 'job' }]",
        &[("host", "[{ name = 'B', wall_offset = '20m' }]"), ("duration", "4m")],
    );
    let mut run = with_faults(&document, &[]);
    assert_eq!(run.assessment.data, scenario::Data::Intact);
    assert_eq!(explore::Safety::warning(&document), Some(explore::Safety::Damaged));
    let of_longer_run = explore::examined(&run).outlook;
    explore::conclude(&document, &mut run);
    assert!(!of_longer_run.is_empty());
    assert_eq!(run.headline.outlook, of_longer_run);
}

/// n1 goes on renewing after n2's promotion, but n2 ends the lease by its own clock.
#[test]
fn the_clock_of_a_deposed_primary_ends_no_lease() {
    let run =
        story("operator", &["kind = 'clock-drift', on = 'n1', at = '2.625s', for = '27s', ppm = -500000"]);
    assert_eq!(run.name(run.facts.leases[0].ended_by), "n2");
    let steps = run.focus.steps.iter().filter(|step| step.subject == StepSubject::Lease(0));
    let names_n1: Vec<bool> = steps.map(|step| step.text.contains("n1")).collect();
    assert_eq!(names_n1, [false]);
    assert!(!run.focus.cause.contains("early"), "{}", run.focus.cause);
}

#[test]
fn joined_faults_of_a_followed_process_are_one_step() {
    let followed = document("leader-election-lost", &[]).with_variant("longer-deadline").unwrap();
    let run = with_faults(&followed, &["kind = 'failover', at = '885ms', for = '60s'"]);
    let faults = run.focus.steps.iter().filter(|step| matches!(step.subject, StepSubject::Fault(_)));
    assert_eq!(faults.map(|step| millis(step.at)).collect::<Vec<_>>(), [885]);
}
