//! The tab Tune: sliders, tolerances and goals. The figures equal those of a native search.

use document::Document;
use explore::{Effort, Figure, ToleranceSearch};
use fantoccini::key::Key;
use fencepost_tests::case;

use crate::accessibility::findings;
use crate::driver::journey;
use crate::page::Page;

const LEASE: &str = "[data-duration='lock.ttl']";
const TAKEOVER: &str = "[data-figure='takeover_crash']";

/// Waits until the page shows the final takeover of a document.
async fn shows_takeover_of(page: &Page, document: &Document) {
    let search = ToleranceSearch::of_figures(document, &[Figure::TakeoverCrash], Effort::Full).unwrap();
    let takeover = search.finish().figures.remove(0);
    let text = format!("after a crash {} {}", takeover.value_text(), takeover.certainty());
    page.wait_for("the takeover", &text, async || page.prop(TAKEOVER, "textContent").await).await;
}

journey! {
    settings_are_tuned:
    a_margin_has_one_slider_and_the_others_work_beside_it,
    the_figures_follow_a_slider_and_open_their_runs,
    values_that_break_a_rule_have_a_reason_and_no_figures,
    a_link_restores_a_goal_and_its_conflict,
}

async fn a_margin_has_one_slider_and_the_others_work_beside_it(page: &Page) {
    const MARGIN: &str = ".slider:last-child [data-duration]";
    page.open_tab("tune").await;
    let labels = ["lease", "renewal interval", "request timeout", "margin"];
    assert_eq!(page.texts(".slider label").await, labels);
    page.fill(LEASE, "12s").await;
    page.shows_edited("billing", &[("lock.ttl", "12s")]).await;
    for margin in ["0s", "4s"] {
        page.fill(MARGIN, margin).await;
        page.shows_edited("billing", &[("lock.ttl", "12s"), ("worker.A.margin", margin)]).await;
        assert_eq!(page.texts(".slider label").await, labels);
    }
}

async fn the_figures_follow_a_slider_and_open_their_runs(page: &Page) {
    page.enter("#v=1&story=kubernetes").await;
    page.open_tab("tune").await;
    assert_eq!(page.texts(".slider label").await, ["LeaseDuration", "RenewDeadline", "RetryPeriod"]);
    page.keys("[data-slider='lock.ttl']", &Key::Right.to_string()).await;
    let edits = [("lock.ttl", "16s"), ("lock.renew_deadline", "10s")];
    page.shows_run_of("kubernetes", None, &edits).await;
    let mut document = case("kubernetes", None).document;
    for (path, value) in edits {
        document.set(path, value).unwrap();
    }
    shows_takeover_of(page, &document).await;

    page.has_tune_results().await;
    page.click(TAKEOVER).await;
    page.shown("the run", "return document.title.includes('takeover after a crash')").await;
    assert_eq!(page.attr(TAKEOVER, "aria-current").await, "true");
    page.click("#back-to-scenario").await;
    page.shows_run_of("kubernetes", None, &edits).await;
    page.click("#undo").await;
    page.shown("the run again", "return document.title.includes('takeover after a crash')").await;
    page.click("#undo").await;
    page.shows_run_of("kubernetes", None, &edits).await;
}

async fn values_that_break_a_rule_have_a_reason_and_no_figures(page: &Page) {
    page.enter("#v=1&story=kubernetes").await;
    page.open_tab("tune").await;
    page.fill("[data-duration='lock.renew_deadline']", "20s").await;
    page.shown("the reason", "return document.querySelector('#settings-problem p').checkVisibility()").await;
    assert_eq!(page.prop(LEASE, "value").await, "15s");
    assert!(page.texts(".tolerance b").await.iter().all(|value| value == "–"));
    assert_eq!(findings(page).await, [""; 0]);
    page.fill(LEASE, "30s").await;
    page.shows_run_of("kubernetes", None, &[("lock.ttl", "30s"), ("lock.renew_deadline", "20s")]).await;
}

async fn a_link_restores_a_goal_and_its_conflict(page: &Page) {
    page.run("location.hash = 'v=1&story=kubernetes&tab=tune,job:30s,takeover:20s'", vec![]).await;
    let said = "return document.querySelector('#goal-said')?.textContent.startsWith('This goal does not apply. The client renews')";
    page.shown("the conflict", said).await;
    assert_eq!(page.prop("#goal-takeover", "value").await, "20s");
    page.fill(LEASE, "20s").await;
    page.shown("the goal", "return location.hash.includes('tab=tune,job:30s,takeover:20s&=')").await;
    assert_eq!(page.text("#goal-said").await, "", "the answer was about other settings");
}
