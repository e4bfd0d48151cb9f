//! The checks in `tests/conformance/checks`.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::{env, fs};

use serde::Deserialize;
use serde::de::DeserializeOwned;

use super::recording::Recording;

/// One question to a real server and to its model.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Check {
    /// Name in the recordings.
    pub(crate) name: String,
    /// Sentence of which the observed value is the end.
    pub(crate) text: String,
    /// Beginnings of the versions to which the check applies. Default: all.
    #[serde(default)]
    versions: Vec<String>,
    /// Name of an earlier check from which this one takes all keys that it does not set.
    like: Option<String>,
    /// Scenario that shows the model's behavior.
    #[serde(default)]
    pub(crate) scenario: String,
    /// Changes of the scenario, by path.
    #[serde(default)]
    pub(crate) set: BTreeMap<String, String>,
    /// Durations that the model runs with several values: the first and the last one, by path.
    #[serde(default)]
    pub(crate) vary: BTreeMap<String, [String; 2]>,
    pub(crate) measure: Option<Measure>,
    /// Reason why the model behaves differently.
    differs: Option<String>,
    /// Beginnings of the versions that behave differently. Default: all.
    #[serde(default)]
    differs_in: Vec<String>,
}

/// Value that is compared.
#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub(crate) enum Measure {
    /// Time between two events.
    Between([String; 2]),
    /// Length of a worker's first lease.
    Lease(String),
    /// Yes if a worker ever believes that it holds a lock.
    Believes(String),
    /// Yes if an event happens. All runs must agree.
    Happens(String),
    /// Yes if an event happens in any run.
    CanHappen(String),
    /// Grants to these workers, in order, with their tokens.
    Grants(Vec<String>),
    /// Order in which these workers get the lock.
    Order(Vec<String>),
}

/// Checks of one system.
#[derive(Deserialize)]
struct File {
    check: Vec<Check>,
}

/// Returns the folder with the checks and recordings.
fn folder(name: &str) -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("conformance").join(name)
}

/// Reads all TOML files of a folder, in order of their names.
pub(crate) fn read<T: DeserializeOwned>(name: &str) -> Vec<(String, T)> {
    let paths = fencepost_tests::folders::entries(folder(name)).expect("the folder exists");
    let read = |path: PathBuf| {
        let text = fs::read_to_string(&path).expect("the file is text");
        let read = toml::from_str(&text).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
        (path.file_stem().expect("files have names").to_string_lossy().into_owned(), read)
    };
    paths.into_iter().map(read).collect()
}

/// Returns the checks of all systems, each with the name of its system.
pub(crate) fn checks() -> Vec<(String, Check)> {
    let mut checks: Vec<(String, Check)> = Vec::new();
    for (system, File { check }) in read("checks") {
        for mut check in check {
            if let Some(like) = &check.like {
                let first = checks.iter().find(|(of, first)| *of == system && first.name == *like);
                let (_, first) = first.unwrap_or_else(|| panic!("{system}: no check `{like}`"));
                if check.scenario.is_empty() {
                    check.scenario.clone_from(&first.scenario);
                }
                if check.vary.is_empty() {
                    check.vary.clone_from(&first.vary);
                }
                check.measure = check.measure.or_else(|| first.measure.clone());
            }
            checks.push((system.clone(), check));
        }
    }
    checks
}

impl Check {
    /// Creates a check without a scenario.
    pub(crate) fn new(name: String, text: String, differs: Option<String>) -> Self {
        Self { name, text, differs, ..Self::default() }
    }

    pub(crate) fn applies_to(&self, system: &str, recording: &Recording) -> bool {
        recording.checks == system && includes(&self.versions, recording)
    }

    /// Returns the reason why the model differs from this version.
    pub(crate) fn known_difference(&self, recording: &Recording) -> Option<&str> {
        self.differs.as_deref().filter(|_| includes(&self.differs_in, recording))
    }
}

fn includes(versions: &[String], recording: &Recording) -> bool {
    versions.is_empty() || versions.iter().any(|start| recording.version.starts_with(start.as_str()))
}
