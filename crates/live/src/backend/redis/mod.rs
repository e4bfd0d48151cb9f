//! Redis and Valkey.

mod client;
mod connection;
mod names;
mod observer;

use anyhow::{Context as _, Result};
use async_trait::async_trait;
use locks::redis::{Persistence, RedisToken, Settings};
use servers::{Program, reserve_address};

use self::connection::Connection;
use super::interface::{Access, Backend, Caller, LockClient, Observer};
use crate::connection::{Address, Protocol};
use crate::machine::{data, programs};

#[async_trait(?Send)]
impl Backend for Settings {
    fn protocol(&self) -> Protocol {
        Protocol::Redis
    }

    fn servers(&self) -> Result<Vec<(Program, Address)>> {
        let install = "https://redis.io/docs/latest/operate/oss_and_stack/install";
        let path = programs::find(&["redis-server", "valkey-server"], install)?;
        let (name, address) = (self.nodes.first().context("no server")?, reserve_address()?);
        let (file, sync) = match self.persistence {
            Persistence::None => ("no", "no"),
            Persistence::Everysec => ("yes", "everysec"),
            Persistence::Always => ("yes", "always"),
        };
        let program = servers::redis::server(name, &path, address, &data::folder(name)?);
        let program = program.args(["--save", "", "--appendonly", file, "--appendfsync", sync]);
        Ok(vec![(program, Address::new(Protocol::Redis, address.to_string()))])
    }

    async fn client(&self, access: Access, caller: Caller) -> Result<Box<dyn LockClient>> {
        Ok(Box::new(client::Client::new(access, caller.names, self.token == RedisToken::Counter)?))
    }

    async fn observer(&self, access: Access, _is_shared: bool) -> Result<Box<dyn Observer>> {
        let counter = (self.token == RedisToken::Counter).then_some(self.initial_counter);
        Ok(Box::new(observer::Server { connection: Connection::new(access.first()?)?, counter }))
    }
}
