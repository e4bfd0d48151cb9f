//! The files that an output replaces only with `--force`.

use std::fs::File;
use std::io::Read as _;
use std::path::Path;

use anyhow::{Result, ensure};
use document::is_scenario_file;
use document::limits::FILE_BYTES_MAX;
use encoding_rs::UTF_8;

/// The files that an output must not replace: the inputs of the command, and all scenarios.
pub struct Protected<'a> {
    is_forced: bool,
    inputs: Vec<&'a Path>,
    is_earlier_result: Option<&'a dyn Fn(&str) -> bool>,
}

impl<'a> Protected<'a> {
    /// Protects no file.
    pub const NOTHING: Self = Self::unless(true, Vec::new());

    /// Protects these inputs and all scenarios, unless the user has passed `--force`.
    pub const fn unless(is_forced: bool, inputs: Vec<&'a Path>) -> Self {
        Self { is_forced, inputs, is_earlier_result: None }
    }

    /// Lets a command that writes a scenario replace its own earlier result, which this function recognizes by its text.
    #[must_use]
    pub fn except(self, is_earlier_result: &'a dyn Fn(&str) -> bool) -> Self {
        Self { is_earlier_result: Some(is_earlier_result), ..self }
    }

    /// Fails if a regular file is protected.
    pub(crate) fn check(&self, file: &Path) -> Result<()> {
        const ADVICE: &str = "choose another name, or pass --force to replace it";
        if self.is_forced || !file.exists() {
            return Ok(());
        }
        // The comparison opens both files, which would block for a pipe.
        let is_same =
            |input: &&Path| input.is_file() && same_file::is_same_file(input, file).unwrap_or(false);
        ensure!(!self.inputs.iter().any(is_same), "it is an input of this command; {ADVICE}");
        let mut bytes = Vec::new();
        File::open(file)?.take(FILE_BYTES_MAX as u64 + 1).read_to_end(&mut bytes)?;
        let (text, _, is_damaged) = UTF_8.decode(&bytes);
        let is_earlier_result =
            || !is_damaged && self.is_earlier_result.is_some_and(|is_result| is_result(&text));
        ensure!(
            !is_scenario_file(&file.to_string_lossy(), &text) || is_earlier_result(),
            "it contains a scenario; {ADVICE}"
        );
        Ok(())
    }
}
