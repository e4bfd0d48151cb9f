//! A primary with one standby, and a failover to it.

use std::thread;

use anyhow::{Context as _, Result};
use postgres::Client;

use super::{Database, TABLE, claim};
use crate::network::Host;
use crate::recording::Observed;
use crate::server::{Server, complete};
use crate::system::System;
use crate::wait::{pause, until};

struct Cluster {
    primary: Database,
    standby: Database,
    /// Connected to the primary.
    client: Client,
}

impl Cluster {
    /// Starts both servers. The standby has the table, with a lease of A that has expired.
    fn new(system: &System, is_synchronous: bool) -> Result<Self> {
        let primary = Database::new(system, &[])?;
        let mut client = primary.client()?;
        client.batch_execute(TABLE)?;
        lease(&mut client, "a")?;
        let (host, address) = (Host::new()?, primary.0.host.address().to_string());
        let program = system.program("pg_basebackup");
        let backup = Server::new(
            &host,
            [&program, "-D", "data", "-h", &address, "-U", "postgres", "-R", "-c", "fast"],
        )?;
        complete(&mut backup.command())?;
        let standby = Database::on(system, &host, &backup.folder, &[], Ok)?;
        if is_synchronous {
            client.batch_execute("ALTER SYSTEM SET synchronous_standby_names = 'ANY 1 (*)'")?;
            client.batch_execute("SELECT pg_reload_conf()")?;
        }
        let state = if is_synchronous { "quorum" } else { "async" };
        until("replication", 20, || {
            let streams =
                "SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming' AND sync_state = $1";
            Ok(client.query_one(streams, &[&state])?.get::<_, i64>(0) == 1)
        })?;
        Ok(Self { primary, standby, client })
    }

    /// Crashes the primary, and promotes the standby.
    fn fail_over(self) -> Result<Database> {
        let Self { mut primary, standby, client } = self;
        client.close()?;
        // Otherwise the host of the primary would still send the data of its dead process.
        primary.0.host.isolate()?;
        primary.crash();
        standby.0.host.reconnect()?;
        until("the standby", 20, || Ok(standby.client().is_ok()))?;
        standby.client()?.batch_execute("SELECT pg_promote()")?;
        Ok(standby)
    }
}

/// Returns the token of a short lease, and waits for its end.
fn lease(client: &mut Client, holder: &str) -> Result<i64> {
    let token = claim(client, "job", holder, 0.1)?.context("an expired row")?;
    pause(300);
    Ok(token)
}

/// Returns the tokens of A, of the holders before a failover, and of the next one. An asynchronous standby is cut off meanwhile.
pub(super) fn tokens(system: &System, is_synchronous: bool, before: &[&str], next: &str) -> Result<Observed> {
    let mut cluster = Cluster::new(system, is_synchronous)?;
    if !is_synchronous {
        cluster.standby.0.host.isolate()?;
    }
    let mut tokens = vec!["A 1".to_owned()];
    for holder in before {
        tokens.push(format!("{holder} {}", lease(&mut cluster.client, holder)?));
    }
    let promoted = cluster.fail_over()?;
    tokens.push(format!("{next} {}", lease(&mut promoted.client()?, next)?));
    Ok(Observed::Answer(tokens.join(", ")))
}

/// Returns whether a claim is answered within 3 s while the synchronous standby is cut off.
pub(super) fn commit_without_standby(system: &System) -> Result<Observed> {
    let cluster = Cluster::new(system, true)?;
    let mut client = cluster.primary.client()?;
    cluster.standby.0.host.isolate()?;
    let claiming = thread::spawn(move || claim(&mut client, "job", "b", 60.0));
    pause(3_000);
    let is_answered = claiming.is_finished();
    cluster.standby.0.host.reconnect()?;
    claiming.join().expect("no client panics")?.context("an expired row")?;
    Ok(Observed::yes_or_no(is_answered))
}

/// Returns whether a synchronous standby grants an advisory lock that a client of the old primary has not released.
pub(super) fn advisory_lock(system: &System) -> Result<Observed> {
    let mut cluster = Cluster::new(system, true)?;
    let _holder = cluster.primary.holder(system)?;
    // A later commit shows that the standby has all that the primary has logged.
    lease(&mut cluster.client, "b")?;
    let promoted = cluster.fail_over()?;
    Ok(Observed::yes_or_no(promoted.client()?.query_one("SELECT pg_try_advisory_lock(1)", &[])?.get(0)))
}
