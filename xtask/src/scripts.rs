//! Lints JavaScript, TypeScript, Python and shell files, and checks the types of those that are not tests.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Result, ensure};

use crate::process::{Output, Program};
use crate::project::Project;
use crate::setup::{Tool, Toolbox};
use crate::{folder, log};

/// Files that are older than this check, and stay outside it.
const EXEMPT: &str = include_str!("../unlinted.txt");
const JAVASCRIPT: &[&str] = &["js", "mjs", "cjs", "jsx", "ts", "mts", "cts", "tsx"];

/// A linter or a type checker.
struct Checker {
    program: &'static str,
    args: &'static [&'static str],
    extensions: &'static [&'static str],
    includes_tests: bool,
}

const CHECKERS: [Checker; 5] = [
    Checker {
        program: "biome",
        args: &["lint", "--error-on-warnings"],
        extensions: JAVASCRIPT,
        includes_tests: true,
    },
    Checker {
        program: "tsc",
        args: &[
            "--noEmit",
            "--strict",
            "--allowJs",
            "--checkJs",
            "--module",
            "preserve",
            "--target",
            "es2022",
        ],
        extensions: JAVASCRIPT,
        includes_tests: false,
    },
    Checker { program: "ruff", args: &["check", "--no-cache"], extensions: &["py"], includes_tests: true },
    Checker {
        program: "mypy",
        args: &["--strict", "--follow-imports=silent", "--cache-dir=target/mypy"],
        extensions: &["py"],
        includes_tests: false,
    },
    Checker { program: "shellcheck", args: &[], extensions: &["sh"], includes_tests: true },
];

impl Checker {
    /// Returns true if the checker applies to a file with this text.
    fn covers(&self, file: &Path, text: &str) -> bool {
        let is_test = file.iter().any(|part| ["test", "tests", "trials"].iter().any(|name| part == *name));
        extension(file, text).is_some_and(|extension| self.extensions.contains(&extension))
            && (self.includes_tests || !is_test)
            && !EXEMPT.lines().any(|exempt| file == Path::new(exempt))
    }
}

/// Runs each checker on its files.
pub(crate) fn check(project: &Project, toolbox: &Toolbox) -> Result<()> {
    let linters = toolbox.location(Tool::Linters)?;
    let texts: Vec<(PathBuf, String)> = folder::repository_files(&project.root)?
        .into_iter()
        .filter_map(|file| fs::read_to_string(project.root.join(&file)).ok().map(|text| (file, text)))
        .collect();
    let mut failed = Vec::new();
    for checker in &CHECKERS {
        let files: Vec<&PathBuf> =
            texts.iter().filter(|(file, text)| checker.covers(file, text)).map(|(file, _)| file).collect();
        if files.is_empty() {
            log::line(format!("{}: skipped, no files", checker.program));
            continue;
        }
        log::line(format!("{}: {} files", checker.program, files.len()));
        let program = Program::new(linters.join("bin").join(checker.program)).args(checker.args).args(files);
        // The script that starts tsc finds it through this variable.
        let program = program.env("CONDA_PREFIX", linters);
        if !program.dir(&project.root).deadline_secs(300).output(Output::Inherited).run()?.success() {
            failed.push(checker.program);
        }
    }
    ensure!(failed.is_empty(), "problems found by {}", failed.join(", "));
    Ok(())
}

/// Returns the extension of a file; for a script without one, that of its interpreter.
fn extension<'a>(file: &'a Path, text: &str) -> Option<&'a str> {
    if let Some(extension) = file.extension() {
        return extension.to_str();
    }
    text.lines().next()?.strip_prefix("#!")?.split(['/', ' ']).find_map(|word| match word {
        "sh" | "bash" => Some("sh"),
        "python" | "python3" => Some("py"),
        _ => None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn checkers(file: &str, text: &str) -> Vec<&'static str> {
        CHECKERS
            .iter()
            .filter(|checker| checker.covers(Path::new(file), text))
            .map(|checker| checker.program)
            .collect()
    }

    #[test]
    fn new_files_are_linted_and_new_source_is_type_checked() {
        assert_eq!(checkers("npm/new.js", ""), ["biome", "tsc"]);
        assert_eq!(checkers("npm/test/new.test.js", ""), ["biome"]);
        assert_eq!(checkers("crates/live/examples/new.py", ""), ["ruff", "mypy"]);
        assert_eq!(checkers("crates/live/tests/new.py", ""), ["ruff"]);
        assert_eq!(checkers(".ci/new", "#!/usr/bin/env bash\n"), ["shellcheck"]);
        assert_eq!(checkers("npm/core.js", ""), [""; 0]);
    }
}
