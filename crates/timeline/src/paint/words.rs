//! Draws labels.

use super::skews::SKEW;
use super::{Align, Pen, Text, Tint};
use crate::{Hue, Label, LabelStyle, Layout};

pub(super) fn labels(pen: &mut dyn Pen, layout: &Layout) {
    layout.labels.iter().for_each(|each| label(pen, each));
}

pub(crate) fn label(pen: &mut dyn Pen, label: &Label) {
    let (size, bold) = label.style.font();
    let (tint, halo) = (colour(label.style, label.hue), label.style.has_halo().then_some(Tint::Lane));
    pen.text(&Text { text: &label.text, at: label.at, align: Align::Left, size, bold, tint, halo });
}

fn colour(style: LabelStyle, hue: Hue) -> Tint {
    match style {
        LabelStyle::OnBar => Tint::OnHue,
        LabelStyle::LeaderTerm | LabelStyle::ByBar => Tint::of(hue),
        LabelStyle::Fault | LabelStyle::OnFault | LabelStyle::Stop => Tint::Ink,
        LabelStyle::Skew => SKEW,
        LabelStyle::Fence | LabelStyle::Mark => Tint::InkSoft,
        LabelStyle::MarkPrevented => Tint::Good,
        LabelStyle::MarkHarmful => Tint::Bad,
    }
}
