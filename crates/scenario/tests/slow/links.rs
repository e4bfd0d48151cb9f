//! Links: every scenario can be written to a link and read back unchanged.

use document::Document;
use kernel::SimTime;
use scenario::link::{Comparison, Link};
use scenario::stories;

fn told(name: &str) -> Document {
    Document::parse(scenario::story(name).expect("the story exists").text).expect("the story is valid")
}

#[track_caller]
fn comes_back(link: &Link) -> Link {
    let fragment = link.fragment();
    let read = Link::parse(&fragment).unwrap_or_else(|why| panic!("{fragment}: {why}"));
    assert_eq!(&read, link, "{fragment}");
    read
}

/// A link for an issue must be short and readable.
#[test]
fn five_edits_of_the_billing_story_are_short() {
    let (told, mut now) = (told("billing"), told("billing"));
    now.set("fault.a-pause.for", "8s").unwrap();
    now.set("fault.a-pause.at", "3.2s").unwrap();
    now.set("store.billing.kind", "unfenced").unwrap();
    now.set("worker.B.margin", "1s").unwrap();
    now.set("lock.ttl", "12s").unwrap();
    let mut link = Link::to("billing", None, &told, &now);
    link.at = Some(SimTime::from_millis(19_050));
    link.fault = Some("a-pause".into());
    link.tab = Some("why".into());
    assert_eq!(
        link.fragment(),
        "v=1&check=42bb7ed2&story=billing&at=19.05s&fault=a-pause&tab=why&=lock.ttl=12s&=store.billing.kind=unfenced&=worker.B.margin=1s&=fault.a-pause.at=3.2s&=fault.a-pause.for=8s"
    );
    assert_eq!(comes_back(&link).document().as_ref(), Ok(&now));
    assert_eq!(comes_back(&link).original(), Ok(Some(told)));
}

/// Every story and variant, and the changes from each story to every other one, which touch all
/// keys.
#[test]
fn any_document_comes_back() {
    let all: Vec<(&str, Document)> = stories().iter().map(|story| (story.name, told(story.name))).collect();
    for (name, document) in &all {
        let plain = Link::to(name, None, document, document);
        assert_eq!(comes_back(&plain).document().as_ref(), Ok(document));
        assert!(plain.fragment().len() < 40 + "&check=01234567".len(), "{}", plain.fragment());
        for (variant, _) in document.variants() {
            let now = document.with_variant(&variant).expect("a variant is good");
            let edited = Link::to(name, None, document, &now);
            assert_eq!(comes_back(&edited).document().as_ref(), Ok(&now), "{name}, {variant}");
            let named = Link::to(name, Some(&variant), &now, &now);
            assert_eq!(comes_back(&named).document().as_ref(), Ok(&now));
        }
        for (_, other) in &all {
            let link = Link::to(name, None, document, other);
            assert_eq!(comes_back(&link).document().as_ref(), Ok(other));
        }
        let whole = Link { text: Some(document.to_toml()), ..Link::default() };
        let shared = Link::parse(&whole.fragment()).expect("a valid link");
        assert_eq!(comes_back(&shared).document().as_ref(), Ok(document));
        assert_eq!(Link::parse(&whole.fragment_with_comments()), Ok(whole));
    }
}

#[test]
fn what_is_no_link_is_refused_with_why() {
    for (fragment, why) in [
        ("", "the link has no version: it is incomplete, or not a Fencepost link"),
        ("story=billing", "the link has no version: it is incomplete, or not a Fencepost link"),
        ("v=2&story=billing", "the link has version 2; only version 1 is supported"),
        ("v=1&story=billing&mood=good", "the link has an unknown part `mood`"),
        ("v=1&story=billing&=lock.ttl", "the link is invalid at `=lock.ttl`"),
        ("v=1&story=billing&=lock.ttl=12%2", "the link is invalid at `12%2`"),
        ("v=1&story=billing&sto", "the link is invalid at `sto`"),
        ("v=1&at=soon", "the link's `at`: \"soon\" is not a duration"),
        ("v=1&at=-3s", "the link's `at`: "),
        ("v=1&at=NaN", "the link's `at`: "),
        ("v=1&at=9999h", "the link's `at`: 9999h is too late: a simulation lasts at most 604800s"),
        ("v=1&at=99999999999999999999h", "the link's `at`: "),
    ] {
        let error = Link::parse(fragment).expect_err(fragment);
        assert!(error.starts_with(why), "{fragment}: {error}");
    }
    assert!(Link::parse(&"v=1&".repeat(100_000)).is_err_and(|why| why.contains("longer than 200 kB")));
    for (fragment, why) in [
        ("v=1", "the link names neither a story nor a document"),
        ("v=1&story=biling", "the link refers to an unknown story `biling`; did you mean `billing`?"),
        ("v=1&story=billing&variant=none", "unknown variant `none`"),
        ("v=1&story=billing&-fault.nobody", "a change in the link does not apply: fault.nobody"),
        ("v=1&text=%5Bworker", "line 1"),
    ] {
        let link = Link::parse(fragment).expect(fragment);
        let error = link.document().expect_err(fragment);
        assert!(error.contains(why), "{fragment}: {error}");
    }
}

/// A link to a variant of the user's own document has the whole document, the variant's name and
/// the changes.
#[test]
fn a_variant_of_a_whole_document_comes_back() {
    let mut own = told("billing");
    own.set("title", "Mine").unwrap();
    let variant = own.with_variant("unfenced").expect("billing has it");
    let mut now = variant.clone();
    now.set("lock.ttl", "12s").unwrap();
    let link = Link {
        text: Some(document::without_comments(&own.to_toml())),
        variant: Some("unfenced".into()),
        changes: variant.changes_to(&now),
        ..Link::default()
    };
    let read = comes_back(&link);
    assert_eq!(read.original(), Ok(Some(variant)));
    assert_eq!(read.document(), Ok(now));
}

fn opened(fragment: &str) -> Result<Document, String> {
    Link::parse(fragment)?.document()
}

/// Links with every part: a story whose name begins with another one's, changes, and whole documents.
fn written_links() -> Vec<Link> {
    let view = Link {
        at: Some(SimTime::from_millis(90_050)),
        fault: Some("a-pause".into()),
        tab: Some("tune,outage:30s".into()),
        view: Some((SimTime::from_millis(4_500), SimTime::from_millis(20_000))),
        shows_all: true,
        ..Link::default()
    };
    let mut own = told("kleppmann-gc-pause");
    own.set("title", "Größe & 100 % = + 日本").unwrap();
    let changes = told("redis").changes_to(&told("redis-failover"));
    let whole = Link::to_whole(&own).text;
    let comparison = Some(Comparison::between(&told("redis"), &told("redis-failover"), "A & B = 1".into()));
    vec![
        Link { story: Some("redis".into()), comparison, ..view.clone() },
        Link { story: Some("redis-failover".into()), ..view.clone() },
        Link { story: Some("billing".into()), variant: Some("unfenced".into()), ..view.clone() },
        Link { story: Some("redis".into()), changes, ..view.clone() },
        Link { text: whole, ..view.clone() },
        Link { text: Some(own.to_toml()), variant: Some("fenced".into()), ..view },
    ]
}

#[test]
fn a_link_that_is_cut_anywhere_opens_the_same_scenario_or_says_that_it_is_incomplete() {
    for link in written_links() {
        let (fragment, whole) = (link.fragment(), link.document().unwrap());
        for cut in (0..fragment.len()).map(|length| &fragment[..length]) {
            match opened(cut) {
                Ok(document) => assert_eq!(document, whole, "{cut}"),
                Err(why) => assert!(why.contains("incomplete") && why.len() < 250, "{cut}: {why}"),
            }
        }
    }
}

#[test]
fn a_comparison_comes_back_whole_and_leaves_the_document_as_it_is() {
    let (now, other) = (told("redis"), told("redis-failover"));
    let comparison = Some(Comparison::between(&now, &other, "A & B = 1".into()));
    let link = Link { story: Some("redis".into()), comparison, ..Link::default() };
    let read = comes_back(&link);
    assert_eq!(read.document().as_ref(), Ok(&now));
    assert_eq!(read.comparison.unwrap().other(&now), Ok(other));

    let fragment = link.fragment();
    for length in "v=1&".len()..fragment.len() {
        assert!(Link::parse(&fragment[..length]).is_err(), "{}", &fragment[..length]);
    }
    let extended = Link::parse(&format!("{fragment}&=lock.ttl=7s")).unwrap();
    assert_eq!((extended.changes.len(), extended.comparison), (1, link.comparison));
    assert!(Link::parse("v=1&story=redis&other=lock.ttl=7s").is_err(), "a change needs its comparison");
}

#[test]
fn a_link_that_has_lost_a_character_opens_no_other_scenario() {
    let mut now = told("billing");
    now.set("fault.a-pause.for", "18s").unwrap();
    now.set("lock.ttl", "12s").unwrap();
    let fragment = Link::to("billing", None, &told("billing"), &now).fragment();
    for lost in 0..fragment.len() {
        let damaged = [&fragment[..lost], &fragment[lost + 1..]].concat();
        assert!(opened(&damaged).is_err(), "{damaged}");
    }
}

#[test]
fn a_checked_link_can_be_extended_and_encoded_again() {
    let mut now = told("billing");
    now.set("title", "One (1), two").unwrap();
    let fragment = Link::to("billing", None, &told("billing"), &now).fragment();
    for same in
        [fragment.replace('(', "%28"), fragment.replace("%20", " "), format!("{fragment}&at=3s&tab=now")]
    {
        assert_eq!(opened(&same).as_ref(), Ok(&now), "{same}");
    }
    now.set("lock.ttl", "12s").unwrap();
    assert_eq!(opened(&format!("{fragment}&=lock.ttl=12s")), Ok(now));
}

#[test]
fn changes_apply_to_a_whole_document() {
    let mut now = told("billing");
    let whole = Link { text: Some(now.to_toml()), ..Link::default() }.fragment();
    now.set("lock.ttl", "12s").unwrap();
    assert_eq!(opened(&format!("{whole}&=lock.ttl=12s")), Ok(now));
}
