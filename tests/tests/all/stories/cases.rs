//! Checks the incidents in `tests/cases`, and the page that is generated from them. `UPDATE=1 cargo test -p
//! fencepost-tests --test all cases::` rewrites it.

use std::fmt::Write as _;
use std::fs;
use std::path::PathBuf;

use document::Document;
use document::lint::Finding;
use scenario::{VerdictNumber, simulate};

/// Incidents, each with the rule of `fencepost lint` that names its cause. `None`: there is none, because
/// no setting is to blame.
const CASES: &[(&str, Option<&str>)] = &[
    ("k8s-hung-renew", Some("late-stop")),
    ("k8s-compare-renewtime", Some("clock-margin")),
    ("k8s-clock-rate-ratio", Some("slow-clock")),
    ("k8s-release-before-drain", Some("early-release")),
    ("k8s-identity-collision", Some("same-identity")),
    ("etcd-stalled-leader", Some("no-quorum")),
    ("etcd-ttl-reset-on-election", None),
    ("etcd-lock-on-dead-lease", Some("queue-not-rechecked")),
    ("etcd-lease-wall-clock", Some("wall-clock-expiry")),
    ("etcd-restore-token-regression", Some("token-restarts")),
    ("curator-206-not-interrupted", Some("loss-ignored")),
    ("curator-lost-event-late", Some("late-stop")),
    ("zk-unlock-not-owner", Some("unchecked-release")),
    ("consul-loss-unnoticed", Some("late-stop")),
    ("kleppmann-gc-pause", Some("unchecked-writes")),
    ("redlock-node-clock-or-restart", Some("wall-clock-expiry")),
    ("redis-wall-clock-expiry", Some("wall-clock-expiry")),
    ("redisson-watchdog", Some("loss-ignored")),
    ("horizon-setnx-expire", Some("claim-in-steps")),
    ("redis-py-release", Some("unchecked-release")),
    ("redis-async-failover", Some("lock-lost-on-failover")),
    ("bull-stalled-job-twice", Some("unchecked-writes")),
    ("solid-queue-pruned-worker", Some("heartbeat-lock")),
    ("quartz-late-retry", Some("rare-renewals")),
    ("quartz-clock-set-back", Some("wall-clock-lease")),
    ("celery-visibility-timeout", Some("loss-ignored")),
    ("ddb-skew-bound", Some("clock-margin")),
    ("deltars-late-copy", Some("unchecked-writes")),
    ("shedlock-node-clocks", Some("clock-margin")),
    ("shedlock-pause-before-update", Some("clock-margin")),
    ("hazelcast-split-brain", Some("lock-lost-on-failover")),
    ("wolverine-terminated-backend", Some("loss-ignored")),
    ("greptimedb-leaked-lock", Some("slow-detection")),
    ("liquibase-killed-pod", Some("slow-detection")),
    ("pgbouncer-session-lock", Some("pooled-session-lock")),
    ("patroni-starved-agent", Some("renewed-by-sidecar")),
    ("ttl-inequality-lint", Some("patroni-ttl")),
    ("kafka-late-produce", Some("unverified-transactions")),
    ("bookkeeper-fence-race", Some("check-then-write")),
    ("slatedb-fence-collected", Some("fence-expires")),
    ("github-2012-stonith", Some("loss-ignored")),
    ("crdb-liveness-backward", Some("clock-margin")),
    ("tikv-check-then-pause", None),
    ("jraft-step-down-timer", Some("clocked-reads")),
    ("cadence-rangeid", Some("rejection-ignored")),
    ("chubby-lock-delay", Some("unchecked-writes")),
    ("k8s-api-restart", None),
    ("k8s-slow-api", None),
    ("flink-suspended", None),
    ("patroni-consul", None),
    ("kafka-max-poll", Some("work-outlasts-lease")),
    ("servicebus-renewal-limit", Some("work-outlasts-lease")),
    ("mysql-wait-timeout", Some("work-outlasts-lease")),
    ("symfony-default-ttl", Some("work-outlasts-lease")),
    ("laravel-killed-run", Some("slow-detection")),
    ("terraform-killed-run", Some("slow-detection")),
    ("oban-lifeline-rescues-running-job", Some("work-outlasts-lease")),
    ("hangfire-invisibility-timeout", Some("work-outlasts-lease")),
    ("sidekiq-unique-jobs-killed-worker", Some("slow-detection")),
    ("quartz-missed-check-in", Some("rare-renewals")),
    ("shedlock-mongodb-short-task", None),
    ("nats-kv-dead-holder", Some("slow-detection")),
    ("azure-blob-lease-lost-answer", Some("slow-detection")),
];

/// Incidents whose fix leaves a finding of the cause's rule, with the reason.
const FINDING_REMAINS: &[(&str, &str)] = &[
    ("celery-visibility-timeout", "A longer timeout does not make a worker notice its end."),
    ("chubby-lock-delay", "A write can be later than the lock-delay."),
    ("crdb-liveness-backward", "It now names another risk: clocks that differ."),
    ("github-2012-stonith", "The power switch stops the server. It is a fault here, not a setting."),
    ("greptimedb-leaked-lock", "It now names another risk: a lost host."),
    ("jraft-step-down-timer", "It now names another risk: a lease depends on clocks."),
    ("liquibase-killed-pod", "It now names another risk: a lost host."),
    ("patroni-starved-agent", "The watchdog stops the server. It is a fault here, not a setting."),
    ("solid-queue-pruned-worker", "A living worker still loses its job, but cannot finish it any more."),
    ("terraform-killed-run", "The next crash needs an operator again."),
    ("azure-blob-lease-lost-answer", "It now names another risk: a holder that is not told of the expiry."),
    ("nats-kv-dead-holder", "It now names another risk: a holder that is not told of the expiry."),
    ("quartz-missed-check-in", "The check-ins are as rare as before. The others wait longer."),
    (
        "sidekiq-unique-jobs-killed-worker",
        "It now names another risk: a holder that is not told of the expiry.",
    ),
];

/// Incidents whose fix does not lower the number in `repairs.txt`, with the reason.
const NUMBER_REMAINS: &[(&str, &str)] = &[(
    "tikv-check-then-pause",
    "The reported read is correct. The fix protects the write of the variant `write`.",
)];

/// Incidents whose data is damaged even with the fix, with the reason.
const DAMAGE_REMAINS: &[(&str, &str)] = &[
    ("etcd-lock-on-dead-lease", "B still works for longer than its lease."),
    ("etcd-restore-token-regression", "The restore still loses A's grant, and B repeats A's first write."),
    ("redis-py-release", "A still works for longer than its lease."),
];

/// Incidents whose own mechanism has no model, with what the scenario's lock stands in for.
const STAND_INS: &[(&str, &str)] = &[
    ("bookkeeper-fence-race", "the ownership of a ledger"),
    ("cadence-rangeid", "the ownership of a shard, with its range ID"),
    ("crdb-liveness-backward", "a node's liveness record"),
    ("github-2012-stonith", "the heartbeats between the two servers"),
    ("hazelcast-split-brain", "the replicated lock of Hazelcast 3"),
    ("kafka-late-produce", "the transactional ID"),
    ("quartz-clock-set-back", "the check-ins of a node"),
    ("quartz-late-retry", "the check-ins of a node"),
    ("slatedb-fence-collected", "the epoch of a writer"),
    ("solid-queue-pruned-worker", "the claim of a job"),
];

/// Products whose name is not the `subject` of their incidents, by the beginning of the file name.
const PRODUCTS: &[(&str, &str)] = &[
    ("azure-", "Azure Storage"),
    ("bull-", "Bull"),
    ("celery-", "Celery"),
    ("curator-", "Curator"),
    ("deltars-", "delta-rs"),
    ("flink-", "Flink"),
    ("greptimedb-", "GreptimeDB"),
    ("hangfire-", "Hangfire"),
    ("horizon-", "Laravel Horizon"),
    ("jraft-", "SOFAJRaft"),
    ("kafka-", "Kafka"),
    ("laravel-", "Laravel"),
    ("liquibase-", "Liquibase"),
    ("oban-", "Oban"),
    ("patroni-", "Patroni"),
    ("pgbouncer-", "PgBouncer"),
    ("quartz-missed-", "Quartz"),
    ("quartz-", "Quartz.NET"),
    ("redis-py-", "redis-py"),
    ("redisson-", "Redisson"),
    ("servicebus-", "Azure Service Bus"),
    ("shedlock-", "ShedLock"),
    ("sidekiq-", "sidekiq-unique-jobs"),
    ("slatedb-", "SlateDB"),
    ("solid-queue-", "Solid Queue"),
    ("symfony-", "Symfony"),
    ("terraform-", "Terraform"),
    ("tikv-", "TiKV"),
    ("ttl-inequality-", "Patroni"),
    ("wolverine-", "Wolverine"),
];

fn note(list: &[(&str, &'static str)], name: &str) -> Option<&'static str> {
    list.iter().find(|(case, _)| *case == name).map(|(_, note)| *note)
}

/// Quantity that the report of an incident is about.
#[derive(Clone, Copy)]
enum Reported {
    Number(VerdictNumber),
    /// A lost or stuck lock that no number of the verdict measures.
    Availability,
}

fn reported(name: &str) -> Reported {
    let mut rows = include_str!("../../../cases/repairs.txt")
        .lines()
        .map(|line| line.split_whitespace().collect::<Vec<_>>());
    let row = rows.find(|row| row.first() == Some(&name)).unwrap_or_default();
    let [_, "user" | "server", number] = row[..] else { panic!("{name} in repairs.txt: {row:?}") };
    if number == "availability" {
        return Reported::Availability;
    }
    Reported::Number(
        *VerdictNumber::ALL.iter().find(|known| known.name() == number).expect("a number of the verdict"),
    )
}

fn root() -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("..")
}

fn text(name: &str) -> String {
    let path = root().join(format!("tests/cases/{name}.toml"));
    fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// The two forms of an incident: as reported, and fixed.
fn forms(name: &str) -> [Document; 2] {
    let written = Document::parse(&text(name)).unwrap_or_else(|problems| panic!("{name}: {problems}"));
    let fixed = written.with_variant("fixed").unwrap_or_else(|problems| panic!("{name}: {problems}"));
    [written, fixed]
}

fn findings(document: &Document) -> Vec<Finding> {
    document.lint(&document.scenario().unwrap_or_else(|problems| panic!("{problems}")))
}

#[test]
fn every_incident_is_listed() {
    let files = fencepost_tests::folders::entries(root().join("tests/cases")).expect("read the folder");
    let mut found: Vec<String> = files
        .iter()
        .filter_map(|path| Some(path.file_name()?.to_str()?.strip_suffix(".toml")?.to_owned()))
        .collect();
    found.sort();
    let mut listed: Vec<&str> = CASES.iter().map(|(name, _)| *name).collect();
    listed.sort_unstable();
    assert_eq!(found, listed);
}

#[test]
fn the_figures_of_the_reports_are_met() {
    for (name, _) in CASES {
        let [written, _] = forms(name);
        let variants = written.variants().into_iter().map(|(variant, _)| {
            (variant.clone(), written.with_variant(&variant).unwrap_or_else(|problems| panic!("{problems}")))
        });
        for (variant, document) in variants.chain([("as reported".to_owned(), written.clone())]) {
            let run = simulate(&document.scenario().expect("a valid scenario"));
            let outcomes = scenario::expect::check_expectations(&run);
            let failed: Vec<_> = outcomes.iter().filter(|outcome| !outcome.ok).collect();
            assert!(failed.is_empty() && !outcomes.is_empty(), "{name}, {variant}: {failed:?}");
        }
    }
}

/// The expectations tell the two forms apart.
#[test]
fn the_fix_makes_a_difference() {
    for (name, _) in CASES {
        let [reported, fixed] = forms(name).map(|document| document.scenario().expect("a valid scenario"));
        let crossed = simulate(&document::model::Scenario { expect: fixed.expect, ..reported });
        let outcomes = scenario::expect::check_expectations(&crossed);
        assert!(outcomes.iter().any(|outcome| !outcome.ok), "{name}: the reported form looks fixed");
    }
}

#[test]
fn lint_finds_the_cause_until_it_is_fixed() {
    let mut wrong = Vec::new();
    for (name, cause) in CASES.iter().filter(|(_, cause)| cause.is_some()) {
        let [before, after] = forms(name).map(|form| {
            let finding = findings(&form).into_iter().find(|finding| Some(finding.rule.name()) == *cause);
            finding.map(|finding| finding.problem.message)
        });
        if before.is_none() || after.is_some() != note(FINDING_REMAINS, name).is_some() {
            wrong.push(format!("{name}: {before:?}, then {after:?}"));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn the_fix_improves_the_number_of_the_report_and_the_verdict_shows_it() {
    for (name, _) in CASES {
        let [before, after] = forms(name).map(|form| simulate(&form.scenario().expect("a valid scenario")));
        let number = match reported(name) {
            Reported::Number(number) => Some(number),
            Reported::Availability => None,
        };
        if let Some(number) = number {
            let [from, to] = [&before, &after].map(|run| number.of(&run.verdict).integer());
            assert_eq!(to < from, note(NUMBER_REMAINS, name).is_none(), "{name}: from {from} to {to}");
        }
        assert_eq!(after.assessment.is_unsafe, note(DAMAGE_REMAINS, name).is_some(), "{name}");
        if matches!(
            number,
            None | Some(
                VerdictNumber::LongestTakeover | VerdictNumber::SpuriousLosses | VerdictNumber::Unfinished
            )
        ) {
            // No lease brings back the scheduled run that was killed.
            let [was, is] = [&before, &after].map(|run| {
                (
                    run.assessment.availability,
                    if run.topology.scheduled.is_empty() { 0 } else { run.verdict.unfinished },
                )
            });
            assert!(is < was, "{name}");
            assert_ne!(before.headline.availability, after.headline.availability, "{name}");
        } else {
            // Rejected writes and correct reads do no damage.
            let does_no_damage =
                matches!(number, Some(VerdictNumber::StaleRejected | VerdictNumber::StaleReads));
            assert_eq!(before.assessment.is_unsafe, !does_no_damage, "{name}");
            assert_ne!(before.headline.data, after.headline.data, "{name}");
        }
    }
}

/// Returns the product of an incident, and its row of the table. `xtask/src/book.rs` adapts the link to the book.
fn row(name: &str) -> (String, String) {
    let runs = forms(name).map(|form| simulate(&form.scenario().expect("a valid scenario")));
    let scenario = &runs[0].scenario;
    let product = PRODUCTS
        .iter()
        .find(|(beginning, _)| name.starts_with(*beginning))
        .map_or(scenario.subject.as_str(), |(_, product)| *product);
    let (quantity, [from, to]) = match reported(name) {
        Reported::Number(number) => {
            (number.name(), runs.each_ref().map(|run| number.of(&run.verdict).text()))
        }
        Reported::Availability => {
            ("availability", runs.each_ref().map(|run| format!("`{}`", run.assessment.availability.name())))
        }
    };
    let remark = note(NUMBER_REMAINS, name).or_else(|| note(DAMAGE_REMAINS, name));
    let remark = remark.map_or_else(String::new, |why| format!(". {why}"));
    let row = format!(
        "| {product} | [{}](../../tests/cases/{name}.toml) | [report]({}) | `{quantity}` {from} → {to}{remark} |\n",
        scenario.title, scenario.source,
    );
    (product.to_owned(), row)
}

fn introduction() -> String {
    let (all, linted) = (CASES.len(), CASES.iter().filter(|(_, cause)| cause.is_some()).count());
    format!(
        "\
# Incidents

<!-- made from tests/cases by `UPDATE=1 cargo test -p fencepost-tests --test all cases::` -->

These are {all} public reports about locks, leases and leader election, rebuilt as scenarios. For {linted} of them, a rule of
[`fencepost lint`](../commands/lint.md) names the cause.

Each title links to the scenario's file in `tests/cases`, whose comments say which numbers are from the report. The variant
`fixed` changes only what the real or proposed fix changed, so other risks can remain. To see a file on the page, choose
*Open file…* in the tab *Document*. On the command line:

```sh
fencepost run tests/cases/k8s-hung-renew.toml
fencepost run tests/cases/k8s-hung-renew.toml --variant fixed
```

The last column has the number of the [verdict](../formats/verdict.md) that the report is about. The choice of that number and
the [stand-in locks](#stand-in-locks) are [model-labelled](../concepts/glossary.md#model-labelled).

| product | incident | source | as reported → with the fix |
|---|---|---|---|
"
    )
}

const BEFORE_STAND_INS: &str = "
## Stand-in locks

The mechanisms of these incidents have no model of their own. A lock service stands in for each:

";

#[test]
fn the_page_about_incidents_is_up_to_date() {
    let path = root().join("docs/evidence/incidents.md");
    let mut rows: Vec<_> = CASES.iter().map(|(name, _)| row(name)).collect();
    rows.sort_by_key(|(product, _)| product.to_lowercase());
    let mut page = introduction();
    page.extend(rows.into_iter().map(|(_, row)| row));
    page.push_str(BEFORE_STAND_INS);
    for (name, mechanism) in STAND_INS {
        let scenario = forms(name)[0].scenario().expect("a valid scenario");
        writeln!(page, "- `{name}`: `{}` for {mechanism}", scenario.lock.kind().name)
            .expect("write to a string");
    }
    if std::env::var_os("UPDATE").is_some() {
        return fs::write(path, page).expect("write the page");
    }
    let found = fs::read_to_string(path).expect("read the page");
    assert!(found == page, "outdated: run UPDATE=1 cargo test -p fencepost-tests --test all cases::");
}
