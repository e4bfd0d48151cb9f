//! etcd: its members, the requests of workers, and the record of its locks. All of them use etcd's
//! JSON API.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use document::model;
use kernel::Span;
use locks::etcd::{
    Compare, EtcdError, Field, Found, KeyValue, KvOp, Relation, Reply, Request, Txn, TxnReply,
};
use locks::{Key, LeaseId};
use serde_json::{Value, json};

use crate::clock::Clock;
use crate::processes::{Program, reserve_address};
use crate::record::Held;
use crate::role::{Answers, Role};

/// Calls a method of the JSON API. An error of etcd is part of the result.
async fn call(http: &reqwest::Client, address: &str, method: &str, body: &Value) -> Result<Value> {
    let answer = http.post(format!("{}/v3/{method}", url(address))).json(body).send().await?;
    Ok(answer.json().await?)
}

fn url(address: &str) -> String {
    if address.contains("://") { address.to_owned() } else { format!("http://{address}") }
}

fn encode(text: &str) -> String {
    BASE64_STANDARD.encode(text)
}

fn decode(text: &Value) -> String {
    let bytes = BASE64_STANDARD.decode(text.as_str().unwrap_or_default()).unwrap_or_default();
    String::from_utf8_lossy(&bytes).into_owned()
}

/// Returns a number, which the API writes as a string. Zeros are left out.
fn number(value: &Value) -> u64 {
    value.as_str().and_then(|text| text.parse::<i64>().ok()).map_or(0, |number| number as u64)
}

/// Returns the end of the range of keys with a prefix.
fn prefix_end(prefix: &str) -> String {
    let mut end = prefix.as_bytes().to_vec();
    if let Some(last) = end.last_mut() {
        *last += 1; // Names of locks are ASCII.
    }
    BASE64_STANDARD.encode(end)
}

/// Returns a request for the first key with a prefix, in the order of creation or against it.
fn first_created(prefix: &str, order: &str) -> Value {
    json!({
        "key": encode(prefix), "range_end": prefix_end(prefix),
        "sort_target": "CREATE", "sort_order": order, "limit": 1,
    })
}

/// Client of a worker.
pub(crate) struct Client {
    http: reqwest::Client,
    servers: BTreeMap<String, String>,
    prefix: String,
    /// Names of all processes, in order of their ids.
    names: Vec<String>,
}

impl Client {
    pub(crate) fn new(role: &Role, names: Vec<String>) -> Result<Self> {
        let (servers, prefix) = (role.servers.clone(), role.prefix.clone());
        let http = reqwest::Client::builder().no_proxy().build()?;
        Ok(Self { http, servers, prefix, names })
    }

    pub(crate) async fn request(
        &self,
        server: &str,
        id: u64,
        request: &Request,
        answers: &Answers,
    ) -> Result<()> {
        let address = self.servers.get(server).context("unknown server")?;
        if let Request::WatchDelete { key, from } = request {
            return self.watch(address, id, &self.key(key), *from, answers).await;
        }
        let (method, body) = self.call_of(request);
        let answer = call(&self.http, address, method, &body).await?;
        let reply = std::rc::Rc::new(self.reply(request, &answer));
        answers.send(locks::Msg::from(locks::etcd::Msg::Reply { id, reply }));
        Ok(())
    }

    fn key(&self, key: &str) -> String {
        format!("{}{key}", self.prefix)
    }

    fn call_of(&self, request: &Request) -> (&'static str, Value) {
        match request {
            Request::Grant(ttl) => ("lease/grant", json!({ "TTL": ttl.as_micros().div_ceil(1_000_000) })),
            Request::KeepAlive(lease) => ("lease/keepalive", json!({ "ID": lease.0 as i64 })),
            Request::Revoke(lease) => ("lease/revoke", json!({ "ID": lease.0 as i64 })),
            Request::Txn(txn) => ("kv/txn", self.txn(txn)),
            Request::Get { key, serializable } => {
                ("kv/range", json!({ "key": encode(&self.key(key)), "serializable": serializable }))
            }
            Request::LastCreatedBefore { prefix, revision } => {
                let mut range = first_created(&self.key(prefix), "DESCEND");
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
            json!({ "key": encode(&self.key(key)), "target": target, "result": result, field: with });
        let ops = |ops: &[KvOp]| ops.iter().map(|op| self.op(op)).collect::<Vec<Value>>();
        json!({ "compare": [compare], "success": ops(&txn.then), "failure": ops(&txn.otherwise) })
    }

    fn op(&self, op: &KvOp) -> Value {
        match op {
            KvOp::Put { key, value, lease } => {
                let value = if lease.is_some() { self.value(*value) } else { value.to_string() };
                let lease = lease.map_or(0, |lease| lease.0 as i64);
                json!({ "request_put": { "key": encode(&self.key(key)), "value": encode(&value), "lease": lease } })
            }
            KvOp::Delete(key) => json!({ "request_delete_range": { "key": encode(&self.key(key)) } }),
            KvOp::Get(key) => json!({ "request_range": { "key": encode(&self.key(key)) } }),
            KvOp::GetFirstCreated(prefix) => {
                json!({ "request_range": first_created(&self.key(prefix), "ASCEND") })
            }
        }
    }

    /// Returns the value of a lock's key: the name of the holder.
    fn value(&self, holder: u64) -> String {
        self.names.get(holder as usize).cloned().unwrap_or_default()
    }

    fn reply(&self, request: &Request, answer: &Value) -> Reply {
        if let Some(problem) = answer["message"].as_str().or_else(|| answer["error"]["message"].as_str()) {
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
        Some((name.strip_prefix(&self.prefix).unwrap_or(&name).into(), value))
    }

    /// Watches a key until it is deleted.
    async fn watch(&self, address: &str, id: u64, key: &str, from: u64, answers: &Answers) -> Result<()> {
        let create = json!({ "key": encode(key), "start_revision": from as i64, "filters": ["NOPUT"] });
        let request = self.http.post(format!("{}/v3/watch", url(address)));
        let mut stream = request.json(&json!({ "create_request": create })).send().await?;
        let mut text = Vec::new();
        while let Some(chunk) = stream.chunk().await? {
            text.extend_from_slice(&chunk);
            while let Some(end) = text.iter().position(|byte| *byte == b'\n') {
                let line: Vec<u8> = text.drain(..=end).collect();
                let result = &serde_json::from_slice::<Value>(&line)?["result"];
                if result["created"] == true {
                    let reply = Reply::Watching.into();
                    answers.send(locks::Msg::from(locks::etcd::Msg::Reply { id, reply }));
                }
                if !result["events"][0].is_null() {
                    let revision = number(&result["header"]["revision"]);
                    answers.send(locks::Msg::from(locks::etcd::Msg::Deleted { id, revision }));
                    return Ok(());
                }
            }
        }
        bail!("the watch ended")
    }
}

/// The record of the locks, as the cluster has it.
pub(crate) struct Observer {
    http: reqwest::Client,
    /// Names and addresses of the members.
    members: Vec<(String, String)>,
    /// Names by member ID.
    ids: BTreeMap<String, String>,
    prefix: String,
    /// True if others use the cluster too. Then its leader is none of the scenario's nodes.
    is_shared: bool,
    /// Member that has answered last.
    current: Cell<usize>,
    /// Remaining whole seconds of each lease at the last look, and its deadline.
    leases: BTreeMap<String, (u64, u64)>,
}

impl Observer {
    pub(crate) fn new(members: &[(String, String)], prefix: &str, is_shared: bool) -> Result<Self> {
        let http = reqwest::Client::builder().no_proxy().timeout(Duration::from_millis(500)).build()?;
        let (members, prefix) = (members.to_vec(), prefix.to_owned());
        Ok(Self {
            http,
            members,
            ids: BTreeMap::new(),
            prefix,
            is_shared,
            current: Cell::new(0),
            leases: BTreeMap::new(),
        })
    }

    /// Calls a method on the first member that answers.
    async fn ask(&self, method: &str, body: &Value) -> Result<Value> {
        let mut problem = String::new();
        for index in (0..self.members.len()).map(|index| (self.current.get() + index) % self.members.len()) {
            let (name, address) = &self.members[index];
            match call(&self.http, address, method, body).await {
                Ok(answer) if answer.get("message").is_none() => {
                    self.current.set(index);
                    return Ok(answer);
                }
                Ok(answer) => problem = format!("{name}: {}", answer["message"]),
                Err(why) => problem = format!("{name}: {why:#}"),
            }
        }
        bail!("no member of the etcd cluster answers; {problem}")
    }

    /// Returns the holder of a lock: the oldest of its keys.
    pub(crate) async fn held(&mut self, lock: &str, clock: &Clock) -> Result<Option<Held>> {
        let key = format!("{}{lock}", self.prefix);
        let oldest = first_created(&format!("{key}/"), "ASCEND");
        let reads = json!([{ "request_range": { "key": encode(&key) } }, { "request_range": oldest }]);
        let answer = self.ask("kv/txn", &json!({ "success": reads })).await?;
        let keys = answer["responses"].as_array().into_iter().flatten();
        let keys = keys.filter_map(|answer| answer["response_range"]["kvs"].get(0));
        let Some(key) = keys.min_by_key(|key| number(&key["create_revision"])) else { return Ok(None) };
        let lease = key["lease"].as_str().unwrap_or_default().to_owned();
        let grant = number(&key["create_revision"]);
        let deadline = self.deadline(&lease, clock).await?;
        Ok(Some(Held { holder: decode(&key["value"]), grant, token: Some(grant), deadline }))
    }

    /// Returns the deadline of a lease. etcd reports the remaining time in whole seconds; when that grows,
    /// the lease has been renewed since the last look.
    async fn deadline(&mut self, lease: &str, clock: &Clock) -> Result<Option<u64>> {
        if lease.is_empty() {
            return Ok(None);
        }
        let answer = self.ask("lease/timetolive", &json!({ "ID": lease })).await?;
        if answer["TTL"] == "-1" {
            // The lease has ended since its key was read.
            return Ok(self.leases.get(lease).map(|(_, deadline)| *deadline));
        }
        let now = clock.micros();
        let (left, granted) = (number(&answer["TTL"]), number(&answer["grantedTTL"]));
        let (last, deadline) = self.leases.entry(lease.to_owned()).or_insert((0, 0));
        if left > *last {
            *deadline = now + granted * 1_000_000;
        }
        // A short lease can have been renewed without a difference in whole seconds.
        if left > 0 {
            *deadline = (*deadline).max(now + left * 1_000_000);
        }
        *last = left;
        Ok(Some(*deadline))
    }

    /// Returns the leader and its term.
    pub(crate) async fn leader(&mut self) -> Result<Option<(String, u64)>> {
        if self.is_shared {
            return Ok(None);
        }
        if self.ids.len() < self.members.len() {
            for (name, address) in &self.members {
                let status = call(&self.http, address, "maintenance/status", &json!({})).await?;
                let id = status["header"]["member_id"].as_str().unwrap_or_default();
                self.ids.insert(id.to_owned(), name.clone());
            }
        }
        let status = self.ask("maintenance/status", &json!({})).await?;
        let leader = self.ids.get(status["leader"].as_str().unwrap_or_default());
        Ok(leader.map(|name| (name.clone(), number(&status["raftTerm"]))))
    }

    /// Makes a member the leader, and writes until the store has a revision.
    pub(crate) async fn prepare(&mut self, lock: &model::Etcd) -> Result<()> {
        let wanted = lock.leader.as_deref().or(lock.nodes.first().map(String::as_str));
        // Others may rely on the leader of a shared cluster.
        let attempts = if self.is_shared { 0 } else { 100 };
        for _ in 0..attempts {
            match self.leader().await {
                Ok(Some((leader, _))) if wanted.is_none_or(|wanted| wanted == leader || wanted == "none") => {
                    break;
                }
                Ok(Some((leader, _))) => {
                    let id =
                        self.ids.iter().find(|(_, name)| Some(name.as_str()) == wanted).map(|(id, _)| id);
                    let from = self.members.iter().find(|(name, _)| *name == leader);
                    let (Some(id), Some((_, address))) = (id, from) else { bail!("no such member") };
                    let transfer = json!({ "targetID": id });
                    call(&self.http, address, "maintenance/transfer-leadership", &transfer).await?;
                }
                Ok(None) | Err(_) => {}
            }
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
        let put = json!({ "key": encode(&format!("{}of-others", self.prefix)), "value": encode("0") });
        while number(&self.ask("kv/range", &json!({ "key": encode("-") })).await?["header"]["revision"])
            < lock.revision
        {
            self.ask("kv/put", &put).await?;
        }
        Ok(())
    }

    /// Deletes the keys of the run.
    pub(crate) async fn clean_up(&mut self) -> Result<()> {
        let all = json!({ "key": encode(&self.prefix), "range_end": prefix_end(&self.prefix) });
        self.ask("kv/deleterange", &all).await.map(drop)
    }

    pub(crate) async fn version(&mut self) -> Result<String> {
        let status = self.ask("maintenance/status", &json!({})).await?;
        Ok(format!("etcd {}", status["version"].as_str().context("no version")?))
    }
}

/// Starts the members of a cluster, and returns their addresses.
pub(crate) fn start(lock: &model::Etcd, programs: &mut Vec<Program>) -> Result<Vec<(String, String)>> {
    let program = crate::processes::find("etcd", "https://etcd.io/docs/latest/install")?;
    let mut members = Vec::new();
    for name in &lock.nodes {
        members.push((name, reserve_address()?, reserve_address()?));
    }
    let cluster: Vec<String> =
        members.iter().map(|(name, _, peer)| format!("{name}=http://{peer}")).collect();
    let heartbeat = lock.heartbeat.map_or(100, |heartbeat| heartbeat.0.as_micros() / 1_000);
    let election = lock.election_timeout.map_or(1_000, |timeout| timeout.0.as_micros() / 1_000);
    ensure!(election >= 5 * heartbeat, "lock.election_timeout: etcd requires at least five heartbeats");
    for (name, client, peer) in &members {
        let data = crate::processes::folder(name)?;
        let (client, peer) = (format!("http://{client}"), format!("http://{peer}"));
        programs.push(Program::new(name, &program, &data).args([
            format!("--name={name}"),
            format!("--data-dir={}/data", data.display()),
            format!("--listen-client-urls={client}"),
            format!("--advertise-client-urls={client}"),
            format!("--listen-peer-urls={peer}"),
            format!("--initial-advertise-peer-urls={peer}"),
            format!("--initial-cluster={}", cluster.join(",")),
            format!("--heartbeat-interval={heartbeat}"),
            format!("--election-timeout={election}"),
        ]));
    }
    Ok(members.into_iter().map(|(name, client, _)| (name.clone(), client.to_string())).collect())
}
