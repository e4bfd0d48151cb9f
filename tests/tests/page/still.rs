//! Up to forty drops and moves at arbitrary places, on the page and in a figure. Each gets the banner of a native run at once,
//! and moves nothing that it has not touched.

use std::time::Duration;

use document::Document;
use fencepost_tests::played;
use fencepost_tests::sweeps;
use scenario::link::Link;
use scenario::{Move, simulate};
use serde_json::Value;

use crate::appearance::wait_two_frames;
use crate::banner::Host;
use crate::driver::{UNFENCED_BILLING, in_browser, on_link};
use crate::embeds::{go, html, place_in};
use crate::input::Pointer;
use crate::page::{Page, Rect};

/// Defines `look`, and collects its different results from the next release of the pointer on.
const WATCH: &str = "
    const all = css => [...root.querySelectorAll(css)], text = css => root.querySelector(css).textContent;
    const box = e => { const { x, y, width, height } = e.getBoundingClientRect(); return [x, y, width, height].map(Math.round) };
    window.look = () => ({
        result: [root.querySelector('#verdict').className, text('.verdict-sentence')],
        sentence: text('.verdict-because'),
        banner: box(root.querySelector('#verdict')),
        control: box(root.querySelector('#other-faults')),
        lanes: all('.caption:not(.lock)').map(e => box(e)[1]),
        faults: Object.fromEntries(all('[data-fault]').map(e => [e.dataset.fault, { times: e.ariaValueText, box: box(e) }])),
    });
    const seen = window.seen = [];
    const watch = () => {
        if (seen !== window.seen) return;
        if (JSON.stringify(look()) !== JSON.stringify(seen.at(-1))) seen.push(look());
        setTimeout(watch, 30);
    };
    addEventListener('pointerup', () => requestAnimationFrame(watch), { once: true });
    return look()";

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

/// Results of `look` before, during and after a gesture.
struct Seen {
    before: Value,
    at_release: Value,
    after: Value,
    fault: String,
}

fn place_of(look: &Value, fault: &str) -> Rect {
    let [x, y, w, h] = serde_json::from_value(look["faults"][fault]["box"].clone()).unwrap();
    Rect { x, y, w, h }
}

async fn link(page: &Page, host: Host) -> Link {
    let read = match host {
        Host::Page => "return location.hash",
        Host::Figure(_) => "return root.host.link",
    };
    Link::parse(page.run(&host.script(read), vec![]).await.as_str().unwrap()).unwrap()
}

async fn document(page: &Page, host: Host) -> Document {
    link(page, host).await.document().unwrap()
}

/// Completes the gesture of a pressed mouse, and checks what holds for drops and moves alike.
async fn gesture(page: &Page, host: Host, from: (f64, f64), to: (f64, f64), awaits_search: bool) -> Seen {
    let original = document(page, host).await;
    let before = page.run(&host.script(WATCH), vec![]).await;
    page.pull_at(from, to, 3, Duration::from_millis(12)).await;
    wait_two_frames(page).await;
    let at_release = page.run("return look()", vec![]).await;
    page.release(Pointer::Mouse).await;
    wait_two_frames(page).await;

    // The address follows later.
    let has_final_start = async || {
        let link = link(page, host).await;
        let (document, id) = (link.document().unwrap(), link.fault.unwrap_or_default());
        let is_final = matches!(host, Host::Figure(_)) || {
            let field = "return document.querySelector('#selected input').value";
            let start =
                document.get(&format!("fault.{id}.at.plus")).or(document.get(&format!("fault.{id}.at")));
            page.run(field, vec![]).await.as_str() == start.as_deref()
        };
        document != original && is_final
    };
    page.wait_for("the edited document", &true, has_final_start).await;
    let link = link(page, host).await;
    println!("{}", link.fragment());
    let run = simulate(&link.document().unwrap().scenario().unwrap()).explained();
    let fault = link.fault.unwrap();
    page.shows_banner(host, "the answer", run.banner(Move::Selected(&fault))).await;
    if awaits_search {
        page.has_checked_other_faults(host).await;
    }

    let seen = page.run("const all = [...seen, look()]; window.seen = null; return all", vec![]).await;
    let seen = seen.as_array().unwrap();
    let changes = |part: &str| seen.windows(2).filter(|pair| pair[0][part] != pair[1][part]).count();
    for part in ["result", "banner", "control", "lanes", "faults"] {
        assert_eq!(changes(part), 0, "{part} after the release: {seen:?}");
    }
    assert!(changes("sentence") <= 1, "{seen:?}");
    let after = seen[seen.len() - 1].clone();
    assert_eq!(after["banner"], before["banner"]);
    for (id, known) in before["faults"].as_object().unwrap() {
        let (was, is) = (place_of(&before, id), place_of(&after, id));
        if was.w > 0.0 && known["times"] == after["faults"][id]["times"] {
            assert_eq!((is.x, is.w), (was.x, was.w), "the axis under {id}");
        }
    }
    Seen { before, at_release, after, fault }
}

async fn drop_fault(page: &Page, kind: &str, places: &mut Places) {
    let from = page.pick_up(Pointer::Mouse, page.seen(&format!("[data-add='{kind}']")).await.middle()).await;
    let stage = page.seen(".stage").await;
    let lanes = page.texts(".caption").await.len() as f64;
    let lane = page.seen(&format!(".caption:nth-of-type({})", places.between(1.0, lanes).floor())).await;
    let to = (stage.x + stage.w * places.between(0.25, 0.85), lane.middle().1);
    let Seen { before, after, fault, .. } = gesture(page, Host::Page, from, to, false).await;

    let block = place_of(&after, &fault);
    assert!((block.x - to.0).abs() < SNAP, "{block:?}, dropped at {to:?}");
    assert_eq!(after["lanes"], before["lanes"]);
}

async fn move_fault(page: &Page, host: Host, block: Rect, by: f64, awaits_search: bool) {
    let from = block.middle();
    page.press(Pointer::Mouse, from).await;
    let Seen { before, at_release, after, fault, .. } =
        gesture(page, host, from, (from.0 + by, from.1), awaits_search).await;
    let moved = place_of(&after, &fault);
    assert!(
        (moved.x - block.x - by).abs() < SNAP && (moved.y - block.y).abs() < 1.0,
        "{moved:?}, before {block:?}"
    );
    assert_eq!(after["lanes"], before["lanes"]);
    assert_eq!(after["result"], at_release["result"]);
}

const FIRST_FAULT: &str = "[data-fault]:not([style*='none'])";

#[test]
fn drops_and_moves_on_the_page_change_nothing_else() {
    on_link("still", &format!("?search{UNFENCED_BILLING}"), async |page| {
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
            let run = played(story, None, &[]).explained();
            let open = async || {
                page.enter(&format!("#v=1&story={story}")).await;
                page.shows_banner(Host::Page, story, run.banner(Move::Opened)).await;
            };
            for kind in ["pause", "clock-skew", "failover"] {
                open().await;
                drop_fault(&page, kind, &mut places).await;
            }
            open().await;
            move_fault(&page, Host::Page, page.seen(FIRST_FAULT).await, places.between(20.0, 140.0), true)
                .await;
        }
    });
}

#[test]
fn moves_in_a_figure_change_nothing_else() {
    in_browser("figure-still", html(), async |page| {
        go(&page, "").await;
        let mut places = Places(0.0);
        for (story, width) in sweeps::part_of([
            ("billing", 700),
            ("billing", 360),
            ("consul", 700),
            ("kleppmann-gc-pause", 360),
        ]) {
            let add = "document.body.innerHTML = `<fence-post story=${arguments[0]}></fence-post>`;
                document.body.firstChild.style.width = arguments[1] + 'px'";
            page.run(add, vec![story.into(), width.into()]).await;
            page.shows_banner(
                Host::Figure(0),
                story,
                played(story, None, &[]).explained().banner(Move::Opened),
            )
            .await;
            wait_two_frames(&page).await;
            let height = page.seen("fence-post").await.h;
            for awaits_search in [false, width == 700] {
                let by = f64::from(width) * places.between(0.03, 0.1);
                move_fault(&page, Host::Figure(0), place_in(&page, 0, FIRST_FAULT).await, by, awaits_search)
                    .await;
                assert_eq!(page.seen("fence-post").await.h, height);
            }
        }
    });
}
