//! Keeps the run on the screen in the fragment of the page's URL, so that the URL can be shared. Each scenario has
//! an entry in the browser's history, and so has each run that takes its place.

use std::cell::Cell;
use std::rc::Rc;

use js_sys::Reflect;
use leptos::ev;
use leptos::prelude::*;
use leptos::task::spawn_local;
use scenario::link::Link;
use wasm_bindgen::JsValue;
use web_sys::History;

use crate::state::lesson::Lesson;
use crate::state::library::{PENDING_WRITES, history_state};
use crate::state::playback::Playback;
use crate::state::run_log::has_crashed;
use crate::state::search::{decode, encode};
use crate::state::session::{Bookmark, OpenRequest, Session};
use crate::state::tab::OpenTab;
use crate::state::trail::{Stop, StopKind, Trail};
use crate::ui::download::copied;
use crate::ui::signal::SetIfChanged as _;
use crate::ui::timer::Debounce;
use crate::ui::typing::Typing;

/// Delay between a change and the update of the URL. Browsers reject frequent updates.
const DELAY_MS: u32 = 400;
/// Time after which the browser is taken to have dropped a request to go back.
const RETURN_MS: u32 = 2_000;
/// Maximum length of a fragment that the page writes. Many programs truncate longer URLs.
const LENGTH_MAX: usize = 30_000;

// Fields of the state of a history's entry: a link that is too long for the URL, the id of the user's scenario, whether
// its lesson is open, and the stops that lead to the entry's run, with their number.
const LINK: &str = "link";
const ID: &str = "id";
const LESSON: &str = "lesson";
const STOPS: &str = "stops";
const STOP_COUNT: &str = "stop_count";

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

/// Returns the stops of this entry; none if the page has not written it, or another release.
pub(crate) fn stored_stops() -> Vec<Stop> {
    decode(&state_value(STOPS)).unwrap_or_default()
}

fn state_value(name: &str) -> JsValue {
    history_state().and_then(|state| Reflect::get(&state, &name.into()).ok()).unwrap_or_default()
}

fn state_field(name: &str) -> Option<String> {
    state_value(name).as_string()
}

/// Returns the page's address, if other people can open it.
pub(crate) fn public() -> Option<String> {
    let place = window().location();
    let is_local = ["", "localhost", "127.0.0.1", "[::1]"].contains(&place.hostname().ok()?.as_str());
    (!is_local).then_some(format!("{}{}", place.origin().ok()?, place.pathname().ok()?))
}

/// Returns the URL fragment of the open document, with the playhead and the open tab.
pub(crate) fn link(session: Session, open: OpenTab) -> String {
    Link { tab: Some(open.name_in_link()), ..session.link() }.fragment()
}

/// What the page showed around the document when the address last followed it.
#[derive(Clone)]
struct Surroundings {
    tab: String,
    has_lesson: bool,
    further: Vec<StopKind>,
}

/// Keeps the URL up to date, and opens links that the user enters in the address bar.
pub(crate) fn sync(session: Session, open: OpenTab, lesson: Lesson) {
    let (trail, typing) = (Trail::from_context(), Typing::from_context());
    for input in ["pointerdown", "keydown"] {
        let _ = window_event_listener_untyped(input, |_| IS_URL_HELD.set(false));
    }
    let stops = stored_stops();
    match scenario_link(&stops) {
        Some(Ok(link)) => show_parts(trail, &link, &stops),
        None if lesson.was_left_open() => lesson.open(true),
        Some(Err(_)) | None => {}
    }
    let (waiting, is_introduction) =
        (Rc::new(Debounce::new(DELAY_MS)), Playback::from_context().is_introduction);
    // True from a request to go back until the browser has done so.
    let (is_returning, patience) = (RwSignal::new(false), Debounce::new(RETURN_MS));
    let id = Memo::new(move |_| session.id());
    let update = move || {
        if !has_crashed() {
            store(&trail.stops(), lesson.is_open.get_untracked(), History::replace_state_with_url);
        }
    };
    let delayed = Rc::clone(&waiting);
    Effect::new(move |last: Option<(bool, Surroundings)>| {
        session.openings.track();
        session.document.track();
        session.playhead.track();
        session.selected_fault.track();
        session.view.track();
        session.shows_all.track();
        session.comparison.track();
        open.shows_chains.track();
        open.shows_locks.track();
        open.tab.track();
        open.goal.track();
        open.in_place_of_why.track();
        let (id, is_intro) = (id.get(), is_introduction.get());
        let now = Surroundings {
            tab: open.name_in_link(),
            has_lesson: lesson.is_open.get(),
            further: trail.further.get(),
        };
        let (was_intro, before) = last.unwrap_or_else(|| (true, now.clone()));
        if is_returning.get() {
            return (was_intro, before);
        }
        let left = session.left.write_value().take();
        // Leave the URL as it is until the user's first change. The user may want to repair an invalid link.
        let has_own_scenario = id.is_some() && session.link_problem.read_untracked().is_none();
        if left.is_none() && was_intro && !has_own_scenario {
            return (is_intro, now);
        }
        // The steps of a lesson open variants of its story.
        let is_step = |left: &Bookmark| now.has_lesson && left.link.story == session.link().story;
        let (count, stored) =
            (now.further.len() + 1, state_value(STOP_COUNT).as_f64().map_or(1, |count| count as usize));
        let is_cell = matches!(now.further.last(), Some(StopKind::Cell(..)));
        waiting.cancel();
        match left {
            Some(left) if !is_step(&left) => {
                if stored == 1 {
                    let left = Stop::new(left, &before.tab, StopKind::Scenario(String::new()));
                    store(&[left], before.has_lesson, History::replace_state_with_url);
                }
                store(&trail.stops(), now.has_lesson, History::push_state_with_url);
            }
            _ if count > stored => {
                let stops = trail.stops();
                store(&stops[..stored], now.has_lesson, History::replace_state_with_url);
                (stored..count)
                    .for_each(|last| store(&stops[..=last], now.has_lesson, History::push_state_with_url));
            }
            // The page's own ways back leave no entry behind.
            _ if count < stored && go_back(&trail.stops(), stored - count) => {
                is_returning.set(true);
                patience.call(move || {
                    if is_returning.get_untracked() {
                        update();
                        is_returning.set(false);
                    }
                });
            }
            // With the id, a reload finds the edits that the URL does not have yet.
            None if (is_cell || id == requested_id())
                && (now.has_lesson, &now.further) == (before.has_lesson, &before.further) =>
            {
                waiting.call(update);
            }
            Some(_) | None => update(),
        }
        (is_intro, now)
    });
    // An entry without a link is the one with which the page started.
    let first = session.link();
    let _ = window_event_listener(ev::popstate, move |_| {
        delayed.cancel();
        let stops = stored_stops();
        let was_returning = is_returning.get_untracked();
        is_returning.set_if_changed(false);
        if was_returning && !stops.is_empty() {
            // The page is there already, and the effect above brings the entry up to date.
            return session.library.keep_for_reload();
        }
        // The text belongs to the scenario that is left.
        typing.apply();
        if trail.move_to(&stops) {
            return session.library.keep_for_reload();
        }
        let id = stops.first().map_or_else(requested_id, |own| own.id.clone());
        let is_shown = |entered: &Link| {
            entered.fragment() == link(session, open)
                && (id.is_none() || id == untrack(|| session.id()))
                && state_value(LESSON).is_truthy() == lesson.is_open.get_untracked()
                && stops.len() <= 1
                && trail.further.read_untracked().is_empty()
        };
        let opened = scenario_link(&stops).unwrap_or_else(|| Ok(first.clone())).and_then(|entered| {
            if !is_shown(&entered) {
                session.return_to(OpenRequest::of(&entered)?, id.as_deref());
                show_parts(trail, &entered, &stops);
            }
            Ok(())
        });
        if let Err(why) = opened {
            session.link_problem.set(Some(why));
        }
    });
}

/// Returns the link of this entry's scenario. That is the one in the URL, unless another run has taken its place.
fn scenario_link(stops: &[Stop]) -> Option<Result<Link, String>> {
    match stops {
        [own, _, ..] => Some(Link::parse(&own.fragment)),
        _ => requested(),
    }
}

/// Shows what this entry has besides its scenario, which is open.
fn show_parts(trail: Trail, link: &Link, stops: &[Stop]) {
    trail.show_parts_of(link, state_value(LESSON).is_truthy());
    trail.follow(stops, 1);
}

/// Asks the browser to go back by some entries, to the one of these stops. Returns false if they have none there.
fn go_back(stops: &[Stop], entries: usize) -> bool {
    // A frame shares its history with the page around it. A run that the user renames becomes a scenario in its entry.
    let is_alone = window().parent().is_ok_and(|parent| parent == Some(window()));
    let is_same_scenario = stored_stops().first().map(|own| &own.kind) == stops.first().map(|own| &own.kind);
    is_alone
        && is_same_scenario
        && window().history().and_then(|history| history.go_with_delta(-(entries as i32))).is_ok()
}

/// Copies the URL. If the browser blocks that, points the user to the address bar.
pub(crate) fn copy(session: Session, open: OpenTab) {
    let fragment = link(session, open);
    change_history(&fragment, &[(ID, untrack(|| session.id()).into())], History::replace_state_with_url);
    let Ok(page) = window().location().href() else { return };
    let page = page.split('#').next().unwrap_or_default().to_string();
    spawn_local(async move {
        let copied = copied(&format!("{page}#{fragment}")).await;
        let said =
            if copied { "Link copied." } else { "Copying failed. Copy the link from the address bar." };
        session.notice.set(Some(said.to_string()));
    });
}

/// Makes this entry of the browser's history one without a link.
pub(crate) fn clear() {
    store(&[], false, History::replace_state_with_url);
}

type HistoryChange = fn(&History, &JsValue, &str, Option<&str>) -> Result<(), JsValue>;

/// Gives an entry the run of the last stop. An edit adds no entry: the page has its own undo.
fn store(stops: &[Stop], has_lesson: bool, change: HistoryChange) {
    let fields = [
        (ID, stops.last().and_then(|last| last.id.as_deref()).into()),
        (LESSON, has_lesson.into()),
        (STOPS, encode(&stops)),
        (STOP_COUNT, stops.len().max(1).into()),
    ];
    change_history(stops.last().map_or("", |last| &last.fragment), &fields, change);
}

/// Puts a fragment into the URL, or into the state of the history's entry if it is too long for that. The other fields of
/// that state stay, unless they are given.
fn change_history(fragment: &str, fields: &[(&str, JsValue)], change: HistoryChange) {
    let (in_url, in_state) =
        if fragment.len() <= LENGTH_MAX { (fragment, None) } else { ("", Some(fragment)) };
    let state = js_sys::Object::new();
    for name in [PENDING_WRITES, LESSON, STOPS, STOP_COUNT] {
        let _ = Reflect::set(&state, &name.into(), &state_value(name));
    }
    for (name, value) in [(LINK, in_state.into())].iter().chain(fields) {
        let _ = Reflect::set(&state, &(*name).into(), value);
    }
    if let Ok(history) = window().history() {
        let url = (!IS_URL_HELD.get()).then(|| format!("#{in_url}"));
        let _ = change(&history, &state, "", url.as_deref());
    }
}
