//! Ties the verbs that documents use in `after` to the events that processes record.

use std::collections::BTreeSet;

use actors::types::SimTypes;
use document::Document;
use document::anchor::{ProcessKind, Verb};
use fencepost_tests::{case, cases};
use kernel::{MachineTypes as _, RecordKind};
use scenario::{Group, Run, simulate};

/// Faults after which members of the lock service send snapshots and halt, and a worker shuts down. No
/// built-in scenario shows this.
const MORE_FAULTS: &str = r#"
[[fault]]
id   = "behind-the-log"
kind = "crash"
on   = "n2"
at   = "2s"
for  = "10s"

[[fault]]
id        = "committed-entries-lost"
kind      = "restore"
on        = "n3"
at        = "20s"
for       = "1s"
backup_at = "1s"

[[fault]]
id   = "rollout"
kind = "terminate"
on   = "B"
at   = "8s"
for  = "30s"
"#;

fn runs() -> impl Iterator<Item = Run> {
    let mut document = case("billing", None).document;
    let writes: Vec<String> = (3_000..11_000).step_by(200).map(|at| format!("\"{at}ms\"")).collect();
    for (path, value) in [("snapshot_every", "1"), ("background_writes", &format!("[{}]", writes.join(", ")))]
    {
        document.set(&format!("lock.{path}"), value).expect("a key of etcd");
    }
    document.set("worker.B.shutdown", "[{ work = \"1s\" }]").expect("a key of workers");
    let text = document.to_toml() + MORE_FAULTS;
    let scenario = Document::parse(&text).expect("valid TOML").scenario();
    let more = simulate(&scenario.unwrap_or_else(|problems| panic!("{problems}")));
    cases().into_iter().map(|case| case.run()).chain([more])
}

#[test]
fn processes_record_exactly_the_events_that_documents_can_name() {
    let mut recorded = BTreeSet::new();
    for run in runs() {
        for record in run.trace.records() {
            let RecordKind::Noted(note) = &record.what else { continue };
            let Some(event) = SimTypes::event_name(note) else { continue };
            recorded.insert((event.0, run.topology.members[record.process.index()].group));
        }
    }
    let mut not_recorded = Vec::new();
    for verb in Verb::ALL {
        let group = match verb.process_kind() {
            ProcessKind::Server => Group::LockService,
            ProcessKind::Worker | ProcessKind::Sidecar => Group::Workers,
            ProcessKind::Store | ProcessKind::Node => Group::Stores,
            ProcessKind::Sweeper => Group::Sweepers,
        };
        if !recorded.remove(&(verb.name(), group)) {
            not_recorded.push(verb);
        }
    }
    assert!(not_recorded.is_empty(), "no process records {not_recorded:?}");
    // Sidecars and other users of the lock service have lock clients as well.
    recorded.retain(|(event, group)| {
        *group != Group::Others
            || !Verb::ALL.iter().any(|verb| verb.is_of_lock_client() && verb.name() == *event)
    });
    assert!(recorded.is_empty(), "documents cannot name {recorded:?}");
}
