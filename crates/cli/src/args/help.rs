//! The layout of the help: its colours, the groups of commands, and the examples at its end.

use std::fmt::Write as _;

use anstyle::{AnsiColor, Style};
use clap::Command;
use clap::builder::Styles;

const HEADER: Style = AnsiColor::Green.on_default().bold();

pub(super) const STYLES: Styles = Styles::styled()
    .header(HEADER)
    .usage(HEADER)
    .literal(AnsiColor::Cyan.on_default().bold())
    .placeholder(AnsiColor::Cyan.on_default());

/// The commands by their purpose.
const GROUPS: [(&str, &[&str]); 6] = [
    ("Get a scenario and run it", &["stories", "new", "import", "run"]),
    ("Find what breaks it", &["search", "odds", "merge", "lint"]),
    ("Choose a remedy, a lock or settings", &["fix", "compare", "tolerances", "tune"]),
    ("Test in CI or on real servers", &["check", "live"]),
    ("Make figures for docs", &["figure", "book"]),
    ("Set up files, an editor or a shell", &["upgrade", "schema", "completions", "man"]),
];

/// Lists the commands in groups. clap has only one list, so it lays out each group as the help of a program of its own.
pub(super) fn with_groups(root: Command) -> Command {
    let mut template = String::from("{about-with-newline}\n{usage-heading} {usage}\n\n");
    for (heading, names) in GROUPS {
        let entry = |name: &&'static str| {
            Some(Command::new(*name).about(root.find_subcommand(name)?.get_about()?.clone()))
        };
        let mut group = Command::new(heading)
            .subcommands(names.iter().filter_map(entry))
            .disable_help_subcommand(true)
            .styles(STYLES)
            .help_template(format!("{HEADER}{heading}:{HEADER:#}\n{{subcommands}}"));
        let _ = writeln!(template, "{}", group.render_help().ansi());
    }
    root.help_template(format!("{template}{HEADER}Options:{HEADER:#}\n{{options}}{{after-help}}"))
}

/// Returns the section with examples. clap wraps it, so each command must fit a narrow terminal.
pub(super) fn examples(commands: &[&str]) -> String {
    let mut text = format!("{HEADER}Examples:{HEADER:#}");
    for command in commands {
        let _ = write!(text, "\n  {command}");
    }
    text
}

/// Returns the end of the main help.
pub(super) fn overview() -> String {
    let examples = examples(&["fencepost stories", "fencepost run billing", "fencepost search redis"]);
    format!(
        "{examples}\n\n{HEADER}Exit codes:{HEADER:#}
  0  Success
  1  A finding of check, lint, search, tune or --fail-on
  2  Invalid input
  3  No answer from a search, check or --fail-on"
    )
}
