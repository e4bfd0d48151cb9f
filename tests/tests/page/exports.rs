//! The Export menu: each file equals the output of the native code for the same document.

use std::fs;
use std::path::PathBuf;

use document::Document;
use fantoccini::key::Key;
use fencepost_tests::{case, played};
use kernel::SimTime;
use scenario::link::{Comparison, Link};
use scenario::why::otherwise;
use scenario::{Run, report, simulate};
use serde_json::json;
use timeline::svg::{SvgOptions, animated_svg, compared_svg, framed_svg, svg, with_link};
use timeline::{Frame, View};

use crate::accessibility::findings;
use crate::driver::{journey, workspace};
use crate::importing::paste;
use crate::page::Page;

const MENU: &str = "#export";

/// An empty folder for the browser's downloads.
pub(crate) struct Downloads(PathBuf);

impl Downloads {
    pub(crate) async fn of(page: &Page, name: &str) -> Self {
        let folder = workspace().join("target/e2e").join(format!("downloads-{name}-{}", std::process::id()));
        let _ = fs::remove_dir_all(&folder);
        fs::create_dir_all(&folder).expect("the folder can be created");
        let folder = fs::canonicalize(folder).expect("the folder exists");
        page.save_to(&folder).await;
        Self(folder)
    }

    pub(crate) fn read(&self, name: &str) -> Vec<u8> {
        fs::read(self.0.join(name)).unwrap_or_default()
    }

    /// Clicks a button and waits until the file has this text.
    async fn holds(&self, page: &Page, word: &str, name: &str, expected: &str) {
        press(page, &format!("save {word}")).await;
        // The assertion message would be pages long with the full text.
        page.wait_for(&format!("{name}, in {}", self.0.display()), &true, async || {
            self.read(name) == expected.as_bytes()
        })
        .await;
    }
}

impl Drop for Downloads {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.0);
    }
}

/// Opens the menu and clicks a button, which closes the menu. `what`: "save svg", "copy json".
async fn press(page: &Page, what: &str) {
    let (action, extension) = what.split_once(' ').expect("an action and an extension");
    page.open_all_exports().await;
    page.click(&format!("{MENU} [data-{action}='{extension}']")).await;
    assert_eq!(page.prop(MENU, "open").await, "false", "{what}");
}

fn picture(run: &Run) -> String {
    framed_svg(run, &SvgOptions::default(), &Frame::of(&run.focus))
}

/// File name of the scenario `billing`.
const NAME: &str = "etcd-a-nightly-billing-job";

/// Adds the link to a form of `billing` to a picture.
fn carrying(picture: &str, variant: Option<&str>, document: &Document) -> String {
    with_link(picture, &Link::to("billing", variant, &case("billing", variant).document, document).fragment())
}

/// Returns a document's exports by file extension, generated natively.
fn files(variant: Option<&str>, document: &Document, run: &Run) -> [(&'static str, String); 5] {
    let run = &mut run.clone();
    run.describe(document);
    [
        ("svg", carrying(&picture(run), variant, document)),
        ("md", report::markdown(run, &otherwise(document, run))),
        ("mmd", report::mermaid(run)),
        ("json", report::json_text(run, &otherwise(document, run), false)),
        ("toml", document.to_toml()),
    ]
}

journey! {
    every_export_equals_the_native_one:
    every_file_is_what_the_command_line_makes,
    the_picture_of_a_comparison_has_both_runs_and_their_link,
    an_exported_picture_opens_its_scenario,
    share_offers_a_figure_an_animation_and_a_picture,
    the_picture_is_what_is_in_view_and_a_png_is_not_blank,
}

/// Each file has the expected content. Its name has the words of the title, and the variant.
async fn every_file_is_what_the_command_line_makes(page: &Page) {
    let downloads = Downloads::of(page, "files").await;
    let story = case("billing", None);
    for (word, expected) in files(None, &story.document, &story.run().explained()) {
        downloads.holds(page, word, &format!("{NAME}.{word}"), &expected).await;
    }
    page.choose_variant("unfenced").await;
    page.shows_run_of("billing", Some("unfenced"), &[]).await;
    let variant = case("billing", Some("unfenced"));
    for (word, expected) in files(Some("unfenced"), &variant.document, &variant.run().explained()) {
        downloads.holds(page, word, &format!("{NAME}-unfenced.{word}"), &expected).await;
    }
    page.choose_variant("").await;
    page.click("#fence-switch").await;
    let mut edited = story.document.clone();
    edited.set("store.billing.kind", "unfenced").expect("the fence can be switched off");
    let scenario = edited.scenario().expect("the document is valid");
    let expected = carrying(&picture(&simulate(&scenario).explained()), None, &edited);
    page.keys("body", "0").await;
    let name = format!("{NAME}.svg");
    fs::remove_file(downloads.0.join(&name)).expect("the file exists");
    downloads.holds(page, "svg", &name, &expected).await;
}

async fn the_picture_of_a_comparison_has_both_runs_and_their_link(page: &Page) {
    let downloads = Downloads::of(page, "compared").await;
    let (story, name) = (case("billing", None), "billing: fence off");
    let (run, other) =
        (story.run().explained(), played("billing", None, &[("store.billing.kind", "unfenced")]).explained());
    let mut unfenced = story.document.clone();
    unfenced.set("store.billing.kind", "unfenced").unwrap();
    let comparison = Some(Comparison::between(&story.document, &unfenced, name.to_owned()));
    let link = Link { story: Some("billing".into()), comparison, ..Link::default() };
    let mut frame = Frame::of(&run.focus);
    frame.view = View { from: run.focus.from.min(other.focus.from), to: run.focus.to.max(other.focus.to) };
    let picture = compared_svg(&run, (name, &other), &SvgOptions::default(), &frame, false);
    page.compare("store.billing.kind=unfenced").await;
    downloads.holds(page, "svg", &format!("{NAME}.svg"), &with_link(&picture, &link.fragment())).await;
}

/// The SVG shows the visible part of the timeline. The PNG has twice its size and the colours of
/// the theme.
async fn the_picture_is_what_is_in_view_and_a_png_is_not_blank(page: &Page) {
    let downloads = Downloads::of(page, "png").await;
    let run = case("billing", None).run().explained();
    let tall = |svg: &str| -> u32 {
        let (_, rest) = svg.split_once(" height=\"").expect("the SVG has a height");
        rest.split('"').next().and_then(|number| number.parse().ok()).expect("a number")
    };
    let size = |png: &[u8]| {
        let number =
            |at: usize| png.get(at..at + 4).map(|bytes| u32::from_be_bytes(bytes.try_into().expect("four")));
        (png.starts_with(b"\x89PNG\r\n\x1a\n"), number(16), number(20))
    };
    let expected = (true, Some(2_000), Some(2 * tall(&picture(&run))));
    let mut pictures = Vec::new();
    for scheme in ["light", "dark"] {
        page.prefer(scheme).await;
        page.wait_for("the theme", &scheme.to_owned(), async || page.attr("html", "data-theme").await).await;
        press(page, "save png").await;
        page.wait_for("the PNG", &expected, async || size(&downloads.read(&format!("{NAME}.png")))).await;
        let png = downloads.read(&format!("{NAME}.png"));
        fs::remove_file(downloads.0.join(format!("{NAME}.png"))).expect("the file exists");
        // The corner above the title has the background colour, and the picture has many
        // colours.
        let seen = pixels(page, &png).await;
        let paper = if scheme == "light" { [0xfb, 0xfa, 0xf7] } else { [0x11, 0x15, 0x1b] };
        assert_eq!(seen.0, paper, "{scheme}");
        assert!(seen.1 > 50, "{scheme}: {} colours", seen.1);
        pictures.push(png);
    }
    assert_ne!(pictures.first(), pictures.last());

    page.click("#detail").await;
    page.click("#closer").await;
    let from: u64 = page.attr("#in-view", "aria-valuenow").await.parse().expect("milliseconds");
    let view = View { from: SimTime::from_millis(from), to: SimTime::from_millis(from + 30_000) };
    let closer = svg(&run, &SvgOptions { view: Some(view), ..SvgOptions::default() });
    assert_ne!(closer, svg(&run, &SvgOptions::default()));
    downloads
        .holds(page, "svg", &format!("{NAME}.svg"), &carrying(&closer, None, &case("billing", None).document))
        .await;
}

/// Decodes a PNG in the browser. Returns the colour near the upper left corner and the number of
/// colours.
async fn pixels(page: &Page, png: &[u8]) -> ([u8; 3], u64) {
    let script = "const [bytes, done] = [new Uint8Array(arguments[0]), arguments[arguments.length - 1]];
        createImageBitmap(new Blob([bytes], { type: 'image/png' })).then(image => {
            const canvas = new OffscreenCanvas(image.width, image.height);
            const context = canvas.getContext('2d');
            context.drawImage(image, 0, 0);
            const all = new Uint32Array(context.getImageData(0, 0, image.width, image.height).data.buffer);
            done([[...context.getImageData(40, 12, 1, 1).data].slice(0, 3), new Set(all).size]);
        }, error => done(String(error)))";
    let seen =
        page.client.execute_async(script, vec![json!(png)]).await.expect("the browser decodes the PNG");
    serde_json::from_value(seen.clone()).unwrap_or_else(|_| panic!("no picture: {seen}"))
}

journey! {
    the_menu_share_is_used:
    an_open_menu_costs_nothing,
    the_menu_works_by_keyboard_and_copies,
    the_menu_fits_every_window,
    the_page_works_as_a_single_file,
}

/// The keyboard opens and closes the menu, and each Copy button copies its text.
async fn the_menu_works_by_keyboard_and_copies(page: &Page) {
    let focus = "return document.activeElement.closest('summary') ? 'summary' : `save ${document.activeElement.dataset.save}`";
    let open = async || page.prop(MENU, "open").await;
    page.keys(&format!("{MENU} summary"), &Key::Enter.to_string()).await;
    assert_eq!(open().await, "true");
    let entries = "return [...document.querySelectorAll('#export .menu-items :is(button, summary)')]
        .filter(e => e.checkVisibility()).map(e => e.id || e.parentElement.id)";
    page.element("#copy-link").await;
    assert_eq!(
        page.strings(entries, vec![]).await,
        ["copy-link", "picture-open", "embed-open", "export-more"]
    );
    page.keys("#export-more summary", &Key::Enter.to_string()).await;
    page.keys("#open-code", &Key::Tab.to_string()).await;
    assert_eq!(page.run(focus, vec![]).await, "save svg");
    page.keys(&format!("{MENU} [data-save='svg']"), &Key::Escape.to_string()).await;
    assert_eq!((open().await.as_str(), page.run(focus, vec![]).await), ("false", json!("summary")));
    // A click outside closes the menu as well.
    page.click(&format!("{MENU} summary")).await;
    page.click("#verdict").await;
    assert_eq!(open().await, "false");

    let take = "window.taken = []; navigator.clipboard.writeText = text => (window.taken.push(text), Promise.resolve())";
    page.run(take, vec![]).await;
    let story = case("billing", None);
    for (word, expected) in files(None, &story.document, &story.run().explained()) {
        press(page, &format!("copy {word}")).await;
        let expected = if word == "mmd" { format!("```mermaid\n{expected}```\n") } else { expected };
        let last = "return window.taken.pop() === arguments[0]";
        page.wait_for(word, &json!(true), async || page.run(last, vec![expected.as_str().into()]).await)
            .await;
    }
    page.wait_for("the notice", &"Scenario copied.".to_owned(), async || page.text(".notice").await).await;
}

/// Opening the menu generates no file.
async fn an_open_menu_costs_nothing(page: &Page) {
    let downloads = Downloads::of(page, "lazy").await;
    let watch = "window.made = 0; const make = URL.createObjectURL; URL.createObjectURL = blob => (window.made++, make(blob));
        window.opened = performance.now()";
    page.run(watch, vec![]).await;
    page.open_all_exports().await;
    page.screenshot("look-export").await;
    let counts = "return [window.made, performance.getEntriesByType('resource').filter(({ startTime, initiatorType }) => startTime > window.opened && initiatorType === 'fetch').length]";
    assert_eq!(page.run(counts, vec![]).await, json!([0, 0]));
    page.click(&format!("{MENU} [data-save='toml']")).await;
    page.wait_for("the generated files", &json!([1, 0]), async || page.run(counts, vec![]).await).await;
    page.wait_for("the file", &false, async || downloads.read(&format!("{NAME}.toml")).is_empty()).await;
}

/// The open menu fits every window size, phones included.
async fn the_menu_fits_every_window(page: &Page) {
    for (width, height) in [(1_400, 900), (1_024, 768), (390, 844), (320, 700)] {
        page.resize(width, height).await;
        page.shown("the size", &format!("return innerWidth === {width}")).await;
        // Keep the menu away from the sticky controls at the window's edge.
        page.run("document.querySelector('#export').scrollIntoView({ block: 'center' })", vec![]).await;
        page.open_all_exports().await;
        let beyond = "const wide = document.documentElement.clientWidth;
            return [...document.querySelectorAll('#export .menu-items, #export .menu-items *')].filter(e => {
                const at = e.getBoundingClientRect();
                return at.width === 0 || at.left < 0 || at.right > wide;
            }).map(e => `${e.className} ${e.textContent} ${JSON.stringify(e.getBoundingClientRect())}`)";
        page.screenshot(&format!("look-export-{width}")).await;
        assert_eq!(page.strings(beyond, vec![]).await, [""; 0], "at {width}x{height}");
        page.click(&format!("{MENU} summary")).await;
    }
}

/// The exported page opens from the disk, with the title, the changes and a live timeline.
async fn the_page_works_as_a_single_file(page: &Page) {
    let downloads = Downloads::of(page, "html").await;
    page.click("#fence-switch").await;
    let edits = [("store.billing.kind", "unfenced")];
    page.shows_run_of("billing", None, &edits).await;
    page.open_tab("words").await;
    page.click("#save-file").await;
    page.wait_for("the document", &false, async || downloads.read(&format!("{NAME}.toml")).is_empty()).await;
    page.open_tab("setup").await;
    press(page, "save html").await;
    let name = &format!("{NAME}.html");
    page.wait_for("the file", &true, async || downloads.read(name).ends_with(b"</script>")).await;
    let file = downloads.0.join(name);
    page.client.goto(&format!("file://{}", file.display())).await.expect("the file opens");
    page.shown("the page", "return document.querySelector('#playhead') !== null").await;
    assert_eq!(page.attr(".side-content", "id").await, "setup");
    page.shows_run_of("billing", None, &edits).await;
    page.click("#fence-switch").await;
    page.shows_run_of("billing", None, &[]).await;
    for (button, content) in [("#learn-open", "#course"), ("#story", ".story-card")] {
        page.click(button).await;
        page.element(content).await;
        assert_eq!(page.attrs("dialog a", "href").await, [""; 0]);
        page.press_key(Key::Escape).await;
    }
    let text = String::from_utf8(downloads.read(name)).expect("the file is text");
    assert!(text.starts_with('\u{feff}'), "the byte order mark overrides the charset of a server");
    let title = played("billing", None, &[]).scenario.title;
    assert!(text.contains(&format!("<meta property=\"og:title\" content=\"{title}\">")));
}

async fn an_exported_picture_opens_its_scenario(page: &Page) {
    let mut document = case("billing", Some("unfenced")).document;
    document.set("fault.a-pause.for", "8s").unwrap();
    paste(
        page,
        "body",
        &carrying(&picture(&played("redis", None, &[]).explained()), Some("unfenced"), &document),
    )
    .await;
    page.shows_run_of("billing", Some("unfenced"), &[("fault.a-pause.for", "8s")]).await;
    paste(page, "body", "<svg xmlns='http://www.w3.org/2000/svg'/>").await;
    page.shown(
        "the reason",
        "return document.querySelector('#import-said')?.textContent.includes('no scenario')",
    )
    .await;
}

/// The dialog copies the figure of the selected fault, the Markdown line of the file that it saves, and a PNG.
async fn share_offers_a_figure_an_animation_and_a_picture(page: &Page) {
    let downloads = Downloads::of(page, "docs").await;
    let title = "A <b>bold</b> [title](x) & $& \"more\"";
    let mut document = case("kleppmann-gc-pause", None).document;
    let original = document.clone();
    document.set("title", title).unwrap();
    let link = Link::to("kleppmann-gc-pause", None, &original, &document);
    page.enter(&format!("#{}&fault=gc", link.fragment())).await;
    let take = "navigator.clipboard.writeText = async text => { window.taken = text };
        navigator.clipboard.write = async ([item]) => { window.taken = (await item.getType('image/png')).size > 10000 }";
    page.run(take, vec![]).await;
    page.click_in_menu(MENU, "#embed-open").await;
    page.element("#copy-figure:enabled").await;
    page.screenshot("look-embed").await;
    // Axe cannot reach into the sandbox, and Firefox reports its attempt. `figures.rs` checks the figure.
    page.run("document.querySelector('#figure-preview').remove()", vec![]).await;
    assert_eq!(findings(page).await, [""; 0]);
    let copies = async |button: &str, expected: serde_json::Value| {
        page.click(button).await;
        let is_taken =
            async || page.run("return window.taken === arguments[0]", vec![expected.clone()]).await;
        page.wait_for(button, &json!(true), is_taken).await;
    };
    let mut options = figure::Options::default();
    options.set("control", "fault.gc.for=1s..18s").unwrap();
    let mut drawing = figure::Drawing::new(figure::Figure::new(&link, &options).unwrap(), 40).unwrap();
    copies("#copy-figure", json!(drawing.finish(&figure::Files::Inline).unwrap())).await;
    page.choose("#figure-controls", "fence").await;
    options.set("control", "fence").unwrap();
    let mut drawing = figure::Drawing::new(figure::Figure::new(&link, &options).unwrap(), 40).unwrap();
    page.element("#copy-figure:enabled").await;
    copies("#copy-figure", json!(drawing.finish(&figure::Files::Inline).unwrap())).await;
    page.fill("#figure-control", "lock.tll=1s..2s").await;
    page.shown("the reason", "return document.querySelector('#figure-said').textContent.includes('ttl')")
        .await;
    page.element("#copy-figure:disabled").await;
    let frame = page.value("#frame-html").await;
    copies("#copy-frame", json!(frame)).await;
    let parse = "return [...new DOMParser().parseFromString(arguments[0], 'text/html').body.children]
        .flatMap(frame => [frame.title, ...frame.getAttribute('src').split('?figure#')])";
    let [frame_title, file, fragment] = &page.strings(parse, vec![frame.into()]).await[..] else {
        panic!("the HTML is not one frame with a link");
    };
    assert_eq!(frame_title, title);
    assert_eq!(Link::parse(fragment).unwrap().document().unwrap(), document);
    let element = page.value("#element-html").await;
    copies("#copy-element", json!(element)).await;
    let parse = "return new DOMParser().parseFromString(arguments[0], 'text/html').body.firstElementChild.getAttribute('link')";
    assert_eq!(page.run(parse, vec![element.into()]).await, json!(fragment));
    page.click("#save-page").await;
    page.wait_for(file, &false, async || downloads.read(file).is_empty()).await;
    page.click("#share-embed-close").await;

    page.click_in_menu(MENU, "#picture-open").await;
    let name = "a-b-bold-b-title-x-more.animated.svg";
    let run = fencepost_tests::run_text(&document.to_toml()).explained();
    let text = r#"A \<b\>bold\</b\> \[title\](x) \& $\& "more""#;
    copies("#copy-markdown-line", json!(format!("![{text}: {}]({name})", run.focus.summary))).await;
    copies("#copy-picture", json!(true)).await;
    page.click("#save-animated").await;
    let options = SvgOptions { width: 830.0, ..SvgOptions::default() };
    let animated = with_link(&animated_svg(&run, &options, &Frame::of(&run.focus)), &link.fragment());
    page.wait_for(name, &true, async || downloads.read(name) == animated.as_bytes()).await;
}
