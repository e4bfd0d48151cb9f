//! Tests of searches that end without an answer.

use crate::common::{fencepost, good, root};

fn too_long() -> String {
    root().join("tests/answers/stopped-run-is-safe.toml").display().to_string()
}

#[test]
fn a_search_that_judges_no_run_exits_with_3() {
    let ran = fencepost(&["search", &too_long(), "--budget", "3"]);
    assert_eq!(ran.code, Some(3));
    assert!(ran.stdout.contains("Unknown: ") && ran.stdout.contains("too many events"), "{}", ran.stdout);
}

#[test]
fn the_other_searches_exit_with_3_if_they_judge_no_run() {
    let file = too_long();
    for args in [
        &["odds", &file, "--vary", "fault.gc.for=1s..20s"][..],
        &["compare", &file, "--locks", "own"],
        &["fix", &file],
    ] {
        assert_eq!(fencepost(args).code, Some(3), "{args:?}");
    }
}

#[cfg(target_os = "linux")]
#[test]
fn a_signal_ends_a_search_with_a_report() {
    use std::process::{Command, Stdio};

    use nix::sys::signal::{Signal, kill};
    use nix::unistd::Pid;

    for signal in [Signal::SIGINT, Signal::SIGTERM] {
        let mut command = Command::new(env!("CARGO_BIN_EXE_fencepost"));
        command.args(["search", &too_long()]).stdout(Stdio::piped()).stderr(Stdio::piped());
        let mut child = command.spawn().expect("start the command");
        // The second thread starts after the handler is installed.
        let threads = format!("/proc/{}/task", child.id());
        while std::fs::read_dir(&threads).expect("list the threads").count() < 2 {
            assert_eq!(child.try_wait().expect("ask for the status"), None);
            std::thread::yield_now();
        }
        kill(Pid::from_raw(child.id().try_into().expect("a process id")), signal).expect("send the signal");
        let output = child.wait_with_output().expect("wait for the command");
        assert_eq!(String::from_utf8_lossy(&output.stderr), "interrupted: the result is incomplete\n");
        assert!(String::from_utf8_lossy(&output.stdout).contains("The search was interrupted."));
        assert_eq!(output.status.code(), Some(3));
    }
}

#[test]
fn only_a_delay_damages_the_example_of_the_readme_by_a_repeated_write() {
    let file = root().join("tests/scenarios/late-write.toml");
    let args = ["search", file.to_str().unwrap(), "--faults", "1", "--budget", "4000"];
    good(&[&args[..], &["--kinds", "pause,crash,partition,clock-jump", "--fail-on", "damage"]].concat());
    let found =
        serde_json::from_str::<serde_json::Value>(&fencepost(&[&args[..], &["--json"]].concat()).stdout)
            .unwrap();
    assert_eq!((&found["faults"][0]["kind"], &found["flaw"]), (&"delay".into(), &false.into()));
}
