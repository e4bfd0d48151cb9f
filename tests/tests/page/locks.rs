//! The table of locks against faults. Its cells equal those of a native search.

use explore::{Cell, LockTable};
use fencepost_tests::case;
use scenario::simulate;

use crate::accessibility::findings;
use crate::driver::{on_link, on_page};
use crate::page::Page;
use crate::plain_words::{has_few_words, has_no_keys};

const ACTION: &str = "#locks-action";
/// The pause of the first lock below the user's own.
const FIRST: &str = "#lock-1-pause";

fn table(fence: Option<bool>) -> LockTable {
    LockTable::new(&case("billing", None).document, LockTable::ROWS, fence).unwrap()
}

fn first_cell(fence: Option<bool>) -> Cell {
    let mut search = table(fence).column_searches().remove(0);
    search.advance(u64::MAX);
    search.result().unwrap()
}

async fn shows_first(page: &Page, cell: &Cell) {
    page.element(&format!("{FIRST}[data-mark='{}']", cell.mark().name())).await;
    assert_eq!(page.text(&format!("{FIRST} span")).await, cell.idle_text());
}

#[test]
fn the_table_is_one_action_away_and_is_copied_as_markdown() {
    let table = table(None);
    let cells = table.column_cells();
    on_page("locks", async move |page| {
        page.run("navigator.clipboard.writeText = async text => { window.taken = text }", vec![]).await;
        page.click("#locks-open").await;
        for (button, then) in [("Cancel", "Continue"), ("Continue", "Cancel")] {
            assert_eq!(page.text(ACTION).await, button);
            page.click(ACTION).await;
            page.wait_for("the button", &then.to_owned(), async || page.text(ACTION).await).await;
        }
        for (place, (_, row)) in table.report(&cells).shown_rows().enumerate() {
            let marks: Vec<_> = row.iter().flatten().map(|cell| cell.mark().name().to_owned()).collect();
            let css = format!("#locks tr:has(#lock-{place}) [data-mark]");
            page.wait_for(&css, &marks, async || page.attrs(&css, "data-mark").await).await;
        }
        page.shown("the headline", "return document.querySelector('#locks-conclusion').textContent !== ''")
            .await;
        has_few_words(&page, "#locks", "thead, tbody").await;
        has_no_keys(&page, "#locks").await;
        assert_eq!(page.text("#locks-conditions").await, table.report(&cells).conditions());
        assert!(page.text("#lock-table").await.matches("to a standby").count() == 1);
        page.click(ACTION).await;
        let taken = async || page.run("return window.taken", vec![]).await;
        page.wait_for("the Markdown", &table.report(&cells).markdown(None).into(), taken).await;
        page.click("#locks-more summary").await;
        assert!(page.text("#locks-setup").await.contains(&table.setup.text()));
        let conclusion = async || (page.text("#locks-conclusion").await, page.text("#locks-details").await);
        page.wait_for("the conclusion", &table.report(&cells).headline_and_details(), conclusion).await;
        assert_eq!(findings(&page).await, [""; 0]);
    });
}

#[test]
fn on_a_phone_a_cell_follows_the_fence_and_opens_its_run() {
    let (fenced, unfenced) = (first_cell(None), first_cell(Some(false)));
    assert_ne!(fenced.data, unfenced.data);
    on_page("locks-cell", async move |page| {
        page.resize(390, 844).await;
        page.click("#locks-open").await;
        shows_first(&page, &fenced).await;
        page.click("#locks-fence").await;
        shows_first(&page, &unfenced).await;
        let fits = "const dialog = document.querySelector('#locks'); return dialog.scrollWidth <= dialog.clientWidth";
        page.shown("a table that fits", fits).await;

        page.click(FIRST).await;
        let summary = simulate(&unfenced.run.scenario().unwrap()).focus.summary;
        page.wait_for("the run", &summary, async || page.text("#cell-verdict h2").await).await;
        assert!(page.text("#cell-said").await.contains(&unfenced.text()));
        page.click("#cell-back").await;
        page.element(&format!("#locks[open] {FIRST}:focus")).await;
        shows_first(&page, &unfenced).await;
        page.click("#locks-close").await;
        page.shows_run_of("billing", None, &[]).await;
    });
}

#[test]
fn a_link_opens_the_table() {
    on_link("locks-link", "#v=1&story=billing&tab=locks", async |page| {
        page.element("#locks[open] [data-mark]").await;
        page.click("#locks-close").await;
        page.element("#locks:not([open]) [aria-busy='false']").await;
    });
}
