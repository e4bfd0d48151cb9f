//! The first visit: the introduction, and the first story on a phone.

use fantoccini::key::Key;
use fencepost_tests::played;
use kernel::Span;
use timeline::schedule::Schedule;

use crate::accessibility::findings;
use crate::appearance::wait_two_frames;
use crate::browser::Browser;
use crate::driver::{dist, in_browser};
use crate::input::Pointer;
use crate::page::Page;
use crate::site::Site;

const IS_PLAYING: &str = "return document.querySelector('.intro') !== null";

async fn is_playing(page: &Page) -> bool {
    page.run(IS_PLAYING, vec![]).await == true
}

async fn shows_the_end(page: &Page) {
    page.says(&played("double-charge", None, &[]).focus.summary).await;
    assert_eq!(page.attr("#playhead", "aria-valuenow").await, "17500");
    assert_eq!(page.text("#next-move").await, "Turn the fence on");
    assert!(!is_playing(page).await);
}

#[test]
fn a_first_visit_plays_the_story_once() {
    in_browser("intro", Site::of(dist()), async |page| {
        page.visit("").await;
        let watch = "window.seen = [];
            const look = () => {
                const said = document.querySelector('.verdict-sentence').textContent;
                if (said !== seen.at(-1)?.[0]) seen.push([said, +document.querySelector('#playhead').ariaValueNow]);
                requestAnimationFrame(look);
            };
            look()";
        page.run(watch, vec![]).await;
        assert!(is_playing(&page).await);
        assert_eq!(page.attr("#verdict", "class").await, "verdict plain");
        shows_the_end(&page).await;
        wait_two_frames(&page).await;
        let seen: Vec<(String, u64)> = serde_json::from_value(page.run("return seen", vec![]).await).unwrap();
        // The preview has shown the captions that came before the program started.
        let schedule = Schedule::introduction(&played("double-charge", None, &[]).explained());
        let frames = (0..)
            .map(|frame| Span::from_millis(20).times(frame))
            .take_while(|elapsed| *elapsed < schedule.length());
        let mut captions: Vec<&str> =
            frames.map(|elapsed| schedule.caption_at(elapsed).unwrap().sentence.as_str()).collect();
        captions.dedup();
        let ranges = [0..=10_500, 10_500..=13_000, 13_000..=16_100, 13_000..=17_500, 16_100..=17_500];
        assert_eq!(captions.len(), ranges.len());
        let first = (ranges.len() + 1).checked_sub(seen.len()).expect("each caption is shown once");
        for ((said, at), (caption, range)) in seen.iter().zip(captions.iter().zip(ranges).skip(first)) {
            assert!(range.contains(at) && said == caption, "{seen:?}");
        }
        page.element("#next-move").await;
        assert_eq!(findings(&page).await, [""; 0]);
        assert_eq!(page.run("return location.hash", vec![]).await, "");

        page.visit("").await;
        assert!(!is_playing(&page).await, "a later visit");
        shows_the_end(&page).await;
    });
}

#[test]
fn the_program_continues_where_the_preview_is() {
    in_browser("intro-continues", Site::of(dist()), async |page| {
        if page.browser != Browser::Chromium {
            return println!("skipped: only Chromium can delay the program");
        }
        page.has_changed_browser.set(true);
        // The program loads once the preview plays, and finds the clock 4.5 s ahead.
        let slow = "const [get, now] = [fetch, performance.now.bind(performance)];
            const plays = new Promise((go) => addEventListener('animationstart', go));
            window.fetch = (...all) => plays.then(() => { performance.now = () => now() + 4500; return get(...all) })";
        page.devtools("Page.addScriptToEvaluateOnNewDocument", serde_json::json!({ "source": slow })).await;
        page.visit("").await;
        // The pause begins at 10.5 s, and the first caption lasts less than the delay.
        let at: u64 = page.attr("#playhead", "aria-valuenow").await.parse().unwrap();
        assert!(at >= 10_500, "{at}");
    });
}

#[test]
fn a_slow_start_of_the_program_does_not_rewind_the_preview() {
    in_browser("intro-slow-start", Site::of(dist()), async |page| {
        if page.browser != Browser::Chromium {
            return println!("skipped: only Chromium can delay the program");
        }
        page.has_changed_browser.set(true);
        // 4.5 s pass between the start of the program and its first frame.
        let slow = "const [get, now] = [fetch, performance.now.bind(performance)];
            const plays = new Promise((go) => addEventListener('animationstart', go));
            window.fetch = (...all) => plays.then(() => get(...all));
            performance.now = () => now() + (document.querySelector('#playhead') ? 4500 : 0);
            const look = (frames) => {
                if (frames === 3) window.shown = +document.querySelector('#playhead').ariaValueNow;
                else requestAnimationFrame(() => look(frames + (document.querySelector('#playhead') ? 1 : 0)));
            };
            look(0)";
        page.devtools("Page.addScriptToEvaluateOnNewDocument", serde_json::json!({ "source": slow })).await;
        page.visit("").await;
        page.shown("three frames", "return window.shown !== undefined").await;
        assert!(page.number("return window.shown").await >= 10_500.0);
    });
}

#[test]
fn any_input_stops_it_and_has_its_usual_effect() {
    for input in ["mouse", "finger", "key", "wheel", "switch"] {
        in_browser("intro-input", Site::of(dist()), async move |page| {
            page.visit("").await;
            assert!(is_playing(&page).await);
            let brand = page.seen(".brand").await.middle();
            match input {
                "key" => page.keys("body", &Key::Tab).await,
                "wheel" => page.wheel(brand, (0, 10), None).await,
                "switch" => page.click("#fence-switch").await,
                _ => {
                    let pointer = if input == "mouse" { Pointer::Mouse } else { Pointer::Finger };
                    page.press(pointer, brand).await;
                    page.release(pointer).await;
                }
            }
            wait_two_frames(&page).await;
            assert!(!is_playing(&page).await, "{input}");
            if input == "switch" {
                page.shows_run_of("double-charge", None, &[("store.billing.kind", "fenced-row")]).await;
            } else {
                shows_the_end(&page).await;
            }
        });
    }
}

#[test]
fn a_tap_on_show_result_leaves_the_fence_off() {
    in_browser("intro-tap", Site::of(dist()), async |page| {
        page.visit("").await;
        // The introduction stands still, however slow the machine is.
        page.run("const now = performance.now(); performance.now = () => now", vec![]).await;
        page.resize(390, 720).await;
        page.press(Pointer::Finger, page.seen("#show-result").await.middle()).await;
        wait_two_frames(&page).await;
        assert!(is_playing(&page).await);
        page.release(Pointer::Finger).await;
        shows_the_end(&page).await;
    });
}

#[test]
fn a_link_and_reduced_motion_show_the_finished_picture() {
    for query in ["#v=1&story=double-charge", ""] {
        in_browser("intro-none", Site::of(dist()), async move |page| {
            if query.is_empty() {
                page.prefer_less_motion().await;
            }
            page.visit(query).await;
            assert!(!is_playing(&page).await);
            shows_the_end(&page).await;
        });
    }
}

/// Also with the fence on, and with the playhead at the end.
#[test]
fn the_first_story_fits_the_screen_of_a_phone() {
    in_browser("intro-phone", Site::of(dist()), async |page| {
        page.open("").await;
        page.resize(360, 740).await;
        for step in ["start", "end", "fence"] {
            match step {
                "end" => page.seek_end().await,
                "fence" => {
                    page.click("#fence-switch").await;
                    page.element("#verdict.good").await;
                }
                _ => {}
            }
            wait_two_frames(&page).await;
            page.screenshot(&format!("phone-{step}")).await;
            assert_eq!(page.number("const root = document.scrollingElement; return root.scrollWidth - root.clientWidth + scrollY").await, 0.0);
            let dock = page.seen(".dock").await.y;
            for (css, bottom) in
                [("#verdict", dock), ("#fence-switch", 740.0), ("#play", 740.0), ("[data-add]", 740.0)]
            {
                let rect = page.seen(css).await;
                assert!(
                    rect.y >= 0.0 && rect.y + rect.h <= bottom && rect.x + rect.w <= 360.0,
                    "{css}: {rect:?}"
                );
            }
            let cut = "const lines = document.querySelector('.verdict-lines'); return lines.scrollHeight - lines.clientHeight";
            assert_eq!(page.number(cut).await, 0.0, "the verdict is whole at the {step}");
            let run = played("double-charge", (step == "fence").then_some("fenced"), &[]).explained();
            let (stage, frame) = (page.seen(".stage").await, timeline::Frame::of(&run.focus));
            let layout = timeline::layout(
                &timeline::Scene::framed(&run, &frame),
                &timeline::Options { height: Some(stage.h), ..timeline::Options::for_width(stage.w) },
            );
            let store = stage.y + layout.lanes.last().unwrap().rect.bottom();
            assert!(store <= dock, "the store's lane ends at {store}, and the bar begins at {dock}");
        }
    });
}
