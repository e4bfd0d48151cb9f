//! Imports texts, and checks what holds for every import.

use document::Document;
use document::model::FaultKind;
use import::{Cause, Import, Kind, Reader};
use kernel::SimTime;

/// Imports named inputs, and checks that each assumed key is in the document and can be set.
pub(crate) fn read(inputs: &[(&str, &str)]) -> Import {
    let mut reader = Reader::new();
    for (name, text) in inputs {
        reader.begin(name);
        reader.feed(text.as_bytes()).unwrap();
    }
    let import = reader.finish().unwrap_or_else(|error| panic!("{error}: {inputs:?}"));
    let document = Document::parse(&import.document).unwrap();
    assert_eq!(document.scenario().unwrap().assumed.len(), import.assumed.len());
    assert_eq!(import.contradiction.is_some(), import.reproduced == Some(false));
    assert_eq!(import.differences.first().map(|first| &first.event), import.contradiction.as_ref());
    assert!(
        import.differences.iter().all(|difference| difference.logged != difference.simulated),
        "{inputs:?}"
    );
    for assumed in &import.assumed {
        let mut changed = document.clone();
        assert!(document.at(&assumed.key).is_some(), "{assumed}");
        changed.set(&assumed.key, &assumed.value).unwrap();
        assert_eq!(changed.scenario().unwrap(), document.scenario().unwrap(), "{assumed}");
    }
    if import.reproduced == Some(true) {
        agrees_with_lines(&import, &document);
    }
    import
}

/// Checks the lines within a run without the import's own comparison: a paused process logs nothing, a request fails only
/// during a fault or a lease after it, and only a holder renews.
fn agrees_with_lines(import: &Import, document: &Document) {
    const SLACK: f64 = 2.0;
    const DAY: f64 = 86_400.0;
    let run = scenario::simulate(&document.scenario().unwrap());
    let of_day =
        |time: &str| time.split(':').fold(0.0, |sum, part| sum * 60.0 + part.parse::<f64>().unwrap());
    let start = of_day(&run.scenario.local_start().unwrap().time_of_day(SimTime::ZERO));
    let seconds = |at: SimTime| at.as_micros() as f64 / 1e6;
    let (end, lease) = (seconds(run.horizon()), seconds(SimTime::ZERO + run.scenario.longest_lease()));
    for line in &import.observed {
        let at = (of_day(&line.at) - start).rem_euclid(DAY);
        if at > end {
            continue;
        }
        let Some(process) = run.topology.process(&line.party) else { continue };
        let faults =
            || run.facts.blocks.iter().filter(|block| block.affects(process, run.topology.host_of(process)));
        let is_paused = faults().any(|block| {
            run.topology.faults[usize::from(block.fault.0)].kind == FaultKind::Pause
                && (seconds(block.from) + SLACK..block.until.map_or(0.0, seconds) - SLACK).contains(&at)
        });
        let is_possible = match (line.kind, line.cause) {
            (Kind::RequestFailed, Some(Cause::Timeout | Cause::Refused)) => faults().any(|block| {
                (seconds(block.from) - SLACK..=block.until.map_or(end, seconds) + lease).contains(&at)
            }),
            (Kind::Renewed, _) => run.facts.beliefs.iter().any(|belief| {
                let until = belief.ended.map_or(end, |(until, _)| seconds(until));
                run.name(belief.worker).starts_with(&line.party)
                    && (seconds(belief.from) - lease..=until + SLACK).contains(&at)
            }),
            _ => true,
        };
        assert!(is_possible && !is_paused, "{line:?} contradicts {}", import.document);
    }
}

pub(crate) fn one(text: &str) -> Import {
    read(&[("text", text)])
}
