//! Searches for the outcome of every start time of a fault, and of every duration of a lease. They
//! run only while a strip is missing.

use document::Value;
use document::model::At;
use explore::{Strip, StripSearch, Vary};
use kernel::{SimTime, Span};
use leptos::prelude::*;
use scenario::{Simulation, Tone, Verdict};
use timeline::Scale;

use crate::state::outcome_kind::OutcomeKind;
use crate::state::search::{INPUTS_MAX, Status, Task, Ticket, submit};
use crate::state::session::{Session, ValidDocument};
use crate::ui::shared::Shared;
use crate::ui::signal::{Depend as _, SetIfChanged as _};
use crate::ui::timer::after;

/// Time between two searches while a drag changes their subject with every move.
const DRAG_MS: u32 = 150;
/// Number of finished strips that are kept.
const KEPT: usize = 16;
/// Budget of the run without the selected fault: some tens of milliseconds.
const STEPS_MAX: u64 = 150_000;
/// Share of unknown values below which a strip replaces the one of the document before the edit.
const COARSE: f64 = 0.4;

/// Document of a strip, without the duration that varies.
#[derive(Clone, PartialEq)]
struct Subject {
    vary: Vary,
    /// The document, with the duration set to zero.
    document: document::Document,
}

impl Subject {
    /// Examines all start times of a fault, if they can vary.
    fn start(checked: &ValidDocument, id: &str) -> Option<Self> {
        let (_, vary) = starts_of(checked).into_iter().find(|(fault, _)| fault == id)?;
        Self::new(checked, vary)
    }

    /// Examines all values of a lease's duration. Margins and renewal intervals are examined up to
    /// the duration of the lease.
    fn timing(checked: &ValidDocument, path: String) -> Option<Self> {
        let ttl = checked.scenario.lock.ttl().0;
        let has_ttl = path != "lock.ttl" && ttl > Span::ZERO;
        let to = if has_ttl { ttl } else { checked.scenario.duration.0 };
        Self::new(checked, Vary { path, from: Span::ZERO, to })
    }

    fn new(checked: &ValidDocument, vary: Vary) -> Option<Self> {
        let mut document = checked.document.clone();
        document.set_value(&vary.path, Value::String("0s".to_owned())).ok()?;
        Some(Self { vary, document })
    }
}

/// Returns the faults whose start can vary, each with all start times: not those that are disabled
/// or begin after an event.
pub(crate) fn starts_of(checked: &ValidDocument) -> Vec<(String, Vary)> {
    let faults = checked.scenario.fault.iter();
    let faults = faults.filter(|fault| fault.enabled() && matches!(fault.at(), At::Instant(_)));
    let starts = |id| Vary { path: start_of(id), from: Span::ZERO, to: checked.scenario.duration.0 };
    faults.map(|fault| (fault.id().to_owned(), starts(fault.id()))).collect()
}

/// Returns the path of a fault's start time.
pub(crate) fn start_of(fault: &str) -> String {
    format!("fault.{fault}.at")
}

/// A strip that the timeline shows.
#[derive(Clone, PartialEq)]
pub(crate) struct ShownStrip {
    pub(crate) strip: Shared<Strip>,
    /// False while the search runs.
    pub(crate) is_complete: bool,
    /// True if the strip belongs to the document before the last edit.
    pub(crate) is_outdated: bool,
}

#[derive(Default)]
struct Searches {
    running: Option<(Subject, Ticket)>,
    /// Finished strips, oldest first.
    known: Vec<(Subject, Shared<Strip>)>,
    /// True if the next search is scheduled.
    is_scheduled: bool,
}

impl Searches {
    fn known(&self, subject: &Subject) -> Option<Shared<Strip>> {
        self.known.iter().find(|(of, _)| of == subject).map(|(_, strip)| strip.clone())
    }
}

/// The searches, and their results for the open document.
#[derive(Clone, Copy)]
pub(crate) struct Outcomes {
    session: Session,
    /// The focused duration of a lease, or the start time of the selected fault.
    subject: Memo<Option<Subject>>,
    /// The result of the run without the selected fault. `None` while the subject is a duration.
    pub(crate) without_fault: Memo<Option<(Tone, Verdict)>>,
    searches: StoredValue<Searches, LocalStorage>,
    shown: RwSignal<Option<ShownStrip>>,
}

impl Outcomes {
    /// `timing` is the path of the focused duration of a lease.
    pub(crate) fn new(session: Session, timing: Memo<Option<String>>) -> Self {
        let subject = Memo::new(move |_| {
            let (timing, fault) = (timing.get(), session.selected_fault.get());
            if timing.is_none() && fault.is_none() || session.run.with(|run| run.inputs_taken > INPUTS_MAX) {
                return None;
            }
            session.document.with(|checked| match timing {
                Some(path) => Subject::timing(checked, path),
                None => Subject::start(checked, &fault?),
            })
        });
        // A drag of the fault does not change this document.
        let other_document = Memo::new(move |_| {
            let fault = session.selected_fault.get()?;
            let mut document = subject.get().filter(|of| of.vary.path == start_of(&fault))?.document;
            document.remove_fault(&fault).ok()?;
            Some(document)
        });
        let without_fault = Memo::new(move |_| {
            let scenario = other_document.read().as_ref()?.scenario().ok()?;
            let mut simulation = Simulation::with_budget(&scenario, STEPS_MAX);
            simulation.advance(STEPS_MAX);
            let run = simulation.finish();
            Some((run.assessment.tone(), run.verdict))
        });
        let searches = StoredValue::new_local(Searches::default());
        let this = Self { session, subject, without_fault, searches, shown: RwSignal::new(None) };
        Effect::new(move || {
            this.subject.depend();
            this.show_subject();
        });
        this
    }

    pub(crate) fn from_context() -> Self {
        expect_context()
    }

    /// Returns the strip of the focused duration or the selected fault.
    pub(crate) fn shown(self) -> Option<ShownStrip> {
        self.shown.get()
    }

    /// Returns the strip of a fault's start times, unless another one is shown or it is outdated.
    pub(crate) fn strip_of(self, fault: &str) -> Option<Shared<Strip>> {
        let shown = self.shown.get_untracked().filter(|shown| !shown.is_outdated)?;
        (shown.strip.vary.path == start_of(fault)).then_some(shown.strip)
    }

    fn with<R>(self, read: impl FnOnce(&mut Searches) -> R) -> R {
        read(&mut self.searches.write_value())
    }

    /// Shows the strip if it is known, and starts a search otherwise.
    fn show_subject(self) {
        let Some(subject) = self.subject.get_untracked() else { return self.shown.set_if_changed(None) };
        match self.with(|searches| searches.known(&subject)) {
            Some(strip) => self.show(strip, true),
            None => {
                let before = self.shown.get_untracked().filter(|shown| shown.strip.vary == subject.vary);
                self.shown.set_if_changed(before.map(|before| ShownStrip { is_outdated: true, ..before }));
                self.schedule();
            }
        }
    }

    fn show(self, strip: Shared<Strip>, is_complete: bool) {
        self.shown.set_if_changed(Some(ShownStrip { strip, is_complete, is_outdated: false }));
    }

    fn schedule(self) {
        if !self.with(|searches| std::mem::replace(&mut searches.is_scheduled, true)) {
            let delay_ms = if self.session.is_dragging.get_untracked() { DRAG_MS } else { 0 };
            after(delay_ms, move || self.search_next());
        }
    }

    /// Searches for the strip of the subject if that is missing, instead of any other.
    fn search_next(self) {
        if self.searches.is_disposed() {
            return;
        }
        self.with(|searches| searches.is_scheduled = false);
        let subject = self
            .subject
            .get_untracked()
            .filter(|subject| self.with(|searches| searches.known(subject).is_none()));
        if self.with(|searches| searches.running.as_ref().map(|(of, _)| of) == subject.as_ref()) {
            return;
        }
        self.with(|searches| searches.running = None);
        let Some(subject) = subject else { return };
        let Ok(search) = StripSearch::new(&subject.document, &subject.vary) else { return };
        let of = subject.clone();
        let ticket = submit(Task::strip(&search), move |Status { report, is_over, .. }| {
            let Some(report) = report else { return };
            let mut search = search.clone();
            match report.restore_into(Some(&mut search)) {
                Ok(()) => self.take_strip(&of, Shared::new(search.strip()), is_over),
                Err(why) => self.session.notice.set(Some(why)),
            }
        });
        self.with(|searches| searches.running = Some((subject, ticket)));
    }

    /// Takes an intermediate or a final result.
    fn take_strip(self, subject: &Subject, strip: Shared<Strip>, is_over: bool) {
        let is_selected = self.subject.with_untracked(|selected| selected.as_ref() == Some(subject));
        let replaces_other =
            self.shown.with_untracked(|shown| shown.as_ref().is_some_and(|shown| shown.is_outdated));
        if is_selected && (is_over || !replaces_other || 1.0 - strip.examined() < COARSE) {
            self.show(strip.clone(), is_over);
        }
        if is_over {
            self.with(|searches| {
                searches.running = None;
                searches.known.push((subject.clone(), strip));
                let surplus = searches.known.len().saturating_sub(KEPT);
                searches.known.drain(..surplus);
            });
        }
    }
}

/// Returns the ranges of start times with an outcome: the first and the last of each.
fn starts_with(strip: &Strip, kind: OutcomeKind) -> impl Iterator<Item = (SimTime, SimTime)> {
    let intervals = strip.intervals().iter().filter(move |interval| OutcomeKind::of(interval) == Some(kind));
    intervals.map(|interval| (SimTime::ZERO + interval.from(), SimTime::ZERO + interval.to()))
}

fn distance(one: SimTime, other: SimTime) -> u64 {
    one.as_micros().abs_diff(other.as_micros())
}

/// Returns the middle of the range of harmful start times that is nearest to `at`, as a round number
/// if the range has one.
pub(crate) fn middle_of_harm(strip: &Strip, at: SimTime) -> Option<SimTime> {
    let middle = |(from, to): (SimTime, SimTime)| {
        let middle = SimTime::from_micros((from.as_micros() + to.as_micros()) / 2);
        let rounded = [100, 10].map(|step| Scale::rounded(middle, Span::from_millis(step)));
        let precise = Scale::rounded(middle, Span::from_millis(1)).min(to);
        rounded.into_iter().find(|at| (from..=to).contains(at)).unwrap_or(precise)
    };
    starts_with(strip, OutcomeKind::Damage).map(middle).min_by_key(|middle| distance(*middle, at))
}

/// Returns the start time with this outcome that is nearest to `at`. `None` if none is within `near`.
pub(crate) fn nearest_start(strip: &Strip, kind: OutcomeKind, at: SimTime, near: Span) -> Option<SimTime> {
    let nearest = starts_with(strip, kind)
        .map(|(from, to)| at.clamp(from, to))
        .min_by_key(|start| distance(*start, at))?;
    (distance(nearest, at) <= near.as_micros()).then_some(nearest)
}

/// Returns the next or the previous start time from which on the outcome is another one.
pub(crate) fn next_change(strip: &Strip, at: SimTime, forward: bool) -> Option<SimTime> {
    let pairs =
        strip.intervals().windows(2).filter(|pair| OutcomeKind::of(&pair[0]) != OutcomeKind::of(&pair[1]));
    let mut changes = pairs.map(|pair| SimTime::ZERO + pair[1].from());
    if forward { changes.find(|change| *change > at) } else { changes.rfind(|change| *change < at) }
}

#[cfg(test)]
mod tests {
    use document::Document;

    use super::*;

    /// Start times of A's pause from 0 to 10 s, without a fence. Two short ranges do damage.
    fn strip() -> Strip {
        let mut document = Document::parse(scenario::story("billing").unwrap().text).unwrap();
        document.set("store.billing.kind", "unfenced").unwrap();
        Strip::of(&document, &"fault.a-pause.at=0s..10s".parse().unwrap()).unwrap()
    }

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn a_start_near_damage_snaps_into_it() {
        let strip = strip();
        let (from, to) = starts_with(&strip, OutcomeKind::Damage).next().unwrap();
        let near = Span::from_millis(50);
        let nearest = |at| nearest_start(&strip, OutcomeKind::Damage, at, near);
        assert_eq!(nearest(to + Span::from_millis(40)), Some(to));
        assert_eq!(nearest(to + Span::from_millis(60)), None);
        assert_eq!(nearest(from), Some(from), "it is there already");
    }

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn changes_lead_into_damage_and_out_again() {
        let strip = strip();
        let (from, to) = starts_with(&strip, OutcomeKind::Damage).next().unwrap();
        let next = |at, forward| next_change(&strip, at, forward);
        assert_eq!(next(SimTime::ZERO, true), Some(from));
        assert_eq!(next(from, true), Some(to + Span::from_millis(1)));
        assert_eq!(next(to + Span::from_millis(1), false), Some(from));
        assert_eq!(next(SimTime::ZERO, false), None);
    }
}
