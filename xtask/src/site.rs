//! The site: the page with the book in `docs`, as files for any web server.

use std::path::Path;

use anyhow::{Context as _, Result, ensure};
use fs_err as fs;
use toml::Table;

use crate::folder::{self, copy};
use crate::project::Project;
use crate::setup::{self, Tool, Toolbox};
use crate::{artifacts, book, dist, download_size, log, page};

/// Builds the site into `target/site`.
pub(crate) fn run(project: &Project, given_address: Option<&str>) -> Result<()> {
    let address = address(project, given_address)?;
    let toolbox = setup::ensure(project, &Tool::SITE)?;
    dist::figure(project, &toolbox, &project.figure())?;
    let site = project.target().join("site");
    assemble(project, &toolbox, &project.figure(), address.as_deref(), &site)?;
    log::line(format!("The site is in {}", site.display()));
    Ok(())
}

/// Builds the page and the book, and copies them into a folder. `figure` has the files of the full figure.
pub(crate) fn assemble(
    project: &Project,
    toolbox: &Toolbox,
    figure: &Path,
    address: Option<&str>,
    into: &Path,
) -> Result<()> {
    let command = artifacts::command_line(project)?;
    book::build(project, toolbox, figure, &command, Some(address.unwrap_or("../")))?;
    page::build(project, toolbox)?;
    download_size::report(&project.dist())?;
    folder::empty(into)?;
    copy(&project.dist(), into)?;
    copy(&project.book(), &into.join("docs"))?;
    match address {
        Some(address) => complete_previews(into, address)?,
        None => log::line("      The site has no address: links to it get no preview image"),
    }
    Ok(())
}

/// Returns the public address: the given one, or else the setting `site` of the workspace's manifest.
pub(crate) fn address(project: &Project, given: Option<&str>) -> Result<Option<String>> {
    match given {
        Some(given) => checked(given),
        None => checked(&setting(&fs::read_to_string(project.root.join("Cargo.toml"))?)?),
    }
}

fn setting(manifest: &str) -> Result<String> {
    let manifest: Table = manifest.parse()?;
    let setting = || manifest.get("workspace")?.get("metadata")?.get("fencepost")?.get("site")?.as_str();
    Ok(setting().context("Cargo.toml has no `site` in [workspace.metadata.fencepost]")?.to_owned())
}

/// Returns an address with a final slash; `None` if it is empty.
fn checked(address: &str) -> Result<Option<String>> {
    if address.is_empty() {
        return Ok(None);
    }
    let is_web = address.starts_with("https://") || address.starts_with("http://");
    ensure!(
        is_web && !address.contains(['"', '<', ' ', '#']),
        "the address of the site must be one with http or https, not {address:?}"
    );
    Ok(Some(format!("{}/", address.trim_end_matches('/'))))
}

/// Makes the address of the preview image absolute in all pages of a folder, which has this address.
fn complete_previews(folder: &Path, address: &str) -> Result<()> {
    const IMAGE: &str = "<meta property=\"og:image\" content=\"";
    for file in
        folder::files(folder)?.iter().filter(|file| file.extension().is_some_and(|kind| kind == "html"))
    {
        let folders: String =
            file.parent().into_iter().flatten().map(|name| format!("{}/", name.display())).collect();
        let path = folder.join(file);
        fs::write(&path, fs::read_to_string(&path)?.replace(IMAGE, &format!("{IMAGE}{address}{folders}")))?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_ends_with_a_slash_or_is_empty() {
        let of = |address: &str| checked(address).ok();
        assert_eq!(of("https://example.org/lab"), Some(Some("https://example.org/lab/".to_owned())));
        assert_eq!(of("https://example.org/"), Some(Some("https://example.org/".to_owned())));
        assert_eq!((of(""), of("example.org")), (Some(None), None));
        checked(&setting(include_str!("../../Cargo.toml")).unwrap()).unwrap();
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
