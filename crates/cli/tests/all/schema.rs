//! The published schema and the manual's examples of the format are current.

use std::fs;

use crate::common::{good, root};

#[test]
fn the_published_schema_is_current() {
    let path = root().join("assets/schema/scenario.schema.json");
    let current = good(&["schema"]);
    if std::env::var_os("UPDATE").is_some() {
        fs::write(&path, &current).expect("write the schema");
    }
    let published = fs::read_to_string(&path).expect("read the published schema");
    assert!(
        published == current,
        "assets/schema/scenario.schema.json is outdated: run this test with UPDATE=1"
    );
}

#[test]
fn the_examples_of_the_manual_are_one_document() {
    let blocks = include_str!("../../../../docs/formats/scenario.md").split("```toml").skip(1);
    let text: String = blocks.filter_map(|block| block.split("```").next()).collect();
    let ran = crate::common::with_input(&["check", "-"], &text.replace("0s..60s", "2s..3s"));
    assert_eq!(ran.code, Some(0), "{}{}", ran.stdout, ran.stderr);
}
