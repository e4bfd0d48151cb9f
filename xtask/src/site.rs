//! The public address of the site, and the parts of its pages that need it.

use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result, ensure};
use toml::Table;

/// Reads the setting `site` from the workspace's manifest. Returns it with a final slash; `None` if it is empty.
pub(super) fn address(manifest: &str) -> Result<Option<String>> {
    let manifest: Table = manifest.parse()?;
    let setting = || manifest.get("workspace")?.get("metadata")?.get("fencepost")?.get("site")?.as_str();
    let site = setting().context("Cargo.toml has no `site` in [workspace.metadata.fencepost]")?;
    let is_address =
        (site.starts_with("https://") || site.starts_with("http://")) && !site.contains(['"', '<', ' ', '#']);
    ensure!(
        site.is_empty() || is_address,
        "`site` in Cargo.toml must be an address with http or https, not {site:?}"
    );
    Ok(is_address.then(|| format!("{}/", site.trim_end_matches('/'))))
}

/// Makes the address of the preview image absolute in all pages of a folder, which has this address.
pub(super) fn complete_previews(folder: &Path, address: &str) -> Result<()> {
    const IMAGE: &str = "<meta property=\"og:image\" content=\"";
    for entry in fs::read_dir(folder)? {
        let (name, path) = entry.map(|entry| (entry.file_name(), entry.path()))?;
        if path.is_dir() {
            complete_previews(&path, &format!("{address}{}/", name.to_string_lossy()))?;
        } else if path.extension().is_some_and(|extension| extension == "html") {
            let page = fs::read_to_string(&path)?.replace(IMAGE, &format!("{IMAGE}{address}"));
            fs::write(&path, page).with_context(|| format!("cannot write {}", path.display()))?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_setting_is_an_address_or_empty() {
        let of = |site: &str| address(&format!("[workspace.metadata.fencepost]\nsite = '{site}'")).ok();
        assert_eq!(of("https://example.org/lab"), Some(Some("https://example.org/lab/".to_owned())));
        assert_eq!((of(""), of("example.org")), (Some(None), None));
        address(include_str!("../../../Cargo.toml")).unwrap();
    }

    #[test]
    fn each_page_gets_the_address_of_its_folder() {
        let site = tempfile::tempdir().unwrap();
        let page = site.path().join("docs/index.html");
        fs::create_dir(site.path().join("docs")).unwrap();
        fs::write(&page, "<meta property=\"og:image\" content=\"a.png\">").unwrap();
        complete_previews(site.path(), "https://example.org/").unwrap();
        assert!(fs::read_to_string(page).unwrap().ends_with("content=\"https://example.org/docs/a.png\">"));
    }
}
