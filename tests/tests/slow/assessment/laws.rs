//! Properties of stories, cases and generated documents. `cargo xtask test laws` examines many more runs.

use std::sync::LazyLock;

use document::limits::HORIZON_MAX;
use document::model::Client;
use document::model::{FaultKind, Scenario};
use document::product::FixedBehavior;
use document::{Document, Dur, Path};
use explore::{Outcome, Safety, SafetySearch, Strip, Vary, examined};
use fencepost_tests::documents::{document, in_folder};
use kernel::{Rng, Span, Stream};
use scenario::{Colour, Data, Judged, Move, Tone, Trial, simulate};

use crate::sampling::{self, sample};
use crate::worlds::draw::{Kind, draw};

pub(crate) static DOCUMENTS: LazyLock<Vec<(String, Document)>> = LazyLock::new(|| {
    let mut all: Vec<_> =
        fencepost_tests::cases().into_iter().map(|case| (case.name(), case.document)).collect();
    for folder in ["cases", "answers"] {
        all.extend(
            in_folder(folder).into_iter().map(|(name, document)| (format!("{folder}/{name}"), document)),
        );
    }
    all
});

/// Returns documents with a further fault at a random time. Some end soon after their last fault begins.
pub(super) fn runs(count: u64) -> impl Iterator<Item = (String, Document, String)> {
    runs_of(sampling::seeds(count))
}

pub(super) fn runs_of(seeds: impl Iterator<Item = u64>) -> impl Iterator<Item = (String, Document, String)> {
    runs_among(&DOCUMENTS, seeds)
}

/// Returns the run of a seed that chooses one of the [`DOCUMENTS`]. With its name, a new story changes nothing.
pub(super) fn run_on(name: &str, seed: u64) -> (String, Document, String) {
    let named = DOCUMENTS.iter().find(|(known, _)| known == name).unwrap();
    runs_among(std::slice::from_ref(named), [seed].into_iter()).next().unwrap()
}

fn runs_among(
    documents: &[(String, Document)],
    seeds: impl Iterator<Item = u64>,
) -> impl Iterator<Item = (String, Document, String)> {
    seeds.filter_map(|seed| {
        let mut rng = Rng::new(Stream::new(seed, 27_001, 0));
        let (name, mut document) = match rng.below(4) {
            0 => ("generated".to_owned(), Document::parse(&draw(seed, Kind::Any).text).unwrap()),
            _ => documents[rng.below(documents.len() as u64) as usize].clone(),
        };
        if rng.below(2) == 0 {
            document = SafetySearch::subject(&document);
        }
        let scenario = document.scenario().unwrap();
        let millis = scenario.duration.as_micros() / 1_000;
        let [at, length] = [(); 2].map(|()| Span::from_millis(1 + rng.below(millis)));
        let members = scenario::topology::plan(&scenario).0.members;
        let on = &members[rng.below(members.len() as u64) as usize].name;
        let kind = FaultKind::ALL[rng.below(FaultKind::ALL.len() as u64) as usize];
        let kind = if document.accepts_fault(kind, on) { kind } else { FaultKind::Pause };
        let id = document.add_fault(kind, on, Dur(at), Dur(length)).ok()?;
        let mut shorter = document.clone();
        shorter.set("duration", &Dur(at + Span::from_millis(rng.below(3_000))).to_string()).unwrap();
        let document = if rng.below(2) == 0 && shorter.scenario().is_ok() { shorter } else { document };
        document.scenario().is_ok().then(|| (format!("seed {seed}, {name}, {id}"), document, id))
    })
}

#[test]
fn a_safe_run_has_no_damage_if_it_is_ten_times_as_long() {
    let (mut safe, mut unknown, mut wrong) = (0, Vec::new(), Vec::new());
    for (name, document, _) in runs(sample(400, 8_000)) {
        let scenario = document.scenario().unwrap();
        let settled = Trial::new(&scenario).settle();
        match Outcome::of_settled(&settled) {
            Outcome::Unknown => unknown.push(format!("{name}: {:?}", settled.assessment.unsettled)),
            _ if settled.assessment.is_unsafe => {}
            outcome => {
                safe += 1;
                let duration = Dur(scenario.duration.0.times(10).min(HORIZON_MAX));
                let longer = Trial::new(&Scenario { duration, ..scenario }).judge();
                // A compare-and-set can count a write as corrupting and still leave the data intact.
                let counts_harm = |run: &Judged| Outcome::of(&run.verdict) == Outcome::Harm;
                if longer.assessment.is_unsafe
                    || (outcome != Outcome::Harm && Outcome::of_settled(&longer) == Outcome::Harm)
                    || (!counts_harm(&settled) && counts_harm(&longer))
                {
                    wrong.push(format!("{name}: settled at {:?}, then {:?}", settled.end, longer.verdict));
                }
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
    assert!(safe > 20 * unknown.len() && safe > 100, "{safe} safe, and unknown: {unknown:#?}");
}

/// In both runs, the old holder reads the version after its work.
#[test]
fn stale_writes_at_a_compare_and_set_are_judged_alike_in_a_longer_run() {
    let runs: Vec<_> = runs_of([20_817_000_441, 20_817_000_733].into_iter()).collect();
    assert_eq!(runs.len(), 2);
    for (name, document, _) in runs {
        let scenario = document.scenario().unwrap();
        let settled = Trial::new(&scenario).settle();
        let longer =
            Trial::new(&Scenario { duration: Dur(scenario.duration.0.times(10)), ..scenario }).judge();
        assert!(settled.verdict.corrupting > 0, "{name}");
        assert_eq!([settled.assessment.data, longer.assessment.data], [Data::Damaged; 2], "{name}");
        assert_eq!(longer.verdict.corrupting, settled.verdict.corrupting, "{name}");
    }
}

#[test]
fn banner_strip_and_report_agree() {
    let mut different = Vec::new();
    for (name, document, fault) in runs(sample(150, 2_000)) {
        let run = simulate(&document.scenario().unwrap());
        assert_eq!(Trial::new(&run.scenario).judge().assessment, run.assessment, "{name}");
        let report = scenario::report::assessment_json(&run);
        assert_eq!(report["data"], run.assessment.data.name(), "{name}");
        assert_eq!(report["availability"], run.assessment.availability.name(), "{name}");
        let path = format!("fault.{fault}.at");
        let Dur(at) = document.get(&path).unwrap().parse().unwrap();
        let strip = Strip::of(&document, &Vary { path: Path::parse(&path), from: at, to: at }).unwrap();
        let banner = run.banner(Move::Opened);
        let is_red = banner.colour == Colour::Red;
        assert_eq!(is_red, run.assessment.is_unsafe, "{name}");
        let full = examined(&run);
        assert_ne!(full.tone, Tone::Good, "{name}");
        if run.stopped_at.is_some() {
            continue;
        }
        assert_eq!(full.tone == Tone::Bad, is_red, "{name}");
        let is_announced = full.outlook.ends_with("does damage.") || full.outlook.ends_with("at once.");
        assert_eq!(strip.intervals()[0].is_unsafe(), is_red || is_announced, "{name}");
        let tone = match banner.colour {
            Colour::Red => Tone::Bad,
            Colour::Amber => Tone::Fault,
            Colour::Green => Tone::Good,
            _ => Tone::Plain,
        };
        assert_eq!(run.focus.tone, tone, "{name}");
        // A preview and an explained run each compute the headline again.
        let preview = scenario::Preview::of(&mut Trial::new(&run.scenario)).unwrap();
        let report = scenario::report::json(&run.explained(), &[], false);
        let reported = &report["focus"]["summary"];
        if (preview.colour, &preview.headline) != (banner.colour, &banner.headline)
            || *reported != banner.headline
        {
            different.push(format!("{name}: {banner:?}, but {preview:?} and {reported}"));
        }
    }
    assert!(different.is_empty(), "{different:#?}");
}

/// The search samples. Other pauses of the same workers must not contradict it.
#[test]
fn no_pause_damages_a_protected_scenario() {
    let (mut protected, mut wrong) = (0, Vec::new());
    let all = DOCUMENTS.clone();
    let (chosen, pauses) = if sampling::is_deep() {
        let count = sample(20, all.len() as u64);
        (sampling::choose(all, count), 300)
    } else {
        (all.into_iter().skip(1).step_by(24).collect(), 50)
    };
    for (name, document) in chosen {
        let mut search = SafetySearch::new(&document, 50_000_000).unwrap();
        while !search.advance(u64::MAX) {}
        let Safety::Protected(longest) = search.result() else { continue };
        protected += 1;
        let (subject, mut rng) = (SafetySearch::subject(&document), sampling::rng(27_002));
        let scenario = subject.scenario().unwrap();
        for _ in 0..pauses {
            let [at, length] = [scenario.duration.0, longest]
                .map(|most| Dur(Span::from_millis(1 + rng.below(most.as_micros() / 1_000))));
            let mut paused = subject.clone();
            paused.add_fault(FaultKind::Pause, "holder", at, length).unwrap();
            if Trial::new(&paused.scenario().unwrap()).settle().assessment.data == Data::Damaged {
                wrong.push(format!("{name}: at {at} for {length}"));
                break;
            }
        }
    }
    assert!(wrong.is_empty() && protected > 0, "{wrong:#?}");
}

#[test]
fn a_preset_and_its_keys_get_the_same_assessment() {
    for library in document::product::Preset::all() {
        let changes = [
            ("lock.kind", library.services()[0]),
            (
                if library.services()[0] == "postgres-advisory" { "lock.idle_timeout" } else { "lock.ttl" },
                "30s",
            ),
            ("worker.A.client", library.name()),
            ("worker.A.program.2.repeat", "100"),
        ];
        for duration in ["5s", "25s", "200s"] {
            let mut preset = document("fix-ignores-client-preset", &changes);
            preset.set("duration", duration).unwrap();
            let preset = preset.scenario().unwrap();
            // A scenario has the keys of its presets written out.
            let mut keys = preset.clone();
            keys.worker.iter_mut().for_each(|worker| worker.client = None);
            assert_eq!(simulate(&preset).assessment, simulate(&keys).assessment, "{library:?}");
            let (of_preset, mut of_keys) = (Trial::new(&preset).settle(), Trial::new(&keys).settle());
            // No key describes these behaviors. Here, they only save renewals that would fail.
            let client = Client::of(&preset, &preset.worker[0]);
            if client.has(FixedBehavior::NeverRenewsExpiredLease)
                || client.has(FixedBehavior::NeverRetriesExpiredLease)
            {
                assert!(of_preset.steps <= of_keys.steps, "{library:?}");
                of_keys.steps = of_preset.steps;
            }
            assert_eq!(of_preset, of_keys, "{library:?}");
        }
    }
}
