//! Skews that change nothing.

use document::Document;
use document::model::FaultKind;
use explore::{IdleSkew, idle_skew};

use crate::common::{run, story};
use crate::common_faults::{calm, differs};

/// Adds a jump ("3s") or a drift of 10 s (in ppm), and explains it.
fn explain(document: &Document, on: &str, at: &str, size: &str) -> Option<IdleSkew> {
    let mut document = document.clone();
    let (kind, key) =
        if size.ends_with('s') { (FaultKind::ClockJump, "by") } else { (FaultKind::ClockDrift, "ppm") };
    let id = document.add_fault(kind, on, at.parse().unwrap(), "10s".parse().unwrap()).unwrap();
    document.set(&format!("fault.{id}.{key}"), size).unwrap();
    idle_skew(&document, &run(&document), &id)
}

#[test]
fn reasons_and_offers_fit_the_service_and_the_host() {
    let etcd = "kleppmann-gc-pause";
    let cases = [
        (
            (etcd, "W1", "1s", "3s"),
            (
                "W1 measures leases on the monotonic clock, which a jump does not move.",
                "Run s1's clock 300 % fast",
            ),
        ),
        (
            (etcd, "W1", "1s", "-100000"),
            ("W1 does not lose the lock meanwhile.", "Run s1's clock 300 % fast"),
        ),
        ((etcd, "W2", "1s", "100000"), ("W2 does not hold the lock then.", "Run s1's clock 300 % fast")),
        (
            (etcd, "s1", "1s", "30s"),
            (
                "etcd measures leases on the monotonic clock, which a jump does not move.",
                "Use a drift instead: 300 % fast",
            ),
        ),
        ((etcd, "s1", "1s", "100000"), ("No grant and no write changes.", "Run s1's clock 300 % fast")),
        ((etcd, "s2", "1s", "100000"), ("s2 does not lead then.", "Run s1's clock 300 % fast")),
        (
            (etcd, "storage", "1s", "3s"),
            ("storage reads no clock to decide a write.", "Run s1's clock 300 % fast"),
        ),
        (("redis", "n1", "1s", "3s"), ("No grant and no write changes.", "Set n1's clock 10 s ahead")),
        (("redis", "n1", "1s", "-3s"), ("No grant and no write changes.", "Set n1's clock 10 s ahead")),
        (("redlock", "n1", "1s", "30s"), ("No grant and no write changes.", "Run A's clock 75 % slow")),
        (
            ("kubernetes", "n1", "1s", "3s"),
            (
                "The waiting worker's clock decides when a lease is over, not n1's.",
                "Run B's clock 900 % fast",
            ),
        ),
        (
            ("kubernetes", "B", "2s", "30s"),
            (
                "B measures leases on the monotonic clock, which a jump does not move.",
                "Use a drift instead: 900 % fast",
            ),
        ),
        (("kubernetes", "B", "2s", "100000"), ("B does not hold the lock then.", "Run B's clock 900 % fast")),
        (
            ("dynamodb-item", "n1", "1s", "30s"),
            (
                "The waiting worker's clock decides when a lease is over, not n1's.",
                "Set D's clock 10 s ahead",
            ),
        ),
        (
            ("dynamodb-item", "D", "1s", "1s"),
            ("D does not lose the lock meanwhile.", "Set D's clock 10 s ahead"),
        ),
    ];
    for ((name, on, at, size), expected) in cases {
        let idle = explain(&calm(name), on, at, size);
        let label = idle.iter().flat_map(|idle| &idle.offer).map(|offer| offer.label()).collect::<String>();
        let said = idle.as_ref().map(|idle| (&*idle.reason, &*label));
        assert_eq!(said, Some(expected), "{name}: {size} on {on}");
    }
}

#[test]
fn a_skew_that_matters_and_other_faults_are_not_idle() {
    assert_eq!(explain(&calm("redis"), "n1", "1s", "10s"), None);
    let mut first = story("kleppmann-gc-pause", &[]);
    let id =
        first.add_fault(FaultKind::ClockJump, "W1", "1s".parse().unwrap(), "0s".parse().unwrap()).unwrap();
    assert!(idle_skew(&first, &run(&first), &id).is_some());
    first.set(&format!("fault.{id}.enabled"), "false").unwrap();
    for id in [&id, "gc", "unknown"] {
        assert_eq!(idle_skew(&first, &run(&first), id), None);
    }
}

#[test]
fn every_offer_changes_the_run() {
    let (mut idle, mut offers) = (0, 0);
    for name in scenario::stories().iter().map(|story| story.name) {
        let document = story(name, &[]);
        let topology = run(&document).topology;
        let groups = [scenario::Group::Workers, scenario::Group::LockService, scenario::Group::Stores];
        for member in groups.into_iter().filter_map(|group| topology.group(group).next()) {
            for size in ["1s", "10000"] {
                let Some(explained) = explain(&document, &member.name, "1s", size) else { continue };
                idle += 1;
                let Some(mut offer) = explained.offer else { continue };
                offers += 1;
                let with = run(&offer.document);
                offer.document.set(&format!("fault.{}.enabled", offer.fault), "false").unwrap();
                assert!(differs(&with, &run(&offer.document)), "{name}: {}", offer.label());
                assert!(offer.label().chars().count() <= 44, "{name}: {}", offer.label());
            }
        }
    }
    assert!(idle > 100 && offers * 10 > idle * 9, "{offers} of {idle}");
}
