//! A worker: an application that runs a short program, which acquires locks and writes to stores.
//!
//! `program` defines the steps of a program, `run` and `second_acquire` execute them, `starts` starts them again, `task` handles
//! SIGTERM, and `store_requests` sends requests to stores. This module handles the inputs of the process.

mod interrupted_write;
mod lock_handle;
mod program;
mod run;
mod second_acquire;
mod starts;
mod store_requests;
mod task;
pub(crate) mod watchdog;

use std::rc::Rc;

use kernel::{EventName, Input, Mono, Now, Outbox, ProcessId, Rng, Span};
use locks::message_queue::Removal;
use locks::redis::reaper;
use locks::{ClientEvent, ClockReading, EndReason, GrantId, Key};
use stores::{Token, Version};

use self::interrupted_write::InterruptedWrite;
pub use self::lock_handle::LockHandle;
pub use self::lock_handle::ViaSidecar;
pub use self::program::Op;
use self::run::Waiting;
pub use self::second_acquire::SecondAcquire;
use self::starts::Starts;
pub use self::starts::{Restart, Schedule};
use self::task::Task;
use crate::clients::{client_of, first_request};
use crate::sidecar::SidecarMsg;
use crate::types::{Msg, SimTypes, Timer};

/// Timers of a worker's program.
#[derive(Clone, Copy, PartialEq, Eq, Debug, kernel::TraceText)]
pub enum WorkerTimer {
    /// The program continues.
    Step,
    /// A store has not answered in time.
    StoreTimeout,
    /// The worker sends its next heartbeat.
    Heartbeat,
    /// The worker tells Redis which jobs it runs.
    ReportJobs,
    /// The program obeys its signal to stop.
    Stop,
    /// The watchdog runs out.
    Watchdog,
}

/// Reaction of a worker to a lost lock or a rejected write.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum FailureAction {
    /// Stop the program.
    Stop,
    /// Start the program again from the first step.
    Restart,
    /// Continue the program.
    Ignore,
    /// Run the shutdown steps, then stop.
    ShutDown,
}

/// Reaction of a worker to a store that does not answer. The worker cannot know whether its write
/// was carried out.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TimeoutAction {
    /// Send the write again.
    Resend,
    /// Read the row first, and send the write again only if the row does not show the write.
    Look,
}

/// Configuration of a worker.
#[derive(Clone, Debug)]
pub struct WorkerConfig {
    /// Start time, on the worker's monotonic clock. With a schedule, on its wall clock.
    pub start: Span,
    pub schedule: Option<Schedule>,
    pub restart: Restart,
    /// Address from which the worker writes. Workers with the same address have the same number.
    pub address: u32,
    /// If true, writes carry the token of the worker's grant.
    pub send_token: bool,
    /// Timeout for a store's answer.
    pub store_timeout: Span,
    /// Reaction to a timeout.
    pub on_store_timeout: TimeoutAction,
    /// Reaction to a rejected write.
    pub on_rejected_write: FailureAction,
    /// Reaction to a lost lock.
    pub on_lock_loss: FailureAction,
    /// Time for which the program goes on before that reaction.
    pub stop_delay: Span,
    /// If true, a worker that is asked to stop releases its locks.
    pub release_on_terminate: bool,
    /// Lock clients, one for each lock that the program acquires.
    pub clients: Vec<Rc<locks::ClientConfig>>,
    /// True if a worker that is asked to stop finishes its current task first.
    pub finishes_task_after_sigterm: bool,
    pub second_acquire: SecondAcquire,
    /// Sidecar that runs the lock clients; `None` if they run in the worker's process.
    pub sidecar: Option<ProcessId>,
    /// True if that sidecar is a supervisor.
    pub is_supervised: bool,
    /// Time without a renewal after which a watchdog ends the work.
    pub watchdog: Option<Span>,
    /// Stores, each with the index of the client whose lock protects the store.
    pub protected_by: Vec<(ProcessId, usize)>,
    /// All stores, with their kinds. The kind determines the client library.
    pub stores: Vec<(ProcessId, stores::Kind)>,
    /// Stores in the lock's own database, each with the time between the statement that checks the grant and the one that
    /// writes. With zero, they are one transaction.
    pub database_stores: Vec<(ProcessId, Span)>,
    /// The store that is a table in a database with standbys, and the servers of that.
    pub table: Option<(ProcessId, Rc<[ProcessId]>)>,
    /// Journals, each with its nodes.
    pub journals: Vec<(ProcessId, Rc<[ProcessId]>)>,
    pub program: Rc<[Op]>,
    /// Steps to run before the worker stops, when it is asked to.
    pub shutdown: Rc<[Op]>,
    /// Sweepers that expect heartbeats, each with the interval.
    pub heartbeats: Vec<(ProcessId, Span)>,
    /// Redis servers in whose primary a reaper looks for the worker's running jobs.
    pub reports_jobs_to: Vec<ProcessId>,
}

/// Event that a worker records in the trace.
#[derive(Clone, Debug, PartialEq, kernel::TraceText)]
pub enum WorkerNote {
    /// The worker compared its clock with its stop time.
    Checked {
        /// True if the stop time has not passed.
        passed: bool,
        /// Stop time.
        stop: Option<ClockReading>,
    },
    /// The worker sent a request to a store.
    Requested {
        store: ProcessId,
        /// Request ID.
        id: u32,
        op: stores::Op,
        /// Grant that the worker relies on, even if the request carries no token.
        under: Option<GrantId>,
    },
    /// The worker started its shutdown steps.
    ShutsDown { why: StopReason },
    /// The worker stopped before the end of its program.
    Stopped { why: StopReason },
    /// The worker started its program again.
    Restarts { why: StopReason },
    /// The worker reached the end of its program.
    Finished,
    /// The schedule started the program.
    Starts {
        /// Number of starts that have passed during the previous run.
        left_out: u32,
        /// Number of the period whose work the run does. A recording can lack it.
        period: Option<u64>,
    },
    /// The worker acquired a lock that it held.
    AcquiredAgain {
        lock: Key,
        /// Number of releases that it takes to free the lock.
        count: u32,
    },
    /// The worker asked for a lock that it held, and waits.
    AwaitsOwnLock { lock: Key },
    /// The worker released one of several acquisitions, and so kept the lock.
    KeptLock {
        lock: Key,
        /// Number of releases that it still takes to free the lock.
        count: u32,
        /// True if no later step releases the lock.
        is_last: bool,
    },
}

/// Reason for which a worker stops or restarts its program.
#[derive(Clone, Copy, PartialEq, Eq, Debug, kernel::TraceText)]
pub enum StopReason {
    /// The lock client lost the lock.
    LostLock(EndReason),
    /// A store rejected the write.
    Rejected(stores::Rejection),
    /// A check found that the stop time had passed.
    StopTime,
    /// An operator asked the worker to stop.
    Terminated,
    /// Another worker holds the lock, and this one does not wait for it.
    Taken,
    /// The queue no longer has the message.
    Gone(Removal),
    /// The consumer has received its message again during its work.
    Prefetched,
    /// The worker asked for a lock that it held, and its client refused that.
    AlreadyHeld,
    /// No renewal has fed the watchdog in time.
    Watchdog,
}

impl WorkerNote {
    pub(crate) fn event_name(&self) -> Option<EventName> {
        let word = match self {
            Self::Checked { .. } => "checks",
            Self::Requested { op: stores::Op::Raise(_), .. } => "claims",
            Self::Requested { op: stores::Op::Write(..) | stores::Op::Part(..), .. } => "writes",
            Self::Requested { .. }
            | Self::Starts { .. }
            | Self::AcquiredAgain { .. }
            | Self::AwaitsOwnLock { .. }
            | Self::KeptLock { .. } => return None,
            Self::ShutsDown { .. } => "shuts down",
            Self::Stopped { .. } => "stops",
            Self::Restarts { .. } => "restarts",
            Self::Finished => "finishes",
        };
        Some(EventName(word))
    }
}

/// Creates a client for each journal. Their rounds are numbered after `first`.
fn journals(config: &WorkerConfig, first: u32) -> Vec<(ProcessId, stores::journal::Client)> {
    let client = |nodes: &Rc<[ProcessId]>| stores::journal::Client::new(nodes.clone(), first);
    config.journals.iter().map(|(store, nodes)| (*store, client(nodes))).collect()
}

/// Grant that a worker relies on.
#[derive(Clone, Copy, Debug)]
struct Grant {
    id: GrantId,
    /// Token of the grant, if the lock service issues tokens.
    token: Option<Token>,
    /// Number of releases that it takes to free the lock.
    count: u32,
}

/// A process that runs a program.
#[derive(Clone, Debug)]
pub struct Worker {
    config: Rc<WorkerConfig>,
    task: Task,
    clients: Vec<LockHandle>,
    /// Last grant of each lock. The worker still relies on the grant after its client has lost the
    /// lock.
    grants: Vec<Option<Grant>>,
    /// Reason for the shutdown, if the worker runs its shutdown steps instead of its program.
    shutdown: Option<StopReason>,
    interrupted_write: Option<InterruptedWrite>,
    /// Index of the current step.
    current_step: usize,
    /// Numbers of the first steps of the program and of the shutdown, up to the furthest one that the worker has begun.
    program_reached: usize,
    shutdown_reached: usize,
    /// Number of completed iterations of each loop.
    loop_counts: Vec<u32>,
    /// Number of items written to each store, as the worker knows it.
    progress: Vec<(ProcessId, u32)>,
    /// Number of effects of the next item that the worker has written.
    effects_written: u32,
    /// Last known version of each store that compares versions.
    versions: Vec<(ProcessId, Version)>,
    /// Client of each journal.
    journals: Vec<(ProcessId, stores::journal::Client)>,
    waiting: Waiting,
    starts: Starts,
    watchdog_due: Option<Mono>,
    /// Loss of a lock to which the current pass of the program has not reacted yet.
    pending_loss: Option<EndReason>,
    /// Number of steps since the last input.
    steps_in_turn: u32,
    /// Number of nested calls of `run`.
    nested: u32,
    next_id: u32,
    /// Connection number, for stores that bind claims to a connection.
    connection: u32,
    /// Index of the server that the worker takes for the primary of its table.
    primary: usize,
}

fn actions(ops: &[Op]) -> usize {
    ops.iter().filter(|op| op.is_action()).count()
}

impl Worker {
    pub fn new(config: Rc<WorkerConfig>) -> Self {
        let clients = config.clients.iter().map(|client| match config.sidecar {
            Some(sidecar) => LockHandle::ViaSidecar(ViaSidecar::new(sidecar, client.lock.clone())),
            None => LockHandle::Own(client.client(0)),
        });
        Self {
            clients: clients.collect(),
            grants: vec![None; config.clients.len()],
            shutdown: None,
            interrupted_write: None,
            current_step: 0,
            program_reached: 0,
            shutdown_reached: 0,
            loop_counts: vec![0; program::loops(&config.program).max(program::loops(&config.shutdown))],
            progress: Vec::new(),
            effects_written: 0,
            versions: Vec::new(),
            journals: journals(&config, 0),
            waiting: Waiting::Start,
            starts: Starts::default(),
            watchdog_due: None,
            pending_loss: None,
            steps_in_turn: 0,
            nested: 0,
            next_id: 0,
            connection: 0,
            primary: 0,
            config,
            task: Task::None,
        }
    }

    pub(crate) fn start(&self, mut rng: Rng) -> Self {
        let mut fresh = Self::new(self.config.clone());
        fresh.next_id = rng.below(1 << 30) as u32;
        fresh.connection = fresh.next_id;
        fresh.journals = journals(&self.config, fresh.next_id);
        for (index, config) in self.config.clients.iter().enumerate() {
            if let LockHandle::Own(client) = &mut fresh.clients[index] {
                *client = config.client(first_request(index as u8, &mut rng));
            }
        }
        fresh
    }

    /// Returns the highest token among the locks that the worker believes it holds. Ignores locks
    /// in jeopardy. The token is 0 for a grant without a token.
    pub(crate) fn highest_token(&self) -> Option<u64> {
        let holding =
            self.clients.iter().filter(|client| client.grant().is_some() && !client.is_in_jeopardy());
        holding.map(|client| client.token().map_or(0, |token| token.0)).max()
    }
    pub(crate) fn is_supervised(&self) -> bool {
        self.config.is_supervised
    }
    /// Returns the worker's lock handles.
    pub fn clients(&self) -> &[LockHandle] {
        &self.clients
    }
    /// Returns the number of items written to each store that the worker has used, as the worker
    /// knows it.
    pub fn progress(&self) -> &[(ProcessId, u32)] {
        &self.progress
    }
    /// Describes the current activity, for display.
    pub fn doing(&self) -> String {
        self.waiting.text(self.program().get(self.current_step))
    }

    /// Returns the index of the current step among those of the program and the shutdown, without loops and jumps.
    /// Returns `None` before the program's start and after its end.
    pub fn current_action(&self) -> Option<usize> {
        if self.waiting.is_before_program() || matches!(self.waiting, Waiting::Stopped | Waiting::Done) {
            return None;
        }
        let before = if self.shutdown.is_some() { actions(&self.config.program) } else { 0 };
        let is_at_action = self.program().get(self.current_step)?.is_action();
        is_at_action.then(|| before + actions(&self.program()[..self.current_step]))
    }

    /// Returns true if the worker has finished or stopped, and no schedule starts it again.
    pub fn is_over(&self) -> bool {
        matches!(self.waiting, Waiting::Stopped | Waiting::Done)
    }

    /// Returns the numbers of the first steps of the program and of the shutdown, up to the furthest one that the worker has
    /// begun since its process started. Loops and jumps do not count.
    pub fn actions_reached(&self) -> [usize; 2] {
        let WorkerConfig { program, shutdown, .. } = &*self.config;
        [actions(&program[..self.program_reached]), actions(&shutdown[..self.shutdown_reached])]
    }

    /// Returns the steps that the worker runs: its program or its shutdown steps.
    fn program(&self) -> &Rc<[Op]> {
        if self.shutdown.is_some() { &self.config.shutdown } else { &self.config.program }
    }

    pub(crate) fn on(&mut self, input: Input<'_, SimTypes>, now: Now, out: &mut impl Outbox<SimTypes>) {
        self.steps_in_turn = 0;
        // The reset precedes all that a process has left to do. Only a sidecar can have fed the watchdog meanwhile.
        if self.config.sidecar.is_none() {
            self.check_watchdog(now, out);
        }
        match input {
            Input::Timer(Timer::Worker(WorkerTimer::Stop)) => self.react_to_loss(now, out),
            Input::Timer(Timer::Worker(WorkerTimer::Watchdog)) => self.check_watchdog(now, out),
            Input::Boot => {
                let start = Mono::default() + self.config.start;
                out.arm(Timer::Worker(WorkerTimer::Step), start.max(now.mono));
                self.await_schedule(now, out);
                self.send_heartbeats(now, out);
                self.report_jobs(now, out);
            }
            Input::Timer(Timer::Worker(WorkerTimer::ReportJobs)) => self.report_jobs(now, out),
            Input::Timer(Timer::Worker(WorkerTimer::Heartbeat)) => self.send_heartbeats(now, out),
            Input::Message { msg: Msg::Terminate, .. } => self.on_sigterm(now, out),
            Input::Timer(Timer::Worker(WorkerTimer::Step)) => self.on_step_timer(now, out),
            Input::Timer(Timer::Worker(WorkerTimer::StoreTimeout)) => self.on_timeout(now, out),
            Input::Message { msg: Msg::Store(stores::Msg::Reply { id, version, answer }), .. } => {
                self.store_answered(*id, *version, answer, now, out);
            }
            Input::Refused { msg: Msg::Store(stores::Msg::Request { id, .. }), .. } => {
                self.store_refused(*id, now, out);
            }
            Input::Message { from, msg: Msg::Store(stores::Msg::Journal(msg)) } => {
                self.node_answered(from, msg, now, out);
            }
            Input::Message { msg: Msg::Lock(msg), .. } | Input::Refused { msg: Msg::Lock(msg), .. } => {
                if let Input::Message { from, .. } = input {
                    self.connect_to(from);
                }
                if let Some(id) = msg.request_id() {
                    self.client_input(client_of(id), input, now, out);
                }
            }
            Input::Message { msg: Msg::Sidecar(said), .. } => self.sidecar_said(said, now, out),
            Input::Timer(Timer::Client(index, _)) => self.client_input(usize::from(index), input, now, out),
            // Each client ignores connections that are not its own.
            Input::Closed { .. } => {
                (0..self.clients.len()).for_each(|index| self.client_input(index, input, now, out));
            }
            Input::Message { .. } | Input::Refused { .. } | Input::Timer(_) => {}
        }
    }

    /// Tells the sweepers that the worker is alive, at the shortest of their intervals.
    fn send_heartbeats(&mut self, now: Now, out: &mut impl Outbox<SimTypes>) {
        let Some(every) = self.config.heartbeats.iter().map(|(_, every)| *every).min() else { return };
        for (sweeper, _) in &self.config.heartbeats {
            out.send(*sweeper, Msg::Heartbeat);
        }
        out.arm(Timer::Worker(WorkerTimer::Heartbeat), now.mono + every);
    }

    /// Sends a heartbeat for each lock that the program relies on. A program that has ended runs no job.
    fn report_jobs(&self, now: Now, out: &mut impl Outbox<SimTypes>) {
        if self.config.reports_jobs_to.is_empty() || self.is_over() {
            return;
        }
        for client in self.clients.iter().filter(|client| client.grant().is_some()) {
            for server in &self.config.reports_jobs_to {
                out.send(*server, locks::Msg::Reaper(reaper::Command::Heartbeat(client.lock().clone())));
            }
        }
        out.arm(Timer::Worker(WorkerTimer::ReportJobs), now.mono + reaper::HEARTBEAT_EVERY);
    }

    fn sidecar_said(&mut self, said: &SidecarMsg, now: Now, out: &mut impl Outbox<SimTypes>) {
        match said {
            SidecarMsg::Status { index, number, status, word } => {
                let index = usize::from(*index);
                if let Some(LockHandle::ViaSidecar(via_sidecar)) = self.clients.get_mut(index) {
                    via_sidecar.on_status(*number, *status, word.clone());
                    self.handle_client_events(index, now, out);
                }
            }
            SidecarMsg::Restarted => {
                for (index, lock_handle) in self.clients.iter_mut().enumerate() {
                    if let LockHandle::ViaSidecar(via_sidecar) = lock_handle {
                        via_sidecar.on_sidecar_restart(index as u8, out);
                    }
                }
                (0..self.clients.len()).for_each(|index| self.handle_client_events(index, now, out));
            }
            SidecarMsg::Renewed => self.feed_watchdog(now, out),
            SidecarMsg::Request { .. } => {}
        }
    }

    fn client_input(
        &mut self,
        index: usize,
        input: Input<'_, SimTypes>,
        now: Now,
        out: &mut impl Outbox<SimTypes>,
    ) {
        let Some(client) = self.clients.get_mut(index) else { return };
        let stop = client.stop();
        client.on(index as u8, input, now, out);
        if watchdog::is_renewal(input, stop, client.stop()) {
            self.feed_watchdog(now, out);
        }
        self.handle_client_events(index, now, out);
    }

    fn handle_client_events(&mut self, index: usize, now: Now, out: &mut impl Outbox<SimTypes>) {
        while let Some(word) = self.clients[index].next_event() {
            match word {
                ClientEvent::Acquired { grant, token } => {
                    self.save_grant(index, grant, token);
                    self.on_acquired(index, now, out);
                }
                ClientEvent::TokenChanged(token) => {
                    if let Some(grant) = &mut self.grants[index] {
                        grant.token = Some(Token(token.0));
                    }
                }
                ClientEvent::Released => {
                    self.grants[index] = None;
                    self.on_released(index, now, out);
                }
                ClientEvent::Taken => self.stop(StopReason::Taken, now, out),
                ClientEvent::Gone(removal) => self.stop(StopReason::Gone(removal), now, out),
                ClientEvent::PutDone => self.on_put_done(now, out),
                ClientEvent::JeopardyEnded => self.on_jeopardy_ended(now, out),
                ClientEvent::Lost(_) if self.pending_loss.is_some() => {}
                ClientEvent::Lost(why) => {
                    self.pending_loss = Some(why);
                    if self.config.stop_delay == Span::ZERO {
                        self.react_to_loss(now, out);
                    } else {
                        out.arm(Timer::Worker(WorkerTimer::Stop), now.mono + self.config.stop_delay);
                    }
                }
            }
        }
    }

    fn react_to_loss(&mut self, now: Now, out: &mut impl Outbox<SimTypes>) {
        if let Some(why) = self.pending_loss.take() {
            self.on_failure(self.config.on_lock_loss, StopReason::LostLock(why), now, out);
        }
    }

    fn save_grant(&mut self, index: usize, grant: GrantId, token: Option<locks::Token>) {
        self.begin_task();
        self.grants[index] = Some(Grant { id: grant, token: token.map(|token| Token(token.0)), count: 1 });
    }

    /// Returns the grant of the lock that protects a store.
    fn grant_for(&self, store: ProcessId) -> Option<Grant> {
        let by = self.config.protected_by.iter().find(|(protected, _)| *protected == store);
        by.and_then(|(_, index)| self.grants[*index])
    }
}
