//! Web server for the built page, or for a page that embeds figures.

use std::collections::BTreeSet;
use std::path::{Component, Path, PathBuf};
use std::sync::Mutex;

use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::{TcpListener, TcpStream};

use crate::driver::dist;

/// The files to serve.
#[derive(Clone)]
pub(crate) struct Site {
    pub(crate) root: PathBuf,
    /// Content security policy of every response.
    pub(crate) policy: Option<&'static str>,
    /// True if the files are compressed with Brotli.
    pub(crate) is_compressed: bool,
}

impl Site {
    pub(crate) fn of(root: PathBuf) -> Self {
        Self { root, policy: None, is_compressed: false }
    }
}

/// Serves the site until the runtime ends. Returns its URL.
pub(crate) async fn serve(site: Site) -> String {
    assert!(
        site.root.is_dir(),
        "there is no built page in {}: build it with `cargo xtask test page book`",
        site.root.display()
    );
    let (listener, port) = listen().await;
    tokio::task::spawn_local(async move {
        while let Ok((stream, _)) = listener.accept().await {
            let site = site.clone();
            // Ignore errors: the browser may close the connection early.
            tokio::task::spawn_local(async move { answer(stream, &site).await.ok() });
        }
    });
    format!("http://127.0.0.1:{port}/")
}

/// Listens on a port that no other test has used, so that a shared browser has nothing stored for the site.
async fn listen() -> (TcpListener, u16) {
    static USED: Mutex<BTreeSet<u16>> = Mutex::new(BTreeSet::new());
    loop {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port is free");
        let port = listener.local_addr().expect("the listener is bound").port();
        if USED.lock().expect("no test panics with the lock").insert(port) {
            return (listener, port);
        }
    }
}

async fn answer(mut stream: TcpStream, site: &Site) -> std::io::Result<()> {
    let mut lines = BufReader::new(&mut stream).lines();
    let asked = lines.next_line().await?.unwrap_or_default();
    while lines.next_line().await?.is_some_and(|line| !line.is_empty()) {}
    let target = asked.split(' ').nth(1).unwrap_or("/");
    let (path, query) = target.split_once('?').unwrap_or((target, ""));
    let is_page = site.root == dist() && path == "/";
    let (status, kind, body) = match file(site, path).await {
        Some((kind, body)) if is_page && !wants_search(query) => ("200 OK", kind, without_search(&body)),
        Some((kind, body)) => ("200 OK", kind, body),
        None => ("404 Not Found", "text/plain", Vec::new()),
    };
    let length = body.len();
    let policy =
        site.policy.map_or_else(String::new, |policy| format!("content-security-policy: {policy}\r\n"));
    let encoding = if site.is_compressed { "content-encoding: br\r\n" } else { "" };
    // Sandboxed iframes have another origin.
    let head = format!(
        "HTTP/1.1 {status}\r\ncontent-type: {kind}\r\ncontent-length: {length}\r\naccess-control-allow-origin: *\r\n{policy}{encoding}connection: close\r\n\r\n"
    );
    stream.write_all(head.as_bytes()).await?;
    stream.write_all(&body).await?;
    stream.shutdown().await
}

/// The search for other faults takes seconds after each edit, so a test gets it only with `?search`. Pictures of the
/// documentation show it too.
fn wants_search(query: &str) -> bool {
    query.split('&').any(|part| part == "search") || std::env::var_os("UPDATE").is_some()
}

fn without_search(html: &[u8]) -> Vec<u8> {
    String::from_utf8_lossy(html).replacen("<html ", "<html data-no-search ", 1).into_bytes()
}

async fn file(site: &Site, path: &str) -> Option<(&'static str, Vec<u8>)> {
    // Browsers request this file themselves. A 404 would be an error in the console.
    if path == "/favicon.ico" {
        return Some(("image/x-icon", Vec::new()));
    }
    let path = Path::new(match path.trim_start_matches('/') {
        "" => "index.html",
        path => path,
    });
    if !path.components().all(|part| matches!(part, Component::Normal(_))) {
        return None;
    }
    let kind = match path.extension()?.to_str()? {
        "html" | "htm" => "text/html; charset=utf-8",
        "js" => "text/javascript",
        "wasm" => "application/wasm",
        "css" => "text/css",
        "svg" => "image/svg+xml",
        "json" => "application/json",
        "png" => "image/png",
        _ => "application/octet-stream",
    };
    Some((kind, tokio::fs::read(site.root.join(path)).await.ok()?))
}
