//! Colours, icon and labels of a verdict on the page.

use scenario::{Colour, Tone};

/// CSS class, label and icon of a verdict's tone.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ToneStyle {
    /// CSS class that sets the colours.
    pub class: &'static str,
    /// Label of the icon, for screen readers.
    pub word: &'static str,
    /// SVG path of the icon, in a square of 24 pixels.
    pub icon: &'static str,
}

/// Returns the class, label and icon of a tone.
pub fn tone_style(tone: Tone) -> ToneStyle {
    match tone {
        Tone::Good => ToneStyle { class: "good", word: "Safe:", icon: "M6.5 12.5l3.7 3.7 7.3-8" },
        Tone::Bad => ToneStyle { class: "bad", word: "Unsafe:", icon: "M7.5 7.5l9 9M16.5 7.5l-9 9" },
        Tone::Fault => ToneStyle { class: "warn", word: "Warning:", icon: "M12 6v7.5M12 16.8v.4" },
        Tone::Plain => ToneStyle { class: "plain", word: "Outcome:", icon: "M7 12h10" },
    }
}

/// Returns the class, label and icon of a banner's colour. The label of green does not say "safe".
pub fn colour_style(colour: Colour) -> ToneStyle {
    match colour {
        Colour::Red => tone_style(Tone::Bad),
        Colour::Amber => tone_style(Tone::Fault),
        Colour::Green => ToneStyle { word: "Write stopped:", ..tone_style(Tone::Good) },
        _ => tone_style(Tone::Plain),
    }
}
