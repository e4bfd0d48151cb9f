//! The terminal on which the manual shows its commands.

use std::process::Command;

use crate::common::{Ran, on_terminal_of};

/// Runs a command whose standard output is a terminal of 80 columns without colours.
pub(crate) fn on_terminal(mut command: Command) -> Ran {
    command.env("NO_COLOR", "1");
    on_terminal_of(80, command)
}
