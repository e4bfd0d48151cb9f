//! The old names, and the places of a document in which they apply.

/// Pairs of an old name and the current one.
type Renamed = &'static [(&'static str, &'static str)];

/// Kind of place in a document. A list has the same kind as its items.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Place {
    Root,
    Lock,
    Store,
    Idempotency,
    Effect,
    Worker,
    Renew,
    StoreTimeout,
    ProgramStep,
    Sweeper,
    Fault,
    FaultKind,
    WallClock,
    At,
    After,
    Expect,
    Event,
    EventKind,
    LessonStep,
    /// A question or a task.
    Exercise,
    Variants,
    Variant,
    /// A table whose keys are paths.
    Paths,
    /// A place without old names.
    Other,
}

impl Place {
    /// Returns the place of the value of a current key.
    pub(super) fn child(self, key: &str) -> Self {
        match (self, key) {
            (Self::Root, "lock") => Self::Lock,
            (Self::Root, "store") => Self::Store,
            (Self::Root, "worker") => Self::Worker,
            (Self::Root, "sweeper") => Self::Sweeper,
            (Self::Root, "fault") => Self::Fault,
            (Self::Root, "step") => Self::LessonStep,
            (Self::Root, "variant") => Self::Variants,
            (Self::Root | Self::Variant | Self::Exercise, "expect") => Self::Expect,
            (Self::Store, "idempotency") => Self::Idempotency,
            (Self::Store, "effect") => Self::Effect,
            (Self::Worker, "renew") => Self::Renew,
            (Self::Worker, "on_store_timeout") => Self::StoreTimeout,
            (Self::Worker, "program" | "shutdown") | (Self::ProgramStep, "steps") => Self::ProgramStep,
            (Self::Fault, "kind") => Self::FaultKind,
            (Self::Fault, "wall_clock") => Self::WallClock,
            (Self::Fault | Self::LessonStep, "at") => Self::At,
            (Self::At, "after") => Self::After,
            (Self::Expect, "event") => Self::Event,
            (Self::Event, "kind") => Self::EventKind,
            (Self::LessonStep, "ask" | "task") => Self::Exercise,
            (Self::Variants, _) => Self::Variant,
            (Self::Variant, "set") | (Self::Exercise, "solution") | (Self::Expect, "for_every") => {
                Self::Paths
            }
            _ => Self::Other,
        }
    }

    /// Returns true if documents have a list here.
    pub(super) fn is_list(self) -> bool {
        matches!(
            self,
            Self::Store
                | Self::Worker
                | Self::ProgramStep
                | Self::Sweeper
                | Self::Fault
                | Self::Expect
                | Self::LessonStep
        )
    }

    /// Returns the current name of a key of this table.
    pub(super) fn current_key(self, key: &str) -> &str {
        current(self.keys(), key).unwrap_or(key)
    }

    /// Returns the current spelling of an old string at this place.
    pub(super) fn current_value(self, text: &str) -> Option<String> {
        if self != Self::After {
            return current(self.values(), text).map(str::to_owned);
        }
        // In "S sees an orphan", the second word is the verb. The first one is a user's name.
        let rest = text.trim_start().split_once(char::is_whitespace)?.1.trim_start();
        let verb = rest.split_whitespace().next()?;
        Some([text.strip_suffix(rest)?, current(self.values(), verb)?, rest.strip_prefix(verb)?].concat())
    }

    fn keys(self) -> Renamed {
        match self {
            Self::Root => &[("horizon", "duration"), ("moral", "takeaway")],
            Self::Lock => &[
                ("disk", "disk_latency"),
                ("recheck", "recheck_own_key"),
                ("other_writes", "background_writes"),
                ("answer_before", "reply_before_expiry"),
                ("counted", "initial_counter"),
                ("wait_for", "wait_timeout"),
            ],
            Self::Store => &[
                ("equal", "equal_token"),
                ("fence_lifetime", "fence_ttl"),
                ("transaction", "transaction_time"),
                ("upload", "upload_time"),
                ("call", "response_delay"),
                ("puts", "put_condition"),
                ("last_timestamp", "keep_last_timestamp"),
                ("verify", "verify_transactions"),
                ("disk", "disk_latency"),
            ],
            Self::Idempotency => &[("keep", "retention"), ("marker", "in_progress_timeout")],
            Self::Effect => &[("many", "noun"), ("done", "verb")],
            Self::Worker => &[
                ("like", "extends"),
                ("attach_token", "send_token"),
                ("when_unanswered", "on_store_timeout"),
                ("when_refused", "on_rejected_write"),
                ("when_lost", "on_lock_loss"),
            ],
            Self::ProgramStep => &[("raise", "claim"), ("prepare", "work")],
            Self::Sweeper => &[
                ("again_after", "recheck_after"),
                ("requeues_max", "max_requeues"),
                ("brake", "max_orphan_share"),
            ],
            Self::Fault => {
                &[("gap", "point"), ("wall", "wall_clock"), ("manner", "mode"), ("taken", "backup_at")]
            }
            Self::LessonStep => &[("say", "text")],
            Self::Exercise => &[("because", "explanation")],
            _ => &[],
        }
    }

    fn values(self) -> Renamed {
        match self {
            Self::FaultKind => &[
                ("wall-step", "clock-jump"),
                ("clock-rate", "clock-drift"),
                ("cut", "partition"),
                ("loss", "packet-loss"),
                ("disk-loss", "lost-writes"),
            ],
            Self::WallClock => &[("catches-up", "corrected"), ("keeps", "behind")],
            Self::StoreTimeout => &[("look", "read-first")],
            Self::After => &[
                ("raises", "claims"),
                ("wants", "requests"),
                ("refuses", "rejects"),
                ("re-queues", "requeues"),
                ("sees", "finds"),
            ],
            Self::EventKind => &[
                ("not-granted", "lock-held"),
                ("renews-late", "late-renewal"),
                ("let-go", "gave-up"),
                ("woken", "notified"),
                ("fence-raised", "claimed"),
                ("wrote", "write-accepted"),
                ("accepted-stale", "stale-accepted"),
                ("repeated", "duplicated"),
                ("refused", "write-rejected"),
                ("put-off", "retry-later"),
                ("row-awaited", "row-wait"),
                ("took-alone", "minority-write"),
                ("finished-work", "finished"),
                ("restarts", "restarted"),
                ("held-back", "postponed"),
                ("orphan-seen", "orphan-found"),
                ("re-queued", "requeued"),
                ("woke", "resumed"),
                ("wall-step", "clock-jumped"),
                ("fault", "fault-started"),
                ("fault-over", "fault-ended"),
                ("fault-missed", "fault-skipped"),
            ],
            _ => &[],
        }
    }
}

fn current(renamed: Renamed, name: &str) -> Option<&'static str> {
    renamed.iter().find(|(old, _)| *old == name).map(|(_, new)| *new)
}
