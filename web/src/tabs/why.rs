//! Causes of the verdict, and the verdicts of changed scenarios.

use std::fmt::Write as _;

use document::text::count;
use kernel::SimTime;
use leptos::prelude::*;
use scenario::why::{Counterfactual, Difference, Why, otherwise, why};
use scenario::{Event, Group, Run};

use crate::compare::Compare;
use crate::conclusion::Conclusion;
use crate::events::tone;
use crate::form::{Html, escape_html, form};
use crate::format::seconds_column;
use crate::reactive::{Memo, State, effect, memo};
use crate::session::{Session, ValidDocument};
use crate::shared::Shared;
use crate::timer::Debounce;

/// Time without changes before the alternatives are simulated: one run for each fault and each
/// protection.
const QUIET_MS: u32 = 250;

/// Action of an alternative.
#[derive(Clone, PartialEq)]
enum Action {
    Apply(Vec<(String, String)>),
    /// Compares the current run with this change.
    Compare(String, Vec<(String, String)>),
}

/// A document and its alternatives.
type Others = (Shared<ValidDocument>, Shared<Vec<Counterfactual>>);

#[component]
pub(super) fn WhyPanel(shown: Memo<bool>) -> impl IntoView {
    let session = Session::from_context();
    let compare = Compare::from_context();
    let others: State<Option<Others>> = State::new(None);
    let waiting = Debounce::new(QUIET_MS);
    effect(move || {
        session.document.track();
        if shown.get() {
            waiting.call(move || others.set(Some(simulate_alternatives(session))));
        } else {
            waiting.cancel();
        }
    });
    let conclusion = Conclusion::from_context();
    let chains = memo(move || {
        if !shown.get() {
            return Html::new();
        }
        // The chains show the faults that the final explanation names.
        let (run, headline) = (session.run.get(), conclusion.headline.get());
        if headline.because == run.headline.because {
            return self::chains(&run);
        }
        let mut run = Run::clone(&run);
        run.headline = headline;
        self::chains(&run)
    });
    let alternatives = memo(move || {
        let now = session.document.get();
        let others = others
            .with(|others| others.as_ref().filter(|(of, _)| *of == now).map(|(_, others)| others.clone()));
        if shown.get() { alternatives(others.as_deref().map(Vec::as_slice)) } else { Html::new() }
    });
    let seek = |session: Session, at: SimTime| session.seek(at);
    let press = move |session: Session, action: Action| match action {
        Action::Apply(edits) => session.commit(&edits),
        Action::Compare(what, edits) => compare.edited(what, |document| {
            // These edits were simulated before, so they are valid.
            let _ = edits.iter().try_for_each(|(path, value)| document.set(path, value));
        }),
    };
    view! {
        {form(chains, seek)}
        <h2>"What if?"</h2>
        {form(alternatives, press)}
    }
}

fn simulate_alternatives(session: Session) -> Others {
    let now = session.document.get_untracked();
    let others = session.run.with_untracked(|run| otherwise(&now.document, run));
    (now, Shared::new(others))
}

fn chains(run: &Run) -> Html<SimTime> {
    let mut out = Html::new();
    let all = why(run);
    if all.is_empty() {
        let _ = write!(out.text, "<p>{}</p>", escape_html(&run.headline.text()));
    }
    for why in &all {
        chain(&mut out, run, why);
    }
    out
}

fn alternatives(others: Option<&[Counterfactual]>) -> Html<Action> {
    let mut out = Html::new();
    match others {
        None => {
            out.text.push_str("<p class=hint>Simulating the scenario without each fault, and with each protection switched on or off…</p>")
        }
        Some([]) => {
            out.text.push_str("<p class=hint>There is no fault to remove and no protection to switch.</p>")
        }
        Some(others) => {
            out.text.push_str("<p class=hint>Each of these was simulated. Click one to apply it, or compare it with the current run.</p><ul class=otherwise>");
            others.iter().for_each(|other| alternative(&mut out, other));
            out.text.push_str("</ul>");
        }
    }
    out
}

fn chain(out: &mut Html<SimTime>, run: &Run, why: &Why) {
    let others = match why.more_cases {
        0 => String::new(),
        others => format!(", the first of {}", count(others + 1)),
    };
    let _ = write!(out.text, "<h2>Why {}{others}</h2><ol class=chain>", why.question());
    let actor = actor(run, why);
    for link in &why.chain {
        let Some(event) = link.event_in(run) else { continue };
        let unknown = match link.observable {
            Some(false) => format!(" <i>{actor} could not know this</i>"),
            Some(true) | None => String::new(),
        };
        let (tone, at, text) = (tone(event.tone), event.at, escape_html(&event.text));
        let seek = out.action(at);
        let _ = write!(
            out.text,
            "<li class={tone}><button type=button class=row-button data-do={seek}><span class=figure>{}</span> {text}{unknown}</button></li>",
            seconds_column(at)
        );
    }
    out.text.push_str("</ol>");
}

/// Name of the worker whose act the chain explains: its own events have no `known`.
fn actor(run: &Run, why: &Why) -> String {
    let is_worker =
        |event: &&Event| run.topology.group(Group::Workers).any(|member| member.process == event.process);
    let own = why.chain.iter().filter(|link| link.observable.is_none());
    let event = own.filter_map(|link| link.event_in(run)).find(is_worker);
    event.map_or_else(|| "the worker".to_string(), |event| escape_html(run.name(event.process)))
}

fn alternative(out: &mut Html<Action>, other: &Counterfactual) {
    let tell = |differs: &Difference| {
        format!("{} {} → {}", differs.number.label(), differs.now.text(), differs.then.text())
    };
    let differs = match other.differs.as_deref() {
        None => String::new(),
        Some([]) => "same outcome".to_string(),
        Some(differs) => differs.iter().map(tell).collect::<Vec<_>>().join("; "),
    };
    let apply = out.action(Action::Apply(other.edits.clone()));
    let compare = out.action(Action::Compare(other.what.clone(), other.edits.clone()));
    let _ = write!(
        out.text,
        "<li class={}><button type=button class=row-button data-do={apply}><b>{}</b> {}<br><span class=hint>{}</span></button> <button type=button class=chip data-do={compare} aria-label='Compare: {}'>Compare</button></li>",
        tone(other.headline.tone),
        escape_html(&other.what),
        escape_html(&other.headline.sentence),
        escape_html(&differs),
        escape_html(&other.what)
    );
}
