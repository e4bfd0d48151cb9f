//! Data sheets and tuning. The ignored tests examine every preset, and run on demand:
//! `cargo test --test slow tolerances:: -- --include-ignored`.

mod defaults;
mod measured;
mod programs;
mod random_runs;
mod risks;
mod sheets;
mod tuning;

use document::Document;
use explore::{Effort, Figure, ToleranceSearch, Tolerances};
use fencepost_tests::documents::preset;

fn sheet(document: &Document, figures: &[Figure]) -> Tolerances {
    ToleranceSearch::of_figures(document, figures, Effort::Full).unwrap().finish()
}

fn seconds(sheet: &Tolerances, figure: Figure) -> f64 {
    sheet.time(figure).unwrap_or_else(|| panic!("no {}", figure.name())).as_micros() as f64 / 1e6
}
