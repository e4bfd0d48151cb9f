//! List of the steps, fast ones first.

use super::{Step, native, wasm};
use crate::setup::Tool;

pub(super) const STEPS: [Step; 23] = [
    Step::new("fmt", native::fmt).quick(),
    Step::new("rules", native::rules).quick(),
    Step::new("native", native::tests).quick(),
    Step::new("doctest", native::doctests).quick(),
    Step::new("stories", native::stories).quick(),
    Step::new("clippy", native::clippy),
    Step::new("scripts", native::scripts).needs(&[Tool::Linters]),
    Step::new("system", native::system),
    Step::new("odds", native::odds),
    Step::new("live", native::live),
    // Runs in parallel with the next steps, because LTO and wasm-opt leave a core idle.
    Step::new("mutants", native::mutants).parallel(),
    Step::new("docs", native::docs),
    Step::new("package", native::package),
    Step::new("wasm-node", wasm::in_node).needs(&[Tool::WasmTarget, Tool::WasmBindgen, Tool::WasmPack]),
    Step::new("dist", wasm::dist).needs(&Tool::DIST),
    Step::new("book", wasm::book).needs(&[Tool::MdBook, Tool::Eleventy]).after(&["dist"]),
    Step::new("page", wasm::page).needs(&Tool::PAGE),
    Step::new("wasm-chrome", wasm::in_chrome).needs(&[
        Tool::WasmTarget,
        Tool::WasmBindgen,
        Tool::WasmPack,
        Tool::Chromium,
    ]),
    Step::new("components", wasm::components).needs(&[
        Tool::WasmTarget,
        Tool::WasmBindgen,
        Tool::WasmPack,
        Tool::Chromium,
    ]),
    Step::new("wasm-firefox", wasm::in_firefox).needs(&[
        Tool::WasmTarget,
        Tool::WasmBindgen,
        Tool::WasmPack,
        Tool::Firefox,
        Tool::Geckodriver,
    ]),
    Step::new("e2e", wasm::e2e).needs(&[Tool::Chromium, Tool::Axe]).after(&["book", "page"]),
    Step::new("firefox", wasm::e2e_firefox)
        .needs(&[Tool::Firefox, Tool::Geckodriver, Tool::Axe])
        .after(&["book", "page"]),
    Step::new("embeds", wasm::trials).needs(&[Tool::Chromium]).after(&["dist"]),
];
