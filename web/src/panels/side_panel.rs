//! The panel beside the timeline, with its tabs.

use leptos::ev::KeyboardEvent;
use leptos::html;
use leptos::prelude::*;

use crate::charts::{Charts, Curves};
use crate::panels::code::Code;
use crate::panels::editor::Editor;
use crate::panels::events::Events;
use crate::panels::history::History;
use crate::panels::how_often::HowOften;
use crate::panels::import::ImportPanel;
use crate::panels::legend::Legend;
use crate::panels::now::Now;
use crate::panels::playground::RepairTab;
use crate::panels::safety::Safety;
use crate::panels::setup::Setup;
use crate::panels::tune::Tune;
use crate::panels::why::Why;
use crate::state::chapters::Chapters;
use crate::state::lesson::Playground;
use crate::state::playback::Playback;
use crate::state::session::Session;
use crate::state::tab::{OpenTab, Tab};
use crate::ui::flow::{Only, Renewed};
use crate::ui::focus::focus;
use crate::ui::screen::Screen;
use crate::ui::scroll::{Edge, reveal_opened, scroll_to};

/// A button that opens one of the tabs that are not always listed.
#[component]
pub(super) fn TabButton(tab: Tab) -> impl IntoView {
    let tabs = OpenTab::from_context();
    view! { <button id=format!("open-{}", tab.id()) class="chip" type="button" on:click=move |_| tabs.show(tab)>{tab.label()}</button> }
}

/// The tab bar and the open tab. `differs`: events that the compared run does not have.
#[component]
pub(crate) fn SidePanel(differs: Memo<Vec<usize>>) -> impl IntoView {
    let tabs = OpenTab::from_context();
    let open = Memo::new(move |_| tabs.tab.get());
    let root = NodeRef::<html::Aside>::new();
    Effect::watch(move || tabs.requested.track(), move |(), _, _| reveal(root), false);
    open_now_during_failovers(tabs);
    let session = Session::from_context();
    let content = move || match open.get() {
        Tab::Now => {
            view! { <Now shows_details=tabs.shows_details heartbeats=tabs.shows_heartbeats /> }.into_any()
        }
        Tab::Why => view! { <Why /> }.into_any(),
        Tab::Events => {
            session.needs_playhead();
            view! { <Events differs /> }.into_any()
        }
        Tab::Tune => ().into_any(),
        Tab::Setup => view! { <Setup /> }.into_any(),
        Tab::Safety => view! { <Safety /> }.into_any(),
        Tab::History => view! { <History /> }.into_any(),
        Tab::Charts => {
            session.needs_playhead();
            view! { <Charts /> }.into_any()
        }
        Tab::Code => view! { <Code /> }.into_any(),
        Tab::Editor => view! { <Editor /> }.into_any(),
        Tab::Legend => view! { <Legend /> }.into_any(),
        Tab::Repair => view! { <RepairTab /> }.into_any(),
        Tab::Import => view! { <ImportPanel /> }.into_any(),
    };
    // The legend has no control from which keys could scroll it.
    let tab_index = move || if open.get() == Tab::Legend { "0" } else { "-1" };
    // Tune stays once it was open, so that its searches go on and their results are kept until another scenario opens.
    let is_tune = Memo::new(move |_| open.get() == Tab::Tune);
    let was_tune = Memo::new(move |before| before == Some(&true) || is_tune.get());
    view! {
        <aside class="side" node_ref=root aria-label="Details">
            <TabBar open />
            <div id=move || open.get().id() class="side-content" role="tabpanel" tabindex=tab_index
                aria-labelledby=move || format!("tab-{}", open.get().id()) prop:scrollTop=move || open.with(|_| 0) on:click=reveal_opened>
                {content}
                <Only when=move || was_tune.get()>
                    <div hidden=move || !is_tune.get()>
                        <Renewed with=session.openings>
                            <Tune is_open=is_tune />
                            <Curves is_open=is_tune />
                            <HowOften />
                        </Renewed>
                    </div>
                </Only>
            </div>
        </aside>
    }
}

#[component]
fn TabBar(open: Memo<Tab>) -> impl IntoView {
    let chosen = OpenTab::from_context().tab;
    let is_at_repair = Playground::from_context().is_at_repair;
    let place = Chapters::from_context().place;
    let always = move || {
        if is_at_repair.get() {
            Tab::LISTED_AT_REPAIR
        } else if place.get().is_some() {
            Tab::LISTED_IN_CHAPTERS
        } else {
            Tab::LISTED
        }
    };
    let listed = move || {
        let mut all = always().to_vec();
        if !all.contains(&open.get()) {
            all.push(open.get());
        }
        all
    };
    let key = move |event: KeyboardEvent| {
        let all = untrack(always);
        let now = all.iter().position(|tab| *tab == open.get_untracked());
        let last = all.len() - 1;
        let next = all[match event.key().as_str() {
            "ArrowRight" => now.filter(|now| *now < last).map_or(0, |now| now + 1),
            "ArrowLeft" => now.and_then(|now| now.checked_sub(1)).unwrap_or(last),
            "Home" => 0,
            "End" => last,
            _ => return,
        }];
        chosen.set(next);
        focus(document().get_element_by_id(&format!("tab-{}", next.id())));
        event.prevent_default();
        event.stop_propagation();
    };
    view! {
        <div class="tabs" role="tablist" aria-label="Details" on:keydown=key>
            <For each=listed key=|tab| tab.id() let:tab>
                <button type="button" class="tab" role="tab" id=format!("tab-{}", tab.id())
                    aria-selected=move || (open.get() == tab).to_string()
                    tabindex=move || if open.get() == tab { "0" } else { "-1" }
                    on:click=move |_| chosen.set(tab)>{tab.label()}</button>
            </For>
        </div>
    }
}

/// Opens "Now" while a playback is at a failover, and then returns to the user's tab. A narrow screen shows that picture in
/// the timeline's place.
fn open_now_during_failovers(tabs: OpenTab) {
    let (playback, screen) = (Playback::from_context(), Screen::from_context());
    let is_wanted = Memo::new(move |_| playback.shows_servers.get() && screen.is_wide.get());
    Effect::new(move |left: Option<Option<Tab>>| {
        let open = tabs.tab.get_untracked();
        if is_wanted.get() {
            tabs.tab.set(Tab::Now);
            return Some(open);
        }
        if let Some(left) = left.flatten()
            && open == Tab::Now
        {
            tabs.tab.set(left);
        }
        None
    });
}

/// Scrolls to the panel, which is below the timeline on a narrow screen, and gives it the focus.
fn reveal(root: NodeRef<html::Aside>) {
    let Some(root) = root.get_untracked() else { return };
    scroll_to(&root, Edge::Top);
    focus(root.last_element_child());
}
