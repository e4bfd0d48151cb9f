//! The requests of real client libraries: what a late one does, how long they wait, and what they repeat.

use kernel::SimTime;
use scenario::Run;
use scenario::facts::Ending;

use super::{error, faults, holders, run};

/// Runs three workers that start a second apart. A works for `work` and releases the lock, and the others keep it.
fn contest(lock: &str, client: &str, work: &str, all: &[&str], changes: &[(&str, &str)]) -> Run {
    let text = format!(
        "duration = '3m'\nlock = {{ {lock} }}\nfault = {}\nworker = [\n\
         {{ name = 'A', client = '{client}', program = [{{ acquire = 'job' }}, {{ work = '{work}' }}, {{ release = 'job' }}] }},\n\
         {{ name = 'B', extends = 'A', start = '1s', program = [{{ acquire = 'job' }}, {{ work = '1h' }}] }},\n\
         {{ name = 'C', extends = 'B', start = '2s' }}]",
        faults(all)
    );
    run(&text, changes)
}

const POLL: (&str, &str) = ("worker.A.wait", "{ poll = '1s' }");

/// Returns the tenths of a second since the start.
fn tenths(at: SimTime) -> u64 {
    at.as_micros() / 100_000
}

/// Returns each worker whose lease another one has deleted, with that one.
fn deletions(run: &Run) -> Vec<(&str, &str)> {
    let deleted = run.facts.leases.iter().filter_map(|lease| match lease.ended {
        Some((_, Ending::Deleted(by))) => Some((run.name(lease.worker), run.name(by))),
        _ => None,
    });
    deleted.collect()
}

#[test]
fn client_go_frees_the_next_lease_unless_it_has_seen_its_holder() {
    let lock = "kind = 'kubernetes', jitter = false";
    // A gives up at 12 s, and B takes over before the release arrives.
    let cut = ["kind = 'partition', from = 'A', to = 'lock', at = '1s', for = '15.5s'"];
    let late = contest(lock, "kube-scheduler", "1h", &cut, &[("lock.retry", "2s"), ("lock.ttl", "14s")]);
    assert_eq!(deletions(&late), [("B", "A")]);
    let fixed = [("lock.ttl", "14s"), ("worker.A.release_checks_owner", "true")];
    assert_eq!(holders(&contest(lock, "kube-scheduler", "1h", &cut, &fixed)), [("A", 0), ("B", 15)]);

    // The first renewal after the pause reads who leads.
    let pause = ["kind = 'pause', on = 'A', at = '1s', for = '30s'"];
    assert_eq!(holders(&contest(lock, "kube-scheduler", "1h", &pause, &[])), [("A", 0), ("B", 17)]);
}

#[test]
fn terraform_deletes_a_lock_that_changed_hands_after_its_check() {
    let deleted = |pause_at: &str| {
        let pause = format!("kind = 'pause', on = 'A', at = '{pause_at}', for = '10s'");
        let all = [pause.as_str(), "kind = 'force-unlock', at = '7s'"];
        let run = contest(
            "kind = 'dynamodb-item'",
            "terraform",
            "5s",
            &all,
            &[("worker.A.wait", "{ poll = '2s' }")],
        );
        deletions(&run).iter().filter(|(_, by)| *by == "A").count()
    };
    // The check leaves at 5.002 s.
    assert_eq!((deleted("5003ms"), deleted("4s")), (1, 0));
}

/// Returns the times at which the service has granted or extended the first lease, in tenths of a second.
fn extensions(run: &Run) -> Vec<u64> {
    run.facts.leases[0].deadlines.iter().map(|deadline| tenths(deadline.set)).collect()
}

#[test]
fn no_renewal_follows_one_without_an_answer() {
    let deaf = ["kind = 'partition', from = 'lock', to = 'A', both_ways = false, at = '1s', for = '150s'"];
    for (lock, client, takeover) in
        [("kind = 'message-queue'", "bullmq", 60), ("kind = 'dynamodb-item'", "quartz", 23)]
    {
        assert_eq!(holders(&contest(lock, client, "1h", &deaf, &[]))[1].1, takeover, "{client}");
        let impatient = [("worker.A.renew.timeout", "1s"), ("worker.A.renew.retry", "1s")];
        assert_eq!(holders(&contest(lock, client, "1h", &deaf, &impatient)), [("A", 0)], "{client}");
    }
}

#[test]
fn a_jdbc_driver_outwaits_a_short_partition() {
    let (lock, renews) = ("kind = 'postgres-row', ttl = '60s'", ("worker.A.renew.automatic", "true"));
    let cut = ["kind = 'partition', from = 'A', to = 'lock', at = '29s', for = '5s'"];
    assert_eq!(extensions(&contest(lock, "shedlock", "1h", &cut, &[renews]))[..3], [0, 340, 600]);
    assert_eq!(
        extensions(&contest(lock, "shedlock", "1h", &cut, &[renews, ("worker.A.renew.timeout", "1s")])),
        [0]
    );

    let deaf = ["kind = 'partition', from = 'lock', to = 'A', both_ways = false, at = '0s', for = '3s'"];
    assert_eq!(holders(&contest("kind = 'postgres-row'", "liquibase", "1h", &deaf, &[])), [("A", 3)]);
}

#[test]
fn the_dynamodb_lock_client_waits_for_the_next_period_after_nine_attempts() {
    let refused = ["kind = 'partition', mode = 'refused', from = 'A', to = 'lock', at = '4s', for = '14s'"];
    let holders_with = |changes| {
        holders(&contest("kind = 'dynamodb-lock-client'", "amazon-lock-client", "1h", &refused, changes))
            .len()
    };
    assert_eq!((holders_with(&[]), holders_with(&[("worker.A.renew.attempts", "1000")])), (2, 1));
}

#[test]
fn the_pauses_of_azure_grow() {
    let renewed = |lock, client, outage: &str, changes: &[(&str, &str)]| {
        let refused = format!(
            "kind = 'partition', mode = 'refused', from = 'A', to = 'lock', at = '1s', for = '{outage}'"
        );
        extensions(&contest(lock, client, "1h", &[&refused], changes)).get(1).copied()
    };
    let bus = |outage, changes| renewed("kind = 'message-queue'", "service-bus-processor", outage, changes);
    assert_eq!([bus("50s", &[]), bus("52s", &[]), bus("55s", &[])], [Some(516), Some(548), None]);
    assert_eq!(bus("55s", &[("worker.A.renew.retry_percent", "100")]), Some(564));
    assert_eq!(bus("50s", &[("worker.A.renew.max_failures", "1")]), None);

    let renews = ("worker.A.renew.automatic", "true");
    let blob =
        |outage, changes| renewed("kind = 'postgres-row', ttl = '60s'", "azure-blob-lease", outage, changes);
    let (usual, quick) = ([renews], [renews, ("worker.A.renew.retry", "1s")]);
    assert_eq!([blob("20s", &usual), blob("40s", &usual), blob("40s", &quick)], [Some(380), None, Some(418)]);
}

#[test]
fn a_pause_cannot_shrink() {
    let text =
        "duration = '1m'\nlock.kind = 'redis'\nworker = [{ name = 'A', program = [{ acquire = 'job' }] }]";
    let problem = error(text, &[("worker.A.renew.retry_percent", "99")]);
    assert!(problem.contains("retry_percent") && problem.contains("expected 100 to 1000"), "{problem}");
}

#[test]
fn node_redlock_works_on_while_it_repeats_a_rejected_renewal() {
    let aborted = |lock, fault, changes| {
        let run = contest(lock, "node-redlock", "1h", &[fault], changes);
        tenths(run.facts.beliefs[0].ended.unwrap().0)
    };
    // The renewal is due at 9.398 s.
    let (one, five) = ("kind = 'redis', ttl = '10s'", "kind = 'redlock', ttl = '10s'");
    let unlock = "kind = 'force-unlock', at = '5s'";
    assert_eq!(aborted(one, unlock, &[]), 114);
    // The request of 10.9 s is the first to arrive.
    assert_eq!(
        aborted(five, "kind = 'partition', from = 'A', to = 'lock', at = '5s', for = '5.5s'", &[]),
        129
    );
    assert_eq!(aborted(one, unlock, &[("worker.A.wait", "{ poll = '60ms' }")]), 100);
    assert_eq!(aborted(one, "kind = 'pause', on = 'A', at = '5s', for = '10s'", &[]), 150);
}

#[test]
fn nats_cannot_renew_after_a_lost_answer() {
    let extended = |from: &str, to: &str| {
        let cut = format!(
            "kind = 'partition', from = '{from}', to = '{to}', both_ways = false, at = '19s', for = '2s'"
        );
        let changes = [POLL, ("worker.A.renew.automatic", "true"), ("worker.A.renew.on_loss", "retry")];
        let run = contest("kind = 'postgres-row', ttl = '30s'", "nats-kv", "55s", &[&cut], &changes);
        (extensions(&run), holders(&run)[1].1)
    };
    assert_eq!(extended("lock", "A"), (vec![0, 100, 200], 51));
    assert_eq!(extended("A", "lock"), (vec![0, 100, 255, 355, 455], 56));
}

const ONE_HOST: [(&str, &str); 2] = [("worker.A.host", "app"), ("worker.B.host", "app")];

#[test]
fn shedlock_releases_the_row_of_a_process_on_its_host() {
    let late = |changes: &[(&str, &str)]| {
        contest(
            "kind = 'postgres-row', ttl = '30s'",
            "shedlock",
            "40s",
            &[],
            &[&[POLL, ("duration", "50s"), ("worker.C.start", "35.5s")], changes].concat(),
        )
    };
    let shared = late(&ONE_HOST);
    assert_eq!(
        (deletions(&shared), holders(&shared)),
        (vec![("B", "A")], vec![("A", 0), ("B", 31), ("C", 40)])
    );
    let named = [ONE_HOST[0], ONE_HOST[1], ("worker.A.identity", "a"), ("worker.B.identity", "b")];
    for changes in [&[][..], &named] {
        assert_eq!(holders(&late(changes)), [("A", 0), ("B", 31)]);
    }
}

#[test]
fn shedlock_extends_the_lock_of_the_next_holder() {
    let extended = |kind: &str, client, changes: &[(&str, &str)]| {
        let only_a_renews = [
            POLL,
            ("worker.A.renew.automatic", "true"),
            ("worker.B.renew.automatic", "false"),
            ("worker.C.start", "170s"),
        ];
        let unlock = ["kind = 'force-unlock', at = '5.5s'"];
        let run = contest(
            &format!("kind = '{kind}', ttl = '30s'"),
            client,
            "40s",
            &unlock,
            &[&only_a_renews, changes].concat(),
        );
        assert_eq!(holders(&run)[1], ("B", 6));
        run.facts.leases[1].deadlines.len() - 1
    };
    let safe_update = [("worker.A.release_checks_owner", "true")];
    assert_eq!([extended("redis", "shedlock", &[]), extended("redis", "shedlock", &safe_update)], [2, 0]);
    for client in ["shedlock", "shedlock-mongodb"] {
        assert_eq!(
            [extended("postgres-row", client, &ONE_HOST), extended("postgres-row", client, &[])],
            [2, 0],
            "{client}"
        );
    }
}

#[test]
fn a_closed_connection_ends_the_wait_for_an_answer() {
    // The answer to the first renewal is due to leave at 15.001 s.
    let reset =
        ["kind = 'partition', mode = 'refused', from = 'A', to = 'lock', at = '15000.5ms', for = '100ms'"];
    let run = contest("kind = 'message-queue'", "bullmq", "1h", &reset, &[]);
    assert_eq!((&extensions(&run)[..3], holders(&run)), (&[0, 150, 160][..], vec![("A", 0)]));
}
