//! The values of `--format`, and the flags that stand for them.

use std::io::{self, IsTerminal as _};

use clap::{Arg, ArgAction, ArgGroup, Command, ValueEnum};

/// Id of the group of `--format` and its flags, of which only one may be given.
pub(super) const ANY_FORMAT: &str = "formats";

/// Formats that also have a flag.
const FLAGS: [&str; 3] = ["json", "csv", "markdown"];

/// Adds `--json` to a command that has `--format json`, and likewise the other [`FLAGS`]. A flag only sets the value
/// of `--format`, so commands read nothing else.
pub(super) fn with_flags(command: Command) -> Command {
    let is_format = |arg: &Arg| arg.get_id() == "format";
    let Some(format) = command.get_arguments().find(|arg| is_format(arg)) else { return command };
    let (values, order) = (format.get_possible_values(), format.get_display_order());
    let is_value = |name: &&str| values.iter().any(|value| value.get_name() == *name);
    let names: Vec<&'static str> = FLAGS.into_iter().filter(is_value).collect();
    let flag = |name: &&'static str| {
        let help = format!("Same as --format {name}");
        Arg::new(*name).long(*name).action(ArgAction::SetTrue).help(help).display_order(order)
    };
    let defaults = || names.iter().map(|name| (*name, "true", *name));
    command
        .mut_args(|arg| if is_format(&arg) { arg.default_value_ifs(defaults()) } else { arg })
        .args(names.iter().map(flag))
        .group(ArgGroup::new(ANY_FORMAT).arg("format").args(names.iter().copied()))
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Format {
    Text,
    Json,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum OddsFormat {
    Text,
    Json,
    Csv,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum CompareFormat {
    Text,
    Json,
    Markdown,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum SchemaFormat {
    Json,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum ListFormat {
    /// A short form for one screen
    Summary,
    /// All entries with their details
    Table,
    /// All entries as JSON
    Json,
}

impl ListFormat {
    /// Returns the format that `--format` and `--all` ask for, or else the one that suits standard output.
    pub(crate) fn chosen(format: Option<Self>, wants_all: bool) -> Self {
        let usual = if io::stdout().is_terminal() { Self::Summary } else { Self::Table };
        let format = format.unwrap_or(usual);
        if wants_all && format == Self::Summary { Self::Table } else { format }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum RunFormat {
    /// The verdict, its steps and the numbers that are not 0, on one screen
    Summary,
    /// The verdict with all numbers, grants, writes and events
    Table,
    /// JSON object
    Json,
    /// Markdown for an issue or a post-mortem
    Markdown,
    /// Mermaid sequence diagram
    Mermaid,
    /// Timeline as a vector graphic
    Svg,
    /// Timeline as a bitmap
    Png,
    /// The workers' programs as pseudocode, and what their client does
    Program,
    /// Scenario document with --variant, --set and --seed applied
    Toml,
}
