//! Events about writes, fences, rows and sweepers.

use document::model::EventKind;
use document::text::possessive;
use judge::facts::{
    Belief, EntryKind, IncidentKind, RowState, Sweep, SweepKind, Write, WriteKind, WriteLoss,
};
use kernel::ProcessId;
use stores::FenceSwitch;

use super::write_groups::{ItemParts, WriteGroups, is_bad};
use super::{EventWriter, Tone};
use crate::words::phrases::{effect_words, plural, quantity};

/// Says what a write carries for the store's check. Without `is_told`, says only that a token is
/// missing.
fn with(write: &Write, is_told: bool) -> String {
    match (write.carried.as_str(), write.token) {
        ("", None) => " without a token".into(),
        ("", Some(_)) => String::new(),
        (carried, _) if is_told => format!(" with {carried}"),
        (_, _) => String::new(),
    }
}

impl EventWriter<'_> {
    /// Names an item of a store: "chunk 2", or "chunk 2 at billing" if the scenario has several
    /// stores.
    fn item_name(&self, store: ProcessId, what: &str) -> String {
        if self.scenario.store.len() > 1 {
            format!("{what} at {}", self.name(store))
        } else {
            what.to_owned()
        }
    }

    pub(super) fn writes(&mut self) {
        let facts = self.facts;
        let runs = WriteGroups::of(facts, self.topology);
        for (index, write) in facts.writes.iter().enumerate() {
            match write.kind {
                WriteKind::Raise if write.accepted => self.raise(write),
                WriteKind::Item { item, effects } if write.accepted && !is_bad(write) => {
                    if let Some(newer) = facts.newer_own_value(write, self.topology) {
                        self.own_overwrite(write, newer);
                    } else if write.part.is_none_or(|part| part.is_last) {
                        self.plain_write(&runs, index, item, effects);
                    }
                }
                WriteKind::Item { item, .. } if write.accepted => {
                    // The parts of an item give one event, at the first bad part.
                    let parts = runs.parts(write);
                    if write.part.is_none() || parts.is_none_or(|parts| parts.first_bad == Some(index)) {
                        self.bad_write(write, parts, item);
                    }
                }
                WriteKind::Finish if write.accepted && !write.stale => self.finish(write),
                WriteKind::Finish if write.accepted => {
                    let text = format!(
                        "{} marks the job done under an old grant, and the store accepts it",
                        self.name(write.worker)
                    );
                    self.add_write(write, EventKind::StaleAccepted, Tone::Bad, text);
                }
                // An accepted re-queue is reported as the sweeper's event.
                WriteKind::Requeue if write.accepted => {}
                WriteKind::Requeue => {
                    let text = format!(
                        "{} re-queue is rejected: {}",
                        possessive(self.name(write.worker)),
                        write.reason
                    );
                    self.add_write(write, EventKind::WriteRejected, Tone::Good, text);
                }
                WriteKind::Raise | WriteKind::Item { .. } | WriteKind::Finish => self.refusal(write),
            }
        }
    }

    /// Reports the writes that a failover has lost. Those of one worker that one primary lacks share an event.
    pub(super) fn lost_writes(&mut self) {
        let lost: Vec<_> = self.facts.writes.iter().filter_map(|write| Some((write, write.lost?))).collect();
        let key = |(write, loss): &(&Write, WriteLoss)| (write.worker, loss.primary, loss.is_acknowledged);
        for same in lost.chunk_by(|one, next| key(one) == key(next)) {
            let (first, loss) = same[0];
            let (owner, what) = (possessive(self.name(first.worker)), self.write_name(first));
            let more = match same.len() as u64 - 1 {
                0 => String::new(),
                more => format!(" and {}", plural(more, "later write", "later writes")),
            };
            let (tone, told) = if loss.is_acknowledged { (Tone::Bad, "") } else { (Tone::Plain, "un") };
            let text = format!("{} lacks {owner} {told}acknowledged {what}{more}", self.name(loss.primary));
            self.add_event(loss.at, first.store, EventKind::RolledBack, tone, loss.record, text);
        }
    }

    fn raise(&mut self, write: &Write) {
        let name = self.name(write.worker);
        let store = self.name(write.store);
        let rows = &self.facts.rows;
        let before = &rows[..rows.partition_point(|row| row.at < write.at)];
        let row = before.iter().rfind(|row| row.store == write.store);
        let done = row.is_some_and(|row| row.state == RowState::Done);
        let text = match (write.token, write.fence) {
            _ if done => format!("{name} reads the row at {store}: the job is already done"),
            (Some(token), Some(fence)) if token > fence => {
                format!("{name} raises the fence at {store} from {fence} to {token} and claims the row")
            }
            (Some(_), Some(fence)) => {
                format!("{name} claims the row at {store}; the fence stays at {fence}")
            }
            (_, None)
                if self.topology.properties_of(write.store).and_then(|store| store.fence_switch)
                    == Some(FenceSwitch::Off) =>
            {
                format!("{name} claims the row at {store}, which has no fence")
            }
            (_, None) | (None, _) => format!("{name} claims the row at {store}: {}", write.reason),
        };
        let tone = if write.stale { Tone::Bad } else { Tone::Plain };
        self.add_write(write, EventKind::Claimed, tone, text);
    }

    /// Reports the first and the last write of a series.
    fn plain_write(&mut self, runs: &WriteGroups, index: usize, item: u32, effects: u32) {
        let write = &self.facts.writes[index];
        let Some(run) = runs.run(write) else { return };
        let is_last = run.last == index;
        if run.first != index && !is_last {
            return;
        }
        let before = run.count - 1;
        let effect_words = effect_words(self.scenario, self.topology, write.store);
        let name = self.name(write.worker);
        let what = if is_last && before >= 2 {
            // Versions and offsets change with every write: they do not describe the series.
            let with = with(write, self.facts.writes[run.before_last].carried == write.carried);
            let second = run.second_item;
            // Items that are written again without effects are numbered differently.
            if item.checked_sub(second) == Some(before - 1) {
                let to = if before == 2 { "and" } else { "to" };
                format!("{name} has written {}s {} {to} {}{with}", effect_words.item, second + 1, item + 1)
            } else {
                format!("{name} has written {before} more {}s{with}", effect_words.item)
            }
        } else {
            let with = with(write, true);
            let effects = write.part.map_or(0, |part| part.first) + effects;
            let done = match effects {
                0 => String::new(),
                _ => format!(": {} {}", quantity(u64::from(effects), effect_words.many), effect_words.done),
            };
            let parts = runs.parts(write).filter(|_| write.part.is_some());
            let parts = parts.map_or(String::new(), |parts| {
                format!(" in {}", quantity(u64::from(parts.count), "transactions"))
            });
            format!("{name} writes {} {}{with}{done}{parts}", effect_words.item, item + 1)
        };
        self.add_write(write, EventKind::WriteAccepted, Tone::Plain, what);
    }

    fn own_overwrite(&mut self, write: &Write, newer: &Write) {
        let owner = possessive(self.name(write.worker));
        let (delayed, newer) = (self.item_name(write.store, &self.write_name(write)), self.write_name(newer));
        let text = format!("{owner} delayed {delayed} is accepted, and replaces its newer {newer}");
        self.add_write(write, EventKind::WriteAccepted, Tone::Bad, text);
    }

    fn bad_write(&mut self, write: &Write, parts: Option<&ItemParts>, item: u32) {
        let effect_words = effect_words(self.scenario, self.topology, write.store);
        let name = self.name(write.worker);
        let item = self.item_name(write.store, &format!("{} {}", effect_words.item, item + 1));
        // The reason of a store that compares the value names it.
        let properties = self.topology.properties_of(write.store);
        let is_in_reason = properties.is_none_or(|store| !store.checks_nothing() && !store.is_replicated);
        let with = if is_in_reason || write.carried.is_empty() {
            String::new()
        } else {
            format!(" with {}", write.carried)
        };
        let makes_ids = properties.is_some_and(|store| store.makes_ids);
        let what = match (write.stale, makes_ids) {
            (true, _) => format!("{} stale {item}{with} is accepted", possessive(name)),
            (false, true) => format!("{} {item}{with} repeats existing IDs", possessive(name)),
            (false, false) => format!("{name} writes {item} again{with}"),
        };
        // The parts of one item share an event, which counts the duplicates of all parts.
        let duplicates = write.part.and(parts).map_or(write.duplicates, |parts| parts.duplicates);
        let text = match duplicates {
            0 => format!("{what}: {}", write.reason),
            _ => {
                let done = quantity(duplicates, effect_words.many);
                format!("{what}: {done} {} twice ({})", effect_words.done, write.reason)
            }
        };
        let kind = if write.stale { EventKind::StaleAccepted } else { EventKind::Duplicated };
        self.add_write(write, kind, Tone::Bad, text + &self.after_timeout(write));
    }

    /// Returns the clause for a write that its worker has sent again, with its leading semicolon; else nothing.
    fn after_timeout(&self, write: &Write) -> String {
        if !self.facts.follows_timeout(write) {
            return String::new();
        }
        format!("; {} had sent it again after a timeout", self.name(write.worker))
    }

    /// Names a write: "chunk 2", "claim".
    pub(super) fn write_name(&self, write: &Write) -> String {
        let effect_words = effect_words(self.scenario, self.topology, write.store);
        match write.kind {
            WriteKind::Item { item, .. } => format!("{} {}", effect_words.item, item + 1),
            WriteKind::Raise => "claim".into(),
            WriteKind::Finish => "completion".into(),
            WriteKind::Requeue => "re-queue".into(),
        }
    }

    fn refusal(&mut self, write: &Write) {
        let effect_words = effect_words(self.scenario, self.topology, write.store);
        let what = self.item_name(write.store, &self.write_name(write));
        let name = possessive(self.name(write.worker));
        let (tone, stale) = if write.stale { (Tone::Good, "stale ") } else { (Tone::Bad, "") };
        let mut text = format!("{name} {stale}{what} is rejected: {}", write.reason);
        if let Some(part) = write.part.filter(|part| part.first > 0) {
            let before = quantity(part.first.into(), effect_words.many);
            text = format!("{text}; {before} already {}", effect_words.done);
        }
        self.add_write(write, EventKind::WriteRejected, tone, text + &self.after_timeout(write));
    }

    /// Reports answers that changed nothing: results of earlier writes, and requests to retry.
    pub(super) fn answers(&mut self) {
        let facts = self.facts;
        let before = |index: usize| {
            let process = facts.incidents[index].process;
            facts.incidents[..index].iter().rfind(|other| other.process == process)
        };
        for (index, incident) in facts.incidents.iter().enumerate() {
            // Only the first of several equal answers in a row becomes an event.
            if before(index).is_some_and(|before| before.what == incident.what) {
                continue;
            }
            if let Some((kind, tone, text)) = self.answer(self.name(incident.process), &incident.what) {
                self.add_incident(incident, kind, tone, text);
            }
        }
    }

    /// Returns the event for a store's answer; `None` if the moment is no answer.
    fn answer(&self, name: &str, what: &IncidentKind) -> Option<(EventKind, Tone, String)> {
        Some(match what {
            IncidentKind::Replayed { store, item, stale } => {
                let effect_words = effect_words(self.scenario, self.topology, *store);
                let how = self
                    .topology
                    .properties_of(*store)
                    .and_then(|store| store.replays)
                    .unwrap_or("returns the stored result");
                let stale = if *stale { "stale " } else { "" };
                let (item, store) = (format!("{} {}", effect_words.item, item + 1), self.name(*store));
                let text = format!(
                    "{} {stale}{item} was already {}: {store} {how}",
                    possessive(name),
                    effect_words.done
                );
                (EventKind::Replayed, Tone::Good, text)
            }
            IncidentKind::PutOff { store, why } => {
                let text = format!("{name} must retry at {}: {why}", self.name(*store));
                (EventKind::RetryLater, Tone::Plain, text)
            }
            IncidentKind::RowLocked { store } => {
                let text = format!("{name} locks the row at {} in a transaction", self.name(*store));
                (EventKind::RowLocked, Tone::Plain, text)
            }
            IncidentKind::RowAwaited { store, owner } => {
                let (store, owner) = (self.name(*store), possessive(self.name(*owner)));
                let text = format!("{name} waits for the row at {store}, locked by {owner} transaction");
                (EventKind::RowWait, Tone::Plain, text)
            }
            IncidentKind::RolledBack { store, items, why } => {
                let effect_words = effect_words(self.scenario, self.topology, *store);
                let lost = match items {
                    0 => "nothing was written".to_owned(),
                    _ => format!(
                        "{} discarded",
                        quantity(u64::from(*items), &format!("{}s", effect_words.item))
                    ),
                };
                let (name, store) = (possessive(name), self.name(*store));
                let text = format!("{name} transaction at {store} is rolled back because {why}: {lost}");
                (EventKind::RolledBack, Tone::Fault, text)
            }
            IncidentKind::RecoveredEntry { store, writer, item } => {
                let effect_words = effect_words(self.scenario, self.topology, *store);
                let what = match item {
                    Some(item) => format!("{} {}", effect_words.item, item + 1),
                    None => "entry".to_owned(),
                };
                let (writer, store) = (possessive(self.name(*writer)), self.name(*store));
                let text = format!("{name} completes {writer} unfinished {what} at {store}");
                (EventKind::Recovered, Tone::Plain, text)
            }
            IncidentKind::AcceptedAlone { writer, epoch, newest } => {
                let writer = possessive(self.name(*writer));
                let text = format!(
                    "{name} accepts {writer} entry with epoch {epoch}: it has not seen epoch {newest}, \
                     but one node is no majority"
                );
                (EventKind::MinorityWrite, Tone::Plain, text)
            }
            _ => return None,
        })
    }

    /// Returns the worker that claimed a row, if it still believes that it holds the lock.
    fn live_claimant(&self, sweep: &Sweep) -> Option<ProcessId> {
        let claims =
            self.facts.writes.iter().filter(|write| write.kind == WriteKind::Raise && write.accepted);
        let claim = claims.rev().find(|claim| claim.store == sweep.store && claim.at <= sweep.at)?;
        let is_its = |belief: &&Belief| (belief.worker, Some(belief.grant)) == (claim.worker, claim.under);
        let belief = self.facts.beliefs.iter().rfind(is_its)?;
        belief.ended.is_none_or(|(at, _)| at > sweep.at).then_some(belief.worker)
    }

    fn finish(&mut self, write: &Write) {
        let with = if write.carried.is_empty() { String::new() } else { format!(" with {}", write.carried) };
        let text = format!("{} marks the job done{with}", self.name(write.worker));
        self.add_write(write, EventKind::Finished, Tone::Good, text);
    }

    /// Reports fences and idempotency keys whose expiry let a harmful write in.
    pub(super) fn expired_entries(&mut self) {
        let facts = self.facts;
        let mut reported = None;
        for entry in facts.writes.iter().filter_map(|write| facts.expired_before(write)) {
            if reported.replace(entry.record) == Some(entry.record) {
                continue; // Several writes at one instant.
            }
            let store = self.name(entry.store);
            let text = match entry.kind {
                EntryKind::Fence(token) => {
                    format!(
                        "the fence at {store} expires: the store forgets token {token} and accepts lower ones"
                    )
                }
                EntryKind::Reservation => {
                    format!("the reservation at {store} expires: any address can write")
                }
                EntryKind::IdempotencyKey(item) => {
                    let noun = facts.entry_noun(entry, self.topology);
                    format!("{noun} {} expires at {store}: a retry is carried out again", item + 1)
                }
            };
            self.add_event(entry.at, entry.store, EventKind::EntryExpired, Tone::Bad, entry.record, text);
        }
    }

    pub(super) fn sweeps(&mut self) {
        let facts = self.facts;
        for sweep in &facts.sweeps {
            let (name, store) = (self.name(sweep.sweeper), self.name(sweep.store));
            let (kind, text) = match sweep.kind {
                SweepKind::Skipped => continue,
                SweepKind::OrphanSeen => {
                    let with = sweep.owner.map_or(String::new(), |owner| format!(" (token {owner})"));
                    let text =
                        format!("{name} finds an orphaned claim at {store}{with}: no worker holds the lock");
                    (EventKind::OrphanFound, text)
                }
                SweepKind::OrphanConfirmed => {
                    let still = match sweep.owner {
                        Some(owner) => format!("only if token {owner} still owns it"),
                        None => "only if its row has not changed".into(),
                    };
                    let alive = self.live_claimant(sweep).map_or(String::new(), |worker| {
                        format!("; {} has not given up the lock", self.name(worker))
                    });
                    let text = format!("{name} re-queues the orphaned job at {store} ({still}){alive}");
                    (EventKind::Requeued, text)
                }
            };
            self.add_event(sweep.at, sweep.sweeper, kind, Tone::Plain, sweep.record, text);
        }
    }
}
