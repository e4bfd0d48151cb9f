//! Documents with further faults, as a user would drop them.

use document::model::FaultKind;
use document::{Document, Dur};
use explore::{CommonFault, Placement, SafetySearch, add_common_fault};
use kernel::{Rng, SimTime, Span, Stream};
use scenario::{Run, Simulation};

use crate::assessment::laws::documents;
use crate::sampling::seeds;
use crate::worlds::draw::{Kind, draw};

pub(super) struct Dropped {
    pub(super) name: String,
    pub(super) document: Document,
    /// The run with its estimated causes.
    pub(super) run: Run,
}

/// Returns the run, unless it is too long to repeat often.
pub(super) fn short_run(document: &Document) -> Option<Run> {
    let mut simulation = Simulation::with_budget(&document.scenario().ok()?, Simulation::STEPS_MAX / 40);
    simulation.advance(u64::MAX);
    Some(simulation.finish()).filter(|run| run.stopped_at.is_none())
}

fn pick<'a, T>(rng: &mut Rng, all: &'a [T]) -> &'a T {
    &all[rng.below(all.len() as u64) as usize]
}

fn with_fault(rng: &mut Rng, document: &Document, run: &Run) -> Option<Document> {
    let millis = run.scenario.duration.as_micros() / 1_000;
    let [at, length] = [(); 2].map(|()| Span::from_millis(1 + rng.below(1 + millis * 2 / 3)));
    let on = pick(rng, &run.topology.members).name.to_string();
    if rng.below(3) > 0 {
        let (fault, placement) = (*pick(rng, &CommonFault::ALL), Placement::On(on, SimTime::ZERO + at));
        return Some(add_common_fault(document, run, fault, &placement).ok()?.0);
    }
    let mut document = document.clone();
    document.add_fault(*pick(rng, &FaultKind::ALL), &on, Dur(at), Dur(length)).ok()?;
    Some(document)
}

/// Returns stories, incidents and generated documents, each with one to three further faults.
pub(super) fn drops(count: u64) -> impl Iterator<Item = Dropped> {
    drops_of(seeds(count))
}

pub(super) fn drops_of(seeds: impl Iterator<Item = u64>) -> impl Iterator<Item = Dropped> {
    let documents = documents();
    seeds.filter_map(move |seed| {
        let mut rng = Rng::new(Stream::new(seed, 27_054, 0));
        let (name, mut document) = match rng.below(5) {
            0 => ("generated".to_owned(), Document::parse(&draw(seed, Kind::Any).text).unwrap()),
            _ => pick(&mut rng, &documents).clone(),
        };
        if rng.below(4) == 0 {
            document = SafetySearch::subject(&document);
        }
        let mut run = short_run(&document)?;
        for _ in 0..=rng.below(3) {
            let Some(changed) = with_fault(&mut rng, &document, &run) else { continue };
            let Some(changed_run) = short_run(&changed) else { continue };
            (document, run) = (changed, changed_run);
        }
        Some(Dropped { name: format!("seed {seed}, {name}"), document, run })
    })
}
