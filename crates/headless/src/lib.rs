//! Fencepost for JavaScript, without a page: functions that take scenario documents and return
//! JSON.
//!
//! The npm package (`npm/functions.js`) wraps these functions: its functions take and return
//! JavaScript values, and throw an error with the problems. The JSON Schema is a file of that
//! package, which keeps the WebAssembly module small.
#![warn(missing_docs)]

mod authoring;
mod check;
mod compare;
mod logs;
mod options;
mod pictures;
mod problems;
mod searches;
mod tuning;

use document::Document;
use scenario::why::otherwise;
use scenario::{report, simulate};
use wasm_bindgen::prelude::wasm_bindgen;

pub use crate::authoring::{
    describe_block, describe_figures, draw_block, draw_document, hint, is_scenario_file, without_comments,
};
pub use crate::logs::LogReader;
use crate::options::{Format, Options, RUN_KEYS};

/// Runs a document (TOML or JSON) and returns a report, like `fencepost run`. `options` is a JSON
/// object with these optional keys: `variant`, `set` (an object with paths as keys), `seed`,
/// `format` (`json`, `markdown` or `table`) and `trace`.
///
/// # Errors
/// All problems of the document or the options, in the JSON format of [`lint`].
#[wasm_bindgen]
pub fn run(document: &str, options: &str) -> Result<String, String> {
    Ok(report_of(document, options)?)
}

fn report_of(document: &str, options: &str) -> Result<String, problems::VariantProblems> {
    let options = Options::read(&options::object(options)?, &RUN_KEYS)?;
    let document = options.apply_to(Document::parse(document)?)?;
    let mut run = simulate(&document.scenario()?);
    explore::conclude(&document, &mut run);
    run.describe(&document);
    Ok(match options.format {
        Format::Json => report::json(&run, &otherwise(&document, &run), options.trace).to_string(),
        Format::Markdown => report::markdown(&run, &otherwise(&document, &run)),
        Format::Table => report::table(&run),
    })
}

/// Draws the timeline of a document, like `fencepost run --format svg`. `options` is a JSON object with the optional
/// keys `variant`, `set`, `seed`, `theme`, `width`, `detail` and `animated`.
///
/// # Errors
/// As in [`run`].
#[wasm_bindgen]
pub fn svg(document: &str, options: &str) -> Result<String, String> {
    Ok(pictures::svg(document, options)?)
}

/// Returns the HTML of a figure with one control, like `fencepost figure`. `options` is a JSON object with the
/// optional keys `variant`, `set`, `seed`, `frames`, `files`, and those of [`figure::Options`].
///
/// # Errors
/// As in [`run`].
#[wasm_bindgen]
pub fn figure(document: &str, options: &str) -> Result<String, String> {
    Ok(pictures::figure(document, options)?)
}

/// Runs a document and each of its variants, and checks their expectations, like `fencepost check`.
///
/// # Errors
/// As in [`run`].
#[wasm_bindgen]
pub fn check(document: &str) -> Result<String, String> {
    Ok(check::check(document)?.to_string())
}

/// Finds the outcome for every value of a duration, like `fencepost odds --json`. `vary` is a JSON
/// object with the path of the duration as its key, and the range as its value. `options` is a JSON
/// object with the optional keys `variant`, `set` and `seed`.
///
/// # Errors
/// As in [`run`].
#[wasm_bindgen]
pub fn odds(document: &str, vary: &str, options: &str) -> Result<String, String> {
    Ok(searches::odds(document, vary, options)?.to_string())
}

/// Lists the changes that repair a scenario, like `fencepost fix --json`. The arguments are
/// those of [`odds`], but `vary` can be an empty object.
///
/// # Errors
/// As in [`run`].
#[wasm_bindgen]
pub fn fix(document: &str, vary: &str, options: &str) -> Result<String, String> {
    Ok(searches::fix(document, vary, options)?.to_string())
}

/// Searches for faults that do harm, like `fencepost search --json`. `options` is a JSON object with the
/// optional keys `variant`, `set`, `seed`, `faults`, `kinds` and `budget`.
///
/// # Errors
/// As in [`run`].
#[wasm_bindgen]
pub fn search(document: &str, options: &str) -> Result<String, String> {
    Ok(searches::search(document, options)?.to_string())
}

/// Computes the data sheet of a document's settings, like `fencepost tolerances --json`. `options` is as in [`odds`].
///
/// # Errors
/// As in [`run`].
#[wasm_bindgen]
pub fn tolerances(document: &str, options: &str) -> Result<String, String> {
    Ok(tuning::tolerances(document, options)?.to_string())
}

/// Finds settings that meet goals, like `fencepost tune --json`. `goals` is a JSON object with the optional keys
/// `survive`, an object with faults as keys, and `takeover`. `options` is as in [`odds`].
///
/// # Errors
/// As in [`run`].
#[wasm_bindgen]
pub fn tune(document: &str, goals: &str, options: &str) -> Result<String, String> {
    Ok(tuning::tune(document, goals, options)?.to_string())
}

/// Computes a table of locks against faults, like `fencepost compare --json`. `options` is a JSON object with the
/// optional keys `variant`, `set`, `seed`, `locks` and `fence`.
///
/// # Errors
/// As in [`run`].
#[wasm_bindgen]
pub fn compare(document: &str, options: &str) -> Result<String, String> {
    Ok(compare::compare(document, options)?.to_string())
}

/// Judges a document and its variants, like `fencepost lint --json`.
#[wasm_bindgen]
pub fn lint(document: &str) -> String {
    let findings = match Document::parse(document) {
        Ok(document) => scenario::lint::lint(&document),
        Err(problems) => {
            scenario::lint::invalid(problems).into_iter().map(|finding| (None, finding)).collect()
        }
    };
    scenario::lint::findings_json(&findings).to_string()
}
