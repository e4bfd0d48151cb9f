//! Fits a remedy to the product of the workers: names it, writes its settings as the product takes them, and
//! refuses what the product lacks or would reject.
//!
//! The settings come from a comparison of the scenarios before and after the edits, so they are the ones that run.

use super::edits::{Edits, text};
use super::{RemedyKind, Role, Sort};
use crate::model::{Client, Scenario};
use crate::product::{SettingText, SettingValue, includes, key_text};
use format::base::{Owner, Path, WorkerKey, skip_invalid};

/// A remedy in the terms of a product.
pub(super) struct Fitted {
    pub(super) sort: Sort,
    pub(super) name: Option<&'static str>,
    /// Replacement for the catalogue's phrase.
    pub(super) phrase: Option<&'static str>,
    pub(super) texts: Vec<SettingText>,
}

/// Reason for which a remedy is not offered.
#[derive(PartialEq, Eq)]
pub(super) enum Refusal {
    /// The product has no such setting.
    Lacks,
    /// The product does not take this value, but may take another one.
    Rejects,
}

pub(super) fn fit(kind: RemedyKind, edits: &mut Edits<'_>) -> Result<Fitted, Refusal> {
    let client = edits.client();
    let named = client.as_ref().and_then(|client| client.named_remedy(kind));
    if named.is_some_and(|named| named.is_impossible || !includes(named.on, &edits.scenario.lock)) {
        return Err(Refusal::Lacks);
    }
    let has_durations =
        kind.role() == Role::Duration && edits.changes.iter().any(|change| is_of_lock(&change.target()));
    let (changed, mut texts) = match kind {
        _ if has_durations => changed_settings(edits)?,
        RemedyKind::Renew | RemedyKind::FixedLease | RemedyKind::GrantedLease => changed_settings(edits)?,
        _ => Default::default(),
    };
    let is_main = |known: &&SettingValue| edits.has_changed(known.setting.key);
    let main = changed.iter().find(is_main).map(|known| known.setting).filter(|_| kind != RemedyKind::Renew);
    // The user's own code can end a job, whatever its library offers.
    let needs_setting = has_durations && kind != RemedyKind::LimitRenewals;
    if needs_setting
        && main.is_none()
        && named.is_none()
        && client.is_some_and(|client| client.preset().is_some())
    {
        return Err(Refusal::Lacks);
    }
    if main.is_some() {
        texts.extend(other_keys(edits));
    }
    let own_text = named.and_then(|named| named.text(edits.duration.unwrap_or_default()));
    // Settings that only accompany renewals do not turn them on.
    if kind == RemedyKind::Renew && own_text.is_none() {
        texts.clear();
    }
    texts.extend(own_text);
    let non_empty = |text: &'static str| Some(text).filter(|text| !text.is_empty());
    let of_setting = main.filter(|setting| setting.sort == Sort::Setting).map(|setting| setting.called());
    Ok(Fitted {
        sort: named.map(|named| named.sort).or(main.map(|setting| setting.sort)).unwrap_or(Sort::CodeChange),
        name: named.and_then(|named| non_empty(named.name)).or(of_setting),
        phrase: named.and_then(|named| non_empty(named.phrase)),
        texts,
    })
}

/// Returns true for a key of the lock service or of its client, as opposed to one of the work or of a store.
fn is_of_lock(path: &Path) -> bool {
    let of_work =
        [WorkerKey::PROGRAM, WorkerKey::SHUTDOWN, WorkerKey::STORE_TIMEOUT, WorkerKey::ON_STORE_TIMEOUT];
    matches!(path.owner(), Owner::Lock | Owner::Worker) && !of_work.iter().any(|key| path.is(*key))
}

/// Returns the edits of the workers' keys for which the product has no setting, in plain words.
fn other_keys(edits: &Edits<'_>) -> Vec<SettingText> {
    let Some(client) = edits.client() else { return Vec::new() };
    let settings = client.settings();
    let known: Vec<_> = settings.iter().flat_map(|value| client.keys_of(*value, &settings)).collect();
    let plain = |key: WorkerKey| {
        let change = edits.changes.iter().find(|change| change.target().is(key))?;
        let has_setting = known.iter().any(|(own, _)| Path::of_setting(own, "").is(key));
        (!has_setting).then(|| SettingText::plain(key.0, &change.value))
    };
    let keys = [WorkerKey::RENEW_EVERY, WorkerKey::RENEW_FIRST, WorkerKey::MARGIN];
    keys.into_iter().filter_map(plain).collect()
}

fn edited(edits: &Edits<'_>) -> Result<Scenario, Refusal> {
    skip_invalid(edits.document.scenario_with(&edits.changes)).ok_or(Refusal::Rejects)
}

/// Returns the settings that the edits change, of all workers, and their texts.
fn changed_settings(edits: &mut Edits<'_>) -> Result<(Vec<SettingValue>, Vec<SettingText>), Refusal> {
    let mut after = edited(edits)?;
    if keep_derived(edits, &after) {
        after = edited(edits)?;
    }
    let (mut all, mut texts) = (Vec::new(), Vec::new());
    for (old, new) in
        edits.scenario.worker.iter().zip(&after.worker).filter(|(old, _)| !old.locks().is_empty())
    {
        let (before, client) = (Client::of(edits.scenario, old).settings(), Client::of(&after, new));
        let values = client.settings();
        let changed: Vec<SettingValue> =
            values.iter().copied().filter(|value| !before.contains(value)).collect();
        if !changed.is_empty() && client.rejection(&changed, &values).is_some() {
            return Err(Refusal::Rejects);
        }
        // A setting of the same name can have other limits after the edits.
        let is_new = |new: &SettingValue| {
            before.iter().all(|old| (old.setting.name, old.value) != (new.setting.name, new.value))
        };
        for value in changed.into_iter().filter(is_new) {
            // One text cannot stand for workers that need different values.
            if all.iter().any(|known: &SettingValue| known.setting == value.setting && *known != value) {
                return Err(Refusal::Lacks);
            }
            if !all.contains(&value) {
                all.push(value);
                texts.extend(client.texts(value).into_iter().next());
            }
        }
    }
    Ok((all, texts))
}

/// Adds the edits that the real product implies: a setting that the user leaves alone keeps its value, even if its key
/// depends on an edited one. Returns true if there are any.
fn keep_derived(edits: &mut Edits<'_>, after: &Scenario) -> bool {
    let is_edited: Vec<&str> = edits.client().map_or_else(Vec::new, |client| {
        client.settings().iter().map(|known| known.setting.key).filter(|key| edits.has_changed(key)).collect()
    });
    let missing = |old: &Client<'_>| {
        let Some(new) = after.worker.iter().find(|new| new.name == old.worker.name) else {
            return Vec::new();
        };
        let (before, new) = (old.settings(), Client::of(after, new));
        let values = new.settings();
        let derived = values.iter().filter(|known| known.setting.is_derived());
        let wanted = derived.filter_map(|now| {
            let was = *before.iter().find(|was| was.setting == now.setting).filter(|was| *was != now)?;
            Some(if is_edited.contains(&now.setting.key) { *now } else { was })
        });
        let keys = wanted.flat_map(|value| new.keys_of(value, &values));
        keys.filter(|(key, value)| new.duration(key) != Some(*value)).collect()
    };
    let count = edits.changes.len();
    for (key, value) in edits.client().as_ref().map(missing).unwrap_or_default() {
        let path = Path::of_setting(key, "");
        match Owner::Worker.keys().iter().map(|key| WorkerKey(key)).find(|key| path.is(*key)) {
            Some(of_worker) => edits.each_worker(of_worker, &|client| {
                missing(client)
                    .into_iter()
                    .find(|(own, _)| *own == key)
                    .map(|(_, value)| key_text(key, &text(value)))
            }),
            None => edits.set(&path, &text(value)),
        }
    }
    edits.changes.len() > count
}
