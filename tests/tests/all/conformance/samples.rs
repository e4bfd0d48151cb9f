//! The code of the tab *Code* follows its scenario, or says where it does not.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use document::Document;
use document::new_document::Workload;
use document::remedies::RemedyKind;
use fencepost_tests::documents::{document, new, preset};
use fencepost_tests::golden;
use scenario::code::{Snippet, code};

use crate::conformance::page::NOT_RUN;

fn of(document: &Document) -> Vec<Snippet> {
    code(&document.scenario().unwrap())
}

pub(super) fn documents() -> impl Iterator<Item = (&'static str, Document)> {
    let stories = scenario::stories().iter().map(|story| (story.name, document(story.name, &[])));
    let others = [
        ("a late claim", document("kafka-late-claim", &[])),
        (
            "a counter and a disk",
            preset("redis", &[("lock.token", "counter"), ("store.data.kind", "reservation")]),
        ),
        ("a transaction's lock", document("advisory-connection", &[("lock.scope", "transaction")])),
        ("a unique key", new(Workload::Job, "etcd", "unique key", &[])),
        ("shedlock on redis", preset("shedlock", &[("lock.kind", "redis")])),
    ];
    explore::presets().into_iter().map(|name| (name, preset(name, &[]))).chain(stories).chain(others)
}

#[test]
fn each_sample_says_if_it_was_run_and_where_it_differs() {
    let (mut out, mut seen, mut files) = (String::new(), BTreeSet::new(), BTreeSet::new());
    for (name, document) in documents() {
        for Snippet { file, text } in of(&document) {
            let notes: Vec<&str> = text.lines().skip(1).take_while(|line| !line.is_empty()).collect();
            let is_only_read =
                NOT_RUN.iter().flat_map(|(_, paths)| *paths).any(|path| path.ends_with(&format!("/{file}")));
            assert_eq!(notes[0].contains("only read"), is_only_read, "{file}");
            files.insert(file);
            if seen.insert((file, notes.concat())) {
                let _ = writeln!(out, "{file} for {name}\n{}\n", notes.join("\n"));
            }
        }
    }
    let count = |folder| {
        fencepost_tests::folders::entries(format!("{}/../crates/{folder}", env!("CARGO_MANIFEST_DIR")))
            .unwrap()
            .len()
    };
    assert_eq!(files.len(), count("locks/code") + count("stores/code"), "{files:?}");
    golden::check("sample-notes.txt", &out).unwrap_or_else(|difference| panic!("{difference}"));
}

/// Otherwise a user would apply the remedy, and copy code that silently lacks it.
#[test]
fn a_remedy_in_the_client_changes_the_code_or_its_notes() {
    use RemedyKind::{
        AtomicRelease, CheckBeforeWrite, FixedLease, LimitRenewals, Margin, ReleaseOnExit, Renew, StopOnLoss,
        TolerateDisconnects,
    };
    let kinds = [
        AtomicRelease,
        CheckBeforeWrite,
        FixedLease,
        LimitRenewals,
        Margin,
        ReleaseOnExit,
        Renew,
        StopOnLoss,
        TolerateDisconnects,
    ];
    let mut count = 0;
    for (name, document) in documents().filter(|(name, _)| scenario::story(name).is_none()) {
        let before = of(&document);
        if !before.first().is_some_and(|snippet| snippet.text.contains(" Lock \"")) {
            continue;
        }
        for kind in kinds {
            let Some(remedy) = document.remedy(&document.scenario().unwrap(), kind, None) else { continue };
            let mut fixed = document.clone();
            remedy.apply(&mut fixed).unwrap();
            assert!(of(&fixed) != before, "{name}: {kind:?}");
            count += 1;
        }
    }
    assert!(count > 30, "{count}");
}

#[test]
fn samples_take_the_switches_of_their_scenario() {
    let redis = ("lock.kind", "redis");
    for (name, common, switch, part) in [
        ("shedlock", redis, ("worker.A.renew.automatic", "true"), "new KeepAliveLockProvider("),
        ("shedlock", redis, ("worker.A.release_checks_owner", "true"), ".safeUpdate(true)"),
        ("redisson4", redis, ("worker.A.renew.automatic", "false"), "tryLockAndGetToken(-1, 30000, "),
        (
            "client-go",
            ("lock.ttl", "15s"),
            ("worker.A.renew.release_on_give_up", "true"),
            "ReleaseOnCancel: true",
        ),
    ] {
        let has = |sets: &[(&str, &str)]| of(&preset(name, sets))[0].text.contains(part);
        assert!(has(&[common, switch]) && !has(&[common]), "{part}");
    }
}

#[test]
fn the_session_monitor_is_between_the_heartbeat_and_the_lease() {
    let text = of(&preset("amazon-lock-client", &[("lock.ttl", "10s")])).remove(0).text;
    assert!(text.contains("Period(5000L)") && text.contains("Monitor(7500L,"), "{text}");
}

#[test]
fn a_write_to_kafka_does_not_take_the_id_back() {
    let text = of(&document("kafka-late-claim", &[])).remove(1).text;
    let (before, after) = text.split_once("work.accept(").unwrap();
    assert!(before.contains("initTransactions()") && !after.contains("initTransactions()"));
}
