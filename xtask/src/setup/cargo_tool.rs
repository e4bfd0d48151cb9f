//! Installs tools written in Rust: from their makers or from conda-forge if possible, otherwise from source.

use std::env::consts::EXE_SUFFIX;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};

use super::prebuilt::Archives;
use super::toolbox::Installation;
use super::{Step, conda};
use crate::folder;
use crate::process::{Output, Program};
use crate::project::Project;

pub(super) struct CargoTool {
    pub(super) package: &'static str,
    pub(super) version: &'static str,
    /// Installed programs. The first one names their folder, and must support `--version`.
    pub(super) programs: &'static [&'static str],
    pub(super) archives: Option<Archives>,
    /// SHA-256 checksum of conda-forge's package for Linux on x86-64.
    pub(super) conda_checksum: Option<&'static str>,
    /// Arguments for `cargo install`.
    pub(super) options: &'static [&'static str],
}

/// Profile without optimizations: compiling the tools takes minutes, running them only seconds.
const LIGHT_PROFILE: [(&str, &str); 5] = [
    ("CARGO_PROFILE_RELEASE_OPT_LEVEL", "0"),
    ("CARGO_PROFILE_RELEASE_LTO", "off"),
    ("CARGO_PROFILE_RELEASE_CODEGEN_UNITS", "16"),
    ("CARGO_PROFILE_RELEASE_DEBUG", "0"),
    ("CARGO_PROFILE_RELEASE_STRIP", "symbols"),
];

/// File that marks a complete installation. Written last.
const MARKER: &str = "ready";

impl CargoTool {
    pub(super) fn find(&self, project: &Project) -> Option<Installation> {
        let home = self.home(project);
        if let Ok(how) = std::fs::read_to_string(home.join(MARKER))
            && self.programs.iter().all(|name| home.join("bin").join(format!("{name}{EXE_SUFFIX}")).exists())
        {
            let source = format!("{} {}, {}", self.package, self.version, how.trim());
            return Some(Installation::new(source).on_path(home.join("bin")));
        }
        // Use the user's own installation if it has the same version.
        let mine = which::which(self.programs[0]).ok()?;
        let version = Program::new(&mine).arg("--version").run().ok()?.text;
        let same = version.split_whitespace().nth(1) == Some(self.version);
        let complete = self.programs.iter().all(|name| which::which(name).is_ok());
        (same && complete).then(|| Installation::new(format!("{}", mine.display())))
    }

    pub(super) fn install(&self, project: &Project, step: &Step) -> Result<Installation> {
        let home = self.home(project);
        let how = match self.install_prebuilt(&home, step) {
            Some(how) => how,
            None => {
                folder::empty(&home)?;
                self.build(project, step)?;
                "built from source"
            }
        };
        std::fs::write(home.join(MARKER), how)?;
        self.find(project).context("the installed programs are missing")
    }

    /// Installs the first prebuilt program that is available and starts here, and returns its source.
    fn install_prebuilt(&self, home: &Path, step: &Step) -> Option<&'static str> {
        let attempt = |source: &'static str, install: &dyn Fn() -> Result<()>| {
            step.log(&format!("downloading {source}"));
            let _ = std::fs::remove_dir_all(home); // An earlier attempt can leave a part.
            let program = Program::new(home.join("bin").join(self.programs[0])).arg("--version");
            let installed = install().and_then(|()| program.succeed());
            let last_line = |error: &anyhow::Error| format!("{error:#}").lines().last().map(str::to_owned);
            let report =
                |error: &_| step.log(&format!("not available: {}", last_line(error).unwrap_or_default()));
            installed.inspect_err(report).ok().map(|_| source)
        };
        let of_makers = self.archives.as_ref().and_then(|archives| {
            attempt("its makers' build", &|| archives.install(self.version, self.programs, &home.join("bin")))
        });
        of_makers.or_else(|| {
            let checksum = self.conda_checksum?;
            attempt("conda-forge's build", &|| {
                conda::install_pinned(home, self.package, self.version, checksum)
            })
        })
    }

    fn build(&self, project: &Project, step: &Step) -> Result<()> {
        step.log("building from source");
        let mut install = Program::new("cargo").dir(&project.root);
        for (name, value) in LIGHT_PROFILE {
            install = install.env(name, value);
        }
        install
            .args(["install", "--root"])
            .arg(self.home(project))
            .arg(format!("{}@{}", self.package, self.version))
            .args(self.options)
            .args(self.programs.iter().flat_map(|name| ["--bin", name]))
            // All tools share one directory, because they have many dependencies in common.
            .env("CARGO_TARGET_DIR", project.setup_target().join("tools"))
            .deadline_secs(3600)
            .label(self.package)
            .output(Output::Heartbeat)
            .succeed()
            .context("building from source needs crates.io and a C compiler")?;
        Ok(())
    }

    fn home(&self, project: &Project) -> PathBuf {
        project.tools().join(format!("{}-{}", self.programs[0], self.version))
    }
}
