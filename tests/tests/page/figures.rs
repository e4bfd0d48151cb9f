//! Figures with one control: pre-rendered, as an element, and in the essay. With `UPDATE=1`, writes the essay's
//! preview image.

use std::fs;

use fantoccini::key::Key;
use figure::{Block, Drawing, FILES, Figure, Files, Picture, Value};
use serde_json::json;

use crate::accessibility::findings;
use crate::appearance::wait_two_frames;
use crate::driver::{in_browser, workspace};
use crate::embeds::{book, go, html, loads, text_in};
use crate::page::Page;
use crate::site::Site;

const PAUSE: &str = "control=\"fault.gc.for=1s..18s\"\napp=\"lab/\"\nkleppmann-gc-pause";
const STRICT: &str = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; require-trusted-types-for 'script'";

fn figure(block: &str) -> Figure {
    let block = Block::parse(block);
    Figure::new(&block.link().unwrap(), &block.figure_options()).unwrap()
}

/// Returns a site with these figures on one page, and the positions of each.
fn site(name: &str, blocks: &[&str], files: &Files) -> (Site, Vec<(Figure, Vec<Value>)>) {
    let mut page = "<!doctype html><html lang=en><meta charset=utf-8><meta name=viewport content='width=device-width'><title>Figures</title>".to_owned();
    let mut figures = Vec::new();
    for figure in blocks.iter().map(|block| figure(block)) {
        let mut drawing = Drawing::new(figure.clone(), Drawing::FRAMES).unwrap();
        page += &drawing.finish(files).unwrap();
        figures.push((figure, drawing.positions().to_vec()));
    }
    let folder = workspace().join("target/e2e").join(format!("figures-{name}"));
    fs::create_dir_all(&folder).unwrap();
    for (name, text) in FILES.into_iter().chain([("index.html", page.as_str())]) {
        fs::write(folder.join(name), text).unwrap();
    }
    (Site::of(folder), figures)
}

/// Moves the control of the figure that the script `root` returns, and compares all its parts with a picture.
async fn shows(page: &Page, root: &str, position: usize, picture: &Picture) {
    let script = format!(
        "const figure = {root}, inputs = figure.querySelectorAll('input'), [first] = inputs, position = arguments[0];
        if (first.type === 'range') {{
            first.value = position;
            first.dispatchEvent(new Event('input'));
        }} else if (first.type === 'radio') inputs[position].click();
        else if (first.checked !== (position === 1)) first.click();
        const value = first.ariaValueText ?? figure.querySelector('.fp-value, [type=radio]:checked + span').textContent;
        const listing = [...figure.querySelectorAll('.fp-listing div')].map((line) => line.outerHTML + '\\n').join('');
        const pictures = [...figure.querySelectorAll('svg')].map((svg) => [...svg.querySelectorAll('*')].map((part) => {{
            const attributes = [...part.attributes].map(({{ name, value }}) => ` ${{name}}=\"${{value}}\"`).join('');
            const text = part.textContent.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;').replaceAll('\"', '&quot;');
            return `<${{part.localName}}${{attributes}}${{part.localName === 'text' ? `>${{text}}</text>` : '/>'}}\\n`;
        }}).join(''));
        return [pictures, value, listing.replaceAll('&nbsp;', '\\u00a0'), figure.querySelector('.fp-summary').textContent,
            figure.querySelector('svg').ariaLabel, figure.querySelector('a').hash.slice(1)]"
    );
    let Picture { elements, value, summary, description, link, listing, .. } = picture;
    assert_eq!(
        page.run(&script, vec![position.into()]).await,
        json!([elements, value.text, listing, summary, description, link])
    );
}

/// A scenario whose texts look like markup, patterns and numbers.
fn odd_block() -> String {
    let story = scenario::FIRST_STORY.text.replace("W1", "M0-1.5").replace("storage", "größe");
    let story =
        story.replace("\"updates\"", r#""</script><b>$& 0, '1' \"M\" &amp;""#).replace(", effects = 0", "");
    let story = story.split("[[step]]").next().unwrap_or_default();
    format!(
        "control=\"lock.ttl=4s..20s\"\napp=\"lab/?a=1&b='2'\"\nlabel=\"<i>L</i>\"\ncaption=\"<img src=x>\"\n{story}"
    )
}

#[test]
fn every_frame_is_what_the_engine_draws() {
    let fence = "control=\"fence\"\napp=\"lab/\"\nkleppmann-gc-pause";
    let choice = "control=\"variant=original,checked\"\nlisting=\"W1\"\napp=\"lab/\"\nkleppmann-gc-pause";
    for (name, files, policy) in
        [("inline", Files::Inline, None), ("strict", Files::At(String::new()), Some(STRICT))]
    {
        let (site, figures) = site(name, &[PAUSE, fence, choice, &odd_block()], &files);
        in_browser("figures", Site { policy, ..site }, async move |page| {
            go(&page, "").await;
            page.shown("the controls", "return document.querySelectorAll('input:enabled').length === 5")
                .await;
            let track = "return getComputedStyle(document.querySelector('input')).backgroundImage";
            assert!(page.run(track, vec![]).await.as_str().unwrap().contains("rgb(192, 39, 29)"));
            for (nth, (figure, positions)) in figures.iter().enumerate() {
                let root = format!("document.querySelectorAll('figure')[{nth}]");
                let height = format!("return {root}.querySelector('.fp-card').offsetHeight");
                let listing = format!("return {root}.querySelector('.fp-listing')?.offsetHeight + 6 || 0");
                let most = 320.0 + page.number(&listing).await;
                let first = page.number(&height).await;
                for (position, value) in positions.iter().enumerate() {
                    shows(&page, &root, position, &figure.picture(value).unwrap()).await;
                    assert!(page.number(&height).await == first && first <= most, "{first}");
                }
            }
            assert_eq!(
                page.texts("figure:last-of-type :is(label, figcaption, i, b, img)").await,
                ["<i>L</i>", "<img src=x>"]
            );
        });
    }
}

#[test]
fn a_figure_works_by_keyboard_in_both_themes_on_a_phone_in_print_and_without_scripts() {
    let (site, figures) = site("first", &[PAUSE], &Files::Inline);
    let html = fs::read(site.root.join("index.html")).unwrap();
    let mut packed = Vec::new();
    let settings = brotli::enc::BrotliEncoderParams { quality: 11, ..Default::default() };
    brotli::BrotliCompress(&mut &html[..], &mut packed, &settings).unwrap();
    assert!(packed.len() <= 25_000, "{} bytes", packed.len());
    in_browser("figure-use", site, async move |page| {
        let (figure, positions) = &figures[0];
        let summary = |value| figure.picture(value).unwrap().summary;
        go(&page, "").await;
        page.keys("input:enabled", &Key::Home).await;
        assert_eq!(page.text(".fp-summary").await, summary(&positions[0]));
        page.run("dispatchEvent(new Event('beforeprint'))", vec![]).await;
        assert_eq!(page.text(".fp-summary").await, summary(figure.start()));
        page.run("dispatchEvent(new Event('afterprint'))", vec![]).await;
        assert_eq!(page.text(".fp-summary").await, summary(&positions[0]));
        for (theme, colours) in [("light", ""), ("dark", "background: #111; color: #eee")] {
            page.run("document.body.style.cssText = arguments[0]", vec![colours.into()]).await;
            page.element(&format!("figure[data-theme='{theme}']")).await;
            assert_eq!(findings(&page).await, [""; 0], "{theme}");
        }
        page.resize(360, 740).await;
        let seen = "const root = document.scrollingElement;
            return [root.scrollWidth - root.clientWidth, ...[...document.querySelectorAll('svg')].map((svg) => svg.checkVisibility())]";
        page.wait_for("the narrow picture", &json!([0, false, true]), async || page.run(seen, vec![]).await)
            .await;
        page.scripts(false).await;
        go(&page, "").await;
        let first = figure.picture(figure.start()).unwrap();
        page.reads_out(&first.summary).await;
        page.reads_out(&first.description).await;
    });
}

#[test]
fn the_element_with_a_control_has_one_slider_and_nothing_else() {
    in_browser("figure-element", html(), async |page| {
        go(&page, "").await;
        let add = "document.body.innerHTML = '<fence-post story=kleppmann-gc-pause control=fault.gc.for=1s..18s></fence-post>';
            document.body.firstChild.style.width = '720px';
            document.body.firstChild.setAttribute('app', 'lab/');
            return document.body.firstChild.load()";
        page.run(add, vec![]).await;
        let (element, root) = ("document.body.firstChild", "document.body.firstChild.shadowRoot");
        let figure = figure(PAUSE);
        for (position, value) in figure.positions(150).iter().enumerate().step_by(17) {
            shows(&page, root, position, &figure.picture(value).unwrap()).await;
            assert!(page.number(&format!("return {element}.offsetHeight")).await <= 320.0);
            let link = page.run(&format!("return {element}.link"), vec![]).await;
            assert_eq!(link, figure.picture(value).unwrap().link);
        }
        let controls =
            format!("return {root}.querySelectorAll('button, input, select, summary, [role=slider]').length");
        assert_eq!(page.number(&controls).await, 1.0);
        assert_eq!(page.run(&format!("return {element}.verdict.tone"), vec![]).await, "bad");
        assert_eq!(findings(&page).await, [""; 0]);
        page.run(&format!("{element}.setAttribute('control', 'none')"), vec![]).await;
        page.wait_for("no control", &0.0, async || page.number(&controls).await).await;
        page.run(&format!("{element}.setAttribute('control', 'lock.tll=1s..2s')"), vec![]).await;
        page.wait_for("the reason", &true, async || text_in(&page, 0, ".note").await.contains("ttl")).await;
        page.run(&format!("{element}.removeAttribute('control')"), vec![]).await;
        crate::embeds::shows_run_of(&page, 0, "kleppmann-gc-pause", None, &[]).await;
    });
}

#[test]
fn the_essay_is_light_and_loads_no_program_until_explore() {
    in_browser("essay", Site::of(book()), async |page| {
        go(&page, "").await;
        page.shown(
            "the controls",
            "return document.querySelectorAll('figure:has(input:enabled)').length === 12",
        )
        .await;
        for (control, key, tone) in
            [("[role=switch]:checked", Key::Space, "bad"), ("[type=radio]:checked", Key::Left, "warn")]
        {
            page.keys(control, &key).await;
            page.element(&format!("figure:has(input:focus) [data-tone={tone}]")).await;
        }
        assert_eq!(
            findings(&page).await.into_iter().filter(|found| found.contains("fp-")).collect::<Vec<_>>(),
            [""; 0]
        );
        let weigh = "const names = [location.href, ...performance.getEntriesByType('resource').map(({ name }) => name)];
            const size = async (name) => (await new Response((await fetch(name)).body.pipeThrough(new CompressionStream('gzip'))).blob()).size;
            return Promise.all(names.map(size)).then((sizes) => sizes.reduce((sum, size) => sum + size))";
        let bytes = page.number(weigh).await;
        assert!(bytes <= 600_000.0, "{bytes} bytes");
        assert_eq!(loads(&page, ".wasm").await, 0.0);
        page.resize(360, 740).await;
        wait_two_frames(&page).await;
        let beyond = "return Math.max(...[...document.querySelectorAll('main > *')].map((part) => part.getBoundingClientRect().right), 0)";
        assert!(page.number(beyond).await <= 360.0);
        let smallest = "const texts = [...document.querySelectorAll('figure text')].filter((text) => text.closest('svg').checkVisibility());
            return Math.min(...texts.map((text) => text.getAttribute('font-size') * text.getScreenCTM().d))";
        assert!((10.0..=12.0).contains(&page.number(smallest).await));
        if page.renews_pictures() {
            page.resize(1200, 630).await;
            let alone =
                "const [title, figure] = ['main h1', 'figure:has([type=range])'].map((css) => document.querySelector(css));
                document.head.append(...document.querySelectorAll('main :is(style, link)'));
                document.body.replaceChildren(title, figure);
                document.body.style.cssText = 'zoom: 1.55; background: #fbfaf7; overflow: hidden';
                title.textContent = title.innerText;
                title.style.cssText = 'margin: 14px 0 0; text-align: center';
                figure.style.margin = '12px auto';
                figure.querySelector('a').remove();
                figure.querySelector('.fp-listing').remove()";
            page.run(alone, vec![]).await;
            fs::copy(
                page.save_screenshot("essay-preview").await,
                workspace().join("docs/images/essay/preview.png"),
            )
            .unwrap();
        }

        go(&page, "").await;
        page.keys("figure [type=range]:enabled", &Key::Home).await;
        let summary = page.text("figure:has([type=range]) .fp-summary").await;
        let link = page.prop("figure:has([type=range]) .fp-explore", "href").await;
        page.client.goto(&link).await.expect("the full figure is served");
        page.wait_for("the same run", &summary, async || text_in(&page, 0, ".verdict-sentence").await).await;
    });
}
