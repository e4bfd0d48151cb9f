//! Local web server for the built page, with the built book in its folder `docs`, as on the website.

mod files;

use std::io::{self, Cursor};
use std::net::{Ipv4Addr, TcpListener};
use std::thread;

use anyhow::{Context as _, Result, anyhow, bail};
use tiny_http::{Header, Response, Server};

use crate::log;
use crate::project::Project;

/// Path of the book.
pub(crate) const BOOK: &str = "/docs/";
/// Number of further ports to try if the requested one is in use.
const PORTS: u16 = 50;

/// Serves the site until the program is interrupted, and prints the address of the path `start`.
pub(crate) fn serve(project: &Project, port: u16, start: &str) -> Result<()> {
    let listener = listen(port)?;
    announce(listener.local_addr()?.port(), start);
    let server = Server::from_listener(listener, None).map_err(|error| anyhow!(error))?;
    thread::scope(|scope| {
        for request in server.incoming_requests() {
            // Without caching, a reload shows a new build.
            let response = response(project, request.url()).with_header(header("Cache-Control", "no-store"));
            // A browser can read slowly, or close the connection early.
            scope.spawn(|| request.respond(response));
        }
    });
    Ok(())
}

/// Listens on `wished`, or on the next free port.
pub(crate) fn listen(wished: u16) -> Result<TcpListener> {
    let last = wished.saturating_add(PORTS);
    for port in wished..=last {
        match TcpListener::bind((Ipv4Addr::LOCALHOST, port)) {
            Err(error) if error.kind() == io::ErrorKind::AddrInUse => {
                log::line(format!("Port {port} is in use."))
            }
            result => return result.with_context(|| format!("cannot listen on port {port}")),
        }
    }
    bail!("no port from {wished} to {last} is free; choose one with --port")
}

pub(crate) fn announce(port: u16, path: &str) {
    log::line(format!("Serving at http://127.0.0.1:{port}{path} (press Ctrl-C to stop)"));
}

fn response(project: &Project, url: &str) -> Response<Cursor<Vec<u8>>> {
    let of_book = url.strip_prefix(BOOK).and_then(|url| files::find(&project.book(), &format!("/{url}")));
    match of_book.or_else(|| files::find(&project.dist(), url)) {
        Some((bytes, mime)) => Response::from_data(bytes).with_header(header("Content-Type", mime)),
        None => Response::from_string(
            "Not found. `cargo xtask build` builds the page, and `cargo xtask docs` the book.\n",
        )
        .with_status_code(404),
    }
}

fn header(name: &str, value: &str) -> Header {
    Header::from_bytes(name, value).unwrap_or_else(|()| panic!("invalid header: {name}: {value}"))
}
