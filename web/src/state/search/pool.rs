//! Gives tasks to Web Workers, or to slices on the page's thread if no worker can start.
//!
//! The parts of a large search take one worker for each processor core. Every other task starts at once: there
//! are only a few kinds of them, and the user waits for each.

use std::cell::RefCell;
use std::rc::Rc;

use leptos::prelude::window;

use super::running::Slices;
use super::task::{Status, Task};
use super::worker::{Answer, Scripts, SearchWorker};
use crate::ui::measure::measure;
use crate::ui::timer::after;

/// Duration of a slice on the page's thread in milliseconds, unless a single simulation takes longer.
const SLICE_MS: f64 = 5.0;
/// Maximum number of parts that run at the same time. Each worker needs its own memory.
const PARTS_MAX: usize = 8;

thread_local! {
    static POOL: RefCell<Pool> = RefCell::default();
}

/// Starts a Web Worker for the runner with this id. Only [`use_workers`] names the workers' code, so a figure is linked
/// without it, and without the format of their messages.
type StartWorker = Box<dyn Fn(u64) -> Option<AskWorker>>;
/// Owns a [`SearchWorker`], and asks it for a slice.
type AskWorker = Box<dyn Fn(Option<&Task>)>;

#[derive(Default)]
struct Pool {
    /// `None` if there are no workers.
    start_worker: Option<StartWorker>,
    waiting: Vec<Job>,
    runners: Vec<Runner>,
    last_id: u64,
}

#[derive(Clone)]
struct Job {
    id: u64,
    task: Rc<Task>,
    on_status: Rc<dyn Fn(Status)>,
}

struct Runner {
    id: u64,
    engine: Engine,
    /// `None` also after its job was cancelled.
    job: Option<Job>,
    is_ready: bool,
    /// True while a slice is under way.
    is_busy: bool,
}

enum Engine {
    Worker(AskWorker),
    Page(Rc<RefCell<Slices>>),
}

/// A task that waits or runs. Dropping the ticket cancels it.
pub(crate) struct Ticket(u64);

impl Drop for Ticket {
    fn drop(&mut self) {
        // The callback can own other tickets, so it is dropped outside the borrow.
        let _job = POOL.with_borrow_mut(|pool| pool.take_job(self.0));
    }
}

/// Runs tasks in Web Workers from now on.
pub(crate) fn use_workers(scripts: Scripts) {
    let start = move |id| -> Option<AskWorker> {
        let worker = SearchWorker::start(&scripts, move |answer| heard(id, answer))?;
        Some(Box::new(move |task| worker.ask(task)))
    };
    POOL.with_borrow_mut(|pool| pool.start_worker = Some(Box::new(start)));
}

/// Returns false if tasks run on the page's thread.
pub(crate) fn has_workers() -> bool {
    POOL.with_borrow(|pool| pool.start_worker.is_some())
}

/// Runs a task, and calls `on_status` after each of its slices.
pub(crate) fn submit(task: Task, on_status: impl Fn(Status) + 'static) -> Ticket {
    POOL.with_borrow_mut(|pool| {
        let id = pool.new_id();
        pool.waiting.push(Job { id, task: Rc::new(task), on_status: Rc::new(on_status) });
        pool.dispatch();
        Ticket(id)
    })
}

impl Pool {
    fn new_id(&mut self) -> u64 {
        self.last_id += 1;
        self.last_id
    }

    fn runner(&mut self, id: u64) -> Option<&mut Runner> {
        self.runners.iter_mut().find(|runner| runner.id == id)
    }

    fn take_job(&mut self, id: u64) -> Option<Job> {
        match self.waiting.iter().position(|job| job.id == id) {
            Some(place) => Some(self.waiting.remove(place)),
            None => self.runners.iter_mut().find_map(|runner| runner.job.take_if(|job| job.id == id)),
        }
    }

    /// Starts the waiting jobs that may start.
    fn dispatch(&mut self) {
        let cores = window().navigator().hardware_concurrency() as usize;
        let parts_max = if self.start_worker.is_some() { cores.clamp(1, PARTS_MAX) } else { 1 };
        for job in std::mem::take(&mut self.waiting) {
            let running = self.runners.iter().filter_map(|runner| runner.job.as_ref());
            if job.task.is_part() && running.filter(|job| job.task.is_part()).count() >= parts_max {
                self.waiting.push(job);
            } else if let Some(runner) = self.free_runner(parts_max) {
                if runner.is_ready {
                    runner.ask(Some(Rc::clone(&job.task)));
                }
                runner.job = Some(job);
            } else {
                self.waiting.push(job);
            }
        }
    }

    /// Returns a runner without work. Returns `None` if one will soon be free: its job was cancelled, and there
    /// are enough of them.
    fn free_runner(&mut self, enough: usize) -> Option<&mut Runner> {
        if let Some(place) = self.runners.iter().position(|runner| runner.job.is_none() && !runner.is_busy) {
            return self.runners.get_mut(place);
        }
        if self.runners.iter().filter(|runner| runner.job.is_none()).count() >= enough {
            return None;
        }
        let id = self.new_id();
        let worker = self.start_worker.as_ref().and_then(|start| start(id));
        let is_ready = worker.is_none();
        if is_ready {
            self.start_worker = None;
        }
        let engine = worker.map_or_else(|| Engine::Page(Rc::default()), Engine::Worker);
        self.runners.push(Runner { id, engine, job: None, is_ready, is_busy: false });
        self.runners.last_mut()
    }
}

impl Runner {
    /// Asks for a slice of a new task, or of the last one.
    fn ask(&mut self, task: Option<Rc<Task>>) {
        self.is_busy = true;
        match &self.engine {
            Engine::Worker(ask) => ask(task.as_deref()),
            Engine::Page(slices) => {
                let (id, slices) = (self.id, Rc::clone(slices));
                after(0, move || {
                    let status = measure("explore", || slices.borrow_mut().run(task.as_deref(), SLICE_MS));
                    heard(id, Answer::Status(status));
                });
            }
        }
    }
}

fn heard(id: u64, answer: Answer) {
    match answer {
        Answer::Ready => POOL.with_borrow_mut(|pool| {
            let Some(runner) = pool.runner(id) else { return };
            runner.is_ready = true;
            if let Some(task) = runner.job.as_ref().map(|job| Rc::clone(&job.task)) {
                runner.ask(Some(task));
            }
        }),
        Answer::Status(status) => pass_on(id, status),
        // Later, because this drops the listener that is running.
        Answer::Broken => after(0, move || remove(id)),
    }
    POOL.with_borrow_mut(Pool::dispatch);
}

/// Passes a status to the runner's job, and continues the job unless it is over or cancelled.
fn pass_on(id: u64, status: Status) {
    let is_over = status.is_over;
    if let Some(job) = POOL.with_borrow_mut(|pool| pool.runner(id)?.job.clone()) {
        (job.on_status)(status);
    }
    let _finished = POOL.with_borrow_mut(|pool| {
        let runner = pool.runner(id)?;
        runner.is_busy = false;
        if runner.job.is_some() && !is_over {
            runner.ask(None);
        }
        runner.job.take_if(|_| is_over)
    });
}

/// Removes a broken worker. If it never started, no other will, and its job runs on the page's thread.
fn remove(id: u64) {
    let crashed = POOL.with_borrow_mut(|pool| {
        let place = pool.runners.iter().position(|runner| runner.id == id)?;
        let Runner { job, is_ready, .. } = pool.runners.remove(place);
        if is_ready {
            return job;
        }
        pool.start_worker = None;
        pool.waiting.splice(0..0, job);
        None
    });
    if let Some(job) = crashed {
        (job.on_status)(Status::failed("The search crashed. This is a bug in Fencepost.".to_owned()));
    }
    POOL.with_borrow_mut(Pool::dispatch);
}
