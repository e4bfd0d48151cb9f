//! Editing faults by keyboard, by touch, and in text fields.

use fantoccini::key::Key;

use crate::appearance::wait_two_frames;
use crate::driver::journey;
use crate::input::{PAUSE, Pointer};
use crate::page::Page;

const AT: &str = "[data-field='a-pause.at']";
const FOR: &str = "[data-field='a-pause.for']";

journey! {
    faults_are_edited_by_keys_fields_and_touch:
    a_drop_beside_the_lanes_says_that_nothing_was_added,
    arrow_keys_move_and_stretch_a_fault,
    a_field_takes_an_exact_instant,
    nonsense_in_a_field_is_refused_and_changes_nothing,
    a_fault_is_switched_off_and_on,
    a_finger_drags_a_fault,
    a_finger_beside_the_faults_scrolls_the_page,
}

/// Arrow keys move the focused fault by 0.1 s, with Shift by 1 s. With Alt they move its end.
async fn arrow_keys_move_and_stretch_a_fault(page: &Page) {
    page.keys(PAUSE, &format!("{}{}", Key::Left, Key::Left)).await;
    page.shows_pause_without_stale_write().await;
    assert_eq!(page.attr(PAUSE, "aria-valuetext").await, "A's pause from 3.8 s to 18.8 s");
    page.shows_run_of("billing", None, &[("fault.a-pause.at", "3.8s")]).await;
    page.keys(PAUSE, &format!("{}{}", Key::Right, Key::Right)).await;
    page.shows_run_of("billing", None, &[]).await;
    page.keys(PAUSE, &format!("{}{}", Key::Shift, Key::Right)).await;
    page.shows_run_of("billing", None, &[("fault.a-pause.at", "5s")]).await;
    page.keys(PAUSE, &format!("{}{}", Key::Shift, Key::Left)).await;
    page.keys(PAUSE, &format!("{}{}", Key::Alt, Key::Left)).await;
    page.shows_run_of("billing", None, &[("fault.a-pause.for", "14.9s")]).await;
    assert_eq!(page.attr(PAUSE, "aria-valuetext").await, "A's pause from 4 s to 18.9 s");
    // The fault keeps the focus through simulations and layouts.
    let focused = "return document.activeElement.dataset.fault";
    assert_eq!(page.run(focused, vec![]).await, "a-pause");
}

/// On a phone, touching a fault and moving the finger drags the fault and does not scroll the page.
async fn a_finger_drags_a_fault(page: &Page) {
    page.resize(390, 844).await;
    page.shown("the narrow page", "return innerWidth === 390").await;
    wait_two_frames(page).await;
    let (block, second) = page.pause_block().await;
    let scrolled = page.number("return scrollY").await;
    let from = block.middle();
    // A slanted movement, as with a real finger, must not scroll the page. A steeper one than 45° is a swipe.
    let end = (from.0 - 1.5 * second, from.1 + second);
    page.press(Pointer::Finger, from).await;
    page.move_pointer(Pointer::Finger, from, end, 10).await;
    page.shows_pause_without_stale_write().await;
    page.release(Pointer::Finger).await;
    assert_eq!(page.number("return scrollY").await, scrolled);
    let at = page.value(AT).await;
    let seconds: f64 = at.trim_end_matches('s').parse().expect("seconds");
    assert!((seconds - 2.5).abs() < 0.2, "the fault follows the finger to its end: {at}");
    page.shows_run_of("billing", None, &[("fault.a-pause.at", &at)]).await;
}

/// Anywhere else on the timeline a finger scrolls the page: the timeline can fill a phone's screen.
async fn a_finger_beside_the_faults_scrolls_the_page(page: &Page) {
    page.resize(390, 844).await;
    page.shown("the narrow page", "return innerWidth === 390").await;
    wait_two_frames(page).await;
    let (block, second) = page.pause_block().await;
    let from = (block.x + 18.0 * second, block.middle().1);
    page.press(Pointer::Finger, from).await;
    page.move_pointer(Pointer::Finger, from, (from.0, from.1 - 200.0), 20).await;
    page.release(Pointer::Finger).await;
    page.shown("the page further down", "return scrollY > 50").await;
    page.shows_run_of("billing", None, &[]).await;
}

/// The fields accept exact values. A number without a unit is in seconds.
async fn a_field_takes_an_exact_instant(page: &Page) {
    page.select("a-pause").await;
    page.fill(AT, "2s").await;
    page.shows_run_of("billing", None, &[("fault.a-pause.at", "2s")]).await;
    assert_eq!(page.attr(PAUSE, "aria-valuetext").await, "A's pause from 2 s to 17 s");
    page.fill(AT, "3950ms").await;
    page.shows_run_of("billing", None, &[("fault.a-pause.at", "3950ms")]).await;
    page.fill(AT, "4").await;
    page.shows_run_of("billing", None, &[]).await;
    page.fill(FOR, "5.5").await;
    page.shows_run_of("billing", None, &[("fault.a-pause.for", "5.5s")]).await;
}

/// Invalid input is rejected with a message. The document and the field keep the last valid value.
async fn nonsense_in_a_field_is_refused_and_changes_nothing(page: &Page) {
    page.select("a-pause").await;
    page.fill(AT, "2s").await;
    let good = page.shows_run_of("billing", None, &[("fault.a-pause.at", "2s")]).await;
    for (nonsense, told) in [("soon", "soon"), ("-3s", "-3s"), ("99999h", "h"), ("1s'", "1s'")] {
        page.fill(AT, nonsense).await;
        page.shown("the message", "return document.querySelector('#refusal p').hidden === false").await;
        let message = page.text("#refusal").await;
        assert!(message.contains("Not applied") && message.contains(told), "{nonsense}: {message}");
        assert_eq!(page.value(AT).await, "2s", "{nonsense}: the field shows the document's value");
        page.says(&good.focus.summary).await;
        page.click("#refusal button").await;
        page.shown("no message", "return document.querySelector('#refusal p').hidden").await;
    }
    page.shows_run_of("billing", None, &[("fault.a-pause.at", "2s")]).await;
}

/// A disabled fault does not occur. Enabling it restores the original run.
async fn a_fault_is_switched_off_and_on(page: &Page) {
    page.open_tab("setup").await;
    page.click("[data-field='a-pause.enabled']").await;
    page.shows_run_of("billing", None, &[("fault.a-pause.enabled", "false")]).await;
    page.click("[data-field='a-pause.enabled']").await;
    page.shows_run_of("billing", None, &[]).await;
}

async fn a_drop_beside_the_lanes_says_that_nothing_was_added(page: &Page) {
    let faults = page.attrs("[data-fault]", "data-fault").await;
    let (chip, nowhere) =
        (page.seen("[data-add='failover']").await.middle(), page.seen("#verdict").await.middle());
    page.press(Pointer::Mouse, chip).await;
    page.move_pointer(Pointer::Mouse, chip, nowhere, 4).await;
    page.release(Pointer::Mouse).await;
    page.element(".notice:not([hidden])").await;
    assert_eq!(page.attrs("[data-fault]", "data-fault").await, faults);
}
