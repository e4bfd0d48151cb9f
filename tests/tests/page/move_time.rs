//! Measures the time of the page's thread for one move of a drag, with the browser's own work.

use std::time::Duration;

use serde_json::json;

use crate::bands::COMPLETE;
use crate::driver::{dist, in_browser};
use crate::input::Pointer;
use crate::page::Page;
use crate::site::{Site, serve};

/// Names the folder of another version's page, to compare with.
const OTHER_PAGE: &str = "FENCEPOST_OTHER_DIST";

const STORIES: [(&str, &str); 5] = [
    ("double-charge", ""),
    ("kleppmann-gc-pause", ""),
    ("billing", ""),
    ("chubby", ""),
    ("playground", "&+fault={id=%22gc%22,kind=%22pause%22,on=%22A%22,at=%221s%22,for=%227s%22}"),
];
/// A round goes this number of moves to the right, and back again.
const MOVES: u32 = 30;
const PIXELS_PER_MOVE: f64 = 5.0;
const FRAME: Duration = Duration::from_millis(16);
/// Measured rounds of a drag. Another one comes first, in which the browser compiles.
const ROUNDS: u32 = 2;
/// Number of drags on each page. The pages take turns, because a machine's speed varies.
const TURNS: u32 = 3;

async fn thread_seconds(page: &Page) -> f64 {
    let metrics = page.asked("Performance.getMetrics", json!({})).await;
    let tasks =
        metrics["metrics"].as_array().into_iter().flatten().find(|metric| metric["name"] == "TaskDuration");
    tasks.and_then(|metric| metric["value"].as_f64()).expect("Chromium reports the time of its tasks")
}

/// The item that the pointer holds.
#[derive(Clone, Copy)]
enum Held {
    FirstFault,
    NewPause,
}

async fn millis_per_move(page: &Page, link: &str, held: Held) -> f64 {
    page.visit(&format!("?search{link}")).await;
    page.devtools("Performance.enable", json!({ "timeDomain": "threadTicks" })).await;
    let left = page.place("[data-fault]").await.middle();
    let right = (left.0 + PIXELS_PER_MOVE * f64::from(MOVES), left.1);
    let round = async || {
        page.pull_at(left, right, MOVES, FRAME).await;
        page.pull_at(right, left, MOVES, FRAME).await;
    };
    match held {
        Held::FirstFault => page.press(Pointer::Mouse, left).await,
        Held::NewPause => {
            let from = page.pick_up(Pointer::Mouse, page.seen("[data-add='pause']").await.middle()).await;
            page.move_pointer(Pointer::Mouse, from, left, 2).await;
            // The bands have a measure of their own.
            page.element(COMPLETE).await;
        }
    }
    round().await;
    // A busy page gets fewer moves than were sent.
    page.run("window.moves = 0; addEventListener('pointermove', () => moves++)", vec![]).await;
    let before = thread_seconds(page).await;
    for _ in 0..ROUNDS {
        round().await;
    }
    let seconds = thread_seconds(page).await - before;
    page.release(Pointer::Mouse).await;
    page.devtools("Performance.disable", json!({})).await;
    seconds * 1e3 / page.number("return moves").await
}

#[test]
#[ignore = "a measure: cargo xtask bench"]
fn a_move_is_measured() {
    in_browser("move-measured", Site::of(dist()), async |page| {
        page.resize(1440, 820).await;
        let mut pages = vec![(page.clone(), Held::FirstFault), (page.clone(), Held::NewPause)];
        if let Some(folder) = std::env::var_os(OTHER_PAGE) {
            pages.push((Page { address: serve(Site::of(folder.into())).await, ..page }, Held::FirstFault));
        }
        for (story, edits) in STORIES {
            let mut means = vec![0.0; pages.len()];
            for _ in 0..TURNS {
                for ((page, held), mean) in pages.iter().zip(&mut means) {
                    *mean += millis_per_move(page, &format!("#v=1&story={story}{edits}"), *held).await
                        / f64::from(TURNS);
                }
            }
            let (own, new) = (means[0], means[1]);
            let ratio =
                means.get(2).map(|other| format!(", {:.2} of the other page's {other:.1} ms", own / other));
            println!("measured: a move in {story}: {own:.1} ms{}", ratio.unwrap_or_default());
            println!("measured: a move of a new pause in {story}: {new:.1} ms, {:.2} of that", new / own);
        }
        let (mut with_messages, mut without) = (0.0, 0.0);
        for _ in 0..TURNS {
            with_messages += millis_per_move(&pages[0].0, "#v=1&story=raft-log", Held::FirstFault).await;
            without += millis_per_move(&pages[0].0, "#v=1&story=double-charge", Held::FirstFault).await;
        }
        println!("measured: a move in raft-log: {:.2} of one in double-charge", with_messages / without);
    });
}
