//! Draws labels.

use super::skews::SKEW;
use super::{Align, Pen, Text, Tint, protocol, receipts, steps};
use crate::model::labels::plate;
use crate::model::{
    Chip, CommitMark, EmptyReceipt, Hue, Label, LabelStyle, Layout, Point, Receipt, Rect, StepBadge,
};

/// A label, a receipt, a chip, the mark of a commit or the number of a step. A curtain never cuts one: it appears whole, or not at all.
#[derive(Clone, Copy)]
pub(crate) enum Inscription<'a> {
    Number(&'a StepBadge),
    Label(&'a Label),
    Receipt(&'a Receipt),
    EmptyReceipt(&'a EmptyReceipt),
    Chip(&'a Chip),
    Commit(&'a CommitMark),
}

impl<'a> Inscription<'a> {
    pub(crate) fn all(layout: &'a Layout) -> impl Iterator<Item = Self> {
        let labels = layout.labels.iter().chain(&layout.wait_labels);
        let commits = layout.servers.commits.iter().filter(|mark| mark.is_strong);
        layout
            .receipts
            .iter()
            .map(Self::Receipt)
            .chain(layout.empty_receipts.iter().map(Self::EmptyReceipt))
            .chain(layout.servers.chips.iter().map(Self::Chip))
            .chain(commits.map(Self::Commit))
            .chain(layout.steps.iter().map(Self::Number))
            .chain(labels.map(Self::Label))
    }

    /// Returns the X coordinate that the curtain must have reached: the end of a label, or the event of anything else.
    pub(crate) fn revealed_at(self, layout: &Layout) -> f64 {
        match self {
            Self::Number(badge) => badge.anchor.x,
            Self::Receipt(receipt) => layout.scale.x(receipt.items.until),
            Self::EmptyReceipt(receipt) => receipt.rect.right(),
            Self::Chip(chip) => chip.rect.centre().x,
            Self::Commit(mark) => mark.centre.x,
            Self::Label(label) => plate(label.area(layout.options.type_scale)).right(),
        }
    }

    pub(crate) fn draw(self, pen: &mut dyn Pen, layout: &Layout) {
        match self {
            Self::Number(badge) => steps::badge(pen, badge),
            Self::Receipt(receipt) => receipts::receipt(pen, receipt),
            Self::EmptyReceipt(receipt) => receipts::empty(pen, receipt),
            Self::Chip(chip) => protocol::chip(pen, chip),
            Self::Commit(mark) => protocol::commit(pen, mark),
            Self::Label(each) => label(pen, layout, each),
        }
    }
}

fn label(pen: &mut dyn Pen, layout: &Layout, label: &Label) {
    let (size, bold) = label.style.font();
    let (tint, halo) = (colour(label.style, label.hue), label.style.has_halo().then_some(Tint::Lane));
    let text = Text { text: &label.text, at: label.at, align: Align::Left, size, bold, tint, halo };
    let area = label.area(layout.options.type_scale);
    let (plate, on_plate) =
        (plate(area), Text { at: area.centre(), align: Align::Middle, halo: None, ..text });
    let is_outcome = matches!(label.style, LabelStyle::MarkHarmful | LabelStyle::MarkPrevented);
    if label.style == LabelStyle::Fence {
        pen.fill_round(&plate, 3.0, Tint::of(label.hue));
        pen.text(&on_plate);
    } else if is_outcome && layout.marks.iter().any(|mark| mark.arrow_crosses(&area)) {
        pen.fill_round(&plate, 4.0, Tint::Paper);
        pen.stroke_round(&plate, 4.0, 1.0, tint);
        pen.text(&on_plate);
    } else if label.fault.and_then(|fault| layout.block(fault)).is_some_and(|block| layout.is_quiet(block)) {
        pen.text(&Text { bold: false, tint: Tint::InkSoft, ..text });
    } else if halo.is_some() && ends_at_mark(layout, &area) {
        pen.text(&Text { at: Point { x: area.right(), ..label.at }, align: Align::Right, ..text });
    } else {
        pen.text(&text);
    }
}

/// Returns true if a mark follows a text, and none precedes it. The text stays at that mark in a narrower font.
fn ends_at_mark(layout: &Layout, area: &Rect) -> bool {
    let has_mark = |x: f64| {
        let end = Rect { x, w: 0.0, ..*area }.grown(6.0, 9.0);
        layout.marks.iter().any(|mark| mark.area().overlaps(&end))
    };
    has_mark(area.right()) && !has_mark(area.x)
}

fn colour(style: LabelStyle, hue: Hue) -> Tint {
    match style {
        LabelStyle::OnBar | LabelStyle::Fence => Tint::OnHue,
        LabelStyle::LeaderTerm | LabelStyle::ByBar => Tint::of(hue),
        LabelStyle::Fault | LabelStyle::OnFault | LabelStyle::Stop => Tint::Ink,
        LabelStyle::Skew => SKEW,
        LabelStyle::Mark => Tint::InkSoft,
        LabelStyle::MarkPrevented => Tint::Good,
        LabelStyle::MarkHarmful => Tint::Bad,
    }
}
