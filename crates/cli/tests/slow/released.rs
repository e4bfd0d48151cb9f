//! Runs the commands of each release. `tests/released/README.md` describes their files.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use crate::common::fencepost;
use crate::common::releases::{released_fields, releases};

fn collect_fields(value: &Value, path: &str, found: &mut BTreeSet<String>) {
    found.insert(path.to_owned());
    for item in value.as_array().into_iter().flatten() {
        collect_fields(item, &format!("{path}[]"), found);
    }
    for (key, value) in value.as_object().into_iter().flatten() {
        collect_fields(value, &format!("{path}.{key}"), found);
    }
}

#[test]
fn json_outputs_keep_their_fields() {
    let mut commands: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for (command, fields) in releases().iter().flat_map(|release| released_fields(release)) {
        commands.entry(command).or_default().extend(fields);
    }
    for (command, fields) in commands {
        let ran = fencepost(&command.split(' ').collect::<Vec<_>>());
        let mut found = BTreeSet::new();
        collect_fields(&serde_json::from_str(&ran.stdout).expect(&ran.stderr), "", &mut found);
        let missing: Vec<_> = fields.iter().filter(|field| !found.contains(*field)).collect();
        assert!(missing.is_empty(), "{command}: {missing:?}");
    }
}
