//! Explanations: every nonzero number of the verdict has a chain of events, and every alternative
//! is simulated.

use document::{self, Document};
use scenario::VerdictNumber::{self, Corrupting, Duplicates, StaleAccepted};
use scenario::why::{Counterfactual, Why, otherwise, why};
use scenario::{Amount, numbers};
use scenario::{Run, simulate, stories, story};

fn told(name: &str, variant: Option<&str>) -> (Document, Run) {
    let document = Document::parse(story(name).unwrap().text).unwrap();
    let document = variant.map_or(document.clone(), |variant| document.with_variant(variant).unwrap());
    let run = simulate(&document.scenario().unwrap());
    (document, run)
}

/// Returns the chain of a number: time in milliseconds, kind of event, and whether the worker could
/// have known of it.
fn chain(run: &Run, number: VerdictNumber) -> Vec<(u64, &'static str, Option<bool>)> {
    let all = why(run);
    let why: &Why = all.iter().find(|why| why.numbers.contains(&number)).unwrap();
    why.chain
        .iter()
        .map(|link| {
            let event = &run.events[link.event as usize - 1];
            (event.at.as_micros() / 1_000, event.kind.name(), link.observable)
        })
        .collect()
}

#[test]
fn a_stale_write_is_explained_by_what_its_worker_could_not_know() {
    let (_, run) = told("billing", Some("unfenced"));
    let numbers = why(&run)[0].numbers.clone();
    assert_eq!(numbers, [StaleAccepted, Corrupting, Duplicates], "one act counts three times");
    assert_eq!(
        chain(&run, StaleAccepted),
        [
            (0, "acquired", None),
            (3_000, "renewed", None),
            (3_900, "checked", None),
            (4_000, "paused", None),
            (13_000, "expired", Some(false)),
            (13_500, "acquired", Some(false)),
            (13_600, "claimed", Some(false)),
            (14_000, "write-accepted", Some(false)),
            (19_000, "sent", None),
            (19_000, "gave-up", None),
            (19_050, "stale-accepted", None),
        ]
    );
}

/// With `equal_token = "rejected"`, the store rejects every second write. The first rejected write comes
/// after A's lease has expired and does not count as a valid write, so no explanation may name it.
#[test]
fn a_refusal_is_explained_by_a_write_that_is_counted() {
    let document = Document::parse(
        r#"
        version = 1
        title = "Equal tokens are refused"
        duration = "23s"
        lock = { kind = "etcd", nodes = ["n1"], ttl = "5s" }
        store = [{ name = "disk", kind = "fenced-row", equal_token = "rejected" }]
        worker = [{ name = "A", on_lock_loss = "ignore", on_rejected_write = "restart", program = [{ acquire = "job" }, { claim = "disk" }, { work = "1s" }, { write = "disk" }, { release = "job" }] }]
        fault = [{ id = "gc", kind = "pause", on = "A", at = "500ms", for = "20s" }]"#,
    )
    .unwrap();
    let run = simulate(&document.scenario().unwrap_or_else(|problems| panic!("{problems}")));
    let refused: Vec<_> = run.facts.writes.iter().filter(|write| !write.accepted).collect();
    assert!(refused.len() > run.verdict.valid_rejected as usize && run.verdict.valid_rejected > 0);
    assert!(refused.iter().all(|write| !write.stale), "only A ever holds the lock");
    let first = &run.facts.leases[0];
    let (ended, _) = first.ended.expect("A was paused until after the end of its lease");
    let is_old = refused[0].at > ended && refused[0].under == Some(first.grant);
    assert!(is_old, "the first rejected write belongs to A's old grant");

    let acts = chain(&run, VerdictNumber::ValidRejected);
    let (at, kind, _) = *acts.last().unwrap();
    assert_eq!((at, kind), (refused[1].at.as_micros() / 1_000, "write-rejected"), "{acts:?}");
    let because = &run.headline.because;
    let rounded = (refused[1].at.as_micros() + 5_000) / 10_000 * 10_000;
    assert!(because.contains(&document::text::reading(rounded as i64)), "{because}");
}

#[test]
fn every_line_that_is_not_zero_is_explained() {
    let mut lines = std::collections::BTreeSet::new();
    for story in stories() {
        let variants = Document::parse(story.text).unwrap().variants();
        for variant in [None].into_iter().chain(variants.iter().map(|(name, _)| Some(name.as_str()))) {
            let (_, run) = told(story.name, variant);
            let all = why(&run);
            for (number, amount) in numbers(&run.verdict) {
                let name = number.name();
                // Overlaps without a lock service have no events to explain them.
                let unasked = story.name == "none"
                    && matches!(name, "overlap" | "concurrent_holders" | "concurrent_work");
                if amount.is_zero()
                    || unasked
                    || matches!(name, "longest_takeover" | "spurious_losses" | "gap" | "lost_acks")
                {
                    continue;
                }
                let found = all.iter().find(|why| why.numbers.contains(&number));
                let found =
                    found.unwrap_or_else(|| panic!("{} {variant:?}: {name} is not explained", story.name));
                assert!(!found.chain.is_empty(), "{} {variant:?}: {name}", story.name);
                lines.insert(name);
            }
            for why in &all {
                assert!(why.chain.is_sorted_by(|one, other| one.event < other.event), "{}", story.name);
            }
        }
    }
    let expected =
        ["corrupting", "duplicates", "overlap", "stale_accepted", "stale_rejected", "token_regressions"];
    assert!(expected.iter().all(|line| lines.contains(line)), "the stories have cases of each: {lines:?}");
}

fn other<'a>(all: &'a [Counterfactual], what: &str) -> &'a Counterfactual {
    all.iter().find(|other| other.what == what).unwrap_or_else(|| panic!("no {what} in {all:#?}"))
}

#[test]
fn what_would_come_out_otherwise_is_what_comes_out_of_its_edits() {
    let (document, baseline) = told("billing", None);
    let all = otherwise(&document, &baseline);
    let changes = |what: &str, name: &str| {
        other(&all, what)
            .differs
            .iter()
            .flatten()
            .find(|differs| differs.number.name() == name)
            .map(|differs| differs.then)
    };
    assert_eq!(changes("without A's pause", "stale_rejected"), Some(Amount::Count(0)));
    assert_eq!(changes("with billing's fence off", "duplicates"), Some(Amount::Count(5_000)));
    assert_eq!(other(&all, "without n1's crash").differs, Some(vec![]), "the crash makes no difference");
    for other in &all {
        let mut changed = document.clone();
        for edit in &other.edits {
            changed.set(&edit.path, &edit.value).unwrap();
        }
        assert_eq!(simulate(&changed.scenario().unwrap()).headline, other.headline, "{}", other.what);
    }
}

#[test]
fn protections_are_switched_where_they_are() {
    for (name, what) in [
        ("restored-backup", "with a restore that bumps the revision"),
        ("external-api", "with idempotency keys at"),
        ("kleppmann-gc-pause", "with a fence at"),
    ] {
        let (document, run) = told(name, None);
        let all = otherwise(&document, &run);
        assert!(all.iter().any(|other| other.what.starts_with(what)), "{name}: {all:#?}");
    }
}
