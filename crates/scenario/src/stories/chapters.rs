//! The chapters: four stories with one fault each, and the order in which the page offers their variants.

use super::FIRST_STORY;

/// A story that the page's header leads to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Chapter {
    /// Name of the story.
    pub story: &'static str,
    /// Name in the header.
    pub label: &'static str,
    /// Name of the story as written, in the list of its variants.
    pub original_label: &'static str,
    /// Variants to try, in order.
    pub moves: &'static [ChapterMove],
}

/// A variant that a chapter offers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ChapterMove {
    /// Name of the variant.
    pub variant: &'static str,
    /// Name in the list of variants.
    pub label: &'static str,
    /// Text of the button that opens the variant.
    pub button: &'static str,
}

const FENCE: ChapterMove = ChapterMove { variant: "fenced", label: "Fence", button: "Show the fence" };
const ETCD: ChapterMove = ChapterMove { variant: "etcd", label: "etcd", button: "Try it with etcd" };

/// The chapters, in order.
pub const CHAPTERS: &[Chapter] = &[
    Chapter { story: FIRST_STORY.name, label: "Pause", original_label: "No fence", moves: &[FENCE] },
    Chapter { story: "clock-skew", label: "Clock skew", original_label: "Redis", moves: &[FENCE, ETCD] },
    Chapter { story: "failover", label: "Failover", original_label: "Redis", moves: &[ETCD] },
    Chapter {
        story: "two-leaders",
        label: "Two leaders",
        original_label: "No lease",
        moves: &[
            FENCE,
            ChapterMove { variant: "lease", label: "Leader lease", button: "Try a leader lease" },
            ChapterMove { variant: "slow-lease", label: "Lease, slow clock", button: "Slow n1's clock" },
            ChapterMove {
                variant: "slow-read-index",
                label: "ReadIndex, slow clock",
                button: "Try ReadIndex",
            },
        ],
    },
];

impl Chapter {
    /// Returns the move that follows a variant, or `None` after the last one. The fence also has a switch, so its move
    /// counts as made while the fence is on.
    pub fn next_move(&self, variant: Option<&str>, is_fence_on: bool) -> Option<&'static ChapterMove> {
        let is_open = |each: &ChapterMove| !each.is_fence() && Some(each.variant) == variant;
        let made = self.moves.iter().position(is_open).map_or(0, |open| open + 1);
        self.moves.iter().skip(made).find(|each| !(each.is_fence() && is_fence_on))
    }
}

impl ChapterMove {
    /// Returns true if the move only turns the fence on.
    pub fn is_fence(&self) -> bool {
        self.variant == FENCE.variant
    }
}
