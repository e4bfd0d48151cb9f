//! The documents whose claims are attacked.

use std::path::Path;

use document::Document;
use fencepost_tests::documents::{in_folder, of_file};

use super::draft::{Draft, text};
use super::draw::{network_delay, one_in};
use super::generated;
use crate::sampling;

/// A document with a name such as `presets/redis`.
pub(super) type Named = (String, Document);

fn named(source: &str, folder: &str) -> Vec<Named> {
    in_folder(folder).into_iter().map(|(name, document)| (format!("{source}/{name}"), document)).collect()
}

/// Returns documents about which it is easy to claim too much.
pub(super) fn inputs() -> Vec<Named> {
    named("inputs", "tests/slow/claims/inputs")
}

/// Returns a generated document that has refuted a claim. Its seed gives another one whenever the JSON Schema changes.
pub(super) fn found(name: &str) -> Document {
    of_file(&Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("tests/slow/claims/found/{name}.toml")))
}

pub(super) fn cases() -> Vec<Named> {
    named("cases", "cases")
}

pub(super) fn stories() -> Vec<Named> {
    let stories = scenario::stories().iter();
    stories.map(|story| (format!("stories/{}", story.name), Document::parse(story.text).unwrap())).collect()
}

pub(super) fn presets() -> Vec<Named> {
    explore::presets()
        .into_iter()
        .map(|name| (format!("presets/{name}"), explore::preset(name).unwrap()))
        .collect()
}

pub(super) fn generated_name(seed: u64) -> String {
    format!("generated/{seed}")
}

pub(super) fn generated(seeds: impl Iterator<Item = u64>) -> Vec<Named> {
    seeds.map(|seed| (generated_name(seed), generated::document(seed))).collect()
}

/// Gives every second document another network. The delay depends only on the seed and the name, to which it is added.
pub(super) fn on_drawn_network((name, document): Named) -> Named {
    let rng =
        &mut sampling::rng(name.bytes().fold(0, |hash: u64, byte| hash.wrapping_mul(31) ^ u64::from(byte)));
    let (delay, mut draft) = (text(network_delay(rng)), Draft::of(&document));
    if one_in(rng, 2) && draft.try_set("network.delay", &delay) {
        (format!("{name}-{delay}"), draft.document)
    } else {
        (name, document)
    }
}
