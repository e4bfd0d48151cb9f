//! Completes the verdict of a run with the results of other runs.

use document::Document;
use document::model::Store;
use document::text::rounded_length;
use kernel::{SimTime, Span};
use scenario::{Data, Headline, Run, Tone, Trial, why};

use crate::{Safety, SafetySearch};

/// Simulation steps that [`conclude`] spends on the search for a fault that does damage.
const SEARCH_STEPS: u64 = 5_000_000;

/// Gives a run its final headline, as reports show it: with its causes, with the outcome of a longer
/// run and, if a store checks nothing, with the shortest pause that would do damage.
pub fn conclude(document: &Document, run: &mut Run) {
    run.headline = examined(run);
    if needs_safety(run, &run.headline)
        && run.scenario.store.iter().any(Store::checks_nothing)
        && let Ok(mut search) = SafetySearch::new(document, SEARCH_STEPS)
    {
        while !search.advance(u64::MAX) {}
        run.headline = with_safety(run, run.headline.clone(), search.result());
    }
}

/// Returns the headline of a run with its final causes, and with the outcome of a longer run if that is
/// news. Takes a few simulations.
pub fn examined(run: &Run) -> Headline {
    let mut headline = Headline { because: why::causes(run), ..run.headline.clone() };
    if let Some(longer) = LongerRun::of(run) {
        let result = match (longer.is_unsafe, run.assessment.data) {
            (true, Data::NotModelled) => "two workers work at once",
            (true, _) => "the run does damage",
            (false, Data::NotModelled) => "the run settles",
            (false, _) => "the run settles without damage",
        };
        headline.outlook = format!("With a duration of {}, {result}.", rounded_length(longer.duration));
        if longer.is_unsafe {
            headline.tone = Tone::Fault;
        }
    }
    headline
}

/// Returns true if the result of a [`SafetySearch`] would add to a headline.
pub fn needs_safety(run: &Run, headline: &Headline) -> bool {
    run.assessment.data == Data::Intact && headline.outlook.is_empty()
}

/// Returns a headline with the result of a [`SafetySearch`]. Only this makes a headline green.
pub fn with_safety(run: &Run, headline: Headline, safety: &Safety) -> Headline {
    let tone = match safety {
        _ if !needs_safety(run, &headline) => return headline,
        Safety::Protected(_) if headline.tone == Tone::Plain => Tone::Good,
        Safety::Protected(_) | Safety::Unknown => return headline,
        Safety::Exposed { .. } | Safety::Damaged => Tone::Fault,
    };
    Headline { tone, outlook: safety.text(), ..headline }
}

/// Duration with which a run settles, or does damage that it does not do yet.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct LongerRun {
    pub duration: Span,
    pub is_unsafe: bool,
}

impl LongerRun {
    /// Continues a run. Returns `None` if that shows nothing new, or if it does not settle either.
    pub fn of(run: &Run) -> Option<Self> {
        if run.assessment.is_unsafe || run.is_recorded() || run.stopped_at.is_some() {
            return None;
        }
        let judged = Trial::new(&run.scenario).settle();
        let is_unsafe = judged.assessment.is_unsafe;
        let settles = run.assessment.unsettled.is_some() && judged.assessment.unsettled.is_none();
        (is_unsafe || settles).then(|| Self { duration: judged.end.since(SimTime::ZERO), is_unsafe })
    }
}
