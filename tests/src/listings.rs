//! The listings and the run of a document.

use document::Document;
use scenario::listing::{Program, programs};
use scenario::{Run, simulate};

pub fn listed(document: &Document) -> Vec<Program> {
    programs(document, &document.scenario().unwrap())
}

pub fn run(document: &Document) -> Run {
    simulate(&document.scenario().unwrap())
}
