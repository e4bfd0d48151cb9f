//! The record of the locks, as a ZooKeeper ensemble has it.

use anyhow::{Result, bail};
use async_trait::async_trait;
use locks::zookeeper::ZookeeperToken;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use zookeeper_client::{Acls, Client as Session, CreateMode, Error};

use super::names::{cluster, path, sequence};
use crate::backend::interface::{Access, Observer};
use crate::machine::clock::Clock;
use crate::recording::Held;

/// Number of nodes that a search lists at most, level by level.
const LISTED_MAX: usize = 500;

pub(super) struct Ensemble {
    session: Session,
    access: Access,
    token: ZookeeperToken,
    /// True if others use the servers too. Then their leader is none of the scenario's nodes.
    is_shared: bool,
}

impl Ensemble {
    pub(super) async fn connect(access: Access, token: ZookeeperToken, is_shared: bool) -> Result<Self> {
        Ok(Self { session: Session::connect(&cluster(&access)).await?, access, token, is_shared })
    }

    /// Returns the children of a node; none if it does not exist.
    async fn children(&mut self, node: &str) -> Result<Vec<String>> {
        if self.session.state().is_terminated() {
            self.session = Session::connect(&cluster(&self.access)).await?;
        }
        match self.session.list_children(node).await {
            Err(Error::NoNode) => Ok(Vec::new()),
            children => Ok(children?),
        }
    }

    /// Returns the path of a node and of those below it, parents first.
    async fn tree(&mut self, root: String) -> Vec<String> {
        let (mut nodes, mut listed) = (vec![root], 0);
        while listed < nodes.len().min(LISTED_MAX) {
            let parent = nodes[listed].clone();
            // The nodes of others may be protected.
            let children = self.children(&parent).await.unwrap_or_default();
            nodes.extend(children.iter().map(|child| path(&format!("{parent}/{child}"))));
            listed += 1;
        }
        nodes
    }
}

/// Sends the command `srvr` to a server.
async fn status(server: &str) -> Result<String> {
    let mut stream = TcpStream::connect(server).await?;
    stream.write_all(b"srvr").await?;
    let mut text = String::new();
    stream.read_to_string(&mut text).await?;
    Ok(text)
}

#[async_trait(?Send)]
impl Observer for Ensemble {
    async fn version(&mut self) -> Result<String> {
        for server in self.access.first()?.server.split(',') {
            if let Ok(status) = status(server).await
                && let Some(version) = status.strip_prefix("Zookeeper version: ")
            {
                return Ok(format!("ZooKeeper {}", version.split(['-', ',']).next().unwrap_or_default()));
            }
        }
        bail!("no server answers the command `srvr`")
    }

    /// Creates the nodes below which the clients queue.
    async fn prepare(&mut self, keys: &[String]) -> Result<()> {
        let mode = CreateMode::Persistent.with_acls(Acls::anyone_all());
        for key in keys {
            self.session.mkdir(&path(key), &mode).await?;
        }
        Ok(())
    }

    async fn held(&mut self, key: &str, _clock: &Clock) -> Result<Option<Held>> {
        let parent = path(key);
        let nodes = self.children(&parent).await?;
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

    async fn keys_for(&mut self, name: &str) -> Result<Vec<String>> {
        let nodes = self.tree(path("")).await;
        let key = |node: &String| {
            node.split_once(name).filter(|(_, after)| !after.contains('/')).map(|_| node[1..].to_owned())
        };
        Ok(nodes.iter().filter_map(key).collect())
    }

    async fn leader(&mut self) -> Result<Option<(String, u64)>> {
        for (name, address) in self.access.servers.iter().filter(|_| !self.is_shared) {
            let Ok(status) = status(&address.server).await else { continue };
            let value = |key| status.lines().find_map(|line: &str| line.strip_prefix(key));
            if matches!(value("Mode: "), Some("leader" | "standalone")) {
                // The epoch of the leader is the upper half of a transaction ID.
                let zxid = value("Zxid: 0x").and_then(|zxid| u64::from_str_radix(zxid, 16).ok());
                return Ok(Some((name.clone(), zxid.unwrap_or(0) >> 32)));
            }
        }
        Ok(None)
    }

    async fn clean_up(&mut self, keys: &[String]) -> Result<()> {
        let prefix = self.access.prefix.clone();
        for key in keys.iter().chain([&prefix]) {
            for node in self.tree(path(key)).await.iter().rev() {
                match self.session.delete(node, None).await {
                    Err(Error::NoNode) => {}
                    deleted => deleted?,
                }
            }
        }
        Ok(())
    }
}
