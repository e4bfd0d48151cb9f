//! The search for other faults: the control in the banner, and its details in a figure, which has no table.

use leptos::prelude::*;

use crate::state::conclusion::Conclusion;
use crate::state::session::Session;
use crate::timeline::TimelineContext;
use crate::ui::signal::mirrored;
use crate::ui::unbroken::unbroken;

/// The control in the banner. It has the same size whatever it says. `open` shows the details. `show` gets the names of the
/// column and the mark that the summary is about; without it, the run that was found replaces the document.
#[component]
pub(super) fn OtherFaultsControl(
    open: Callback<()>,
    show: Option<Callback<(String, String)>>,
) -> impl IntoView {
    let (conclusion, ctx) = (Conclusion::from_context(), TimelineContext::from_context());
    let answer = mirrored(move || conclusion.other_faults.get());
    let is_found =
        move || if show.is_some() { answer.read().cell.is_some() } else { answer.read().document.is_some() };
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
        if let Some((show, cell)) = show.zip(answer.get_untracked().cell) {
            return show.run(cell);
        }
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
    let paragraphs =
        move || sentences.read().iter().map(|sentence| view! { <p>{unbroken(sentence)}</p> }).collect_view();
    view! { <div id="other-faults-said">{paragraphs}</div> }
}
