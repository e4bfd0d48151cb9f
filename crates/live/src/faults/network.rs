//! The network between the workers and the servers.

use std::collections::BTreeMap;

use actors::Actor;
use anyhow::Result;
use kernel::{HostId, Plan};
use tokio::sync::watch;

use super::proxy::{self, Link, Links};
use super::schedule::Faults;
use crate::connection::Address;

/// The links between all hosts.
pub(crate) struct Network {
    /// Properties of each link while no fault affects it.
    usual: BTreeMap<(HostId, HostId), Link>,
    now: BTreeMap<(HostId, HostId), watch::Sender<Link>>,
}

impl Network {
    pub(crate) fn new(plan: &Plan<Actor>) -> Self {
        let hosts = || (0..plan.hosts().len() as u16).map(HostId);
        let usual: BTreeMap<_, _> = hosts()
            .flat_map(|from| hosts().map(move |to| (from, to)))
            .map(|(from, to)| ((from, to), Link::usual(plan.link_between(from, to))))
            .collect();
        let now = usual.iter().map(|(pair, link)| (*pair, watch::Sender::new(*link))).collect();
        Self { usual, now }
    }

    /// Opens a proxy between a client and a server, and returns the server's address by way of it. Without the
    /// server's host, no fault disturbs it.
    pub(crate) async fn open(
        &self,
        address: &Address,
        client: HostId,
        server: Option<HostId>,
    ) -> Result<Address> {
        let server = server.unwrap_or(client);
        let link = |from, to| self.now[&(from, to)].subscribe();
        let links = Links { there: link(client, server), back: link(server, client) };
        Ok(address.at(proxy::open(&address.server, address.users, links).await?))
    }

    /// Applies the faults that are active now.
    pub(crate) fn update(&self, faults: &Faults<'_>) {
        for (pair, link) in &self.now {
            let now = faults.link(self.usual[pair], *pair);
            link.send_if_modified(|link| std::mem::replace(link, now) != now);
        }
    }
}
