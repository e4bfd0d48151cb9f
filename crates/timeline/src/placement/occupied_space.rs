//! Occupied space of a part of the picture, for the placement of labels. Rectangles are merged by row, since
//! thousands of marks can overlap.

use crate::model::Rect;

/// Occupied rectangles, grouped by their top and bottom.
#[derive(Clone, Default)]
pub(crate) struct OccupiedSpace(Vec<Row>);

#[derive(Clone)]
struct Row {
    top: f64,
    bottom: f64,
    /// Left and right ends of occupied intervals, sorted and without overlaps.
    intervals: Vec<(f64, f64)>,
}

impl OccupiedSpace {
    /// Number of rows above which further rectangles are enlarged to whole pixels, to limit the
    /// number of rows.
    const ROWS_EXACT: usize = 64;

    /// Marks a rectangle as occupied.
    pub(crate) fn occupy(&mut self, rect: &Rect) {
        let (mut top, mut bottom) = (rect.y, rect.bottom());
        if self.0.len() >= Self::ROWS_EXACT {
            (top, bottom) = (top.floor(), bottom.ceil());
        }
        let index = self.0.iter().position(|row| (row.top, row.bottom) == (top, bottom));
        let index = index.unwrap_or_else(|| {
            self.0.push(Row { top, bottom, intervals: Vec::new() });
            self.0.len() - 1
        });
        self.0[index].occupy(rect.x, rect.right());
    }

    /// Returns the right end of an occupied interval that a rectangle overlaps. Shared edges are allowed.
    pub(crate) fn blocked_until(&self, rect: &Rect) -> Option<f64> {
        let mut beside = self.0.iter().filter(|row| row.top < rect.bottom() && rect.y < row.bottom);
        beside.find_map(|row| {
            let next = row.intervals.partition_point(|(_, right)| *right <= rect.x);
            row.intervals.get(next).filter(|(left, _)| *left < rect.right()).map(|(_, right)| *right)
        })
    }
}

impl Row {
    /// Adds an interval and merges it with those that it overlaps.
    fn occupy(&mut self, left: f64, right: f64) {
        let first = self.intervals.partition_point(|(_, right)| *right <= left);
        let after = first + self.intervals[first..].partition_point(|(left, _)| *left < right);
        let joined =
            match (self.intervals.get(first), after.checked_sub(1).and_then(|last| self.intervals.get(last)))
            {
                (Some((from, _)), Some((_, until))) if after > first => (left.min(*from), right.max(*until)),
                (_, _) => (left, right),
            };
        self.intervals.splice(first..after, [joined]);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Compares the result with a plain list of rectangles.
    #[test]
    fn a_box_is_free_where_it_overlaps_none() {
        let mut draws = 7_u32;
        let mut below = |bound: u32| {
            draws = draws.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
            f64::from((draws >> 16) % bound)
        };
        for _ in 0..200 {
            let (mut space, mut boxes) = (OccupiedSpace::default(), Vec::<Rect>::new());
            for _ in 0..40 {
                let rect =
                    Rect { x: below(200), y: below(6) * 4.0, w: below(20) + 1.0, h: below(2) * 4.0 + 4.0 };
                assert_eq!(
                    space.blocked_until(&rect).is_none(),
                    boxes.iter().all(|other| !other.overlaps(&rect))
                );
                if below(2) > 0.0 {
                    space.occupy(&rect);
                    boxes.push(rect);
                }
            }
        }
    }
}
