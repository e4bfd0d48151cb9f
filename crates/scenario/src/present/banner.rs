//! The banner of a run: a headline, one sentence of cause, and a colour.

use document::model::Scenario;
use document::product::Evidence;
use document::text::rounded_length;
use judge::assessment::{Colour, Rating};

use super::focus::{FaultRole, Focus};
use super::run::Run;

/// The result of one run. Its headline and its colour are final as soon as the run is simulated.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Banner {
    pub colour: Colour,
    pub headline: String,
    /// One sentence that explains the headline; may be empty. It names as causes only the faults and settings that
    /// [`Run::explain`] has tested.
    pub cause: String,
    /// Sentences for a place with more room: the run's further trouble, and then what the latest move did.
    pub details: Vec<String>,
    /// Short sentences about what the result rests on, or about why a real system could still have damage.
    pub condition: Option<String>,
}

/// The user's latest move, which the last detail of a [`Banner`] is about.
#[derive(Clone, Copy, Debug)]
pub enum Move<'a> {
    /// The scenario was opened.
    Opened,
    /// The fault with this id was added or selected.
    Selected(&'a str),
    /// The fault with this id was dropped. If the result is a wait, the headline says what that fault did.
    Dropped(&'a str),
    /// The scenario was edited. This is its run before the edit.
    Edited(&'a Run),
}

impl Run {
    /// Returns what happened in this run. Except after a drop, only the details depend on the move. Simulates nothing.
    pub fn banner(&self, latest: Move<'_>) -> Banner {
        let colour = match self.basis.rating {
            Some(rating) => self.colour(rating),
            None if self.assessment.is_unsafe => Colour::Red,
            None => Colour::Amber,
        };
        let answer = match latest {
            Move::Selected(id) | Move::Dropped(id) => self.answer_about(id).map(str::to_owned),
            Move::Edited(before) if before.scenario != self.scenario => self.answer_since(before),
            Move::Edited(_) | Move::Opened => None,
        };
        let Focus { summary, confirmed_cause, wait, .. } = &self.focus;
        let (headline, cause) = match (latest, &answer) {
            (Move::Dropped(_), Some(answer)) if !wait.is_empty() => {
                (first_sentence(answer).to_owned(), format!("{summary} {confirmed_cause}").trim().to_owned())
            }
            _ => (summary.clone(), confirmed_cause.clone()),
        };
        let why_open = self.evidence_without_damage().and_then(|evidence| evidence.why_open());
        Banner {
            colour,
            headline,
            cause,
            details: self.focus.availability.iter().cloned().chain(answer).collect(),
            condition: self
                .assumption_about_lag()
                .into_iter()
                .chain(why_open)
                .reduce(|one, next| format!("{one} {next}")),
        }
    }

    /// Returns the colour for the run's rating. The model has no part in a recording.
    pub(super) fn colour(&self, rating: Rating) -> Colour {
        if self.is_recorded() { rating.colour() } else { colour_of(rating, &self.scenario) }
    }

    /// Returns the evidence for a simulated run that is not unsafe. Damage stays damage, whatever the model leaves out.
    fn evidence_without_damage(&self) -> Option<Evidence> {
        (!self.is_recorded() && !self.assessment.is_unsafe).then(|| Evidence::of(&self.scenario))
    }

    /// Returns true if the run has no damage, but the model leaves out something that could do some with its faults.
    pub fn is_left_open(&self) -> bool {
        self.evidence_without_damage().is_some_and(|evidence| evidence.is_open())
    }

    /// Returns the sentences of a report about what the result rests on, and what the model leaves out.
    pub(super) fn conditions(&self) -> impl Iterator<Item = String> {
        let evidence = self.evidence_without_damage().unwrap_or_default();
        // The evidence names a lag of zero.
        let lag = self.scenario.assumed_lag().and(self.assumption_about_lag());
        let prefix = if evidence.is_open() { "A real system may have damage. " } else { "" };
        lag.into_iter().chain(evidence.condition().map(|condition| format!("{prefix}{condition}")))
    }

    /// Names a lag on which the result rests: one that the document does not state, or none at all.
    fn assumption_about_lag(&self) -> Option<String> {
        let lock = &self.scenario.lock;
        let has_new_leader =
            self.facts.leader_terms.windows(2).any(|terms| terms[0].process != terms[1].process);
        if self.is_recorded() || !(has_new_leader || lock.has_regions()) {
            return None;
        }
        if let Some(lag) = self.scenario.assumed_lag() {
            return Some(format!("This assumes a replication lag of {}.", rounded_length(lag)));
        }
        (lock.has_replicas_without_lag() && !self.assessment.violates_safety(&self.verdict))
            .then(|| "This assumes that no replica lags.".to_owned())
    }

    /// Says what the fault with this id did; `None` until [`Run::explain`] has tested it.
    pub fn answer_about(&self, id: &str) -> Option<&str> {
        if self.scenario.fault.iter().any(|fault| fault.id() == id && !fault.enabled()) {
            return Some("This fault is turned off.");
        }
        let index = self.topology.faults.iter().position(|fault| *fault.id == *id)?;
        let effect = self.focus.faults.get(index)?;
        (effect.role != FaultRole::Untested).then_some(&*effect.text)
    }
}

/// Returns the colour of a simulated run. It is amber if the model leaves the effect of its faults open.
pub(super) fn colour_of(rating: Rating, scenario: &Scenario) -> Colour {
    match rating.colour() {
        Colour::Green | Colour::Neutral if Evidence::of(scenario).is_open() => Colour::Amber,
        colour => colour,
    }
}

fn first_sentence(text: &str) -> &str {
    text.find(". ").map_or(text, |stop| &text[..=stop])
}
