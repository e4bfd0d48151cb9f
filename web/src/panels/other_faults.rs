//! The search for other faults: the control in the banner, and the tab with the details and the full search.

use document::text::join_words;
use explore::Bounds;
use leptos::prelude::*;

use crate::panels::assumptions::AssumptionList;
use crate::state::break_it::Breaker;
use crate::state::conclusion::Conclusion;
use crate::state::session::Session;
use crate::timeline::TimelineContext;
use crate::ui::options::Options;
use crate::ui::signal::mirrored;
use crate::ui::unbroken::unbroken;

/// The control in the banner. It has the same size whatever it says. `open` shows the details.
#[component]
pub(super) fn OtherFaultsControl(open: Callback<()>) -> impl IntoView {
    let (conclusion, ctx) = (Conclusion::from_context(), TimelineContext::from_context());
    let answer = mirrored(move || conclusion.other_faults.get());
    let is_found = move || answer.read().document.is_some();
    let state = move || {
        if is_found() {
            "found"
        } else if answer.read().is_over {
            "over"
        } else {
            "open"
        }
    };
    let show = move |_| {
        conclusion.show_breaking_run();
        // The button is about to disappear.
        match answer.get_untracked().fault {
            Some(fault) => ctx.focus_fault(&fault),
            None => ctx.focus_playhead(),
        }
    };
    view! {
        <div id="other-faults" data-state=state>
            <button id="open-other-faults" type="button" on:click=move |_| open.run(())>
                <small>"Other faults"</small>" "
                <span>{move || answer.get().summary}{move || is_found().then_some(":")}</span>
            </button>
            <button id="show-harm" type="button" class="link" hidden=move || !is_found() on:click=show>"show"</button>
            <span class="visually-hidden" role="status">{move || is_found().then(|| answer.get().summary)}</span>
        </div>
    }
}

/// The result and the limits of the search behind the control.
#[component]
pub(crate) fn OtherFaultsDetails() -> impl IntoView {
    let (session, conclusion) = (Session::from_context(), Conclusion::from_context());
    let sentences = Memo::new(move |_| {
        let run = session.run.read();
        if run.assessment.is_unsafe || session.hides_result() {
            return Vec::new();
        }
        let answer = conclusion.other_faults.get();
        let mut sentences = answer.details;
        if !answer.is_over {
            sentences.push(answer.summary);
        }
        sentences.extend(Some(run.focus.risk.clone()).filter(|risk| !risk.is_empty()));
        sentences
    });
    view! { <div id="other-faults-said">{move || paragraphs(&sentences.read())}</div> }
}

fn paragraphs(sentences: &[String]) -> impl IntoView + use<> {
    sentences.iter().map(|sentence| view! { <p>{unbroken(sentence)}</p> }).collect_view()
}

#[component]
pub(super) fn OtherFaultsTab() -> impl IntoView {
    view! {
        <OtherFaultsDetails />
        <AssumptionList />
        <h2>"Full search"</h2>
        <FullSearch />
    }
}

#[component]
fn FullSearch() -> impl IntoView {
    let breaker: Breaker = expect_context();
    let search = breaker.search;
    let kinds: Vec<&str> = Bounds::default().kinds.into_iter().map(|kind| kind.text().plural).collect();
    let hint = format!(
        "Searches for {} that do damage, at any time and on any process. The scenario's own faults are disabled. Undo restores them.",
        join_words(&kinds, "or")
    );
    let options = [("1", "one fault"), ("2", "up to 2 faults"), ("3", "up to 3 faults")];
    let options = options.map(|(value, text)| (value.to_owned(), text.to_owned())).to_vec();
    view! {
        <p class="hint">{hint}</p>
        <div class="chips">
            <button type="button" id="break-it" class="chip start"
                on:click=move |_| if untrack(|| search.is_running()) { search.cancel() } else { breaker.find() }>
                {move || if search.is_running() { "Cancel" } else { "Search" }}
            </button>
            <label>
                "with "
                <Options id="break-faults" options chosen=Signal::derive(move || breaker.faults.get().to_string())
                    on_choose=move |value: String| breaker.faults.set(value.parse().unwrap_or(1)) />
            </label>
        </div>
        <p id="break-said" role="status">{move || breaker.status().text}</p>
        <details id="break-notes" class="more" hidden=move || breaker.status().notes.is_empty()>
            <summary>"Details"</summary>
            {move || paragraphs(&breaker.status().notes)}
        </details>
    }
}
