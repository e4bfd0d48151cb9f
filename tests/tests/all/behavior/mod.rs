//! Restarts, schedules, queues, locks without expiry and closed connections, each in a small scenario.

mod clients;
mod connections;
mod consul_lock;
mod defaults;
mod dynamodb;
mod expiry;
mod fixed;
mod health_check;
mod lease_rows;
mod libraries;
mod locked_until;
mod omissions;
mod other_servers;
mod paused_leader;
mod pooler;
mod presets;
mod products;
mod queue_servers;
mod queues;
mod reaper;
mod regions;
mod renewals;
mod requests;
mod restarts;
mod schedules;
mod second_acquire;
mod sentinels;
mod shutdowns;
mod standbys;
mod supervised_work;
mod table_with_standbys;
mod unstated_standby;
mod waits_for_replicas;
mod zookeeper;

use document::Document;
use document::remedies::RemedyKind;
use fencepost_tests::documents::untitled as document;
use scenario::{Run, simulate};

fn run(text: &str, changes: &[(&str, &str)]) -> Run {
    simulate(&document(text, changes).scenario().unwrap_or_else(|problems| panic!("{problems}")))
}

/// Returns a list of faults, each given by its keys other than `id`.
fn faults(keys: &[&str]) -> String {
    let tables: Vec<_> =
        keys.iter().enumerate().map(|(n, keys)| format!(r#"{{ id = "f{n}", {keys} }}"#)).collect();
    format!("[{}]", tables.join(", "))
}

fn error(text: &str, changes: &[(&str, &str)]) -> String {
    document(text, changes).scenario().unwrap_err().to_string()
}

/// Returns who came to hold a lock, with the time in whole seconds.
fn holders(run: &Run) -> Vec<(&str, u64)> {
    run.facts
        .beliefs
        .iter()
        .map(|belief| (run.name(belief.worker), belief.from.as_micros() / 1_000_000))
        .collect()
}

#[track_caller]
fn assert_event(run: &Run, text: &str) {
    let texts: Vec<&str> = run.events.iter().map(|event| event.text.as_str()).collect();
    assert!(texts.iter().any(|found| found.contains(text)), "{text}: {texts:#?}");
}

/// Returns the first entry of each fix that removes the failure.
fn remedies(document: &Document) -> Vec<RemedyKind> {
    let fixes = fencepost_tests::remedies::listed(document).fixes;
    fixes.iter().filter(|fix| fix.removes).map(|fix| fix.remedies[0].kind).collect()
}

fn first_fix(document: &Document) -> explore::Fix {
    fencepost_tests::remedies::listed(document).fixes.remove(0)
}
