//! A simulation that is written as a recording and read again has the same verdict.

use actors::WorkerNote;
use std::collections::BTreeMap;

use actors::types::{Msg, Note, SimTypes};
use document::Document;
use document::model::{EventKind, FaultKind, Lock, Recording, Scenario, StoreKind};
use kernel::{Record, RecordKind, SimTime};
use locks::LeaseId;
use scenario::recording::Writer;
use scenario::{Run, simulate};
use stores::Op;

/// Returns the run as a recording.
fn written(run: &Run) -> Recording {
    let writer = Writer(&run.topology);
    // In a recording, a lease has the number of the grant that it protects.
    let mut grants = BTreeMap::new();
    let mut line = |record: &Record<SimTypes>| match &record.what {
        RecordKind::Noted(note) => {
            let mut note = note.clone();
            match &mut note {
                Note::Lock(locks::Note::Granted(granted)) => {
                    grants.insert(granted.lease.0, LeaseId(granted.grant.0));
                }
                Note::Lock(locks::Note::Renewed { lease, .. }) => *lease = *grants.get(&lease.0)?,
                Note::Lock(locks::Note::TookOver { leases, .. }) => {
                    leases.retain(|(lease, ..)| grants.contains_key(&lease.0));
                    leases.iter_mut().for_each(|(lease, ..)| *lease = grants[&lease.0]);
                }
                Note::Lock(locks::Note::Restarted { leases }) => {
                    *leases = leases.iter().filter_map(|lease| grants.get(&lease.0).copied()).collect();
                }
                _ => {}
            }
            writer.note(record.at, record.process, &note)
        }
        // Sweepers do not announce their requests.
        RecordKind::Sent {
            to: store,
            msg: Msg::Store(stores::Msg::Request { id, op: op @ Op::Requeue(_) }),
            ..
        } => {
            let note = WorkerNote::Requested { store: *store, id: *id, op: *op, under: None };
            writer.note(record.at, record.process, &note.into())
        }
        RecordKind::Fault(event) => Some(writer.fault(record.at, event)),
        RecordKind::Input(_) => match &run.trace.get(record.cause)?.what {
            RecordKind::Sent { msg: Msg::Lock(msg), .. } if msg.is_taken() => {
                Some(writer.lock_held(record.at, record.process))
            }
            _ => None,
        },
        _ => None,
    };
    let set = run.trace.clocks().iter().filter(|(_, segment)| segment.from > SimTime::ZERO);
    let clocks = set.map(|(host, segment)| {
        let offset = segment.wall.as_micros() - segment.from.as_micros() as i64;
        writer.clock(segment.from, *host, offset)
    });
    Recording {
        inconclusive: Vec::new(),
        on: "a test".into(),
        events: clocks.chain(run.trace.records().iter().filter_map(&mut line)).collect(),
    }
}

/// Returns the scenarios that `fencepost live` supports, with their variants.
fn scenarios() -> Vec<(String, Scenario)> {
    let mut found = Vec::new();
    for story in scenario::stories() {
        let document = Document::parse(story.text).unwrap();
        let variants = document.variants().into_iter().map(|(name, _)| document.with_variant(&name).unwrap());
        for document in [document.clone()].into_iter().chain(variants) {
            found.push((story.name.to_owned(), document.scenario().unwrap()));
        }
    }
    found.retain(|(_, scenario)| {
        use FaultKind as K;
        let is_real = |kind| {
            matches!(
                kind,
                K::Pause | K::Crash | K::Terminate | K::ClockJump | K::Partition | K::PacketLoss | K::Delay
            )
        };
        if scenario.fault.iter().any(|fault| fault.enabled() && !is_real(fault.kind()))
            || scenario.worker.iter().any(|worker| worker.sidecar.is_some())
        {
            return false;
        }
        let is_simple =
            |kind| matches!(kind, StoreKind::Unfenced | StoreKind::FencedRow | StoreKind::VersionedRow);
        let lock = matches!(
            scenario.lock,
            Lock::Etcd(_) | Lock::Redis(_) | Lock::PostgresRow(_) | Lock::Zookeeper(_)
        );
        lock && scenario
            .store
            .iter()
            .all(|store| is_simple(store.kind()) && store.durations().fence_ttl.is_none())
    });
    found
}

#[test]
fn a_recorded_simulation_has_the_same_verdict() {
    let scenarios = scenarios();
    assert!(scenarios.len() > 20, "{}", scenarios.len());
    for (name, scenario) in scenarios {
        let run = simulate(&scenario);
        let recorded = Run::recorded(&scenario, &written(&run)).unwrap();
        assert_eq!(recorded.verdict, run.verdict, "{name}: {}", scenario.title);
        assert_eq!(recorded.headline, run.headline, "{name}: {}", scenario.title);
        let waits = |run: &Run| {
            let waits = run.events.iter().filter(|event| event.kind == EventKind::LockHeld);
            waits.map(|event| (event.at, event.text.clone())).collect::<Vec<_>>()
        };
        assert_eq!(waits(&recorded), waits(&run), "{name}: {}", scenario.title);
    }
}

/// The recordings in the gallery show what the models predict.
#[test]
fn real_servers_agree_with_the_simulation() {
    for file in crate::folders::entries("../../assets/recorded").unwrap() {
        let story = scenario::story(file.file_stem().unwrap().to_str().unwrap()).unwrap();
        let text = format!("{}\n{}", story.text, std::fs::read_to_string(&file).unwrap());
        let scenario = Document::parse(&text).unwrap().scenario().unwrap();
        let recorded = Run::recorded(&scenario, scenario.recording.as_ref().unwrap()).unwrap();
        let simulated = simulate(&scenario);
        let counts = |run: &Run| {
            let verdict = run.verdict;
            [
                verdict.stale_accepted,
                verdict.stale_rejected,
                verdict.duplicates,
                verdict.token_regressions,
                verdict.lost_acks,
                verdict.unfinished,
            ]
        };
        assert_eq!(counts(&recorded), counts(&simulated), "{}", story.name);
    }
}

/// Replaces each word of a recording in turn. The result is an error for this or a later line, or a run.
#[test]
fn a_damaged_word_causes_no_panic() {
    let story = scenario::story("redis").unwrap().text;
    let text = format!("{story}\n{}", include_str!("../../../../assets/recorded/redis.toml"));
    let scenario = Document::parse(&text).unwrap().scenario().unwrap();
    let intact = scenario.recording.as_ref().unwrap();
    for (index, line) in intact.events.iter().enumerate() {
        for place in 0..line.split(' ').count() {
            for other in
                ["", "-", "0", "w5", "B", "n1", "billing", "4294967294", "4294967295", "18446744073709551615"]
            {
                let (mut damaged, mut words) = (intact.clone(), line.split(' ').collect::<Vec<_>>());
                words[place] = other;
                damaged.events[index] = words.join(" ");
                match Run::recorded(&scenario, &damaged) {
                    Ok(run) => assert!(!run.events.is_empty()),
                    Err(error) => {
                        let named: usize = error.split(['[', ']']).nth(1).unwrap().parse().unwrap();
                        assert!(named >= index, "{error}");
                    }
                }
            }
        }
    }
}

#[test]
fn an_invalid_line_is_named() {
    let document = Document::parse(scenario::story("billing").unwrap().text).unwrap();
    let scenario = document.scenario().unwrap();
    for (line, why) in [
        ("", "expected a time in microseconds, but the line ends"),
        ("A requests job", "expected a time in microseconds, found \"A\""),
        ("1 A requests job", "expected a time that is not before that of the previous event, found \"1\""),
        ("5 A", "expected an event of this process, but the line ends"),
        ("5 A requests", "expected a name, but the line ends"),
        ("5 Z requests job", "the scenario has no process \"Z\""),
        ("5 A believes job", "expected an event of this process, found \"believes\""),
        ("5 A grants job A 7 7 -", "expected an event of this process, found \"grants\""),
        ("5 A acquires job seven - 0 -", "expected a number, found \"seven\""),
        ("5 A checks 2 -", "expected 0 or 1, found \"2\""),
        ("5 n1 grants job Z 7 7 -", "the scenario has no process \"Z\""),
        ("5 n1 recovers 7 x", "expected a number, found \"x\""),
        ("5 billing accepts A 99 -", "expected the ID of an earlier request, found \"99\""),
        ("5 !nothing begins A", "the scenario has no fault \"nothing\""),
        ("5 !a-pause begins Z", "the scenario has no process \"Z\""),
        ("5 A sends billing 1 - erase - 0", "expected an operation, found \"erase\""),
        ("5 A sends B 1 - read", "expected a store, found \"B\""),
        ("5 Z clock 3", "the scenario has no host \"Z\""),
        ("5 A clock 3 4", "expected the end of the line, found \"4\""),
    ] {
        let events = vec!["2 n1 leads 1".to_owned(), line.to_owned()];
        let error =
            Run::recorded(&scenario, &Recording { on: String::new(), inconclusive: Vec::new(), events })
                .unwrap_err();
        assert_eq!(error, format!("recording.events[1] is invalid: {line} ({why})"));
    }
}

#[test]
fn an_inconclusive_recording_calls_nothing_safe() {
    let scenario = Document::parse(scenario::story("billing").unwrap().text).unwrap().scenario().unwrap();
    let mut recording = written(&simulate(&scenario));
    assert_eq!(Run::recorded(&scenario, &recording).unwrap().assessment.data, scenario::Data::Intact);
    recording.inconclusive = vec!["A failed.".to_owned()];
    let run = Run::recorded(&scenario, &recording).unwrap();
    assert_eq!(run.assessment.data, scenario::Data::Open);
    assert_eq!(
        run.headline.text(),
        "Inconclusive: the recording does not show whether the data is safe. A failed."
    );
}
