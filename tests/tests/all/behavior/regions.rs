//! The regions of a DynamoDB global table.

use document::remedies::RemedyKind;
use fencepost_tests::documents::untitled;
use kernel::SimTime;
use scenario::facts::Ending;
use scenario::{Run, simulate};

use super::{error, faults, holders, run};

const KINDS: [&str; 2] = ["dynamodb-item", "dynamodb-lock-client"];
const LAG: &str = r#", lag = "0s""#;

fn table(kind: &str) -> String {
    format!(
        r#"
duration = "1m"
lock = {{ kind = "{kind}", nodes = ["east", "west", "south"], ttl = "10s"{LAG} }}
network.link = [{{ from = "lock", to = "lock", delay = "800ms" }}, {{ from = "B", to = "east", delay = "40ms" }}]
worker = [
  {{ name = "A", start = "1s", program = [{{ acquire = "job" }}, {{ work = "5s" }}, {{ release = "job" }}] }},
  {{ name = "B", extends = "A", start = "1.3s" }},
]"#
    )
}

fn granted_by(run: &Run) -> Vec<&str> {
    run.facts.leases.iter().map(|lease| run.name(run.trace.get(lease.record).unwrap().process)).collect()
}

fn has_overlap(run: &Run) -> bool {
    run.verdict.overlap.as_micros() > 0
}

#[test]
fn each_worker_gets_the_lock_from_its_nearest_region_and_the_later_write_wins() {
    for kind in KINDS {
        let run = run(&table(kind), &[]);
        assert_eq!(granted_by(&run), ["east", "west"], "{kind}");
        let endings: Vec<_> = run.facts.leases.iter().map(|lease| lease.ended.unwrap().1).collect();
        assert_eq!(endings, [Ending::Replaced, Ending::Released], "{kind}");
        assert!(has_overlap(&run), "{kind}");
    }
}

#[test]
fn a_worker_that_comes_after_the_copy_waits_for_the_release() {
    for kind in KINDS {
        let run = run(&table(kind), &[("worker.B.start", "2s")]);
        assert_eq!(holders(&run), [("A", 1), ("B", 7)], "{kind}");
        assert!(!has_overlap(&run), "{kind}");
    }
}

#[test]
fn a_copy_that_was_lost_is_sent_again() {
    for kind in KINDS {
        for fault in [
            "kind = 'partition', from = 'east', to = 'west', at = '0s', for = '2.5s'",
            "kind = 'crash', on = 'west', at = '0s', for = '2.5s'",
        ] {
            let changes = [("worker.B.start", "4s"), ("fault", &faults(&[fault]))];
            let run = run(&table(kind), &changes);
            assert!(run.facts.leases.len() == 2 && !has_overlap(&run), "{kind}: {fault}");
            assert!(run.facts.leases[0].ended.unwrap().0 > SimTime::ZERO + kernel::Span::from_secs(6));
        }
    }
}

#[test]
fn one_region_is_the_remedy() {
    for kind in KINDS {
        let mut document = untitled(&table(kind), &[]);
        let scenario = document.scenario().unwrap();
        document.remedy(&scenario, RemedyKind::OneRegion, None).unwrap().apply(&mut document).unwrap();
        let run = simulate(&document.scenario().unwrap());
        assert_eq!((granted_by(&run), has_overlap(&run)), (vec!["east", "east"], false), "{kind}");
    }
}

#[test]
fn the_servers_of_another_kind_do_not_become_regions() {
    for kind in KINDS {
        let scenario = untitled(&table("etcd").replace(LAG, ""), &[("lock.kind", kind)]).scenario().unwrap();
        assert_eq!(scenario.lock.nodes(), ["east"]);
    }
}

#[test]
fn regions_stay_with_the_other_kind_of_dynamodb() {
    let scenario = untitled(&table(KINDS[0]), &[("lock.kind", KINDS[1])]).scenario().unwrap();
    assert_eq!(scenario.lock.nodes().len(), 3);
}

#[test]
fn a_run_with_a_fault_of_another_region_is_explained() {
    for fault in [
        "kind = 'partition', from = 'east', to = 'west', at = '0s'",
        "kind = 'restore', on = ['east', 'west'], at = '2s', backup_at = '0.5s', for = '100ms'",
        "kind = 'pause', on = 'A', at = { after = 'west grants' }, for = '3s'",
    ] {
        let run = fencepost_tests::played("global-table", None, &[("fault", &faults(&[fault]))]).explained();
        assert!(run.assessment.is_unsafe && !run.focus.steps.is_empty(), "{fault}");
    }
}

/// A job in two regions, whose workers run beside them.
fn job_in_regions(kind: &str) -> String {
    format!(
        r#"
duration = "1m"
lock = {{ kind = "{kind}", nodes = ["east", "west"], ttl = "10s" }}
store = [{{ name = "db", kind = "unfenced" }}]
worker = [
  {{ name = "A", host = "east", start = "1s", renew.automatic = false, program = [{{ acquire = "job" }}, {{ read = "db" }}, {{ items = 1, steps = [{{ work = "4s" }}, {{ write = "db" }}] }}, {{ release = "job" }}] }},
  {{ name = "B", extends = "A", host = "west", start = "1.3s" }},
]"#
    )
}

#[test]
fn a_worker_uses_the_region_of_its_host_whose_copy_lags() {
    for kind in KINDS {
        for (lag, start, duplicates) in
            [(None, "1.9s", 1), (None, "2.1s", 0), (Some("3s"), "3.9s", 1), (Some("100ms"), "1.3s", 0)]
        {
            let changes: Vec<_> =
                lag.map(|lag| ("lock.lag", lag)).into_iter().chain([("worker.B.start", start)]).collect();
            let run = run(&job_in_regions(kind), &changes);
            assert_eq!(granted_by(&run), ["east", "west"], "{kind} {changes:?}");
            assert_eq!(run.verdict.duplicates, duplicates, "{kind} {changes:?}");
            assert_eq!(run.scenario.lock.assumed_lag().is_some(), lag.is_none());
        }
    }
}

#[test]
fn a_worker_that_switches_regions_gets_a_lock_that_the_failed_one_has_granted() {
    let fails = faults(&["kind = 'crash', on = 'east', at = '1.2s'"]);
    for kind in KINDS {
        for (switches, regions, duplicates) in [("false", &["east"][..], 0), ("true", &["east", "west"], 1)] {
            let changes = [
                ("worker.A.host", "app"),
                ("worker.B.host", "app2"),
                ("lock.switch_region", switches),
                ("fault", &fails),
            ];
            let run = run(&job_in_regions(kind), &changes);
            assert_eq!((&granted_by(&run)[..], run.verdict.duplicates), (regions, duplicates), "{kind}");
        }
    }
}

#[test]
fn strong_consistency_excludes_the_workers_of_all_regions() {
    for kind in KINDS {
        for fault in [&[][..], &["kind = 'crash', on = 'east', at = '1.2s'"]] {
            let changes = [("lock.switch_region", "true"), ("fault", &faults(fault))];
            let mut document = untitled(&job_in_regions(kind), &changes);
            let scenario = document.scenario().unwrap();
            assert_eq!(simulate(&scenario).verdict.duplicates, 1, "{kind} {fault:?}");
            document
                .remedy(&scenario, RemedyKind::StrongConsistency, None)
                .unwrap()
                .apply(&mut document)
                .unwrap();
            let run = simulate(&document.scenario().unwrap()).explained();
            assert_eq!(run.scenario.lock.nodes(), ["east", "west", "third"]);
            assert_eq!(
                (holders(&run).len(), has_overlap(&run), run.verdict.duplicates),
                (2, false, 0),
                "{kind} {fault:?}"
            );
        }
    }
}

#[test]
fn a_strongly_consistent_table_has_a_leader_from_the_start() {
    for kind in KINDS {
        let strong = [("lock.nodes", "['east', 'west', 'south']"), ("lock.consistency", "strong")];
        let run = simulate(&untitled(&job_in_regions(kind), &strong).scenario().unwrap());
        let terms = run.facts.leader_terms.iter();
        let terms: Vec<_> =
            terms.map(|term| (run.topology.name(term.process), term.from, term.until)).collect();
        assert_eq!(terms, [("east", SimTime::ZERO, None)], "{kind}");
    }
}

#[test]
fn strong_consistency_replaces_a_stated_lag() {
    for kind in KINDS {
        let mut document = untitled(&job_in_regions(kind), &[("lock.lag", "2s")]);
        let scenario = document.scenario().unwrap();
        document
            .remedy(&scenario, RemedyKind::StrongConsistency, None)
            .unwrap()
            .apply(&mut document)
            .unwrap();
        let run = simulate(&document.scenario().unwrap());
        assert_eq!((run.scenario.lock.nodes().len(), run.verdict.duplicates), (3, 0), "{kind}");
    }
}

#[test]
fn a_lag_or_a_mode_that_makes_no_sense_is_an_error_of_its_key() {
    let strong = [("lock.nodes", "['east', 'west', 'south']"), ("lock.consistency", "strong")];
    for (changes, key) in [
        (vec![("lock.consistency", "strong")], "lock.consistency"),
        ([&strong[..], &[("lock.lag", "1s")]].concat(), "lock.lag"),
        ([&strong[..], &[("lock.deleted_after", "1h")]].concat(), "lock.deleted_after"),
        (vec![("lock.nodes", "['east']"), ("lock.lag", "1s")], "lock.lag"),
        (vec![("lock.nodes", "['east']"), ("lock.switch_region", "true")], "lock.switch_region"),
    ] {
        assert!(error(&job_in_regions(KINDS[0]), &changes).contains(key), "{changes:?}");
    }
}

#[test]
fn each_region_has_its_own_item_until_the_later_write_arrives() {
    let text = r#"
duration = "40s"
lock = { kind = "dynamodb-item", nodes = ["east", "west"], ttl = "10s" }
store = [{ name = "db", kind = "unfenced" }]
worker = [
  { name = "A", host = "east", start = "1s", program = [{ acquire = "job" }, { read = "db" }, { items = 1, steps = [{ work = "2s" }, { write = "db" }] }, { release = "job" }] },
  { name = "B", extends = "A", host = "west", start = "1.3s" },
]"#;
    let tenths = |at: kernel::SimTime| at.as_micros() / 100_000;
    for lock in ["dynamodb-item", "dynamodb-lock-client"] {
        let run = run(&text.replace("dynamodb-item", lock), &[]).explained();
        let copies = run.facts.grant_copies.iter();
        let items: Vec<_> =
            copies.map(|copy| (run.name(copy.server), run.name(copy.worker), tenths(copy.from))).collect();
        assert_eq!(items, [("east", "A", 10), ("west", "B", 13), ("east", "B", 23)], "{lock}");
        let messages = run.focus.messages.iter();
        let drawn: Vec<_> =
            messages.map(|copy| (run.name(copy.to), tenths(copy.sent), tenths(copy.ends))).collect();
        assert_eq!(drawn, [("west", 10, 20), ("east", 13, 23)], "{lock}");
    }
}
