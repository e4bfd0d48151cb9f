//! The dialog "For docs and slides": a figure with one control, an animated SVG and a picture, each with a preview.

use ::figure::control_for;
use document::text::capitalised;
use js_sys::encode_uri_component;
use leptos::prelude::*;

use super::file::{self, File, Shown};
use super::{copy, save, svg_theme, taker};
use crate::browser::address;
use crate::state::search::{Report, Task, UserSearch};
use crate::state::session::Session;
use crate::ui::dialog::{Dialog, DialogHandle};
use crate::ui::theme::Theme;

#[component]
pub(super) fn ForDocs(handle: DialogHandle) -> impl IntoView {
    let session = Session::from_context();
    // The page's notices are behind the dialog.
    let notice = view! { <p class="hint" role="status">{move || session.notice.get()}</p> };
    view! {
        <Dialog id="for-docs" title="For docs and slides" handle head=notice.into_any()>
            {move || handle.is_shown.get().then(|| untrack(|| view! { <FigureSection /><Animated /><Still /> }))}
        </Dialog>
    }
}

#[component]
fn FigureSection() -> impl IntoView {
    let (session, theme) = (Session::from_context(), Theme::signal());
    let (search, html) = (UserSearch::new(session), RwSignal::new(None::<Result<String, String>>));
    let draw = move |control: String| {
        html.set(None);
        search.run(
            Task::Figure { link: file::scenario_link(session), control, app: address::public() },
            move |report| {
                html.set(match report {
                    Report::Figure(figure) => Some(Ok(figure)),
                    Report::Failed(why) => Some(Err(why)),
                    _ => None,
                });
            },
        );
    };
    let scenario = &session.document.get_untracked().scenario;
    let first = || session.run.read_untracked().topology.faults.first().map(|fault| fault.id.to_string());
    let control =
        control_for(scenario, &session.selected_fault.get_untracked().or_else(first).unwrap_or_default());
    draw(control.clone());
    on_cleanup(move || search.cancel());
    let figure = move || html.get().and_then(Result::ok);
    let status = move || match html.get() {
        Some(Ok(figure)) => format!("{} kB of HTML that needs no other file.", figure.len().div_ceil(1_000)),
        Some(Err(why)) => capitalised(&why),
        None => search.progress.get().unwrap_or_default(),
    };
    let preview = move || {
        let scheme = if theme.get() == Theme::Dark { "dark" } else { "light" };
        format!(
            "<!doctype html><meta name=color-scheme content={scheme}><body style=margin:0>{}",
            figure().unwrap_or_default()
        )
    };
    let save = move |_| {
        session
            .notice
            .set(figure().and_then(|html| save(&html, "text/html", &file::name(session, "figure.html"))))
    };
    view! {
        <section>
            <h3>"A figure with one slider, for a documentation page"</h3>
            <iframe id="figure-preview" title="Preview of the figure" sandbox="allow-scripts allow-popups" srcdoc=preview></iframe>
            <div class="chips">
                <button id="copy-figure" class="chip main" type="button" disabled=move || figure().is_none()
                    on:click=move |_| copy(session, figure().unwrap_or_default(), "HTML")>"Copy HTML"</button>
                <button id="save-figure" class="chip" type="button" disabled=move || figure().is_none() on:click=save>"Save"</button>
                <label>
                    <span class="hint">"Slider "</span>
                    <input id="figure-control" type="text" spellcheck="false" autocomplete="off" value=control
                        on:change=move |event| draw(event_target_value(&event)) />
                </label>
            </div>
            <p id="figure-said" class="hint status" role="status">{status}</p>
        </section>
    }
}

/// The preview of a picture.
#[component]
fn Preview(id: &'static str, is_animated: bool) -> impl IntoView {
    let (session, theme) = (Session::from_context(), svg_theme(Theme::signal().get_untracked()));
    let svg = file::picture(session, Shown::from_context(), theme, is_animated);
    let address = format!("data:image/svg+xml,{}", String::from(encode_uri_component(&svg)));
    view! { <img id=id alt=session.run.read_untracked().focus.summary.clone() src=address /> }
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
            <div class="chips"><button id="copy-picture" class="chip main" type="button" on:click=move |_| take(true)>"Copy picture"</button></div>
        </section>
    }
}
