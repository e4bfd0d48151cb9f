//! The contents of the stores and their fences, and the work that puts them at risk.

use crate::model::{EmptyReceipt, Layout, Mark, Point, Receipt, Rect};

/// A store's fence while it has one number. The higher the number, the higher the part.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct FencePart {
    pub lane: usize,
    pub rect: Rect,
    pub token: u64,
}

#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Contents {
    pub(crate) receipts: Vec<Receipt>,
    pub(crate) empty_receipts: Vec<EmptyReceipt>,
    /// Writes that lead to a receipt and explain nothing else. Only their arrows are painted.
    pub(crate) arrows: Vec<Mark>,
    /// Lines from the writes that a store has answered from its idempotency keys to the receipts of their items.
    pub(crate) replays: Vec<[Point; 4]>,
    pub(crate) fence: Vec<FencePart>,
    pub(crate) work_after_loss: Vec<Rect>,
}

impl Layout {
    /// Returns the receipts of the stores whose writes add effects. They are painted in place of those stores' [`data`](Self::data).
    pub fn receipts(&self) -> impl Iterator<Item = &Receipt> {
        self.contents.receipts.iter()
    }

    /// Returns the receipts of the items that are never written.
    pub fn empty_receipts(&self) -> impl Iterator<Item = &EmptyReceipt> {
        self.contents.empty_receipts.iter()
    }

    /// Returns the parts of the fences of the stores that check tokens. They are painted in place of those stores'
    /// [`fences`](Self::fences).
    pub fn fence_parts(&self) -> impl Iterator<Item = &FencePart> {
        self.contents.fence.iter()
    }

    /// Returns the bars of the workers that go on after they have given up their locks.
    pub fn work_after_loss(&self) -> impl Iterator<Item = &Rect> {
        self.contents.work_after_loss.iter()
    }

    /// Returns the lines from idempotent replays to the receipts of their items.
    pub fn replays(&self) -> impl Iterator<Item = &[Point; 4]> {
        self.contents.replays.iter()
    }

    pub(crate) fn arrows_to_receipts(&self) -> impl Iterator<Item = &Mark> {
        self.contents.arrows.iter()
    }

    /// Returns true if a receipt stands for the mark of a write.
    pub(crate) fn is_on_receipt(&self, mark: &Mark) -> bool {
        self.receipts().any(|receipt| receipt.rect.contains(mark.centre))
    }
}
