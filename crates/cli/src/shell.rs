//! `fencepost completions` and `fencepost man`: files for the shell, from the definition of the command line.

use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result};
use clap_complete::Shell;
use clap_mangen::Man;
use files::{OutputFile, Protected};

use crate::output::write_output;
use crate::{CommandOutcome, args};

pub(crate) fn completions(shell: Shell) -> Result<CommandOutcome> {
    let mut script = Vec::new();
    clap_complete::generate(shell, &mut args::command(), "fencepost", &mut script);
    write_output(&script, None)?;
    Ok(CommandOutcome::Done)
}

pub(crate) fn man(folder: &Path) -> Result<CommandOutcome> {
    fs::create_dir_all(folder).with_context(|| format!("cannot write to {}", folder.display()))?;
    let mut root = args::command().disable_help_subcommand(true);
    root.build();
    for command in root.get_subcommands().chain([&root]) {
        let (page, mut text) = (Man::new(command.clone()), Vec::new());
        page.render(&mut text)?;
        OutputFile::new(&folder.join(page.get_filename()), &Protected::NOTHING)?.write(&text)?;
    }
    Ok(CommandOutcome::Done)
}
