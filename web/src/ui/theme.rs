//! Light and dark theme. Follows the system until the user chooses. The colours are in
//! assets/tokens.css.

use leptos::ev;
use leptos::prelude::*;
use send_wrapper::SendWrapper;
use wasm_bindgen::JsCast as _;
use wasm_bindgen::closure::Closure;
use web_sys::Element;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Theme {
    Light,
    Dark,
}

/// Key of the user's choice in the local storage.
const KEY: &str = "fencepost-theme";
const QUERY: &str = "(prefers-color-scheme: dark)";

impl Theme {
    fn word(self) -> &'static str {
        match self {
            Self::Light => "light",
            Self::Dark => "dark",
        }
    }
    pub(crate) fn of(is_dark: bool) -> Self {
        if is_dark { Self::Dark } else { Self::Light }
    }
    fn other(self) -> Self {
        match self {
            Self::Light => Self::Dark,
            Self::Dark => Self::Light,
        }
    }
    /// Returns the theme of the page or of the figure.
    pub(crate) fn signal() -> RwSignal<Self> {
        expect_context()
    }
    pub(crate) fn of_system() -> Self {
        Self::of(matches_media(QUERY))
    }
    fn chosen() -> Option<Self> {
        let kept = window().local_storage().ok().flatten()?.get_item(KEY).ok().flatten()?;
        [Self::Light, Self::Dark].into_iter().find(|theme| theme.word() == kept)
    }
    /// Sets `data-theme` on the root before any colour token is read.
    pub(crate) fn apply(self) {
        if let Some(theme_root) = theme_root() {
            self.apply_to(&theme_root);
        }
    }
    pub(crate) fn apply_to(self, theme_root: &Element) {
        let _ = theme_root.set_attribute("data-theme", self.word());
    }
}

/// The element that defines the colour tokens.
#[derive(Clone)]
struct ThemeRoot(SendWrapper<Element>);

/// Reads the colour tokens from this element in the current scope.
pub(crate) fn provide_theme_root(theme_root: Element) {
    provide_context(ThemeRoot(SendWrapper::new(theme_root)));
}

/// Returns the element that defines the colour tokens: the figure's, or the page's root.
pub(crate) fn theme_root() -> Option<Element> {
    let own = use_context::<ThemeRoot>().map(|theme_root| theme_root.0.take());
    own.or_else(|| document().document_element())
}

/// Returns the page's theme. Follows the system until the user clicks the switch.
pub(crate) fn theme() -> RwSignal<Theme> {
    let first = Theme::chosen().unwrap_or_else(Theme::of_system);
    first.apply();
    let theme = RwSignal::new(first);
    let follow = Closure::<dyn FnMut()>::new(move || {
        if Theme::chosen().is_none() {
            Theme::of_system().apply();
            theme.set(Theme::of_system());
        }
    });
    if let Ok(Some(query)) = window().match_media(QUERY) {
        query.set_onchange(Some(follow.as_ref().unchecked_ref()));
    }
    follow.forget();
    theme
}

/// The button that switches the theme.
#[component]
pub(crate) fn ThemeSwitch() -> impl IntoView {
    let theme = Theme::signal();
    let turn = move |_: ev::MouseEvent| {
        let next = theme.get_untracked().other();
        next.apply();
        if let Ok(Some(storage)) = window().local_storage() {
            let _ = storage.set_item(KEY, next.word());
        }
        theme.set(next);
    };
    let label = move || format!("Use {} theme", theme.get().other().word());
    view! { <button id="theme" class="chip" type="button" on:click=turn>{label}</button> }
}

/// Returns true if a media query matches now.
pub(crate) fn prefers_reduced_motion() -> bool {
    matches_media("(prefers-reduced-motion: reduce)")
}

fn matches_media(query: &str) -> bool {
    window().match_media(query).ok().flatten().is_some_and(|query| query.matches())
}
