//! Tests of `fencepost run` and `fencepost stories`.

use crate::common::{bad, good, with_input};
use serde_json::{Value, json};

fn run_json(args: &[&str]) -> Value {
    let text = good(&[&["run", "--format", "json"], args].concat());
    serde_json::from_str(&text).expect("the output is JSON")
}

fn keys(value: &Value) -> Vec<&str> {
    value.as_object().expect("an object").keys().map(String::as_str).collect()
}

/// Other programs read the report, so its fields and their order must not change.
#[test]
fn json_has_its_fields_in_their_order() {
    let run = run_json(&["billing"]);
    assert_eq!(
        keys(&run),
        [
            "scenario",
            "seed",
            "headline",
            "verdict",
            "grants",
            "writes",
            "events",
            "load",
            "why",
            "counterfactuals",
            "assessment",
            "focus",
            "own_overwrites",
            "programs",
            "assumptions"
        ]
    );
    assert_eq!(
        keys(&run["focus"]),
        ["summary", "cause", "from_us", "to_us", "steps", "faults", "tested", "wait"]
    );
    assert_eq!(keys(&run["focus"]["steps"][0]), ["at_us", "process", "text"]);
    assert_eq!(keys(&run["why"][0]), ["numbers", "more_cases", "chain"]);
    assert_eq!(keys(&run["why"][0]["chain"][0]), ["n", "at_us", "process", "text", "observable"]);
    assert_eq!(keys(&run["counterfactuals"][0]), ["what", "set", "sentence", "verdict"]);
    assert_eq!(
        keys(&run["verdict"]),
        [
            "overlap_us",
            "concurrent_holders_us",
            "stale_accepted",
            "corrupting",
            "unlocked_accepted",
            "stale_rejected",
            "valid_rejected",
            "duplicates",
            "token_regressions",
            "lost_acks",
            "stale_reads",
            "gap_us",
            "longest_takeover_us",
            "spurious_losses",
            "unfinished",
            "concurrent_work_us"
        ]
    );
    assert_eq!(keys(&run["grants"][0]), ["at_us", "lock", "worker", "token", "until_us", "stops_us"]);
    assert_eq!(keys(&run["writes"][0]), ["at_us", "store", "worker", "token", "accepted", "stale", "reason"]);
    assert_eq!(keys(&run["events"][0]), ["n", "at_us", "process", "kind", "text"]);
    for write in run["writes"].as_array().expect("writes") {
        assert!(write["reason"].is_string() && write["accepted"].is_boolean() && write["stale"].is_boolean());
    }
}

#[test]
fn the_billing_story_comes_out_as_it_is_told() {
    let run = run_json(&["billing"]);
    assert_eq!(run["scenario"], "etcd: a nightly billing job");
    let verdict = &run["verdict"];
    assert_eq!((&verdict["stale_rejected"], &verdict["duplicates"]), (&json!(1), &json!(0)));
    let grants: Vec<(f64, &str, u64)> = run["grants"]
        .as_array()
        .expect("grants")
        .iter()
        .map(|grant| {
            let at = grant["at_us"].as_u64().expect("an instant") as f64 / 1e6;
            (at, grant["worker"].as_str().expect("a name"), grant["token"].as_u64().expect("a token"))
        })
        .collect();
    assert_eq!(
        grants.iter().map(|grant| (grant.1, grant.2)).collect::<Vec<_>>(),
        [("A", 7), ("B", 12), ("C", 15)]
    );
    for (grant, at) in grants.iter().zip([0.0, 13.5, 40.2]) {
        assert!((grant.0 - at).abs() < 0.0005, "{grant:?} at {at}");
    }
}

#[test]
fn settings_variants_and_seeds_change_the_play() {
    let unfenced = run_json(&["billing", "--set", "store.billing.kind=unfenced"]);
    assert_eq!(
        (&unfenced["verdict"]["stale_accepted"], &unfenced["verdict"]["duplicates"]),
        (&json!(1), &json!(5000))
    );
    assert_eq!(unfenced["verdict"], run_json(&["billing", "--variant", "unfenced"])["verdict"]);
    // The variant is applied before `--set`.
    let back = run_json(&["billing", "--variant", "unfenced", "--set", "store.billing.kind=fenced-row"]);
    assert_eq!(back["verdict"]["stale_accepted"], 0);
    let short = run_json(&["billing", "--set", "fault.a-pause.for=1s", "--set", "worker.A.margin=3s"]);
    assert_eq!(short["verdict"]["stale_rejected"], 0);
    assert_eq!(run_json(&["billing", "--set", "seed=3", "--seed", "7"])["seed"], 7);
}

#[test]
fn a_write_without_a_token_has_none() {
    let run = run_json(&["kleppmann-gc-pause", "--set", "worker.0.send_token=false"]);
    assert!(
        run["writes"].as_array().is_some_and(|writes| writes.iter().any(|write| write["token"].is_null()))
    );
}

#[test]
fn the_trace_comes_when_it_is_asked_for() {
    let run = run_json(&["billing", "--trace"]);
    assert_eq!(
        keys(&run)[6..],
        [
            "events",
            "load",
            "why",
            "counterfactuals",
            "assessment",
            "focus",
            "own_overwrites",
            "programs",
            "assumptions",
            "digest",
            "trace"
        ]
    );
    assert!(run["digest"].as_str().is_some_and(|digest| digest.len() == 64));
    let lines = run["trace"].as_array().expect("lines");
    assert!(lines.len() > 100 && lines.iter().all(Value::is_string));
    assert_eq!(run, run_json(&["billing", "--trace"]), "the trace is deterministic");

    let digest = run["digest"].as_str().expect("a string");
    for format in ["table", "markdown"] {
        let text = good(&["run", "billing", "--format", format, "--trace"]);
        assert!(text.contains(digest) && text.contains(lines[0].as_str().expect("a string")), "{format}");
    }
}

#[test]
fn people_get_a_table_or_markdown() {
    let table = good(&["run", "billing"]);
    for line in ["  stale_rejected            1", "  13.500  23.500     12  B       job"] {
        assert!(table.contains(line), "{line:?} is not in\n{table}");
    }
    assert!(
        table.contains("19.050      7  A       billing  rejected, stale  token 7 is below the fence 12"),
        "{table}"
    );
    let markdown = good(&["run", "billing", "--format", "markdown"]);
    for line in ["# etcd: a nightly billing job\n", "\n| `stale_rejected` | 1 |\n", "\n| 1 | 0.000 | A |"] {
        assert!(markdown.contains(line), "{line:?} is not in\n{markdown}");
    }
}

#[test]
fn files_and_standard_input_are_scenarios_too() {
    let story = good(&["run", "billing", "--format", "json"]);
    assert_eq!(good(&["run", "crates/scenario/stories/billing.toml", "--format", "json"]), story);
    let text = std::fs::read_to_string(crate::common::root().join("crates/scenario/stories/billing.toml"))
        .expect("read the scenario");
    let ran = with_input(&["run", "-", "--format", "json"], &text);
    assert_eq!((ran.code, ran.stdout), (Some(0), story));
}

#[test]
fn bad_input_is_told_on_stderr_alone() {
    let stories = std::path::Path::new("crates/scenario/stories");
    let [mistyped, nearest] =
        ["biling.toml", "billing.toml"].map(|file| stories.join(file).display().to_string());
    let suggestion = format!("error: unknown scenario or file `{mistyped}`; did you mean `{nearest}`?\n");
    for (args, told) in [
        (vec!["run", "biling"], "error: unknown scenario or file `biling`; did you mean `billing`?\n"),
        (vec!["run", &mistyped], &suggestion),
        (vec!["run", "assets"], "error: assets is a directory; use `fencepost check` for directories\n"),
        (
            vec!["run", "billing", "--variant", "unfensed"],
            "error: billing, variant: unknown variant `unfensed`; did you mean `unfenced`?\n",
        ),
        (
            vec!["run", "billing", "--set", "worker.A.marjin=3s"],
            "error: billing, worker.A.marjin: unknown key; did you mean `margin`?\n",
        ),
        (
            vec!["run", "billing", "--set", "fault.a-puase.for=3s"],
            "error: --set fault.a-puase.for=3s: fault.a-puase.for: unknown fault `a-puase`; did you mean `a-pause`?\n",
        ),
        (
            vec!["run", "billing", "--set", "store.billing.kind=fenced"],
            "error: billing, store.billing.kind: unknown value `fenced`; did you mean `fenced-row`?\n",
        ),
        (
            vec!["run", "billing", "--set", "worker.A.margin=10s"],
            "error: billing, worker.A.margin: a margin of 10s is too long for a lease of 10s (`lock.ttl`); \
             use a shorter margin or a longer lease\n",
        ),
    ] {
        assert_eq!(bad(&args), told);
    }
    for args in [
        vec!["run"],
        vec!["play", "billing"],
        vec!["run", "billing", "--set", "nothing"],
        vec!["run", "billing", "--seed", "9007199254740992"],
        vec!["run", "billing", "--format", "yaml"],
        vec![],
    ] {
        assert!(!bad(&args).is_empty());
    }
}

#[test]
fn every_line_that_is_wrong_is_told_with_its_file() {
    let directory = tempfile::tempdir().expect("create a temporary directory");
    let path = directory.path().join("wrong.toml");
    std::fs::write(&path, "version = 1\ntitle = \"t\"\nduration = 10\nlock = { kind = \"etcd\", nodes = [\"n1\"], tll = \"1s\" }\n")
        .expect("write the file");
    let path = path.to_str().expect("valid UTF-8");
    assert_eq!(
        bad(&["run", path]),
        format!(
            "error: {path}, line 3, duration: 10 has no unit: write \"10s\" or \"10ms\"\n\
             error: {path}, line 4, lock.tll: unknown key; did you mean `ttl`?\n"
        )
    );
    std::fs::write(path, b"title = \"\xff\xfe\"").expect("write the file");
    assert_eq!(
        bad(&["run", path]),
        format!("error: {path}, line 1: invalid UTF-8; save the file as UTF-8\n")
    );
    std::fs::write(path, "# x\n".repeat(100_000)).expect("write the file");
    assert_eq!(
        bad(&["run", path]),
        format!("error: {path}, line 65537: the document is larger than 256 kB\n")
    );
    let ran = with_input(&["run", "-"], "{ \"version\": 1,\n }");
    assert_eq!((ran.code, ran.stdout.as_str()), (Some(2), ""));
    assert!(ran.stderr.starts_with("error: standard input, line 2: invalid JSON: "), "{}", ran.stderr);
}

#[test]
fn stories_are_listed() {
    let table = good(&["stories"]);
    let width = scenario::stories().iter().map(|story| story.name.len()).max().expect("built-in scenarios");
    assert!(table.contains(&format!("\n{:width$}  etcd: a nightly billing job\n", "billing")), "{table}");
    assert!(table.contains("\n  --variant unfenced "), "{table}");
    let list: Value = serde_json::from_str(&good(&["stories", "--format", "json"])).expect("a JSON array");
    assert_eq!(keys(&list[0]), ["name", "title", "about", "takeaway", "variants"]);
    assert_eq!(list[0]["name"], "kleppmann-gc-pause");
    assert_eq!(keys(&list[0]["variants"][0]), ["name", "about"]);
}

#[test]
fn help_and_version_are_no_errors() {
    for args in [["--help"], ["--version"], ["help"]] {
        assert!(!good(&args).is_empty());
    }
}

#[test]
fn the_long_version_names_the_commit_of_a_clone() {
    let mut version = format!("fencepost {}", env!("CARGO_PKG_VERSION"));
    assert_eq!(good(&["-V"]).trim_end(), version);

    let root = crate::common::root();
    let mut git = std::process::Command::new("git");
    git.args(["log", "-1", "--no-show-signature", "--abbrev=8", "--format= (%h %cs)"]).current_dir(&root);
    if root.join(".git").exists()
        && let Ok(commit) = git.output()
    {
        version += String::from_utf8_lossy(&commit.stdout).trim_end();
    }
    assert_eq!(good(&["--version"]).trim_end(), version);
}

/// `fencepost run .. | head -1` exits without an error.
#[cfg(unix)]
#[test]
fn nobody_needs_to_read_to_the_end() {
    use std::io::{BufRead as _, BufReader, Read as _};
    use std::process::{Command, Stdio};

    let mut child = Command::new(env!("CARGO_BIN_EXE_fencepost"))
        .args(["run", "billing", "--format", "json", "--trace"])
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("start the command");
    let mut line = String::new();
    BufReader::with_capacity(16, child.stdout.take().expect("stdout is piped"))
        .read_line(&mut line)
        .expect("a line");
    let mut told = String::new();
    child.stderr.take().expect("stderr is piped").read_to_string(&mut told).expect("read the errors");
    let status = child.wait().expect("wait for the command");
    assert_eq!((line.as_str(), told.as_str(), status.code()), ("{\n", "", Some(0)));
    assert_eq!(crate::common::fencepost(&["run", "billing"]).code, Some(0));
}

/// The report explains a stale write with events that its worker could not know, and lists
/// alternatives as edits with their results.
#[test]
fn why_and_otherwise_are_told() {
    let run = run_json(&["billing", "--variant", "unfenced"]);
    assert_eq!(run["why"][0]["numbers"], serde_json::json!(["stale_accepted", "corrupting", "duplicates"]));
    let unknown =
        run["why"][0]["chain"].as_array().unwrap().iter().filter(|link| link["observable"] == false);
    assert_eq!(
        unknown.clone().filter_map(|link| link["at_us"].as_u64()).map(|at| at / 1_000).next(),
        Some(13_000)
    );
    let fence = run["counterfactuals"]
        .as_array()
        .unwrap()
        .iter()
        .find(|other| other["what"] == "with a fence at billing");
    let fence = fence.expect("the store has no fence");
    assert_eq!(fence["set"], serde_json::json!({ "store.billing.kind": "fenced-row" }));
    assert_eq!(
        (fence["verdict"]["duplicates"].as_u64(), fence["verdict"]["stale_rejected"].as_u64()),
        (Some(0), Some(1))
    );

    let text = good(&["run", "billing", "--format", "markdown"]);
    assert!(text.contains("Why a stale write was rejected (`stale_rejected`):"), "{text}");
    assert!(
        text.contains("| with billing's fence off | 1 stale write accepted: 5,000 invoices charged twice. |"),
        "{text}"
    );
}

#[test]
fn a_warning_has_the_line_that_redis_needs_for_a_fence_or_a_failover() {
    let warnings = |lock: &str| {
        let file = crate::common::root().join("tests/scenarios/late-write.toml");
        let fault = "fault=[{ id = 'f', kind = 'failover', at = '1s' }]";
        crate::common::fencepost(&[
            "run",
            file.to_str().unwrap(),
            "--set",
            fault,
            "--set",
            &format!("lock={{ {lock} }}"),
        ])
        .stderr
    };
    let lines = [r#"kind = "redis-replicated""#, r#"token = "counter""#];
    let of_redis = warnings("kind = 'redis'");
    assert!(lines.iter().all(|line| of_redis.contains(line)), "{of_redis}");
    assert_eq!(warnings(&lines.join(", ")), "");
}
