//! The fence switch.

use fantoccini::key::Key;

use crate::driver::journey;
use crate::page::Page;

const SWITCH: &str = "#fence-switch";

journey! {
    the_fence_is_switched:
    without_the_fence_5000_invoices_are_charged_twice,
    the_space_bar_turns_the_switch,
    the_switch_brings_the_edits_that_it_needs,
}

/// Without the fence the store accepts the stale write, and 5,000 invoices are charged twice.
async fn without_the_fence_5000_invoices_are_charged_twice(page: &Page) {
    assert_eq!(page.attr(SWITCH, "aria-checked").await, "true");
    page.click(SWITCH).await;
    page.says("5,000 invoices charged twice.").await;
    assert_eq!(page.attr(SWITCH, "aria-checked").await, "false");
    assert_eq!(page.attr("#verdict svg", "aria-label").await, "Unsafe:");
    page.shows_run_of("billing", Some("unfenced"), &[]).await;
    page.click(SWITCH).await;
    page.shows_run_of("billing", None, &[]).await;
    assert_eq!(page.attr(SWITCH, "aria-checked").await, "true");
}

/// The space bar toggles the focused switch and does not start the playback.
async fn the_space_bar_turns_the_switch(page: &Page) {
    page.keys(SWITCH, " ").await;
    page.shows_run_of("billing", Some("unfenced"), &[]).await;
    assert_eq!(page.attr("#play", "aria-label").await, "Play");
    page.keys(SWITCH, &Key::Enter).await;
    page.shows_run_of("billing", None, &[]).await;
}

/// Switching a fence off removes the fault that turns it off. Without a store that supports a fence
/// there is no switch.
async fn the_switch_brings_the_edits_that_it_needs(page: &Page) {
    page.enter("#v=1&story=operator").await;
    page.shows_run_of("operator", None, &[]).await;
    page.click(SWITCH).await;
    page.wait_for("the switch", &"false".to_owned(), async || page.attr(SWITCH, "aria-checked").await).await;
    assert_eq!(page.prop("#refusal p", "hidden").await, "true", "nothing is rejected");
    assert!(!page.attrs("[data-fault]", "data-fault").await.contains(&"fence".to_owned()));
    page.click("#undo").await;
    page.shows_run_of("operator", None, &[]).await;
    page.enter("#v=1&story=journal").await;
    page.shows_run_of("journal", None, &[]).await;
    assert_eq!(page.prop(SWITCH, "hidden").await, "true", "the store has no fence to switch");
}
