//! A warning of another fault is true of the run that it describes.

use document::Document;
use explore::{Safety, SafetySearch, final_headline};
use fencepost_tests::documents::of_explanation;
use scenario::{Data, simulate};

use super::drops::{Dropped, drops};
use crate::sampling::sample;

/// Replays the warning about a document. Returns the data of that run; `None` without a warning.
fn replayed(name: &str, document: &Document) -> Option<Data> {
    let run = simulate(&document.scenario().unwrap());
    if run.assessment.data != Data::Intact {
        return None;
    }
    let safety @ Safety::Exposed { .. } = &Safety::warning(document)? else { return None };
    let warning = final_headline(document, &run, safety).outlook;
    let mut changed = document.clone();
    for change in safety.example(document).unwrap_or_else(|| panic!("{name}: {warning}")).changes {
        changed.set(&change.path, &change.value).unwrap();
        assert!(!change.path.ends_with("store_timeout"), "{name}");
    }
    let replay = simulate(&changed.scenario().unwrap()).assessment;
    assert!(replay.is_unsafe, "{name}: {warning}");
    let is_damaged = replay.data == Data::Damaged;
    let said = ["would do damage", "would be unsafe"].map(|words| warning.contains(words));
    assert_eq!(said, [is_damaged, !is_damaged], "{name}: {warning}");
    Some(replay.data)
}

#[test]
fn every_warning_replays_as_what_it_says() {
    let warned =
        drops(sample(50, 500)).filter_map(|Dropped { name, document, .. }| replayed(&name, &document));
    assert!(warned.count() >= 3);
}

#[test]
fn a_successor_without_a_store_is_unsafe_but_not_damaged() {
    let name = "successor-uses-no-store";
    assert_eq!(replayed(name, &of_explanation(name, &[])), Some(Data::NotModelled));
}

/// Only workers that wait longer for their store would get far enough to do damage.
#[test]
fn a_program_whose_claims_time_out_gets_no_warning_and_is_not_called_protected() {
    let document = of_explanation("claims-time-out", &[]);
    let mut search = SafetySearch::new(&document, 5_000_000).unwrap();
    while !search.advance(u64::MAX) {}
    assert_eq!((Safety::warning(&document), search.result()), (None, Safety::Unknown));
}
