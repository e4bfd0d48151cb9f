//! Finds signs that the document itself is wrong, and not the system that it describes.

use document::model::writes_in;
use judge::facts::{Write, WriteKind};
use judge::reruns::Reruns;
use kernel::ProcessId;

use crate::present::run::Run;

/// Returns a sentence about the likely mistake in the document of an unsafe run: a program that does not read its
/// store, or a failure that needs no fault. Takes one simulation at most.
pub fn flaw(run: &Run) -> Option<String> {
    if !run.assessment.is_unsafe || run.is_recorded() || run.stopped_at.is_some() {
        return None;
    }
    if let Some((worker, store)) = starts_over(run) {
        let (worker, store) = (run.name(worker), run.name(store));
        if run.terms.is_queue {
            return Some(format!("Each delivery repeats the whole handler: {worker} never reads {store}."));
        }
        return Some(format!(
            "Check the document: {worker} never reads {store}, so it starts again with the first item."
        ));
    }
    needs_no_fault(run)
        .then(|| "Check the programs and settings: this run is unsafe without any fault.".to_owned())
}

/// Returns true if an unsafe run stays so without its faults, its wrong clocks and lost or duplicated messages.
fn needs_no_fault(run: &Run) -> bool {
    let mut calm = run.scenario.clone();
    calm.fault.clear();
    for host in &mut calm.host {
        (host.wall_offset.0, host.drift_ppm) = (0, 0);
    }
    (calm.network.loss, calm.network.duplicate) = Default::default();
    for link in &mut calm.network.link {
        (link.loss, link.duplicate) = (None, None);
    }
    Reruns::new().run(&calm).result().is_some_and(|calm| calm.is_unsafe())
}

/// Returns a holder that repeated the first of several items under a new grant, and that never asks the store
/// how many are done. Also returns the store.
fn starts_over(run: &Run) -> Option<(ProcessId, ProcessId)> {
    let Run { facts, topology, .. } = run;
    let is_repeated = |write: &&Write| {
        write.duplicates > 0 && !write.stale && matches!(write.kind, WriteKind::Item { item: 0, .. })
    };
    let again = facts.writes.iter().filter(is_repeated).find(|again| {
        let first = facts
            .writes
            .iter()
            .find(|first| (first.store, first.kind, first.accepted) == (again.store, again.kind, true));
        again.under.is_some() && first.is_some_and(|first| first.under != again.under)
    })?;
    let (worker, store) = (again.worker, again.store);
    let own = || facts.writes.iter().filter(|write| (write.worker, write.store) == (worker, store));
    // Each period of a schedule has its own items, so a second item can be the only one of its run.
    let writes_once = run.scenario.worker.iter().any(|own| {
        own.name == run.name(worker)
            && own.every.is_some()
            && writes_in(own.program.as_deref().unwrap_or_default()) <= 1
    });
    let has_several =
        topology.jobs.iter().any(|job| (job.worker, job.store) == (worker, store) && job.items > 1)
            || own().any(|write| matches!(write.kind, WriteKind::Item { item: 1.., .. }));
    (has_several && !writes_once && run.assessor().never_reads(worker, store)).then_some((worker, store))
}
