//! Chromium and chromedriver, for the browser tests.

use anyhow::{Context as _, Result};

use super::toolbox::Installation;
use super::{Step, application, apt};
use crate::project::Project;

/// Variable with the path of chromedriver, for the tests.
pub(crate) const CHROMEDRIVER_VARIABLE: &str = "CHROMEDRIVER";
/// Variable with the path of the browser, for the tests.
pub(crate) const CHROMIUM_VARIABLE: &str = "FENCEPOST_CHROMIUM";
/// The first has no windows or menus, and so needs half the time to load a page.
const NAMES: [&str; 5] =
    ["chromium-headless-shell", "chromium", "chromium-browser", "google-chrome-stable", "google-chrome"];
const ON_MACOS: &str = "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome";

pub(super) fn find() -> Option<Installation> {
    let driver = which::which("chromedriver").ok()?;
    let browser = application::find(&NAMES, ON_MACOS)?;
    Some(
        Installation::new(format!("{}, {}", browser.display(), driver.display()))
            .with_env(CHROMEDRIVER_VARIABLE, driver)
            .with_env(CHROMIUM_VARIABLE, browser),
    )
}

pub(super) fn install(project: &Project, step: &Step) -> Result<Installation> {
    apt::install(project, step, &["chromium", "chromium-driver", "chromium-headless-shell"]).context(
        "install Chromium or Chrome and the matching version of chromedriver, and add both to PATH",
    )?;
    find().context("apt installed the packages, but chromium and chromedriver are not on PATH")
}
