//! Pictures and figures read the same, whichever charset their server declares.

use fencepost_tests::case;
use figure::{Drawn, FILES, Figure, Files, Options};
use roxmltree::Document as Xml;
use scenario::link::Link;
use timeline::svg::{SvgOptions, link_in, svg, with_link};

const TITLE: &str = "Größe – 東京 𠮷";

fn texts(markup: &str) -> Vec<String> {
    Xml::parse(markup)
        .unwrap()
        .descendants()
        .filter(|node| node.is_text())
        .filter_map(|node| node.text())
        .map(str::to_owned)
        .filter(|text| text != "\n")
        .collect()
}

#[test]
fn a_saved_picture_has_its_texts_in_ascii() {
    let mut run = case("billing", None).run();
    TITLE.clone_into(&mut run.scenario.title);
    let picture = svg(&run, &SvgOptions::default());
    let file = with_link(&picture, "v=1&story=billing");
    assert!(file.is_ascii());
    assert_eq!(texts(&file), texts(&picture));
    assert_eq!(texts(&file)[0], TITLE);
    assert_eq!(link_in(&file).as_deref(), Some("v=1&story=billing"));
}

#[test]
fn a_figure_has_its_texts_in_ascii() {
    let mut options = Options::default();
    options.set("control", "fence").unwrap();
    options.set("caption", TITLE).unwrap();
    let figure = Figure::new(&Link::parse("v=1&story=billing").unwrap(), &options).unwrap();
    assert!(figure.svg().unwrap().is_ascii());
    let html = Drawn::new(figure, 2, &Files::Inline).unwrap().html;
    assert!(html.is_ascii());
    let caption = html.lines().find(|line| line.starts_with("<figcaption>")).unwrap();
    assert_eq!(texts(caption), [TITLE]);
    for (name, text) in FILES {
        assert!(text.is_ascii(), "{name} cannot have character references");
    }
}
