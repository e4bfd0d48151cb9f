//! States an event in which two runs differ, in the present tense.

use document::text::possessive;
use judge::assessment::Assessor;
use judge::facts::{Ending, Lease, WriteKind};
use kernel::ProcessId;

use crate::comparison::Contrast;
use crate::course::{Decision, Entry, HoldEnd, What};
use crate::words::phrases::{effect_words, instant, is_same_instant, leader_role, lock_name};
use crate::words::sentence::Phrase;

/// Words for the events of a run, and of the run that it is compared with.
#[derive(Clone, Copy)]
pub(super) struct Contrasts<'a> {
    run: &'a Assessor<'a>,
}

impl<'a> Contrasts<'a> {
    pub(super) fn of(run: &'a Assessor<'a>) -> Self {
        Self { run }
    }

    pub(super) fn clause(self, contrast: Contrast) -> Phrase {
        let entry = contrast.entry();
        let name = self.run.name(entry.process);
        let mut leases = self.run.activity.facts.leases.iter();
        let is_again = entry.what == What::Granted
            && leases.any(|lease| {
                lease.worker == entry.process && lease.is_known_to_holder() && lease.granted < entry.at
            });
        let timed =
            self.event(entry).then(if is_again { " again at " } else { " at " }).then(&instant(entry.at));
        match contrast {
            Contrast::Moves { otherwise, .. } if !is_same_instant(entry.at, otherwise) => {
                timed.then(" instead of ").then(&instant(otherwise))
            }
            Contrast::InTime(_) => self.event(entry).then(" in time at ").then(&instant(entry.at)),
            Contrast::Happens(_) | Contrast::Moves { .. } => timed,
            Contrast::Lacks { last, .. } => {
                let after = last.map(|at| format!(" after {}", instant(at)));
                if entry.what == What::Granted {
                    Phrase::by(name, format!("does not get {}{}", self.lock(), after.unwrap_or_default()))
                } else {
                    let period = after.as_deref().unwrap_or(" in this run");
                    Phrase::words(format!("no write of {name} takes effect{period}"))
                }
            }
        }
    }

    /// Returns the store's own reason for a rejection.
    pub(super) fn reason(self, contrast: Contrast) -> Option<&'a str> {
        let Contrast::Happens(Entry {
            at,
            process,
            what: What::Wrote { store, decision: Decision::Rejected | Decision::StaleRejected, .. },
        }) = contrast
        else {
            return None;
        };
        let mut writes = self.run.activity.facts.writes.iter();
        Some(
            &writes
                .find(|write| {
                    (write.at, write.worker, write.store) == (at, process, store) && !write.accepted
                })?
                .reason,
        )
    }

    /// States an event without its time.
    pub(super) fn event(self, Entry { at, process, what }: Entry) -> Phrase {
        let (name, is_queue) = (self.run.name(process), self.run.scenario.lock.is_queue());
        let owner = possessive(name);
        match what {
            What::Led { restarted: None } => {
                Phrase::by(name, format!("becomes {}", leader_role(self.run.activity.topology)))
            }
            What::Led { restarted: Some(worker) } => Phrase::words(format!(
                "the new {} {name} restarts {} lease",
                leader_role(self.run.activity.topology),
                possessive(self.run.name(worker))
            )),
            What::Granted => Phrase::by(name, format!("gets {}", self.lock())),
            What::GrantedUnnoticed => {
                Phrase::by(name, format!("is granted {} without learning of it", self.lock()))
            }
            What::LeaseSuperseded => Phrase::by(name, format!("is granted {} again", self.lock())),
            What::HoldBegan => Phrase::by(name, format!("learns that it holds {}", self.lock())),
            What::HoldEnded(HoldEnd::Jeopardy) => Phrase::by(name, "suspends its work"),
            What::HoldEnded(HoldEnd::Crashed) => Phrase::by(name, "crashes"),
            What::HoldEnded(HoldEnd::GaveUp) => Phrase::by(name, format!("gives up {}", self.lock())),
            What::LeaseEnded(Ending::Released) if is_queue => {
                let facts = self.run.activity.facts;
                let is_it =
                    |lease: &&Lease| (lease.worker, lease.ended) == (process, Some((at, Ending::Released)));
                match facts.leases.iter().find(is_it) {
                    Some(lease) if facts.is_given_back(lease) => Phrase::by(name, "gives the message back"),
                    Some(_) => Phrase::by(name, "acknowledges the message"),
                    // The event is one of the other run.
                    None => Phrase::of(name, "delivery ends"),
                }
            }
            What::LeaseEnded(Ending::Released) => Phrase::by(name, format!("releases {}", self.lock())),
            What::LeaseEnded(Ending::Expired) if is_queue => Phrase::of(name, "delivery times out"),
            What::LeaseEnded(Ending::Expired) => Phrase::of(name, "lease expires"),
            What::MinimumOver => Phrase::of(name, "minimum time ends"),
            What::LeaseEnded(Ending::Replaced) => Phrase::of(name, "lease is taken over"),
            What::LeaseEnded(Ending::Disconnected) => Phrase::of(name, "connection is closed"),
            What::LeaseEnded(Ending::HostFailed) => Phrase::of(name, "session is ended"),
            What::LeaseEnded(Ending::Forgotten) => {
                Phrase::words(format!("the lock service loses {owner} grant"))
            }
            What::LeaseEnded(Ending::Deleted(_)) => Phrase::of(name, "lock is deleted"),
            What::CheckFailed => Phrase::of(name, "check fails"),
            What::RowLocked => Phrase::by(name, "locks the row"),
            What::RolledBack => Phrase::of(name, "transaction is rolled back"),
            What::Replayed { store } => {
                Phrase::by(self.run.name(store), format!("ignores {owner} repeated write"))
            }
            What::Wrote { store, kind, decision } => self.write(name, store, kind, decision),
        }
    }

    fn write(self, name: &str, store: ProcessId, kind: WriteKind, decision: Decision) -> Phrase {
        let (owner, noun) = (possessive(name), kind.noun("write"));
        match (decision, kind) {
            (Decision::Rejected | Decision::StaleRejected, _) => {
                Phrase::by(self.run.name(store), format!("rejects {owner} {noun}"))
            }
            (Decision::StaleAccepted, _) => {
                Phrase::by(self.run.name(store), format!("accepts {owner} stale {noun}"))
            }
            (Decision::Repeated, _) => Phrase::by(name, "repeats a write"),
            (Decision::Late, _) => Phrase::by(name, "writes late"),
            (Decision::Unlocked, _) => Phrase::by(name, "writes without the lock"),
            (Decision::Accepted, WriteKind::Item { item: 0, .. }) => Phrase::by(name, "writes"),
            (Decision::Accepted, WriteKind::Item { item, .. }) => {
                let noun = effect_words(self.run.scenario, self.run.activity.topology, store).item;
                Phrase::by(name, format!("writes {noun} {}", item + 1))
            }
            (Decision::Accepted, WriteKind::Raise) => Phrase::by(name, "claims the job"),
            (Decision::Accepted, WriteKind::Finish) => Phrase::by(name, "completes the job"),
            (Decision::Accepted, WriteKind::Requeue) => Phrase::by(name, "re-queues the job"),
        }
    }

    fn lock(self) -> String {
        match self.run.scenario.locks()[..] {
            [only] => lock_name(self.run.scenario, only),
            _ => "a lock".to_owned(),
        }
    }
}
