//! The colours of the help, and the examples at its end.

use std::fmt::Write as _;

use anstyle::{AnsiColor, Style};
use clap::builder::Styles;

const HEADER: Style = AnsiColor::Green.on_default().bold();

pub(super) const STYLES: Styles = Styles::styled()
    .header(HEADER)
    .usage(HEADER)
    .literal(AnsiColor::Cyan.on_default().bold())
    .placeholder(AnsiColor::Cyan.on_default());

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
  3  No answer from search or --fail-on"
    )
}
