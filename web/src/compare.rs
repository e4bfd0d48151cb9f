//! Comparison of two runs with the same faults: the document's, and the same document with one
//! edit, or its recording. Later edits of the document change both, except for a recording.

use document::Document;
use document::model::{Recording, Scenario, StoreKind};
use document::{Change, Protection, ProtectionEffect, ValueChange};
use kernel::{ProcessId, SimTime};
use leptos::ev::{Event, MouseEvent};
use leptos::html;
use leptos::prelude::*;
use scenario::compare::{Divergence, divergence};
use scenario::{Group, Run};

use crate::events::tone;
use crate::form::escape_html;
use crate::format::fixed_seconds;
use crate::reactive::{Memo, State, effect, flag, memo, on, rows, text};
use crate::session::{Session, ValidDocument};
use crate::shared::Shared;
use crate::theme::Theme;
use crate::timeline::{Timeline, TimelineContext, TimelineSource};
use crate::zoom::Zoom;

/// Difference between the document and the compared one.
#[derive(Clone, PartialEq)]
struct Counterfactual {
    what: String,
    /// `None`: the other run is the document's recording.
    changes: Option<Vec<Change>>,
}

impl Counterfactual {
    fn is_recording(&self) -> bool {
        self.changes.is_none()
    }
}

/// The compared run, or the reason why the edited document is invalid.
type ComparedRun = Result<Shared<Run>, String>;

/// State of the comparison.
#[derive(Clone, Copy)]
pub(crate) struct Compare {
    session: Session,
    with: State<Option<Counterfactual>>,
    recording: Memo<Option<Recording>>,
    other: Memo<Option<Shared<ComparedRun>>>,
    divergence: Memo<Option<Shared<Divergence>>>,
}

impl Compare {
    pub(crate) fn new(session: Session) -> Self {
        let with: State<Option<Counterfactual>> = State::new(None);
        let recording = memo(move || session.document.with(|now| now.scenario.recording.clone()));
        let other = memo(move || {
            let otherwise = with.get()?;
            Some(Shared::new(match &otherwise.changes {
                Some(changes) => session.document.with(|now| simulate(&now.document, changes)),
                None => {
                    recording.with(|_| ());
                    session.document.with_untracked(|now| recorded(&now.scenario))
                }
            }))
        });
        let divergence = memo(move || {
            let other = other.get()?;
            let Ok(other) = &*other else { return None };
            Some(Shared::new(session.run.with(|run| divergence(run, other))))
        });
        let compare = Self { session, with, recording, other, divergence };
        // Opens the recording together with its document, and closes it with it.
        effect(move || {
            session.choice.track();
            let is_open = with.with_untracked(|with| with.as_ref().is_some_and(Counterfactual::is_recording));
            if recording.with(Option::is_some) || is_open {
                compare.recorded();
            }
        });
        compare
    }

    pub(crate) fn from_context() -> Self {
        expect_context()
    }

    /// Compares the document with an edited copy.
    pub(crate) fn edited(self, what: String, edit: impl FnOnce(&mut Document)) {
        let changes = self.session.document.with_untracked(|now| {
            let mut other = now.document.clone();
            edit(&mut other);
            now.document.changes_to(&other)
        });
        self.with.set(Some(Counterfactual { what, changes: Some(changes) }));
    }

    /// Compares the document with its recording, or with nothing if it has none.
    fn recorded(self) {
        let what = self.recording.with_untracked(|recording| recording.as_ref().map(name_of_recording));
        self.with.set(what.map(|what| Counterfactual { what, changes: None }));
    }

    pub(crate) fn close(self) {
        self.with.set(None);
    }

    pub(crate) fn is_open(self) -> bool {
        self.with.with(Option::is_some)
    }

    /// Returns the events that only one of the runs has.
    pub(crate) fn differs(self, of: fn(&Divergence) -> &Vec<usize>) -> Memo<Vec<usize>> {
        memo(move || {
            self.divergence.with(|divergence| {
                divergence.as_ref().map_or_else(Vec::new, |divergence| of(divergence).clone())
            })
        })
    }

    /// Returns the instant of the first difference.
    pub(crate) fn first_difference(self) -> Option<SimTime> {
        self.divergence.with(|divergence| divergence.as_ref()?.first)
    }

    /// Returns the stores and the processes whose events differ, as processes of the compared run. Returns
    /// `None` for a recording, which is shown as a whole.
    fn differing_processes(self, other: &Run) -> Option<Vec<ProcessId>> {
        if other.is_recorded() {
            return None;
        }
        let divergence = self.divergence.get()?;
        let own = self.session.run.with(|run| {
            let names = divergence.one.iter().filter_map(|nth| Some(run.name(run.events.get(*nth)?.process)));
            names.filter_map(|name| other.topology.process(name)).collect::<Vec<_>>()
        });
        let others = divergence.other.iter().filter_map(|nth| Some(other.events.get(*nth)?.process));
        let stores = other.topology.group(Group::Stores).map(|store| store.process);
        Some(own.into_iter().chain(others).chain(stores).collect())
    }

    fn play_of_other(self) -> Option<Shared<Run>> {
        self.other.with(|other| other.as_deref()?.as_ref().ok().cloned())
    }
}

fn simulate(document: &Document, changes: &[Change]) -> ComparedRun {
    let mut other = document.clone();
    changes.iter().try_for_each(|change| other.apply(change)).map_err(|problem| problem.to_string())?;
    let scenario = other.scenario().map_err(|problems| problems.to_string())?;
    Ok(Shared::new(scenario::simulate(&scenario)))
}

fn recorded(scenario: &Scenario) -> ComparedRun {
    let recording = scenario.recording.as_ref().ok_or("the document has no recording")?;
    Run::recorded(scenario, recording).map(Shared::new)
}

fn name_of_recording(recording: &Recording) -> String {
    format!("recording on {}", recording.on)
}

/// The list of edits to compare with.
#[component]
pub(crate) fn CompareWith() -> impl IntoView {
    let session = Session::from_context();
    let compare = Compare::from_context();
    let place = NodeRef::<html::Select>::new();
    let kinds = session.kinds();
    let others = memo(move || {
        kinds.with(|_| ());
        session.document.with_untracked(|now| (fences(&now.document), lock_services(&now.document)))
    });
    let leases = memo(move || session.document.with(|now| leases(&now.document) + &remedy_options(now)));
    let html = memo(move || {
        let (fences, lock_services) = others.get();
        let leases = leases.get();
        let recording = compare.recording.with(|recording| {
            recording.as_ref().map_or_else(String::new, |recording| {
                format!("<option value='recording='>{}</option>", escape_html(&name_of_recording(recording)))
            })
        });
        format!("<option value=''>Compare with…</option>{recording}{fences}{leases}{lock_services}")
    });
    effect(move || {
        let Some(place) = place.get() else { return };
        let chosen = if compare.is_open() { place.value() } else { String::new() };
        place.set_inner_html(&html.get());
        place.set_value(&chosen);
        if place.selected_index() < 0 {
            place.set_value("");
        }
    });
    let chosen = on(move |event: Event| {
        let value = event_target_value(&event);
        match value.split_once('=') {
            Some(("recording", _)) => compare.recorded(),
            Some(("remedy", index)) => {
                let all = session.document.with_untracked(|now| remedies(now));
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
            Some((path, value)) => compare.edited(name(path, value), |document| {
                // The list has valid edits only.
                let _ = document.switch(path, value);
            }),
            None => compare.close(),
        }
    });
    view! {
        <label>
            <span class="visually-hidden">"Compare with"</span>
            <select id="compare" on:change=chosen node_ref=place></select>
        </label>
    }
}

/// Names an edit: "redis", "lease of 20s", "billing: fence off".
fn name(path: &str, value: &str) -> String {
    match path {
        "lock.kind" => value.replace('-', " "),
        "lock.ttl" => format!("lease of {value}"),
        _ => {
            let store = path.trim_start_matches("store.").trim_end_matches(".kind");
            let is_off = value == StoreKind::Unfenced.name();
            format!("{store}: fence {}", if is_off { "off" } else { "on" })
        }
    }
}

fn group(label: &str, switches: &[ValueChange]) -> String {
    if switches.is_empty() {
        return String::new();
    }
    let option = |switch: &ValueChange| {
        let ValueChange { path, value } = switch;
        format!("<option value='{path}={value}'>{}</option>", escape_html(&name(path, value)))
    };
    let options: String = switches.iter().map(option).collect();
    format!("<optgroup label='{label}'>{options}</optgroup>")
}

fn fences(document: &Document) -> String {
    group("Fence", &document.fence_comparisons())
}

fn leases(document: &Document) -> String {
    group("Lease duration", &document.ttl_comparisons())
}

/// Returns the remedies that need no search. Fences have a group of their own.
fn remedies(now: &ValidDocument) -> Vec<Protection> {
    let mut all = now.document.protections(&now.scenario);
    all.retain(|one| one.effect != ProtectionEffect::Removes && !one.changes[0].path.ends_with(".kind"));
    all
}

fn remedy_options(now: &ValidDocument) -> String {
    let option = |(index, one): (usize, &Protection)| {
        format!("<option value='remedy={index}'>{}</option>", escape_html(&one.phrase))
    };
    let options: String = remedies(now).iter().enumerate().map(option).collect();
    if options.is_empty() { options } else { format!("<optgroup label='Remedy'>{options}</optgroup>") }
}

fn lock_services(document: &Document) -> String {
    let path = "lock.kind";
    let now = document.get(path);
    let kinds = document.lock_kinds().into_iter().filter(|kind| now.as_deref() != Some(*kind));
    let switches: Vec<ValueChange> =
        kinds.map(|kind| ValueChange { path: path.to_string(), value: kind.to_string() }).collect();
    group("Lock service", &switches)
}

/// The compared run, below the document's.
#[component]
pub(crate) fn Compared(theme: State<Theme>) -> impl IntoView {
    let compare = Compare::from_context();
    let place = NodeRef::<html::Div>::new();
    let count = memo(move || usize::from(compare.is_open()));
    rows(place, "", count, move |_| other(theme));
    view! { <div class="compared" node_ref=place></div> }
}

fn other(theme: State<Theme>) -> impl IntoView {
    let session = Session::from_context();
    let compare = Compare::from_context();
    let zoom = Zoom::from_context();
    let run = memo(move || compare.play_of_other().unwrap_or_else(|| session.run.get()));
    let shown = TimelineSource {
        run,
        focused_event: memo(|| None),
        differs: compare.differs(|divergence| &divergence.other),
        shown: memo(move || run.with(|other| compare.differing_processes(other))),
    };
    provide_context(TimelineContext::new(shown, zoom));
    let what = text(move || {
        compare.with.with(|with| with.as_ref().map_or_else(String::new, |with| with.what.clone()))
    });
    let problem = memo(move || {
        compare.other.with(|other| match other.as_deref() {
            Some(Err(problem)) => Some(problem.clone()),
            Some(Ok(_)) | None => None,
        })
    });
    let class = text(move || format!("compared-verdict {}", run.with(|run| tone(run.headline.tone))));
    let sentence = text(move || match problem.get() {
        Some(problem) => problem.to_string(),
        None => run.with(|run| run.headline.sentence.clone()),
    });
    let parts = memo(move || compare.divergence.get());
    let differs = text(move || {
        let Some(divergence) = parts.get() else { return String::new() };
        let Some(first) = divergence.first else { return "No difference".to_string() };
        format!("First difference at {}", fixed_seconds(first))
    });
    let go = on(move |_: MouseEvent| {
        if let Some(first) =
            parts.with_untracked(|divergence| divergence.as_ref().and_then(|divergence| divergence.first))
        {
            session.seek(first);
        }
    });
    view! {
        <section aria-label="Comparison">
            <div class="compared-head">
                <p class=class aria-live="polite"><b>"Compared with: " {what} ". "</b><span>{sentence}</span>
                    <span class="hint" hidden=flag(move || run.with(|run| run.is_recorded()))>
                        " Only lanes with a difference are shown."</span></p>
                <button type="button" class="chip" id="parting" on:click=go>{differs}</button>
                <button type="button" class="chip" id="compare-close" on:click=on(move |_: MouseEvent| compare.close())>"Close"</button>
            </div>
            <div hidden=flag(move || problem.with(Option::is_some))>
                <Timeline theme main=false />
            </div>
        </section>
    }
}
