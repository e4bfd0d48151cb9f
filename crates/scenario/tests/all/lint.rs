//! Tests of the rules that judge documents.

use document::Document;
use document::lint::{Level, Rule};
use scenario::lint::lint;
use scenario::stories;

fn parse(text: &str) -> Document {
    Document::parse(text).unwrap_or_else(|problems| panic!("{problems}"))
}

/// Returns the rules and paths of the findings.
fn found(document: &Document) -> Vec<(&'static str, String)> {
    lint(document).into_iter().map(|(_, finding)| (finding.rule.name(), finding.problem.path)).collect()
}

/// Two workers with a lock and a store that follow all rules.
const SOUND: &str = r#"
version = 1
title = "t"
duration = "60s"
[lock]
kind = "etcd"
ttl = "10s"
[[store]]
name = "billing"
kind = "fenced-row"
[[worker]]
name = "A"
program = [{ acquire = "job" }, { claim = "billing" }, { write = "billing" }, { release = "job" }]
[[worker]]
name = "B"
extends = "A"
"#;

/// Paths and new values, and the rule and the path of the finding that they cause.
type Change = (&'static [(&'static str, &'static str)], &'static str, &'static str);

const CHANGES: &[Change] = &[
    (&[("store.billing.kind", "unfenced")], "unchecked-writes", "store.billing.kind"),
    (&[("store.billing.kind", "session-checked")], "check-then-write", "store.billing.kind"),
    (&[("store.billing.check_gap", "50ms")], "check-then-write", "store.billing.check_gap"),
    (&[("store.billing.fence_ttl", "1h")], "fence-expires", "store.billing.fence_ttl"),
    (&[("store.billing.equal_token", "rejected")], "equal-token-rejected", "store.billing.equal_token"),
    (&[("store.billing.kind", "external-api")], "no-idempotency-key", "store.billing.idempotency"),
    (
        &[
            ("store.billing.kind", "external-api"),
            ("store.billing.idempotency", "{ retention = \"24h\" }"),
            ("store.billing.response_delay", "90s"),
        ],
        "no-idempotency-key",
        "store.billing.idempotency.in_progress_timeout",
    ),
    (&[("worker.B.program", "[{ write = \"billing\" }]")], "writes-without-lock", "worker.B.program"),
    (
        &[(
            "worker.B.program",
            "[{ acquire = \"job\" }, { repeat = 9, steps = [{ write = \"billing\" }] }, { release = \"job\" }]",
        )],
        "starts-over",
        "worker.B.program",
    ),
    (&[("worker.B.send_token", "false")], "token-not-sent", "worker.B.send_token"),
    (&[("worker.B.on_rejected_write", "ignore")], "rejection-ignored", "worker.B.on_rejected_write"),
    (&[("worker.B.on_lock_loss", "ignore")], "loss-ignored", "worker.B.on_lock_loss"),
    (&[("worker.B.renew.give_up", "never")], "loss-ignored", "worker.B.renew.give_up"),
    (&[("worker.B.renew.clock", "wall")], "wall-clock-lease", "worker.B.renew.clock"),
    (&[("worker.B.renew.anchor", "received")], "late-anchor", "worker.B.renew.anchor"),
    (&[("worker.B.renew.every", "9s")], "rare-renewals", "worker.B.renew.every"),
    (&[("host", "[{ name = \"B\", drift_ppm = -10000 }]")], "slow-clock", "worker.B.margin"),
    (&[("worker.B.renew.give_up", "{ after = \"15s\" }")], "late-stop", "worker.B.renew.give_up"),
    (&[("worker.B.renew.check_every", "7s")], "late-stop", "worker.B.renew.check_every"),
    (
        &[("worker.B.program", "[{ acquire = \"job\" }, { release = \"job\" }, { write = \"billing\" }]")],
        "early-release",
        "worker.B.program",
    ),
    (&[("lock.kind", "redis"), ("lock.release", "delete")], "unchecked-release", "lock.release"),
    (
        &[("lock.kind", "zookeeper"), ("lock.delete_parent", "true")],
        "unchecked-release",
        "lock.delete_parent",
    ),
    (&[("lock.kind", "kubernetes"), ("worker.B.identity", "A")], "same-identity", "worker.B.identity"),
    (&[("lock.kind", "redis"), ("lock.claim", "set-then-expire")], "claim-in-steps", "lock.claim"),
    (&[("lock.check_quorum", "false")], "no-quorum", "lock.check_quorum"),
    (&[("lock.kind", "redlock"), ("lock.quorum", "2")], "no-quorum", "lock.quorum"),
    (&[("worker.A.client", "patroni")], "patroni-ttl", "lock.ttl"),
    (&[("lock.clock", "wall")], "wall-clock-expiry", "lock.clock"),
    (
        &[
            ("lock.kind", "redis"),
            (
                "sweeper",
                "[{ name = \"S\", store = \"billing\", every = \"5s\", heartbeat = { every = \"1s\", dead_after = \"5s\" } }]",
            ),
        ],
        "heartbeat-lock",
        "sweeper.S.heartbeat",
    ),
    (
        &[("worker.A.renew.automatic", "false"), ("worker.A.program.2", "{ work = \"11s\" }")],
        "work-outlasts-lease",
        "worker.A.renew.automatic",
    ),
    (&[("lock.ttl", "1s")], "adjusted-lease", "lock.ttl"),
    (&[("lock.kind", "redis"), ("worker.A.client", "redisson")], "older-version", "worker.A.client"),
    (&[("lock.kind", "redlock"), ("lock.persistence", "always")], "no-token", "lock.kind"),
    (&[("lock.kind", "dynamodb-item")], "clock-margin", "lock.clock_margin"),
    (&[("worker.A.program.1", "{ take = \"billing\", every = \"1s\" }")], "no-sweeper", "store.billing"),
    (&[("lock.kind", "none"), ("worker.B.margin", "1s")], "no-effect", "worker.B.margin"),
    (
        &[("fault", "[{ id = \"x\", kind = \"pause\", on = \"holder\", at = \"59s\", for = \"1s\" }]")],
        "idle-fault",
        "fault.x",
    ),
    (&[("worker.B.margin", "20s")], "invalid", "worker.B.margin"),
    (
        &[("expect", "[{ for_every = { \"fault.x.at\" = \"0s..1s\" }, verdict = { duplicates = 0 } }]")],
        "invalid",
        "expect.0.for_every",
    ),
];

#[test]
fn a_sound_document_has_no_findings() {
    assert_eq!(found(&parse(SOUND)), []);
}

#[test]
fn each_risky_setting_is_found() {
    for (changes, rule, path) in CHANGES {
        let mut document = parse(SOUND);
        for (path, value) in *changes {
            document.set(path, value).unwrap_or_else(|problem| panic!("{problem}"));
        }
        let found = found(&document);
        assert!(found.contains(&(*rule, (*path).to_owned())), "{changes:?}: {found:?}");
    }
}

#[test]
fn errors_are_the_same_without_their_fixes() {
    for story in stories() {
        let document = parse(story.text);
        let scenario = document.scenario().unwrap();
        let mut errors = document.lint(&scenario);
        errors.retain(|finding| finding.rule.level() == Level::Error);
        errors.iter_mut().for_each(|error| error.fix.clear());
        assert_eq!(document.lint_errors(&scenario), errors, "{}", story.name);
    }
}

/// An invalid value does not hide the findings about other values.
#[test]
fn problems_do_not_hide_findings() {
    let document = parse(&SOUND.replace("fenced-row", "unfenced").replace("\"10s\"", "\"10\""));
    let rules: Vec<&str> = found(&document).into_iter().map(|(rule, _)| rule).collect();
    assert_eq!(rules, ["invalid", "unchecked-writes"]);
}

/// Every fix resolves its finding, in every built-in scenario and variant, and the document stays
/// valid.
#[test]
fn fixes_resolve_their_findings() {
    let mut tried = 0;
    for story in stories() {
        let written = parse(story.text);
        for (variant, finding) in lint(&written) {
            let mut document = match &variant {
                Some(variant) => written.with_variant(variant).expect("the variant is valid"),
                None => written.clone(),
            };
            if finding.fix.is_empty() {
                continue;
            }
            for change in &finding.fix {
                document.set(&change.path, &change.value).unwrap_or_else(|problem| panic!("{problem}"));
            }
            let scenario = document.scenario().unwrap_or_else(|problems| panic!("{finding:?}: {problems}"));
            let is_same = |other: &document::lint::Finding| {
                (other.rule, &other.problem.path) == (finding.rule, &finding.problem.path)
            };
            assert!(!document.lint(&scenario).iter().any(is_same), "{}: {finding:?}", story.name);
            tried += 1;
        }
    }
    assert!(tried > 40, "{tried}");
}

/// The built-in scenarios and the tests cover every rule.
#[test]
fn every_rule_can_fire() {
    let mut fired: Vec<&str> = CHANGES.iter().map(|(_, rule, _)| *rule).collect();
    for story in stories() {
        let findings = lint(&parse(story.text));
        let unintended = [Rule::Invalid, Rule::NoEffect, Rule::IdleFault];
        assert!(!findings.iter().any(|(_, finding)| unintended.contains(&finding.rule)), "{}", story.name);
        fired.extend(findings.iter().map(|(_, finding)| finding.rule.name()));
    }
    for rule in Rule::ALL {
        assert!(fired.contains(&rule.name()), "{}", rule.name());
    }
    assert!(Rule::ALL.is_sorted_by_key(|rule| rule.level()), "errors come first");
    assert_eq!(Rule::ALL[0].level(), Level::Error);
}

#[test]
fn keys_without_effect_are_found() {
    let text = |lock: &str, worker: &str| {
        format!(
            "version = 1\ntitle = \"t\"\nduration = \"5s\"\n[lock]\n{lock}\n[[worker]]\nname = \"A\"\n{worker}\n\
             program = [{{ acquire = \"job\" }}]\n"
        )
    };
    for (lock, worker, paths) in [
        ("kind = \"etcd\"", "margin = \"1s\"\nrenew = { anchor = \"sent\" }", &[][..]),
        (
            "kind = \"none\"",
            "margin = \"1s\"\nrenew = { every = \"1s\" }",
            &["worker.A.margin", "worker.A.renew"],
        ),
        (
            "kind = \"postgres-advisory\"\npool_size = 3",
            "margin = \"1s\"\nrenew = { every = \"1s\", give_up = \"deadline\" }",
            &["lock.pool_size", "worker.A.margin", "worker.A.renew.give_up"],
        ),
        (
            "kind = \"postgres-advisory\"\npooler = \"transaction\"\npool_size = 3",
            "renew = { give_up = \"first-error\" }",
            &[],
        ),
    ] {
        let findings = lint(&parse(&text(lock, worker)));
        let no_effect = findings.iter().filter(|(_, finding)| finding.rule == Rule::NoEffect);
        let problems: Vec<_> = no_effect.map(|(_, finding)| &finding.problem).collect();
        assert_eq!(problems.iter().map(|problem| problem.path.as_str()).collect::<Vec<_>>(), paths);
        assert!(problems.iter().all(|problem| problem.line.is_some()), "{problems:?}");
    }
}
