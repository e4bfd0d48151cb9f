//! The playhead: scrubbing, stepping, playback, and the state of each process.

use std::time::Duration;

use fantoccini::key::Key;
use fencepost_tests::played;
use kernel::{SimTime, Span};

use scenario::compare::divergence;

use crate::driver::{BILLING, dist, in_browser, journey};
use crate::input::Pointer;
use crate::page::Page;
use crate::site::Site;

const PLAYHEAD: &str = "#playhead";

/// Returns the playhead in milliseconds.
async fn at(page: &Page) -> u64 {
    page.attr(PLAYHEAD, "aria-valuenow").await.parse().expect("an instant is a number")
}

/// Rounds an instant to milliseconds, as the page does.
pub(crate) fn shown(at: SimTime) -> u64 {
    (at.as_micros() + 500) / 1_000
}

async fn comes_to(page: &Page, millis: u64) {
    page.wait_for("the playhead", &millis, async || at(page).await).await;
}

/// Returns the displayed state of a process: names and values.
async fn state_of(page: &Page, process: &str) -> Vec<String> {
    let script = "return [...document.querySelectorAll(`[data-process='${arguments[0]}'] :is(dt, dd)`)]
        .map(e => e.textContent.trim())";
    page.strings(script, vec![process.into()]).await
}

/// Waits until the page shows every process in its state of a native run at that instant.
async fn shows_the_world_at(page: &Page, at: SimTime) {
    comes_to(page, shown(at)).await;
    page.open_tab("now").await;
    if page.prop("#state", "open").await == "false" {
        page.click("#state summary").await;
    }
    let run = played("billing", None, &[]).explained();
    for process in run.view(at).processes {
        let name = run.name(process.process).to_owned();
        let lines: Vec<String> = process.lines.into_iter().flat_map(|(name, value)| [name, value]).collect();
        page.wait_for(&format!("{name} at {at:?}"), &lines, async || state_of(page, &name).await).await;
    }
}

/// Clicks the row of the first event at this millisecond. Returns the event's exact instant.
async fn go_to_event(page: &Page, millis: u64) -> SimTime {
    let events = played("billing", None, &[]).events;
    let place = events.iter().position(|event| shown(event.at) == millis);
    let place = place.unwrap_or_else(|| panic!("nothing happens at {millis} ms"));
    page.click_event(place + 1).await;
    comes_to(page, millis).await;
    events[place].at
}

journey! {
    the_playhead_is_moved_by_hand:
    each_process_is_shown_as_it_is_at_the_playhead,
    the_playhead_is_scrubbed_along_the_axis,
    steps_go_from_event_to_event,
    the_playhead_stays_with_the_decisive_event,
    playing_moves_the_playhead_and_stopping_stops_everything,
}

/// At 14 s A is paused and still believes that it holds the lock. n1 leads until it crashes at 47
/// s, and n2 leads from 49.1 s on. The page shows the states of the simulated processes.
async fn each_process_is_shown_as_it_is_at_the_playhead(page: &Page) {
    let at = go_to_event(page, 14_000).await;
    shows_the_world_at(page, at).await;
    assert!(state_of(page, "A").await.contains(&"it holds job (token 7)".into()));
    assert!(state_of(page, "B").await.contains(&"it holds job (token 12)".into()));
    assert_eq!(page.text("[data-process='A'] .health").await, "paused");
    let at = go_to_event(page, 46_200).await;
    shows_the_world_at(page, at).await;
    assert!(state_of(page, "n1").await.contains(&"leader".into()));
    let at = go_to_event(page, 49_100).await;
    page.keys(PLAYHEAD, &Key::Right).await;
    shows_the_world_at(page, at + Span::from_millis(100)).await;
    assert!(state_of(page, "n2").await.contains(&"leader".into()));
    assert_eq!(page.text("[data-process='n1'] .health").await, "down");
}

/// Dragging along the axis moves the playhead, and the displayed state follows.
async fn the_playhead_is_scrubbed_along_the_axis(page: &Page) {
    let (block, second) = page.pause_block().await;
    let x = |seconds: f64| block.x + (seconds - 4.0) * second;
    let handle = page.place(PLAYHEAD).await;
    let axis = handle.middle().1;
    let from = (x(19.05), axis);
    page.press(Pointer::Mouse, from).await;
    page.move_pointer(Pointer::Mouse, from, (x(22.0), axis), 10).await;
    page.move_pointer(Pointer::Mouse, (x(22.0), axis), (x(14.0), axis), 20).await;
    page.release(Pointer::Mouse).await;
    page.wait_for("near 14 s", &true, async || at(page).await.abs_diff(14_000) <= 100).await;
    let now = at(page).await;
    shows_the_world_at(page, SimTime::from_millis(now)).await;
    // Scrubbing does not change the document.
    page.shows_run_of("billing", None, &[]).await;
}

/// Keys step from event to event in both directions. Events at the same millisecond are
/// one step, so that each step changes the page.
async fn steps_go_from_event_to_event(page: &Page) {
    let events = played("billing", None, &[]).events;
    let mut instants = vec![0];
    instants.extend(events.iter().map(|event| shown(event.at)));
    instants.dedup();
    page.seek_start().await;
    comes_to(page, 0).await;
    for next in &instants[1..4] {
        let before = page.text(PLAYHEAD).await;
        page.keys(PLAYHEAD, &Key::PageUp).await;
        comes_to(page, *next).await;
        assert_ne!(page.text(PLAYHEAD).await, before, "a step changes the playhead's text");
    }
    page.keys(PLAYHEAD, &Key::PageDown).await;
    comes_to(page, instants[2]).await;
    page.open_tab("events").await;
    page.keys("#events .scroller", ".").await;
    comes_to(page, instants[3]).await;
    page.keys("#events .scroller", ",").await;
    comes_to(page, instants[2]).await;
    page.keys(PLAYHEAD, &Key::Home).await;
    page.keys(PLAYHEAD, &format!("{}{}", Key::Right, Key::Right)).await;
    comes_to(page, 200).await;
    page.seek_end().await;
    comes_to(page, 60_000).await;
}

/// Playback moves the playhead until it is paused or reaches the end. Then the page requests no
/// more frames.
async fn playing_moves_the_playhead_and_stopping_stops_everything(page: &Page) {
    page.seek_start().await;
    page.click("#play").await;
    assert_eq!(page.attr("#play", "aria-label").await, "Pause");
    page.wait_for("past 1 s", &true, async || at(page).await > 1_000).await;
    page.click("#play").await;
    page.wait_for("the button", &"Play".into(), async || page.attr("#play", "aria-label").await).await;
    let stopped = at(page).await;
    // Count the frames that the page requests during ten frames of the browser.
    let watch = "const done = arguments[0], ask = requestAnimationFrame.bind(window);
        let others = 0, left = 10;
        window.requestAnimationFrame = then => { others += 1; return ask(then) };
        const next = () => left-- > 0 ? ask(next) : done(others);
        next();";
    let asked = self::deadline(page.client.execute_async(watch, vec![])).await.unwrap();
    assert_eq!(asked, 0, "the page requests frames while nothing moves");
    assert_eq!(at(page).await, stopped);

    page.click("#more summary").await;
    page.choose("#speed", "8").await;
    page.seek_end().await;
    page.keys(PLAYHEAD, &format!("{}{}", Key::Shift, Key::Left)).await;
    page.click("#play").await;
    comes_to(page, 60_000).await;
    page.wait_for("the button", &"Play".into(), async || page.attr("#play", "aria-label").await).await;
}

async fn deadline<T>(what: impl Future<Output = T>) -> T {
    tokio::time::timeout(Duration::from_secs(30), what).await.expect("in time")
}

/// Records the playhead's positions from now on.
const RECORD: &str = "window.places = [];
    const head = document.querySelector('#playhead');
    new MutationObserver(() => places.push(+head.ariaValueNow)).observe(head, { attributeFilter: ['aria-valuenow'] })";

journey! {
    a_run_is_played:
    play_goes_from_step_to_step_and_ends_on_the_result,
    play_starts_just_before_what_an_edit_has_changed,
}

/// The first story's view is 20 s long, and playback starts a tenth of that before the first difference.
async fn play_starts_just_before_what_an_edit_has_changed(page: &Page) {
    page.enter("#v=1&story=kleppmann-gc-pause&at=19s").await;
    page.click("#more summary").await;
    page.choose("#speed", "4").await;
    page.click("#more summary").await;
    page.click("#fence-switch").await;
    page.says_part("rejected").await;
    let changed = divergence(
        &played("kleppmann-gc-pause", None, &[]).explained(),
        &played("kleppmann-gc-pause", Some("fenced"), &[]).explained(),
    );
    let start = (changed.first.unwrap().as_micros() / 1_000 - 2_000) as f64;
    assert!(start > 1_000.0);
    page.run(RECORD, vec![]).await;
    page.click("#play").await;
    page.shown("the end", "return places.at(-1) === 20000").await;
    assert_eq!(page.number("return places[0]").await, start);

    // The user has placed the playhead since the edit.
    page.click("#fence-switch").await;
    page.keys("#playhead", &Key::Left).await;
    page.wait_for("the playhead", &"19900".to_owned(), async || {
        page.attr("#playhead", "aria-valuenow").await
    })
    .await;
    page.run(RECORD, vec![]).await;
    page.click("#play").await;
    page.shown("the end", "return places.at(-1) === 20000").await;
    assert!(page.number("return Math.min(...places)").await >= 19_900.0);
}

/// Records each sentence of the verdict with its playhead, and the lines at which the listing has shown a worker.
const RECORD_STEPS: &str = "window.told = []; window.lines = new Set();
    const look = () => {
        const said = document.querySelector('.verdict-sentence').textContent;
        if (said !== told.at(-1)?.[0]) told.push([said, +document.querySelector('#playhead').ariaValueNow]);
        for (const tag of document.querySelectorAll('[data-tag=worker]')) lines.add(tag.closest('li').dataset.line);
        requestAnimationFrame(look);
    };
    look()";

async fn play_goes_from_step_to_step_and_ends_on_the_result(page: &Page) {
    page.enter("#v=1&story=kleppmann-gc-pause&variant=fenced").await;
    let run = played("kleppmann-gc-pause", Some("fenced"), &[]).explained();
    page.says(&run.focus.summary).await;
    page.run(RECORD_STEPS, vec![]).await;
    page.click("#play").await;
    page.shown("the end", "return told.length > 2 && told.at(-1)[0] === told[0][0]").await;
    let told: Vec<(String, u64)> = serde_json::from_value(page.run("return told", vec![]).await).unwrap();
    let steps: Vec<_> = run.focus.steps.iter().map(|step| (step.text.clone(), shown(step.at))).collect();
    // The last two steps are writes. A caption announces each, before the clock reaches it.
    let [pause, expiry, sends, write, wakes_up, rejection] = &told[2..told.len() - 1] else {
        panic!("{told:?}")
    };
    assert_eq!([pause, expiry, write, rejection].map(Clone::clone)[..], steps);
    assert!(sends.1 < write.1 && wakes_up.1 < rejection.1, "{told:?}");
    assert!(page.number("return lines.size").await > 1.0, "the marker moves through the listing");
    assert_eq!((at(page).await, page.attr("#play", "aria-label").await), (16_000, "Play".to_owned()));
}

#[test]
fn one_can_step_at_one_s_own_pace() {
    for has_less_motion in [false, true] {
        in_browser("own-pace", Site::of(dist()), async move |page| {
            if has_less_motion {
                page.prefer_less_motion().await;
            }
            page.open(BILLING).await;
            let next = if has_less_motion { "#play" } else { "#step-on" };
            let focus = played("billing", None, &[]).explained().focus;
            page.says(&focus.summary).await;
            for step in &focus.steps {
                page.click(next).await;
                page.says(&step.text).await;
                assert_eq!(
                    (at(&page).await, page.attr("#play", "aria-label").await),
                    (shown(step.at), "Play".to_owned())
                );
            }
            page.click("#step-back").await;
            page.says(&focus.steps[focus.steps.len() - 2].text).await;
            assert_eq!(crate::accessibility::findings(&page).await, [""; 0]);
            page.click(next).await;
            page.click(next).await;
            page.says(&focus.summary).await;

            // An edit gets its own result at once.
            page.click("#step-back").await;
            page.click("#fence-switch").await;
            page.shows_run_of("billing", Some("unfenced"), &[]).await;
        });
    }
}

async fn the_playhead_stays_with_the_decisive_event(page: &Page) {
    page.enter("#v=1&story=kleppmann-gc-pause&fault=gc").await;
    page.fill("[data-field='gc.for']", "12s").await;
    page.wait_for("the write", &"13000".to_owned(), async || page.attr("#playhead", "aria-valuenow").await)
        .await;
}
