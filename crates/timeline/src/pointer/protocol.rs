//! The arrow, the chip or the commit under a pointer, and its tooltip.

use document::text::{instant, join_words};
use scenario::Run;
use scenario::system::entry_title;

use crate::model::{Arrow, Layout, MessageArrow, Point, Rect};

/// Number of entries that a tooltip names.
const NAMED_MAX: usize = 4;

fn distance(MessageArrow { from, to, .. }: MessageArrow, point: Point) -> f64 {
    let (dx, dy) = (to.x - from.x, to.y - from.y);
    let along = ((point.x - from.x) * dx + (point.y - from.y) * dy) / (dx * dx + dy * dy).max(f64::EPSILON);
    let share = along.clamp(0.0, 1.0);
    (from.x + share * dx - point.x).hypot(from.y + share * dy - point.y)
}

impl Layout {
    /// Returns the nearest arrow within half the `tolerance` of a point, unless a chip covers that point.
    pub fn arrow_at(&self, point: Point, tolerance: f64) -> Option<&Arrow> {
        if self.servers.chips.iter().any(|chip| chip.rect.contains(point)) {
            return None;
        }
        let near = self.servers.arrows.iter().filter(|arrow| distance(arrow.line, point) <= tolerance / 2.0);
        // Of equally near arrows, the last one is in front.
        near.max_by(|one, other| distance(other.line, point).total_cmp(&distance(one.line, point)))
    }
}

/// Returns the tooltip of the commit, the chip or the arrow at a point, with the area above which it belongs.
pub fn protocol_tip(run: &Run, layout: &Layout, point: Point, tolerance: f64) -> Option<(String, Rect)> {
    let commit = layout.servers.commits.iter().find(|mark| mark.area().contains(point));
    let chip = layout.servers.chips.iter().rfind(|chip| chip.rect.contains(point));
    match (commit, chip) {
        (Some(mark), _) if mark.is_strong || chip.is_none() => {
            let commit = &run.logs().commits[mark.commit];
            let (leader, entries) = (run.name(commit.leader), names(run, &commit.entries));
            Some((format!("At {}, {leader} commits {entries}.", instant(commit.at)), mark.area()))
        }
        (_, Some(chip)) => {
            let write = &run.logs().writes[chip.write];
            let stored =
                if write.entries.is_empty() { "a snapshot".to_owned() } else { names(run, &write.entries) };
            let mut text = format!("At {}, {} stores {stored}", instant(write.at), run.name(write.server));
            if !write.replaced.is_empty() {
                text += &format!(" in place of {}", names(run, &write.replaced));
            }
            text += if chip.is_hollow { ". No leader commits that in this run." } else { "." };
            Some((text, chip.rect))
        }
        (_, None) => {
            let arrow = layout.arrow_at(point, tolerance)?;
            Some((arrow.message.sentence(run), Rect::around(point, 0.0)))
        }
    }
}

fn names(run: &Run, entries: &[usize]) -> String {
    if entries.len() > NAMED_MAX {
        return format!("{} entries", entries.len());
    }
    let quoted = |entry: &usize| format!("“{}”", entry_title(run, &run.logs().entries[*entry]));
    let titles: Vec<String> = entries.iter().map(quoted).collect();
    join_words(&titles, "and")
}
