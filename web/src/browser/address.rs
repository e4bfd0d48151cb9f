//! Keeps the open document in the fragment of the page's URL, so that the URL can be shared. Each scenario has
//! an entry in the browser's history.

use std::cell::Cell;

use js_sys::Reflect;
use leptos::ev;
use leptos::prelude::*;
use leptos::task::spawn_local;
use scenario::link::Link;
use wasm_bindgen::JsValue;
use web_sys::History;

use crate::state::lesson::{Lesson, Playground};
use crate::state::library::{PENDING_WRITES, history_state};
use crate::state::playback::Playback;
use crate::state::run_log::has_crashed;
use crate::state::session::{Bookmark, OpenRequest, Session};
use crate::state::tab::OpenTab;
use crate::ui::download::copied;
use crate::ui::timer::Debounce;
use crate::ui::typing::Typing;

/// Delay between a change and the update of the URL. Browsers reject frequent updates.
const DELAY_MS: u32 = 400;
/// Maximum length of a fragment that the page writes. Many programs truncate longer URLs.
const LENGTH_MAX: usize = 30_000;

// Fields of the state of a history's entry: a link that is too long for the URL, and the id of the user's scenario.
const LINK: &str = "link";
const ID: &str = "id";

thread_local! {
    static IS_URL_HELD: Cell<bool> = const { Cell::new(false) };
}

/// Keeps the URL as it is until the user's next input, because the page is being left. Chromium drops the state of
/// the history's entry if the URL changes after a reload has begun.
pub(crate) fn hold_url() {
    IS_URL_HELD.set(true);
}

/// Returns the link in the URL, or the reason why it is invalid; `None` without a fragment.
pub(crate) fn requested() -> Option<Result<Link, String>> {
    let in_url = window().location().hash().ok().filter(|hash| hash.len() > 1);
    // In `0bcccf22`, a long link was the whole state.
    in_url
        .or_else(|| state_field(LINK))
        .or_else(|| history_state()?.as_string())
        .map(|link| Link::parse(&link))
}

/// Returns the id of the user's scenario that this entry of the browser's history has shown.
pub(crate) fn requested_id() -> Option<String> {
    state_field(ID)
}

fn state_field(name: &str) -> Option<String> {
    Reflect::get(&history_state()?, &name.into()).ok()?.as_string()
}

/// Returns the page's address, if other people can open it.
pub(crate) fn public() -> Option<String> {
    let place = window().location();
    let is_local = ["", "localhost", "127.0.0.1", "[::1]"].contains(&place.hostname().ok()?.as_str());
    (!is_local).then_some(format!("{}{}", place.origin().ok()?, place.pathname().ok()?))
}

/// Returns the URL fragment of the open document, with the playhead and the open tab.
pub(crate) fn link(session: Session, open: OpenTab) -> String {
    with_tab(session.link(), open)
}

fn with_tab(link: Link, open: OpenTab) -> String {
    Link { tab: Some(open.name_in_link()), ..link }.fragment()
}

/// Keeps the URL up to date, and opens links that the user enters in the address bar.
pub(crate) fn sync(session: Session, open: OpenTab, lesson: Lesson) {
    let (playground, typing) = (Playground::from_context(), Typing::from_context());
    for input in ["pointerdown", "keydown"] {
        let _ = window_event_listener_untyped(input, |_| IS_URL_HELD.set(false));
    }
    if let Some(Ok(link)) = requested() {
        show_tab(open, lesson, playground, &link);
    }
    let (waiting, is_introduction) = (Debounce::new(DELAY_MS), Playback::from_context().is_introduction);
    let id = Memo::new(move |_| session.id());
    Effect::new(move |was_intro: Option<bool>| {
        session.openings.track();
        session.document.track();
        session.playhead.track();
        session.selected_fault.track();
        session.view.track();
        session.shows_all.track();
        session.comparison.track();
        open.shows_chains.track();
        open.tab.track();
        open.goal.track();
        open.in_place_of_why.track();
        let id = id.get();
        let left = session.left.write_value().take();
        let is_intro = is_introduction.get();
        // Leave the URL as it is until the user's first change. The user may want to repair an invalid link.
        let has_own_scenario = id.is_some() && session.link_problem.read_untracked().is_none();
        if left.is_none() && was_intro != Some(false) && !has_own_scenario {
            return is_intro;
        }
        let update = move || {
            if !has_crashed() {
                write(&link(session, open), untrack(|| session.id()));
            }
        };
        // The steps of a lesson open variants of its story.
        let is_step =
            |left: &Bookmark| lesson.is_open.get_untracked() && left.link.story == session.link().story;
        match left {
            Some(left) if !is_step(&left) => {
                waiting.cancel();
                write(&with_tab(left.link, open), left.id);
                change_history(&link(session, open), id, History::push_state_with_url);
            }
            Some(_) => update(),
            // With the id, a reload finds the edits that the URL does not have yet.
            None if id != requested_id() => update(),
            None => waiting.call(update),
        }
        is_intro
    });
    // An entry without a link is the one with which the page started.
    let first = session.link();
    let _ = window_event_listener(ev::popstate, move |_| {
        let is_other_scenario = requested_id().is_some_and(|requested| Some(requested) != id.get_untracked());
        match requested().unwrap_or_else(|| Ok(first.clone())) {
            Ok(entered) if entered.fragment() == link(session, open) && !is_other_scenario => {}
            Ok(entered) => {
                // The text belongs to the scenario that is left.
                typing.apply();
                go(session, open, lesson, playground, &entered);
            }
            Err(why) => session.link_problem.set(Some(why)),
        }
    });
}

/// Opens a link. On an error, shows the reason and keeps the open document.
fn go(session: Session, open: OpenTab, lesson: Lesson, playground: Playground, link: &Link) {
    match OpenRequest::of(link) {
        Ok(opened) => {
            session.switch_to(opened, requested_id().as_deref());
            // The browser has already moved to another entry.
            session.left.set_value(None);
            show_tab(open, lesson, playground, link);
        }
        Err(why) => session.link_problem.set(Some(why)),
    }
}

/// Opens the tab, the lesson or the goal that the link names.
fn show_tab(open: OpenTab, lesson: Lesson, playground: Playground, link: &Link) {
    // Earlier releases left out the tab "Now". Their links always have the playhead.
    open.follow_link(link.tab.as_deref().or(link.at.map(|_| "now")));
    if link.tab.as_deref() == Some("lesson") {
        lesson.open(true);
    }
    playground.follow_link(link.tab.as_deref());
}

/// Copies the URL. If the browser blocks that, points the user to the address bar.
pub(crate) fn copy(session: Session, open: OpenTab) {
    let fragment = link(session, open);
    write(&fragment, untrack(|| session.id()));
    let Ok(page) = window().location().href() else { return };
    let page = page.split('#').next().unwrap_or_default().to_string();
    spawn_local(async move {
        let copied = copied(&format!("{page}#{fragment}")).await;
        let said =
            if copied { "Link copied." } else { "Copying failed. Copy the link from the address bar." };
        session.notice.set(Some(said.to_string()));
    });
}

/// Replaces the URL's fragment. An edit adds no entry to the browser's history: the page has its own undo.
pub(crate) fn write(fragment: &str, id: Option<String>) {
    change_history(fragment, id, History::replace_state_with_url);
}

type HistoryChange = fn(&History, &JsValue, &str, Option<&str>) -> Result<(), JsValue>;

/// Puts a fragment into the URL, or into the state of the history's entry if it is too long for that.
fn change_history(fragment: &str, id: Option<String>, change: HistoryChange) {
    let (in_url, in_state) =
        if fragment.len() <= LENGTH_MAX { (fragment, None) } else { ("", Some(fragment)) };
    let pending = history_state().and_then(|state| Reflect::get(&state, &PENDING_WRITES.into()).ok());
    let state = js_sys::Object::new();
    let _ = Reflect::set(&state, &PENDING_WRITES.into(), &pending.unwrap_or_default());
    for (name, value) in [(LINK, in_state), (ID, id.as_deref())] {
        let _ = Reflect::set(&state, &name.into(), &value.into());
    }
    if let Ok(history) = window().history() {
        let url = (!IS_URL_HELD.get()).then(|| format!("#{in_url}"));
        let _ = change(&history, &state, "", url.as_deref());
    }
}
