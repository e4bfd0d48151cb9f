//! Writes to a table in the database that keeps the lock.

use std::thread;

use anyhow::{Context as _, Result, ensure};
use postgres::{Client, GenericClient};

use super::{Database, TABLE, claim, tries};
use crate::recording::Observed;
use crate::system::System;
use crate::wait::{pause, until};

const DATA: &str = "CREATE TABLE data (n int)";
const WRITE: &str = "INSERT INTO data VALUES (1)";

/// Starts a server, and returns the client that has a lease of 1 s, and its token.
fn with_lease(system: &System) -> Result<(Database, Client, i64)> {
    let database = Database::new(system, &[])?;
    let mut holder = database.client()?;
    holder.batch_execute(&format!("{TABLE}; {DATA}"))?;
    let token = claim(&mut holder, "job", "a", 1.0)?.context("a free row")?;
    Ok((database, holder, token))
}

/// Locks the lease row if it has this token and has not expired.
fn has_lease(client: &mut impl GenericClient, token: i64) -> Result<bool> {
    let check = "SELECT 1 FROM locks WHERE name = 'job' AND holder = 'a' AND token = $1 \
         AND expires >= clock_timestamp() FOR UPDATE";
    Ok(client.query_opt(check, &[&token])?.is_some())
}

fn take_over(client: &mut Client) -> Result<()> {
    until("the end of the lease", 20, || Ok(claim(client, "job", "b", 60.0)?.is_some()))?;
    Ok(())
}

fn is_written(client: &mut Client) -> Result<bool> {
    Ok(client.query_one("SELECT count(*) FROM data", &[])?.get::<_, i64>(0) > 0)
}

pub(super) fn check_in_transaction(system: &System) -> Result<Observed> {
    let (database, mut holder, token) = with_lease(system)?;
    take_over(&mut database.client()?)?;
    let mut transaction = holder.transaction()?;
    if has_lease(&mut transaction, token)? {
        transaction.batch_execute(WRITE)?;
    }
    transaction.commit()?;
    Ok(Observed::yes_or_no(is_written(&mut holder)?))
}

pub(super) fn check_separately(system: &System) -> Result<Observed> {
    let (database, mut holder, token) = with_lease(system)?;
    ensure!(has_lease(&mut holder, token)?, "the lease has expired before the check");
    take_over(&mut database.client()?)?;
    holder.batch_execute(WRITE)?;
    Ok(Observed::yes_or_no(is_written(&mut holder)?))
}

/// Returns whether the next holder gets the row while the old one's write is not committed.
pub(super) fn slow_commit(system: &System) -> Result<Observed> {
    let (database, mut holder, token) = with_lease(system)?;
    let mut transaction = holder.transaction()?;
    ensure!(has_lease(&mut transaction, token)?, "the lease has expired before the check");
    let mut next = database.client()?;
    let successor = thread::spawn(move || {
        take_over(&mut next)?;
        is_written(&mut next)
    });
    pause(2_000);
    transaction.batch_execute(WRITE)?;
    transaction.commit()?;
    let sees_write = successor.join().expect("no client panics")?;
    Ok(Observed::yes_or_no(!sees_write))
}

/// Starts a server, and returns a client with the advisory lock, whose connection may be idle for 1 s.
fn with_advisory_lock(system: &System) -> Result<(Database, Client)> {
    let database = Database::new(system, &[])?;
    let mut holder = database.client()?;
    holder.batch_execute(&format!("{DATA}; SET idle_session_timeout = '1s'"))?;
    ensure!(tries(&mut holder)?, "the lock is free");
    Ok((database, holder))
}

/// Returns whether a former holder can write on the lock's connection, and on a second one.
pub(super) fn after_idle_timeout(system: &System) -> Result<Vec<Observed>> {
    let (database, mut holder) = with_advisory_lock(system)?;
    let (mut second, mut next) = (database.client()?, database.client()?);
    until("the end of the connection", 20, || tries(&mut next))?;
    let are_accepted = [&mut holder, &mut second].map(|client| client.batch_execute(WRITE).is_ok());
    Ok(are_accepted.map(Observed::yes_or_no).into())
}

pub(super) fn writes_are_activity(system: &System) -> Result<Observed> {
    let (database, mut holder) = with_advisory_lock(system)?;
    for _ in 0..3 {
        pause(500);
        holder.batch_execute(WRITE)?;
    }
    Ok(Observed::yes_or_no(tries(&mut database.client()?)?))
}
