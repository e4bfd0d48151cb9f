//! Definitions of the field's terms, shown on hover and tap. The legend lists them all.

use leptos::ev;
use leptos::prelude::*;
use wasm_bindgen::JsCast as _;
use web_sys::{Element, EventTarget};

use crate::ui::format::px;
use crate::ui::unbroken::unbroken;

/// Each term with its definition.
pub(crate) const TERMS: [(&str, &str); 8] = [
    (
        "token",
        "A number that the lock service issues with each grant of a lock. Each token must be higher than all earlier ones.",
    ),
    (
        "fence",
        "A check in the store: it remembers the highest token that it has seen, and rejects writes with a lower one.",
    ),
    ("lease", "A lock that expires unless its holder renews it in time."),
    ("stale", "A write is stale if another worker has got the lock before the write reaches the store."),
    (
        "margin",
        "A safety interval at the end of a lease: the holder stops this much earlier, or another worker takes over this much later.",
    ),
    ("epoch", "A number that increases with each new leader or holder. It can serve as a fencing token."),
    (
        "term",
        "The number of an election in Raft. A term has at most one leader, and a later leader has a higher term.",
    ),
    (
        "ReadIndex",
        "A check by which a Raft leader asks a majority whether it still leads, before it answers. It needs no clock.",
    ),
];

/// Returns the definition of a term.
pub(crate) fn definition(term: &str) -> &'static str {
    TERMS.iter().find(|(other, _)| *other == term).map_or("", |(_, definition)| definition)
}

/// A text in which each term has a definition where it first appears. Terms in `before` have theirs there.
#[component]
pub(crate) fn WithTerms(
    #[prop(into)] text: Signal<String>,
    #[prop(into)] before: Signal<String>,
) -> impl IntoView {
    let parts = Memo::new(move |_| parts(&text.read(), &before.read()));
    let part = |(text, definition): (String, Option<&'static str>)| {
        view! { <span class:term=definition.is_some() data-definition=definition>{unbroken(&text)}</span> }
    };
    move || parts.get().into_iter().map(part).collect_view()
}

/// Splits a text into plain parts and terms with their definitions.
fn parts(text: &str, before: &str) -> Vec<(String, Option<&'static str>)> {
    let mut parts = Vec::new();
    let mut rest = text;
    let mut known: Vec<&str> =
        TERMS.iter().map(|(term, _)| *term).filter(|term| find(before, term).is_some()).collect();
    loop {
        let terms = TERMS.iter().filter(|(term, _)| !known.contains(term));
        let next = terms.filter_map(|(term, definition)| Some((find(rest, term)?, *term, *definition)));
        let Some(((from, to), term, definition)) = next.min_by_key(|((from, _), ..)| *from) else { break };
        known.push(term);
        parts.extend([(rest[..from].to_owned(), None), (rest[from..to].to_owned(), Some(definition))]);
        rest = &rest[to..];
    }
    parts.push((rest.to_owned(), None));
    parts
}

/// Returns the place of a term as a whole word, in the singular or the plural.
fn find(text: &str, term: &str) -> Option<(usize, usize)> {
    text.match_indices(term).find_map(|(from, _)| {
        let after = &text[from + term.len()..];
        let plural = usize::from(after.starts_with('s'));
        let is_word = !text[..from].ends_with(char::is_alphanumeric)
            && !after[plural..].starts_with(char::is_alphanumeric);
        is_word.then_some((from, from + term.len() + plural))
    })
}

/// The definition of the element under the pointer.
#[component]
pub(crate) fn Definition() -> impl IntoView {
    let shown: RwSignal<Option<(String, String)>> = RwSignal::new(None);
    let show = move |target: Option<EventTarget>| {
        let element = target.and_then(|target| target.dyn_into::<Element>().ok());
        let element = element.and_then(|element| element.closest("[data-definition]").ok().flatten());
        shown.set(element.and_then(|element| {
            let definition = element.get_attribute("data-definition").filter(|text| !text.is_empty())?;
            let rect = element.get_bounding_client_rect();
            let width = document().document_element().map_or(0.0, |root| f64::from(root.client_width()));
            let left = rect.left().min(width - WIDTH - 8.0).max(8.0);
            Some((definition, format!("left:{};top:{}", px(left), px(rect.bottom() + 6.0))))
        }));
    };
    // Browsers send mouse events after a tap as well.
    let _ = window_event_listener(ev::mouseover, move |event| show(event.target()));
    // It must not cover what a button has changed.
    let _ = window_event_listener(ev::click, move |event| {
        if event_target::<Element>(&event).closest("button").ok().flatten().is_some() {
            shown.set(None);
        }
    });
    let _ = window_event_listener(ev::scroll, move |_| shown.set(None));
    let _ = window_event_listener(ev::keydown, move |event| {
        if event.key() == "Escape" {
            shown.set(None);
        }
    });
    let words = move || shown.with(|shown| shown.as_ref().map_or_else(String::new, |(text, _)| text.clone()));
    let style =
        move || shown.with(|shown| shown.as_ref().map_or_else(String::new, |(_, style)| style.clone()));
    view! { <p class="definition" aria-hidden="true" hidden=move || shown.with(Option::is_none) prop:style=style>{words}</p> }
}

/// Maximum width of a definition in pixels, as in the style sheet.
const WIDTH: f64 = 320.0;

#[cfg(test)]
mod tests {
    use super::*;

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn a_term_is_defined_where_it_first_appears() {
        let terms = |text, before| {
            let parts = parts(text, before);
            assert_eq!(parts.iter().map(|(part, _)| part.as_str()).collect::<String>(), text);
            parts.into_iter().filter_map(|(part, definition)| definition.map(|_| part)).collect::<Vec<_>>()
        };
        assert_eq!(terms("Tokens < a token, and 2 tokens with a lease", ""), ["token", "lease"]);
        assert_eq!(terms("a stale write with a token", "1 stale write"), ["token"]);
        assert!(terms("released, defences, marginal", "").is_empty());
    }
}
