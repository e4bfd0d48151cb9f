//! Development tasks: setup, builds, and all checks of CI. See `cargo xtask --help`.

mod artifacts;
mod bench;
mod book;
mod compress;
mod conformance;
mod crates;
mod dist;
mod download_size;
#[cfg(test)]
mod essay;
mod folder;
mod log;
mod mutants;
mod page;
mod page_comments;
mod process;
mod project;
mod release;
mod rules;
mod scripts;
mod serve;
mod servers;
mod setup;
mod site;
mod steps;
mod test_report;
mod trials;

use std::process::ExitCode;

use anyhow::Result;
use clap::{Parser, Subcommand, ValueEnum as _};

use crate::process::Output;
use crate::project::Project;
use crate::setup::Tool;

#[derive(Parser)]
#[command(name = "cargo xtask", about = "Development tasks: setup, builds, and all checks of CI")]
struct Arguments {
    #[command(subcommand)]
    task: Task,
    /// Install missing browsers with apt; needs root
    #[arg(long, global = true)]
    install_system_packages: bool,
}

#[derive(Subcommand)]
enum Task {
    /// Build the page and serve it locally, and again after each edit; install missing tools first
    Serve {
        /// Port to listen on; if it is in use, the next free port
        #[arg(long, default_value_t = 8080)]
        port: u16,
        /// Serve the optimized page of a release, without watching for edits
        #[arg(long)]
        release: bool,
    },
    /// Run the quick tests, which need only Rust, or the given steps
    Test(steps::Selection),
    /// Run mutation tests: break the protocols' rules one by one in a copy of the sources, and
    /// check that a test fails
    Mutants {
        /// Run only mutants whose names contain this text
        #[arg(value_name = "NAME")]
        names: Vec<String>,
    },
    /// Run the benchmarks natively and as WebAssembly
    Bench {
        /// Measure only a move of a drag, and compare it with the built page of another version in this folder
        #[arg(long, value_name = "FOLDER")]
        drag_against: Option<std::path::PathBuf>,
    },
    /// Install real servers, and record how they behave for the tests of the models; takes about
    /// 25 minutes
    Conformance {
        /// Record only systems whose names start with this text, such as `etcd` or `redis-8`
        #[arg(value_name = "SYSTEM")]
        systems: Vec<String>,
    },
    /// Build the page into dist/ and report its download size
    Build,
    /// Build the npm package into target/npm/ and report its download size
    Dist,
    /// Build the book with live figures into target/book/
    Docs {
        /// Serve the book locally after the build, and the page if it is built
        #[arg(long)]
        serve: bool,
    },
    /// Build the page and the book for a web server into target/site/
    Site {
        /// Public address of that folder [default: `site` in Cargo.toml]
        #[arg(long, value_name = "URL")]
        address: Option<String>,
    },
    /// Build all files that a release publishes into target/release-files/
    Release {
        /// Build only the binary, for releases that contain binaries for several systems
        #[arg(long)]
        only_binary: bool,
        /// Fail if this is not the tag of the current version
        #[arg(long)]
        tag: Option<String>,
    },
    /// Install missing tools for building the page
    Setup {
        /// Install the tools for all tests too, including browsers
        #[arg(long)]
        all: bool,
    },
    /// Run a command with the installed tools on PATH, for example `cargo xtask with trunk serve`
    With {
        /// Command with its arguments
        #[arg(required = true, trailing_var_arg = true, allow_hyphen_values = true)]
        command: Vec<String>,
    },
}

fn main() -> ExitCode {
    match run() {
        Ok(code) => code,
        Err(error) => {
            eprintln!("error: {error:#}");
            ExitCode::FAILURE
        }
    }
}

fn run() -> Result<ExitCode> {
    process::end_all_on_interrupt()?;
    let arguments = Arguments::parse();
    let project = Project::here(arguments.install_system_packages)?;
    match arguments.task {
        Task::Serve { port, release: false } => page::watch(&project, port)?,
        Task::Serve { port, release: true } => {
            let toolbox = setup::ensure(&project, &Tool::PAGE)?;
            page::build(&project, &toolbox)?;
            serve::serve(&project, port, "/")?;
        }
        Task::Test(selection) => return Ok(code(steps::run(&project, &selection)?)),
        Task::Mutants { names } => mutants::run(&project, &names)?,
        Task::Bench { drag_against: None } => bench::run(&project)?,
        Task::Bench { drag_against: Some(other) } => bench::compare_drag(&project, &other)?,
        Task::Conformance { systems } => conformance::run(&project, &systems)?,
        Task::Build => {
            let toolbox = setup::ensure(&project, &Tool::PAGE)?;
            page::build(&project, &toolbox)?;
            download_size::report(&project.dist())?;
            compress::program(&project.dist())?;
        }
        Task::Dist => dist::build(&project, &setup::ensure(&project, &Tool::DIST)?)?,
        Task::Docs { serve } => {
            let toolbox = setup::ensure(&project, &Tool::BOOK)?;
            dist::figure(&project, &toolbox, &project.figure())?;
            book::build(&project, &toolbox, &project.figure(), &artifacts::command_line(&project)?, None)?;
            if serve {
                serve::serve(&project, 8080, serve::BOOK)?;
            }
        }
        Task::Site { address } => site::run(&project, address.as_deref())?,
        Task::Release { only_binary, tag } => release::run(&project, only_binary, tag.as_deref())?,
        Task::Setup { all } => {
            let needs: &[Tool] = if all { Tool::value_variants() } else { &Tool::PAGE };
            let toolbox = setup::ensure(&project, needs)?;
            toolbox.lines().iter().for_each(log::line);
        }
        Task::With { command } => return with(&project, &command),
    }
    Ok(ExitCode::SUCCESS)
}

fn with(project: &Project, command: &[String]) -> Result<ExitCode> {
    let toolbox = setup::ensure(project, &Tool::PAGE)?;
    let ended = toolbox
        .program(project, &command[0])
        .args(&command[1..])
        .deadline_secs(u64::MAX / 2)
        .output(Output::Inherited)
        .run()?;
    Ok(code(ended.success()))
}

fn code(success: bool) -> ExitCode {
    if success { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}
