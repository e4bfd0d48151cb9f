//! Runs external programs with a deadline, after which a program is stopped with its child
//! processes.

mod groups;
mod inherited;
mod output;

use std::env;
use std::ffi::{OsStr, OsString};
use std::path::{Path, PathBuf};
use std::process::{Command, ExitStatus, Stdio};
use std::time::Duration;

use anyhow::{Context as _, Result, bail};

pub(crate) use groups::end_all_on_interrupt;

/// Handling of a program's output.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Output {
    /// Inherits the terminal.
    Inherited,
    /// Captures the output and prints each line immediately.
    CapturedAndPrinted,
    /// Captures the output and prints a status line every 10 s. Errors contain the end of the
    /// output.
    Heartbeat,
    /// Captures the output. Errors contain its end.
    Captured,
}

/// Share of the cores that a program gets while others need them too.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Priority {
    Normal,
    /// Has an effect only on Unix.
    Low,
}

/// A program with its arguments and settings.
pub(crate) struct Program {
    command: Command,
    /// Name in status lines, to distinguish programs that run in parallel.
    label: String,
    deadline: Duration,
    output: Output,
}

/// Result of a program.
pub(crate) struct ProgramResult {
    /// Exit status; `None` if the program was stopped at its deadline.
    pub(crate) status: Option<ExitStatus>,
    /// Captured standard output and standard error, interleaved; empty with [`Output::Inherited`].
    pub(crate) text: String,
}

impl ProgramResult {
    pub(crate) fn success(&self) -> bool {
        self.status.is_some_and(|status| status.success())
    }
}

impl Program {
    pub(crate) fn new(name: impl AsRef<OsStr>) -> Self {
        let mut command = Command::new(&name);
        command.stdin(Stdio::null());
        inherited::remove_from(&mut command);
        let label = base_name(name.as_ref());
        Self { command, label, deadline: Duration::from_secs(60), output: Output::Captured }
    }

    pub(crate) fn with_priority(name: impl AsRef<OsStr>, priority: Priority) -> Self {
        if priority == Priority::Low && cfg!(unix) { Self::new("nice").arg(name) } else { Self::new(name) }
    }

    pub(crate) fn label(mut self, label: &str) -> Self {
        label.clone_into(&mut self.label);
        self
    }

    pub(crate) fn arg(mut self, arg: impl AsRef<OsStr>) -> Self {
        self.command.arg(arg);
        self
    }

    pub(crate) fn args<T: AsRef<OsStr>>(mut self, args: impl IntoIterator<Item = T>) -> Self {
        self.command.args(args);
        self
    }

    pub(crate) fn dir(mut self, dir: &Path) -> Self {
        self.command.current_dir(dir);
        self
    }

    pub(crate) fn env(mut self, name: impl AsRef<OsStr>, value: impl AsRef<OsStr>) -> Self {
        self.command.env(name, value);
        self
    }

    pub(crate) fn deadline_secs(mut self, seconds: u64) -> Self {
        self.deadline = Duration::from_secs(seconds);
        self
    }

    pub(crate) fn output(mut self, output: Output) -> Self {
        self.output = output;
        self
    }

    /// Runs the program until it exits or until its deadline.
    ///
    /// # Errors
    /// If the program can't be started.
    pub(crate) fn run(self) -> Result<ProgramResult> {
        let line = self.line();
        output::run(self).with_context(|| format!("cannot run `{line}`"))
    }

    /// Runs the program and returns its output.
    ///
    /// # Errors
    /// If the program fails or exceeds its deadline. The error contains the end of the output.
    pub(crate) fn succeed(self) -> Result<String> {
        let (line, deadline, output) = (self.line(), self.deadline, self.output);
        let ended = self.run()?;
        if ended.success() {
            return Ok(ended.text);
        }
        let how = match ended.status {
            Some(status) => format!("ended with {status}"),
            None => format!("timed out after {} s", deadline.as_secs()),
        };
        let tail = output::tail(&ended.text, 40);
        if tail.is_empty() || output == Output::CapturedAndPrinted {
            bail!("`{line}` {how}");
        }
        bail!("`{line}` {how}; end of its output:\n{tail}");
    }

    /// Returns the command line, without the directory of the program.
    fn line(&self) -> String {
        std::iter::once(base_name(self.command.get_program()))
            .chain(self.command.get_args().map(|arg| arg.to_string_lossy().into_owned()))
            .collect::<Vec<_>>()
            .join(" ")
    }
}

/// Returns `PATH` with these folders first.
pub(crate) fn path_with(folders: impl IntoIterator<Item = PathBuf>) -> Result<OsString> {
    let system = env::var_os("PATH").unwrap_or_default();
    Ok(env::join_paths(folders.into_iter().chain(env::split_paths(&system)))?)
}

fn base_name(program: &OsStr) -> String {
    Path::new(program).file_name().unwrap_or(program).to_string_lossy().into_owned()
}

// The tests use a POSIX shell.
#[cfg(all(test, unix))]
mod tests;
