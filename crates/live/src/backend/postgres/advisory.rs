//! Advisory locks.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use anyhow::{Result, bail, ensure};
use async_trait::async_trait;
use locks::GrantId;
use locks::postgres_advisory::{Reply, Request, Settings};
use tokio_postgres::types::Type;
use tokio_postgres::{Client, NoTls};

use super::database::{Database, connect};
use crate::backend::interface::{Access, Answers, Backend, Caller, LockClient, Observer};
use crate::connection::Protocol;
use crate::machine::clock::Clock;
use crate::machine::data::run_name;
use crate::recording::{Held, fingerprint, own_grant};

/// Advisory locks that are held, with their connections.
const GRANTED: &str = "pg_locks JOIN pg_stat_activity USING (pid) WHERE locktype = 'advisory' AND granted";
/// Number of a lock. It is the key of a lock whose library hashes the name in its own way.
const NUMBER: &str = "((classid::bigint << 32) | objid::bigint)";

#[async_trait(?Send)]
impl Backend for Settings {
    fn protocol(&self) -> Protocol {
        Protocol::Postgres
    }

    fn is_bound_to_connection(&self) -> bool {
        true
    }

    async fn client(&self, access: Access, caller: Caller) -> Result<Box<dyn LockClient>> {
        let (sessions, waiting) = Default::default();
        Ok(Box::new(Advisory { access, name: caller.name, sessions, waiting }))
    }

    async fn observer(&self, access: Access, _is_shared: bool) -> Result<Box<dyn Observer>> {
        Ok(Box::new(Record { database: Database::new(access.first()?), holders: BTreeMap::new() }))
    }
}

/// Client of a worker. Each lock has a connection of its own, with the number that the model's client gave it.
struct Advisory {
    access: Access,
    name: String,
    sessions: RefCell<BTreeMap<u64, Rc<Client>>>,
    /// Connections that wait in the queue of a lock.
    waiting: RefCell<BTreeSet<u64>>,
}

impl Advisory {
    /// Returns the connection with this number. Reports its end.
    async fn session(&self, number: u64, answers: &Answers) -> Result<Rc<Client>> {
        if let Some(client) = self.sessions.borrow().get(&number) {
            ensure!(!client.is_closed(), "the connection is closed");
            return Ok(client.clone());
        }
        let answers = answers.clone();
        let client = connect(self.access.first()?, move || answers.closed(number)).await?;
        // Another request can have opened it at the same time.
        Ok(self.sessions.borrow_mut().entry(number).or_insert_with(|| Rc::new(client)).clone())
    }
}

#[async_trait(?Send)]
impl LockClient for Advisory {
    fn disconnect(&self, number: u64) {
        self.sessions.borrow_mut().remove(&number);
    }

    async fn request(&self, _server: &str, msg: &locks::Msg, answers: &Answers) -> Result<()> {
        let &locks::Msg::Request { id, request: locks::Request::Advisory(ref request) } = msg else {
            bail!("unexpected request {msg:?}")
        };
        let reply = match &**request {
            Request::Lock { lock, session, nonce, blocking } => {
                let client = self.session(*session, answers).await?;
                let (key, name) = (self.access.key(lock), format!("{nonce} {}", self.name));
                // The record of the locks shows this name.
                client.execute("SELECT set_config('application_name', $1, false)", &[&name]).await?;
                let granted = if *blocking {
                    self.waiting.borrow_mut().insert(*session);
                    let lock =
                        client.execute("SELECT pg_advisory_lock(hashtextextended($1, 0))", &[&key]).await;
                    self.waiting.borrow_mut().remove(session);
                    if lock.is_err() && !client.is_closed() {
                        return Ok(()); // The worker no longer waits.
                    }
                    lock? > 0
                } else {
                    let lock = "SELECT pg_try_advisory_lock(hashtextextended($1, 0))";
                    client.query_one(lock, &[&key]).await?.try_get(0)?
                };
                if granted { Reply::Granted(GrantId(*nonce)) } else { Reply::Taken }
            }
            Request::Unlock { lock, session, .. } => {
                let client = self.session(*session, answers).await?;
                if self.waiting.borrow().contains(session) {
                    client.cancel_token().cancel_query(NoTls).await?;
                }
                let key = self.access.key(lock);
                let unlock = "SELECT pg_advisory_unlock(hashtextextended($1, 0))";
                Reply::Unlocked(client.query_one(unlock, &[&key]).await?.try_get(0)?)
            }
            Request::Ping { session, .. } => {
                let client = self.session(*session, answers).await?;
                Reply::Connected(client.batch_execute("SELECT 1").await.is_ok())
            }
            Request::Query { lock } => {
                let database = Database::new(self.access.first()?);
                Reply::IsHeld(holder(&database, &self.access.key(lock)).await?.is_some())
            }
        };
        answers.send(locks::Msg::Reply { id, reply: locks::Reply::Advisory(reply.into()) });
        Ok(())
    }
}

/// Returns the name and the process of the connection that holds a lock.
async fn holder(database: &Database, key: &str) -> Result<Option<(String, i32)>> {
    let is_lock = format!("({NUMBER} = hashtextextended($1, 0) OR {NUMBER}::text = $1)");
    let holder = format!("SELECT application_name, pid FROM {GRANTED} AND {is_lock}");
    let row = database.rows(&holder, &[(&key, Type::TEXT)]).await?.pop();
    row.map(|row| Ok((row.try_get(0)?, row.try_get(1)?))).transpose()
}

/// The record of the locks, as the server has it.
struct Record {
    database: Database,
    /// Last holder of each lock, and the number of changes.
    holders: BTreeMap<String, (Option<(String, i32)>, u32)>,
}

#[async_trait(?Send)]
impl Observer for Record {
    async fn version(&mut self) -> Result<String> {
        self.database.version().await
    }

    async fn held(&mut self, key: &str, _clock: &Clock) -> Result<Option<Held>> {
        let now = holder(&self.database, key).await?;
        let (holder, changes) = self.holders.entry(key.to_owned()).or_default();
        if *holder != now {
            (*holder, *changes) = (now, *changes + 1);
        }
        Ok(holder.as_ref().map(|(name, pid)| {
            let (grant, holder) = name.split_once(' ').unwrap_or(("", name));
            // A connection can take the lock more than once.
            let grant = own_grant(grant).unwrap_or_else(|| fingerprint(&format!("{changes} {pid} {name}")));
            Held { holder: holder.to_owned(), grant, token: None, deadline: None }
        }))
    }

    /// Returns the other locks of the commands. Their connection string has the name of the run.
    async fn keys_for(&mut self, name: &str) -> Result<Vec<String>> {
        let is_other = format!("application_name = $1 AND {NUMBER} <> hashtextextended($2, 0)");
        let locks = format!("SELECT {NUMBER}::text FROM {GRANTED} AND {is_other}");
        let rows = self.database.rows(&locks, &[(&run_name(), Type::TEXT), (&name, Type::TEXT)]).await?;
        rows.iter().map(|row| Ok(row.try_get(0)?)).collect()
    }
}
