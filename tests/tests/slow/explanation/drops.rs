//! Documents with further faults, as a user would drop them.

use std::collections::BTreeMap;
use std::sync::Mutex;

use document::model::FaultKind;
use document::{Document, Dur};
use explore::{CommonFault, Placement, SafetySearch, add_common_fault};
use kernel::{Rng, SimTime, Span, Stream};
use scenario::{Group, Run, Simulation};

use crate::assessment::laws::DOCUMENTS;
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
    seeds.filter_map(|seed| {
        let (name, document) = shared_document(seed)?;
        Some(Dropped { run: short_run(&document)?, name, document })
    })
}

/// Choosing the faults takes several runs, so all tests share the document. A [`Run`] cannot leave its thread.
fn shared_document(seed: u64) -> Option<(String, Document)> {
    static KNOWN: Mutex<BTreeMap<u64, Option<(String, Document)>>> = Mutex::new(BTreeMap::new());
    if let Some(known) = KNOWN.lock().unwrap().get(&seed) {
        return known.clone();
    }
    let generated = generated_document(seed);
    KNOWN.lock().unwrap().insert(seed, generated.clone());
    generated
}

fn generated_document(seed: u64) -> Option<(String, Document)> {
    let mut rng = Rng::new(Stream::new(seed, 27_054, 0));
    let (name, document) = match rng.below(5) {
        0 => ("generated".to_owned(), Document::parse(&draw(seed, Kind::Any).text).unwrap()),
        _ => pick(&mut rng, &DOCUMENTS).clone(),
    };
    Some((format!("seed {seed}, {name}"), with_faults(&mut rng, document)?))
}

fn with_faults(rng: &mut Rng, mut document: Document) -> Option<Document> {
    if rng.below(4) == 0 {
        document = SafetySearch::subject(&document);
    }
    let mut run = short_run(&document)?;
    for _ in 0..=rng.below(3) {
        let Some(changed) = with_fault(rng, &document, &run) else { continue };
        let Some(changed_run) = short_run(&changed) else { continue };
        (document, run) = (changed, changed_run);
    }
    Some(document)
}

/// Returns explained runs of the stories in turn, each with the faults that `add` gives it.
fn stories_with(
    count: u64,
    add: fn(&mut Rng, &mut Document, &Run) -> Option<()>,
) -> impl Iterator<Item = Dropped> {
    seeds(count).filter_map(move |seed| {
        let stories = scenario::stories();
        let story = &stories[(seed % stories.len() as u64) as usize];
        let mut document = Document::parse(story.text).unwrap();
        let plain = short_run(&document)?;
        add(&mut Rng::new(Stream::new(seed, 27_055, 0)), &mut document, &plain)?;
        let run = short_run(&document)?.explained();
        Some(Dropped { name: format!("seed {seed}, {}", story.name), document, run })
    })
}

fn up_to(rng: &mut Rng, most: Span) -> Span {
    most.scaled(1 + rng.below(20), 20)
}

/// Returns stories with two further faults of one process. The second begins before the first is over.
pub(super) fn overlapping_faults(count: u64) -> impl Iterator<Item = Dropped> {
    use FaultKind::{ClockDrift, Crash, DiskStall, Pause, PowerOff, Suspend};
    const PAIRS: [[FaultKind; 2]; 8] = [
        [Pause, Pause],
        [Crash, Crash],
        [Pause, Crash],
        [Crash, Pause],
        [Pause, Suspend],
        [Crash, PowerOff],
        [ClockDrift, ClockDrift],
        [DiskStall, DiskStall],
    ];
    stories_with(count, |rng, document, run| {
        let group = *pick(rng, &[Group::Workers, Group::LockService]);
        let on = &run.topology.group(group).next()?.name;
        let third = run.scenario.duration.0.scaled(1, 3);
        let mut at = up_to(rng, third);
        for kind in *pick(rng, &PAIRS) {
            let length = up_to(rng, third);
            document.add_fault(kind, on, Dur(at), Dur(length)).ok()?;
            at += up_to(rng, length);
        }
        Some(())
    })
}

/// Returns stories with a pause before a send, which mostly hits a worker.
pub(super) fn pauses_before_sends(count: u64) -> impl Iterator<Item = Dropped> {
    stories_with(count, |rng, document, run| {
        let group = *pick(rng, &[Group::Workers, Group::Workers, Group::LockService, Group::Stores]);
        let members: Vec<_> = run.topology.group(group).collect();
        let on = &members.get(rng.below(2) as usize).or(members.first())?.name;
        let [at, length] = [4, 2].map(|parts| Dur(up_to(rng, run.scenario.duration.0.scaled(1, parts))));
        let id = document.add_fault(FaultKind::Pause, on, at, length).ok()?;
        document.set(&format!("fault.{id}.point"), "before-send").ok()
    })
}

/// Returns stories whose last fault is a jump or a drift of the first lock server's clock.
pub(super) fn server_skews(count: u64) -> impl Iterator<Item = Dropped> {
    stories_with(count, |rng, document, run| {
        let on = &run.topology.group(Group::LockService).next()?.name;
        let duration = run.scenario.duration.0;
        let at = Dur(up_to(rng, duration.scaled(1, 4)));
        let length = Dur(up_to(rng, duration));
        let size = if rng.below(3) == 0 {
            format!("kind = 'clock-jump'\nby = '{}{length}'", pick(rng, &["", "-"]))
        } else {
            format!(
                "kind = 'clock-drift'\nfor = '{length}'\nppm = {}",
                pick(rng, &[-500_000, 1_000_000, 3_000_000])
            )
        };
        let text = format!(
            "{}\n[[fault]]\nid = 'server-skew'\non = '{on}'\nat = '{at}'\n{size}",
            document.to_toml()
        );
        *document = Document::parse(&text).ok()?;
        Some(())
    })
}

/// Returns stories with a skew or a failover from the page's buttons.
pub(super) fn skews_and_failovers(count: u64) -> impl Iterator<Item = Dropped> {
    stories_with(count, |rng, document, run| {
        let fault = *pick(rng, &[CommonFault::ClockSkew, CommonFault::Failover]);
        let on = pick(rng, &run.topology.members).name.to_string();
        let at = SimTime::ZERO + up_to(rng, run.scenario.duration.0.scaled(1, 3));
        *document = add_common_fault(document, run, fault, &Placement::On(on, at)).ok()?.0;
        Some(())
    })
}

/// Returns overlapping faults, skews of servers and pauses before a send, which random drops seldom make.
pub(super) fn aimed_drops(count: u64) -> impl Iterator<Item = Dropped> {
    overlapping_faults(count).chain(server_skews(count)).chain(pauses_before_sends(count))
}

/// Returns one document with the further faults of each seed.
pub(super) fn drops_on(name: &str, seeds: impl Iterator<Item = u64>) -> impl Iterator<Item = Dropped> {
    let (_, document) = DOCUMENTS.iter().find(|(known, _)| known == name).unwrap();
    seeds.filter_map(move |seed| {
        let mut rng = Rng::new(Stream::new(seed, 27_054, 0));
        // The choice of a document takes two numbers.
        _ = [rng.below(5), rng.below(DOCUMENTS.len() as u64)];
        let document = with_faults(&mut rng, document.clone())?;
        Some(Dropped { name: format!("seed {seed}, {name}"), run: short_run(&document)?, document })
    })
}
