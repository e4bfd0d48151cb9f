//! Figures embedded in other pages: the examples of `npm/examples` on a plain web server, and error
//! cases.

use std::env;
use std::path::PathBuf;

use fencepost_tests::played;
use serde_json::{Value, json};

use crate::accessibility::findings;
use crate::appearance::wait_two_frames;
use crate::banner::Host;
use crate::driver::{in_browser, workspace};
use crate::input::Pointer;
use crate::page::{Page, Rect};
use crate::site::Site;

/// The strictest content security policy that allows a figure: no inline scripts and no inline
/// styles.
pub(crate) const POLICY: &str = "default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; style-src 'self'; connect-src 'self'; frame-src 'self'; img-src 'self'";

/// Returns a built example with the npm package.
fn example(name: &str) -> Site {
    let built =
        env::var_os("FENCEPOST_EXAMPLES").map_or_else(|| workspace().join("target/examples"), PathBuf::from);
    Site::of(built.join(name))
}

/// Returns the folder of the built book.
pub(crate) fn book() -> PathBuf {
    env::var_os("FENCEPOST_BOOK").map_or_else(|| workspace().join("target/book"), PathBuf::from)
}

/// Returns the plain HTML example under the strictest policy.
pub(crate) fn html() -> Site {
    Site { policy: Some(POLICY), ..example("html") }
}

/// Opens a page of the site.
pub(crate) async fn go(page: &Page, path: &str) {
    page.resize(1000, 900).await;
    page.client.goto(&format!("{}{path}", page.address)).await.expect("the page is served");
}

/// Returns the text of an element in a figure; empty until the figure is live.
pub(crate) async fn text_in(page: &Page, nth: usize, css: &str) -> String {
    let script = "const figure = document.querySelectorAll('fence-post')[arguments[0]];
        return figure?.shadowRoot?.querySelector(arguments[1])?.textContent.trim() ?? ''";
    page.run(script, vec![nth.into(), css.into()]).await.as_str().unwrap_or_default().to_owned()
}

/// Waits until a figure shows the verdict of a native run of the same document.
pub(crate) async fn shows_run_of(
    page: &Page,
    nth: usize,
    story: &str,
    variant: Option<&str>,
    edits: &[(&str, &str)],
) {
    let run = played(story, variant, edits).explained();
    let what = format!("figure {nth}, {story} {variant:?} {edits:?}");
    page.shows_banner_of(Host::Figure(nth), &what, &run).await;
}

/// Scrolls an element of a figure into view and returns its position.
pub(crate) async fn place_in(page: &Page, nth: usize, css: &str) -> Rect {
    page.has_no_stage(".gliding").await;
    let script = "const e = document.querySelectorAll('fence-post')[arguments[0]].shadowRoot.querySelector(arguments[1]);
        e.scrollIntoView({ block: 'center', behavior: 'instant' });
        const r = e.getBoundingClientRect();
        return [r.x, r.y, r.width, r.height]";
    let answer = page.run(script, vec![nth.into(), css.into()]).await;
    let [x, y, w, h] = serde_json::from_value(answer).expect("a rectangle has four numbers");
    Rect { x, y, w, h }
}

/// Returns how often a file was loaded.
pub(crate) async fn loads(page: &Page, name: &str) -> f64 {
    let script =
        "return performance.getEntriesByType('resource').filter(e => e.name.endsWith(arguments[0])).length";
    page.run(script, vec![name.into()]).await.as_f64().expect("a number")
}

#[test]
fn figures_load_when_they_are_seen_and_stay_apart() {
    in_browser("embeds", html(), async |page| {
        go(&page, "").await;
        two_figures_of_a_page_share_a_program_and_nothing_else(&page).await;
        a_figure_waits_until_it_is_seen(&page).await;
    });
}

#[test]
fn a_figure_follows_its_attributes_and_its_container() {
    in_browser("embeds-attributes", html(), async |page| {
        go(&page, "").await;
        a_figure_shows_now_on_request(&page).await;
        a_figure_hides_its_result_until_the_page_reveals_it(&page).await;
        a_fault_follows_the_pointer_in_a_scaled_container(&page).await;
    });
}

/// Each part replaces the content of the host page.
#[test]
fn figures_are_added_by_scripts() {
    in_browser("embeds-added", html(), async |page| {
        go(&page, "").await;
        figures_without_content_keep_their_place(&page).await;
        a_figure_that_cannot_be_shown_says_why(&page).await;
        the_parts_of_a_link_apply_to_an_own_document(&page).await;
        the_documented_quiz_accepts_the_right_answer(&page).await;
        a_scaled_figure_keeps_its_height_and_a_swipe_moves_no_fault(&page).await;
    });
}

/// The attribute `now` adds the picture of the system, which follows the playhead.
async fn a_figure_shows_now_on_request(page: &Page) {
    shows_run_of(page, 0, "billing", None, &[]).await;
    assert_eq!(text_in(page, 0, "#now-text").await, "");
    let figure = "const figure = document.querySelector('fence-post'); ";
    page.run(&format!("{figure} figure.setAttribute('now', ''); figure.seek(14_000_000)"), vec![]).await;
    let at = kernel::SimTime::from_millis(14_000);
    let expected =
        scenario::system::view(&played("billing", None, &[]).explained(), at, false).lines().join(" ");
    page.wait_for("Now", &expected, async || text_in(page, 0, "#now-text").await).await;
    page.screenshot("look-figure-now").await;
    page.run(&format!("{figure} figure.removeAttribute('now')"), vec![]).await;
    page.wait_for("no Now", &String::new(), async || text_in(page, 0, "#now-text").await).await;
}

/// The host page hides the result until it reveals it. It gets the verdict before.
async fn a_figure_hides_its_result_until_the_page_reveals_it(page: &Page) {
    shows_run_of(page, 0, "billing", None, &[]).await;
    let figure = "const figure = document.querySelector('fence-post'); ";
    page.run(&format!("{figure} figure.setAttribute('hide-after', '4s')"), vec![]).await;
    let hidden = "What happens next?".to_owned();
    page.wait_for("the question", &hidden, async || text_in(page, 0, ".verdict-sentence").await).await;
    let state = format!("{figure} return [figure.verdict.tone, figure.at_us]");
    page.wait_for("the search", &json!(["good", 4_000_000]), async || page.run(&state, vec![]).await).await;
    // The playhead cannot pass the instant.
    page.run(&format!("{figure} figure.seek(30_000_000)"), vec![]).await;
    assert_eq!(page.run(&state, vec![]).await, json!(["good", 4_000_000]));
    page.run(&format!("{figure} figure.reveal()"), vec![]).await;
    shows_run_of(page, 0, "billing", None, &[]).await;
}

/// Two figures under the strictest policy, an element and a code block, share a program. A drag in
/// one does not change the other.
async fn two_figures_of_a_page_share_a_program_and_nothing_else(page: &Page) {
    shows_run_of(page, 0, "billing", None, &[]).await;
    // The second figure loads when it is scrolled into view.
    page.run("document.querySelectorAll('fence-post')[1].scrollIntoView()", vec![]).await;
    shows_run_of(page, 1, "billing", Some("unfenced"), &[]).await;
    assert_eq!(loads(page, "figure_bg.wasm").await, 1.0);

    let pause = place_in(page, 1, "[data-fault='a-pause']").await;
    let (from, second) = (pause.middle(), pause.w / 15.0);
    page.press(Pointer::Mouse, from).await;
    page.move_pointer(Pointer::Mouse, from, (from.0 - 0.6 * second, from.1), 6).await;
    let moved = "return document.querySelectorAll('fence-post')[1].link";
    let link = page.run(moved, vec![]).await.as_str().unwrap_or_default().to_owned();
    page.release(Pointer::Mouse).await;
    let (_, at) = link.split_once("=fault.a-pause.at=").unwrap_or_else(|| panic!("{link}"));
    let at = at.split('&').next().unwrap_or_default();
    shows_run_of(page, 1, "billing", Some("unfenced"), &[("fault.a-pause.at", at)]).await;
    shows_run_of(page, 0, "billing", None, &[]).await;

    // Keys move a fault of the first figure, and the host page keeps the focus on the figure's
    // element.
    let press = "const fault = document.querySelector('fence-post').shadowRoot.querySelector('[data-fault=a-pause]');
        fault.focus();
        fault.dispatchEvent(new KeyboardEvent('keydown', { key: 'ArrowRight', bubbles: true, composed: true }));
        return document.activeElement.localName";
    assert_eq!(page.run(press, vec![]).await, "fence-post");
    shows_run_of(page, 0, "billing", None, &[("fault.a-pause.at", "4.1s")]).await;

    // With a selected fault, a figure shows the outcomes of its start times.
    let unfenced = "v=1&story=billing&variant=unfenced&fault=a-pause";
    page.run("document.querySelectorAll('fence-post')[1].link = arguments[0]", vec![unfenced.into()]).await;
    page.wait_for("the band", &true, async || {
        text_in(page, 1, "#outcomes-text").await.contains("charged twice from")
    })
    .await;
    page.screenshot("embeds-strip").await;

    // Styles do not leak between the figure and the host page.
    let leaks = "const style = (e) => getComputedStyle(e);
        const figure = document.querySelector('fence-post').shadowRoot;
        return [document.adoptedStyleSheets.length, document.querySelectorAll('style, link[rel=stylesheet]').length,
            style(document.querySelector('p')).fontFamily.includes('Georgia'),
            style(figure.querySelector('.verdict-sentence')).fontFamily.includes('Georgia'),
            style(figure.querySelector('.verdict-sentence')).letterSpacing,
            style(figure.querySelector('#refusal .refusal')).display]";
    let seen = page.run(leaks, vec![]).await;
    assert_eq!(seen, json!([0, 1, true, false, "-0.17px", "none"]));
    page.screenshot("embeds").await;
}

/// A figure loads when it comes into view. A removed figure releases its listeners.
async fn a_figure_waits_until_it_is_seen(page: &Page) {
    // A figure that is added later and in view shows that the first one has had its turn.
    let add = "const space = document.createElement('div');
        space.style.height = '4000px';
        [window.far, window.near] = [0, 1].map(() => document.createElement('fence-post'));
        for (const figure of [far, near]) figure.setAttribute('story', 'redis');
        document.body.append(space, far);
        document.body.prepend(near);
        scrollTo(0, 0)";
    page.run(add, vec![]).await;
    page.shown("the figure in view", "return near.isLive").await;
    wait_two_frames(page).await;
    assert_eq!(page.run("near.remove(); return far.isLive", vec![]).await, false);
    page.run("document.querySelectorAll('fence-post')[2].scrollIntoView()", vec![]).await;
    shows_run_of(page, 2, "redis", None, &[]).await;
    // Removing a figure during playback stops it and does not affect the other figures.
    let start = page.number("far.seek(0); far.play(1); return far.at_us").await;
    page.shown("the playback", &format!("return far.at_us > {start}")).await;
    page.run("far.remove()", vec![]).await;
    page.shown(
        "an empty figure",
        "return !far.isLive && far.shadowRoot.querySelector('.fence-post') === null",
    )
    .await;
    wait_two_frames(page).await;
    assert_eq!(page.run("return document.querySelector('fence-post').isLive", vec![]).await, true);
    // A removed figure has no listeners on the window.
    let listening = "const [add, remove] = [window.addEventListener, window.removeEventListener];
        window.left = 0;
        window.addEventListener = function (type, ...rest) { window.left += type === 'resize'; return add.call(this, type, ...rest); };
        window.removeEventListener = function (type, ...rest) { window.left -= type === 'resize'; return remove.call(this, type, ...rest); };
        window.last = document.createElement('fence-post');
        last.setAttribute('story', 'billing');
        document.body.append(last);
        return Promise.all([last.load(), last.load()]).then(() => [last.isLive, last.verdict !== undefined, left > 0])";
    assert_eq!(page.run(listening, vec![]).await, json!([true, true, true]));
    page.run("last.remove()", vec![]).await;
    page.shown("no listener", "return last.verdict === undefined && left === 0").await;
    page.run("document.body.append(document.createElement('fence-post')); const last = document.querySelectorAll('fence-post')[2]; last.setAttribute('story', 'redis'); last.scrollIntoView()", vec![]).await;
    shows_run_of(page, 2, "redis", None, &[]).await;
}

/// A dragged fault follows the pointer even if the host page scales the figure, as reveal.js does
/// with slides.
async fn a_fault_follows_the_pointer_in_a_scaled_container(page: &Page) {
    shows_run_of(page, 0, "billing", None, &[]).await;
    for (name, value) in [("transform", "scale(0.6)"), ("transform", "scale(1.2)"), ("zoom", "0.7")] {
        let style = "const figure = document.querySelector('fence-post');
            figure.style.cssText = '';
            figure.style[arguments[0]] = arguments[1];
            figure.link = 'v=1&story=billing'";
        page.run(style, vec![name.into(), value.into()]).await;
        shows_run_of(page, 0, "billing", None, &[]).await;
        let pause = place_in(page, 0, "[data-fault='a-pause']").await;
        let (from, second) = (pause.middle(), pause.w / 15.0);
        page.press(Pointer::Mouse, from).await;
        page.move_pointer(Pointer::Mouse, from, (from.0 + 6.0 * second, from.1), 6).await;
        page.release(Pointer::Mouse).await;
        let link = page.run("return document.querySelector('fence-post').link", vec![]).await;
        let at = link.as_str().and_then(|link| link.split_once("=fault.a-pause.at=")?.1.split('s').next());
        let at: f64 = at.and_then(|at| at.parse().ok()).unwrap_or_else(|| panic!("{name}: {value}: {link}"));
        // Pointer positions are whole pixels.
        assert!((at - 10.0).abs() < 0.3, "{name}: {value}: the pause begins at {at} s, not at 10 s");
    }
}

/// The figure's theme follows the background of the host page. The `theme` attribute overrides it.
#[test]
fn light_and_dark_follow_the_page() {
    in_browser("colours", html(), async |page| {
        let theme = async || {
            let script = "return document.querySelector('fence-post').shadowRoot.querySelector('.fence-post')?.dataset.theme";
            page.run(script, vec![]).await
        };
        page.prefer("dark").await;
        go(&page, "").await;
        page.wait_for("dark as the system", &json!("dark"), &theme).await;
        shows_run_of(&page, 0, "billing", None, &[]).await;
        assert_eq!(findings(&page).await, [""; 0], "dark");
        page.screenshot("embeds-dark").await;
        page.prefer("light").await;
        page.wait_for("light as the system", &json!("light"), &theme).await;
        assert_eq!(findings(&page).await, [""; 0], "light");
        let oklch = "document.body.style.background = 'oklch(0.3 0.02 247)'; document.documentElement.className = 'dusk'";
        page.run(oklch, vec![]).await;
        page.wait_for("dark in any notation", &json!("dark"), &theme).await;
        let oklch = "document.body.style.background = 'oklch(0.985 0.002 247)'; document.documentElement.className = 'day'";
        page.run(oklch, vec![]).await;
        page.wait_for("light in any notation", &json!("light"), &theme).await;
        page.run(
            "document.body.style.background = '#101820'; document.documentElement.className = 'night'",
            vec![],
        )
        .await;
        page.wait_for("dark as the page", &json!("dark"), &theme).await;
        page.run("document.querySelector('fence-post').setAttribute('theme', 'light')", vec![]).await;
        page.wait_for("light by the attribute", &json!("light"), &theme).await;
    });
}

/// Without JavaScript the page shows its static content instead of the figure.
#[test]
fn without_script_the_static_figure_stands() {
    in_browser("no-script", html(), async |page| {
        page.scripts(false).await;
        go(&page, "").await;
        page.reads_out("rejected A's stale chunk at 19.05 s").await;
        // The text alternative of the picture, and the source of the code block.
        page.reads_out("The billing job's timeline").await;
        page.reads_out("variant=unfenced").await;
        page.screenshot("embeds-no-script").await;
    });
}

/// A figure in an iframe is controlled by messages and reports by messages, as in the example.
#[test]
fn a_frame_speaks_by_messages() {
    in_browser("frame", html(), async |page| {
        go(&page, "frame.html").await;
        let says = async |story: &str, variant: Option<&str>| {
            let run = played(story, variant, &[]).explained();
            let expected = format!("{} {}", run.headline.sentence, run.headline.because);
            page.wait_for("the host's words", &expected, async || page.text("#verdict").await).await;
        };
        says("billing", None).await;
        page.wait_for("as high as the figure", &true, async || {
            let script =
                "const figure = document.querySelector('iframe').contentDocument.querySelector('fence-post');
                return Math.ceil(figure.getBoundingClientRect().height)";
            let height = page.number(script).await;
            height > 400.0 && page.attr("iframe", "height").await == height.to_string()
        })
        .await;
        // Record the latest message of each type from the figure.
        let record = "window.latest = {}; addEventListener('message', ({ data }) => { window.latest[data.type] = data; });";
        page.run(record, vec![]).await;
        let latest =
            async |what: &str| page.run("return window.latest[arguments[0]] ?? {}", vec![what.into()]).await;
        let send = async |what: &str, fields: Value| {
            let script = "const [type, fields] = arguments;
                document.querySelector('iframe').contentWindow.postMessage({ fencepost: 1, type, ...fields }, '*');";
            page.run(script, vec![what.into(), fields]).await;
        };
        page.click("#fence-off").await;
        says("billing", Some("unfenced")).await;
        assert_eq!(latest("verdict").await["numbers"]["duplicates"], 5000);
        // Move the playhead away: the figure opens on the instant that the host's button selects.
        send("seek", json!({ "at_us": 7_000_000 })).await;
        page.wait_for("another instant", &json!(7_000_000), async || {
            latest("playhead").await["at_us"].clone()
        })
        .await;
        page.click("#late-write").await;
        page.wait_for("the playhead", &json!(19_050_000), async || latest("playhead").await["at_us"].clone())
            .await;

        send("show", json!({ "story": "billing" })).await;
        says("billing", None).await;
        assert_eq!(latest("verdict").await["numbers"]["stale_rejected"], 1);
        // The same `show` again moves the playhead back.
        let at_5_s = json!({ "story": "billing", "variant": "unfenced", "at": "5s" });
        for at_us in [5_000_000, 7_000_000, 5_000_000] {
            match at_us {
                5_000_000 => send("show", at_5_s.clone()).await,
                _ => send("seek", json!({ "at_us": at_us })).await,
            }
            page.wait_for("the playhead", &json!(at_us), async || latest("playhead").await["at_us"].clone())
                .await;
        }
        send("play", json!({ "speed": 60 })).await;
        page.wait_for("the end", &json!(60_000_000), async || latest("playhead").await["at_us"].clone())
            .await;
        let document = played("redis", None, &[]).explained();
        send("show", json!({ "document": fencepost_tests::case("redis", None).document.to_toml() })).await;
        let expected = format!("{} {}", document.headline.sentence, document.headline.because);
        page.wait_for("a whole document", &expected, async || page.text("#verdict").await).await;
        let playhead = latest("playhead").await["at_us"].clone();
        for (what, fields, wanted) in [
            ("show", json!({ "story": "biling" }), "did you mean `billing`?"),
            ("show", json!({ "link": "v=2&story=billing" }), "version 2"),
            ("dance", json!({}), "unknown message type `dance`"),
            ("seek", json!({}), "`at_us` must be a number >= 0, not undefined"),
            ("seek", json!({ "at_us": "soon" }), "`at_us` must be a number >= 0, not \"soon\""),
            ("play", json!({ "speed": 0 }), "`speed` must be a number >= 1, not 0"),
            ("show", json!({ "story": 5 }), "`story` must be a string, not 5"),
            ("show", json!({ "storry": "billing" }), "`show` requires a `story`"),
            (
                "theme",
                json!({ "theme": "blue" }),
                "`theme` must be \"light\", \"dark\" or absent, not \"blue\"",
            ),
        ] {
            send(what, fields).await;
            page.wait_for(wanted, &true, async || {
                latest("error").await["message"].as_str().is_some_and(|message| message.contains(wanted))
            })
            .await;
        }
        assert_eq!(latest("playhead").await["at_us"], playhead, "none of them moved the playhead");
    });
}

/// Messages that arrive before the figure is live take effect in order.
#[test]
fn a_frame_keeps_early_messages() {
    in_browser("early-messages", html(), async |page| {
        go(&page, "frame.html").await;
        let script = "window.at = undefined;
            addEventListener('message', ({ data }) => { if (data.type === 'playhead') window.at = data.at_us; });
            const frame = document.createElement('iframe');
            frame.src = 'fencepost/frame.html';
            const ask = (type, rest) => frame.contentWindow.postMessage({ fencepost: 1, type, ...rest }, '*');
            frame.addEventListener('load', () => {
                ask('show', { story: 'billing' });
                ask('seek', { at_us: 2_000_000 });
                ask('show', { story: 'billing', variant: 'unfenced', at: '5s' });
                ask('seek', { at_us: 7_000_000 });
            });
            document.querySelector('iframe').replaceWith(frame);";
        page.run(script, vec![]).await;
        page.wait_for("the last instant", &json!(7_000_000), async || {
            page.run("return window.at ?? null", vec![]).await
        })
        .await;
        let shown =
            "return document.querySelector('iframe').contentDocument.querySelector('fence-post').link";
        let link = page.run(shown, vec![]).await;
        assert!(link.as_str().is_some_and(|link| link.contains("variant=unfenced")), "{link}");
    });
}

/// The figure works under a policy that requires Trusted Types and allows its policy name.
#[test]
fn a_figure_has_trusted_types() {
    const TRUSTED: &str = "require-trusted-types-for 'script'; trusted-types fencepost";
    in_browser("trusted-types", Site { policy: Some(TRUSTED), ..html() }, async |page| {
        go(&page, "").await;
        shows_run_of(&page, 0, "billing", None, &[]).await;
    });
}

/// A sandboxed iframe only needs `allow-scripts`.
#[test]
fn a_sandboxed_frame_is_live() {
    in_browser("sandbox", html(), async |page| {
        go(&page, "frame.html").await;
        let script = "window.said = '';
            addEventListener('message', ({ data }) => { if (data.type === 'verdict') window.said = data.sentence; });
            const frame = document.createElement('iframe');
            frame.sandbox = 'allow-scripts';
            frame.src = 'fencepost/frame.html#v=1&story=redis';
            document.querySelector('iframe').replaceWith(frame);";
        page.run(script, vec![]).await;
        let said = json!(played("redis", None, &[]).headline.sentence);
        page.wait_for("the verdict", &said, async || page.run("return window.said", vec![]).await).await;
    });
}

/// Figures reserve their height before they are live, so that figures further down stay out of view
/// and do not load.
async fn figures_without_content_keep_their_place(page: &Page) {
    let fill = "document.body.innerHTML = '<fence-post story=billing></fence-post>'.repeat(6);
        return [...document.querySelectorAll('fence-post')].map((figure) => figure.offsetHeight)";
    assert_eq!(page.run(fill, vec![]).await, json!([700, 700, 700, 700, 700, 700]));
    shows_run_of(page, 0, "billing", None, &[]).await;
    let live = "return [...document.querySelectorAll('fence-post')].map((figure) => figure.isLive)";
    let live: Vec<bool> = serde_json::from_value(page.run(live, vec![]).await).expect("six answers");
    assert!(live[0] && !live[3] && !live[4] && !live[5], "{live:?}");
    let height = "const figure = document.querySelectorAll('fence-post')[5];
        figure.setAttribute('height', '700');
        return figure.offsetHeight";
    assert_eq!(page.run(height, vec![]).await, json!(700));
    // The WebAssembly file and its script load in parallel.
    let waits = "const [script, program] = ['/figure.js', '/figure_bg.wasm'].map((name) =>
            performance.getEntriesByType('resource').find((entry) => entry.name.endsWith(name)));
        return program.startTime < script.responseEnd";
    assert_eq!(page.run(waits, vec![]).await, Value::Bool(true));
}

/// An invalid figure shows the reason. Its static content and the page around it stay as they are.
async fn a_figure_that_cannot_be_shown_says_why(page: &Page) {
    let fill = "document.body.innerHTML = '<p id=around>around</p>';
        for (const [name, value] of arguments[0]) {
            const figure = document.createElement('fence-post');
            figure.setAttribute('loading', 'eager');
            figure.setAttribute(name, value === 'large' ? 'title = \"' + 'x'.repeat(10_000_000) + '\"' : value);
            figure.textContent = 'as it stands';
            document.body.append(figure);
        }";
    let bad = [
        ("story", "biling", "did you mean `billing`?"),
        ("link", "v=1&story=billing&=fault.a-pa", "is invalid at"),
        ("link", "https://example.org/page#v=7&story=billing", "version"),
        ("document", "large", "larger than 256 kB"),
        ("document", "title = \"half", "line 1"),
    ];
    let pairs: Vec<[&str; 2]> = bad.map(|(name, value, _)| [name, value]).to_vec();
    page.run(fill, vec![json!(pairs)]).await;
    for (nth, (_, _, why)) in bad.iter().enumerate() {
        page.wait_for(why, &true, async || {
            let note = text_in(page, nth, ".note").await;
            note.starts_with("This figure cannot be shown: ") && note.contains(why)
        })
        .await;
        let stands = format!(
            "return document.querySelectorAll('fence-post')[{nth}].shadowRoot.querySelector('slot').parentElement.hidden"
        );
        assert_eq!(page.run(&stands, vec![]).await, Value::Bool(false));
    }
    assert_eq!(page.text("#around").await, "around");
    // The same element shows a valid story afterwards.
    page.run("document.querySelector('fence-post').setAttribute('story', 'billing')", vec![]).await;
    shows_run_of(page, 0, "billing", None, &[]).await;
}

/// Figures work in an mdBook and in an Eleventy site. The book shows a picture and the verdict
/// without JavaScript.
#[test]
fn a_book_and_a_site_have_live_figures() {
    in_browser("book-example", example("mdbook"), async |page| {
        page.scripts(false).await;
        go(&page, "check.html").await;
        let said = played("billing", None, &[]).focus.summary;
        page.reads_out(&said).await;
        page.screenshot("book-no-script").await;
        page.scripts(true).await;
        go(&page, "check.html").await;
        shows_run_of(&page, 0, "billing", None, &[]).await;
        page.run("document.querySelectorAll('fence-post')[1].scrollIntoView()", vec![]).await;
        let own = "1 write applied twice.".to_owned();
        page.wait_for("a whole document", &own, async || text_in(&page, 1, ".verdict-sentence").await).await;
        page.screenshot("book").await;
    });
    in_browser("site-example", example("eleventy"), async |page| {
        go(&page, "").await;
        shows_run_of(&page, 0, "billing", Some("unfenced"), &[]).await;
        page.screenshot("eleventy").await;
    });
}

/// The project's documentation has live figures, and none of its internal links is broken.
#[test]
fn the_book_is_live_and_whole() {
    let book = book();
    let mut pages = vec![book.clone()];
    let mut links = 0;
    while let Some(path) = pages.pop() {
        if path.is_dir() {
            let entries = std::fs::read_dir(&path).expect("the book is built");
            pages.extend(entries.map(|entry| entry.expect("the folder can be listed").path()));
            continue;
        }
        // The 404 page has another base URL, and the print page repeats all others.
        if path.extension().is_none_or(|end| end != "html")
            || path.ends_with("404.html")
            || path.ends_with("print.html")
        {
            continue;
        }
        let text = std::fs::read_to_string(&path).expect("pages are text");
        // Examples of HTML have `href` in their text.
        let tags = text.split('<').filter_map(|rest| rest.split('>').next());
        for link in tags.filter_map(|tag| tag.split_once("href=\"")?.1.split(['"', '#']).next()) {
            if link.is_empty() || link.contains(':') {
                continue;
            }
            let target = path.parent().expect("pages are in folders").join(link);
            assert!(target.exists(), "{} leads to {link}, which is not there", path.display());
            links += 1;
        }
    }
    assert!(links > 100, "{links} links");
    in_browser("own-book", Site::of(book), async |page| {
        go(&page, "models/locks/redis.html").await;
        page.run("document.querySelector('fence-post').scrollIntoView()", vec![]).await;
        shows_run_of(&page, 0, "redis", None, &[]).await;
        page.screenshot("own-book").await;
        // The search covers all pages.
        go(&page, "models/locks/redis.html?search=idempotency").await;
        page.wait_for("what is found", &true, async || {
            page.attrs("#mdbook-searchresults a", "href")
                .await
                .iter()
                .any(|link| link.contains("external-api"))
        })
        .await;
    });
}

/// The question of the docs, answered before its figure has loaded.
async fn the_documented_quiz_accepts_the_right_answer(page: &Page) {
    let docs = include_str!("../../../docs/embed/README.md").split_once("### Questions").unwrap().1;
    let quiz = docs.split_once("```html\n").unwrap().1.split_once("```").unwrap().0;
    let (markup, script) = quiz.split_once("<script type=\"module\">").unwrap();
    let answer = format!(
        "document.body.innerHTML = arguments[0]; {}; document.querySelector('button').click()",
        script.replace("</script>", "")
    );
    page.run(&answer, vec![markup.into()]).await;
    page.wait_for("the answer", &"Correct.".to_owned(), async || page.text("#answer").await).await;
    page.click("button:last-of-type").await;
    page.wait_for("the answer", &"No.".to_owned(), async || page.text("#answer").await).await;
}

#[test]
fn a_figure_searches_only_when_it_is_used() {
    in_browser("embeds-unasked", html(), async |page| {
        go(&page, "").await;
        let add = "document.body.innerHTML = '<fence-post story=billing></fence-post>';
            window.tones = [];
            addEventListener('fencepost-verdict', ({ detail }) => tones.push([detail.tone, detail.assessment.data_text]))";
        page.watch_work().await;
        page.run(add, vec![]).await;
        shows_run_of(&page, 0, "billing", None, &[]).await;
        page.becomes_idle().await;
        let first = json!(["plain", played("billing", None, &[]).headline.data]);
        let tones = page.run("return tones", vec![]).await;
        assert!(
            tones
                .as_array()
                .is_some_and(|tones| !tones.is_empty() && tones.iter().all(|tone| *tone == first)),
            "{tones}"
        );
        page.press(Pointer::Mouse, place_in(&page, 0, ".verdict-icon").await.middle()).await;
        page.release(Pointer::Mouse).await;
        page.shown("the search", "return tones.at(-1)[0] === 'good'").await;
    });
}

async fn the_parts_of_a_link_apply_to_an_own_document(page: &Page) {
    let add = "document.body.innerHTML = '<fence-post at=5s variant=fenced></fence-post>';
        document.body.firstChild.setAttribute('document', arguments[0])";
    page.run(add, vec![scenario::FIRST_STORY.text.into()]).await;
    shows_run_of(page, 0, "kleppmann-gc-pause", Some("fenced"), &[]).await;
    assert_eq!(page.number("return document.body.firstChild.at_us").await, 5e6);
}

async fn a_scaled_figure_keeps_its_height_and_a_swipe_moves_no_fault(page: &Page) {
    page.watch_work().await;
    let add = "document.body.innerHTML = '<div><fence-post story=kleppmann-gc-pause></fence-post></div><div></div>';
        document.body.lastChild.style.height = '2000px'";
    page.run(add, vec![]).await;
    shows_run_of(page, 0, "kleppmann-gc-pause", None, &[]).await;
    let (x, y) = place_in(page, 0, "[data-fault='gc']").await.middle();
    page.press(Pointer::Finger, (x, y)).await;
    page.move_pointer(Pointer::Finger, (x, y), (x + 4.0, y - 6.0), 2).await;
    page.move_pointer(Pointer::Finger, (x + 4.0, y - 6.0), (x + 4.0, y - 150.0), 8).await;
    page.release(Pointer::Finger).await;
    let link = page.run("return document.querySelector('fence-post').link", vec![]).await;
    assert!(link.as_str().is_some_and(|link| !link.contains("&=")), "{link}");
    page.becomes_idle().await;
    let scale = "const figure = document.querySelector('fence-post'), before = figure.offsetHeight;
        figure.parentElement.style.transform = 'scale(1.48)';
        return before";
    let before = page.number(scale).await;
    // Observers report in the next frames.
    wait_two_frames(page).await;
    page.becomes_idle().await;
    assert_eq!(page.number("return document.querySelector('fence-post').offsetHeight").await, before);
}

/// Also those that have never been in view, and on a dark page.
#[test]
fn all_figures_are_printed_as_light_pictures() {
    in_browser("embeds-print", html(), async |page| {
        page.prefer("dark").await;
        go(&page, "").await;
        page.run("document.body.innerHTML = '<fence-post story=redis></fence-post>'.repeat(5)", vec![]).await;
        shows_run_of(&page, 0, "redis", None, &[]).await;
        page.run("dispatchEvent(new Event('beforeprint'))", vec![]).await;
        for nth in 0..5 {
            assert_eq!(
                text_in(&page, nth, ".printed .fp-summary").await,
                played("redis", None, &[]).focus.summary
            );
        }
        if page.browser == crate::browser::Browser::Chromium {
            page.devtools("Emulation.setEmulatedMedia", json!({ "media": "print", "features": [{ "name": "prefers-color-scheme", "value": "dark" }] })).await;
            let seen = "const root = document.querySelector('fence-post').shadowRoot;
                return [getComputedStyle(root.querySelector('.fp-card')).backgroundColor, root.querySelector('#play').checkVisibility()]";
            assert_eq!(page.run(seen, vec![]).await, json!(["rgb(251, 250, 247)", false]));
        }
        page.run("dispatchEvent(new Event('afterprint'))", vec![]).await;
        assert_eq!(text_in(&page, 0, ".printed").await, "");
    });
}
