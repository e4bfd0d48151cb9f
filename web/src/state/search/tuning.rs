//! Tolerances, proposed settings and the trade-off, in a form that can be sent from a Web Worker.

use std::fmt;

use document::Problems;
use document::text::capitalised;
use explore::{
    Extent, Figure, FigureGroup, Goals, Limit, Margin, Proposal, Settings, Tolerance, Tolerances, TradeOff,
    Tuning,
};
use kernel::Span;
use serde::{Deserialize, Serialize};

use crate::state::sentences::in_page_words;

/// A goal as the user wrote it. An empty duration asks for nothing.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Goal {
    /// Name of the fault to survive, as `fencepost tune --survive` takes it.
    pub(crate) fault: String,
    pub(crate) survive: String,
    pub(crate) takeover: String,
}

impl Default for Goal {
    fn default() -> Self {
        Self { fault: "outage".to_owned(), survive: "30s".to_owned(), takeover: String::new() }
    }
}

impl Goal {
    /// Reads the form of links: `outage:30s,takeover:90s`. Returns `None` if it has no part.
    pub(crate) fn from_link(text: &str) -> Option<Self> {
        let mut goal = Self { survive: String::new(), ..Self::default() };
        for (name, value) in text.split(',').filter_map(|part| part.split_once(':')) {
            match name.trim() {
                "takeover" => value.clone_into(&mut goal.takeover),
                name => (goal.fault, goal.survive) = (name.to_owned(), value.to_owned()),
            }
        }
        Some(goal).filter(|goal| !goal.survive.is_empty() || !goal.takeover.is_empty())
    }

    pub(super) fn goals(&self) -> Result<Goals, String> {
        let mut goals = Goals::default();
        if !self.survive.is_empty() {
            let added = goals.add_survival(&format!("{}={}", self.fault, self.survive));
            added.map_err(|why| format!("The fault to survive: {why}."))?;
        }
        if !self.takeover.is_empty() {
            let time = Goals::duration(&self.takeover).map_err(|why| format!("The takeover: {why}."))?;
            goals.takeover = Some(time);
        }
        Ok(goals)
    }
}

impl fmt::Display for Goal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let parts = [(self.fault.as_str(), &self.survive), ("takeover", &self.takeover)];
        let parts = parts.iter().filter(|(_, value)| !value.is_empty());
        f.write_str(&parts.map(|(name, value)| format!("{name}:{value}")).collect::<Vec<_>>().join(","))
    }
}

/// Returns problems as sentences, without their places in a document that the user does not see.
pub(crate) fn reason(problems: &Problems) -> String {
    let sentences = problems.0.iter().map(|problem| match &problem.hint {
        Some(hint) => format!("{}; {hint}.", problem.message),
        None => format!("{}.", problem.message),
    });
    let mut sentences: Vec<String> = sentences.map(|sentence| capitalised(&sentence)).collect();
    sentences.dedup();
    in_page_words(&sentences.join(" "))
}

fn margin_text(margin: Margin) -> String {
    format!(
        "{} {}, which covers a drift of {}",
        Margin::TITLE,
        Extent::Time(margin.time),
        Extent::Ppm(margin.ppm)
    )
}

/// The figures that apply, and their assumptions.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Sheet {
    pub(crate) rows: Vec<SheetRow>,
    /// Sentences without which the figures would look safer than they are.
    pub(crate) conditions: String,
    pub(crate) notes: String,
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct SheetRow {
    /// [`Figure::name`].
    pub(crate) name: String,
    /// The value in words; `None` until the search has a first one.
    pub(crate) text: Option<String>,
    pub(crate) certainty: String,
    pub(crate) caveat: Option<String>,
    /// The limit in microseconds, if one was found and it is a time.
    pub(crate) micros: Option<u64>,
    /// True if the time is longer than all that were examined.
    pub(crate) is_endless: bool,
    /// The document that shows the limit.
    pub(crate) run: Option<String>,
}

impl Sheet {
    pub(super) fn of(tolerances: &Tolerances) -> Self {
        let row = |tolerance: &Tolerance| SheetRow {
            name: tolerance.figure.name().to_owned(),
            text: (tolerance.limit != Limit::Pending).then(|| in_page_words(&tolerance.value_text())),
            certainty: tolerance.certainty().to_owned(),
            caveat: tolerance.caveat().map(|caveat| in_page_words(&caveat)),
            micros: tolerance.time().map(Span::as_micros),
            is_endless: matches!(tolerance.limit, Limit::Beyond(Extent::Time(_)))
                && tolerance.figure.group() != FigureGroup::Risk,
            run: tolerance.run.as_ref().map(document::Document::to_toml),
        };
        let rows = tolerances.figures.iter().filter(|tolerance| tolerance.limit != Limit::NotApplicable);
        let requests = tolerances.requests.map(|requests| format!("Requests: {}.", requests.text()));
        let mut conditions: Vec<String> = tolerances.warnings().map(str::to_owned).collect();
        conditions.extend(tolerances.evidence.condition());
        let mut notes = vec![tolerances.evidence.text()];
        notes.extend(tolerances.margin.map(|margin| margin_text(margin) + "."));
        notes.extend(requests);
        notes.extend(tolerances.notes());
        Self {
            rows: rows.map(row).collect(),
            conditions: in_page_words(&conditions.join(" ")),
            notes: in_page_words(&notes.join(" ")),
        }
    }

    pub(crate) fn row(&self, figure: Figure) -> Option<&SheetRow> {
        self.rows.iter().find(|row| row.name == figure.name())
    }
}

/// The answer to a [`Goal`].
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Advice {
    /// Says that no settings meet the goal, and why. Then the offers are for the nearest goals.
    pub(crate) conflict: Option<String>,
    pub(crate) offers: Vec<Offer>,
    /// Problem of the current settings, if they meet the goal and are not offered.
    pub(crate) hazard: Option<String>,
}

/// Proposed settings.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Offer {
    /// The goal that they meet: "To survive an outage of 30 s".
    pub(crate) goal: String,
    /// The values under their names.
    pub(crate) settings: String,
    /// Their figures, beside those of the current settings.
    pub(crate) effect: String,
    /// Values in microseconds, in the order of [`Settings::list`].
    pub(crate) values: Vec<u64>,
    /// Texts to copy, each after the name of its format and its place.
    pub(crate) snippets: Vec<[String; 3]>,
}

impl Advice {
    pub(super) fn of(tuning: &Tuning, settings: &Settings, goals: &Goals) -> Self {
        let offers = tuning.proposals.iter().chain(&tuning.nearest);
        let offers = offers.map(|proposal| Offer::of(proposal, &tuning.before, settings)).collect();
        let hazard = tuning.before.hazard().filter(|_| tuning.proposals.is_empty());
        let applies = |figure| tuning.before.get(figure).is_some_and(|own| own.limit != Limit::NotApplicable);
        let lead = if goals.survive.iter().all(|(figure, _)| applies(*figure)) {
            "No settings meet this goal."
        } else {
            "This goal does not apply."
        };
        Self {
            conflict: tuning
                .conflict
                .as_ref()
                .map(|why| format!("{lead} {}", conflict_text(&why.to_string()))),
            offers,
            hazard: hazard.as_deref().map(in_page_words),
        }
    }
}

/// Names the faults as the form for a goal does.
fn conflict_text(conflict: &str) -> String {
    let mut text = conflict.replace(" = ", " ");
    for figure in Figure::ALL {
        text = text.replace(&format!("`{}`", figure.name()), &format!("“{}”", figure.label()));
    }
    in_page_words(&text)
}

impl Offer {
    fn of(proposal: &Proposal, before: &Tolerances, settings: &Settings) -> Self {
        let named = settings.list().iter().zip(&proposal.values);
        let was = if settings.has_assumed() { "with the assumed settings" } else { "was" };
        let effect = |figure: Figure| {
            let (after, before) = (proposal.tolerances.get(figure)?, before.get(figure)?);
            let verb = if figure.is_waiting_time() { "Takeover" } else { "Survives" };
            let (label, certainty) = (figure.label(), after.certainty());
            let (after, before) = (after.value_text(), before.value_text());
            (!certainty.is_empty()).then(|| format!("{verb} {label}: {after} ({certainty}; {was} {before})."))
        };
        let figures = proposal.goals.survive.iter().map(|(figure, _)| *figure).chain([Figure::TakeoverCrash]);
        let margins = proposal.tolerances.margin.zip(before.margin);
        let margin = margins.map(|(new, old)| {
            let when = if new.time == kernel::Span::ZERO {
                "may still work when".to_owned()
            } else {
                format!("stops {} before", Extent::Time(new.time))
            };
            format!("A holder that is cut off {when} a new one can start ({was} {}).", Extent::Time(old.time))
        });
        let hazard = proposal.hazard(before).map(|hazard| format!("But {hazard}."));
        // The options of `fencepost` are of no use in a product.
        let of_product = proposal.snippets.iter().filter(|snippet| snippet.format != "set");
        let snippets = of_product
            .map(|snippet| [snippet.format, snippet.place, &snippet.text].map(str::to_owned))
            .collect();
        Self {
            goal: format!("To {}", in_page_words(&proposal.goals.text())),
            settings: named
                .map(|(setting, value)| format!("{} {}", setting.name, in_page_words(&setting.text(*value))))
                .collect::<Vec<_>>()
                .join(", "),
            effect: in_page_words(
                &figures.filter_map(effect).chain(margin).chain(hazard).collect::<Vec<_>>().join(" "),
            ),
            values: proposal.values.iter().map(|value| value.as_micros()).collect(),
            snippets,
        }
    }
}

/// A [`TradeOff`], in microseconds.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct CurvePoint {
    pub(crate) values: Vec<u64>,
    pub(crate) outage: u64,
    pub(crate) takeover: u64,
}

impl CurvePoint {
    pub(super) fn of(point: &TradeOff) -> Self {
        let values = point.values.iter().map(|value| value.as_micros()).collect();
        Self { values, outage: point.outage.as_micros(), takeover: point.takeover.as_micros() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn a_goal_has_a_form_for_links() {
        for text in ["outage:30s", "latency:8s,takeover:90s", "takeover:1m"] {
            let goal = Goal::from_link(text).unwrap();
            assert_eq!(goal.to_string(), text);
            assert!(goal.goals().is_ok());
        }
        assert_eq!(Goal::from_link("outage"), None);
        assert!(Goal::from_link("flood:3s").unwrap().goals().unwrap_err().contains("`flood`"));
    }
}
