//! WebAssembly target from Debian's packages, for machines that reach only package registries.
//! Debian's recent compiler (`rustc-web`, `cargo-web`) supports the target but has no standard
//! library for it; `rust-web-src` contains the sources. The library is built once, into a sysroot
//! in the cache. Only apt changes files under /usr.
//!
//! That compiler is some releases older than the project's, so its Cargo is told to ignore `rust-version`.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, bail};

use super::system;
use super::toolbox::Installation;
use super::wasm_target::{TRIPLE, contains_std};
use crate::log;
use crate::process::{Output, Program};
use crate::project::Project;

const PACKAGES: [&str; 3] = ["rustc-web", "cargo-web", "rust-web-src"];
const RUSTC: &str = "/usr/bin/rustc";
const CARGO: &str = "/usr/bin/cargo";
const RUSTDOC: &str = "/usr/bin/rustdoc";
/// File with the compiler's full version. After an upgrade, the library must be rebuilt.
const MARKER: &str = "ready";

pub(super) fn find(project: &Project) -> Option<Installation> {
    let home = home(project);
    let built_for = fs::read_to_string(home.join(MARKER)).ok()?;
    let compiler = version().ok()?;
    let complete = built_for == compiler && contains_std(&library(&home)) && linker(&home).exists();
    complete.then(|| Installation::ForPath(home.join("bin")))
}

pub(super) fn install(project: &Project) -> Result<()> {
    if !cfg!(all(target_os = "linux", target_arch = "x86_64")) {
        bail!("supported only on Debian for x86-64; elsewhere, use `rustup target add {TRIPLE}`");
    }
    let there = [RUSTC, CARGO].iter().all(|program| Path::new(program).exists()) && source().is_dir();
    if !there {
        log::line("      builds of the page need Debian's compiler (under /usr, next to your toolchain)");
        system::install(project, &PACKAGES)?;
    }
    log::line("      building the standard library for wasm (about 40 s)");
    let home = home(project);
    let _ = fs::remove_dir_all(&home);
    let built = build_library(&project.setup_target().join("wasm-std"))?;
    create_sysroot(&home, &built)?;
    Ok(fs::write(home.join(MARKER), version()?)?)
}

/// Builds the standard library in a temporary crate. Returns the folder of its `.rlib` files.
fn build_library(dir: &Path) -> Result<PathBuf> {
    let _ = fs::remove_dir_all(dir);
    fs::create_dir_all(dir.join("src"))?;
    // `[workspace]` prevents cargo from treating the crate as a member of this workspace.
    fs::write(
        dir.join("Cargo.toml"),
        "[package]\nname = \"empty\"\nversion = \"0.0.0\"\nedition = \"2021\"\n[workspace]\n",
    )?;
    fs::write(dir.join("src/lib.rs"), "")?;
    Program::new(CARGO)
        .args(["build", "--release", "--target", TRIPLE])
        .args(["-Z", "build-std=std,panic_abort,panic_unwind,test"])
        .dir(dir)
        .env("RUSTC", RUSTC)
        .env("RUSTC_BOOTSTRAP", "1")
        // Link-time optimization of the page needs the library's bitcode.
        .env("RUSTFLAGS", "-Cembed-bitcode=yes")
        .env("CARGO_TARGET_DIR", dir.join("target"))
        .deadline_secs(600)
        .label("standard library")
        .output(Output::Heartbeat)
        .succeed()?;
    Ok(dir.join("target").join(TRIPLE).join("release/deps"))
}

/// Creates the sysroot: the library for WebAssembly, a link to the host's library, a linker, and
/// wrappers that pass the path of the sysroot.
fn create_sysroot(home: &Path, built: &Path) -> Result<()> {
    let library = library(home);
    fs::create_dir_all(&library)?;
    for entry in fs::read_dir(built)?.flatten() {
        let file = entry.path();
        let is_rlib = file.extension().is_some_and(|extension| extension == "rlib");
        let of_std = !entry.file_name().to_string_lossy().starts_with("libempty-");
        if is_rlib && of_std {
            fs::copy(&file, library.join(entry.file_name()))?;
        }
    }

    let host = host()?;
    let here = home.join("lib/rustlib").join(&host);
    fs::create_dir_all(here.join("bin"))?;
    symlink(&Path::new("/usr/lib/rustlib").join(&host).join("lib"), &here.join("lib"))?;
    symlink(&rustup_linker(&host)?, &linker(home))?;

    let bin = home.join("bin");
    fs::create_dir_all(&bin)?;
    let in_sysroot = |real: &str| format!("exec {real} --sysroot '{}' \"$@\"", home.display());
    let cargo = format!(
        "case $1 in build | test | bench) task=$1; shift; set -- \"$task\" --ignore-rust-version \"$@\" ;; esac\n\
         exec {CARGO} \"$@\""
    );
    for (name, script) in [("cargo", cargo), ("rustc", in_sysroot(RUSTC)), ("rustdoc", in_sysroot(RUSTDOC))] {
        fs::write(bin.join(name), format!("#!/bin/sh\n{script}\n"))?;
        Program::new("chmod").arg("755").arg(bin.join(name)).succeed()?;
    }
    Ok(())
}

/// Creates a symbolic link with `ln`, because Rust's function exists only on Unix, and xtask also
/// runs on Windows.
fn symlink(to: &Path, link: &Path) -> Result<()> {
    Program::new("ln").arg("-s").arg(to).arg(link).succeed()?;
    Ok(())
}

/// Returns the linker of the rustup toolchain. Debian has no WebAssembly linker that matches the
/// compiler.
fn rustup_linker(host: &str) -> Result<PathBuf> {
    let sysroot = Program::new("rustc").args(["--print", "sysroot"]).succeed()?;
    let linker = Path::new(sysroot.trim()).join("lib/rustlib").join(host).join("bin/rust-lld");
    if !linker.exists() {
        bail!("the Rust toolchain has no rust-lld; install the toolchain with rustup");
    }
    Ok(linker)
}

fn version() -> Result<String> {
    Program::new(RUSTC).arg("-vV").succeed()
}

fn host() -> Result<String> {
    version()?
        .lines()
        .find_map(|line| line.strip_prefix("host: ").map(str::to_owned))
        .context("`rustc -vV` does not print the host")
}

fn source() -> &'static Path {
    Path::new("/usr/lib/rustlib/src/rust/library")
}

fn home(project: &Project) -> PathBuf {
    project.tools().join("debian-rust-wasm")
}

fn library(home: &Path) -> PathBuf {
    home.join("lib/rustlib").join(TRIPLE).join("lib")
}

fn linker(home: &Path) -> PathBuf {
    home.join("lib/rustlib/x86_64-unknown-linux-gnu/bin/rust-lld")
}
