//! The chapters: their row in the header, the next move in the banner, and their variants in Why.

use fencepost_tests::{case, played};
use scenario::CHAPTERS;

use crate::accessibility::findings;
use crate::appearance::wait_two_frames;
use crate::driver::{dist, in_browser, on_link};
use crate::input::Pointer;
use crate::page::Page;
use crate::site::Site;

/// The banner's buttons, and its switch while that is the next move.
const OFFERS: &str =
    "return [...document.querySelectorAll('.verdict-buttons .chip, .inviting #fence-switch')]
    .filter(e => e.checkVisibility()).map(e => e.id)";

async fn offers_only(page: &Page, id: &str) {
    page.wait_for("the offer", &vec![id.to_owned()], async || page.strings(OFFERS, vec![]).await).await;
}

async fn shows(page: &Page, story: &str, variant: Option<&str>) {
    page.says(&played(story, variant, &[]).explained().focus.summary).await;
    let chosen = async || page.attrs("#variants [aria-pressed=true]", "value").await;
    page.wait_for("the variant", &vec![variant.unwrap_or_default().to_owned()], chosen).await;
    let path = variant.map_or("takeaway".to_owned(), |variant| format!("variant.{variant}.about"));
    assert_eq!(Some(page.text(".takeaway").await), case(story, None).document.get(&path));
}

/// The actions include one for each playback, to skip it.
#[test]
fn the_banner_leads_through_all_chapters_in_15_actions() {
    for (pointer, (width, height)) in [(Pointer::Mouse, (1366, 768)), (Pointer::Finger, (390, 720))] {
        in_browser("chapters", Site::of(dist()), async move |page| {
            page.open("").await;
            page.resize(width, height).await;
            wait_two_frames(&page).await;
            let banner_height = page.seen("#verdict").await.h;
            let mut actions = 0;
            let mut take = async |id: &str| {
                offers_only(&page, id).await;
                assert_eq!(page.seen("#verdict").await.h, banner_height, "after {actions} actions");
                page.press(pointer, page.seen(&format!("#{id}")).await.middle()).await;
                page.release(pointer).await;
                actions += 1;
            };
            for (place, chapter) in CHAPTERS.iter().enumerate() {
                if place > 0 {
                    take("show-result").await;
                }
                shows(&page, chapter.story, None).await;
                for next in chapter.moves {
                    take(if next.is_fence() { "fence-switch" } else { "next-move" }).await;
                    shows(&page, chapter.story, Some(next.variant)).await;
                }
                assert_eq!(findings(&page).await, [""; 0]);
                take("next-move").await;
            }
            page.element("#playground").await;
            assert!(actions <= 15, "{actions}");
        });
    }
}

#[test]
fn a_chapter_plays_once_and_not_with_reduced_motion() {
    on_link("chapters-play", "#v=1&story=billing&tab=lesson", async |page| {
        page.open_place(3).await;
        page.element(".page.playing:not(.teaching)").await;
        page.open_place(3).await;
        wait_two_frames(&page).await;
        assert_eq!(page.strings(OFFERS, vec![]).await, ["next-move"]);
        page.prefer_less_motion().await;
        page.open_place(2).await;
        wait_two_frames(&page).await;
        assert_eq!(page.strings(OFFERS, vec![]).await, ["fence-switch"]);
    });
}

#[test]
fn the_next_move_shows_its_result_after_an_edit_and_keeps_the_edit() {
    on_link("chapters-edit", "#v=1&story=clock-skew", async |page| {
        page.select("jump").await;
        page.fill("#selected [data-field='jump.at']", "9s").await;
        offers_only(&page, "next-move").await;
        assert_eq!(page.text(".takeaway").await, "");
        page.click("#next-move").await;
        shows(&page, "clock-skew", Some("fenced")).await;
        page.client.back().await.expect("the browser goes back");
        page.shows_run_of("clock-skew", None, &[("fault.jump.at", "9s")]).await;
    });
}

#[test]
fn the_header_fits_at_every_width() {
    const OVERLAPS: &str = "const parts = [...document.querySelectorAll('.places > *, .ways-in')]
            .filter(e => e.checkVisibility());
        const edge = (next) => next?.getBoundingClientRect().left ?? innerWidth;
        return parts.filter((e, nth) => e.getBoundingClientRect().left + e.scrollWidth > edge(parts[nth + 1]) + 1)
            .map(e => e.textContent)";
    on_link("chapters-header", "", async |page| {
        for story in ["two-leaders", "restored-backup"] {
            page.enter(&format!("#v=1&story={story}")).await;
            for width in [320, 371, 701, 801, 1160, 1920] {
                page.resize(width, 768).await;
                wait_two_frames(&page).await;
                assert_eq!(page.strings(OVERLAPS, vec![]).await, [""; 0], "{story} at {width}");
            }
        }
    });
}
