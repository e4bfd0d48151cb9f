//! The tab Fixes: a table of remedies against faults, whose cells show their runs. A remedy is applied as one undo step.

use fantoccini::key::Key;

use crate::accessibility::findings;
use crate::appearance::wait_two_frames;
use crate::browser::Browser;
use crate::driver::{UNFENCED_BILLING, on_link};
use crate::page::Page;

/// The name of the first remedy, and the button that applies the open one.
pub(crate) const FIRST_REMEDY: &str = "#remedy-1";
pub(crate) const APPLY: &str = "#remedies .chip.main";

async fn search_ends(page: &Page) {
    page.shown("the end", "return document.querySelector('#remedies[aria-busy=false]') !== null").await;
}

#[test]
fn the_table_of_the_first_chapter_is_in_view_and_each_cell_shows_its_run() {
    on_link("fix-table", "#v=1&story=double-charge", async |page| {
        page.resize(1440, 820).await;
        let watch = "window.tops = {}; window.moved = [];
            new MutationObserver(() => document.querySelectorAll('#remedies .row-button').forEach(row => {
                const top = row.getBoundingClientRect().top;
                if ((tops[row.id] ??= top) !== top) moved.push(row.id);
            })).observe(document.body, { childList: true, subtree: true })";
        page.run(watch, vec![]).await;
        page.click("#find-fixes").await;
        search_ends(&page).await;
        assert_eq!(page.strings("return moved", vec![]).await, [""; 0]);
        assert_eq!(page.texts("#remedies .row-button").await.len(), 7);
        let below = "return document.querySelector('#remedies').getBoundingClientRect().bottom
            - document.querySelector('#fixes').getBoundingClientRect().bottom";
        assert!(page.number(below).await <= 0.0);
        let fence = page.attrs("#remedies tr:has(#remedy-3) td button", "data-result").await;
        assert_eq!(fence, ["holds", "holds", "holds", "fails", "holds", "fails", "holds", "fails"]);
        assert_eq!(findings(&page).await, [""; 0]);
        page.screenshot("look-fixes").await;

        let state = "return [location.hash, JSON.stringify(localStorage)]";
        let before = page.strings(state, vec![]).await;
        page.click("#remedy-3-1").await;
        page.element("#cell-verdict.good").await;
        for key in [Key::Right, Key::Right, Key::Enter] {
            page.press_key(key).await;
        }
        page.element("#remedy-3-3[aria-current]").await;
        page.element("#cell-verdict.bad").await;
        page.seen("#cell-run .stage").await;
        assert_eq!(page.texts(APPLY).await.len(), 1);
        assert_eq!(findings(&page).await, [""; 0]);
        page.screenshot("look-fixes-cell").await;
        page.press_key(Key::Escape).await;
        page.shown("the scenario", "return document.querySelector('#cell-run') === null").await;
        assert_eq!(page.strings(state, vec![]).await, before);
        page.cannot_undo().await;

        // The window of WebKitGTK cannot be as narrow as a phone.
        page.resize(if page.browser == Browser::WebKit { 560 } else { 390 }, 800).await;
        wait_two_frames(&page).await;
        page.click("#remedy-3-3").await;
        page.element("#cell-verdict.bad").await;
        let overflow = "return document.scrollingElement.scrollWidth - document.scrollingElement.clientWidth";
        assert_eq!(page.number(overflow).await, 0.0);
        page.click("#cell-back").await;
        page.shown("the cell", "return document.activeElement.id === 'remedy-3-3'").await;

        // This opens the list of events in place of the table.
        page.resize(1440, 820).await;
        wait_two_frames(&page).await;
        page.shows_run_of("double-charge", None, &[]).await;
    });
}

#[test]
fn the_first_remedy_is_safe_for_every_start_time() {
    on_link("fixes", UNFENCED_BILLING, async |page| {
        page.click("#find-fixes").await;
        page.click(FIRST_REMEDY).await;
        page.click(APPLY).await;
        page.shown("no table", "return document.querySelector('#remedies') === null").await;
        page.select("a-pause").await;
        let is_safe = "return document.querySelector('#outcomes-text').textContent.match(/^(?!.*twice).*no damage/) !== null";
        page.shown("a band without damage", is_safe).await;
        page.click("#undo").await;
        page.shows_run_of("billing", None, &[("store.billing.kind", "unfenced")]).await;
    });
}
