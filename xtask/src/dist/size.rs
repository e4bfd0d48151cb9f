//! Limits of the package's download size.

use std::path::Path;

use anyhow::{Context as _, Result, bail};

use crate::{download_size, log};

/// Limits of a file's compressed size, in bytes.
struct Limit {
    file: &'static str,
    /// A budget, which does not follow the real size.
    limit: usize,
}

const LIMITS: [Limit; 3] = [
    // Contains all lock services and stores, the document's model, the reports, the rules, the searches and the painter.
    Limit { file: "headless_bg.wasm", limit: 1_370_000 },
    // The only file that a page loads while its figure is outside the visible area.
    Limit { file: "fence-post.js", limit: 7_000 },
    // Contains most of the page's code, the built-in scenarios with their lessons, and the search for bands.
    // Loaded when a figure becomes visible.
    Limit { file: "figure_bg.wasm", limit: 1_450_000 },
];

/// Prints the sizes by file type, and fails if a file exceeds its limit.
pub(super) fn report(folder: &Path) -> Result<()> {
    let files = download_size::table(folder)?;
    for Limit { file, limit } in LIMITS {
        let found =
            files.get(&folder.join(file)).with_context(|| format!("the package lacks {file}"))?.brotli;
        let [size, most] = [found, limit].map(log::bytes);
        if found > limit {
            bail!("{file} is {size} compressed; the limit is {most}");
        }
        log::line(format!("{file} is {size} compressed (limit: {most})"));
    }
    Ok(())
}
