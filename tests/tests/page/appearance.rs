//! Layout in both themes and at several window sizes. Screenshots go to `target/e2e`, and two of
//! Chromium's to `docs/images`.

use scenario::link::Link;

use crate::driver::{journey, on_link, workspace};
use crate::gallery;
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

/// With `UPDATE=1`, writes the pictures of the tour.
#[test]
fn the_first_chapter_fits_in_light_and_dark() {
    on_link("tour", "", async |page| {
        page.resize(1400, 820).await;
        for scheme in ["light", "dark"] {
            page.prefer(scheme).await;
            page.wait_for("the theme", &scheme.into(), async || page.attr("html", "data-theme").await).await;
            wait_two_frames(&page).await;
            let name = format!("page-{scheme}");
            fits(&page, &name).await;
            if page.renews_pictures() {
                let image = workspace().join(format!("docs/images/{name}.png"));
                std::fs::copy(page.save_screenshot(&name).await, image)
                    .expect("the screenshot can be copied");
            }
        }
    });
}

journey! {
    the_layout_holds_in_every_window_and_theme:
    long_words_wrap,
    a_phone_shows_the_store_and_the_playback_at_once,
    it_fits_every_window_in_light_and_dark,
    the_switch_chooses_colours_and_they_are_kept,
}

/// The page fits wide, medium and narrow windows, and its controls are large enough. The theme
/// follows the system.
async fn it_fits_every_window_in_light_and_dark(page: &Page) {
    for scheme in ["light", "dark"] {
        page.prefer(scheme).await;
        page.wait_for("the theme", &scheme.into(), async || page.attr("html", "data-theme").await).await;
        for (width, height) in SIZES {
            page.resize(width, height).await;
            page.shown("the size", &format!("return innerWidth === {width}")).await;
            let name = format!("{scheme}-{width}x{height}");
            fits(page, &name).await;
            page.click("#export summary").await;
            fits(page, &format!("{scheme}-export-{width}x{height}")).await;
            page.click("#export summary").await;
            if width == 390 {
                let whole = page.number("return document.documentElement.scrollHeight").await;
                page.resize(width, whole as u32).await;
                wait_two_frames(page).await;
                page.screenshot(&format!("{scheme}-{width}-whole")).await;
            }
        }
    }
}

/// The gallery and a lesson's question fit every window size.
#[test]
fn the_gallery_and_a_lesson_fit_every_window() {
    on_link("looks-lessons", "", async |page| {
        let fits_everywhere = async |name: &str| {
            for scheme in ["light", "dark"] {
                page.prefer(scheme).await;
                page.wait_for("the theme", &scheme.into(), async || page.attr("html", "data-theme").await)
                    .await;
                for (width, height) in SIZES {
                    page.resize(width, height).await;
                    page.shown("the size", &format!("return innerWidth === {width}")).await;
                    fits(&page, &format!("{scheme}-{name}-{width}x{height}")).await;
                }
            }
        };
        gallery::open(&page).await;
        gallery::played_through(&page).await;
        fits_everywhere("gallery").await;
        page.click("[data-story='billing'] [data-do='lesson']").await;
        page.click("#lesson-on").await;
        fits_everywhere("question").await;
        page.click("[data-do='show']").await;
        fits_everywhere("answer").await;
    });
}

/// Long words in a document wrap and do not widen the page.
async fn long_words_wrap(page: &Page) {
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
    page.enter(&format!("#{link}")).await;
    page.open_tab("why").await;
    page.shown(
        "the document",
        "return [...document.querySelectorAll('.about .editable')].some(e => e.textContent.length === 4000)",
    )
    .await;
    for (width, height) in SIZES {
        page.resize(width, height).await;
        page.shown("the size", &format!("return innerWidth === {width}")).await;
        wait_two_frames(page).await;
        let wide = page.number("return document.scrollingElement.scrollWidth").await;
        assert!(wide <= f64::from(width), "the page is {wide} pixels wide, of {width}");
    }
}

/// Asserts that no element is misplaced.
async fn fits(page: &Page, name: &str) {
    wait_two_frames(page).await;
    page.screenshot(name).await;
    assert_eq!(page.strings(FIND_MISPLACED, vec![]).await, [""; 0], "{name}");
}

/// On a phone the first screen shows the first story's timeline down to the store's lane. The playback controls
/// stay visible at every scroll position.
async fn a_phone_shows_the_store_and_the_playback_at_once(page: &Page) {
    page.enter("#v=1&story=kleppmann-gc-pause").await;
    page.resize(390, 844).await;
    page.shown("the size", "return innerWidth === 390").await;
    wait_two_frames(page).await;
    let top_of = async |css: &str| {
        page.number(&format!("return document.querySelector('{css}').getBoundingClientRect().top")).await
    };
    let lane = "return document.querySelector('.stage').getBoundingClientRect().bottom";
    let (lane, bar) = (page.number(lane).await, top_of(".dock").await);
    assert!(lane <= bar, "the store's lane reaches down to {lane}, the playback begins at {bar}");
    for scrolled in ["0", "600", "document.body.scrollHeight"] {
        page.run(&format!("scrollTo(0, {scrolled})"), vec![]).await;
        wait_two_frames(page).await;
        let bar = top_of(".dock").await;
        assert!((700.0..844.0).contains(&bar), "scrolled to {scrolled}, the playback is at {bar}");
    }
    let (last, bar) = (
        page.number("return document.querySelector('.side').getBoundingClientRect().bottom").await,
        top_of(".dock").await,
    );
    assert!(last <= bar, "the end of the page, at {last}, is covered from {bar} on");
}

/// The theme switch overrides the system's theme, also after a reload.
async fn the_switch_chooses_colours_and_they_are_kept(page: &Page) {
    page.prefer("light").await;
    page.wait_for("light", &"light".into(), async || page.attr("html", "data-theme").await).await;
    let ground = "return getComputedStyle(document.body).backgroundColor";
    let light = page.run(ground, vec![]).await;
    page.more("#theme").await;
    page.wait_for("dark", &"dark".into(), async || page.attr("html", "data-theme").await).await;
    assert_ne!(page.run(ground, vec![]).await, light);
    page.open("").await;
    assert_eq!(page.attr("html", "data-theme").await, "dark");
}
