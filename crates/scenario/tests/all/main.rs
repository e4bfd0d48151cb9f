//! Tests of runs, verdicts and reports, in one binary so that it is linked only once.
//! `cargo test -p fencepost-scenario --test all why::` runs a single module.

#[expect(unreachable_pub, reason = "the file is a module of a library, too")]
#[path = "../../../../tests/src/folders.rs"]
mod folders;

mod budget;
mod causes;
mod expectations;
mod items;
mod lint;
mod missed;
mod recording;
mod series;
mod settings;
mod verdict;
mod why;
