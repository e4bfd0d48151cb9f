//! A connection to Redis.

use std::collections::BTreeMap;

use anyhow::{Result, anyhow};
use redis::Script;
use redis::aio::MultiplexedConnection;
use tokio::sync::Mutex;

use crate::connection::Address;

/// A connection that is opened when it is needed, and again after an error.
pub(super) struct Connection {
    client: redis::Client,
    open: Mutex<Option<MultiplexedConnection>>,
}

impl Connection {
    pub(super) fn new(address: &Address) -> Result<Self> {
        let client = redis::Client::open(format!("redis://{}", address.after_scheme())).map_err(in_words)?;
        Ok(Self { client, open: Mutex::new(None) })
    }

    async fn get(&self) -> Result<MultiplexedConnection> {
        let mut open = self.open.lock().await;
        if let Some(open) = &*open {
            return Ok(open.clone());
        }
        // The workers have timeouts of their own.
        let config =
            redis::AsyncConnectionConfig::new().set_response_timeout(None).set_connection_timeout(None);
        let connection = self.client.get_multiplexed_async_connection_with_config(&config).await;
        Ok(open.insert(connection.map_err(in_words)?).clone())
    }

    async fn closes_after<T>(&self, result: redis::RedisResult<T>) -> Result<T> {
        if result.as_ref().is_err_and(redis::RedisError::is_unrecoverable_error) {
            *self.open.lock().await = None;
        }
        result.map_err(in_words)
    }

    pub(super) async fn run(&self, script: &str, keys: &[String], arguments: &[String]) -> Result<i64> {
        let mut connection = self.get().await?;
        let result = Script::new(script).key(keys).arg(arguments).invoke_async(&mut connection).await;
        self.closes_after(result).await
    }

    pub(super) async fn ask<T: redis::FromRedisValue>(&self, command: &[&str]) -> Result<T> {
        let mut connection = self.get().await?;
        let result = redis::Cmd::new().arg(command).query_async(&mut connection).await;
        self.closes_after(result).await
    }

    /// Returns the properties of the server. Unlike `INFO`, the command needs no rights. There are no properties if the
    /// server does not know it, as before Redis 6.
    pub(super) async fn hello(&self) -> Result<BTreeMap<String, redis::Value>> {
        let mut connection = self.get().await?;
        let result = redis::cmd("HELLO").arg(2).query_async(&mut connection).await;
        let is_unknown = result.as_ref().is_err_and(|error| error.code() == Some("ERR"));
        if is_unknown {
            return Ok(BTreeMap::new());
        }
        self.closes_after(result).await
    }
}

/// Returns the error without its source, which its text contains already.
fn in_words(error: redis::RedisError) -> anyhow::Error {
    match error.code() {
        Some("NOAUTH") => {
            anyhow!("the server needs a password; set REDISCLI_AUTH, or write a `:` before it in the URL")
        }
        Some("MOVED") => {
            anyhow!(
                "another node of the cluster has the key; use the primary of a cluster with one shard: {error}"
            )
        }
        _ if error.is_connection_dropped() && !error.is_connection_refusal() => {
            anyhow!("the server closed the connection; for TLS, the URL starts with rediss://: {error}")
        }
        _ => anyhow!("{error}"),
    }
}
