//! Says how a run would go on.

use document::text::rounded_length;
use judge::assessment::{Assessment, Availability, Data};
use judge::trial::Judged;
use kernel::SimTime;

/// Compares a `longer` run with the assessment of the plain one.
pub fn longer_run(own: Assessment, longer: &Judged) -> String {
    let Judged { assessment, longest_idle, end, .. } = *longer;
    let idle = format!("nobody works for {}", rounded_length(longest_idle));
    let is_worse = assessment.availability > own.availability;
    let result = match (assessment.data, assessment.availability) {
        (Data::Damaged, _) => "the run does damage",
        _ if assessment.is_unsafe => "two workers work at once",
        (_, Availability::NoProgress) if is_worse => "the work is left unfinished",
        (_, Availability::Stuck) if is_worse => &idle,
        (Data::Intact, _) if own.data == Data::Open => "the run leaves the data intact",
        _ if is_worse => "a holder loses the lock",
        // With the length of that run, the wait would seem to last until its end.
        _ if own.unsettled.is_none() => {
            return "In a longer run, the wait ends, and the work goes on.".to_owned();
        }
        _ => "nothing else goes wrong",
    };
    format!("If continued to {}, {result}.", rounded_length(end.since(SimTime::ZERO)))
}
