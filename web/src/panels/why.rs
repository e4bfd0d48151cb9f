//! The tab Why: the steps, the variants, the workers' programs and the description; on request the whole verdict and its causes.

use document::Path;
use document::ScenarioKey;
use document::text::count;
use leptos::prelude::*;
use scenario::why::{self, Link};
use scenario::{Event, Group, Run};

use crate::panels::compare::CompareWith;
use crate::panels::now::Logs;
use crate::panels::program::Programs;
use crate::panels::steps::Steps;
use crate::panels::variants::Variants;
use crate::panels::verdict::FixButton;
use crate::state::chapters::Chapters;
use crate::state::conclusion::Conclusion;
use crate::state::session::Session;
use crate::state::tab::OpenTab;
use crate::ui::colours::tone_class;
use crate::ui::flow::Only;
use crate::ui::format::seconds_column;
use crate::ui::in_place::{Editable, EditableText};

#[component]
pub(super) fn Why() -> impl IntoView {
    let (session, is_open) = (Session::from_context(), OpenTab::from_context().shows_chains);
    let is_guiding = Chapters::from_context().is_guiding;
    view! {
        <Logs />
        <Steps />
        <Variants />
        <Programs />
        <div hidden=move || session.hides_result()>
            <About />
            <button id="why-more" type="button" class="chip" aria-expanded=move || is_open.get().to_string()
                on:click=move |_| is_open.update(|is_open| *is_open = !*is_open)>"Full verdict, and what if?"</button>
            " "<Only when=move || is_guiding.get()><FixButton /></Only>
            <Only when=move || is_open.get()>
                <Chains />
                <div class="panel-head"><CompareWith /></div>
            </Only>
        </div>
    }
}

/// Title and description of the scenario. Both can be edited. Those of a story are folded.
#[component]
fn About() -> impl IntoView {
    let session = Session::from_context();
    let title = Memo::new(move |_| session.document.read().scenario.title.clone());
    let description = Memo::new(move |_| session.about());
    let is_outdated = move || session.is_edited() && !session.choice.read().story.is_empty();
    view! {
        <details class="about more" open=move || session.choice.read().story.is_empty()>
            <summary>"About this scenario"</summary>
            <h2><EditableText label="Title" value=title kind=Editable::Line apply=move |text: String| session.set_or_reset(&Path::scenario(ScenarioKey::TITLE), &text) /></h2>
            <p class="hint">
                <b hidden=move || !is_outdated()>"Before your edits: "</b>
                <EditableText label="Description" value=description kind=Editable::Lines
                    apply=move |text: String| session.set_or_reset(&session.path_of_about(), &text) />
            </p>
        </details>
    }
}

#[component]
fn Chains() -> impl IntoView {
    let session = Session::from_context();
    let conclusion = Conclusion::from_context();
    move || {
        let (run, mut text) = (session.run.get(), conclusion.headline.read().text());
        if !run.focus.is_tested && run.stopped_at.is_none() {
            text.push_str(" The causes are an estimate.");
        }
        let chains: Vec<_> = why::why(&run).iter().map(|why| chain(session, &run, why)).collect();
        view! { <p id="full-verdict">{text}</p> {chains} }
    }
}

fn chain(session: Session, run: &Run, why: &why::Why) -> impl IntoView + use<> {
    let others = match why.more_cases {
        0 => String::new(),
        others => format!(", the first of {}", count(others + 1)),
    };
    let actor = actor(run, why);
    let link = |link: &Link| {
        let Event { at, tone, text, .. } = link.event_in(run)?.clone();
        let unknown = (link.observable == Some(false))
            .then(|| view! { ". "<i>{format!("{actor} could not know this.")}</i> });
        Some(view! {
            <li class=tone_class(tone)>
                <button type="button" class="row-button" on:click=move |_| session.seek(at)>
                    <span class="figure">{seconds_column(at)}</span>" "{text}{unknown}
                </button>
            </li>
        })
    };
    let (title, links) =
        (format!("Why {}{others}", why.question()), why.chain.iter().filter_map(link).collect_view());
    view! { <h2>{title}</h2><ol class="chain">{links}</ol> }
}

/// Name of the worker whose act the chain explains: its own events have no `observable`.
fn actor<'a>(run: &'a Run, why: &why::Why) -> &'a str {
    let is_worker =
        |event: &&Event| run.topology.group(Group::Workers).any(|member| member.process == event.process);
    let own = why.chain.iter().filter(|link| link.observable.is_none());
    let event = own.filter_map(|link| link.event_in(run)).find(is_worker);
    event.map_or("The worker", |event| run.name(event.process))
}
