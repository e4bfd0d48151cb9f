//! A band in words, for those who cannot see it.

use document::text::{join_words, length};
use scenario::{Band, BandPart, Colour};

/// Number of ranges that are named for each result.
const RANGES_MAX: usize = 3;

/// Lists the results of a band, the worst first: "charged twice from 0 s to 4 s and at 8 s". Returns `None` if it is empty.
pub fn describe_band(band: &Band) -> Option<String> {
    let mut labels: Vec<&str> = Vec::new();
    for colour in [Colour::Red, Colour::Green, Colour::Amber, Colour::Neutral] {
        for part in &band.parts {
            if part.colour == Some(colour) && !labels.contains(&&*part.label) {
                labels.push(&part.label);
            }
        }
    }
    let results: Vec<String> =
        labels.iter().map(|label| format!("{label} {}", ranges(band, label))).collect();
    (!results.is_empty()).then(|| results.join(", "))
}

fn ranges(band: &Band, label: &str) -> String {
    let range = |part: &BandPart| {
        if part.first == part.last {
            format!("at {}", length(part.first))
        } else {
            format!("from {} to {}", length(part.first), length(part.last))
        }
    };
    let mut ranges: Vec<String> = band.parts.iter().filter(|part| part.label == label).map(range).collect();
    if ranges.len() > RANGES_MAX + 1 {
        let more = ranges.len() - RANGES_MAX;
        ranges.truncate(RANGES_MAX);
        ranges.push(format!("at {more} more places"));
    }
    join_words(&ranges, "and")
}
