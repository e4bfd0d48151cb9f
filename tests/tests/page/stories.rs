//! The lists of stories and variants: each opens with the result of a native run.

use fencepost_tests::case;

use crate::driver::on_page;
use crate::page::{Page, SENTENCE};

async fn open(page: &Page, story: &str, variant: Option<&str>) {
    if page.value("#story").await.split('/').next() != Some(story) {
        page.choose_story(story).await;
    }
    page.choose_variant(variant.unwrap_or_default()).await;
    page.shows_run_of(story, variant, &[]).await;
}

/// Kleppmann's example: the store accepts the late write without a fence, and rejects it in the
/// fenced variant.
#[test]
fn the_picker_turns_to_another_story_its_variant_and_back() {
    on_page("picker", async |page| {
        open(&page, "kleppmann-gc-pause", None).await;
        let harm = page.text(SENTENCE).await;
        assert_eq!(page.attr("#verdict", "class").await, "verdict bad");
        assert_eq!(page.attr("#fence-switch", "aria-checked").await, "false");
        let names: Vec<String> =
            case("kleppmann-gc-pause", None).document.variants().into_iter().map(|(name, _)| name).collect();
        assert_eq!(page.attrs("#variants button", "value").await[1..], names);

        open(&page, "kleppmann-gc-pause", Some("fenced")).await;
        let held = page.text(SENTENCE).await;
        assert!(held.contains("rejected"), "{held}");
        assert_eq!(page.attr("#fence-switch", "aria-checked").await, "true");
        // The fence switch creates the same document.
        page.click("#fence-switch").await;
        page.says(&harm).await;

        open(&page, "kleppmann-gc-pause", None).await;
        open(&page, "billing", None).await;
    });
}
