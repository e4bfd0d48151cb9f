//! The requests of a worker to etcd.

use std::time::Duration;

use anyhow::{Context as _, Result, bail};
use async_trait::async_trait;
use kernel::Span;
use locks::etcd::{
    Compare, EtcdError, Field, Found, KeyValue, KvOp, Msg, Relation, Reply, Request, Txn, TxnReply,
};
use locks::{Key, LeaseId};
use serde_json::{Value, json};

use super::api::{Api, decode, encode, first_created, number, problem};
use crate::backend::interface::{Access, Answers, Caller, LockClient};
use crate::connection::Address;
use crate::recording::failures;

/// Time before a watch that etcd has cancelled starts again.
const WATCH_AGAIN: Duration = Duration::from_millis(50);

pub(super) struct Client {
    api: Api,
    access: Access,
    /// Names of all processes, in order of their ids.
    names: Vec<String>,
}

#[async_trait(?Send)]
impl LockClient for Client {
    async fn request(&self, server: &str, msg: &locks::Msg, answers: &Answers) -> Result<()> {
        let locks::Msg::Etcd(Msg::Request { id, request }) = msg else { bail!("unexpected request {msg:?}") };
        let (id, address) = (*id, self.access.servers.get(server).context("unknown server")?);
        let reply = |reply: Reply| answers.send(locks::Msg::from(Msg::Reply { id, reply: reply.into() }));
        if let Request::WatchDelete { key, from } = &**request {
            let started = || reply(Reply::Watching);
            let revision = self.deletion(address, &self.access.key(key), *from, started).await?;
            answers.send(locks::Msg::from(Msg::Deleted { id, revision }));
            return Ok(());
        }
        let (method, body) = self.call_of(request);
        let answer = self.api.call(address, method, &body).await?;
        // The model's client knows only some of etcd's errors.
        if let Some(problem) = problem(&answer) {
            failures::print(problem);
        }
        reply(self.reply(request, &answer));
        Ok(())
    }
}

impl Client {
    pub(super) async fn connect(access: Access, caller: Caller) -> Result<Self> {
        let api = Api::new(None)?;
        if !caller.is_restart {
            api.log_in(access.first()?).await?;
        }
        Ok(Self { api, access, names: caller.names })
    }

    fn call_of(&self, request: &Request) -> (&'static str, Value) {
        match request {
            Request::Grant(ttl) => ("lease/grant", json!({ "TTL": ttl.as_micros().div_ceil(1_000_000) })),
            Request::KeepAlive(lease) => ("lease/keepalive", json!({ "ID": lease.0 as i64 })),
            Request::Revoke(lease) => ("lease/revoke", json!({ "ID": lease.0 as i64 })),
            Request::Txn(txn) => ("kv/txn", self.txn(txn)),
            Request::Get { key, serializable } => {
                ("kv/range", json!({ "key": encode(&self.access.key(key)), "serializable": serializable }))
            }
            Request::LastCreatedBefore { prefix, revision } => {
                let mut range = first_created(&self.access.key(prefix), "DESCEND");
                if let Ok(revision) = i64::try_from(*revision) {
                    range["max_create_revision"] = json!(revision);
                }
                ("kv/range", range)
            }
            Request::WatchDelete { .. } => unreachable!("a watch is a stream"),
        }
    }

    fn txn(&self, txn: &Txn) -> Value {
        let Compare { key, field, relation, with } = &txn.compare;
        let (target, field) = match field {
            Field::CreateRevision => ("CREATE", "create_revision"),
            Field::ModRevision => ("MOD", "mod_revision"),
            Field::Version => ("VERSION", "version"),
            Field::Value => ("VALUE", "value"),
        };
        let result = match relation {
            Relation::Equal => "EQUAL",
            Relation::NotEqual => "NOT_EQUAL",
            Relation::Greater => "GREATER",
            Relation::Less => "LESS",
        };
        let with = if target == "VALUE" { json!(encode(&self.value(*with))) } else { json!(*with as i64) };
        let compare =
            json!({ "key": encode(&self.access.key(key)), "target": target, "result": result, field: with });
        let ops = |ops: &[KvOp]| ops.iter().map(|op| self.op(op)).collect::<Vec<Value>>();
        json!({ "compare": [compare], "success": ops(&txn.then), "failure": ops(&txn.otherwise) })
    }

    fn op(&self, op: &KvOp) -> Value {
        match op {
            KvOp::Put { key, value, lease } => {
                let value = if lease.is_some() { self.value(*value) } else { value.to_string() };
                let lease = lease.map_or(0, |lease| lease.0 as i64);
                json!({ "request_put": { "key": encode(&self.access.key(key)), "value": encode(&value), "lease": lease } })
            }
            KvOp::Delete(key) => json!({ "request_delete_range": { "key": encode(&self.access.key(key)) } }),
            KvOp::Get(key) => json!({ "request_range": { "key": encode(&self.access.key(key)) } }),
            KvOp::GetFirstCreated(prefix) => {
                json!({ "request_range": first_created(&self.access.key(prefix), "ASCEND") })
            }
        }
    }

    /// Returns the value of a lock's key: the name of the holder.
    fn value(&self, holder: u64) -> String {
        self.names.get(holder as usize).cloned().unwrap_or_default()
    }

    fn reply(&self, request: &Request, answer: &Value) -> Reply {
        if let Some(problem) = problem(answer) {
            return match request {
                Request::Revoke(_) if problem.contains("lease not found") => Reply::Revoked(false),
                _ if problem.contains("lease not found") => Reply::Failed(EtcdError::LeaseNotFound),
                _ => Reply::Failed(EtcdError::NoLeader),
            };
        }
        let revision = number(&answer["header"]["revision"]);
        match request {
            Request::Grant(_) => Reply::Granted {
                lease: LeaseId(number(&answer["ID"])),
                ttl: Span::from_secs(number(&answer["TTL"])),
            },
            Request::KeepAlive(_) => {
                let ttl = number(&answer["result"]["TTL"]);
                Reply::KeptAlive((ttl > 0).then(|| Span::from_secs(ttl)))
            }
            Request::Revoke(_) => Reply::Revoked(true),
            Request::Txn(_) => {
                let ranges = answer["responses"].as_array().into_iter().flatten();
                let found = ranges.filter_map(|answer| answer.get("response_range"));
                Reply::Txn(TxnReply {
                    succeeded: answer["succeeded"] == true,
                    revision,
                    found: found.map(|range| self.found(range)).collect(),
                })
            }
            Request::Get { .. } | Request::LastCreatedBefore { .. } => {
                Reply::Got(Found { revision, key: self.found(answer) })
            }
            Request::WatchDelete { .. } => Reply::Watching,
        }
    }

    fn found(&self, range: &Value) -> Option<(Key, KeyValue)> {
        let key = range["kvs"].get(0)?;
        let name = decode(&key["key"]);
        let value = KeyValue {
            value: 0, // The model's client does not read it.
            create_revision: number(&key["create_revision"]),
            mod_revision: number(&key["mod_revision"]),
            version: number(&key["version"]),
            lease: Some(LeaseId(number(&key["lease"]))).filter(|lease| lease.0 != 0),
        };
        Some((name.strip_prefix(&self.access.prefix).unwrap_or(&name).into(), value))
    }

    /// Waits until a key is deleted, at the revision `from` or later. Returns a revision without it.
    async fn deletion(
        &self,
        address: &Address,
        key: &str,
        mut from: u64,
        started: impl FnOnce(),
    ) -> Result<u64> {
        let mut started = Some(started);
        loop {
            let created = || started.take().into_iter().for_each(|started| started());
            if let Some(revision) = self.watch(address, key, from, created).await? {
                return Ok(revision);
            }
            // The revision is compacted, or the token has expired. The deletion may be among the lost events.
            tokio::time::sleep(WATCH_AGAIN).await;
            let answer = self.api.call(address, "kv/range", &json!({ "key": encode(key) })).await?;
            if let Some(problem) = problem(&answer) {
                bail!("{problem}");
            }
            let revision = number(&answer["header"]["revision"]);
            if self.found(&answer).is_none_or(|(_, found)| from > 0 && found.create_revision > from) {
                return Ok(revision);
            }
            from = revision + 1;
        }
    }

    /// Returns the revision at which a key is deleted; `None` if etcd cancels the watch.
    async fn watch(
        &self,
        address: &Address,
        key: &str,
        from: u64,
        mut created: impl FnMut(),
    ) -> Result<Option<u64>> {
        let create = json!({ "key": encode(key), "start_revision": from as i64, "filters": ["NOPUT"] });
        let mut stream = self.api.send(address, "watch", &json!({ "create_request": create })).await?;
        let mut text = Vec::new();
        while let Some(chunk) = stream.chunk().await? {
            text.extend_from_slice(&chunk);
            while let Some(end) = text.iter().position(|byte| *byte == b'\n') {
                let line: Vec<u8> = text.drain(..=end).collect();
                let result = &serde_json::from_slice::<Value>(&line)?["result"];
                if result["created"] == true {
                    created();
                }
                if result["canceled"] == true {
                    return Ok(None);
                }
                if !result["events"][0].is_null() {
                    return Ok(Some(number(&result["header"]["revision"])));
                }
            }
        }
        bail!("the watch ended")
    }
}

#[cfg(all(test, feature = "servers"))]
mod tests {
    use std::path::PathBuf;

    use servers::etcd::Member;
    use servers::reserve_address;
    use tokio::time::{sleep, timeout};

    use super::*;
    use crate::connection::Protocol;

    #[tokio::test]
    async fn a_watch_from_a_compacted_revision_reports_the_deletion() {
        let path = PathBuf::from(std::env::var_os("FENCEPOST_SERVERS").unwrap()).join("etcd-3.4/bin/etcd");
        let (folder, client, peer) =
            (tempfile::tempdir().unwrap(), reserve_address().unwrap(), reserve_address().unwrap());
        let members = [Member { name: "n1".into(), client, peer }];
        let mut server = servers::etcd::server(&path, &members[0], &members, folder.path());
        server.start().unwrap();
        let address = Address::new(Protocol::Etcd, client.to_string());
        let access = Access { servers: [].into(), prefix: String::new(), schema: String::new() };
        let client = Client { api: Api::new(None).unwrap(), access, names: Vec::new() };
        let change = async |method, key| {
            let answer = client.api.call(&address, method, &json!({ "key": encode(key) })).await?;
            anyhow::Ok(number(&answer["header"]["revision"]))
        };
        let test = async {
            while change("kv/range", "kept").await.is_err() {
                sleep(WATCH_AGAIN).await;
            }
            change("kv/put", "gone").await.unwrap();
            let from = change("kv/put", "kept").await.unwrap();
            change("kv/deleterange", "gone").await.unwrap();
            let last = change("kv/put", "other").await.unwrap();
            client.api.call(&address, "kv/compaction", &json!({ "revision": last })).await.unwrap();
            assert_eq!(client.deletion(&address, "gone", from, || {}).await.unwrap(), last);

            let later = async {
                sleep(10 * WATCH_AGAIN).await;
                change("kv/deleterange", "kept").await
            };
            let (seen, deleted) = tokio::join!(client.deletion(&address, "kept", from, || {}), later);
            assert_eq!(seen.unwrap(), deleted.unwrap());
        };
        timeout(Duration::from_secs(60), test).await.unwrap();
    }
}
