//! Builds many mutants at once: a function contains its original and its mutated bodies, and an
//! environment variable selects the body at run time. Mutants outside such functions need their own
//! build.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::ops::Range;
use std::path::Path;

use anyhow::{Context as _, Result};
use fs_err as fs;

use super::functions::{Function, functions};
use super::list::Mutant;

/// Environment variable with the number of the selected mutant.
pub(super) const MUTANT_VARIABLE: &str = "FENCEPOST_MUTANT";

/// The files with mutants, and the mutants that share one build.
pub(super) struct CombinedBuild {
    originals: BTreeMap<String, String>,
    combined: BTreeMap<String, String>,
    /// True for mutants in the shared build, by index in the list.
    is_combined: Vec<bool>,
}

impl CombinedBuild {
    pub(super) fn read(workspace: &Path, mutants: &[Mutant]) -> Result<Self> {
        let mut combined_build = Self {
            originals: BTreeMap::new(),
            combined: BTreeMap::new(),
            is_combined: vec![false; mutants.len()],
        };
        let mut by_file: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
        for (number, mutant) in mutants.iter().enumerate() {
            by_file.entry(&mutant.file).or_default().push(number);
        }
        for (file, numbers) in by_file {
            let original = fs::read_to_string(workspace.join(file))
                .with_context(|| format!("cannot read {file}, which has mutants"))?;
            let (combined, taken) = combine(&original, mutants, &numbers).with_context(|| file.to_owned())?;
            for number in taken {
                combined_build.is_combined[number] = true;
            }
            combined_build.combined.insert(file.to_owned(), combined);
            combined_build.originals.insert(file.to_owned(), original);
        }
        Ok(combined_build)
    }

    pub(super) fn write(&self, workspace: &Path) -> Result<()> {
        self.combined.iter().try_for_each(|(file, text)| Ok(fs::write(workspace.join(file), text)?))
    }

    /// Restores the original files, so that each mutant gets its own build.
    pub(super) fn split(&mut self, workspace: &Path) -> Result<()> {
        self.is_combined.fill(false);
        self.combined.clone_from(&self.originals);
        self.write(workspace)
    }

    pub(super) fn has(&self, number: usize) -> bool {
        self.is_combined[number]
    }

    /// Returns the original text of a file, and its text with the shared mutants.
    pub(super) fn texts(&self, file: &str) -> (&str, &str) {
        (&self.originals[file], &self.combined[file])
    }
}

/// Adds the mutants with these numbers to `original`. Returns the new text and the numbers of the
/// mutants that could be added.
fn combine(original: &str, mutants: &[Mutant], numbers: &[usize]) -> Result<(String, Vec<usize>)> {
    let functions = functions(original)?;
    let ranges: Vec<(usize, Range<usize>)> = numbers
        .iter()
        .filter_map(|&number| Some((number, mutants[number].range_in(original, &functions).ok()?)))
        .collect();
    let mut combined = original.to_owned();
    let mut taken = Vec::new();
    // In reverse order, so that replacements don't shift the remaining ranges.
    for Function { body, .. } in functions.into_iter().rev().filter(|function| function.can_select_body) {
        let mut arms = String::new();
        for (number, range) in &ranges {
            if body.start <= range.start && range.end <= body.end {
                let (before, after) = (&original[body.start..range.start], &original[range.end..body.end]);
                let _ = writeln!(arms, "Some({number}) => {before}{}{after}", mutants[*number].replace);
                taken.push(*number);
            }
        }
        if arms.is_empty() {
            continue;
        }
        let sound = &original[body.clone()];
        combined.replace_range(
            body,
            &format!(
                "{{\nstatic CHOSEN: std::sync::LazyLock<Option<u32>> = std::sync::LazyLock::new(|| \
                 std::env::var(\"{MUTANT_VARIABLE}\").ok().and_then(|number| number.parse().ok()));\n\
                 match *CHOSEN {{\n{arms}_ => {sound}\n}}\n}}"
            ),
        );
    }
    Ok((combined, taken))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn mutant(find: &str, replace: &str) -> Mutant {
        Mutant {
            name: String::new(),
            why: String::new(),
            file: String::new(),
            function: None,
            find: find.to_owned(),
            replace: replace.to_owned(),
            test: "-p x".to_owned().try_into().unwrap(),
        }
    }

    #[test]
    fn bodies_stand_side_by_side_and_the_rest_is_left() {
        let source = "const N: u32 = 3;\nfn a(x: u32) -> u32 { x + N }\nfn b() -> u32 { 4 }\n";
        let mutants =
            [mutant("x + N", "x - N"), mutant("= 3", "= 5"), mutant("x + N }", "N }"), mutant("4", "5")];
        let (combined, mut taken) = combine(source, &mutants, &[0, 1, 2, 3]).unwrap();
        taken.sort_unstable();
        assert_eq!(taken, [0, 2, 3], "a constant can't have two values in a build");
        assert!(combined.starts_with("const N: u32 = 3;\nfn a(x: u32) -> u32 {\nstatic CHOSEN"));
        assert!(
            combined
                .contains("Some(0) => { x - N }\nSome(2) => { N }\n_ => { x + N }\n}\n}\nfn b() -> u32 {")
        );
        assert!(combined.contains("Some(3) => { 5 }\n_ => { 4 }"));
    }

    #[test]
    fn what_occurs_twice_in_the_file_is_no_mutant_here_either() {
        let (_, taken) = combine("fn a() { 1 }\nfn b() { 1 }\n", &[mutant("{ 1 }", "{ 2 }")], &[0]).unwrap();
        assert!(taken.is_empty());
    }
}
