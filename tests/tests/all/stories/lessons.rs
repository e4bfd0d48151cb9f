//! Tests the lessons of the built-in scenarios: each step stops at an existing event, the answers
//! match the run, and all numbers in the texts are correct.

use std::collections::BTreeSet;

use document::Dur;
use document::Expected;
use document::model::LessonStep;
use fencepost_tests::{ScenarioCase, case, cases};
use kernel::{SimTime, Span};
use scenario::lesson::{check_expectations, instant};
use scenario::{LESSONS, Run, stories};

use super::run::ms;

fn steps(story: &str) -> Vec<LessonStep> {
    case(story, None).run().scenario.step
}

#[test]
fn every_step_is_come_to_and_every_answer_is_borne_out() {
    let mut failures = Vec::new();
    for case in cases() {
        let failed = check_expectations(&case.run(), case.variant.as_deref())
            .into_iter()
            .filter(|outcome| !outcome.ok);
        failures
            .extend(failed.map(|outcome| format!("{}: {}, but {}", case.name(), outcome.what, outcome.got)));
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

/// Makes sure that the check can fail: without the fence, the lesson's answer is wrong.
#[test]
fn a_wrong_answer_and_an_instant_that_never_comes_are_found() {
    let mut wrong = case("billing", None);
    wrong.document.set("store.billing.kind", "unfenced").unwrap();
    wrong.document.set("step.0.at", "{ after = \"A checks\", nth = 99 }").unwrap();
    let failed: Vec<String> = check_expectations(&wrong.run(), None)
        .into_iter()
        .filter(|outcome| !outcome.ok)
        .map(|outcome| format!("{}: {}", outcome.what, outcome.got))
        .collect();
    assert_eq!(failed.len(), 2, "{failed:?}");
    assert_eq!(
        failed[0],
        "step 1 of the lesson stops at \"A checks\", number 99: the simulation never reaches this point"
    );
    assert!(failed[1].contains("(for the answer of step ") && failed[1].contains("accepted"), "{failed:?}");
}

/// Each lesson of the course ends with a task. A solution that does not complete its task is found.
#[test]
fn every_lesson_ends_with_a_task_that_its_solution_completes() {
    let failures = |document: &document::Document| -> Vec<String> {
        let cases = scenario::check::cases(document).expect("the document is valid");
        let outcomes = cases.iter().flat_map(scenario::check::Case::check_expectations);
        outcomes.filter(|outcome| !outcome.ok).map(|outcome| outcome.what).collect()
    };
    for story in LESSONS.iter().map(|lesson| lesson.story) {
        let mut document = case(story, None).document;
        assert!(steps(story).last().is_some_and(|step| step.task.is_some()), "{story}");
        assert_eq!(failures(&document), [""; 0], "{story}");
        let last =
            document.at("step").and_then(document::Value::as_array).expect("a list of steps").len() - 1;
        document
            .set(&format!("step.{last}.task.solution"), "{ title = \"Nothing\" }")
            .expect("the step exists");
        let found = failures(&document);
        assert!(found.iter().any(|what| what.contains("with the solution of step")), "{story}: {found:?}");
    }
}

#[test]
fn the_course_asks_and_no_answer_is_always_in_the_same_place() {
    let asking: Vec<&str> = stories()
        .iter()
        .map(|story| story.name)
        .filter(|story| steps(story).iter().any(|step| step.ask.is_some()))
        .collect();
    let mut lessons: Vec<&str> = LESSONS.iter().map(|lesson| lesson.story).collect();
    lessons.sort_unstable_by_key(|story| stories().iter().position(|known| known.name == *story));
    assert_eq!(asking, lessons);
    for story in LESSONS.iter().map(|lesson| lesson.story) {
        let places: BTreeSet<Option<usize>> = steps(story)
            .iter()
            .filter_map(|step| step.ask.as_ref())
            .map(|ask| ask.options.iter().position(|option| *option == ask.answer))
            .collect();
        assert!(places.len() > 1, "{story}: the correct answer is always the same option");
    }
}

/// A question must come before the events that answer it.
#[test]
fn a_question_comes_before_its_answer() {
    for story in LESSONS.iter().map(|lesson| lesson.story) {
        for step in steps(story) {
            let Some(ask) = &step.ask else { continue };
            let run = case(story, step.variant.as_deref()).run();
            let at = ms(instant(&run, &step.at).unwrap());
            let instants = ask.expect.iter().flat_map(|expect| {
                let write = expect.write.as_ref().and_then(|write| write.at);
                let grant = expect.grant.as_ref().and_then(|grant| grant.at);
                [write, grant, expect.event.as_ref().and_then(|event| event.at)]
            });
            for answer in instants.flatten() {
                let Expected::Exactly(answer) = answer else { panic!("{story}: {answer:?} is not exact") };
                let answer = ms(SimTime::ZERO + answer.0);
                assert!(answer > at, "{story}: {:?} at {at} ms is answered at {answer} ms", ask.question);
            }
        }
    }
}

/// Each decimal number in a lesson must be a time or a duration of the scenario or one of its
/// variants: of an event, in an event's text, or on a clock at the time of the step.
#[test]
fn no_figure_is_made_up() {
    let mut strange = Vec::new();
    for story in stories() {
        let own: Vec<ScenarioCase> = cases().into_iter().filter(|case| case.story == story.name).collect();
        let plays: Vec<Run> = own.iter().map(ScenarioCase::run).collect();
        let mut known: BTreeSet<u64> = plays.iter().flat_map(known).collect();
        known.extend(figures(story.text.split("[[step]]").next().unwrap_or_default()));
        for step in steps(story.name) {
            let place = own.iter().position(|case| case.variant == step.variant).unwrap();
            let at = instant(&plays[place], &step.at).unwrap();
            known.extend(clocks(&plays[place], at));
            let because = step.ask.as_ref().map_or("", |ask| &ask.explanation);
            for figure in decimals(&format!("{} {because}", step.text)) {
                if !known.contains(&figure) {
                    strange.push(format!("{}: {} in {:?}", story.name, figure as f64 / 1_000.0, step.text));
                }
            }
        }
    }
    assert!(strange.is_empty(), "{}", strange.join("\n"));
}

fn known(run: &Run) -> Vec<u64> {
    let of_events = run.events.iter().flat_map(|event| {
        let mut found = figures(&event.text);
        found.push(ms(event.at));
        found
    });
    let blocks = run.facts.blocks.iter().flat_map(|block| [Some(block.from), block.until]).flatten().map(ms);
    of_events.chain(blocks).collect()
}

/// Returns the readings of all hosts' wall clocks, in milliseconds.
fn clocks(run: &Run, at: SimTime) -> Vec<u64> {
    let hosts = run.topology.members.iter().map(|member| run.clocks_at(member.host, at));
    hosts.map(|(_, wall)| (wall.as_micros() as u64 + 500) / 1_000).collect()
}

/// Returns the numbers (as seconds) and the durations in a text, in milliseconds.
fn figures(text: &str) -> Vec<u64> {
    let words = text.split(|c: char| !(c.is_ascii_alphanumeric() || c == '.'));
    words
        .filter_map(|word| {
            let word = word.trim_matches('.');
            let lasts = word.parse::<Dur>().ok().map(|Dur(span)| span);
            lasts.or_else(|| format!("{word}s").parse::<Dur>().ok().map(|Dur(span)| span))
        })
        .map(|span: Span| (span.as_micros() + 500) / 1_000)
        .collect()
}

/// Returns only the numbers with a decimal point, in milliseconds.
fn decimals(text: &str) -> Vec<u64> {
    let words = text.split(|c: char| !(c.is_ascii_digit() || c == '.')).map(|word| word.trim_matches('.'));
    words.filter(|word| word.contains('.')).flat_map(figures).collect()
}
