//! Gives a run the results of other runs, from which it makes its final headline.

use document::Document;
use document::model::FaultKind;
use document::product::Evidence;
use scenario::{Data, Headline, Outlook, Run, SearchResult};

use super::faults::not_tried;
use crate::questions::longer_run::LongerRun;
use crate::questions::safety::Safety;

/// Gives a run its final headline and focus, as reports show them: with tested causes, with the outcome of a longer
/// run, and with a [warning](Safety::warning) of a fault that would be unsafe.
pub fn conclude(document: &Document, run: &mut Run) {
    run.explain();
    let warning = if run.assessment.data == Data::Intact { Safety::warning(document) } else { None };
    run.headline = final_headline(document, run, &warning.unwrap_or(Safety::Unknown));
}

/// Returns the [examined] headline of a document's run [with the result of a search](with_safety). Takes a few simulations.
pub fn final_headline(document: &Document, run: &Run, safety: &Safety) -> Headline {
    let example = if run.assessment.data == Data::Intact { safety.example(document) } else { None };
    let search = search_result(run, safety, safety.text_with(example.as_ref()));
    run.headline_with(&Outlook::new(LongerRun::of(run).map(|longer| longer.judged), Some(search)))
}

/// Returns the headline of a run with its final causes, and with the outcome of a longer run if that is
/// news. Takes a few simulations.
pub fn examined(run: &Run) -> Headline {
    run.headline_with(&Outlook::new(LongerRun::of(run).map(|longer| longer.judged), None))
}

/// Returns a headline with the result of a [`SafetySearch`](crate::SafetySearch). Only such a result gives it
/// [`Tone::Good`](scenario::Tone::Good). The sentences of the headline stay, which can come from [`examined`].
pub fn with_safety(run: &Run, headline: Headline, safety: &Safety) -> Headline {
    let outlook = Outlook::new(None, Some(search_result(run, safety, safety.text())));
    let (tone, text) = run.tone_and_outlook(&outlook, headline.tone);
    Headline { tone, outlook: joined(&headline.outlook, &text), ..headline }
}

fn search_result(run: &Run, safety: &Safety, text: String) -> SearchResult {
    match safety {
        Safety::Protected(_) => {
            let evidence = Evidence::with_faults(&run.scenario, &[FaultKind::Pause, FaultKind::Partition]);
            if evidence.is_open() {
                return SearchResult::Unknown;
            }
            // A report has the condition of the run's own faults already.
            let own = Evidence::of(&run.scenario).condition();
            let further = evidence.condition().filter(|condition| Some(condition) != own.as_ref());
            let limits = joined(&not_tried(&run.scenario).unwrap_or_default(), &further.unwrap_or_default());
            SearchResult::Protected(joined(&limits, &text))
        }
        Safety::Exposed { .. } => SearchResult::Exposed(text),
        Safety::Damaged => SearchResult::Damaged(text),
        Safety::Unknown => SearchResult::Unknown,
    }
}

fn joined(first: &str, second: &str) -> String {
    format!("{first} {second}").trim().to_owned()
}
