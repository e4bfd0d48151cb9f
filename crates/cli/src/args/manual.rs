//! Tests the examples of the help, and generates the options in `docs/commands/options.md`.
//! `UPDATE=1 cargo test -p fencepost-cli --bin fencepost manual::` rewrites the page.

use std::fmt::Write as _;
use std::path::Path;
use std::{env, fs};

use clap::builder::Str;
use clap::{Arg, Command};

use super::command;

const BEGIN: &str = "<!-- generated from the help -->\n";
const END: &str = "<!-- end of the generated part -->\n";

/// Arguments that the page lists once for all commands, in the order of their table.
const SHARED: [&str; 9] =
    ["NAME|FILE|-", "preset", "variant", "set", "seed", "json", "markdown", "csv", "output"];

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

/// Returns the two cells that describe an argument in a table.
fn cells(arg: &Arg) -> String {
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
    [format!("`{arg}`{short}"), meaning].map(|cell| cell.replace('|', "\\|")).join(" | ")
}

/// Returns the long name of an option, or the placeholder of a positional argument.
fn name_of(arg: &Arg) -> &str {
    arg.get_long().or_else(|| arg.get_value_names()?.first().map(Str::as_str)).unwrap_or_default()
}

/// Returns the table of the shared arguments. Each has the help of the first command that takes it.
fn shared_table(root: &Command, commands: &[&Command]) -> String {
    let mut text = String::from("\n| argument | meaning | commands |\n|---|---|---|\n");
    for name in SHARED {
        let uses: Vec<(&str, &Arg)> = commands
            .iter()
            .filter_map(|each| {
                Some((each.get_name(), each.get_arguments().find(|arg| name_of(arg) == name)?))
            })
            .collect();
        assert!(uses.len() > 1, "`{name}` is not shared");
        let names: Vec<&str> = uses.iter().map(|(command, _)| *command).collect();
        let _ = writeln!(text, "| {} | {} |", cells(uses[0].1), names.join(", "));
    }
    for arg in root.get_arguments().filter(|arg| arg.is_global_set()) {
        let _ = writeln!(text, "| {} | all |", cells(arg));
    }
    text
}

/// Returns the section of a command, with the table of its own arguments.
fn section(command: &Command) -> String {
    let mut text = format!("\n## `{}`\n\n| argument | meaning |\n|---|---|\n", command.get_name());
    let is_own =
        |arg: &Arg| !arg.is_global_set() && arg.get_id() != "help" && !SHARED.contains(&name_of(arg));
    let mut args: Vec<&Arg> = command.get_arguments().filter(|arg| is_own(arg)).collect();
    args.sort_by_key(|arg| (!arg.is_positional(), arg.get_display_order()));
    for arg in args {
        let _ = writeln!(text, "| {} |", cells(arg));
    }
    text
}

#[test]
fn the_manual_has_the_arguments_of_every_command() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR"));
    let overview = fs::read_to_string(folder.join("../../docs/commands/README.md")).unwrap();
    let path = folder.join("../../docs/commands/options.md");
    let found = fs::read_to_string(&path).unwrap();
    let (before, rest) = found.split_once(BEGIN).expect("the page has a generated part");
    let (_, after) = rest.split_once(END).expect("the generated part ends");
    let mut root = command().disable_help_subcommand(true);
    root.build();
    for name in root.get_subcommands().map(Command::get_name) {
        assert!(overview.contains(&format!("\n| [`{name}`](")), "the table of commands lacks `{name}`");
    }
    // The options of `live` belong to another program, whose own tests compare them with its page.
    let commands: Vec<&Command> = root.get_subcommands().filter(|each| each.get_name() != "live").collect();
    let sections: String = commands.iter().copied().map(section).collect();
    let wanted = format!("{before}{BEGIN}{}{sections}\n{END}{after}", shared_table(&root, &commands));
    if wanted != found {
        assert!(
            env::var_os("UPDATE").is_some(),
            "docs/commands/options.md is outdated; UPDATE=1 rewrites it"
        );
        fs::write(path, wanted).unwrap();
    }
}
