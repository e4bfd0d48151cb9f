//! `fencepost completions` and `fencepost man`: files for the shell, from the definition of the command line.

use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result};
use clap_complete::Shell;

use crate::output::write_output;
use crate::{CommandOutcome, args};

pub(crate) fn completions(shell: Shell) -> Result<CommandOutcome> {
    let mut script = Vec::new();
    clap_complete::generate(shell, &mut args::command(), "fencepost", &mut script);
    write_output(&script, None)?;
    Ok(CommandOutcome::Done)
}

pub(crate) fn man(folder: &Path) -> Result<CommandOutcome> {
    let written = fs::create_dir_all(folder).and_then(|()| clap_mangen::generate_to(args::command(), folder));
    written.with_context(|| format!("cannot write to {}", folder.display()))?;
    Ok(CommandOutcome::Done)
}
