//! The picture of a whole run while one of its writes is still on its way.

use crate::model::{Label, LabelStyle, Layout, Mark, MarkSource, MarkTone, Rect};

impl Layout {
    /// Returns the layout without the store's decision about the write with this index, and without the damage that follows.
    #[must_use]
    pub fn before_arrival(&self, write: usize) -> Self {
        let mut layout = self.clone();
        let Some(own) = self.marks.iter().find(|mark| mark.source == MarkSource::Write(write)) else {
            return layout;
        };
        let stays = |mark: &Mark| {
            mark.lane != own.lane || mark.at < own.at || (mark != own && mark.tone == MarkTone::Normal)
        };
        layout.marks.retain(stays);
        let is_later = |lane: usize, rect: Rect| lane == own.lane && rect.right() > own.centre.x;
        layout.arrows_to_receipts.retain(stays);
        layout.receipts.retain(|receipt| {
            !is_later(receipt.lane, receipt.rect) || (receipt.repeated == 0 && receipt.items.from != own.at)
        });
        let damaged: Vec<_> =
            layout.data.extract_if(.., |bar| bar.is_damaged && is_later(bar.lane, bar.rect)).collect();
        let hidden: Vec<_> = self.marks.iter().filter(|mark| mark.is_prominent && !stays(mark)).collect();
        let is_on_arrow =
            |area: Rect| hidden.iter().any(|mark| mark.arrow_crosses(&area.grown(mark.radius, 0.0)));
        let tells_decision = |label: &Label| {
            let area = label.area(self.options.type_scale);
            match label.style {
                LabelStyle::MarkHarmful | LabelStyle::MarkPrevented => {
                    self.lanes[own.lane].rect.overlaps(&area) || is_on_arrow(area)
                }
                LabelStyle::Fence => is_on_arrow(area),
                LabelStyle::OnBar => damaged.iter().any(|bar| bar.rect.contains(label.at)),
                _ => false,
            }
        };
        layout.labels.retain(|label| !tells_decision(label));
        layout.steps.retain(|badge| !is_on_arrow(badge.area()));
        layout
    }
}
