//! `fencepost`: runs scenarios of distributed leases, locks and fencing tokens, and checks their
//! expectations.
//!
//! [`CommandOutcome`] has the exit codes. Invalid input is reported on stderr, with nothing on stdout; only `check`
//! lists invalid documents among its results, and `upgrade` continues with the other files.

mod all_cores;
mod args;
mod book;
mod check;
mod compare;
mod fail_on;
mod figure;
mod fix;
mod import;
mod junit;
mod lint;
mod live;
mod marks;
mod new;
mod odds;
mod output;
mod png;
mod run;
mod scenarios;
mod schema;
mod search;
mod shard;
mod shell;
mod stories;
mod tolerances;
mod tune;
mod upgrade;
mod wrap;

use std::process::ExitCode;

use crate::args::{Command, SchemaFormat};

/// Result of a command whose arguments were valid.
#[derive(Clone, Copy, PartialEq, Eq)]
enum CommandOutcome {
    /// Success.
    Done,
    /// An expectation failed, `search` or `--fail-on` found harm, `lint` found an error, `tune` found no
    /// settings, or `book` does not support the renderer.
    Failed,
    /// Some documents are invalid; the remaining ones were processed.
    Invalid,
    /// A search has ended without an answer, or `check` or `--fail-on` cannot decide.
    Unknown,
}

/// A run allocates many small records; with this allocator it is a tenth faster than with the
/// system's.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    let outcome = match args::parse() {
        Command::Stories(args) => stories::stories(args),
        Command::New(args) => new::new(args),
        Command::Run(args) => run::run(&args),
        Command::Figure(args) => figure::figure(&args),
        Command::Odds(args) => odds::odds(&args),
        Command::Merge(args) => shard::merge(&args),
        Command::Fix(args) => fix::fix(&args),
        Command::Search(args) => search::search(&args),
        Command::Tolerances(args) => tolerances::tolerances(&args),
        Command::Tune(args) => tune::tune(&args),
        Command::Compare(args) => compare::compare(&args),
        Command::Import(args) => import::import(&args),
        Command::Check(args) => check::check(&args),
        Command::Live(args) => live::live(&args.arguments),
        Command::Lint(args) => lint::lint(&args),
        Command::Upgrade(args) => upgrade::upgrade(&args),
        Command::Schema { format: SchemaFormat::Json } => schema::schema(),
        Command::Book(args) => book::book(&args),
        Command::Completions { shell } => shell::completions(shell),
        Command::Man { folder } => shell::man(&folder),
    };
    match outcome {
        Ok(CommandOutcome::Done) if all_cores::is_interrupted() => ExitCode::from(3),
        Ok(CommandOutcome::Done) => ExitCode::SUCCESS,
        Ok(CommandOutcome::Failed) => ExitCode::from(1),
        Ok(CommandOutcome::Invalid) => ExitCode::from(2),
        Ok(CommandOutcome::Unknown) => ExitCode::from(3),
        Err(error) => {
            output::print_error(&error);
            ExitCode::from(2)
        }
    }
}
