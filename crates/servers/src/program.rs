//! A program with all that is needed to start it again.

use std::ffi::OsString;
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{ChildStderr, ChildStdin, ChildStdout, Command, ExitStatus, Stdio};
use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use nix::sys::signal::Signal;
use process_wrap::std::{ChildWrapper, CommandWrap, ProcessGroup};

/// Time between two signals to a program that does not stop, and the number of them before it is killed.
const STOP_INTERVAL: Duration = Duration::from_millis(20);
const STOP_ATTEMPTS: u32 = 250;

/// A server or a client. Signals reach its children too, and it stops when the value is dropped.
pub struct Program {
    /// Name in errors.
    pub name: String,
    /// Path of the program, and its arguments.
    pub arguments: Vec<OsString>,
    /// Folder in which the program runs. The file `log` in it has its output.
    pub folder: PathBuf,
    /// Command that runs the program in a namespace.
    launcher: Vec<OsString>,
    /// Changes of the environment; `None` removes a variable.
    variables: Vec<(OsString, Option<OsString>)>,
    is_in_current_folder: bool,
    ends_with_thread: bool,
    stop_signal: Signal,
    child: Option<Box<dyn ChildWrapper>>,
}

/// Standard streams of a running program.
#[derive(Debug)]
pub struct Pipes {
    pub input: ChildStdin,
    pub output: ChildStdout,
    /// `None` if errors go to the log.
    pub errors: Option<ChildStderr>,
}

impl Program {
    /// Describes a program. On Linux, it ends with the thread that starts it, even if that is killed.
    pub fn new(name: &str, path: impl Into<OsString>, folder: &Path) -> Self {
        Self {
            name: name.to_owned(),
            arguments: vec![path.into()],
            folder: folder.to_owned(),
            launcher: Vec::new(),
            variables: Vec::new(),
            is_in_current_folder: false,
            ends_with_thread: true,
            stop_signal: Signal::SIGKILL,
            child: None,
        }
    }

    pub fn args<S: Into<OsString>>(mut self, arguments: impl IntoIterator<Item = S>) -> Self {
        self.arguments.extend(arguments.into_iter().map(Into::into));
        self
    }

    pub fn variable(mut self, name: impl Into<OsString>, value: impl Into<OsString>) -> Self {
        self.variables.push((name.into(), Some(value.into())));
        self
    }

    /// Hides the variables of this process whose names start with `prefix`.
    pub fn without_variables(mut self, prefix: &str) -> Self {
        let names = std::env::vars_os().map(|(name, _)| name);
        let hidden = names.filter(|name| name.as_encoded_bytes().starts_with(prefix.as_bytes()));
        self.variables.extend(hidden.map(|name| (name, None)));
        self
    }

    /// Runs the program by way of a command such as `nsenter`, which must replace itself with it.
    pub fn through<S: Into<OsString>>(mut self, launcher: impl IntoIterator<Item = S>) -> Self {
        self.launcher.splice(0..0, launcher.into_iter().map(Into::into));
        self
    }

    /// Runs the program as an ordinary user.
    pub fn without_root(self) -> Self {
        if !nix::unistd::geteuid().is_root() {
            return self;
        }
        self.through(["unshare", "--user", "--map-user=1000", "--map-group=1000", "--"])
    }

    /// Runs the program in the current folder, and passes its errors on instead of logging them.
    pub fn like_shell(mut self) -> Self {
        self.is_in_current_folder = true;
        self
    }

    /// Lets the program continue when the thread that has started it ends.
    pub fn outliving_thread(mut self) -> Self {
        self.ends_with_thread = false;
        self
    }

    /// Sets the signal for [`Self::stop`]. The program must accept it more than once.
    pub(crate) fn stopped_by(mut self, signal: Signal) -> Self {
        self.stop_signal = signal;
        self
    }

    /// Returns the command, without standard input.
    pub fn command(&self) -> Command {
        let mut words = self.launcher.iter().chain(&self.arguments);
        let mut command = Command::new(words.next().expect("a program has a path"));
        command.args(words).stdin(Stdio::null());
        for (name, value) in &self.variables {
            match value {
                Some(value) => command.env(name, value),
                None => command.env_remove(name),
            };
        }
        if !self.is_in_current_folder {
            command.current_dir(&self.folder);
        }
        command
    }

    fn log_file(&self) -> Result<File> {
        Ok(File::options().create(true).append(true).open(self.folder.join("log"))?)
    }

    fn spawn(&mut self, command: Command) -> Result<&mut Box<dyn ChildWrapper>> {
        self.kill();
        let mut command = CommandWrap::from(command);
        command.wrap(ProcessGroup::leader());
        if self.ends_with_thread {
            #[cfg(target_os = "linux")]
            command.wrap(process_wrap::std::PropagateThreadDeath::default());
        }
        let child = command.spawn().with_context(|| format!("cannot start {}", self.name))?;
        Ok(self.child.insert(child))
    }

    /// Starts the program, or starts it again.
    pub fn start(&mut self) -> Result<()> {
        let mut command = self.command();
        command.stdout(self.log_file()?).stderr(self.log_file()?);
        self.spawn(command).map(drop)
    }

    /// Starts the program, and returns its standard streams.
    pub fn start_with_pipes(&mut self) -> Result<Pipes> {
        let mut command = self.command();
        command.stdin(Stdio::piped()).stdout(Stdio::piped());
        command.stderr(if self.is_in_current_folder { Stdio::piped() } else { self.log_file()?.into() });
        let child = self.spawn(command)?;
        let (input, output) = child.stdin().take().zip(child.stdout().take()).context("no pipes")?;
        Ok(Pipes { input, output, errors: child.stderr().take() })
    }

    /// Runs the program to its end, and fails unless it succeeds.
    pub fn complete(&mut self) -> Result<()> {
        self.start()?;
        ensure!(
            self.wait().is_some_and(|status| status.success()),
            "{} failed{}",
            self.name,
            self.last_words()
        );
        Ok(())
    }

    /// Returns the ID of the process, unless the program is not started, or was stopped or awaited.
    pub fn id(&self) -> Option<u32> {
        self.child.as_ref().map(|child| child.id())
    }

    pub fn signal(&self, signal: Signal) {
        if let Some(child) = &self.child {
            let _ = child.signal(signal as i32); // It fails if all processes have ended.
        }
    }

    pub fn pause(&self) {
        self.signal(Signal::SIGSTOP);
    }

    pub fn resume(&self) {
        self.signal(Signal::SIGCONT);
    }

    /// Kills the program. The system closes its connections.
    pub fn kill(&mut self) {
        self.signal(Signal::SIGKILL);
        self.wait();
    }

    /// Stops the program so that it leaves nothing outside its folder. Kills it if it has not ended after 5 s.
    pub fn stop(&mut self) {
        // A shell starts background jobs with SIGQUIT ignored, so a program misses it until it has its own handler.
        let attempts = if self.stop_signal == Signal::SIGKILL { 0 } else { STOP_ATTEMPTS };
        for _ in 0..attempts {
            self.signal(self.stop_signal);
            self.resume();
            if self.child.as_mut().is_none_or(|child| !matches!(child.try_wait(), Ok(None))) {
                break;
            }
            std::thread::sleep(STOP_INTERVAL);
        }
        self.kill();
    }

    /// Waits until the program has ended.
    pub fn wait(&mut self) -> Option<ExitStatus> {
        self.child.take()?.wait().ok()
    }

    /// Returns the result of the program if it has ended by itself.
    pub fn result(&mut self) -> Option<ExitStatus> {
        self.child.as_mut()?.try_wait().ok().flatten()
    }

    /// Fails if the program has ended by itself.
    pub fn check(&mut self) -> Result<()> {
        match self.result() {
            Some(status) => bail!("{} has ended ({status}){}", self.name, self.last_words()),
            None => Ok(()),
        }
    }

    /// Returns the output of the program so far.
    pub fn log(&self) -> String {
        String::from_utf8_lossy(&fs::read(self.folder.join("log")).unwrap_or_default()).into_owned()
    }

    /// Returns the last lines of the output after a colon; nothing if there is no output.
    fn last_words(&self) -> String {
        let log = self.log();
        let lines: Vec<&str> = log.lines().filter(|line| !line.trim().is_empty()).collect();
        let last = lines[lines.len().saturating_sub(3)..].join("\n");
        if last.is_empty() { last } else { format!(": {last}") }
    }
}

impl Drop for Program {
    fn drop(&mut self) {
        self.stop();
    }
}

#[cfg(test)]
mod tests {
    use std::io::{BufRead as _, BufReader, Read as _};

    use super::*;

    /// The output ends only when the child of the shell has ended too.
    #[test]
    fn a_program_ends_with_its_children() {
        let program = Program::new("shell", "sh", Path::new(".")).like_shell();
        let mut program = program.args(["-c", "sleep 600 & echo started; wait"]);
        let mut output = BufReader::new(program.start_with_pipes().unwrap().output);
        output.read_line(&mut String::new()).unwrap();
        program.pause();
        drop(program);
        assert_eq!(output.read_to_end(&mut Vec::new()).unwrap(), 0);
    }

    /// Stops a script that ignores its signal at first, and returns its further output.
    fn stopped(script: &str) -> String {
        let program = Program::new("shell", "sh", Path::new(".")).like_shell().stopped_by(Signal::SIGTERM);
        let mut program =
            program.args(["-c", &format!("trap '' TERM; exec 2>/dev/null; echo started; {script}")]);
        let mut output = BufReader::new(program.start_with_pipes().unwrap().output);
        output.read_line(&mut String::new()).unwrap();
        program.stop();
        std::io::read_to_string(output).unwrap()
    }

    #[test]
    fn a_program_that_misses_its_signal_gets_it_again() {
        assert_eq!(
            stopped("sleep 0.3; trap 'trap \"\" TERM; echo orderly; exit' TERM; while :; do sleep 1; done"),
            "orderly\n"
        );
    }

    #[test]
    fn a_program_that_ignores_its_signal_is_killed() {
        assert_eq!(stopped("sleep 60; echo survived"), "");
    }

    #[test]
    fn variables_are_added_and_hidden() {
        let program = Program::new("env", "env", Path::new(".")).without_variables("CARGO_");
        let output = program.variable("CARGO_KEPT", "1").command().output().unwrap().stdout;
        let output = String::from_utf8_lossy(&output);
        let kept: Vec<&str> = output.lines().filter(|line| line.starts_with("CARGO_")).collect();
        assert_eq!(kept, ["CARGO_KEPT=1"]);
    }
}
