//! The presets that the key `client` can name. The build makes a variant of [`Preset`] for each file in `products`.
//!
//! Reading a document expands a preset into the keys of its workers and its lock.

use kernel::Span;

use super::{PASS_TOKEN, PRESETS, Product, Role, SAMPLES, SIGNS, Setting};
use crate::model::Scenario;

include!(concat!(env!("OUT_DIR"), "/preset.rs"));

impl Preset {
    /// Returns all presets, in the order in which lists show them.
    pub fn all() -> impl DoubleEndedIterator<Item = Self> {
        Self::ALL.into_iter()
    }

    pub fn named(name: &str) -> Option<Self> {
        Self::all().find(|preset| preset.name() == name)
    }

    /// Returns the product that the preset describes.
    pub const fn product(self) -> &'static Product {
        &PRESETS[self.index()]
    }

    /// Returns the lock services that the product uses, or that stand for its server.
    pub const fn services(self) -> &'static [&'static str] {
        self.product().services
    }

    /// Returns the name of the product's server if the kind of lock only stands for it, such as "MongoDB".
    pub fn server(self) -> Option<&'static str> {
        Some(self.product().server).filter(|server| !server.is_empty())
    }

    /// Returns false if the work cannot get a fencing token, even from a lock service that issues one.
    pub const fn passes_token(self) -> bool {
        PASS_TOKEN[self.index()]
    }

    /// Returns the name of the file with sample code; empty if there is none.
    pub const fn sample(self) -> &'static str {
        SAMPLES[self.index()]
    }

    /// Returns words in lower case by which a log or a configuration shows this product.
    pub const fn signs(self) -> &'static [&'static str] {
        SIGNS[self.index()]
    }

    /// Returns the shortest lease that the product takes by default, if it has a limit of its own.
    pub const fn ttl_min(self) -> Option<Span> {
        self.lease().least
    }

    /// Returns the longest lease that the product's service can grant, if it has a limit of its own.
    pub const fn ttl_max(self) -> Option<Span> {
        if self.lease().limited_by.is_empty() { self.lease().most } else { None }
    }

    /// Returns true if the preset's server is an SQL database, which usually has an asynchronous standby.
    pub(crate) fn can_have_standby(self) -> bool {
        self.server().is_none() || self.product().server_is_sql
    }

    pub(super) const fn index(self) -> usize {
        self as usize
    }

    const fn lease(self) -> &'static Setting {
        let mut settings = self.product().setting;
        while let [first, rest @ ..] = settings {
            if matches!(first.role, Some(Role::Lease)) {
                return first;
            }
            settings = rest;
        }
        &Setting::EMPTY
    }
}

impl Scenario {
    /// Returns true if any worker has a preset.
    pub fn has_preset(&self) -> bool {
        self.worker.iter().any(|worker| worker.client.is_some())
    }

    /// Returns the [server](Preset::server) of the first worker with a preset.
    pub fn own_server(&self) -> Option<&'static str> {
        self.worker.iter().find_map(|worker| worker.client)?.server()
    }
}
