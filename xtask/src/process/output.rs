//! Runs a program: captures its output, prints status lines and enforces the deadline.

use std::io::{self, BufRead as _, BufReader, PipeReader};
use std::sync::mpsc::{self, Receiver, RecvTimeoutError, Sender};
use std::thread;
use std::time::Duration;

use super::groups::Group;
use super::{Output, Program, ProgramResult};
use crate::log;

/// Interval between status lines.
const HEARTBEAT: Duration = Duration::from_secs(10);
/// Interval between checks of the deadline.
const POLL_INTERVAL: Duration = Duration::from_millis(50);

pub(super) fn run(program: Program) -> io::Result<ProgramResult> {
    let Program { mut command, label, deadline, output } = program;
    let (sender, lines) = mpsc::channel();
    if output == Output::Inherited {
        drop(sender);
    } else {
        let (reader, writer) = io::pipe()?;
        command.stdout(writer.try_clone()?).stderr(writer);
        read_lines(reader, sender);
    }
    let mut group = Group::start(command)?;

    let watch = log::Stopwatch::start();
    let mut text = String::new();
    let print = output == Output::CapturedAndPrinted;
    let mut next_beat = HEARTBEAT;
    let status = loop {
        if !receive(&lines, &mut text, print) {
            thread::sleep(POLL_INTERVAL);
        }
        if let Some(status) = group.leader.try_wait()? {
            break Some(status);
        }
        let elapsed = watch.elapsed();
        if elapsed >= deadline {
            group.end();
            break None;
        }
        if output == Output::Heartbeat && elapsed >= next_beat {
            // Lines of JSON are for programs.
            let last = text.lines().rev().find(|line| !line.trim().is_empty() && !line.starts_with('{'));
            log::heartbeat(&label, elapsed, last.unwrap_or_default().trim());
            next_beat = elapsed + HEARTBEAT;
        }
    };
    // Remaining processes would keep the pipe open. After their end, reads the rest of the output,
    // for at most two seconds.
    group.kill_remaining();
    let _ = (0..40).find(|_| !receive(&lines, &mut text, print));
    Ok(ProgramResult { status, text })
}

/// Appends the received lines to `text`. Waits for the first one, for at most [`POLL_INTERVAL`].
/// Returns false if there can be no more lines.
fn receive(lines: &Receiver<String>, text: &mut String, print: bool) -> bool {
    let first = lines.recv_timeout(POLL_INTERVAL);
    let is_open = first != Err(RecvTimeoutError::Disconnected);
    for line in first.into_iter().chain(lines.try_iter()) {
        if print {
            log::line(&line);
        }
        text.push_str(&line);
        text.push('\n');
    }
    is_open
}

fn read_lines(stream: PipeReader, lines: Sender<String>) {
    #[expect(clippy::disallowed_methods, reason = "reads while the program runs, outside any simulation")]
    thread::spawn(move || {
        for line in BufReader::new(stream).split(b'\n').map_while(Result::ok) {
            if lines.send(String::from_utf8_lossy(&line).into_owned()).is_err() {
                return;
            }
        }
    });
}

/// Returns the last lines of a text, indented for an error message.
pub(super) fn tail(text: &str, lines: usize) -> String {
    let all: Vec<&str> = text.trim_end().lines().collect();
    all[all.len().saturating_sub(lines)..]
        .iter()
        .map(|line| format!("    {line}"))
        .collect::<Vec<_>>()
        .join("\n")
}
