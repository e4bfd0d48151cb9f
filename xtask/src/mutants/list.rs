//! Reads the lists of mutants in `tests/mutants`.

use std::collections::BTreeSet;
use std::fs;
use std::ops::Range;
use std::path::Path;

use anyhow::{Context as _, Result, bail};
use serde::Deserialize;

use super::functions::{Function, functions, locate};

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct List {
    #[serde(default)]
    mutant: Vec<Mutant>,
}

/// A change that breaks one rule.
#[derive(Deserialize, Debug)]
#[serde(deny_unknown_fields)]
pub(super) struct Mutant {
    pub(super) name: String,
    /// Purpose of the rule.
    pub(super) why: String,
    /// Path relative to the root of the repository.
    pub(super) file: String,
    /// Function that contains the expression; `None` for an item outside of functions.
    pub(super) function: Option<String>,
    /// Expression to replace. Must occur exactly once in the function. White space is ignored.
    pub(super) find: String,
    pub(super) replace: String,
    /// Arguments of `cargo test` that run the test of the rule.
    pub(super) test: Test,
}

impl Mutant {
    /// Returns the range of the expression in the source, in bytes.
    pub(super) fn range_in(&self, source: &str, functions: &[Function]) -> Result<Range<usize>> {
        if self.find == self.replace {
            bail!("`find` and `replace` are the same");
        }
        locate(source, functions, self.function.as_deref(), &self.find)
    }

    /// Returns the source with the mutant.
    pub(super) fn apply(&self, source: &str) -> Result<String> {
        let range = self.range_in(source, &functions(source)?)?;
        Ok(format!("{}{}{}", &source[..range.start], self.replace, &source[range.end..]))
    }
}

/// The tests that must catch a mutant, written as `-p PACKAGE [--test TARGET] [FILTER]...`.
#[derive(Deserialize, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[serde(try_from = "String")]
pub(super) struct Test {
    pub(super) package: String,
    /// Option of cargo that selects the test programs.
    pub(super) target: String,
    pub(super) filters: Vec<String>,
}

impl TryFrom<String> for Test {
    type Error = anyhow::Error;

    fn try_from(line: String) -> Result<Self> {
        let words: Vec<&str> = line.split_whitespace().filter(|word| *word != "--").collect();
        let (package, target, filters) = match words[..] {
            ["-p", package, "--test", target, ref filters @ ..] => {
                (package, format!("--test={target}"), filters)
            }
            ["-p", package, ref filters @ ..] => (package, "--tests".to_owned(), filters),
            _ => bail!("expected `-p PACKAGE [--test TARGET] [FILTER]...`"),
        };
        Ok(Self {
            package: package.into(),
            target,
            filters: filters.iter().map(|&filter| filter.into()).collect(),
        })
    }
}

/// Reads all lists in a folder, sorted by file name.
pub(super) fn read(folder: &Path) -> Result<Vec<Mutant>> {
    let files =
        crate::folder::entries(folder).with_context(|| format!("cannot read {}", folder.display()))?;
    let mut mutants = Vec::new();
    for file in files.iter().filter(|file| file.extension().is_some_and(|kind| kind == "toml")) {
        mutants.extend(parse(&fs::read_to_string(file)?).with_context(|| file.display().to_string())?);
    }
    check_unique_names(&mutants)?;
    Ok(mutants)
}

fn parse(text: &str) -> Result<Vec<Mutant>> {
    let list: List = toml::from_str(text)?;
    Ok(list.mutant)
}

fn check_unique_names(mutants: &[Mutant]) -> Result<()> {
    let mut names = BTreeSet::new();
    for mutant in mutants {
        if !names.insert(&mutant.name) {
            bail!("two mutants are named `{}`", mutant.name);
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn filters_are_for_the_test_program() {
        let parse = |line: &str| Test::try_from(line.to_owned());
        let expected = Test {
            package: "x".into(),
            target: "--test=all".into(),
            filters: vec!["a::".into(), "b::".into()],
        };
        assert_eq!(parse("-p x --test all -- a:: b::").unwrap(), expected);
        assert_eq!(parse("-p x").unwrap().target, "--tests");
        assert!(parse("a::").is_err());
    }

    #[test]
    fn names_are_unique() {
        let common = "name = \"n\"\nwhy = \"w\"\nfile = \"f\"\nfind = \"a\"\nreplace = \"b\"\n";
        let twice = format!("[[mutant]]\n{common}test = \"-p x\"\n").repeat(2);
        assert!(check_unique_names(&parse(&twice).unwrap()).unwrap_err().to_string().contains("two mutants"));
    }
}
