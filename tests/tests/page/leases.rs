//! Changing the durations of leases on the timeline by mouse, keyboard and touch.

use fencepost_tests::played;
use scenario::Run;

use crate::driver::journey;
use crate::input::Pointer;
use crate::page::Page;

const MOUSE: Pointer = Pointer::Mouse;
const FINGER: Pointer = Pointer::Finger;
const LEASE: &str = "[data-length='lock.ttl']";
const MARGIN: &str = "[data-length='worker.A.margin']";

/// Billing with its renewals and stop times.
const EVERY_DETAIL: &str = "#v=1&story=billing&detail=all";

/// Returns the vertical middle of the row that has a duration's handle.
async fn row_of(page: &Page, path: &str) -> f64 {
    page.seen(&format!("[data-length='{path}']")).await.middle().1
}

/// Returns the first deadline of C's lease, in seconds. C renewed the lease, so this deadline is a
/// line on the bar.
fn deadline_of_c(run: &Run) -> f64 {
    let c = run.topology.process("C").expect("C exists");
    let lease = run.facts.leases.iter().find(|lease| lease.worker == c).expect("C holds a lease");
    lease.deadlines.first().expect("the lease has a deadline").until.as_micros() as f64 / 1e6
}

/// Returns A's stop time, in seconds. It is within A's pause.
fn stop_of_a(run: &Run) -> f64 {
    let a = run.topology.process("A").expect("A exists");
    let belief = run.facts.beliefs.iter().find(|belief| belief.worker == a).expect("A acquires the lock");
    belief.stops.last().expect("A has a stop time").at.as_micros() as f64 / 1e6
}

fn seconds(length: &str) -> f64 {
    length.trim_end_matches('s').parse().expect("a duration in seconds")
}

journey! {
    leases_are_changed_on_the_timeline:
    a_lease_is_pulled_at_its_ends,
    a_lease_is_changed_with_keys,
    a_lease_is_pulled_by_a_finger,
    the_end_of_a_lease_is_dragged,
}

/// Dragging a deadline changes the lease duration. Dragging a stop time changes the margin.
async fn a_lease_is_pulled_at_its_ends(page: &Page) {
    page.enter(EVERY_DETAIL).await;
    let run = played("billing", None, &[]);
    let (deadline, stop) = (deadline_of_c(&run), stop_of_a(&run));
    let y = row_of(page, "lock.ttl").await;
    let (from, to) = ((page.x_of(deadline).await, y), (page.x_of(deadline + 2.0).await, y));
    page.press(MOUSE, from).await;
    page.move_pointer(MOUSE, from, to, 8).await;
    page.release(MOUSE).await;
    page.open_tab("setup").await;
    let ttl = page.value("[data-path='lock.ttl']").await;
    assert!((seconds(&ttl) - 12.0).abs() < 0.2, "the lease is {ttl} long");
    page.shows_edited("billing", &[("lock.ttl", &ttl)]).await;
    page.click("#undo").await;
    page.shows_run_of("billing", None, &[]).await;

    let y = row_of(page, "worker.A.margin").await;
    let (from, to) = ((page.x_of(stop).await, y), (page.x_of(stop + 1.0).await, y));
    page.press(MOUSE, from).await;
    page.move_pointer(MOUSE, from, to, 8).await;
    page.release(MOUSE).await;
    let margin = page.value("[data-path='worker.A.margin']").await;
    assert!((seconds(&margin) - 1.0).abs() < 0.2, "the margin is {margin}");
    page.shows_edited("billing", &[("worker.A.margin", &margin)]).await;
}

/// The end of a lease can be dragged in the first picture, where the stop time is at the same instant.
async fn the_end_of_a_lease_is_dragged(page: &Page) {
    page.enter("#v=1&story=kleppmann-gc-pause").await;
    let (from, pause) = (page.place(LEASE).await.middle(), page.place("[data-fault='gc']").await);
    page.press(MOUSE, from).await;
    page.move_pointer(MOUSE, from, (from.0 + pause.w / 15.0 * 8.0, from.1), 8).await;
    page.release(MOUSE).await;
    let millis: u64 = page.attr(LEASE, "aria-valuenow").await.parse().unwrap();
    assert!(millis.abs_diff(18_000) <= 200, "{millis}");
    page.shows_run_of("kleppmann-gc-pause", None, &[("lock.ttl", &format!("{millis}ms"))]).await;
}

/// Each duration is a slider with a name and a value, and arrow keys change it.
async fn a_lease_is_changed_with_keys(page: &Page) {
    page.enter(EVERY_DETAIL).await;
    assert_eq!(page.attr(LEASE, "aria-valuetext").await, "10 s");
    page.keys(LEASE, "\u{e014}").await; // ArrowRight
    page.shows_edited("billing", &[("lock.ttl", "10.1s")]).await;
    // Keys that follow each other at once are one undo step.
    page.stands_still().await;
    page.keys(LEASE, "\u{e008}\u{e014}").await; // Shift: a second
    page.shows_edited("billing", &[("lock.ttl", "11.1s")]).await;
    assert_eq!(page.attr(LEASE, "aria-valuenow").await, "11100");
    page.click("#undo").await;
    page.click("#undo").await;
    page.keys(MARGIN, "\u{e012}").await; // ArrowLeft
    page.shows_edited("billing", &[("worker.A.margin", "1.9s")]).await;
    page.screenshot("look-lease").await;
}

/// Tapping a deadline or a stop time shows a handle, which can be dragged by touch.
async fn a_lease_is_pulled_by_a_finger(page: &Page) {
    page.enter(EVERY_DETAIL).await;
    let run = played("billing", None, &[]);
    for (path, instant, by, to) in
        [("lock.ttl", deadline_of_c(&run), 2.0, 12.0), ("worker.A.margin", stop_of_a(&run), 1.0, 1.0)]
    {
        let y = row_of(page, path).await;
        let (from, end) = ((page.x_of(instant).await, y), (page.x_of(instant + by).await, y));
        page.press(FINGER, from).await;
        page.release(FINGER).await;
        page.wait_for("the handle", &path.to_owned(), async || {
            let focused = page.run("return document.activeElement.dataset.length", vec![]).await;
            focused.as_str().unwrap_or_default().to_owned()
        })
        .await;
        page.press(FINGER, from).await;
        page.move_pointer(FINGER, from, end, 8).await;
        page.release(FINGER).await;
        page.open_tab("setup").await;
        let length = page.value(&format!("[data-path='{path}']")).await;
        assert!((seconds(&length) - to).abs() < 0.2, "{path} is {length}");
        page.shows_edited("billing", &[(path, &length)]).await;
        page.click("#undo").await;
        page.shows_run_of("billing", None, &[]).await;
    }
}
