//! Other interaction with the timeline: zooming, snapping, selecting an event, and comparing runs.

use document::model::EventKind;
use fantoccini::key::Key;
use fencepost_tests::played;
use scenario::compare::divergence;

use crate::driver::journey;
use crate::input::{PAUSE, Pointer};
use crate::page::Page;

const MOUSE: Pointer = Pointer::Mouse;

journey! {
    the_timeline_is_zoomed_and_compared:
    the_wheel_and_the_window_below_show_a_part,
    a_fault_snaps_to_what_happens,
    two_plays_are_compared_under_the_same_faults,
    a_happening_shows_what_led_to_it,
    two_fingers_come_closer_and_a_plain_wheel_does_not,
}

/// Ctrl + wheel zooms in at the pointer. The minimap shows the whole run, and dragging its frame
/// moves the view.
async fn the_wheel_and_the_window_below_show_a_part(page: &Page) {
    page.click("#detail").await;
    assert_eq!(page.prop(".minimap", "hidden").await, "true");
    let (block, before) = page.pause_block().await;
    let at = (block.x, block.middle().1);
    for _ in 0..4 {
        page.wheel(at, (0, -100), Some(Key::Control)).await;
    }
    page.wait_for("the minimap", &"false".to_owned(), async || page.prop(".minimap", "hidden").await).await;
    page.wait_for("closer", &true, async || page.seen(PAUSE).await.w > 1.5 * before * 15.0).await;
    let near = page.seen(PAUSE).await;
    assert!(
        (near.x - block.x).abs() < 2.0,
        "the instant under the pointer moved: {} and {}",
        near.x,
        block.x
    );
    // Dragging the pause uses the new scale.
    let second = near.w / 15.0;
    let from = (near.x + 5.0 * second, near.middle().1);
    page.press(MOUSE, from).await;
    page.move_pointer(MOUSE, from, (from.0 - 0.6 * second, from.1), 6).await;
    page.release(MOUSE).await;
    page.shows_pause_without_stale_write().await;
    page.click("#undo").await;

    // Dragging the minimap's frame to the end updates its text.
    let window = page.place("#in-view").await;
    page.press(MOUSE, window.middle()).await;
    page.move_pointer(MOUSE, window.middle(), (window.middle().0 + 600.0, window.middle().1), 6).await;
    page.release(MOUSE).await;
    page.wait_for("the end", &true, async || {
        page.attr("#in-view", "aria-valuetext").await.ends_with("to 60.00 s")
    })
    .await;
    // Moving the playhead scrolls it into view.
    page.click_event(1).await;
    page.wait_for("the start", &"0".to_owned(), async || page.attr("#in-view", "aria-valuenow").await).await;
    page.keys("#in-view", "\u{e014}\u{e014}").await;
    assert_ne!(page.attr("#in-view", "aria-valuenow").await, "0", "arrow keys move the frame");
    page.click("#whole").await;
    page.wait_for("all of it", &"true".to_owned(), async || page.prop(".minimap", "hidden").await).await;
}

/// Two fingers zoom in. Without Ctrl the wheel only scrolls the page.
async fn two_fingers_come_closer_and_a_plain_wheel_does_not(page: &Page) {
    page.click("#detail").await;
    let (block, _) = page.pause_block().await;
    page.wheel(block.middle(), (0, 30), None).await;
    let y = page.seen(PAUSE).await.middle().1 + 70.0;
    page.pinch((page.x_of(30.0).await, y), (page.x_of(36.0).await, y), 3.0).await;
    page.wait_for("a third of it", &true, async || {
        let said = page.attr("#in-view", "aria-valuetext").await;
        let instants: Vec<f64> =
            said.split(" to ").filter_map(|at| at.trim_end_matches(" s").parse().ok()).collect();
        matches!(instants[..], [from, to] if (to - from - 20.0).abs() < 1.0 && from < 33.0 && to > 33.0)
    })
    .await;
    page.click("#whole").await;
    page.wait_for("all of it", &true, async || (page.seen(PAUSE).await.w - block.w).abs() < 1.0).await;
}

/// A drag with Shift snaps to events. A's last check is at 3.9 s.
async fn a_fault_snaps_to_what_happens(page: &Page) {
    let run = played("billing", None, &[]).explained();
    let before =
        run.events.iter().rfind(|event| event.at.as_micros() < 3_990_000).expect("there is an earlier event");
    let millis = (before.at.as_micros() as f64 / 1e3).round() / 1e3;
    let (block, second) = page.pause_block().await;
    let from = block.middle();
    let to = (from.0 - (4.0 - millis) * second - 4.0, from.1);
    page.drag_with(Key::Shift, from, to).await;
    let at = page.value("[data-field='a-pause.at']").await;
    assert_eq!(at.trim_end_matches('s').parse::<f64>().expect("an instant"), millis);
}

/// Selecting an event marks its possible causes and effects. They follow from the trace's causal
/// order, not from time.
async fn a_happening_shows_what_led_to_it(page: &Page) {
    let run = played("billing", None, &[]).explained();
    let refused =
        run.events.iter().find(|event| event.kind == EventKind::WriteRejected).expect("a write is rejected");
    page.click_event(refused.n as usize).await;
    let expected: Vec<&str> = run
        .events
        .iter()
        .map(|event| match event.record {
            record if record == refused.record => "here",
            record if run.trace.happened_before(record, refused.record) => "before",
            record if run.trace.happened_before(refused.record, record) => "after",
            _ => "beside",
        })
        .collect();
    for word in ["before", "beside", "after"] {
        assert!(expected.contains(&word), "the story has an event with the relation `{word}`");
    }
    page.wait_for("the events", &expected, async || {
        Vec::leak(page.attrs("#events tr[data-event]", "data-reach").await)
            .iter()
            .map(String::as_str)
            .collect()
    })
    .await;
    page.screenshot("look-cone").await;
    page.keys("body", "\u{e00c}").await;
    page.wait_for("no event is selected", &true, async || {
        page.attrs("#events tr[data-event]", "data-reach").await.iter().all(String::is_empty)
    })
    .await;
}

/// A comparison applies later edits to both runs and marks the events that differ.
async fn two_plays_are_compared_under_the_same_faults(page: &Page) {
    let without = ("store.billing.kind", "unfenced");
    page.compare("store.billing.kind=unfenced").await;
    let below = async || page.text(".compared-verdict span").await;
    let one = played("billing", None, &[]).explained();
    let other = played("billing", None, &[without]).explained();
    page.wait_for("the other verdict", &other.focus.summary, below).await;
    let marked: Vec<String> =
        divergence(&one, &other).one.iter().map(|place| (place + 1).to_string()).collect();
    assert!(!marked.is_empty());
    page.open_tab("events").await;
    assert_eq!(page.attrs("#events tr[data-differs]", "data-event").await, marked);
    page.screenshot("look-compare").await;

    // Dragging A's pause changes the compared run as well.
    let (block, second) = page.pause_block().await;
    let from = block.middle();
    page.press(MOUSE, from).await;
    page.move_pointer(MOUSE, from, (from.0 - 0.6 * second, from.1), 6).await;
    page.release(MOUSE).await;
    let at = page.value("[data-field='a-pause.at']").await;
    page.shows_run_of("billing", None, &[("fault.a-pause.at", &at)]).await;
    let other = played("billing", None, &[("fault.a-pause.at", &at), without]).explained();
    page.wait_for("the other verdict", &other.focus.summary, below).await;
    assert!(
        page.text("#parting").await.starts_with("First difference at")
            || page.text("#parting").await == "No difference"
    );

    // Comparison with another lock service.
    page.compare("lock.kind=redis").await;
    let other = played("billing", None, &[("fault.a-pause.at", &at), ("lock.kind", "redis")]).explained();
    page.wait_for("the other verdict", &other.focus.summary, below).await;
    page.click("#compare-close").await;
    page.wait_for("closed", &0, async || page.texts(".compared-verdict").await.len()).await;
}
