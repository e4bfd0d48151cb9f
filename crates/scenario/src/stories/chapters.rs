//! The chapters: stories with one fault and one question each, and the order in which the page offers their variants.

/// A story that the page's header leads to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Chapter {
    /// Name under which the page stores the user's progress.
    pub name: &'static str,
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
    /// Name of the playground's goal to which the chapter leads.
    pub goal: Option<&'static str>,
    /// True if a fault that the user drops replaces the chapter's own.
    pub replaces_fault: bool,
    /// Captions for the playback of the story as written: one before its first step, and one for each step but the last.
    /// Without them, the playback has the texts of the steps.
    pub narration: &'static [ChapterCaption],
}

/// Two lines of a chapter's narration.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ChapterCaption {
    pub sentence: &'static str,
    /// May be empty.
    pub note: &'static str,
}

/// A story that continues a chapter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ChapterSequel {
    /// Name of the story.
    pub story: &'static str,
    /// Text of the link.
    pub label: &'static str,
}

/// A variant that a chapter offers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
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

const fn caption(sentence: &'static str, note: &'static str) -> ChapterCaption {
    ChapterCaption { sentence, note }
}

const fn fence(answer: &'static str) -> ChapterMove {
    ChapterMove { variant: ChapterMove::FENCED, label: "Fence", button: "Turn the fence on", answer }
}

const fn etcd(answer: &'static str) -> ChapterMove {
    ChapterMove { variant: "etcd", label: "etcd", button: "Try it with etcd", answer }
}

/// The chapters of the page, in order. The list can grow at any position.
pub const PAGE_CHAPTERS: &[Chapter] = &[PAUSE, EARLY_EXPIRY, LOST_TOKEN, RAFT_LOG, TWO_LEADERS];

const PAUSE: Chapter = Chapter {
    name: "pause",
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
    goal: Some("pause"),
    replaces_fault: true,
    narration: &[],
};

const EARLY_EXPIRY: Chapter = Chapter {
    name: "clock-skew",
    story: "early-expiry",
    label: "Clock skew",
    original_label: "No fence",
    question: "Is a long lease enough, if A checks it before each charge?",
    answer: "No: Redis ends it by its own clock, which can jump.",
    moves: &[
        fence("No, but the fence stops the stale charge, and needs no clock for that."),
        etcd("Against this jump it is: etcd's monotonic clock can drift, but does not jump."),
    ],
    sequel: None,
    goal: Some("clock"),
    replaces_fault: true,
    narration: &[
        caption(
            "This time, A's lease lasts longer than the whole job.",
            "A also checks it before each charge.",
        ),
        caption("The clock of Redis jumps ahead.", "A's own clock does not."),
        caption("By that clock the lease is over, and B gets the lock.", "Nobody tells A."),
        caption("B goes on with the job, with token 34.", ""),
    ],
};

const LOST_TOKEN: Chapter = Chapter {
    name: "failover",
    story: "lost-token",
    label: "Failover",
    original_label: "Redis",
    question: "Does the fence hold in a failover?",
    answer: "Not if the replica lacks A's token: B gets it again. The lag is exaggerated here.",
    moves: &[
        ChapterMove {
            variant: "later",
            label: "Later failover",
            button: "Fail over after the copy",
            answer: "Yes, once the replica has A's token. The renewals lag too, so the lease still ends, but B gets 34.",
        },
        etcd("With etcd, no token repeats: a majority stores each grant before it counts."),
    ],
    sequel: None,
    goal: Some("failover"),
    replaces_fault: true,
    narration: &[
        caption(
            "The fence is on, and A works with token 33.",
            "Redis copies the token to its replica, far slower than usual.",
        ),
        caption("The primary fails before the copy has arrived.", ""),
        caption(
            "The replica takes over, and gives B the lock.",
            "It has never heard of token 33, so B gets that token too.",
        ),
        caption("B shows the fence its token 33.", "The fence cannot tell B from A."),
        caption("B goes on with the job.", ""),
    ],
};

const RAFT_LOG: Chapter = Chapter {
    name: "raft-log",
    story: "raft-log",
    label: "Raft",
    original_label: "Failover",
    question: "Why does Raft keep the token that Redis lost?",
    answer: "etcd runs Raft, which answers only once a majority has the entry. These servers are slow on purpose.",
    moves: &[
        ChapterMove {
            variant: "cut-off",
            label: "No majority",
            button: "Cut the leader off",
            answer: "An entry without a majority is no grant: A gets no answer, and the entry is replaced.",
        },
        ChapterMove {
            variant: "behind",
            label: "n3 is behind",
            button: "Let n3 miss the entry",
            answer: "A server that lacks the entry cannot win an election: the others refuse their votes.",
        },
        ChapterMove {
            variant: "paused",
            label: "A is paused",
            button: "Pause A instead",
            answer: "It keeps the token, but cannot stop a paused holder. That still takes the fence.",
        },
    ],
    sequel: None,
    goal: None,
    replaces_fault: false,
    narration: &[],
};

const TWO_LEADERS: Chapter = Chapter {
    name: "two-leaders",
    story: "two-leaders",
    label: "Two leaders",
    original_label: "No lease",
    question: "Can Raft have two leaders?",
    answer: "Yes: a leader that is cut off misses the next election, and only some libraries make it step down.",
    moves: &[
        fence("Yes, but the term is now the token, so a fence can reject the write of the older one."),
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
    goal: Some("repair"),
    replaces_fault: false,
    narration: &[],
};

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
    /// Name of the variant that only turns the fence on.
    pub const FENCED: &str = "fenced";

    /// Returns true if the move only turns the fence on.
    pub(crate) fn is_fence(&self) -> bool {
        self.variant == Self::FENCED
    }
}
