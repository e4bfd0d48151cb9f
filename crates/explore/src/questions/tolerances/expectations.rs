//! Compares a data sheet with the tolerances that a document requires.

use document::Document;
use document::model::ExpectTolerances;
use scenario::expect::Outcome;

use super::{Effort, Extent, Figure, FigureGroup, ToleranceSearch};

/// Returns one result for each required figure. A figure without a value fails.
pub(crate) fn check_tolerances(document: &Document, expected: &[ExpectTolerances]) -> Vec<Outcome> {
    let required: Vec<_> = expected.iter().flat_map(ExpectTolerances::required).collect();
    if required.is_empty() {
        return Vec::new();
    }
    let figures: Vec<Figure> = required.iter().filter_map(|(name, _)| Figure::named(name)).collect();
    let sheet = ToleranceSearch::of_figures(document, &figures, Effort::Full).map(ToleranceSearch::finish);
    let check = |(name, wanted): (&str, document::Dur)| {
        let (figure, wanted) = (Figure::named(name), Extent::Time(wanted.0));
        let what = match figure.map(Figure::group) {
            Some(FigureGroup::Takeover | FigureGroup::Overlap) => format!("{name} = {wanted} or less"),
            Some(FigureGroup::Risk) => format!("{name} = more than {wanted}"),
            Some(FigureGroup::Survival) | None => format!("{name} = {wanted} or more"),
        };
        match sheet.as_ref().map(|sheet| sheet.get(figure?)) {
            Ok(Some(found)) if found.meets(wanted) => {
                Outcome { what, ok: true, is_sampled: !found.proven, ..Outcome::default() }
            }
            Ok(Some(found)) => {
                let got = format!("{name}: {}", found.value_text());
                Outcome { what, got, link: found.link(), ..Outcome::default() }
            }
            Ok(None) => Outcome { what, got: "no such tolerance".to_owned(), ..Outcome::default() },
            Err(problems) => Outcome { what, got: problems.to_string(), ..Outcome::default() },
        }
    };
    required.into_iter().map(check).collect()
}
