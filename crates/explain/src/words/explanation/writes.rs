//! Describes the writes of the steps.

use document::text::{count, possessive};
use judge::assessment::overwrites_update;
use judge::facts::{Incident, Write, WriteKind};
use kernel::ProcessId;
use stores::FenceSwitch;

use super::Narrator;
use crate::explainer::Explainer;
use crate::steps::{GroupKind, Sending, WriteGroup};
use crate::words::phrases::{effect_words, instant};
use crate::words::sentence::Phrase;

/// Counts the writes for which a step stands, if there are several, and those that other workers than its own have sent.
pub(super) fn total(run: &Explainer<'_>, group: &WriteGroup, own: ProcessId) -> Option<String> {
    let what = match group.kind {
        GroupKind::StaleAccepted => "stale writes were accepted",
        GroupKind::Repeated => "writes repeated earlier ones",
        GroupKind::Unlocked => "writes were accepted without the lock",
        GroupKind::Lost => "acknowledged writes were lost",
        GroupKind::Late => "writes were late",
        GroupKind::StaleRejected => "stale writes were rejected",
        GroupKind::ValidRejected => "valid writes were rejected",
    };
    let mut others: Vec<ProcessId> =
        group.writes.iter().map(|index| run.facts.writes[*index].worker).collect();
    others.retain(|worker| *worker != own);
    let of_others = match others[..] {
        [] => String::new(),
        [first, ..] => {
            let is_one_worker = others.iter().all(|worker| *worker == first);
            let senders = if is_one_worker { run.name(first) } else { "other workers" };
            format!(", {} of them from {senders}", count(others.len() as u64))
        }
    };
    (group.writes.len() > 1)
        .then(|| format!("In all, {} {what}{of_others}.", count(group.writes.len() as u64)))
}

impl Narrator<'_> {
    pub(super) fn wrote(self, write: &Write) -> Phrase {
        let Explainer { scenario, topology, .. } = *self.run;
        let has_no_row = topology.properties_of(write.store).is_some_and(|store| !store.can_reject);
        let what = match (write.kind, effect_words(scenario, topology, write.store).item) {
            (WriteKind::Item { item, .. }, noun) if noun != "item" => format!("wrote {noun} {}", item + 1),
            (WriteKind::Raise, _) if has_no_row => "started the job".to_owned(),
            (WriteKind::Raise, _) => "claimed the row".to_owned(),
            _ => "wrote".to_owned(),
        };
        let fence = match (write.token, write.fence) {
            (Some(token), Some(fence)) if token > fence => format!(", which raised the fence to {token}"),
            _ => String::new(),
        };
        Phrase::by(topology.name(write.worker), format!("{what} at {}{fence}", instant(write.at)))
    }

    /// Returns the words for a claim after the name of its worker.
    pub(super) fn claimed(self, claim: &Write) -> String {
        match (claim.token, claim.fence) {
            (Some(token), Some(fence)) if token > fence => return format!("raised the fence to {token}"),
            (Some(token), Some(_)) => return format!("claimed the row with token {token}"),
            _ => {}
        }
        match self.run.topology.properties_of(claim.store) {
            Some(store) if store.fence_switch == Some(FenceSwitch::On) && claim.token.is_none() => {
                "claimed the row without a token"
            }
            Some(store) => store.claimed,
            None => "claimed and changed the row",
        }
        .to_owned()
    }

    pub(super) fn stale(self, write: &Write, sending: Sending) -> Phrase {
        let [name, store] = [write.worker, write.store].map(|process| self.run.name(process));
        let (what, at) = (write.kind.noun("write"), instant(write.at));
        let verb = if write.accepted { "accepted" } else { "rejected" };
        let is_token_reused =
            self.run.successor().is_some_and(|next| next.token == write.token && next.worker != write.worker);
        let token = match write.token {
            Some(token) if is_token_reused && write.fence == Some(token) => {
                format!(" with the same token {token}")
            }
            _ => String::new(),
        };
        let sent = format!("sent a stale {what}{token}, which {store} {verb} at {at}");
        match sending {
            Sending::InTime => {
                Phrase::by(store, format!("{verb} {} delayed {what} at {at}", possessive(name)))
            }
            Sending::AfterLoss => Phrase::by(name, sent),
            Sending::AfterPause => Phrase::by(name, format!("resumed and {sent}")),
        }
    }

    /// Says how a write was repeated. A store that tells effects apart by their timestamps has no `first` one.
    pub(super) fn repetition(self, first: Option<&Write>, second: &Write) -> Phrase {
        let Explainer { scenario, topology, facts, .. } = *self.run;
        let [name, store] = [second.worker, second.store].map(|process| topology.name(process));
        let (words, at) = (effect_words(scenario, topology, second.store), instant(second.at));
        let Some(first) = first else {
            return Phrase::of(name, format!("write at {at} repeated earlier {}", words.many));
        };
        let before = topology.name(first.worker);
        let item = match second.kind {
            WriteKind::Item { item: index, .. } => format!("{} {}", words.item, index + 1),
            WriteKind::Raise | WriteKind::Finish | WriteKind::Requeue => words.item.to_owned(),
        };
        let (earlier, later) = (first.sent.min(second.sent), first.sent.max(second.sent));
        let (sent, again) = (instant(earlier), instant(later));
        let restarts = |end: &Incident| {
            end.process == first.worker && end.what.ends_pass() && (earlier..=later).contains(&end.at)
        };
        if overwrites_update(scenario, topology, facts, second) {
            Phrase::by(name, format!("wrote at {at} without having read {} update", possessive(before)))
        } else if first.worker != second.worker {
            Phrase::by(name, format!("wrote {item} at {at}, which {before} had already written"))
        } else if earlier == later && facts.follows_timeout(second) {
            Phrase::by(name, format!("timed out before {item} had left, and sent it twice at {again}"))
        } else if earlier == later {
            Phrase::by(store, format!("received {} {item} twice", possessive(name)))
        } else if facts.incidents.iter().any(restarts) {
            Phrase::by(name, format!("wrote {item} at {sent}, restarted, and wrote it again at {again}"))
        } else if first.under == second.under {
            Phrase::by(
                name,
                format!(
                    "sent {item} at {sent}, got no answer from {store} in time, and sent it again at {again}"
                ),
            )
        } else {
            Phrase::by(name, format!("wrote {item} at {sent}, and again at {again}"))
        }
    }
}
