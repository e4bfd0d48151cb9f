//! List of the tools, with their versions and sources.

use std::path::PathBuf;

use anyhow::{Context as _, Result};
use sha2::{Digest as _, Sha256};

use super::cargo_tool::CargoTool;
use super::system::Browser;
use super::toolbox::Installation;
use super::{cache, conda, npm, wasm_target};
use crate::process;
use crate::project::Project;

/// A required tool beyond the Rust toolchain.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, clap::ValueEnum)]
pub(crate) enum Tool {
    WasmTarget,
    WasmOpt,
    Axe,
    Eleventy,
    Linters,
    Chromium,
    Firefox,
    WebKit,
    WasmBindgen,
    Trunk,
    WasmTestRunner,
    WasmPack,
    MdBook,
    Geckodriver,
}

/// Where a tool comes from.
enum Source {
    Rustup,
    Cargo(CargoTool),
    /// Packages of conda-forge. They are not put on PATH, because they bring their own Python and Node.
    Conda(&'static [&'static str]),
    /// A package of npm whose programs are put on PATH.
    NpmPrograms(&'static str),
    /// A package of npm, and the path of a script below `node_modules`.
    NpmScript(&'static str, &'static str),
    System(Browser),
}

/// Must have exactly the version of the `wasm-bindgen` crate: their shared format changes without notice.
const WASM_BINDGEN: CargoTool = CargoTool {
    package: "wasm-bindgen-cli",
    version: "0.2.132",
    programs: &["wasm-bindgen"],
    is_prebuilt: false,
    // Without TLS, because it connects only to a local driver. Without `--locked`, because its lock
    // file can contain versions that were never published. walrus reads and writes the whole module after
    // each edit, and is worth optimizing.
    options: &[
        "--no-default-features",
        "--config=profile.release.package.walrus.opt-level=2",
        "--config=profile.release.package.walrus.codegen-units=1",
    ],
};

/// Has wasm-opt, whose output depends on the version.
const BINARYEN: &str = "binaryen@132.0.0";

impl Tool {
    /// Tools for building the page.
    pub(crate) const PAGE: [Self; 4] = [Self::WasmTarget, Self::WasmOpt, Self::WasmBindgen, Self::Trunk];
    /// Tools for building the npm package.
    pub(crate) const DIST: [Self; 3] = [Self::WasmTarget, Self::WasmOpt, Self::WasmBindgen];
    /// Tools for building the book and its figures.
    pub(crate) const BOOK: [Self; 4] = [Self::WasmTarget, Self::WasmOpt, Self::WasmBindgen, Self::MdBook];
    /// Tools for building the page, the npm package and the book.
    pub(crate) const SITE: [Self; 5] =
        [Self::WasmTarget, Self::WasmOpt, Self::WasmBindgen, Self::Trunk, Self::MdBook];

    fn source(self) -> Source {
        // These have the latest versions that conda-forge has.
        let prebuilt = |programs: &'static [&'static str], version, options| {
            Source::Cargo(CargoTool { package: programs[0], version, programs, is_prebuilt: true, options })
        };
        match self {
            Self::WasmTarget => Source::Rustup,
            Self::WasmOpt => Source::NpmPrograms(BINARYEN),
            Self::Axe => Source::NpmScript("axe-core@4.14.2", "axe-core/axe.min.js"),
            // Same version as in `npm/examples/eleventy/package.json`.
            Self::Eleventy => Source::NpmScript("@11ty/eleventy@3.1.8", "@11ty/eleventy/cmd.cjs"),
            // Pinned, because new versions bring new rules.
            Self::Linters => Source::Conda(&[
                "biome=2.4.10",
                "typescript=5.9.3",
                "ruff=0.16.9",
                "mypy=2.3.0",
                "shellcheck=0.11.0",
            ]),
            Self::Chromium => Source::System(Browser::CHROMIUM),
            Self::Firefox => Source::System(Browser::FIREFOX),
            Self::WebKit => Source::System(Browser::WEBKIT),
            Self::WasmBindgen => Source::Cargo(WASM_BINDGEN),
            // wasm-pack expects both programs in one folder.
            Self::WasmTestRunner => Source::Cargo(CargoTool {
                programs: &["wasm-bindgen-test-runner", "wasm-bindgen"],
                ..WASM_BINDGEN
            }),
            // Without its downloader: the setup installs the tools that Trunk would download.
            // `trunk_archive.rs` has the checksums of this version.
            Self::Trunk => prebuilt(&["trunk"], "0.21.14", &["--no-default-features", "--locked"]),
            Self::WasmPack => prebuilt(&["wasm-pack"], "0.14.0", &["--locked"]),
            // Without its server.
            Self::MdBook => {
                prebuilt(&["mdbook"], "0.5.2", &["--no-default-features", "--features", "search", "--locked"])
            }
            Self::Geckodriver => prebuilt(&["geckodriver"], "0.37.1", &["--locked"]),
        }
    }

    /// Returns true if the builds work without the tool. Without wasm-opt, the page is only larger.
    pub(super) fn is_optional(self) -> bool {
        self == Self::WasmOpt
    }

    /// Returns false for a tool that does not exist for this system.
    pub(crate) fn is_available(self) -> bool {
        self != Self::WebKit || cfg!(target_os = "linux")
    }

    /// Looks for an existing installation. Fast, and without changes.
    pub(super) fn find(self, project: &Project) -> Option<Installation> {
        let complete = |home: PathBuf| cache::is_complete(&home).then_some(home);
        let modules = |package| Some(complete(project.tools().join(package))?.join("node_modules"));
        match self.source() {
            Source::Rustup => wasm_target::find(),
            Source::Cargo(tool) => tool.find(project),
            Source::Conda(packages) => complete(conda_home(project, packages)).map(Installation::At),
            Source::NpmPrograms(package) => Some(Installation::ForPath(modules(package)?.join(".bin"))),
            Source::NpmScript(package, script) => Some(Installation::At(modules(package)?.join(script))),
            Source::System(browser) => browser.find().map(Installation::At),
        }
    }

    pub(super) fn install(self, project: &Project) -> Result<Installation> {
        match self.source() {
            Source::Rustup => wasm_target::install()?,
            Source::Cargo(tool) => tool.install(project)?,
            Source::Conda(packages) => {
                cache::once(&conda_home(project, packages), |home| conda::install(home, packages))?;
            }
            Source::NpmPrograms(package) | Source::NpmScript(package, _) => {
                let path = process::path_with([])?;
                cache::once(&project.tools().join(package), |home| npm::install(home, &[package], &path))?;
            }
            Source::System(browser) => browser.install(project)?,
        }
        self.find(project).context("the installation has ended, but the tool is still missing")
    }
}

/// Returns a folder whose name changes with the packages and their versions.
fn conda_home(project: &Project, packages: &[&str]) -> PathBuf {
    project.tools().join(format!("conda-{}", hex::encode(&Sha256::digest(packages.join(" "))[..4])))
}

#[cfg(test)]
mod tests {
    #[test]
    fn trunk_uses_the_same_wasm_opt() {
        let major = super::BINARYEN.split(['@', '.']).nth(1).unwrap();
        assert!(include_str!("../../../Trunk.toml").contains(&format!("wasm_opt = \"version_{major}\"")));
    }
}
