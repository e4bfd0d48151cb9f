//! The code that people copy from the page, run against real servers. The result for a file names the
//! situations in which it ran; a wrong behavior in one of them fails the recording.

mod libraries;
mod shell;
mod sql;

use anyhow::{Result, ensure};
use document::Document;
use scenario::code;

use crate::recording::Observed;
use crate::system::{Measure, System};

/// The slowest files come first.
const MEASURES: &[Measure] = &[
    Measure::One("lock/dynamodb-item.sh", |_| shell::dynamodb_item()),
    Measure::One("store/dynamodb.sh", |_| shell::dynamodb_store()),
    Measure::One("store/s3-manifest.sh", |_| shell::s3_manifest()),
    Measure::One("lock/consul.sh", |_| shell::consul()),
    Measure::One("lock/etcd.sh", |_| shell::etcd()),
    Measure::One("lock/redis-token.sh", |_| shell::redis("kind = \"redis\", token = \"counter\"")),
    Measure::One("lock/redis.sh", |_| shell::redis("kind = \"redis\"")),
    Measure::One("lock/curator-latch.java", |_| libraries::curator("curator-latch", "lead")),
    Measure::One("lock/curator.java", |_| libraries::curator("curator", "withLock")),
    Measure::One("lock/node-redlock.js", |_| libraries::node_redlock()),
    Measure::One("lock/postgres-advisory.sql", |_| sql::advisory_lock()),
    Measure::One("lock/postgres-row.sql", |_| sql::row_lock()),
    Measure::One("store/advisory-connection.sql", |_| sql::advisory_connection()),
    Measure::One("store/lease-row.sql", |_| sql::lease_row()),
    Measure::One("store/fenced-row.sql", |_| {
        sql::store(
            "fenced-row",
            &[("5", sql::WRITTEN), ("4", sql::REJECTED), ("6", sql::WRITTEN)],
            "free, held",
        )
    }),
    Measure::One("store/sql.sql", |_| {
        sql::store("sql", &[("5", "COMMIT"), ("4", sql::REJECTED), ("6", "COMMIT")], "free, held")
    }),
    Measure::One("store/unfenced.sql", |_| {
        sql::store("unfenced", &[("5", "UPDATE 1"), ("4", "UPDATE 1")], "free")
    }),
    Measure::One("store/versioned-row.sql", |_| sql::versioned_row()),
];

/// Result for a file that ran in every situation. `docs/evidence/conformance.md` explains the words.
fn all_situations() -> Observed {
    Observed::Answer("free, held, error, silent".into())
}

pub(crate) fn systems() -> [System; 1] {
    [System {
        file: "code",
        name: "Code of the page",
        version: "",
        checks: "code",
        source: "crates/locks/code, crates/stores/code",
        programs: "",
        measures: MEASURES,
        at_once: 4,
        player: None,
    }]
}

/// Returns the code for a lock service, or for a store if its file is one of a store.
fn text(lock: &str, client: &str, store: &str) -> Result<String> {
    let wants_store = lock == "kind = \"lab\"";
    let mut files = texts(lock, client, store)?;
    ensure!(files.len() == if wants_store { 1 } else { 2 }, "unexpected code for {lock} and {store}");
    Ok(files.remove(0))
}

/// Returns the code for a lock service, and then that for a store.
fn texts(lock: &str, client: &str, store: &str) -> Result<Vec<String>> {
    let document = format!(
        "version = 1\ntitle = \"Code\"\nduration = \"1m\"\nlock = {{ {lock} }}\n\
         store = [{{ name = \"billing\", kind = \"{store}\" }}]\n\
         worker = [{{ name = \"A\", {client} program = [{{ acquire = \"job\" }}] }}]\n"
    );
    let document = Document::parse(&document).map_err(|problems| anyhow::anyhow!("{problems}"))?;
    let scenario = document.scenario().map_err(|problems| anyhow::anyhow!("{problems}"))?;
    Ok(code::code(&scenario).into_iter().map(|snippet| snippet.text).collect())
}

/// Returns the code for a kind of store.
fn store(kind: &str) -> Result<String> {
    text("kind = \"lab\"", "", kind)
}

/// Inserts a line before a comment of a script.
fn before(script: &str, comment: &str, line: &str) -> Result<String> {
    ensure!(script.contains(comment), "no `{comment}` in {script}");
    Ok(script.replacen(comment, &format!("{line}\n{comment}"), 1))
}
