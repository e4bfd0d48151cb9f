//! Readers add faults to a figure with the attribute `add-faults`, and remove them.

use document::Document;
use document::model::{FaultKind, Scenario};
use fantoccini::key::Key;
use scenario::simulate;

use crate::accessibility::findings;
use crate::appearance::wait_two_frames;
use crate::banner::Host;
use crate::driver::in_browser;
use crate::embeds::{go, html, place_in, shows_run_of, text_in};
use crate::input::Pointer;
use crate::page::Page;

/// A story without faults, whose lock service has replicas.
const STORY: &str = "playground";
const FIGURE: &str = "document.querySelector('fence-post')";

/// The faults that readers drag in, each with its lane.
const DROPS: [(&str, &str, FaultKind); 3] = [
    ("pause", ".caption:not(.lock)", FaultKind::Pause),
    ("clock-skew", ".caption.lock", FaultKind::ClockJump),
    ("failover", ".caption.lock", FaultKind::Failover),
];

/// Waits until the figure has exactly these faults, and returns its scenario.
async fn has_faults(page: &Page, kinds: &[FaultKind]) -> Scenario {
    let scenario = async || {
        let text = page.run(&format!("return {FIGURE}.document"), vec![]).await;
        Document::parse(text.as_str().unwrap()).unwrap().scenario().unwrap()
    };
    let shown = async || scenario().await.fault.iter().map(|fault| fault.kind()).collect();
    page.wait_for("the faults", &kinds.to_vec(), shown).await;
    wait_two_frames(page).await;
    scenario().await
}

async fn set_attribute(page: &Page, value: &str, is_on: bool) {
    page.run(&format!("{FIGURE}.setAttribute('add-faults', '{value}')"), vec![]).await;
    page.wait_for("the buttons", &is_on, async || !text_in(page, 0, ".palette").await.is_empty()).await;
}

/// Picks up a fault and holds it over a lane, at a share of the timeline's width.
async fn hold_over(page: &Page, pointer: Pointer, fault: &str, lane: &str, share: f64) {
    let timeline = place_in(page, 0, ".figure-timeline").await;
    let lane = place_in(page, 0, lane).await;
    let chip = place_in(page, 0, &format!("[data-add='{fault}']")).await.middle();
    page.press(pointer, chip).await;
    page.move_pointer(pointer, chip, (timeline.x + timeline.w * share, lane.middle().1), 6).await;
}

async fn drags_in_and_removes_each_fault(page: &Page, pointer: Pointer) {
    for (fault, lane, kind) in DROPS {
        hold_over(page, pointer, fault, lane, 1.0 / 3.0).await;
        page.release(pointer).await;
        let run = simulate(&has_faults(page, &[kind]).await).explained();
        let headline = run.banner(scenario::Move::Opened).headline;
        let shown = async || text_in(page, 0, ".verdict-sentence").await.replace('\u{a0}', " ");
        page.wait_for(fault, &headline, shown).await;
        page.press(pointer, place_in(page, 0, "#remove-fault").await.middle()).await;
        page.release(pointer).await;
        has_faults(page, &[]).await;
    }
}

#[test]
fn faults_are_added_and_removed_by_mouse_touch_and_keyboard() {
    in_browser("figure-faults", html(), async |page| {
        go(&page, "").await;
        let add = format!(
            "document.body.innerHTML = '<main><h1>Locks</h1><fence-post story={STORY}></fence-post></main>'"
        );
        page.run(&add, vec![]).await;
        shows_run_of(&page, 0, STORY, None, &[]).await;
        assert_eq!(text_in(&page, 0, ".palette").await, "");
        set_attribute(&page, "", true).await;
        assert_eq!(findings(&page).await, [""; 0]);
        drags_in_and_removes_each_fault(&page, Pointer::Mouse).await;

        page.run(&format!("{FIGURE}.shadowRoot.querySelector('[data-add=pause]').focus()"), vec![]).await;
        page.press_key(Key::Enter).await;
        page.wait_for("the bands", &false, async || text_in(&page, 0, "#drop-bands").await.is_empty()).await;
        page.press_key(Key::Enter).await;
        has_faults(&page, &[FaultKind::Pause]).await;
        page.press_key(Key::Delete).await;
        has_faults(&page, &[]).await;

        page.resize(390, 1200).await;
        wait_two_frames(&page).await;
        drags_in_and_removes_each_fault(&page, Pointer::Finger).await;
        set_attribute(&page, "false", false).await;
    });
}

/// The tests of the bands check that this holds for over half of the axis.
#[test]
fn each_fault_does_damage_in_the_figure_of_the_readme_until_the_fence_is_on() {
    in_browser("figure-readme", html(), async |page| {
        go(&page, "").await;
        let add = "document.body.innerHTML = '<fence-post story=double-charge variant=healthy add-faults></fence-post>';
            for (const name of ['change', 'verdict']) document.body.firstChild.addEventListener('fencepost-' + name, () => window.events++)";
        let has_banner = async |colour: &str| {
            page.shown(colour, &format!("return !!{FIGURE}.shadowRoot.querySelector('#verdict.{colour}')"))
                .await;
        };
        for (pointer, width, share) in [(Pointer::Mouse, 1000, 0.25), (Pointer::Finger, 390, 0.5)] {
            page.resize(width, 1200).await;
            for (fault, lane, kind) in DROPS {
                page.run(add, vec![]).await;
                shows_run_of(&page, 0, "double-charge", Some("healthy"), &[]).await;
                page.has_checked_other_faults(Host::Figure(0)).await;
                wait_two_frames(&page).await;
                page.run("window.events = 0", vec![]).await;
                hold_over(&page, pointer, fault, lane, share).await;
                has_banner("bad").await;
                assert_eq!(page.number("return events").await, 0.0, "a held {fault} is no change yet");
                page.release(pointer).await;
                assert!(simulate(&has_faults(&page, &[kind]).await).verdict.duplicates > 0, "{fault}");
                page.shown("the events", "return events >= 2").await;

                page.press(pointer, place_in(&page, 0, "#fence-switch").await.middle()).await;
                page.release(pointer).await;
                has_banner("good").await;
                let fenced = simulate(&has_faults(&page, &[kind]).await).verdict;
                assert_eq!((fenced.duplicates, fenced.stale_rejected), (0, 1), "{fault}");
            }
        }
    });
}
