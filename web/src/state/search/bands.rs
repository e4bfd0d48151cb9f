//! The searches for bands, with their questions and answers.

use document::model::FaultKind;
use document::{Document, Path};
use editor::{ValidDocument, without_only_fault};
use explore::{AttackRows, BandSearch, CommonFault, DropLane, PickedFault, Vary};
use kernel::{ProcessId, Span};
use scenario::{Band, BandPart, Colour, simulate};
use serde::{Deserialize, Serialize};

use super::running::{Moment, Search};
use super::task::Report;

#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct BandTask {
    pub(crate) document: String,
    pub(crate) question: BandQuestion,
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(crate) enum BandQuestion {
    /// Every value of a duration: see [`BandSearch::of_values`].
    Values { path: String, to_us: u64, after_checks_us: Vec<u64> },
    /// Every start of a new fault.
    Drops(Drops),
    /// The attacks on the repair of the playground's goal with this index.
    Attacks { goal: usize },
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Drops {
    /// The [number](number_of) of the fault.
    pub(crate) fault: usize,
    /// See [`DropLane::process`].
    pub(crate) lanes: Vec<Option<u16>>,
    /// For each lane, true if the fault replaces the document's only one there.
    pub(crate) replaces: Vec<bool>,
    /// The duration from which each run is continued.
    pub(crate) written_duration: String,
    pub(crate) from_us: u64,
    pub(crate) to_us: u64,
}

fn all_faults() -> impl Iterator<Item = PickedFault> {
    CommonFault::ALL
        .into_iter()
        .map(PickedFault::Common)
        .chain(FaultKind::ALL.into_iter().map(PickedFault::Kind))
}

/// Returns the number that stands for a fault in a message.
pub(crate) fn number_of(fault: PickedFault) -> Option<usize> {
    all_faults().position(|other| other == fault)
}

pub(super) fn of_values(
    document: &Document,
    path: &str,
    to_us: u64,
    after_checks_us: &[u64],
) -> Result<BandSearch, String> {
    let vary = Vary { path: Path::parse(path), from: Span::ZERO, to: Span::from_micros(to_us) };
    BandSearch::of_values(document, &vary, after_checks_us.iter().copied().map(Span::from_micros).collect())
        .map(BandSearch::continued)
        .map_err(|problems| problems.to_string())
}

pub(super) fn of_drops(document: &Document, drops: &Drops) -> Result<BandSearch, String> {
    let open = ValidDocument::new(document.clone()).map_err(|problems| problems.to_string())?;
    let alone = without_only_fault(&open).filter(|_| drops.replaces.contains(&true));
    let prepared = |target: &ValidDocument| {
        let written = target.clone().continued_from(&drops.written_duration).rewound();
        written.map(|written| (written, simulate(&target.scenario))).map_err(|problems| problems.to_string())
    };
    let (with_own_fault, alone) = (prepared(&open)?, alone.as_ref().map(prepared).transpose()?);
    let fault = all_faults().nth(drops.fault).ok_or("There is no such fault.")?;
    let (from, to) = (Span::from_micros(drops.from_us), Span::from_micros(drops.to_us));
    let mut searches = Vec::new();
    for (lane, replaces) in drops.lanes.iter().zip(&drops.replaces) {
        let (written, run) = alone.as_ref().filter(|_| *replaces).unwrap_or(&with_own_fault);
        let lane = DropLane::new(&written.document, run, fault, lane.map(ProcessId))?;
        searches.push(BandSearch::of_lanes(run, vec![lane], from, to));
    }
    searches.into_iter().reduce(BandSearch::followed_by).ok_or_else(|| "There is no lane.".to_owned())
}

/// A [`Band`] in a message.
#[derive(Serialize, Deserialize)]
pub(crate) struct SentBand {
    name: String,
    parts: Vec<SentPart>,
}

#[derive(Serialize, Deserialize)]
struct SentPart {
    first_us: u64,
    last_us: u64,
    /// Index in [`COLOURS`].
    colour: Option<usize>,
    label: String,
}

const COLOURS: [Colour; 4] = [Colour::Neutral, Colour::Green, Colour::Amber, Colour::Red];

impl From<Band> for SentBand {
    fn from(band: Band) -> Self {
        let sent = |part: &BandPart| SentPart {
            first_us: part.first.as_micros(),
            last_us: part.last.as_micros(),
            colour: COLOURS.iter().position(|colour| Some(*colour) == part.colour),
            label: part.label.clone(),
        };
        Self { parts: band.parts.iter().map(sent).collect(), name: band.name }
    }
}

impl From<SentBand> for Band {
    fn from(band: SentBand) -> Self {
        let part = |sent: &SentPart| {
            let colour = sent.colour.map(|index| COLOURS[index]);
            BandPart::new(
                Span::from_micros(sent.first_us),
                Span::from_micros(sent.last_us),
                colour,
                sent.label.clone(),
            )
        };
        Self::new(band.name, band.parts.iter().map(part).collect())
    }
}

fn report(bands: Vec<Band>, further_attack: Option<String>) -> Report {
    Report::Bands { bands: bands.into_iter().map(SentBand::from).collect(), further_attack }
}

impl Search for BandSearch {
    fn step(&mut self) -> bool {
        self.advance(1)
    }

    fn share_done(&self) -> f64 {
        self.progress()
    }

    fn report(&mut self, moment: Moment) -> Option<Report> {
        (moment != Moment::Early).then(|| report(self.bands(), None))
    }
}

impl Search for AttackRows {
    fn step(&mut self) -> bool {
        self.advance(1)
    }

    fn share_done(&self) -> f64 {
        self.progress()
    }

    fn report(&mut self, moment: Moment) -> Option<Report> {
        (moment != Moment::Early).then(|| report(self.bands(), self.further_attack().map(Document::to_toml)))
    }
}
