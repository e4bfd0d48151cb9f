//! Links to the open document. Invalid links and crashes lose no edits.

use fencepost_tests::{case, played};
use scenario::link::Link;

use crate::driver::{BILLING, dist, in_browser, journey, on_link, on_page};
use crate::input::PAUSE;
use crate::page::{Page, SENTENCE};
use crate::site::Site;

async fn fragment(page: &Page) -> String {
    page.run("return location.hash.slice(1)", vec![]).await.as_str().unwrap_or_default().to_owned()
}

/// The URL follows every change. It restores the document in another browser and in the open page.
#[test]
fn an_address_takes_everything_along() {
    on_page("links", async |page| {
        assert_eq!(fragment(&page).await, BILLING[1..], "the URL does not change before the first edit");
        page.click("#fence-switch").await;
        page.keys(PAUSE, "\u{e014}").await; // arrow right
        page.open_full_verdict().await;
        page.click("#detail").await;
        page.seek_end().await;
        let expected = "v=1&story=billing&at=60s&fault=a-pause&tab=why&detail=all&=store.billing.kind=unfenced&=fault.a-pause.at=4.1s";
        let expected = Link::parse(expected).unwrap().fragment();
        page.wait_for("the address", &expected, async || fragment(&page).await).await;
        let edits = [("store.billing.kind", "unfenced"), ("fault.a-pause.at", "4.1s")];

        // Another browser: the link needs no local storage.
        page.run("localStorage.clear()", vec![]).await;
        page.open(&format!("#{expected}")).await;
        page.shows_run_of("billing", None, &edits).await;
        assert_eq!(page.attr("#playhead", "aria-valuenow").await, "60000");
        assert_eq!(page.attr("#tab-why", "aria-selected").await, "true");
        page.click("#undo").await;
        page.shows_run_of("billing", None, &[]).await;
        page.click("#redo").await;

        // A link pasted into the address bar of the open page.
        page.run(
            "location.hash = '#v=1&story=redis&variant=' + arguments[0]",
            vec![case_variant("redis").into()],
        )
        .await;
        page.shows_run_of("redis", Some(&case_variant("redis")), &[]).await;
        assert_eq!(page.value("#story").await, format!("redis/{}", case_variant("redis")));
        page.run("location.hash = '#v=1&story=billing&tab=lesson'", vec![]).await;
        page.shown("the lesson", "return !document.querySelector('#lesson').hidden").await;
        assert_eq!(page.value("#story").await, "billing");
    });
}

fn case_variant(story: &str) -> String {
    case(story, None).document.variants().first().expect("the story has variants").0.clone()
}

/// A link to an incident that ends before its fault would show no damage.
#[test]
fn a_link_that_was_cut_off_says_so() {
    in_browser("cut-link", Site::of(dist()), async |page| {
        let link = Link::to_whole(&case("billing", Some("unfenced")).document).fragment();
        let cut = &link[..link.find("%5B%5Bfault").unwrap()];
        page.open(&format!("#{cut}")).await;
        assert!(page.text("#refusal span").await.contains("incomplete"));
        assert_eq!(page.value("#story").await, scenario::PAGE_CHAPTERS[0].story);
        assert_eq!(fragment(&page).await, cut, "the user can still repair the address");
    });
}

journey! {
    links_are_entered_in_the_open_page:
    back_returns_to_the_previous_scenario,
    incidents_open_from_links,
    an_instant_after_the_end_is_the_end,
}

/// Each scenario has an entry in the browser's history, with its edits. An edit has none.
async fn back_returns_to_the_previous_scenario(page: &Page) {
    let entries = async || page.number("return history.length").await;
    let before = entries().await;
    page.click("#fence-switch").await;
    page.click("#new-open").await;
    page.click("#new-create").await;
    page.click("[data-add='failover']").await;
    page.element("#failover-note").await;
    let (own, title) = (page.text(SENTENCE).await, page.text("#story b").await);
    page.choose_story("redis").await;
    page.shows_run_of("redis", None, &[]).await;
    assert_eq!(entries().await, before + 2.0);

    page.client.back().await.unwrap();
    page.wait_for("the own scenario", &title, async || page.text("#story b").await).await;
    page.says(&own).await;
    assert_eq!(page.attrs("#undo.idle", "id").await, [""; 0], "its edits can be undone");
    page.client.back().await.unwrap();
    page.shows_run_of("billing", None, &[("store.billing.kind", "unfenced")]).await;
    page.client.forward().await.unwrap();
    page.client.forward().await.unwrap();
    page.shows_run_of("redis", None, &[]).await;
    assert_eq!(entries().await, before + 2.0);

    page.click("#story").await;
    page.click("#gallery-recent button").await;
    page.says(&own).await;
}

#[test]
fn back_returns_to_the_page_without_a_link() {
    on_link("back-bare", "", async |page| {
        page.run("location.hash = 'v=1&story=redis'", vec![]).await;
        page.shows_run_of("redis", None, &[]).await;
        page.client.back().await.unwrap();
        page.shows_run_of(scenario::PAGE_CHAPTERS[0].story, None, &[]).await;
    });
}

#[test]
fn back_returns_to_a_document_that_is_too_long_for_the_address() {
    in_browser("back-long", Site::of(dist()), async |page| {
        let mut own = case("kleppmann-gc-pause", None).document;
        for nth in 0..3 {
            own.set(&format!("variant.long{nth}.about"), &"é".repeat(2_000)).unwrap();
        }
        let link = Link { text: Some(own.to_toml()), ..Link::default() }.fragment();
        assert!(link.len() > 30_000);
        page.open(&format!("#{link}")).await;
        page.choose_story("redis").await;
        page.shows_run_of("redis", None, &[]).await;
        page.client.back().await.unwrap();
        page.shows_run_of("kleppmann-gc-pause", None, &[]).await;
        assert_eq!((fragment(&page).await, page.value("#story").await), (String::new(), String::new()));
    });
}

/// An invalid link shows the reason and keeps the open document.
#[test]
fn a_bad_link_is_refused_and_nothing_is_lost() {
    on_page("bad-links", async |page| {
        page.click("#fence-switch").await;
        let edits = [("store.billing.kind", "unfenced")];
        page.shows_run_of("billing", None, &edits).await;
        for (link, why) in [
            ("v=1&story=biling", "did you mean `billing`?"),
            ("v=7&story=billing", "the link has version 7"),
            ("v=1&story=billing&=lock.ttl=never", "lock.ttl"),
            ("v=1&story=billing&-fault.nobody", "nothing to remove"),
        ] {
            page.run("location.hash = arguments[0]", vec![link.into()]).await;
            page.wait_for(link, &true, async || page.text("#refusal span").await.contains(why)).await;
            page.shows_run_of("billing", None, &edits).await;
            page.click("#refusal button").await;
        }
        // The same with a reload: the saved document opens.
        page.open("#v=1&story=biling").await;
        page.wait_for("why", &true, async || {
            page.text("#refusal span").await.contains("did you mean `billing`?")
        })
        .await;
        page.shows_run_of("billing", None, &edits).await;
        // A valid link keeps the saved document as a branch of the history.
        page.open("#v=1&story=billing&=fault.a-pause.for=8s").await;
        page.shows_run_of("billing", None, &[("fault.a-pause.for", "8s")]).await;
        page.open_tab("tries").await;
        page.wait_for("both", &true, async || {
            page.texts("#tries .tries b")
                .await
                .contains(&"Store billing: kind fenced row → unfenced".to_owned())
        })
        .await;
        page.click("[data-revision='1'] .row-button").await;
        page.shows_run_of("billing", None, &edits).await;
    });
}

/// Variants of the user's own document can be selected, and the address opens the selected one.
#[test]
fn a_variant_of_one_s_own_document_is_chosen() {
    in_browser("own-variant", Site::of(dist()), async |page| {
        let mut own = case("billing", None).document;
        own.set("title", "My own").expect("the title can be set");
        let text = Some(own.to_toml());
        page.open(&format!("#{}", Link { text, ..Link::default() }.fragment())).await;
        page.shows_run_of("billing", None, &[]).await;
        page.choose_variant("unfenced").await;
        page.shows_run_of("billing", Some("unfenced"), &[]).await;
        assert_eq!(page.variant().await, "unfenced");
        page.keys(PAUSE, "\u{e014}").await; // arrow right
        let edits = [("fault.a-pause.at", "4.1s")];
        page.shows_run_of("billing", Some("unfenced"), &edits).await;
        page.shown("the change in the address", "return location.hash.includes('a-pause.at=4.1s')").await;
        let address = fragment(&page).await;
        page.open(&format!("#{address}")).await;
        page.shows_run_of("billing", Some("unfenced"), &edits).await;
        assert_eq!(page.variant().await, "unfenced");
        page.choose_variant("").await;
        page.shows_run_of("billing", None, &[]).await;
    });
}

/// A link to an instant after the end opens at the end. An instant beyond the longest simulation is
/// rejected.
async fn an_instant_after_the_end_is_the_end(page: &Page) {
    page.enter("#v=1&story=billing&at=30m").await;
    page.shows_run_of("billing", None, &[]).await;
    assert_eq!(page.attr("#playhead", "aria-valuenow").await, "60000");
    page.enter("#v=1&story=billing&at=9999h").await;
    page.wait_for("why", &true, async || page.text("#refusal span").await.contains("9999h is too late"))
        .await;
}

/// After a panic in a simulation the page shows a link that reproduces it, and continues with the
/// last good document.
#[test]
fn a_play_that_panics_is_told_and_lost_is_nothing() {
    on_link("crash", &format!("?crash{BILLING}"), async |page| {
        page.click("#fence-switch").await;
        page.shows_run_of("billing", None, &[("store.billing.kind", "unfenced")]).await;
        page.open_tab("words").await;
        let script = "const area = document.querySelector('#document');
            area.value = area.value.replace(/title += .*/, 'title = \"crash\"');
            area.dispatchEvent(new Event('input', { bubbles: true }));";
        // The panic aborts the event handler, so the script fails.
        let _ = page.client.execute(script, vec![]).await;
        page.wait_for("the message", &true, async || {
            page.texts(".crash pre")
                .await
                .first()
                .is_some_and(|said| said.contains("`?crash` requested this panic"))
        })
        .await;
        page.screenshot("look-crash").await;
        let again = page.attr(".crash a", "href").await;
        let link = Link::parse(&again).expect("the link can be read");
        assert_eq!(
            link.document().expect("the link opens a document").get("title").as_deref(),
            Some("crash")
        );
        page.click("#go-on").await;
        page.shown("the page again", "return document.querySelector('.crash') === null && document.querySelector('#verdict .verdict-sentence') !== null").await;
        let other = played("billing", None, &[("store.billing.kind", "unfenced")]);
        page.shows_run("the last good document", &other).await;
        let _ = page.console_errors().await;
    });
}

/// A link can carry the whole file of an incident. Opens some of them.
async fn incidents_open_from_links(page: &Page) {
    let incidents = fencepost_tests::documents::in_folder("cases");
    assert!(incidents.len() > 40, "{}", incidents.len());
    for (_, document) in incidents.iter().step_by(9) {
        let link = Link::to_whole(document);
        let scenario = link.document().expect("a valid document").scenario().expect("a valid scenario");
        page.enter(&format!("#{}", link.fragment())).await;
        page.shows_run(&scenario.title, &scenario::simulate(&scenario)).await;
        page.screenshot(&format!("incident-{}", scenario.subject)).await;
    }
}
