//! The listing beside the timeline: its markers, its edits, and the assumptions of a result.

use document::Document;
use document::new_document::{System, Workload};
use fantoccini::key::Key;
use fencepost_tests::run_text;
use scenario::link::Link;
use scenario::listing::programs;

use crate::accessibility::findings;
use crate::banner::Host;
use crate::driver::{dist, in_browser};
use crate::page::Page;
use crate::site::Site;

const LINES: &str = ".listing code";

fn job() -> Document {
    let mut system = System::new(Workload::Job);
    "<i>emails sent".clone_into(&mut system.does);
    system.document().unwrap()
}

async fn open(page: &Page, document: &Document) {
    let link = Link { text: Some(document.to_toml()), ..Link::default() };
    page.open(&format!("?search#{}", link.fragment())).await;
    shows(page, document).await;
}

async fn shows(page: &Page, document: &Document) {
    let lines = programs(document, &document.scenario().unwrap()).remove(0).lines;
    let texts: Vec<String> = lines.into_iter().map(|line| line.text).collect();
    page.wait_for("the listing", &texts, async || page.texts(LINES).await).await;
    page.says(&run_text(&document.to_toml()).focus.summary).await;
}

#[test]
fn a_check_is_added_and_the_program_is_edited_with_keys_and_in_setup() {
    in_browser("program", Site::of(dist()), async |page| {
        open(&page, &job()).await;
        pause_after_a_new_check(&page).await;
        try_without_the_assumption(&page).await;
        edit_with_keys(&page).await;
        add_an_equal_worker(&page).await;
        reach_the_listing_on_a_phone(&page).await;
    });
}

async fn pause_after_a_new_check(page: &Page) {
    page.click("[data-line='4'] > button").await;
    // The highlight outlasts the results that arrive later, and axe sees them too.
    page.has_checked_other_faults(Host::Page).await;
    page.element(".visit").await;
    page.click("[data-do='add']").await;
    assert_eq!(findings(page).await, [""; 0]);
    page.click(".new-steps button:nth-child(2)").await;
    page.element("[data-line='5'] > button:focus").await;
    page.click("[data-line='5'] [data-do='pause']").await;
    page.element("#verdict.bad").await;
    page.element("[data-line='6'] [data-tag='write']").await;
    assert_eq!(page.attrs("[data-line='6'] [data-tag]", "data-tag").await, ["write"]);
    page.seek_start().await;
    page.element("[data-line='1'] [data-tag='worker']").await;
    page.click("#undo").await;
    page.click("#undo").await;
    shows(page, &job()).await;
}

async fn try_without_the_assumption(page: &Page) {
    page.click("#open-other-faults").await;
    // The table above the button is still growing, so a click could miss.
    page.keys(".assumption button", &Key::Enter).await;
    page.open_tab("why").await;
    page.element("#verdict.bad").await;
    page.click("#undo").await;
    shows(page, &job()).await;
}

async fn edit_with_keys(page: &Page) {
    let mut document = job();
    page.keys("[data-line='4'] > button", &Key::Enter).await;
    page.fill("[data-line='4'] .line-editor input", "soon").await;
    assert!(page.text("#refusal span").await.contains("soon"));
    shows(page, &document).await;

    page.fill(".line-editor input", "45").await;
    document.set("worker.A.program.2.steps.0.work", "45s").unwrap();
    shows(page, &document).await;
    page.keys("[data-behaviour='renew.automatic'] input", " ").await;
    document.set("worker.A.renew.automatic", "true").unwrap();
    shows(page, &document).await;

    page.keys("[data-do='up']", &Key::Enter).await;
    page.element("[data-line='3'] [data-do='up']:focus").await;
}

async fn add_an_equal_worker(page: &Page) {
    page.open_tab("setup").await;
    page.click("[aria-label='Add an equal worker']").await;
    page.wait_for("the count", &true, async || page.text("[data-count='A']").await.contains('3')).await;
    assert_eq!(page.attrs("[data-count]", "data-count").await, ["A"]);
    page.click("[data-section='worker.A'] summary").await;
    page.click("[data-section='worker.A'] details button").await;
    assert_eq!(page.value("[data-path='worker.B.start']").await, "1s");
}

async fn reach_the_listing_on_a_phone(page: &Page) {
    page.resize(360, 740).await;
    page.click("#show-program").await;
    let script = "const top = document.querySelector('.listing')?.getBoundingClientRect().top; return top > 0 && top < 300";
    page.shown("the listing", script).await;
}
