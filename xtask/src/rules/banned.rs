//! Rejects types that would make simulations nondeterministic. Clippy bans them too
//! (`clippy.toml`), but an attribute in the code can disable Clippy's check.

use std::path::Path;

use anyhow::Result;

use super::{Violation, sources};

const CRATES: [&str; 11] = [
    "kernel", "format", "raft", "locks", "stores", "actors", "document", "judge", "explain", "scenario",
    "timeline",
];
const BANNED: [&str; 4] = ["HashMap", "HashSet", "Instant::now", "SystemTime"];

pub(super) fn check(root: &Path) -> Result<Vec<Violation>> {
    let mut violations = Vec::new();
    for name in CRATES {
        for source in sources::below(root, &format!("crates/{name}/src"), &["rs"])? {
            violations.extend(violations_in(&source.path, &source.text));
        }
    }
    Ok(violations)
}

fn violations_in(file: &str, text: &str) -> Vec<Violation> {
    let mut violations = Vec::new();
    for (i, line) in text.lines().enumerate() {
        // Comments may mention banned types.
        let code = line.split("//").next().unwrap_or_default();
        for banned in BANNED.iter().filter(|banned| code.contains(**banned)) {
            violations.push(Violation {
                file: file.to_owned(),
                line: Some(i + 1),
                what: format!("`{banned}` makes simulations nondeterministic"),
            });
        }
    }
    violations
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn code_is_judged_and_comments_are_not() {
        assert_eq!(violations_in("a.rs", "use std::collections::HashMap;").len(), 1);
        assert_eq!(violations_in("a.rs", "let t = Instant::now();").len(), 1);
        assert_eq!(violations_in("a.rs", "// no HashMap: its order differs"), []);
        assert_eq!(violations_in("a.rs", "let m = BTreeMap::new(); // not HashMap"), []);
    }
}
