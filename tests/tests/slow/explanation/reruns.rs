//! Explanations and searches judge trials, which keep only a part of the trace. A trial must agree with the plain run.

use fencepost_tests::documents::changed;
use kernel::{ProcessId, SimTime};
use scenario::facts::{Facts, IncidentKind};
use scenario::{Run, Trial, simulate};

use super::drops::{Dropped, aimed_drops, drops};
use crate::assessment::laws::DOCUMENTS;
use crate::sampling::sample;

fn incidents(facts: &Facts, before: SimTime) -> Vec<(SimTime, ProcessId, &IncidentKind)> {
    let early = facts.incidents.iter().filter(|incident| incident.at < before);
    early.map(|incident| (incident.at, incident.process, &incident.what)).collect()
}

pub(super) fn assert_trial_agrees(name: &str, run: &Run) {
    let judged = Trial::new(&run.scenario).judge();
    assert_eq!((judged.verdict, judged.assessment), (run.verdict, run.assessment), "{name}");
    let (_, facts) = Trial::with_budget(&run.scenario, judged.steps + 1).settle_with_facts();
    assert_eq!(incidents(&facts, run.end()), incidents(&run.facts, run.end()), "{name}");
}

#[test]
fn a_trial_has_the_incidents_and_the_judgement_of_the_plain_run() {
    for Dropped { name, run, .. } in drops(sample(200, 5_000)).chain(aimed_drops(sample(40, 1_000))) {
        assert_trial_agrees(&name, &run);
    }
}

#[test]
fn a_job_that_gets_no_answer_has_not_found_the_lock_taken() {
    let (_, case) =
        DOCUMENTS.iter().find(|(name, _)| name == "cases/sidekiq-unique-jobs-killed-worker").unwrap();
    for kind in ["crash", "pause"] {
        let fault = format!("[{{ id = 'f', kind = '{kind}', on = 'n1', at = '10s', for = '2h' }}]");
        let document = changed(case.clone(), &[("fault", &fault)]);
        let run = simulate(&document.scenario().unwrap());
        assert!(run.facts.incidents.iter().all(|incident| !incident.what.is_skip()), "{kind}");
        assert_trial_agrees(kind, &run);
    }
}
