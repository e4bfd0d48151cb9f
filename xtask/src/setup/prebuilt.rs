//! Programs that their makers publish as archives. An archive is used only if it has the pinned checksum.

use std::env::consts::{ARCH, EXE_SUFFIX, OS};
use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result, ensure};
use flate2::read::GzDecoder;
use sha2::{Digest as _, Sha256};

use crate::process::{Output, Program};

/// The `.tar.gz` archives of one version of a tool.
pub(super) struct Archives {
    /// Address of an archive, with the placeholders `{version}` and `{target}`.
    pub(super) url: &'static str,
    /// SHA-256 checksums by target triple.
    pub(super) checksums: &'static [(&'static str, &'static str)],
}

impl Archives {
    /// Downloads the archive for this system, and unpacks its `programs` into `bin`.
    pub(super) fn install(&self, version: &str, programs: &[&str], bin: &Path) -> Result<()> {
        let (target, checksum) = self.for_system(ARCH, OS).context("there is none for this system")?;
        fs::create_dir_all(bin)?;
        let file = bin.join("download.tar.gz");
        // Gives up early on a server that is unreachable or stalls, because there are other sources.
        Program::new("curl")
            .args(["--fail", "--silent", "--show-error", "--location", "--connect-timeout", "5"])
            .args(["--speed-limit", "20000", "--speed-time", "10", "--output"])
            .arg(&file)
            .arg(self.url.replace("{version}", version).replace("{target}", target))
            .deadline_secs(180)
            .output(Output::Heartbeat)
            .succeed()?;
        let archive = fs::read(&file)?;
        fs::remove_file(&file)?;
        unpack(&archive, checksum, programs, bin)
    }

    fn for_system(&self, arch: &str, os: &str) -> Option<(&'static str, &'static str)> {
        let os = if os == "macos" { "darwin" } else { os };
        self.checksums.iter().copied().find(|(target, _)| target.starts_with(arch) && target.contains(os))
    }
}

/// Unpacks the programs from any folder of the archive.
fn unpack(archive: &[u8], checksum: &str, programs: &[&str], bin: &Path) -> Result<()> {
    let found = hex::encode(Sha256::digest(archive));
    ensure!(found == checksum, "the archive has the checksum {found}, not {checksum}");
    let mut missing: Vec<String> = programs.iter().map(|name| format!("{name}{EXE_SUFFIX}")).collect();
    for entry in tar::Archive::new(GzDecoder::new(archive)).entries()? {
        let mut entry = entry?;
        let path = entry.path()?.into_owned();
        if let Some(index) = missing.iter().position(|name| path.ends_with(name)) {
            entry.unpack(bin.join(missing.swap_remove(index)))?;
        }
    }
    ensure!(missing.is_empty(), "the archive lacks {}", missing.join(", "));
    Ok(())
}

#[cfg(test)]
mod tests {
    use flate2::Compression;
    use flate2::write::GzEncoder;

    use super::*;

    /// Returns an archive with the program `tool` and a README, and its checksum.
    fn archive() -> (Vec<u8>, String) {
        let mut archive = tar::Builder::new(GzEncoder::new(Vec::new(), Compression::fast()));
        for name in [&format!("tool-1.0/tool{EXE_SUFFIX}"), "tool-1.0/README.md"] {
            let mut header = tar::Header::new_gnu();
            header.set_size(4);
            header.set_mode(0o755);
            archive.append_data(&mut header, name, &b"text"[..]).unwrap();
        }
        let bytes = archive.into_inner().unwrap().finish().unwrap();
        let checksum = hex::encode(Sha256::digest(&bytes));
        (bytes, checksum)
    }

    #[test]
    fn only_the_programs_are_unpacked() {
        let ((archive, checksum), bin) = (archive(), tempfile::tempdir().unwrap());
        unpack(&archive, &checksum, &["tool"], bin.path()).unwrap();
        assert_eq!(fs::read(bin.path().join(format!("tool{EXE_SUFFIX}"))).unwrap(), b"text");
        assert_eq!(fs::read_dir(bin.path()).unwrap().count(), 1);
        assert!(unpack(&archive, &checksum, &["tool", "other"], bin.path()).is_err());
    }

    #[test]
    fn nothing_is_unpacked_from_an_archive_with_another_checksum() {
        let ((mut archive, checksum), bin) = (archive(), tempfile::tempdir().unwrap());
        archive.push(0);
        assert!(unpack(&archive, &checksum, &["tool"], bin.path()).is_err());
        assert_eq!(fs::read_dir(bin.path()).unwrap().count(), 0);
    }

    #[test]
    fn each_system_gets_its_own_archive() {
        let checksums = &[("x86_64-unknown-linux-musl", "1"), ("aarch64-apple-darwin", "2")];
        let checksum = |arch, os| Archives { url: "", checksums }.for_system(arch, os).map(|(_, sum)| sum);
        assert_eq!(checksum("x86_64", "linux"), Some("1"));
        assert_eq!(checksum("aarch64", "macos"), Some("2"));
        assert_eq!(checksum("aarch64", "linux"), None);
    }
}
