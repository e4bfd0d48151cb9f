//! The outcome of every start time of a fault: its band on the timeline, and the search for
//! other faults.

use document::Document;
use explore::{BandSearch, Interval, Outcome, Strip, describe_band};
use fantoccini::key::Key;
use fencepost_tests::{case, played};

use crate::accessibility::findings;
use crate::appearance::{SIZES, wait_two_frames};
use crate::driver::{UNFENCED_BILLING, journey, on_link};
use crate::input::{PAUSE, Pointer};
use crate::page::{Page, SENTENCE};

const AT: &str = "[data-field='a-pause.at']";
const LEASE: &str = "[data-length='lock.ttl']";
const TEXT: &str = "#outcomes-text";
const UNFENCED: (&str, &str) = ("store.billing.kind", "unfenced");

const STARTS: &str = "fault.a-pause.at=0s..60s";

fn unfenced() -> Document {
    let mut document = case("billing", None).document;
    document.set(UNFENCED.0, UNFENCED.1).unwrap();
    document
}

/// Waits until the page describes the band of a native search.
async fn describes_band(page: &Page, vary: &str) {
    let (mut document, vary) = (unfenced(), vary.parse::<explore::Vary>().unwrap());
    document.set(&vary.path, "0s").unwrap();
    let mut search = BandSearch::of_values(&document, &vary, Vec::new()).unwrap().continued();
    while !search.advance(100) {}
    let results = describe_band(&search.bands()[0]).unwrap();
    page.wait_for(&results, &true, async || page.text(TEXT).await.contains(&results)).await;
}

fn millis(interval: &Interval) -> (u64, u64) {
    (interval.from().as_micros() / 1_000, interval.to().as_micros() / 1_000)
}

async fn starts_at(page: &Page) -> u64 {
    page.attr(PAUSE, "aria-valuenow").await.parse().expect("milliseconds")
}

/// Waits until the banner offers a run that does damage.
async fn says_luck(page: &Page) {
    page.shown("the offer", "return document.querySelector('#show-harm').checkVisibility()").await;
}

async fn focus(page: &Page) {
    page.run(&format!("document.querySelector(\"{PAUSE}\").focus()"), vec![]).await;
}

journey! {
    other_start_times_and_durations_are_examined, "?search":
    the_colour_is_about_this_run_and_the_control_about_others,
    a_fault_shows_the_outcome_of_every_start_time,
    a_lucky_run_is_called_so,
    a_typed_duration_that_ends_too_early_offers_a_longer_one,
    a_lease_shows_the_outcome_of_its_durations,
    a_pause_that_is_too_short_gets_an_offer_that_does_damage,
}

/// The band has the edges of the proven strip. A drag that ends beside a harmful start
/// time snaps to it; with Alt it does not. N moves the start to the next change of the outcome.
async fn a_fault_shows_the_outcome_of_every_start_time(page: &Page) {
    let strip = Strip::of(&unfenced(), &STARTS.parse().unwrap()).unwrap();
    let harmful = strip.intervals().iter().filter(|interval| interval.outcome == Outcome::Harm);
    let (from, to) = harmful.map(millis).find(|(from, _)| *from > 5_000).expect("a range after 5 s");
    page.shows_track(false).await;
    page.click("#fence-switch").await;
    page.shows_run_of("billing", None, &[UNFENCED]).await;
    focus(page).await;
    describes_band(page, STARTS).await;
    let sentence = page.text(TEXT).await;
    assert_eq!(page.attr(PAUSE, "aria-describedby").await, TEXT[1..]);

    let (block, second) = page.pause_block().await;
    let start = block.middle();
    let beside = (start.0 + (to as f64 / 1_000.0 - 4.0) * second + 3.0, start.1);
    page.press(Pointer::Mouse, start).await;
    page.move_pointer(Pointer::Mouse, start, beside, 8).await;
    page.shows_track(true).await;
    page.release(Pointer::Mouse).await;
    assert_eq!(starts_at(page).await, to, "the last harmful start time");
    assert_eq!(page.text(TEXT).await, sentence, "the fault's own start changes nothing");
    let at = page.value(AT).await;
    let run = page.shows_run_of("billing", None, &[UNFENCED, ("fault.a-pause.at", &at)]).await;
    assert!(run.focus.summary.contains("charged twice"), "{}", run.focus.summary);

    page.keys(PAUSE, "n").await;
    page.wait_for("the next change", &(to + 1), async || starts_at(page).await).await;
    page.keys(PAUSE, &format!("{}n", Key::Shift)).await;
    page.wait_for("the previous change", &from, async || starts_at(page).await).await;
    page.keys(PAUSE, &Key::Escape.to_string()).await;
    page.shows_track(false).await;

    page.more("#reset").await;
    page.shows_run_of("billing", None, &[]).await;
    page.click("#fence-switch").await;
    page.drag_with(Key::Alt, start, beside).await;
    assert!(starts_at(page).await > to, "with Alt nothing snaps");
}

/// A run without damage is no proof. The button leads to a cell whose run does damage. Nothing moves when the verdict changes.
async fn a_lucky_run_is_called_so(page: &Page) {
    page.select("a-pause").await;
    page.click("#fence-switch").await;
    page.fill(AT, "30s").await;
    let lucky = played("billing", None, &[UNFENCED, ("fault.a-pause.at", "30s")]);
    for size in SIZES {
        page.resize(size.0, size.1).await;
        wait_two_frames(page).await;
        page.fill(AT, "31s").await;
        page.fill(AT, "30s").await;
        page.says(&lucky.focus.summary).await;
        let before = page.seen(".stage").await.y;
        says_luck(page).await;
        wait_two_frames(page).await;
        let after = page.seen(".stage").await.y;
        assert!((after - before).abs() < 1.0, "at {size:?} the timeline went from {before} to {after}");
        page.screenshot(&format!("luck-{}", size.0)).await;
    }
    page.click("#show-harm").await;
    page.element("#cell-verdict.bad").await;
    page.element("#remedy-0-pause[aria-current]").await;
    page.click("#cell-back").await;
    page.click("#fixes-search").await;
    page.open_tab("why").await;
    says_luck(page).await;
}

async fn the_colour_is_about_this_run_and_the_control_about_others(page: &Page) {
    page.select("a-pause").await;
    assert_eq!(page.attr("#verdict", "class").await, "verdict good");
    let control = page.seen("#other-faults").await;
    page.element("#other-faults:not([data-state='open'])").await;
    page.click("#why-more").await;
    assert!(page.text("#full-verdict").await.contains("No stale write did damage in "));
    page.fill("[data-field='a-pause.for']", "1s").await;
    page.shows_run_of("billing", None, &[("fault.a-pause.for", "1s")]).await;
    assert_eq!(page.attr("#verdict", "class").await, "verdict plain");

    page.click("#fence-switch").await;
    page.shown(
        "the pause",
        "return document.querySelector('#open-other-faults').textContent.includes('pause')",
    )
    .await;
    says_luck(page).await;
    assert_eq!(page.attr("#verdict", "class").await, "verdict plain");
    let with_answer = page.seen("#other-faults").await;
    assert_eq!((with_answer.w, with_answer.h), (control.w, control.h));
    page.click("#open-other-faults").await;
    page.element("#remedy-0-pause[data-mark='damage']").await;
    assert_eq!(findings(page).await, [""; 0]);
    page.open_tab("why").await;
}

async fn a_typed_duration_that_ends_too_early_offers_a_longer_one(page: &Page) {
    page.select("a-pause").await;
    page.click("#fence-switch").await;
    page.fill("[data-field='a-pause.for']", "70s").await;
    page.element("#verdict.bad").await;
    page.open_tab("setup").await;
    page.fill("[data-path='duration']", "65s").await;
    page.says("No damage so far, but the run ends too early.").await;
    page.click("#run-longer").await;
    page.shown("damage", "return document.querySelector('#verdict.bad') !== null").await;
}

/// The focused duration of a lease has a band too.
async fn a_lease_shows_the_outcome_of_its_durations(page: &Page) {
    page.click("#fence-switch").await;
    page.keys(LEASE, &Key::Right.to_string()).await;
    describes_band(page, "lock.ttl=0s..60s").await;
}

async fn a_pause_that_is_too_short_gets_an_offer_that_does_damage(page: &Page) {
    page.enter("#v=1&story=kleppmann-gc-pause&fault=gc&=fault.gc.for=1s").await;
    page.element("#skew-offer").await;
    page.element("#verdict:not(.bad)").await;
    page.screenshot("look-offer").await;
    page.click("#skew-offer").await;
    page.element("#verdict.bad").await;
    assert_eq!(page.value("[data-field='gc.at']").await, "1s");
}

/// "Curves" shows how the result changes with a lease's duration, for every start of the
/// pause. A point opens its run.
#[test]
fn a_curve_compares_the_values_of_a_duration() {
    let damage = format!("return document.querySelector('{SENTENCE}').textContent.includes('charged twice')");
    on_link("curves", UNFENCED_BILLING, async move |page| {
        page.open_tab("tune").await;
        page.has_tune_results().await;
        page.click("#curves > summary").await;
        page.fill("#curves-from", "nonsense").await;
        page.click("#curves-search").await;
        page.shown(
            "the problem",
            "return document.querySelector('#curves-status').textContent.includes('nonsense')",
        )
        .await;
        page.screenshot("curves-problem").await;
        page.fill("#curves-from", "5s").await;
        page.fill("#curves-to", "26s").await;
        page.click("#curves-search").await;
        page.shown("a part of the map", "return document.querySelectorAll('#curves-said li').length > 1")
            .await;
        page.screenshot("curves-growing").await;
        for size in SIZES {
            page.resize(size.0, size.1).await;
            wait_two_frames(&page).await;
            page.run("document.querySelector('#curves').scrollIntoView()", vec![]).await;
            page.screenshot(&format!("curves-{}", size.0)).await;
        }
        page.resize(1400, 900).await;
        page.shown("the end", "return document.querySelector('#curves-search').textContent === 'Search'")
            .await;
        page.run("document.querySelector('#curves').scrollIntoView()", vec![]).await;
        page.screenshot("curves").await;
        let list = page.text("#curves-said").await;
        assert!(list.contains("No damage, whatever the start time."), "{list}");
        page.click("#curves-said [aria-label='6 s to 10 s: open the run']").await;
        page.shown("damage", &damage).await;

        page.choose("#curves-every", "").await;
        page.choose("#curves-shown", "longest_takeover").await;
        page.click("#curves-search").await;
        page.shown(
            "a curve",
            "return document.querySelector('#curves-said').textContent.includes('longest takeover: 1')",
        )
        .await;
        page.screenshot("curves-one").await;
        page.choose_story("redis").await;
        page.wait_for("no result of another story", &Vec::new(), async || {
            page.texts("#curves-said li").await
        })
        .await;
    });
}

/// "How often?" estimates the frequency of damage. Other frequencies need no new search.
#[test]
fn the_frequency_of_damage_is_estimated() {
    on_link("often", UNFENCED_BILLING, async |page| {
        let said = async |text: &str| {
            let said = format!("return document.querySelector('#often-said').textContent.includes('{text}')");
            page.shown(text, &said).await;
        };
        page.open_tab("tune").await;
        page.has_tune_results().await;
        page.click("#often > summary").await;
        page.click("#often-search").await;
        said("s pause: Once in ").await;
        page.fill("#often-workers", "500").await;
        said(" for all 500.").await;
        page.screenshot("look-often").await;
        said("above the last percentile count as 12 s long").await;
        page.fill("#often-lengths", "90s").await;
        said("Press Estimate").await;
        page.fill("#often-lengths", "p99").await;
        said("expected a percentile and a length").await;
    });
}
