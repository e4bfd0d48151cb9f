//! Shows the manual from its Markdown files and committed pictures, which needs no build.

use std::path::Path;

use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd, html};

use super::files::{Answer, HTML, find_file};

const HEAD: &str = include_str!("plain_book.html");
const NAVIGATION: &str = "<nav><a href=\"/\">Back to the page</a> · <a href=\"/docs/SUMMARY.md\">Contents</a> · \
    The figures get their sliders after <code>cargo xtask docs</code>.</nav>\n";

/// Returns a page or another file of the folder `docs`. A page has the address of its Markdown file, and that in the book.
pub(super) fn find(docs: &Path, url: &str) -> Answer {
    let path = url.split(['?', '#']).next().unwrap_or(url);
    let source = if path.ends_with('/') {
        format!("{path}README.md")
    } else if let Some((stem, "md" | "html")) = path.rsplit_once('.') {
        format!("{stem}.md")
    } else {
        return find_file(docs, path);
    };
    match find_file(docs, &source) {
        Answer::File { bytes, .. } => {
            Answer::File { bytes: page(&String::from_utf8_lossy(&bytes)).into(), mime: HTML }
        }
        Answer::Missing => Answer::Missing,
    }
}

fn page(markdown: &str) -> String {
    rendered(NAVIGATION, parsed(markdown))
}

fn parsed(markdown: &str) -> Vec<Event<'_>> {
    Parser::new_ext(markdown, Options::ENABLE_TABLES).collect()
}

fn rendered(navigation: &str, mut events: Vec<Event<'_>>) -> String {
    for start in 0..events.len() {
        if let [Event::Start(Tag::Heading { id, .. }), rest @ ..] = &mut events[start..] {
            *id = Some(anchor(rest).into());
        }
    }
    let mut page = format!("{HEAD}{navigation}<main>");
    html::push_html(&mut page, events.into_iter());
    page + "</main>"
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_pictures_and_pages_that_the_essay_names_are_served() {
        let docs = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs");
        let Answer::File { bytes, mime: HTML } = find(&docs, "/") else { panic!("no essay") };
        let essay = String::from_utf8(bytes).unwrap().replace(HEAD, "").replace(NAVIGATION, "");
        for start in ["<img src=\"", "<a href=\""] {
            let targets = essay.split(start).skip(1).map(|rest| rest.split('"').next().unwrap());
            let own: Vec<_> = targets
                .filter(|target| !target.starts_with("https:") && !target.starts_with("../#"))
                .collect();
            assert!(own.len() > 5, "{own:?}");
            for target in own {
                assert_ne!(find(&docs, &format!("/{target}")), Answer::Missing, "{target}");
            }
        }
        assert_eq!(find(&docs, "/../README.md"), Answer::Missing);
    }

    /// The page has the essay without the book, so links to other pages become text.
    #[test]
    fn the_essay_of_the_page_is_current() {
        const ALONE: &str = "<nav><a href=\"../\">Back to the page</a> · This build has only the essay, with still pictures. \
            <code>cargo xtask docs --serve</code> shows it with sliders, and the manual.</nav>\n";
        let mut events = parsed(include_str!("../../../docs/README.md"));
        let mut leads_to_page = false;
        events.retain(|event| match event {
            Event::Start(Tag::Link { dest_url, .. }) => {
                leads_to_page = dest_url.contains(".md");
                !leads_to_page
            }
            Event::End(TagEnd::Link) => !leads_to_page,
            _ => true,
        });
        let wanted = rendered(ALONE, events) + "\n";
        let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../assets/generated/docs/index.html");
        if std::env::var_os("UPDATE").is_some() {
            std::fs::write(&path, &wanted).unwrap();
        }
        let found = std::fs::read_to_string(path).unwrap().replace("\r\n", "\n");
        assert!(found == wanted, "outdated: run UPDATE=1 cargo xtask test xtask");
    }

    #[test]
    fn a_heading_has_the_anchor_of_the_book() {
        assert!(page("## A `fence_ttl`, and more\n\nText").contains("<h2 id=\"a-fence_ttl-and-more\">"));
    }
}
