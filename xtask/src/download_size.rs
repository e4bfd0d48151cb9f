//! Download sizes of the page and of the npm package.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use anyhow::{Result, bail};
use fs_err as fs;

use crate::{compress, folder, log};

/// Maximum compressed size of the whole page. It is a budget, which does not follow the real size.
const LIMIT_BYTES: usize = 2_135_000;

/// Maximum compressed size of all files except the WebAssembly module. The first paint needs only
/// them.
const FIRST_PAINT_BYTES: usize = 46_000;

/// Total sizes of a group of files, in bytes.
#[derive(Clone, Copy, Default)]
pub(crate) struct Size {
    files: usize,
    raw: usize,
    gzip: usize,
    pub(crate) brotli: usize,
}

impl Size {
    fn add(&mut self, other: Self) {
        self.files += other.files;
        self.raw += other.raw;
        self.gzip += other.gzip;
        self.brotli += other.brotli;
    }
}

/// Folders whose files only a link loads, one at a time: the pages of recordings, and the previews of chapters.
const LINKED: [&str; 3] = ["recorded", "chapters", "docs"];

/// Prints the sizes by file type, and fails if the page exceeds a limit.
pub(crate) fn report(dist: &Path) -> Result<()> {
    let files = table(dist)?;
    let total = total(&files);
    let first = files.iter().filter(|(file, _)| kind_of(file) != "wasm").map(|(_, size)| size.brotli).sum();
    log::line(format!("Before the first paint: {}", log::bytes(first)));
    if first > FIRST_PAINT_BYTES {
        let most = log::bytes(FIRST_PAINT_BYTES);
        bail!("the files for the first paint are {} compressed; the limit is {most}", log::bytes(first));
    }
    if total.brotli > LIMIT_BYTES {
        let most = log::bytes(LIMIT_BYTES);
        bail!("the page is {} compressed; the limit is {most}", log::bytes(total.brotli));
    }
    Ok(())
}

/// Prints the sizes by file type, and returns those of each file.
pub(crate) fn table(folder: &Path) -> Result<BTreeMap<PathBuf, Size>> {
    let mut files = BTreeMap::new();
    for file in folder::files(folder)? {
        if !LINKED.iter().any(|linked| file.starts_with(linked)) {
            let path = folder.join(file);
            files.insert(path.clone(), sizes(&fs::read(path)?)?);
        }
    }
    let mut kinds: BTreeMap<String, Size> = BTreeMap::new();
    for (file, size) in &files {
        kinds.entry(kind_of(file)).or_default().add(*size);
    }
    log::line(format!("{:<8}{:>6}{:>14}{:>14}{:>14}", "kind", "files", "raw", "gzip", "brotli"));
    kinds.iter().for_each(|(kind, size)| row(kind, *size));
    row("total", total(&files));
    Ok(files)
}

fn kind_of(file: &Path) -> String {
    file.extension().unwrap_or_default().to_string_lossy().into_owned()
}

fn total(files: &BTreeMap<PathBuf, Size>) -> Size {
    let mut total = Size::default();
    files.values().for_each(|size| total.add(*size));
    total
}

fn row(kind: &str, size: Size) {
    log::line(format!(
        "{kind:<8}{:>6}{:>14}{:>14}{:>14}",
        size.files,
        log::bytes(size.raw),
        log::bytes(size.gzip),
        log::bytes(size.brotli)
    ));
}

fn sizes(bytes: &[u8]) -> Result<Size> {
    // Quality 9 takes a tenth of the time of quality 11; the result is an eighth larger.
    let brotli = compress::brotli(bytes, 9)?;
    Ok(Size { files: 1, raw: bytes.len(), gzip: compress::gzip(bytes)?.len(), brotli: brotli.len() })
}
