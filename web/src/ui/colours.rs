//! CSS names of tones and of the colours of lanes.

use scenario::Tone;
use timeline::Hue;
use timeline::paint::HUES;

/// Returns the CSS class of a tone.
pub(crate) fn tone_class(tone: Tone) -> &'static str {
    match tone {
        Tone::Plain => "plain",
        Tone::Good => "good",
        Tone::Bad => "bad",
        Tone::Fault => "trouble",
    }
}

/// Returns the CSS colour of a lane.
pub(crate) fn hue_colour(hue: Hue) -> String {
    match hue {
        Hue::Worker(nth) => format!("var(--hue-{})", usize::from(nth) % HUES),
        Hue::Service => "var(--accent)".into(),
        Hue::Plain => "var(--ink-soft)".into(),
    }
}
