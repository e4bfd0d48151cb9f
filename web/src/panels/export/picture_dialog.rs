//! The dialog "Picture": a still picture and an animated SVG, each with a preview.

use js_sys::encode_uri_component;
use leptos::prelude::*;

use super::file::{self, File};
use super::{ShareDialog, copy, svg_theme, taker};
use crate::state::cell::RunOnScreen;
use crate::state::session::Session;
use crate::ui::dialog::DialogHandle;
use crate::ui::theme::Theme;

#[component]
pub(super) fn PictureDialog(handle: DialogHandle) -> impl IntoView {
    view! { <ShareDialog id="share-picture" title="Picture" handle><Still /><Animated /></ShareDialog> }
}

/// The preview of a picture.
#[component]
fn Preview(id: &'static str, is_animated: bool) -> impl IntoView {
    let (shown, theme) = (RunOnScreen::from_context(), svg_theme(Theme::signal().get_untracked()));
    let svg = file::picture(shown, theme, is_animated);
    let address = format!("data:image/svg+xml,{}", String::from(encode_uri_component(&svg)));
    view! { <img id=id alt=shown.session.run.read_untracked().focus.summary.clone() src=address /> }
}

#[component]
fn Animated() -> impl IntoView {
    let (session, take) = (Session::from_context(), taker(File::Animated));
    let run = session.run.get_untracked();
    let text = format!("{}: {}", run.scenario.title, run.focus.summary);
    let escape = |letter: char| "\\[]<>&*_`".contains(letter).then_some('\\').into_iter().chain([letter]);
    let text: String = text.replace(['\n', '\r'], " ").chars().flat_map(escape).collect();
    let line = format!("![{text}]({})", file::name(session, File::Animated.extension()));
    let shown = line.clone();
    view! {
        <section>
            <h3>"An animated SVG, for a README"</h3>
            <Preview id="animated-preview" is_animated=true />
            <div class="chips">
                <button id="save-animated" class="chip main" type="button" on:click=move |_| take(false)>"Save SVG"</button>
                <button id="copy-markdown-line" class="chip" type="button" on:click=move |_| copy(session, line.clone(), "Markdown")>"Copy Markdown"</button>
            </div>
            <p class="hint"><code id="markdown-line">{shown}</code></p>
        </section>
    }
}

#[component]
fn Still() -> impl IntoView {
    let take = taker(File::Png);
    view! {
        <section>
            <h3>"A picture, for a slide"</h3>
            <Preview id="picture-preview" is_animated=false />
            <div class="chips">
                <button id="copy-picture" class="chip main" type="button" on:click=move |_| take(true)>"Copy picture"</button>
                <button id="save-picture" class="chip" type="button" on:click=move |_| take(false)>"Save PNG"</button>
            </div>
        </section>
    }
}
