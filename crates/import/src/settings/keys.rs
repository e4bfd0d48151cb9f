//! Finds the names of settings in a line, and reads their values. One scanner serves flags, variables, YAML, JSON
//! and Go, because pasted text is often no valid file of any of them.

use super::Setting;
use crate::formats::{has_any, word};
use crate::time::{self, Millis};

/// Longest key that is read. A spelling repeats it.
const KEY_BYTES_MAX: usize = 80;

/// Characters between a key and its value.
const GAP: [char; 8] = [' ', '\t', '=', ':', '"', '\'', '\\', ','];

const WORDS: [(Setting, &str, &str); 6] = [
    (Setting::LeaseDuration, "lease", "duration"),
    (Setting::RenewDeadline, "renew", "deadline"),
    (Setting::RetryPeriod, "retry", "period"),
    (Setting::Ttl, "ttl", ""),
    (Setting::LoopWait, "loop", "wait"),
    (Setting::RetryTimeout, "retry", "timeout"),
];

/// The name of a setting in a line.
pub(super) struct Key {
    pub(super) setting: Setting,
    /// The key as it is written.
    pub(super) text: String,
    /// Part of the key before the name of the setting, in lower case.
    pub(super) prefix: String,
    /// Unit of a value that is only a number: "s", "ms", or empty if it needs one.
    pub(super) unit: &'static str,
    /// True for a flag, and for the `name` of a variable. Their values can be in the next line.
    pub(super) is_argument: bool,
    /// Positions in the line.
    pub(super) start: usize,
    pub(super) end: usize,
}

/// Returns the keys in a line. `lower` is the line in lower case, or its start.
pub(super) fn keys(line: &str, lower: &str) -> Vec<Key> {
    let is_of_key = |c: char| c.is_ascii_alphanumeric() || "-_".contains(c);
    let mut keys = Vec::new();
    for (setting, first, second) in WORDS.into_iter().filter(|(_, first, _)| lower.contains(first)) {
        keys.extend(lower.match_indices(first).take(64).filter_map(|(at, _)| {
            let rest = after_word(&lower[at + first.len()..], second)?;
            let units = [("seconds", "s"), ("sec", "s"), ("ms", "ms")];
            let named = units.into_iter().find_map(|(name, unit)| Some((after_word(rest, name)?, unit)));
            let (rest, unit) = named.unwrap_or((rest, ""));
            let (head, end) = (lower[..at].trim_end_matches(is_of_key), lower.len() - rest.len());
            let (start, prefix) = (head.len(), &lower[head.len()..at]);
            // Kubernetes has leases that are no locks.
            let is_foreign = match setting {
                Setting::Ttl | Setting::LoopWait | Setting::RetryTimeout => {
                    !prefix.is_empty() && !has_any(prefix, &["patroni", "dcs"])
                }
                _ => has_any(prefix, &["node", "identity"]),
            };
            if is_foreign || rest.starts_with(is_of_key) || end - start > KEY_BYTES_MAX {
                return None;
            }
            let counts_seconds = setting.is_of_patroni() || prefix == "vip_";
            Some(Key {
                setting,
                text: line[start..end].to_owned(),
                prefix: prefix.to_owned(),
                unit: if unit.is_empty() && counts_seconds { "s" } else { unit },
                is_argument: prefix.starts_with('-') || head.trim_end_matches(GAP).ends_with("name"),
                start,
                end,
            })
        }));
    }
    keys
}

fn after_word<'a>(text: &'a str, word: &str) -> Option<&'a str> {
    text.strip_prefix(word).or_else(|| text.strip_prefix(['-', '_', ' '])?.strip_prefix(word))
}

/// Returns the word at the start of a text, after any quotes and separators.
pub(super) fn plain_value(text: &str) -> &str {
    word(text.trim_start_matches(GAP), |c| c.is_alphanumeric() || "-._".contains(c)).trim_end_matches('.')
}

impl Key {
    /// Reads the text after the key, in lower case. Returns the value if it is valid, and the spelling of the
    /// setting; `None` if the text gives the key no value. `anchors` are those of YAML.
    pub(super) fn value(&self, rest: &str, anchors: &[(String, String)]) -> Option<(Option<Millis>, String)> {
        let (key, text) = (&self.text, rest.trim_start_matches(GAP));
        let gap = &rest[..rest.len() - text.len()];
        if text.is_empty() || text.starts_with("valuefrom") || !(self.is_argument || gap.contains([':', '=']))
        {
            return None;
        }
        if let Some((millis, unit)) = of_go(text) {
            let (open, close) = if text.starts_with("ptr.to(") { ("ptr.To(", ")") } else { ("", "") };
            let spelling = match gap.trim() {
                ":" => format!("{key}: {open}{unit}{close},"),
                _ if self.is_argument => format!("--{}={{go}}", key.trim_start_matches('-')),
                ":=" => format!("{key} := {open}{unit}{close}"),
                _ => format!("{key} = {open}{unit}{close}"),
            };
            return Some((Some(millis), spelling));
        }
        let text =
            ["value", "{duration:"].iter().find_map(|wrapper| text.strip_prefix(wrapper)).unwrap_or(text);
        let anchor = text.strip_prefix(['&', '*']).map(plain_value);
        let anchored = anchors.iter().rfind(|(name, _)| Some(&**name) == anchor);
        let value = anchored.map_or_else(|| plain_value(text), |(_, value)| value);
        // Programs and sentences also mention settings.
        let is_mention =
            gap.contains('=') || key.contains(' ') || (text.ends_with(',') && !gap.contains('"'));
        if is_mention && !self.is_argument && !value.starts_with(|c: char| c.is_ascii_digit()) {
            return None;
        }
        let is_number = value.ends_with(|c: char| c.is_ascii_digit());
        let millis = time::parse_duration(&format!("{value}{}", if is_number { self.unit } else { "" }));
        let place = if is_number { format!("{{{}}}", self.unit) } else { "{go}".to_owned() };
        let spelling = match gap {
            _ if self.is_argument || gap.contains('=') => format!("{key}={place}"),
            _ if !gap.trim_start_matches('\\').starts_with('"') => format!("{key}: {place}"),
            _ if gap.ends_with('"') => format!("\"{key}\": \"{place}\""),
            _ => format!("\"{key}\": {place}"),
        };
        Some((millis.filter(|millis| *millis > 0), spelling))
    }
}

/// Reads a product of numbers and a unit of Go's package `time`. Returns it with its template.
fn of_go(text: &str) -> Option<(Millis, &'static str)> {
    let expression = text.split([',', ';', '}']).next()?.split("//").next()?;
    let (mut product, mut template): (Millis, _) = (1, None);
    for token in expression.split([' ', '\t', '*', '(', ')', '{', ':']) {
        let factor = match token {
            "" | "time.duration" | "ptr.to" | "metav1.duration" | "duration" => 1,
            "time.millisecond" => {
                template = Some("{ms} * time.Millisecond");
                1
            }
            "time.second" | "time.minute" => {
                template = Some("{s} * time.Second");
                if token == "time.second" { time::SECOND } else { time::MINUTE }
            }
            number => number.parse().ok()?,
        };
        product = product.checked_mul(factor)?;
    }
    (1..=time::DAY).contains(&product).then_some((product, template?))
}
