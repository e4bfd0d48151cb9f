//! Compares the whole results of the commands with golden files, for a varied sample of stories and cases.
//!
//! A change of the code's structure leaves these files as they are. A commit that changes one names the finding or the
//! mechanism that is the reason.

use std::fs;

use crate::common::{fencepost, root};
use crate::golden;

const STORIES: [&str; 3] = ["consul", "global-table", "redis-failover"];
const CASES: [&str; 3] = ["k8s-hung-renew", "kafka-max-poll", "shedlock-mongodb-short-task"];

/// The commands, with the options that follow the scenario.
const COMMANDS: [(&str, &[&str]); 5] = [
    ("run", &["--format", "json"]),
    ("lint", &["--json"]),
    ("fix", &["--json"]),
    ("compare", &["--json", "--locks", "own,etcd"]),
    ("tolerances", &["--json"]),
];

fn check(name: &str, scenario: &str) {
    let folder = root().join("crates/cli/tests/results").join(name);
    fs::create_dir_all(&folder).unwrap();
    let differences = COMMANDS.iter().filter_map(|(command, options)| {
        let ran = fencepost(&[&[*command, scenario], *options].concat());
        let result = format!("exit code {}\n{}{}", ran.code.unwrap(), ran.stderr, ran.stdout);
        golden::check_file(&folder.join(format!("{command}.txt")), &result).err()
    });
    assert_eq!(differences.collect::<Vec<_>>().join("\n"), "");
}

#[test]
fn of_stories() {
    for story in STORIES {
        check(story, story);
    }
}

#[test]
fn of_cases() {
    for case in CASES {
        check(case, &format!("tests/cases/{case}.toml"));
    }
}
