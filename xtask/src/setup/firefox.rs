//! Firefox. Its driver is installed by `cargo_tool`.

use anyhow::{Context as _, Result};

use super::toolbox::Installation;
use super::{Step, application, apt};
use crate::project::Project;

/// Variable with the path of the browser, for the tests.
pub(crate) const FIREFOX_VARIABLE: &str = "FENCEPOST_FIREFOX";
const NAMES: [&str; 2] = ["firefox", "firefox-esr"];
const ON_MACOS: &str = "/Applications/Firefox.app/Contents/MacOS/firefox";

pub(super) fn find() -> Option<Installation> {
    let browser = application::find(&NAMES, ON_MACOS)?;
    Some(Installation::new(browser.display().to_string()).with_env(FIREFOX_VARIABLE, browser))
}

/// Installs Firefox ESR, the version that Debian has.
pub(super) fn install(project: &Project, step: &Step) -> Result<Installation> {
    apt::install(project, step, &["firefox-esr"]).context("install Firefox and add it to PATH")?;
    find().context("apt installed the package, but firefox-esr is not on PATH")
}
