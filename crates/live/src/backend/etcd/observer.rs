//! The record of the locks, as an etcd cluster has it.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use anyhow::{Context as _, Result, anyhow, ensure};
use async_trait::async_trait;
use serde_json::{Value, json};

use super::api::{Api, decode, encode, first_created, number, prefix_end, problem};
use crate::backend::interface::{Access, Observer};
use crate::machine::clock::Clock;
use crate::recording::Held;

/// Number of writes with which a run may raise the revision of a shared cluster. etcd keeps each until a compaction.
const SHARED_WRITES_MAX: u64 = 100;

pub(super) struct Cluster {
    api: Api,
    settings: locks::etcd::Settings,
    access: Access,
    /// Names by member ID.
    ids: BTreeMap<String, String>,
    /// True if others use the cluster too. Then its leader is none of the scenario's nodes.
    is_shared: bool,
    /// Member that has answered last.
    current: Cell<usize>,
    /// Remaining whole seconds of each lease at the last look, and its deadline.
    leases: BTreeMap<String, (u64, u64)>,
    /// Leases from before the run.
    of_others: BTreeSet<String>,
}

impl Cluster {
    pub(super) fn new(settings: locks::etcd::Settings, access: Access, is_shared: bool) -> Result<Self> {
        // Another member answers in place of one that a fault has paused.
        let api = Api::new(Some(Duration::from_millis(if is_shared { 5_000 } else { 500 })))?;
        let (ids, current, leases, of_others) = Default::default();
        Ok(Self { api, settings, access, ids, is_shared, current, leases, of_others })
    }

    /// Calls a method on the first member that answers.
    async fn ask(&self, method: &str, body: &Value) -> Result<Value> {
        let members = &self.access.servers;
        let mut failure = anyhow!("no member");
        let in_turn = members.values().enumerate().cycle().skip(self.current.get());
        // All names of a shared cluster have the same address.
        for (index, address) in in_turn.take(if self.is_shared { 1 } else { members.len() }) {
            failure = match self.api.call(address, method, body).await {
                Ok(answer) => match problem(&answer) {
                    Some(problem) => anyhow!("{problem}"),
                    None => {
                        self.current.set(index);
                        return Ok(answer);
                    }
                },
                Err(why) => why,
            };
        }
        Err(failure)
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

    async fn all_leases(&self) -> Result<BTreeSet<String>> {
        let answer = self.ask("lease/leases", &json!({})).await?;
        let leases = answer["leases"].as_array().into_iter().flatten();
        Ok(leases.filter_map(|lease| lease["ID"].as_str().map(str::to_owned)).collect())
    }

    async fn revision(&self) -> Result<u64> {
        let answer = self.ask("kv/range", &json!({ "key": encode(&self.access.prefix) })).await?;
        Ok(number(&answer["header"]["revision"]))
    }

    /// Makes the scenario's first leader the leader.
    async fn choose_leader(&mut self) -> Result<()> {
        let wanted = self.settings.leader.clone().or(self.settings.nodes.first().cloned());
        for _ in 0..100 {
            if let Ok(Some((leader, _))) = self.leader().await {
                let Some(wanted) = wanted.as_ref().filter(|wanted| **wanted != leader && *wanted != "none")
                else {
                    break;
                };
                let (id, _) = self.ids.iter().find(|(_, name)| *name == wanted).context("no such member")?;
                let (from, transfer) = (&self.access.servers[&leader], json!({ "targetID": id }));
                self.api.call(from, "maintenance/transfer-leadership", &transfer).await?;
            }
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
        Ok(())
    }
}

#[async_trait(?Send)]
impl Observer for Cluster {
    async fn version(&mut self) -> Result<String> {
        let version = self.api.version(self.access.first()?).await?;
        self.api.log_in(self.access.first()?).await?;
        let probe = self.ask("kv/range", &json!({ "key": encode(&self.access.prefix) })).await;
        probe.with_context(|| format!("cannot read the keys that start with `{}`", self.access.prefix))?;
        Ok(format!("etcd {version}"))
    }

    /// Chooses the leader, and writes until the store has the scenario's revision.
    async fn prepare(&mut self, _keys: &[String]) -> Result<()> {
        let put = json!({ "key": encode(&self.access.key("of-others")), "value": encode("0") });
        let wanted = self.settings.revision;
        if self.is_shared {
            let current = self.revision().await?;
            ensure!(
                wanted.saturating_sub(current) <= SHARED_WRITES_MAX,
                "lock.revision: the scenario starts at revision {wanted}, but the cluster is at {current}, and a run adds \
                 at most {SHARED_WRITES_MAX} revisions to prepare a running cluster; use --set lock.revision={current}"
            );
            let probe = self.ask("kv/put", &put).await;
            probe
                .with_context(|| format!("cannot write the keys that start with `{}`", self.access.prefix))?;
            // Only the search for keys needs the right to list leases.
            self.of_others = self.all_leases().await.unwrap_or_default();
        } else {
            // Others may rely on the leader of a shared cluster.
            self.choose_leader().await?;
        }
        while self.revision().await? < wanted {
            self.ask("kv/put", &put).await?;
        }
        Ok(())
    }

    /// Returns the holder of a lock: the oldest of its keys.
    async fn held(&mut self, key: &str, clock: &Clock) -> Result<Option<Held>> {
        let oldest = first_created(&format!("{key}/"), "ASCEND");
        let reads = json!([{ "request_range": { "key": encode(key) } }, { "request_range": oldest }]);
        let answer = self.ask("kv/txn", &json!({ "success": reads })).await?;
        let keys = answer["responses"].as_array().into_iter().flatten();
        let keys = keys.filter_map(|answer| answer["response_range"]["kvs"].get(0));
        let Some(key) = keys.min_by_key(|key| number(&key["create_revision"])) else { return Ok(None) };
        let lease = key["lease"].as_str().unwrap_or_default().to_owned();
        let grant = number(&key["create_revision"]);
        let deadline = self.deadline(&lease, clock).await?;
        Ok(Some(Held { holder: decode(&key["value"]), grant, token: Some(grant), deadline }))
    }

    /// Looks at the keys of new leases. A search of all keys would make a large cluster read all its values.
    async fn keys_for(&mut self, name: &str) -> Result<Vec<String>> {
        let mut found = Vec::new();
        for lease in self.all_leases().await?.difference(&self.of_others) {
            // The user may lack the right to read the keys of others.
            let Ok(answer) = self.ask("lease/timetolive", &json!({ "ID": lease, "keys": true })).await else {
                continue;
            };
            for key in answer["keys"].as_array().into_iter().flatten().map(decode) {
                // Clients that queue have keys below that of the lock.
                if let Some((before, after)) = key.split_once(name) {
                    found.push(format!("{before}{name}{}", after.split('/').next().unwrap_or_default()));
                }
            }
        }
        Ok(found)
    }

    async fn leader(&mut self) -> Result<Option<(String, u64)>> {
        if self.is_shared {
            return Ok(None);
        }
        if self.ids.len() < self.access.servers.len() {
            for (name, address) in &self.access.servers {
                let status = self.api.call(address, "maintenance/status", &json!({})).await?;
                let id = status["header"]["member_id"].as_str().unwrap_or_default();
                self.ids.insert(id.to_owned(), name.clone());
            }
        }
        let status = self.ask("maintenance/status", &json!({})).await?;
        let leader = self.ids.get(status["leader"].as_str().unwrap_or_default());
        Ok(leader.map(|name| (name.clone(), number(&status["raftTerm"]))))
    }

    async fn clean_up(&mut self, keys: &[String]) -> Result<()> {
        for prefix in keys.iter().chain([&self.access.prefix]) {
            self.ask("kv/deleterange", &json!({ "key": encode(prefix), "range_end": prefix_end(prefix) }))
                .await?;
        }
        Ok(())
    }
}
