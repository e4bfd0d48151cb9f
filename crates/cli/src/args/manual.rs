//! Tests the examples of the help, and generates the options in `docs/commands/README.md`.
//! `UPDATE=1 cargo test -p fencepost-cli --bin fencepost manual::` rewrites the page.

use std::fmt::Write as _;
use std::path::Path;
use std::{env, fs};

use clap::{Arg, Command};

use super::command;

const END: &str = "<!-- end of the generated part -->\n";

fn examples(command: &Command) -> Vec<String> {
    let help = command.get_after_help().map(ToString::to_string).unwrap_or_default();
    help.lines().map(str::trim).filter(|line| line.starts_with("fencepost ")).map(str::to_owned).collect()
}

#[test]
fn each_help_has_examples_that_parse_and_fit_60_columns() {
    let root = command();
    for each in root.get_subcommands().chain([&root]) {
        let (name, examples) = (each.get_name(), examples(each));
        assert!(!examples.is_empty(), "`{name}` has no example");
        for example in examples {
            let words = example.split(' ').take_while(|word| *word != ">");
            let matches = command().try_get_matches_from(words).unwrap_or_else(|error| panic!("{error}"));
            assert!(name == root.get_name() || matches.subcommand_name() == Some(name), "{example}");
            assert!(example.len() <= 58, "clap would wrap `{example}`");
        }
    }
}

/// Returns the row of an argument in its table.
fn row(arg: &Arg) -> String {
    let short = arg.get_short().map(|short| format!(", `-{short}`")).unwrap_or_default();
    let help = arg.get_help().unwrap_or_else(|| panic!("`{arg}` has no help")).to_string();
    let mut meaning = help.replace('<', "&lt;");
    if arg.get_action().takes_values() {
        for default in arg.get_default_values() {
            let _ = write!(meaning, " [default: {}]", default.display());
        }
        let values = arg.get_possible_values();
        let names: Vec<String> = values.iter().map(|value| format!("`{}`", value.get_name())).collect();
        if !names.is_empty() {
            let _ = write!(meaning, ". Values: {}", names.join(", "));
        }
    }
    let cells = [format!("`{arg}`{short}"), meaning].map(|cell| cell.replace('|', "\\|"));
    format!("| {} |\n", cells.join(" | "))
}

/// Returns the examples of a command, and the table of its arguments.
fn reference(command: &Command, is_listed: impl Fn(&Arg) -> bool) -> String {
    let mut text = format!("\n```sh\n{}\n```\n\n", examples(command).join("\n"));
    let mut args: Vec<&Arg> = command.get_arguments().filter(|arg| is_listed(arg)).collect();
    args.sort_by_key(|arg| (!arg.is_positional(), arg.get_display_order()));
    text += "| argument | meaning |\n|---|---|\n";
    text.extend(args.into_iter().map(row));
    text + "\n"
}

#[test]
fn the_manual_has_the_arguments_of_every_command() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs/commands/README.md");
    let found = fs::read_to_string(&path).unwrap();
    let mut root = command().disable_help_subcommand(true);
    root.build();
    let is_own = |arg: &Arg| !arg.is_global_set() && arg.get_id() != "help";
    let mut parts = vec![(root.get_name(), reference(&root, |_| true))];
    // The options of `live` belong to another program, whose own tests compare them with the page.
    let commands = root.get_subcommands().filter(|command| command.get_name() != "live");
    parts.extend(commands.map(|command| (command.get_name(), reference(command, is_own))));
    let mut wanted = found.clone();
    for (name, part) in parts {
        let begin = format!("<!-- generated from the help of {name} -->\n");
        let (before, rest) = wanted.split_once(&begin).unwrap_or_else(|| panic!("the page lacks {begin}"));
        let (_, after) = rest.split_once(END).expect("the generated part ends");
        wanted = [before, &begin, &part, END, after].concat();
    }
    if wanted != found {
        assert!(env::var_os("UPDATE").is_some(), "docs/commands/README.md is outdated; UPDATE=1 rewrites it");
        fs::write(path, wanted).unwrap();
    }
}
