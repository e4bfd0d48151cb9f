//! What others get to read has the scenario without its comments.

use serde_json::json;

use crate::common::with_input;

/// The scenario does damage, so that each command has links to print.
fn commented() -> String {
    let text = include_str!("../files/late-damage.toml").replace("outlasts the run", "of #7");
    format!("# CANARY\n{}# CANARY", text.replace("},\n", "}, # CANARY\n"))
}

#[test]
fn no_picture_link_or_report_has_a_comment() {
    for line in [
        "run - --format svg",
        "run - --format svg --now 2s --set lock.ttl=6s",
        "figure - --control fence --app /lab/",
        "figure - --svg",
        "check -",
        "search - --kinds pause --faults 1 --json",
        "compare - --locks own --markdown --page /lab/",
        "odds - --vary fault.gc.at=1s..1.1s --shard 1/1",
    ] {
        let output = with_input(&line.split(' ').collect::<Vec<_>>(), &commented()).stdout;
        assert!(output.contains("unfenced") && !output.contains("CANARY"), "{line}: {output}");
    }
}

#[test]
fn a_picture_opens_the_same_scenario() {
    let svg = with_input(&["run", "-", "--format", "svg"], &commented()).stdout;
    let link = scenario::link::Link::parse(&timeline::svg::link_in(&svg).unwrap()).unwrap();
    assert_eq!(link.document().unwrap(), document::Document::parse(&commented()).unwrap());
}

#[test]
fn no_figure_of_a_book_has_a_comment() {
    let link =
        scenario::link::Link { text: Some(commented()), ..Default::default() }.fragment_with_comments();
    for block in
        [commented(), format!("control = 'fence'\napp = '/lab/'\n{}", commented()), format!("#{link}")]
    {
        let book = json!([{}, { "content": format!("```fencepost\n{block}\n```\n") }]);
        let output = with_input(&["book"], &book.to_string()).stdout;
        assert!(output.contains("unfenced") && !output.contains("CANARY"), "{block}: {output}");
    }
}

#[test]
fn the_own_copy_keeps_its_comments() {
    let output = with_input(&["run", "-", "--format", "toml", "--set", "lock.ttl=6s"], &commented()).stdout;
    assert_eq!(output.matches("# CANARY").count(), 4, "{output}");
}
