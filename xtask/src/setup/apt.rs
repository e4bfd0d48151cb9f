//! Installs packages with apt. Requires `--install-system-packages` and root; never asks for a password.

use std::sync::{Mutex, OnceLock};

use anyhow::{Result, bail};

use super::Step;
use crate::process::{Output, Program};
use crate::project::Project;

/// Installs packages. Without permission for that, the error contains the command to run.
pub(super) fn install(project: &Project, step: &Step, packages: &[&str]) -> Result<()> {
    let names = packages.join(" ");
    if which::which("apt-get").is_err() {
        bail!("apt-get not found (packages on Debian: {names})");
    }
    if !project.may_install_system_packages || Program::new("id").arg("-u").succeed()?.trim() != "0" {
        bail!(
            "system packages are missing; pass --install-system-packages as root, or run this command:\n    sudo apt-get update && sudo apt-get install --no-install-recommends {names}"
        );
    }
    static ONE_AT_A_TIME: Mutex<()> = Mutex::new(());
    let _turn = ONE_AT_A_TIME.lock();
    update()?;
    step.log(&format!("installing with apt: {names}"));
    apt(&["install", "--yes", "--no-install-recommends"])
        .args(packages)
        .deadline_secs(420)
        .output(Output::Heartbeat)
        .succeed()?;
    Ok(())
}

/// Updates the package lists, once per run: on a new machine they are empty or outdated.
fn update() -> Result<()> {
    static UPDATED: OnceLock<std::result::Result<(), String>> = OnceLock::new();
    let updated = UPDATED.get_or_init(|| {
        apt(&["update"]).deadline_secs(120).succeed().map(drop).map_err(|error| error.to_string())
    });
    match updated {
        Ok(()) => Ok(()),
        Err(error) => bail!("{error}"),
    }
}

fn apt(words: &[&str]) -> Program {
    Program::new("apt-get")
        .env("DEBIAN_FRONTEND", "noninteractive")
        .args([
            "-o",
            "Acquire::http::Timeout=20",
            "-o",
            "Acquire::Retries=1",
            // Waits for another instance of apt.
            "-o",
            "DPkg::Lock::Timeout=120",
        ])
        .args(words)
}
