//! Tests of colours and wrapping.

use std::process::Command;

use crate::common::{fencepost, good, on_terminal_of, root, with_input};

const RED: &str = "\x1b[1m\x1b[31m";
const YELLOW: &str = "\x1b[1m\x1b[33m";

fn shown(columns: u16, line: &str, no_color: &str) -> String {
    let mut command = Command::new(env!("CARGO_BIN_EXE_fencepost"));
    command.args(line.split(' ')).env_clear().env("TERM", "xterm").env("NO_COLOR", no_color);
    on_terminal_of(columns, command).stdout
}

#[test]
fn a_terminal_has_colours_unless_they_are_turned_off() {
    for line in ["run none", "--help"] {
        let has_colour =
            |option: &str, no_color| shown(80, &format!("{option}{line}"), no_color).contains('\x1b');
        assert!(has_colour("", "") && has_colour("--color always ", "1"), "{line}");
        assert!(!has_colour("", "1") && !has_colour("--color never ", ""), "{line}");
    }
}

#[test]
fn colours_mark_the_verdict_and_the_level_and_change_nothing_else() {
    for (line, marked) in [
        ("run none", RED.to_owned()),
        ("search none --budget 2", RED.to_owned()),
        ("compare none --locks none", format!("{RED}✗")),
        ("lint redis", format!("{RED}error:")),
        ("lint redis", format!("{YELLOW}warning:")),
    ] {
        let args: Vec<&str> = line.split(' ').collect();
        let coloured = fencepost(&[&args[..], &["--color", "always"]].concat()).stdout;
        assert!(coloured.contains(&marked), "{coloured}");
        assert_eq!(anstream::adapter::strip_str(&coloured).to_string(), fencepost(&args).stdout);
    }
    assert!(!good(&["run", "none", "--json", "--color", "always"]).contains('\x1b'));
}

#[test]
fn a_title_cannot_add_control_sequences() {
    let scenario = good(&["new", "job"]);
    let args = ["run", "-", "--color", "always", "--set", "title=a\u{202e}b"];
    let ran = with_input(&args, &scenario);
    let output = ran.stdout + &ran.stderr;
    assert!(output.contains('\x1b') && !output.contains('\u{202e}'), "{output}");
}

#[test]
fn the_answer_of_import_fits_the_terminal_while_the_scenario_goes_to_a_file() {
    let log = "docs/tasks/controller.log";
    let mut command = Command::new("sh");
    let script = r#""$0" import "$1" 2>&1 >/dev/null"#;
    command.args(["-c", script, env!("CARGO_BIN_EXE_fencepost"), log]).current_dir(root());
    let (narrow, piped) = (on_terminal_of(50, command).stdout, fencepost(&["import", log]).stderr);
    let (sentences, _) = narrow.split_once("\n\n").unwrap();
    assert!(sentences.lines().all(|line| line.chars().count() <= 50), "{narrow}");
    assert!(narrow.lines().count() > piped.lines().count(), "{narrow}");
    assert!(narrow.split_whitespace().eq(piped.split_whitespace()), "{narrow}");
}

#[test]
fn sentences_fit_the_terminal_and_keep_their_words() {
    for line in ["lint redis", "search none --budget 2", "stories --all"] {
        let (narrow, piped) = (shown(60, line, "1"), fencepost(&line.split(' ').collect::<Vec<_>>()).stdout);
        assert!(narrow.lines().count() > piped.lines().count(), "{narrow}");
        assert!(narrow.split_whitespace().eq(piped.split_whitespace()), "{narrow}");
    }
    for line in ["run billing", "stories --all", "--help", "odds --help"] {
        let narrow = shown(60, line, "1");
        assert!(narrow.lines().all(|line| line.chars().count() <= 60), "{narrow}");
    }
}

#[test]
fn the_names_of_all_stories_fit_one_screen() {
    for columns in [60, 80] {
        let list = shown(columns, "stories", "1");
        assert!(list.lines().count() < 24 && list.lines().all(|line| line.len() <= columns.into()), "{list}");
        for story in scenario::stories() {
            assert!(list.split_whitespace().any(|word| word == story.name), "{}", story.name);
        }
    }
}
