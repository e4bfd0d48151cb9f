//! Judges a configuration before it runs: settings that let a stale write through, and settings with
//! which a library cannot keep its promises.
//!
//! The rules look at settings only. Whether a certain fault does harm follows from a simulation.

mod claims;
mod clients;
mod services;
mod stores;
mod timing;

use kernel::Span;

use crate::advice::remedies::{Remedy, RemedyKind};
use crate::advice::risks::Risk;
use crate::document::Document;
use crate::edit::changes::ValueChange;
use crate::model::{Scenario, Store, Worker, requires_tokens};
pub use format::advice::{Level, Rule};
use format::base::{Path, Problem, skip_invalid};

/// A violation of a rule.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Finding {
    pub rule: Rule,
    /// Place and description.
    pub problem: Problem,
    /// Changes that resolve it. Empty if there is no simple one.
    pub fix: Vec<ValueChange>,
}

impl Document {
    /// Judges the settings. `scenario` is the result of reading this document.
    pub fn lint(&self, scenario: &Scenario) -> Vec<Finding> {
        let mut findings = Linter::run(self, scenario, Self::remedy_for).findings;
        let no_effect = |problem| Finding { rule: Rule::NoEffect, problem, fix: Vec::new() };
        findings.extend(self.unused(scenario).into_iter().map(no_effect));
        findings
    }

    /// Returns the findings of [`Self::lint`] that are errors, without their fixes. A program that needs only these is
    /// linked without the remedies.
    pub fn lint_errors(&self, scenario: &Scenario) -> Vec<Finding> {
        let no_remedy: FindRemedy = |_, _, _, _, _| None;
        let mut findings = Linter::run(self, scenario, no_remedy).findings;
        findings.retain(|finding| finding.rule.level() == Level::Error);
        findings
    }

    /// Returns the remedies of each finding that has a fix.
    pub fn remedies_of_findings(&self, scenario: &Scenario) -> Vec<Vec<Remedy>> {
        Linter::run(self, scenario, Self::remedy_for).remedies
    }
}

/// The type of [`Document::remedy_for`].
type FindRemedy = fn(&Document, &Scenario, RemedyKind, Option<Span>, Option<&str>) -> Option<Remedy>;

struct Linter<'a> {
    document: &'a Document,
    scenario: &'a Scenario,
    find_remedy: FindRemedy,
    findings: Vec<Finding>,
    remedies: Vec<Vec<Remedy>>,
}

impl<'a> Linter<'a> {
    fn run(document: &'a Document, scenario: &'a Scenario, find_remedy: FindRemedy) -> Self {
        let mut linter = Self { document, scenario, find_remedy, findings: Vec::new(), remedies: Vec::new() };
        linter.stores();
        linter.timing();
        linter.services();
        linter.claims();
        linter.clients();
        linter
    }

    fn remedy(&self, kind: RemedyKind, duration: Option<Span>, only: Option<&str>) -> Option<Remedy> {
        (self.find_remedy)(self.document, self.scenario, kind, duration, only)
    }

    /// Adds a finding. Its fix applies the remedies to the worker, store or sweeper at `path`, and is left
    /// out if the document does not allow it.
    fn find(&mut self, rule: Rule, path: &Path, text: String, remedies: &[RemedyKind]) {
        self.find_with(rule, path, text, remedies, None);
    }

    /// Adds the findings of the risky settings in a table, such as `lock` or `worker.A`.
    fn find_risks<T>(&mut self, table: &Path, risks: Vec<Risk<T>>) {
        for Risk { key, warning, remedy, .. } in risks {
            if let Some((rule, text)) = warning {
                self.find(rule, &table.join(key), text, remedy.map(|(kind, _)| kind).as_slice());
            }
        }
    }

    /// Adds a finding whose remedy has a duration.
    fn find_with(
        &mut self,
        rule: Rule,
        path: &Path,
        text: String,
        kinds: &[RemedyKind],
        duration: Option<Span>,
    ) {
        let only = path.owner().is_named().then(|| path.name());
        let remedy = |kind: &RemedyKind| self.remedy(*kind, duration, only);
        let remedies: Vec<Remedy> = kinds.iter().filter_map(remedy).collect();
        let mut fix: Vec<_> = remedies.iter().flat_map(|remedy| remedy.changes.iter().cloned()).collect();
        if !fix.is_empty() && skip_invalid(self.document.scenario_with(&fix)).is_some() {
            self.remedies.push(remedies);
        } else {
            fix.clear();
        }
        self.findings.push(Finding { rule, problem: self.document.problem_at(path, text, None), fix });
    }

    /// Returns the lock that protects a store.
    fn lock_of(&self, store: &'a Store) -> Option<&'a str> {
        store.lock.as_deref().or_else(|| self.scenario.locks().first().copied())
    }

    /// Returns the workers that write to a store.
    fn writers(&self, store: &'a Store) -> impl Iterator<Item = &'a Worker> {
        let writes = |worker: &&Worker| worker.jobs().iter().any(|job| job.store == store.name);
        self.scenario.worker.iter().filter(writes)
    }

    /// Returns the workers that write to a store under its lock. With fewer than two of them, nobody
    /// can take over.
    fn holders(&self, store: &'a Store) -> Vec<&'a Worker> {
        let lock = self.lock_of(store);
        let acquires = |worker: &&Worker| lock.is_some_and(|lock| worker.locks().contains(&lock));
        self.writers(store).filter(acquires).collect()
    }
}
