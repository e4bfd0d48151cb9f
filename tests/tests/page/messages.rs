//! Messages on the timeline: the zoom that a step offers, tooltips, and the click that opens "Now".

use fencepost_tests::played;
use kernel::{SimTime, Span};
use scenario::link::Link;
use scenario::system;

use crate::driver::journey;
use crate::input::Pointer;
use crate::page::Page;

const ZOOM: &str = "#steps .link:not([hidden])";

journey! {
    messages_are_found_and_opened:
    a_selected_grant_offers_the_zoom_to_its_messages,
    an_arrow_has_a_tooltip_and_opens_now,
}

async fn a_selected_grant_offers_the_zoom_to_its_messages(page: &Page) {
    let run = played("billing", None, &[]).explained();
    let mut steps = run.focus.steps.iter().enumerate();
    let (index, (from, to)) =
        steps.find_map(|(index, step)| Some((index, system::exchange(&run, step)?))).unwrap();
    assert_eq!(page.texts(ZOOM).await, [""; 0]);
    page.click(&format!("#steps li:nth-child({}) .row-button", index + 1)).await;
    page.click(ZOOM).await;
    page.wait_for("the offer is gone", &0, async || page.texts(ZOOM).await.len()).await;
    // A link has the view in whole milliseconds.
    let shows_only_the_grant = async || {
        let view = Link::parse(&page.strings("return [location.hash]", vec![]).await[0]).unwrap().view;
        view.is_some_and(|(start, end)| {
            start <= from && to <= end && end.since(start) <= Span::from_millis(3)
        })
    };
    page.wait_for("the range", &true, shows_only_the_grant).await;
    page.screenshot("look-messages").await;
}

/// The answer to A is a vertical arrow from n1 to A's lane, at the instant of the grant.
async fn an_arrow_has_a_tooltip_and_opens_now(page: &Page) {
    page.enter("#v=1&story=raft-log&tab=steps").await;
    let run = played("raft-log", None, &[]);
    let now = system::view(&run, SimTime::from_millis(2_335), false);
    let lanes = "return [...document.querySelectorAll('.caption')].find(e => e.textContent.startsWith('n3')).getBoundingClientRect().bottom";
    // The failover lasts from 3.9 s to the end of the axis at 14 s.
    let failover = page.place("[data-fault='failover']").await;
    let on_arrow = (failover.x - (3.9 - 2.335) * failover.w / (14.0 - 3.9), page.number(lanes).await + 8.0);
    page.move_pointer(Pointer::Mouse, (on_arrow.0 + 40.0, on_arrow.1), on_arrow, 2).await;
    page.wait_for("the tooltip", &now.sentence, async || page.text(".tip").await).await;
    page.press(Pointer::Mouse, on_arrow).await;
    page.release(Pointer::Mouse).await;
    page.wait_for("the sentence of Now", &now.sentence, async || page.text("#now-sentence").await).await;
}
