//! Runs the `fencepost` program as a subprocess.

use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

/// Exit code and output of a command.
#[derive(Debug)]
pub(crate) struct Ran {
    pub(crate) code: Option<i32>,
    pub(crate) stdout: String,
    pub(crate) stderr: String,
}

/// Runs `fencepost` in the root of the repository.
pub(crate) fn fencepost(args: &[&str]) -> Ran {
    with_input(args, "")
}

/// Runs `fencepost` with `input` on its standard input.
pub(crate) fn with_input(args: &[&str], input: &str) -> Ran {
    let mut child = Command::new(env!("CARGO_BIN_EXE_fencepost"))
        .args(args)
        .current_dir(root())
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("start the command");
    // Fails if the command exits without reading its input.
    let _ = child.stdin.take().expect("stdin is piped").write_all(input.as_bytes());
    let output = child.wait_with_output().expect("wait for the command");
    let text = |bytes| String::from_utf8(bytes).expect("the output is UTF-8");
    Ran { code: output.status.code(), stdout: text(output.stdout), stderr: text(output.stderr) }
}

/// Runs a command whose standard output is a terminal of this width.
#[cfg(unix)]
pub(crate) fn on_terminal_of(columns: u16, mut command: Command) -> Ran {
    use std::io::Read as _;

    let size = nix::pty::Winsize { ws_row: 24, ws_col: columns, ws_xpixel: 0, ws_ypixel: 0 };
    let terminal = nix::pty::openpty(&size, None).expect("open a pseudo-terminal");
    command.stdin(Stdio::null()).stdout(terminal.slave).stderr(Stdio::piped());
    let child = command.spawn().expect("start the command");
    // The output does not end while the command keeps the terminal open.
    drop(command);
    let mut bytes = Vec::new();
    // Linux reports the end of a terminal's output as an error.
    let _ = std::fs::File::from(terminal.master).read_to_end(&mut bytes);
    let output = child.wait_with_output().expect("wait for the command");
    let text = |bytes| String::from_utf8(bytes).expect("the output is UTF-8").replace("\r\n", "\n");
    Ran { code: output.status.code(), stdout: text(bytes), stderr: text(output.stderr) }
}

/// Returns the root of the repository.
pub(crate) fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

/// Returns the output of a command that must succeed.
pub(crate) fn good(args: &[&str]) -> String {
    let ran = fencepost(args);
    assert_eq!((ran.code, ran.stderr.as_str()), (Some(0), ""), "{args:?}");
    ran.stdout
}

/// Returns the errors of a command that must fail with exit code 2 and no output.
pub(crate) fn bad(args: &[&str]) -> String {
    let ran = fencepost(args);
    assert_eq!((ran.code, ran.stdout.as_str()), (Some(2), ""), "{args:?}: {}", ran.stderr);
    ran.stderr
}

/// Returns the file written with `--output`. Nothing must be printed.
pub(crate) fn written(args: &[&str]) -> Vec<u8> {
    let directory = tempfile::tempdir().expect("create a temporary directory");
    let file = directory.path().join("out");
    let told = good(&[&["run"], args, &["--output", file.to_str().expect("valid UTF-8")]].concat());
    assert_eq!(told, "", "{args:?}");
    std::fs::read(file).expect("read the output")
}
