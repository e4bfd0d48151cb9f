//! Layout in both themes and at several window sizes. Screenshots go to `target/e2e`, and two of
//! Chromium's to `docs/images`.

use std::path::PathBuf;

use scenario::link::Link;

use crate::browser::Browser;
use crate::driver::{on_page, workspace};
use crate::input::Pointer;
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
        if (e.matches('.term')) continue;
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
                page.run("document.querySelector('#export').open = true", vec![]).await;
                fits(&page, &format!("{scheme}-export-{width}x{height}")).await;
                page.run("document.querySelector('#export').open = false", vec![]).await;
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
                page.click("#gallery-open").await;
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
        page.shown(
            "the document",
            "return [...document.querySelectorAll('.events .hint')].some(e => e.textContent.length === 4000)",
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

/// On a phone the first screen shows the timeline down to the store's lane. The playback controls
/// stay visible at every scroll position.
#[test]
fn a_phone_shows_the_store_and_the_playback_at_once() {
    on_page("phone", async |page| {
        page.resize(390, 844).await;
        page.shown("the size", "return innerWidth === 390").await;
        wait_two_frames(&page).await;
        let top_of = async |css: &str| {
            page.number(&format!("return document.querySelector('{css}').getBoundingClientRect().top")).await
        };
        let lane =
            "return [...document.querySelectorAll('.caption')].find(e => e.textContent.startsWith('billing'))
            .getBoundingClientRect().bottom + 68";
        let (lane, bar) = (page.number(lane).await, top_of(".transport").await);
        assert!(lane <= bar, "the store's lane reaches down to {lane}, the playback begins at {bar}");
        for scrolled in ["0", "600", "document.body.scrollHeight"] {
            page.run(&format!("scrollTo(0, {scrolled})"), vec![]).await;
            wait_two_frames(&page).await;
            let bar = top_of(".transport").await;
            assert!((700.0..844.0).contains(&bar), "scrolled to {scrolled}, the playback is at {bar}");
        }
        let (last, bar) = (
            page.number("return document.querySelector('#state').getBoundingClientRect().bottom").await,
            top_of(".transport").await,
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
        page.click("#theme").await;
        page.wait_for("dark", &"dark".into(), async || page.attr("html", "data-theme").await).await;
        assert_ne!(page.run(ground, vec![]).await, light);
        page.open("").await;
        assert_eq!(page.attr("html", "data-theme").await, "dark");
    });
}

/// Frames of the animation in the README, and the distance of the drag between two of them in pixels.
const FRAMES: usize = 14;
const STEP: f64 = 6.0;

/// Drags the pause over its strip. With `UPDATE=1`, writes the animation for the README.
#[test]
fn a_pause_is_dragged_over_its_strip() {
    on_page("animation", async |page| {
        page.open("#v=1&story=kleppmann-gc-pause&fault=gc").await;
        page.resize(900, 900).await;
        page.shown("the strip", "return document.querySelector('.outcomes') !== null").await;
        let (verdict, timeline) = (page.seen("#verdict").await, page.seen(".stage").await);
        let height = (timeline.y + timeline.h - verdict.y) as usize;
        let pause = page.seen("[data-fault='gc']").await;
        let mut at = (pause.x + pause.w / 2.0, pause.middle().1);
        page.press(Pointer::Mouse, at).await;
        let mut frames = Vec::new();
        for _ in 0..FRAMES {
            let next = (at.0 + STEP, at.1);
            page.move_pointer(Pointer::Mouse, at, next, 2).await;
            at = next;
            wait_two_frames(&page).await;
            frames.push(cropped(
                &page.client.screenshot().await.expect("a screenshot"),
                verdict.y as usize,
                height,
            ));
        }
        page.release(Pointer::Mouse).await;
        page.says("No update was made twice. No stale write was sent, but storage would accept one.").await;
        assert_ne!(frames.first(), frames.last());
        if page.browser == Browser::Chromium && std::env::var_os("UPDATE").is_some() {
            write_animation(&workspace().join("docs/images/drag.png"), &frames);
        }
    });
}

/// A picture with three bytes for each pixel.
#[derive(PartialEq, Debug)]
struct Picture {
    width: usize,
    rgb: Vec<u8>,
}

/// Returns the rows of a screenshot from `top` on.
fn cropped(screenshot: &[u8], top: usize, height: usize) -> Picture {
    let mut reader = png::Decoder::new(std::io::Cursor::new(screenshot)).read_info().expect("a PNG");
    let mut pixels = vec![0; reader.output_buffer_size().expect("the size is known")];
    let info = reader.next_frame(&mut pixels).expect("a picture");
    let (width, samples) = (info.width as usize, info.color_type.samples());
    let rows = pixels.chunks(width * samples).skip(top).take(height);
    let rgb =
        rows.flat_map(|row| row.chunks(samples).flat_map(|pixel| pixel.iter().take(3).copied())).collect();
    Picture { width, rgb }
}

/// Writes an animated PNG. Each frame contains only the rows that differ from the previous one.
fn write_animation(file: &std::path::Path, frames: &[Picture]) {
    let first = frames.first().expect("there are frames");
    let row = first.width * 3;
    let file = std::fs::File::create(file).expect("the file can be created");
    let mut encoder = png::Encoder::new(file, first.width as u32, (first.rgb.len() / row) as u32);
    encoder.set_color(png::ColorType::Rgb);
    encoder.set_compression(png::Compression::High);
    encoder.set_animated(frames.len() as u32, 0).expect("there are frames");
    encoder.set_frame_delay(1, 4).expect("a valid delay");
    let mut writer = encoder.write_header().expect("the header is written");
    writer.write_image_data(&first.rgb).expect("the first frame is written");
    for pair in frames.windows(2) {
        let changed =
            |nth: &usize| pair[0].rgb[nth * row..(nth + 1) * row] != pair[1].rgb[nth * row..(nth + 1) * row];
        let rows = 0..first.rgb.len() / row;
        let from = rows.clone().find(changed).unwrap_or(0);
        let to = rows.rev().find(changed).unwrap_or(0) + 1;
        // The size is checked against the previous position.
        writer.set_frame_position(0, 0).expect("a valid place");
        writer.set_frame_dimension(first.width as u32, (to - from) as u32).expect("a valid size");
        writer.set_frame_position(0, from as u32).expect("a valid place");
        writer.write_image_data(&pair[1].rgb[from * row..to * row]).expect("a frame is written");
    }
    writer.finish().expect("the animation is complete");
}
