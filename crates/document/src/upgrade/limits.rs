//! Exempts documents of release b2d82aa from the limits that were added later.

use crate::document::Document;
use format::base::Segment::{Item, Key};
use format::base::limits::{COUNTER_MAX, EFFECT_CHARS_MAX, EXACT_MAX, TEXT_CHARS_MAX};
use format::base::{Finding, Location, LockKey, Path};
use format::syntax::parse;
use format::syntax::value::Value;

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
    /// Removes the findings about long texts and high counters, if the text has the key `horizon`.
    /// Release b2d82aa required this key, and had neither limit.
    pub(crate) fn waive_later_limits(&self, findings: &mut Vec<Finding>) {
        let is_waived = |finding: &Finding| self.exceeds_later_limit(&finding.location);
        let is_old = || parse::parse(self.text()).is_ok_and(|(written, _)| written.get("horizon").is_some());
        if findings.iter().any(is_waived) && is_old() {
            findings.retain(|finding| !is_waived(finding));
        }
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
