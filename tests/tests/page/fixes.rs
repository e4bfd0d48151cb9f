//! The tab Fixes: three short remedies, and the rest on request. A remedy is applied as one undo step.

use crate::accessibility::findings;
use crate::driver::{UNFENCED_BILLING, on_link};

/// The button that applies the remedy below the second heading.
pub(crate) const APPLY_PROTECTION: &str = "#fixes li:has(h3):not(:first-child) .main";

#[test]
fn remedies_are_listed_and_the_first_is_safe_for_every_start_time() {
    on_link("fixes", UNFENCED_BILLING, async |page| {
        let visible = async |css: &str| {
            page.number(&format!(
                "return [...document.querySelectorAll('{css}')].filter(e => e.checkVisibility()).length"
            ))
            .await as usize
        };
        page.click("#find-fixes").await;
        page.element("#fixes-more").await;
        page.shown("the end", "return document.querySelector('#fixes-status').textContent === ''").await;
        let all = page.texts("#fixes li").await.len();
        assert!(all > 2, "{all} remedies");
        assert_eq!(
            page.texts("#fixes li h3").await,
            explore::Purpose::ALL.iter().map(|purpose| purpose.heading()).collect::<Vec<_>>()
        );
        assert_eq!(
            [visible("#fixes li").await, visible("#fixes .effect").await, visible("#fixes-evidence").await],
            [all, 2, 0]
        );
        assert_eq!([visible("#fixes .limit").await, visible("#fixes .main").await], [all, 2]);
        page.click("#fixes .alternative summary").await;
        assert_eq!(visible("#fixes .main").await, 3);
        page.click("#fixes-more").await;
        assert_eq!([visible("#fixes .effect").await, visible("#fixes-evidence").await], [all, 1]);
        assert_eq!(findings(&page).await, [""; 0]);
        page.screenshot("look-fixes").await;

        page.click("#fixes .good .chip.main").await;
        page.wait_for("an empty list", &0, async || visible("#fixes li").await).await;
        page.select("a-pause").await;
        let is_safe = "return document.querySelector('#outcomes-text').textContent.match(/^(?!.*twice).*no damage/) !== null";
        page.shown("a band without damage", is_safe).await;
        page.click("#undo").await;
        page.shows_run_of("billing", None, &[("store.billing.kind", "unfenced")]).await;
    });
}
