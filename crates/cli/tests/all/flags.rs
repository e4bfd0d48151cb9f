//! Tests of the options that several commands share, and of the files for the shell.

use serde_json::Value;

use crate::common::{bad, fencepost, good};

#[test]
fn a_flag_prints_the_same_as_its_format() {
    let odds = "odds lab --vary network.delay=1ms..2ms";
    for (line, format) in [
        ("stories", "json"),
        ("run none", "json"),
        ("run none", "markdown"),
        ("lint lab", "json"),
        ("search none --budget 2", "json"),
        ("schema", "json"),
        (odds, "json"),
        (odds, "csv"),
    ] {
        let output =
            |option: String| fencepost(&format!("{line} {option}").split(' ').collect::<Vec<_>>()).stdout;
        let by_flag = output(format!("--{format}"));
        assert!(!by_flag.is_empty(), "{line}");
        assert_eq!(by_flag, output(format!("--format {format}")), "{line}");
        assert_eq!(serde_json::from_str::<Value>(&by_flag).is_ok(), format == "json", "{line}");
    }
}

#[test]
fn options_that_contradict_the_format_are_errors() {
    for (line, option) in [
        ("run lab --json --format svg", "--json"),
        ("merge part.json --json --csv", "--csv"),
        ("odds lab --shard 1/2 --format json", "--shard"),
        ("odds lab --lengths 1s --format csv", "--lengths"),
        ("tolerances lab --run outage_refused --format json", "--run"),
        ("compare lab --page https://example.org/ --json", "--page"),
        ("compare lab --run etcd:pause --fail-on damage", "--fail-on"),
    ] {
        let error = bad(&line.split(' ').collect::<Vec<_>>());
        assert!(error.contains(option), "{line}: {error}");
    }
}

#[test]
fn completions_and_man_pages_have_the_options() {
    for shell in ["bash", "zsh", "fish", "powershell", "elvish"] {
        let script = good(&["completions", shell]);
        assert!(["fail-on", "json", "color"].iter().all(|option| script.contains(option)), "{shell}");
    }
    let folder = tempfile::tempdir().unwrap();
    let pages = folder.path().join("man1");
    assert_eq!(good(&["man", pages.to_str().unwrap()]), "");
    let page = |name: &str| std::fs::read_to_string(pages.join(name)).unwrap();
    assert!(page("fencepost.1").contains(r"fencepost\-run(1)"));
    assert!(page("fencepost-run.1").contains(r"\-\-fail\-on") && !page("fencepost-run.1").contains('\x1b'));
}
