//! Writes a test for each document in `scenarios`, because a test in a browser cannot read a folder.

#[expect(unreachable_pub, reason = "the file is a module of a library, too")]
#[path = "src/folders.rs"]
mod folders;

use std::collections::BTreeSet;
use std::error::Error;
use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::{env, fs, io};

const FOLDER: &str = "scenarios";

fn main() -> Result<(), Box<dyn Error>> {
    println!("cargo::rerun-if-changed={FOLDER}");
    let (mut tests, mut names) = (String::new(), BTreeSet::new());
    for path in documents(Path::new(FOLDER))? {
        let file = path.strip_prefix(FOLDER)?.to_string_lossy();
        let mut name = format!("file_{}", file.replace(|letter: char| !letter.is_ascii_alphanumeric(), "_"));
        while !names.insert(name.clone()) {
            name.push('_');
        }
        let source = std::path::absolute(&path)?.display().to_string();
        writeln!(
            tests,
            "#[wasm_bindgen_test] fn {name}() {{ check({file:?}, include_bytes!({source:?})); }}"
        )?;
    }
    Ok(fs::write(Path::new(&env::var("OUT_DIR")?).join("scenarios.rs"), tests)?)
}

/// Returns the documents in a folder and its subfolders, without hidden files.
fn documents(folder: &Path) -> io::Result<BTreeSet<PathBuf>> {
    let mut found = BTreeSet::new();
    for path in folders::entries(folder)? {
        let extension = path.extension().unwrap_or_default().to_ascii_lowercase();
        if path.is_dir() {
            found.extend(documents(&path)?);
        } else if extension == "toml" || extension == "json" {
            found.insert(path);
        }
    }
    Ok(found)
}
