//! The requests of a worker to Redis.

use std::collections::BTreeMap;

use anyhow::{Context as _, Result};
use async_trait::async_trait;
use locks::claim::{Reply, Request};
use locks::{GrantId, Token};

use super::connection::Connection;
use super::names;
use crate::backend::interface::{Access, Answers, LockClient, claim_request};

/// Takes the lock, and counts the grant if there is a counter.
const CLAIM: &str = "
local options = {'PX', ARGV[2]}
if ARGV[3] == '0' then table.insert(options, 'NX') end
if not redis.call('SET', KEYS[1], ARGV[1], unpack(options)) then return -1 end
if KEYS[2] then return redis.call('INCR', KEYS[2]) end
return 0";
const RENEW: &str = "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('PEXPIRE', KEYS[1], ARGV[2]) end return 0";
const RELEASE: &str =
    "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0";

pub(super) struct Client {
    servers: BTreeMap<String, Connection>,
    access: Access,
    /// Names of all processes, in order of their ids.
    names: Vec<String>,
    counts: bool,
}

#[async_trait(?Send)]
impl LockClient for Client {
    async fn request(&self, server: &str, msg: &locks::Msg, answers: &Answers) -> Result<()> {
        let (id, request) = claim_request(msg)?;
        answers.claim(id, self.reply(self.servers.get(server).context("unknown server")?, request).await?);
        Ok(())
    }
}

impl Client {
    pub(super) fn new(access: Access, names: Vec<String>, counts: bool) -> Result<Self> {
        let servers =
            access.servers.iter().map(|(name, address)| Ok((name.clone(), Connection::new(address)?)));
        Ok(Self { servers: servers.collect::<Result<_>>()?, access, names, counts })
    }

    async fn reply(&self, server: &Connection, request: &Request) -> Result<Reply> {
        let key = self.access.key(request.lock());
        let value = |nonce: u64| format!("{}:{nonce}", self.names[(nonce >> 48) as usize]);
        Ok(match request {
            Request::Claim { nonce, unconditional, ttl, .. } => {
                let mut keys = vec![key.clone()];
                keys.extend(self.counts.then(|| names::counter(&key)));
                let arguments = [value(*nonce), millis(*ttl), u8::from(*unconditional).to_string()];
                match server.run(CLAIM, &keys, &arguments).await? {
                    -1 => Reply::Taken,
                    token => Reply::Granted {
                        grant: GrantId(*nonce),
                        token: self.counts.then_some(Token(token as u64)),
                    },
                }
            }
            Request::Renew { unconditional: true, ttl, .. } => {
                Reply::Renewed(server.ask::<i64>(&["PEXPIRE", &key, &millis(*ttl)]).await? == 1)
            }
            Request::Renew { nonce, ttl, .. } => {
                Reply::Renewed(server.run(RENEW, &[key], &[value(*nonce), millis(*ttl)]).await? == 1)
            }
            Request::Release { nonce, .. } => {
                Reply::Released(server.run(RELEASE, &[key], &[value(*nonce)]).await? == 1)
            }
            Request::Delete { .. } => Reply::Released(server.ask::<i64>(&["DEL", &key]).await? == 1),
            Request::Acknowledge { .. } | Request::Prefetch { .. } => {
                Reply::Failed("only a queue has messages")
            }
            Request::Compare { nonce, .. } => {
                let found: Option<String> = server.ask(&["GET", &key]).await?;
                Reply::IsHeld(found == Some(value(*nonce)))
            }
            Request::Query { .. } => Reply::IsHeld(server.ask::<i64>(&["EXISTS", &key]).await? == 1),
        })
    }
}

fn millis(span: kernel::Span) -> String {
    span.as_micros().div_ceil(1_000).to_string()
}
