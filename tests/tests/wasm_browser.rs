//! Runs the tests of WebAssembly in a browser: `wasm-pack test --headless --chrome tests`, or `--firefox`.
#![cfg(target_arch = "wasm32")]

mod wasm_golden;

wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_browser);
