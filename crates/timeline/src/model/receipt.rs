//! Receipts: the items that a store has accepted, where writes add effects such as charges.

use document::text::{count, join_words};
use kernel::{ProcessId, SimTime};
use scenario::facts::{Write, WriteKind};
use scenario::terms::StoreTerms;

use crate::model::{Hue, Point, Rect, Scene};
use crate::model::{Layout, Mark};

/// Number of groups of items that the sentence about a store names, of the first and of the repeated ones each.
const GROUPS_MAX: usize = 4;

/// One accepted item, or several that would collide.
#[derive(Clone, PartialEq, Debug)]
pub struct Receipt {
    pub lane: usize,
    pub rect: Rect,
    /// Colour of the writer; [`Hue::Plain`] if there are several.
    pub hue: Hue,
    /// The number of the item, or a range such as "#3–40".
    pub text: String,
    /// Number of its effects that the store had applied before. Above 0, the receipt is red, and in the lower row.
    pub repeated: u64,
    /// For a repeat, the lower edge of the item's first receipt, if that is in view.
    pub original: Option<Point>,
    pub(crate) items: Items,
}

impl Receipt {
    pub(crate) const FONT_SIZE: f64 = 12.0;
}

/// An item that no worker will write, or several that have no room for one each.
#[derive(Clone, PartialEq, Debug)]
pub struct EmptyReceipt {
    pub lane: usize,
    pub rect: Rect,
    /// The number of the item, or a range such as "#3–40".
    pub text: String,
}

/// Accepted items, in order of time.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) struct Items {
    /// `None` if there are several.
    pub(crate) writer: Option<ProcessId>,
    pub(crate) from: SimTime,
    pub(crate) until: SimTime,
    /// Indices of the first and of the last item.
    pub(crate) first: u32,
    last: u32,
    count: u64,
    order: Order,
    pub(crate) repeated: u64,
    /// True if a failover has lost them all.
    pub(crate) are_lost: bool,
}

#[derive(Clone, Copy, PartialEq, Debug)]
enum Order {
    Consecutive,
    /// All are the same item.
    Same,
    Mixed,
}

impl Items {
    /// Returns each item that a store has accepted, first or else again, among the writes that are `included`. The parts
    /// of an item count as one.
    pub(crate) fn of(
        scene: &Scene<'_>,
        store: ProcessId,
        are_repeats: bool,
        included: &dyn Fn(&Write) -> bool,
    ) -> Vec<Self> {
        let mut all: Vec<Self> = Vec::new();
        let accepted = scene.facts.writes.iter().filter(|write| write.store == store && write.accepted);
        for write in accepted.filter(|write| (write.duplicates > 0) == are_repeats && included(write)) {
            let WriteKind::Item { item, effects: 1.. } = write.kind else { continue };
            let (writer, at, repeated) = (Some(write.worker), write.at, write.duplicates);
            if write.part.is_some_and(|part| part.first > 0)
                && let Some(begun) = all.iter_mut().rfind(|earlier| earlier.writer == writer)
                && begun.first == item
            {
                begun.until = at;
                begun.repeated += repeated;
            } else {
                all.push(Self { are_lost: write.lost.is_some(), ..Self::one(item, writer, at, repeated) });
            }
        }
        all
    }

    /// Returns each item that no worker will write. A lesson that hides the end of the run has none.
    pub(crate) fn never_written(scene: &Scene<'_>, store: &StoreTerms) -> impl Iterator<Item = Self> {
        let (items, at) = (if scene.until.is_none() { &store.never_written[..] } else { &[] }, scene.end);
        items.iter().map(move |&item| Self::one(item, None, at, 0))
    }

    const fn one(item: u32, writer: Option<ProcessId>, at: SimTime, repeated: u64) -> Self {
        Self {
            writer,
            from: at,
            until: at,
            first: item,
            last: item,
            count: 1,
            order: Order::Consecutive,
            repeated,
            are_lost: false,
        }
    }

    pub(crate) fn followed_by(self, later: Self) -> Self {
        let are_both = |order| [self, later].iter().all(|items| items.count == 1 || items.order == order);
        let order = if are_both(Order::Consecutive) && later.first == self.last + 1 {
            Order::Consecutive
        } else if are_both(Order::Same) && later.first == self.last {
            Order::Same
        } else {
            Order::Mixed
        };
        Self {
            writer: if self.writer == later.writer { self.writer } else { None },
            until: self.until.max(later.until),
            last: later.last,
            count: self.count + later.count,
            order,
            repeated: self.repeated + later.repeated,
            are_lost: self.are_lost && later.are_lost,
            ..self
        }
    }

    pub(crate) fn text(self) -> String {
        let [first, last] = [self.first, self.last].map(|index| count(u64::from(index) + 1));
        match self.order {
            _ if self.count == 1 => format!("#{first}"),
            Order::Consecutive => format!("#{first}–{last}"),
            Order::Same => format!("#{first} ×{}", count(self.count)),
            Order::Mixed => format!("{} items", count(self.count)),
        }
    }

    /// Returns the text for a narrow receipt.
    pub(crate) fn short_text(self) -> String {
        if self.count == 1 { count(u64::from(self.first) + 1) } else { self.text() }
    }

    /// Returns a text like "#4–6 from B".
    pub(crate) fn with_writer(self, scene: &Scene<'_>) -> String {
        format!(
            "{} from {}",
            self.text(),
            self.writer.map_or("several workers", |writer| scene.topology.name(writer))
        )
    }
}

/// Returns the receipts in words, for those who cannot see them: "billing accepted #1–3 from A and #4–6 from B, and
/// again #4–6 from A." Empty if there are none.
pub fn describe_receipts(scene: &Scene<'_>) -> String {
    let is_shown = |write: &Write| scene.until.is_none_or(|until| write.at <= until);
    let mut sentences = Vec::new();
    for store in scene.terms.stores.iter().filter(|store| store.adds_effects) {
        let [first, again] = [false, true]
            .map(|are_repeats| listed(scene, Items::of(scene, store.process, are_repeats, &is_shown)));
        let name = scene.topology.name(store.process);
        let so_far = if store.has_work_left { " so far" } else { "" };
        if !again.is_empty() {
            sentences.push(format!("{name} accepted {first}, and again {again}{so_far}."));
        } else if !first.is_empty() {
            sentences.push(format!("{name} accepted {first}{so_far}."));
        }
        let lost = listed(
            scene,
            Items::of(scene, store.process, false, &|write| is_shown(write) && write.lost.is_some()),
        );
        if !lost.is_empty() {
            sentences.push(format!("A failover lost {lost}."));
        }
        if let Some(missing) = Items::never_written(scene, store).reduce(Items::followed_by) {
            sentences.push(format!("{name} never got {}.", missing.text()));
        }
    }
    sentences.join(" ")
}

fn listed(scene: &Scene<'_>, all: Vec<Items>) -> String {
    let mut groups: Vec<Items> = Vec::new();
    for next in all {
        let is_full = groups.len() == GROUPS_MAX;
        match groups.last_mut() {
            Some(last) if is_full || last.writer == next.writer => *last = last.followed_by(next),
            _ => groups.push(next),
        }
    }
    join_words(&groups.iter().map(|items| items.with_writer(scene)).collect::<Vec<_>>(), "and")
}

impl Layout {
    /// Returns true if a receipt stands for the mark of a write.
    pub(crate) fn is_on_receipt(&self, mark: &Mark) -> bool {
        self.receipts.iter().any(|receipt| receipt.rect.contains(mark.centre))
    }
}
