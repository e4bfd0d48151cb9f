//! The table of locks against faults. Its cells equal those of a native search.

use explore::{Cell, LockFault, LockTable};
use fencepost_tests::case;
use scenario::simulate;

use crate::accessibility::findings;
use crate::driver::{on_link, on_page};
use crate::page::Page;
use crate::plain_words::{has_few_words, has_no_keys};

const ACTION: &str = "#locks-action";
/// The pause of the first lock.
const FIRST: &str = "#locks tbody tr:first-child td:first-of-type";

fn table(fence: Option<bool>) -> LockTable {
    LockTable::new(&case("billing", None).document, LockTable::ROWS, fence).unwrap()
}

fn first_cell(fence: Option<bool>) -> Cell {
    let mut search = table(fence).column_searches().remove(0);
    search.advance(u64::MAX);
    search.result().unwrap()
}

async fn shows_first(page: &Page, cell: &Cell) {
    let words = async || page.text(FIRST).await.split_whitespace().collect::<Vec<_>>().join(" ");
    page.wait_for("the first cell", &format!("{} {}", cell.data_text(), cell.idle_text()), words).await;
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
        for (row, data) in cells.chunks(LockFault::COLUMNS.len()).enumerate() {
            let data: Vec<_> = data.iter().flatten().map(|cell| cell.data_text().to_owned()).collect();
            let css = format!("#locks tbody tr:nth-child({}) button:first-child b", row + 1);
            page.wait_for(&css, &data, async || page.texts(&css).await).await;
        }
        page.shown("the headline", "return document.querySelector('#locks-conclusion').textContent !== ''")
            .await;
        has_few_words(&page, "#locks", "thead, tbody").await;
        has_no_keys(&page, "#locks").await;
        assert_eq!(page.text("#locks-conditions").await, table.report(&cells).conditions());
        assert!(page.text("#locks tbody").await.contains("asynchronous standby"));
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

        page.click(&format!("{FIRST} button")).await;
        page.says(&simulate(&unfenced.run.scenario().unwrap()).focus.summary).await;
        assert!(page.text(".takeaway").await.ends_with(&unfenced.text()));
        page.click("#locks-open").await;
        page.element(&format!("{FIRST}[aria-current] button:focus")).await;
        shows_first(&page, &unfenced).await;
        page.click("#locks-back").await;
        page.shows_run_of("billing", None, &[]).await;
    });
}

#[test]
fn a_link_opens_the_table() {
    on_link("locks-link", "#v=1&story=billing&tab=locks", async |page| {
        page.element("#locks[open] td button").await;
        page.click("#locks-close").await;
        page.element("#locks:not([open]) [aria-busy='false']").await;
    });
}
