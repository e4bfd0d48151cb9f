//! List of the steps, in the order in which they run.

use super::{Step, Tier, native, real_servers, wasm};
use crate::setup::Tool;

const IN_CHROMIUM: [Tool; 4] = [Tool::WasmTarget, Tool::WasmTestRunner, Tool::WasmPack, Tool::Chromium];
const IN_FIREFOX: [Tool; 5] =
    [Tool::WasmTarget, Tool::WasmTestRunner, Tool::WasmPack, Tool::Firefox, Tool::Geckodriver];

pub(super) const STEPS: [Step; 35] = [
    Step::new(Tier::Quick, "fmt", native::fmt).parallel(),
    Step::new(Tier::Quick, "rules", native::rules),
    Step::new(Tier::Quick, "build", native::build),
    Step::new(Tier::Quick, "doctest", native::doctests).after(&["build"]).parallel(),
    Step::new(Tier::Quick, "stories", native::stories).after(&["build"]),
    Step::new(Tier::Quick, "native", native::quick_tests).after(&["build"]),
    // The native steps run beside the builds of WebAssembly, which have another target directory, and whose LTO leaves a
    // core idle. `slow` is among the last, because it can use all cores when those builds are over.
    Step::new(Tier::Standard, "xtask", native::xtask_tests).parallel(),
    Step::new(Tier::Standard, "scripts", native::scripts).needs(&[Tool::Linters]).parallel(),
    Step::new(Tier::Standard, "clippy", native::clippy).parallel(),
    Step::new(Tier::Standard, "live-offline", native::live).parallel(),
    Step::new(Tier::Standard, "slow", native::slow_tests).parallel(),
    Step::new(Tier::Standard, "system", native::system).parallel(),
    Step::new(Tier::Standard, "package", native::package).parallel(),
    Step::new(Tier::Standard, "wasm-build", wasm::build).needs(&[Tool::WasmTarget]),
    Step::new(Tier::Standard, "page", wasm::page).needs(&Tool::PAGE).after(&["wasm-build"]),
    Step::new(Tier::Standard, "dist", wasm::dist).needs(&Tool::DIST).after(&["wasm-build"]),
    Step::new(Tier::Standard, "book", wasm::book).needs(&[Tool::MdBook, Tool::Eleventy]).after(&["dist"]),
    Step::new(Tier::Standard, "wasm-node", wasm::in_node).needs(&[
        Tool::WasmTarget,
        Tool::WasmTestRunner,
        Tool::WasmPack,
    ]),
    Step::new(Tier::Standard, "wasm-chrome", wasm::in_chrome).needs(&IN_CHROMIUM),
    Step::new(Tier::Standard, "e2e", wasm::e2e).needs(&[Tool::Chromium, Tool::Axe]).after(&["book", "page"]),
    Step::new(Tier::Deep, "wasm-firefox", wasm::in_firefox).needs(&IN_FIREFOX),
    Step::new(Tier::Deep, "page-sweeps", wasm::page_sweeps)
        .needs(&[Tool::Chromium, Tool::Axe])
        .after(&["book", "page"]),
    Step::new(Tier::Deep, "long", wasm::long).needs(&[Tool::Chromium, Tool::Axe]).after(&["page"]),
    Step::new(Tier::Deep, "firefox", wasm::e2e_firefox)
        .needs(&[Tool::Firefox, Tool::Geckodriver, Tool::Axe])
        .after(&["book", "page"]),
    Step::new(Tier::Deep, "webkit", wasm::e2e_webkit)
        .needs(&[Tool::WebKit, Tool::Axe])
        .after(&["dist", "page"]),
    Step::new(Tier::Deep, "embeds", wasm::trials).needs(&[Tool::Chromium]).after(&["dist"]),
    Step::new(Tier::Deep, "live-once", real_servers::once),
    Step::new(Tier::Deep, "live", real_servers::all),
    Step::new(Tier::Deep, "sweeps", native::sweeps),
    Step::new(Tier::Deep, "defaults", native::defaults),
    Step::new(Tier::Deep, "proven", native::proven),
    Step::new(Tier::Deep, "claims", native::claims),
    Step::new(Tier::Deep, "laws", native::laws),
    Step::new(Tier::Deep, "docs", native::docs),
    Step::new(Tier::Deep, "mutants", native::mutants),
];
