//! Documents that the page's dialog "New" creates: every lock, store and incident, with the verdict.
//! `UPDATE=1 cargo test -p fencepost-tests --test all new_documents::` rewrites the golden file.

use std::fmt::Write as _;

use document::Dur;
use document::new_document::{Answers, INCIDENTS, Incident, LOCKS, STORES, WORKERS_MAX};
use fencepost_tests::golden;
use kernel::Span;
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

/// The first holder's work takes the stated time, the fault begins during it, and the run is long enough for it.
#[test]
fn the_job_takes_as_long_as_was_answered() {
    for lock in LOCKS {
        let answers = Answers { lock, store: &STORES[0], workers: 2, incident: &INCIDENTS[0] };
        let Some(usual) = answers.usual_job() else { continue };
        assert_eq!(answers.document_with_job(usual), answers.document());
        for job in [500, 5_000, 45_000, 600_000].map(Span::from_millis) {
            let document = answers.document_with_job(job).unwrap();
            let scenario = document.scenario().unwrap();
            assert_eq!(document.job(&scenario, "A"), Some(job), "{}", lock.title);
            let begins: Dur = document.get("fault.incident.at").unwrap().parse().unwrap();
            assert!(begins.0 < job && job < scenario.duration.0, "{}, {job:?}", lock.title);
        }
        assert!(answers.document_with_job(Span::ZERO).is_err());
    }
}

/// SQS hides a message for 30 s.
#[test]
fn only_a_job_longer_than_the_visibility_timeout_is_done_twice() {
    let lock = LOCKS.iter().find(|lock| lock.title.starts_with("Amazon SQS")).unwrap();
    let answers = Answers { lock, store: &STORES[0], workers: 2, incident: INCIDENTS.last().unwrap() };
    for (seconds, is_twice) in [(25, false), (45, true)] {
        let job = Span::from_secs(seconds);
        let mut edited = answers.document().unwrap();
        edited.set_job("A", job).unwrap();
        for document in [answers.document_with_job(job).unwrap(), edited] {
            let scenario = document.scenario().unwrap();
            assert_eq!((document.job(&scenario, "A"), document.job(&scenario, "B")), (Some(job), None));
            assert_eq!(simulate(&scenario).verdict.duplicates > 0, is_twice, "{seconds} s");
        }
    }
}
