//! Makes and runs the scripts of the tab *Code*, for the tests with and without servers.

use std::path::Path;
use std::process::Command;

use document::Document;

/// Result of a script.
#[derive(Debug)]
pub(crate) struct Ran {
    pub(crate) succeeded: bool,
    /// Standard output and standard error.
    pub(crate) text: String,
}

impl Ran {
    pub(crate) fn of(command: &mut Command) -> Self {
        let output = command.env("LC_ALL", "C").output().unwrap();
        let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
        Self { succeeded: output.status.success(), text }
    }
}

pub(crate) fn bash(folder: &Path, script: &str) -> Command {
    let mut bash = Command::new("bash");
    bash.args(["-c", script]).current_dir(folder);
    bash
}

/// Returns a document with these keys of its lock and of its store.
pub(crate) fn document(lock: &str, store: &str) -> Document {
    let text = format!(
        "version = 1\ntitle = 'Code'\nduration = '1m'\nlock = {{ {lock} }}\n\
         store = [{{ name = 'billing', {store} }}]\n\
         worker = [{{ name = 'A', program = [{{ acquire = 'job' }}] }}]\n"
    );
    Document::parse(&text).unwrap()
}

/// Returns the code for the lock service, or for the store if the service has none.
pub(crate) fn sample(lock: &str, store: &str) -> String {
    scenario::code::code(&document(lock, &format!("kind = '{store}'")).scenario().unwrap()).remove(0).text
}

pub(crate) fn store(kind: &str) -> String {
    sample("kind = 'lab'", kind)
}

#[track_caller]
pub(crate) fn prints(ran: &Ran, line: &str) {
    assert!(ran.succeeded && ran.text.lines().any(|found| found == line), "no `{line}`: {ran:?}");
}

/// Checks that a script fails before it prints `working`.
#[track_caller]
pub(crate) fn stops(ran: &Ran, reason: &str) {
    assert!(!ran.succeeded && !ran.text.contains("working") && ran.text.contains(reason), "{ran:?}");
}
