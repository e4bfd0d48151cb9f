//! The record of the locks, as a Redis server has it.

use anyhow::Result;
use async_trait::async_trait;
use redis::FromRedisValue as _;

use super::connection::Connection;
use super::names;
use crate::backend::interface::Observer;
use crate::machine::clock::Clock;
use crate::machine::data::run_name;
use crate::recording::{Held, fingerprint, own_grant};

pub(super) struct Server {
    pub(super) connection: Connection,
    /// First value of the counter that gives tokens, if there is one.
    pub(super) counter: Option<u64>,
}

impl Server {
    /// Returns what identifies the holder. Redisson keeps it in a hash, and Symfony in a sorted set.
    async fn value(&self, key: &str) -> Result<Option<String>> {
        let command: &[&str] = match self.connection.ask::<String>(&["TYPE", key]).await?.as_str() {
            "string" => &["MGET", key],
            "hash" => &["HKEYS", key],
            "zset" => &["ZRANGE", key, "0", "-1"],
            _ => return Ok(None),
        };
        let parts = self.connection.ask::<Vec<Option<Vec<u8>>>>(command).await?;
        let mut parts: Vec<String> =
            parts.iter().flatten().map(|part| part.escape_ascii().to_string()).collect();
        parts.sort();
        Ok((!parts.is_empty()).then(|| parts.join(" ")))
    }
}

#[async_trait(?Send)]
impl Observer for Server {
    async fn version(&mut self) -> Result<String> {
        let properties = self.connection.hello().await?;
        let text = |name: &str| String::from_redis_value_ref(properties.get(name)?).ok();
        let product = if text("server").as_deref() == Some("valkey") { "Valkey" } else { "Redis" };
        Ok(text("version").map_or_else(|| product.to_owned(), |version| format!("{product} {version}")))
    }

    async fn prepare(&mut self, keys: &[String]) -> Result<()> {
        for key in keys {
            // Shows a missing right, or a replica, before the run.
            self.value(key).await?;
            self.connection.ask::<i64>(&["DEL", key]).await?;
            if let Some(first) = self.counter {
                self.connection.ask::<String>(&["SET", &names::counter(key), &first.to_string()]).await?;
            }
        }
        Ok(())
    }

    async fn held(&mut self, key: &str, clock: &Clock) -> Result<Option<Held>> {
        let Some(value) = self.value(key).await? else { return Ok(None) };
        let left: i64 = self.connection.ask(&["PTTL", key]).await?;
        let deadline = u64::try_from(left).ok().map(|left| clock.micros() + left * 1_000);
        if left == -2 {
            return Ok(None); // The key has expired since it was read.
        }
        let token: Option<u64> = match self.counter {
            Some(_) => self.connection.ask(&["GET", &names::counter(key)]).await?,
            None => None,
        };
        let (holder, grant) = value.split_once(':').unwrap_or((&value, ""));
        // The value of a worker that is not ours identifies the grant as a whole.
        let grant = own_grant(grant).unwrap_or_else(|| fingerprint(&value));
        Ok(Some(Held { holder: holder.to_owned(), grant, token, deadline }))
    }

    async fn keys_for(&mut self, name: &str) -> Result<Vec<String>> {
        let (pattern, mut cursor, mut found) = (format!("*{}*", run_name()), "0".to_owned(), Vec::new());
        loop {
            let scan = ["SCAN", &cursor, "MATCH", &pattern, "COUNT", "5000"];
            let (next, keys): (String, Vec<String>) = self.connection.ask(&scan).await?;
            found.extend(keys.into_iter().filter(|key| key.contains(name)));
            if next == "0" {
                return Ok(found);
            }
            cursor = next;
        }
    }

    async fn clean_up(&mut self, keys: &[String]) -> Result<()> {
        for key in keys {
            self.connection.ask::<i64>(&["DEL", key]).await?;
            self.connection.ask::<i64>(&["DEL", &names::counter(key)]).await?;
        }
        Ok(())
    }
}
