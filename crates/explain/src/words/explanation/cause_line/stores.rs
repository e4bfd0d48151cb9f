//! Says why a store accepted or rejected a stale write.

use document::text::possessive;
use judge::assessment::Finding;
use judge::facts::Write;

use super::Line;
use crate::candidates::{Candidate, Cause};
use crate::outcome::Subject;
use crate::steps::{Event, Fact};
use crate::words::phrases::effect_words;
use crate::words::sentence::Phrase;
use crate::words::terms::Check;

impl Line<'_> {
    /// Describes the first retry if retries account for most duplicates, although a stale write is the subject.
    pub(super) fn retries(&self) -> Option<Phrase> {
        let run = self.run;
        let subject = run.subject.write?;
        if !subject.stale || run.facts.store_waits.is_empty() {
            return None;
        }
        let repeated =
            run.facts.writes.iter().filter(|write| write.store == subject.store && write.duplicates > 0);
        let mut retries = repeated.filter(|write| run.facts.follows_timeout(write));
        let duplicates: u64 = retries.clone().map(|write| write.duplicates).sum();
        if 2 * duplicates <= run.assessor.verdict.duplicates {
            return None;
        }
        let second = retries.next()?;
        let request = |write: &Write| (write.worker, write.store, write.kind, write.part);
        let mut earlier = run.facts.writes_before(second).iter();
        let first = earlier.rfind(|first| first.accepted && request(first) == request(second))?;
        Some(self.narrator.repetition(Some(first), second))
    }

    /// Says that an item was repeated because it is written in parts, if the first repeated part was in time both times.
    pub(super) fn partial_item(&self) -> Option<Phrase> {
        let run = self.run;
        let second = run.facts.writes.iter().find(|write| write.accepted && write.duplicates > 0)?;
        let first = Subject::of_write(run.activity, second).original?;
        if second.part.is_none() || first.stale || first.worker == second.worker {
            return None;
        }
        let item = effect_words(run.scenario, run.topology, second.store).item;
        let rest = format!(
            "repeated the {item} that {} had begun, because its writes are not atomic",
            run.name(first.worker)
        );
        Some(Phrase::by(run.name(second.worker), rest))
    }

    /// Describes a stale write to a store that ignores its token. Blames that only if a fence would have helped.
    fn unchecked(&self, write: &Write) -> Phrase {
        let (run, store) = (self.run, self.run.name(write.store));
        if self.attribution.lacks_fence {
            return Phrase::by(store, "does not check fencing tokens");
        }
        let owner = possessive(run.name(write.worker));
        let earlier = run.facts.writes_before(write);
        let is_first = earlier.iter().all(|other| other.store != write.store || other.token <= write.token);
        let repeats = |reader| {
            let mut later = run.facts.writes[earlier.len()..].iter();
            later.any(|other| (other.worker, other.store, other.kind) == (reader, write.store, write.kind))
        };
        match run.read_before(write) {
            Some(read) if is_first && repeats(read.process) => {
                Phrase::by(run.name(read.process), format!("read {store} before {owner} write arrived"))
            }
            Some(_) | None => Phrase::by(store, format!("still accepted {owner} write")),
        }
    }

    /// Says why the store of a stale write accepted or rejected it.
    pub(super) fn decision(&mut self, write: &Write) -> Phrase {
        let (run, store) = (self.run, self.run.name(write.store));
        let is_of_store = |cause: &Candidate| matches!(cause.what, Cause::Store(index, _) if run.scenario.store[index].name == store);
        if let Some(setting) = self.cause(is_of_store) {
            return setting;
        }
        let check = run.topology.check_of(write.store);
        if !write.accepted {
            let is_below_fence = write.token.zip(write.fence).is_some_and(|(own, fence)| own < fence);
            return if is_below_fence {
                let token = if run.topology.tokens_are_terms { "term" } else { "token" };
                Phrase::by(store, format!("had already seen a higher {token}"))
            } else if matches!(check, Check::Etag | Check::Version) {
                Phrase::words(format!("the {} had changed", check.noun()))
            } else {
                Phrase::words(&write.reason)
            };
        }
        if run.finding == Finding::StaleAccepted
            && let Some(dropped) = run.assessor.dropped_update()
        {
            return Phrase::by(run.name(dropped.worker), "did not read and try again after its rejection");
        }
        if let Some(repeated) = self.partial_item() {
            return repeated;
        }
        // The fence cannot tell such tokens apart.
        let mut later = run.successor().into_iter().chain(run.assessor.newest_lease_at(write));
        if let Some(own) = write.token.or(run.subject.lease.and_then(|lease| lease.token))
            && let Some(next) = later.find(|next| next.token.is_some_and(|newer| newer <= own))
            && check == Check::Token
            && run.has_written_before(next, write)
        {
            return self.no_higher_token(
                run.subject.lease.map_or(write.sent, |lease| lease.granted),
                run.subject.lease,
                next,
                next.token == Some(own),
            );
        }
        if check == Check::Nothing && write.token.is_some() {
            return self.unchecked(write);
        }
        match run.acceptance(write) {
            Some(Fact { event: Event::TokenUnseen(_), .. }) if let Some(next) = run.successor() => {
                let did =
                    if run.read_before(write).is_some() { "had only read" } else { "had not written yet" };
                Phrase::by(run.name(next.worker), format!("{did}, so the fence had not seen its token"))
            }
            Some(reason) => self.narrator.fact(&reason),
            None if let Some(next) = run.successor()
                && matches!(
                    check,
                    Check::Token | Check::Version | Check::Etag | Check::Offset | Check::Epoch
                )
                && !run.has_written_before(next, write) =>
            {
                Phrase::by(run.name(next.worker), format!("had not written to {store} yet"))
            }
            None => Phrase::by(store, format!("accepted the write: {}", write.reason)),
        }
    }
}
