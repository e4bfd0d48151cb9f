//! Finds the real fix among the remedies of each incident that a user can repair.
//! `UPDATE=1 cargo test --test slow real_fix -- --ignored` rewrites the golden file with their ranks.

use std::collections::BTreeMap;

use document::model::Scenario;
use document::{Document, Dur};
use fencepost_tests::golden;
use fencepost_tests::sweeps;

use super::{changed, listed};

/// Returns the settings with which a scenario runs, from its debug output: one value for each path.
fn settings(document: &Document) -> BTreeMap<String, String> {
    let Scenario { lock, store, mut worker, sweeper, .. } = document.scenario().unwrap();
    let mut all = BTreeMap::from([("lock.kind".to_owned(), lock.kind().name.to_owned())]);
    all.extend(
        store.iter().map(|store| (format!("store.{}.kind", store.name), store.kind().name().to_owned())),
    );
    let mut add = |table: String, debug: String, indent: usize| {
        let mut path = String::new();
        for line in debug.lines().filter_map(|line| line.strip_prefix(&" ".repeat(indent))) {
            let field = line.split_once(": ").filter(|_| !line.starts_with(' '));
            if let Some((key, _)) = field {
                path = format!("{table}.{key}");
            }
            all.entry(path.clone()).or_default().push_str(field.map_or(line, |(_, value)| value).trim());
        }
    };
    add(format!("lock.{}", lock.kind().name), format!("{lock:#?}"), 8);
    for store in &store {
        add(format!("store.{}", store.name), format!("{:#?}", store.settings), 8);
    }
    sweeper.iter().for_each(|sweeper| add(format!("sweeper.{}", sweeper.name), format!("{sweeper:#?}"), 4));
    for worker in &mut worker {
        let mut renew = worker.renew.take().unwrap_or_default();
        let defaults = lock.client_defaults();
        renew.automatic.get_or_insert(true);
        renew.blocking.get_or_insert(false);
        renew.anchor.get_or_insert(defaults.anchor);
        renew.give_up.get_or_insert(defaults.give_up);
        worker.margin.get_or_insert(Dur::default());
        add(format!("worker.{}.renew", worker.name), format!("{renew:#?}"), 4);
        add(format!("worker.{}", worker.name), format!("{worker:#?}"), 4);
    }
    all
}

/// Returns true if both new values move a setting in the same direction.
fn agree(path: &str, before: &str, real: &str, offered: &str) -> bool {
    let number = |text: &str| {
        text.split(|char: char| !char.is_ascii_digit()).find_map(|digits| digits.parse::<u64>().ok())
    };
    let both_among = |values: &[&str]| values.contains(&real) && values.contains(&offered);
    match (path.rsplit('.').next().unwrap(), [before, real, offered].map(number)) {
        _ if real == before || offered == before => false,
        _ if real == offered => true,
        // Any other name separates two workers.
        ("identity", _) => true,
        // Both turn the setting on.
        ("checkpoint" | "hold_at_least", _) => before == "None,",
        ("kind", _) => {
            both_among(&["etcd", "zookeeper", "consul", "hazelcast"])
                || both_among(&["versioned-row", "s3-manifest"])
        }
        ("program" | "shutdown", _) => false,
        (_, [Some(before), Some(real), Some(offered)]) => real.cmp(&before) == offered.cmp(&before),
        _ => false,
    }
}

fn case(name: &str) -> Document {
    let text = std::fs::read_to_string(format!("{}/cases/{name}.toml", env!("CARGO_MANIFEST_DIR"))).unwrap();
    Document::parse(&text).unwrap()
}

/// Returns the place of the first remedy that changes a key as the real fix did, from 1.
fn rank_of_real_fix(name: &str) -> Option<usize> {
    let document = case(name);
    let (before, real) = (settings(&document), settings(&document.with_variant("fixed").unwrap()));
    let place = listed(&document).fixes.iter().position(|fix| {
        settings(&changed(&document, &fix.changes)).iter().any(|(path, offered)| {
            before
                .get(path)
                .zip(real.get(path))
                .is_some_and(|(before, real)| agree(path, before, real, offered))
        })
    });
    place.map(|place| place + 1)
}

#[test]
#[ignore = "slow: `cargo xtask test laws` runs it"]
fn the_real_fix_of_each_incident_has_the_rank_of_the_golden_file() {
    let rows = include_str!("../../../cases/repairs.txt")
        .lines()
        .map(|line| line.split_whitespace().collect::<Vec<_>>());
    let all: Vec<&str> = rows.filter(|row| row.get(1) == Some(&"user")).map(|row| row[0]).collect();
    assert!(all.len() >= 30, "{all:?}");
    let line = |name: &&str| {
        let rank = rank_of_real_fix(name).map_or_else(|| "not offered".to_owned(), |rank| rank.to_string());
        format!("{name:34}{rank}\n")
    };
    let ranks: String = all.iter().map(line).collect();
    golden::check("remedy-ranks.txt", &ranks).unwrap_or_else(|difference| panic!("{difference}"));
}

#[test]
fn fix_names_the_real_remedy_of_reports_about_clients_queues_and_schedules() {
    for (name, setting) in sweeps::part_of([
        ("flink-suspended", "connectionStateErrorPolicy"),
        ("k8s-api-restart", "RenewDeadline, with LeaseDuration"),
        ("k8s-slow-api", "RenewDeadline, with LeaseDuration"),
        ("kafka-max-poll", "max.poll.interval.ms"),
        ("laravel-killed-run", "the minutes passed to withoutOverlapping"),
        ("mysql-wait-timeout", "wait_timeout"),
        ("patroni-consul", "retry_timeout, with ttl"),
        ("servicebus-renewal-limit", "MaxAutoLockRenewalDuration"),
        ("symfony-default-ttl", "the ttl passed to createLock"),
        ("terraform-killed-run", "terraform force-unlock"),
    ]) {
        let fixes = listed(&case(name)).fixes;
        let is_real =
            |fix: &&explore::Fix| matches!(&fix.remedies[..], [only] if only.setting == Some(setting));
        let found = fixes.iter().take(2).find(is_real);
        assert!(
            found.is_some_and(|fix| fix.removes),
            "{name}: {:?}",
            fixes.iter().map(|fix| fix.name()).collect::<Vec<_>>()
        );
    }
}

#[test]
fn the_renew_deadline_of_a_fix_survives_the_outage_in_every_phase() {
    let document = case("patroni-consul");
    let fixed = changed(&document, &listed(&document).fixes[0].changes);
    for start in (10_000..20_000).step_by(250) {
        let mut moved = fixed.clone();
        moved.set("fault.agent.at", &format!("{start}ms")).unwrap();
        assert_eq!(scenario::Trial::new(&moved.scenario().unwrap()).judge().losses, 0, "{start}");
    }
}
