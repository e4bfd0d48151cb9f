//! Keeps the essay that ships with the page current. It is made from `docs/README.md`, with the committed pictures.

use std::path::Path;

use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd, html};

const HEAD: &str = include_str!("essay_head.html");

/// The page has the essay without the book, so links to other pages become text.
fn page(markdown: &str) -> String {
    let mut events: Vec<_> = Parser::new_ext(markdown, Options::ENABLE_TABLES).collect();
    let mut leads_to_page = false;
    events.retain(|event| match event {
        Event::Start(Tag::Link { dest_url, .. }) => {
            leads_to_page = dest_url.contains(".md");
            !leads_to_page
        }
        Event::End(TagEnd::Link) => !leads_to_page,
        _ => true,
    });
    for start in 0..events.len() {
        if let [Event::Start(Tag::Heading { id, .. }), rest @ ..] = &mut events[start..] {
            *id = Some(anchor(rest).into());
        }
    }
    let mut page = format!("{HEAD}<main>");
    html::push_html(&mut page, events.into_iter());
    page + "</main>\n"
}

/// Returns the name by which links refer to the heading that these events begin with.
fn anchor(events: &[Event<'_>]) -> String {
    let mut name = String::new();
    for event in events.iter().take_while(|event| !matches!(event, Event::End(TagEnd::Heading(_)))) {
        if let Event::Text(text) | Event::Code(text) = event {
            name += &text.to_lowercase().replace(' ', "-");
        }
    }
    name.retain(|letter| letter.is_alphanumeric() || matches!(letter, '-' | '_'));
    name
}

#[test]
fn the_essay_of_the_page_is_current() {
    let wanted = page(include_str!("../../docs/README.md"));
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../assets/generated/docs/index.html");
    if std::env::var_os("UPDATE").is_some() {
        std::fs::write(&path, &wanted).unwrap();
    }
    let found = std::fs::read_to_string(path).unwrap().replace("\r\n", "\n");
    assert!(found == wanted, "outdated: run UPDATE=1 cargo xtask test xtask");
}

#[test]
fn the_pictures_and_pages_that_the_essay_names_exist() {
    for event in Parser::new(include_str!("../../docs/README.md")) {
        if let Event::Start(Tag::Link { dest_url, .. } | Tag::Image { dest_url, .. }) = event {
            let file = Path::new(env!("CARGO_MANIFEST_DIR"))
                .join("../docs")
                .join(dest_url.split('#').next().unwrap());
            assert!(dest_url.starts_with("https:") || file.exists(), "{dest_url}");
        }
    }
}
