//! Tests for the differences between documents.

use document::{Change, Document};

const TEXT: &str = r#"
version = 1
title = "Changes"
duration = "30s"
lock = { kind = "etcd", nodes = ["n1", "n2"], ttl = "10s", lock_queue = true }
store = [{ name = "disk.1", kind = "fenced-row" }]

[[worker]]
name = "A"
renew = { every = "3s" }
program = [{ acquire = "lock" }, { work = "1s" }, { release = "lock" }]

[[fault]]
id = "pause"
kind = "pause"
on = "A"
at = "4s"
for = "15s"

[[fault]]
id = "crash"
kind = "crash"
on = "A"
at = "20s"

[[expect]]
verdict = { overlap = "0s" }
"#;

fn document() -> Document {
    Document::parse(TEXT).expect("valid TOML")
}

/// Returns the changes that `edit` makes, as lines. Verifies that they lead to the edited document,
/// and that the changes in the other direction lead back.
#[track_caller]
fn lines(edit: impl Fn(&mut Document)) -> Vec<String> {
    let before = document();
    let mut after = document();
    edit(&mut after);
    for (from, to) in [(&before, &after), (&after, &before)] {
        let mut again = from.clone();
        for change in from.changes_to(to) {
            let line = change.to_string();
            let read: Change = line.parse().expect("a formatted change can be parsed");
            assert_eq!(read, change, "{line}");
            again.apply(&read).expect("the change applies");
        }
        assert_eq!(&again, to);
        // The patched text has the same values.
        assert_eq!(Document::parse(&again.to_toml()).as_ref(), Ok(to));
    }
    before.changes_to(&after).iter().map(ToString::to_string).collect()
}

#[test]
fn nothing_changed() {
    assert_eq!(lines(|_| ()), <[&str; 0]>::default());
}

#[test]
fn a_value_a_key_and_an_item_change_each_by_itself() {
    let edit = |document: &mut Document| {
        document.set("fault.pause.for", "8s").unwrap();
        document.set("worker.A.margin", "2s").unwrap();
        document.set("store.disk.1.kind", "unfenced").unwrap();
        document.remove("fault.crash").unwrap();
        document.remove("worker.A.renew").unwrap();
        document
            .add(
                "fault",
                "x = { id = \"cut\", kind = \"partition\", on = \"A\", at = \"1s\" }"
                    .parse::<document::Table>()
                    .unwrap()
                    .get("x")
                    .unwrap()
                    .clone(),
            )
            .unwrap();
    };
    assert_eq!(
        lines(edit),
        [
            r#""store.disk.1.kind" = "unfenced""#,
            r#"- "worker.A.renew""#,
            r#""worker.A.margin" = "2s""#,
            r#""fault.pause.for" = "8s""#,
            r#"- "fault.crash""#,
            r#"+ fault = { id = "cut", kind = "partition", on = "A", at = "1s" }"#,
        ]
    );
}

/// Setting a new kind removes settings of the old one. The changes include these removals, so that
/// applying them needs no such rule.
#[test]
fn another_kind_of_lock_takes_its_consequences_along() {
    let told = lines(|document| document.set("lock.kind", "redis").unwrap());
    assert_eq!(
        told,
        [r#""lock.kind" = "redis""#, r#""lock.nodes" = ["n1"]"#, r#"- "lock.lock_queue""#, r#"- expect"#,]
    );
}

#[test]
fn items_without_names_change_as_a_whole() {
    let told = lines(|document| document.set("worker.A.program.1.work", "5s").unwrap());
    assert_eq!(
        told,
        [r#""worker.A.program" = [{ acquire = "lock" }, { work = "5s" }, { release = "lock" }]"#]
    );
}

/// Small changes cannot move an item to another position or rename it.
#[test]
fn what_small_steps_do_not_reach_changes_by_sections() {
    let text = TEXT.replace(
        "[[fault]]\nid = \"pause\"",
        "[[fault]]\nid = \"first\"\nkind = \"crash\"\non = \"A\"\nat = \"1s\"\n\n[[fault]]\nid = \"pause\"",
    );
    assert_ne!(text, TEXT);
    let (before, after) = (document(), Document::parse(&text).unwrap());
    let changes = before.changes_to(&after);
    assert_eq!(changes.len(), 1);
    let mut again = before.clone();
    changes.iter().for_each(|change| again.apply(change).unwrap());
    assert_eq!(again, after);
}

#[test]
fn a_change_is_told_in_words() {
    let document = document();
    for (line, told) in [
        (r#""fault.pause.for" = "8s""#, "fault.pause.for: 15s → 8s"),
        (r#""worker.A.margin" = "2s""#, "worker.A.margin: 2s"),
        (r#"- "fault.crash""#, "removed fault.crash"),
        (r#"+ fault = { id = "cut" }"#, "added fault.cut"),
        (r#""worker.A.program" = []"#, "changed worker.A.program"),
    ] {
        assert_eq!(document.describe(&line.parse().unwrap()), told);
    }
}

#[test]
fn a_line_that_is_no_change_is_refused() {
    for line in ["", "- ", "+ fault", "= 3", "\"a\" = ", "\"a\" = 1\n\"b\" = 2"] {
        assert!(line.parse::<Change>().is_err(), "{line}");
    }
    let mut document = document();
    let gone: Change = r#"- "fault.nobody""#.parse().unwrap();
    assert_eq!(
        document.apply(&gone).unwrap_err().to_string(),
        "fault.nobody: nothing to remove; use `pause` or `crash`"
    );
}
