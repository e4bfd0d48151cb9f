//! Tests the help, and that the manual lists each command.

use std::fs;
use std::path::Path;

use clap::Command;

use super::command;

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

#[test]
fn the_main_help_lists_each_command_once() {
    let help = command().render_help().to_string();
    for name in command().get_subcommands().map(Command::get_name) {
        assert_eq!(help.matches(&format!("\n  {name} ")).count(), 1, "{name} in {help}");
    }
}

#[test]
fn each_argument_has_a_help() {
    for each in command().get_subcommands().filter(|each| each.get_name() != "live") {
        for arg in each.get_arguments() {
            assert!(arg.get_help().is_some(), "`{}` of `{}` has no help", arg.get_id(), each.get_name());
        }
    }
}

#[test]
fn the_manual_lists_every_command() {
    let page = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs/commands/README.md");
    let overview = fs::read_to_string(page).unwrap();
    for name in command().get_subcommands().map(Command::get_name) {
        assert!(overview.contains(&format!("\n| [`{name}`](")), "the table of commands lacks `{name}`");
    }
}
