//! The page's header: the scenario, the ways to other scenarios, and the menus.

use leptos::prelude::*;

use crate::panels::export::Share;
use crate::panels::gallery::Gallery;
use crate::panels::learn::Learn;
use crate::panels::locks::WhichLock;
use crate::panels::new_scenario::{NewDialog, NewScenario};
use crate::panels::saving::SaveStatus;
use crate::panels::side_panel::TabButton;
use crate::panels::transport::{Reset, Speed};
use crate::state::chapters::Chapters;
use crate::state::tab::Tab;
use crate::ui::dialog::DialogHandle;
use crate::ui::flow::Only;
use crate::ui::menu::Menu;
use crate::ui::theme::ThemeSwitch;

#[component]
pub(crate) fn Header(new: NewDialog) -> impl IntoView {
    let place = Chapters::from_context().place;
    let learn = DialogHandle::new();
    // A narrow header has these buttons in its menu.
    let ways_in = move |is_in_menu: bool| {
        let id = move |name: &str| if is_in_menu { format!("menu-{name}") } else { format!("{name}-open") };
        view! {
            <div class=if is_in_menu { "if-narrow" } else { "if-wide" }>
                <button id=id("learn") class="chip" type="button" aria-haspopup="dialog" on:click=move |_| learn.open()>"Learn"</button>
                <button id=id("new") class="chip" type="button" aria-haspopup="dialog" on:click=move |_| new.open()>"New"</button>
            </div>
        }
    };
    view! {
        <header class="header">
            <h1 class="brand">"fencepost"</h1>
            <Gallery new />
            <SaveStatus />
            <Learn handle=learn />
            <NewScenario new />
            <div class="ways-in">
                <WhichLock />
                {ways_in(false)}
                <Share />
                <Menu id="more" label="⋯" name="More">
                    {ways_in(true)}
                    <Reset />
                    <TabButton tab=Tab::History />
                    <TabButton tab=Tab::Editor />
                    <Only when=move || place.get().is_some()><TabButton tab=Tab::Safety /><TabButton tab=Tab::Tune /></Only>
                    <TabButton tab=Tab::Charts />
                    <TabButton tab=Tab::Legend />
                    <ThemeSwitch />
                    <Speed />
                </Menu>
            </div>
        </header>
    }
}
