//! Waits whose parts are known, and stories with a further fault. `tests/golden/waits.txt` has the wording.

use document::Document;
use fencepost_tests::explained::text_of;
use fencepost_tests::{case, golden, played};
use kernel::SimTime;
use scenario::focus::{LeaseEvent, MarkSubject};
use scenario::{Run, StepSubject, report, simulate};
use timeline::{Frame, Geometry, Layout, Options, Scene, layout_in};

fn explained(text: &str) -> Run {
    simulate(&Document::parse(text).unwrap().scenario().unwrap()).explained()
}

/// Returns a story with one more fault, whose keys are separated by commas.
fn with_fault(story: &str, keys: &str) -> Run {
    let story = case(story, None).document.to_toml();
    explained(&format!("{story}\n[[fault]]\nid = 'added'\n{}", keys.replace(", ", "\n")))
}

fn restarted_lease() -> Run {
    with_fault("versioned-row", "kind = 'failover', at = '11.1s', for = '9.6s'")
}

fn restarted_delay() -> Run {
    with_fault("chubby", "kind = 'pause', on = 'n1', at = '38.8s', for = '50s'")
}

fn paused_waiter() -> Run {
    with_fault("fence-options", "kind = 'pause', on = 'B', at = '5.8s', for = '11.8s'")
}

fn second_election() -> Run {
    with_fault("raft", "kind = 'failover', at = '6.2s', for = '5.4s'")
}

fn slow_answers() -> Run {
    explained(include_str!("inputs/slow-api-server.toml"))
}

fn tenths(at: SimTime) -> u64 {
    at.as_micros() / 100_000
}

/// Returns the starts of the parts and the end of the last one, in tenths of a second.
fn edges(run: &Run) -> Vec<u64> {
    let mut edges: Vec<_> =
        run.focus.wait.iter().flat_map(|part| [part.from, part.until]).map(tenths).collect();
    edges.dedup();
    edges
}

#[test]
fn a_wait_is_cut_where_its_reason_changes() {
    let run = restarted_lease();
    assert_eq!(edges(&run), [40, 120, 220, 225]);
    let part = &run.focus.wait[1];
    let expected = serde_json::json!({ "from_us": part.from.as_micros(), "until_us": part.until.as_micros(), "text": part.text });
    assert_eq!(report::json(&run, &[], false)["focus"]["wait"][1], expected);
    assert_eq!(edges(&played("billing", None, &[])), [0; 0]);
}

#[test]
fn of_two_reasons_the_one_that_ends_last_counts() {
    assert_eq!(edges(&paused_waiter()), [40, 58, 176]);
}

#[test]
fn a_new_master_restarts_the_lock_delay() {
    let run = restarted_delay();
    let ends = run.focus.marks.iter().filter_map(|mark| match mark.subject {
        MarkSubject::Lease(_, LeaseEvent::LockDelay { until } | LeaseEvent::LockDelayRestarted { until }) => {
            Some(tenths(until))
        }
        _ => None,
    });
    assert_eq!(ends.collect::<Vec<_>>(), [397, 997]);
    assert_eq!(edges(&run), [90, 210, 397, 997]);
}

#[test]
fn a_setting_that_adds_little_to_a_wait_is_no_cause() {
    assert_eq!(slow_answers().focus.settings, []);
}

#[test]
fn a_failover_that_delays_the_next_leader_is_a_step() {
    let run = second_election();
    let added = StepSubject::Fault(run.facts.blocks[1].fault);
    assert!(run.focus.steps.iter().any(|step| step.subject == added));
    assert!(run.focus.steps.iter().any(|step| step.at == run.facts.leader_terms[1].from));
}

#[test]
fn a_holder_whose_write_is_rejected_has_not_stopped_before_it() {
    let run = with_fault("advisory-connection", "kind = 'crash', on = 'B', at = '10.5s', for = '12.8s'");
    let rejected = run.facts.writes.iter().position(|write| !write.accepted).unwrap();
    let at_that_time = run.focus.steps.iter().filter(|step| tenths(step.at) == 170);
    assert_eq!(at_that_time.map(|step| step.subject).collect::<Vec<_>>(), [StepSubject::Write(rejected)]);
}

#[test]
fn the_picture_has_the_parts_and_an_edit_that_brings_them_moves_no_lane() {
    let run = restarted_lease();
    let frame = Frame::of(&run.focus);
    let mut calm = run.clone();
    calm.focus.wait.clear();
    for width in [360.0, 1_000.0] {
        let options = Options { view: Some(frame.view), ..Options::for_width(width) };
        let lay_out = |pressed: &Run, run: &Run| {
            layout_in(
                &Geometry::of(&Scene::framed(pressed, &frame), &options, None),
                &Scene::framed(run, &frame),
            )
        };
        let (fresh, before, edited) = (lay_out(&run, &run), lay_out(&calm, &calm), lay_out(&calm, &run));
        assert_eq!((&edited.lanes, edited.height), (&before.lanes, before.height));
        let starts = |layout: &Layout| layout.wait_bars.iter().map(|bar| bar.rect.x).collect::<Vec<_>>();
        let expected: Vec<f64> = run.focus.wait.iter().map(|part| fresh.scale.x(part.from)).collect();
        assert_eq!([starts(&fresh), starts(&edited), starts(&before)], [expected.clone(), expected, vec![]]);
        for bar in fresh.wait_bars.iter().take(2) {
            assert!(
                fresh.wait_labels.iter().any(|label| bar.rect.contains(label.at)),
                "{width}: {}",
                bar.text
            );
        }
    }
}

#[test]
fn the_words_are_those_of_the_golden_file() {
    let runs = [
        restarted_lease(),
        restarted_delay(),
        paused_waiter(),
        second_election(),
        slow_answers(),
        with_fault("playground", "kind = 'clock-jump', on = 'n1', at = '2s', by = '5s'"),
        with_fault("failover", "kind = 'clock-jump', on = 'n2', at = '4.18s', by = '10s'"),
        with_fault("kleppmann-gc-pause", "kind = 'failover', at = '4.3s', for = '5s'"),
        with_fault("kleppmann-gc-pause", "kind = 'clock-drift', on = 'W2', at = '17.65s', ppm = 3000000"),
        with_fault("lease-row", "kind = 'pause', on = 'n1', at = '8s', for = '15s'"),
        with_fault("redis-failover", "kind = 'crash', on = 'n1', at = '31.5s', for = '34.3s'"),
        with_fault("message-processed-twice", "kind = 'failover', at = '18.2s', for = '25.3s'"),
        with_fault("dynamodb", "kind = 'partition', from = 'A', to = 'lock', at = '5s', for = '10.5s'"),
        with_fault("playground", "kind = 'pause', on = 'billing', at = '7s', for = '9s'"),
        with_fault("dynamodb", "kind = 'failover', at = '6.4s', for = '4.8s'"),
        with_fault("chubby", "kind = 'clock-drift', on = 'n1', at = '5s', ppm = -500000"),
        with_fault("raft", "kind = 'crash', on = 'r2', at = '4s'"),
        played("chubby", None, &[("fault.late.at", "8.3s"), ("fault.late.for", "0.1s")]).explained(),
    ];
    let texts = runs.map(|run| format!("# {}\n{}", run.scenario.title, text_of(&run)));
    golden::check_file(&golden::path("waits.txt"), &texts.join("\n")).unwrap();
}
