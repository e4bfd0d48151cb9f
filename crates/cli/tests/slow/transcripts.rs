//! Runs the commands in the book's `console` blocks on a terminal, and compares their output with the page.
//! `UPDATE=1 cargo test --test slow transcripts::` rewrites the output.
//!
//! A command follows `$ `, and continues after a backslash. Each page runs in a copy of `docs/tasks`. A block
//! shows standard error, then standard output. A command must succeed, unless its output ends with
//! `[exit code 1]`. A paragraph `…` stands for the paragraphs of the output that the page leaves out.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

use crate::common::root;
use crate::terminal::on_terminal;

const BEGIN: &str = "```console\n";
const LEFT_OUT: &str = "…";

fn entries(folder: &Path) -> Vec<PathBuf> {
    crate::folders::entries(folder).expect("read the folder")
}

/// Returns the index of the first paragraph that has the most words of `shown`, so that an update finds a reworded one.
fn most_similar(paragraphs: &[&str], shown: &str) -> usize {
    let missing = |paragraph: &str| {
        shown.split_whitespace().filter(|word| !paragraph.split_whitespace().any(|its| its == *word)).count()
    };
    (0..paragraphs.len()).min_by_key(|nth| missing(paragraphs[*nth])).unwrap_or_default()
}

/// Returns the output without the paragraphs that `shown` leaves out, and with long links cut.
fn abridged(output: &str, shown: &str) -> String {
    let paragraphs: Vec<&str> = output.trim_end().split("\n\n").collect();
    let (mut rest, mut kept) = (paragraphs.as_slice(), Vec::new());
    let mut shown = shown.trim_end().split("\n\n").peekable();
    while let Some(paragraph) = shown.next()
        && let Some(first) = rest.first()
    {
        if paragraph == LEFT_OUT {
            kept.push(LEFT_OUT);
            rest = &rest[shown.peek().map_or(rest.len(), |next| most_similar(rest, next))..];
        } else {
            kept.push(first);
            rest = &rest[1..];
        }
    }
    kept.extend(rest);
    let line = |line: &str| match line.split_once("&text=") {
        Some((start, _)) => format!("{start}&text={LEFT_OUT}\n"),
        None => format!("{line}\n"),
    };
    kept.join("\n\n").lines().map(line).collect()
}

/// Returns a block with the current output of its commands.
fn replayed(block: &str, folder: &Path) -> String {
    let programs = Path::new(env!("CARGO_BIN_EXE_fencepost")).parent().expect("the folder of the program");
    let path = format!("{}:{}", programs.display(), env::var("PATH").unwrap_or_default());
    let mut text = String::new();
    for entry in block.strip_prefix("$ ").expect("a block begins with a command").split("\n$ ") {
        let lines = entry.split_inclusive('\n');
        let count = lines.clone().take_while(|line| line.ends_with("\\\n")).count() + 1;
        let (command, shown) = entry.split_at(lines.take(count).map(str::len).sum());
        let mut shell = Command::new("sh");
        shell.args(["-c", command]).current_dir(folder).env("PATH", &path);
        let ran = on_terminal(shell);
        let output = ran.stderr + &ran.stdout;
        let (shown, code, last) = match shown.trim_end().strip_suffix("[exit code 1]") {
            Some(shown) => (shown, 1, "[exit code 1]\n"),
            None => (shown, 0, ""),
        };
        // An update must not turn an example into an error message.
        assert_eq!(ran.code, Some(code), "{command}\n{output}");
        text.extend(["$ ", command.trim_end(), "\n", &abridged(&output, shown), last]);
    }
    text
}

/// Checks or rewrites the pages of a folder. Returns the number of their blocks.
fn check_pages(folder: &Path) -> usize {
    let copy =
        Path::new(env!("CARGO_TARGET_TMPDIR")).join("transcripts").join(folder.file_name().expect("a name"));
    let mut blocks = 0;
    for page in entries(folder).into_iter().filter(|file| file.extension().is_some_and(|end| end == "md")) {
        let found = fs::read_to_string(&page).expect("read the page");
        if !found.contains(BEGIN) {
            continue;
        }
        let _ = fs::remove_dir_all(&copy);
        fs::create_dir_all(&copy).expect("create the folder");
        for file in entries(&root().join("docs/tasks")) {
            let name = file.file_name().expect("a name");
            // A reader does not have the files that the page's commands create.
            if !found.contains(&format!("-o {}", name.display())) {
                fs::copy(&file, copy.join(name)).expect("copy the file");
            }
        }
        let mut parts = found.split(BEGIN);
        let mut wanted = parts.next().unwrap_or_default().to_owned();
        for part in parts {
            let (block, rest) = part.split_once("```\n").expect("the block ends");
            let current = replayed(block, &copy);
            assert!(
                current == block || env::var_os("UPDATE").is_some(),
                "{} is outdated; UPDATE=1 rewrites it. It has:\n{block}\ninstead of:\n{current}",
                page.display()
            );
            wanted.extend([BEGIN, &current, "```\n", rest]);
            blocks += 1;
        }
        if wanted != found {
            fs::write(&page, wanted).expect("write the page");
        }
    }
    blocks
}

#[test]
fn the_tasks_show_the_output_of_their_commands() {
    assert!(check_pages(&root().join("docs/tasks")) >= 9);
}

#[test]
fn the_other_pages_show_the_output_of_their_commands() {
    let docs = root().join("docs");
    let folders = entries(&docs).into_iter().filter(|path| path.is_dir() && !path.ends_with("tasks"));
    assert!(folders.chain([docs]).map(|folder| check_pages(&folder)).sum::<usize>() > 0);
}

#[test]
fn only_the_marked_paragraphs_are_left_out() {
    let output = "a\nb\n\nc\n\nd\n\nopen #v=1&text=long\n\ne\n\nf\n";
    assert_eq!(abridged(output, "old\n\n…\n\nopen old\n\n…\n"), "a\nb\n\n…\n\nopen #v=1&text=…\n\n…\n");
    assert_eq!(abridged("a\n\nb\n", "a\n"), "a\n\nb\n");
    assert_eq!(abridged("", ""), "");
}
