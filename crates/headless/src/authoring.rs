//! Functions for the package's command and its Markdown plugins (`npm/program.js`). Their errors are texts for an author.

use figure::{Block, Drawn, FILES, Files};
use serde_json::json;
use wasm_bindgen::prelude::wasm_bindgen;

use crate::pictures::FigureRequest;

/// Returns the JSON object `{ has_control, file }` for the text of a code block.
#[wasm_bindgen]
pub fn describe_block(text: &str) -> String {
    let block = Block::parse(text);
    json!({ "has_control": block.has_control(), "file": block.option("file") }).to_string()
}

/// Draws a code block with a control, like `fencepost book`. `file` is the text of the file that the block names.
/// Returns the JSON object `{ output, warnings }`.
///
/// # Errors
/// If the block is invalid.
#[wasm_bindgen]
pub fn draw_block(
    text: &str,
    file: Option<String>,
    app: Option<String>,
    includes_files: bool,
) -> Result<String, String> {
    let mut block = Block::parse(text);
    if let Some(file) = file {
        block.source = file;
    }
    let files = if includes_files { Files::Inline } else { Files::Loaded };
    let Drawn { html, warnings } = block.draw(app, &files)?;
    Ok(answer(&html, &warnings))
}

/// Draws a document like `fencepost figure`, with the options of [`crate::figure()`]. Returns the JSON object
/// `{ output, warnings }`.
///
/// # Errors
/// If the document or an option is invalid.
#[wasm_bindgen]
pub fn draw_document(document: &str, options: &str, is_svg: bool) -> Result<String, String> {
    let request = FigureRequest::read(document, options).map_err(|problems| problems.to_string())?;
    if is_svg {
        return Ok(answer(&request.svg()?, &[]));
    }
    let Drawn { html, warnings } = request.draw()?;
    Ok(answer(&html, &warnings))
}

/// Returns the JSON object `{ options, files }`: the names of a figure's options, and the names and texts of the
/// files that all figures share.
#[wasm_bindgen]
pub fn describe_figures() -> String {
    json!({ "options": figure::Options::NAMES, "files": FILES }).to_string()
}

/// Returns the text of a document without its comments.
#[wasm_bindgen]
pub fn without_comments(text: &str) -> String {
    document::without_comments(text)
}

/// Returns true if a file has a scenario, valid or not.
#[wasm_bindgen]
pub fn is_scenario_file(name: &str, text: &str) -> bool {
    document::is_scenario_file(name, text)
}

/// Returns advice for an unknown word. `known` has a word on each line.
#[wasm_bindgen]
pub fn hint(word: &str, known: &str) -> Option<String> {
    document::hint(word, known.lines())
}

fn answer(output: &str, warnings: &[String]) -> String {
    json!({ "output": output, "warnings": warnings }).to_string()
}
