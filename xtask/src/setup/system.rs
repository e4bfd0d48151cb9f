//! Browsers and other packages of the system. Installing them requires apt, `--install-system-packages` and root.

use std::path::PathBuf;
use std::sync::{Mutex, PoisonError};

use anyhow::{Context as _, Result, bail};

use crate::log;
use crate::process::{Output, Program};
use crate::project::Project;

pub(super) struct Browser {
    /// Names on PATH or absolute paths of the program. The first that exists counts.
    names: &'static [&'static str],
    /// Other programs that must be on PATH.
    helpers: &'static [&'static str],
    /// Packages of Debian.
    packages: &'static [&'static str],
}

impl Browser {
    pub(super) const CHROMIUM: Self = Self {
        // The first has no windows or menus, and so needs half the time to load a page.
        names: &[
            "chromium-headless-shell",
            "chromium",
            "chromium-browser",
            "google-chrome-stable",
            "google-chrome",
            "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
        ],
        helpers: &["chromedriver"],
        packages: &["chromium", "chromium-driver", "chromium-headless-shell"],
    };
    pub(super) const FIREFOX: Self = Self {
        names: &["firefox", "firefox-esr", "/Applications/Firefox.app/Contents/MacOS/firefox"],
        helpers: &[],
        packages: &["firefox-esr"],
    };
    /// WebKitGTK needs a virtual display, because it has no headless mode.
    pub(super) const WEBKIT: Self = Self {
        names: &["WebKitWebDriver"],
        helpers: &["xvfb-run", "xauth"],
        packages: &["webkit2gtk-driver", "xvfb", "xauth"],
    };

    pub(super) fn find(&self) -> Option<PathBuf> {
        let browser = self.names.iter().find_map(|name| which::which(name).ok())?;
        self.helpers.iter().all(|name| which::which(name).is_ok()).then_some(browser)
    }

    pub(super) fn install(&self, project: &Project) -> Result<()> {
        let programs = [self.helpers, &self.names[..1]].concat().join(", ");
        install(project, self.packages).with_context(|| format!("PATH must have {programs}"))
    }
}

/// Installs packages. Never asks for a password: without permission, the error contains the command to run.
pub(super) fn install(project: &Project, packages: &[&str]) -> Result<()> {
    let names = packages.join(" ");
    if which::which("apt-get").is_err() {
        bail!("apt-get not found (packages on Debian: {names})");
    }
    if !project.may_install_system_packages || Program::new("id").arg("-u").succeed()?.trim() != "0" {
        bail!(
            "system packages are missing; pass --install-system-packages as root, or run this command:\n    sudo apt-get update && sudo apt-get install --no-install-recommends {names}"
        );
    }
    // On a new machine, the package lists are empty or outdated. The lock also lets only one apt run at a time.
    static IS_UPDATED: Mutex<bool> = Mutex::new(false);
    let mut is_updated = IS_UPDATED.lock().unwrap_or_else(PoisonError::into_inner);
    if !*is_updated {
        apt().arg("update").deadline_secs(120).succeed()?;
        *is_updated = true;
    }
    log::line(format!("      installing with apt: {names}"));
    let install = apt().args(["install", "--yes", "--no-install-recommends"]).args(packages);
    install.deadline_secs(420).output(Output::Heartbeat).succeed().map(drop)
}

fn apt() -> Program {
    Program::new("apt-get")
        .env("DEBIAN_FRONTEND", "noninteractive")
        .args(["-o", "Acquire::http::Timeout=20", "-o", "Acquire::Retries=1"])
        // Waits for another instance of apt.
        .args(["-o", "DPkg::Lock::Timeout=120"])
}
