//! Exempts documents of release b2d82aa from the limits that were added later.
//!
//! Such a document has the key `horizon`, which that release required. An upgrade or an export renames that key, and
//! writes [`MARKER`] if the document needs the exemption. The marker is only in the text, not in the tree of values.

use std::borrow::Cow;

use crate::document::Document;
use format::base::Segment::{Item, Key};
use format::base::limits::{COUNTER_MAX, EFFECT_CHARS_MAX, EXACT_MAX, TEXT_CHARS_MAX};
use format::base::{Finding, Location, LockKey, Path};
use format::syntax::parse;
use format::syntax::value::{Table, Value};

const MARKER: &str = "old_limits";

/// Keys of `lock` whose limit was [`EXACT_MAX`].
const COUNTERS: [&str; 8] = [
    "epoch",
    "initial_counter",
    "restore_bump",
    "revision",
    "snapshot_every",
    "term",
    "token",
    "transitions",
];

impl Document {
    /// Notes whether a document that was just parsed is exempt.
    pub(super) fn note_old_limits(&mut self, had_horizon: bool) {
        self.has_old_limits = had_horizon;
        if let Value::Table(root) = &mut self.root
            && root.get(MARKER) == Some(&Value::Boolean(true))
        {
            root.remove(MARKER);
            self.has_old_limits = true;
        }
    }

    /// Removes the findings about long texts and high counters, if the document is exempt.
    pub(crate) fn waive_later_limits(&self, findings: &mut Vec<Finding>) {
        if self.has_old_limits {
            findings.retain(|finding| !self.exceeds_later_limit(&finding.location));
        }
    }

    /// Returns the values that an export writes.
    pub(crate) fn marked_table(&self) -> Cow<'_, Table> {
        let mut table = Cow::Borrowed(self.table());
        if self.needs_marker() {
            table.to_mut().insert(MARKER, Value::Boolean(true));
        }
        table
    }

    /// Returns [`Document::text`] with current names. Comments, layout and lines stay as they are, except that a
    /// document which exceeds the later limits gets `old_limits` as its first key.
    pub fn upgraded_text(&self) -> Cow<'_, str> {
        let text = &*self.source.text;
        if !self.needs_marker() || parse::parse(text).is_ok_and(|(written, _)| written.get(MARKER).is_some())
        {
            return text.into();
        }
        if self.source.is_json {
            return text.replacen('{', &format!("{{ \"{MARKER}\": true,"), 1).into();
        }
        let is_comment = |line: &&str| line.trim().is_empty() || line.trim().starts_with('#');
        let comments_length = text.split_inclusive('\n').take_while(is_comment).map(str::len).sum();
        let (comments, keys) = text.split_at(comments_length);
        let line_end = if text.contains("\r\n") { "\r\n" } else { "\n" };
        format!("{comments}{MARKER} = true{line_end}{keys}").into()
    }

    /// Returns true if the document or one of its variants exceeds a later limit.
    fn needs_marker(&self) -> bool {
        let exceeds = |exempt: &Self| {
            let strict = Self { has_old_limits: false, ..exempt.clone() };
            strict.scenario().is_err_and(|problems| exempt.scenario().err() != Some(problems))
        };
        let variant_exceeds =
            |(name, _): &(String, String)| self.with_variant(name).is_ok_and(|it| exceeds(&it));
        self.has_old_limits && (exceeds(self) || self.variants().iter().any(variant_exceeds))
    }

    fn exceeds_later_limit(&self, location: &Location) -> bool {
        match (location.0.as_slice(), self.at(&location.to_string())) {
            ([Key(lock), Key(key)], Some(&Value::Integer(number)))
                if lock == "lock" && COUNTERS.contains(&key.as_str()) =>
            {
                // ZooKeeper's epoch is the upper half of its tokens.
                let is_upper_half =
                    key == "epoch" && self.get(&Path::lock(LockKey::KIND)).as_deref() == Some("zookeeper");
                let shift = if is_upper_half { 32 } else { 0 };
                u64::try_from(number)
                    .is_ok_and(|number| (COUNTER_MAX >> shift..EXACT_MAX >> shift).contains(&number))
            }
            ([Key(variants), Key(_)], _) => variants == "variant",
            ([.., Key(key)], Some(Value::String(text))) => {
                const TEXTS: [&str; 9] = [
                    "about",
                    "takeaway",
                    "subject",
                    "noun",
                    "verb",
                    "item",
                    "text",
                    "question",
                    "explanation",
                ];
                TEXTS.contains(&key.as_str()) && text.len() > EFFECT_CHARS_MAX
            }
            ([.., Key(key), Item { .. }], Some(Value::String(text))) => {
                key == "options" && text.len() > TEXT_CHARS_MAX
            }
            _ => false,
        }
    }
}
