//! The stores from the outside: their tables, and the decisions that the database has logged.

use anyhow::{Context as _, Result};
use document::model::Scenario;
use tokio_postgres::types::Type;

use super::database::Database;
use crate::connection::Address;
use crate::machine::clock::{Clock, wall};
use crate::machine::data::run_name;
use crate::recording::{Entry, Event, Request};

pub(crate) struct Log {
    database: Database,
    /// Difference between the clock of the server and that of this machine, in microseconds.
    ahead: i64,
}

impl Log {
    pub(crate) async fn connect(address: &Address) -> Result<Self> {
        let database = Database::new(address);
        database.version().await?; // A pooler connects to the server only now.
        let sent = wall();
        let row = database.row("SELECT extract(epoch FROM clock_timestamp())::float8").await?;
        let here = (sent + wall()) / 2;
        let ahead = (row.try_get::<_, f64>(0)? * 1e6) as i64 - here as i64;
        Ok(Self { database, ahead })
    }

    /// Returns an address whose connections find the run's tables without the name of their schema. There is
    /// none behind a pooler that refuses or ignores the search path.
    pub(crate) async fn with_search_path(address: &Address) -> Option<Address> {
        let mut address = address.clone();
        let given: String = address
            .parameters
            .extract_if(.., |(name, _)| name == "options")
            .map(|(_, given)| given + " ")
            .collect();
        let address = address.with_parameter("options", &format!("{given}-csearch_path={}", run_name()));
        let path = Database::new(&address).row("SHOW search_path").await.ok()?;
        (path.try_get::<_, &str>(0).ok()? == run_name()).then_some(address)
    }

    /// Creates the tables of the stores in a schema of their own, in one transaction.
    pub(crate) async fn create(&self, scenario: &Scenario) -> Result<()> {
        let schema = run_name();
        let mut script = format!("CREATE SCHEMA {schema}; SET LOCAL search_path = {schema};\n");
        script.push_str(include_str!("store.sql"));
        for store in &scenario.store {
            // Names have no quotes: the document was checked.
            let (name, guard) = (&store.name, store.kind().name());
            let fence = if guard == "fenced-row" { "0" } else { "NULL" };
            script.push_str(&format!(
                "INSERT INTO work$ (store, guard, fence) VALUES ('{name}', '{guard}', {fence});
                CREATE TABLE \"{name}\" (item integer, effect integer, worker text, token bigint);"
            ));
        }
        self.database.client().await?.batch_execute(&script).await.context("cannot create a schema")
    }

    /// Notes that a command has written the next item to a store of its own, so that our workers continue after it.
    pub(crate) async fn advance(&self, store: &str, item: u32) -> Result<()> {
        // The command may have locked the row in a transaction of its own.
        let row = format!(
            "SELECT store FROM {}.work$ WHERE store = $1 AND done = $2 FOR UPDATE SKIP LOCKED",
            run_name()
        );
        let advance = format!("UPDATE {}.work$ SET done = done + 1 WHERE store IN ({row})", run_name());
        self.database.rows(&advance, &[(&store, Type::TEXT), (&i64::from(item), Type::INT8)]).await.map(drop)
    }

    /// Returns the decisions after the one with the number `last`, and the number of the newest. While the stores
    /// work, decisions of different stores that come at the same moment can be missing.
    pub(crate) async fn decisions_after(&self, mut last: i64, clock: &Clock) -> Result<(i64, Vec<Entry>)> {
        let started = wall() as i64 - clock.micros() as i64 + self.ahead;
        let micros = "(extract(epoch FROM at) * 1000000)::bigint AS micros";
        let decisions =
            format!("SELECT *, {micros} FROM {}.decisions$ WHERE number > $1 ORDER BY number", run_name());
        let rows = self.database.rows(&decisions, &[(&last, Type::INT8)]).await?;
        let mut entries = Vec::new();
        for row in rows {
            last = row.try_get("number")?;
            let token =
                |column| row.try_get::<_, Option<i64>>(column).map(|token| token.map(|token| token as u64));
            let request = Request {
                id: row.try_get::<_, i64>("request")? as u32,
                operation: row.try_get("operation")?,
                token: token("token")?,
                version: row.try_get::<_, i32>("version")? as u32,
                item: row.try_get::<_, i32>("item")? as u32,
                effects: row.try_get::<_, i32>("effects")? as u32,
            };
            let what = Event::Decided {
                store: row.try_get("store")?,
                worker: row.try_get("worker")?,
                request,
                accepted: row.try_get("accepted")?,
                fence: token("fence")?,
            };
            let at = (row.try_get::<_, i64>("micros")? - started).max(0) as u64;
            entries.push(Entry { at, what });
        }
        Ok((last, entries))
    }

    /// Returns the number of effects that a store's table has more than once.
    pub(crate) async fn duplicates(&self, store: &str) -> Result<i64> {
        let groups =
            format!("SELECT count(*) - 1 AS more FROM {}.\"{store}\" GROUP BY item, effect", run_name());
        let sum = format!("SELECT coalesce(sum(more), 0)::bigint FROM ({groups}) AS g");
        Ok(self.database.row(&sum).await?.try_get(0)?)
    }

    pub(crate) async fn version(&self) -> Result<String> {
        self.database.version().await
    }

    pub(crate) async fn clean_up(&self) -> Result<()> {
        let drop = format!("DROP SCHEMA IF EXISTS {} CASCADE", run_name());
        Ok(self.database.client().await?.batch_execute(&drop).await?)
    }
}
