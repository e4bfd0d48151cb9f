//! A lesson, a goal and a selection end with their scenario, and not before. Share, Back and a reload are about the run on
//! the screen. New and Import keep their answers until they are used.

use document::new_document::LockChoice;
use fantoccini::key::Key;
use scenario::link::Link;

use crate::driver::{journey, on_link, on_page};
use crate::importing::{LOG, paste};
use crate::page::Page;

const TAKEOVER: &str = "[data-figure='takeover_crash']";
const HAS_NO_CELL: &str = "return document.querySelector('#cell-run') === null";

async fn shows_lesson(page: &Page, is_shown: bool) {
    page.element(if is_shown { "#lesson:not([hidden])" } else { "#lesson[hidden]" }).await;
}

async fn copied_link(page: &Page) -> Link {
    page.run(
        "window.taken = ''; navigator.clipboard.writeText = async text => { window.taken = text }",
        vec![],
    )
    .await;
    page.click_in_menu("#export", "#copy-link").await;
    page.shown("the link", "return window.taken !== ''").await;
    let taken = page.run("return window.taken.split('#')[1]", vec![]).await;
    Link::parse(taken.as_str().unwrap()).unwrap()
}

#[test]
fn a_lesson_stays_with_its_story_and_leaves_links_alone() {
    const LINK: &str = "#v=1&story=skip-locked&variant=attempt-checked";
    on_page("own-lesson", async |page| {
        page.open_lesson().await;
        page.enter(LINK).await;
        page.shows_run_of("skip-locked", Some("attempt-checked"), &[]).await;
        shows_lesson(&page, false).await;
        page.client.back().await.unwrap();
        shows_lesson(&page, true).await;

        // The page is left with the lesson open.
        page.open(LINK).await;
        page.shows_run_of("skip-locked", Some("attempt-checked"), &[]).await;
        shows_lesson(&page, false).await;
        assert_eq!(page.run("return location.hash", vec![]).await, LINK);
        page.open(&format!("{LINK}&tab=lesson")).await;
        shows_lesson(&page, true).await;
        assert_eq!(page.variant().await, "attempt-checked");
    });
}

#[test]
fn share_back_and_a_reload_are_about_the_run_of_a_cell() {
    const CELL: &str = "#lock-1-pause[data-mark]";
    on_page("own-cell", async |page| {
        page.click("#locks-open").await;
        page.click("#locks-fence").await;
        page.click(CELL).await;
        page.element("#cell-verdict.bad").await;
        let said = page.text("#cell-said").await;

        page.client.refresh().await.unwrap();
        page.wait_for("the cell", &said, async || page.text("#cell-said").await).await;
        page.client.back().await.unwrap();
        page.element("#locks[open] #locks-fence[aria-checked='false']").await;
        page.shown("no cell", HAS_NO_CELL).await;
        page.client.forward().await.unwrap();
        page.wait_for("the cell", &said, async || page.text("#cell-said").await).await;

        let shared = copied_link(&page).await;
        assert_eq!(shared.story, None);
        let run = scenario::simulate(&shared.document().unwrap().scenario().unwrap());
        assert_eq!(page.text("#cell-verdict h2").await, run.focus.summary);

        // The page's own way back leaves no entry behind.
        page.press_key(Key::Escape).await;
        page.shown("the table's address", "return location.hash.includes('story=billing')").await;
        page.client.forward().await.unwrap();
        page.element("#cell-run").await;
        page.click("#cell-back").await;
        page.click("#locks-close").await;
        page.shows_run_of("billing", None, &[]).await;
    });
}

#[test]
fn the_run_of_a_tolerance_keeps_its_way_back() {
    const IS_RUN: &str = "return document.title.includes('takeover after a crash')";
    on_link("own-tolerance", "#v=1&story=kubernetes&tab=tune", async |page| {
        let edits = [("lock.ttl", "20s"), ("lock.renew_deadline", "10s")];
        page.fill("[data-duration='lock.ttl']", "20s").await;
        for by_browser in [true, false] {
            page.has_tune_results().await;
            page.click(TAKEOVER).await;
            page.shown("the run", IS_RUN).await;
            page.client.refresh().await.unwrap();
            page.shown("the run after a reload", IS_RUN).await;
            if by_browser {
                page.client.back().await.unwrap();
            } else {
                page.has_tune_results().await;
                page.click("#back-to-scenario").await;
            }
            page.shown("the scenario", &format!("return !(() => {{ {IS_RUN} }})()")).await;
            page.stores("lock.ttl", &["20s"]).await;
        }
        page.shows_run_of("kubernetes", None, &edits).await;
    });
}

journey! {
    goals_and_answers_last_as_long_as_they_should:
    a_goal_stays_with_its_scenario,
    new_keeps_its_answers_and_creates_what_it_shows,
    a_failed_import_keeps_its_text,
}

async fn a_goal_stays_with_its_scenario(page: &Page) {
    page.enter("#v=1&story=kubernetes&tab=tune,pause:7s").await;
    page.wait_for("the goal", &"7s".to_owned(), async || page.value("#goal-survive").await).await;
    page.keys("#goal-takeover", "99s").await;
    paste(page, "body", LOG).await;
    page.click("#import-tune").await;
    let form = async || {
        [
            page.value("#goal-fault").await,
            page.value("#goal-survive").await,
            page.value("#goal-takeover").await,
        ]
    };
    assert_eq!(form().await, ["outage", "30s", ""]);
    assert_eq!(page.text("#goal-said").await, "");
}

async fn new_keeps_its_answers_and_creates_what_it_shows(page: &Page) {
    let index = |name: &str| LockChoice::all().iter().position(|lock| lock.name == name).unwrap().to_string();
    page.click("#new-open").await;
    page.choose("#new-library", &index("patroni")).await;
    page.keys("#new-lease", "45s").await;
    assert!(page.attrs("#new-lock option", "value").await.contains(&index("patroni:consul")));
    page.choose("#new-library", &index("redis-py")).await;
    assert!(!page.attrs("#new-lock option", "value").await.contains(&index("patroni:consul")));
    // The search also chooses a workload that fits.
    page.keys("#new-search", "Oban").await;
    page.press_key(Key::Escape).await;
    page.element("#new:not([open])").await;
    page.click("#new-open").await;
    let form = async || {
        [page.value("#new-search").await, page.value("#new-lock").await, page.value("#new-lease").await]
    };
    assert_eq!(form().await, ["Oban", &index("oban"), "45s"]);
    page.click("#new-create").await;
    page.stores("worker.A.client", &["oban"]).await;
    page.stores("lock.ttl", &["45s"]).await;
    page.click("#new-open").await;
    assert_eq!(form().await, ["", &index("shedlock"), ""]);
    page.click("#new-close").await;
}

async fn a_failed_import_keeps_its_text(page: &Page) {
    page.open_tab("import").await;
    page.keys("#import-text", "The job ran twice.").await;
    page.click("#import-read").await;
    page.element("#import-formats[open]").await;
    page.open_tab("why").await;
    page.open_tab("import").await;
    assert_eq!(page.value("#import-text").await, "The job ran twice.");
    // The failure is not about the next scenario.
    page.enter("#v=1&story=redis&tab=import").await;
    assert_eq!(page.text("#import-said").await, "");
}
