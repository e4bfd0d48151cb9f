//! The catalogue of remedies: changes that a user can make to a lock, its clients and its stores.
//!
//! An entry says when it applies and what it edits. Only a simulation shows whether it helps.
//!
//! ```
//! use document::Document;
//! use document::remedies::{RemedyKind, Sort};
//!
//! let document = Document::parse(r#"
//!     version = 1
//!     title = "One worker"
//!     duration = "10s"
//!     lock = { kind = "redis", ttl = "1m" }
//!     worker = [{ name = "A", client = "shedlock", program = [{ acquire = "job" }] }]
//! "#)?;
//! let renew = document.remedy(&document.scenario()?, RemedyKind::Renew, None).ok_or("it renews")?;
//! assert_eq!((renew.sort, renew.setting), (Sort::CodeChange, Some("KeepAliveLockProvider")));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod catalogue;
mod durations;
mod edits;
mod operations;
mod product;
mod programs;
mod regions;
mod settings;
mod stores;

use kernel::Span;

use self::edits::Edits;
use self::product::{Fitted, Refusal};
pub use self::settings::has_no_token;
pub(super) use self::stores::can_have_fence;
use crate::document::Document;
use crate::edit::changes::ValueChange;
use crate::model::{Scenario, Worker};
use crate::product::SettingText;
use crate::text::{join_words, length, rounded_length};
pub use format::advice::{Aim, RemedyKind, Role, Sort};
use format::base::{LockKey, Problem, WorkerKey};

/// An entry of the catalogue, with its edits for one document.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Remedy {
    pub kind: RemedyKind,
    /// Noun phrase: "a lease of 20 s".
    pub phrase: String,
    /// Imperative: "raise the lease to 20 s".
    pub action: String,
    pub sort: Sort,
    /// Name of the setting in the library or server, or the version to upgrade to.
    pub setting: Option<&'static str>,
    /// Changes for [`Document::set`], in order.
    pub changes: Vec<ValueChange>,
    /// Round values that a search can try for the remedy's duration, the smallest change first. Empty
    /// if it has no duration.
    pub durations: Vec<Span>,
    /// True if it moves a duration toward the usual value, so that the current value is a
    /// likely cause.
    pub is_toward_default: bool,
    /// Every setting that it changes, as the product takes it.
    pub texts: Vec<SettingText>,
}

impl Remedy {
    /// Applies the changes to a document.
    ///
    /// # Errors
    /// If the remedy was made for another document, so that a path is unknown.
    pub fn apply(&self, document: &mut Document) -> Result<(), Problem> {
        self.changes.iter().try_for_each(|change| document.set(&change.path, &change.value))
    }
}

impl Document {
    /// Returns the remedies that apply, in the order of the catalogue. `scenario` is that of the
    /// document. Some changes can make the document invalid.
    pub fn remedies(&self, scenario: &Scenario) -> Vec<Remedy> {
        RemedyKind::ALL.iter().filter_map(|kind| self.remedy(scenario, *kind, None)).collect()
    }

    /// Returns a remedy if it applies, and if the workers' product has its settings. Without `duration`, it has the
    /// first of [`Remedy::durations`]. If the product rejects a duration, it has the next one that is accepted.
    pub fn remedy(&self, scenario: &Scenario, kind: RemedyKind, duration: Option<Span>) -> Option<Remedy> {
        self.remedy_for(scenario, kind, duration, None)
    }

    /// Returns a remedy that edits no worker, store or sweeper other than `only` and its copies.
    pub(super) fn remedy_for(
        &self,
        scenario: &Scenario,
        kind: RemedyKind,
        duration: Option<Span>,
        only: Option<&str>,
    ) -> Option<Remedy> {
        let attempt = |duration| {
            let mut edits = Edits::new(self, scenario, duration, only);
            catalogue::edit(kind, &mut edits);
            let fitted =
                if edits.changes.is_empty() { Err(Refusal::Lacks) } else { product::fit(kind, &mut edits) };
            (edits, fitted)
        };
        let (mut edits, mut fitted) = attempt(duration);
        let mut durations = edits.durations.clone();
        while matches!(fitted, Err(Refusal::Rejects)) {
            let rejected = edits.duration?;
            durations.retain(|next| *next != rejected && (*next > rejected) == edits.is_ascending);
            (edits, fitted) = attempt(Some(*durations.first()?));
        }
        let Fitted { sort, name: setting, phrase, texts } = fitted.ok()?;
        let Edits { changes, duration, stores, is_toward_default, .. } = edits;
        let duration = duration.unwrap_or_default();
        let is_in_minutes = duration.as_micros().is_multiple_of(60_000_000);
        let duration = if is_in_minutes { rounded_length(duration) } else { length(duration) };
        let changes_tick = changes.iter().any(|change| change.target().is(LockKey::TICK));
        let (phrase, action) = match (kind, scenario.lock.connection()) {
            (RemedyKind::Renew, Some(_)) => {
                ("checks of the connection while the work lasts", "check the connection while the work lasts")
            }
            (RemedyKind::RenewSooner, Some(_)) => {
                ("a check of the connection every {duration}", "check the connection every {duration}")
            }
            (RemedyKind::HoldLonger, _) if changes[0].target().is(WorkerKey::HOLD_AT_LEAST) => {
                ("a lock that is kept for at least {duration}", "keep the lock for at least {duration}")
            }
            (RemedyKind::LongerLease | RemedyKind::ShorterLease, _) if changes_tick => (
                "a lease of {duration}, with a tickTime that allows it",
                "set the lease to {duration}, and the servers' tickTime to allow it",
            ),
            _ => phrase
                .map(|of_product| (of_product, "use {phrase}"))
                .or_else(|| stores::words(kind, scenario, &stores))
                .unwrap_or((kind.phrase(), kind.action())),
        };
        let [phrase, action] = [phrase, action].map(|text| {
            let text = text.replace("{phrase}", phrase).replace("{duration}", &duration);
            text.replace("{stores}", &join_words(&stores, "and"))
        });
        Some(Remedy { kind, phrase, action, sort, setting, changes, durations, is_toward_default, texts })
    }

    /// Returns true if a worker states a key itself, or inherits it from one that does.
    pub fn states(&self, worker: &Worker, key: &str) -> bool {
        self.stated_at(&worker.name, key).is_some()
    }
}
