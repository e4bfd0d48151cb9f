//! Lessons: steps with a text, questions that hide the result until they are answered, and the way
//! back.

use document::model::LessonStep;
use fantoccini::key::Key;
use fencepost_tests::sweeps;
use fencepost_tests::{case, played};
use scenario::LESSONS;
use scenario::lesson::instant;

use crate::driver::{on_link, on_page};
use crate::gallery;
use crate::page::{Page, SENTENCE};

const QUESTION_HEADLINE: &str = "What happens next?";

fn steps(story: &str) -> Vec<LessonStep> {
    case(story, None).run().scenario.step
}

/// Waits until the page shows this step: its text, number, instant, variant and fault.
async fn at_step(page: &Page, story: &str, nth: usize) {
    let all = steps(story);
    let step = &all[nth];
    page.wait_for("the sentence", &step.text, async || page.text("#lesson-say").await).await;
    assert_eq!(page.text("#lesson-progress").await, format!("{} of {}", nth + 1, all.len()));
    let run = case(story, step.variant.as_deref()).run().explained();
    let at = (instant(&run, &step.at).unwrap().as_micros() + 500) / 1_000;
    page.wait_for("the playhead", &at.to_string(), async || page.attr("#playhead", "aria-valuenow").await)
        .await;
    assert_eq!(page.variant().await, step.variant.clone().unwrap_or_default());
    let fields = page.attrs("#selected .field:first-of-type input", "data-field").await;
    let selected: Vec<&str> = fields.iter().filter_map(|field| field.split('.').next()).collect();
    let spoken_of: Vec<&str> = step.fault.as_deref().into_iter().collect();
    assert_eq!(selected, spoken_of);
}

/// Goes to a step. Answers questions on the way with "Show answer".
async fn go_to_step(page: &Page, story: &str, nth: usize) {
    loop {
        let progress = page.text("#lesson-progress").await;
        let now: usize = progress.split(' ').next().unwrap().parse().unwrap();
        if now == nth + 1 {
            return at_step(page, story, nth).await;
        }
        if now < nth + 1 {
            if !page.attrs("[data-do='show']", "type").await.is_empty() {
                page.click("[data-do='show']").await;
            }
            page.click("#lesson-on").await;
        } else {
            page.click("#lesson-back").await;
        }
    }
}

/// Returns the number of hidden events. While a question is open, events after the playhead are
/// hidden.
async fn hidden_events(page: &Page) -> usize {
    let script = "return [...document.querySelectorAll('#events tbody tr')]
        .filter(row => getComputedStyle(row).visibility === 'hidden').length";
    page.with_events(async || page.number(script).await as usize).await
}

/// Returns true if the canvas covers the end of the run: elsewhere, the upper canvas is transparent.
async fn is_covered(page: &Page) -> bool {
    let alpha = "const canvas = document.querySelector('.timelines .words'), pen = canvas.getContext('2d');
        return pen.getImageData(canvas.width - 40, canvas.height / 2, 1, 1).data[3]";
    page.number(alpha).await > 0.0
}

/// The billing lesson from its first step: a question hides later events, an answer shows them, and
/// Back and Next visit the same steps.
#[test]
fn a_lesson_asks_before_it_shows_and_goes_back_as_it_goes_on() {
    on_page("lesson", async |page| {
        assert_eq!(page.prop("#lesson", "hidden").await, "true");
        page.open_lesson().await;
        at_step(&page, "billing", 0).await;
        assert_eq!(page.prop("#lesson", "hidden").await, "false");
        assert_eq!(page.prop("#lesson-back", "disabled").await, "true");
        // The first question hides the result in the steps before it.
        page.says(QUESTION_HEADLINE).await;
        page.click("#lesson-on").await;
        at_step(&page, "billing", 1).await;

        // The open question reveals nothing.
        let ask = steps("billing")[1].ask.clone().unwrap();
        page.says(QUESTION_HEADLINE).await;
        assert_eq!(page.text("#lesson-ask legend").await, ask.question);
        assert_eq!(page.texts(".lesson-option").await, ask.options);
        let run = played("billing", None, &[]);
        let later = run.events.iter().filter(|event| event.at.as_micros() > 4_000_499).count();
        assert_eq!(hidden_events(&page).await, later);
        assert!(is_covered(&page).await, "the canvas hides the rest of the run");
        // Neither "Next" nor "Check my answer" without a choice skips the question.
        page.click("#lesson-on").await;
        page.click("[data-do='predict']").await;
        at_step(&page, "billing", 1).await;
        page.says(QUESTION_HEADLINE).await;

        // A wrong answer, by keyboard.
        page.keys(".lesson-option input", " ").await;
        page.keys("[data-do='predict']", &Key::Enter.to_string()).await;
        page.shown("the result", "return document.querySelector('.lesson-outcome') !== null").await;
        let outcome = page.text(".lesson-outcome").await;
        assert!(outcome.contains("Not quite.") && outcome.contains(&ask.explanation), "{outcome}");
        assert_eq!(page.texts(".lesson-outcome .right").await, [format!("{} (correct)", ask.answer)]);
        // The run is visible until the next question, at 19 s.
        page.says(QUESTION_HEADLINE).await;
        let later = run.events.iter().filter(|event| event.at.as_micros() > 19_000_499).count();
        page.wait_for("hidden events", &later, async || hidden_events(&page).await).await;
        page.shown("the focus on the result", "return document.activeElement.matches('.lesson-outcome')")
            .await;

        // A correct answer at a later question. Going back keeps both answers.
        page.click("#lesson-on").await;
        at_step(&page, "billing", 2).await;
        page.click("#lesson-on").await;
        at_step(&page, "billing", 3).await;
        let ask = steps("billing")[3].ask.clone().unwrap();
        let right = ask.options.iter().position(|option| *option == ask.answer).unwrap();
        page.click(&format!(".lesson-option input[value='{right}']")).await;
        page.click("[data-do='predict']").await;
        page.wait_for("the answer", &"Correct.".to_owned(), async || page.text(".lesson-outcome b").await)
            .await;
        page.click("#lesson-back").await;
        at_step(&page, "billing", 2).await;
        page.click("#lesson-back").await;
        at_step(&page, "billing", 1).await;
        assert!(page.text(".lesson-outcome").await.contains("Not quite."));

        // A step can open a variant. The next step returns to the story.
        go_to_step(&page, "billing", 5).await;
        page.says(QUESTION_HEADLINE).await;
        page.click("[data-do='show']").await;
        page.shows_run_of("billing", Some("unfenced"), &[]).await;
        page.click("#lesson-on").await;
        at_step(&page, "billing", 6).await;
        // The last step has a task, which the simulation checks. Then the next lesson follows.
        let last = steps("billing").len() - 1;
        go_to_step(&page, "billing", last).await;
        page.shows_run_of("billing", steps("billing")[last].variant.as_deref(), &[]).await;
        assert!(!is_covered(&page).await, "all questions are answered");
        let task = steps("billing")[last].task.clone().unwrap();
        assert!(page.text("#lesson-ask").await.starts_with(&task.goal));
        page.click("[data-do='solve']").await;
        page.wait_for("the task", &"Done.".to_owned(), async || page.text(".lesson-outcome b").await).await;
        assert_eq!(page.text("#lesson-on").await, "Next lesson");
        page.click("#lesson-on").await;
        at_step(&page, LESSONS[2].story, 0).await;
    });
}

/// A lesson resumes at its last step after opening another story and after a reload.
#[test]
fn a_lesson_is_left_and_entered_again_where_one_was() {
    on_link("lesson-again", "", async |page| {
        gallery::open(&page).await;
        page.click("[data-story='dynamodb-item'] [data-do='lesson']").await;
        at_step(&page, "dynamodb-item", 0).await;
        go_to_step(&page, "dynamodb-item", 4).await;
        page.click("#lesson-leave").await;
        page.wait_for("the panel", &"true".to_owned(), async || page.prop("#lesson", "hidden").await).await;
        let margin = played("dynamodb-item", Some("margin"), &[]);
        page.says(&margin.focus.summary).await;
        page.choose_story("redis-failover").await;
        page.shows_run_of("redis-failover", None, &[]).await;
        page.open_lesson().await;
        at_step(&page, "redis-failover", 0).await;
        go_to_step(&page, "redis-failover", 2).await;
        page.says(QUESTION_HEADLINE).await;

        // A reload while a question is open.
        page.client.refresh().await.unwrap();
        page.shown("the page", "return document.querySelector('#lesson-say') !== null").await;
        at_step(&page, "redis-failover", 2).await;
        page.says(QUESTION_HEADLINE).await;
        page.click("#lesson-back").await;
        at_step(&page, "redis-failover", 1).await;
        assert_eq!(
            page.attrs(".lesson-outcome", "tabindex").await,
            ["-1"],
            "the question was answered before"
        );
        page.choose_story("dynamodb-item").await;
        page.element("#lesson[hidden]").await;
        page.open_lesson().await;
        at_step(&page, "dynamodb-item", 4).await;
        // A new scenario has no lesson.
        page.click("#new-open").await;
        page.click("#new-create").await;
        page.click("#learn-open").await;
        page.wait_for("the button", &"true".to_owned(), async || page.prop("#lesson-open", "hidden").await)
            .await;
        assert_eq!(page.prop("#lesson", "hidden").await, "true");
    });
}

/// After an edit the lesson continues, keeps the edit, says that its text describes the original,
/// and offers to restore that.
#[test]
fn an_edit_does_not_break_a_lesson() {
    on_page("lesson-edit", async |page| {
        page.open_lesson().await;
        go_to_step(&page, "billing", 3).await;
        page.says(QUESTION_HEADLINE).await;
        let astray = async || page.prop(".lesson-astray", "hidden").await;
        assert_eq!(astray().await, "true");
        page.click("#fence-switch").await;
        page.shows_run_of("billing", None, &[("store.billing.kind", "unfenced")]).await;
        assert_eq!(astray().await, "false");
        page.click("#lesson-back").await;
        page.shows_run_of("billing", None, &[("store.billing.kind", "unfenced")]).await;
        assert_eq!(page.text("#lesson-say").await, steps("billing")[2].text);
        page.click("#lesson-on").await;
        page.click("#lesson-return").await;
        at_step(&page, "billing", 3).await;
        page.says(QUESTION_HEADLINE).await;
        assert_eq!(astray().await, "true");
        // Undo brings the edit back.
        page.click("#undo").await;
        page.shows_run_of("billing", None, &[("store.billing.kind", "unfenced")]).await;
        page.click("#lesson-return").await;
        // The fault of the step can be removed.
        page.keys("[data-fault='a-pause']", &Key::Delete.to_string()).await;
        page.wait_for("the pause", &0, async || page.attrs("[data-fault='a-pause']", "role").await.len())
            .await;
        assert_eq!(astray().await, "false");
        assert_eq!(page.prop("#refusal p", "hidden").await, "true", "the removal is not rejected");
        // Another variant counts as a change too.
        page.click("#lesson-return").await;
        page.choose_variant("unfenced").await;
        page.shows_run_of("billing", Some("unfenced"), &[]).await;
        assert_eq!(astray().await, "false");
        page.click("#lesson-return").await;
        at_step(&page, "billing", 3).await;
        assert_ne!(page.text(SENTENCE).await, played("billing", None, &[]).focus.summary);
    });
}

/// The solution's value in the lesson's own field completes the task, and the step's subject is in view.
#[test]
fn every_task_has_its_field_in_the_lesson() {
    on_link("lesson-fields", "", async |page| {
        page.resize(1366, 768).await;
        for story in sweeps::part_of(LESSONS.iter().map(|lesson| lesson.story)) {
            let all = steps(story);
            let progress = format!(
                "localStorage['fencepost-lessons'] = '\\n{story} {} {}'",
                all.len() - 1,
                "?".repeat(all.len() - 1)
            );
            page.run(&progress, vec![]).await;
            page.visit(&format!("#v=1&story={story}&tab=lesson")).await;
            at_step(&page, story, all.len() - 1).await;
            let in_view = "const subject = document.querySelector('.lesson-subject'), { top, bottom } = subject.getBoundingClientRect();
                const room = document.querySelector('.timelines').getBoundingClientRect();
                return subject.hidden || (top >= room.top - 1 && bottom <= room.bottom + 1)";
            page.shown("the subject", in_view).await;
            page.screenshot(&format!("task-{story}")).await;
            for (path, value) in all[all.len() - 1].task.as_ref().unwrap().solution.iter().rev() {
                let (field, value) =
                    (format!("#lesson [data-path='{path}']"), value.to_string().replace('"', ""));
                if page.prop(&field, "tagName").await == "SELECT" {
                    page.choose(&field, &value).await;
                } else {
                    page.fill(&field, &value).await;
                }
            }
            page.element("#lesson .lesson-outcome.good").await;
        }
    });
}

#[test]
fn the_course_marks_a_finished_lesson() {
    on_link("course", "", async |page| {
        let finished = "return [...document.querySelectorAll('#course li:has(.finished:not([hidden]))')].map(e => e.dataset.story)";
        page.click("#learn-open").await;
        page.click("#course [data-story='kleppmann-gc-pause'] button").await;
        let steps = fencepost_tests::played("kleppmann-gc-pause", None, &[]).scenario.step;
        for (nth, step) in steps.iter().enumerate().take(steps.len() - 1) {
            let progress = format!("{} of {}", nth + 1, steps.len());
            page.wait_for("the step", &progress, async || page.text("#lesson-progress").await).await;
            assert_eq!(page.strings(finished, vec![]).await, [""; 0]);
            if step.ask.is_some() {
                page.click("[data-do='show']").await;
            }
            page.click("#lesson-on").await;
        }
        // The mark stays after a step back, and after a reload.
        page.click("#lesson-back").await;
        page.open("").await;
        page.click("#learn-open").await;
        page.element("#course li").await;
        assert_eq!(page.strings(finished, vec![]).await, ["kleppmann-gc-pause"]);
        assert_eq!(crate::accessibility::findings(&page).await, [""; 0]);
    });
}
