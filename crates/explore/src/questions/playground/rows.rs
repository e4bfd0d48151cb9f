//! The bands of the usual attacks on a repair. If none of them has a second charge, the search for one adds a further row.

use document::text::{capitalised, rounded_length};
use document::{Document, FaultKey, Path, Problems};
use kernel::{SimTime, Span};
use scenario::{Band, Colour, Group, simulate};

use super::{AttemptOutcome, PlaygroundGoal, RepairSearch};
use crate::kit::vary::Vary;
use crate::questions::bands::{BandSearch, Row, Shows};
use crate::questions::common_faults::{CommonFault, DropLane, FaultDrop, PickedFault};

/// Computes the rows. Those of a complete search have red if a [`RepairSearch`] gets a customer charged twice.
#[derive(Debug)]
pub struct AttackRows {
    repair: Document,
    bands: BandSearch,
    search: Option<RepairSearch>,
    further_attack: Option<Document>,
}

impl AttackRows {
    /// Starts the rows for the [repair](RepairSearch::subject) in a document.
    ///
    /// # Errors
    /// If the document is invalid.
    pub fn new(document: &Document, goal: &PlaygroundGoal) -> Result<Self, Problems> {
        let repair = RepairSearch::subject(document);
        let run = simulate(&repair.scenario()?);
        let from_start = |process: Option<_>| Vec::from_iter(process.map(|process| (SimTime::ZERO, process)));
        let holders: Vec<_> = run.facts.leases.iter().map(|lease| (lease.granted, lease.worker)).collect();
        let leader = from_start(FaultDrop::leader(&run, SimTime::ZERO));
        let provider =
            if goal.fixed_store().is_some() { run.topology.group(Group::Stores).next() } else { None };
        let mut rows = Vec::new();
        for (name, fault, targets) in [
            ("Worker pause", CommonFault::Pause, &holders),
            ("Clock skew", CommonFault::ClockSkew, &leader),
            ("Failover", CommonFault::Failover, &leader),
            ("Slow provider", CommonFault::Pause, &from_start(provider.map(|store| store.process))),
        ] {
            if let Ok(lane) = DropLane::with_targets(&repair, &run, PickedFault::Common(fault), targets) {
                // The attack on the screen can have another length, and so another result.
                let name = if fault == CommonFault::Pause {
                    format!("{name}, {}", rounded_length(lane.fault_at(Span::ZERO).length()))
                } else {
                    name.to_owned()
                };
                rows.push(Row::of_drops(&name, &run, lane, Span::ZERO, run.scenario.duration.0));
            }
        }
        Ok(Self {
            repair,
            bands: BandSearch { rows, shows: Shows::Attacks },
            search: None,
            further_attack: None,
        })
    }

    /// Runs about `runs` simulations. Returns true if the rows are complete.
    pub fn advance(&mut self, runs: u64) -> bool {
        if !self.bands.advance(runs) {
            return false;
        }
        if self.further_attack.is_some() {
            return true;
        }
        let Some(search) = &mut self.search else {
            let has_red = |band: &Band| band.parts.iter().any(|part| part.colour == Some(Colour::Red));
            if !self.bands().iter().any(has_red) {
                self.search = RepairSearch::new(&self.repair).ok();
            }
            return self.search.is_none();
        };
        if !search.advance(runs) {
            return false;
        }
        let attempt = search.result();
        attempt.outcome != AttemptOutcome::ChargedTwice || self.add_row(attempt.document).is_none()
    }

    /// Adds a row for the first fault of a document, such as the [further attack](Self::further_attack) of another search.
    /// Returns `None` if it has no fault.
    pub fn add_row(&mut self, attack: Document) -> Option<()> {
        let run = simulate(&attack.scenario().ok()?);
        let (fault, start) = (run.topology.faults.first()?, run.facts.blocks.first()?.from);
        let to = self.repair.scenario().ok()?.duration.0.max(start.since(SimTime::ZERO));
        let vary = Vary { path: Path::fault(&fault.id, FaultKey::AT), from: Span::ZERO, to };
        let name = match attack.get(&Path::fault(&fault.id, FaultKey::ON)) {
            Some(target) => format!("{} of {target}", fault.kind.text().title),
            None => capitalised(&fault.label()),
        };
        self.bands.rows.push(Row::of_values(&name, &attack, &vary, Vec::new()).ok()?);
        self.further_attack = Some(attack);
        Some(())
    }

    /// Returns the attack that the usual rows lack.
    pub const fn further_attack(&self) -> Option<&Document> {
        self.further_attack.as_ref()
    }

    /// Returns the progress from 0 to 1. The usual rows are its first half.
    pub fn progress(&self) -> f64 {
        self.search.as_ref().map_or_else(|| self.bands.progress(), |search| 1.0 + search.progress()) / 2.0
    }

    /// Returns the rows so far.
    pub fn bands(&self) -> Vec<Band> {
        self.bands.bands()
    }

    /// Returns the document with the attack at a place of the row with this index.
    pub fn attack_at(&self, row: usize, start: Span) -> Option<Document> {
        let (document, _) = self.bands.rows.get(row)?.document_at(start, self.bands.shows)?;
        Some(document)
    }
}
