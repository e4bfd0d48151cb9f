//! Completes the verdict of a run with the results of other runs.

use document::Document;
use document::model::FaultKind;
use document::product::Evidence;
use document::text::rounded_length;
use kernel::{SimTime, Span};
use scenario::{Availability, Data, Headline, Judged, Run, Tone, why};

use crate::kit::labels::faults::limits;
use crate::questions::safety::Safety;

/// Gives a run its final headline and focus, as reports show them: with tested causes, with the outcome of a longer
/// run, and with a [warning](Safety::warning) of a fault that would do damage.
pub fn conclude(document: &Document, run: &mut Run) {
    run.explain();
    let warning = if run.assessment.data == Data::Intact { Safety::warning(document) } else { None };
    run.headline = final_headline(document, run, &warning.unwrap_or(Safety::Unknown));
}

/// Returns the [examined] headline of a document's run [with the result of a search](with_safety). Takes a few simulations.
pub fn final_headline(document: &Document, run: &Run, safety: &Safety) -> Headline {
    let mut headline = with_safety(run, examined(run), safety);
    if run.assessment.data == Data::Intact
        && let Some(example) = safety.example(document)
    {
        example.add_duration_to(&mut headline);
    }
    headline
}

/// Returns the headline of a run with its final causes, and with the outcome of a longer run if that is
/// news. Takes a few simulations.
pub fn examined(run: &Run) -> Headline {
    let mut headline = Headline { because: why::causes(run), ..run.headline.clone() };
    if let Some(longer) = LongerRun::of(run) {
        let Judged { assessment, longest_idle, .. } = longer.judged;
        let idle = format!("nobody works for {}", rounded_length(longest_idle));
        let is_worse = assessment.availability > run.assessment.availability;
        let result = match (assessment.data, assessment.availability) {
            (Data::Damaged, _) => "the run does damage",
            _ if assessment.is_unsafe => "two workers work at once",
            (_, Availability::NoProgress) if is_worse => "the work is left unfinished",
            (_, Availability::Stuck) if is_worse => &idle,
            (Data::Intact, _) if run.assessment.data == Data::Open => "the run leaves the data intact",
            _ if is_worse => "a holder loses the lock",
            _ => "nothing else goes wrong",
        };
        headline.outlook = format!("If continued to {}, {result}.", rounded_length(longer.duration));
        if assessment.tone() != Tone::Plain {
            headline.tone = Tone::Fault;
        }
    }
    headline
}

/// Returns a headline with the result of a [`SafetySearch`](crate::SafetySearch). Only this gives it [`Tone::Good`].
pub fn with_safety(run: &Run, headline: Headline, safety: &Safety) -> Headline {
    with_safety_text(run, headline, safety, safety.text())
}

/// Returns the warnings in the outlook of [`with_safety`], with the [summary](Safety::summary) of a search that has
/// found damage. That a search has found none is no warning, but the limits of that result are.
pub fn brief_outlook(run: &Run, headline: Headline, safety: &Safety) -> String {
    let warning = if matches!(safety, Safety::Protected(_)) { String::new() } else { safety.summary() };
    with_safety_text(run, headline, safety, warning).outlook
}

fn with_safety_text(run: &Run, headline: Headline, safety: &Safety, text: String) -> Headline {
    let safety = match run.assessment.data {
        Data::Intact => safety,
        Data::NotModelled => &Safety::Unknown,
        Data::Damaged | Data::Open => return headline,
    };
    let (tone, limits, text) = match safety {
        // That is the longer run, which the outlook has already.
        Safety::Damaged if run.topology.faults.is_empty() => (Tone::Fault, None, String::new()),
        Safety::Exposed { .. } | Safety::Damaged => (Tone::Fault, None, text),
        Safety::Protected(_) if headline.tone == Tone::Plain => {
            (Tone::Good, limits(&run.scenario, &[FaultKind::Pause, FaultKind::Partition]), text)
        }
        Safety::Unknown if headline.tone == Tone::Plain && !run.is_recorded() => {
            (Tone::Plain, Evidence::of(&run.scenario).condition(), String::new())
        }
        Safety::Protected(_) | Safety::Unknown => return headline,
    };
    let sentences = [headline.outlook.clone(), limits.unwrap_or_default(), text];
    let sentences: Vec<String> = sentences.into_iter().filter(|sentence| !sentence.is_empty()).collect();
    Headline { tone, outlook: sentences.join(" "), ..headline }
}

/// Duration with which a run settles, or gets a worse assessment.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct LongerRun {
    pub duration: Span,
    pub judged: Judged,
}

impl LongerRun {
    /// Continues a run. Returns `None` if that shows nothing new, or if it does not settle either.
    pub fn of(run: &Run) -> Option<Self> {
        if run.assessment.is_unsafe || run.is_recorded() || run.stopped_at.is_some() {
            return None;
        }
        let judged = run.settled();
        let is_worse =
            judged.assessment.is_unsafe || judged.assessment.availability > run.assessment.availability;
        let settles = run.assessment.unsettled.is_some() && judged.assessment.unsettled.is_none();
        (is_worse || settles).then(|| Self { duration: judged.end.since(SimTime::ZERO), judged })
    }
}
