//! Rejects code that takes the text of a document's path apart, where a name can look like a key.

use std::path::Path;

use anyhow::Result;

use super::{Violation, sources};

const FOLDERS: [&str; 9] = [
    "crates/document/src/advice",
    "crates/judge/src",
    "crates/explain/src",
    "crates/scenario/src",
    "crates/explore/src",
    "crates/timeline/src",
    "crates/figure/src",
    "crates/cli/src",
    "web/src",
];
/// Beginnings of the names of methods that look at a part of a text.
const METHODS: [&str; 6] = ["contains", "starts_with", "ends_with", "strip_", "split", "rsplit"];

pub(super) fn check(root: &Path) -> Result<Vec<Violation>> {
    let mut violations = Vec::new();
    for folder in FOLDERS {
        for source in sources::below(root, folder, &["rs"])? {
            let lines = source.text.lines().take_while(|line| *line != "mod tests {");
            for (number, _) in (1..).zip(lines).filter(|(_, line)| takes_path_apart(line)) {
                let what = "ask `document::Path` for the owner or the key".to_owned();
                violations.push(Violation { file: source.path.clone(), line: Some(number), what });
            }
        }
    }
    Ok(violations)
}

fn takes_path_apart(line: &str) -> bool {
    let mut calls = line.split("path.").skip(1).chain(line.split(".key.").skip(1));
    calls.any(|call| METHODS.iter().any(|method| call.starts_with(method)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_parts_of_the_text_are_rejected() {
        assert!(takes_path_apart(r#"change.path.contains("renew")"#));
        assert!(takes_path_apart(r#"setting.key.ends_with("ttl")"#));
        assert!(!takes_path_apart("path.is_within(WorkerKey::RENEW)"));
    }
}
