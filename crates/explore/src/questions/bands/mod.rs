//! Samples the banner's colour for every start of a fault, or for every value of a duration.

mod pause_point;
mod samples;

use document::{Document, Dur, FaultKey, Path, Problems, skip_invalid};
use kernel::{ProcessId, SimTime, Span};
use scenario::{Band, Colour, Preview, Run, Trial, simulate};

pub use self::pause_point::starts_after_checks;
use self::samples::{Samples, Shown};
use crate::kit::catalogue::{around_grants, before_writes};
use crate::kit::new_fault::Form;
use crate::kit::sweep::beside_moments;
use crate::kit::timed_fault::{span, steps};
use crate::kit::trial::with_time;
use crate::kit::vary::Vary;
use crate::questions::common_faults::{Continued, DropLane, FaultDrop};

/// The edges for a new fault are located to this part of the range, which is about a pixel.
const PIXELS: u64 = 1_000;
/// Maximum number of the catalogue's starts for one process.
const STARTS_MAX: usize = 40;

/// The documents of a band.
#[derive(Clone, Debug)]
enum Subject {
    Drops(DropLane),
    /// A document with the path of its varied duration, and with the [`starts_after_checks`] if that is a pause's start.
    Values {
        document: Document,
        path: Path,
        after_checks: Vec<Span>,
    },
}

/// The results that a band shows.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Shows {
    All,
    /// No run is [continued](Continued).
    AllWithinDuration,
    /// As in the playground's banner, only a second charge is red.
    Attacks,
}

/// One band of a search.
#[derive(Clone, Debug)]
pub(crate) struct Row {
    name: String,
    subject: Subject,
    samples: Samples,
}

impl Row {
    /// `run` is the run without the new fault.
    pub(crate) fn of_drops(name: &str, run: &Run, lane: DropLane, from: Span, to: Span) -> Self {
        let instants = instants(run, &mut lane.targets());
        let samples =
            Samples::new((steps(from), steps(to)), &instants, steps(to.saturating_sub(from)) / PIXELS);
        Self { name: name.to_owned(), subject: Subject::Drops(lane), samples }
    }

    pub(crate) fn of_values(
        name: &str,
        document: &Document,
        vary: &Vary,
        after_checks: Vec<Span>,
    ) -> Result<Self, Problems> {
        let mut tried = Vec::new();
        if let Some(id) = vary.fault_with(FaultKey::AT) {
            let mut without = document.clone();
            without.remove_fault(id)?;
            let run = simulate(&without.scenario()?);
            let keys = [FaultKey::ON, FaultKey::FROM];
            let target = keys.into_iter().find_map(|key| document.get(&Path::fault(id, key)));
            let target = target.and_then(|name| run.topology.process(&name));
            let holder = run.facts.beliefs.first().map(|hold| hold.worker);
            let target = target.or_else(|| FaultDrop::leader(&run, SimTime::ZERO));
            tried = instants(&run, &mut target.into_iter().chain(holder));
        }
        if let Some(Ok(Dur(own))) = document.get(&vary.path).map(|own| own.parse()) {
            tried.push(steps(own));
        }
        let samples = Samples::new((steps(vary.from), steps(vary.to)), &tried, 1);
        Ok(Self {
            name: name.to_owned(),
            subject: Subject::Values { document: document.clone(), path: vary.path.clone(), after_checks },
            samples,
        })
    }

    /// Returns the document for a value, and its result if that is known already.
    pub(crate) fn document_at(&self, value: Span, shows: Shows) -> Option<(Document, Option<Preview>)> {
        match &self.subject {
            Subject::Drops(lane) => {
                let dropped = lane.fault_at(value).at(value).ok()?;
                Some((dropped.document, dropped.preview))
            }
            Subject::Values { document, path, after_checks } => {
                let after_check = after_checks.iter().copied().find(|start| steps(*start) == steps(value));
                // The path is the caller's. If it is unknown, the band stays empty.
                let mut document =
                    with_time(document, path, after_check.unwrap_or(span(steps(value)))).ok()?;
                if after_check.is_some() {
                    let start = Some(path).filter(|path| path.is(FaultKey::AT))?;
                    skip_invalid(Form::PauseBeforeSend.set(&mut document, start.name()))?;
                }
                if matches!(shows, Shows::AllWithinDuration) {
                    return Some((document, None));
                }
                Continued::make_room(&mut document).ok()?;
                let continued = Continued::to_result(&document.scenario().ok()?);
                continued.apply_to(&mut document).ok()?;
                Some((document, continued.preview))
            }
        }
    }

    fn shown_at(&self, value: Span, shows: Shows) -> Option<Shown> {
        let (document, known) = self.document_at(value, shows)?;
        let preview = match known {
            Some(preview) => Some(preview),
            None => Preview::of(&mut Trial::new(&document.scenario().ok()?)),
        };
        let Some(preview) = preview else {
            // An empty place would say that nothing changes.
            return Some(Shown { colour: Some(Colour::Amber), label: "too long to judge".to_owned() });
        };
        let colour = match (shows, preview.colour) {
            (Shows::Attacks, Colour::Red) if !preview.has_duplicates => Colour::Amber,
            (_, colour) => colour,
        };
        Some(Shown { colour: Some(colour), label: preview.label })
    }
}

/// Returns the catalogue's starts for some processes. The neighbours of a start before a write keep its part thin.
fn instants(run: &Run, processes: &mut dyn Iterator<Item = ProcessId>) -> Vec<u64> {
    let mut all = around_grants(run);
    for process in processes {
        for step in before_writes(run, process).into_iter().map(steps) {
            all.extend([step, step.saturating_sub(1), step + 1]);
        }
        all.extend(beside_moments(run, process).into_iter().take(STARTS_MAX).map(steps));
    }
    all
}

/// Computes [`Band`]s, all of them coarsely at first. They prove nothing; a [`Strip`](crate::Strip) does.
#[derive(Clone, Debug)]
pub struct BandSearch {
    pub(crate) rows: Vec<Row>,
    pub(crate) shows: Shows,
}

impl BandSearch {
    /// Starts one band with every value of a duration, such as the start of a fault. Its name is the duration's path.
    /// A pause gets `point = "before-send"` at the [starts](starts_after_checks) `after_checks`.
    ///
    /// # Errors
    /// If the document lacks that fault, or is invalid without it.
    pub fn of_values(document: &Document, vary: &Vary, after_checks: Vec<Span>) -> Result<Self, Problems> {
        Ok(Self {
            rows: vec![Row::of_values(&vary.path, document, vary, after_checks)?],
            shows: Shows::AllWithinDuration,
        })
    }

    /// Starts a band with every result for each of these lanes, in their order. `run` is the run without their fault.
    pub fn of_lanes(run: &Run, lanes: Vec<DropLane>, from: Span, to: Span) -> Self {
        let row = |lane: DropLane| {
            let name = lane.process().map_or("the lock service", |process| run.name(process));
            Row::of_drops(name, run, lane, from, to)
        };
        Self { rows: lanes.into_iter().map(row).collect(), shows: Shows::All }
    }

    /// Adds the bands of another search after its own. Neither may have begun.
    #[must_use]
    pub fn followed_by(mut self, other: Self) -> Self {
        self.rows.extend(other.rows);
        self
    }

    /// Lets a search that has not begun show every result, each from a run that is [continued](Continued) as far as it needs.
    #[must_use]
    pub fn continued(self) -> Self {
        Self { shows: Shows::All, ..self }
    }

    /// Tries at most `runs` values. Returns true if the search is over.
    pub fn advance(&mut self, runs: u64) -> bool {
        for _ in 0..runs {
            let open = self.rows.iter_mut().filter_map(|row| Some((row.samples.next()?, row)));
            let Some((step, row)) = open.min_by_key(|(_, row)| row.samples.count()) else { return true };
            let shown = row.shown_at(span(step), self.shows);
            row.samples.add(step, shown.unwrap_or_default());
        }
        false
    }

    /// Returns an estimate of the progress, from 0 to 1.
    pub fn progress(&self) -> f64 {
        /// Usual number of values that the edges of a band take.
        const FOR_EDGES: usize = 20;
        let done: usize = self.rows.iter().map(|row| row.samples.count()).sum();
        let open = self.rows.iter().filter(|row| row.samples.next().is_some());
        let remaining: usize = open.map(|row| row.samples.remaining() + FOR_EDGES).sum();
        done as f64 / (done + remaining).max(1) as f64
    }

    /// Returns the bands so far.
    pub fn bands(&self) -> Vec<Band> {
        self.rows.iter().map(|row| Band::new(row.name.clone(), row.samples.parts())).collect()
    }
}
