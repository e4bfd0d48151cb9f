//! No output replaces an input or a scenario, and a failed write leaves the old file.

use std::fs;
use std::process::Command;

use tempfile::TempDir;

const JOB: &str = include_str!("../files/job.toml");

/// Each command that writes a file, up to the name of that file.
const COMMANDS: [&str; 6] = [
    "run job.toml --format svg -o",
    "run job.toml --format toml --seed 5 -o",
    "run job.toml --json --trace -o",
    "figure job.toml -o",
    "check job.toml --junit",
    "new job -o",
];

/// A folder with `job.toml`.
struct Folder(TempDir);

impl Folder {
    fn new() -> Self {
        let folder = Self(tempfile::tempdir().unwrap());
        folder.write("job.toml", JOB);
        folder
    }

    fn write(&self, name: &str, bytes: impl AsRef<[u8]>) {
        fs::write(self.0.path().join(name), bytes).unwrap();
    }

    fn read(&self, name: &str) -> Vec<u8> {
        fs::read(self.0.path().join(name)).unwrap()
    }

    /// Returns true if the command has accepted its arguments. One that refuses them must print no results.
    fn accepts(&self, line: &str) -> bool {
        let mut command = Command::new(env!("CARGO_BIN_EXE_fencepost"));
        let output = command.args(line.split(' ')).current_dir(&self.0).output().unwrap();
        let is_refused = output.status.code() == Some(2);
        let has_advice = String::from_utf8_lossy(&output.stderr).contains("--force");
        assert!(!is_refused || (output.stdout.is_empty() && has_advice), "{line}: {output:?}");
        !is_refused
    }

    /// Runs a script in which `$0` is the program, and returns its exit code.
    #[cfg(unix)]
    fn shell(&self, script: &str) -> Option<i32> {
        let mut shell = Command::new("sh");
        shell.args(["-c", script, env!("CARGO_BIN_EXE_fencepost")]).current_dir(&self.0);
        shell.output().unwrap().status.code()
    }
}

#[test]
fn a_scenario_is_replaced_only_with_force_even_if_it_is_invalid() {
    let folder = Folder::new();
    let utf16: Vec<u8> = JOB.encode_utf16().flat_map(u16::to_le_bytes).collect();
    let scenarios: [(&str, &[u8]); 7] = [
        ("job.toml", JOB.as_bytes()),
        ("draft.toml", b"titel = 'A job"),
        ("job.txt", b"# \xe9\n  [[worker]]\nname = "),
        ("job", &utf16),
        ("job.json", br#"{ "title": "A job", "duration": null }"#),
        ("old.json", br#"{ "horizon": "9s" }"#),
        ("cut.json", br#"{ "title": "A job", "worker": [{ "na"#),
    ];
    for command in COMMANDS {
        for (name, bytes) in scenarios {
            folder.write(name, bytes);
            assert!(!folder.accepts(&format!("{command} {name}")), "{command} {name}");
            assert_eq!(folder.read(name), bytes);
        }
        assert!(folder.accepts(&format!("{command} job.toml --force")), "{command}");
        assert_ne!(folder.read("job.toml"), JOB.as_bytes());
    }
}

#[test]
fn an_export_replaces_its_earlier_result() {
    let folder = Folder::new();
    let formats = ["summary", "table", "markdown", "mermaid", "program"]
        .map(|format| format!("run job.toml --format {format} -o"));
    for (nth, command) in formats.iter().map(String::as_str).chain(COMMANDS).enumerate() {
        let line = format!("{command} out{nth}");
        assert!(folder.accepts(&line) && folder.accepts(&line), "{line}");
    }
    assert!(folder.accepts("new job -o new.toml") && folder.accepts("new job -o new.toml"));
    folder.write("new.toml", [b"# Mine\n".as_slice(), &folder.read("new.toml")].concat());
    assert!(!folder.accepts("new job -o new.toml"));
}

#[test]
fn an_input_is_kept_even_if_it_is_no_scenario_or_would_not_change() {
    let folder = Folder::new();
    folder.write("list.json", "[1]");
    assert!(!folder.accepts("check . --junit list.json"));
    assert!(!folder.accepts("run job.toml --format toml -o ./job.toml"));
    assert!(folder.accepts("check job.toml --junit list.json"));
}

#[cfg(unix)]
#[test]
fn links_do_not_hide_a_scenario() {
    let folder = Folder::new();
    let links =
        "ln -s job.toml soft.svg; ln job.toml hard.svg; mkdir sub; ln -s ../job.toml sub/fencepost-figure.js";
    assert_eq!(folder.shell(links), Some(0));
    for name in ["soft.svg", "hard.svg", "sub/../job.toml"] {
        for scenario in ["job.toml", "lab"] {
            assert!(!folder.accepts(&format!("run {scenario} --format svg -o {name}")), "{name}");
        }
    }
    assert!(!folder.accepts("figure lab --files sub"));
    assert_eq!(folder.read("job.toml"), JOB.as_bytes());
}

#[cfg(unix)]
#[test]
fn a_write_keeps_permissions_links_and_descriptors() {
    use std::os::unix::fs::PermissionsExt as _;

    let folder = Folder::new();
    let script = r#"set -e; umask 022; run() { "$0" run job.toml --format mermaid "$@"; }
        echo old > own; chmod 640 own; ln -s own link; ln -s new dangling; echo first > log
        run > expected; run -o link; run -o dangling; run -o /dev/null
        run -o /dev/stdout | cat > piped; run -o /dev/stdout >> log
        test -L link; test -L dangling"#;
    assert_eq!(folder.shell(script), Some(0));
    let expected = folder.read("expected");
    assert!(["own", "new", "piped"].iter().all(|name| folder.read(name) == expected));
    assert_eq!(folder.read("log"), [b"first\n".as_slice(), &expected].concat());
    let mode = |name| fs::metadata(folder.0.path().join(name)).unwrap().permissions().mode() & 0o777;
    assert_eq!(["own", "new"].map(mode), [0o640, 0o644]);
}

#[cfg(unix)]
#[test]
fn a_failed_write_leaves_the_old_file_and_no_other() {
    let folder = Folder::new();
    let old = JOB.replace("duration", "horizon");
    for command in COMMANDS
        .map(|command| format!("{command} old.toml --force"))
        .into_iter()
        .chain(["upgrade old.toml".to_owned()])
    {
        folder.write("old.toml", &old);
        // With this limit, each write to a file fails as on a full disk.
        assert_eq!(
            folder.shell(&format!("trap '' XFSZ; ulimit -f 0; \"$0\" {command}")),
            Some(2),
            "{command}"
        );
        assert_eq!(folder.read("old.toml"), old.as_bytes(), "{command}");
        assert_eq!(fs::read_dir(&folder.0).unwrap().count(), 2, "{command}");
    }
}
