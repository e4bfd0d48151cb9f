//! An explanation gives each time, grant and fault the part that it has in the run.

use fencepost_tests::documents::{document, of_explanation as input};
use fencepost_tests::explained::text_of;
use fencepost_tests::golden;
use kernel::SimTime;
use scenario::{Run, StepSubject, simulate};

use super::truth::{millis, story, with_faults};

fn starts_of_wait(run: &Run) -> Vec<u64> {
    run.focus.wait.iter().map(|part| millis(part.from)).collect()
}

/// Returns true if the sentence about the causes has an instant.
fn cites(run: &Run, at: SimTime) -> bool {
    run.headline.because.contains(&format!(" {}", document::text::instant(at)))
}

fn stretched_lease() -> Run {
    story("felix", &["kind = 'clock-jump', on = 'n1', at = '25s', by = '-17s'"])
}

#[test]
fn a_lease_is_stretched_only_after_a_correct_clock_would_have_ended_it() {
    let plain = story("felix", &[]);
    let (due, _) = plain.facts.leases[0].end(plain.end()).unwrap();
    assert_eq!(starts_of_wait(&stretched_lease())[..2], [18_200, millis(due)]);
}

#[test]
fn a_renewal_before_a_pause_is_not_one_during_it() {
    let late_pause = document("consul", &[("fault.a-pause.at", "15.71s")]);
    let cut = "kind = 'partition', from = 'A', to = 'billing', at = '8.24s', for = '12.2s'";
    let (run, unrenewed) = (with_faults(&late_pause, &[cut]), stretched_lease());
    let renewal = run.facts.leases[0].deadlines.last().unwrap().set;
    let [blocked, paused, ..] = &run.focus.wait[..] else { panic!("{}", text_of(&run)) };
    assert!((blocked.from..blocked.until).contains(&renewal));
    assert_eq!((millis(paused.from), &paused.text), (15_710, &unrenewed.focus.wait[0].text));
}

#[test]
fn a_fault_is_named_even_if_another_would_take_its_place() {
    for (name, fault) in [
        ("stale-read", "kind = 'pause', on = 'n3', at = '5.1s', for = '6.6s'"),
        ("leader-election-lost", "kind = 'partition', from = 'A', to = 'n1', at = '5.5s', for = '11.4s'"),
        ("lab", "kind = 'crash', on = 'n1', at = '2.43s', for = '19.3s'"),
    ] {
        let run = story(name, &[fault]);
        let first = &run.facts.blocks[0];
        assert!(run.focus.steps.iter().any(|step| step.subject == StepSubject::Fault(first.fault)), "{name}");
        assert!(cites(&run, first.from), "{name}: {}", run.headline.because);
    }
}

#[test]
fn the_successor_is_the_grant_that_was_used() {
    let run = story(
        "double-charge",
        &["kind = 'pause', on = 'B', point = 'before-send', at = '3.64s', for = '10.5s'"],
    );
    let later = run.facts.leases[1..].iter().map(|lease| (lease.beliefs.len(), cites(&run, lease.granted)));
    assert_eq!(later.collect::<Vec<_>>(), [(0, false), (1, true)]);
}

#[test]
fn a_grant_that_is_lost_beside_the_damage_leaves_the_headline_as_it_is() {
    let run = story("clock-skew", &["kind = 'failover', at = '5.44s', for = '1.8s'"]);
    assert_eq!(run.verdict.lost_acks, 1);
    assert_eq!(run.headline.sentence, story("clock-skew", &[]).headline.sentence);
}

#[test]
fn a_read_that_is_not_reached_is_no_flaw_of_the_program() {
    for (last_step, is_flawed) in [("{ work = '1s' }", true), ("{ read = 'db' }", false)] {
        let program = format!(
            "[{{ acquire = 'job' }}, {{ items = 2, steps = [{{ write = 'db' }}] }}, {{ work = '60s' }}, {last_step}]"
        );
        let run = simulate(&input("never-reads", &[("worker.A.program", &program)]).scenario().unwrap());
        assert!(run.verdict.duplicates > 0);
        assert_eq!(scenario::why::flaw(&run).is_some(), is_flawed);
    }
}

#[test]
fn the_sentences_are_those_of_the_golden_file() {
    let runs = [
        stretched_lease(),
        story("clock-skew", &["kind = 'clock-drift', on = 'n1', at = '2.56s', ppm = 1000000"]),
        story("lock-never-released", &[]),
        story("kubernetes", &["kind = 'crash', on = 'C', at = '31s', for = '18.3s'"]),
    ];
    let sections =
        runs.map(|run| format!("# {}\n{}{}\n", run.scenario.title, text_of(&run), run.headline.text()));
    golden::check_file(&golden::path("attribution.txt"), &sections.join("\n")).unwrap();
}
