//! Reads damaged, large and differently encoded inputs.

use import::{Error, Import, Kind, Reader};
use proptest::prelude::*;
use proptest::sample::{Index, select};
use proptest::test_runner::{Config, RngSeed};

use crate::common::one;

const LOG: &str = "2026-03-02 14:03:00,000 INFO: no action. I am (zürich-𝒜), the leader with the lock
2026-03-02 14:03:20,000 ERROR: Error communicating with DCS
2026-03-02 14:03:20,001 INFO: Demoting self (offline)";

fn in_chunks(bytes: &[u8], size: usize) -> Result<Import, Error> {
    let mut reader = Reader::new();
    bytes.chunks(size).try_for_each(|chunk| reader.feed(chunk))?;
    reader.finish()
}

#[test]
fn encodings_line_ends_and_chunks_do_not_matter() {
    let expected = import::import(LOG).unwrap();
    assert_eq!(expected.observed[0].party, "zürich-𝒜");
    for end in ["\n", "\r\n", "\r"] {
        let text = LOG.replace('\n', end);
        let marked = format!("\u{feff}{text}");
        let utf16 = |bytes: fn(u16) -> [u8; 2]| marked.encode_utf16().flat_map(bytes).collect::<Vec<u8>>();
        for bytes in [text.as_bytes(), marked.as_bytes(), &utf16(u16::to_le_bytes), &utf16(u16::to_be_bytes)]
        {
            for size in [1, 3, 4_096] {
                assert_eq!(in_chunks(bytes, size).as_ref(), Ok(&expected));
            }
        }
    }
}

#[test]
fn a_log_with_invalid_or_zero_bytes_is_read() {
    let damaged = [b"\0\0\xe9 ", LOG.as_bytes(), b" \xff\0\xf0"].concat();
    assert_eq!(in_chunks(&damaged, 3).unwrap().document, import::import(LOG).unwrap().document);
}

#[test]
fn an_input_that_is_no_text_is_named() {
    let without_mark: Vec<u8> = LOG.encode_utf16().flat_map(u16::to_le_bytes).collect();
    for bytes in [&b"\x1f\x8b\x08\0\0"[..], &without_mark] {
        let mut reader = Reader::new();
        for (name, bytes) in [("a.log", LOG.as_bytes()), ("b.log", bytes)] {
            reader.begin(name);
            reader.feed(bytes).unwrap();
        }
        assert_eq!(reader.finish(), Err(Error::NotText("b.log".to_owned())));
    }
}

#[test]
fn an_incident_is_found_after_a_long_healthy_log() {
    let cycle = |nth: u64| {
        format!("{} INFO: no action. I am (a), the leader with the lock\n", 1_772_000_000 + 10 * nth)
    };
    let long_line = "x".repeat(1 << 20);
    let import = one(&format!(
        "{}{long_line}\n1772500010 INFO: Demoting self (offline)",
        (0..50_000).map(cycle).collect::<String>()
    ));
    let last = import.observed.last().unwrap();
    assert_eq!((import.observed.len(), last.kind, last.line), (33, Kind::GaveUp, 50_002));
    assert_eq!(import.reproduced, Some(true));
}

#[test]
fn events_beyond_the_limit_are_left_out_with_a_note() {
    let flap = |nth: u64| {
        format!("{0} State change: SUSPENDED\n{0} State change: RECONNECTED\n", 1_772_000_000 + 60 * nth)
    };
    let import = one(&(0..25_000).map(flap).collect::<String>());
    assert!(import.observed.len() <= 40_000);
    assert!(import.sentences.iter().any(|sentence| sentence.contains("in the middle were left out")));
}

const MESSAGES: [&[&str]; 3] = [
    &[
        "attempting to acquire leader lease a/b...",
        "successfully acquired lease a/b",
        "successfully renewed lease a/b",
        "error retrieving resource lock a/b: connection refused",
        "error retrieving resource lock a/b: ?timeout=53.5s i/o timeout",
        "error retrieving resource lock a/b: rate limiter",
        "failed to renew lease a/b",
        "leader election lost",
        "Requested to terminate, exiting",
        "lock is held by c and has not yet expired",
    ],
    &[
        "Lock owner: a; I am a",
        "Lock owner: a; I am leader",
        "no action. I am (a), the leader with the lock",
        "no action. I am (n1), a secondary, and following a leader (a)",
        "promoted self to leader by acquiring session lock",
        "Request to server http://e failed: Read timed out",
        "Error communicating with DCS",
        "Demoting self (offline)",
        "Demoting self (graceful)",
        "received fast shutdown request",
    ],
    &[
        "Session establishment complete, sessionid = 0x1a, negotiated timeout = 6000",
        "have not heard from server in 4000ms for sessionid 0x1a",
        "have not heard from server in 95000ms for sessionid 0x1b",
        "Unable to read additional data from server sessionid 0x1a",
        "State change: SUSPENDED",
        "State change: RECONNECTED",
        "State change: LOST",
        "LeaderLatch",
    ],
];

const PREFIXES: [&str; 4] = [
    "I1231 {} 1 leaderelection.go:1] ",
    "[pod/b/c] 2026-12-31T{}+01:00 ",
    "Dec 31 {} B x[1]: ",
    "{\"time\":\"2026-12-31T{}Z\",\"msg\":\"",
];

const SETTINGS: &str =
    "--leader-elect-lease-duration=20s --leader-elect-retry-period 3s\n```\nleaderElection:
  renewDeadline: &a 12s\n  b: [*a, {c: d}]\n```\ndcs: {ttl: 30, loop_wait: 10, retry_timeout: 10}\n";

/// Returns logs with the events of one library in any order.
fn logs() -> impl Strategy<Value = String> {
    let step = select(&[0, 1, 1, 2, 2, 5, 10, 10, 40, 700, 86_380][..]);
    let lines = prop::collection::vec((any::<Index>(), select(&PREFIXES[..]), step), 1..14);
    (select(&MESSAGES[..]), lines).prop_map(|(messages, lines)| {
        let mut at = 86_300;
        let line = |(message, prefix, step): (Index, &str, u32)| {
            at = (at + step) % 86_400;
            let time = format!("{:02}:{:02}:{:02}.5", at / 3_600, at / 60 % 60, at % 60);
            format!("{}{}\n", prefix.replace("{}", &time), message.get(messages))
        };
        lines.into_iter().map(line).collect()
    })
}

fn config() -> Config {
    let cases = std::env::var("PROPTEST_CASES").ok().and_then(|cases| cases.parse().ok()).unwrap_or(250);
    Config { cases, rng_seed: RngSeed::Fixed(30), failure_persistence: None, ..Config::default() }
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn events_in_any_order_give_a_scenario(log in logs()) {
        if import::import(&log) != Err(Error::Unknown) {
            let import = one(&log);
            let is_loss = import.observed.iter().any(|event| event.kind == Kind::GaveUp);
            prop_assert!(!is_loss || import.document.contains("[[fault]]"), "{}", import.document);
        }
    }

    #[test]
    fn damaged_inputs_give_a_valid_scenario_or_an_error(
        log in logs(),
        damage in prop::collection::vec((any::<Index>(), 0..4_usize, "[0-9]{1,20}|[-:\"'\\\\/{}\\[ \n]|\\PC"), 1..12),
        size in 1..200_usize,
    ) {
        let mut bytes = format!("{SETTINGS}{log}").into_bytes();
        for (place, removed, inserted) in damage {
            let start = place.index(bytes.len());
            bytes.splice(start..bytes.len().min(start + removed), inserted.bytes());
        }
        let result = in_chunks(&bytes, size);
        prop_assert_eq!(&result, &in_chunks(&bytes, bytes.len()));
        if let Ok(import) = result {
            prop_assert!(document::Document::parse(&import.document).unwrap().scenario().is_ok());
        }
    }
}
