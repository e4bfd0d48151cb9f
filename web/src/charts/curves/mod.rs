//! Curves: how the verdict changes with one duration, in this run or for every value of
//! another duration.

mod found;
mod harm;

use std::rc::Rc;

use document::model::At;
use document::product::Evidence;
use document::{FaultKey, Path};
use explore::{Odds, OddsSearch, StripSearch, Vary};
use kernel::{SimTime, Span};
use leptos::html;
use leptos::prelude::*;
use scenario::VerdictNumber;
use timeline::duration;

use super::frame::{Frame, HorizontalAxis};
use crate::state::fault_info::FaultInfo;
use crate::state::search::{Parts, UserSearch};
use crate::state::session::{Session, ValidDocument};
use crate::state::tab::OpenTab;
use crate::timeline::lease_durations;
use crate::ui::options::{Options, chosen_or_first};
use crate::ui::shared::Shared;
use found::{Found, Shown, without};

/// A duration that can be chosen.
#[derive(Clone, PartialEq)]
struct Choice {
    path: Path,
    /// Name such as "Start of A's pause".
    name: String,
    /// Suggested range.
    range: (Span, Span),
}

/// Returns the durations of leases, and the starts and lengths of faults.
fn choices(run: &scenario::Run, checked: &ValidDocument) -> Vec<Choice> {
    let leases = lease_durations(&checked.scenario).into_iter().map(|(path, name, now)| {
        let to = Span::from_micros(now.as_micros().max(1_000_000) * 3);
        Choice { path, name, range: (Span::from_micros(to.as_micros() / 30), to) }
    });
    let whole = (Span::ZERO, checked.scenario.duration.0);
    let faults = checked.scenario.fault.iter().filter(|fault| fault.enabled()).flat_map(|fault| {
        let info = FaultInfo::find(run, fault.id());
        let choice = |key, what: &str| {
            let name = format!("{what} of {}", info.as_ref()?.text);
            Some(Choice { path: Path::fault(fault.id(), key), name, range: whole })
        };
        let start = matches!(fault.at(), At::Instant(_)).then(|| choice(FaultKey::AT, "Start"));
        let length =
            info.as_ref().is_some_and(|info| info.has_duration).then(|| choice(FaultKey::FOR, "Length"));
        [start, length].into_iter().flatten().flatten()
    });
    leases.chain(faults).collect()
}

/// Returns the options for the second duration. The start of a fault comes first: its time is chance.
fn second_options(all: &[Choice]) -> Vec<(String, String)> {
    let every = |choice: &Choice| (choice.path.to_string(), format!("every {}", lower_case(&choice.name)));
    let first = all.iter().find(|choice| choice.path.is(FaultKey::AT));
    let others = all.iter().filter(|choice| Some(*choice) != first).map(every);
    first.map(every).into_iter().chain([(String::new(), "this run only".to_owned())]).chain(others).collect()
}

/// Returns the options for the number to show. A single run has no share with damage.
fn number_options(is_map: bool) -> Vec<(String, String)> {
    let mut numbers = VerdictNumber::ALL.to_vec();
    kernel::order::by_key(&mut numbers, |number| *number != VerdictNumber::LongestTakeover);
    let numbers = numbers.into_iter().map(|number| (number.name().to_owned(), number.label().to_owned()));
    is_map.then(|| (String::new(), "share with damage".to_owned())).into_iter().chain(numbers).collect()
}

/// The running search.
struct CurveSearch {
    odds: OddsSearch,
    show: Box<dyn Fn(Odds)>,
    problem: RwSignal<String>,
}

impl Parts for CurveSearch {
    fn round(&mut self) -> Vec<&mut StripSearch> {
        self.odds.strips()
    }

    fn show(&mut self, is_over: bool) -> f64 {
        match self.odds.odds() {
            Ok(odds) => (self.show)(odds),
            Err(problems) if is_over => self.fail(problems.to_string()),
            Err(_) => {}
        }
        let strips = self.odds.strips();
        strips.iter().filter(|strip| strip.is_over()).count() as f64 / strips.len() as f64
    }

    fn fail(&self, why: String) {
        self.problem.set(why);
    }
}

/// The form and its result. Nothing is computed while `is_open` is false.
#[component]
pub(crate) fn Curves(is_open: Memo<bool>) -> impl IntoView {
    let session = Session::from_context();
    let search = UserSearch::new(session);
    let found: RwSignal<Option<Found>> = RwSignal::new(None);
    let problem = RwSignal::new(String::new());
    let now = Memo::new(move |last: Option<&(_, _)>| match last {
        Some(last) if !is_open.get() => last.clone(),
        _ => (is_open.with(|_| session.document.get()), session.run.get()),
    });
    let document = Memo::new(move |_| now.get().0);
    let choices = Memo::new(move |_| now.with(|(document, run)| choices(run, document)));

    let [wished_vary, wished_every, wished_number] = [(); 3].map(|()| RwSignal::new(None));
    let varies = Memo::new(move |_| {
        choices.read().iter().map(|choice| (choice.path.to_string(), choice.name.clone())).collect()
    });
    let everies = Memo::new(move |_| second_options(&choices.read()));
    let (vary, every) = (chosen_or_first(varies, wished_vary), chosen_or_first(everies, wished_every));
    let numbers = Memo::new(move |_| number_options(!every.read().is_empty()));
    let number = chosen_or_first(numbers, wished_number);
    let chosen = move |value: &str| choices.read().iter().find(|choice| *choice.path == *value).cloned();
    let range = Memo::new(move |_| chosen(&vary.read()).map(|choice| choice.range));
    let end = move |read: fn((Span, Span)) -> Span| {
        move || range.get().map_or_else(String::new, |range| duration(read(range).as_micros()))
    };
    let [from, to] = [(); 2].map(|()| NodeRef::<html::Input>::new());

    let start = move || {
        let [from, to] = [from, to].map(|input| input.get().map(|input| input.value()).unwrap_or_default());
        let vary: Vary = format!("{}={from}..{to}", vary.get()).parse()?;
        let every =
            chosen(&every.read()).map(|Choice { path, range: (from, to), .. }| Vary { path, from, to });
        let checked = session.document.get();
        let odds = match &every {
            Some(every) => OddsSearch::new(&checked.document, every, Some(&vary)),
            None => OddsSearch::of_points(&checked.document, &vary),
        };
        let odds = odds.map_err(|problems| problems.to_string())?;
        let document = without(&checked.document, &vary, every.as_ref());
        let show = Box::new(move |odds| {
            let (document, vary, every) = (document.clone(), vary.clone(), every.clone());
            found.set(Some(Found { document, vary, every, odds: Shared::new(odds) }));
        });
        search.run_parts(CurveSearch { odds, show, problem });
        Ok(())
    };
    let press = move |_| {
        untrack(|| {
            if search.is_running() { search.cancel() } else { problem.set(start().err().unwrap_or_default()) }
        })
    };
    let status = move || {
        let is_old = found.read().as_ref().is_some_and(|found| !found.is_of(&document.read().document));
        match search.progress.get() {
            Some(progress) => progress,
            None if is_old && problem.read().is_empty() => {
                "The scenario has changed since this search.".to_owned()
            }
            None => problem.get(),
        }
    };
    let shown = Memo::new(move |_| Shown::parse(&number.read()));
    view! {
        <details id="curves" class="fold" prop:open=OpenTab::from_context().shows_curves>
            <summary>"Curves"</summary>
            <p class="hint">
                "Shows how the result changes with a duration, in this run or for every value of another duration. Red areas do damage. Click a
                point to open its run."
            </p>
            <div class="chips curves-form">
                <label>"Vary "<Options id="curves-vary" options=varies chosen=vary on_choose=move |value| wished_vary.set(Some(value)) /></label>
                <label class="field">"from "<input id="curves-from" spellcheck="false" autocomplete="off" node_ref=from prop:value=end(|range| range.0) /></label>
                <label class="field">"to "<input id="curves-to" spellcheck="false" autocomplete="off" node_ref=to prop:value=end(|range| range.1) /></label>
                <label>"for "<Options id="curves-every" options=everies chosen=every on_choose=move |value| wished_every.set(Some(value)) /></label>
                <label>"Show "<Options id="curves-shown" options=numbers chosen=number on_choose=move |value| wished_number.set(Some(value)) /></label>
                <button type="button" id="curves-search" class="chip start" on:click=press>
                    {move || if search.is_running() { "Cancel" } else { "Search" }}
                </button>
            </div>
            <p id="curves-status" role="status">{status}</p>
            <Results found shown document />
        </details>
    }
}

#[component]
fn Results(
    found: RwSignal<Option<Found>>,
    shown: Memo<Shown>,
    document: Memo<Shared<ValidDocument>>,
) -> impl IntoView {
    let session = Session::from_context();
    let curve = Memo::new(move |_| Some(found.read().as_ref()?.curve(shown.get())));
    let map =
        Memo::new(move |_| found.read().as_ref().and_then(|found| Some(found.map(found.every.as_ref()?))));
    let rows = Memo::new(move |_| {
        found.read().as_ref().map_or_else(Vec::new, |found| found.rows(shown.get(), &document.read()))
    });
    let open = move |at: SimTime| {
        let edits = found
            .read_untracked()
            .as_ref()
            .map(|found| found.edits(at, &session.document.read_untracked().document));
        session.commit(&edits.unwrap_or_default());
    };
    let open_cell = move |at: SimTime, value: i64| {
        let edits = found.with_untracked(|found| found.as_ref()?.edits_of_cell(at, value));
        session.commit(&edits.unwrap_or_default());
    };
    let vary = Memo::new(move |_| found.read().as_ref().map(|found| found.vary.clone()));
    let ends = Memo::new(move |_| {
        vary.get().map_or_else(Default::default, |vary| (SimTime::ZERO + vary.from, SimTime::ZERO + vary.to))
    });
    let marked = Memo::new(move |_| {
        let value = vary
            .get()
            .and_then(|vary| document.read().document.get(&vary.path)?.parse::<document::Dur>().ok());
        SimTime::ZERO + value.map_or(Span::ZERO, |value| value.0)
    });
    let condition = Memo::new(move |_| Evidence::of(&document.read().scenario).condition());
    let axis = move |choose: Rc<dyn Fn(SimTime, i64)>| HorizontalAxis { ends, marked, choose };
    let row = move |(from, values, text): (Span, String, String)| {
        let label = format!("{values}: open the run");
        view! { <li><button type="button" class="chip" aria-label=label on:click=move |_| open(SimTime::ZERO + from)>{values}</button>" "{text}</li> }
    };
    view! {
        <div hidden=move || found.read().is_none()>
            <Frame id="chart-curve" label="Curve" said="curves-said" picture=curve axis=axis(Rc::new(move |at, _| open(at))) />
            <div hidden=move || map.read().is_none()>
                <p class="hint">
                    "Each column shows the outcome for every value of the second duration: red for damage, yellow for a stuck lock or unfinished work (without a store, also for a lost lock),
                    green for neither. Pale colours are sampled, strong ones are proven."
                </p>
                <Frame id="chart-map" label="Map of the outcomes" said="curves-said" picture=map axis=axis(Rc::new(open_cell)) />
            </div>
            <ul id="curves-said" class="said">{move || rows.get().into_iter().map(row).collect_view()}</ul>
            <p class="hint" hidden=move || condition.read().is_none()>{condition}</p>
        </div>
    }
}

fn lower_case(name: &str) -> String {
    let mut chars = name.chars();
    chars.next().map_or_else(String::new, |first| format!("{}{}", first.to_ascii_lowercase(), chars.as_str()))
}
