//! Each gesture, on the page and in a figure. Until its end only the run changes. Then the picture is that of its link.
//! The laws in `slow/pictures/gestures.rs` check the layouts of many more.

use document::Document;
use fantoccini::key::Key;
use fencepost_tests::{played, sweeps};
use scenario::link::Link;
use scenario::{Move, Run, simulate};
use serde_json::{Value, json};

use crate::appearance::wait_two_frames;
use crate::banner::Host;
use crate::driver::{in_browser, journey, on_page};
use crate::embeds::{go, html, place_in};
use crate::input::Pointer;
use crate::page::{Page, Rect};

const MOUSE: Pointer = Pointer::Mouse;
const STORY: &str = "double-charge";
const FIRST_FAULT: &str = "[data-fault]:not([style*='none'])";

/// Distance in pixels by which rounding and snapping may move a fault away from the pointer.
const SNAP: f64 = 8.0;

/// Numbers from 0 to 1 that are spread evenly, and the same in each run.
struct Places(f64);

impl Places {
    fn between(&mut self, least: f64, most: f64) -> f64 {
        self.0 = (self.0 + std::f64::consts::SQRT_2).fract();
        least + self.0 * (most - least)
    }
}

/// Returns the places of the banner, the timeline and its lanes.
async fn lanes(page: &Page, host: Host) -> Value {
    let look = "return [...root.querySelectorAll('#verdict, .stage, .caption')]
        .map(e => e.getBoundingClientRect()).map(box => [box.x, box.top, box.bottom].map(Math.round))";
    page.run(&host.script(look), vec![]).await
}

async fn result(page: &Page, host: Host) -> Value {
    let look = "return [root.querySelector('#verdict').className, root.querySelector('.verdict-sentence').textContent]";
    page.run(&host.script(look), vec![]).await
}

async fn link(page: &Page, host: Host) -> Link {
    let read = match host {
        // The address follows an edit only later.
        Host::Page => {
            "return new Promise(copied => {
                navigator.clipboard.writeText = async text => copied(text);
                document.querySelector('#export').open = true;
                const copy = () => {
                    const button = document.querySelector('#copy-link');
                    if (button) button.click(); else requestAnimationFrame(copy);
                };
                copy();
            }).finally(() => document.querySelector('#export').open = false).then(text => new URL(text).hash)"
        }
        Host::Figure(_) => "return root.host.link",
    };
    Link::parse(page.run(&host.script(read), vec![]).await.as_str().unwrap()).unwrap()
}

async fn document(page: &Page) -> Document {
    link(page, Host::Page).await.document().unwrap()
}

async fn open(page: &Page, story: &str) {
    page.enter(&format!("#v=1&story={story}")).await;
    page.shows_banner(Host::Page, story, played(story, None, &[]).explained().banner(Move::Opened)).await;
    page.comes_to_rest().await;
}

/// Presses the mouse and moves it, and checks that no lane follows.
async fn hold(page: &Page, host: Host, from: (f64, f64), to: (f64, f64)) {
    let before = lanes(page, host).await;
    page.press(MOUSE, from).await;
    page.move_pointer(MOUSE, from, to, 4).await;
    wait_two_frames(page).await;
    assert_eq!(lanes(page, host).await, before);
}

/// Releases the mouse. Returns the link, and its native run.
async fn release(page: &Page, host: Host) -> (Link, Run) {
    page.release(MOUSE).await;
    page.comes_to_rest().await;
    let link = link(page, host).await;
    println!("{}", link.fragment());
    let run = simulate(&link.document().unwrap().scenario().unwrap()).explained();
    (link, run)
}

/// Ends a move, and checks that the result stays, and is that of a native run.
async fn let_go(page: &Page, host: Host) -> Link {
    let in_hand = result(page, host).await;
    let (link, run) = release(page, host).await;
    page.shows_banner(host, "the result", run.banner(Move::Opened)).await;
    assert_eq!(result(page, host).await, in_hand);
    link
}

/// Drops a new fault, and checks that the result in hand was that of a native run, and that the banner now is about the fault.
async fn drop_new(page: &Page) -> Link {
    let in_hand = result(page, Host::Page).await;
    let (link, run) = release(page, Host::Page).await;
    let id = link.fault.as_deref().expect("the new fault is selected");
    page.shows_banner(Host::Page, "the result", run.banner(Move::Dropped(id))).await;
    let colour = &result(page, Host::Page).await[0];
    assert_eq!(in_hand, json!([colour, run.banner(Move::Opened).headline]));
    link
}

async fn has_lanes_of(page: &Page, link: &Link) {
    let at_rest = lanes(page, Host::Page).await;
    page.open(&format!("#{}", link.fragment())).await;
    page.wait_for("the lanes of the link", &at_rest, async || lanes(page, Host::Page).await).await;
}

/// Checks that the axis is as before, by a block whose ends have moved by these pixels.
fn check_block(now: Rect, before: Rect, start_by: f64, end_by: f64) {
    let offsets = [now.x - before.x - start_by, now.x + now.w - before.x - before.w - end_by];
    assert!(
        offsets.iter().all(|offset| offset.abs() < SNAP) && now.y == before.y,
        "{now:?}, before {before:?}"
    );
}

/// Holds a new fault over the lane with this number, at a share of the timeline's width.
async fn hold_new(page: &Page, kind: &str, lane: f64, share: f64) {
    let (stage, other) = (page.seen(".stage").await, page.seen(FIRST_FAULT).await);
    let lane = page.seen(&format!(".caption:nth-of-type({lane})")).await;
    let chip = page.seen(&format!("[data-add='{kind}']")).await.middle();
    hold(page, Host::Page, chip, (stage.x + stage.w * share, lane.middle().1)).await;
    check_block(page.seen(FIRST_FAULT).await, other, 0.0, 0.0);
}

async fn hold_fault(page: &Page, by: f64) {
    let block = page.seen(FIRST_FAULT).await;
    let from = block.middle();
    hold(page, Host::Page, from, (from.0 + by, from.1)).await;
    let moved = page.seen(FIRST_FAULT).await;
    assert!((moved.x - block.x - by).abs() < SNAP && moved.y == block.y, "{moved:?}, before {block:?}");
}

journey! {
    a_gesture_ends_in_the_picture_of_its_link:
    a_fault_is_dropped,
    a_fault_is_moved_late_and_back,
    a_fault_is_resized,
    the_lease_is_resized,
    keys_hold_a_fault_for_a_moment,
    escape_and_a_release_outside_restore_everything,
}

async fn a_fault_is_dropped(page: &Page) {
    open(page, STORY).await;
    let (before, unfolded) = (result(page, Host::Page).await, "n1".to_owned());
    hold_new(page, "failover", 1.0, 0.2).await;
    assert_ne!(result(page, Host::Page).await, before);
    let link = drop_new(page).await;
    assert!(page.texts(".caption b").await.contains(&unfolded));
    has_lanes_of(page, &link).await;
}

async fn a_fault_is_moved_late_and_back(page: &Page) {
    open(page, "kleppmann-gc-pause").await;
    let (written, block) = (document(page).await.scenario().unwrap().duration, page.seen(FIRST_FAULT).await);
    hold_fault(page, 350.0).await;
    let late = let_go(page, Host::Page).await;
    assert!(late.document().unwrap().scenario().unwrap().duration.0 > written.0);
    assert!(page.texts("#verdict.warn").await.is_empty());

    hold_fault(page, block.x - page.seen(FIRST_FAULT).await.x).await;
    let back = let_go(page, Host::Page).await;
    assert_eq!(back.document().unwrap().scenario().unwrap().duration, written);
    has_lanes_of(page, &back).await;
}

async fn a_fault_is_resized(page: &Page) {
    open(page, STORY).await;
    let block = page.seen(FIRST_FAULT).await;
    let end = (block.x + block.w - 1.0, block.middle().1);
    hold(page, Host::Page, end, (end.0 + 200.0, end.1)).await;
    check_block(page.seen(FIRST_FAULT).await, block, 0.0, 200.0);
    page.says_part("3 customers").await;
    has_lanes_of(page, &let_go(page, Host::Page).await).await;
}

async fn the_lease_is_resized(page: &Page) {
    open(page, STORY).await;
    // The pause lasts from 10.5 s to 17.5 s, and the lease ends at 13 s.
    let block = page.seen(FIRST_FAULT).await;
    let end = (block.x + block.w * 2.5 / 7.0, page.seen("[data-length='lock.ttl']").await.middle().1);
    hold(page, Host::Page, end, (end.0 + block.w, end.1)).await;
    check_block(page.seen(FIRST_FAULT).await, block, 0.0, 0.0);
    page.shows_track(true).await;
    let link = let_go(page, Host::Page).await;
    page.shows_track(false).await;
    page.element("#verdict.plain").await;
    has_lanes_of(page, &link).await;
}

async fn keys_hold_a_fault_for_a_moment(page: &Page) {
    open(page, STORY).await;
    page.select("pause").await;
    page.element(".of-selection[data-state='complete']").await;
    page.shows_track(false).await;
    let widths = "window.widths = [];
        const block = document.querySelector('[data-fault]'), stage = document.querySelector('.stage');
        new MutationObserver(() => stage.matches('.held') && widths.push(block.offsetWidth))
            .observe(block, { attributeFilter: ['aria-valuenow'] })";
    page.run(widths, vec![]).await;
    let before = page.seen(FIRST_FAULT).await;
    page.keys(FIRST_FAULT, &format!("{}{}", Key::Shift, Key::Left.repeat(9))).await;
    page.comes_to_rest().await;
    assert!((page.number("return widths[0]").await - before.w).abs() <= 1.0);
    page.shows_track(false).await;
    assert_eq!(document(page).await.get("fault.pause.at").unwrap(), "1.5s");
    has_lanes_of(page, &link(page, Host::Page).await).await;
}

async fn escape_and_a_release_outside_restore_everything(page: &Page) {
    open(page, STORY).await;
    let all = async || (lanes(page, Host::Page).await, result(page, Host::Page).await, document(page).await);
    let before = all().await;
    let is_restored = async || {
        page.release(MOUSE).await;
        page.comes_to_rest().await;
        page.wait_for("the page as before", &before, all).await;
        page.cannot_undo().await;
    };
    hold_fault(page, -200.0).await;
    page.press_key(Key::Escape).await;
    is_restored().await;

    hold_new(page, "clock-skew", 1.0, 0.2).await;
    page.press_key(Key::Escape).await;
    is_restored().await;

    hold_new(page, "clock-skew", 1.0, 0.2).await;
    page.move_pointer(MOUSE, page.seen(".stage").await.middle(), page.seen(".brand").await.middle(), 2).await;
    is_restored().await;
}

#[test]
fn the_picture_glides_and_the_write_falls_unless_motion_is_reduced() {
    const WATCH: &str = "const stage = document.querySelector('.stage'), seen = window.motions = new Set();
        new MutationObserver(() => ['gliding', 'falling'].forEach(name => stage.classList.contains(name) && seen.add(name)))
            .observe(stage, { attributeFilter: ['class'] })";
    on_page("glide", async |page| {
        let motions = async || page.strings("return [...motions].sort()", vec![]).await.join(" ");
        for (after_drop, after_switch) in [("falling gliding", "falling"), ("", "")] {
            if after_drop.is_empty() {
                page.prefer_less_motion().await;
            }
            open(&page, STORY).await;
            page.run(WATCH, vec![]).await;
            page.click("#fence-switch").await;
            page.element("#verdict.good").await;
            page.wait_for("the motion", &after_switch.to_owned(), motions).await;
            page.element(".stage:not(.falling)").await;

            hold_new(&page, "failover", 1.0, 0.2).await;
            page.run(WATCH, vec![]).await;
            drop_new(&page).await;
            page.wait_for("the motion", &after_drop.to_owned(), motions).await;
            page.element(".stage:not(.falling)").await;
        }
    });
}

#[test]
fn drops_and_moves_in_many_stories_change_only_the_run() {
    on_page("still", async |page| {
        page.resize(1366, 768).await;
        let mut places = Places(0.0);
        let stories = [
            "kleppmann-gc-pause",
            "billing",
            "zookeeper",
            "consul",
            "raft",
            "redis",
            "kubernetes",
            "dynamodb-item",
        ];
        for story in sweeps::part_of(stories) {
            for kind in ["pause", "clock-skew", "failover"] {
                open(&page, story).await;
                let lanes = page.texts(".caption").await.len() as f64;
                hold_new(&page, kind, places.between(1.0, lanes).floor(), places.between(0.25, 0.85)).await;
                drop_new(&page).await;
            }
            open(&page, story).await;
            hold_fault(&page, places.between(20.0, 140.0)).await;
            let_go(&page, Host::Page).await;
        }
    });
}

#[test]
fn moves_in_a_figure_change_only_the_run() {
    const HOST: Host = Host::Figure(0);
    in_browser("figure-still", html(), async |page| {
        go(&page, "").await;
        let mut places = Places(0.0);
        let wide = sweeps::part_of([("billing", 700), ("consul", 700)]);
        let on_phones = sweeps::part_of([("billing", 360), ("kleppmann-gc-pause", 360)]);
        for (story, width) in wide.chain(on_phones) {
            let add = "document.body.innerHTML = `<fence-post story=${arguments[0]}></fence-post>`;
                document.body.firstChild.style.width = arguments[1] + 'px'";
            page.run(add, vec![story.into(), width.into()]).await;
            page.shows_banner(HOST, story, played(story, None, &[]).explained().banner(Move::Opened)).await;
            wait_two_frames(&page).await;
            for _ in 0..2 {
                let from = place_in(&page, 0, FIRST_FAULT).await.middle();
                let height = page.seen("fence-post").await.h;
                hold(&page, HOST, from, (from.0 + f64::from(width) * places.between(0.03, 0.1), from.1))
                    .await;
                assert_eq!(page.seen("fence-post").await.h, height);
                assert!(let_go(&page, HOST).await.fault.is_some());
            }
        }
    });
}
