//! Layout of the stores' lanes: the fence as a step line, and the height of each token.

use kernel::{ProcessId, SimTime};
use scenario::Group;
use scenario::facts::{RowStep, Write};

use crate::builder::{LayoutBuilder, insert};
use crate::labels::LabelStyle;
use crate::layout::{FenceLine, Hue, Lane};
use crate::placement::HALF_LINE;
use crate::with_commas;
use crate::{Point, Rect, writes};

pub(crate) fn add(builder: &mut LayoutBuilder<'_>) {
    for index in 0..builder.lanes.lanes.len() {
        let lane = builder.lanes.lanes[index];
        if lane.group == Group::Stores {
            let levels = TokenLevels::of(builder, lane.process, lane.body);
            fence(builder, index, &lane, &levels);
            writes::add(builder, index, &lane, &levels);
        }
    }
}

/// Heights of the tokens on a store's lane: in ascending order, with equal distances.
pub(crate) struct TokenLevels {
    tokens: Vec<u64>,
    bottom: f64,
    step: f64,
    /// Height of writes without a token.
    middle: f64,
}

/// Space above the highest token, for a label, and below the lowest, for half a mark.
const ABOVE: f64 = 21.0;
const BELOW: f64 = 8.0;

impl TokenLevels {
    fn of(builder: &LayoutBuilder<'_>, store: ProcessId, rect: Rect) -> Self {
        let facts = builder.scene.facts;
        let written =
            facts.writes.iter().filter(|write| write.store == store).filter_map(|write| write.token);
        let raised = facts.rows.iter().filter(|row| row.store == store).filter_map(|row| row.fence);
        let mut tokens: Vec<u64> = vec![0];
        for token in written.chain(raised) {
            insert(&mut tokens, token);
        }
        let steps = tokens.len().saturating_sub(1).max(1);
        let step = ((rect.h - ABOVE - BELOW) / steps as f64).min(rect.h * 0.32);
        Self { tokens, bottom: rect.bottom() - BELOW, step, middle: rect.centre().y + 2.0 }
    }
    pub(crate) fn y_of(&self, write: &Write) -> f64 {
        write.token.or(write.fence).map_or(self.middle, |token| self.y(token))
    }
    fn y(&self, token: u64) -> f64 {
        self.bottom - self.tokens.partition_point(|other| *other < token) as f64 * self.step
    }
}

fn fence(builder: &mut LayoutBuilder<'_>, index: usize, lane: &Lane, levels: &TokenLevels) {
    let scale = builder.layout.scale;
    let mut steps: Vec<(f64, u64)> = Vec::new();
    for RowStep { at, fence, .. } in builder.scene.facts.rows.iter().filter(|row| row.store == lane.process) {
        let is_new = |fence: &u64| steps.last().is_none_or(|(_, last)| last != fence);
        if let Some(fence) = fence.filter(is_new).filter(|_| !builder.is_after_until(*at)) {
            steps.push((scale.x_within(*at), fence));
        }
    }
    let Some(&(first, _)) = steps.first() else { return };
    let mut corners = [scale.left(), first].map(|x| Point { x, y: levels.y(0) }).to_vec();
    for (nth, &(x, fence)) in steps.iter().enumerate() {
        let from = Point { x, y: levels.y(fence) };
        let to = Point { x: steps.get(nth + 1).map_or(builder.last_x, |(next, _)| *next), ..from };
        corners.extend([from, to]);
        if fence > 0 && to.x - x >= 1.0 {
            builder.space.occupy_line(from, to);
            fence_label(builder, fence, from, to.x);
        }
    }
    builder.layout.fences.push(FenceLine { lane: index, corners });
}

/// Labels a level of the fence, which reaches from `from` to `to`.
fn fence_label(builder: &mut LayoutBuilder<'_>, fence: u64, from: Point, to: f64) {
    let clear = builder.sizes.mark + HALF_LINE;
    let positions = |width: f64| {
        let room = (to - from.x - width - 20.0).max(0.0);
        let xs = [0.0, 0.25, 0.5, 1.0].map(|share| from.x + 10.0 + share * room);
        [-HALF_LINE, -clear, HALF_LINE, clear].map(|dy| xs.map(|x| Point { x, y: from.y + dy })).concat()
    };
    builder.label(Hue::Plain, 4).texts(LabelStyle::Fence, &[&format!("fence {fence}")], &positions);
}

/// Returns the result of a write, with the compared tokens where possible.
pub(crate) fn verdict(write: &Write) -> String {
    match (write.accepted, write.token, write.fence) {
        (false, Some(token), Some(fence)) if token < fence => format!("{token} < {fence}, rejected"),
        (false, Some(token), Some(fence)) if token == fence => format!("{token} = {fence}, rejected"),
        (false, _, _) => "rejected".to_string(),
        (true, _, _) if write.duplicates == 1 => "accepted: 1 duplicate".to_string(),
        (true, _, _) if write.duplicates > 1 => {
            format!("accepted: {} duplicates", with_commas(write.duplicates))
        }
        (true, Some(token), _) if write.stale => format!("stale token {token} accepted"),
        (true, None, _) if write.stale => "stale write accepted".to_string(),
        (true, _, _) => "accepted".to_string(),
    }
}

/// Returns the state of a store's row at an instant.
pub(crate) fn row_at(rows: &[RowStep], store: ProcessId, at: SimTime) -> Option<&RowStep> {
    rows.iter().rfind(|row| row.store == store && row.at <= at)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixture;

    #[test]
    fn thousands_are_set_apart() {
        for (number, text) in [(0, "0"), (999, "999"), (5_000, "5,000"), (1_234_567, "1,234,567")] {
            assert_eq!(with_commas(number), text);
        }
    }

    #[test]
    fn a_verdict_says_the_comparison_that_was_made() {
        let refused = fixture::write(19_050, fixture::A, Some(7), Some(12), false);
        assert_eq!(verdict(&refused), "7 < 12, rejected");
        let equal = fixture::write(1_000, fixture::A, Some(7), Some(7), false);
        assert_eq!(verdict(&equal), "7 = 7, rejected");
        let twice = Write { duplicates: 5_000, ..fixture::write(19_050, fixture::A, Some(7), None, true) };
        assert_eq!(verdict(&twice), "accepted: 5,000 duplicates");
        assert_eq!(verdict(&Write { duplicates: 1, ..twice }), "accepted: 1 duplicate");
    }
}
