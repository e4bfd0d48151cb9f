//! Reads logs and settings in parts.

use wasm_bindgen::prelude::wasm_bindgen;

use crate::problems::{VariantProblems, problem};

/// A reader of logs and settings, like `fencepost import --json`.
#[wasm_bindgen]
#[derive(Default)]
pub struct LogReader(import::Reader);

#[wasm_bindgen]
impl LogReader {
    /// Creates a reader without inputs.
    #[wasm_bindgen(constructor)]
    pub fn new() -> Self {
        Self::default()
    }

    /// Begins the next input.
    pub fn begin(&mut self, name: &str) {
        self.0.begin(name);
    }

    /// Reads the next text of the current input.
    ///
    /// # Errors
    /// As in [`run`](crate::run).
    pub fn feed(&mut self, text: &str) -> Result<(), String> {
        self.0.feed_text(text).map_err(|error| as_problems(&error))
    }

    /// Returns the report, and leaves the reader empty.
    ///
    /// # Errors
    /// As in [`run`](crate::run).
    pub fn finish(&mut self) -> Result<String, String> {
        let import = std::mem::take(&mut self.0).finish().map_err(|error| as_problems(&error))?;
        Ok(import.to_json().to_string())
    }
}

fn as_problems(error: &import::Error) -> String {
    VariantProblems::from(problem("inputs", error.to_string())).into()
}
