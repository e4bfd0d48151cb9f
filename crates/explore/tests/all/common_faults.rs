//! Faults that get their size from simulations.

use document::Document;
use document::model::FaultKind;
use explore::{Bounds, CommonFault, CounterexampleSearch, Placement, add_common_fault};
use kernel::SimTime;
use scenario::Run;

use crate::common::{run, story};

/// Returns a story without its faults.
pub(crate) fn calm(name: &str) -> Document {
    let mut document = story(name, &[]);
    for fault in document.scenario().unwrap().fault {
        document.remove_fault(fault.id()).unwrap();
    }
    document
}

fn add(document: &Document, fault: CommonFault, placement: &Placement) -> (Document, String) {
    add_common_fault(document, &run(document), fault, placement).unwrap()
}

/// Returns the values of a fault.
fn keys((document, id): &(Document, String)) -> String {
    let keys = ["kind", "on", "from", "to", "at", "for", "by", "ppm"];
    keys.iter().filter_map(|key| document.get(&format!("fault.{id}.{key}"))).collect::<Vec<_>>().join(" ")
}

fn near(seconds: u64) -> Placement {
    Placement::Near(SimTime::from_secs(seconds))
}

#[test]
fn something_happens_in_nearly_every_story() {
    let (mut refused, mut quiet) = (Vec::new(), Vec::new());
    for name in scenario::stories().iter().map(|story| story.name) {
        for (document, is_calm) in [(story(name, &[]), false), (calm(name), true)] {
            let before = run(&document);
            let playhead = Placement::Near(SimTime::ZERO + before.scenario.duration.0.scaled(4, 5));
            for fault in CommonFault::ALL {
                let case = format!("{name}{} {}", if is_calm { " (calm)" } else { "" }, fault.name());
                let Ok(added) = add_common_fault(&document, &before, fault, &playhead) else {
                    assert_eq!(fault, CommonFault::Failover, "{case}");
                    refused.push(name);
                    continue;
                };
                let after = run(&added.0);
                assert_eq!(after.topology.faults.len(), before.topology.faults.len() + 1, "{case}");
                let elections =
                    |run: &Run| run.facts.leader_terms.iter().map(|term| term.from).collect::<Vec<_>>();
                let has_election = elections(&after) != elections(&before);
                let restarts = fault == CommonFault::Failover && before.scenario.lock.nodes().len() == 1;
                if !has_election && !restarts && !differs(&before, &after) {
                    quiet.push(case);
                }
            }
        }
    }
    refused.dedup();
    assert_eq!(refused, ["redlock", "handover", "none", "row-lock"]);
    // `row-lock` has no lock service. In `raft` and `two-leaders`, the holder and the leader share a clock.
    quiet.retain(|case| !case.starts_with("row-lock"));
    // Nothing but an operator frees a lock without expiry whose holder is dead.
    let of_dead_holder = ["lock-never-released pause", "lock-never-released partition"];
    assert_eq!(
        quiet,
        [&["raft (calm) clock-skew"], &of_dead_holder[..], &["two-leaders (calm) clock-skew"]].concat()
    );
}

/// Reports if leases, holds or the number of stale, rejected and repeated writes differ.
pub(crate) fn differs(one: &Run, other: &Run) -> bool {
    let course = |run: &Run| {
        let leases = run.facts.leases.iter().map(|lease| (lease.worker, lease.granted, lease.ended));
        let holds = run.facts.beliefs.iter().map(|hold| (hold.worker, hold.from, hold.ended));
        let writes =
            run.facts.writes.iter().filter(|write| write.stale || !write.accepted || write.duplicates > 0);
        (leases.collect::<Vec<_>>(), holds.collect::<Vec<_>>(), writes.count())
    };
    course(one) != course(other)
}

#[test]
fn a_skew_in_the_first_story_only_has_to_grow_for_a_stale_write() {
    let added = add(&calm("kleppmann-gc-pause"), CommonFault::ClockSkew, &near(16));
    assert_eq!(keys(&added), "clock-drift s1 500ms 15s 3000000");
    let (mut document, id) = added;
    let stale = [3, 4, 5, 6, 7, 8, 9].map(|hundreds| {
        document.set(&format!("fault.{id}.ppm"), &format!("{hundreds}000000")).unwrap();
        run(&document).verdict.stale_accepted
    });
    assert_eq!(stale, [0, 0, 0, 1, 1, 1, 1]);
}

#[test]
fn a_click_prefers_the_playhead_if_something_happens_there() {
    let first = calm("kleppmann-gc-pause");
    let added = [
        add(&first, CommonFault::Pause, &near(1)),
        add(&first, CommonFault::Pause, &near(16)),
        add(&first, CommonFault::Partition, &near(1)),
        add(&first, CommonFault::Failover, &near(8)),
        add(&calm("redis"), CommonFault::ClockSkew, &near(5)),
        add(&calm("dynamodb-item"), CommonFault::ClockSkew, &near(5)),
    ];
    let expected = [
        "pause W1 1s 15s",
        "pause W1 500ms 15s",
        "partition W1 lock 1s 15s",
        "failover 8s 5s",
        "clock-jump n1 5s 10s",
        "clock-jump D 5s 10s",
    ];
    assert_eq!(added.each_ref().map(keys), expected);
}

#[test]
fn a_click_hits_the_next_worker_if_the_holder_is_paused_anyway() {
    let added = add(&story("kleppmann-gc-pause", &[]), CommonFault::Partition, &near(16));
    assert_eq!(keys(&added), "partition W2 lock 1s 15s");
}

#[test]
fn a_drop_keeps_its_target_and_start() {
    let first = calm("kleppmann-gc-pause");
    let on = |name: &str| Placement::On(name.to_owned(), SimTime::from_millis(1_250));
    let added = [
        add(&first, CommonFault::ClockSkew, &on("W1")),
        add(&first, CommonFault::Pause, &on("W2")),
        add(&first, CommonFault::Partition, &on("s1")),
    ];
    let expected =
        ["clock-drift W1 1.25s 16s -750000", "pause W2 1.25s 15s", "partition s1 others 1.25s 15s"];
    assert_eq!(added.each_ref().map(keys), expected);
    let unknown = add_common_fault(&first, &run(&first), CommonFault::Pause, &on("W9"));
    assert_eq!(unknown.unwrap_err().to_string(), "No process is called W9.");
}

#[test]
fn a_dropped_skew_is_a_jump_only_where_the_wall_clock_decides() {
    let drops = [
        ("redis", "n1", "clock-jump n1 2s 10s"),
        ("redis", "A", "clock-drift A 2s 20s -750000"),
        ("dynamodb-item", "A", "clock-jump A 2s -10s"),
        ("dynamodb-item", "D", "clock-jump D 2s 10s"),
        ("kubernetes", "A", "clock-drift A 2s 31s -750000"),
        ("kubernetes", "B", "clock-drift B 2s 23s 3000000"),
        ("kleppmann-gc-pause", "s1", "clock-drift s1 2s 15s 3000000"),
    ];
    for (name, on, expected) in drops {
        let placement = Placement::On(on.to_owned(), SimTime::from_secs(2));
        assert_eq!(keys(&add(&calm(name), CommonFault::ClockSkew, &placement)), expected, "{name}");
    }
}

#[test]
fn the_playground_is_broken_by_a_slow_worker_or_a_fast_server_and_not_by_a_fast_worker() {
    let drop = Placement::On("A".to_owned(), SimTime::from_secs(2));
    let (mut document, id) = add(&story(explore::PLAYGROUND, &[]), CommonFault::ClockSkew, &drop);
    assert_eq!(run(&document).verdict.duplicates, 1);
    document.set(&format!("fault.{id}.ppm"), "3000000").unwrap();
    assert_eq!(run(&document).verdict.duplicates, 0);
    let offer = explore::fault_offer(&document, &run(&document), &id).unwrap();
    assert!(run(&offer.document).verdict.duplicates > 0);
    assert_eq!(keys(&(offer.document, offer.fault)), "clock-jump n1 2s 5s");
}

#[test]
fn a_failover_of_a_global_table_stops_a_region() {
    let document = calm("global-table");
    for (on, region) in [("A", "east"), ("west", "west")] {
        let (document, id) =
            add(&document, CommonFault::Failover, &Placement::On(on.to_owned(), SimTime::from_secs(1)));
        let values = ["kind", "on"].map(|key| document.get(&format!("fault.{id}.{key}")).unwrap());
        assert_eq!(values.map(|value| value.trim_matches('"').to_owned()), ["crash", region]);
    }
}

#[test]
fn independent_servers_have_no_failover() {
    let redlock = story("redlock", &[]);
    assert_eq!(
        add_common_fault(&redlock, &run(&redlock), CommonFault::Failover, &near(1)).unwrap_err().to_string(),
        "Redlock has no leader that could fail over: its servers are independent. Crash one of them instead."
    );
}

#[test]
fn a_search_tries_one_failover_from_the_shortest_length_to_the_longest() {
    let bounds = Bounds { faults: 1, kinds: vec![FaultKind::Failover], budget: 100 };
    let fenced = story("kleppmann-gc-pause", &[]).with_variant("fenced").unwrap();
    let mut search = CounterexampleSearch::new(&fenced, bounds).unwrap();
    while !search.advance(100) {}
    let answer = search.answer();
    let coverage = &explore::report::search_answer_json(&answer, None)["coverage"];
    assert_eq!(answer.result.covered.single_faults, 1);
    assert!(coverage["shortest_us"].as_u64().unwrap() <= 1_000);
    assert_eq!(coverage["longest_us"], answer.result.scope.lengths[0].as_micros());
}

/// At 46 s the old primary is down, and no replica has been promoted yet.
#[test]
fn a_failover_is_not_placed_where_nobody_leads() {
    let (document, id) = add(&story("redis-failover", &[]), CommonFault::Failover, &near(46));
    let run = run(&document);
    let failovers = scenario::facts::failovers(&run.facts, &run.topology);
    assert!(failovers.iter().any(|failover| *run.topology.faults[usize::from(failover.fault.0)].id == *id));
}

#[test]
fn a_failover_lasts_until_a_successor_leads() {
    let mut documents: Vec<Document> = scenario::stories().iter().map(|story| calm(story.name)).collect();
    for kind in document::model::KINDS {
        let mut document = calm("kleppmann-gc-pause");
        document.switch("lock.kind", kind.name).unwrap();
        documents.push(document.clone());
        if document.set("lock.election_timeout", "4s").is_ok() && document.scenario().is_ok() {
            documents.push(document);
        }
    }
    for document in documents {
        let scenario = document.scenario().unwrap();
        if !scenario.lock.has_failover() {
            continue;
        }
        let servers = scenario.lock.nodes();
        for percent in [30, 98] {
            let at = SimTime::ZERO + scenario.duration.0.scaled(percent, 100);
            let added = add(&document, CommonFault::Failover, &Placement::On(servers[0].clone(), at));
            let case = format!("{}, {}: {}", scenario.title, scenario.lock.kind().name, keys(&added));
            let run = run(&added.0);
            let failover = scenario::facts::failovers(&run.facts, &run.topology).remove(0);
            let (successor, since) = failover.successor.expect(&case);
            assert_eq!(successor == failover.server, servers.len() == 1, "{case}");
            assert!(since < run.horizon(), "{case}");
        }
    }
}
