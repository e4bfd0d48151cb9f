//! The goals of the playground. Runs judge them; no solution is stored.

mod cards;
mod defeat;
mod goals;
mod repair;
mod rows;
mod stopped_attack;
mod unneeded;

use document::model::{Fault, FaultKind, Scenario, StoreKind};
use document::{Document, FaultKey, Path, Problem, StoreKey, WorkerKey};
use scenario::{Run, Trial};

pub use self::cards::RepairCard;
pub(crate) use self::defeat::Defeat;
pub use self::repair::{Attempt, AttemptOutcome, RepairSearch};
pub use self::rows::AttackRows;
pub use self::unneeded::UnneededCardSearch;

/// Name of the playground's story.
pub const PLAYGROUND: &str = "playground";

/// Something to achieve by changing the playground's story.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct PlaygroundGoal {
    /// Name in links.
    pub name: &'static str,
    /// Instruction to the user.
    pub task: &'static str,
    pub hint: &'static str,
    /// Text to show when the goal is reached.
    pub explanation: &'static str,
    /// Kinds of fault with which a customer is to be charged twice; empty for the repair.
    pub faults: &'static [FaultKind],
    /// True if only faults of workers count.
    is_on_worker: bool,
    /// Paths of the settings that the goal offers, where the document allows them.
    pub settings: &'static [&'static str],
    /// The repairs that the goal offers.
    pub cards: &'static [RepairCard],
    start: Option<Start>,
}

/// The system that a goal asks to repair, as changes of the story.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Start {
    store_timeout: &'static str,
    on_store_timeout: &'static str,
    /// Kind of the store, if the user may not choose it.
    store: Option<StoreKind>,
    /// The cards that are on at first.
    repairs: &'static [RepairCard],
    /// Faults that charge a customer twice.
    attack: &'static str,
}

fn story() -> Document {
    let story = scenario::story(PLAYGROUND).and_then(|story| Document::parse_built_in(story.text));
    story.expect("the playground is built in")
}

impl PlaygroundGoal {
    /// The goals in their order.
    pub const ALL: &[Self] = &goals::GOALS;

    /// Returns true if a [`RepairSearch`] judges this goal.
    pub const fn is_repair(&self) -> bool {
        self.faults.is_empty()
    }

    /// Gives a document the settings from which this goal starts, unless it has its own.
    ///
    /// # Errors
    /// If other edits have left no place for them.
    pub fn prepare(&self, document: &mut Document) -> Result<(), Problem> {
        let Some(start) = self.start else { return Ok(()) };
        let has_store = document.scenario().is_ok_and(|scenario| self.applies_to(&scenario));
        if has_store && document.at(&Path::worker("0", WorkerKey::ON_STORE_TIMEOUT)).is_some() {
            return Ok(());
        }
        cards::set_for_workers(document, "store_timeout", start.store_timeout)?;
        cards::set_for_workers(document, "on_store_timeout", start.on_store_timeout)?;
        start.store.map_or(Ok(()), |kind| document.switch(&Path::store("0", StoreKey::KIND), kind.name()))
    }

    /// Returns the document with which this goal begins. That of a repair has a first attack.
    ///
    /// # Errors
    /// If the goal does not fit the story, which is a bug.
    pub fn first_document(&self) -> Result<Document, Problem> {
        self.with_repairs(self.start.map_or(&[], |start| start.repairs))
    }

    /// Returns the first document with the repairs of a scenario in place of its own, as far as this goal allows them.
    ///
    /// # Errors
    /// If the goal does not fit the story, which is a bug.
    pub fn with_repairs_of(&self, scenario: &Scenario) -> Result<Document, Problem> {
        let mut kept = self.cards.to_vec();
        kept.retain(|card| self.allows(*card) && card.is_on(scenario));
        self.with_repairs(&kept)
    }

    fn with_repairs(&self, repairs: &[RepairCard]) -> Result<Document, Problem> {
        let mut document = story();
        self.prepare(&mut document)?;
        if let Some(start) = self.start {
            repairs.iter().try_for_each(|card| card.switch(&mut document, true))?;
            document.set("fault", start.attack)?;
        }
        Ok(document)
    }

    /// Returns false if the goal's store cannot have this repair.
    pub fn allows(&self, card: RepairCard) -> bool {
        !card.needs_fence() || self.fixed_store().is_none()
    }

    /// Returns false if an edit has replaced the store that the goal is about.
    pub fn applies_to(&self, scenario: &Scenario) -> bool {
        self.fixed_store().is_none_or(|kind| scenario.store.iter().all(|store| store.kind() == kind))
    }

    fn fixed_store(&self) -> Option<StoreKind> {
        self.start?.store
    }

    /// Returns the index of the goal with this name.
    pub fn index_of(name: &str) -> Option<usize> {
        Self::ALL.iter().position(|goal| goal.name == name)
    }

    /// Turns the fence against an attack on or off. Each holder raises it before it reads.
    ///
    /// # Errors
    /// If other edits have left no place for it.
    pub fn switch_fence(document: &mut Document, is_on: bool) -> Result<(), Problem> {
        [RepairCard::Fence, RepairCard::RaiseFirst].iter().try_for_each(|card| card.switch(document, is_on))
    }

    /// Returns true if the work is done twice in `run`, the run of the document, and not without the faults of this goal.
    pub fn is_reached(&self, document: &Document, run: &Run) -> bool {
        if run.verdict.duplicates == 0 {
            return false;
        }
        let mut without = document.clone();
        let hits_worker = |id: &str| {
            let target = document.get(&Path::fault(id, FaultKey::ON));
            run.scenario.worker.iter().any(|worker| Some(&worker.name) == target.as_ref())
        };
        let counts = |fault: &&Fault| {
            self.faults.contains(&fault.kind()) && (!self.is_on_worker || hits_worker(fault.id()))
        };
        for fault in run.scenario.fault.iter().filter(counts) {
            if without.set(&Path::fault(fault.id(), FaultKey::ENABLED), "false").is_err() {
                return false;
            }
        }
        without.scenario().is_ok_and(|scenario| Trial::new(&scenario).settle().verdict.duplicates == 0)
    }
}
