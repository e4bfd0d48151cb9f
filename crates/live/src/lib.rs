//! `fencepost live`: runs a scenario on real lock services and databases, with real worker processes,
//! and compares the recording with the simulation.
//!
//! Each worker is a process of its own. It runs the state machine that the simulation runs, in real time,
//! and sends its requests with the client libraries of the real services (`role`, `lock_client`). The
//! main process starts the servers, applies the faults, and asks the lock service and the database what
//! they have recorded (`run`).
//!
//! Exit codes: 0 no harm, 1 the recorded run did harm, 2 anything that prevented the run.
#![cfg(unix)]
#![allow(clippy::disallowed_methods, reason = "this program measures real time")]

mod args;
mod check;
mod clients;
mod clock;
mod etcd;
mod events;
mod faults;
mod load;
mod lock_client;
mod network;
mod own_worker;
mod postgres;
mod processes;
mod record;
mod redis;
mod report;
mod role;
mod run;
mod servers;
mod store;
mod zookeeper;

use std::process::ExitCode;

use anyhow::Result;
use clap::Parser as _;
use explore::Outcome;
use tokio::task::LocalSet;

use crate::args::Args;

/// Runs the command with the arguments of this process.
pub fn main() -> ExitCode {
    // One thread: servers are asked to end with the thread that started them.
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let result = runtime.map_err(Into::into).and_then(|runtime| {
        let is_role = std::env::args_os().nth(1).is_some_and(|argument| argument == role::COMMAND);
        LocalSet::new().block_on(&runtime, async {
            if is_role { role::run().await.map(|()| ExitCode::SUCCESS) } else { live(Args::parse()).await }
        })
    });
    result.unwrap_or_else(|error| {
        eprintln!("error: {error:#}");
        ExitCode::from(2)
    })
}

async fn live(args: Args) -> Result<ExitCode> {
    let (document, setup) = load::load(&args)?;
    let scenario = load::scenario(&document)?;
    let recorded = run::run(&document, &scenario, &setup).await?;
    let outcome = report::report(document, &scenario, recorded, &args.output)?;
    Ok(if outcome == Outcome::Harm { ExitCode::from(1) } else { ExitCode::SUCCESS })
}
