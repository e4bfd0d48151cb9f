//! The page as one figure that fills its window, for the frame of the dialog "Embed". It saves nothing.

use leptos::mount::mount_to;
use leptos::prelude::*;
use web_sys::HtmlElement;

use super::Source;
use super::view::{Fit, figure};
use crate::ui::theme::Theme;

/// The page's first paint does not need these rules, so they come with the program.
const STYLE: &str = concat!(
    include_str!("../../../assets/styles/figure.css"),
    include_str!("../../../assets/styles/frame.css")
);

/// Returns true if the address has the query `?figure`.
pub(crate) fn is_requested() -> bool {
    window().location().search().unwrap_or_default().split(['?', '&']).any(|part| part == "figure")
}

/// Shows the link in the address, or the reason why it is invalid.
pub(crate) fn mount(place: HtmlElement) {
    let address = window().location();
    let opened = match Source::Link(&address.hash().unwrap_or_default()).open() {
        Ok(opened) => opened,
        Err(why) => {
            place.set_class_name("refusal");
            return place.set_text_content(Some(&format!("This figure cannot be shown: {why}")));
        }
    };
    if let Some(head) = document().head() {
        let _ = head.insert_adjacent_html("afterbegin", &format!("<style>{STYLE}</style>"));
    }
    let theme = Theme::of_system();
    place.set_class_name("fence-post");
    theme.apply_to(&place);
    mount_to(place.clone(), move || {
        let (parts, view) = figure(opened, theme, place, address.pathname().ok(), Fit::Window);
        parts.shows_palette.set(true);
        view
    })
    .forget();
}
