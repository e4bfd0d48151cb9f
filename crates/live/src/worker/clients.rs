//! The processes that use the servers: workers, sweepers and others, each behind proxies of its own.

use std::cell::Cell;
use std::rc::Rc;
use std::time::Duration;

use anyhow::{Result, bail, ensure};
use document::model::{Scenario, Step, Worker};
use kernel::ProcessId;
use servers::Program;
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader, Lines};
use tokio::process::{ChildStderr, ChildStdin, ChildStdout};
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender};
use tokio::task::spawn_local;
use tokio::time::{sleep, timeout};

use super::own::{self, OwnWorker};
use super::role::{self, READY, Role};
use crate::backend;
use crate::machine::secrets::tell;
use crate::machine::{clock, data};
use crate::recording::{Entry, Event, Work, failures};

/// Maximum time until one of our processes is connected.
const CONNECT_MAX: Duration = Duration::from_secs(60);
/// Maximum time until the first event of a command.
const SILENT_MAX: Duration = Duration::from_secs(30);

/// Reading of the monotonic clock at the start of the run; 0 before the start.
pub(crate) type Start = Rc<Cell<u64>>;

/// A process that uses the servers.
pub(crate) struct Client {
    pub(crate) process: ProcessId,
    pub(crate) role: Role,
    /// Command that takes the role, with its task.
    pub(crate) own: Option<(OwnWorker, Work)>,
    /// Name of a command's lock, as it gives it to its library.
    pub(crate) lock: String,
    /// Time in microseconds at which a command starts. Our own processes start before the run.
    starts: u64,
    pub(crate) program: Option<Program>,
    /// True if a command has ended by itself. Its children may still run.
    has_ended: bool,
    /// True if a fault has asked the process to stop.
    pub(crate) may_end: bool,
    /// Standard input. Our own processes end with it.
    input: Option<ChildStdin>,
}

impl Client {
    /// Describes a process of the scenario. `command` takes the role of a worker.
    pub(crate) fn new(
        process: ProcessId,
        role: Role,
        command: Option<&OwnWorker>,
        scenario: &Scenario,
    ) -> Result<Self> {
        let worker = scenario.worker.iter().find(|worker| worker.name == role.name);
        let own = worker.zip(command).map(|(worker, command)| (command.clone(), work(worker, scenario)));
        let prefix = backend::of(&scenario.lock)?.prefix();
        Ok(Self {
            process,
            role,
            lock: own.as_ref().map_or_else(String::new, |(_, work)| format!("{prefix}{}", work.lock)),
            own,
            starts: worker.and_then(|worker| worker.start).map_or(0, |start| start.0.as_micros()),
            program: None,
            has_ended: false,
            may_end: false,
            input: None,
        })
    }

    /// Returns true if the process must start now: one of ours before the run, a command at its time.
    pub(crate) fn is_due(&self, now: u64) -> bool {
        self.program.is_none() && (self.own.is_none() || self.starts <= now)
    }

    /// Starts the process. One of ours connects to its servers and waits for [`Self::begin`].
    pub(crate) async fn spawn(
        &mut self,
        now: u64,
        start: &Start,
        events: &UnboundedSender<Entry>,
    ) -> Result<()> {
        let name = self.role.name.clone();
        self.has_ended = false;
        if let Some((command, work)) = &self.own {
            let pipes =
                self.program.insert(command.program(&self.role, work, &self.lock)?).start_with_pipes()?;
            let _ = events.send(Entry { at: now, what: Event::Started { worker: name.clone() } });
            spawn_local(own::read(ChildStdout::from_std(pipes.output)?, name, start.clone(), events.clone()));
            if let Some(errors) = pipes.errors {
                spawn_local(own::show_errors(ChildStderr::from_std(errors)?));
            }
            return Ok(());
        }
        let mut program =
            Program::new(&name, std::env::current_exe()?, &data::folder(&name)?).args([role::COMMAND]);
        let pipes = program.start_with_pipes()?;
        let (mut input, output) = (ChildStdin::from_std(pipes.input)?, ChildStdout::from_std(pipes.output)?);
        let program = self.program.insert(program);
        input.write_all(format!("{}\n", serde_json::to_string(&self.role)?).as_bytes()).await?;
        let mut lines = BufReader::new(output).lines();
        let first = timeout(CONNECT_MAX, lines.next_line()).await.ok().and_then(Result::ok).flatten();
        if first.as_deref() != Some(READY) {
            sleep(Duration::from_millis(100)).await; // Until its error output is complete.
            program.check()?;
            bail!("{name} cannot connect to the servers");
        }
        self.input = Some(input);
        spawn_local(read(lines, name, start.clone(), events.clone()));
        Ok(())
    }

    /// Tells one of our processes when the run has started or will start.
    pub(crate) async fn begin(&mut self, start: &Start) -> Result<()> {
        match &mut self.input {
            Some(input) => Ok(input.write_all(format!("{}\n", start.get()).as_bytes()).await?),
            None => Ok(()),
        }
    }

    pub(crate) fn is_running(&self) -> bool {
        !self.has_ended && self.program.as_ref().is_some_and(|program| program.id().is_some())
    }

    /// Notes the end of a command. Fails if one of our own processes has ended.
    pub(crate) fn check(&mut self, now: u64, events: &UnboundedSender<Entry>) -> Result<()> {
        let Some(program) = self.program.as_mut().filter(|_| !self.has_ended) else { return Ok(()) };
        if self.own.is_none() {
            return program.check();
        }
        let (Some(status), worker) = (program.result(), self.role.name.clone()) else { return Ok(()) };
        self.has_ended = true;
        // Whatever it believed, it can no longer act on it.
        let finishes = Event::Line(format!("{worker} finishes"));
        if !status.success() && !self.may_end {
            tell(format!("{worker} has ended ({status})"));
            let _ =
                events.send(Entry { at: now, what: Event::Failed { worker, status: status.to_string() } });
        }
        let _ = events.send(Entry { at: now, what: finishes });
        Ok(())
    }
}

/// Passes on the lines of one of our processes.
async fn read(
    mut lines: Lines<BufReader<ChildStdout>>,
    name: String,
    start: Start,
    events: UnboundedSender<Entry>,
) {
    while let Ok(Some(line)) = lines.next_line().await {
        if let Some(why) = failures::read(&line) {
            let what = Event::RequestFailed { worker: name.clone(), why: why.to_owned() };
            let _ = events.send(Entry { at: clock::monotonic().saturating_sub(start.get()), what });
        } else if let Some((at, line)) = line.split_once(' ')
            && let Ok(at) = at.parse()
        {
            let _ = events.send(Entry { at, what: Event::Line(line.to_owned()) });
        }
    }
}

/// Waits for the first event of a command, because an interpreter needs some time to start. Returns all
/// events so far.
pub(crate) async fn first_events(
    clients: &mut [Client],
    occurred: &mut UnboundedReceiver<Entry>,
    events: &UnboundedSender<Entry>,
) -> Result<Vec<Entry>> {
    let (mut entries, start) = (Vec::new(), clock::monotonic());
    let is_printed = |entry: &Entry| matches!(entry.what, Event::Reported { .. } | Event::Unreadable { .. });
    let mut has_told = false;
    while let Some(silent) = clients.iter().find(|client| client.own.is_some() && client.program.is_some())
        && !entries.iter().any(is_printed)
    {
        let (name, waited) = (&silent.role.name, Duration::from_micros(clock::monotonic() - start));
        // The last pass has read all that it printed.
        ensure!(
            !silent.has_ended,
            "{name} has ended without an event; print a line such as {{\"event\": \"acquired\"}}"
        );
        ensure!(
            waited < SILENT_MAX,
            "{name} printed no event within {} s; print a line such as {{\"event\": \"acquired\"}}",
            SILENT_MAX.as_secs()
        );
        if waited > SILENT_MAX / 6 && !std::mem::replace(&mut has_told, true) {
            tell(format!("Waiting for the first event of {name}, for example {{\"event\": \"acquired\"}}"));
        }
        clients.iter_mut().try_for_each(|client| client.check(0, events))?;
        sleep(Duration::from_millis(10)).await;
        entries.extend(std::iter::from_fn(|| occurred.try_recv().ok()));
    }
    Ok(entries)
}

/// Returns what a worker works on: its first lock, its first store, and the size of its writes.
fn work(worker: &Worker, scenario: &Scenario) -> Work {
    fn effects(steps: &[Step]) -> Option<u32> {
        steps.iter().find_map(|step| step.item_effects().or_else(|| effects(step.nested()?)))
    }
    let first = |names: Vec<&str>| names.first().copied().unwrap_or_default().to_owned();
    Work {
        lock: first(worker.locks()),
        store: first(worker.jobs().iter().map(|job| job.store).collect()),
        effects: worker.program.as_deref().and_then(effects).unwrap_or(1),
        ttl: scenario.lock_of(worker).ttl().0.as_micros(),
    }
}
