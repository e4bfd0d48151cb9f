//! The settings of the lock as sliders. Values that break a rule stay on the sliders with the reason, and
//! out of the document.

use document::{Dur, LockKey, Path, ValueChange, WorkerKey};
use explore::{Setting, Settings};
use kernel::Span;
use leptos::prelude::*;
use timeline::{Timing, TimingDrag};

use super::Tuner;
use crate::state::session::ValidDocument;
use crate::ui::signal::{SetIfChanged as _, effect};

/// [`Settings`] has the margin only if the worker states or needs one. Otherwise, its slider is added after the others.
const MARGIN: &str = "margin";

/// A duration and its range, in microseconds.
#[derive(Clone, PartialEq)]
pub(crate) struct Slider {
    pub(crate) name: &'static str,
    /// Path in the document.
    pub(crate) key: Path,
    pub(crate) value: u64,
    pub(crate) least: u64,
    pub(crate) most: u64,
    pub(crate) step: u64,
}

impl Slider {
    fn all(checked: &ValidDocument) -> Vec<Self> {
        let Ok(settings) = Settings::of(&checked.document) else { return Vec::new() };
        let of = |setting: &Setting| {
            let [value, least, most, step] =
                [setting.value, setting.least, setting.most, setting.step].map(Span::as_micros);
            Self { name: setting.name, key: setting.key.clone(), value, least, most, step }
        };
        let mut all: Vec<Self> = settings.list().iter().map(of).collect();
        let margin = || {
            // RenewDeadline is the margin of its lock.
            let is_known = all
                .iter()
                .any(|slider| slider.key.is(WorkerKey::MARGIN) || slider.key.is(LockKey::RENEW_DEADLINE));
            let lease = all.first().filter(|lease| lease.key.is(LockKey::TTL) && !is_known)?;
            let drag =
                TimingDrag::of(&checked.scenario, Timing::Margin, &checked.scenario.worker.first()?.name)?;
            let (value, step) = (drag.length.as_micros(), lease.step.min(100_000));
            Some(Self { name: MARGIN, key: drag.path, value, least: 0, most: lease.value.max(value), step })
        };
        all.extend(margin());
        all
    }

    /// Keeps the earlier range while it contains the value, so that the thumb stays under the pointer.
    fn with_range_of(self, before: Option<&Self>) -> Self {
        let fits = |before: &&Self| {
            (before.name, &before.key) == (self.name, &self.key)
                && (before.least..=before.most).contains(&self.value)
        };
        before.filter(fits).map_or(self.clone(), |before| Self { value: self.value, ..before.clone() })
    }
}

#[derive(Clone, Copy)]
pub(crate) struct Sliders {
    tuner: Tuner,
    /// The sliders, and the title of their scenario.
    valid: Memo<(String, Vec<Slider>)>,
    invalid: RwSignal<Option<Invalid>>,
}

#[derive(Clone, PartialEq)]
struct Invalid {
    configuration: String,
    values: Vec<u64>,
    why: String,
}

impl Sliders {
    /// Nothing is computed while `is_open` is false.
    pub(crate) fn new(tuner: Tuner, is_open: Memo<bool>) -> Self {
        let valid = Memo::new(move |before: Option<&(String, Vec<Slider>)>| {
            if !is_open.get() {
                return before.cloned().unwrap_or_default();
            }
            let subject = tuner.subject.get();
            let before = before.filter(|(title, _)| *title == subject.scenario.title);
            let ranged = |(nth, slider): (usize, Slider)| {
                slider.with_range_of(before.and_then(|(_, all)| all.get(nth)))
            };
            (
                subject.scenario.title.clone(),
                Slider::all(&subject).into_iter().enumerate().map(ranged).collect(),
            )
        });
        let this = Self { tuner, valid, invalid: RwSignal::new(None) };
        // Invalid values must not come back with an undo.
        effect(move || {
            if this.invalid.read().is_some() && this.invalid().is_none() {
                this.revert();
            }
        });
        this
    }

    pub(crate) fn count(self) -> usize {
        self.valid.read().1.len()
    }

    /// Returns a slider with the value that the user gave it.
    pub(crate) fn get(self, nth: usize) -> Option<Slider> {
        let slider = self.valid.read().1.get(nth)?.clone();
        let value = self.invalid().and_then(|invalid| invalid.values.get(nth).copied());
        Some(Slider { value: value.unwrap_or(slider.value), ..slider })
    }

    fn invalid(self) -> Option<Invalid> {
        self.invalid.get().filter(|invalid| invalid.configuration == *self.tuner.configuration.read())
    }

    /// Returns the rule that the values break.
    pub(crate) fn problem(self) -> Option<String> {
        self.invalid().map(|invalid| invalid.why)
    }

    /// Returns to the values of the document.
    pub(crate) fn revert(self) {
        self.invalid.set_if_changed(None);
    }

    /// Moves one slider.
    pub(crate) fn set(self, nth: usize, value: u64) {
        if !self.tuner.session.accepts_edit() {
            return;
        }
        let mut all: Vec<Slider> = untrack(|| (0..self.count()).filter_map(|nth| self.get(nth)).collect());
        let Some(moved) = all.get_mut(nth) else { return };
        moved.value = value;
        if all == self.valid.get_untracked().1 {
            return self.revert();
        }
        let changed = self.document_with(&all);
        self.invalid.set_if_changed(changed.as_ref().err().map(|why| Invalid {
            configuration: self.tuner.configuration.get_untracked(),
            values: all.iter().map(|slider| slider.value).collect(),
            why: why.clone(),
        }));
        if let Ok(document) = changed {
            self.tuner.slide_to(document);
        }
    }

    fn document_with(self, all: &[Slider]) -> Result<document::Document, String> {
        let reason = |problems| crate::state::search::reason(&problems);
        let mut document = self.tuner.subject.get_untracked().document.clone();
        let settings = Settings::of(&document).map_err(reason)?;
        let (of_product, margin) = all.split_at(settings.list().len().min(all.len()));
        // No margin is the default, so it need not be written.
        let is_set = |slider: &&Slider| slider.value > 0 || !self.valid.read_untracked().1.contains(slider);
        let margin: Vec<&Slider> = margin.iter().filter(is_set).collect();
        let values: Vec<Span> = of_product.iter().map(|slider| Span::from_micros(slider.value)).collect();
        let changes = settings.changes(&values);
        let margins = margin.iter().map(|slider| {
            ValueChange::new(slider.key.clone(), &Dur(Span::from_micros(slider.value)).to_string())
        });
        for ValueChange { path, value } in changes.into_iter().chain(margins) {
            document.set(&path, &value).map_err(|problem| reason(problem.into()))?;
        }
        // The product can have rules that documents do not have.
        Settings::of(&document).and_then(|settings| settings.with(&values)).map_err(reason)
    }
}
