//! ZooKeeper.

mod client;
mod names;
mod observer;

use anyhow::Result;
use async_trait::async_trait;
use servers::zookeeper::Member;
use servers::{Program, reserve_address};

use super::interface::{Access, Backend, Caller, LockClient, Observer};
use crate::connection::{Address, Protocol};
use crate::machine::{data, programs};

#[async_trait(?Send)]
impl Backend for locks::zookeeper::Settings {
    fn protocol(&self) -> Protocol {
        Protocol::ZooKeeper
    }

    fn servers(&self) -> Result<Vec<(Program, Address)>> {
        // The second name is Homebrew's.
        let path =
            programs::find(&["zkServer.sh", "zkServer"], "https://zookeeper.apache.org/releases.html")?;
        let member = |_| {
            Ok(Member {
                client: reserve_address()?,
                peer: reserve_address()?,
                election_port: reserve_address()?.port(),
            })
        };
        let members: Vec<Member> = self.nodes.iter().map(member).collect::<Result<_>>()?;
        let settings = format!("tickTime={}\n", self.tick.0.as_micros() / 1_000);
        let server = |(index, name): (usize, &String)| {
            let script = Program::new(name, &path, &data::folder(name)?).args(["start-foreground"]);
            let address = Address::new(Protocol::ZooKeeper, members[index].client.to_string());
            Ok((servers::zookeeper::server(script, index, &members, &settings)?, address))
        };
        self.nodes.iter().enumerate().map(server).collect()
    }

    async fn client(&self, access: Access, caller: Caller) -> Result<Box<dyn LockClient>> {
        Ok(Box::new(client::Client::new(access, caller.name)))
    }

    async fn observer(&self, access: Access, is_shared: bool) -> Result<Box<dyn Observer>> {
        Ok(Box::new(observer::Ensemble::connect(access, self.token, is_shared).await?))
    }
}
