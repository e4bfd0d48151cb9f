//! Checks the incidents in `tests/cases`, and the page that is generated from them. `UPDATE=1 cargo test -p
//! fencepost-tests --test all cases::` rewrites it.

use std::fmt::Write as _;
use std::fs;
use std::path::PathBuf;

use document::Document;
use document::lint::Finding;
use scenario::link::Link;
use scenario::{Run, VerdictNumber, simulate};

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
    let files = fs::read_dir(root().join("tests/cases")).expect("read the folder");
    let mut found: Vec<String> = files
        .map(|entry| entry.expect("read the folder").file_name())
        .filter_map(|name| Some(name.to_str()?.strip_suffix(".toml")?.to_owned()))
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
            assert!(after.assessment.availability < before.assessment.availability, "{name}");
            assert_ne!(before.headline.availability, after.headline.availability, "{name}");
        } else {
            // Rejected writes and correct reads do no damage.
            let is_harmless =
                matches!(number, Some(VerdictNumber::StaleRejected | VerdictNumber::StaleReads));
            assert_eq!(before.assessment.is_unsafe, !is_harmless, "{name}");
            assert_ne!(before.headline.data, after.headline.data, "{name}");
        }
    }
}

/// Returns the keys that the fix sets.
fn changed_keys(reported: &Document) -> Vec<String> {
    let Some(document::Value::Table(set)) = reported.at("variant.fixed.set") else { panic!("no fix") };
    set.iter().map(|(key, value)| format!("`{key} = {value}`")).collect()
}

/// Returns the document without comments and alignment, so that its link is shorter.
fn short_text(name: &str) -> String {
    let text = text(name);
    let lines = text.lines().filter(|line| !line.is_empty() && !line.starts_with('#'));
    lines.map(|line| line.split_whitespace().collect::<Vec<_>>().join(" ") + "\n").collect()
}

/// Returns the sentences of the verdict.
fn outcome(run: &Run) -> String {
    let headline = &run.headline;
    let other =
        if headline.sentence == headline.availability { &headline.data } else { &headline.availability };
    let sentences = [&headline.sentence, &headline.because, other].map(String::as_str);
    sentences.into_iter().filter(|text| !text.is_empty()).collect::<Vec<_>>().join(" ").replace('|', "\\|")
}

fn section(name: &str, cause: Option<&str>, links: &mut String) -> String {
    let [reported, fixed] = forms(name);
    let [before, after] =
        [&reported, &fixed].map(|form| simulate(&form.scenario().expect("a valid scenario")));
    let scenario = &before.scenario;
    let about = reported.variants().into_iter().find(|(variant, _)| variant == "fixed").expect("a fix").1;
    let link = Link { text: Some(short_text(name)), ..Link::default() };
    writeln!(links, "[{name}]: ../#{}", link.fragment()).expect("write to a string");
    let lint = findings(&reported).into_iter().find(|finding| Some(finding.rule.name()) == cause);
    let lint = lint.map_or("finds no risky setting".to_owned(), |finding| {
        let rule = finding.rule.name();
        format!("[{rule}](lint.md#{rule}): {}", finding.problem.message.replace('|', "\\|"))
    });
    let remark = |list, lead: &str| note(list, name).map_or_else(String::new, |why| format!("{lead}{why}"));
    let lint = lint + &remark(FINDING_REMAINS, " The rule still applies after the fix. ");
    let keys = changed_keys(&reported).join(", ");
    let (quantity, [from, to]) = match self::reported(name) {
        Reported::Number(number) => {
            (number.name(), [&before, &after].map(|run| number.of(&run.verdict).text()))
        }
        Reported::Availability => {
            ("availability", [&before, &after].map(|run| format!("`{}`", run.assessment.availability.name())))
        }
    };
    let effect = format!(
        "`{quantity}` | {from} as reported, {to} with the fix.{}{}",
        remark(NUMBER_REMAINS, " "),
        remark(DAMAGE_REMAINS, " ")
    );
    let lock = format!("`{}`{}", scenario.lock.kind().name, remark(STAND_INS, ", as a stand-in for "));
    format!(
        "### {}\n\n{} ([report]({}), `tests/cases/{name}.toml`)\n\n| | |\n|---|---|\n| lock | {lock} |\n| [as reported][{name}] | {} |\n| fixed | {} {} |\n| changed keys | {keys} |\n| {effect} |\n| lint | {lint} |\n\n{}\n\n",
        scenario.title,
        scenario.about,
        scenario.source,
        outcome(&before),
        about,
        outcome(&after),
        scenario.takeaway,
    )
}

#[test]
fn the_page_about_incidents_is_up_to_date() {
    let path = root().join("docs/evidence/incidents.md");
    let mut page = "# Incidents\n\n<!-- made from tests/cases by `UPDATE=1 cargo test -p fencepost-tests --test all cases::` -->\n\nThese are public reports about locks, leases and leader election, rebuilt as scenarios. Each names its document,\nwhose comments say which numbers are from the report. Run it with `fencepost run FILE`, or open it in the tab\n*Document* of the page. The variant `fixed` changes only what the real or proposed fix changed, so other risks\ncan remain. The number that each report is about and the stand-in locks are [model-labelled](concepts/glossary.md#model-labelled).\n\nThe links \"as reported\" open the page in the folder above this book. They work only in the site that\n`cargo xtask release` builds.\n\n".to_owned();
    let mut subjects: Vec<String> = Vec::new();
    for (name, _) in CASES {
        let subject = forms(name)[0].scenario().expect("a valid scenario").subject;
        if !subjects.contains(&subject) {
            subjects.push(subject);
        }
    }
    let mut links = String::new();
    for subject in subjects {
        writeln!(page, "## {subject}\n").expect("write to a string");
        for (name, cause) in CASES {
            if forms(name)[0].scenario().expect("a valid scenario").subject == subject {
                page.push_str(&section(name, *cause, &mut links));
            }
        }
    }
    page.push_str(&links);
    if std::env::var_os("UPDATE").is_some() {
        return fs::write(path, page).expect("write the page");
    }
    let found = fs::read_to_string(path).expect("read the page");
    assert!(found == page, "outdated: run UPDATE=1 cargo test -p fencepost-tests --test all cases::");
}
