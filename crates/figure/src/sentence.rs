//! The sentence below a picture.

use document::hint;
use document::text::{capitalised, rounded_length};
use scenario::{Amount, Availability, Data, Run, Tone, VerdictNumber};

use crate::options::with_hint;

/// Reads the option `number`.
pub(crate) fn parse_number(name: &str) -> Result<VerdictNumber, String> {
    let names = || VerdictNumber::ALL.iter().map(|number| number.name());
    let found = VerdictNumber::ALL.iter().find(|number| number.name() == name.trim());
    found.copied().ok_or_else(|| with_hint(format!("unknown number `{name}`"), hint(name, names())))
}

/// Returns the summary of a run, with what it does not mention: a failure of availability, or an open end. The
/// author's number replaces the summary of a harmless run, and precedes any other.
pub(crate) fn sentence(run: &Run, number: Option<VerdictNumber>) -> String {
    let mut parts: Vec<String> = number.map(|number| report(number, run)).into_iter().collect();
    let is_harmless = matches!(run.focus.tone, Tone::Good | Tone::Plain);
    if number.is_none() || !is_harmless {
        parts.push(run.focus.summary.clone());
    }
    parts.extend(run.focus.availability.clone());
    if run.assessment.data == Data::Open && run.assessment.availability != Availability::Ok {
        parts.push("The run ends too early to judge the data.".to_owned());
    }
    parts.extend(run.banner(scenario::Move::Opened).condition);
    if !run.focus.assumed.is_empty() {
        parts.push("Some values are assumed.".to_owned());
    }
    parts.join(" ")
}

fn report(number: VerdictNumber, run: &Run) -> String {
    let amount = match number.of(&run.verdict) {
        Amount::Time(span) => rounded_length(span),
        count @ Amount::Count(_) => count.text(),
    };
    format!("{}: {amount}.", capitalised(number.label()))
}
