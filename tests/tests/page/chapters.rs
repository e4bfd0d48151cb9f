//! The chapters: their row in the header, their bar, and their variants in Why.

use fantoccini::key::Key;
use fencepost_tests::{case, played};
use scenario::system::entry_in_question;
use scenario::{PAGE_CHAPTERS, Run};

use crate::accessibility::findings;
use crate::appearance::wait_two_frames;
use crate::driver::{dist, in_browser, on_link};
use crate::input::Pointer;
use crate::page::Page;
use crate::playground::{ATTACKS, drop_fault, is_at_goal};
use crate::site::Site;

/// The buttons of the bar and of the banner.
const OFFERS: &str =
    "return [...document.querySelectorAll('#chapter .chip, .verdict-buttons .chip, #other-faults')]
    .filter(e => e.checkVisibility()).map(e => e.id)";
const SAVED: &str = "return Object.keys(localStorage).filter(key => key.startsWith('fencepost-scenario.'))";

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

/// Returns true for a run to whose deciding instant a move plays.
fn is_decided_in_logs(run: &Run) -> bool {
    entry_in_question(run).is_some() && run.verdict.stale_rejected == 0
}

async fn tap(page: &Page, pointer: Pointer, css: &str) {
    page.press(pointer, page.seen(css).await.middle()).await;
    page.release(pointer).await;
}

/// The actions include one for each playback, to skip it.
#[test]
fn the_bar_leads_through_all_chapters_and_their_goals_in_32_actions() {
    for (pointer, (width, height)) in [(Pointer::Mouse, (1366, 768)), (Pointer::Finger, (390, 720))] {
        in_browser("chapters", Site::of(dist()), async move |page| {
            page.open("").await;
            page.resize(width, height).await;
            wait_two_frames(&page).await;
            let places = async || {
                page.run("scrollTo(0, 0)", vec![]).await;
                (page.seen(".timelines").await.y, page.seen("#fence-switch").await.middle())
            };
            let first_places = places().await;
            // `open` has skipped the first playback.
            let mut actions = 1;
            let take = async |id: &str| {
                offers_only(&page, id).await;
                assert_eq!(places().await, first_places, "{}", page.text("#chapter").await);
                tap(&page, pointer, &format!("#{id}")).await;
            };
            for (place, chapter) in PAGE_CHAPTERS.iter().enumerate() {
                if place > 0 {
                    take("show-result").await;
                    actions += 1;
                }
                let saved = page.strings(SAVED, vec![]).await;
                for variant in [None].into_iter().chain(chapter.moves.iter().map(|each| Some(each.variant))) {
                    if variant.is_some()
                        && is_decided_in_logs(&played(chapter.story, variant, &[]).explained())
                    {
                        take("show-result").await;
                        actions += 1;
                    }
                    shows(&page, chapter.story, variant).await;
                    assert_eq!(page.text("#chapter-answer").await, chapter.answer_of(variant));
                    assert_eq!(page.strings(SAVED, vec![]).await, saved);
                    if variant.is_none() {
                        assert_eq!(findings(&page).await, [""; 0]);
                    }
                    take("next-move").await;
                    actions += 1;
                }
                if let Some((goal, fault, lane)) = ATTACKS.get(place) {
                    is_at_goal(&page, goal).await;
                    drop_fault(&page, pointer, fault, lane).await;
                    page.element("#playground-done").await;
                    actions += 1;
                    assert!(place > 0 || actions <= 5, "the first damage takes {actions} actions");
                    page.click("#playground-on").await;
                    actions += 1;
                }
            }
            is_at_goal(&page, "repair").await;
            assert!(actions <= 32, "{actions}");
            page.visit("").await;
            assert_eq!(page.attrs(".places > .done", "value").await, ["1", "2", "3", "4", "5"]);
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
        assert_eq!(page.strings(OFFERS, vec![]).await, ["next-move"]);
    });
}

#[test]
fn a_move_keeps_an_edit_and_can_be_undone() {
    on_link("chapters-edit", "#v=1&story=early-expiry", async |page| {
        let edits = [("fault.jump.at", "11s")];
        page.select("jump").await;
        page.fill("#selected [data-field='jump.at']", "11s").await;
        page.shows_run_of("early-expiry", None, &edits).await;
        for variant in ["fenced", "etcd"] {
            page.click("#next-move").await;
            page.shows_run_of("early-expiry", Some(variant), &edits).await;
        }
        page.click("#undo").await;
        page.shows_run_of("early-expiry", Some("fenced"), &edits).await;
    });
}

#[test]
fn a_move_restores_the_fault_that_was_dragged_away() {
    on_link("chapters-restore", "#v=1&story=early-expiry", async |page| {
        let edits = [("fault.jump.at", "19s")];
        page.select("jump").await;
        page.fill("#selected [data-field='jump.at']", "19s").await;
        page.element("#chapter-return:not([hidden])").await;
        assert_eq!(page.text(".takeaway").await, "");
        assert_eq!(findings(&page).await, [""; 0]);
        let saved = page.strings(SAVED, vec![]).await;
        page.click("#chapter-return").await;
        shows(&page, "early-expiry", None).await;
        assert_eq!((saved.len(), page.strings(SAVED, vec![]).await), (1, saved));
        page.click("#undo").await;
        page.click("#next-move").await;
        shows(&page, "early-expiry", Some("fenced")).await;
        page.click("#undo").await;
        page.shows_run_of("early-expiry", None, &edits).await;
    });
}

#[test]
fn a_dropped_fault_replaces_the_own_one_until_both_are_kept() {
    on_link("chapters-replace", "#v=1&story=lost-token", async |page| {
        let has_faults = async |ids: &[&str]| {
            let ids: Vec<String> = ids.iter().map(ToString::to_string).collect();
            page.wait_for("the faults", &ids, async || page.attrs("[data-fault]", "data-fault").await).await;
        };
        let hold_pause = async |lane: &str| {
            page.comes_to_rest().await;
            let (stage, lane) = (page.seen(".stage").await, page.seen(lane).await);
            let from = page.pick_up(Pointer::Mouse, page.seen("[data-add='pause']").await.middle()).await;
            page.move_pointer(Pointer::Mouse, from, (stage.x + stage.w * 0.4, lane.middle().1), 4).await;
        };
        hold_pause(".caption:nth-last-child(3)").await;
        page.element(".fault.replaced").await;
        page.element("#verdict.good").await;
        page.release(Pointer::Mouse).await;
        has_faults(&["a-pause"]).await;
        assert_eq!(findings(&page).await, [""; 0]);
        page.click("#keep-both").await;
        has_faults(&["failover", "a-pause"]).await;
        hold_pause(".caption:nth-last-child(2)").await;
        page.release(Pointer::Mouse).await;
        has_faults(&["failover", "a-pause", "b-pause"]).await;
    });
}

#[test]
fn a_pause_of_the_successor_is_added_and_delete_removes_it() {
    on_link("chapters-add", "#v=1&story=double-charge", async |page| {
        let faults = async || page.attrs("[data-fault]", "data-fault").await.join(" ");
        let drop_pause = async |to: (f64, f64)| {
            let from = page.pick_up(Pointer::Mouse, page.seen("[data-add='pause']").await.middle()).await;
            page.move_pointer(Pointer::Mouse, from, to, 4).await;
            page.release(Pointer::Mouse).await;
        };
        page.comes_to_rest().await;
        drop_pause(page.seen("#verdict").await.middle()).await;
        page.element(".notice:not([hidden])").await;
        let (stage, lane) = (page.seen(".stage").await, page.seen(".caption:nth-last-child(2)").await);
        drop_pause((stage.x + stage.w * 0.6, lane.middle().1)).await;
        page.wait_for("both faults", &"pause b-pause".to_owned(), faults).await;
        assert_eq!(page.texts(".notice:not([hidden])").await, [""; 0]);
        page.press_key(Key::Delete).await;
        page.wait_for("the chapter's fault", &"pause".to_owned(), faults).await;
    });
}

#[test]
fn the_fence_can_be_turned_against_a_won_attack() {
    on_link("chapters-own-attack", "#v=1&story=playground", async |page| {
        for ((goal, fault, lane), banner) in ATTACKS.into_iter().zip(["good", "good", "bad"]) {
            is_at_goal(&page, goal).await;
            assert_eq!(page.texts("#fence-switch").await, [""; 0]);
            drop_fault(&page, Pointer::Mouse, fault, lane).await;
            page.click("#fence-switch").await;
            page.element("#fence-switch[aria-checked='true']").await;
            page.element(&format!("#verdict.{banner}")).await;
            page.element("#playground-done").await;
            page.click("#playground-on").await;
        }
    });
}

#[test]
fn the_answer_stays_while_a_drag_keeps_the_kind_of_result() {
    on_link("chapters-drag", "", async |page| {
        page.element(".invites-drag").await;
        let block = page.seen("[data-fault='pause']").await;
        let from = block.middle();
        let [early, late] = [-1.3, 1.2].map(|widths| (from.0 + widths * block.w, from.1));
        let receipts = page.text(".receipts").await;
        page.press(Pointer::Mouse, from).await;
        page.move_pointer(Pointer::Mouse, from, early, 4).await;
        page.says_part("6 customers").await;
        assert_ne!(page.text(".receipts").await, receipts);
        assert_eq!(page.text("#chapter-answer").await, PAGE_CHAPTERS[0].answer);
        page.move_pointer(Pointer::Mouse, early, late, 4).await;
        page.release(Pointer::Mouse).await;
        page.element("#chapter-return:not([hidden])").await;
        assert_eq!(page.texts(".invites-drag").await, [""; 0]);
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

#[test]
fn the_last_move_of_two_leaders_links_to_the_stale_read() {
    on_link("sequel", "#v=1&story=two-leaders&variant=slow-read-index", async |page| {
        tap(&page, Pointer::Mouse, "#chapter-sequel").await;
        page.says(&played("stale-read", None, &[]).focus.summary).await;
    });
}
