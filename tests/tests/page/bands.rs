//! The bands of a fault that is picked up, and those of the attacks on a repair.

use fantoccini::key::Key;
use scenario::PAGE_CHAPTERS;

use crate::accessibility::findings;
use crate::appearance::wait_two_frames;
use crate::driver::{journey, on_page};
use crate::input::Pointer;
use crate::page::Page;

pub(crate) const COMPLETE: &str = ".of-drops[data-state='complete']";
const PAUSE_CHIP: &str = "[data-add='pause']";
const PLAYGROUND: &str = "#v=1&story=playground";

journey! {
    bands_show_where_a_fault_hurts:
    a_drop_gives_the_result_that_the_banner_showed,
    keys_aim_and_move_no_lane,
    a_red_place_of_a_row_shows_its_attack,
    a_pause_moves_into_the_instant_after_a_check_and_out_again,
}

impl Page {
    /// Picks up the fault whose button is at a point. Returns the pointer's position.
    pub(crate) async fn pick_up(&self, pointer: Pointer, chip: (f64, f64)) -> (f64, f64) {
        let beside = (chip.0 + 24.0, chip.1);
        self.press(pointer, chip).await;
        self.move_pointer(pointer, chip, beside, 2).await;
        beside
    }

    /// Waits until the timeline has a track with a knob, or until it has none.
    pub(crate) async fn shows_track(&self, is_shown: bool) {
        let has_knob = "[...document.querySelectorAll('.stage .knob')].some(knob => knob.checkVisibility())";
        self.shown("the track", &format!("return {has_knob} === {is_shown}")).await;
    }
}

async fn lanes(page: &Page) -> Vec<String> {
    page.attrs(".caption", "style").await
}

async fn a_drop_gives_the_result_that_the_banner_showed(page: &Page) {
    for (pointer, (width, height)) in [(Pointer::Mouse, (1440, 820)), (Pointer::Finger, (390, 844))] {
        page.resize(width, height).await;
        for (seconds, colour) in [(2.0, "bad"), (23.0, "plain")] {
            page.enter(PLAYGROUND).await;
            page.shows_run_of("playground", None, &[]).await;
            let before = lanes(page).await;
            let from = page.pick_up(pointer, page.seen(PAUSE_CHIP).await.middle()).await;
            page.element(COMPLETE).await;
            let (lane, stage) = (page.seen(".caption:nth-last-child(3)").await, page.seen(".stage").await);
            let left = if matches!(pointer, Pointer::Mouse) { lane.x + lane.w } else { lane.x };
            let x = left + (stage.x + stage.w - left) * seconds / 25.0;
            page.move_pointer(pointer, from, (x, lane.middle().1), 4).await;
            wait_two_frames(page).await;
            page.element(&format!("#verdict.{colour}")).await;
            page.shows_track(true).await;
            assert_eq!(lanes(page).await, before);
            let promised = page.text("#drop-result").await;
            page.says(&promised).await;
            page.release(pointer).await;
            page.element("[data-fault='a-pause']").await;
            page.says(&promised).await;
            page.element(&format!("#verdict.{colour}")).await;
            page.shows_track(false).await;
            page.start_over().await;
            page.resize(width, height).await;
        }
    }
}

async fn keys_aim_and_move_no_lane(page: &Page) {
    page.enter(PLAYGROUND).await;
    page.shows_run_of("playground", None, &[]).await;
    wait_two_frames(page).await;
    let before = lanes(page).await;
    page.keys(PAUSE_CHIP, &Key::Enter).await;
    page.element(COMPLETE).await;
    assert_ne!(page.text("#drop-bands").await, "");
    page.shows_track(true).await;
    assert_eq!(lanes(page).await, before);
    assert_eq!(findings(page).await, [""; 0]);
    page.keys(PAUSE_CHIP, &Key::Escape).await;
    page.shows_track(false).await;
    page.shows_run_of("playground", None, &[]).await;

    page.keys(PAUSE_CHIP, &Key::Enter).await;
    page.element(COMPLETE).await;
    page.element("#verdict.bad").await;
    page.keys(PAUSE_CHIP, "n").await;
    page.element("#verdict:not(.bad)").await;
    page.keys(PAUSE_CHIP, &format!("{}{}", Key::Left, Key::Enter)).await;
    page.element("#verdict.bad").await;
    page.element("[data-fault]:focus").await;
}

async fn a_red_place_of_a_row_shows_its_attack(page: &Page) {
    page.enter(PLAYGROUND).await;
    page.click("[data-goal='repair']").await;
    for card in ["Renewals", "Fence", "RaiseFirst"] {
        page.click(&format!("[data-card='{card}']")).await;
    }
    page.element("#verdict:not(.bad)").await;
    page.element("#attack-bands button:nth-child(4) [data-state='complete']").await;
    page.keys("#attack-bands button:nth-child(4)", &Key::Enter).await;
    page.element("#verdict.bad").await;
    page.click("[data-goal='pause']").await;
}

async fn a_pause_moves_into_the_instant_after_a_check_and_out_again(page: &Page) {
    page.enter(PLAYGROUND).await;
    page.click("[data-goal='repair']").await;
    page.click("[data-card='Check']").await;
    page.element("#verdict:not(.bad)").await;
    for (key, banner) in [("n", "#verdict.bad"), (&*Key::Left, "#verdict:not(.bad)")] {
        page.element(".of-selection[data-state='complete']").await;
        page.keys("[data-fault='a-pause']", key).await;
        page.element(banner).await;
    }
    page.click("[data-goal='pause']").await;
}

#[test]
#[ignore = "a measure: cargo xtask bench"]
fn the_bands_are_measured() {
    const TIMES: &str =
        "const [fault, done] = arguments, bands = document.querySelector('.of-drops'), times = [];
        const start = performance.now();
        new MutationObserver(() => {
            if (['coarse', 'complete'].includes(bands.dataset.state)) times.push(performance.now() - start);
            if (bands.dataset.state === 'complete') done([times[0], times.at(-1)]);
        }).observe(bands, { attributes: true });
        document.querySelector(`[data-add='${fault}']`).click()";
    on_page("bands-measured", async |page| {
        for story in PAGE_CHAPTERS.iter().map(|chapter| chapter.story).chain(["playground"]) {
            for fault in ["pause", "clock-skew", "failover"] {
                page.open(&format!("#v=1&story={story}")).await;
                let times = page.client.execute_async(TIMES, vec![fault.into()]).await.unwrap();
                let [coarse, complete]: [f64; 2] = serde_json::from_value(times).unwrap();
                println!(
                    "measured: bands of a {fault} in {story}: coarse after {coarse:.0} ms, complete after {complete:.0} ms"
                );
            }
        }
    });
}
