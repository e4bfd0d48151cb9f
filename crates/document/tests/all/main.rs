//! Tests of reading, checking and editing documents, in one binary so that it is linked only once.
//! `cargo test -p fencepost-document --test all structure::` runs a single module.

mod assumed;
mod changes;
mod check;
mod edit;
mod form;
mod guesses;
mod help;
mod lesson;
mod paths;
mod products;
mod read;
mod structure;
mod upgrade;
