//! Builds the page with Trunk, and the small program that makes its preview interactive.

use std::fs;
use std::path::Path;
use std::thread;
use std::time::Duration;

use anyhow::{Context as _, Result};

use crate::dist::Wasm;
use crate::log::{self, Stopwatch};
use crate::process::{Output, Program};
use crate::project::Project;
use crate::serve;
use crate::setup::{Tool, Toolbox};

const PREVIEW: Wasm = Wasm {
    of: &["--package", "fencepost-preview", "--lib"],
    profile: "headless",
    built: "fencepost_preview.wasm",
    name: "preview",
    bindgen: &["--omit-default-module-path"],
    opt: &["-Oz", "--strip-debug", "--strip-producers"],
};

/// Builds the page into `dist/` with optimizations.
pub(crate) fn build(project: &Project, toolbox: &Toolbox) -> Result<()> {
    log::line("Building the page (on two cores: about five minutes the first time, two after an edit)");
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
    let dist = project.dist();
    PREVIEW.build(project, toolbox, &dist)?;
    add_preview(project, &dist.join("index.html"))?;
    log::line(format!("      built in {}", log::duration(watch.elapsed())));
    Ok(())
}

/// Serves the page until the program is interrupted. Trunk builds it again after each edit, and reloads it in
/// the browser. Leaves out the work that only shortens the download: LTO, wasm-opt and the preview's program.
pub(crate) fn watch(project: &Project, toolbox: &Toolbox, port: u16) -> Result<()> {
    log::line("Building the page (on two cores: about 3 minutes the first time, 10 to 20 s after an edit)");
    let watch = Stopwatch::start();
    let trunk = |command| {
        trunk(project, toolbox, command)
            .args(["--release=false", "--cargo-profile", "web-dev", "--dist"])
            .arg(project.target().join("serve"))
    };
    // `trunk serve` would continue after a failed build, without a page.
    trunk("build")
        .deadline_secs(3600)
        .output(Output::Heartbeat)
        .succeed()
        .context("cannot build the page")?;
    log::line(format!("      built in {}", log::duration(watch.elapsed())));
    let port = serve::listen(port)?.local_addr()?.port();
    let server = trunk("serve")
        .args(["--address", "127.0.0.1", "--port", &port.to_string(), "--serve-base", "/", "--no-spa"])
        .deadline_secs(u64::MAX / 2)
        .output(Output::Inherited);
    thread::scope(|scope| {
        let server = scope.spawn(|| server.succeed());
        while !server.is_finished() && !serve::announce(port) {
            thread::sleep(Duration::from_millis(100));
        }
        server.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)).map(drop)
    })
}

fn trunk(project: &Project, toolbox: &Toolbox, command: &str) -> Program {
    // Trunk's backtrace would hide the compiler's errors.
    toolbox.program(project, "trunk").arg(command).env("NO_COLOR", "true").env("RUST_BACKTRACE", "0")
}

/// Replaces Trunk's start script with `assets/start.js`, which loads the preview's program first, and the page's
/// program after it.
fn add_preview(project: &Project, file: &Path) -> Result<()> {
    let page = fs::read_to_string(file).with_context(|| format!("cannot read {}", file.display()))?;
    let script =
        fs::read_to_string(project.root.join("assets/start.js")).context("cannot read assets/start.js")?;
    fs::write(file, with_start(&page, &script)?).with_context(|| format!("cannot write {}", file.display()))
}

fn with_start(page: &str, script: &str) -> Result<String> {
    const MODULE: &str = "<script type=\"module\">";
    let (before, rest) = page.split_once(MODULE).context("Trunk's start script is missing")?;
    let (trunk, after) = rest.split_once("</script>").context("Trunk's start script has no end")?;
    let program =
        trunk.split(['\'', '"']).find_map(|word| word.strip_suffix(".js")).context("no program in it")?;
    let script = script.replace("PROGRAM.wasm", &format!("{program}_bg.wasm")).replace("PROGRAM", program);
    // The browser must not load the page's program at the same time. The export needs the addresses.
    let after = after
        .replace("rel=\"modulepreload\"", "rel=\"program\"")
        .replace("rel=\"preload\"", "rel=\"program\"");
    let before = before
        .replace("rel=\"modulepreload\"", "rel=\"program\"")
        .replace("rel=\"preload\"", "rel=\"program\"");
    Ok(format!("{before}<script type=\"module\" async>\n{script}</script>{after}"))
}

#[cfg(test)]
mod tests {
    use super::with_start;

    #[test]
    fn the_start_script_loads_the_same_program() {
        let page = "<link rel=\"modulepreload\" href=\"./web-1.js\"><script type=\"module\">import init from './web-1.js';</script><p>";
        let started = with_start(page, "import(\"PROGRAM.js\"), fetch(\"PROGRAM.wasm\")").expect("a script");
        assert_eq!(
            started,
            "<link rel=\"program\" href=\"./web-1.js\"><script type=\"module\" async>\nimport(\"./web-1.js\"), fetch(\"./web-1_bg.wasm\")</script><p>"
        );
        assert!(with_start("<p>", "").is_err());
    }
}
