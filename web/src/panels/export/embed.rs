//! The dialog "Embed": a figure with one control, with a preview, and a live figure as an element or a frame.

use ::figure::controls;
use document::text::capitalised;
use leptos::prelude::*;
use timeline::svg::{escaped, in_ascii};

use super::file::File;
use super::{ShareDialog, copy, file, save, taker};
use crate::browser::address;
use crate::state::search::{Report, Task, UserSearch};
use crate::state::session::Session;
use crate::ui::dialog::DialogHandle;
use crate::ui::download::is_saved_page;
use crate::ui::options::Options;
use crate::ui::theme::Theme;

#[component]
pub(super) fn EmbedDialog(handle: DialogHandle) -> impl IntoView {
    view! { <ShareDialog id="share-embed" title="Embed" handle><FigureSection /><LiveSection /></ShareDialog> }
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
    let suggestions = controls(&session.document.read_untracked().document);
    let selected = session.selected_fault.get_untracked();
    let first = suggestions
        .iter()
        .find(|suggestion| suggestion.fault == selected && selected.is_some())
        .or(suggestions.first());
    let control = RwSignal::new(first.map_or_else(|| "none".to_owned(), |first| first.control.clone()));
    let mut options: Vec<_> =
        suggestions.into_iter().map(|suggestion| (suggestion.control, suggestion.label)).collect();
    options.push(("none".to_owned(), "None".to_owned()));
    Effect::watch(move || control.get(), move |control, _, _| draw(control.clone()), true);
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
        let Some(figure) = figure() else { return };
        let page = page_of(&session.document.read_untracked().scenario.title, &figure);
        session.notice.set(save(&page, "text/html", &file::name(session, "figure.html")));
    };
    view! {
        <section>
            <h3>"A figure with one control, for a documentation page"</h3>
            <iframe id="figure-preview" title="Preview of the figure" sandbox="allow-scripts allow-popups" srcdoc=preview></iframe>
            <div class="chips">
                <button id="copy-figure" class="chip main" type="button" disabled=move || figure().is_none()
                    on:click=move |_| copy(session, figure().unwrap_or_default(), "HTML")>"Copy HTML"</button>
                <button id="save-figure" class="chip" type="button" disabled=move || figure().is_none() on:click=save>"Save"</button>
                <label>
                    <span class="hint">"Control "</span>
                    <Options id="figure-controls" options chosen=control on_choose=move |chosen| control.set(chosen) />
                    <input id="figure-control" type="text" aria-label="Key and range of the control" spellcheck="false" autocomplete="off"
                        prop:value=control on:change=move |event| control.set(event_target_value(&event)) />
                </label>
            </div>
            <p id="figure-said" class="hint status" role="status">{status}</p>
        </section>
    }
}

/// Returns a page that has only this figure.
fn page_of(title: &str, figure: &str) -> String {
    format!(
        "<!doctype html>\n<meta charset=\"utf-8\">\n\
         <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n<title>{}</title>\n{figure}",
        in_ascii(&escaped(title))
    )
}

/// The element, and a frame with this page as a figure. Readers cannot reach a local page, so its frame has the saved file.
#[component]
fn LiveSection() -> impl IntoView {
    let session = Session::from_context();
    let (public, name) = (address::public(), file::name(session, File::Html.extension()));
    let can_save = public.is_none() && !is_saved_page();
    let hint = if public.is_some() {
        "The frame loads this page.".to_owned()
    } else if can_save {
        format!("This page is local. Save it, and put {name} next to your page.")
    } else {
        format!("This page is local. Copy its file next to your page, as {name}.")
    };
    let link = file::scenario_link(session);
    let element = format!(
        r#"<script type="module" src="fencepost/fence-post.js"></script> <fence-post link="{}" add-faults></fence-post>"#,
        escaped(&link)
    );
    let source = format!("{}?figure#{link}", public.unwrap_or(name));
    let html = format!(
        r#"<iframe title="{}" src="{}" width="100%" height="720" style="border:0" loading="lazy"></iframe>"#,
        in_ascii(&escaped(&session.document.read_untracked().scenario.title)),
        in_ascii(&escaped(&source))
    );
    let (shown_element, shown, take) = (element.clone(), html.clone(), taker(File::Html));
    view! {
        <section>
            <h3>"A live figure, in which readers add and drag faults"</h3>
            <div class="chips">
                <button id="copy-element" class="chip" type="button" on:click=move |_| copy(session, element.clone(), "HTML")>"Copy element"</button>
                <input id="element-html" type="text" aria-label="HTML of the element" readonly value=shown_element />
            </div>
            <p class="hint">"The element needs the npm package in a folder named fencepost, next to your page."</p>
            <div class="chips">
                <button id="copy-frame" class="chip" type="button" on:click=move |_| copy(session, html.clone(), "HTML")>"Copy iframe"</button>
                <button id="save-page" class="chip" type="button" hidden=!can_save on:click=move |_| take(false)>"Save page"</button>
                <input id="frame-html" type="text" aria-label="HTML of the frame" readonly value=shown />
            </div>
            <p class="hint">{hint}</p>
        </section>
    }
}
