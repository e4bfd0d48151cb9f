//! The links and the clocks of a document, for the hosts of an experiment.
//!
//! An experiment gives each process a host of its own name, with the clocks and the links of its host in the document.

use document::model::Host;
use document::{Chance, SignedDur, Table, Value};
use kernel::Span;

use super::configuration::{Configuration, Party, without};
use super::program::string;

/// A host of an experiment.
#[derive(Clone, Copy)]
pub(super) struct Place<'a> {
    pub(super) name: &'a str,
    /// Host in the document; `None` for a process that the experiment adds.
    pub(super) origin: Option<&'a str>,
}

impl Configuration {
    pub(super) fn places(&self, with_stores: bool) -> Vec<Place<'_>> {
        let stores = self.scenario.store.iter();
        let stores = stores.filter(|store| with_stores && self.writes.names().any(|name| name == store.name));
        let stores = stores.flat_map(|store| std::iter::once(&store.name).chain(store.journal_nodes()));
        let of_name = |name| Place { name, origin: Some(self.host_of(name)) };
        let parties = self.parties().filter(|_| !self.is_leadership()).map(|party| {
            let is_copy = party.name != party.resolved.name;
            Place { name: &party.name, origin: (!is_copy).then(|| self.host_of(&party.name)) }
        });
        parties.chain(self.scenario.lock.nodes().iter().chain(stores).map(|name| of_name(name))).collect()
    }

    /// Returns the host in the document that the name of a process or a host stands for.
    fn host_of<'a>(&'a self, name: &'a str) -> &'a str {
        let mut workers = self.scenario.worker.iter();
        let worker = workers.find(|worker| worker.name == name || worker.sidecar.as_deref() == Some(name));
        let of_worker = worker.map(|worker| worker.host.as_deref().unwrap_or(&worker.name));
        let of_store = || self.scenario.store.iter().find(|store| store.name == name)?.host.as_deref();
        of_worker.or_else(of_store).unwrap_or(name)
    }

    /// Returns the hosts of the document whose clocks are wrong from the start.
    pub(super) fn wrong_clocks(&self) -> impl Iterator<Item = &Host> {
        self.scenario
            .host
            .iter()
            .filter(|host| host.wall_offset != SignedDur::default() || host.drift_ppm != 0)
    }

    /// Returns the time that a worker's clock counts in this much true time.
    pub(super) fn on_clock_of(&self, party: &Party, time: Span) -> Span {
        let host = party.keys.get("host").and_then(Value::as_str).unwrap_or(&party.name);
        let is_own = |clock: &&Host| {
            self.places(false).iter().any(|place| place.name == host && place.origin == Some(&clock.name))
        };
        let rate = self.wrong_clocks().find(is_own).map(|clock| (1_000_000 + clock.drift_ppm).unsigned_abs());
        rate.map_or(time, |rate| time.scaled(rate.into(), 1_000_000))
    }

    pub(super) fn loses_packets(&self) -> bool {
        let network = &self.scenario.network;
        network.link.iter().filter_map(|link| link.loss).chain([network.loss]).any(is_possible)
    }

    /// Returns true if all clocks of the document are right, and its network delivers each message once.
    pub(super) fn has_plain_surroundings(&self) -> bool {
        let network = &self.scenario.network;
        let mut duplicates = network.link.iter().filter_map(|link| link.duplicate).chain([network.duplicate]);
        self.wrong_clocks().next().is_none() && !self.loses_packets() && !duplicates.any(is_possible)
    }

    /// Returns the items of the list `host`.
    pub(super) fn hosts(&self, with_stores: bool) -> Vec<Table> {
        let table = |place: Place<'_>| {
            let host = self.wrong_clocks().find(|host| Some(&*host.name) == place.origin)?;
            let keys = [
                ("name", string(place.name)),
                ("wall_offset", string(&host.wall_offset.to_string())),
                ("drift_ppm", Value::Integer(host.drift_ppm.into())),
            ];
            Some(keys.into_iter().map(|(key, value)| (key.to_owned(), value)).collect())
        };
        self.places(with_stores).into_iter().filter_map(table).collect()
    }

    /// Returns the section `network`. It has no packet loss, with which any figure can be exceeded.
    pub(super) fn network(&self, with_stores: bool) -> Table {
        let places = self.places(with_stores);
        let ends = |name: &str| -> Vec<Value> {
            if ["workers", "lock", "others"].contains(&name) || (name == "stores" && with_stores) {
                return vec![string(name)];
            }
            let there = places.iter().filter(|place| place.origin == Some(self.host_of(name)));
            there.map(|place| string(place.name)).collect()
        };
        let link = |link: &Value| {
            let mut link = without(link.as_table()?, &["loss"]);
            for end in ["from", "to"] {
                let names = link.get(end)?;
                let names = names.as_array().unwrap_or(std::slice::from_ref(names)).iter();
                let names: Vec<Value> = names.filter_map(Value::as_str).flat_map(ends).collect();
                link.insert(end, Value::Array(Some(names).filter(|names| !names.is_empty())?));
            }
            Some(Value::Table(link))
        };
        let mut network = without(&self.network, &["loss"]);
        if let Some(links) = self.network.get("link").and_then(Value::as_array) {
            network.insert("link", Value::Array(links.iter().filter_map(link).collect()));
        }
        network
    }
}

fn is_possible(chance: Chance) -> bool {
    chance != Chance::default()
}
