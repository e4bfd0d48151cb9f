//! Questions for a search, and its answers, in a form that can be sent to and from a Web Worker.

use explore::StripSearch;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::bands::{BandTask, SentBand};
use super::message::json;
use super::table::Table;
use super::tuning::{Advice, CurvePoint, Goal, Sheet};

/// A question. Documents are in TOML, and ranges such as `fault.gc.at=0s..20s`.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) enum Task {
    /// The outcome for every value of a duration, as a part of a larger search.
    Strip {
        document: String,
        vary: String,
        budget: u64,
    },
    Bands(BandTask),
    /// Another fault that does damage. An earlier search may have `saved` some of the work.
    OtherFaults {
        document: String,
        #[serde(with = "json")]
        saved: Value,
    },
    /// The table of remedies, with the budget of its cells [extended](explore::FixSearch::extended) this number of times.
    Fixes {
        document: String,
        extensions: u32,
    },
    /// The assumptions of a good result.
    Assumptions {
        document: String,
    },
    /// Up to two faults that do damage together.
    TwoFaults {
        document: String,
    },
    /// The judgement of an attempt to repair the playground.
    Repair {
        document: String,
    },
    /// The cards that a repair does not need, of the goal with this index.
    UnneededCards {
        document: String,
        goal: usize,
    },
    /// The tolerances of the lock's settings.
    Tolerances {
        document: String,
    },
    /// Settings that meet a goal.
    Tune {
        document: String,
        goal: Goal,
    },
    /// The takeover for each outage that can be survived.
    TradeOff {
        document: String,
    },
    /// The HTML of a figure with one control.
    Figure {
        link: String,
        control: String,
        app: Option<String>,
    },
    /// One cell of the table of locks against faults, counted row by row.
    LockCell {
        document: String,
        fence: Option<bool>,
        place: usize,
        extensions: u32,
    },
}

impl Task {
    pub(super) fn part(search: &StripSearch) -> Self {
        let (document, vary) = (search.document().to_toml(), search.vary().to_string());
        Self::Strip { document, vary, budget: search.budget() }
    }

    pub(super) const fn is_part(&self) -> bool {
        matches!(self, Self::Strip { .. } | Self::LockCell { .. })
    }
}

/// State of a search after a slice of its work.
#[derive(Serialize, Deserialize)]
pub(crate) struct Status {
    /// Progress from 0 to 1,000.
    pub(crate) permille: u32,
    pub(crate) is_over: bool,
    /// The result so far, if it is news. A search that is over has one.
    pub(crate) report: Option<Report>,
}

impl Status {
    pub(super) const fn failed(why: String) -> Self {
        Self { permille: 1_000, is_over: true, report: Some(Report::Failed(why)) }
    }
}

#[derive(Serialize, Deserialize)]
pub(crate) enum Report {
    /// State of a [`StripSearch`].
    Strip(#[serde(with = "json")] Value),
    /// With a saved [`Safety`](explore::Safety), and the saved search.
    OtherFaults {
        answer: Box<OtherFaults>,
        #[serde(with = "json")]
        safety: Value,
        #[serde(with = "json")]
        saved: Value,
    },
    Bands {
        bands: Vec<SentBand>,
        further_attack: Option<String>,
    },
    Table(Box<Table>),
    Assumptions(Vec<AssumptionRow>),
    /// The result in words, and the document with the faults that were found.
    TwoFaults {
        text: String,
        run: Option<String>,
    },
    Attempt(AttemptReport),
    /// Their names; empty if there are none.
    UnneededCards(String),
    Sheet(Sheet),
    Advice(Advice),
    TradeOff(Vec<CurvePoint>),
    Figure(String),
    /// A saved [`CellSearch`](explore::CellSearch).
    LockCell(#[serde(with = "json")] Value),
    Failed(String),
}

impl Report {
    /// Gives a search for a strip the reported state.
    pub(crate) fn restore_into(self, search: Option<&mut StripSearch>) -> Result<(), String> {
        let restored = match self {
            Self::Failed(why) => return Err(why),
            Self::Strip(state) => search.and_then(|search| search.restore(&state)),
            _ => None,
        };
        restored
            .ok_or_else(|| "The search has answered another question. This is a bug in Fencepost.".to_owned())
    }
}

/// The result of an [`OtherFaultSearch`](explore::OtherFaultSearch) in words.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct OtherFaults {
    pub(crate) summary: String,
    pub(crate) details: Vec<String>,
    pub(crate) is_over: bool,
    /// The names of the column and the mark of the cell that the summary is about.
    pub(crate) cell: Option<(String, String)>,
    /// The document of the run that was found, and the id of its fault.
    pub(crate) document: Option<String>,
    pub(crate) fault: Option<String>,
}

impl OtherFaults {
    pub(crate) fn saying(summary: &str) -> Self {
        Self { summary: summary.to_owned(), ..Self::default() }
    }

    pub(crate) fn not_checked() -> Self {
        Self::saying("Not checked")
    }
}

/// An [`Attempt`](explore::Attempt) in words.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct AttemptReport {
    pub(crate) is_repaired: bool,
    pub(crate) is_charged_twice: bool,
    pub(crate) sentence: String,
    pub(crate) tried: Vec<String>,
    pub(crate) remaining: Vec<String>,
    /// The document with an attack that defeats the attempt or that the repair stops, and the id of its fault.
    pub(crate) document: Option<String>,
    pub(crate) fault: Option<String>,
}

/// An [`Assumption`](scenario::listing::Assumption).
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct AssumptionRow {
    pub(crate) sentence: String,
    pub(crate) otherwise: String,
    pub(crate) edits: Vec<(String, String)>,
}
