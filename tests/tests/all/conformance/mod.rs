//! Compares the models of lock services and stores with recordings of real servers. `cargo xtask conformance`
//! makes the recordings; `tests/conformance/README.md` describes the files.

mod availability;
mod check;
mod jobs;
mod libraries;
mod model;
pub(crate) mod page;
mod recording;
mod sample_links;
mod samples;

use check::{Check, checks};
use recording::{Observed, Recording, recordings};

/// A check of one version.
struct Compared<'a> {
    check: &'a Check,
    recording: &'a Recording,
    model: Observed,
    real: &'a Observed,
    /// Reason why the model behaves differently.
    difference: Option<&'a str>,
}

/// Each model behaves as the real servers did, or its check says why it does not.
#[test]
fn the_models_agree_with_the_recordings() {
    let mut recordings = recordings();
    let mut checks: Vec<_> = checks().into_iter().map(|(system, check)| (system, check, None)).collect();
    checks.extend(
        jobs::checks(&mut recordings).into_iter().map(|(system, check, model)| (system, check, Some(model))),
    );
    let (mut compared, mut failures) = (Vec::new(), String::new());
    for (system, check, model) in &checks {
        let mut model = model.clone();
        for recording in recordings.iter().filter(|recording| check.applies_to(system, recording)) {
            let name = format!("{} {}: {}", recording.system, recording.version, check.name);
            let real = recording.observed.get(&check.name).unwrap_or_else(|| panic!("{name}: not recorded"));
            let model = model.get_or_insert_with(|| model::observe(check)).clone();
            let difference = check.known_difference(recording);
            if model.contains(real) == difference.is_some() {
                let expected = if difference.is_some() { "no difference any more" } else { "different" };
                failures += &format!("{name}: {expected}: real {real}, model {model}\n");
            }
            compared.push(Compared { check, recording, model, real, difference });
        }
    }
    assert!(failures.is_empty(), "{failures}");
    page::check_code(&recordings);
    page::check(&recordings, &compared);
}
