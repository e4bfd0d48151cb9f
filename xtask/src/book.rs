//! Builds the project's book, and the examples of figures in other pages.

use std::path::Path;

use anyhow::{Context as _, Result};
use fs_err as fs;

use crate::folder::{self, copy};
use crate::log::{self, Stopwatch};
use crate::process::{Output, Program};
use crate::project::Project;
use crate::setup::{Tool, Toolbox};

/// Folder of the npm package within a site.
const PACKAGE: &str = "fencepost";

/// Folder of the incidents' files in the repository.
const INCIDENTS: &str = "tests/cases/";

/// Builds the book into `target/book`, with a copy of the package. `app` replaces the address that *Explore* opens.
pub(crate) fn build(
    project: &Project,
    toolbox: &Toolbox,
    package: &Path,
    command: &Path,
    app: Option<&str>,
) -> Result<()> {
    log::line("Building the book");
    let watch = Stopwatch::start();
    mdbook(project, toolbox, command, &project.root, &project.book(), app)?;
    copy(package, &project.book().join(PACKAGE))?;
    add_incidents(project)?;
    log::line(format!("      built in {}", log::duration(watch.elapsed())));
    Ok(())
}

/// Copies the files of the incidents into the book, and points the links to the copies. In the Markdown, the links lead
/// out of `docs`, so that they work on a forge. GitHub does not follow a symbolic link to a folder.
fn add_incidents(project: &Project) -> Result<()> {
    copy(&project.root.join(INCIDENTS), &project.book().join("evidence/incidents"))?;
    for (page, copies) in [("evidence/incidents.html", "incidents/"), ("print.html", "evidence/incidents/")] {
        let path = project.book().join(page);
        let html = fs::read_to_string(&path)?;
        fs::write(&path, link_to_copies(&html, copies))?;
    }
    Ok(())
}

/// Replaces the folder of each link into [`INCIDENTS`] with `copies`.
fn link_to_copies(html: &str, copies: &str) -> String {
    const LINK: &str = "href=\"";
    let parts = html.split(LINK).map(|part| match part.trim_start_matches("../").strip_prefix(INCIDENTS) {
        Some(rest) => format!("{copies}{rest}"),
        None => part.to_owned(),
    });
    parts.collect::<Vec<_>>().join(LINK)
}

/// Builds each example of `npm/examples` into its own folder in `target/examples`, ready to serve.
pub(crate) fn examples(project: &Project, toolbox: &Toolbox, package: &Path, command: &Path) -> Result<()> {
    log::line("Building the examples of embedded figures: plain HTML, mdBook, Eleventy");
    let (from, into) = (project.root.join("npm/examples"), project.examples());
    folder::empty(&into)?;
    copy(&from.join("html"), &into.join("html"))?;
    copy(package, &into.join("html").join(PACKAGE))?;
    Program::new(command)
        .args(["run", "billing", "--format", "svg", "--output"])
        .arg(into.join("html/billing.svg"))
        .succeed()
        .context("cannot draw the static picture of the example")?;

    mdbook(project, toolbox, command, &from.join("mdbook"), &into.join("mdbook"), None)?;
    copy(package, &into.join("mdbook").join(PACKAGE))?;

    toolbox
        .program(project, "node")
        .arg(toolbox.location(Tool::Eleventy)?)
        .dir(&from.join("eleventy"))
        // Eleventy accepts only paths relative to its folder.
        .env("FENCEPOST", Path::new("../../../target/npm/fencepost"))
        .env("OUTPUT", Path::new("../../../target/examples/eleventy"))
        .deadline_secs(120)
        .output(Output::Captured)
        .succeed()
        .context("cannot build the Eleventy example")?;
    Ok(())
}

fn mdbook(
    project: &Project,
    toolbox: &Toolbox,
    command: &Path,
    book: &Path,
    into: &Path,
    app: Option<&str>,
) -> Result<()> {
    let path = toolbox.search_path_with(command.parent().context("the command line has no folder")?)?;
    app.into_iter()
        .fold(toolbox.program(project, "mdbook"), |mdbook, app| {
            mdbook.env("MDBOOK_PREPROCESSOR__FENCEPOST__APP", app)
        })
        .arg("build")
        .arg(book)
        .arg("--dest-dir")
        .arg(into)
        .env("PATH", path)
        .deadline_secs(300)
        .output(Output::Captured)
        .succeed()
        .context("cannot build the book with mdBook")?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_links_to_incidents_lead_to_the_copies() {
        let page = |folder: &str| {
            format!(r#"<a href="{folder}a.toml">tests/cases/a.toml</a> <a href="../lint.html">lint</a>"#)
        };
        assert_eq!(link_to_copies(&page("../../tests/cases/"), "incidents/"), page("incidents/"));
    }
}
