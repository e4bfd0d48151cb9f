//! The Share menu: a link, a picture, a figure to embed, and under "More" all files. Each is generated on request.

mod embed;
mod file;
mod picture;
mod picture_dialog;

use leptos::prelude::*;
use leptos::task::spawn_local;

use crate::browser::address;
use crate::panels::side_panel::TabButton;
use crate::state::cell::{RunOnScreen, Selection};
use crate::state::compare::Compare;
use crate::state::session::Session;
use crate::state::tab::{OpenTab, Tab};
use crate::ui::dialog::{Dialog, DialogHandle};
use crate::ui::download;
use crate::ui::flow::Renewed;
use crate::ui::menu::Menu;
use crate::ui::theme::Theme;
use embed::EmbedDialog;
pub(super) use file::name as file_name;
use file::{FILES, File};
use picture_dialog::PictureDialog;

/// The menu is about the run on the screen, which can be that of a cell.
#[component]
pub(super) fn Share() -> impl IntoView {
    let (own, of_cell) = (RunOnScreen::from_context(), Selection::from_context().run);
    let changes = RwSignal::new(0);
    Effect::watch(move || of_cell.track(), move |(), _, _| *changes.write() += 1, false);
    let menu = move || {
        let of_cell = of_cell.get_untracked();
        of_cell.unwrap_or(own).provide();
        view! { <ShareMenu has_side_panel=of_cell.is_none() /> }
    };
    view! { <Renewed with=changes>{menu()}</Renewed> }
}

#[component]
fn ShareMenu(has_side_panel: bool) -> impl IntoView {
    let session = Session::from_context();
    let (tabs, compare) = (OpenTab::from_context(), Compare::from_context());
    // A page that was saved as HTML cannot save itself again.
    let files = || FILES.into_iter().filter(|file| *file != File::Html || !download::is_saved_page());
    let (picture, embed) = (DialogHandle::new(), DialogHandle::new());
    view! {
        <PictureDialog handle=picture />
        <EmbedDialog handle=embed />
        <Menu id="export" label="Share">
            <button id="copy-link" class="chip" type="button" on:click=move |_| address::copy(session, tabs)>"Copy link"</button>
            <button id="picture-open" class="chip" type="button" aria-haspopup="dialog" on:click=move |_| picture.open()>"Picture…"</button>
            <button id="embed-open" class="chip" type="button" aria-haspopup="dialog" on:click=move |_| embed.open()>"Embed…"</button>
            <details id="export-more">
                <summary class="chip">"More"</summary>
                <div class="chips" hidden=!has_side_panel><TabButton tab=Tab::Code /></div>
                <div class="export-files">{files().map(|file| view! { <FileRow file /> }).collect_view()}</div>
                {move || compare.is_open().then(|| view! {
                    <p class="hint">"The link, SVG, PNG and HTML have both runs."</p>
                    <p class="hint">"The other files have only the first."</p>
                })}
            </details>
        </Menu>
    }
}

/// A dialog whose content is made again each time that it opens.
#[component]
fn ShareDialog(
    id: &'static str,
    title: &'static str,
    handle: DialogHandle,
    children: ChildrenFn,
) -> impl IntoView {
    let session = Session::from_context();
    // The page's notices are behind the dialog.
    let notice = view! { <p class="hint" role="status">{move || session.notice.get()}</p> };
    let children = StoredValue::new(children);
    view! {
        <Dialog id title handle head=notice.into_any()>
            {move || handle.is_shown.get().then(|| untrack(|| children.read_value()()))}
        </Dialog>
    }
}

/// Returns a function that saves a file, or copies it if its argument is true.
fn taker(file: File) -> impl Fn(bool) + Copy {
    let (shown, theme) = (RunOnScreen::from_context(), Theme::signal());
    move |is_copied| {
        spawn_local(async move {
            if let Some(said) = take(shown, theme.get_untracked(), file, is_copied).await {
                shown.session.notice.set(Some(said));
            }
        });
    }
}

fn svg_theme(theme: Theme) -> timeline::svg::Theme {
    match theme {
        Theme::Light => timeline::svg::Theme::Light,
        Theme::Dark => timeline::svg::Theme::Dark,
    }
}

#[component]
fn FileRow(file: File) -> impl IntoView {
    let press = taker(file);
    let (word, label, about) = (file.extension(), file.label(), file.about());
    let copy = (file != File::Html).then(|| {
        view! { <button type="button" class="chip" data-copy=word aria-label=format!("Copy {label}") on:click=move |_| press(true)>"Copy"</button> }
    });
    view! {
        <button type="button" class="chip" data-save=word aria-label=format!("Save {label}: {about}") on:click=move |_| press(false)>{label}</button>
        <span aria-hidden="true">{about}</span>
        {copy}
    }
}

/// Saves a file or copies its text. Returns a message for the user, if there is one.
async fn take(shown: RunOnScreen, theme: Theme, file: File, is_copied: bool) -> Option<String> {
    let name = file::name(shown.session, file.extension());
    if file == File::Png {
        let svg = file::picture(shown, svg_theme(theme), false);
        let png = async move { picture::png(&svg).await };
        if is_copied {
            return Some(said(download::copied_png(png).await, "Picture"));
        }
        return png.await.map_or(Some("The browser could not create the PNG.".to_owned()), |png| {
            download::save(&png, &name);
            None
        });
    }
    let Some(text) = file::text(shown, file).await else {
        return Some("The browser could not load the parts of the page.".to_string());
    };
    match file {
        _ if !is_copied => save(&text, file.media_type(), &name),
        // Markdown draws a diagram only in a code block.
        File::Mermaid => {
            Some(said(download::copied(&format!("```mermaid\n{text}```\n")).await, file.label()))
        }
        _ => Some(said(download::copied(&text).await, file.label())),
    }
}

/// Saves a text. Returns a message for the user if that fails.
fn save(text: &str, media_type: &str, name: &str) -> Option<String> {
    let saved = download::blob(text, media_type).map(|blob| download::save(&blob, name));
    saved.is_none().then(|| "The browser blocked the download.".to_owned())
}

/// Copies a text, and tells the user.
pub(super) fn copy(session: Session, text: String, what: &'static str) {
    spawn_local(async move { session.notice.set(Some(said(download::copied(&text).await, what))) });
}

fn said(is_copied: bool, what: &str) -> String {
    if is_copied { format!("{what} copied.") } else { "The browser blocked copying.".to_owned() }
}
