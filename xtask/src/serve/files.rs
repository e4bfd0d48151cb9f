//! Maps the path of a request to a file in the served folder. Files outside the folder are never
//! returned.

use std::fs;
use std::path::{Path, PathBuf};

use percent_encoding::percent_decode_str;

/// Returns the content and the MIME type of the file for `url`, which is the path and optional query of the request line.
pub(super) fn find(root: &Path, url: &str) -> Option<(Vec<u8>, &'static str)> {
    let path = resolve(root, url)?;
    Some((fs::read(&path).ok()?, mime(&path)))
}

fn resolve(root: &Path, url: &str) -> Option<PathBuf> {
    let path = url.split(['?', '#']).next()?;
    let path = percent_decode_str(path.strip_prefix('/')?).decode_utf8().ok()?;
    let mut file = root.to_owned();
    for part in path.split('/').filter(|part| !part.is_empty()) {
        // Hidden files are temporary files of Trunk. This check also rejects `..`.
        if part.starts_with('.') || part.contains(['\\', '\0', ':']) {
            return None;
        }
        file.push(part);
    }
    if file.is_dir() {
        // The essay of a page without the book has the second name.
        file = ["index.html", "index.htm"]
            .map(|name| file.join(name))
            .into_iter()
            .find(|index| index.exists())?;
    }
    // Rejects symbolic links that lead out of the folder.
    let real = file.canonicalize().ok()?;
    real.starts_with(root.canonicalize().ok()?).then_some(real)
}

/// Returns the MIME type of a file. Browsers require some of them: streaming compilation works only
/// with `application/wasm`.
fn mime(path: &Path) -> &'static str {
    match path.extension().and_then(|extension| extension.to_str()).unwrap_or_default() {
        "html" | "htm" => "text/html; charset=utf-8",
        "js" | "mjs" => "text/javascript; charset=utf-8",
        "css" => "text/css; charset=utf-8",
        "wasm" => "application/wasm",
        "json" | "map" => "application/json",
        "svg" => "image/svg+xml",
        "png" => "image/png",
        "ico" => "image/x-icon",
        "woff2" => "font/woff2",
        "txt" | "md" | "toml" => "text/plain; charset=utf-8",
        _ => "application/octet-stream",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Creates a folder to serve, next to a file that must not be served.
    fn site() -> (tempfile::TempDir, PathBuf) {
        let dir = tempfile::tempdir().unwrap();
        let root = dir.path().join("dist");
        fs::create_dir_all(root.join("embed")).unwrap();
        fs::write(dir.path().join("secret.txt"), "secret").unwrap();
        fs::write(root.join("index.html"), "page").unwrap();
        fs::write(root.join("embed/index.html"), "embed").unwrap();
        fs::write(root.join("a b.wasm"), "wasm").unwrap();
        fs::write(root.join(".stage"), "scratch").unwrap();
        (dir, root)
    }

    fn get(root: &Path, url: &str) -> Option<(String, &'static str)> {
        find(root, url).map(|(bytes, mime)| (String::from_utf8(bytes).unwrap(), mime))
    }

    #[test]
    fn files_and_directories_are_found() {
        let (_dir, root) = site();
        assert_eq!(get(&root, "/"), Some(("page".into(), "text/html; charset=utf-8")));
        assert_eq!(get(&root, "/index.html?x=/../y#z"), get(&root, "/"));
        assert_eq!(get(&root, "/embed/").unwrap().0, "embed");
        assert_eq!(get(&root, "/a%20b.wasm"), Some(("wasm".into(), "application/wasm")));
        assert_eq!(get(&root, "/no-such-file"), None);
    }

    #[test]
    fn nothing_outside_is_served() {
        let (_dir, root) = site();
        for url in [
            "/../secret.txt",
            "/embed/../../secret.txt",
            "/%2e%2e/secret.txt",
            "/..%2fsecret.txt",
            "/%2e%2e%2fsecret.txt",
            "/..\\secret.txt",
            "//../secret.txt",
            "/.stage",
            "/%00",
            "/%zz",
            "/%",
            "secret.txt",
            "http://elsewhere/secret.txt",
        ] {
            assert_eq!(get(&root, url), None, "{url}");
        }
    }

    #[cfg(unix)]
    #[test]
    fn a_link_that_leads_outside_is_not_followed() {
        let (dir, root) = site();
        std::os::unix::fs::symlink(dir.path().join("secret.txt"), root.join("link.txt")).unwrap();
        assert_eq!(get(&root, "/link.txt"), None);
    }
}
