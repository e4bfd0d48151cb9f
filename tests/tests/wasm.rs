//! Runs the tests of WebAssembly in Node: `wasm-pack test --node tests`.
#![cfg(target_arch = "wasm32")]

mod wasm_golden;
