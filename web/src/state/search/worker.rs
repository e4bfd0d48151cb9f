//! Both ends of a Web Worker. The page sends a task, or `None` to continue the last one. The worker runs one
//! slice and answers with its status. So a search stops as soon as the page no longer asks.

use js_sys::Array;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::{DedicatedWorkerGlobalScope, Event, MessageEvent, Worker, WorkerOptions, WorkerType};

use super::message::{decode, encode};
use super::running::Slices;
use super::task::{Status, Task};

/// Duration of a slice in milliseconds, unless a single simulation takes longer.
const SLICE_MS: f64 = 40.0;

/// Addresses of the worker's script and of the JavaScript part of this program.
#[derive(Clone)]
pub(crate) struct Scripts {
    pub(crate) worker: String,
    pub(crate) program: String,
}

/// Message from a worker to the page.
pub(super) enum Answer {
    Ready,
    Status(Status),
    /// The worker could not start, or has crashed.
    Broken,
}

/// The page's end. Dropping it ends the worker.
pub(super) struct SearchWorker {
    worker: Worker,
    _listener: Closure<dyn Fn(Event)>,
}

impl SearchWorker {
    /// Starts a worker with the compiled module of the page. Returns `None` if the browser forbids that.
    pub(super) fn start(scripts: &Scripts, on_answer: impl Fn(Answer) + 'static) -> Option<Self> {
        let options = WorkerOptions::new();
        options.set_type(WorkerType::Module);
        let worker = Worker::new_with_options(&scripts.worker, &options).ok()?;
        let listener = Closure::<dyn Fn(Event)>::new(move |event: Event| on_answer(answer(&event)));
        worker.set_onmessage(Some(listener.as_ref().unchecked_ref()));
        worker.set_onerror(Some(listener.as_ref().unchecked_ref()));
        let this = Self { worker, _listener: listener };
        this.worker
            .post_message(&Array::of2(&JsValue::from(&scripts.program), &wasm_bindgen::module()))
            .ok()?;
        Some(this)
    }

    /// Asks for a slice of a new task, or of the last one.
    pub(super) fn ask(&self, task: Option<&Task>) {
        // Bytes can always be sent.
        let _ = self.worker.post_message(&encode(&task));
    }
}

impl Drop for SearchWorker {
    fn drop(&mut self) {
        self.worker.set_onmessage(None);
        self.worker.set_onerror(None);
        self.worker.terminate();
    }
}

fn answer(event: &Event) -> Answer {
    match event.dyn_ref::<MessageEvent>().and_then(|message| decode::<Option<Status>>(&message.data())) {
        Some(Some(status)) => Answer::Status(status),
        Some(None) => Answer::Ready,
        None => Answer::Broken,
    }
}

/// The worker's end: tells the page that it is ready, and answers its messages.
pub(crate) fn serve() {
    let scope: DedicatedWorkerGlobalScope = js_sys::global().unchecked_into();
    let send = {
        let scope = scope.clone();
        move |status: Option<Status>| {
            let _ = scope.post_message(&encode(&status));
        }
    };
    send(None);
    let mut slices = Slices::default();
    let listener = Closure::<dyn FnMut(MessageEvent)>::new(move |message: MessageEvent| {
        send(Some(match decode::<Option<Task>>(&message.data()) {
            Some(task) => slices.run(task.as_ref(), SLICE_MS),
            None => Status::failed("The search did not understand its task.".to_owned()),
        }));
    });
    scope.set_onmessage(Some(listener.as_ref().unchecked_ref()));
    listener.forget();
}
