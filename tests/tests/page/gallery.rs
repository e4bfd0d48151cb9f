//! The gallery: a card for each story with its picture and its verdict, a search field, and
//! keyboard control.

use document::Document;
use document::new_document::{STORES, System, Workload};
use fantoccini::key::Key;
use fencepost_tests::{played, run_text};
use kernel::Span;
use scenario::compare::divergence;
use scenario::{Run, stories};

use crate::driver::{journey, workspace};
use crate::page::{Page, SENTENCE};

const OPEN: &str = "return document.querySelector('#gallery').open";
const FOCUS: &str = "return document.activeElement.id || document.activeElement.dataset.do || ''";

pub(crate) async fn open(page: &Page) {
    page.click("#story").await;
    page.shown("the gallery", OPEN).await;
}

/// Waits until every card shows its verdict.
pub(crate) async fn played_through(page: &Page) {
    let silent = "const all = [...document.querySelectorAll('.story-verdict')]; return all.length > 0 && all.every(e => e.textContent !== '')";
    page.shown("a verdict on each card", silent).await;
}

async fn shown_cards(page: &Page) -> Vec<String> {
    let script = "return [...document.querySelectorAll('.story-card')].filter(e => e.offsetParent).map(e => e.dataset.story)";
    page.strings(script, vec![]).await
}

journey! {
    stories_are_found_in_the_gallery, "?measure":
    stories_are_played_one_a_frame_and_only_once,
    every_story_is_a_card_with_its_picture_and_what_came_of_it,
    words_leave_those_stories_that_have_them,
    a_product_starts_a_new_scenario_with_the_users_job,
    the_keyboard_opens_it_chooses_and_leaves,
    a_recording_is_compared_with_its_simulation,
}

/// Each card has the story's title, its kinds, the verdict of a native run, and a picture that is
/// not empty.
async fn every_story_is_a_card_with_its_picture_and_what_came_of_it(page: &Page) {
    open(page).await;
    played_through(page).await;
    let mut cards = page.attrs(".story-card", "data-story").await;
    for story in &cards {
        let run = played(story, None, &[]);
        let card = format!("[data-story='{story}']");
        assert_eq!(page.text(&format!("{card} h4")).await, run.scenario.title);
        assert_eq!(page.text(&format!("{card} .story-verdict")).await, run.focus.summary);
        let kinds = page.text(&format!("{card} .hint")).await;
        let document = Document::parse(scenario::story(story).unwrap().text).unwrap();
        assert!(kinds.starts_with(&document.get("lock.kind").unwrap().replace('-', " ")), "{kinds}");
    }
    cards.sort_unstable();
    let mut known: Vec<String> = stories().iter().map(|story| story.name.to_owned()).collect();
    known.sort_unstable();
    assert_eq!(cards, known);

    // Cards reserve space for the verdicts, so the list does not move when they appear.
    let moved = "const list = document.querySelector('.gallery-list'), verdicts = [...document.querySelectorAll('.story-verdict')];
        const height = list.scrollHeight, texts = verdicts.map(e => e.textContent);
        verdicts.forEach(e => { e.textContent = ''; });
        const moved = height - list.scrollHeight;
        verdicts.forEach((e, i) => { e.textContent = texts[i]; });
        return moved";
    assert!(page.number(moved).await.abs() < 1.0);

    // Each picture has several colours.
    let pictures = "return [...document.querySelectorAll('.story-card canvas')].map(canvas => {
        const { data } = canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height);
        const seen = new Map();
        for (let i = 0; i < data.length; i += 4)
            if (data[i + 3] > 250) {
                const colour = `${data[i]},${data[i + 1]},${data[i + 2]}`;
                seen.set(colour, (seen.get(colour) ?? 0) + 1);
            }
        const often = [...seen.entries()].filter(([, count]) => count > 20);
        return often.length > 2 ? JSON.stringify([...seen.entries()]) : '';
    })";
    let pictures = page.strings(pictures, vec![]).await;
    assert!(pictures.iter().all(|picture| !picture.is_empty()), "a picture shows nothing");
}

/// Stories are simulated in separate frames, and only once: the gallery simulates nothing when it
/// opens again.
async fn stories_are_played_one_a_frame_and_only_once(page: &Page) {
    let count = "return performance.getEntriesByName('face').length";
    assert_eq!(page.number(count).await, 0.0, "nothing is simulated before the gallery opens");
    // Count the new previews in each frame.
    page.run(
        "window.perFrame = []; let before = 0;
         const look = () => {
             const now = performance.getEntriesByName('face').length;
             window.perFrame.push(now - before); before = now;
             requestAnimationFrame(look);
         };
         requestAnimationFrame(look);",
        vec![],
    )
    .await;
    open(page).await;
    played_through(page).await;
    assert_eq!(page.number(count).await as usize, stories().len());
    assert_eq!(page.number("return Math.max(...window.perFrame)").await, 1.0);
    page.click("#gallery-close").await;
    open(page).await;
    let painted =
        "const done = arguments[0]; requestAnimationFrame(() => requestAnimationFrame(() => done()))";
    page.client.execute_async(painted, vec![]).await.expect("the browser draws frames");
    assert_eq!(page.number(count).await as usize, stories().len());
}

/// The link on a card opens the recording beside the simulation. Events that only one of them has are marked.
async fn a_recording_is_compared_with_its_simulation(page: &Page) {
    let recording = std::fs::read_to_string(workspace().join("assets/recorded/billing.toml")).unwrap();
    let text = format!("{}\n{recording}", scenario::story("billing").unwrap().text);
    let scenario = Document::parse(&text).unwrap().scenario().unwrap();
    let recorded = Run::recorded(&scenario, scenario.recording.as_ref().unwrap()).unwrap();
    let simulated = played("billing", None, &[]);
    open(page).await;
    page.click("[data-story='billing'] a").await;
    let below = async || page.texts(".compared-verdict span:not(.hint)").await;
    page.wait_for("the recording", &vec![recorded.focus.summary.clone()], below).await;
    page.shows_run("the simulation", &simulated).await;
    assert!(page.text(".compared-verdict b").await.starts_with("Compared with: recording on etcd 3.5"));
    let differs = divergence(&simulated, &recorded).one;
    let marked: Vec<String> = differs.iter().map(|place| (place + 1).to_string()).collect();
    assert!(!marked.is_empty());
    page.open_tab("events").await;
    assert_eq!(page.attrs("#events tr[data-differs]", "data-event").await, marked);
    page.screenshot("look-recording").await;

    // The recording stays what it was when the document changes.
    page.click("#fence-switch").await;
    page.shows_run_of("billing", None, &[("store.billing.kind", "unfenced")]).await;
    assert_eq!(page.text(".compared-verdict span").await, recorded.focus.summary);
    page.click("#compare-close").await;
    page.compare("recording=").await;
    page.shown("the recording", "return !!document.querySelector('.compared-verdict')").await;
}

async fn words_leave_those_stories_that_have_them(page: &Page) {
    let headings = "return [...document.querySelectorAll('#gallery h3')].filter(e => e.offsetParent).length";
    open(page).await;
    assert_eq!(shown_cards(page).await.len(), stories().len());
    let all_headings = page.number(headings).await;
    page.keys("#gallery-filter", "redis").await;
    let found = shown_cards(page).await;
    assert!(
        found.contains(&"redis-failover".to_owned()) && !found.contains(&"billing".to_owned()),
        "{found:?}"
    );
    page.keys("#gallery-filter", " FAILOVER").await;
    assert_eq!(shown_cards(page).await, ["redis-failover", "failover", "lost-token"]);
    assert_eq!(page.number(headings).await, 1.0, "a heading without cards is not shown");
    page.keys("#gallery-filter", " nowhere").await;
    assert!(shown_cards(page).await.is_empty());
    assert_eq!(page.text("#gallery-none").await, "No matches.");
    page.keys("#gallery-filter", &format!("{}a", Key::Control)).await;
    page.keys("#gallery-filter", &Key::Delete.to_string()).await;
    assert_eq!(page.number(headings).await, all_headings, "all subjects are shown again");
}

/// A product without a story of its own leads to "New", which asks for the job's duration.
async fn a_product_starts_a_new_scenario_with_the_users_job(page: &Page) {
    open(page).await;
    page.keys("#gallery-filter", "ShedLock").await;
    assert_eq!(page.texts("#gallery-products b").await, ["PostgreSQL: ShedLock", "MongoDB: ShedLock"]);
    page.click("#gallery-products button").await;
    page.fill("#new-job", "soon").await;
    page.element("#new-create[aria-disabled='true']").await;
    assert!(page.text("#new-problem").await.contains("soon"));
    page.choose("#new-store", "2").await;
    page.fill("#new-job", "90").await;
    let mut system = System::new(Workload::ScheduledJob);
    (system.job, system.store) = (Some(Span::from_secs(90)), &STORES[2]);
    let mut document = system.document().unwrap();
    page.shows_run("a job of 90 s", &run_text(document.text())).await;
    // The version check accepts A's late write, which repeats nothing.
    page.element("#verdict.warn").await;

    page.open_tab("setup").await;
    assert_eq!(page.value("[data-job='A']").await, "90s");
    page.fill("[data-job='A']", "20s").await;
    document.set_job("A", Span::from_secs(20)).unwrap();
    page.shows_run("a job of 20 s", &run_text(&document.to_toml())).await;
}

/// The keyboard opens the gallery, closes it with Escape and opens a story. The focus returns to
/// the button.
async fn the_keyboard_opens_it_chooses_and_leaves(page: &Page) {
    page.keys("#story", &Key::Enter.to_string()).await;
    page.shown("the gallery", OPEN).await;
    let keys = async |key: &str| {
        let focused = page.client.active_element().await.expect("an element has the focus");
        focused.send_keys(key).await.expect("the element accepts keys");
    };
    assert_eq!(page.run(FOCUS, vec![]).await, "gallery-filter");
    keys(&Key::Escape.to_string()).await;
    page.shown("the page", "return !document.querySelector('#gallery').open").await;
    assert_eq!(page.run(FOCUS, vec![]).await, "story");

    // Choosing the open story again keeps its edits.
    page.click("#fence-switch").await;
    page.shows_run_of("billing", None, &[("store.billing.kind", "unfenced")]).await;
    open(page).await;
    assert_eq!(page.attrs(".story-card[aria-current]", "data-story").await, ["billing"]);
    page.keys("[data-story='billing'] [data-do='open']", &Key::Enter.to_string()).await;
    page.shows_run_of("billing", None, &[("store.billing.kind", "unfenced")]).await;
    open(page).await;
    page.keys("[data-story='redlock'] [data-do='open']", &Key::Enter.to_string()).await;
    page.shows_run_of("redlock", None, &[]).await;
    assert_eq!(page.run(OPEN, vec![]).await, false);
    assert_eq!(page.value("#story").await, "redlock");
    assert_eq!(page.run(FOCUS, vec![]).await, "story");
    assert_eq!(page.text(SENTENCE).await, played("redlock", None, &[]).focus.summary);
}
