//! Builds the page with Trunk.

use std::net::{Ipv4Addr, TcpStream};
use std::thread;
use std::time::Duration;

use anyhow::{Context as _, Result};
use fs_err as fs;

use crate::log::{self, Stopwatch};
use crate::process::{Output, Program};
use crate::project::Project;
use crate::setup::{Installer, Tool, Toolbox};
use crate::{page_comments, serve};

/// Builds the page into `dist/` with optimizations.
pub(crate) fn build(project: &Project, toolbox: &Toolbox) -> Result<()> {
    log::line("Building the page (on two cores: about seven minutes the first time)");
    let watch = Stopwatch::start();
    // Trunk runs wasm-opt only in release mode. Without wasm-opt, the same cargo profile is built
    // in its debug mode.
    let release = toolbox.has(Tool::WasmOpt);
    if !release {
        log::line("      wasm-opt not found: the page works, but is larger");
    }
    trunk(project, toolbox, "build")
        .arg(format!("--release={release}"))
        .args(["--cargo-profile", "web"])
        .deadline_secs(3600)
        .output(Output::Heartbeat)
        .succeed()
        .context("cannot build the page")?;
    let index = project.dist().join("index.html");
    fs::write(&index, page_comments::removed(&fs::read_to_string(&index)?))?;
    // With this name, a copy of the page never replaces the front page of the book. Trunk's server needs the other one.
    let essay = project.dist().join("docs/index.html");
    fs::rename(&essay, essay.with_extension("htm"))?;
    log::line(format!("      built in {}", log::duration(watch.elapsed())));
    Ok(())
}

/// Serves the page until the program is interrupted. Trunk builds it again after each edit, and reloads it in
/// the browser. Leaves out the work that only shortens the download: LTO and wasm-opt.
pub(crate) fn watch(project: &Project, port: u16) -> Result<()> {
    let needs = [Tool::WasmTarget, Tool::WasmBindgen, Tool::Trunk];
    let toolbox = Installer::beside(project, &needs, |installer| {
        let toolbox = installer.wait_for(&[Tool::WasmTarget])?;
        // The first build is not left to `trunk serve`, which would continue after a failure, without a page.
        log::line("Building the page (on two cores: 5 to 7 minutes the first time)");
        toolbox.compile(project, "web-dev", "fencepost-web", &["fencepost-web"])?;
        installer.wait_for(&needs)
    })?;
    trunk_serve(project, &toolbox, port)
}

fn trunk_serve(project: &Project, toolbox: &Toolbox, port: u16) -> Result<()> {
    let port = serve::listen(port)?.local_addr()?.port();
    let server = trunk(project, toolbox, "serve")
        .arg("--dist")
        .arg(project.target().join("serve"))
        .args(["--address", "127.0.0.1", "--port", &port.to_string(), "--serve-base", "/", "--no-spa"])
        .deadline_secs(u64::MAX / 2)
        .output(Output::Inherited);
    thread::scope(|scope| {
        let server = scope.spawn(|| server.succeed());
        // Trunk listens once it has built the page.
        while !server.is_finished() {
            if TcpStream::connect((Ipv4Addr::LOCALHOST, port)).is_ok() {
                serve::announce(port, "/");
                break;
            }
            thread::sleep(Duration::from_millis(100));
        }
        server.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)).map(drop)
    })
}

fn trunk(project: &Project, toolbox: &Toolbox, command: &str) -> Program {
    // Trunk's backtrace would hide the compiler's errors.
    toolbox.program(project, "trunk").arg(command).env("NO_COLOR", "true").env("RUST_BACKTRACE", "0")
}
