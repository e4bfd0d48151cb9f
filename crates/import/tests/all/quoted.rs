//! Lines that were quoted in Markdown or a chat give the same import as plain ones.

use import::{Import, Reader};

use crate::{events, one, value};

const LOGS: [&str; 5] = [
    "I0506 08:09:20.000000 1 leaderelection.go:1] failed to renew lease mail/relay: i/o timeout
1.7780549640000000e+09 ERROR setup problem running manager {\"error\": \"leader election lost\"}",
    r#"{"textPayload":"2026-05-06T08:09:20Z failed to renew lease mail/relay: i/o timeout"}"#,
    "relay-1  | F0506 08:09:20.000000 1 main.go:1] leaderelection lost",
    "1778054940 INFO: no action. I am (pg1), the leader with the lock
1778054960 ERROR: Error communicating with DCS
1778054960 INFO: Demoting self (offline)",
    "1778054940000 State change: SUSPENDED\n1778054980000 State change: LOST",
];

const SETTINGS: [(&str, &str); 5] = [
    ("leaderElection:\n  # leaseDuration: 99s\n  leaseDuration: 45s\nhttp:\n  retryPeriod: 9s", "45s"),
    ("args:\n- --leader-elect-lease-duration\n- 46s", "46s"),
    ("LeaseDuration: 47 * time.Second,\n// LeaseDuration: 99 * time.Second,", "47s"),
    ("ttl: 48\npostgresql:\n  use_slots: true\ndns:\n  ttl: 99", "48s"),
    ("env:\n- name: LEASE_DURATION\n  value: 49s", "49s"),
];

/// Texts before and after each line.
const MARKS: [(&str, &str); 16] = [
    ("> ", ""),
    (">", ""),
    ("> > ", ""),
    (">>> ", ""),
    ("&gt; ", ""),
    ("- ", ""),
    ("* ", ""),
    ("+ ", ""),
    ("• ", ""),
    ("1. ", ""),
    ("12) ", ""),
    ("`", "`"),
    ("``", "``"),
    ("**", "**"),
    ("> - `", "`"),
    ("- > **`", "`**"),
];

fn quoting(text: &str) -> Import {
    let mut reader = Reader::quoting();
    reader.feed(text.as_bytes()).unwrap();
    reader.finish().unwrap_or_else(|error| panic!("{error}: {text}"))
}

#[test]
fn marks_change_nothing_in_an_import() {
    for text in LOGS.into_iter().chain(SETTINGS.map(|(text, _)| text)) {
        let plain = quoting(text);
        for (before, after) in MARKS {
            let quoted: String = text.lines().map(|line| format!("{before}{line}{after}\n")).collect();
            assert_eq!(quoting(&quoted), plain, "{quoted}");
        }
        // A chat allows a fence in the first and the last line of the text.
        assert_eq!(quoting(&format!("```{text}```")), plain);
        for fence in ["```", "~~~", "> ```"] {
            assert_eq!(quoting(&format!("{fence}text\n{text}\n{fence}")), quoting(&format!("\n{text}")));
        }
    }
}

#[test]
fn the_plain_texts_are_read_in_full() {
    for log in LOGS {
        assert_eq!(one(log).observed.len(), log.lines().count(), "{log}");
    }
    for (text, ttl) in SETTINGS {
        assert_eq!(value(&one(text), "lock.ttl"), ttl);
    }
}

#[test]
fn code_within_a_sentence_is_read() {
    let import = one("It said `F0506 08:09:20.000000 1 main.go:1] leaderelection lost` and died.
We have `leaseDuration`: `45s`.");
    assert_eq!(events(&import), ["08:09:20.000 A gave-up"]);
    assert_eq!(value(&import, "lock.ttl"), "45s");
}

#[test]
fn a_fence_separates_settings() {
    for fence in ["```", "~~~", "> ```"] {
        assert_eq!(value(&one(&format!("loop_wait: 5\n{fence}\nttl: 300")), "lock.ttl"), "30s");
    }
}
