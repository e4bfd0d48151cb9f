//! Processes of the run: the servers that this program starts, and the workers.

use std::ffi::OsString;
use std::fs::{self, File};
use std::hash::{BuildHasher as _, RandomState};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::process::{ExitStatus, Stdio};
use std::sync::{LazyLock, OnceLock};

use anyhow::{Context as _, Result, bail, ensure};
use nix::sys::signal::{Signal, killpg};
use nix::unistd::Pid;
use tokio::process::{Child, ChildStdin, ChildStdout, Command};

/// Returns the path of a program, or an error that says where to get it.
pub(crate) fn find(program: &str, install: &str) -> Result<PathBuf> {
    let found = which::which(program).ok().or_else(|| {
        // Debian keeps the programs of PostgreSQL outside of PATH.
        let versions = fs::read_dir("/usr/lib/postgresql").ok()?;
        let mut programs: Vec<PathBuf> =
            versions.flatten().map(|version| version.path().join("bin").join(program)).collect();
        programs.retain(|program| program.is_file());
        programs.sort();
        programs.pop()
    });
    found.with_context(|| {
        format!(
            "`{program}` is not installed: it is not in PATH. Install it ({install}), or use a running server with --endpoint"
        )
    })
}

/// Returns a loopback address for a server that starts soon.
///
/// A closed connection keeps the port in the state `TIME_WAIT`, for a minute on Linux. Meanwhile the system
/// does not choose the port for another socket. The servers can bind it, because they set `SO_REUSEADDR`.
pub(crate) fn reserve_address() -> Result<SocketAddr> {
    let listener = TcpListener::bind("127.0.0.1:0").context("no free port")?;
    let address = listener.local_addr()?;
    let _client = TcpStream::connect(address)?;
    drop(listener.accept()?); // The side that closes first enters TIME_WAIT.
    Ok(address)
}

/// Returns the folder for the data of the run, which [`delete_data`] deletes.
pub(crate) fn data() -> Result<&'static Path> {
    static DATA: OnceLock<tempfile::TempDir> = OnceLock::new();
    if DATA.get().is_none() {
        let _ = DATA.set(tempfile::Builder::new().prefix("fencepost-").tempdir()?);
    }
    Ok(DATA.get().context("no folder for data")?.path())
}

/// Returns the name of the run in servers that other runs use as well.
pub(crate) fn run_name() -> &'static str {
    static NAME: LazyLock<String> =
        LazyLock::new(|| format!("fencepost_{:x}", RandomState::new().hash_one(())));
    &NAME
}

/// Deletes the data of the run. Processes that were killed can still write for a moment.
pub(crate) async fn delete_data() {
    let Ok(data) = data() else { return };
    for _ in 0..100 {
        if fs::remove_dir_all(data).is_ok() {
            return;
        }
        tokio::time::sleep(std::time::Duration::from_millis(20)).await;
    }
    eprintln!("{} could not be deleted", data.display());
}

/// Creates a folder for the data of a process.
pub(crate) fn folder(name: &str) -> Result<PathBuf> {
    let folder = data()?.join(name);
    fs::create_dir_all(&folder)?;
    Ok(folder)
}

/// A program with all that is needed to start it again.
pub(crate) struct Program {
    pub(crate) name: String,
    arguments: Vec<OsString>,
    variables: Vec<(String, String)>,
    folder: PathBuf,
    /// True for a command of the user: it runs in the current folder, and its errors are shown.
    is_command: bool,
    pub(crate) child: Option<Child>,
    /// Group of the process and the processes that it starts.
    group: Option<Pid>,
}

impl Program {
    pub(crate) fn new(name: &str, program: &Path, folder: &Path) -> Self {
        let arguments = vec![program.into()];
        let variables = Vec::new();
        Self {
            name: name.to_owned(),
            arguments,
            variables,
            folder: folder.to_owned(),
            is_command: false,
            child: None,
            group: None,
        }
    }

    pub(crate) fn args<S: Into<OsString>>(mut self, arguments: impl IntoIterator<Item = S>) -> Self {
        self.arguments.extend(arguments.into_iter().map(Into::into));
        self
    }

    pub(crate) fn variables(mut self, variables: Vec<(String, String)>) -> Self {
        self.variables.extend(variables);
        self
    }

    /// Runs the program in the current folder, and shows its errors, as a shell does.
    pub(crate) fn like_shell(mut self) -> Self {
        self.is_command = true;
        self
    }

    /// Runs the program as an ordinary user. PostgreSQL refuses to run as root.
    pub(crate) fn without_root(mut self) -> Self {
        if nix::unistd::geteuid().is_root() {
            let user = ["unshare", "--user", "--map-user=1000", "--map-group=1000", "--"];
            self.arguments.splice(0..0, user.map(OsString::from));
        }
        self
    }

    /// Returns the command. Its process ends with this program, even if that is killed.
    fn command(&self) -> Command {
        let mut arguments = self.arguments.iter();
        let mut command = if cfg!(target_os = "linux") && which::which("setpriv").is_ok() {
            let mut command = Command::new("setpriv");
            command.args(["--pdeathsig", "KILL", "--"]);
            command
        } else {
            Command::new(arguments.next().expect("a program has a path"))
        };
        command.args(arguments).envs(self.variables.iter().cloned()).stdin(Stdio::null());
        if !self.is_command {
            command.current_dir(&self.folder);
        }
        command.process_group(0).kill_on_drop(true);
        command
    }

    fn log(&self) -> Result<File> {
        Ok(File::options().create(true).append(true).open(self.folder.join("log"))?)
    }

    /// Starts the program, or starts it again. Its output goes to a file.
    pub(crate) fn start(&mut self) -> Result<()> {
        let log = self.log()?;
        let mut command = self.command();
        command.stdout(log.try_clone()?).stderr(log);
        let child = command.spawn().with_context(|| format!("cannot start {}", self.name))?;
        self.started(child);
        Ok(())
    }

    /// Starts the program, and returns its standard input and output.
    pub(crate) fn start_with_pipes(&mut self) -> Result<(ChildStdin, ChildStdout)> {
        let mut command = self.command();
        command.stdin(Stdio::piped()).stdout(Stdio::piped());
        command.stderr(if self.is_command { Stdio::inherit() } else { self.log()?.into() });
        let mut child = command.spawn().with_context(|| format!("cannot start {}", self.name))?;
        let pipes = child.stdin.take().zip(child.stdout.take()).context("no pipes")?;
        self.started(child);
        Ok(pipes)
    }

    fn started(&mut self, child: Child) {
        self.group = child.id().map(|id| Pid::from_raw(id as i32));
        self.child = Some(child);
    }

    /// Kills the program. It counts as stopped until it is started again.
    pub(crate) fn kill(&mut self) {
        self.signal(Signal::SIGKILL);
        self.child = None;
    }

    /// Runs the program to its end.
    pub(crate) fn complete(self) -> Result<()> {
        let log = self.log()?;
        let mut command = self.command();
        command.stdout(log.try_clone()?).stderr(log);
        let status = command.as_std_mut().status().with_context(|| format!("cannot start {}", self.name))?;
        ensure!(status.success(), "{} failed{}", self.name, self.last_words());
        Ok(())
    }

    /// Returns the result of the program if it has ended.
    pub(crate) fn result(&mut self) -> Option<ExitStatus> {
        self.child.as_mut()?.try_wait().ok().flatten()
    }

    /// Fails if the program has ended.
    pub(crate) fn check(&mut self) -> Result<()> {
        match self.result() {
            Some(status) => bail!("{} has ended ({status}){}", self.name, self.last_words()),
            None => Ok(()),
        }
    }

    /// Returns the last lines of the program's output after a colon; nothing if there is no output.
    fn last_words(&self) -> String {
        let log = fs::read_to_string(self.folder.join("log")).unwrap_or_default();
        let lines: Vec<&str> = log.lines().filter(|line| !line.trim().is_empty()).collect();
        let last = lines[lines.len().saturating_sub(3)..].join("\n");
        if last.is_empty() { last } else { format!(": {last}") }
    }

    pub(crate) fn signal(&self, signal: Signal) {
        if let Some(group) = self.group {
            let _ = killpg(group, signal);
        }
    }
}

impl Drop for Program {
    fn drop(&mut self) {
        self.signal(Signal::SIGKILL);
    }
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    /// Linux chooses from about 7,000 ports. Without the reservation, about 17 of 500 are chosen twice.
    #[test]
    fn reserved_addresses_differ_and_can_be_bound() {
        let addresses: BTreeSet<SocketAddr> = (0..500).map(|_| reserve_address().unwrap()).collect();
        assert_eq!(addresses.len(), 500);
        for address in addresses {
            TcpListener::bind(address).unwrap();
        }
    }
}
