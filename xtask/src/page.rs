//! Builds the page with Trunk.

use std::time::Duration;
use std::{fs, thread};

use anyhow::{Context as _, Result};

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
        compile_for_development(project, &installer.wait_for(&[Tool::WasmTarget])?)?;
        installer.wait_for(&needs)
    })?;
    serve::with_book(&serve::Site::of(project), |book| trunk_serve(project, &toolbox, port, book))
}

/// Does the first build of `trunk serve`, which would continue after a failure, without a page.
fn compile_for_development(project: &Project, toolbox: &Toolbox) -> Result<()> {
    log::line("Building the page (on two cores: 5 to 7 minutes the first time)");
    let watch = Stopwatch::start();
    toolbox
        .program(project, "cargo")
        .args(["build", "--target=wasm32-unknown-unknown", "--profile=web-dev"])
        .args(["--package=fencepost-web", "--bin=fencepost-web"])
        .deadline_secs(3600)
        .output(Output::Heartbeat)
        .succeed()
        .context("cannot build the page")?;
    log::line(format!("      built in {}", log::duration(watch.elapsed())));
    Ok(())
}

/// Runs Trunk's server, which passes requests for the book on to the address `book`.
fn trunk_serve(project: &Project, toolbox: &Toolbox, port: u16, book: &str) -> Result<()> {
    let port = serve::listen(port)?.local_addr()?.port();
    let server = trunk(project, toolbox, "serve")
        .arg("--dist")
        .arg(project.target().join("serve"))
        .args(["--address", "127.0.0.1", "--port", &port.to_string(), "--serve-base", "/", "--no-spa"])
        .args(["--proxy-backend", book, "--proxy-no-system-proxy"])
        .deadline_secs(u64::MAX / 2)
        .output(Output::Inherited);
    thread::scope(|scope| {
        let server = scope.spawn(|| server.succeed());
        while !server.is_finished() && !serve::announce(port, "/") {
            thread::sleep(Duration::from_millis(100));
        }
        server.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)).map(drop)
    })
}

fn trunk(project: &Project, toolbox: &Toolbox, command: &str) -> Program {
    // Trunk's backtrace would hide the compiler's errors.
    toolbox.program(project, "trunk").arg(command).env("NO_COLOR", "true").env("RUST_BACKTRACE", "0")
}
