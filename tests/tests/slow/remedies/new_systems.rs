//! Remedies for the documents of `fencepost new`.

use document::Document;
use document::new_document::{INCIDENTS, Incident, LockChoice, System, Workload};
use document::remedies::RemedyKind as Kind;
use explore::{Failure, Fix, Origin};
use fencepost_tests::sweeps;
use scenario::Availability;

use super::{changed, listed, settled};
use crate::sampling;

fn system(workload: Workload, lock: &str, lease: &str, job: &str, incident: Incident) -> Document {
    let mut system = System::new(workload);
    (system.lock, system.lease, system.incident) =
        (LockChoice::named(lock).unwrap(), lease.to_owned(), incident);
    system.job = job.parse::<document::Dur>().ok().map(|job| job.0);
    system.document().unwrap()
}

fn kinds(fix: &Fix) -> Vec<Kind> {
    fix.remedies.iter().map(|remedy| remedy.kind).collect()
}

fn without_faults(mut document: Document) -> Document {
    document.set("fault", "[]").unwrap();
    document
}

mod laws {
    use super::*;

    #[test]
    fn the_settings_that_a_remedy_prints_do_no_damage_by_themselves() {
        let mut systems = Vec::new();
        for workload in Workload::ALL {
            for lock in
                LockChoice::all().iter().filter(|lock| lock.fits(*workload) && lock.preset().is_some())
            {
                for incident in INCIDENTS {
                    let mut system = System::new(*workload);
                    (system.lock, system.incident) = (lock, incident.part);
                    systems.push(system);
                }
            }
        }
        let (mut printed, mut wrong) = (0, Vec::new());
        // A small sample may have no remedy with a setting.
        let mut long_job = System::new(Workload::ScheduledJob);
        (long_job.lock, long_job.job) =
            (LockChoice::named("shedlock").unwrap(), Some(kernel::Span::from_secs(90)));
        let chosen = sampling::choose(systems, sampling::sample(sweeps::count_of(8), 200));
        for system in chosen.into_iter().chain([long_job]) {
            let Ok(document) = system.document() else { continue };
            let is_unsafe = |document: Document| settled(&without_faults(document)).assessment.is_unsafe;
            for fix in listed(&document).fixes.iter().filter(|fix| !fix.snippets().is_empty()) {
                printed += 1;
                let with_text = fix.remedies.iter().filter(|remedy| !remedy.texts.is_empty());
                let changes: Vec<_> = with_text.flat_map(|remedy| remedy.changes.clone()).collect();
                if is_unsafe(changed(&document, &changes)) && !is_unsafe(document.clone()) {
                    wrong.push(format!("{system:?}: {}", fix.name()));
                }
            }
        }
        assert!(wrong.is_empty() && printed > 0, "{wrong:#?}");
    }
}

#[test]
fn a_library_that_cannot_renew_gets_a_lease_that_outlasts_the_job() {
    let mut document = system(Workload::ScheduledJob, "laravel", "", "2m", Incident::LostNode);
    document.set("worker.A.every", "60s").unwrap();
    let fixes = listed(&document).fixes;
    assert_eq!(kinds(&fixes[0]), [Kind::ShorterLease]);
    assert_eq!(fixes[0].snippets()[0].text, "->withoutOverlapping(3)");
}

#[test]
fn a_setting_that_needs_a_change_of_the_code_is_not_printed() {
    let fixes = listed(&system(Workload::Job, "redis-py", "10m", "2m", Incident::LostNode)).fixes;
    assert_eq!(kinds(&fixes[0]), [Kind::Renew, Kind::ShorterLease]);
    assert_eq!(fixes[0].snippets(), []);
}

#[test]
fn a_lock_that_a_partition_takes_gets_a_longer_lease_and_a_check_at_the_store() {
    let mut document = system(Workload::Leader, "postgres-row", "10s", "", Incident::Partition);
    document.set("worker.A.renew", "{ give_up = 'stop-time' }").unwrap();
    let found = listed(&document);
    let repaired: Vec<_> =
        found.fixes[..2].iter().map(|fix| (kinds(fix)[0], found.failures[fix.repairs].failure)).collect();
    assert_eq!(repaired, [(Kind::LongerLease, Failure::Lost), (Kind::Fence, Failure::Damage)]);
}

#[test]
fn no_remedy_works_only_because_a_leaders_loop_ends() {
    let mut document = system(Workload::Leader, "postgres-row", "20s", "", Incident::ClockJump);
    document.set("worker.A.renew.automatic", "false").unwrap();
    let fixes = listed(&document).fixes;
    assert!(fixes.len() > 1);
    for fix in fixes.iter().filter(|fix| fix.removes) {
        let mut endless = changed(&document, &fix.changes);
        endless.set("worker.A.program.2.repeat", "1000").unwrap();
        endless.set("duration", "20m").unwrap();
        assert!(!settled(&endless).assessment.is_unsafe, "{}", fix.name());
    }
}

#[test]
fn no_remedy_makes_damage_more_frequent() {
    let mut document = system(Workload::Leader, "node-redlock:redis", "30s", "", Incident::Outage);
    document.set("fault.incident.for", "47s").unwrap();
    let found = listed(&document);
    let before = found.shares.unwrap().of(Failure::Damage);
    assert!(before > 0.0 && !found.fixes.is_empty());
    for fix in &found.fixes {
        assert!(fix.shares.unwrap().of(Failure::Damage) <= before, "{}", fix.name());
    }
}

#[test]
fn a_remedy_that_needs_every_server_has_a_new_risk() {
    let document = system(Workload::Job, "redis-py:redis-replicated", "60s", "20s", Incident::Failover);
    let fixes = listed(&document).fixes;
    assert!(fixes.iter().any(|fix| kinds(fix) == [Kind::WaitForReplicas]));
    for fix in fixes.iter().filter(|fix| fix.sort() != document::remedies::Sort::OtherLock) {
        let mut outage = changed(&document, &fix.changes);
        outage.set("fault.incident.for", "1h").unwrap();
        outage.set("duration", "10m").unwrap();
        let has_risk =
            fix.still_breaks.iter().any(|run| (run.failure, run.origin) == (Failure::Stuck, Origin::New));
        assert_eq!(
            has_risk,
            settled(&outage).assessment.availability == Availability::Stuck,
            "{}",
            fix.name()
        );
    }
}

#[test]
fn a_lock_that_a_lost_host_keeps_can_become_one_that_ends_with_its_connection() {
    let mut document = system(Workload::Migration, "liquibase", "", "40s", Incident::LostNode);
    document.set("deployment", "['no-standby']").unwrap();
    let fixes = listed(&document).fixes;
    let offered: Vec<_> = fixes.iter().map(kinds).collect();
    assert_eq!(offered, [vec![Kind::ForceUnlock], vec![Kind::ConnectionLock, Kind::Keepalives]]);
}

#[test]
fn a_short_task_can_keep_its_lock_with_any_library() {
    for lock in sweeps::part_of(["symfony-lock", "laravel", "redis-py", "shedlock", "redis"]) {
        let document = system(Workload::ScheduledJob, lock, "2m", "300ms", Incident::Nothing);
        let fixes = listed(&document).fixes;
        assert!(fixes.iter().any(|fix| fix.removes && kinds(fix) == [Kind::HoldLonger]), "{lock}");
    }
}
