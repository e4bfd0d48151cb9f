//! "How often?": estimates how often a fault does damage, from its frequency and its lengths.

use explore::{Exposure, FaultLengths, HarmfulTime, HarmfulTimeSearch, StripSearch};
use leptos::ev::{Event, MouseEvent};
use leptos::html;
use leptos::prelude::*;
use wasm_bindgen::JsValue;

use crate::state::fault_info::FaultInfo;
use crate::state::outcomes::has_free_start;
use crate::state::search::{Parts, UserSearch};
use crate::state::sentences::in_page_words;
use crate::state::session::{Session, ValidDocument};
use crate::ui::shared::Shared;

/// Result of a search, for the name of a fault.
#[derive(Clone, PartialEq)]
struct Found {
    of: Shared<ValidDocument>,
    fault: String,
    lengths: FaultLengths,
    time: Shared<HarmfulTime>,
}

/// The running search.
struct Estimate {
    harmful: HarmfulTimeSearch,
    show: Box<dyn Fn(HarmfulTime)>,
    problem: RwSignal<String>,
}

impl Parts for Estimate {
    fn round(&mut self) -> Vec<&mut StripSearch> {
        self.harmful.strip_round()
    }

    fn show(&mut self, is_over: bool) -> f64 {
        if is_over {
            (self.show)(self.harmful.result());
        }
        self.harmful.progress()
    }

    fn fail(&self, why: String) {
        self.problem.set(why);
    }
}

/// Fields, button, progress and result. After the search, other frequencies give a result at once.
#[component]
pub(super) fn HowOften() -> impl IntoView {
    let session = Session::from_context();
    let search = UserSearch::new(session);
    let found: RwSignal<Option<Found>> = RwSignal::new(None);
    let problem = RwSignal::new(String::new());
    // Counts the changes of the fields.
    let changes = RwSignal::new(0_u32);
    let [runs, faults, workers, lengths] = [(); 4].map(|()| NodeRef::<html::Input>::new());
    let exposure = move || {
        let value = |input: NodeRef<html::Input>| {
            input.get_untracked().map_or_else(String::new, |input| input.value())
        };
        let number = |input| {
            let text = value(input);
            let number = JsValue::from_str(&text).unchecked_into_f64();
            if number.is_finite() && number > 0.0 {
                Ok(number)
            } else {
                Err(format!("{text:?} is not a number above 0."))
            }
        };
        Ok::<_, String>(Exposure {
            runs_per_day: number(runs)?,
            faults_per_day: number(faults)?,
            workers: number(workers)?.ceil() as u64,
            lengths: value(lengths).parse()?,
        })
    };
    let progress = search.progress;
    let press = move |_: MouseEvent| {
        if progress.with_untracked(Option::is_some) {
            return search.cancel();
        }
        let of = session.document.get_untracked();
        let selected = session.selected_fault.get_untracked();
        let mut all: Vec<String> = of
            .scenario
            .fault
            .iter()
            .filter(|fault| has_free_start(fault))
            .map(|fault| fault.id().to_owned())
            .collect();
        kernel::order::by_key(&mut all, |fault| Some(fault) != selected.as_ref());
        let started = all.first().ok_or_else(|| "Add a fault first.".to_owned()).and_then(|fault| {
            let lengths = exposure()?.lengths;
            let search = HarmfulTimeSearch::for_lengths(&of.document, fault, None, &lengths)
                .map_err(|problems| problems.to_string());
            let name = session.run.with_untracked(|run| FaultInfo::find(run, fault)).map(|info| info.text);
            Ok((name.unwrap_or_default(), lengths, search?))
        });
        match started {
            Ok((fault, lengths, harmful)) => {
                problem.set(String::new());
                let show = Box::new(move |time| {
                    let (of, fault, lengths) = (of.clone(), fault.clone(), lengths.clone());
                    found.set(Some(Found { of, fault, lengths, time: Shared::new(time) }));
                });
                search.run_parts(Estimate { harmful, show, problem });
            }
            Err(why) => {
                found.set(None);
                problem.set(why);
            }
        }
    };
    let said = move || {
        changes.track();
        if let Some(progress) = progress.get() {
            return progress;
        }
        let found = found.get().filter(|found| found.of == session.document.get());
        match (found, problem.get()) {
            (Some(found), _) => match exposure() {
                Ok(exposure) if exposure.lengths != found.lengths => {
                    "Press Estimate to simulate these lengths.".to_owned()
                }
                Ok(exposure) => {
                    let notes = found.time.notes(&exposure).join(" ");
                    format!("Damage by {}: {} {notes}", found.fault, found.time.incidents(&exposure))
                }
                Err(why) => why,
            },
            (None, problem) => problem,
        }
    };
    let changed = move |_: Event| changes.update(|changes| *changes = changes.wrapping_add(1));
    view! {
        <details id="often" class="fold">
            <summary>"How often?"</summary>
            <div on:input=changed>
                <p class="hint">
                    "Estimates how often the selected fault does damage. The lengths can be one (15s), a range (1s..20s), or percentiles from your
                    monitoring."
                </p>
                <label class="field">"runs per day" <input id="often-runs" value="1" node_ref=runs /></label>
                <label class="field">"faults per day" <input id="often-faults" value="10" node_ref=faults /></label>
                <label class="field">"workers" <input id="often-workers" value="1" node_ref=workers /></label>
                <label class="field often-lengths">"lengths" <input id="often-lengths" value="p50 20ms, p99 800ms, p99.9 12s" node_ref=lengths /></label>
                <button type="button" id="often-search" class="chip start" on:click=press>
                    {move || if progress.with(Option::is_some) { "Cancel" } else { "Estimate" }}
                </button>
                <p id="often-said" role="status">{move || in_page_words(&said())}</p>
            </div>
        </details>
    }
}
