//! "What would fix this?": changes of the scenario after which a fault does no damage. Each can be
//! applied, or compared with the current run.

use std::fmt::Write as _;

use explore::{Fix, FixSearch, Fixes, Outcome};
use leptos::ev::MouseEvent;
use leptos::prelude::*;

use crate::compare::Compare;
use crate::form::{Html, escape_html, form};
use crate::outcomes::{Outcomes, starts_of};
use crate::reactive::{State, flag, memo, on, text};
use crate::search::{UserSearch, run_slice};
use crate::session::{Session, ValidDocument};
use crate::shared::Shared;
use crate::timeline::FaultInfo;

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
    /// Text such as "A's pause".
    fault: String,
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

    /// Reports if this run or one with another start time does damage, and a fault is there to
    /// examine.
    pub(crate) fn is_needed(self) -> bool {
        let harms = self.session.run.with(|run| Outcome::of(&run.verdict) == Outcome::Harm);
        (harms || self.outcomes.other_starts().is_some())
            && self.session.document.with(|checked| !starts_of(checked).is_empty())
    }

    /// Searches for fixes: for the selected fault first, then for the others, until one does damage.
    pub(crate) fn find(self) {
        let checked = self.session.document.get_untracked();
        let mut faults = starts_of(&checked);
        let selected = self.session.selected_fault.get_untracked();
        faults.sort_by_key(|(id, _)| Some(id) != selected.as_ref());
        let searches = faults.into_iter().filter_map(move |(id, vary)| {
            let name = self.session.run.with_untracked(|run| FaultInfo::find(run, &id))?.text;
            Some((name, FixSearch::new(&checked.document, &vary).ok()?))
        });
        let mut searches = searches.collect::<Vec<_>>().into_iter();
        let mut current = searches.next();
        self.found.set(None);
        self.search.start(move || {
            let (fault, search) = current.as_mut()?;
            let is_over = run_slice(|| search.advance(1));
            let fixes = search.result();
            let known =
                self.found.with_untracked(|found| found.as_ref().map(|found| found.fixes.fixes.len()));
            if is_over && fixes.before == 0.0 && searches.len() > 0 {
                current = searches.next();
                return Some(0.0);
            }
            if is_over || fixes.fixes.len() > known.unwrap_or_default() {
                let of = self.session.document.get_untracked();
                self.found.set(Some(Found { of, fault: fault.clone(), fixes: Shared::new(fixes) }));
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
    let html = memo(move || {
        finder.found().map_or_else(Html::new, |found| html(&found, progress.with(Option::is_none)))
    });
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

fn html(found: &Found, is_over: bool) -> Html<Action> {
    let mut out = Html::new();
    let (fault, fixes) = (escape_html(&found.fault), &found.fixes);
    if is_over && fixes.fixes.is_empty() {
        let _ = write!(out.text, "<p>No examined change prevents the damage of {fault}.</p>");
        return out;
    }
    let _ = write!(
        out.text,
        "<p class=hint>Examined with every start time and several lengths of {fault}. Click a change to apply it.</p><ul class=otherwise>"
    );
    for fix in &fixes.fixes {
        let tone = if fix.harm == 0.0 && fix.limit.is_none() { "good" } else { "" };
        let (name, effect, cost) =
            (escape_html(&fix.name), escape_html(&fixes.effect_of(fix)), escape_html(&fixes.cost_of(fix)));
        let apply = out.action(Action::Apply(fix.clone()));
        let compare = out.action(Action::Compare(fix.clone()));
        let _ = write!(
            out.text,
            "<li class='{tone}'><button type=button class=row-button data-do={apply}><b>{name}</b> {effect}<br><span class=hint>{cost}</span></button> <button type=button class=chip data-do={compare} aria-label='Compare: {name}'>Compare</button></li>"
        );
    }
    out.text.push_str("</ul>");
    out
}
