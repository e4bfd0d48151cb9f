//! Limits source files to 1,000 lines.

use std::path::Path;

use anyhow::Result;

use super::{Violation, sources};

const LINES_MAX: usize = 1000;

pub(super) fn check(root: &Path) -> Result<Vec<Violation>> {
    let mut violations = Vec::new();
    for dir in ["assets", "crates", "npm", "web", "xtask", "tests"] {
        for source in sources::below(root, dir, &["rs", "css", "js", "html", "toml"])? {
            violations.extend(violations_in(source.path, &source.text));
        }
    }
    Ok(violations)
}

fn violations_in(file: String, text: &str) -> Option<Violation> {
    let lines = text.lines().count();
    (lines > LINES_MAX).then(|| Violation {
        file,
        line: None,
        what: format!("{lines} lines exceed the limit of {LINES_MAX}; split the file"),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_thousand_lines_are_enough() {
        assert_eq!(violations_in("a.rs".into(), &"x\n".repeat(1000)), None);
        assert!(violations_in("a.rs".into(), &"x\n".repeat(1001)).is_some());
    }
}
