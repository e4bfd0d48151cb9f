//! Layout of the fence of a store that checks tokens. It stands above the data, and steps up where it is raised.

use crate::build::builder::LayoutBuilder;
use crate::build::stores::StoreLane;
use crate::model::sorted::insert;
use crate::model::{FencePart, Rect};
use crate::placement::Obstacle;

/// Distance from the foot of the fence to the data.
const ABOVE_DATA: f64 = 2.0;
/// Height for the lowest token, as a share of that for the highest.
const LOWEST: f64 = 0.65;

/// Returns the height of a fence as a share of the full one. `tokens` are all of its numbers in view.
fn height_share(token: u64, tokens: &[u64]) -> f64 {
    match tokens.len() {
        0 | 1 => 1.0,
        count => {
            LOWEST
                + (1.0 - LOWEST) * tokens.partition_point(|lower| *lower < token) as f64 / (count - 1) as f64
        }
    }
}

/// Returns the different tokens, in order.
pub(super) fn levels(tokens: impl Iterator<Item = u64>) -> Vec<u64> {
    let mut levels = Vec::new();
    tokens.for_each(|token| insert(&mut levels, token));
    levels
}

/// Adds a part of the fence, and returns its upper edge.
pub(super) fn add_part(
    builder: &mut LayoutBuilder<'_>,
    store: &StoreLane<'_>,
    token: u64,
    levels: &[u64],
    (x0, x1): (f64, f64),
) -> f64 {
    let foot = store.data.y - ABOVE_DATA;
    let rect = Rect::span(x0, foot - ((foot - store.wall) * height_share(token, levels)).round(), x1, foot);
    let part = FencePart { lane: store.index, rect, token };
    match builder.layout.fence_parts.last_mut() {
        // A part of less than a pixel gives way to the next one.
        Some(last) if last.lane == store.index && last.rect.w < 1.0 && x0 - last.rect.right() < 1.0 => {
            *last = FencePart { rect: Rect::span(last.rect.x, rect.y, x1, foot), ..part };
        }
        _ => builder.layout.fence_parts.push(part),
    }
    builder.space.occupy(Obstacle::Solid, rect);
    rect.y
}

/// Returns the height at which a write meets the store's check.
pub(super) fn top_at(builder: &LayoutBuilder<'_>, store: &StoreLane<'_>, x: f64) -> f64 {
    let mut parts = builder.layout.fence_parts.iter();
    parts.rfind(|part| part.lane == store.index && part.rect.x <= x).map_or(store.wall, |part| part.rect.y)
}
