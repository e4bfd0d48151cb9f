//! The two parts of the local site, each of which another command builds.

use std::path::PathBuf;

use super::files::{Answer, find_file};
use super::plain_book;
use crate::project::Project;

/// Path of the book.
pub(crate) const BOOK: &str = "/docs/";

/// The folders of the page and of the book.
pub(crate) struct Site {
    page: PathBuf,
    book: PathBuf,
    /// The sources of the book, which stand in for it until it is built.
    docs: PathBuf,
}

impl Site {
    pub(crate) fn of(project: &Project) -> Self {
        Self { page: project.dist(), book: project.book(), docs: project.root.join("docs") }
    }

    pub(super) fn find(&self, url: &str) -> Answer {
        let Some(in_book) = url.strip_prefix(BOOK) else { return find_file(&self.page, url) };
        match find_file(&self.book, &format!("/{in_book}")) {
            Answer::Missing => plain_book::find(&self.docs, &format!("/{in_book}")),
            built @ Answer::File { .. } => built,
        }
    }

    /// Returns the text for a file that was not found. Names the command that builds the page, if that is missing.
    pub(super) fn why_missing(&self, url: &str) -> &'static str {
        if !url.starts_with(BOOK) && !self.page.join("index.html").exists() {
            return "The page is not built yet. Run `cargo xtask build` in another terminal, and reload.\n";
        }
        "not found\n"
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;
    use crate::serve::files::HTML;

    #[test]
    fn each_part_is_served_once_it_is_built_and_the_essay_also_before() {
        let dir = tempfile::tempdir().unwrap();
        let [page, book, docs] = ["dist", "target/book", ""].map(|folder| dir.path().join(folder));
        fs::write(docs.join("README.md"), "Essay").unwrap();
        let site = Site { page, book, docs };
        assert_eq!(site.find("/"), Answer::Missing);
        assert!(site.why_missing("/").contains("`cargo xtask build`"));
        assert!(
            matches!(site.find(BOOK), Answer::File { bytes, .. } if bytes.ends_with(b"<p>Essay</p>\n</main>"))
        );
        for (url, folder) in [(BOOK, &site.book), ("/", &site.page)] {
            fs::create_dir_all(folder).unwrap();
            fs::write(folder.join("index.html"), url).unwrap();
            assert_eq!(site.find(url), Answer::File { bytes: url.into(), mime: HTML });
            assert_eq!(site.why_missing(&format!("{url}other.html")), "not found\n");
        }
    }
}
