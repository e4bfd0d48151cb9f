//! Words for a store's work, from its document, and times rounded for sentences.

use document::LockKey;
use document::model::{Scenario, Shape};
pub use document::text::quantity;
use document::text::{self, count, join_words, singular};
use judge::facts::{Block, Facts, FaultInterval, FaultTarget, Loss};
use judge::verdict::LostBy;
use judge::world::topology::{PlannedFault, Topology};
use kernel::{FaultId, ProcessId, SimTime, Span};

use super::sentence::Phrase;

/// Words for the effects of a store's writes.
pub(crate) struct EffectWords<'a> {
    /// Plural noun: "invoices".
    pub(crate) many: &'a str,
    /// Past participle: "charged".
    pub(crate) done: &'a str,
    /// Noun for one write: "chunk".
    pub(crate) item: &'a str,
    /// True if the document has these words.
    pub(crate) are_given: bool,
}

impl EffectWords<'_> {
    /// Says that nothing took effect: "no card was charged".
    pub(crate) fn none_done(&self) -> String {
        if self.are_given {
            return format!("no {} was {}", singular(self.many), self.done);
        }
        format!("no {} was written", self.item)
    }

    /// Returns the plural of `item`: "chunks", "batches".
    pub(crate) fn items(&self) -> String {
        let takes_e = ["ch", "sh", "s", "x"].iter().any(|end| self.item.ends_with(end));
        format!("{}{}", self.item, if takes_e { "es" } else { "s" })
    }
}

pub(crate) fn effect_words<'a>(
    scenario: &'a Scenario,
    topology: &Topology,
    store: ProcessId,
) -> EffectWords<'a> {
    let name = topology.name(store);
    let said = scenario.store.iter().find(|store| store.name == name).and_then(|store| store.effect.as_ref());
    EffectWords {
        many: said.map_or("effects", |effect_words| &effect_words.noun),
        done: said.map_or("applied", |effect_words| &effect_words.verb),
        item: said.and_then(|effect_words| effect_words.item.as_deref()).unwrap_or("item"),
        are_given: said.is_some(),
    }
}

/// Returns true if two instants are the same in a sentence.
pub(super) fn is_same_instant(one: SimTime, other: SimTime) -> bool {
    text::rounded_micros(one.as_micros() as i64) == text::rounded_micros(other.as_micros() as i64)
}

/// Formats a rounded instant: "28.26 s" for 28.263 s.
pub fn instant(at: SimTime) -> String {
    if at == SimTime::NEVER { text::instant(at) } else { reading(at.as_micros() as i64) }
}

/// Formats an interval: "from 4 s to 19 s", or "from 4 s on".
pub(crate) fn period(interval: FaultInterval) -> String {
    let from = instant(interval.from);
    match interval.until {
        Some(until) => format!("from {from} to {}", instant(until)),
        None => format!("from {from} on"),
    }
}

/// Formats a rounded clock reading, in microseconds.
pub(crate) fn reading(micros: i64) -> String {
    text::time(text::rounded_micros(micros))
}

/// Formats a rounded length of time.
pub(crate) fn length(span: Span) -> String {
    let micros = text::rounded_micros(span.as_micros() as i64);
    if span < text::LONG_TIME { text::offset(micros) } else { text::time(micros) }
}

pub(crate) fn plural(number: u64, one: &str, many: &str) -> String {
    if number == 1 { format!("1 {one}") } else { format!("{} {many}", count(number)) }
}

/// Returns the reason that sentences give for a loss. An advisory lock has no lease, and is gone only with its connection.
pub(crate) fn loss_in_words(scenario: &Scenario, loss: Loss) -> Loss {
    let has_no_lease = scenario.lock.connection().is_some();
    if loss == Loss::LeaseGone && has_no_lease { Loss::Disconnected } else { loss }
}

/// Applies [`loss_in_words`] to a loss that the holder has noticed.
pub(crate) fn lost_by_in_words<'a>(scenario: &Scenario, by: LostBy<'a>) -> LostBy<'a> {
    match by {
        LostBy::Holder(loss) => LostBy::Holder(loss_in_words(scenario, loss)),
        _ => by,
    }
}

/// Names a lock within a sentence: "the lock", or "lock job2" if the scenario has several.
pub(crate) fn lock_name(scenario: &Scenario, lock: &str) -> String {
    let noun = if scenario.lock.is_queue() { "message" } else { "lock" };
    if scenario.locks().len() > 1 {
        format!("{noun} {lock}")
    } else if let Some(grant) = scenario.lock.kind().phrases.grant {
        grant.into()
    } else {
        format!("the {noun}")
    }
}

/// Returns the name of the role of the server that leads a lock service.
pub(crate) fn leader_role(topology: &Topology) -> &'static str {
    if topology.shape == Shape::PrimaryWithReplicas { "primary" } else { "leader" }
}

/// Names the process that has deleted a lock.
pub(crate) fn deleter(topology: &Topology, by: ProcessId) -> &str {
    if by == ProcessId::NONE { "an operator" } else { topology.name(by) }
}

/// Names the target of a fault. If the document names a role, returns the process that had it.
pub(crate) fn fault_target(topology: &Topology, block: &Block) -> String {
    let fault = topology.fault(block.fault);
    match &block.target {
        FaultTarget::Processes(processes) => {
            join_words(&processes.iter().map(|process| topology.name(*process)).collect::<Vec<_>>(), "and")
        }
        FaultTarget::Host(host) if topology.process(&fault.details.on).is_none() => {
            topology.hosts[usize::from(host.0)].to_string()
        }
        FaultTarget::Host(_) | FaultTarget::Links(_) | FaultTarget::NotFound => fault.details.on.clone(),
    }
}

/// Names a fault in the fewest words that tell it from the others: "A's pause", "the partition that began at 19 s".
pub(super) fn fault_name(topology: &Topology, facts: &Facts, id: FaultId) -> Phrase {
    let fault = topology.fault(id);
    let words = fault.kind.text();
    let (owner, details) = (&fault.details.on, &fault.details);
    let name = match words.noun.strip_prefix("{on's} ") {
        // A role such as "the leader" is no name.
        Some(noun) if topology.process(owner).is_some() && !details.is_assumed => Phrase::of(owner, noun),
        Some(noun) => Phrase::words(details.fill(&format!("the {noun}"))),
        None => Phrase::words(details.fill(&format!("the {}", words.title.to_ascii_lowercase()))),
    };
    let is_named_by_owner = name.begins_with(owner);
    let is_alike = |other: &PlannedFault| {
        other.id != fault.id && other.kind == fault.kind && (!is_named_by_owner || other.details.on == *owner)
    };
    match facts.block(id) {
        Some(block) if topology.faults.iter().any(is_alike) => {
            name.then(" that began at ").then(&instant(block.from))
        }
        _ => name,
    }
}

/// Returns the name of the key by which a store knows a repeated write.
pub(crate) fn key_noun(scenario: &Scenario, store: &str) -> &'static str {
    let store = scenario.store.iter().find(|known| known.name == store);
    let keys = store.and_then(|store| store.durations().idempotency);
    if keys.is_some_and(|keys| keys.never_expires()) { "unique key" } else { "idempotency key" }
}

/// Names, after a space, the time that a new leader adds to each lease that it restarts. Empty if it adds none.
pub(super) fn restart_extra(scenario: &Scenario) -> String {
    let extra = scenario.lock.timer(LockKey::PROMOTE_EXTEND).filter(|extra| *extra > Span::ZERO);
    let name = scenario.lock.kind().name;
    extra.map_or_default(|extra| format!(" ({name} adds {} after an election)", length(extra)))
}
