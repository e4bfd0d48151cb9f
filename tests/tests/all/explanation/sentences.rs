//! One golden file with the sentences about every kind of fault, lock service and store, so that a
//! person can read them all. `UPDATE=1 cargo test -p fencepost-tests --test all sentences::` rewrites it.

use std::fmt::Write as _;

use document::model::{EventKind, FaultKind, KINDS, StoreKind};
use document::{Document, Dur};
use fencepost_tests::{case, golden};
use kernel::Span;
use scenario::{Run, VerdictNumber, simulate};

fn run(document: &Document) -> Run {
    simulate(&document.scenario().unwrap_or_else(|problems| panic!("{problems}")))
}

/// Writes the verdict and the first event of each kind that `wanted` selects.
fn write_run(out: &mut String, run: &Run, wanted: impl Fn(EventKind) -> bool) {
    let _ = writeln!(out, "  {}\n  {}", run.headline.sentence, run.headline.because);
    let mut seen = Vec::new();
    for event in run.events.iter().filter(|event| wanted(event.kind)) {
        if !seen.contains(&event.kind) {
            seen.push(event.kind);
            let _ = writeln!(out, "  {:<15} {}", event.kind.name(), event.text);
        }
    }
}

fn faults(out: &mut String) {
    let billing = case("billing", None).document;
    // Locks of this service end with the connection.
    let mut advisory = billing.clone();
    advisory.switch("lock.kind", "postgres-advisory").expect("billing runs with this lock");
    let mut row = billing.clone();
    row.switch("lock.kind", "postgres-row").expect("billing runs with this lock");
    let mut replicated = case("redis-failover", None).document;
    // Only this document has a replica to promote; its own promotion would come first.
    for id in replicated.scenario().expect("a valid scenario").fault.iter().map(|fault| fault.id().to_owned())
    {
        replicated.remove_fault(&id).expect("the fault exists");
    }
    for kind in FaultKind::ALL {
        let mut document = match kind {
            FaultKind::Promote => replicated.clone(),
            FaultKind::ForceUnlock => row.clone(),
            FaultKind::Disconnect => advisory.clone(),
            _ => billing.clone(),
        };
        let on = ["A", "n2", "billing"].into_iter().find(|on| document.accepts_fault(kind, on));
        let on = on.unwrap_or_else(|| panic!("no target for {}", kind.name()));
        let (at, span) = (Dur(Span::from_millis(3_950)), Dur(Span::from_secs(16)));
        let id = document.add_fault(kind, on, at, span).expect("the fault is accepted");
        let run = run(&document);
        let fault = run.topology.faults.iter().find(|fault| *fault.id == *id).expect("the fault is planned");
        let text = kind.text();
        let _ = writeln!(out, "\n## {}\n  {}: {}", kind.name(), text.title, text.about);
        let _ = writeln!(out, "  [{}] without {}", fault.label(), fault.noun());
        let when = if kind.is_instant() { "at 4 s" } else { "from 4 s to 20 s" };
        let _ = writeln!(out, "  {} {when}", fault.details.fill(text.past));
        let ends = text.ends.map(|ends| fault.details.fill(ends));
        // The event of a failover names the server that led.
        let on = if kind == FaultKind::Failover { "n1" } else { &fault.details.on };
        let begins = fault.details.fill_for(text.begins, on);
        let told =
            run.events.iter().filter(|event| event.text == begins || Some(&event.text) == ends.as_ref());
        for event in told {
            let _ = writeln!(out, "  {:<15} {}", event.kind.name(), event.text);
        }
    }
}

fn locks(out: &mut String) {
    let billing = case("billing", None).document;
    for kind in KINDS {
        let mut document = billing.clone();
        let _ = writeln!(out, "\n## {}: {}", kind.name, kind.about);
        if document.switch("lock.kind", kind.name).is_err() {
            let _ = writeln!(out, "  (billing does not run with this lock)");
            continue;
        }
        let of_locks = |kind| {
            !matches!(
                kind,
                EventKind::WriteAccepted | EventKind::Claimed | EventKind::Finished | EventKind::ClockJumped
            )
        };
        write_run(out, &run(&document), of_locks);
    }
}

fn stores(out: &mut String) {
    let billing = case("billing", None).document;
    for kind in StoreKind::ALL {
        let mut document = billing.clone();
        let _ = writeln!(out, "\n## {}: {}", kind.name(), kind.about());
        if document.switch("store.billing.kind", kind.name()).is_err() {
            let _ = writeln!(out, "  (billing does not run with this store)");
            continue;
        }
        let of_stores = |kind| {
            matches!(
                kind,
                EventKind::Claimed
                    | EventKind::WriteAccepted
                    | EventKind::StaleAccepted
                    | EventKind::WriteRejected
                    | EventKind::Duplicated
                    | EventKind::Replayed
                    | EventKind::RetryLater
                    | EventKind::Recovered
                    | EventKind::MinorityWrite
                    | EventKind::OrphanFound
                    | EventKind::Requeued
                    | EventKind::Finished
            )
        };
        write_run(out, &run(&document), of_stores);
    }
}

#[test]
fn every_kind_of_fault_lock_and_store_is_described() {
    let mut out = String::from("# Faults\n");
    faults(&mut out);
    out.push_str("\n# Lock services\n");
    locks(&mut out);
    out.push_str("\n# Stores\n");
    stores(&mut out);
    out.push_str("\n# Numbers of the verdict\n\n");
    for number in VerdictNumber::ALL {
        let _ = writeln!(out, "  {:<18} {}; why {}?", number.name(), number.label(), number.question());
    }
    golden::check("sentences.txt", &out).unwrap_or_else(|difference| panic!("{difference}"));
}
