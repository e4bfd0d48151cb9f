//! Edit history as a tree of revisions. Undo opens the parent of a revision. An edit after an undo
//! adds a branch, so that no revision is lost. A draft becomes a revision when the user leaves it.

mod stored;

use document::Document;
use scenario::{Move, Run, Tone};

use crate::state::changes::change_summary;

pub(crate) use stored::STORED_REVISIONS;

/// A tree of revisions. The page shows the open one, and its text is saved when another one opens.
#[derive(Clone)]
pub(crate) struct History {
    all: Vec<Revision>,
    open: usize,
}

#[derive(Clone, Default)]
struct Revision {
    /// Parent revision; `None` for the first.
    from: Option<usize>,
    /// Target of redo: the child that was open last.
    next: Option<usize>,
    /// Distance from the first revision.
    depth: usize,
    snapshot: Option<Snapshot>,
    /// The duration from which its run was continued. It is not stored, so after a reload the continued one counts.
    written_duration: Option<Box<str>>,
}

/// Saved content of a revision.
#[derive(Clone)]
struct Snapshot {
    text: Text,
    summary: RevisionSummary,
    /// Difference from the parent in words, once it was shown.
    change: Option<String>,
}

/// The verdict of a revision.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct RevisionSummary {
    pub(crate) sentence: String,
    pub(crate) tone: Tone,
}

impl RevisionSummary {
    pub(crate) fn new(run: &Run) -> Self {
        let banner = run.banner(Move::Opened);
        Self { sentence: banner.headline, tone: banner.colour.tone() }
    }

    /// A draft has no run, and so no sentence.
    pub(crate) fn is_of_draft(&self) -> bool {
        self.sentence.is_empty()
    }
}

/// Text of a revision: complete, or as the difference from its parent. So thousands of small edits
/// need little memory.
#[derive(Clone)]
enum Text {
    Whole(Box<str>),
    Patch { head: usize, tail: usize, middle: Box<str> },
}

/// Every so many revisions the text is saved completely, which limits the time to rebuild one.
const WHOLE_EVERY: usize = 64;

/// A row of the History tab.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct HistoryRow {
    pub(crate) nth: usize,
    /// Indentation: one more for each branch.
    pub(crate) inset: usize,
    /// Number of revisions hidden before this row.
    pub(crate) skipped: usize,
    /// `None` for the open revision.
    pub(crate) summary: Option<RevisionSummary>,
}

impl History {
    /// Creates a history with one open revision.
    pub(crate) fn new() -> Self {
        Self { all: vec![Revision::default()], open: 0 }
    }

    /// Saves the open revision and opens a new child of it.
    pub(crate) fn branch(&mut self, text: &str, summary: RevisionSummary) {
        self.save_current(text, summary);
        self.append();
    }

    /// Opens a new child of the open revision, which must be saved.
    pub(crate) fn append(&mut self) {
        let new = self.all.len();
        let depth = self.all[self.open].depth + 1;
        self.all.push(Revision { from: Some(self.open), depth, ..Revision::default() });
        self.all[self.open].next = Some(new);
        self.open = new;
    }

    /// Opens another revision, or returns false. The open one must be saved.
    pub(crate) fn check_out(&mut self, to: usize) -> bool {
        if to == self.open || to >= self.all.len() {
            return false;
        }
        self.open = to;
        let mut at = to;
        while let Some(from) = self.all[at].from {
            self.all[from].next = Some(at);
            at = from;
        }
        true
    }

    /// Returns the text of the open revision, which must be saved.
    pub(crate) fn open_text(&self) -> String {
        self.text_of(self.open)
    }

    /// Returns true if the text of the open revision is saved. Then an edit needs a new revision.
    pub(crate) fn is_open_saved(&self) -> bool {
        self.all[self.open].snapshot.is_some()
    }

    /// Opens a child with an invalid text. The open revision must be saved.
    pub(crate) fn open_draft(&mut self, text: &str) {
        match self.next_with(text) {
            Some(known) => self.open = known,
            None => {
                self.append();
                self.save_current(text, RevisionSummary { sentence: String::new(), tone: Tone::Plain });
            }
        }
    }

    /// If the open revision is a draft, opens the valid one before it and returns the draft's text.
    pub(crate) fn close_draft(&mut self) -> Option<String> {
        let text = self.is_draft(self.open).then(|| self.open_text());
        while self.is_draft(self.open)
            && let Some(from) = self.previous()
        {
            self.open = from;
        }
        text
    }

    fn is_draft(&self, nth: usize) -> bool {
        self.all[nth].snapshot.as_ref().is_some_and(|snapshot| snapshot.summary.is_of_draft())
    }

    /// Returns the target of redo if it has this text.
    fn next_with(&self, text: &str) -> Option<usize> {
        self.next_open().filter(|next| self.text_of(*next) == text)
    }

    /// Returns true if redo has a target. From a draft, it has one only if an undo has led there.
    pub(crate) fn can_redo(&self, draft: Option<&str>) -> bool {
        let from = draft.map_or(Some(self.open), |draft| self.next_with(draft));
        from.is_some_and(|from| self.all[from].next.is_some())
    }

    /// Opens the first revision and returns its text. The open revision must be saved.
    pub(crate) fn rewind(&mut self) -> String {
        self.open = 0;
        self.text_of(0)
    }

    /// Returns true if the history has a single revision that was never saved.
    pub(crate) fn is_new(&self) -> bool {
        self.all.len() == 1 && self.all[0].snapshot.is_none()
    }

    /// Returns the text of a saved revision.
    pub(crate) fn saved_text(&self, nth: usize) -> Option<String> {
        self.all.get(nth)?.snapshot.is_some().then(|| self.text_of(nth))
    }

    /// Describes how a revision differs from its parent. `open` is the document of the open revision.
    pub(crate) fn change_of(&mut self, nth: usize, open: &Document) -> String {
        let Some(from) = self.all[nth].from else { return "Original".to_owned() };
        if self.is_draft(nth) {
            return "Draft with errors".to_owned();
        } else if self.is_draft(from) {
            return "Draft reverted".to_owned();
        }
        if let Some(Snapshot { change: Some(known), .. }) = &self.all[nth].snapshot {
            return known.clone();
        }
        let text = self.saved_text(nth).unwrap_or_else(|| open.to_toml());
        let change = match (Document::parse(&self.text_of(from)), Document::parse(&text)) {
            (Ok(before), Ok(after)) => change_summary(&before, &after),
            _ => "Unreadable change".to_owned(),
        };
        if let Some(snapshot) = &mut self.all[nth].snapshot {
            snapshot.change = Some(change.clone());
        }
        change
    }

    /// Returns the written duration of the open revision.
    pub(crate) fn written_duration(&self) -> Option<&str> {
        self.all[self.open].written_duration.as_deref()
    }

    pub(crate) fn set_written_duration(&mut self, duration: &str) {
        self.all[self.open].written_duration = Some(duration.into());
    }

    /// Returns the target of undo.
    pub(crate) fn previous(&self) -> Option<usize> {
        self.all[self.open].from
    }

    /// Returns the target of redo.
    pub(crate) fn next_open(&self) -> Option<usize> {
        self.all[self.open].next
    }

    /// Returns the size of the saved texts in bytes.
    #[cfg(test)]
    fn bytes(&self) -> usize {
        let of = |text: &Text| match text {
            Text::Whole(text) | Text::Patch { middle: text, .. } => text.len(),
        };
        self.all.iter().filter_map(|each| each.snapshot.as_ref()).map(|snapshot| of(&snapshot.text)).sum()
    }

    /// Saves the open revision.
    pub(crate) fn save_current(&mut self, text: &str, summary: RevisionSummary) {
        let Revision { from, depth, snapshot: ref mut known, .. } = self.all[self.open];
        if let Some(known) = known {
            // The text of a saved revision never changes: an edit adds a new one. A stored verdict can be outdated.
            known.summary = summary;
            return;
        }
        let text = match from.filter(|_| !depth.is_multiple_of(WHOLE_EVERY)) {
            Some(from) => diff(&self.text_of(from), text),
            None => Text::Whole(text.into()),
        };
        self.all[self.open].snapshot = Some(Snapshot { text, summary, change: None });
    }

    fn text_of(&self, nth: usize) -> String {
        let mut patches = Vec::new();
        let mut at = Some(nth);
        let mut text = String::new();
        while let Some(each) = at.map(|at| &self.all[at]) {
            match each.snapshot.as_ref().map(|snapshot| &snapshot.text) {
                Some(Text::Whole(whole)) => {
                    text = whole.to_string();
                    break;
                }
                Some(Text::Patch { head, tail, middle }) => patches.push((*head, *tail, middle)),
                None => break,
            }
            at = each.from;
        }
        for (head, tail, middle) in patches.into_iter().rev() {
            text.replace_range(head..text.len() - tail, middle);
        }
        text
    }

    /// Returns the most relevant revisions, at most `at_most`: the first, forks and their children,
    /// leaves, and revisions near the open one. Each is below its parent.
    pub(crate) fn visible_rows(&self, at_most: usize) -> Vec<HistoryRow> {
        let mut made: Vec<Vec<usize>> = vec![Vec::new(); self.all.len()];
        for (nth, each) in self.all.iter().enumerate() {
            if let Some(from) = each.from {
                made[from].push(nth);
            }
        }
        let near = |nth: usize| nth.abs_diff(self.open) <= NEAR;
        let mut rows = Vec::new();
        let mut skipped = 0;
        let mut todo = vec![(0, 0)];
        while let Some((nth, inset)) = todo.pop() {
            let each = &self.all[nth];
            let after_fork = each.from.is_some_and(|from| made[from].len() > 1);
            if nth == 0 || made[nth].len() != 1 || after_fork || near(nth) {
                let summary = each
                    .snapshot
                    .as_ref()
                    .map(|snapshot| snapshot.summary.clone())
                    .filter(|_| nth != self.open);
                rows.push(HistoryRow { nth, inset, skipped, summary });
                skipped = 0;
            } else {
                skipped += 1;
            }
            // The first child continues at the same indentation, below the later ones, which are
            // indented.
            for (place, child) in made[nth].iter().enumerate() {
                todo.push((*child, if place == 0 { inset } else { inset + 1 }));
            }
        }
        let open = rows.iter().position(|row| row.nth == self.open).unwrap_or(0);
        if rows.len() > at_most {
            let from = open.saturating_sub(at_most / 2).min(rows.len() - at_most);
            rows.drain(..from);
            rows.truncate(at_most);
        }
        rows
    }
}

/// Revisions at most this far from the open one, in order of creation, are always listed.
const NEAR: usize = 6;

/// Returns the difference between two texts: the part between their common start and common end.
fn diff(from: &str, to: &str) -> Text {
    let head = from.char_indices().zip(to.chars()).find(|((_, a), b)| a != b).map(|((at, _), _)| at);
    let head = head.unwrap_or_else(|| from.len().min(to.len()));
    let (from_rest, to_rest) = (&from[head..], &to[head..]);
    let same = from_rest.chars().rev().zip(to_rest.chars().rev()).take_while(|(a, b)| a == b);
    let tail: usize = same.map(|(a, _)| a.len_utf8()).sum();
    Text::Patch { head, tail, middle: to_rest[..to_rest.len() - tail].into() }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn summary(what: &str) -> RevisionSummary {
        RevisionSummary { sentence: what.into(), tone: Tone::Plain }
    }

    impl History {
        /// Saves the open revision, opens another and returns its text.
        pub(super) fn switch(&mut self, to: usize, text: &str, summary: RevisionSummary) -> Option<String> {
            self.save_current(text, summary);
            self.check_out(to).then(|| self.open_text())
        }
    }

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn every_text_comes_back_as_it_was() {
        let texts =
            ["at = \"4s\"\n", "at = \"4.5s\"\n", "at = \"4.5s\" # für\n", "", "at = \"4.5s\" # fur\n"];
        let mut history = History::new();
        for text in &texts[..4] {
            history.branch(text, summary(text));
        }
        let mut open = texts[4].to_string();
        for nth in [2, 0, 4, 3, 1, 4] {
            open = history.switch(nth, &open, summary(&open)).expect("another revision opens");
            assert_eq!(open, texts[nth]);
        }
        assert_eq!(history.switch(4, &open, summary("")), None, "the revision is open already");
    }

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn redo_goes_where_one_came_from_and_nothing_is_lost() {
        let mut history = History::new();
        history.branch("a", summary("a"));
        history.branch("b", summary("b"));
        // Back from "c" to "a", and another way from there.
        assert_eq!(history.previous(), Some(1));
        assert_eq!(history.switch(0, "c", summary("c")).as_deref(), Some("a"));
        assert_eq!((history.previous(), history.next_open()), (None, Some(1)));
        history.branch("a", summary("a"));
        assert_eq!((history.previous(), history.next_open()), (Some(0), None));
        assert_eq!(history.switch(2, "d", summary("d")).as_deref(), Some("c"));
        assert_eq!(history.switch(0, "c", summary("c")).as_deref(), Some("a"));
        assert_eq!(history.next_open(), Some(1), "the child that was open last");
        let rows: Vec<(usize, usize)> =
            history.visible_rows(99).iter().map(|row| (row.nth, row.inset)).collect();
        assert_eq!(rows, [(0, 0), (3, 1), (1, 0), (2, 0)]);
    }

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn a_long_way_is_told_short() {
        let mut history = History::new();
        for nth in 0..100 {
            history.branch(&nth.to_string(), summary("on"));
        }
        let rows: Vec<(usize, usize)> =
            history.visible_rows(99).iter().map(|row| (row.nth, row.skipped)).collect();
        assert_eq!(rows, [(0, 0), (94, 93), (95, 0), (96, 0), (97, 0), (98, 0), (99, 0), (100, 0)]);
        assert_eq!(history.visible_rows(3).last().map(|row| row.nth), Some(100));
    }

    /// 10,000 edits of one number in a document of 3 kB: each saved edit has the size of the
    /// number, not of the document.
    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn what_is_kept_is_bounded() {
        let rest = "# what stays the same\n".repeat(140);
        let mut history = History::new();
        for nth in 0..10_000 {
            history.branch(&format!("for = \"{nth}ms\"\n{rest}"), summary("fault.a-pause.for"));
        }
        assert!(history.bytes() < 1_200_000, "{} bytes", history.bytes());
        let text = history.switch(4_321, "", summary("")).expect("another revision opens");
        assert!(text.starts_with("for = \"4321ms\"\n#"), "{}", &text[..20]);
    }
}
