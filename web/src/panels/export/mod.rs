//! The Share menu: copies a link, or saves or copies the open document as a picture, a report, a diagram or
//! TOML. Each file is generated on request.

mod file;
mod picture;

use leptos::prelude::*;
use leptos::task::spawn_local;

use crate::browser::address;
use crate::panels::side_panel::TabButton;
use crate::state::session::Session;
use crate::state::tab::{OpenTab, Tab};
use crate::state::zoom::Zoom;
use crate::ui::download;
use crate::ui::menu::Menu;
use crate::ui::theme::Theme;
use file::{FILES, File};

#[component]
pub(super) fn Share() -> impl IntoView {
    let session = Session::from_context();
    let tabs = OpenTab::from_context();
    // A page that was saved as HTML cannot save itself again.
    let files = || FILES.into_iter().filter(|file| *file != File::Html || file::can_save_page());
    view! {
        <Menu id="export" label="Share">
            <div class="chips">
                <button id="copy-link" class="chip" type="button" on:click=move |_| address::copy(session, tabs)>"Copy link"</button>
                <TabButton tab=Tab::Code />
            </div>
            <div class="export-files">{files().map(|file| view! { <FileRow file /> }).collect_view()}</div>
        </Menu>
    }
}

#[component]
fn FileRow(file: File) -> impl IntoView {
    let (session, zoom, theme) = (Session::from_context(), Zoom::from_context(), Theme::signal());
    let press = move |is_copied: bool| {
        spawn_local(async move {
            if let Some(said) = take(session, zoom, theme.get_untracked(), file, is_copied).await {
                session.notice.set(Some(said));
            }
        });
    };
    let (word, label, about) = (file.extension(), file.label(), file.about());
    let copy = (!matches!(file, File::Png | File::Html)).then(|| {
        view! { <button type="button" class="chip" data-copy=word aria-label=format!("Copy {label}") on:click=move |_| press(true)>"Copy"</button> }
    });
    view! {
        <button type="button" class="chip" data-save=word aria-label=format!("Save {label}: {about}") on:click=move |_| press(false)>{label}</button>
        <span aria-hidden="true">{about}</span>
        {copy}
    }
}

/// Saves a file or copies its text. Returns a message for the user, if there is one.
async fn take(session: Session, zoom: Zoom, theme: Theme, file: File, is_copied: bool) -> Option<String> {
    let name = file::name(session, file);
    if file == File::Png {
        let theme = match theme {
            Theme::Light => timeline::svg::Theme::Light,
            Theme::Dark => timeline::svg::Theme::Dark,
        };
        let svg = file::picture(session, zoom, theme);
        return match picture::png(&svg).await {
            Some(png) => {
                download::save(&png, &name);
                None
            }
            None => Some("The browser could not create the PNG.".to_string()),
        };
    }
    let Some(text) = file::text(session, zoom, file).await else {
        return Some("The browser could not load the parts of the page.".to_string());
    };
    if is_copied {
        let said = match download::copied(&text).await {
            true => format!("{} copied.", file.label()),
            false => "The browser blocked copying.".to_string(),
        };
        return Some(said);
    }
    match download::blob(&text, file.media_type()) {
        Some(blob) => {
            download::save(&blob, &name);
            None
        }
        None => Some("The browser blocked the download.".to_string()),
    }
}
