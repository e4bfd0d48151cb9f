//! Each preset does on each of its services what the table `behavior` of its file says.

use document::Value;
use document::model::Lock;
use document::product::{Preset, Question};
use document::remedies::has_no_token;
use kernel::{SimTime, Span};
use locks::message_queue::LateAck;
use scenario::Run;

use super::{holders, run};
use crate::manual::product_tables::{answer, file};

const HOLDER: &str = r#"
duration = "5m"
worker = [{ name = "A", program = [{ acquire = "job" }, { work = "1h" }] }]
"#;

/// Calls `check` with the answer of each preset on each service, and a run of one holder with a lease of 30 s.
fn each(question: &str, changes: &[(&str, &str)], check: impl Fn(&str, &Run) -> bool) {
    let mut wrong = Vec::new();
    for library in Preset::all() {
        let file = file(library);
        for kind in library.services() {
            let special = file.get("on").and_then(|on| answer(on.get(kind)?, question));
            let (word, _) = special.or(answer(&file, question)).unwrap();
            let lease = if *kind == "postgres-advisory" { "" } else { ", ttl = '30s'" };
            let text = format!("lock = {{ kind = '{kind}'{lease} }}{HOLDER}");
            if !check(word, &run(&text, &[&[("worker.A.client", library.name())], changes].concat())) {
                wrong.push(format!("{} on {kind}: {word}", library.name()));
            }
        }
    }
    assert!(wrong.is_empty(), "{question}: {wrong:?}");
}

#[test]
fn renewals() {
    each("renews", &[], |word, run| (run.facts.beliefs[0].stops.len() > 1) == (word == "yes"));
}

#[test]
fn a_loss_is_reported() {
    let cut =
        ("fault", r#"[{ id = "f", kind = "partition", from = "A", to = "lock", at = "5s", for = "3m" }]"#);
    each("reports_loss", &[cut], |word, run| run.facts.beliefs[0].ended.is_some() == (word == "yes"));
}

#[test]
fn shedlock_reports_no_loss_with_its_renewals_either() {
    let text = format!("lock = {{ kind = 'redis', ttl = '30s' }}{HOLDER}");
    let pause = r#"[{ id = "f", kind = "pause", on = "A", at = "5s", for = "1m" }]"#;
    let run = run(
        &text,
        &[("worker.A.client", "shedlock"), ("worker.A.renew.automatic", "true"), ("fault", pause)],
    );
    assert!(run.facts.leases[0].ended.is_some() && run.facts.beliefs[0].ended.is_none());
}

#[test]
fn a_release_checks_the_owner() {
    each("checks_owner", &[], |word, Run { scenario, .. }| {
        let worker = &scenario.worker[0];
        let checks = match &scenario.lock {
            Lock::MessageQueue(queue) => queue.late_ack == LateAck::Rejected,
            _ => worker.release_checks_owner != Some(false),
        };
        checks == (word == "yes")
    });
}

#[test]
fn a_release_follows_sigterm() {
    let stop = ("fault", r#"[{ id = "f", kind = "terminate", on = "A", at = "5s" }]"#);
    each("releases_on_sigterm", &[stop], |word, run| {
        let is_free =
            run.facts.leases[0].ended.is_some_and(|(at, _)| at < SimTime::ZERO + Span::from_secs(6));
        is_free == (word == "yes")
    });
}

#[test]
fn a_waiting_worker_without_a_handler_stays_in_the_queue() {
    let text = r#"
        duration = "2m"
        lock = { kind = "etcd", ttl = "30s" }
        fault = [{ id = "f", kind = "terminate", on = "B", at = "5s" }]
        worker = [
          { name = "A", client = "etcd-mutex", program = [{ acquire = "job" }, { work = "8s" }, { release = "job" }] },
          { name = "B", extends = "A", start = "1s" },
          { name = "C", extends = "A", start = "2s" },
        ]"#;
    assert_eq!(holders(&run(text, &[])), [("A", 0), ("C", 31)]);
    assert_eq!(holders(&run(text, &[("worker.A.release_on_terminate", "true")])), [("A", 0), ("C", 8)]);
}

#[test]
fn a_token_is_passed() {
    each("passes_token", &[], |word, Run { scenario, .. }| match word {
        "yes" => !has_no_token(scenario),
        "own_code" => !scenario.worker[0].lacks_token(),
        _ => scenario.worker[0].lacks_token(),
    });
}

#[test]
fn only_yes_and_no_are_known() {
    use Question::{ChecksOwner, PassesToken, ReleasesOnSigterm, Renews, ReportsLoss};
    let questions = [Renews, ReportsLoss, ChecksOwner, ReleasesOnSigterm, PassesToken];
    for library in Preset::all() {
        let file: Value = file(library);
        for (question, key) in questions.into_iter().zip(crate::manual::product_tables::QUESTIONS) {
            let is_settled = matches!(answer(&file, key), Some(("yes" | "no", _)));
            assert_eq!(library.product().is_known(question), is_settled, "{}: {key}", library.name());
        }
    }
}

#[test]
fn a_claim_without_an_answer_leaves_the_lock_taken() {
    for (client, kind) in
        [("liquibase", "postgres-row"), ("symfony-lock", "redis"), ("terraform", "dynamodb-item")]
    {
        let run = fencepost_tests::run_text(&format!(
            "version = 1\ntitle = 'A lost answer'\nduration = '60s'\nlock.kind = '{kind}'\n\
             worker = [{{ name = 'A', client = '{client}', program = [{{ acquire = 'job' }}, {{ release = 'job' }}] }}]\n\
             fault = [{{ id = 'cut', kind = 'partition', from = 'lock', to = 'A', both_ways = false, at = '0s', for = '20m' }}]"
        ));
        assert_eq!(run.facts.leases.iter().map(|lease| lease.ended).collect::<Vec<_>>(), [None], "{client}");
    }
}
