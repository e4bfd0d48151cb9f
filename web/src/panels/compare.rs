//! The list of runs to compare with, and the compared run beside the document's.

use document::model::FenceSwitch;
use document::{LockKey, Owner, Path, Protection, ProtectionEffect, ValueChange};
use leptos::prelude::*;
use scenario::{Banner, Move};
use timeline::colour_style;

use crate::panels::verdict::ColourIcon;
use crate::state::compare::Compare;
use crate::state::session::{Session, ValidDocument};
use crate::state::zoom::Zoom;
use crate::timeline::{Timeline, TimelineContext, TimelineSource};
use crate::ui::format::fixed_seconds;
use crate::ui::options::Options;
use crate::ui::scroll::{Edge, scroll_to};
use crate::ui::signal::Depend as _;

/// The list of edits to compare with.
#[component]
pub(super) fn CompareWith() -> impl IntoView {
    let session = Session::from_context();
    let compare = Compare::from_context();
    let of_kinds = Memo::new(move |_| {
        session.kinds.depend();
        let document = &session.document.read_untracked().document;
        let now = document.get(&Path::lock(LockKey::KIND));
        let others = document.lock_kinds().into_iter().filter(|kind| now.as_deref() != Some(*kind));
        let services: Vec<_> = others.map(|kind| option(&Path::lock(LockKey::KIND), kind)).collect();
        (switches(&document.fence_comparisons()), services)
    });
    let options = Memo::new(move |_| {
        let (now, (fences, services)) = (session.document.get(), of_kinds.get());
        let mut options = vec![(String::new(), "Compare with…".to_owned())];
        options.extend(compare.recording_name().map(|name| ("recording=".to_owned(), name)));
        options.extend(fences.into_iter().chain(switches(&now.document.ttl_comparisons())));
        options.extend(
            remedies(&now)
                .into_iter()
                .enumerate()
                .map(|(nth, remedy)| (format!("remedy={nth}"), remedy.phrase)),
        );
        options.extend(services);
        options
    });
    let chosen = Memo::new(move |_| {
        let name = compare.name();
        options
            .read()
            .iter()
            .find(|(_, text)| *text == name)
            .map(|(value, _)| value.clone())
            .unwrap_or_default()
    });
    let choose = move |value: String| match value.split_once('=') {
        Some(("recording", _)) => compare.recorded(),
        Some(("remedy", index)) => {
            let all = remedies(&session.document.get_untracked());
            if let Some(remedy) = index.parse().ok().and_then(|index: usize| all.get(index)) {
                compare.edited(remedy.phrase.clone(), |document| {
                    // The remedy was made for this document.
                    let _ = remedy
                        .changes
                        .iter()
                        .try_for_each(|change| document.set(&change.path, &change.value));
                });
            }
        }
        Some((path, value)) => compare.edited(option(&Path::parse(path), value).1, |document| {
            // The list has valid edits only.
            let _ = document.switch(path, value);
        }),
        None => compare.close(),
    };
    view! {
        <label>
            <span class="visually-hidden">"Compare with"</span>
            <Options id="compare" options chosen on_choose=choose />
        </label>
    }
}

/// Returns the value and the name of an edit: "lock: redis", "lease of 20s", "billing: fence off".
fn option(path: &Path, value: &str) -> (String, String) {
    let name = match (path.name_of(Owner::Store), value) {
        _ if path.is(LockKey::TTL) => format!("lease of {value}"),
        (None, "none") => "no lock".to_owned(),
        (None, "lab") => "lock: in one process's memory".to_owned(),
        (None, _) => format!("lock: {}", value.replace('-', " ")),
        (Some(store), _) => {
            format!("{store}: fence {}", if value == FenceSwitch::Off.kind().name() { "off" } else { "on" })
        }
    };
    (format!("{path}={value}"), name)
}

fn switches(changes: &[ValueChange]) -> Vec<(String, String)> {
    changes.iter().map(|change| option(&change.target(), &change.value)).collect()
}

/// Returns the remedies that need no search, except for fences.
fn remedies(now: &ValidDocument) -> Vec<Protection> {
    let mut all = now.document.protections(&now.scenario);
    all.retain(|one| one.effect != ProtectionEffect::Removes && one.changes[0].target().key() != "kind");
    all
}

/// The compared run, below its own verdict. `height` is the one that its lanes should fill.
#[component]
pub(crate) fn Compared(height: Signal<Option<f64>>) -> impl IntoView {
    let session = Session::from_context();
    let compare = Compare::from_context();
    let run = Memo::new(move |_| compare.other_run().unwrap_or_else(|| session.run.get()));
    let source = TimelineSource {
        run,
        focused_event: Memo::new(|_| None),
        differs: compare.differs(|divergence| &divergence.other),
        height,
        is_main: false,
    };
    let ctx = TimelineContext::new(source, session, Zoom::from_context());
    let has_run = move || compare.problem().is_none();
    let banner =
        Memo::new(move |_| if has_run() { run.read().banner(Move::Opened) } else { Banner::default() });
    let colour = Memo::new(move |_| banner.read().colour);
    let sentence = move || compare.problem().unwrap_or_else(|| banner.get().headline);
    let difference = move || match compare.first_difference() {
        Some(first) => format!("First difference at {}", fixed_seconds(first)),
        None => "No difference".to_owned(),
    };
    let go =
        move |_| untrack(|| compare.first_difference()).into_iter().for_each(|first| session.seek(first));
    // On a narrow screen, it is below the first run.
    let root = NodeRef::<leptos::html::Section>::new();
    if compare.is_requested.get_value() {
        root.on_load(|root| request_animation_frame(move || scroll_to(&root, Edge::Top)));
    }
    view! {
        <section class="compared" aria-label="Comparison" node_ref=root>
            <div class=move || format!("verdict compared-verdict {}", colour_style(colour.get()).class)>
                <ColourIcon colour />
                <div class="verdict-lines" aria-live="polite" aria-atomic="true">
                    <h2 class="verdict-sentence"><span>{sentence}</span></h2>" "
                    <p class="verdict-because">{move || banner.get().cause}</p>" "
                    <p class="verdict-outlook">{move || banner.read().details.join(" ")}</p>
                </div>
                <div class="verdict-buttons">
                    <b title=move || compare.name()>"Compared with: "{move || compare.name()}</b>
                    <button type="button" class="chip" id="compare-close" aria-label="Close the comparison" on:click=move |_| compare.close()>"Close"</button>
                </div>
            </div>
            <div class="compared-run" hidden=move || !has_run()>
                <leptos::context::Provider value=ctx><Timeline /></leptos::context::Provider>
                <button type="button" class="link" id="parting" on:click=go>{difference}</button>
            </div>
        </section>
    }
}
