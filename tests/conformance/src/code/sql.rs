//! Scripts for psql. `crates/live/tests/code` runs them with a held lock, with errors and without answers.

use std::fs;
use std::process::Command;

use anyhow::{Result, bail, ensure};

use super::{before, text, texts};
use crate::postgres;
use crate::recording::Observed;

/// Line that follows the code of a store.
pub(super) const WRITTEN: &str = "written";
/// Error with which psql ends if a store rejects a write.
pub(super) const REJECTED: &str = "no rows returned for \\gset";

pub(super) fn advisory_lock() -> Result<Observed> {
    prints(&text("kind = \"postgres-advisory\"", "", "unfenced")?, &[("1", "t"), ("1", "t")], "free")
}

pub(super) fn row_lock() -> Result<Observed> {
    let text = text("kind = \"postgres-row\"", "", "unfenced")? + "\n\\echo token :token\n";
    prints(&text, &[("1", "token 1"), ("1", "token 2")], "free")
}

/// In the run with token 4, another worker takes the row before the write.
pub(super) fn lease_row() -> Result<Observed> {
    let lose = "UPDATE locks SET holder = 'B', token = token + 1 WHERE :run = 4 \\g /dev/null";
    in_own_database("postgres-row", lose)
}

/// In the run with token 4, the connection is replaced before the write.
pub(super) fn advisory_connection() -> Result<Observed> {
    in_own_database(
        "postgres-advisory",
        "SELECT :run = 4 AS is_lost \\gset\n\\if :is_lost\n\\connect\nSELECT pg_advisory_lock(hashtextextended('other', 0)) \\g /dev/null\n\\endif",
    )
}

/// Runs the code of a store before the release in the code of its lock, after a line that can `lose` the lock.
fn in_own_database(kind: &str, lose: &str) -> Result<Observed> {
    let files = texts(&format!("kind = \"{kind}\""), "", "session-checked")?;
    let [lock, store] = files.as_slice() else { bail!("unexpected code for {kind}") };
    let text = before(lock, "-- Release", &format!("{lose}\n{store}"))?;
    prints(&format!("\\set run :token\n{text}"), &[("5", "COMMIT"), ("4", REJECTED)], "free, held")
}

/// Checks the last statement of a store's code, which writes.
pub(super) fn store(kind: &str, runs: &[(&str, &str)], situations: &str) -> Result<Observed> {
    prints(&super::store(kind)?, runs, situations)
}

/// In the run with token 4, another worker changes the row between the read and the write.
pub(super) fn versioned_row() -> Result<Observed> {
    let other = "UPDATE billing SET version = version + 1 WHERE :token = 4 \\g /dev/null";
    let text = before(&super::store("versioned-row")?, "-- Write", other)?;
    prints(&text, &[("5", WRITTEN), ("4", REJECTED), ("6", WRITTEN)], "free, held")
}

/// Runs the code with tokens, and checks whether the output of each run contains a line, or ends with [`REJECTED`].
fn prints(text: &str, runs: &[(&str, &str)], situations: &str) -> Result<Observed> {
    let system = &postgres::systems()[3];
    let database = postgres::Database::new(system, &[])?;
    let address = format!("postgresql://postgres@{}/postgres", database.0.host.address());
    let file = database.0.folder.join("code.sql");
    fs::write(&file, format!("{text}\n\\echo {WRITTEN}\n"))?;
    for (token, line) in runs {
        let mut psql = Command::new(system.program("psql"));
        psql.args([&address, "-At", "-v", &format!("token={token}"), "-f"]).arg(&file);
        let output = psql.output()?;
        let said = String::from_utf8_lossy(&output.stdout);
        let errors = String::from_utf8_lossy(&output.stderr);
        if *line == REJECTED {
            ensure!(
                !output.status.success() && errors.contains(REJECTED),
                "token {token} is accepted: {said}{errors}"
            );
            continue;
        }
        ensure!(output.status.success(), "{errors}");
        ensure!(said.lines().any(|said| said == *line), "no line `{line}` with token {token}: {said}");
    }
    Ok(Observed::Answer(situations.into()))
}
