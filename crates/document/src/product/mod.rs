//! Facts about real products: their defaults, their settings, and the evidence for both.
//!
//! Each product is one file in the crate's folder `products`, which the build compiles to the constants of this
//! module. A worker has two: the preset of its client, and the lock service. Without a preset, the service's file
//! describes its usual client.
//!
//! ```
//! use document::Document;
//! use document::model::Client;
//!
//! let document = Document::parse(r#"
//!     version = 1
//!     title = "One worker"
//!     duration = "10s"
//!     lock = { kind = "redis", ttl = "30m" }
//!     worker = [{ name = "A", client = "laravel", program = [{ acquire = "job" }] }]
//! "#)?;
//! let scenario = document.scenario()?;
//! let client = Client::of(&scenario, &scenario.worker[0]);
//! assert_eq!(client.snippets(&client.settings())[0].text, "->withoutOverlapping(30)");
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

pub(crate) mod defaults;
mod evidence;
pub(crate) mod inherit;
mod omission;
mod preset;
mod settings;
mod syntax;

pub use actors::SecondAcquire;
use kernel::Span;

use self::defaults::{Defaults, OfLease, Target};
use self::evidence::Measured;
pub use self::evidence::{Evidence, EvidenceLevel};
use self::omission::Omission;
pub use self::omission::{FaultOn, Part};
pub use self::preset::Preset;
use self::settings::{Conversion, Renewal};
pub use self::settings::{Role, Setting, SettingValue, key_text};
use self::syntax::Form;
pub use self::syntax::SettingText;
pub use self::syntax::Snippet;
use crate::model::{Client, Deployment, FaultKind, Feature, Lock, LossAction, Tokens, Wait};
use format::advice::{RemedyKind, Sort};

#[expect(clippy::needless_update, reason = "a file can state all fields")]
mod generated {
    use crate::product::*;

    include!(concat!(env!("OUT_DIR"), "/products.rs"));
}
use self::generated::{DEFAULTS, PASS_TOKEN, PRESETS, SAMPLES, SERVICES, SIGNS};

/// A client library or a lock service.
#[derive(Debug)]
pub struct Product {
    /// Name for sentences. Empty for a service that is no particular product.
    pub title: &'static str,
    /// Versions that the model describes.
    pub version: &'static str,
    /// Files or documents from which the behavior was read.
    pub source: &'static str,
    /// Kinds of lock service, the most usual one first.
    pub services: &'static [&'static str],
    /// Name of the server, if it is another product than the one after which its kind is named; or empty.
    server: &'static str,
    /// True if that server is an SQL database.
    server_is_sql: bool,
    measured: Option<Measured>,
    not_modelled: &'static [Omission],
    /// Remedies that the product has and the model lacks.
    other_remedy: &'static [Omission],
    known: &'static [Question],
    /// An answer for each of the `services`; empty if the product's source has none.
    second_acquire: &'static [SecondAcquire],
    fixed_behavior: &'static [FixedBehavior],
    pub(crate) outdated: Option<Outdated>,
    setting: &'static [Setting],
    remedy: &'static [NamedRemedy],
}

/// A behavior of a client that the file of each product describes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Question {
    /// Renews the lease by itself.
    Renews,
    /// Tells the worker during its work that the lock is lost.
    ReportsLoss,
    /// Frees the lock only if the worker still holds it.
    ChecksOwner,
    /// Frees the lock after SIGTERM, without a handler in the user's code.
    ReleasesOnSigterm,
    /// Gives the work a fencing token.
    PassesToken,
}

/// A behavior of a library for which documents have no key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FixedBehavior {
    /// Ends the renewals for good when the lease has expired by the client's own clock.
    NeverRenewsExpiredLease,
    /// Finishes the current task after SIGTERM, and takes no other.
    FinishesTaskAfterSigterm,
    /// Ends the renewals for good when the client's wall clock has passed the end of the lease.
    NeverRenewsLeaseExpiredByWallClock,
    /// Sends all renewals to one server, also while that does not answer.
    StaysWithSilentServer,
    /// Sends a renewal however late it is, but does not retry it after an error once the lease has expired by its own clock.
    NeverRetriesExpiredLease,
    /// Deletes the key after it has released or lost the lock, unless another worker holds it. This only affects a
    /// LockIndex that is sent as a token.
    DeletesFreeKey,
    /// Fails a request at once when its connection is closed, and so does not wait for its long timeout.
    NoticesClosedConnection,
    /// Checks the owner of a Redis key in a renewal only if it does so in a release.
    RenewsAsItReleases,
    /// Renews and releases the row of any worker on its host.
    OwnsByHostName,
    /// Names the last revision that it knows in each renewal, so that all fail after one whose answer was lost.
    RenewsByRevision,
    /// Renews without a check of the owner by writing the key, whether it is free or another worker's.
    RenewsWithPut,
    /// Renews on a schedule of its own, so that a grant has only the rest of the last lease.
    RenewsBetweenGrants,
    /// Sends a rejected renewal eleven times, at the interval of its claims, before it reports the loss.
    RepeatsRejectedRenewal,
    /// Reads whether it holds the lock, and deletes it with a second request that has no condition.
    ComparesBeforeDelete,
}

/// Warning about a preset that describes an older version.
#[derive(Debug)]
pub(crate) struct Outdated {
    pub(crate) text: &'static str,
    /// Key of a worker with which the document chooses the behavior itself.
    pub(crate) unless: &'static str,
}

/// The way in which a product's users apply a remedy.
#[derive(Debug)]
pub(crate) struct NamedRemedy {
    kind: RemedyKind,
    pub(crate) sort: Sort,
    /// Name of the setting, command or version; or empty.
    pub(crate) name: &'static str,
    /// Replacement for the catalogue's phrase, or empty.
    pub(crate) phrase: &'static str,
    /// Kinds of lock service on which the product can do this; empty for all.
    pub(crate) on: &'static [&'static str],
    /// True if the product cannot do this, not even with a change of the user's code.
    pub(crate) is_impossible: bool,
    of_client: bool,
    write: &'static [(&'static Form, &'static str)],
}

impl Outdated {
    const EMPTY: Self = Self { text: "", unless: "" };
}

impl NamedRemedy {
    const EMPTY: Self = Self {
        kind: RemedyKind::Fence,
        sort: Sort::Setting,
        name: "",
        phrase: "",
        on: &[],
        is_impossible: false,
        of_client: false,
        write: &[],
    };
}

impl Product {
    const EMPTY: Self = Self {
        title: "",
        version: "",
        source: "",
        services: &[],
        server: "",
        server_is_sql: false,
        measured: None,
        not_modelled: &[],
        other_remedy: &[],
        known: &[],
        second_acquire: &[],
        fixed_behavior: &[],
        outdated: None,
        setting: &[],
        remedy: &[],
    };

    /// Returns the settings of the product, for all its lock services.
    pub const fn settings(&self) -> &'static [Setting] {
        self.setting
    }

    /// Returns false if the model assumes the answer: the product's source does not settle it, or leaves it to the
    /// user's code.
    pub fn is_known(&self, question: Question) -> bool {
        self.known.contains(&question)
    }

    /// Returns the file `services/any.toml`.
    fn any() -> &'static Self {
        SERVICES.iter().find(|product| product.title.is_empty()).unwrap_or(&Self::EMPTY)
    }
}

/// Returns true if a list of lock services, which is empty for all, includes that of a lock.
pub(crate) fn includes(services: &[&str], lock: &Lock) -> bool {
    services.is_empty() || services.contains(&lock.kind().name)
}

impl Product {
    /// Returns the product that a kind of service stands for.
    pub fn of_lock(lock: &Lock) -> &'static Self {
        SERVICES.iter().find(|product| product.services.contains(&lock.kind().name)).unwrap_or(&Self::EMPTY)
    }
}

impl Client<'_> {
    /// Returns the preset that the worker's key `client` names.
    pub fn preset(&self) -> Option<Preset> {
        self.worker.client
    }

    /// Returns true if the worker has this behavior of its library. A worker with its own handling of SIGTERM keeps that.
    pub fn has(&self, behavior: FixedBehavior) -> bool {
        let applies = match behavior {
            FixedBehavior::NeverRenewsExpiredLease
            | FixedBehavior::NeverRetriesExpiredLease
            | FixedBehavior::NeverRenewsLeaseExpiredByWallClock => self.renews,
            FixedBehavior::StaysWithSilentServer => self.renews && self.lock.nodes().len() > 1,
            FixedBehavior::DeletesFreeKey => {
                self.lock.mechanism().tokens == Tokens::InKey
                    && self.scenario.worker.iter().any(|worker| worker.send_token != Some(false))
            }
            FixedBehavior::ComparesBeforeDelete => self.worker.release_checks_owner != Some(false),
            FixedBehavior::RepeatsRejectedRenewal => self.renews && self.on_loss == LossAction::Report,
            FixedBehavior::RenewsByRevision => self.renews && self.renew.checks_owner != Some(false),
            FixedBehavior::RenewsWithPut => self.renews && self.renew.checks_owner == Some(false),
            FixedBehavior::RenewsBetweenGrants => self.renews && self.renew.first.is_some(),
            FixedBehavior::OwnsByHostName => {
                self.lock.is_database() && self.worker.identity.is_none() && self.on_same_host().count() > 1
            }
            FixedBehavior::RenewsAsItReleases => {
                self.lock.release().is_some()
                    && self.worker.release_checks_owner == Some(false)
                    && self.renew.checks_owner.is_none()
            }
            FixedBehavior::NoticesClosedConnection => self.retransmit,
            FixedBehavior::FinishesTaskAfterSigterm => {
                self.worker.shutdown.is_none() && self.worker.release_on_terminate == Some(false)
            }
        };
        applies && self.product().fixed_behavior.contains(&behavior)
    }

    /// Returns what happens if the worker acquires a lock that it holds.
    pub fn second_acquire(&self) -> SecondAcquire {
        let of = |product: &Product| {
            let nth = product.services.iter().position(|kind| *kind == self.lock.kind().name)?;
            product.second_acquire.get(nth).copied()
        };
        let stated =
            self.preset().map(Preset::product).and_then(of).or_else(|| of(Product::of_lock(&self.lock)));
        match stated.unwrap_or(SecondAcquire::Returns) {
            // The end of a transaction frees all its locks.
            _ if self.lock.connection().is_some_and(|connection| connection.ends_with_transaction) => {
                SecondAcquire::Returns
            }
            SecondAcquire::Waits
                if self.lock.has(Feature::GrantsToSameName) && self.worker.identity.is_some() =>
            {
                SecondAcquire::Returns
            }
            SecondAcquire::Waits if self.wait == Wait::Skip => SecondAcquire::Fails,
            answer => answer,
        }
    }

    /// Returns the product of the lock service, unless the preset brings its own server.
    fn server(&self) -> Option<&'static Product> {
        let has_own = self.preset().is_some_and(|preset| preset.server().is_some());
        (!has_own).then(|| Product::of_lock(&self.lock))
    }

    /// Returns the products whose settings the worker has, the most specific one first.
    fn products(&self) -> impl Iterator<Item = &'static Product> {
        self.preset().map(Preset::product).into_iter().chain(self.server()).chain([Product::any()])
    }

    /// Returns what the worker's products say about a remedy.
    pub(crate) fn named_remedy(&self, kind: RemedyKind) -> Option<&'static NamedRemedy> {
        let mut all = self.products().flat_map(|product| product.remedy);
        all.find(|named| named.kind == kind && !(named.of_client && self.preset().is_some()))
    }
}
