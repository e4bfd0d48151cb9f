//! Selects the differences that matter between two runs, and puts them into words.

use document::model::Lock;

use super::course::{Change, Decision, Entry, HoldEnd, Topic, What};
use crate::explain::Explainer;
use crate::judge::facts::{
    Belief, Block, Ending, FaultTarget, Lease, LeaseFate, Write, WriteKind, leader_change,
};
use crate::present::focus::FaultDifference;
use crate::words::phrases::{effect_words, instant};
use crate::words::sentence::Phrase;

/// Returns true if something unusual happens in only one of the runs.
fn is_new_upset(change: &&Change) -> bool {
    !matches!(change, Change::Moved { .. }) && has_upset(change)
}

/// Returns true if something unusual happens only in the run with the fault.
fn adds_upset(change: &Change) -> bool {
    is_new_upset(&change) && change.with().is_some_and(Entry::is_upset)
}

fn has_upset(change: &&Change) -> bool {
    change.with().into_iter().chain(change.without()).any(Entry::is_upset)
}

fn is_grant(change: &&Change) -> bool {
    matches!(change.earlier().topic(), Topic::Grant | Topic::RowLock)
}

fn is_write(change: &&Change) -> bool {
    matches!(change.earlier().what, What::Wrote { .. })
}

fn decision(entry: Entry) -> Option<Decision> {
    if let What::Wrote { decision, .. } = entry.what { Some(decision) } else { None }
}

fn is_lease_end(change: &&Change) -> bool {
    matches!(change.earlier().topic(), Topic::LeaseEnd | Topic::Rollback)
}

/// Returns true if two entries would get nearly the same words.
fn is_alike(one: Entry, other: Entry) -> bool {
    let are_writes = matches!((one.what, other.what), (What::Wrote { .. }, What::Wrote { .. }));
    one.worker == other.worker
        && (one.what == other.what || (are_writes && one.is_upset() == other.is_upset()))
}

/// Returns the first change, other than the end of a hold by the fault's own crash.
fn first(changes: &[Change]) -> Option<&Change> {
    changes.iter().find(|change| change.earlier().what != What::HoldEnded(HoldEnd::Crashed))
}

/// Returns the first change of the lock and the first change of a store's decision. Ordinary changes stand in for
/// missing ones.
fn decisive(changes: &[Change]) -> Vec<Change> {
    let Some(first) = first(changes).or(changes.first()) else { return Vec::new() };
    let is_of_lock = |change: &&Change| is_grant(change) || (is_lease_end(change) && has_upset(change));
    let lock = changes.iter().find(is_of_lock).unwrap_or(first);
    let told = |change: &Change| change.with().unwrap_or(change.earlier());
    let others = || changes.iter().filter(|change| !is_alike(told(change), told(lock)));

    let earlier = others().find(|change| *change == first);
    let second = others()
        .filter(is_new_upset)
        .find(is_write)
        .or(earlier.filter(has_upset))
        .or_else(|| others().find(|change| adds_upset(change) && told(change).at < told(lock).at))
        .or_else(|| others().find(is_grant))
        .or_else(|| others().filter(is_new_upset).find(is_lease_end))
        .or(earlier);
    // If another worker makes a missing stale write instead, its absence would sound like an improvement.
    let second = second.map(|second| {
        let Change::Removed(missing) = *second else { return second };
        let takes_its_place = |change: &&Change| {
            matches!(change, Change::Added(added) if added.worker != missing.worker && added.what == missing.what)
        };
        others().filter(is_write).filter(has_upset).find(takes_its_place).unwrap_or(second)
    });
    let mut both: Vec<Change> = std::iter::once(lock).chain(second).copied().collect();
    // Two events that do not happen would hide the one that happens in their place.
    let is_absence = |change: &Change| is_new_upset(&change) && !adds_upset(change);
    if both.iter().all(is_absence)
        && let Some(instead) = changes.iter().find(|change| adds_upset(change))
    {
        both = vec![*lock, *instead];
    }
    let time = |change: &Change| (told(change).at, is_grant(&change));
    if !both.is_sorted_by_key(time) {
        both.reverse();
    }
    both
}

/// A predicate as it is said of an event that happens, and of one that does not.
struct Predicate {
    happens: Phrase,
    is_missing: Phrase,
}

impl Explainer<'_> {
    /// Says what a fault changes; `None` if the run shows nothing of that.
    pub(super) fn changes_text(&self, block: &Block, changes: &[Change]) -> Option<Phrase> {
        let mut decisive = decisive(changes);
        let mut clauses = Vec::new();

        if let Some(failover) = self.failover_text(block) {
            clauses.push(failover);
            if self.sets_counter_back(block) {
                clauses.push(Phrase::words("the token counter is set back"));
            }
            decisive = self.after_failover(block, changes, decisive);
        } else if let Some(wait) = self.unanswered(block) {
            // The wait says what became of the first write.
            clauses.push(wait);
            let happens = |change: &&Change| change.with().is_some_and(Entry::is_upset);
            let write = changes
                .iter()
                .filter(happens)
                .find(is_write)
                .or(decisive.iter().filter(has_upset).rfind(is_write));
            decisive = write.or(decisive.last()).into_iter().copied().collect();
        } else {
            clauses.extend(self.direct_effect(block, changes));
        }
        clauses.extend(decisive.into_iter().map(|change| self.change_text(change)));
        Phrase::list(&clauses)
    }

    /// Selects the changes that add to the clause about a failover, which has the fate of the lease.
    fn after_failover(&self, block: &Block, changes: &[Change], decisive: Vec<Change>) -> Vec<Change> {
        let fate =
            leader_change(self.facts, self.topology, block).and_then(|change| Some(change.leases.first()?.1));

        let survives = matches!(fate, Some(LeaseFate::Kept | LeaseFate::Restarted));
        if survives && decisive.iter().filter(is_lease_end).any(adds_upset) {
            return decisive;
        }
        let next =
            changes.iter().find(|change| is_grant(change) || (is_new_upset(change) && !is_lease_end(change)));
        next.or(decisive.iter().find(|change| !adds_upset(change))).into_iter().copied().collect()
    }

    fn change_text(&self, change: Change) -> Phrase {
        let happens =
            |entry: Entry| self.predicate(entry).happens.then(&format!(" at {}", instant(entry.at)));
        match change {
            Change::Added(with) => {
                let mut earlier = self.facts.beliefs.iter().take_while(|hold| hold.from < with.at);
                let is_again = with.what == What::Granted && earlier.any(|hold| hold.worker == with.worker);
                happens(with).then(if is_again { " again" } else { "" })
            }
            Change::Removed(without) => self.missing(without),
            Change::Moved { with, without } => {
                if instant(with.at) == instant(without.at) {
                    let way = if with.at > without.at { " a moment later" } else { " a moment earlier" };
                    return self.predicate(with).happens.then(way);
                }
                happens(with).then(" instead of ").then(&instant(without.at))
            }
            Change::Replaced { with, without } => {
                if decision(with) == Some(Decision::Repeated)
                    && decision(without) == Some(Decision::StaleAccepted)
                {
                    Phrase::of(self.name(with.worker), format!("write at {} is not stale", instant(with.at)))
                } else if with.is_upset() {
                    happens(with)
                } else if decision(without) == Some(Decision::Repeated) {
                    Phrase::of(
                        self.name(with.worker),
                        format!("write at {} is no duplicate", instant(with.at)),
                    )
                } else if self.precedes_takeover(with, without) {
                    happens(with).then(", before anybody takes over")
                } else if decision(without) == Some(Decision::Rejected) {
                    happens(with).then(" without being rejected")
                } else {
                    self.missing(without)
                }
            }
        }
    }

    /// Describes a change after the end of the run, of which the facts say nothing.
    pub(super) fn later_change_text(&self, change: Change) -> Phrase {
        let (text, at) = match change {
            Change::Moved { .. } => return self.change_text(change),
            Change::Added(with) | Change::Replaced { with, .. } => (self.predicate(with).happens, with.at),
            Change::Removed(without) => (self.predicate(without).is_missing, without.at),
        };
        text.then(" at ").then(&instant(at))
    }

    /// Returns true if a write is in time here, under the grant for which it is too late in the other run.
    fn precedes_takeover(&self, with: Entry, without: Entry) -> bool {
        let What::Wrote { decision, .. } = without.what else { return false };
        let Some(lease) = self.facts.leases.iter().rfind(|lease| lease.granted <= with.at) else {
            return false;
        };
        let is_late = lease.lapse().is_some_and(|at| at <= with.at);
        let is_overtaken = decision == Decision::StaleAccepted || (decision == Decision::Rejected && is_late);
        is_overtaken && lease.worker == with.worker && lease.granted <= without.at
    }

    /// Says that an entry of the other run is not in this one.
    fn missing(&self, entry: Entry) -> Phrase {
        let at = instant(entry.at);
        if let What::Wrote { kind, decision, .. } = entry.what {
            let mut own = self
                .facts
                .writes
                .iter()
                .filter(|write| write.worker == entry.worker && instant(write.at) == at)
                .peekable();
            let name = self.name(entry.worker);
            if own.peek().is_none() && decision == Decision::Rejected {
                return Phrase::words(format!("{name} has no {} to be rejected at {at}", kind.noun("write")));
            }
            if own.any(|write| write.kind != kind) {
                return Phrase::by(name, format!("sends a different write at {at}"));
            }
        }
        let mut holds =
            self.facts.beliefs.iter().filter(|hold| hold.worker == entry.worker && hold.from < entry.at);
        let is_valid =
            |lease: &Lease| lease.lapse().or(lease.ended.map(|(at, _)| at)).is_none_or(|end| end > entry.at);
        let is_kept = |hold: &Belief| {
            hold.ended.is_none_or(|(end, _)| end > entry.at)
                && self.facts.lease_of(hold).is_some_and(is_valid)
        };
        if entry.what == What::Granted && self.scenario.locks().len() == 1 && holds.any(is_kept) {
            return Phrase::by(self.name(entry.worker), format!("needs no new grant at {at}"));
        }
        self.predicate(entry).is_missing.then(" at ").then(&at)
    }

    /// Returns true if the changes bring about the event in which the subject lost its lock, or hasten it.
    pub(super) fn brings_loss(&self, changes: &[Change]) -> bool {
        let Some(loss) = self.loss() else { return false };
        let end_of_belief = self.subject.hold.and_then(|hold| hold.belief.ended).map(|(at, _)| at);
        let at = if self.gave_up().is_some() { end_of_belief.unwrap_or(loss.at) } else { loss.at };
        let is_delay =
            |change: &Change| matches!(change, Change::Moved { with, without } if with.at > without.at);
        let is_loss = |with: Entry| with.at == at && !matches!(with.what, What::Wrote { .. });
        let losses = || changes.iter().filter(|change| change.with().is_some_and(is_loss));
        // A later end of the lease can bring another successor.
        !losses().filter(is_lease_end).any(is_delay) && !losses().all(is_delay)
    }

    /// Returns the mark for the first change.
    pub(super) fn difference(&self, block: &Block, changes: &[Change]) -> Option<FaultDifference> {
        let change = first(changes)?;
        let entry = change.earlier();
        let Predicate { happens, is_missing } = self.predicate(entry);
        let what = match change {
            Change::Moved { with, .. } if *with == entry => happens.then(" later"),
            Change::Added(with) | Change::Replaced { with, .. } if *with == entry => is_missing,
            _ => happens,
        };
        Some(FaultDifference {
            at: entry.at,
            process: entry.worker,
            text: format!("without {}: {what}", self.short_name(block)),
        })
    }

    /// Returns the fewest words that tell a fault from the others.
    fn short_name(&self, block: &Block) -> String {
        let fault = &self.topology.faults[usize::from(block.fault.0)];
        let words = fault.kind.text();
        let kind =
            words.noun.strip_prefix("{on's} ").map_or_else(|| words.title.to_lowercase(), str::to_owned);
        let name = fault.details.fill(&format!("the {kind}"));
        let alike =
            || self.topology.faults.iter().filter(|other| other.kind == fault.kind && other.id != fault.id);
        if alike().next().is_none() {
            name
        } else if matches!(block.target, FaultTarget::Links(_))
            || alike().any(|other| other.noun() == fault.noun())
        {
            format!("{name} at {}", instant(block.from))
        } else {
            fault.noun()
        }
    }

    fn predicate(&self, entry: Entry) -> Predicate {
        let name = self.name(entry.worker);
        let acts = |verb: &str, object: &str| Predicate {
            happens: Phrase::by(name, format!("{verb}s {object}").trim_end()),
            is_missing: Phrase::by(name, format!("does not {verb} {object}").trim_end()),
        };
        let suffers = |noun: &str, state: &str| Predicate {
            happens: Phrase::of(name, format!("{noun} is {state}")),
            is_missing: Phrase::of(name, format!("{noun} is not {state}")),
        };
        let lock = if self.has_queue() { "the message" } else { "the lock" };
        match entry.what {
            What::Granted => acts("get", lock),
            What::HoldBegan => acts("take", "up its work"),
            What::RowLocked => acts("lock", "the row"),
            What::RolledBack => suffers("transaction", "rolled back"),
            What::HoldEnded(HoldEnd::Jeopardy) => acts("suspend", "its work"),
            What::HoldEnded(HoldEnd::Crashed) => acts("stop", ""),
            What::HoldEnded(HoldEnd::GaveUp) => acts("give", "up"),
            What::LeaseEnded(Ending::Released) if self.has_queue() => acts("acknowledge", lock),
            What::LeaseEnded(Ending::Released) => acts("release", lock),
            What::LeaseEnded(Ending::Expired) => {
                let noun = if self.has_queue() { "delivery" } else { "lease" };
                Predicate {
                    happens: Phrase::of(name, format!("{noun} expires")),
                    is_missing: Phrase::of(name, format!("{noun} does not expire")),
                }
            }
            What::LeaseSuperseded => acts("replace", "its old lease"),
            What::LeaseEnded(Ending::Replaced) => suffers("lease", "taken over"),
            What::LeaseEnded(Ending::Disconnected) => suffers("connection", "closed"),
            What::LeaseEnded(Ending::HostFailed) => suffers("session", "ended"),
            What::LeaseEnded(Ending::Forgotten) => suffers("grant", "forgotten"),
            What::LeaseEnded(Ending::Deleted(_)) => suffers("lock", "deleted"),
            What::Wrote { store, kind, decision } => {
                let noun = kind.noun("write");
                let item = match kind {
                    WriteKind::Item { item: index @ 1.., .. } => {
                        format!("{} {}", effect_words(self.scenario, self.topology, store).item, index + 1)
                    }
                    _ => String::new(),
                };
                let arrives = |noun: &str| Phrase::words(format!("no {noun} of {name} arrives"));
                match (decision, kind) {
                    (Decision::Rejected, _) => Predicate {
                        is_missing: Phrase::words(format!("no {noun} of {name} is rejected")),
                        ..suffers(noun, "rejected")
                    },
                    (Decision::StaleAccepted, _) => {
                        let is_earlier = |write: &Write| {
                            write.stale
                                && write.worker == entry.worker
                                && write.at < entry.at
                                && write.kind.noun("write") == noun
                        };
                        if self.facts.writes.iter().any(is_earlier) {
                            return Predicate {
                                happens: Phrase::words(format!(
                                    "a further stale {noun} of {name} is accepted"
                                )),
                                is_missing: arrives(&format!("further stale {noun}")),
                            };
                        }
                        let noun = format!("stale {noun}");
                        Predicate { is_missing: arrives(&noun), ..suffers(&noun, "accepted") }
                    }
                    (Decision::Repeated, _) => acts("repeat", "a write"),
                    (Decision::Accepted, WriteKind::Item { .. }) => acts("write", &item),
                    (Decision::Accepted, WriteKind::Raise) => acts("claim", "the job"),
                    (Decision::Accepted, WriteKind::Finish) => acts("complete", "the job"),
                    (Decision::Accepted, WriteKind::Requeue) => acts("re-queue", "the job"),
                }
            }
        }
    }

    fn has_queue(&self) -> bool {
        matches!(self.scenario.lock, Lock::MessageQueue(_))
    }
}
