//! While the user drags, the fault, the store and the way back to a rejection stay in view.

use fantoccini::key::Key;
use fencepost_tests::played;

use crate::driver::journey;
use crate::input::{PAUSE, Pointer};
use crate::page::Page;

const BAND: &str = ".of-selection[data-state='complete']";
const MOUSE: Pointer = Pointer::Mouse;

journey! {
    what_is_dragged_stays_in_view:
    the_edited_fault_stays_in_view,
    the_band_leads_back_to_a_rejection,
    a_dragged_in_fault_begins_at_its_knob,
    the_store_stays_on_a_small_screen_with_unfolded_servers,
}

async fn the_edited_fault_stays_in_view(page: &Page) {
    for pixels in [50.0, -40.0, 130.0] {
        page.start_over().await;
        let before = page.place(PAUSE).await;
        let (x, y) = before.middle();
        page.drag_with(Key::Alt, (x, y), (x + pixels, y)).await;
        page.element(BAND).await;
        let after = page.seen(PAUSE).await;
        assert!(after.w > 0.0 && after.x != before.x, "{after:?}, before {before:?}");

        page.keys(PAUSE, &Key::Right).await;
        page.comes_to_rest().await;
        // The pause takes a quarter of the run, and the captions a fifth of the picture.
        assert!(page.seen(PAUSE).await.w > page.seen(".stage").await.w * 0.8 / 4.1);
    }
}

async fn the_band_leads_back_to_a_rejection(page: &Page) {
    page.enter("#v=1&story=kleppmann-gc-pause&variant=fenced&fault=gc&=fault.gc.at=4s").await;
    page.element(BAND).await;
    for rejected in [0, 1] {
        page.keys("[data-fault='gc']", &format!("{}n", Key::Shift)).await;
        let at = page.value("[data-field='gc.at']").await;
        let run = played("kleppmann-gc-pause", Some("fenced"), &[("fault.gc.at", &at)]);
        assert_eq!(run.verdict.stale_rejected, rejected, "at {at}");
    }
}

async fn a_dragged_in_fault_begins_at_its_knob(page: &Page) {
    for kind in ["failover", "pause"] {
        page.enter("#v=1&story=kleppmann-gc-pause&view=0s..20s").await;
        let from = page.place(&format!("[data-add='{kind}']")).await.middle();
        let pause = page.seen("[data-fault='gc']").await;
        page.press(MOUSE, from).await;
        page.move_pointer(MOUSE, from, (pause.x + 60.0, pause.middle().1), 4).await;
        let (knob, _) = page.place(".of-drops + .knob").await.middle();
        page.screenshot(&format!("drop-{kind}")).await;
        page.release(MOUSE).await;
        let added = page.place("[data-fault]:not([data-fault='gc'])").await;
        assert!((knob - added.x).abs() < 3.0, "{kind}: {knob}, then {added:?}");
    }
}

async fn the_store_stays_on_a_small_screen_with_unfolded_servers(page: &Page) {
    for (width, height, below) in [(360, 740, ".dock"), (1100, 560, ".selected")] {
        page.resize(width, height).await;
        page.enter("#v=1&story=redlock&detail=all").await;
        page.element(".pinned:not([hidden]) canvas[width]").await;
        let (store, next) = (page.seen(".pinned").await, page.seen(below).await);
        assert!(store.h > 20.0 && store.y + store.h <= next.y + 1.0, "{store:?}, {next:?}");
        page.press(MOUSE, store.middle()).await;
        page.release(MOUSE).await;
        page.element(".pinned[hidden]").await;
    }
}
