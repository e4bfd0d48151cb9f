//! Finds the cards that a repair does not need.

use document::{Document, Problems};

use super::{AttemptOutcome, RepairCard, RepairSearch};

/// Switches off one card after another, and leaves it off if a [`RepairSearch`] still finds nothing. So the repair
/// holds without all the cards of the result at once.
#[derive(Debug)]
pub struct UnneededCardSearch {
    /// The repair without the cards in `unneeded`.
    repair: Document,
    unneeded: Vec<RepairCard>,
    /// The cards to try, the next one last.
    untried: Vec<RepairCard>,
    removal: Option<Removal>,
}

/// The search for an attack on the repair without one more card.
#[derive(Debug)]
struct Removal {
    card: RepairCard,
    rest: Document,
    search: RepairSearch,
}

impl UnneededCardSearch {
    /// Starts a search among those `cards` that are on in the repair.
    ///
    /// # Errors
    /// If the document is invalid.
    pub fn new(repair: &Document, cards: &[RepairCard]) -> Result<Self, Problems> {
        let scenario = repair.scenario()?;
        let untried = cards.iter().rev().copied().filter(|card| card.is_on(&scenario)).collect();
        Ok(Self { repair: repair.clone(), unneeded: Vec::new(), untried, removal: None })
    }

    /// Runs at most `runs` simulations, or starts the search without the next card. Returns true if all are tried.
    pub fn advance(&mut self, runs: u64) -> bool {
        let Some(mut removal) = self.removal.take() else {
            let Some(card) = self.untried.pop() else { return true };
            self.removal = self.without(card);
            return false;
        };
        if !removal.search.advance(runs) {
            self.removal = Some(removal);
        } else if removal.search.result().outcome == AttemptOutcome::Repaired {
            self.unneeded.push(removal.card);
            self.repair = removal.rest;
        }
        false
    }

    /// Returns `None` if other edits keep the card from being switched off.
    fn without(&self, card: RepairCard) -> Option<Removal> {
        let mut rest = self.repair.clone();
        card.switch(&mut rest, false).ok()?;
        if card.is_on(&rest.scenario().ok()?) {
            return None;
        }
        Some(Removal { card, search: RepairSearch::new(&rest).ok()?, rest })
    }

    /// Returns the cards that have been found unneeded so far.
    pub fn result(&self) -> &[RepairCard] {
        &self.unneeded
    }
}
