//! Documents that the page's dialog "New" creates: every lock, store and incident, with the verdict.
//! `UPDATE=1 cargo test -p fencepost-tests --test all new_documents::` rewrites the golden file.

use std::fmt::Write as _;

use document::new_document::{Answers, INCIDENTS, Incident, LOCKS, STORES, WORKERS_MAX};
use fencepost_tests::golden;
use scenario::{Tone, simulate};

fn all() -> impl Iterator<Item = Answers> {
    LOCKS.iter().flat_map(|lock| {
        STORES.iter().flat_map(move |store| {
            INCIDENTS.iter().map(move |incident| Answers { lock, store, workers: 2, incident })
        })
    })
}

/// The verdicts for the first two kinds of store: one checks nothing, the other checks tokens.
#[test]
fn incidents_have_the_expected_verdicts() {
    let mut out = String::new();
    for answers in all() {
        if STORES.iter().take(2).all(|store| store.title != answers.store.title) {
            continue;
        }
        let verdict = match answers.document().and_then(|document| document.scenario()) {
            Ok(scenario) => simulate(&scenario).headline.sentence,
            Err(problems) => format!("not offered: {problems}"),
        };
        let Answers { lock, store, incident, .. } = answers;
        if incident.part == INCIDENTS[0].part {
            let _ = writeln!(out, "\n{} | {}", lock.title, store.title);
        }
        let _ = writeln!(out, "  {:<32} {verdict}", incident.title);
    }
    golden::check("new-documents.txt", &out).unwrap_or_else(|difference| panic!("{difference}"));
}

/// Without a fault, every lock works with every store whose check it supports.
#[test]
fn without_an_incident_nothing_goes_wrong() {
    for answers in all().filter(|answers| answers.incident.part == Incident::Nothing) {
        let Ok(document) = answers.document() else { continue };
        assert_eq!(document.to_toml(), document.text());
        let run = simulate(&document.scenario().unwrap());
        let at_risk = run.scenario.store.iter().any(|store| store.checks_nothing());
        let is_good = run.assessment.tone() == Tone::Plain
            && run.verdict.stale_accepted == 0
            && run.headline.tone == if at_risk { Tone::Fault } else { Tone::Plain };
        assert!(
            is_good || answers.lock.title == "No lock",
            "{} and {}: {}",
            answers.lock.title,
            answers.store.title,
            run.headline.sentence
        );
    }
}

#[test]
fn more_workers_are_valid() {
    for answers in all() {
        let of = |workers| Answers { workers, ..answers }.document().is_ok();
        assert_eq!(of(2), of(WORKERS_MAX), "{answers:?}");
    }
}
