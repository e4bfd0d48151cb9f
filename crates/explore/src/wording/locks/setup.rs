//! The setup of a table and of its rows.

use document::Problem;
use document::model::{ASSUMED_LAG, Lock, Wait};
use document::text::{join_words, rounded_length};
use kernel::Span;

use crate::questions::locks::{Adjustment, DOWN_AFTER, LockRow, LockSetup, Obstacle, Token};

pub(super) const REPEATS: &str = "The cells leave out a holder's own retry: no lock prevents it.";

impl LockSetup {
    /// Returns sentences that state the job, the stores and the lease, and how they differ from the user's.
    pub fn text(&self) -> String {
        if !self.has_presets {
            return format!("The scenario runs as it is, without its faults. {REPEATS}");
        }
        let time = |now: Span, own: Span| {
            let text = rounded_length(now);
            if own == Span::ZERO {
                format!("{text} (assumed)")
            } else if text == rounded_length(own) {
                text
            } else {
                format!("{text} (scenario: {})", rounded_length(own))
            }
        };
        let assumed = if self.assumes_store { ", assumed" } else { "" };
        let stores = self.stores.iter().map(|(name, kind)| format!("{name} ({}{assumed})", kind.name()));
        let mut sentences = vec![format!(
            "With the other locks, the lease is {}. Two workers run the scenario's job, which takes {}{} and writes to {}. The holder {} when \
             it learns that it has lost the lock.",
            time(self.lease, self.own_lease),
            time(self.job, self.own_job),
            if self.checks_lease() { ", checks its lease" } else { "" },
            join_words(&stores.collect::<Vec<_>>(), "and"),
            if self.ignores_loss { "goes on" } else { "stops" },
        )];
        sentences.extend(self.changes());
        sentences.join(" ")
    }

    /// Returns a sentence for each change to the user's program, and for each part that is left out.
    pub(super) fn changes(&self) -> Vec<String> {
        let adjustments = if self.has_presets { self.adjustments() } else { &[] };
        adjustments.iter().map(Adjustment::text).chain([REPEATS.to_owned()]).collect()
    }
}

impl Adjustment {
    fn text(&self) -> String {
        match self {
            Self::AssumedWrites => {
                format!("The program writes nothing, so a job with {} writes replaces it.", LockSetup::ITEMS)
            }
            Self::AddedLock => "Added: the job acquires and releases a lock.".to_owned(),
            Self::AddedRelease => "Added: the job releases its lock at the end.".to_owned(),
            Self::AddedRead(store) => format!("Added: the job reads {store} first, to learn what is done."),
            Self::AddedClaim(store) => {
                format!("Added: the job claims {store} first. The fence must be raised before the job reads.")
            }
            Self::FewerPasses => format!("Loops are cut to at most {} passes.", LockSetup::ITEMS),
            Self::ShorterUnlockedWork => "Work without the lock is shortened.".to_owned(),
            Self::UntilAsWork => "Waits for an instant count as work.".to_owned(),
            Self::WithoutSteps(key) => format!("Left out: the {key} steps."),
            Self::Without(name) => format!("Left out: {name}."),
        }
    }
}

impl LockRow {
    /// Returns sentences about what the lock lacks for the stores or the lease of the table, and what it would need.
    pub fn needs(&self) -> Option<String> {
        Some(match (&self.problem, self.token) {
            (Some(Obstacle::Invalid(Problem { message, hint, .. })), _) => {
 let hint = hint.as_ref().map(|hint| format!("; {hint}")).unwrap_or_default();
 format!("Cannot run with this setup: {message}{hint}.")
 }
 (Some(Obstacle::OnlyLeaderHolds), _) => "Cannot run with this setup: only the worker beside the leader can hold it.".to_owned(),
            (None, Token::Sufficient) => return None,
            (None, Token::Counter) => "Uses a counter as its token (INCR with each grant).".to_owned(),
            (None, Token::Missing) => {
                "Gives no token, so the fence rejects every write. It needs a store that checks versions instead."
                    .to_owned()
            }
        })
    }

    /// Returns sentences about the settings of the row that decide its cells.
    pub fn settings_text(&self) -> Option<String> {
        let (lock, worker) = (&self.preset.lock, &self.preset.worker[0]);
        let mut sentences = Vec::new();
        sentences.extend(if self.is_own() { Some(self.own_text()) } else { self.preset_text() });
        if self.has_one_server() {
            sentences.push("One server; while it is down, the workers wait for it.".to_owned());
        }
        if lock.ttl().0 == Span::ZERO && !self.has_no_lock() {
            sentences.push("The lock has no lease.".to_owned());
        }
        let polls_instead = !self.is_own() || (self.has_added_rival && worker.every.is_none());
        if self.preset.wait(worker) == Wait::Skip && polls_instead {
            sentences.push("The second worker asks each second, instead of skipping its run.".to_owned());
        }
        (!sentences.is_empty()).then(|| sentences.join(" "))
    }

    fn own_text(&self) -> String {
        let client = self.preset.worker[0].client.map(|client| format!(" with {}", client.name()));
        format!(
            "{}{}, in the scenario as it is{}. The faults also have other lengths, and hit its other processes.",
            self.preset.lock.kind().name,
            client.unwrap_or_default(),
            if self.has_added_rival { ", with a second worker" } else { "" }
        )
    }

    pub(super) fn preset_text(&self) -> Option<String> {
        let has_library = self.preset.has_preset();
        let text = match &self.preset.lock {
            Lock::RedisReplicated(_) => {
                return Some(format!(
                    "Each write is on disk. The replica lags by {} and is promoted after {}.",
                    rounded_length(ASSUMED_LAG),
                    rounded_length(DOWN_AFTER)
                ));
            }
            Lock::Redis(_) => "Nothing is on disk, as by default.",
            Lock::Redlock(_) => "Each write is on disk. Assumes that most clocks do not jump.",
            Lock::Zookeeper(_) if !has_library => {
                "Unlike Curator, the holder counts from its last answered ping, and stops one tick early."
            }
            Lock::Kubernetes(_) => "The model has no second API server.",
            _ => return None,
        };
        Some(text.to_owned())
    }

    /// Returns a sentence with the times of the row, if they are not those of the table.
    pub(super) fn times_text(&self, setup: &LockSetup) -> Option<String> {
        let times = [
            ("lease", self.lease, setup.lease),
            ("job", self.job, setup.job),
            ("faults", self.fault, setup.fault),
        ];
        let other = times
            .iter()
            .filter(|(_, own, common)| *own > Span::ZERO && rounded_length(*own) != rounded_length(*common));
        let other: Vec<_> = other.map(|(name, own, _)| format!("{name} {}", rounded_length(*own))).collect();
        (!other.is_empty()).then(|| format!("In this row: {}.", other.join(", ")))
    }
}
