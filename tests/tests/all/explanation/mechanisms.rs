//! Clock skews, failovers and elections are told by their mechanism. `tests/golden/mechanisms.txt` has the wording.

use explore::{CommonFault, Placement, add_common_fault, fault_offer};
use fencepost_tests::{case, cases, golden, played};
use kernel::SimTime;
use scenario::focus::MarkSubject;
use scenario::{Group, Move, Run, simulate};
use timeline::schedule::Schedule;

const CHAPTERS: [&str; 3] = ["clock-skew", "failover", "two-leaders"];

fn text(what: &str, run: &Run, latest: Move<'_>) -> String {
    let banner = run.banner(latest);
    let steps: String = run.focus.steps.iter().map(|step| format!("- {}\n", step.text)).collect();
    let details: String = banner.details.iter().map(|detail| format!("({detail})\n")).collect();
    format!("# {what}\n{}\n{}\n{details}{steps}", banner.headline, banner.cause)
}

/// Drops a fault on the first process of a group.
fn dropped(story: &str, fault: CommonFault, group: Group, millis: u64) -> String {
    let case = case(story, None);
    let before = case.run();
    let on = before.topology.group(group).next().expect("the group has a process").name.to_string();
    let what = format!("{story}: {} on {on} at {millis} ms", fault.name());
    let placement = Placement::On(on, SimTime::from_millis(millis));
    let (document, id) = add_common_fault(&case.document, &before, fault, &placement).expect(&what);
    let run = simulate(&document.scenario().expect(&what)).explained();
    let offer = fault_offer(&document, &run, &id).map(|offer| format!("[{}]\n", offer.label()));
    text(&what, &run, Move::Selected(&id)) + &offer.unwrap_or_default()
}

#[test]
fn the_chapters_and_dropped_faults_have_the_words_of_the_golden_file() {
    let mut texts = Vec::new();
    for case in cases().into_iter().filter(|case| CHAPTERS.iter().any(|name| case.name().starts_with(name))) {
        texts.push(text(&case.name(), &case.run().explained(), Move::Opened));
    }
    let drops = [
        ("kleppmann-gc-pause", Group::Workers, 5_150),
        ("playground", Group::Workers, 2_000),
        ("billing", Group::LockService, 6_000),
        ("consul", Group::LockService, 9_200),
        ("dynamodb-item", Group::LockService, 8_250),
        ("external-api", Group::LockService, 1_100),
        ("kubernetes", Group::Workers, 3_000),
        ("raft", Group::LockService, 2_000),
        ("redis", Group::LockService, 2_000),
        ("zookeeper", Group::Stores, 2_000),
    ];
    for (story, group, millis) in drops {
        texts.push(dropped(story, CommonFault::ClockSkew, group, millis));
        texts.push(dropped(story, CommonFault::Failover, Group::LockService, millis));
    }
    golden::check_file(&golden::path("mechanisms.txt"), &texts.join("\n")).unwrap();
}

#[test]
fn the_reading_that_ends_a_lease_is_marked() {
    let run = played("clock-skew", None, &[]).explained();
    let marks =
        run.focus.marks.iter().filter(|mark| mark.subject == MarkSubject::ClockReading { is_wall: true });
    let readings = marks.map(|mark| {
        let (_, wall) = run.clocks_at(run.topology.host_of(mark.process), mark.at);
        (run.name(mark.process), wall.as_micros())
    });
    assert_eq!(readings.collect::<Vec<_>>(), [("n1", run.facts.leases[0].deadlines[0].reading)]);
}

#[test]
fn a_new_leader_is_a_step_and_has_stages() {
    // The commit of an inherited grant has three stages, and an election four.
    for (story, variant, stages) in
        [("failover", Some("etcd"), 7), ("two-leaders", None, 4), ("raft", None, 4)]
    {
        let run = played(story, variant, &[]).explained();
        let (steps, term) = (&run.focus.steps, &run.facts.leader_terms[1]);
        assert!(steps.iter().any(|step| step.process == term.process && step.at == term.from), "{story}");
        let stops = Schedule::with_failovers(&run, Schedule::beginning(&run), SimTime::NEVER).instants();
        assert!(stops.is_sorted(), "{story}");
        assert_eq!(stops.len(), steps.len() + stages, "{story}");
    }
}

#[test]
fn the_choice_of_a_harmless_variant_gets_its_reason() {
    for story in ["clock-skew", "failover"] {
        let [before, run] = [None, Some("etcd")].map(|variant| played(story, variant, &[]).explained());
        assert_eq!(run.banner(Move::Edited(&before)).cause, run.banner(Move::Opened).cause, "{story}");
    }
}
