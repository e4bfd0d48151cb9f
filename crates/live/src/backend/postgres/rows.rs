//! Locks in the rows of a table.

use anyhow::Result;
use async_trait::async_trait;
use locks::claim::{Reply, Request};
use locks::postgres_row::{RowRelease, Settings};
use locks::{GrantId, Token};
use tokio_postgres::Row;
use tokio_postgres::types::{ToSql, Type};

use super::database::Database;
use crate::backend::interface::{Access, Answers, Backend, Caller, LockClient, Observer, claim_request};
use crate::connection::Protocol;
use crate::machine::clock::Clock;
use crate::recording::{Held, fingerprint, own_grant};

#[async_trait(?Send)]
impl Backend for Settings {
    fn protocol(&self) -> Protocol {
        Protocol::Postgres
    }

    /// The table is in the schema of the run.
    fn prefix(&self) -> String {
        String::new()
    }

    async fn client(&self, access: Access, caller: Caller) -> Result<Box<dyn LockClient>> {
        let table = Table::new(self, access, caller.names)?;
        if !caller.is_restart {
            table.database.client().await?;
        }
        Ok(Box::new(table))
    }

    async fn observer(&self, access: Access, _is_shared: bool) -> Result<Box<dyn Observer>> {
        Ok(Box::new(Table::new(self, access, Vec::new())?))
    }
}

struct Table {
    database: Database,
    settings: Settings,
    access: Access,
    /// Names of all processes, in order of their ids.
    names: Vec<String>,
}

impl Table {
    fn new(settings: &Settings, access: Access, names: Vec<String>) -> Result<Self> {
        Ok(Self { database: Database::new(access.first()?), settings: settings.clone(), access, names })
    }

    /// Runs a statement about the table `locks$`. `$1` is the key, and the values follow it.
    async fn rows(
        &self,
        statement: &str,
        key: &str,
        values: &[(&(dyn ToSql + Sync), Type)],
    ) -> Result<Vec<Row>> {
        let statement = statement.replace("locks$", &format!("{}.locks$", self.access.schema));
        let key: [(&(dyn ToSql + Sync), Type); 1] = [(&key, Type::TEXT)];
        self.database.rows(&statement, &[&key[..], values].concat()).await
    }

    async fn reply(&self, request: &Request) -> Result<Reply> {
        let key = &self.access.key(request.lock());
        let seconds = |ttl: kernel::Span| ttl.as_micros() as f64 / 1e6;
        let finds = async |statement, nonce: u64| {
            anyhow::Ok(!self.rows(statement, key, &[(&(nonce as i64), Type::INT8)]).await?.is_empty())
        };
        Ok(match *request {
            Request::Claim { nonce, unconditional, ttl, .. } => {
                let claim = "INSERT INTO locks$ AS l VALUES ($1, $2, $3, 1, clock_timestamp() + $4 * interval '1 s')
                    ON CONFLICT (name) DO UPDATE SET
                        holder = excluded.holder, nonce = excluded.nonce, token = l.token + 1, expires = excluded.expires
                    WHERE l.expires < clock_timestamp() OR $5
                    RETURNING token";
                let (holder, number, ttl) = (&self.names[(nonce >> 48) as usize], nonce as i64, seconds(ttl));
                let values: [(&(dyn ToSql + Sync), Type); 4] = [
                    (holder, Type::TEXT),
                    (&number, Type::INT8),
                    (&ttl, Type::FLOAT8),
                    (&unconditional, Type::BOOL),
                ];
                match self.rows(claim, key, &values).await?.first() {
                    Some(row) => Reply::Granted {
                        grant: GrantId(nonce),
                        token: Some(Token(row.try_get::<_, i64>(0)? as u64)),
                    },
                    None => Reply::Taken,
                }
            }
            Request::Renew { nonce, unconditional, ttl, .. } => {
                let renew = "UPDATE locks$ SET expires = clock_timestamp() + $3 * interval '1 s'
                    WHERE name = $1 AND (nonce = $2 OR $4) AND expires >= clock_timestamp() RETURNING 1";
                let (nonce, ttl) = (nonce as i64, seconds(ttl));
                Reply::Renewed(
                    !self
                        .rows(
                            renew,
                            key,
                            &[(&nonce, Type::INT8), (&ttl, Type::FLOAT8), (&unconditional, Type::BOOL)],
                        )
                        .await?
                        .is_empty(),
                )
            }
            Request::Release { nonce, .. } => {
                let release = match self.settings.release {
                    RowRelease::Keep => {
                        "UPDATE locks$ SET expires = '-infinity' WHERE name = $1 AND nonce = $2 RETURNING 1"
                    }
                    RowRelease::Delete => "DELETE FROM locks$ WHERE name = $1 AND nonce = $2 RETURNING 1",
                };
                Reply::Released(finds(release, nonce).await?)
            }
            Request::Delete { .. } => Reply::Released(
                !self.rows("DELETE FROM locks$ WHERE name = $1 RETURNING 1", key, &[]).await?.is_empty(),
            ),
            Request::Acknowledge { .. } | Request::Prefetch { .. } => {
                Reply::Failed("only a queue has messages")
            }
            Request::Compare { nonce, .. } => {
                Reply::IsHeld(finds("SELECT 1 FROM locks$ WHERE name = $1 AND nonce = $2", nonce).await?)
            }
            Request::Query { .. } => {
                let held = "SELECT 1 FROM locks$ WHERE name = $1 AND expires >= clock_timestamp()";
                Reply::IsHeld(!self.rows(held, key, &[]).await?.is_empty())
            }
        })
    }
}

#[async_trait(?Send)]
impl LockClient for Table {
    async fn request(&self, _server: &str, msg: &locks::Msg, answers: &Answers) -> Result<()> {
        let (id, request) = claim_request(msg)?;
        answers.claim(id, self.reply(request).await?);
        Ok(())
    }
}

#[async_trait(?Send)]
impl Observer for Table {
    async fn version(&mut self) -> Result<String> {
        self.database.version().await
    }

    async fn prepare(&mut self, keys: &[String]) -> Result<()> {
        let token = self.settings.token as i64;
        for key in keys.iter().filter(|_| token > 0) {
            self.rows("INSERT INTO locks$ VALUES ($1, '', 0, $2, '-infinity')", key, &[(&token, Type::INT8)])
                .await?;
        }
        Ok(())
    }

    async fn held(&mut self, key: &str, clock: &Clock) -> Result<Option<Held>> {
        let held =
            "SELECT holder, nonce, token, (extract(epoch FROM expires - clock_timestamp()) * 1000000)::bigint
            FROM locks$ WHERE name = $1 AND expires >= clock_timestamp()";
        let Some(row) = self.rows(held, key, &[]).await?.pop() else { return Ok(None) };
        let (holder, nonce, token): (String, i64, i64) = (row.try_get(0)?, row.try_get(1)?, row.try_get(2)?);
        let grant = own_grant(&nonce.to_string())
            .unwrap_or_else(|| fingerprint(&format!("{holder} {nonce} {token}")));
        let deadline = Some(clock.micros().saturating_add_signed(row.try_get(3)?));
        Ok(Some(Held { holder, grant, token: Some(token as u64), deadline }))
    }

    async fn keys_for(&mut self, name: &str) -> Result<Vec<String>> {
        let rows = self.rows("SELECT name FROM locks$ WHERE strpos(name, $1) > 0", name, &[]).await?;
        rows.iter().map(|row| Ok(row.try_get(0)?)).collect()
    }
}
