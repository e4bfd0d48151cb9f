//! Forbids code to ask which kind of lock, store or step it has. It asks what the kind can do instead, so that no match can
//! leave out a new kind.

use std::path::Path;

use anyhow::Result;

use super::{Violation, sources};

/// Enums of kinds, each with the files and folders that may name its variants.
const ENUMS: [(&str, &[&str]); 5] = [
    ("AnyService", &["crates/locks/"]),
    ("AnyReplica", &["crates/locks/"]),
    (
        "Lock",
        &[
            // Drivers of the real servers.
            "crates/live/src/backend/mod.rs",
            "crates/live/src/command/check.rs",
            // The samples of presets, the rows of the table of locks, and the repairs of the playground's story.
            "crates/scenario/src/present/report/code/libraries.rs",
            "crates/explore/src/questions/locks/row.rs",
            "crates/explore/src/wording/locks/setup.rs",
            "crates/explore/src/questions/playground/",
        ],
    ),
    (
        "StoreKind",
        &[
            "crates/stores/src/unfenced.rs",
            "crates/live/src/command/check.rs",
            "crates/explore/src/questions/playground/",
        ],
    ),
    (
        "Step",
        &[
            "crates/document/src/model/step/",
            // They write programs.
            "crates/explore/src/questions/locks/job.rs",
            "crates/explore/src/questions/fixes/cost.rs",
            // These have other enums of this name.
            "crates/locks/",
            "web/src/state/two_tabs/",
        ],
    ),
];

pub(super) fn check(root: &Path) -> Result<Vec<Violation>> {
    let mut violations = Vec::new();
    for folder in ["crates", "web/src"] {
        let all = sources::below(root, folder, &["rs"])?;
        let of_product =
            all.iter().filter(|source| source.path.contains("/src/") && !source.path.ends_with("tests.rs"));
        violations.extend(of_product.flat_map(|source| violations_in(&source.path, &source.text)));
    }
    Ok(violations)
}

fn violations_in(file: &str, text: &str) -> Vec<Violation> {
    let mut violations = Vec::new();
    let lines = text.lines().enumerate().take_while(|(_, line)| *line != "mod tests {");
    for (index, line) in lines.filter(|(_, line)| !line.trim_start().starts_with("//")) {
        for (name, allowed) in ENUMS {
            if names_variant(line, name) && !allowed.iter().any(|start| file.starts_with(start)) {
                let what = format!("names a variant of `{name}`; ask the kind what it can do");
                violations.push(Violation { file: file.to_owned(), line: Some(index + 1), what });
            }
        }
    }
    violations
}

/// Returns true if a line has a variant of the enum, or imports some.
fn names_variant(line: &str, name: &str) -> bool {
    line.match_indices(&format!("{name}::")).any(|(start, prefix)| {
        let is_whole_name = !line[..start].ends_with(char::is_alphanumeric);
        let rest = &line.as_bytes()[start + prefix.len()..];
        is_whole_name && matches!(rest, [b'A'..=b'Z', b'a'..=b'z' | b'0'..=b'9', ..] | [b'{' | b'*', ..])
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_variant_is_found_also_behind_an_import() {
        for line in [
            "matches!(lock, Lock::Etcd(_))",
            "model::StoreKind::S3Manifest",
            "use Lock::{Etcd};",
            "use Lock::*;",
        ] {
            assert_eq!(violations_in("crates/judge/src/trial.rs", line).len(), 1, "{line}");
        }
    }

    #[test]
    fn functions_constants_tests_and_listed_files_pass() {
        for text in [
            "Lock::ttl",
            "StoreKind::ALL",
            "SampleLock::Connection",
            "// Lock::Etcd",
            "mod tests {\nLock::Etcd",
        ] {
            assert_eq!(violations_in("crates/judge/src/trial.rs", text), [], "{text}");
        }
        assert_eq!(violations_in("crates/live/src/backend/mod.rs", "Lock::Etcd(lock) => lock,"), []);
    }
}
