//! Golden files: expected results as readable text. `UPDATE=1` rewrites them.

use std::fs;
use std::path::{Path, PathBuf};

/// Compares `actual` with the golden file of this name, or rewrites the file if `UPDATE` is set.
/// The error shows the first difference.
pub fn check(name: &str, actual: &str) -> Result<(), String> {
    check_file(&path(name), actual)
}

/// Same as [`check`] for a generated file in any folder.
pub fn check_file(path: &Path, actual: &str) -> Result<(), String> {
    if std::env::var_os("UPDATE").is_some() {
        return fs::write(path, actual).map_err(|error| format!("{}: {error}", path.display()));
    }
    let golden = fs::read_to_string(path).map_err(|error| format!("{}: {error}", path.display()))?;
    match first_difference(&golden, actual) {
        None => Ok(()),
        Some((line, golden, actual)) => Err(format!(
            "{}:{line}\n  golden: {golden}\n  actual: {actual}\n(if this change is intended: run the test with UPDATE=1)",
            path.display()
        )),
    }
}

/// Compares the text between two markers of a file of the repository with `wanted`, or rewrites it if `UPDATE` is
/// set.
pub fn check_generated(file: &str, [begin, end]: [&str; 2], wanted: &str) {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("..").join(file);
    let text = fs::read_to_string(&path).unwrap_or_else(|error| panic!("{file}: {error}"));
    let (before, rest) = text.split_once(begin).unwrap_or_else(|| panic!("{file} has no {begin}"));
    let (found, after) = rest.split_once(end).unwrap_or_else(|| panic!("{file} has no {end}"));
    let wanted = format!("\n{wanted}");
    if std::env::var_os("UPDATE").is_some() {
        fs::write(&path, format!("{before}{begin}{wanted}{end}{after}")).expect("write the file");
        return;
    }
    assert_eq!(found, wanted, "{file} is outdated: {begin}");
}

/// Joins the rows of a generated table that have equal cells. Returns their names as a list of code, and the cells.
pub fn joined_rows<'n>(rows: impl IntoIterator<Item = (&'n str, String)>) -> Vec<(String, String)> {
    let mut joined: Vec<(String, String)> = Vec::new();
    for (name, cells) in rows {
        match joined.iter_mut().find(|(_, known)| *known == cells) {
            Some((names, _)) => names.extend([", `", name, "`"]),
            None => joined.push((format!("`{name}`"), cells)),
        }
    }
    joined
}

/// Returns the path of a golden file.
pub fn path(name: &str) -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("golden").join(name)
}

/// Returns the first line in which two texts differ, with its number from 1.
fn first_difference(golden: &str, actual: &str) -> Option<(usize, String, String)> {
    let mut lines = (golden.split('\n'), actual.split('\n'));
    for number in 1.. {
        match (lines.0.next(), lines.1.next()) {
            (None, None) => break,
            (golden, actual) if golden == actual => {}
            (golden, actual) => {
                let text = |line: Option<&str>| line.unwrap_or("(the end)").to_owned();
                return Some((number, text(golden), text(actual)));
            }
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_difference_is_found() {
        assert_eq!(first_difference("a\nb", "a\nb"), None);
        assert_eq!(first_difference("a\nb", "a\nc"), Some((2, "b".into(), "c".into())));
        assert_eq!(first_difference("a", "a\nc"), Some((2, "(the end)".into(), "c".into())));
    }
}
