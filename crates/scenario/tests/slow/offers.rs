//! Every switch, comparison and fault that the page offers gives a valid document, for every story
//! and variant.

use document::model::{FaultKind, StoreKind};
use document::{Document, Dur, ValueChange};
use scenario::why::otherwise;
use scenario::{Run, simulate, stories};

/// Returns every story and variant with its name.
fn documents() -> Vec<(String, Document)> {
    let of_story = |story: &scenario::BuiltInScenario| {
        let document = Document::parse(story.text).expect("the story is a valid document");
        let variants = document.variants().into_iter().map(|(variant, _)| {
            let name = format!("{}/{variant}", story.name);
            (name, document.with_variant(&variant).expect("the variant is a valid document"))
        });
        variants.chain([(story.name.to_owned(), document.clone())]).collect::<Vec<_>>()
    };
    stories().iter().flat_map(of_story).collect()
}

/// Checks that a document is valid after an edit.
fn holds(name: &str, what: &str, document: &Document, edit: impl FnOnce(&mut Document)) {
    let mut edited = document.clone();
    edit(&mut edited);
    if let Err(problems) = edited.scenario() {
        panic!("{name}: {what} is offered but gives an invalid document: {problems}");
    }
}

fn switches(name: &str, document: &Document, offered: &[ValueChange]) {
    for ValueChange { path, value } in offered {
        holds(name, &format!("{path} = {value}"), document, |edited| {
            edited
                .switch(path, value)
                .unwrap_or_else(|problem| panic!("{name}: {path} = {value}: {problem}"));
            assert_eq!(edited.get(path).as_ref(), Some(value), "{name}");
        });
    }
}

fn to(path: &str, values: Vec<&str>) -> Vec<ValueChange> {
    let switch = |value: &str| ValueChange { path: path.to_owned(), value: value.to_owned() };
    values.into_iter().map(switch).collect()
}

#[test]
fn every_switch_and_comparison_gives_a_valid_document() {
    let mut count = 0;
    for (name, document) in documents() {
        let scenario = document.scenario().expect("the story is valid");
        let mut offered: Vec<ValueChange> = document.fence_switch().into_iter().collect();
        offered.extend(document.fence_comparisons());
        offered.extend(document.ttl_comparisons());
        offered.extend(to("lock.kind", document.lock_kinds()));
        for store in &scenario.store {
            offered.extend(to(&format!("store.{}.kind", store.name), document.store_kinds(&store.name)));
        }
        switches(&name, &document, &offered);
        count += offered.len();
    }
    assert!(count > 5_000, "only {count} switches are offered");
}

/// These switches need further edits: a fault turns the fence off, or the store has settings of its
/// own kind.
#[test]
fn a_switch_brings_the_edits_that_it_needs() {
    let all = documents();
    let document = |wanted: &str| &all.iter().find(|(name, _)| name == wanted).expect("the story exists").1;

    let mut operator = document("operator").clone();
    let fence = operator.fence_switch().expect("the store has a fence");
    assert_eq!((fence.path.as_str(), fence.value.as_str()), ("store.billing.kind", "unfenced"));
    assert!(operator.at("fault.fence").is_some(), "an operator turns the fence off");
    operator.switch(&fence.path, &fence.value).expect("the edit is offered");
    assert!(operator.at("fault.fence").is_none(), "there is no fence to turn off any more");

    let journal = document("journal");
    let mut fenced = journal.clone();
    fenced.switch("store.edits.kind", "fenced-row").expect("a journal can be a fenced row");
    assert!(fenced.at("store.edits.nodes").is_none() && fenced.at("fault.j3-cut").is_none());
    assert!(fenced.at("fault.a-pause").is_some() == journal.at("fault.a-pause").is_some());

    let mut consul = document("raft").clone();
    consul.switch("lock.kind", "consul").expect("the switch also raises the lease time");
    assert_eq!(consul.get("lock.ttl").as_deref(), Some("10s"));
}

/// A rejected switch changes nothing and gives the reason.
#[test]
fn a_switch_that_is_not_offered_says_why() {
    let story = scenario::story("session-checked").expect("the story exists");
    let mut document = Document::parse(story.text).expect("the story is a valid document");
    let before = document.clone();
    assert!(!document.lock_kinds().contains(&"redis"));
    let problem = document.switch("lock.kind", "redis").expect_err("redis cannot confirm a grant");
    assert!(problem.to_string().contains("cannot tell whether a grant still exists"), "{problem}");
    assert_eq!(document, before);
}

#[test]
fn every_fault_that_is_offered_can_be_added_anywhere() {
    let span = Dur(kernel::Span::from_secs(1));
    for (name, document) in documents() {
        let scenario = document.scenario().expect("the story is valid");
        let (topology, _) = scenario::topology::plan(&scenario);
        for member in &topology.members {
            let accepts = |kind: &FaultKind| document.accepts_fault(*kind, &member.name);
            let offered: Vec<FaultKind> = FaultKind::ALL.into_iter().filter(accepts).collect();
            for (kind, at) in
                offered.iter().flat_map(|kind| [(*kind, Dur::default()), (*kind, scenario.duration)])
            {
                holds(&name, &format!("{kind:?} of {} at {at}", member.name), &document, |edited| {
                    edited.add_fault(kind, &member.name, at, span).expect("the edit is offered");
                });
            }
            let is_worker = document.at(&format!("worker.{}", member.name)).is_some();
            assert!(
                !is_worker
                    || offered.contains(&FaultKind::Pause) && !offered.contains(&FaultKind::LostWrites),
                "{name}: {offered:?}"
            );
        }
    }
}

#[test]
fn every_fault_can_be_duplicated_and_removed() {
    for (name, document) in documents() {
        let scenario = document.scenario().expect("the story is valid");
        for fault in &scenario.fault {
            holds(&name, &format!("a second {}", fault.id()), &document, |edited| {
                edited.duplicate_fault(fault.id(), scenario.duration).expect("the fault exists");
            });
            holds(&name, &format!("no {}", fault.id()), &document, |edited| {
                edited.remove_fault(fault.id()).expect("the fault exists");
            });
        }
    }
}

#[test]
fn every_alternative_gives_a_valid_document() {
    for story in stories() {
        let document = Document::parse(story.text).expect("the story is a valid document");
        let baseline: Run = simulate(&document.scenario().expect("the story is valid"));
        for other in otherwise(&document, &baseline) {
            holds(story.name, &other.what, &document, |edited| {
                for edit in &other.edits {
                    edited.set(&edit.path, &edit.value).expect("the edit is offered");
                }
            });
        }
    }
}

/// A plain scenario can switch to every kind of store.
#[test]
fn a_plain_story_offers_every_kind_of_store() {
    let story = scenario::story("kleppmann-gc-pause").expect("the story exists");
    let document = Document::parse(story.text).expect("the story is a valid document");
    let store = document.scenario().expect("the story is valid").store[0].name.clone();
    assert_eq!(document.store_kinds(&store).len(), StoreKind::ALL.len());
}
