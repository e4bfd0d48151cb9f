//! Edit history: branches, other documents, and several browser tabs.

use fencepost_tests::played;

use crate::driver::{BILLING, journey};
use crate::input::PAUSE;
use crate::page::Page;

journey! {
    edits_stay_in_the_history:
    tries_are_kept_beside_one_another,
    what_is_left_for_another_story_stays,
    a_tab_that_was_never_touched_erases_nothing,
}

/// An edit after an undo adds a branch and keeps the first one.
async fn tries_are_kept_beside_one_another(page: &Page) {
    page.click("#fence-switch").await;
    page.shows_run_of("billing", None, &[("store.billing.kind", "unfenced")]).await;
    page.click("#undo").await;
    page.keys(PAUSE, "\u{e017}").await; // Delete
    let without = played("billing", None, &[("fault.a-pause.enabled", "false")]);
    page.says(&without.focus.summary).await;
    page.open_tab("tries").await;
    let rows = async || page.texts("#tries .tries b").await;
    page.wait_for(
        "the history",
        &["Original", "Removed A's pause", "Store billing: kind fenced row → unfenced"]
            .map(str::to_owned)
            .to_vec(),
        rows,
    )
    .await;
    page.element("[data-revision='0'].good").await;
    page.element("[data-revision='1'].bad").await;
    page.click("[data-revision='1'] .row-button").await;
    page.wait_for(
        "the open revision",
        &"Store billing: kind fenced row → unfenced".to_owned(),
        async || page.text("#tries [aria-current] b").await,
    )
    .await;
    assert_eq!(
        page.run("return document.activeElement.closest('li').dataset.revision", vec![]).await,
        "1",
        "the row keeps the focus"
    );
    page.shows_run_of("billing", None, &[("store.billing.kind", "unfenced")]).await;
    page.click("[data-revision='2'] .chip").await;
    page.wait_for("compared", &without.focus.summary, async || page.text(".compared-verdict span").await)
        .await;
    page.screenshot("look-tries").await;
}

/// After opening another story, the previous one can be reopened with its edits and its invalid
/// draft.
async fn what_is_left_for_another_story_stays(page: &Page) {
    page.click("#fence-switch").await;
    let unfenced = [("store.billing.kind", "unfenced")];
    page.shows_run_of("billing", None, &unfenced).await;
    page.open_tab("words").await;
    page.keys("#document", "~~").await;
    page.choose_story("redis-failover").await;
    page.shows_run_of("redis-failover", None, &[]).await;
    page.cannot_undo().await;
    assert!(!page.value("#document").await.contains("~~"), "the editor shows the new story");

    page.click("#story").await;
    page.click("[data-scenario] [data-do='open']").await;
    page.shows_run_of("billing", None, &unfenced).await;
    page.open_tab("words").await;
    assert!(page.value("#document").await.contains("~~"), "the draft is restored");

    // From the list, a story opens in its original version. Its edits stay in the history.
    page.choose_story("redis-failover").await;
    page.shows_run_of("redis-failover", None, &[]).await;
    page.choose_story("billing").await;
    page.shows_run_of("billing", None, &[]).await;
    assert!(page.text(".notice").await.contains("History"));
    page.click("#redo").await;
    page.shows_run_of("billing", None, &unfenced).await;
}

/// A browser tab without edits does not erase the edits that another tab has saved.
async fn a_tab_that_was_never_touched_erases_nothing(page: &Page) {
    let first = page.client.window().await.expect("the window has a handle");
    let second = page.client.new_window(true).await.expect("a tab can be opened").handle;
    page.client.switch_to_window(second.clone()).await.expect("the tab exists");
    page.open(BILLING).await;
    page.shows_run_of("billing", None, &[]).await;

    page.client.switch_to_window(first.clone()).await.expect("the tab exists");
    page.click("#fence-switch").await;
    page.shows_run_of("billing", None, &[("store.billing.kind", "unfenced")]).await;
    page.stores("store.billing.kind", &["unfenced"]).await;

    // Leave the page in the second tab, then close the tab.
    page.client.switch_to_window(second).await.expect("the tab exists");
    page.client.goto("about:blank").await.expect("about:blank loads");
    page.client.close_window().await.expect("the tab can be closed");
    page.client.switch_to_window(first).await.expect("the tab exists");
    page.stores("store.billing.kind", &["unfenced"]).await;
}
