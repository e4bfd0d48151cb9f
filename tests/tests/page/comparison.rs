//! A comparison of two runs: both are in view, and it survives Apply and a link.

use fencepost_tests::played;
use scenario::Run;

use crate::accessibility::findings;
use crate::driver::journey;
use crate::page::{Page, SENTENCE};

const OTHER: &str = ".compared-verdict .verdict-sentence";
const UNFENCED: (&str, &str) = ("store.billing.kind", "unfenced");

/// Waits until the page has the verdicts of these runs.
async fn shows(page: &Page, runs: [&Run; 2]) {
    let verdicts = async || [page.text(SENTENCE).await, page.text(OTHER).await];
    page.wait_for("the verdicts", &runs.map(|run| run.focus.summary.clone()), verdicts).await;
}

journey! {
    two_runs_are_compared:
    both_runs_are_in_view_below_their_own_verdicts,
    a_comparison_survives_apply_undo_and_its_link,
}

async fn both_runs_are_in_view_below_their_own_verdicts(page: &Page) {
    page.resize(1366, 768).await;
    for edit in [UNFENCED, ("lock.kind", "redis")] {
        page.compare(&format!("{}={}", edit.0, edit.1)).await;
        shows(
            page,
            [&played("billing", None, &[]).explained(), &played("billing", None, &[edit]).explained()],
        )
        .await;
        let fit = "return [['#verdict', '.timelines'], ['.compared-verdict', '.compared-run']].every(pair => {
            const [verdict, room, stage] = [...pair, pair[1] + ' .stage'].map(css => document.querySelector(css).getBoundingClientRect());
            return verdict.top >= 0 && verdict.bottom <= stage.top && stage.bottom <= Math.min(room.bottom + 1, innerHeight)
                && verdict.left >= room.left - 1 && verdict.right <= room.right + 1;
        })";
        page.shown("both runs", fit).await;
    }
    assert_eq!(findings(page).await, [""; 0]);
}

async fn a_comparison_survives_apply_undo_and_its_link(page: &Page) {
    let (fixed, original) =
        (played("billing", None, &[]).explained(), played("billing", None, &[UNFENCED]).explained());
    page.click("#fence-switch").await;
    page.click("#find-fixes").await;
    // The remedy that is compared need not be the one that is applied.
    page.click("#remedy-2").await;
    page.click("#remedies [aria-label^=Compare]").await;
    page.element(OTHER).await;
    page.click(crate::fixes::FIRST_REMEDY).await;
    page.click(crate::fixes::APPLY).await;
    page.open_tab("why").await;
    shows(page, [&fixed, &original]).await;
    page.element(".compared-verdict.bad").await;
    page.click("#undo").await;
    shows(page, [&original, &fixed]).await;
    page.click("#redo").await;
    page.shown("the link", "return location.hash.includes('&compare=the%20original&')").await;

    let link = page.run("return location.hash", vec![]).await;
    page.visit(link.as_str().unwrap()).await;
    shows(page, [&fixed, &original]).await;
    assert_eq!(page.text(".compared-verdict b").await, "Compared with: the original");
    page.click("#compare-close").await;
    page.shown("a link without it", "return !location.hash.includes('compare=')").await;
}
