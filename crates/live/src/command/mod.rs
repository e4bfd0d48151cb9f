//! The command: its arguments, its report and its exit code.

mod args;
mod check;
mod endpoints;
mod load;
mod report;

use std::process::ExitCode;

use anyhow::Result;
use clap::Parser as _;

use self::args::Args;
use crate::machine::secrets::{self, tell};

/// Returns 0 without harm, 1 after harm, and 2 if the run is inconclusive.
pub(crate) async fn live() -> Result<ExitCode> {
    std::env::args_os().for_each(|argument| secrets::add_from(&argument.to_string_lossy()));
    for name in ["ETCDCTL_PASSWORD", "REDISCLI_AUTH", "PGPASSWORD"] {
        secrets::add(&std::env::var(name).unwrap_or_default());
    }
    let args = match Args::try_parse() {
        Ok(args) => args,
        Err(error) if error.use_stderr() => {
            tell(error.to_string().trim_end()); // It quotes the argument.
            return Ok(ExitCode::from(2));
        }
        Err(help) => help.exit(),
    };
    let (document, setup) = load::load(&args)?;
    let files = report::output_files(&args, &document)?;
    let recorded = crate::run::run(&document, &document.scenario()?, &setup).await?;
    report::report(document, recorded, setup.had_faults, &files).map(ExitCode::from)
}
