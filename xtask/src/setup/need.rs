//! List of the tools.

use anyhow::Result;

use super::toolbox::Installation;
use super::{Step, axe, chromium, eleventy, firefox, linters, rust_tools, wasm_opt, wasm_target, webkit};
use crate::project::Project;

/// A required tool beyond the Rust toolchain. In the order of installation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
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
    /// All tools.
    pub(crate) const ALL: [Self; 14] = [
        Self::WasmTarget,
        Self::WasmOpt,
        Self::Axe,
        Self::Eleventy,
        Self::Linters,
        Self::Chromium,
        Self::Firefox,
        Self::WebKit,
        Self::WasmBindgen,
        Self::Trunk,
        Self::WasmTestRunner,
        Self::WasmPack,
        Self::MdBook,
        Self::Geckodriver,
    ];

    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::WasmTarget => "wasm target",
            Self::WasmOpt => "wasm-opt",
            Self::Axe => "axe",
            Self::Chromium => "Chromium and its driver",
            Self::Firefox => "Firefox",
            Self::WebKit => "WebKitGTK and its driver",
            Self::WasmBindgen => "wasm-bindgen",
            Self::Trunk => "Trunk",
            Self::WasmTestRunner => "wasm-bindgen-test-runner",
            Self::WasmPack => "wasm-pack",
            Self::MdBook => "mdBook",
            Self::Geckodriver => "geckodriver",
            Self::Eleventy => "Eleventy",
            Self::Linters => "linters",
        }
    }

    /// Returns true if the builds work without the tool. Without wasm-opt, the page is only larger.
    /// WebKitGTK exists only for Linux; elsewhere, its step is skipped.
    pub(super) fn is_optional(self) -> bool {
        self == Self::WasmOpt || (self == Self::WebKit && !cfg!(target_os = "linux"))
    }

    pub(super) fn is_download(self) -> bool {
        matches!(
            self,
            Self::WasmTarget
                | Self::WasmOpt
                | Self::Axe
                | Self::Eleventy
                | Self::Linters
                | Self::Chromium
                | Self::Firefox
                | Self::WebKit
        )
    }

    /// Returns the maximum time of the installation in seconds, measured on two cores with empty
    /// caches and the slower method.
    pub(super) fn max_seconds(self) -> u64 {
        match self {
            Self::WasmTarget => 120,
            Self::WasmOpt | Self::Axe => 5,
            Self::Chromium | Self::Linters => 40,
            Self::Firefox | Self::WebKit => 75,
            Self::WasmBindgen | Self::WasmTestRunner => 120,
            Self::Trunk => 200,
            Self::WasmPack => 60,
            Self::MdBook | Self::Geckodriver => 100,
            Self::Eleventy => 15,
        }
    }

    /// Looks for an existing installation. Fast, and without changes.
    pub(super) fn find(self, project: &Project) -> Option<Installation> {
        match self {
            Self::WasmTarget => wasm_target::find(project),
            Self::WasmOpt => wasm_opt::find(project),
            Self::Axe => axe::find(project),
            Self::Chromium => chromium::find(),
            Self::Firefox => firefox::find(),
            Self::WebKit => webkit::find(),
            Self::WasmBindgen => rust_tools::WASM_BINDGEN.find(project),
            Self::Trunk => rust_tools::TRUNK.find(project),
            Self::WasmTestRunner => rust_tools::WASM_TEST_RUNNER.find(project),
            Self::WasmPack => rust_tools::WASM_PACK.find(project),
            Self::MdBook => rust_tools::MDBOOK.find(project),
            Self::Geckodriver => rust_tools::GECKODRIVER.find(project),
            Self::Eleventy => eleventy::find(project),
            Self::Linters => linters::find(project),
        }
    }

    pub(super) fn install(self, project: &Project, step: &Step) -> Result<Installation> {
        match self {
            Self::WasmTarget => wasm_target::install(project, step),
            Self::WasmOpt => wasm_opt::install(project, step),
            Self::Axe => axe::install(project, step),
            Self::Chromium => chromium::install(project, step),
            Self::Firefox => firefox::install(project, step),
            Self::WebKit => webkit::install(project, step),
            Self::WasmBindgen => rust_tools::WASM_BINDGEN.install(project, step),
            Self::Trunk => rust_tools::TRUNK.install(project, step),
            Self::WasmTestRunner => rust_tools::WASM_TEST_RUNNER.install(project, step),
            Self::WasmPack => rust_tools::WASM_PACK.install(project, step),
            Self::MdBook => rust_tools::MDBOOK.install(project, step),
            Self::Geckodriver => rust_tools::GECKODRIVER.install(project, step),
            Self::Eleventy => eleventy::install(project, step),
            Self::Linters => linters::install(project, step),
        }
    }
}
