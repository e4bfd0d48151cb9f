//! Hit testing: finds the item under a pointer.

use kernel::{FaultId, HostId, SimTime};

use crate::model::ruler::HANDLE;
use crate::model::{Block, Layout, Point, Rect, TimingHandle};

/// Part of a fault's block.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum BlockPart {
    /// Interior: dragging it moves the fault.
    Body,
    /// Left edge: dragging it changes the start and keeps the end.
    Start,
    /// Right edge: dragging it changes the end.
    End,
}

/// Item under a pointer.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Hit {
    Fault(FaultId, BlockPart),
    Playhead,
    /// Index in `layout.marks`.
    Mark(usize),
    /// Index in `layout.timing_handles`.
    TimingHandle(usize),
    Axis,
    /// Empty part of a lane, with the lane's index.
    Lane(usize),
}

/// Maximum distance in pixels at which a pointer still hits an item.
pub mod tolerance {
    /// Mouse or pen.
    pub const FINE: f64 = 6.0;
    /// Finger.
    pub const COARSE: f64 = 20.0;
}

impl Layout {
    /// Returns the item at a point. In order of precedence: edges of faults, visible grips of leases,
    /// faults, other handles of leases, the axis, marks, the playhead, lanes. A mark or a handle wins
    /// over the shade of a fault.
    pub fn hit(&self, p: Point, tolerance: f64, playhead: Option<SimTime>) -> Option<Hit> {
        let fault = self.fault_at(p, tolerance);
        let by_its_edge = fault.is_some_and(|(fault, part)| {
            part != BlockPart::Body || self.block(fault).is_some_and(|block| !block.is_resizable)
        });
        if let Some((fault, part)) = fault.filter(|_| by_its_edge) {
            return Some(Hit::Fault(fault, part));
        }
        let is_grip = |handle: &TimingHandle| {
            handle.grip.is_some_and(|grip| (grip.x - p.x).hypot(grip.y - p.y) <= tolerance)
        };
        let is_on_block = |fault| self.block(fault).is_some_and(|block| block.main.contains(p));
        // A finger cannot hit a grip, so the fault wins.
        if tolerance < tolerance::COARSE
            && let Some(handle) = self.timing_handle_at(p, tolerance * 0.6)
            && (fault.is_none_or(|(fault, _)| !is_on_block(fault)) || is_grip(&self.timing_handles[handle]))
            && self.mark_at(p, tolerance).is_none_or(|mark| {
                let centre = self.marks[mark].centre;
                (self.timing_handles[handle].x - p.x).abs() < (centre.x - p.x).hypot(centre.y - p.y)
            })
        {
            return Some(Hit::TimingHandle(handle));
        }
        let mark = self.mark_at(p, tolerance);
        if let Some((fault, part)) = fault.filter(|(fault, _)| mark.is_none() || is_on_block(*fault)) {
            return Some(Hit::Fault(fault, part));
        }
        if self.axis.grown(tolerance, 0.0).contains(p) {
            return Some(Hit::Axis);
        }
        let on_playhead = playhead.is_some_and(|at| (self.scale.x(at) - p.x).abs() <= tolerance * 0.6);
        if let Some(mark) = mark {
            return Some(Hit::Mark(mark));
        }
        if on_playhead && self.plot.contains(p) {
            return Some(Hit::Playhead);
        }
        self.lanes.iter().position(|lane| lane.rect.contains(p)).map(Hit::Lane)
    }

    /// Returns the host whose handle for the offset of its clock is within `tolerance` of a point.
    pub fn offset_at(&self, p: Point, tolerance: f64) -> Option<HostId> {
        let is_near = |handle: Point| (handle.x - p.x).hypot(handle.y - p.y) <= HANDLE + tolerance;
        Some(self.clocks.iter().find(|line| line.handle.is_some_and(is_near))?.host)
    }

    /// Returns the index of the nearest mark within `tolerance` of a point.
    pub(crate) fn mark_at(&self, p: Point, tolerance: f64) -> Option<usize> {
        let distance = |index: usize| {
            let mark = &self.marks[index];
            (p.x.clamp(mark.centre.x, mark.centre.x + mark.length) - p.x).hypot(mark.centre.y - p.y)
                - mark.radius
        };
        (0..self.marks.len())
            .filter(|index| distance(*index) <= tolerance * 0.7)
            .min_by(|a, b| distance(*a).total_cmp(&distance(*b)))
    }

    /// Returns the nearest fault within `tolerance` of a point; of equally near ones, the frontmost.
    /// The handle of a skew comes first, and counts as its body.
    pub fn fault_at(&self, p: Point, tolerance: f64) -> Option<(FaultId, BlockPart)> {
        let handles = self.blocks.iter().filter_map(|block| {
            let handle = block.handle?;
            Some(((handle.x - p.x).hypot(handle.y - p.y), block.fault))
        });
        let nearest = handles.min_by(|a, b| a.0.total_cmp(&b.0));
        if let Some((_, fault)) = nearest.filter(|(distance, _)| *distance <= HANDLE + tolerance) {
            return Some((fault, BlockPart::Body));
        }
        let mut best: Option<(f64, &Block, Rect)> = None;
        for block in &self.blocks {
            for piece in &self.pieces[block.pieces.clone()] {
                let low = (2.0 * tolerance - piece.rect.h).max(0.0) / 2.0;
                let around = piece.rect.grown(tolerance, low.min(tolerance));
                let distance = piece.rect.distance(p);
                if around.contains(p) && best.is_none_or(|(least, _, _)| distance <= least) {
                    best = Some((distance, block, piece.rect));
                }
            }
        }
        let (_, block, rect) = best?;
        Some((block.fault, block.part(rect, p.x, tolerance)))
    }
}

impl Block {
    /// Returns the part of the block that a pointer hits. The middle third is always the body.
    fn part(&self, rect: Rect, x: f64, tolerance: f64) -> BlockPart {
        if !self.is_resizable {
            return BlockPart::Body;
        }
        let inner = tolerance.min(rect.w / 3.0);
        if x < rect.x + inner {
            BlockPart::Start
        } else if x > rect.right() - inner {
            BlockPart::End
        } else {
            BlockPart::Body
        }
    }
}
