//! The band of the selected fault's starts, or of the values of the focused duration of a lease.

use document::model::{At, Fault, PausePoint};
use document::{Document, Dur, FaultKey, LockKey, Path};
use explore::{Continued, starts_after_checks};
use kernel::{SimTime, Span};
use leptos::prelude::*;
use scenario::{Band, simulate};
use timeline::Edit;

use crate::state::bands::{Bands, searched};
use crate::state::search::{BandQuestion, BandTask, INPUTS_MAX};
use crate::state::session::Session;
use crate::state::zoom::Zoom;

/// Returns false if a fault is disabled or begins after an event.
pub(crate) fn has_free_start(fault: &Fault) -> bool {
    fault.enabled() && matches!(fault.at(), At::Instant(_))
}

/// Returns the path of a fault's start time.
pub(crate) fn start_of(fault: &str) -> Path {
    Path::fault(fault, FaultKey::AT)
}

fn point_of(fault: &str) -> Path {
    Path::fault(fault, FaultKey::POINT)
}

#[derive(Clone, Copy)]
pub(crate) struct Outcomes {
    /// At most one band, whose name is the path of the varied duration.
    pub(crate) found: RwSignal<Bands>,
    session: Session,
    task: Memo<Option<BandTask>>,
}

impl Outcomes {
    /// `timing` is the path of the focused duration of a lease.
    pub(crate) fn new(session: Session, zoom: Zoom, timing: Memo<Option<Path>>) -> Self {
        let known = StoredValue::new_local(None);
        // The axis stays during a drag, and so does the range of the band.
        let axis_end = Memo::new(move |last: Option<&Span>| match last {
            Some(last) if session.is_held() => *last,
            _ => zoom.frame.read().view.to.since(SimTime::ZERO),
        });
        let task = Memo::new(move |_| task(session, timing.get(), axis_end.get(), &mut known.write_value()));
        Self { found: searched(session, task), session, task }
    }

    pub(crate) fn from_context() -> Self {
        expect_context()
    }

    /// Completes the edits that move a pause with the point and the exact instant that its band has at the new start.
    pub(crate) fn with_point(self, fault: &str, mut edits: Vec<Edit>) -> Vec<Edit> {
        if let Some(BandTask { question: BandQuestion::Values { path, after_checks_us, .. }, .. }) =
            &*self.task.read_untracked()
            && !after_checks_us.is_empty()
            && let Some((_, start)) = edits.iter_mut().find(|(edited, _)| **edited == **path)
        {
            let step = start.parse().ok().map(|Dur(start)| start.as_micros() / kernel::STEP_MICROS);
            if let Some(exact) =
                after_checks_us.iter().find(|exact| Some(*exact / kernel::STEP_MICROS) == step)
            {
                *start = Dur::from_micros(*exact).to_string();
                edits.push((point_of(fault), "before-send".to_owned()));
            } else if self.session.has_held_value(&point_of(fault)) {
                edits.push((point_of(fault), "before-input".to_owned()));
            }
        }
        edits
    }

    /// Returns the band of a fault's starts, unless another one is shown or it is not complete.
    pub(crate) fn band_of(self, fault: &str) -> Option<Band> {
        self.found.read_untracked().named(&start_of(fault)).cloned()
    }
}

/// The [`starts_after_checks`] of the selected pause. They take a run, so a drag of that pause reuses them.
struct AfterChecks {
    without_pause: Document,
    worker: String,
    starts: Vec<Span>,
}

/// Returns the starts at which a moved fault gets `point = "before-send"`. There are none for other faults than pauses, and
/// for a pause that has that point at another start.
fn after_checks<'a>(
    document: &Document,
    fault: &Fault,
    known: &'a mut Option<AfterChecks>,
) -> Option<&'a [Span]> {
    let Fault::Pause(pause) = fault else { return None };
    let At::Instant(Dur(own)) = pause.at else { return None };
    let mut without_pause = document.clone();
    without_pause.remove_fault(fault.id()).ok()?;
    let is_known =
        known.as_ref().is_some_and(|known| known.worker == pause.on && known.without_pause == without_pause);
    if !is_known {
        let run = simulate(&without_pause.scenario().ok()?);
        let starts = starts_after_checks(&run, run.topology.process(&pause.on)?);
        *known = Some(AfterChecks { without_pause, worker: pause.on.clone(), starts });
    }
    let starts = &known.as_ref()?.starts;
    let keeps_point = pause.point == PausePoint::BeforeSend && !starts.contains(&own);
    (!starts.is_empty() && !keeps_point).then_some(starts)
}

fn task(
    session: Session,
    timing: Option<Path>,
    axis_end: Span,
    known: &mut Option<AfterChecks>,
) -> Option<BandTask> {
    if session.run.read().inputs_taken > INPUTS_MAX || session.current_run().is_none() {
        return None;
    }
    let checked = session.document.get();
    let Dur(written) = checked.written_duration().parse().ok()?;
    let (duration, ttl) = (written.max(axis_end), checked.scenario.lock.ttl().0);
    let (path, to, fault) = match timing {
        // Margins and renewal intervals are shorter than the lease.
        Some(path) if !path.is(LockKey::TTL) && ttl > Span::ZERO => (path, ttl, None),
        Some(path) => (path, duration, None),
        None => {
            let id = session.selected_fault.get()?;
            let fault =
                checked.scenario.fault.iter().find(|fault| fault.id() == id && has_free_start(fault))?;
            (start_of(&id), duration, Some(fault))
        }
    };
    let (mut document, mut after_checks_us) = (checked.document.clone(), Vec::new());
    // So a drag of this value keeps its band.
    document.set(&path, "0s").ok()?;
    document.set("duration", checked.written_duration()).ok()?;
    Continued::make_room(&mut document).ok()?;
    if let Some(fault) = fault
        && let Some(starts) = after_checks(&document, fault, known)
    {
        after_checks_us.extend(starts.iter().map(|start| start.as_micros()));
        document.set(&point_of(fault.id()), "before-input").ok()?;
    }
    Some(BandTask {
        document: document.to_toml(),
        question: BandQuestion::Values { path: path.into(), to_us: to.as_micros(), after_checks_us },
    })
}
