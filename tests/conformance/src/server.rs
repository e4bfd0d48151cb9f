//! Processes of real servers and clients.

use std::fs::{self, File};
use std::io::{BufRead as _, BufReader};
use std::os::unix::fs::FileExt as _;
use std::path::PathBuf;
use std::process::{Child, ChildStdout, Command, Stdio};
use std::sync::atomic::{AtomicU32, Ordering};

use anyhow::{Context as _, Result, ensure};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

use crate::network::Host;

/// Folder with the installed programs.
pub(crate) fn installed(path: &str) -> String {
    let folder = std::env::var("FENCEPOST_SERVERS").unwrap_or_else(|_| "servers".into());
    format!("{folder}/{path}")
}

/// Folder with the data of all servers.
fn data() -> Result<PathBuf> {
    let data =
        std::env::var_os("FENCEPOST_RUN").context("start this program with `cargo xtask conformance`")?;
    Ok(data.into())
}

/// Deletes the data of all servers. They must have ended.
pub(crate) fn delete_folders() -> Result<()> {
    for entry in fs::read_dir(data()?)? {
        fs::remove_dir_all(entry?.path())?;
    }
    Ok(())
}

/// Creates an empty folder for the data of a server.
pub(crate) fn folder() -> Result<PathBuf> {
    static FOLDERS: AtomicU32 = AtomicU32::new(0);
    let path = data()?.join(FOLDERS.fetch_add(1, Ordering::Relaxed).to_string());
    fs::create_dir_all(&path)?;
    Ok(path)
}

/// A program on a host, with all that is needed to start it again.
pub(crate) struct Server {
    pub(crate) host: Host,
    pub(crate) arguments: Vec<String>,
    environment: Vec<(String, String)>,
    pub(crate) folder: PathBuf,
    process: Option<Child>,
}

impl Server {
    /// Describes a program that is not started yet. The first argument is its path.
    pub(crate) fn new<S: Into<String>>(host: &Host, arguments: impl IntoIterator<Item = S>) -> Result<Self> {
        let arguments = arguments.into_iter().map(Into::into).collect();
        let folder = folder()?;
        Ok(Self { host: host.clone(), arguments, environment: Vec::new(), folder, process: None })
    }

    pub(crate) fn variable(mut self, name: &str, value: impl Into<String>) -> Self {
        self.environment.push((name.into(), value.into()));
        self
    }

    pub(crate) fn command(&self) -> Command {
        let mut command = self.host.command(&self.arguments[0]);
        command.args(&self.arguments[1..]).envs(self.environment.iter().cloned());
        command.current_dir(&self.folder).stdin(Stdio::null());
        command
    }

    /// Starts the program, or starts it again. Its output goes to `log`.
    pub(crate) fn start(&mut self) -> Result<()> {
        self.kill();
        let log = File::options().create(true).append(true).open(self.folder.join("log"))?;
        let mut command = self.command();
        command.stdout(log.try_clone()?).stderr(log);
        self.process = Some(command.spawn().with_context(|| format!("cannot start {}", self.arguments[0]))?);
        Ok(())
    }

    /// Starts the program and returns its standard output.
    pub(crate) fn start_reading(&mut self) -> Result<BufReader<ChildStdout>> {
        let log = File::options().create(true).append(true).open(self.folder.join("log"))?;
        let mut process = self.command().stdout(Stdio::piped()).stderr(log).spawn()?;
        let output = process.stdout.take().context("the output is a pipe")?;
        self.process = Some(process);
        Ok(BufReader::new(output))
    }

    /// Returns the id of the program's process.
    pub(crate) fn id(&self) -> Result<u32> {
        Ok(self.process.as_ref().context("the program does not run")?.id())
    }

    pub(crate) fn signal(&self, signal: Signal) {
        if let Some(process) = &self.process {
            let _ = kill(Pid::from_raw(process.id() as i32), signal);
        }
    }
    pub(crate) fn pause(&self) {
        self.signal(Signal::SIGSTOP);
    }
    pub(crate) fn resume(&self) {
        self.signal(Signal::SIGCONT);
    }
    /// Kills the program. Its host closes the connections.
    pub(crate) fn kill(&mut self) {
        self.signal(Signal::SIGKILL);
        self.wait();
    }
    /// Waits until the program has ended.
    pub(crate) fn wait(&mut self) {
        if let Some(mut process) = self.process.take() {
            let _ = process.wait();
        }
    }
    pub(crate) fn has_ended(&mut self) -> bool {
        self.process.as_mut().is_none_or(|process| process.try_wait().is_ok_and(|status| status.is_some()))
    }
    pub(crate) fn log(&self) -> String {
        fs::read_to_string(self.folder.join("log")).unwrap_or_default()
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        self.kill();
    }
}

/// Reads one line, without its end.
pub(crate) fn line(output: &mut BufReader<ChildStdout>) -> Result<String> {
    let mut line = String::new();
    output.read_line(&mut line)?;
    Ok(line.trim_end().to_owned())
}

/// Runs a program to its end. Its error output becomes the error.
pub(crate) fn complete(command: &mut Command) -> Result<()> {
    let name = command.get_program().to_string_lossy().into_owned();
    let output = command.output().with_context(|| format!("cannot start {name}"))?;
    let arguments: Vec<_> = command.get_args().map(|argument| argument.to_string_lossy()).collect();
    let problem = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.success(), "`{name} {}`: {}", arguments.join(" "), problem.trim());
    Ok(())
}

/// A wall clock that only one process sees, by way of `clock.c`.
pub(crate) struct Clock(PathBuf);

impl Clock {
    pub(crate) fn new() -> Result<Self> {
        let path = folder()?.join("clock");
        fs::write(&path, [0; 8])?;
        Ok(Self(path))
    }

    /// Makes a server use the clock.
    pub(crate) fn of(&self, server: Server) -> Server {
        let path = self.0.to_string_lossy();
        server.variable("LD_PRELOAD", installed("clock.so")).variable("CLOCK_FILE", path)
    }

    /// Sets the clock ahead or back by this number of seconds.
    pub(crate) fn jump(&self, seconds: i64) -> Result<()> {
        let file = File::options().write(true).open(&self.0)?;
        Ok(file.write_all_at(&(seconds * 1_000_000).to_le_bytes(), 0)?)
    }
}
