//! The charts show the clocks and leases of a native run of the same document. They are drawn only
//! while their tab is open.

use fencepost_tests::played;
use scenario::Run;
use scenario::series::{clocks, describe_clocks, describe_lease, leases};
use serde_json::json;

use crate::appearance::{FIND_MISPLACED, SIZES, wait_two_frames};
use crate::driver::{BILLING, journey, on_link};
use crate::input::Pointer;
use crate::page::Page;

const CLOCKS: &str = "#chart-clocks";
const LEASES: &str = "#chart-leases";

/// Returns the number of painted pixels of a canvas.
async fn painted(page: &Page, chart: &str) -> u64 {
    let script = "const c = document.querySelector(arguments[0] + ' canvas');
        if (!c.width || !c.height) return 0;
        const { data } = c.getContext('2d').getImageData(0, 0, c.width, c.height);
        let painted = 0;
        for (let i = 3; i < data.length; i += 4) painted += data[i] > 0;
        return painted";
    page.run(script, vec![chart.into()]).await.as_u64().expect("a count")
}

async fn is_drawn(page: &Page, chart: &str) {
    page.wait_for(&format!("{chart} drawn"), &true, async || painted(page, chart).await > 2_000).await;
}

/// Returns the content of a canvas as a data URL.
async fn image(page: &Page, chart: &str) -> String {
    let script = "return document.querySelector(arguments[0] + ' canvas').toDataURL()";
    page.run(script, vec![chart.into()]).await.as_str().expect("a data URL").to_owned()
}

/// Returns the horizontal position of an instant of the billing story, which lasts a minute.
async fn x_of(page: &Page, chart: &str, second: f64) -> f64 {
    let place = page.place(chart).await;
    // The plot's margins: 64 px on the left for labels, 14 px on the right.
    place.x + 64.0 + second / 60.0 * (place.w - 64.0 - 14.0)
}

/// Returns red, green, blue and opacity near the top of the lease chart, where only shaded areas
/// are.
async fn shade(page: &Page, second: f64) -> [u64; 4] {
    let (place, x) = (page.place(LEASES).await, x_of(page, LEASES, second).await);
    let script = "const c = document.querySelector(arguments[0] + ' canvas');
        return [...c.getContext('2d').getImageData(arguments[1], 10, 1, 1).data]";
    let at = (x - place.x).round();
    serde_json::from_value(page.run(script, vec![LEASES.into(), json!(at)]).await).expect("four numbers")
}

/// Returns the expected items of the list below the clock chart.
fn clocks_said(run: &Run, hosts: &[&str]) -> Vec<String> {
    let all = clocks(run);
    let said = |host: &&str| {
        let clocks = all.iter().find(|clocks| &*clocks.name == *host).expect("the story has the host");
        format!("{host} {}", describe_clocks(clocks))
    };
    hosts.iter().map(said).collect()
}

fn leases_said(run: &Run) -> Vec<String> {
    let said = |lines: &scenario::series::LeaseSeries| {
        format!("{} {}", run.name(lines.worker), describe_lease(lines, &run.topology))
    };
    leases(run).iter().map(said).collect()
}

async fn says_clocks(page: &Page, run: &Run, hosts: &[&str]) {
    let expected = clocks_said(run, hosts);
    page.wait_for("the clocks in words", &expected, async || page.texts("#clocks-said li").await).await;
}

async fn says_leases(page: &Page, run: &Run) {
    let expected = leases_said(run);
    page.wait_for("the leases in words", &expected, async || page.texts("#leases-said li").await).await;
}

journey! {
    the_charts_follow_the_run_and_the_window:
    charts_show_clocks_and_leases_and_say_them_in_words,
    a_click_on_a_chart_moves_the_playhead_and_draws_nothing,
    words_on_charts_can_be_read,
    charts_fit_every_window,
}

/// The tab shows both charts with text descriptions. The check boxes and another variant redraw
/// them.
async fn charts_show_clocks_and_leases_and_say_them_in_words(page: &Page) {
    page.open_tab("charts").await;
    is_drawn(page, CLOCKS).await;
    is_drawn(page, LEASES).await;
    let run = played("billing", None, &[]);
    says_clocks(page, &run, &["A", "B", "C"]).await;
    says_leases(page, &run).await;
    let a = page.text("#leases-said li").await;
    assert!(a.contains("valid for the holder only: 13 s to 19 s (6 s)"), "{a}");
    let described = page.attr("#chart-leases canvas", "aria-describedby").await;
    assert_eq!(described, "leases-said", "the list describes the canvas");

    // 16 s: only A believes in its lease. 26 s: only the lock service has B's lease. 36 s: no
    // lease.
    let [red, green, _, opacity] = shade(page, 16.0).await;
    assert!(opacity > 20 && red > green + 60, "red {red}, green {green}, opacity {opacity}");
    let [red, green, _, opacity] = shade(page, 26.0).await;
    assert!(opacity > 20 && red.abs_diff(green) < 40, "red {red}, green {green}, opacity {opacity}");
    assert_eq!(shade(page, 36.0).await[3], 0);

    let before = image(page, CLOCKS).await;
    page.click("#charts [aria-label='n1']").await;
    says_clocks(page, &run, &["n1", "A", "B", "C"]).await;
    page.click("#charts [aria-label='B']").await;
    says_clocks(page, &run, &["n1", "A", "C"]).await;
    wait_two_frames(page).await;
    let without = image(page, CLOCKS).await;
    assert_ne!(without, before, "B's clock is hidden");
    page.click("#charts [aria-label='show clock time']").await;
    wait_two_frames(page).await;
    assert_ne!(image(page, CLOCKS).await, without, "readings rise with time");

    let before = image(page, LEASES).await;
    page.choose_variant("wall-clock").await;
    let run = page.shows_run_of("billing", Some("wall-clock"), &[]).await;
    says_leases(page, &run).await;
    wait_two_frames(page).await;
    assert_ne!(image(page, LEASES).await, before);
}

/// A click moves the playhead and its line over both charts, without redrawing them.
async fn a_click_on_a_chart_moves_the_playhead_and_draws_nothing(page: &Page) {
    page.open_tab("charts").await;
    for (chart, second) in [(CLOCKS, 30.0), (LEASES, 13.0)] {
        is_drawn(page, chart).await;
        let before = image(page, chart).await;
        let (place, x) = (page.place(chart).await, x_of(page, chart, second).await);
        page.press(Pointer::Mouse, (x, place.middle().1)).await;
        page.release(Pointer::Mouse).await;
        let near = async || {
            let at: f64 = page.attr("#playhead", "aria-valuenow").await.parse().expect("a number");
            (at / 1_000.0 - second).abs() < 0.15
        };
        page.wait_for("the playhead", &true, near).await;
        for chart in [CLOCKS, LEASES] {
            let line = page.place(&format!("{chart} .chart-playhead")).await.middle().0;
            let x = x_of(page, chart, second).await;
            assert!((line - x).abs() < 3.0, "the line over {chart} is at {line}, not at {x}");
        }
        assert_eq!(image(page, chart).await, before, "only the line moved");
    }
}

/// Records each text that is written on a chart, with its position, until the chart is cleared.
const WRITTEN: &str = "
    window.written = new Map();
    const pen = CanvasRenderingContext2D.prototype, { fillText, clearRect } = pen;
    pen.clearRect = function (x, y, w, h) {
        if (w >= this.canvas.width && h >= this.canvas.height) window.written.set(this.canvas.parentElement.id, []);
        return clearRect.call(this, x, y, w, h);
    };
    pen.fillText = function (text, x, y) {
        const m = this.measureText(text), all = window.written.get(this.canvas.parentElement.id);
        all?.push({ text, left: x - m.actualBoundingBoxLeft, right: x + m.actualBoundingBoxRight, end: this.canvas.width,
            top: y - m.actualBoundingBoxAscent, bottom: y + m.actualBoundingBoxDescent });
        return fillText.call(this, text, x, y);
    }";

/// Returns the recorded texts that overlap or are cut off.
const UNREADABLE: &str = "
    const found = [], of = ['chart-clocks', 'chart-leases'];
    for (const all of of.map(chart => window.written.get(chart))) {
        all.forEach((a, nth) => {
            if (a.left < -0.5 || a.right > a.end + 0.5) found.push(`${a.text} is cut off`);
            for (const b of all.slice(nth + 1))
                if (a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom)
                    found.push(`${a.text} and ${b.text} lie over each other`);
        });
    }
    return found";

/// At every width, no label is cut off or overlaps another. Leases that end together share a label.
async fn words_on_charts_can_be_read(page: &Page) {
    page.run(WRITTEN, vec![]).await;
    page.open_tab("charts").await;
    for (width, height) in SIZES {
        page.resize(width, height).await;
        page.shown("the size", &format!("return innerWidth === {width}")).await;
        for story in ["felix", "sweeper-storm", "billing"] {
            page.enter(&format!("#v=1&story={story}")).await;
            page.says(&played(story, None, &[]).focus.summary).await;
            wait_two_frames(page).await;
            page.screenshot(&format!("charts-words-{story}-{width}")).await;
            let unreadable = page.strings(UNREADABLE, vec![]).await;
            assert_eq!(unreadable, [""; 0], "{story} at {width}");
        }
        let words = "return window.written.get('chart-clocks').map(word => word.text).filter(text => /[a-z]{4}/.test(text))";
        assert_eq!(page.strings(words, vec![]).await, ["deadline 13 s", "deadline 29.5 s", "stop 11 s"]);
    }
}

/// Charts are not drawn while their tab is closed. While it is open, each change draws each chart
/// once.
#[test]
fn charts_are_drawn_only_while_they_are_looked_at() {
    on_link("charts-closed", &format!("?measure{BILLING}"), async |page| {
        let drawn = async || {
            wait_two_frames(&page).await;
            page.number("return performance.getEntriesByName('chart', 'measure').length").await
        };
        page.click("#fence-switch").await;
        assert_eq!(drawn().await, 0.0, "the tab is closed");
        page.open_tab("charts").await;
        is_drawn(&page, LEASES).await;
        let opened = drawn().await;
        page.click("#step-on").await;
        page.click("#step-on").await;
        assert_eq!(drawn().await, opened, "scrubbing draws nothing");
        let light = image(&page, LEASES).await;
        page.more("#theme").await;
        assert_eq!(drawn().await, opened + 2.0, "the theme's change draws each chart once");
        assert_ne!(image(&page, LEASES).await, light);
        page.open_tab("now").await;
        page.more("#theme").await;
        page.click("#fence-switch").await;
        page.resize(1024, 768).await;
        page.shown("the size", "return innerWidth === 1024").await;
        assert_eq!(drawn().await, opened + 2.0, "the tab is closed again");
    });
}

/// The charts fit every window size in both themes, at the screen's resolution.
async fn charts_fit_every_window(page: &Page) {
    page.open_tab("charts").await;
    for scheme in ["light", "dark"] {
        page.prefer(scheme).await;
        page.wait_for("the theme", &scheme.into(), async || page.attr("html", "data-theme").await).await;
        for (width, height) in SIZES {
            page.resize(width, height).await;
            page.shown("the size", &format!("return innerWidth === {width}")).await;
            wait_two_frames(page).await;
            is_drawn(page, LEASES).await;
            page.run("document.querySelector('.side').scrollIntoView()", vec![]).await;
            // A chart gets its new size some frames after the window, and again if a scroll bar appears.
            for chart in [CLOCKS, LEASES] {
                let has_all_pixels = format!(
                    "const canvas = document.querySelector('{chart} canvas');
                    return Math.round(canvas.getBoundingClientRect().width) === canvas.width"
                );
                page.shown(&format!("{chart} at {width}"), &has_all_pixels).await;
            }
            let misplaced = async || page.strings(FIND_MISPLACED, vec![]).await;
            page.wait_for(&format!("nothing misplaced at {width}x{height}"), &Vec::new(), misplaced).await;
            page.screenshot(&format!("charts-{scheme}-{width}x{height}")).await;
        }
    }
}
