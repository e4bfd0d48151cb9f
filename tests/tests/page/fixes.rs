//! The tab "Is it safe?": a table of remedies against faults, whose cells show their runs. A remedy is applied as one undo step.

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
    page.shown(
        "the end",
        "return document.querySelector('#remedies[aria-busy=false]:not(:has(.old))') !== null",
    )
    .await;
}

async fn marks(page: &Page, row: usize) -> Vec<String> {
    page.attrs(&format!("#remedies tr:has(#remedy-{row}) td button"), "data-mark").await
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
        let (none, damage) = ("none-found", "damage");
        assert_eq!(marks(&page, 3).await, [none, "granted-twice", none, damage, none, damage, none, damage]);
        assert_eq!(findings(&page).await, [""; 0]);
        page.screenshot("look-fixes").await;

        let state = "return [location.hash, JSON.stringify(localStorage)]";
        let before = page.strings(state, vec![]).await;
        page.click("#remedy-3-delayed-write").await;
        page.element("#cell-verdict.good").await;
        assert!(page.text("#cell-basis").await.starts_with("Covered: "));
        for key in [Key::Right, Key::Enter] {
            page.press_key(key).await;
        }
        page.element("#remedy-3-partition[aria-current]").await;
        page.element("#cell-verdict.bad").await;
        page.seen("#cell-run .stage").await;
        assert_eq!(page.texts(APPLY).await.len(), 1);
        assert_eq!(findings(&page).await, [""; 0]);
        page.screenshot("look-fixes-cell").await;
        page.press_key(Key::Escape).await;
        page.shown("the scenario", "return document.querySelector('#cell-run') === null").await;
        page.wait_for("the address and the storage", &before, async || page.strings(state, vec![]).await)
            .await;
        page.cannot_undo().await;

        // The window of WebKitGTK cannot be as narrow as a phone.
        page.resize(if page.browser == Browser::WebKit { 560 } else { 390 }, 800).await;
        wait_two_frames(&page).await;
        page.click("#remedy-3-partition").await;
        page.element("#cell-verdict.bad").await;
        let overflow = "return document.scrollingElement.scrollWidth - document.scrollingElement.clientWidth";
        assert_eq!(page.number(overflow).await, 0.0);
        page.click("#cell-back").await;
        page.shown("the cell", "return document.activeElement.id === 'remedy-3-partition'").await;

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
        page.open_tab("why").await;
        page.select("a-pause").await;
        let is_safe = "return document.querySelector('#outcomes-text').textContent.match(/^(?!.*twice).*no damage/) !== null";
        page.shown("a band without damage", is_safe).await;
        page.click("#undo").await;
        page.shows_run_of("billing", None, &[("store.billing.kind", "unfenced")]).await;
    });
}

#[test]
fn the_table_follows_apply_and_undo_and_keeps_the_focus() {
    on_link("fix-follows", "#v=1&story=redis&tab=break", async |page| {
        search_ends(&page).await;
        let before = marks(&page, 0).await;
        assert_eq!(page.attr("#remedy-0-delayed-write", "data-mark").await, "damage");
        let watch = "new MutationObserver(() => window.hadOld ||= document.querySelector('#remedy-0-delayed-write.old') !== null)
            .observe(document.querySelector('#fixes'), { attributes: true, subtree: true })";
        page.run(watch, vec![]).await;
        page.click(FIRST_REMEDY).await;
        page.keys(APPLY, &Key::Enter).await;
        page.element("#remedy-0-delayed-write:not(.old)[data-mark='none-found']").await;
        page.element("#remedy-0:focus").await;
        assert_eq!(page.run("return window.hadOld", vec![]).await, true);
        page.click("#undo").await;
        page.wait_for("the first table", &before, async || marks(&page, 0).await).await;
        search_ends(&page).await;
    });
}

#[test]
fn the_tab_is_among_the_first_stops_of_the_tab_key() {
    on_link("fix-keys", "#v=1&story=double-charge", async |page| {
        for key in [Key::Tab, Key::Tab, Key::Enter] {
            page.press_key(key).await;
        }
        page.element("#fixes:focus #remedy-0").await;
    });
}

#[test]
fn two_faults_are_tried_without_an_edit_and_name_a_line_of_the_program() {
    on_link("two-faults", &format!("{UNFENCED_BILLING}&tab=fixes"), async |page| {
        page.keys("#two-faults", &Key::Enter).await;
        page.element("#cell-verdict.bad").await;
        let said = page.text("#cell-said").await;
        assert!(said.contains("Pause ") && said.contains("(line "), "{said}");
        page.screenshot("look-two-faults").await;
        page.click("#cell-back").await;
        // The only edit is that of the link.
        page.click("#undo").await;
        page.cannot_undo().await;
    });
}
