//! The presets that the key `client` can name, and the one that a worker has.

use kernel::Span;

use super::{EXTENDED, PASS_TOKEN, PRESETS, Product, Role, SAMPLES, SIGNS, Setting};
use crate::model::{Library, PresetName, Scenario, Worker};

/// A file in `products` that describes a client. Unlike [`Library`], the list of presets can grow.
///
/// Reading a document expands a preset into the keys of its workers and its lock. [`Worker::client`] then has the
/// preset's [library](Self::library), if any, and [`Scenario::preset_of`] the preset itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Preset(pub(crate) PresetName);

impl Preset {
    /// Returns all presets. Those of [`Library::ALL`] come first.
    pub fn all() -> impl DoubleEndedIterator<Item = Self> {
        PresetName::ALL.into_iter().map(Self)
    }

    pub fn named(name: &str) -> Option<Self> {
        Self::all().find(|preset| preset.name() == name)
    }

    pub const fn of(library: Library) -> Self {
        Self(PresetName::ALL[library as usize])
    }

    /// Returns the name that documents and reports use.
    pub const fn name(self) -> &'static str {
        self.0.name()
    }

    /// Returns the library that the preset is or extends.
    pub const fn library(self) -> Option<Library> {
        let index = self.index();
        if index < Library::ALL.len() { Some(Library::ALL[index]) } else { EXTENDED[index] }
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

    pub(super) const fn index(self) -> usize {
        self.0 as usize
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

/// The methods are those of the library's [`Preset`].
impl Library {
    pub const fn product(self) -> &'static Product {
        Preset::of(self).product()
    }

    pub const fn services(self) -> &'static [&'static str] {
        Preset::of(self).services()
    }

    /// Returns the source of the behavior.
    pub const fn source(self) -> &'static str {
        self.product().source
    }

    pub const fn passes_token(self) -> bool {
        Preset::of(self).passes_token()
    }

    pub const fn sample(self) -> &'static str {
        Preset::of(self).sample()
    }

    pub const fn signs(self) -> &'static [&'static str] {
        Preset::of(self).signs()
    }

    pub const fn ttl_min(self) -> Option<Span> {
        Preset::of(self).ttl_min()
    }

    pub const fn ttl_max(self) -> Option<Span> {
        Preset::of(self).ttl_max()
    }
}

/// Returns the entry of [`Scenario::spelling`] with the name of a worker's preset. No document can state it.
fn spelling_key(worker: &str) -> String {
    format!("client of {worker}")
}

impl Scenario {
    /// Returns the preset that the key `client` of one of the scenario's workers names.
    pub fn preset_of(&self, worker: &Worker) -> Option<Preset> {
        let library = worker.client.map(Preset::of);
        if self.spelling.is_empty() {
            return library;
        }
        let recorded = self.spelling.get(&spelling_key(&worker.name)).and_then(|name| Preset::named(name));
        // A program can have given the worker another library since.
        recorded.filter(|preset| preset.library() == worker.client).or(library)
    }

    /// Returns true if any worker has a preset.
    pub fn has_preset(&self) -> bool {
        self.worker.iter().any(|worker| self.preset_of(worker).is_some())
    }

    /// Returns true if a worker sends no token because its preset gives it none.
    pub fn lacks_token(&self, worker: &Worker) -> bool {
        worker.send_token == Some(false)
            && self.preset_of(worker).is_some_and(|preset| !preset.passes_token())
    }

    /// Returns the [server](Preset::server) of the first worker with a preset.
    pub fn own_server(&self) -> Option<&'static str> {
        self.worker.iter().find_map(|worker| self.preset_of(worker))?.server()
    }

    /// Records the preset of a worker, if [`Worker::client`] cannot hold it.
    pub(super) fn record_preset(&mut self, worker: &str, preset: Preset) {
        if preset.library().map(Preset::of) != Some(preset) {
            self.spelling.insert(spelling_key(worker), preset.name().to_owned());
        }
    }
}
