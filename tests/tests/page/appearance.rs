//! Layout in both themes and at several window sizes. Screenshots go to `target/e2e`, and two of
//! Chromium's to `docs/images`.

use std::path::PathBuf;

use scenario::link::Link;

use crate::browser::Browser;
use crate::driver::{on_page, workspace};
use crate::page::Page;

pub(crate) const SIZES: [(u32, u32); 3] = [(1400, 900), (1024, 768), (390, 844)];

/// Returns a line for each element that leaves the window, is too small to click, or truncates its
/// text.
pub(crate) const FIND_MISPLACED: &str = "
    const wide = document.documentElement.clientWidth, found = [];
    const root = document.scrollingElement;
    if (root.scrollWidth > root.clientWidth) found.push(`the page is ${root.scrollWidth} wide, of ${wide}`);
    for (const e of document.querySelectorAll('button, select, input, #playhead, .fault, .verdict-sentence, h2')) {
        // In the gallery the whole card is the button.
        const r = (e.closest('.story-card h4')?.parentElement ?? e).getBoundingClientRect();
        const scrolls = e.closest('.scroller, .playhead');
        if (r.width === 0 || !e.checkVisibility() || e.closest('[hidden], .visually-hidden, .absent')) continue;
        const name = e.id || e.dataset.fault || e.dataset.field || e.getAttribute('aria-label') || e.textContent.trim();
        if (!scrolls && (r.left < -0.5 || r.right > wide + 0.5))
            found.push(`${name} reaches from ${r.left} to ${r.right}, of ${wide}`);
        // A target within a sentence can be smaller (WCAG 2.5.8).
        if (e.matches('.link')) continue;
        if (e.matches('button, select, .fault') && !scrolls && (r.width < 24 || r.height < 24))
            found.push(`${name} is only ${r.width} by ${r.height}`);
        if (wide < 500 && e.matches('button, select, [type=text]') && !scrolls && r.height < 40)
            found.push(`${name} is only ${r.height} high, for a finger`);
        const text = e.matches('select') ? e.selectedOptions[0]?.text : e.placeholder;
        if (text && e.matches('select, :placeholder-shown')) {
            const style = getComputedStyle(e), pen = document.createElement('canvas').getContext('2d');
            const as = e.matches('select') ? style : getComputedStyle(e, '::placeholder');
            pen.font = `${as.fontWeight} ${as.fontSize} ${as.fontFamily}`;
            const arrow = e.matches('select') ? 16 : 0;
            // Browsers disagree on whether a field's clientWidth includes the padding.
            const sides = ['borderLeftWidth', 'borderRightWidth', 'paddingLeft', 'paddingRight'];
            const room = sides.reduce((left, side) => left - parseFloat(style[side]), e.offsetWidth) - arrow;
            if (pen.measureText(text).width > room + 1) found.push(`${name} has ${room} for: ${text}`);
        }
    }
    return found";

pub(crate) async fn wait_two_frames(page: &Page) {
    // Two frames: one for the new size, one for what is painted because of it.
    let script =
        "const done = arguments[0]; requestAnimationFrame(() => requestAnimationFrame(() => done()))";
    page.client.execute_async(script, vec![]).await.expect("the browser draws frames");
}

/// The page fits wide, medium and narrow windows, and its controls are large enough. The theme
/// follows the system.
#[test]
fn it_fits_every_window_in_light_and_dark() {
    on_page("looks", async |page| {
        for scheme in ["light", "dark"] {
            page.prefer(scheme).await;
            page.wait_for("the theme", &scheme.into(), async || page.attr("html", "data-theme").await).await;
            for (width, height) in SIZES {
                page.resize(width, height).await;
                page.shown("the size", &format!("return innerWidth === {width}")).await;
                let screenshot = fits(&page, &format!("{scheme}-{width}x{height}")).await;
                let is_wanted = page.browser == Browser::Chromium && std::env::var_os("UPDATE").is_some();
                if width == 1400 && is_wanted {
                    let images = workspace().join("docs/images");
                    std::fs::create_dir_all(&images).expect("the folder can be created");
                    std::fs::copy(&screenshot, images.join(format!("page-{scheme}.png")))
                        .expect("the screenshot can be copied");
                }
                page.click("#export summary").await;
                fits(&page, &format!("{scheme}-export-{width}x{height}")).await;
                page.click("#export summary").await;
                if width == 390 {
                    let whole = page.number("return document.documentElement.scrollHeight").await;
                    page.resize(width, whole as u32).await;
                    wait_two_frames(&page).await;
                    page.screenshot(&format!("{scheme}-{width}-whole")).await;
                }
            }
        }
    });
}

/// The gallery and a lesson's question fit every window size.
#[test]
fn the_gallery_and_a_lesson_fit_every_window() {
    on_page("looks-lessons", async |page| {
        for scheme in ["light", "dark"] {
            page.prefer(scheme).await;
            page.wait_for("the theme", &scheme.into(), async || page.attr("html", "data-theme").await).await;
            for (width, height) in SIZES {
                page.resize(width, height).await;
                page.shown("the size", &format!("return innerWidth === {width}")).await;
                page.click("#story").await;
                page.shown(
                    "a verdict on each card",
                    "const all = [...document.querySelectorAll('.story-verdict')]; return all.length > 0 && all.every(e => e.textContent)",
                )
                .await;
                fits(&page, &format!("{scheme}-gallery-{width}x{height}")).await;
                page.click("[data-story='billing'] [data-do='lesson']").await;
                page.click("#lesson-on").await;
                fits(&page, &format!("{scheme}-question-{width}x{height}")).await;
                page.click("[data-do='show']").await;
                fits(&page, &format!("{scheme}-answer-{width}x{height}")).await;
                page.run("localStorage.removeItem('fencepost-lessons')", vec![]).await;
                page.client.refresh().await.expect("the page loads again");
                page.shown("the page", "return document.querySelector('#verdict') !== null").await;
            }
        }
    });
}

/// Long words in a document wrap and do not widen the page.
#[test]
fn long_words_wrap() {
    let word = |length| "W".repeat(length);
    let text = format!(
        "version = 1\ntitle = \"{}\"\nabout = \"{}\"\nduration = \"20s\"\nlock = {{ kind = \"etcd\" }}\n\
         store = [{{ name = \"disk\", kind = \"fenced-row\", effect = {{ noun = \"{many}\", verb = \"{many}\" }} }}]\n\
         worker = [{{ name = \"A\", program = [{{ acquire = \"job\" }}, {{ write = \"disk\" }}] }}]\n\
         variant = {{ {many} = {{ about = \"{many}\" }} }}\n",
        word(200),
        word(4_000),
        many = word(64),
    );
    let link = Link { text: Some(text), ..Link::default() }.fragment();
    on_page("looks-long-words", async move |page| {
        page.client.goto("about:blank").await.expect("about:blank loads");
        page.open(&format!("#{link}")).await;
        page.open_tab("why").await;
        page.shown(
            "the document",
            "return [...document.querySelectorAll('.about .editable')].some(e => e.textContent.length === 4000)",
        )
        .await;
        for (width, height) in SIZES {
            page.resize(width, height).await;
            page.shown("the size", &format!("return innerWidth === {width}")).await;
            wait_two_frames(&page).await;
            let wide = page.number("return document.scrollingElement.scrollWidth").await;
            assert!(wide <= f64::from(width), "the page is {wide} pixels wide, of {width}");
        }
    });
}

/// Takes a screenshot and asserts that no element is misplaced.
async fn fits(page: &Page, name: &str) -> PathBuf {
    wait_two_frames(page).await;
    let misplaced = page.strings(FIND_MISPLACED, vec![]).await;
    let screenshot = page.screenshot(name).await;
    assert_eq!(misplaced, [""; 0], "see {}", screenshot.display());
    screenshot
}

/// On a phone the first screen shows the first story's timeline down to the store's lane. The playback controls
/// stay visible at every scroll position.
#[test]
fn a_phone_shows_the_store_and_the_playback_at_once() {
    on_page("phone", async |page| {
        page.open("#v=1&story=kleppmann-gc-pause").await;
        page.resize(390, 844).await;
        page.shown("the size", "return innerWidth === 390").await;
        wait_two_frames(&page).await;
        let top_of = async |css: &str| {
            page.number(&format!("return document.querySelector('{css}').getBoundingClientRect().top")).await
        };
        let lane = "return document.querySelector('.stage').getBoundingClientRect().bottom";
        let (lane, bar) = (page.number(lane).await, top_of(".dock").await);
        assert!(lane <= bar, "the store's lane reaches down to {lane}, the playback begins at {bar}");
        for scrolled in ["0", "600", "document.body.scrollHeight"] {
            page.run(&format!("scrollTo(0, {scrolled})"), vec![]).await;
            wait_two_frames(&page).await;
            let bar = top_of(".dock").await;
            assert!((700.0..844.0).contains(&bar), "scrolled to {scrolled}, the playback is at {bar}");
        }
        let (last, bar) = (
            page.number("return document.querySelector('.side').getBoundingClientRect().bottom").await,
            top_of(".dock").await,
        );
        assert!(last <= bar, "the end of the page, at {last}, is covered from {bar} on");
    });
}

/// The theme switch overrides the system's theme, also after a reload.
#[test]
fn the_switch_chooses_colours_and_they_are_kept() {
    on_page("theme", async |page| {
        page.prefer("light").await;
        page.wait_for("light", &"light".into(), async || page.attr("html", "data-theme").await).await;
        let ground = "return getComputedStyle(document.body).backgroundColor";
        let light = page.run(ground, vec![]).await;
        page.more("#theme").await;
        page.wait_for("dark", &"dark".into(), async || page.attr("html", "data-theme").await).await;
        assert_ne!(page.run(ground, vec![]).await, light);
        page.open("").await;
        assert_eq!(page.attr("html", "data-theme").await, "dark");
    });
}
