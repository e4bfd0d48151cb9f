//! Published links must work forever and keep their verdicts. Each line of the files in
//! `tests/links` has a link, a tab and the counts of its verdict that are not zero. Never change existing lines; each release adds
//! a file.

use std::fs;
use std::path::Path;

use scenario::link::Link;
use scenario::{Amount, Run, numbers, simulate};

#[test]
fn every_link_that_was_ever_made_opens_and_says_what_it_said() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("links");
    let mut opened = 0;
    for path in fencepost_tests::folders::entries(&folder).expect("read the folder of links") {
        for line in fs::read_to_string(&path).expect("read the file").lines() {
            let (fragment, counts) = line.split_once('\t').expect("a link, a tab, and the counts");
            let link = Link::parse(fragment).unwrap_or_else(|why| panic!("{fragment}: {why}"));
            let document = link.document().unwrap_or_else(|why| panic!("{fragment}: {why}"));
            let scenario = document.scenario().unwrap_or_else(|problems| panic!("{fragment}: {problems}"));
            assert_eq!(nonzero_counts(&simulate(&scenario)), counts, "{fragment}");
            opened += 1;
        }
    }
    assert!(opened >= 8, "only {opened} links");
}

fn nonzero_counts(run: &Run) -> String {
    let counts = numbers(&run.verdict).filter_map(|(number, amount)| match amount {
        Amount::Count(count) if count > 0 => Some(format!("{}={count}", number.name())),
        _ => None,
    });
    counts.collect::<Vec<_>>().join(" ")
}

/// Tests the forms that a code block of a page can have.
#[test]
fn a_block_is_a_name_a_link_or_a_document() {
    use scenario::link::Link;
    let billing = Link { story: Some("billing".into()), ..Link::default() };
    let unfenced = Link { variant: Some("unfenced".into()), ..billing.clone() };
    for (block, expected) in [
        ("billing\n", billing.clone()),
        ("#billing", billing),
        (" story=billing&variant=unfenced ", unfenced.clone()),
        ("v=1&story=billing&variant=unfenced", unfenced.clone()),
        ("https://example.org/fencepost/?x=1#v=1&story=billing&variant=unfenced", unfenced),
    ] {
        assert_eq!(Link::from_embed(block), Ok(expected), "{block}");
    }
    let text = "title = \"two\"\nversion = 1\n";
    assert_eq!(Link::from_embed(text), Ok(Link { text: Some(text.into()), ..Link::default() }));
    let json = "{\"version\":1}";
    assert_eq!(Link::from_embed(json), Ok(Link { text: Some(json.into()), ..Link::default() }));
    let json = r#"{"version":1}"#;
    assert_eq!(Link::from_embed(json), Ok(Link { text: Some(json.into()), ..Link::default() }));
    for (block, why) in [
        (" \n", "the block is empty"),
        ("v=2&story=billing", "version 2"),
        ("story=billing&dance=1", "`dance`"),
    ] {
        let refused = Link::from_embed(block).expect_err(block);
        assert!(refused.contains(why), "{block}: {refused}");
    }
    let unknown = Link::from_embed("biling").and_then(|link| link.document().map(|_| ()));
    assert!(unknown.is_err_and(|why| why.contains("did you mean `billing`?")));
}

#[test]
fn a_link_keeps_the_view_and_the_level_of_detail() {
    let fragment = "v=1&check=b8a10288&story=billing&view=4s..20.5s&detail=all";
    let link = Link::parse(fragment).unwrap();
    assert_eq!(link.view.map(|(from, to)| (from.as_micros(), to.as_micros())), Some((4_000_000, 20_500_000)));
    assert!(link.shows_all);
    assert_eq!(link.fragment(), fragment);
    for part in ["view=4s", "view=9s..4s", "view=4s..soon", "detail=some"] {
        let (name, _) = part.split_once('=').unwrap();
        assert!(Link::parse(&format!("v=1&story=billing&{part}")).unwrap_err().contains(name), "{part}");
    }
}
