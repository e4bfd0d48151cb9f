//! Finds the cards that a repair does not need.

use document::{Document, Problems};

use super::{AttemptOutcome, RepairCard, RepairSearch};
use crate::kit::lab::{Lab, Shared, Task};
use crate::kit::search::{Search, Work};

/// Switches off one card after another, and leaves it off if a [`RepairSearch`] still finds nothing. So the repair
/// holds without all the cards of the result at once.
#[derive(Debug)]
pub struct UnneededCardSearch {
    unneeded: Shared<Vec<RepairCard>>,
    task: Task,
}

impl UnneededCardSearch {
    /// Starts a search among those `cards` that are on in the repair.
    ///
    /// # Errors
    /// If the document is invalid.
    pub fn new(repair: &Document, cards: &[RepairCard]) -> Result<Self, Problems> {
        let scenario = repair.scenario()?;
        let cards = cards.iter().copied().filter(|card| card.is_on(&scenario)).collect();
        let unneeded = Shared::default();
        let task = Task::new(Work::ANY, |lab| search(lab, repair.clone(), cards, unneeded.clone()));
        Ok(Self { unneeded, task })
    }

    /// Runs about `runs` simulations. Returns true if all cards are tried.
    pub fn advance(&mut self, runs: u64) -> bool {
        self.task.advance(runs)
    }

    /// Returns the cards that have been found unneeded so far.
    pub fn result(&self) -> Vec<RepairCard> {
        self.unneeded.get()
    }
}

async fn search(lab: Lab, mut repair: Document, cards: Vec<RepairCard>, unneeded: Shared<Vec<RepairCard>>) {
    for card in cards {
        lab.turn().await;
        let Some(rest) = without(&repair, card) else { continue };
        let Ok(mut search) = RepairSearch::new(&rest) else { continue };
        lab.finish(&mut search).await;
        if search.result().outcome == AttemptOutcome::Repaired {
            unneeded.lock().push(card);
            repair = rest;
        }
    }
}

/// Returns `None` if other edits keep the card from being switched off.
fn without(repair: &Document, card: RepairCard) -> Option<Document> {
    let mut rest = repair.clone();
    card.switch(&mut rest, false).ok()?;
    (!card.is_on(&rest.scenario().ok()?)).then_some(rest)
}
