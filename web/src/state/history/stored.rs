//! The edit history as text, for the browser's storage.

use scenario::Tone;
use serde::{Deserialize, Serialize};

use super::{History, Revision, RevisionSummary, Snapshot, Text, diff};

/// Number of newest revisions that are stored, besides the first, the open one and the end of each branch.
pub(crate) const STORED_REVISIONS: usize = 100;

/// A stored tone is an index of this list.
const TONES: [Tone; 4] = [Tone::Plain, Tone::Good, Tone::Bad, Tone::Fault];

/// A revision whose text is `middle` between the first `head` and the last `tail` bytes of its parent's.
#[derive(Serialize, Deserialize)]
struct StoredRevision {
    from: Option<usize>,
    next: Option<usize>,
    head: usize,
    middle: String,
    tail: usize,
    /// Written empty and never read. A tab with an earlier release requires the field.
    change: String,
    sentence: String,
    tone: usize,
    is_open: bool,
}

impl History {
    /// Returns the history as JSON. `text` and `summary` are those of the open revision.
    pub(crate) fn to_json(&self, text: &str, summary: &RevisionSummary) -> String {
        let mut stored: Vec<StoredRevision> = Vec::new();
        let mut texts: Vec<String> = Vec::new();
        // For each revision, its index in `stored`, or that of its nearest stored ancestor.
        let mut places: Vec<usize> = Vec::new();
        for (nth, revision) in self.all.iter().enumerate() {
            let from = revision.from.map(|from| places[from]);
            let is_open = nth == self.open;
            let is_recent = nth + STORED_REVISIONS >= self.all.len();
            let ends_branch = revision.next.is_none();
            if let Some(from) = from
                && !(is_open || is_recent || ends_branch)
            {
                places.push(from);
                continue;
            }
            let (text, summary) = match &revision.snapshot {
                Some(snapshot) if !is_open => (self.text_of(nth), &snapshot.summary),
                _ => (text.to_owned(), summary),
            };
            let (head, middle, tail) = match diff(from.map_or("", |from| &texts[from]), &text) {
                Text::Patch { head, tail, middle } => (head, middle.into(), tail),
                Text::Whole(whole) => (0, whole.into(), 0),
            };
            let is_redone = revision.from.is_some_and(|from| self.all[from].next == Some(nth));
            if let Some(from) = from
                && (is_redone || stored[from].next.is_none())
            {
                stored[from].next = Some(stored.len());
            }
            let RevisionSummary { sentence, tone } = summary.clone();
            let tone = TONES.iter().position(|each| *each == tone).unwrap_or_default();
            places.push(stored.len());
            texts.push(text);
            stored.push(StoredRevision {
                from,
                next: None,
                head,
                middle,
                tail,
                change: String::new(),
                sentence,
                tone,
                is_open,
            });
        }
        serde_json::to_string(&stored).unwrap_or_default()
    }

    /// Reads a history in which every revision is saved; `None` if the text is damaged.
    pub(crate) fn from_json(json: &str) -> Option<Self> {
        let stored: Vec<StoredRevision> = serde_json::from_str(json).ok()?;
        let count = stored.len();
        let mut history = Self { all: Vec::new(), open: stored.iter().position(|each| each.is_open)? };
        for StoredRevision { from, next, head, middle, tail, sentence, tone, .. } in stored {
            if next.is_some_and(|next| next >= count) {
                return None;
            }
            let (depth, parent) = match from {
                Some(from) => (history.all.get(from)?.depth + 1, history.text_of(from)),
                None => (0, String::new()),
            };
            let (start, rest) = parent.split_at_checked(head)?;
            let end = rest.get(rest.len().checked_sub(tail)?..)?;
            let snapshot = Snapshot {
                text: Text::Whole([start, &middle, end].concat().into()),
                summary: RevisionSummary { sentence, tone: *TONES.get(tone)? },
                change: None,
            };
            history.all.push(Revision {
                from,
                next,
                depth,
                snapshot: Some(snapshot),
                written_duration: None,
            });
        }
        Some(history)
    }

    /// Adds a revision, unless the open one, which must be saved, has this text.
    pub(crate) fn continue_with(&mut self, text: &str) {
        if self.text_of(self.open) != text {
            self.append();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn summary() -> RevisionSummary {
        RevisionSummary { sentence: "verdict".into(), tone: Tone::Bad }
    }

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn a_long_history_keeps_its_original_its_branches_and_its_newest_revisions() {
        let mut history = History::new();
        history.branch("original", summary());
        history.switch(0, "branch", summary());
        for nth in 0..300 {
            history.branch(&format!("für {nth} s"), summary());
        }
        let read = History::from_json(&history.to_json("für 300 s", &summary())).unwrap();
        let texts: Vec<String> = (0..read.all.len()).map(|nth| read.text_of(nth)).collect();
        assert_eq!(texts[..2], ["original", "branch"]);
        assert_eq!(texts[2..], (201..=300).map(|nth| format!("für {nth} s")).collect::<Vec<_>>());
        let previous = read.previous().unwrap();
        assert_eq!(read.saved_text(previous).unwrap(), "für 299 s");
        assert_eq!(read.all[previous].snapshot.as_ref().unwrap().summary, summary());
        assert_eq!((read.all[0].next, read.all[2].from), (Some(2), Some(0)));
    }

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn a_damaged_history_is_rejected() {
        let mut history = History::new();
        history.branch("ü1", summary());
        let json = history.to_json("ü2", &summary());
        assert!(History::from_json(&json).is_some());
        for (key, good, bad) in
            [("head", 2, 1), ("tail", 0, 9), ("from", 0, 1), ("next", 1, 2), ("tone", 2, 4)]
        {
            let damaged = json.replace(&format!("\"{key}\":{good}"), &format!("\"{key}\":{bad}"));
            assert!(History::from_json(&damaged).is_none(), "{damaged}");
        }
    }
}
