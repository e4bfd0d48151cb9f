//! Build settings of the headless WebAssembly module, which is optimized for size.

use super::wasm::Wasm;

pub(super) const HEADLESS: Wasm = Wasm {
    of: &["--package", "fencepost-headless", "--lib"],
    profile: "headless",
    built: "fencepost_headless.wasm",
    name: "headless",
    bindgen: &["--omit-default-module-path"],
    opt: &["-Os"],
};
