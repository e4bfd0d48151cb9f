//! Trunk from its makers, for `cargo xtask serve` without micromamba. A build from source takes minutes, and its locked
//! version of libdeflate does not compile with GCC 16.

use std::env::consts::{ARCH, OS};
use std::path::Path;

use anyhow::{Result, bail, ensure};
use flate2::read::GzDecoder;
use fs_err as fs;
use sha2::{Digest as _, Sha256};

use crate::process::{Output, Program};

/// Downloads the archive for this system, and unpacks it into `home/bin`.
pub(super) fn install(home: &Path, version: &str) -> Result<()> {
    let checksum = match (ARCH, OS) {
        ("x86_64", "linux") => "a67f4054b249fe9acc5fabc25de1aebf19783aca3ad6ff64bf34d7da44d0ea20",
        ("aarch64", "linux") => "e8e2a2bb423ce6702ab9f4f02f8c9ae99d790f0301f7634e986b2dd8706019cc",
        ("x86_64", "macos") => "f1ba0e3bbe24e0ae219c6d22c33e24e2825c1608dd27c2556e323495110f1a95",
        ("aarch64", "macos") => "764e299dd50d89442a4e96a236349f57961984b701e74d3dbdb39cd1c9f5101e",
        _ => bail!("there is no archive for this system"),
    };
    let system = if OS == "macos" { "apple-darwin" } else { "unknown-linux-musl" };
    let file = home.join("download.tar.gz");
    // Gives up early on a server that is unreachable or stalls, because there is another source.
    Program::new("curl")
        .args(["--fail", "--silent", "--show-error", "--location", "--connect-timeout", "5"])
        .args(["--speed-limit", "20000", "--speed-time", "10", "--create-dirs", "--output"])
        .arg(&file)
        .arg(format!(
            "https://github.com/trunk-rs/trunk/releases/download/v{version}/trunk-{ARCH}-{system}.tar.gz"
        ))
        .deadline_secs(180)
        .output(Output::Heartbeat)
        .succeed()?;
    unpack(&fs::read(&file)?, checksum, &home.join("bin"))?;
    Ok(fs::remove_file(file)?)
}

fn unpack(archive: &[u8], checksum: &str, bin: &Path) -> Result<()> {
    let found = hex::encode(Sha256::digest(archive));
    ensure!(found == checksum, "the archive has the checksum {found}, not {checksum}");
    Ok(tar::Archive::new(GzDecoder::new(archive)).unpack(bin)?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_archive_with_the_checksum_is_unpacked() {
        let mut archive = tar::Builder::new(Vec::new());
        archive.append_path_with_name("Cargo.toml", "trunk").unwrap();
        let archive = crate::compress::gzip(&archive.into_inner().unwrap()).unwrap();
        let home = tempfile::tempdir().unwrap();
        let bin = home.path().join("bin");
        assert!(unpack(&archive, "0", &bin).is_err() && !bin.exists());
        unpack(&archive, &hex::encode(Sha256::digest(&archive)), &bin).unwrap();
        assert!(bin.join("trunk").is_file());
    }
}
