//! The tolerances as bars. A click on one puts its run on the timeline.

use document::Document;
use explore::{Figure, FigureGroup};
use leptos::prelude::*;

use crate::state::search::{Sheet, SheetRow};
use crate::state::tune::{Figures, Tuner};
use crate::ui::focus::focus_in;

/// Figures that are folded at first, each with its caveat. None of them is about safety.
const FOLDED: [Figure; 4] =
    [Figure::OutageRefused, Figure::Latency, Figure::TakeoverStop, Figure::TakeoverFailover];

/// What the rows share.
#[derive(Clone, Copy)]
struct Bars {
    sheet: Memo<Sheet>,
    /// Time of a full bar, in microseconds.
    scale: Memo<u64>,
    is_current: Memo<bool>,
    /// False while the sliders have values that break a rule.
    is_valid: Memo<bool>,
}

#[component]
pub(super) fn FigureList(figures: Figures, is_valid: Memo<bool>) -> impl IntoView {
    let tuner = Tuner::from_context();
    let sheet = Memo::new(move |_| figures.sheet().unwrap_or_default());
    let scale = Memo::new(move |before| {
        scale(sheet.read().rows.iter().filter_map(|row| row.micros).max(), before.copied())
    });
    let bars = Bars { sheet, scale, is_current: Memo::new(move |_| figures.is_current()), is_valid };
    let mut groups = Figure::ALL.map(Figure::group).to_vec();
    groups.dedup();
    let groups =
        |is_folded| groups.iter().map(|&group| view! { <Group bars group is_folded /> }).collect_view();
    let progress = move || figures.progress.get().map(|percent| format!("{percent} %"));
    let shows_run = Memo::new(move |_| tuner.shown_figure().is_some());
    let hides_hint = move || shows_run.get() || sheet.read().rows.is_empty();
    let root = NodeRef::<leptos::html::Div>::new();
    let go_back = move |_| {
        // This button disappears.
        if let Some(section) = root.get_untracked().and_then(|head| head.parent_element()) {
            focus_in(&section, "[aria-current=true]");
        }
        tuner.go_back();
    };
    let notes = Memo::new(move |_| sheet.read().notes.clone());
    view! {
        <div class="panel-head" node_ref=root>
            <h2>"Tolerances"</h2>
            <span id="tolerances-progress" class="hint">{progress}</span>
            <button type="button" id="back-to-scenario" class="link" hidden=move || !shows_run.get() on:click=go_back>"Back to your scenario"</button>
            <span class="hint" hidden=hides_hint>"Click one to see its run"</span>
        </div>
        <p id="tolerances-problem" role="status">{move || figures.sheet().err()}</p>
        {groups(false)}
        <p id="tolerances-conditions" class="hint">{move || sheet.read().conditions.clone()}</p>
        <details class="more" hidden=move || notes.read().is_empty()>
            <summary>"More values, and assumptions"</summary>
            {groups(true)}
            <p class="hint">
                "A proven value holds for all phases and random waits. A sampled one is the worst that was found, and can get worse while the search runs. An assumed one follows from a default of our model. "
                {notes}
            </p>
        </details>
    }
}

#[component]
fn Group(bars: Bars, group: FigureGroup, is_folded: bool) -> impl IntoView {
    let figures = move || {
        Figure::ALL
            .into_iter()
            .filter(move |figure| figure.group() == group && FOLDED.contains(figure) == is_folded)
    };
    let is_empty = move || figures().all(|figure| bars.sheet.read().row(figure).is_none());
    view! {
        <div class="tolerances" role="group" aria-label=group.title() hidden=is_empty>
            <h3>{group.title()}</h3>
            {figures().map(|figure| view! { <Row bars figure /> }).collect_view()}
        </div>
    }
}

#[component]
fn Row(bars: Bars, figure: Figure) -> impl IntoView {
    let tuner = Tuner::from_context();
    let applies = Memo::new(move |_| bars.sheet.read().row(figure).is_some());
    let latest = Memo::new(move |_| bars.sheet.read().row(figure).filter(|row| row.text.is_some()).cloned());
    // The earlier value stays, marked as such, until the search has a new one.
    let kept = Memo::new(move |before: Option<&Option<SheetRow>>| {
        latest.get().or_else(|| before.cloned().flatten()).filter(|_| applies.get())
    });
    let row = Memo::new(move |_| kept.get().filter(|_| bars.is_valid.get()));
    let is_current =
        Memo::new(move |_| bars.is_valid.get() && bars.is_current.get() && latest.read().is_some());
    let run = move || row.get().filter(|_| is_current.get())?.run;
    let width = move || {
        let permille = match row.get() {
            Some(SheetRow { micros: Some(micros), .. }) => micros.saturating_mul(1_000) / bars.scale.get(),
            Some(SheetRow { is_endless: true, .. }) => 1_000,
            _ => return "display:none".to_owned(),
        };
        format!("width:{}.{}%", permille.min(1_000) / 10, permille % 10)
    };
    let certainty = move || match row.get() {
        Some(row) if is_current.get() => row.certainty,
        Some(_) => "outdated".to_owned(),
        None => String::new(),
    };
    let open = move |_| {
        if let Some(Ok(run)) = untrack(run).as_deref().map(Document::parse) {
            tuner.show_run(figure.name(), &run);
        }
    };
    view! {
        <button type="button" class="tolerance" data-figure=figure.name() hidden=move || !applies.get()
            class:outdated=move || !is_current.get() class:costs=figure.is_waiting_time()
            class:risk=figure.group() == FigureGroup::Risk
            class:endless=move || row.get().is_some_and(|row| row.is_endless)
            aria-disabled=move || run().is_none().to_string()
            aria-current=move || (tuner.shown_figure().as_deref() == Some(figure.name())).to_string()
            on:click=open>
            <span>{figure.label()}</span>" "
            <b>{move || row.get().and_then(|row| row.text).unwrap_or_else(|| "–".to_owned())}</b>" "
            <small>{certainty}</small>
            <i prop:style=width></i>
            {move || row.get().and_then(|row| row.caveat).map(|caveat| view! { " "<small class="caveat">{caveat}</small> })}
        </button>
    }
}

/// Returns the time of a full bar. It changes rarely, so that bars grow and shrink with their values.
fn scale(longest: Option<u64>, before: Option<u64>) -> u64 {
    match (longest, before) {
        (Some(longest), Some(before)) if (before / 16..=before).contains(&longest) => before,
        (Some(longest), _) => longest.saturating_mul(2).max(1),
        (None, before) => before.unwrap_or(1),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn the_scale_stays_while_the_longest_bar_fits_and_is_visible() {
        let scales =
            [Some(100), Some(10), None, Some(161), Some(9), Some(0)].map(|longest| scale(longest, Some(160)));
        assert_eq!(scales, [160, 160, 160, 322, 18, 1]);
    }
}
