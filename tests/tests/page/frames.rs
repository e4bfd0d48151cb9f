//! Measurements of long drags. They are printed; no test here fails because a machine is slow.

use std::io::Write as _;
use std::time::Duration;

use fencepost_tests::{benchmarks, cases};
use scenario::link::Link;
use scenario::topology::PlannedFault;
use serde_json::{Value, json};

use crate::driver::{BILLING, dist, in_browser, on_link, on_page, workspace};
use crate::input::{PAUSE, Pointer};
use crate::page::{Page, SENTENCE};
use crate::site::Site;

const MOVES: u32 = 120;

/// Drags the pause in 120 moves. After every tenth the page shows the verdict of a native run.
/// Prints the time for each part of a frame.
#[test]
fn a_drag_of_120_moves_plays_every_one() {
    on_link("frames", &format!("?measure{BILLING}"), async |page| {
        let (block, second) = page.pause_block().await;
        let from = block.middle();
        let end = (from.0 + 12.0 * second, from.1);
        let place = |done: u32| (from.0 + (end.0 - from.0) * f64::from(done) / f64::from(MOVES), from.1);
        page.press(Pointer::Mouse, from).await;
        for done in (0..MOVES).step_by(10) {
            page.move_pointer(Pointer::Mouse, place(done), place(done + 10), 10).await;
            let at = page.value("[data-field='a-pause.at']").await;
            page.shows_run_of("billing", None, &[("fault.a-pause.at", &at)]).await;
        }
        page.release(Pointer::Mouse).await;
        let script = "const parts = {};
            for (const { name, duration } of performance.getEntriesByType('measure'))
                (parts[name] ??= []).push(duration);
            return Object.entries(parts).map(([name, all]) => {
                all.sort((a, b) => a - b);
                const of = part => all[Math.min(all.length - 1, Math.floor(all.length * part))].toFixed(2);
                return `${name}: ${all.length} times, median ${of(0.5)} ms, 95th percentile ${of(0.95)} ms, longest ${of(1)} ms`;
            })";
        for line in page.strings(script, vec![]).await {
            println!("{line}");
        }
    });
}

/// Duration and number of moves of the drag that `cargo xtask bench` reports: one move per frame.
const DRAG: Duration = Duration::from_secs(5);
const FRAMES: u32 = 300;
/// Number of consecutive edits on one page.
const EDITS: u32 = 10_000;

/// Returns the story with the most simulation steps, and one of its faults that can be dragged.
fn heaviest() -> (String, PlannedFault) {
    let plain = cases().into_iter().filter(|case| case.variant.is_none());
    let run = plain
        .map(|case| (case.story.to_string(), case.run()))
        .filter(|(_, run)| run.topology.faults.iter().any(|fault| fault.span.is_some()))
        .max_by_key(|(_, run)| run.inputs_taken);
    let (story, run) = run.expect("there are stories with faults");
    let fault = run.topology.faults.iter().find(|fault| fault.span.is_some()).cloned();
    (story, fault.expect("the story has a fault with a duration"))
}

/// Returns the browser's counters: seconds spent in tasks, and size of the JavaScript heap in
/// bytes.
async fn counted(page: &Page) -> (f64, f64) {
    let script = "return [performance.now(), performance.memory?.usedJSHeapSize ?? 0]";
    let answer = page.run(script, vec![]).await;
    let [_, heap]: [f64; 2] = serde_json::from_value(answer).expect("two numbers");
    let metrics = page.asked("Performance.getMetrics", json!({})).await;
    let tasks =
        metrics["metrics"].as_array().into_iter().flatten().find(|metric| metric["name"] == "TaskDuration");
    (tasks.and_then(|metric| metric["value"].as_f64()).unwrap_or_default(), heap)
}

/// Returns the sorted times of simulation, layout and paint in milliseconds, first their sum for
/// each frame.
const FRAMES_OF: &str = "const frames = []; let sum = 0; const parts = { play: [], layout: [], paint: [] };
    for (const { name, duration } of performance.getEntriesByType('measure')) {
        sum += duration;
        parts[name]?.push(duration);
        if (name === 'paint') { frames.push(sum); sum = 0; }
    }
    const sorted = all => all.sort((a, b) => a - b);
    return [frames, parts.play, parts.layout, parts.paint].map(sorted)";

/// Run by `cargo xtask bench` on an otherwise idle machine. Prints times and does not check them.
#[test]
#[ignore = "a measure: cargo xtask bench"]
fn a_drag_over_the_heaviest_story_is_measured() {
    on_page("frames-measured", async |page| {
        let (story, fault) = heaviest();
        page.open(&format!("?measure&search#v=1&story={story}")).await;
        page.devtools("Performance.enable", json!({})).await;
        let css = format!("[data-fault='{}']", fault.id);
        let block = page.place(&css).await;
        // "Now" is open. The outcomes of other start times are searched for during the drag.
        page.run("performance.clearMeasures()", vec![]).await;
        let (before, _) = counted(&page).await;
        let (from, step) = (block.middle(), DRAG / FRAMES);
        page.press(Pointer::Mouse, from).await;
        // Back and forth over a fifth of the timeline.
        for turn in 0..10 {
            let (there, back) = ((from.0 + 160.0, from.1), from);
            let (a, b) = if turn % 2 == 0 { (back, there) } else { (there, back) };
            page.pull_at(a, b, FRAMES / 10, step).await;
        }
        page.release(Pointer::Mouse).await;
        let (after, _) = counted(&page).await;
        let parts: [Vec<f64>; 4] =
            serde_json::from_value(page.run(FRAMES_OF, vec![]).await).expect("four lists");
        let of = |all: &[f64], part: f64| all[((all.len() as f64 * part) as usize).min(all.len() - 1)];
        println!("measured: {story}, {} frames of a drag of 5 s", parts[0].len());
        for (name, all) in ["play, layout, Now and paint", "play", "layout", "paint"].iter().zip(&parts) {
            println!(
                "measured: {name}: median {:.2} ms, 95th percentile {:.2} ms",
                of(all, 0.5),
                of(all, 0.95)
            );
        }
        let whole = (after - before) * 1e3 / parts[0].len() as f64;
        println!(
            "measured: all that the browser did for a frame, with styles and its own layout: {whole:.2} ms on average"
        );
    });
}

#[test]
#[ignore = "a measure: cargo xtask bench"]
fn the_test_of_the_causes_is_measured() {
    on_page("causes-measured", async |page| {
        let mut times = Vec::new();
        for story in scenario::stories() {
            page.open(&format!("?measure&search#v=1&story={}", story.name)).await;
            page.shown("the test", "return performance.getEntriesByName('causes').length > 0").await;
            times.push((
                page.number("return performance.getEntriesByName('causes')[0].duration").await,
                story.name,
            ));
        }
        times.sort_by(|(one, _), (other, _)| one.total_cmp(other));
        let ((median, _), (longest, story)) = (times[times.len() / 2], times[times.len() - 1]);
        println!(
            "measured: test of the causes of a story: median {median:.1} ms, longest {longest:.1} ms ({story})"
        );
    });
}

/// Returns the page with all files compressed, as a web server sends them.
fn compressed() -> Site {
    let folder = workspace().join("target/e2e/compressed");
    let _ = std::fs::remove_dir_all(&folder);
    std::fs::create_dir_all(&folder).expect("the folder can be created");
    let files =
        std::fs::read_dir(dist()).expect("the page is built").map(|file| file.expect("a file").path());
    for file in files.filter(|file| file.is_file()) {
        let mut small = Vec::new();
        let bytes = std::fs::read(&file).expect("the file is readable");
        brotli::CompressorWriter::new(&mut small, 4096, 11, 24)
            .write_all(&bytes)
            .expect("the file is compressed");
        std::fs::write(folder.join(file.file_name().expect("a name")), small).expect("the file is written");
    }
    Site { is_compressed: true, ..Site::of(folder) }
}

/// Measures the time from the start of the first visit until the page's program has painted it.
#[test]
#[ignore = "a measure: cargo xtask bench"]
fn the_first_visit_is_measured() {
    in_browser("first-measured", compressed(), async |page| {
        let slow = json!({ "offline": false, "latency": 150, "downloadThroughput": 200_000, "uploadThroughput": 93_750 });
        let fast =
            json!({ "offline": false, "latency": 0, "downloadThroughput": -1, "uploadThroughput": -1 });
        page.devtools("Network.enable", json!({})).await;
        page.devtools("Network.setCacheDisabled", json!({ "cacheDisabled": true })).await;
        for (name, network, slower) in [
            ("fast", &fast, 1),
            ("1.6 Mbit/s, 150 ms", &slow, 1),
            ("a processor at a quarter of its speed", &fast, 4),
        ] {
            page.devtools("Network.emulateNetworkConditions", network.clone()).await;
            page.devtools("Emulation.setCPUThrottlingRate", json!({ "rate": slower })).await;
            let (mut times, mut starts) = (Vec::new(), Vec::new());
            for _ in 0..5 {
                page.open("?measure&search").await;
                starts.push(
                    page.number("return Number(document.documentElement.dataset.storyStart ?? 0)").await,
                );
                page.shown("the paint", "return performance.getEntriesByName('paint').length > 0").await;
                let script = "const [paint] = performance.getEntriesByName('paint');
                    return paint.startTime + paint.duration";
                times.push(page.number(script).await);
                page.run("localStorage.clear()", vec![]).await;
            }
            times.sort_by(f64::total_cmp);
            starts.sort_by(f64::total_cmp);
            let [moves, ready] = [starts, times].map(|all| all[all.len() / 2] / 1e3);
            println!(
                "measured: first visit, {name}: the story moves after {moves:.2} s, ready after {ready:.2} s"
            );
        }
    });
}

/// Measures the time between frames while stories play by steps.
#[test]
#[ignore = "a measure: cargo xtask bench"]
fn play_is_measured() {
    on_page("play-measured", async |page| {
        for story in ["kleppmann-gc-pause", "billing", &heaviest().0] {
            page.open(&format!("?search#v=1&story={story}")).await;
            page.click("#play").await;
            let watch = "window.gaps = []; let last = performance.now();
                const look = now => {
                    gaps.push(now - last);
                    last = now;
                    if (document.querySelector('#play').ariaLabel === 'Pause') requestAnimationFrame(look); else window.ended = true;
                };
                requestAnimationFrame(look)";
            page.run(watch, vec![]).await;
            page.shown("the end", "return window.ended === true").await;
            let rate = page.number("return 1000 * gaps.length / gaps.reduce((sum, gap) => sum + gap)").await;
            let late = page.number("return gaps.filter(gap => gap > 25).length").await;
            println!("measured: Play in {story}: {rate:.1} frames a second, {late} late frames");
        }
    });
}

/// The memory for 10,000 edits is bounded.
#[test]
#[ignore = "takes minutes: `cargo xtask test long` runs it"]
fn the_memory_of_ten_thousand_edits_is_measured() {
    on_link("memory-measured", &format!("?measure&search{BILLING}"), async |page| {
        page.devtools("Performance.enable", json!({})).await;
        let memory = "return Number(document.documentElement.dataset.memory)";
        let edit = "const fault = document.querySelector(arguments[0]);
            for (let nth = 0; nth < arguments[1]; nth++) {
                const key = nth % 20 < 10 ? 'ArrowRight' : 'ArrowLeft';
                fault.dispatchEvent(new KeyboardEvent('keydown', { key, bubbles: true, cancelable: true }));
            }
            performance.clearMeasures();";
        let mut seen = Vec::new();
        for done in (0..EDITS).step_by(1_000) {
            // The driver stops a script after 30 s.
            for _ in 0..10 {
                page.run(edit, vec![PAUSE.into(), Value::from(100)]).await;
            }
            let (_, heap) = counted(&page).await;
            seen.push(page.number(memory).await);
            println!(
                "measured: after {} edits {:.1} MB of wasm's memory, {:.1} MB of JavaScript's",
                done + 1_000,
                seen[seen.len() - 1] / 1e6,
                heap / 1e6
            );
        }
        let grown = seen[seen.len() - 1] - seen[4];
        assert!(grown <= 4e6, "the second half of the edits took {:.1} MB", grown / 1e6);
    });
}

/// Measures the time from opening a document with very many writes to its picture, and the longest
/// time without a frame.
#[test]
#[ignore = "a measure: cargo xtask bench"]
fn eighty_thousand_writes_are_measured() {
    on_link("writes-measured", &format!("?measure&search{BILLING}"), async |page| {
        let text = Some(benchmarks::writers(80_000).to_toml());
        let link = Link { text, ..Link::default() }.fragment();
        let open = "performance.clearMeasures(); window.began = performance.now(); window.longest = 0; window.painted = 0;
            let last = began;
            const draw = now => { longest = Math.max(longest, now - last); last = now; requestAnimationFrame(draw); };
            requestAnimationFrame(draw);
            new MutationObserver((_, observer) => {
                if (!document.querySelector(arguments[1]).textContent.includes('10,000 writes applied 8 times')) return;
                observer.disconnect();
                requestAnimationFrame(() => setTimeout(() => { painted = performance.now(); }));
            }).observe(document.querySelector('#verdict'), { subtree: true, childList: true, characterData: true });
            location.hash = arguments[0];";
        page.run(open, vec![link.into(), SENTENCE.into()]).await;
        page.shown("the picture", "return painted > 0").await;
        let total = page.number("return painted - began").await;
        let longest = page.number("return longest").await;
        println!(
            "measured: 80,000 writes: painted after {total:.0} ms, the page answers after {longest:.0} ms at the latest"
        );
        let parts = "const parts = {};
            for (const { name, duration } of performance.getEntriesByType('measure')) parts[name] = (parts[name] ?? 0) + duration;
            return Object.entries(parts).map(([name, sum]) => `${name} ${sum.toFixed(0)} ms`)";
        println!("measured: 80,000 writes: {}", page.strings(parts, vec![]).await.join(", "));
    });
}
