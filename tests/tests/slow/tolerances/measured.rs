//! Compares data sheets with the runs of real programs in `tests/availability/measured.tsv`.

use explore::Figure;

use super::{preset, seconds, sheet};

const MEASURED: &str = include_str!("../../../availability/measured.tsv");

/// A real run: its fault, the size, the time since the last renewal, its outcome and its takeover.
struct Real {
    name: &'static str,
    fault: &'static str,
    size: f64,
    phase: f64,
    is_lost: bool,
    takeover: Option<f64>,
}

fn runs(program: &str) -> Vec<Real> {
    let rows = MEASURED.lines().skip(1).map(|line| line.split('\t').collect::<Vec<_>>());
    let real = |row: Vec<&'static str>| Real {
        name: row[0],
        fault: row[2],
        size: row[4].parse().unwrap_or_default(),
        phase: row[5].parse().unwrap(),
        is_lost: row[6] == "lost",
        takeover: row[9].parse().ok(),
    };
    rows.filter(|row| row[1].to_lowercase().starts_with(program)).map(real).collect()
}

#[test]
fn real_programs_stay_within_their_sheets() {
    let faults = [
        ("refused", Figure::OutageRefused),
        ("blackhole", Figure::OutageSilent),
        ("latency", Figure::Latency),
        ("pause", Figure::Pause),
    ];
    let takeovers = [("kill", Figure::TakeoverCrash), ("term", Figure::TakeoverStop)];
    let figures: Vec<Figure> = faults.iter().chain(&takeovers).map(|(_, figure)| *figure).collect();
    for (program, period) in [("kube-controller-manager", 2.0), ("kube-scheduler", 2.0), ("patroni", 10.0)] {
        let (sheet, runs) = (sheet(&preset(program, &[]), &figures), runs(program));
        let of = |fault| {
            let found: Vec<&Real> = runs.iter().filter(|real| real.fault == fault).collect();
            assert!(!found.is_empty(), "{program} has no {fault}");
            found
        };
        for (fault, figure) in faults {
            let limit = seconds(&sheet, figure);
            for real in of(fault) {
                // An outage or a pause does nothing until the next renewal is due.
                let size = if fault == "latency" { real.size } else { real.size - (period - real.phase) };
                assert_eq!(real.is_lost, size > limit, "{}: the limit is {limit} s", real.name);
            }
        }
        // A real standby of Patroni takes 2.5 s after a release. The README of the recording lists this.
        for (fault, figure) in
            takeovers.into_iter().filter(|(fault, _)| (program, *fault) != ("patroni", "term"))
        {
            let longest = seconds(&sheet, figure);
            let shortest = sheet.get(figure).unwrap().shortest.unwrap().as_micros() as f64 / 1e6;
            for real in of(fault) {
                let range = shortest..=longest;
                assert!(range.contains(&real.takeover.unwrap()), "{}: not in {range:?}", real.name);
            }
        }
    }
}
