//! "What would fix this?": changes of the scenario that repair its run. Each can be
//! applied, or compared with the current run.

use std::fmt::Write as _;

use explore::{Fix, FixSearch, Fixes};
use leptos::ev::MouseEvent;
use leptos::prelude::*;
use scenario::{Availability, Run, Tone};

use crate::compare::Compare;
use crate::form::{Html, escape_html, form};
use crate::outcomes::{Outcomes, starts_of};
use crate::reactive::{State, flag, memo, on, text};
use crate::search::{UserSearch, run_slice};
use crate::session::{Session, ValidDocument};
use crate::shared::Shared;

#[derive(Clone, PartialEq)]
enum Action {
    Apply(Fix),
    /// Compares the current run with this fix.
    Compare(Fix),
}

/// Fixes that were found for a document.
#[derive(Clone, PartialEq)]
struct Found {
    of: Shared<ValidDocument>,
    fixes: Shared<Fixes>,
}

/// The search for fixes, and its result.
#[derive(Clone, Copy)]
pub(crate) struct FixFinder {
    session: Session,
    outcomes: Outcomes,
    search: UserSearch,
    found: State<Option<Found>>,
}

impl FixFinder {
    pub(crate) fn new(session: Session, outcomes: Outcomes) -> Self {
        Self { session, outcomes, search: UserSearch::new(session), found: State::new(None) }
    }

    /// Reports if this run has a failure or a risk, or one with another start time does damage.
    pub(crate) fn is_needed(self) -> bool {
        // A loss that ends with a rejected stale write is what a fence is for.
        let has_failure = |run: &Run| {
            run.headline.tone != Tone::Plain
                || (run.assessment.availability == Availability::Lost && run.verdict.stale_rejected == 0)
        };
        self.session.run.with(|run| has_failure(run)) || self.outcomes.other_starts().is_some()
    }

    /// Searches for fixes. If the verdict names harmful start times of a fault, examines all of them.
    pub(crate) fn find(self) {
        let checked = self.session.document.get_untracked();
        let harmful = untrack(|| self.outcomes.other_starts()).map(|other| other.fault);
        let search = match starts_of(&checked).into_iter().find(|(id, _)| Some(id) == harmful.as_ref()) {
            Some((_, vary)) => FixSearch::new(&checked.document, &vary),
            None => FixSearch::of(&checked.document),
        };
        let Ok(mut search) = search.map(|search| search.with_budget(FixSearch::STEPS_MAX)) else { return };
        self.found.set(None);
        self.search.start(move || {
            let is_over = run_slice(|| search.advance(1));
            // The list appears when its order is final, so that no row moves to another place.
            if is_over || (search.has_all_fixes() && self.found.with_untracked(Option::is_none)) {
                let of = self.session.document.get_untracked();
                self.found.set(Some(Found { of, fixes: Shared::new(search.result()) }));
            }
            (!is_over).then(|| search.progress())
        });
    }

    fn found(self) -> Option<Found> {
        self.found.get().filter(|found| found.of == self.session.document.get())
    }

    fn close(self) {
        self.search.cancel();
        self.found.set(None);
    }
}

/// The panel below the verdict. Visible from the click on the verdict's button until the document
/// changes.
#[component]
pub(crate) fn FixPanel() -> impl IntoView {
    let finder: FixFinder = expect_context();
    let compare = Compare::from_context();
    let progress = memo(move || finder.search.progress());
    let html = memo(move || finder.found().map_or_else(Html::new, |found| html(&found.fixes)));
    let press = move |session: Session, action: Action| match action {
        Action::Apply(fix) => {
            session.commit_change(&|document| fix.apply(document));
        }
        Action::Compare(fix) => compare.edited(fix.name.clone(), |document| {
            // The fix was applied to this document before.
            let _ = fix.apply(document);
        }),
    };
    let is_closed = flag(move || progress.with(Option::is_none) && finder.found().is_none());
    view! {
        <section id="fixes" class="panel why fixes" aria-labelledby="fixes-title" hidden=is_closed>
            <div class="fixes-head">
                <h2 id="fixes-title">"What would fix this?"</h2>
                <span class="hint" role="status">{text(move || progress.get().unwrap_or_default())}</span>
                <button type="button" id="fixes-close" class="chip" on:click=on(move |_: MouseEvent| finder.close())>
                    {text(move || if progress.with(Option::is_some) { "Cancel".into() } else { "Close".into() })}
                </button>
            </div>
            {form(html, press)}
        </section>
    }
}

fn html(fixes: &Fixes) -> Html<Action> {
    let mut out = Html::new();
    let (summary, coverage) = (escape_html(&fixes.summary()), escape_html(&fixes.coverage()));
    let _ = write!(out.text, "<p>{summary} <span class=hint>{coverage}</span></p>");
    if fixes.fixes.is_empty() {
        return out;
    }
    out.text.push_str("<p class=hint>Click a change to apply it.</p><ul class=otherwise>");
    for fix in &fixes.fixes {
        let tone = if fixes.is_complete(fix) { "good" } else { "" };
        let [name, sort, effect, cost, breaks] = [
            fix.name.clone(),
            fix.sort_text(),
            fixes.effect_of(fix),
            fixes.cost_of(fix),
            fixes.breaks_of(fix),
        ]
        .map(|text| escape_html(&text));
        let apply = out.action(Action::Apply(fix.clone()));
        let compare = out.action(Action::Compare(fix.clone()));
        let _ = write!(
            out.text,
            "<li class='{tone}'><button type=button class=row-button data-do={apply}><b>{name}</b> ({sort}). {effect}<br><span class=hint>{cost} {breaks}</span></button> <button type=button class=chip data-do={compare} aria-label='Compare: {name}'>Compare</button></li>"
        );
    }
    out.text.push_str("</ul>");
    out
}
