//! PostgreSQL: a row with an expiry time, advisory locks, and PgBouncer.

mod same_database;
mod standby;

use std::fs;
use std::path::Path;
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use postgres::{Client, NoTls, SimpleQueryMessage};

use crate::network::Host;
use crate::recording::Observed;
use crate::script::{Player, duration};
use crate::server::{Clock, Server, folder, installed, line};
use crate::system::{Measure, System};
use crate::wait::{at_once, between, pause, until};

const MEASURES: &[Measure] = &[
    Measure::One("clock-8s", |system| clock_jumps(system, 8)),
    Measure::One("clock-11s", |system| clock_jumps(system, 11)),
    Measure::One("clock-back-3s", |system| clock_jumps(system, -3)),
    Measure::One("asynchronous-standby", |system| standby::tokens(system, false, &["B"], "C")),
    Measure::One("token-goes-back", |system| standby::tokens(system, false, &["B", "C"], "D")),
    Measure::One("synchronous-standby", |system| standby::tokens(system, true, &["B"], "C")),
    Measure::One("commit-without-standby", standby::commit_without_standby),
    Measure::One("advisory-lock-after-promotion", standby::advisory_lock),
    Measure::One("claims-at-once", claims_at_once),
    Measure::One("killed-holder", killed_holder),
    Measure::One("silent-host", |system| silent_host(system, 600, 40)),
    Measure::One("silent-host-unacknowledged", |system| silent_host(system, 0, 20)),
    Measure::One("paused-holder", paused_holder),
    Measure::Several(&["pooled-session-lock", "stuck-lock"], pooled),
    Measure::One("pooled-transaction-lock", pooled_transaction),
    Measure::One("fence-in-one-statement", |system| fence(system, one_statement)),
    Measure::One("equal-token", equal_token),
    Measure::One("fence-in-two-steps", |system| fence(system, two_steps)),
    Measure::One("fence-under-row-lock", |system| fence(system, row_lock)),
    Measure::One("lease-row-in-transaction", same_database::check_in_transaction),
    Measure::One("lease-row-separately", same_database::check_separately),
    Measure::One("lease-row-slow-commit", same_database::slow_commit),
    Measure::Several(&["own-connection", "second-connection"], same_database::after_idle_timeout),
    Measure::One("writes-are-activity", same_database::writes_are_activity),
];

pub(crate) fn systems() -> [System; 4] {
    let system = |file, version, programs| System {
        file,
        name: "PostgreSQL",
        version,
        checks: "postgres",
        source: "conda-forge, with PgBouncer 1.18 of Debian",
        programs,
        measures: MEASURES,
        at_once: 8,
        player: Some(|system, server| match server[0] {
            "postgres-advisory" => Ok(Box::new(Advisory::new(system)?)),
            kind => Ok(Box::new(Row::new(system, kind == "postgres-row-delete")?)),
        }),
    };
    [
        system("postgresql-15", "15.18", "postgresql-15/bin"),
        system("postgresql-16", "16.14", "postgresql-16/bin"),
        system("postgresql-17", "17.10", "postgresql-17/bin"),
        system("postgresql-18", "18.6", "postgresql-18/bin"),
    ]
}

const KEEPALIVE: &[&str] = &["tcp_keepalives_idle=2", "tcp_keepalives_interval=1", "tcp_keepalives_count=3"];

fn connect(host: &Host, port: u16) -> Result<Client> {
    let address = format!("host={} port={port} user=postgres connect_timeout=1", host.address());
    Ok(Client::connect(&address, NoTls)?)
}

pub(crate) struct Database(pub(crate) Server);

impl Database {
    pub(crate) fn new(system: &System, settings: &[&str]) -> Result<Self> {
        Self::with(system, settings, Ok)
    }

    fn with(system: &System, settings: &[&str], change: impl Fn(Server) -> Result<Server>) -> Result<Self> {
        let folder = folder()?;
        servers::postgres::create(system.program("").as_ref(), &folder, None)?;
        fs::write(
            folder.join("data/pg_hba.conf"),
            "host all all all trust\nhost replication all all trust\n",
        )?;
        Self::on(system, &Host::new()?, &folder, settings, change)
    }

    /// Starts a server with the existing data in `folder/data`.
    fn on(
        system: &System,
        host: &Host,
        folder: &Path,
        settings: &[&str],
        change: impl Fn(Server) -> Result<Server>,
    ) -> Result<Self> {
        let program =
            servers::postgres::server("PostgreSQL", system.program("").as_ref(), host.port(5432), folder);
        let program = program.args(settings.iter().flat_map(|setting| ["-c", setting]));
        let mut database = Self(change(Server::on(host, program))?);
        database.start()?;
        Ok(database)
    }

    fn start(&mut self) -> Result<()> {
        self.0.start()?;
        until("PostgreSQL", 60, || Ok(self.client().is_ok()))?;
        Ok(())
    }

    fn client(&self) -> Result<Client> {
        connect(&self.0.host, 5432)
    }

    /// Stops the server as a crash does: without a checkpoint, and with all its processes.
    fn crash(&mut self) {
        self.0.stop();
    }

    /// Starts a client on a host of its own that takes the advisory lock 1 and keeps its connection.
    fn holder(&self, system: &System) -> Result<Server> {
        let address = format!("postgresql://postgres@{}/postgres", self.0.host.address());
        let take = "SELECT pg_advisory_lock(1)";
        // The second command keeps `psql` alive without a request to the server.
        let arguments = [&system.program("psql"), &address, "-At", "-c", take, "-c", "\\! sleep 600"];
        let mut holder = Server::new(&Host::new()?, arguments)?;
        let mut output = holder.start_reading()?;
        line(&mut output)?;
        let mut client = self.client()?;
        until("the lock", 10, || Ok(!tries(&mut client)?))?;
        Ok(holder)
    }
}

/// Tries to take the advisory lock 1.
fn tries(client: &mut Client) -> Result<bool> {
    Ok(client.query_one("SELECT pg_try_advisory_lock(1)", &[])?.get(0))
}

const TABLE: &str = "CREATE TABLE locks (name text PRIMARY KEY, holder text, token bigint NOT NULL, \
     expires timestamptz NOT NULL)";
const CLAIM: &str = "INSERT INTO locks VALUES ($1, $2, 1, clock_timestamp() + $3 * interval '1 second') \
     ON CONFLICT (name) DO UPDATE SET holder = excluded.holder, token = locks.token + 1, \
     expires = clock_timestamp() + $3 * interval '1 second' \
     WHERE locks.expires < clock_timestamp() RETURNING token";

/// Claims a row. Returns its token.
fn claim(client: &mut Client, lock: &str, holder: &str, seconds: f64) -> Result<Option<i64>> {
    Ok(client.query_opt(CLAIM, &[&lock, &holder, &seconds])?.map(|row| row.get(0)))
}

fn clock_jumps(system: &System, seconds: i64) -> Result<Observed> {
    let clock = Clock::new()?;
    let database = Database::with(system, &[], |server| clock.of(server))?;
    let mut client = database.client()?;
    client.batch_execute(TABLE)?;
    let claimed = Instant::now();
    claim(&mut client, "job", "a", 10.0)?;
    pause(1_000);
    clock.jump(seconds)?;
    let next = until("the end of the lease", 20, || Ok(claim(&mut client, "job", "b", 10.0)?.is_some()))?;
    Ok(Observed::Times(vec![between(claimed, next)]))
}

/// Lets 20 clients claim one free row, several times. Returns whether two of them ever get it.
fn claims_at_once(system: &System) -> Result<Observed> {
    let database = Database::new(system, &[])?;
    let mut client = database.client()?;
    client.batch_execute(TABLE)?;
    let mut claimed_twice = false;
    for round in 0..5 {
        let lock = format!("job-{round}");
        let claims = at_once(20, |_| {
            let mut client = database.client()?;
            Ok(if claim(&mut client, &lock, "me", 60.0)?.is_some() { 1.0 } else { 0.0 })
        })?;
        let Observed::Times(claims) = claims else { anyhow::bail!("no claims") };
        claimed_twice |= claims.iter().sum::<f64>() > 1.0;
    }
    Ok(Observed::yes_or_no(claimed_twice))
}

fn killed_holder(system: &System) -> Result<Observed> {
    let database = Database::new(system, &[])?;
    let mut holder = database.holder(system)?;
    let mut next = database.client()?;
    let waiting = thread::spawn(move || {
        next.batch_execute("SELECT pg_advisory_lock(1)")?;
        anyhow::Ok(Instant::now())
    });
    pause(300);
    holder.kill();
    let killed = Instant::now();
    let granted = waiting.join().expect("no client panics")?;
    Ok(Observed::Times(vec![between(killed, granted)]))
}

/// Cuts the host of a holder off, so long after the answer to its claim. Returns when the lock is free.
fn silent_host(system: &System, millis: u64, seconds: u64) -> Result<Observed> {
    let database = Database::new(system, KEEPALIVE)?;
    let mut client = database.client()?;
    let holder = if millis > 0 {
        let holder = database.holder(system)?;
        pause(millis);
        holder.host.isolate()?;
        holder
    } else {
        // The claim waits in the queue, and its answer reaches nobody.
        ensure!(tries(&mut client)?, "the lock is free");
        let address = format!("postgresql://postgres@{}/postgres", database.0.host.address());
        let arguments = [&system.program("psql"), &address, "-c", "SELECT pg_advisory_lock(1)"];
        let mut holder = Server::new(&Host::new()?, arguments)?;
        holder.start()?;
        let waits = "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND NOT granted";
        until("a place in the queue", 10, || Ok(client.query_one(waits, &[])?.get::<_, i64>(0) == 1))?;
        holder.host.isolate()?;
        client.batch_execute("SELECT pg_advisory_unlock(1)")?;
        holder
    };
    let cut = Instant::now();
    let free = until("the end of the connection", seconds, || tries(&mut client));
    drop(holder);
    match free {
        Ok(free) if millis > 0 => Ok(Observed::Times(vec![between(cut, free)])),
        free => Ok(Observed::yes_or_no(free.is_ok())),
    }
}

fn paused_holder(system: &System) -> Result<Observed> {
    let database = Database::new(system, KEEPALIVE)?;
    let holder = database.holder(system)?;
    holder.pause();
    pause(9_000);
    let free = tries(&mut database.client()?)?;
    holder.resume();
    Ok(Observed::yes_or_no(free))
}

/// Starts PgBouncer in transaction mode.
fn pooler(database: &Database) -> Result<Server> {
    let settings = format!(
        "[databases]\npostgres = host={} user=postgres\n[pgbouncer]\nlisten_addr = *\nlisten_port = 6432\n\
         auth_type = any\npool_mode = transaction\nunix_socket_dir =\nserver_idle_timeout = 6\nserver_lifetime = 36\n",
        database.0.host.address()
    );
    let program = installed("debian/usr/sbin/pgbouncer");
    let mut pooler = Server::new(&Host::new()?, [program.as_str(), "pgbouncer.ini"])?
        .variable("LD_LIBRARY_PATH", installed("debian/usr/lib/x86_64-linux-gnu"));
    fs::write(pooler.folder.join("pgbouncer.ini"), settings)?;
    pooler.start()?;
    until("PgBouncer", 20, || Ok(connect(&pooler.host, 6432).is_ok()))?;
    Ok(pooler)
}

/// Calls a function that returns whether it got the lock 1. PgBouncer 1.18 has no prepared statements in
/// transaction mode.
fn takes(client: &mut Client, function: &str) -> Result<bool> {
    let rows = client.simple_query(&format!("SELECT {function}(1)"))?;
    let is_true =
        |row: &SimpleQueryMessage| matches!(row, SimpleQueryMessage::Row(row) if row.get(0) == Some("t"));
    Ok(rows.iter().any(is_true))
}

/// Two clients behind a pooler take a session lock. Returns whether both get it, and when a lock that nobody unlocks
/// is free.
fn pooled(system: &System) -> Result<Vec<Observed>> {
    let database = Database::new(system, &[])?;
    let pooler = pooler(&database)?;
    let (mut one, mut two) = (connect(&pooler.host, 6432)?, connect(&pooler.host, 6432)?);
    let both = takes(&mut one, "pg_try_advisory_lock")? && takes(&mut two, "pg_try_advisory_lock")?;
    let used = Instant::now();
    drop((one, two));
    let mut client = database.client()?;
    let free = until("a free lock", 60, || tries(&mut client))?;
    Ok(vec![Observed::yes_or_no(both), Observed::Times(vec![between(used, free)])])
}

/// Two clients behind a pooler take a lock of a transaction. Returns whether both get it.
fn pooled_transaction(system: &System) -> Result<Observed> {
    let database = Database::new(system, &[])?;
    let pooler = pooler(&database)?;
    let (mut one, mut two) = (connect(&pooler.host, 6432)?, connect(&pooler.host, 6432)?);
    one.batch_execute("BEGIN")?;
    let both = takes(&mut one, "pg_try_advisory_xact_lock")? && takes(&mut two, "pg_try_advisory_xact_lock")?;
    Ok(Observed::yes_or_no(both))
}

const CHECKED: &str = "UPDATE item SET fence = $1 WHERE fence <= $1";
const UNCHECKED: &str = "UPDATE item SET fence = $1";

fn one_statement(client: &mut Client, token: i64) -> Result<()> {
    client.execute(CHECKED, &[&token])?;
    Ok(())
}

fn two_steps(client: &mut Client, token: i64) -> Result<()> {
    if client.query_one("SELECT fence FROM item", &[])?.get::<_, i64>(0) <= token {
        pause(2);
        client.execute(UNCHECKED, &[&token])?;
    }
    Ok(())
}

fn row_lock(client: &mut Client, token: i64) -> Result<()> {
    let mut transaction = client.transaction()?;
    if transaction.query_one("SELECT fence FROM item FOR UPDATE", &[])?.get::<_, i64>(0) <= token {
        pause(2);
        transaction.execute(UNCHECKED, &[&token])?;
    }
    Ok(transaction.commit()?)
}

/// Lets eight clients write with tokens that slowly rise. Returns whether a write was accepted after one with a
/// higher token.
fn fence(system: &System, write: fn(&mut Client, i64) -> Result<()>) -> Result<Observed> {
    let database = Database::new(system, &[])?;
    let mut client = database.client()?;
    // A trigger records the accepted writes in the order of their transactions.
    client.batch_execute(
        "CREATE TABLE item (fence bigint); INSERT INTO item VALUES (0); \
         CREATE TABLE accepted (n bigserial, token bigint); \
         CREATE FUNCTION accept() RETURNS trigger LANGUAGE plpgsql AS \
         'BEGIN INSERT INTO accepted (token) VALUES (NEW.fence); RETURN NEW; END'; \
         CREATE TRIGGER accepts AFTER UPDATE ON item FOR EACH ROW EXECUTE FUNCTION accept()",
    )?;
    at_once(8, |nth| {
        let mut client = database.client()?;
        (0..60).try_for_each(|round| write(&mut client, 3 * round + (7 * nth as i64 + round) % 9))?;
        Ok(0.0)
    })?;
    let stale = "SELECT count(*) FROM accepted a WHERE EXISTS \
         (SELECT 1 FROM accepted b WHERE b.n < a.n AND b.token > a.token)";
    Ok(Observed::yes_or_no(client.query_one(stale, &[])?.get::<_, i64>(0) > 0))
}

fn equal_token(system: &System) -> Result<Observed> {
    let database = Database::new(system, &[])?;
    let mut client = database.client()?;
    client.batch_execute("CREATE TABLE item (fence bigint); INSERT INTO item VALUES (0)")?;
    let mut writes = || client.execute(CHECKED, &[&5_i64]);
    Ok(Observed::yes_or_no(writes()? != 1 || writes()? != 1))
}

/// Plays the operations of a `postgres-row`.
struct Row {
    database: Database,
    client: Client,
    deletes: bool,
    /// Last token of each client.
    tokens: Vec<(String, i64)>,
}

impl Row {
    fn new(system: &System, deletes: bool) -> Result<Self> {
        let database = Database::new(system, &[])?;
        let mut client = database.client()?;
        client.batch_execute(TABLE)?;
        Ok(Self { database, client, deletes, tokens: Vec::new() })
    }

    fn token(&self, client: &str) -> i64 {
        self.tokens.iter().rev().find(|(name, _)| name == client).map_or(0, |(_, token)| *token)
    }
}

impl Player for Row {
    fn perform(&mut self, _operation: &str, words: &[&str]) -> Result<String> {
        const OWN: &str = "WHERE name = $1 AND holder = $2 AND token = $3 AND expires >= clock_timestamp()";
        Ok(match *words {
            ["claim", lock, holder, ttl] => {
                match claim(&mut self.client, lock, holder, duration(ttl)?.as_secs_f64())? {
                    None => "taken".to_owned(),
                    Some(token) => {
                        self.tokens.push((holder.to_owned(), token));
                        format!("token {token}")
                    }
                }
            }
            ["renew", lock, holder, ttl] => {
                let set = "UPDATE locks SET expires = clock_timestamp() + $4 * interval '1 second'";
                let (token, ttl) = (self.token(holder), duration(ttl)?.as_secs_f64());
                let done =
                    self.client.execute(&format!("{set} {OWN}"), &[&lock, &holder, &token, &ttl])? == 1;
                if done { "renewed" } else { "not its own" }.to_owned()
            }
            ["release", lock, holder] => {
                let keep = "UPDATE locks SET holder = NULL, expires = '-infinity'";
                let release = if self.deletes { "DELETE FROM locks" } else { keep };
                let token = self.token(holder);
                let done = self.client.execute(&format!("{release} {OWN}"), &[&lock, &holder, &token])? == 1;
                if done { "released" } else { "not its own" }.to_owned()
            }
            ["look", lock, _] => {
                let held = "SELECT 1 FROM locks WHERE name = $1 AND expires >= clock_timestamp()";
                if self.client.query_opt(held, &[&lock])?.is_some() { "held" } else { "free" }.to_owned()
            }
            _ => anyhow::bail!("unknown operation"),
        })
    }

    fn restart(&mut self, down: Duration) -> Result<()> {
        let end = Instant::now() + down;
        self.database.crash();
        // The restart takes a moment itself.
        let starts = Duration::from_millis(300);
        thread::sleep(end.saturating_duration_since(Instant::now()).saturating_sub(starts));
        self.database.start()?;
        self.client = self.database.client()?;
        Ok(())
    }
}

/// Plays the operations of a `postgres-advisory`.
struct Advisory {
    database: Database,
    clients: Vec<(String, Client)>,
}

impl Advisory {
    fn new(system: &System) -> Result<Self> {
        Ok(Self { database: Database::new(system, &[])?, clients: Vec::new() })
    }

    /// Returns the connection of a client. Opens a new one if the server has closed it.
    fn client(&mut self, name: &str) -> Result<&mut Client> {
        self.clients.retain_mut(|(known, client)| known != name || client.batch_execute("SELECT 1").is_ok());
        if self.clients.iter().all(|(known, _)| known != name) {
            self.clients.push((name.to_owned(), self.database.client()?));
        }
        let found = self.clients.iter_mut().find(|(known, _)| known == name);
        Ok(&mut found.context("a connection")?.1)
    }
}

impl Player for Advisory {
    fn perform(&mut self, _operation: &str, words: &[&str]) -> Result<String> {
        let call = |function: &str, lock: &str| format!("SELECT {function}(hashtext('{lock}'))");
        Ok(match *words {
            ["try", lock, client] => {
                let granted =
                    self.client(client)?.query_one(&call("pg_try_advisory_lock", lock), &[])?.get(0);
                if granted { "granted" } else { "taken" }.to_owned()
            }
            ["unlock", lock, client] => {
                let done = self.client(client)?.query_one(&call("pg_advisory_unlock", lock), &[])?.get(0);
                if done { "unlocked" } else { "not its own" }.to_owned()
            }
            ["locked", lock] => {
                let query = format!(
                    "SELECT 1 FROM pg_locks WHERE locktype = 'advisory' AND granted \
                     AND objid::int8 = hashtext('{lock}')::int8 & 4294967295"
                );
                if self.client("")?.query_opt(&query, &[])?.is_some() { "held" } else { "free" }.to_owned()
            }
            _ => anyhow::bail!("unknown operation"),
        })
    }

    fn restart(&mut self, down: Duration) -> Result<()> {
        self.database.crash();
        thread::sleep(down);
        self.database.start()
    }
}
