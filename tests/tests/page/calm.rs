//! After a drop, the answer, the workers, the store and the faults to drag in are on one screen.

use crate::appearance::wait_two_frames;
use crate::banner::Host;
use crate::driver::{in_browser, journey};
use crate::embeds::{go, html, place_in, shows_run_of};
use crate::input::Pointer;
use crate::page::Page;

/// Returns what is off the screen or covered by the toolbar.
const FIND_HIDDEN: &str = "
    const all = css => [...document.querySelectorAll(css)], box = e => e.getBoundingClientRect();
    const dock = box(all('.dock')[0]), timelines = box(all('.timelines')[0]);
    const bottom = Math.min(innerHeight, dock.top > timelines.top ? dock.top : timelines.bottom);
    const found = all('.verdict-because, .caption').filter(e => box(e).top < 0 || box(e).bottom > bottom + 1);
    found.push(...all('[data-add]').filter(e => box(e).top < 0 || box(e).bottom > innerHeight));
    return found.concat(all('.pinned:not([hidden])')).map(e => e.textContent)";

journey! {
    one_screen_has_the_answer_and_the_picture:
    every_drop_fits_a_phone,
    the_playhead_appears_when_it_is_used,
    a_clock_offset_is_dragged,
}

async fn every_drop_fits_a_phone(page: &Page) {
    page.resize(390, 720).await;
    for link in ["story=kleppmann-gc-pause&at=4s", "story=playground&tab=goal,pause&at=2s"] {
        for fault in ["pause", "clock-skew", "failover", "partition"] {
            page.enter(&format!("#v=1&{link}")).await;
            page.click(&format!("[data-add='{fault}']")).await;
            page.element("#remove-fault").await;
            wait_two_frames(page).await;
            page.screenshot(&format!("phone-drop-{}-{fault}", &link[6..10])).await;
            page.wait_for(&format!("{link}, {fault}"), &Vec::new(), async || {
                page.strings(FIND_HIDDEN, vec![]).await
            })
            .await;
        }
    }
}

async fn the_playhead_appears_when_it_is_used(page: &Page) {
    page.enter("#v=1&story=billing").await;
    page.element(".playhead.resting").await;
    page.open_tab("now").await;
    page.element(".playhead:not(.resting)").await;
}

async fn a_clock_offset_is_dragged(page: &Page) {
    page.enter("#v=1&story=kleppmann-gc-pause&+host={name=%22W2%22,wall_offset=%223s%22}").await;
    let from = page.place(".offset").await.middle();
    page.press(Pointer::Mouse, from).await;
    page.move_pointer(Pointer::Mouse, from, (from.0, from.1 + 24.0), 4).await;
    page.release(Pointer::Mouse).await;
    page.wait_for("the offset", &"-7000".to_owned(), async || page.attr(".offset", "aria-valuenow").await)
        .await;
    page.keys(".offset", &fantoccini::key::Key::Up).await;
    page.wait_for("the offset", &"-6000".to_owned(), async || page.attr(".offset", "aria-valuenow").await)
        .await;
}

#[test]
fn a_figure_keeps_its_height_in_a_drag_and_has_one_row_of_controls() {
    in_browser("figure-calm", html(), async |page| {
        go(&page, "").await;
        for width in [360, 700] {
            let add = "document.body.innerHTML = '<fence-post story=kleppmann-gc-pause></fence-post>';
                document.body.firstChild.style.width = arguments[0] + 'px'";
            page.run(add, vec![width.into()]).await;
            shows_run_of(&page, 0, "kleppmann-gc-pause", None, &[]).await;
            wait_two_frames(&page).await;
            let height = async || page.seen("fence-post").await.h;
            let (block, before) = (place_in(&page, 0, "[data-fault='gc']").await, height().await);
            let from = (block.x + block.w - 1.0, block.middle().1);
            page.press(Pointer::Mouse, from).await;
            page.move_pointer(Pointer::Mouse, from, (block.x + block.w / 3.0, from.1), 6).await;
            assert_eq!(height().await, before, "during the drag, at {width} px");
            page.release(Pointer::Mouse).await;
            page.has_checked_other_faults(Host::Figure(0)).await;
            wait_two_frames(&page).await;
            page.screenshot(&format!("figure-dragged-{width}")).await;
            let (controls, last) = (place_in(&page, 0, ".controls").await, place_in(&page, 0, "#more").await);
            assert!(
                controls.h < 48.0 && last.x + last.w <= controls.x + controls.w + 1.0,
                "{controls:?}, {last:?}"
            );
        }
    });
}
