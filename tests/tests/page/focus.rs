//! The steps of the focus, the frame of the timeline, and the ways to what it leaves out.

use fencepost_tests::played;

use crate::driver::journey;
use crate::input::{PAUSE, Pointer};
use crate::page::Page;

const MOUSE: Pointer = Pointer::Mouse;

async fn lanes(page: &Page) -> Vec<String> {
    page.texts(".caption:not(.lock) b").await
}

async fn has_lanes(page: &Page, expected: &[&str]) {
    let expected: Vec<String> = expected.iter().map(|name| (*name).to_owned()).collect();
    page.wait_for("the lanes", &expected, async || lanes(page).await).await;
}

async fn link_has(page: &Page, part: &str, is_there: bool) {
    page.shown(part, &format!("return location.hash.includes('{part}') === {is_there}")).await;
}

journey! {
    the_view_follows_the_steps, "?search":
    steps_are_reached_by_keyboard_and_by_their_numbers,
    a_failover_dropped_on_the_folded_service_unfolds_its_servers,
    a_marker_leads_to_a_fault_outside_the_view_and_the_link_keeps_the_view,
    an_edit_widens_the_axis_to_its_result,
    an_own_zoom_stays_and_a_marker_leads_to_the_result,
    folded_lanes_and_every_detail_are_one_click_away,
}

async fn steps_are_reached_by_keyboard_and_by_their_numbers(page: &Page) {
    let steps = played("billing", None, &[]).explained().focus.steps;
    let texts: Vec<&str> = steps.iter().map(|step| step.text.as_str()).collect();
    assert_eq!(page.texts("#steps li span").await, texts);

    page.keys("#steps li:nth-child(2) button", " ").await;
    let at = (steps[1].at.as_micros() / 1_000).to_string();
    page.wait_for("the playhead", &at, async || page.attr("#playhead", "aria-valuenow").await).await;
    assert_eq!(page.texts("#steps .current span").await, [texts[1]]);

    // The number of the first step is at the start of the pause.
    let pause = page.place(PAUSE).await;
    page.move_pointer(MOUSE, pause.middle(), (pause.x + 16.0, pause.middle().1), 2).await;
    let first = vec![texts[0].to_owned()];
    page.wait_for("the step", &first, async || page.texts("#steps .current span").await).await;
}

async fn folded_lanes_and_every_detail_are_one_click_away(page: &Page) {
    has_lanes(page, &["A", "B", "billing"]).await;
    page.click("#fold-servers").await;
    has_lanes(page, &["n1", "n2 and n3", "A", "B", "billing"]).await;
    page.click("#fold-servers").await;
    page.click("#fold-others").await;
    has_lanes(page, &["A", "B", "C", "billing", "sweeper"]).await;

    page.enter("#v=1&story=billing").await;
    page.click("#detail").await;
    link_has(page, "detail=all", true).await;
    page.client.refresh().await.unwrap();
    has_lanes(page, &["n1", "n2", "n3", "A", "B", "C", "billing", "sweeper"]).await;
    assert_eq!(page.attrs("[data-fault]", "data-fault").await.len(), 4);
}

async fn a_marker_leads_to_a_fault_outside_the_view_and_the_link_keeps_the_view(page: &Page) {
    let failover = "[data-fault='n1-dies']";
    assert_eq!(page.seen(failover).await.w, 0.0);
    page.click(".marker:not([hidden])").await;
    let place = page.place(failover).await;
    link_has(page, "view=", true).await;
    page.client.refresh().await.unwrap();
    assert!((page.place(failover).await.x - place.x).abs() < 1.0);
    page.click("#whole").await;
    link_has(page, "view=", false).await;
    has_lanes(page, &["A", "B", "billing"]).await;
}

async fn an_edit_widens_the_axis_to_its_result(page: &Page) {
    page.select("a-pause").await;
    let before = page.place(PAUSE).await;
    page.fill("[data-field='a-pause.for']", "7.5s").await;
    page.wait_for("the lane of C", &true, async || lanes(page).await.contains(&"C".to_owned())).await;
    assert!(page.place(PAUSE).await.w < before.w / 2.0 - 1.0);
    assert_eq!(page.texts(".marker.result").await, [""; 0]);
    page.click("#undo").await;
    page.wait_for("the first axis", &before.w, async || page.place(PAUSE).await.w).await;
}

async fn an_own_zoom_stays_and_a_marker_leads_to_the_result(page: &Page) {
    page.enter("#v=1&story=billing&view=2s..22s").await;
    page.select("a-pause").await;
    let before = page.place(PAUSE).await;
    page.fill("[data-field='a-pause.for']", "7.5s").await;
    page.element(".marker.result").await;
    let after = page.place(PAUSE).await;
    assert!(after.x == before.x && (after.w - before.w / 2.0).abs() < 1.0, "{after:?}, {before:?}");

    page.click(".marker.result").await;
    page.wait_for("the result in view", &Vec::new(), async || page.texts(".marker.result").await).await;
}

async fn a_failover_dropped_on_the_folded_service_unfolds_its_servers(page: &Page) {
    page.enter("#v=1&story=kleppmann-gc-pause").await;
    let lane = page.place(".caption.lock").await;
    let (from, to) = (page.place("[data-add='failover']").await.middle(), (lane.x + 320.0, lane.middle().1));
    page.press(MOUSE, from).await;
    page.move_pointer(MOUSE, from, to, 8).await;
    page.release(MOUSE).await;
    has_lanes(page, &["s1", "s2", "s3", "W1", "W2", "storage"]).await;
    page.element("#failover-note").await;
}
