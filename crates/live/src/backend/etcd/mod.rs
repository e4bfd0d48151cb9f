//! etcd, through its JSON API.

mod api;
mod client;
mod observer;

use anyhow::{Result, ensure};
use async_trait::async_trait;
use servers::etcd::Member;
use servers::{Program, reserve_address};

use super::interface::{Access, Backend, Caller, LockClient, Observer};
use crate::connection::{Address, Protocol};
use crate::machine::{data, programs};

#[async_trait(?Send)]
impl Backend for locks::etcd::Settings {
    fn protocol(&self) -> Protocol {
        Protocol::Etcd
    }

    fn servers(&self) -> Result<Vec<(Program, Address)>> {
        let path = programs::find(&["etcd"], "https://etcd.io/docs/latest/install")?;
        let heartbeat = self.heartbeat.map_or(100, |heartbeat| heartbeat.0.as_micros() / 1_000);
        let election = self.election_timeout.map_or(1_000, |timeout| timeout.0.as_micros() / 1_000);
        ensure!(election >= 5 * heartbeat, "lock.election_timeout: etcd requires at least five heartbeats");
        let timing = [format!("--heartbeat-interval={heartbeat}"), format!("--election-timeout={election}")];
        let member = |name: &String| {
            Ok(Member { name: name.clone(), client: reserve_address()?, peer: reserve_address()? })
        };
        let members: Vec<Member> = self.nodes.iter().map(member).collect::<Result<_>>()?;
        let server = |member: &Member| {
            let program = servers::etcd::server(&path, member, &members, &data::folder(&member.name)?);
            Ok((program.args(&timing), Address::new(Protocol::Etcd, member.client.to_string())))
        };
        members.iter().map(server).collect()
    }

    async fn client(&self, access: Access, caller: Caller) -> Result<Box<dyn LockClient>> {
        Ok(Box::new(client::Client::connect(access, caller).await?))
    }

    async fn observer(&self, access: Access, is_shared: bool) -> Result<Box<dyn Observer>> {
        Ok(Box::new(observer::Cluster::new(self.clone(), access, is_shared)?))
    }
}
