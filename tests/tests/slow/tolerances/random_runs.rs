//! Compares proven figures with runs at random phases and seeds, and checks the run of every figure.

use document::{Document, Dur};
use explore::{Effort, Extent, Figure, FigureGroup, Limit, Tolerance, ToleranceSearch};
use fencepost_tests::sweeps;
use kernel::{Rng, Span, Stream};
use scenario::{Judged, Trial};

use super::{preset, sheet};
use crate::claims::judge::takeover;

/// Figures that can be proven.
const PROVABLE: [Figure; 6] = [
    Figure::OutageRefused,
    Figure::OutageSilent,
    Figure::Pause,
    Figure::TakeoverCrash,
    Figure::TakeoverStop,
    Figure::Overlap,
];

fn judge(document: &Document) -> Judged {
    Trial::new(&document.scenario().unwrap()).judge()
}

fn time(figure: Figure, judged: &Judged) -> Span {
    if figure == Figure::Overlap { judged.verdict.concurrent_work } else { judged.longest_idle }
}

/// Returns a run of a figure with one holder and one candidate. A quick search leaves out the runs of the document itself.
fn small_run(document: &Document, figure: Figure) -> Document {
    let mut sheet = ToleranceSearch::of_figures(document, &[figure], Effort::Quick).unwrap().finish();
    sheet.figures.remove(0).run.unwrap()
}

/// Moves the workers and the fault of a figure's run to random microseconds within several leases.
fn check_proven(name: &str, document: &Document, tolerance: &Tolerance, runs: u64) {
    let (figure, limit) = (tolerance.figure, tolerance.time().unwrap());
    // Of the proven figures, only this one can have its worst run in the document itself.
    let shown = if figure == Figure::TakeoverStop {
        small_run(document, figure)
    } else {
        tolerance.run.clone().unwrap()
    };
    let scenario = shown.scenario().unwrap();
    let lease = scenario.longest_lease().as_micros();
    for seed in 0..runs {
        let mut rng = Rng::new(Stream::new(seed, 7, figure as u64));
        let holder = rng.below(lease);
        let candidate = holder + lease / 10 + rng.below(lease);
        let at = candidate + rng.below(lease);
        let duration = at + scenario.duration.as_micros();
        let mut document = shown.clone();
        let mut set = |path: &str, micros| document.set(path, &Dur::from_micros(micros).to_string()).unwrap();
        set("worker.A.start", holder);
        set("worker.B.start", candidate);
        set("fault.fault.at", at);
        set("duration", duration);
        set("worker.A.program.1.work", duration);
        set("worker.B.program.1.work", duration);
        if !figure.is_waiting_time() {
            set(
                "fault.fault.for",
                limit.as_micros() - if seed % 4 == 0 { rng.below(limit.as_micros()) } else { 0 },
            );
        }
        document.set("seed", &seed.to_string()).unwrap();
        let judged = judge(&document);
        let holds =
            if figure.is_waiting_time() { time(figure, &judged) <= limit } else { judged.losses == 0 };
        assert!(holds, "{name}: {} is not {limit} in\n{}", figure.name(), document.to_toml());
    }
}

fn check_run(name: &str, tolerance: &Tolerance) {
    let (figure, Limit::At(limit)) = (tolerance.figure, tolerance.limit) else { return };
    let link = scenario::link::Link::parse(&tolerance.link().unwrap()[1..]).unwrap();
    let document = link.document().unwrap();
    let (judged, shown) = (judge(&document), tolerance.shown.unwrap());
    let is_shown = match figure.group() {
        FigureGroup::Survival => judged.losses > 0 && shown >= limit,
        FigureGroup::Risk => judged.assessment.is_unsafe && shown == limit,
        FigureGroup::Overlap => Extent::Time(judged.verdict.concurrent_work) == shown && shown <= limit,
        // The idle time is longer if the fault hits a worker that does not know of its grant yet.
        FigureGroup::Takeover => {
            let time = takeover(&scenario::simulate(&document.scenario().unwrap()));
            time.map(|time| Extent::Time(Span::from_micros(time))) == Some(shown) && shown <= limit
        }
    };
    assert!(is_shown, "{name}: the run of {} does not show {limit}", figure.name());
    if let (Extent::Time(limit), Extent::Time(shown)) = (limit, shown) {
        let is_near = limit.max(shown) <= limit.min(shown).scaled(103, 100) + Span::from_millis(30);
        assert!(is_near, "{name}: the run of {} has {shown} instead of {limit}", figure.name());
    }
}

/// Returns the number of proven figures.
fn check(name: &str, document: &Document, figures: &[Figure], runs: u64) -> usize {
    let sheet = sheet(document, figures);
    sheet.figures.iter().for_each(|tolerance| check_run(name, tolerance));
    let proven = sheet.figures.iter().filter(|tolerance| tolerance.proven);
    proven.inspect(|tolerance| check_proven(name, document, tolerance, runs)).count()
}

#[test]
fn random_runs_are_not_worse_than_proven_figures() {
    let openshift = [("lock.ttl", "137s"), ("lock.renew_deadline", "107s"), ("lock.retry", "26s")];
    let slow = [("network.delay", "40ms"), ("lock.ttl", "35s"), ("lock.renew_deadline", "32s")];
    for (name, sets) in [
        ("kubernetes", &[][..]),
        ("kube-scheduler", &[]),
        ("kubernetes", &openshift),
        ("kubernetes", &slow),
        ("redis", &[]),
        ("postgres-row", &[]),
    ] {
        assert_eq!(
            check(name, &preset(name, sets), &PROVABLE, sweeps::count_of(300)),
            PROVABLE.len(),
            "{name} {sets:?}"
        );
    }
}

#[test]
#[ignore = "slow: `cargo xtask test proven` runs it"]
fn random_runs_are_not_worse_than_proven_figures_of_any_preset() {
    let of = |name| check(name, &preset(name, &[]), &Figure::ALL, 1_000);
    assert!(explore::presets().into_iter().map(of).sum::<usize>() > 50);
}
