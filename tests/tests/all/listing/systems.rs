//! Documents from the description of a system.

use document::Dur;
use document::new_document::{INCIDENTS, Incident, LockChoice, STORES, System, Workload};
use fencepost_tests::golden;
use kernel::Span;
use scenario::Availability;
use scenario::listing::text;

use super::{listed, run};

fn system(workload: Workload, lock: &str, job: &str, does: &str) -> System {
    let mut system = System::new(workload);
    system.lock = LockChoice::named(lock).unwrap();
    system.job = Some(job.parse::<Dur>().unwrap().0);
    does.clone_into(&mut system.does);
    system
}

fn balance() -> System {
    let mut balance = system(Workload::ReadModifyWrite, "redis", "45s", "");
    (balance.store_name, balance.workers) = ("balance".to_owned(), 3);
    balance
}

#[test]
fn six_systems_have_their_answers() {
    let mut shedlock = system(Workload::ScheduledJob, "shedlock", "12m", "emails sent");
    (shedlock.lease, shedlock.every) = ("10m".to_owned(), Some(Span::from_secs(300)));
    let sqs = system(Workload::QueueConsumer, "sqs-consumer", "45s", "payments charged");
    let mut kubernetes = system(Workload::Leader, "controller-runtime", "2s", "pods created");
    kubernetes.incident = Incident::Pause;
    let mut migration = system(Workload::Migration, "postgres-advisory", "5m", "");
    migration.incident = Incident::LostNode;
    let mut etcd = system(Workload::Leader, "etcd-mutex", "10s", "");
    (etcd.store_name, etcd.incident) = ("S3".to_owned(), Incident::Pause);

    let documents =
        [shedlock, sqs, kubernetes, balance(), migration, etcd].map(|system| system.document().unwrap());
    let runs = documents.each_ref().map(|document| run(document).explained());
    let mut out = String::new();
    for (document, run) in documents.iter().zip(&runs) {
        out.extend([
            document.text(),
            "\n",
            &text(&listed(document)),
            "\n",
            &run.focus.summary,
            "\n",
            &run.focus.cause,
            "\n\n---\n",
        ]);
    }
    golden::check("new-systems.txt", &out).unwrap_or_else(|difference| panic!("{difference}"));
    assert_eq!(
        runs.each_ref().map(|run| run.verdict.stale_accepted > 0),
        [true, true, true, true, false, true]
    );
    assert_eq!(runs[1].verdict.duplicates + 1, runs[1].facts.writes.len() as u64, "one payment");
    assert!(runs[4].assessment.availability >= Availability::Stuck);
}

#[test]
fn a_plain_del_frees_the_successors_lock() {
    let run = run(&balance().document().unwrap());
    let seconds: Vec<u64> =
        run.facts.leases.iter().map(|lease| lease.granted.as_micros() / 1_000_000).collect();
    assert_eq!(seconds, [0, 30, 45]);
}

#[test]
fn without_a_fault_every_lock_does_every_usual_workload() {
    for &workload in Workload::ALL {
        for lock in LockChoice::all().iter().filter(|lock| lock.fits(workload) && lock.name != "none") {
            let mut system = System::new(workload);
            system.lock = lock;
            let run =
                run(&system.document().unwrap_or_else(|why| panic!("{workload:?}, {}: {why}", lock.name)));
            if lock.name == "postgres-advisory:pooled" {
                assert!(run.verdict.overlap > Span::ZERO, "{workload:?}: the workers share a session");
                continue;
            }
            let worker = document::model::Client::of(&run.scenario, &run.scenario.worker[0]);
            let outlasts_lease = workload == Workload::Leader && !worker.renews;
            let is_good = !run.assessment.is_unsafe && run.assessment.availability == Availability::Ok;
            assert!(
                !run.facts.writes.is_empty() && (is_good || outlasts_lease),
                "{workload:?}, {}: {}",
                lock.name,
                run.focus.summary
            );
        }
    }
}

#[test]
fn every_store_takes_the_writes_of_every_workload() {
    for &workload in Workload::ALL.iter().filter(|workload| **workload != Workload::QueueConsumer) {
        for store in STORES {
            let lock = if store.title.contains("PostgreSQL") { "postgres-row" } else { "etcd" };
            let mut system = system(workload, lock, "3s", "");
            system.store = store;
            let run = run(&system.document().unwrap());
            assert!(
                !run.facts.writes.is_empty() && run.facts.writes.iter().all(|write| write.accepted),
                "{workload:?}, {}",
                store.title
            );
        }
    }
}

#[test]
fn every_lock_has_one_name_and_takes_every_incident() {
    for lock in LockChoice::all().iter().filter(|lock| lock.name != "none") {
        assert_eq!(LockChoice::named(&lock.name), Some(lock));
        for incident in INCIDENTS {
            let mut system = System::new(lock.workload);
            (system.lock, system.incident) = (lock, incident.part);
            let needs_own_service = matches!(incident.part, Incident::Outage | Incident::Deploy);
            let is_refused = lock.name == "raft" && needs_own_service;
            assert_eq!(system.document().is_err(), is_refused, "{}, {}", lock.name, incident.title);
        }
    }
}

#[test]
fn another_lock_resets_only_the_answers_that_do_not_fit_it() {
    for lock in LockChoice::all() {
        for store in STORES {
            let mut system = System::new(lock.workload);
            (system.store, system.incident) = (store, Incident::Failover);
            let mut unchanged = system.clone();
            unchanged.lock = lock;
            system.choose_lock(lock);
            let document = system.document().unwrap_or_else(|why| panic!("{system:?}: {why}"));
            if let Ok(fitting) = unchanged.document() {
                assert_eq!(document.text(), fitting.text());
            }
        }
    }
}

#[test]
fn answers_that_do_not_fit_are_refused() {
    let changes: [fn(&mut System); 7] = [
        |system| system.workload = Workload::QueueConsumer,
        |system| system.workers = 0,
        |system| system.every = Some(Span::from_secs(60)),
        |system| system.lease = "1s\"\nseed = 2".to_owned(),
        |system| system.does = "emails".to_owned(),
        |system| system.does = "0 emails sent".to_owned(),
        |system| system.store_name = "A".to_owned(),
    ];
    for change in changes {
        let mut system = System::new(Workload::Job);
        change(&mut system);
        assert!(system.document().is_err(), "{system:?}");
    }
}

#[test]
fn an_update_without_a_lock_is_lost() {
    assert!(
        run(&system(Workload::ReadModifyWrite, "none", "5s", "").document().unwrap()).assessment.is_unsafe
    );
}

#[test]
fn a_clock_jump_hits_the_clock_that_decides() {
    for lock in ["redis", "postgres-row", "postgres-row:client-clocks", "dynamodb-item"] {
        let mut system = system(Workload::Job, lock, "5s", "");
        system.incident = Incident::ClockJump;
        assert!(run(&system.document().unwrap()).assessment.is_unsafe, "{lock}");
    }
}

#[test]
fn a_kafka_consumer_has_until_its_next_poll() {
    for (lease, job, is_unsafe) in [("30s", "60s", true), ("10m", "6m", false)] {
        let mut system = system(Workload::QueueConsumer, "kafka-consumer", job, "");
        system.lease = lease.to_owned();
        assert_eq!(run(&system.document().unwrap()).assessment.is_unsafe, is_unsafe, "{lease}");
    }
}

#[test]
fn a_leader_renews_with_every_lock_that_can() {
    let mut unrenewed = Vec::new();
    for lock in LockChoice::all().iter().filter(|lock| lock.fits(Workload::Leader) && lock.has_lease()) {
        let mut system = System::new(Workload::Leader);
        system.lock = lock;
        let scenario = system.document().unwrap().scenario().unwrap();
        let client = document::model::Client::of(&scenario, &scenario.worker[0]);
        if client.renews {
            assert_eq!(scenario::Trial::new(&scenario).judge().losses, 0, "{}", lock.name);
        } else if client.ttl > Span::ZERO {
            unrenewed.push(lock.name.as_str());
        }
    }
    assert_eq!(unrenewed, ["laravel", "shedlock:dynamodb-item", "laravel:postgres-row"]);
}

#[test]
fn a_failover_loses_the_grant_before_the_lease_would_expire() {
    for lock in ["redis", "redis-replicated", "redis-py:redis-replicated", "redisson:redis-replicated"] {
        for lease in ["10s", "30s", "5m"] {
            let mut system = system(Workload::Job, lock, "90s", "");
            (system.incident, system.lease) = (Incident::Failover, lease.to_owned());
            let run = run(&system.document().unwrap());
            assert_eq!(run.verdict.lost_acks, 1, "{lock}, {lease}");
            assert!(run.facts.leases[1].granted < run.facts.leases[0].deadlines[0].until, "{lock}, {lease}");
        }
    }
}

#[test]
fn the_name_of_a_store_can_have_spaces() {
    let mut system = System::new(Workload::Job);
    system.store_name = " seats  db ".to_owned();
    assert_eq!(system.document().unwrap().get("store.0.name").as_deref(), Some("seats-db"));
}

#[test]
fn a_job_that_hangs_keeps_every_lock_that_is_renewed() {
    let mut stuck = 0;
    for lock in LockChoice::all().iter().filter(|lock| lock.has_lease()) {
        let mut system = System::new(lock.workload);
        (system.lock, system.hangs) = (lock, true);
        let run = run(&system.document().unwrap());
        let client = document::model::Client::of(&run.scenario, &run.scenario.worker[0]);
        if client.renews && client.renew.max_duration.is_none() {
            assert!(
                run.assessment.availability >= Availability::Stuck,
                "{}: {}",
                lock.name,
                run.focus.summary
            );
            assert_eq!(run.facts.leases.len(), 1, "{}", lock.name);
            stuck += 1;
        }
    }
    assert!(stuck > 30, "{stuck}");
}

#[test]
fn a_client_that_gives_up_early_loses_its_lock_only_in_a_longer_outage() {
    let mut accepted = 0;
    let presets = ["azure-blob-lease", "hangfire", "nats-kv", "oban", "quartz", "sidekiq-unique-jobs"];
    let is_of_service = |lock: &&LockChoice| {
        lock.preset().is_none_or(|preset| presets.contains(&preset.name()))
            && lock.has_lease()
            && lock.name != "raft"
    };
    for lock in LockChoice::all().iter().filter(is_of_service) {
        let mut system = system(lock.workload, &lock.name, "60s", "");
        (system.lease, system.give_up) = ("40s".to_owned(), Some(Span::from_secs(8)));
        let Ok(calm) = system.document() else { continue };
        assert_eq!(run(&calm).assessment.availability, Availability::Ok, "{}", lock.name);
        (system.incident, system.incident_length) = (Incident::Outage, Some(Span::from_secs(15)));
        assert_ne!(
            run(&system.document().unwrap()).assessment.availability,
            Availability::Ok,
            "{}",
            lock.name
        );
        accepted += 1;
    }
    assert!(accepted > 8, "{accepted}");
}

#[test]
fn a_raft_leader_that_is_cut_off_or_paused_writes_beside_its_successor() {
    for incident in [Incident::Partition, Incident::Pause] {
        let mut system = System::new(Workload::Leader);
        (system.lock, system.incident) = (LockChoice::named("raft").unwrap(), incident);
        assert!(run(&system.document().unwrap()).verdict.stale_accepted > 0, "{incident:?}");
    }
}
