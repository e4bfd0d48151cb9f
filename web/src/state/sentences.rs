//! Adapts the sentences that the page shares with the command line, which name keys and commands and count in seconds.

use document::model::Deployment;
use document::text::{LONG_TIME, time};
use document::{Dur, Owner, Path};

use crate::state::labels::{choice_label, plain_label};

/// Words for the command line, and those for the page.
const ON_THE_PAGE: [(&str, &str); 3] = [
    ("with `fencepost tune --survive`", "in Tune"),
    ("`lint`", "the check for risks"),
    ("this key", "this setting"),
];

/// Returns sentences with labels in place of keys, and with long times in minutes and hours.
pub(crate) fn in_page_words(text: &str) -> String {
    let mut text = without_hints(text);
    for (words, own) in ON_THE_PAGE {
        text = text.replace(words, own);
    }
    for fact in Deployment::ALL {
        let (line, label) = (fact.line(), choice_label(fact.name()));
        text = text
            .replace(&format!("write `{line}`"), &format!("choose `{label}` in Setup"))
            .replace(&line, &label);
    }
    let mut adapted = String::new();
    for (index, part) in text.split('`').enumerate() {
        let is_code = index % 2 == 1;
        adapted += &if is_code { format!("“{}”", code_label(part)) } else { with_long_times(part) };
    }
    adapted
}

/// Removes the parentheses that only tell which key to set.
fn without_hints(text: &str) -> String {
    let mut parts = text.split(" (");
    let mut kept = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        match part.split_once(')') {
            Some((within, rest)) if within.contains("set `") => kept += rest,
            _ => kept.extend([" (", part]),
        }
    }
    kept
}

/// Returns the label of a path or of a worker's key. Names and the settings of products stay as they are.
fn code_label(code: &str) -> String {
    let (key, state) = match code.split_once(" = ") {
        Some((key, "false")) => (key, " off".to_owned()),
        Some((key, value)) => (key, format!(" {}", value.trim_matches('"'))),
        None => (code, String::new()),
    };
    let paths = [Path::parse(key), Path::new(Owner::Worker, "", key)];
    match paths.iter().find(|path| path.owner().keys().contains(&path.key())) {
        Some(path) => plain_label(path) + &state,
        None => code.to_owned(),
    }
}

fn with_long_times(text: &str) -> String {
    let (mut adapted, mut rest) = (String::new(), text);
    while let Some((before, after)) = rest.split_once(" s") {
        let words = before.trim_end_matches(|letter: char| letter.is_ascii_digit() || letter == '.');
        let is_unit = !after.starts_with(|letter: char| letter.is_ascii_alphabetic());
        match format!("{}s", &before[words.len()..]).parse() {
            Ok(Dur(span)) if is_unit && span >= LONG_TIME => {
                adapted.extend([words, &time(span.display_micros())])
            }
            _ => adapted.extend([before, " s"]),
        }
        rest = after;
    }
    adapted + rest
}

#[cfg(test)]
mod tests {
    use super::*;

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn keys_become_labels_and_names_stay() {
        for (text, adapted) in [
            ("assumed `renew.retry`", "assumed “retry interval”"),
            ("Set `worker.a.b.renew.timeout`.", "Set “request timeout”."),
            ("`lock.health_check = false`", "“health check off”"),
            ("This rests on `lock.lag = \"0s\"`.", "This rests on “lag 0s”."),
            ("This rests on `deployment = [\"no-standby\"]`.", "This rests on “no standby”."),
            ("If not, write `deployment = [\"no-standby\"]`.", "If not, choose “no standby” in Setup."),
            ("Redis (7.2) has a client (set `client`).", "Redis (7.2) has a client."),
            ("raise `max.poll.interval.ms` for `my_lock`", "raise “max.poll.interval.ms” for “my_lock”"),
        ] {
            assert_eq!(in_page_words(text), adapted);
        }
    }

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn only_long_times_get_minutes_and_hours() {
        assert_eq!(in_page_words("172801 s (was 600.5 s)."), "48 h 1 s (was 10 min 0.5 s).");
        let short = "299 s, 500 ms and 400 steps";
        assert_eq!(in_page_words(short), short);
    }
}
