//! Arguments that are refused before a server starts, and the help.

use std::fs;
use std::path::Path;
use std::process::Command;

/// It has characters that a URL must escape.
const PASSWORD: &str = "zebra/7@quartz";
const IN_URL: &str = "zebra%2F7%40quartz";

/// Checks that the program refuses the arguments with this cause, and leaves no file. Returns its output.
#[track_caller]
fn refusal(arguments: &[&str], cause: &str) -> String {
    let empty = tempfile::tempdir().unwrap();
    let mut live = Command::new(env!("CARGO_BIN_EXE_fencepost-live"));
    live.args(arguments).arg("--output").arg(empty.path().join("recorded.toml"));
    let output = live.env("PATH", empty.path()).env("TMPDIR", empty.path()).output().unwrap();
    let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    assert_eq!(output.status.code(), Some(2), "{text}");
    assert!(text.contains(cause), "`{cause}` is not in:\n{text}");
    assert_eq!(fs::read_dir(empty.path()).unwrap().count(), 0, "{text}");
    text
}

#[test]
fn what_prevents_a_run_is_named() {
    refusal(&["kafka"], "store.billing.kind: \"kafka\" is not supported");
    refusal(&["billing", "--worker", "Z=true"], "the scenario has no such worker; it has A, B, C");
    refusal(&["billing", "--worker", "A=no-such-program"], "--worker A: `no-such-program` is not in PATH");
    refusal(&["billing", "--endpoint", "redis://localhost"], "the scenario uses etcd; add --on redis");
}

#[test]
fn a_wrong_argument_does_not_show_its_password() {
    for (arguments, cause) in [
        (format!("--endpoint=reddis://:{IN_URL}@localhost"), "expected http, https, redis"),
        (format!("--endpoint=rediss://:{IN_URL}@localhost"), "add --on redis"),
        (format!("--endpoint=host=localhost password={PASSWORD}"), "expected a URL"),
        (format!("--endpoint=me:{PASSWORD}@localhost:5432"), "expected a URL"),
        (format!("--endpoint=postgres://me:{PASSWORD}@localhost"), "%2F"),
        (format!("--endpoint=zookeeper://me:{PASSWORD}@localhost"), "authentication is not supported"),
        (format!("--endpoint=postgres://me:{IN_URL}@localhost/x?sslmode=yes"), "sslmode: expected"),
        (
            format!("--endpoint=http://me:{IN_URL}@localhost|--endpoint=https://me:{IN_URL}@localhost"),
            "has a URL already",
        ),
        (format!("redis://:{PASSWORD}@localhost"), "unexpected argument"),
        (format!("--on=redis://{IN_URL}@localhost"), "invalid value"),
        (format!("--worker=psql postgres://me:{IN_URL}@localhost"), "expected NAME=COMMAND"),
    ] {
        let arguments: Vec<&str> = ["billing"].into_iter().chain(arguments.split('|')).collect();
        let text = refusal(&arguments, cause);
        assert!(!text.contains("zebra") && !text.contains("quartz"), "{text}");
    }
}

#[test]
fn the_manual_has_every_option() {
    let page =
        fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs/tasks/test-worker.md"))
            .unwrap();
    let help = Command::new(env!("CARGO_BIN_EXE_fencepost-live")).arg("--help").output().unwrap();
    let options = |text: &str| -> Vec<String> {
        let words = text.split(|letter: char| !letter.is_alphanumeric() && letter != '-');
        words.filter(|word| word.starts_with("--") && *word != "--help").map(str::to_owned).collect()
    };
    let (wanted, found) = (options(&String::from_utf8_lossy(&help.stdout)), options(&page));
    assert!(
        !wanted.is_empty() && wanted.iter().all(|option| found.contains(option)),
        "{wanted:?}, {found:?}"
    );
}
