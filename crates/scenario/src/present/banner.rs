//! The banner of a run: a headline, one sentence of cause, and a colour.

use document::model::{Fault, Scenario};

use super::run::Run;
use crate::judge::assessment::Colour;
use crate::words::answer::brief::{self, BriefAnswer};
use crate::words::events::Headline;

/// The result of one run. Its headline and its colour are final as soon as the run is simulated.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Banner {
    pub colour: Colour,
    pub headline: String,
    /// One sentence; may be empty. It blames no fault and no setting until [`Run::explain`] has tested them.
    pub cause: String,
    /// Sentences for a place with more room: the run's further trouble, and the result before the move or without its
    /// fault, if that differs.
    pub details: Vec<String>,
}

/// The user's latest move, which the sentence of a [`Banner`] is about.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub enum Move<'a> {
    /// The scenario was opened.
    Opened,
    /// The fault with this id was added or selected.
    Selected(&'a str),
    /// The scenario was edited. This is its run before the edit.
    Edited(&'a Run),
}

impl Banner {
    /// Returns the banner of a run that could not be judged.
    pub(crate) fn without_verdict(headline: &Headline, is_unsafe: bool) -> Self {
        Self {
            colour: if is_unsafe { Colour::Red } else { Colour::Amber },
            headline: headline.sentence.clone(),
            cause: headline.because.clone(),
            details: Vec::new(),
        }
    }
}

impl Run {
    /// Returns what happened in this run. Simulates nothing.
    pub fn banner(&self, latest: Move<'_>) -> Banner {
        let Some(mut banner) = self.basis.banner.clone() else {
            return Banner::without_verdict(&self.headline, self.assessment.is_unsafe);
        };
        let BriefAnswer { sentence, other_result } = match latest {
            Move::Opened => BriefAnswer::default(),
            Move::Selected(id) => self.answer_about(id),
            Move::Edited(before) if before.scenario == self.scenario => BriefAnswer::default(),
            Move::Edited(before) => self.answer_to_edit(before, &banner),
        };
        if let Some(sentence) = sentence {
            banner.cause = sentence;
        }
        banner.details.extend(other_result);
        banner
    }

    fn answer_about(&self, id: &str) -> BriefAnswer {
        let is_off = self.scenario.fault.iter().any(|fault| fault.id() == id && !fault.enabled());
        if is_off {
            return brief::of_disabled_fault();
        }
        let index = self.topology.faults.iter().position(|fault| *fault.id == *id);
        index.and_then(|index| self.basis.answers.get(index)).cloned().unwrap_or_default()
    }

    fn answer_to_edit(&self, before: &Self, own: &Banner) -> BriefAnswer {
        let Some(earlier) = &before.basis.banner else { return BriefAnswer::default() };
        let mut answer = self.compared_with(before, brief::of_edit);
        // A neutral run has little to explain, so the changed events say more, unless a safeguard has kept it calm.
        let has_point = own.colour != Colour::Neutral || self.basis.names_safeguard;
        let has_new_cause = has_point && !own.cause.is_empty() && own.cause != earlier.cause;
        if let Some(fault) = only_edited_fault(&before.scenario, &self.scenario) {
            answer.sentence = self.answer_about(fault.id()).sentence;
        } else if !self.focus.is_tested || has_new_cause {
            answer.sentence = None;
        }
        answer
    }
}

/// Returns the only enabled fault that an edit has added or changed, if it has left the processes alone.
fn only_edited_fault<'a>(before: &Scenario, now: &'a Scenario) -> Option<&'a Fault> {
    let has_same_processes =
        before.lock == now.lock && before.worker == now.worker && before.store == now.store;
    let mut edited = now.fault.iter().filter(|fault| fault.enabled() && !before.fault.contains(fault));
    let fault = edited.next()?;
    (has_same_processes && edited.next().is_none()).then_some(fault)
}
