//! Links that open a changed document on the page.

use document::Document;
use scenario::link::Link;

/// Returns a link to a document with changes, and with a selected fault: the part of the page's
/// address from `#` on. `variant` is the variant that was applied before the changes.
pub(crate) fn link(changed: &Document, variant: Option<&str>, fault: Option<&str>) -> String {
    let link = to_story(changed, variant).unwrap_or_else(|| Link::to_whole(changed));
    let fault = fault.map(str::to_owned);
    format!("#{}", Link { fault, ..link }.fragment())
}

/// Returns a short link if the document comes from a built-in scenario.
fn to_story(changed: &Document, variant: Option<&str>) -> Option<Link> {
    let story = scenario::stories().iter().find(|story| story.text == changed.text())?;
    let written = Document::parse(story.text);
    let original = match variant {
        Some(variant) => written.and_then(|written| written.with_variant(variant)),
        None => written,
    };
    original.ok().map(|original| Link::to(story.name, variant, &original, changed))
}

/// Returns a link to a document. It keeps the variants, which a control can choose.
pub(crate) fn link_to(changed: &Document, variant: Option<&str>) -> Link {
    to_story(changed, variant).unwrap_or_else(|| Link { text: Some(changed.to_toml()), ..Link::default() })
}
