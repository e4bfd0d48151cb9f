//! Compresses files, to measure them and for web servers.

use std::io::Write as _;
use std::path::Path;

use anyhow::Result;
use flate2::Compression;
use flate2::write::GzEncoder;
use fs_err as fs;

use crate::log::{self, Stopwatch};

/// Beginning of the names of the program and its script. A hash of the content follows, so a compressed file that an
/// update leaves on a server is never sent in place of a newer one.
const PROGRAM: &str = "fencepost-web-";
const BEST_QUALITY: u32 = 11;

pub(crate) fn gzip(bytes: &[u8]) -> Result<Vec<u8>> {
    let mut gzip = GzEncoder::new(Vec::new(), Compression::best());
    gzip.write_all(bytes)?;
    Ok(gzip.finish()?)
}

pub(crate) fn brotli(bytes: &[u8], quality: u32) -> Result<Vec<u8>> {
    let mut compressed = Vec::new();
    brotli::CompressorWriter::new(&mut compressed, 4096, quality, 22).write_all(bytes)?;
    Ok(compressed)
}

/// Writes `.br` and `.gz` files beside the program and its script. Trunk removes them in its next build.
pub(crate) fn program(dist: &Path) -> Result<()> {
    log::line("Compressing the program for web servers (about two minutes)");
    let watch = Stopwatch::start();
    for path in crate::folder::entries(dist)? {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        if name.starts_with(PROGRAM) && path.extension().is_some_and(|kind| kind == "wasm" || kind == "js") {
            let bytes = fs::read(&path)?;
            fs::write(dist.join(format!("{name}.gz")), gzip(&bytes)?)?;
            fs::write(dist.join(format!("{name}.br")), brotli(&bytes, BEST_QUALITY)?)?;
        }
    }
    log::line(format!("      compressed in {}", log::duration(watch.elapsed())));
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::io::read_to_string;

    use super::*;

    #[test]
    fn only_the_files_with_a_hash_get_compressed_copies() {
        let dist = tempfile::tempdir().unwrap();
        for name in ["index.html", "search-worker.js", "fencepost-web-1.js", "fencepost-web-1_bg.wasm"] {
            fs::write(dist.path().join(name), name).unwrap();
        }
        program(dist.path()).unwrap();
        assert_eq!(fs::read_dir(dist.path()).unwrap().count(), 8);
        let name = "fencepost-web-1_bg.wasm";
        let open = |kind| fs::File::open(dist.path().join(format!("{name}.{kind}"))).unwrap();
        assert_eq!(read_to_string(flate2::read::GzDecoder::new(open("gz"))).unwrap(), name);
        assert_eq!(read_to_string(brotli::Decompressor::new(open("br"), 4096)).unwrap(), name);
    }
}
