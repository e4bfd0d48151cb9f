//! Documents with known findings.

use document::lint::{Finding, Rule};

use super::{document, options};

fn finding(name: &str, changes: &[(&str, &str)], rule: Rule) -> Option<Finding> {
    scenario::lint::lint_one(&document(name, changes)).into_iter().find(|finding| finding.rule == rule)
}

#[test]
fn findings_are_true_for_the_worker_and_the_service() {
    for (name, rule, text) in [
        ("headline-silent-on-outage", Rule::SlowDetection, "can stay locked for 50 s"),
        ("work-after-loss-not-measured", Rule::LateStop, "including 6 s of shutdown steps"),
        ("lint-worker-ttl", Rule::UncheckedWrites, "its lease (40 s)"),
        ("lint-consul-pause", Rule::UncheckedWrites, "55 s after A's last renewal"),
        ("lint-sentences", Rule::LockLostOnFailover, "does not have the locks of the last 100 ms"),
        ("lint-sentences", Rule::RareRenewals, "its lease ends after 8 s"),
        ("lint-misses-reservation-ttl", Rule::FenceExpires, "ends a reservation 3 s after the claim"),
        ("lint-fix-causes-harm", Rule::WallClockLease, "check both clocks"),
        ("lint-misses-late-stop", Rule::LateStop, "it stops 13.333 s after its last renewal"),
        ("symfony-ttl", Rule::WorkOutlastsLease, "works for 20 min under a lease of 5 min"),
        ("kafka-max-poll", Rule::WorkOutlastsLease, "works for 53 s under a lease of 30 s"),
    ] {
        let message = finding(name, &[], rule).map(|finding| finding.problem.message);
        assert!(message.as_ref().is_some_and(|message| message.contains(text)), "{name}: {message:?}");
    }
    assert_eq!(finding("lint-sentences", &[], Rule::RejectionIgnored), None);
    assert_eq!(finding("symfony-ttl", &[("lock.ttl", "21m")], Rule::WorkOutlastsLease), None);
}

#[test]
fn a_fix_neither_damages_nor_stalls_the_run() {
    assert_eq!(finding("lint-fix-causes-harm", &[], Rule::WallClockLease).unwrap().fix, []);
    let stop = finding("kafka-max-poll", &[], Rule::LossIgnored).unwrap().fix;
    assert_eq!(options(&stop), ["worker.A.renew.automatic=true", "worker.A.renew.give_up=stop-time"]);
}
