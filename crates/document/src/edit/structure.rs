//! Adds and removes faults, workers, stores and servers, so that the document stays valid.

use kernel::Span;

use crate::document::Document;
use crate::model::{Fault, FaultKind};
use format::base::{FaultKey, LockKey, Owner, Path, Problem};
use format::syntax::value::{Table, Value};
use format::values::anchor;
use format::values::duration::Dur;

impl Document {
    /// Adds a fault of this kind with typical settings. `on` is the name of the target process;
    /// a failover ignores it. Returns the id of the fault.
    pub fn add_fault(&mut self, kind: FaultKind, on: &str, at: Dur, span: Dur) -> Result<String, Problem> {
        let mut fault = Table::default();
        // `to_lowercase` would add Unicode's tables to the download.
        let target = on.to_ascii_lowercase();
        let id = self.unused_fault_id(&match kind {
            FaultKind::Failover => kind.name().to_owned(),
            _ => format!("{target}-{}", kind.name()),
        });
        let text = |text: &str| Value::String(text.to_owned());
        fault.insert("id", text(&id));
        fault.insert("kind", text(kind.name()));
        if kind != FaultKind::Failover {
            let key = if is_on_links(kind) { "from" } else { "on" };
            fault.insert(key, text(&self.target_for(kind, on)));
        }
        let more: &[(&str, Value)] = match kind {
            FaultKind::ClockJump => &[("by", text("3s"))],
            FaultKind::ClockDrift => &[("ppm", Value::Integer(100_000))],
            FaultKind::Partition | FaultKind::Disconnect => &[("to", text("others"))],
            FaultKind::PacketLoss | FaultKind::Duplicate => {
                &[("to", text("others")), ("chance", text("1/2"))]
            }
            FaultKind::Delay => &[("to", text("others")), ("extra", text("500ms"))],
            FaultKind::Restore => &[("backup_at", text("0s"))],
            FaultKind::Failover
            | FaultKind::Suspend
            | FaultKind::PowerOff
            | FaultKind::Pause
            | FaultKind::Crash
            | FaultKind::Terminate
            | FaultKind::DiskStall
            | FaultKind::LostWrites
            | FaultKind::Promote
            | FaultKind::ForceUnlock
            | FaultKind::FenceOff => &[],
        };
        for (key, value) in more {
            fault.insert(key, value.clone());
        }
        // The backup is taken at the start of the simulation, so the restore must come later.
        let at = if kind == FaultKind::Restore { at.max(Dur(Span::from_millis(1))) } else { at };
        fault.insert("at", text(&at.to_string()));
        if !kind.is_instant() {
            fault.insert("for", text(&span.to_string()));
        }
        self.add("fault", Value::Table(fault))?;
        Ok(id)
    }

    /// Lets a fault hit the process `to` in place of `from`. Of a network fault, the end at `from` moves, or else its first end.
    ///
    /// # Errors
    /// If the document lacks the fault.
    pub fn move_fault(&mut self, fault: &Fault, from: &str, to: &str) -> Result<(), Problem> {
        let (path, target) = (|key| Path::fault(fault.id(), key), self.target_for(fault.kind(), to));
        if !is_on_links(fault.kind()) {
            return self.set_value(&path(FaultKey::ON), Value::String(target));
        }
        let names = |key, name| self.at(&path(key)).is_some_and(|end| mentions(end, name));
        let (moved, other) = if names(FaultKey::TO, from) {
            (FaultKey::TO, FaultKey::FROM)
        } else {
            (FaultKey::FROM, FaultKey::TO)
        };
        // No process is cut off from itself.
        if names(other, to) {
            self.set_value(&path(other), Value::String(from.to_owned()))?;
        }
        self.set_value(&path(moved), Value::String(target))
    }

    /// Returns the name by which a fault of this kind hits a process: that of its host, or its own.
    fn target_for(&self, kind: FaultKind, process: &str) -> String {
        let hits_host = matches!(
            kind,
            FaultKind::Suspend | FaultKind::PowerOff | FaultKind::ClockJump | FaultKind::ClockDrift
        );
        if hits_host { self.host_of(process) } else { process.to_owned() }
    }

    /// Adds a copy of a fault. If the fault begins at an instant, the copy begins later by `later`,
    /// but not after the end of the simulation. Returns the id of the copy.
    pub fn duplicate_fault(&mut self, id: &str, later: Dur) -> Result<String, Problem> {
        let path = Path::table(Owner::Fault, id);
        let Some(Value::Table(fault)) = self.at(&path) else {
            return Err(Problem::of_path(&path, "unknown fault", None));
        };
        let mut fault = fault.clone();
        let new = self.unused_fault_id(id);
        fault.insert("id", Value::String(new.clone()));
        if let Some(Ok(at)) = fault.get("at").and_then(Value::as_str).map(str::parse::<Dur>) {
            let end = self.get("duration").and_then(|horizon| horizon.parse::<Dur>().ok());
            let later = Dur(at.0 + later.0);
            fault.insert("at", Value::String(end.map_or(later, |end| later.min(end)).to_string()));
        }
        self.add("fault", Value::Table(fault))?;
        Ok(new)
    }

    /// Removes a fault, and the lesson steps and expectations that refer to it.
    pub fn remove_fault(&mut self, id: &str) -> Result<(), Problem> {
        self.remove(&Path::table(Owner::Fault, id))?;
        self.remove_mentions_of_fault(id);
        Ok(())
    }

    /// Removes the lesson steps and expectations that refer to a removed fault.
    fn remove_mentions_of_fault(&mut self, id: &str) {
        self.remove_mentions(id, &["step"]);
        self.remove_ranges(&Path::table(Owner::Fault, id));
    }

    /// Removes the assumptions, and the expectations for every value of a duration, that concern an owner.
    fn remove_ranges(&mut self, owner: &Path) {
        let is_gone = |path: &str| owner.includes(&Path::parse(path));
        if let Some(Value::Array(items)) = self.root.get_mut("assumed") {
            items.retain(|item| !item.get("key").and_then(Value::as_str).is_some_and(is_gone));
        }
        if let Some(Value::Array(items)) = self.root.get_mut("expect") {
            let range = |item: &Value| item.get("for_every")?.as_table()?.keys().next().map(str::to_owned);
            items.retain(|item| !range(item).as_deref().is_some_and(is_gone));
        }
    }

    /// Adds a worker that inherits the settings and the program of the last one. Returns its name.
    pub fn add_worker(&mut self) -> Result<String, Problem> {
        let last = self.at("worker").and_then(Value::as_array).and_then(<[Value]>::last);
        let model = last.and_then(|last| last.get("extends").or_else(|| last.get("name"))?.as_str());
        let Some(model) = model.map(str::to_owned) else {
            return Err(Problem::of_path(
                "worker",
                "there is no worker whose program the new one could inherit",
                None,
            ));
        };
        let letters = ('A'..='Z').map(String::from);
        let numbered = (1_u32..).map(|n| format!("W{n}"));
        let name = letters.chain(numbered).find(|name| !self.is_name_taken(name)).unwrap_or_default();
        let mut worker = Table::default();
        worker.insert("name", Value::String(name.clone()));
        worker.insert("extends", Value::String(model));
        self.add("worker", Value::Table(worker))?;
        Ok(name)
    }

    /// Adds a store of this kind. Returns its name.
    pub fn add_store(&mut self, kind: &str) -> Result<String, Problem> {
        let names = (1_u32..).map(|n| if n == 1 { kind.to_owned() } else { format!("{kind}-{n}") });
        let mut names = names.filter(|name| !self.is_name_taken(name));
        let name = names.next().unwrap_or_default();
        let mut store = Table::default();
        store.insert("name", Value::String(name.clone()));
        store.insert("kind", Value::String(kind.to_owned()));
        self.add("store", Value::Table(store))?;
        Ok(name)
    }

    /// Adds a server to the lock service, which now has these `nodes`. Returns its name.
    pub fn add_node(&mut self, nodes: &[String]) -> Result<String, Problem> {
        let stem = nodes.last().map_or("n", |last| last.trim_end_matches(|c: char| c.is_ascii_digit()));
        let mut names = (1_u32..)
            .map(|n| format!("{stem}{n}"))
            .filter(|name| !nodes.contains(name) && !self.is_name_taken(name));
        let name = names.next().unwrap_or_default();
        let all = nodes.iter().chain([&name]).cloned().map(Value::String);
        self.set_value(&Path::lock(LockKey::NODES), Value::Array(all.collect()))?;
        Ok(name)
    }

    /// Removes the last of these `nodes` from the lock service, and all references to it.
    pub fn remove_node(&mut self, nodes: &[String]) -> Result<(), Problem> {
        let path = Path::lock(LockKey::NODES);
        let Some((last, rest)) = nodes.split_last() else {
            return Err(Problem::of_path(&path, "the lock service has no server to remove", None));
        };
        self.set_value(&path, Value::Array(rest.iter().cloned().map(Value::String).collect()))?;
        self.remove_traces(last, last);
        Ok(())
    }

    /// Removes an item of `worker`, `store` or `sweeper`, and all references to it.
    pub fn remove_member(&mut self, list: &str, name: &str) -> Result<(), Problem> {
        let list = Path::parse(list);
        let is_list_of_owners = list.owner().is_named() && list.name().is_empty();
        let member = if is_list_of_owners { Path::table(list.owner(), name) } else { list.join(name) };
        let (host, sidecar) = (self.host_of(name), self.get(&member.join("sidecar")));
        self.remove(&member)?;
        self.remove_ranges(&member);
        for gone in [name].into_iter().chain(sidecar.as_deref()) {
            self.remove_traces(gone, &host);
        }
        Ok(())
    }

    /// Removes every fault, expectation and lesson step that refers to `name`, and the entries of
    /// its `host` if no other process runs there.
    fn remove_traces(&mut self, name: &str, host: &str) {
        let gone = if self.runs_on(host) { vec![name] } else { vec![name, host] };
        for id in self.remove_references(&gone) {
            self.remove_mentions_of_fault(&id);
        }
        self.remove_mentions(name, &["expect", "step"]);
    }

    /// Removes the items of these lists that refer to `name`.
    fn remove_mentions(&mut self, name: &str, lists: &[&str]) {
        let Value::Table(root) = &mut self.root else { return };
        for list in lists {
            if let Some(Value::Array(items)) = root.get_mut(list) {
                items.retain(|item| !mentions(item, name));
            }
        }
        self.items_removed = true;
    }

    /// Removes the faults and links that refer to removed processes, and the entries of hosts on
    /// which no process runs any more. If a fault or link names several processes, the others
    /// remain. Returns the ids of the removed faults.
    pub(crate) fn remove_references(&mut self, gone: &[&str]) -> Vec<String> {
        let mut ended = Vec::new();
        if let Some(Value::Array(faults)) = self.root.get_mut("fault") {
            faults.retain_mut(|fault| {
                let stays = remove_targets(fault, gone);
                ended.extend(fault.get("id").and_then(Value::as_str).filter(|_| !stays).map(str::to_owned));
                stays
            });
        }
        let empty: Vec<&str> = gone.iter().copied().filter(|host| !self.runs_on(host)).collect();
        if let Some(Value::Array(hosts)) = self.root.get_mut("host") {
            let is_empty = |host: &Value| {
                host.get("name").and_then(Value::as_str).is_some_and(|name| empty.contains(&name))
            };
            hosts.retain(|host| !is_empty(host));
        }
        if let Some(Value::Array(links)) =
            self.root.get_mut("network").and_then(|network| network.get_mut("link"))
        {
            links.retain_mut(|link| remove_targets(link, gone));
        }
        for key in ["on", "follow"] {
            if let Some(Value::Array(names)) = self.root.get_mut("focus").and_then(|focus| focus.get_mut(key))
            {
                names.retain(|name| name.as_str().is_none_or(|name| !gone.contains(&name)));
            }
        }
        ended
    }

    /// Returns whether any process runs on a host.
    fn runs_on(&self, host: &str) -> bool {
        let members = ["worker", "store", "sweeper"].into_iter().filter_map(|list| self.at(list)?.as_array());
        let on = |member: &Value| {
            member.get("host").or_else(|| member.get("name")).and_then(Value::as_str) == Some(host)
        };
        members.flatten().any(on)
            || self.at(&Path::lock(LockKey::NODES)).is_some_and(|nodes| mentions(nodes, host))
    }

    /// Returns the host of a process.
    fn host_of(&self, process: &str) -> String {
        let hosts = [Owner::Worker, Owner::Store, Owner::Sweeper].into_iter();
        let mut own = hosts.filter_map(|list| self.get(&Path::new(list, process, "host")));
        own.next().unwrap_or_else(|| process.to_owned())
    }

    pub(crate) fn unused_fault_id(&self, wanted: &str) -> String {
        let is_free = |id: &String| self.at(&Path::table(Owner::Fault, id)).is_none();
        let mut ids = (2_u32..).map(|n| format!("{wanted}-{n}"));
        let first = Some(wanted.to_owned()).filter(is_free);
        first.or_else(|| ids.find(is_free)).unwrap_or_default()
    }

    /// Returns whether a process or a host entry has this name.
    pub fn is_name_taken(&self, name: &str) -> bool {
        [Owner::Worker, Owner::Store, Owner::Sweeper, Owner::Host]
            .into_iter()
            .any(|list| self.at(&Path::table(list, name)).is_some())
            || self.at("worker").is_some_and(|workers| is_sidecar(workers, name))
            || self.at(&Path::lock(LockKey::NODES)).is_some_and(|nodes| mentions(nodes, name))
    }
}

/// Returns whether faults of this kind have `from` and `to` in place of `on`.
fn is_on_links(kind: FaultKind) -> bool {
    matches!(
        kind,
        FaultKind::Partition
            | FaultKind::Disconnect
            | FaultKind::PacketLoss
            | FaultKind::Duplicate
            | FaultKind::Delay
    )
}

/// Returns whether one of these workers has a sidecar of this name.
fn is_sidecar(workers: &Value, name: &str) -> bool {
    let mut workers = workers.as_array().into_iter().flatten();
    workers.any(|worker| worker.get("sidecar").and_then(Value::as_str) == Some(name))
}

/// Removes the names in `gone` from the targets of a fault or link. Returns false if no target is
/// left, or if another key still refers to one of the names.
fn remove_targets(fault: &mut Value, gone: &[&str]) -> bool {
    for end in ["on", "from", "to"] {
        if let Some(Value::Array(targets)) = fault.get_mut(end) {
            targets.retain(|name| !name.as_str().is_some_and(|name| gone.contains(&name)));
            if targets.is_empty() {
                return false;
            }
        }
    }
    !gone.iter().any(|name| mentions(fault, name))
}

/// Returns whether a string in the value is this name, or an event of the process with this name.
fn mentions(value: &Value, name: &str) -> bool {
    match value {
        Value::String(text) => text == name || anchor::parse(text).is_ok_and(|does| does.subject == name),
        Value::Array(items) => items.iter().any(|item| mentions(item, name)),
        Value::Table(table) => table.iter().any(|(_, value)| mentions(value, name)),
        _ => false,
    }
}
