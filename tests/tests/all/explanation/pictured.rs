//! The words of a run agree with its picture. The sentences are in `golden/pictured.txt`.

use document::Document;
use fencepost_tests::documents::of_explanation as input;
use fencepost_tests::explained::text_of;
use fencepost_tests::{golden, played};
use scenario::focus::{FocusMark, MarkSubject};
use scenario::{Move, Run, StepSubject, simulate};

use super::truth::story;

/// A consumer that is asked to stop in the middle of its work.
const DEPLOY: &str = r#"
version  = 1
duration = "60s"
lock     = { kind = "message-queue", ttl = "30s" }
store    = [{ name = "mail", kind = "unfenced" }]
fault    = [{ id = "deploy", kind = "terminate", on = "A", at = "8s" }]
worker   = [
  { name = "A",  program = [{ acquire = "job" }, { work = "20s" }, { write = "mail" }, { release = "job" }] },
  { name = "B", extends = "A", start = "1s" },
]
"#;

fn run(name: &str) -> Run {
    let document = input(name, &[]);
    let mut run = simulate(&document.scenario().unwrap());
    explore::conclude(&document, &mut run);
    run
}

fn faults_in_steps(run: &Run) -> Vec<&str> {
    let faults = run.focus.steps.iter().filter_map(|step| match step.subject {
        StepSubject::Fault(fault) => Some(&*run.topology.faults[usize::from(fault.0)].id),
        _ => None,
    });
    faults.collect()
}

fn leases_in_steps(run: &Run) -> Vec<(usize, bool)> {
    let leases = run.focus.steps.iter().filter_map(|step| match step.subject {
        StepSubject::Lease(lease) => Some((lease, step.at == run.facts.leases[lease].granted)),
        _ => None,
    });
    leases.collect()
}

fn early_failover() -> Run {
    played("raft-log", None, &[("fault.failover.at", "1.58s")]).explained()
}

fn fast_waiter() -> Run {
    story("kubernetes", &["kind = 'clock-drift', on = 'C', ppm = 3000000, at = '12s', for = '23s'"])
}

#[test]
fn a_fault_that_changes_no_event_gives_way_to_the_one_that_does() {
    assert_eq!(faults_in_steps(&run("partition-within-a-pause")), ["r1"]);
}

#[test]
fn the_fault_that_keeps_a_holder_from_renewing_is_a_step() {
    assert_eq!(faults_in_steps(&run("cut-off-before-a-handover")), ["east-cut", "r1"]);
}

#[test]
fn a_second_grant_of_a_worker_is_a_step_before_its_end() {
    assert_eq!(leases_in_steps(&run("second-grant-after-a-crash")), [(2, true), (2, false)]);
}

#[test]
fn a_grant_that_was_never_used_is_a_step() {
    let run = early_failover();
    assert_eq!([0, 1].map(|lease| run.facts.leases[lease].token), [Some(33), Some(35)]);
    assert_eq!(leases_in_steps(&run), [(0, true), (1, true)]);
}

#[test]
fn a_server_that_is_down_does_not_count_as_reached() {
    let voters = |faults: &str| {
        let settings = [("worker.A.start", "0s"), ("worker.B.start", "0.6s"), ("fault", faults)];
        let run = played("minority", None, &settings).explained();
        let reached = |mark: &FocusMark| match mark.subject {
            MarkSubject::VotesMissing { reached } => Some(reached),
            _ => None,
        };
        run.focus.marks.iter().find_map(reached)
    };
    let cut = "{id='p',kind='partition',from=['n4','n5','B'],to=['n1','n2','n3'],at='0.5s',for='12s'}";
    assert_eq!(voters(&format!("[{cut}]")), Some(2));
    assert_eq!(voters(&format!("[{cut},{{id='c',kind='crash',on='n4',at='0.2s'}}]")), Some(1));
}

/// A replica that has every renewal, and a wall clock that is ahead.
fn replica_ahead() -> Run {
    let faults = "[{id='f',kind='failover',at='5.5s'},{id='j',kind='clock-jump',on='n2',at='5.6s',by='10s'}]";
    played("lost-token", None, &[("lock.lag", "0s"), ("fault", faults)]).explained()
}

/// A term with a second grant that its leader never learns of.
fn term_with_unused_grant() -> Run {
    let faults = "[{id='a',kind='failover',at='1327ms'},\
                  {id='b',kind='partition',from=['n3','r3'],to=['n1','n2'],for='5585ms',at='9080ms'}]";
    played("raft", None, &[("fault", faults)]).explained()
}

#[test]
fn after_a_drop_a_wait_follows_what_the_fault_did() {
    let run = fast_waiter();
    let id = &*run.topology.faults.last().unwrap().id;
    let (opened, dropped) = (run.banner(Move::Opened), run.banner(Move::Dropped(id)));
    assert!(!run.focus.wait.is_empty() && run.answer_about(id).unwrap().starts_with(&dropped.headline));
    assert!(dropped.cause.starts_with(&opened.headline) && dropped.colour == opened.colour);

    let damaged = played("double-charge", None, &[]).explained();
    let id = &*damaged.topology.faults[0].id;
    assert_eq!(damaged.banner(Move::Dropped(id)), damaged.banner(Move::Selected(id)));
}

#[test]
fn the_sentences_are_those_of_the_golden_file() {
    let names = [
        "partition-within-a-pause",
        "holder-waits-for-its-store",
        "wait-ends-after-the-run",
        "cut-off-before-a-handover",
        "journal-node-accepts-alone",
        "second-grant-after-a-crash",
    ];
    let mut runs = Vec::from(names.map(run));
    runs.extend(
        ["cut-off", "behind", "paused"].map(|variant| played("raft-log", Some(variant), &[]).explained()),
    );
    runs.extend([
        early_failover(),
        played("lost-token", Some("later"), &[]).explained(),
        simulate(&Document::parse(DEPLOY).unwrap().scenario().unwrap()).explained(),
        replica_ahead(),
        term_with_unused_grant(),
    ]);
    let section = |run: &Run| format!("# {}\n{}{}\n", run.scenario.title, text_of(run), run.headline.outlook);
    let sections: Vec<String> = runs.iter().map(section).collect();
    golden::check_file(&golden::path("pictured.txt"), &sections.join("\n")).unwrap();
}
