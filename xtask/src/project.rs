//! Paths of the project.

use std::env;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};

use crate::process::{Output, Program};

/// Version of the workspace, of all crates and of the npm package.
pub(crate) const VERSION: &str = env!("CARGO_PKG_VERSION");

/// The working tree, and the cache that all clones share.
pub(crate) struct Project {
    pub(crate) root: PathBuf,
    cache: PathBuf,
    /// True if missing tools may be installed outside the cache, with apt.
    pub(crate) may_install_system_packages: bool,
}

impl Project {
    pub(crate) fn here(may_install_system_packages: bool) -> Result<Self> {
        let manifest = Path::new(env!("CARGO_MANIFEST_DIR"));
        let root = manifest.parent().context("xtask is not in a workspace")?.to_owned();
        let cache = match env::var_os("XDG_CACHE_HOME").filter(|dir| !dir.is_empty()) {
            Some(dir) => PathBuf::from(dir),
            None => env::home_dir().context("no home directory: set HOME or XDG_CACHE_HOME")?.join(".cache"),
        };
        Ok(Self { root, cache: cache.join("fencepost"), may_install_system_packages })
    }

    /// Returns a command of Cargo in the working tree, which prints status lines. Its deadline only stops one that hangs.
    pub(crate) fn cargo(&self, args: &[&str]) -> Program {
        Program::new("cargo").args(args).dir(&self.root).deadline_secs(3600).output(Output::Heartbeat)
    }

    /// Returns the folder of tools at pinned versions. All clones share them, and the user's own
    /// tools stay unchanged.
    pub(crate) fn tools(&self) -> PathBuf {
        self.cache.join("tools")
    }

    /// Returns the folder of the servers that the models are compared with.
    pub(crate) fn servers(&self) -> PathBuf {
        self.cache.join("servers")
    }

    /// Returns cargo's target directory for native builds.
    pub(crate) fn target(&self) -> PathBuf {
        self.root.join("target")
    }

    /// Returns the folder for intermediate files of tools that are built from source.
    pub(crate) fn setup_target(&self) -> PathBuf {
        self.root.join("target/setup")
    }

    /// Returns cargo's target directory for WebAssembly. It is separate, because another compiler
    /// may be used, and to avoid waiting for the lock of native builds.
    pub(crate) fn wasm_target(&self) -> PathBuf {
        self.root.join("target/wasm")
    }

    /// Returns the folder of the npm package and its archive.
    pub(crate) fn npm(&self) -> PathBuf {
        self.root.join("target/npm")
    }

    /// Returns the folder with the content of the npm package.
    pub(crate) fn package(&self) -> PathBuf {
        self.npm().join("fencepost")
    }

    /// Returns the folder of the embeddable figure.
    pub(crate) fn figure(&self) -> PathBuf {
        self.root.join("target/figure")
    }

    /// Returns the folder of the built book.
    pub(crate) fn book(&self) -> PathBuf {
        self.root.join("target/book")
    }

    /// Returns the folder of the built examples of embedded figures.
    pub(crate) fn examples(&self) -> PathBuf {
        self.root.join("target/examples")
    }

    /// Returns the folder of the built page.
    pub(crate) fn dist(&self) -> PathBuf {
        self.root.join("dist")
    }
}
