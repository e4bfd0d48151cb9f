//! Suggests the nearest valid word for a misspelled one.

use crate::base::text::join_words;

/// Maximum number of words that a hint lists.
const LISTED_MAX: usize = 16;
/// Maximum number of values that a hint lists for a choice. It is above the numbers of kinds and presets.
const CHOICES_MAX: usize = 64;

/// Other terms, without dashes, and the corresponding words in documents. The folder `products` has the
/// settings of products.
const ALIASES: [(&str, &str); 6] = [
    ("k8s", "kubernetes"),
    ("zk", "zookeeper"),
    ("servers", "nodes"),
    ("members", "nodes"),
    ("replicas", "nodes"),
    ("brokers", "nodes"),
];

/// Ends that many unrelated keys share.
const COMMON_ENDS: [&str; 4] = ["timeout", "interval", "duration", "delay"];

/// Beginnings and ends that turn a word into its opposite.
const OPPOSITES: [(&str, &str); 11] = [
    ("un", ""),
    ("no", ""),
    ("non", ""),
    ("not", ""),
    ("dis", ""),
    ("dis", "en"),
    ("dis", "re"),
    ("de", "pro"),
    ("async", "sync"),
    ("min", "max"),
    ("on", "off"),
];

/// Returns the word in `known` that the author of `word` most likely meant.
pub fn nearest<'a>(word: &str, known: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    let plain = plain(word);
    let known: Vec<&str> = known.into_iter().collect();
    let also = ALIASES.iter().find(|(other, _)| *other == plain).map(|(_, here)| *here);
    if let Some(meant) = known.iter().find(|candidate| also == Some(**candidate)) {
        return Some(meant);
    }
    known
        .into_iter()
        .filter_map(|candidate| Some((distance(&plain, &self::plain(candidate))?, candidate)))
        .min_by_key(|(distance, _)| *distance)
        .map(|(_, candidate)| candidate)
}

/// Returns a hint: "did you mean `margin`?", or the list of known words if none is similar and the
/// list is short.
pub fn hint<'a>(word: &str, known: impl IntoIterator<Item = &'a str>) -> Option<String> {
    let known: Vec<&str> = known.into_iter().collect();
    if let Some(near) = nearest(word, known.iter().copied()) {
        // Such words can look the same.
        let has_mark = |word: &str| word.contains(|c| matches!(c, '\u{300}'..='\u{36f}'));
        let note =
            if has_mark(word) == has_mark(near) { "" } else { " Only one of them has a combining accent" };
        return Some(format!("did you mean `{near}`?{note}"));
    }
    match known.len() {
        0 => None,
        1 => Some(format!("use `{}`", known[0])),
        2..=LISTED_MAX => Some(format!("use {}", list(&known, "or"))),
        _ => None,
    }
}

/// Returns a hint for an unknown key: the nearest key, else all keys of its table.
pub fn key_hint(key: &str, known: &[&str]) -> Option<String> {
    hint(key, known.iter().copied())
        .or_else(|| (!known.is_empty()).then(|| format!("use {}", list(known, "or"))))
}

/// Returns the known words that begin with `word`.
pub fn longer_forms<'a>(word: &str, known: &[&'a str]) -> Vec<&'a str> {
    let start = plain(word);
    let begins = |known: &&str| {
        // A longer form counts, too: "postgresql" for "postgres-row".
        known
            .split_once('-')
            .is_some_and(|(first, _)| start.starts_with(first) && start.len() <= first.len() + 2)
    };
    known.iter().copied().filter(begins).collect()
}

/// Returns a hint for a choice among fixed words: all that begin with `word`, else the nearest, else all.
pub(crate) fn choice_hint(word: &str, known: &[&str]) -> Option<String> {
    let (start, longer) = (plain(word), longer_forms(word, known));
    if longer.len() > 1 && !known.contains(&start.as_str()) {
        return Some(format!("did you mean {}?", list(&longer, "or")));
    }
    hint(word, known.iter().copied())
        .or_else(|| (known.len() <= CHOICES_MAX).then(|| format!("use {}", list(known, "or"))))
}

/// Formats words as a list: "`a`, `b` and `c`".
pub fn list(words: &[&str], join: &str) -> String {
    join_words(&words.iter().map(|word| format!("`{word}`")).collect::<Vec<_>>(), join)
}

/// Removes differences of case, dashes and underscores, which should not count as errors.
pub fn plain(word: &str) -> String {
    word.chars().take(64).filter(|c| !matches!(c, '-' | '_' | ' ')).map(|c| c.to_ascii_lowercase()).collect()
}

fn is_opposite(word: &str, other: &str) -> bool {
    OPPOSITES.iter().any(|(one, opposite)| {
        word.strip_prefix(one).is_some_and(|stem| other.strip_prefix(opposite) == Some(stem))
            || word.strip_suffix(one).is_some_and(|stem| other.strip_suffix(opposite) == Some(stem))
    })
}

/// Returns the edit distance of two words; `None` if they are not similar.
fn distance(word: &str, candidate: &str) -> Option<usize> {
    if is_opposite(word, candidate) || is_opposite(candidate, word) {
        return None;
    }
    let stems = COMMON_ENDS.iter().find_map(|end| word.strip_suffix(end).zip(candidate.strip_suffix(end)));
    if let Some((word, candidate)) = stems.filter(|(word, other)| !word.is_empty() && !other.is_empty()) {
        return distance(word, candidate);
    }
    let (length, other) = (word.chars().count(), candidate.chars().count());
    let distance = strsim::osa_distance(word, candidate);
    let longest = length.max(other);
    // A prefix is a better match: "fenced" means "fenced-row", not "unfenced".
    if length >= 3 && candidate.starts_with(word) {
        return Some(distance.min(1));
    }
    if distance <= (longest / 3).max(1) && distance < longest {
        return Some(distance);
    }
    (length >= 4 && candidate.contains(word) || other >= 4 && word.contains(candidate)).then_some(distance)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn slips_find_their_word() {
        let words = ["acquire", "release", "fenced-row", "stop-time", "margin"];
        for (slip, meant) in [
            ("aquire", "acquire"),
            ("realese", "release"),
            ("fenced", "fenced-row"),
            ("FencedRow", "fenced-row"),
            ("stop_time", "stop-time"),
            ("marjin", "margin"),
        ] {
            assert_eq!(nearest(slip, words), Some(meant), "{slip}");
        }
        assert_eq!(nearest("banana", words), None);
    }

    #[test]
    fn the_words_of_real_systems_find_those_of_here() {
        assert_eq!(nearest("replicas", ["nodes", "ttl"]), Some("nodes"));
        assert_eq!(nearest("k8s", ["etcd", "kubernetes"]), Some("kubernetes"));
    }

    #[test]
    fn a_common_end_does_not_make_keys_similar() {
        assert_eq!(nearest("session_timeout", ["election_timeout"]), None);
        assert_eq!(nearest("retry_timeout", ["store_timeout"]), None);
        assert_eq!(nearest("stor_timeout", ["store_timeout"]), Some("store_timeout"));
    }

    #[test]
    fn the_opposite_is_not_proposed() {
        for (word, opposite) in [
            ("disabled", "enabled"),
            ("unpause", "pause"),
            ("fenced", "unfenced"),
            ("power-on", "power-off"),
            ("max_ttl", "min_ttl"),
            ("reconnect", "disconnect"),
        ] {
            assert_eq!(nearest(word, [opposite]), None, "{word}");
        }
    }

    #[test]
    fn one_letter_is_not_like_another() {
        assert_eq!(nearest("Z", ["A", "B"]), None);
        assert_eq!(nearest("a", ["A", "B"]), Some("A"));
        assert_eq!(hint("Z", ["A", "B", "C"]).as_deref(), Some("use `A`, `B` or `C`"));
        assert_eq!(hint("Z", []), None);
    }
}
