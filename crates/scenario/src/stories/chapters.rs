//! The chapters: four stories with one fault and one question each, and the order in which the page offers their variants.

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
    /// The question that the chapter and each of its moves answer.
    pub question: &'static str,
    /// The answer that the story gives as it is written, in one sentence.
    pub answer: &'static str,
    /// Variants to try, in order.
    pub moves: &'static [ChapterMove],
    /// The story that the chapter offers after its last move.
    pub sequel: Option<ChapterSequel>,
}

/// A story that continues a chapter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ChapterSequel {
    /// Name of the story.
    pub story: &'static str,
    /// Text of the link.
    pub label: &'static str,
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
    /// The variant's answer to the chapter's question, in one sentence.
    pub answer: &'static str,
}

const FENCED: &str = "fenced";

const fn fence(answer: &'static str) -> ChapterMove {
    ChapterMove { variant: FENCED, label: "Fence", button: "Turn the fence on", answer }
}

const fn etcd(answer: &'static str) -> ChapterMove {
    ChapterMove { variant: "etcd", label: "etcd", button: "Try it with etcd", answer }
}

/// The chapters, in order.
pub const CHAPTERS: &[Chapter] = &[
    Chapter {
        story: "double-charge",
        label: "Pause",
        original_label: "No fence",
        question: "Can a worker write after it has lost its lock?",
        answer: "Yes: its lease can expire during a pause, and it does not notice.",
        moves: &[
            fence(
                "It can try, but the fence rejects its old token: a counter that Redis can lose, as chapter 3 shows.",
            ),
            ChapterMove {
                variant: "stops",
                label: "A stops at once",
                button: "Let A stop instead",
                answer: "Yes, even if it stops as soon as it hears of the loss, because it writes first.",
            },
        ],
        sequel: None,
    },
    Chapter {
        story: "clock-skew",
        label: "Clock skew",
        original_label: "Redis",
        question: "Can a clock that jumps break a lock?",
        answer: "Yes: the server's clock ends the lease early, and the worker checks only its own.",
        moves: &[
            fence("Yes, but the fence stops this write, because it compares tokens and needs no clock."),
            etcd("Not this one: etcd times leases by a monotonic clock, which can drift but does not jump."),
        ],
        sequel: None,
    },
    Chapter {
        story: "failover",
        label: "Failover",
        original_label: "Redis",
        question: "Does a lock survive a failover?",
        answer: "Not always: Redis does not wait for its replica, so a lagging replica repeats the token.",
        moves: &[etcd("In etcd it does: a majority stores each grant, so the new leader knows it.")],
        sequel: None,
    },
    Chapter {
        story: "two-leaders",
        label: "Two leaders",
        original_label: "No lease",
        question: "Can Raft have two leaders?",
        answer: "Yes: a leader that is cut off misses the next election, and only some libraries make it step down.",
        moves: &[
            fence("Yes, but their terms differ, so a fence can reject the write of the older one."),
            ChapterMove {
                variant: "lease",
                label: "Leader lease",
                button: "Try a leader lease",
                answer: "Yes, but the old one's lease ends first: a majority must acknowledge a heartbeat to renew it.",
            },
            ChapterMove {
                variant: "slow-lease",
                label: "Lease, slow clock",
                button: "Slow n1's clock",
                answer: "Yes, and with a slow clock, the old one trusts its lease until after the election.",
            },
            ChapterMove {
                variant: "slow-read-index",
                label: "ReadIndex, slow clock",
                button: "Try ReadIndex",
                answer: "Yes, but with ReadIndex, a leader asks a majority instead of trusting its clock.",
            },
        ],
        sequel: Some(ChapterSequel { story: "stale-read", label: "See a stale read" }),
    },
];

impl Chapter {
    /// Returns the answer that a variant gives. One that is not a move gives that of the story as written.
    pub fn answer_of(&self, variant: Option<&str>) -> &'static str {
        self.moves.iter().find(|each| Some(each.variant) == variant).map_or(self.answer, |made| made.answer)
    }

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
        self.variant == FENCED
    }
}
