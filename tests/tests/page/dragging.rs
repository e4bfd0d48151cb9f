//! Dragging A's pause with the mouse. Every move simulates the scenario again.

use crate::driver::journey;
use crate::input::{PAUSE, Pointer};
use crate::page::Page;

const MOUSE: Pointer = Pointer::Mouse;

journey! {
    a_pause_is_dragged_and_undone:
    a_pause_dragged_before_the_check_leaves_no_stale_write,
    a_drag_is_undone_at_once,
    undo_in_the_middle_of_a_drag_lets_go,
    the_end_of_a_pause_is_dragged_by_its_edge,
}

/// A last checks its stop time at 3.9 s. If the pause begins before that, A checks after it
/// resumes, and gives up the lock. The verdict changes while the pointer is still down, and changes
/// back with it.
async fn a_pause_dragged_before_the_check_leaves_no_stale_write(page: &Page) {
    let (block, second) = page.pause_block().await;
    let from = block.middle();
    let end = (from.0 - 0.6 * second, from.1 + 3.0);
    page.press(MOUSE, from).await;
    page.move_pointer(MOUSE, from, end, 6).await;
    page.shows_pause_without_stale_write().await;
    let began: f64 = page.attr(PAUSE, "aria-valuenow").await.parse().unwrap();
    assert!((3_200.0..3_900.0).contains(&began), "the pause begins at {began} ms");
    let at = page.value("[data-field='a-pause.at']").await;
    assert_eq!(page.value("[data-field='a-pause.for']").await, "15s", "moved, not stretched");
    page.shows_run_of("billing", None, &[("fault.a-pause.at", &at)]).await;

    page.move_pointer(MOUSE, end, from, 6).await;
    page.shows_run_of("billing", None, &[]).await;
    page.release(MOUSE).await;
    assert_eq!(page.attr(PAUSE, "aria-valuetext").await, "A's pause from 4 s to 19 s");
}

/// A drag is a single undo step, whatever its number of moves.
async fn a_drag_is_undone_at_once(page: &Page) {
    let (block, second) = page.pause_block().await;
    let (from, end) = (block.middle(), (block.middle().0 - 0.8 * second, block.middle().1));
    page.press(MOUSE, from).await;
    page.move_pointer(MOUSE, from, end, 8).await;
    page.release(MOUSE).await;
    page.shows_pause_without_stale_write().await;
    let at = page.value("[data-field='a-pause.at']").await;

    page.click("#undo").await;
    page.shows_run_of("billing", None, &[]).await;
    page.cannot_undo().await;
    page.click("#redo").await;
    page.shows_run_of("billing", None, &[("fault.a-pause.at", &at)]).await;
    page.more("#reset").await;
    page.shows_run_of("billing", None, &[]).await;
}

/// An undo during a drag ends the drag: later moves of the pointer change nothing.
async fn undo_in_the_middle_of_a_drag_lets_go(page: &Page) {
    let (block, second) = page.pause_block().await;
    let (from, end) = (block.middle(), (block.middle().0 - 0.8 * second, block.middle().1));
    page.press(MOUSE, from).await;
    page.move_pointer(MOUSE, from, end, 4).await;
    page.shows_pause_without_stale_write().await;
    let undo = "document.body.dispatchEvent(new KeyboardEvent('keydown', { key: 'z', ctrlKey: true, bubbles: true }))";
    page.run(undo, vec![]).await;
    page.shows_run_of("billing", None, &[]).await;
    page.move_pointer(MOUSE, end, (end.0 - second, end.1), 4).await;
    page.shows_run_of("billing", None, &[]).await;
    page.release(MOUSE).await;
    page.cannot_undo().await;
    page.click("#redo").await;
    page.shows_pause_without_stale_write().await;
}

/// Dragging the end of the pause to the left makes it shorter. A resumes before its lease expires,
/// and its chunk is not stale.
async fn the_end_of_a_pause_is_dragged_by_its_edge(page: &Page) {
    let (block, second) = page.pause_block().await;
    let from = (block.x + block.w - 2.0, block.middle().1);
    let end = (from.0 - 10.0 * second, from.1);
    page.press(MOUSE, from).await;
    page.move_pointer(MOUSE, from, end, 20).await;
    page.release(MOUSE).await;
    page.shows_pause_without_stale_write().await;
    assert_eq!(page.value("[data-field='a-pause.at']").await, "4s", "stretched, not moved");
    let length = page.value("[data-field='a-pause.for']").await;
    let seconds: f64 = length.trim_end_matches("ms").trim_end_matches('s').parse().unwrap();
    assert!((4.0..6.0).contains(&seconds) || (4_000.0..6_000.0).contains(&seconds), "{length}");
    page.shows_run_of("billing", None, &[("fault.a-pause.for", &length)]).await;
}
