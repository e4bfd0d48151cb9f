//! The laws of the sweep, on stories with different lock services and stores.

use std::thread;

use document::Document;
use scenario::Verdict;

use super::*;
use crate::kit::catalogue::KINDS;

const STORIES: [&str; 6] =
    ["double-charge", "billing", "postgres-advisory", "two-leaders", "kubernetes", "kafka"];

fn survey(story: &str, edits: &[(&str, &str)]) -> Arc<Survey> {
    let mut document = Document::parse(scenario::story(story).unwrap().text).unwrap();
    edits.iter().for_each(|(path, value)| document.set(path, value).unwrap());
    Arc::new(Survey::of(&document).unwrap().0)
}

/// Returns a sweep that no failure ends.
fn unending(survey: &Arc<Survey>, kinds: &[FaultKind], runs: u64) -> Sweep {
    let faults = survey.chosen(&|entry| entry.fault.form.is_among(kinds));
    Sweep::new(
        survey,
        Query::new(faults, Sought::LongestIdle, Budget { most: Work::runs(runs), ..Budget::ENDLESS }),
    )
}

fn cases(mut sweep: Sweep, after_each: fn()) -> Vec<(NewFault, Span, Judged)> {
    let hits = std::iter::from_fn(|| sweep.next().inspect(|_| after_each()));
    hits.map(|hit| (hit.fault, hit.at, hit.judged)).collect()
}

#[test]
#[expect(clippy::disallowed_methods, reason = "the test shows that another thread changes nothing")]
fn more_budget_tries_a_superset_whatever_the_thread_and_the_snapshots() {
    let survey = survey("double-charge", &[]);
    let all = cases(unending(&survey, &KINDS, 300), || ());
    assert_eq!(all.len(), 300);
    assert_eq!(cases(unending(&survey, &KINDS, 120), forks::forget), all[..120]);

    let mut begun = unending(&survey, &KINDS, 300);
    (0..77).for_each(|_| drop(begun.next()));
    assert_eq!(thread::spawn(move || cases(begun, || ())).join().unwrap(), all[77..]);
}

#[test]
fn only_a_complete_first_round_has_found_none() {
    let survey = survey("double-charge", &[("store.billing.kind", "versioned-row")]);
    let faults = survey.chosen(&|entry| entry.fault.form == Form::Pause && entry.role.is_worker());
    let mut sweep = Sweep::new(&survey, Query::new(faults, Sought::Damage, Budget::FIRST_ROUND));
    while !sweep.is_over() {
        assert!(!sweep.record.has_found_none());
        sweep.next();
    }
    assert!(sweep.record.has_found_none());
    assert_eq!(Record::covered_by(&[&sweep.record], &survey.scenario).runs, sweep.work.runs);
}

#[test]
fn a_job_that_no_run_can_finish_has_no_answer() {
    let program = "[{ acquire = 'job' }, { work = '100h' }, { write = 'billing' }, { release = 'job' }]";
    let survey =
        survey("double-charge", &[("store.billing.kind", "versioned-row"), ("worker.A.program", program)]);
    let sweep = Sweep::new(&survey, Query::new(Vec::new(), Sought::Damage, Budget::FIRST_ROUND));
    assert!(sweep.is_over() && !sweep.record.has_found_none());
}

#[test]
fn a_fork_has_the_facts_of_the_plain_run() {
    for story in STORIES {
        let survey = survey(story, &[]);
        let mut sweep = unending(&survey, &FaultKind::ALL, 400);
        for nth in 0.. {
            let Some(case) = sweep.upcoming else { break };
            let longest = sweep.longest(case.fault);
            let Some(hit) = sweep.next() else { break };
            if nth % 7 != 0 {
                continue;
            }
            let document = hit.fault.alone_in(&survey.calm, hit.at).unwrap().0;
            let (judged, facts) = Trial::new(&document.scenario().unwrap()).settle_with_facts();
            let name = format!("{story}: {:?} at {}", hit.fault, hit.at);
            let longest = (hit.fault.form == longest.form).then(|| sweep.placed(case, &longest));
            let fork = forks::fork(&survey, &sweep.placed(case, &hit.fault), longest.as_deref());
            // A document cannot have a restore at the time of its backup.
            if hit.fault.form.kind() != FaultKind::Restore {
                assert_eq!(fork.settle_with_facts(), (judged, facts), "{name}");
            }
            let counts = |verdict: Verdict| verdict.map_times(|_| Span::ZERO);
            assert_eq!(
                (hit.judged.assessment, counts(hit.judged.verdict)),
                (judged.assessment, counts(judged.verdict)),
                "{name}"
            );
        }
    }
}
