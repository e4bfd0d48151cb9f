//! The command line for this system, as an archive.

use std::env::consts::EXE_SUFFIX;
use std::fs::{self, File};
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, ensure};
use flate2::Compression;
use flate2::write::GzEncoder;
use tar::{Builder, HeaderMode};

use crate::folder;
use crate::log::{self, Stopwatch};
use crate::process::Program;
use crate::project::{Project, VERSION};

/// Files next to the programs.
const FILES: [&str; 3] = ["LICENSE-APACHE", "LICENSE-MIT", "crates/cli/README.md"];

/// Packages and their programs. `fencepost live` needs signals, which only Unix has.
const PROGRAMS: &[(&str, &str)] = &[
    ("fencepost-cli", "fencepost"),
    #[cfg(unix)]
    ("fencepost-live", "fencepost-live"),
];

/// Newest version 2.N of glibc that a published program may need (docs/start/install.md).
const GLIBC_MINOR_MAX: u32 = 34;

/// Builds the command line and packs it with its man pages, its licences and its README.
pub(super) fn build(project: &Project, into: &Path, is_published: bool) -> Result<()> {
    log::line("Building the command line (about five minutes the first time)");
    let watch = Stopwatch::start();
    project
        .cargo(&["build", "--release", "--locked"])
        .args(PROGRAMS.iter().flat_map(|(package, _)| ["--package", package]))
        .env("CARGO_TARGET_DIR", project.target())
        .succeed()
        .context("cannot build the command line")?;
    log::line(format!("      built in {}", log::duration(watch.elapsed())));

    let name = format!("fencepost-{VERSION}-{}", host()?);
    let archive = File::create(into.join(format!("{name}.tar.gz")))?;
    let mut archive = Builder::new(GzEncoder::new(archive, Compression::best()));
    // Without the user and the times of the files.
    archive.mode(HeaderMode::Deterministic);
    let mut pack = |file: &Path, folder: &str| {
        let to = Path::new(&name).join(folder).join(file.file_name().unwrap_or_default());
        archive.append_path_with_name(file, to).with_context(|| format!("cannot pack {}", file.display()))
    };
    let programs =
        PROGRAMS.iter().map(|(_, name)| project.target().join(format!("release/{name}{EXE_SUFFIX}")));
    for file in FILES.iter().map(|file| project.root.join(file)).chain(programs) {
        if let Some(minor) = glibc_minor(&fs::read(&file)?).filter(|minor| *minor > GLIBC_MINOR_MAX) {
            let problem = format!("{} needs glibc 2.{minor}, not 2.{GLIBC_MINOR_MAX}", file.display());
            ensure!(!is_published, "{problem}; build the release on Debian 12");
            log::line(format!("      Warning: {problem}"));
        }
        pack(&file, "")?;
    }
    man_pages(project)?.iter().try_for_each(|page| pack(page, "man1"))?;
    archive.into_inner()?.finish()?;
    Ok(())
}

/// Lets the built command write its man pages. Returns them sorted, so that the archive is the same each time.
fn man_pages(project: &Project) -> Result<Vec<PathBuf>> {
    let pages = project.target().join("release/man1");
    folder::empty(&pages)?;
    let command = project.target().join(format!("release/fencepost{EXE_SUFFIX}"));
    Program::new(command).arg("man").arg(&pages).succeed().context("cannot write the man pages")?;
    Ok(folder::entries(pages)?)
}

/// Returns the target triple of this system.
fn host() -> Result<String> {
    Ok(Program::new("rustc").args(["--print", "host-tuple"]).succeed()?.trim().to_owned())
}

/// Returns the highest N of the symbol versions `GLIBC_2.N` in a program, and in the libraries that it embeds.
fn glibc_minor(program: &[u8]) -> Option<u32> {
    let versions = program.split(|byte| *byte == 0).filter_map(|name| name.strip_prefix(b"GLIBC_2."));
    versions.filter_map(|version| str::from_utf8(version).ok()?.split('.').next()?.parse().ok()).max()
}

#[cfg(test)]
mod tests {
    use super::glibc_minor;

    #[test]
    fn the_newest_symbol_version_counts() {
        assert_eq!(glibc_minor(b"libc.so.6\0GLIBC_2.9\0GLIBC_2.39\0GLIBC_2.2.5\0GCC_4.2.0\0"), Some(39));
        assert_eq!(glibc_minor(b"KERNEL32.dll\0"), None);
    }
}
