//! Remedies that need no search, and their opposites, as switches of a document.

use kernel::Span;

use crate::advice::remedies::{Remedy, RemedyKind, Role};
use crate::document::Document;
use crate::edit::changes::ValueChange;
use crate::model::{Fault, FenceSwitch, Scenario, Store};
use crate::text::possessive;
use format::base::{LockKey, Path, StoreKey, WorkerKey};

/// Protection that a document can turn on or off.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Protection {
    /// Noun phrase: "a fence at billing", or "billing's fence off".
    pub phrase: String,
    pub effect: ProtectionEffect,
    /// Changes for [`Document::set`], in order.
    pub changes: Vec<ValueChange>,
}

/// Effect of changing a protection.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ProtectionEffect {
    /// Prevents damage, alone or with another protection.
    Prevents,
    /// Prevents damage by faults up to a certain length.
    RaisesLimit,
    /// Removes a protection.
    Removes,
}

impl Protection {
    fn new(phrase: impl Into<String>, effect: ProtectionEffect, path: String, value: &str) -> Self {
        let changes = vec![ValueChange { path, value: value.to_owned() }];
        Self { phrase: phrase.into(), effect, changes }
    }
}

use ProtectionEffect::{Prevents, RaisesLimit, Removes};

impl Document {
    /// Returns the protections that can be turned on or off, with the smallest change first.
    /// `scenario` is that of the document. Some changes can make the document invalid.
    pub fn protections(&self, scenario: &Scenario) -> Vec<Protection> {
        let remedy = |kind, duration, only| self.remedy_for(scenario, kind, duration, only).map(turned_on);
        let corrections = RemedyKind::ALL.iter().filter(|kind| kind.role() == Role::Correction);
        let mut all: Vec<_> = corrections.filter_map(|kind| remedy(*kind, None, None)).collect();
        let no_bump = without_bump(scenario);
        all.retain(|one| no_bump.as_ref().is_none_or(|off| off.changes[0].path != one.changes[0].path));
        for store in &scenario.store {
            for kind in [RemedyKind::Fence, RemedyKind::IdempotencyKeys] {
                all.extend(remedy(kind, None, Some(&store.name)));
            }
            all.extend(without_fence(store));
        }
        let fifth = Span::from_micros(scenario.lock.granted_ttl().as_micros() / 5);
        if fifth > Span::ZERO {
            all.extend(without_margin(scenario).or_else(|| remedy(RemedyKind::Margin, Some(fifth), None)));
        }
        all.extend(remedy(RemedyKind::Counter, None, None));
        all.extend(no_bump);
        all
    }
}

fn turned_on(Remedy { kind, phrase, changes, .. }: Remedy) -> Protection {
    Protection { phrase, effect: if kind.role() == Role::Duration { RaisesLimit } else { Prevents }, changes }
}

fn without_fence(store: &Store) -> Option<Protection> {
    let (phrase, path) =
        (format!("{} fence off", possessive(&store.name)), Path::store(&store.name, StoreKey::KIND));
    (store.has_fence_switch(FenceSwitch::On))
        .then(|| Protection::new(phrase, Removes, path.into(), FenceSwitch::Off.kind().name()))
}

fn without_margin(scenario: &Scenario) -> Option<Protection> {
    let with =
        scenario.worker.iter().filter(|worker| worker.margin.is_some_and(|margin| margin.0 > Span::ZERO));
    let changes: Vec<_> =
        with.map(|worker| ValueChange::new(Path::worker(&worker.name, WorkerKey::MARGIN), "0s")).collect();
    (!changes.is_empty()).then(|| Protection {
        phrase: "no safety margin".to_owned(),
        effect: Removes,
        changes,
    })
}

/// Returns the change to a restore that does not bump the revision, from which the tokens come.
fn without_bump(scenario: &Scenario) -> Option<Protection> {
    let is_restored =
        scenario.fault.iter().any(|fault| fault.enabled() && matches!(fault, Fault::Restore(_)));
    let phrase = "a restore that does not bump the revision";
    (is_restored && scenario.lock.is_on(LockKey::RESTORE_BUMP))
        .then(|| Protection::new(phrase, Removes, Path::lock(LockKey::RESTORE_BUMP).into(), "0"))
}
