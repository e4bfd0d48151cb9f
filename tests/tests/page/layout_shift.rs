//! Layout stability: elements in use do not move when the verdict, a tab, a question or the window
//! changes its size.

use crate::appearance::{FIND_MISPLACED, SIZES, wait_two_frames};
use crate::driver::journey;
use crate::page::Page;

async fn wait_for(page: &Page, (width, height): (u32, u32)) {
    page.resize(width, height).await;
    page.shown("the size", &format!("return innerWidth === {width}")).await;
    wait_two_frames(page).await;
}

journey! {
    nothing_in_use_moves:
    the_zoom_is_not_pushed_aside,
    the_timeline_stays_when_the_verdict_turns,
    the_current_event_stays_in_view_when_the_window_changes,
    tabs_stay_where_they_are,
    two_plays_fit_every_window,
    a_refusal_is_in_view_and_moves_nothing,
    the_controls_stay_when_a_lesson_asks,
}

/// A shorter verdict, for example during a drag, does not move the timeline.
async fn the_timeline_stays_when_the_verdict_turns(page: &Page) {
    page.open_tab("setup").await;
    for size in SIZES {
        wait_for(page, size).await;
        let long = page.seen(".stage").await.y;
        page.run("document.querySelector(\"[data-field='a-pause.enabled']\").click()", vec![]).await;
        page.says(
            &fencepost_tests::played("billing", None, &[("fault.a-pause.enabled", "false")]).focus.summary,
        )
        .await;
        let short = page.seen(".stage").await.y;
        assert!((short - long).abs() < 1.0, "at {size:?} the timeline went from {long} to {short}");
        page.run("document.querySelector('#undo').click()", vec![]).await;
        page.shows_run_of("billing", None, &[]).await;
    }
}

/// The current event is fully visible at every window size.
async fn the_current_event_stays_in_view_when_the_window_changes(page: &Page) {
    page.open_tab("events").await;
    for nth in [6, 14, 22] {
        page.run(&format!("document.querySelector(\"[data-event='{nth}'] button\").click()"), vec![]).await;
        for size in SIZES.into_iter().chain([(700, 900), (1152, 700), (1400, 900)]) {
            wait_for(page, size).await;
            let hidden = "const of = css => document.querySelector(`#events ${css}`).getBoundingClientRect();
                const row = of('[aria-current]');
                return Math.max(of('thead').bottom - row.top, row.bottom - of('.scroller').bottom)";
            page.wait_for(&format!("event {nth} in view at {size:?}"), &true, async || {
                page.number(hidden).await <= 1.0
            })
            .await;
        }
    }
}

/// Opening a shorter tab does not move the tab bar.
async fn tabs_stay_where_they_are(page: &Page) {
    for size in SIZES {
        wait_for(page, size).await;
        page.run("document.querySelector('.tabs').scrollIntoView()", vec![]).await;
        page.open_tab("why").await;
        let before = page.seen(".tabs").await.y;
        page.open_tab("setup").await;
        wait_two_frames(page).await;
        let after = page.seen(".tabs").await.y;
        assert!((after - before).abs() < 1.0, "at {size:?} the tabs went from {before} to {after}");
    }
}

/// A lesson's question is longer than its text. The controls do not move.
async fn the_controls_stay_when_a_lesson_asks(page: &Page) {
    page.open_lesson().await;
    let said = page.seen(".controls").await.y;
    page.click("#lesson-on").await;
    page.says("What happens next?").await;
    let asked = page.seen(".controls").await.y;
    assert!((asked - said).abs() < 1.0, "the controls went from {said} to {asked}");
    page.click("[data-do='show']").await;
    wait_two_frames(page).await;
    let told = page.seen(".controls").await.y;
    assert!((told - said).abs() < 1.0, "the controls went from {said} to {told}");
}

/// A comparison fits every window size.
async fn two_plays_fit_every_window(page: &Page) {
    page.compare("lock.ttl=20s").await;
    for size in SIZES {
        wait_for(page, size).await;
        page.screenshot(&format!("compared-{}", size.0)).await;
        let misplaced = page.strings(FIND_MISPLACED, vec![]).await;
        assert_eq!(misplaced, [""; 0], "at {size:?}");
    }
}

/// The message about a rejected edit is visible wherever the page is scrolled to, and moves
/// nothing.
async fn a_refusal_is_in_view_and_moves_nothing(page: &Page) {
    let ttl = "[data-path='lock.ttl']";
    page.open_tab("setup").await;
    for size in SIZES {
        wait_for(page, size).await;
        // A whole number, because Firefox can round a half pixel up first and down later.
        page.run(
            "document.querySelector(arguments[0]).scrollIntoView({ block: 'center' });
                const { y } = document.querySelector(arguments[0]).getBoundingClientRect();
                scrollTo(0, Math.round(scrollY + y - innerHeight / 2))",
            vec![ttl.into()],
        )
        .await;
        let before = page.seen(ttl).await.y;
        page.fill(ttl, "soon").await;
        page.shown("the message", "return document.querySelector('#refusal p').hidden === false").await;
        wait_two_frames(page).await;
        let said = page.seen("#refusal p").await;
        assert!(said.y >= 0.0 && said.y + said.h < 300.0, "at {size:?} it is said at {said:?}");
        let after = page.seen(ttl).await.y;
        assert!((after - before).abs() < 1.0, "at {size:?} the field went from {before} to {after}");
        page.click("#refusal button").await;
    }
}

/// The button "Zoom in" stays in place for a second click, although the first one shows more
/// buttons.
async fn the_zoom_is_not_pushed_aside(page: &Page) {
    let before = page.seen("#closer").await.x;
    page.click("#closer").await;
    page.shown("all of it", "return document.querySelector('#whole').checkVisibility()").await;
    let after = page.seen("#closer").await.x;
    assert!((after - before).abs() < 1.0, "the button went from {before} to {after}");
}
