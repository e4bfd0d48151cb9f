//! ZooKeeper: its servers, the requests of workers, and the record of its locks.

use std::cell::RefCell;
use std::time::Duration;

use anyhow::{Context as _, Result, bail};
use document::model::{self, ZookeeperToken};
use kernel::Span;
use locks::zookeeper::{Reply, Request};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use zookeeper_client::{Acls, Client as Session, CreateMode, Error};

use crate::processes::{Program, reserve_address};
use crate::record::Held;
use crate::role::{Answers, Role};

/// Returns the path of the node below which the clients of a lock queue.
fn path(prefix: &str, lock: &str) -> String {
    format!("/{prefix}{lock}")
}

/// Returns the addresses of all servers in the form that the client library expects.
fn cluster<'a>(addresses: impl Iterator<Item = &'a String>) -> String {
    addresses.map(String::as_str).collect::<Vec<_>>().join(",")
}

/// Returns the sequence number at the end of a node's name.
fn sequence(node: &str) -> u64 {
    let digits = node.len().saturating_sub(10);
    node.get(digits..).and_then(|digits| digits.parse().ok()).unwrap_or(0)
}

/// Client of a worker.
pub(crate) struct Client {
    /// Addresses of all servers.
    cluster: String,
    name: String,
    prefix: String,
    /// Open session, with the ID of the request that opened it.
    session: RefCell<Option<(u64, Session)>>,
}

impl Client {
    pub(crate) fn new(role: &Role) -> Self {
        let (name, prefix) = (role.name.clone(), role.prefix.clone());
        Self { cluster: cluster(role.servers.values()), name, prefix, session: RefCell::new(None) }
    }

    pub(crate) async fn request(&self, id: u64, request: &Request, answers: &Answers) -> Result<()> {
        let reply = match self.reply(id, request, answers).await {
            Err(error) if error.downcast_ref() == Some(&Error::SessionExpired) => Reply::Expired,
            reply => match reply? {
                Some(reply) => reply,
                None => return Ok(()),
            },
        };
        answers.send(locks::Msg::Reply { id, reply: locks::Reply::ZooKeeper(reply.into()) });
        Ok(())
    }

    /// Returns the answer to a request; `None` if there is nothing more to send.
    async fn reply(&self, id: u64, request: &Request, answers: &Answers) -> Result<Option<Reply>> {
        if let Request::Connect { timeout } = request {
            let timeout = Duration::from_micros(timeout.as_micros());
            let session = Session::connector().with_session_timeout(timeout).connect(&self.cluster).await?;
            let micros = session.session_timeout().as_micros() as u64;
            let number = session.session_id().0 as u64;
            // A late answer must not end a newer session, which may hold the lock.
            let mut open = self.session.borrow_mut();
            if open.as_ref().is_some_and(|(newest, _)| *newest >= id) {
                return Ok(None);
            }
            *open = Some((id, session));
            return Ok(Some(Reply::Connected { session: number, timeout: Span::from_micros(micros) }));
        }
        let session = match request {
            // A sweeper only looks.
            Request::Children { session: None, .. } => Session::connect(&self.cluster).await?,
            _ => self.session.borrow().as_ref().context("no session")?.1.clone(),
        };
        Ok(Some(match request {
            Request::Create { lock, .. } => {
                let node = format!("{}/lock-", path(&self.prefix, lock));
                let mode = CreateMode::EphemeralSequential.with_acls(Acls::anyone_all());
                let (stat, sequence) = session.create(&node, self.name.as_bytes(), &mode).await?;
                Reply::Created { sequence: sequence.into_i64() as u64, czxid: stat.czxid as u64 }
            }
            // The client library sends its own pings as well.
            Request::Ping { .. } | Request::Reconnect { .. } => {
                session.check_stat("/").await?;
                Reply::Pong
            }
            Request::Children { lock, .. } => {
                let names = session.list_children(&path(&self.prefix, lock)).await?;
                let mut nodes: Vec<(u64, u64)> = names.iter().map(|name| (sequence(name), 0)).collect();
                nodes.sort_unstable();
                Reply::Children(nodes)
            }
            Request::Watch { lock, sequence, .. } => {
                let node = format!("{}/lock-{sequence:010}", path(&self.prefix, lock));
                let (stat, watch) = session.check_and_watch_stat(&node).await?;
                answers.send(locks::Msg::WatchStarted { id });
                if stat.is_some() {
                    watch.changed().await;
                }
                answers.send(locks::Msg::WatchTriggered { id });
                return Ok(None);
            }
            Request::Delete { lock, sequence } => {
                let node = format!("{}/lock-{sequence:010}", path(&self.prefix, lock));
                match session.delete(&node, None).await {
                    Ok(()) | Err(Error::NoNode) => Reply::Deleted,
                    Err(error) => return Err(error.into()),
                }
            }
            Request::Close { .. } => {
                *self.session.borrow_mut() = None; // The library closes the session when it is dropped.
                Reply::Closed
            }
            Request::Connect { .. } | Request::Touch { .. } | Request::DeleteContainer { .. } => {
                bail!("unexpected request {request:?}")
            }
        }))
    }
}

/// The record of the locks, as the servers have it.
pub(crate) struct Observer {
    session: Session,
    servers: Vec<(String, String)>,
    prefix: String,
    token: ZookeeperToken,
}

impl Observer {
    pub(crate) async fn connect(
        servers: &[(String, String)],
        prefix: &str,
        lock: &model::Zookeeper,
    ) -> Result<Self> {
        let session = Session::connect(&cluster(servers.iter().map(|(_, address)| address))).await?;
        Ok(Self { session, servers: servers.to_vec(), prefix: prefix.to_owned(), token: lock.token })
    }

    /// Creates the nodes below which the clients queue.
    pub(crate) async fn prepare(&mut self, locks: &[&str]) -> Result<()> {
        let mode = CreateMode::Persistent.with_acls(Acls::anyone_all());
        for lock in locks {
            self.session.mkdir(&path(&self.prefix, lock), &mode).await?;
        }
        Ok(())
    }

    pub(crate) async fn held(&mut self, lock: &str) -> Result<Option<Held>> {
        if self.session.state().is_terminated() {
            let addresses = self.servers.iter().map(|(_, address)| address);
            self.session = Session::connect(&cluster(addresses)).await?;
        }
        let parent = path(&self.prefix, lock);
        let nodes = match self.session.list_children(&parent).await {
            Err(Error::NoNode) => return Ok(None),
            nodes => nodes?,
        };
        let Some(first) = nodes.iter().min_by_key(|node| sequence(node)) else { return Ok(None) };
        let (name, stat) = match self.session.get_data(&format!("{parent}/{first}")).await {
            Err(Error::NoNode) => return Ok(None),
            data => data?,
        };
        let grant = stat.czxid as u64;
        let token = match self.token {
            ZookeeperToken::Czxid => grant,
            ZookeeperToken::Sequence => sequence(first),
        };
        let holder = String::from_utf8_lossy(&name).into_owned();
        Ok(Some(Held { holder, grant, token: Some(token), deadline: None }))
    }

    /// Sends the command `srvr` to a server.
    async fn status(&self, address: &str) -> Result<String> {
        let mut stream = TcpStream::connect(address).await?;
        stream.write_all(b"srvr").await?;
        let mut text = String::new();
        stream.read_to_string(&mut text).await?;
        Ok(text)
    }

    pub(crate) async fn leader(&mut self) -> Result<Option<(String, u64)>> {
        for (name, address) in &self.servers {
            let Ok(status) = self.status(address).await else { continue };
            let value = |key| status.lines().find_map(|line: &str| line.strip_prefix(key));
            if matches!(value("Mode: "), Some("leader" | "standalone")) {
                // The epoch of the leader is the upper half of a transaction ID.
                let zxid = value("Zxid: 0x").and_then(|zxid| u64::from_str_radix(zxid, 16).ok());
                return Ok(Some((name.clone(), zxid.unwrap_or(0) >> 32)));
            }
        }
        Ok(None)
    }

    pub(crate) async fn version(&mut self) -> Result<String> {
        let (_, address) = self.servers.first().context("no server")?;
        let status = self.status(address).await?;
        let version = status.lines().next().and_then(|line| line.split([' ', '-']).nth(2));
        Ok(format!("ZooKeeper {}", version.context("no version")?))
    }

    pub(crate) async fn clean_up(&mut self, locks: &[&str]) -> Result<()> {
        for lock in locks {
            let parent = path(&self.prefix, lock);
            for node in self.session.list_children(&parent).await? {
                let _ = self.session.delete(&format!("{parent}/{node}"), None).await;
            }
            self.session.delete(&parent, None).await?;
        }
        self.session.delete(path(&self.prefix, "").trim_end_matches('/'), None).await?;
        Ok(())
    }
}

/// Starts the servers, and returns their addresses.
pub(crate) fn start(lock: &model::Zookeeper, programs: &mut Vec<Program>) -> Result<Vec<(String, String)>> {
    let program = crate::processes::find("zkServer.sh", "https://zookeeper.apache.org/releases.html")?;
    let mut servers = Vec::new();
    for name in &lock.nodes {
        servers.push((name, reserve_address()?, reserve_address()?, reserve_address()?));
    }
    let mut cluster = String::new();
    for (number, (_, _, peer, election)) in servers.iter().enumerate().filter(|_| servers.len() > 1) {
        cluster.push_str(&format!("server.{}={peer}:{}\n", number + 1, election.port()));
    }
    let tick = lock.tick.0.as_micros() / 1_000;
    for (number, (name, client, ..)) in servers.iter().enumerate() {
        let folder = crate::processes::folder(name)?;
        let (port, data) = (client.port(), folder.display());
        let settings = format!(
            "tickTime={tick}\ninitLimit=10\nsyncLimit=5\nadmin.enableServer=false\ndataDir={data}\n\
             clientPort={port}\nclientPortAddress=127.0.0.1\n{cluster}"
        );
        std::fs::write(folder.join("myid"), (number + 1).to_string())?;
        std::fs::write(folder.join("zoo.cfg"), settings)?;
        let file = folder.join("zoo.cfg").display().to_string();
        // Otherwise the script opens a port for JMX on all interfaces.
        let variables = [("JMXDISABLE", "true".to_owned()), ("ZOO_LOG_DIR", data.to_string())];
        let variables = variables.map(|(name, value)| (name.to_owned(), value)).to_vec();
        let server = Program::new(name, &program, &folder).variables(variables);
        programs.push(server.args(["start-foreground", &file]));
    }
    Ok(servers.into_iter().map(|(name, client, ..)| (name.clone(), client.to_string())).collect())
}
