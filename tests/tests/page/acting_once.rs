//! A gesture acts once, and on what the user means.

use fantoccini::key::Key;

use crate::appearance::wait_two_frames;
use crate::browser::Browser;
use crate::driver::{journey, on_link};
use crate::input::{PAUSE, Pointer};
use crate::page::Page;

async fn faults(page: &Page) -> String {
    page.attrs("[data-fault]", "data-fault").await.join(" ")
}

async fn has_faults(page: &Page, ids: &str) {
    page.wait_for("the faults", &ids.to_owned(), async || faults(page).await).await;
}

#[test]
fn a_double_click_acts_once_except_on_undo() {
    // Only Chromium takes the times of the events from the test.
    if Browser::chosen() != Browser::Chromium {
        return;
    }
    for pointer in [Pointer::Mouse, Pointer::Finger] {
        on_link("double-click", "#v=1&story=early-expiry", async move |page| {
            page.press_twice(pointer, "#next-move").await;
            page.shows_run_of("early-expiry", Some("fenced"), &[]).await;
            page.click("#next-move").await;
            page.shows_run_of("early-expiry", Some("etcd"), &[]).await;
            page.press_twice(pointer, "#undo").await;
            page.shows_run_of("early-expiry", None, &[]).await;

            page.create("One").await;
            page.create("Two").await;
            // The second click lands on the dialog or its backdrop.
            page.press_twice(pointer, "#story").await;
            page.press_twice(pointer, "dialog[open] [data-scenario] [data-do='delete']").await;
            page.stores("title", &["One"]).await;
        });
    }
}

journey! {
    keys_act_on_what_the_user_means:
    keys_act_on_the_copy_of_a_fault,
    caps_lock_changes_no_shortcut,
    the_end_of_a_clock_jump_does_not_move,
}

async fn keys_act_on_the_copy_of_a_fault(page: &Page) {
    let all = faults(page).await;
    page.keys(PAUSE, &format!("d{}", Key::Right)).await;
    page.element("[data-fault='a-pause-2'][aria-valuenow='10100']:focus").await;
    assert_eq!(page.attr(PAUSE, "aria-valuenow").await, "4000");
    page.press_key(Key::Delete).await;
    has_faults(page, &all).await;
}

async fn caps_lock_changes_no_shortcut(page: &Page) {
    // WebDriver has no Caps Lock.
    let press = "dispatchEvent(new KeyboardEvent('keydown', { key: arguments[0], ctrlKey: true, shiftKey: arguments[1] }))";
    page.enter("#v=1&story=double-charge").await;
    page.keys("[data-fault='pause']", &Key::Delete.to_string()).await;
    has_faults(page, "").await;
    for (key, has_shift, faults) in
        [("Z", false, "pause"), ("z", true, ""), ("Z", false, "pause"), ("Y", false, "")]
    {
        page.run(press, vec![key.into(), has_shift.into()]).await;
        has_faults(page, faults).await;
    }
}

async fn the_end_of_a_clock_jump_does_not_move(page: &Page) {
    page.enter("#v=1&story=early-expiry").await;
    page.keys("[data-fault='jump']", &format!("{}{}", Key::Alt, Key::Right)).await;
    page.element(".notice:not([hidden])").await;
    assert_eq!(page.prop("#refusal p", "hidden").await, "true");
    page.cannot_undo().await;
}

#[test]
fn a_chapter_keeps_both_drops_and_the_playground_its_cards() {
    on_link("open-place", "#v=1&story=double-charge", async |page| {
        page.click("[data-add='failover']").await;
        has_faults(&page, "failover").await;
        page.click("[data-add='pause']").await;
        has_faults(&page, "failover a-pause").await;
        page.open_place(1).await;
        wait_two_frames(&page).await;
        has_faults(&page, "failover a-pause").await;

        page.open_place(6).await;
        page.click("[data-goal='repair']").await;
        page.click("[data-card='Fence']").await;
        page.open_place(6).await;
        page.click("[data-goal='repair']").await;
        page.click("#learn-open").await;
        page.click("#playground-open").await;
        wait_two_frames(&page).await;
        assert_eq!(page.attr("[data-card='Fence']", "aria-checked").await, "true");
    });
}
