//! The page after loading, and before the program has started.

use scenario::PlannedFault;
use std::cell::RefCell;
use std::rc::Rc;

use fencepost_tests::played;
use kernel::Span;
use timeline::schedule::Schedule;

use crate::appearance::wait_two_frames;
use crate::driver::{dist, in_browser, journey};
use crate::page::Page;
use crate::site::Site;

/// On the first visit the page shows two workers, a pause and its damage. The fence switch prevents it.
#[test]
fn the_page_opens_with_damage_that_the_fence_prevents() {
    in_browser("opens", Site::of(dist()), async |page| {
        page.open("").await;
        let run = page.shows_run_of("double-charge", None, &[]).await;
        assert_eq!(page.client.title().await.unwrap(), format!("{} · Fencepost", run.scenario.title));
        assert_eq!(page.text(".takeaway").await, run.scenario.takeaway);
        assert_eq!(page.attr("#verdict", "class").await, "verdict bad");
        // The playhead starts at the decisive event.
        assert_eq!(page.attr("#playhead", "aria-valuenow").await, "17500");
        page.screenshot("opens").await;
        page.click("#fence-switch").await;
        page.shows_run_of("double-charge", None, &[("store.billing.kind", "fenced-row")]).await;
        page.wait_for("the icon", &"Write stopped:".to_owned(), async || {
            page.attr("#verdict svg", "aria-label").await
        })
        .await;
    });
}

journey! {
    the_loaded_page_has_the_story_as_elements:
    nothing_is_loaded_from_elsewhere,
    every_event_of_the_story_is_a_row_of_a_table,
    what_the_canvas_shows_is_there_as_elements_too,
}

/// The events are an HTML table: a header, and a row for each event with its instant, text and
/// process.
async fn every_event_of_the_story_is_a_row_of_a_table(page: &Page) {
    page.open_tab("events").await;
    assert_eq!(page.attrs("#events thead th", "scope").await, ["col"; 2]);
    let events = played("billing", None, &[]).events;
    assert!(events.len() >= 24, "the story has 24 numbered events");
    let instants: Vec<f64> = page
        .texts("#events tbody td:first-child")
        .await
        .iter()
        .map(|text| text.parse().expect("an instant is a number of seconds"))
        .collect();
    let true_instants: Vec<f64> =
        events.iter().map(|event| (event.at.as_micros() as f64 / 1_000.0).round() / 1_000.0).collect();
    assert_eq!(instants, true_instants);
    let run = played("billing", None, &[]).explained();
    let names: Vec<&str> = run.events.iter().map(|event| run.name(event.process)).collect();
    assert_eq!(page.attrs("#events tbody tr", "data-process").await, names);
}

/// Screen readers cannot read the canvas. So each fault is a slider with a name and a value, each
/// lane has its caption as text, and every control has a name.
async fn what_the_canvas_shows_is_there_as_elements_too(page: &Page) {
    let run = played("billing", None, &[]).explained();
    let ids: Vec<&str> = run.topology.faults.iter().map(|fault| &*fault.id).collect();
    let names: Vec<String> = run.topology.faults.iter().map(PlannedFault::noun).collect();
    assert_eq!(page.attrs("[data-fault]", "data-fault").await, ids);
    assert_eq!(page.attrs("[data-fault]", "aria-label").await, names);
    assert!(page.attrs("[data-fault]", "role").await.iter().all(|role| role == "slider"));
    assert_eq!(page.attr("[data-fault='a-pause']", "aria-valuetext").await, "A's pause from 4 s to 19 s");
    assert_eq!(page.attr("[data-fault='a-pause']", "aria-valuenow").await, "4000");
    page.click("#detail").await;
    let captions = page.texts(".caption:not(.lock) b").await;
    let members: Vec<&str> = run.topology.members.iter().map(|member| &*member.name).collect();
    // Other users of the lock service have a lane only if a fault hits them.
    assert_eq!([captions, vec![scenario::topology::OTHER_USERS.to_owned()]].concat(), members);
    let nameless = "return [...document.querySelectorAll(
            'button, select, input, [role=slider], [role=switch], [tabindex=\"0\"]')]
        .filter(e => !(e.getAttribute('aria-label') || e.getAttribute('aria-labelledby')
            || e.closest('label')?.textContent.trim() || e.textContent.trim()))
        .map(e => e.outerHTML)";
    assert_eq!(page.strings(nameless, vec![]).await, [""; 0], "these controls have no name");
}

/// The page loads everything from its own site.
async fn nothing_is_loaded_from_elsewhere(page: &Page) {
    let loaded = "return performance.getEntriesByType('resource').map(entry => entry.name)";
    let loaded = page.strings(loaded, vec![]).await;
    assert_eq!(loaded.iter().filter(|name| name.ends_with(".wasm")).count(), 1, "{loaded:?}");
    let foreign: Vec<_> = loaded.iter().filter(|name| !name.starts_with(&page.address)).collect();
    assert!(foreign.is_empty(), "{foreign:?}");
}

/// Policy that blocks the program, so that the preview stays visible.
const NO_PROGRAM: &str = "script-src 'unsafe-inline'";

/// Loads the page with the storage that an earlier visit leaves.
async fn visit_again(page: &Page) {
    page.client.goto(&page.address).await.expect("the page is served");
    page.run("localStorage.setItem('fencepost-lessons', '')", vec![]).await;
    page.client.refresh().await.expect("the page loads again");
}

/// Returns the positions of the verdict and of the timeline. (The page has no ids before the
/// program starts.)
const PLACES: &str = "return ['.verdict', '.timelines svg:not(.verdict-icon), .stage'].map(css =>
        [...document.querySelectorAll(css)].map(e => e.getBoundingClientRect()).find(r => r.width > 0))
    .flatMap(r => [r.x, r.y, r.width, r.height]).map(Math.round)";

/// Before the program starts, the page shows verdict and timeline of the first story at their final
/// positions, so that nothing moves when the program replaces them. At every width.
#[test]
fn the_preview_stands_where_the_timeline_will_be() {
    const SIZES: [(u32, u32); 5] = [(1400, 900), (1920, 1080), (1280, 720), (820, 1180), (390, 844)];
    let no_program = Site { policy: Some(NO_PROGRAM), ..Site::of(dist()) };
    let before = Rc::new(RefCell::new(Vec::new()));
    let seen = Rc::clone(&before);
    in_browser("preview", no_program, async move |page| {
        visit_again(&page).await;
        let run = played("double-charge", None, &[]).explained();
        assert_eq!(page.text(".preview .verdict-sentence").await, run.focus.summary);
        let loading = page
            .run("return document.querySelector('[role=status].loading').textContent.trim()", vec![])
            .await;
        assert_eq!(loading, "Loading\u{202f}…");
        assert_eq!(page.text(".preview .verdict-because").await, run.banner(scenario::Move::Opened).cause);
        for (scheme, (width, height)) in
            ["light", "dark"].into_iter().flat_map(|scheme| SIZES.map(|size| (scheme, size)))
        {
            page.prefer(scheme).await;
            page.client.refresh().await.expect("the page loads again");
            page.resize(width, height).await;
            page.shown("the size", &format!("return innerWidth === {width}")).await;
            // Hide the message about the missing program. It is not part of the measured layout.
            page.run("document.getElementById('not-started').hidden = true", vec![]).await;
            page.screenshot(&format!("preview-{scheme}-{width}")).await;
            let shown =
                "return [...document.querySelectorAll('.preview svg[role=img][aria-label^=Timeline]')]
                .filter(e => e.getBoundingClientRect().width > 0).length";
            assert_eq!(page.number(shown).await, 1.0, "one timeline is shown at {width}");
            let places = page.run(PLACES, vec![]).await;
            seen.borrow_mut().push(places);
        }
        // Discard the browser's error about the blocked program.
        let _ = page.console_errors().await;
    });
    in_browser("preview-replaced", Site::of(dist()), async move |page| {
        page.open("").await;
        for (nth, (width, height)) in SIZES.into_iter().enumerate() {
            page.resize(width, height).await;
            page.shown("the size", &format!("return innerWidth === {width}")).await;
            wait_two_frames(&page).await;
            let now = page.run(PLACES, vec![]).await;
            assert_eq!(before.borrow()[nth], now, "x, y, width and height of both, at {width}x{height}");
        }
    });
}

/// A link to an unchanged chapter shows its preview, and the header that the program is going to show.
#[test]
fn a_link_to_a_chapter_has_a_preview() {
    const LOOK: &str = "return [...document.querySelectorAll('.places > *, .page > .verdict')].filter(e => e.checkVisibility())
        .map(e => [e.ariaCurrent, e.matches('.place') && e.textContent, e.offsetLeft, e.offsetTop, e.offsetWidth, e.offsetHeight])";
    let looks = Rc::new(RefCell::new(Vec::new()));
    for site in [Site { policy: Some(NO_PROGRAM), ..Site::of(dist()) }, Site::of(dist())] {
        let is_blocked = site.policy == Some(NO_PROGRAM);
        let looks = Rc::clone(&looks);
        in_browser("chapter-preview", site, async move |page| {
            for chapter in scenario::PAGE_CHAPTERS {
                page.client.goto("about:blank").await.expect("about:blank loads");
                let link = format!("{}#v=1&story={}&at=2s&tab=steps", page.address, chapter.story);
                page.client.goto(&link).await.expect("the page is served");
                let banner =
                    if is_blocked { ":root:not([data-preview]) .verdict.preview" } else { "#verdict" };
                let summary = played(chapter.story, None, &[]).explained().focus.summary;
                assert_eq!(page.text(&format!("{banner} .verdict-sentence")).await, summary);
                for width in [1366, 900, 390] {
                    page.resize(width, 768).await;
                    wait_two_frames(&page).await;
                    let look = page.run(LOOK, vec![]).await;
                    looks.borrow_mut().push(look);
                }
            }
            if is_blocked {
                let _ = page.console_errors().await;
            }
        });
    }
    let looks = looks.borrow();
    let (before, after) = looks.split_at(looks.len() / 2);
    assert_eq!(before, after);
}

/// The preview of the first story is hidden if a link or saved edits open another document.
#[test]
fn the_preview_is_hidden_where_something_else_opens() {
    let no_program = Site { policy: Some(NO_PROGRAM), ..Site::of(dist()) };
    in_browser("no-preview", no_program, async |page| {
        let is_shown =
            "return document.querySelector('.timelines.preview').getBoundingClientRect().width > 0";
        let frame = "return document.querySelector('.frame').getBoundingClientRect().width > 0";
        let look = async || (page.run(is_shown, vec![]).await, page.run(frame, vec![]).await);
        page.client.goto(&page.address).await.expect("the page is served");
        page.wait_for("the preview of a first visit", &(true.into(), false.into()), look).await;
        visit_again(&page).await;
        page.wait_for("the preview", &(true.into(), false.into()), look).await;
        page.run("localStorage.setItem('fencepost-story', 'redis')", vec![]).await;
        page.client.refresh().await.expect("the page loads again");
        page.wait_for("the frame", &(false.into(), true.into()), look).await;
        page.run("localStorage.clear()", vec![]).await;
        for story in ["redis", "double-charge&variant=fenced", "double-charge&=fault.pause.at=4s"] {
            page.client.goto("about:blank").await.expect("about:blank loads");
            page.client
                .goto(&format!("{}#v=1&story={story}", page.address))
                .await
                .expect("the page is served");
            page.wait_for("the frame", &(false.into(), true.into()), look).await;
        }
        let _ = page.console_errors().await;
    });
}

/// Without the program, a first visit plays the introduction with the same captions, and ends on the result.
#[test]
fn a_first_visit_plays_before_the_program_starts() {
    let no_program = Site { policy: Some(NO_PROGRAM), ..Site::of(dist()) };
    in_browser("plays-early", no_program, async |page| {
        page.resize(1400, 900).await;
        page.client.goto(&page.address).await.expect("the page is served");
        page.shown("the start", "return document.documentElement.dataset.storyStart > 0").await;
        page.run(
            "document.getElementById('not-started').hidden = true; window.all = document.getAnimations()",
            vec![],
        )
        .await;
        let schedule = Schedule::introduction(&played("double-charge", None, &[]).explained());
        let look = "for (const animation of all) { animation.pause(); animation.currentTime = arguments[0] }
            return [...document.querySelectorAll('#captions .verdict')].filter(e => getComputedStyle(e).opacity > 0)
                .map(e => e.querySelector('.verdict-sentence').textContent)";
        for millis in [500, 5_000, 9_000, 10_700, 13_800, 16_000] {
            let elapsed = Span::from_millis(millis);
            let caption = schedule.moment(elapsed).and(schedule.caption_at(elapsed));
            assert_eq!(
                page.strings(look, vec![millis.into()]).await,
                Vec::from_iter(caption.map(|caption| &*caption.sentence))
            );
            page.screenshot(&format!("plays-early-{millis}")).await;
        }
        let _ = page.console_errors().await;
    });
}

/// If the program cannot start, the page says so.
#[test]
fn a_program_that_does_not_start_is_told() {
    let no_wasm = Site { policy: Some("script-src 'self' 'unsafe-inline'"), ..Site::of(dist()) };
    in_browser("no-start", no_wasm, async |page| {
        page.client.goto(&page.address).await.expect("the page is served");
        page.shown(
            "the reason",
            "const told = document.querySelector('#not-started');
                return !told.hidden && told.textContent.includes('Fencepost could not start. WebAssembly')",
        )
        .await;
        page.screenshot("look-no-start").await;
        page.run("window.isOld = true", vec![]).await;
        page.click("#try-again").await;
        page.shown("the next try", "return !window.isOld && !document.querySelector('#not-started')?.hidden")
            .await;
        assert!(!page.console_errors().await.is_empty(), "the browser reports it too");
    });
}
