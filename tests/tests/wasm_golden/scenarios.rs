//! A test for each file in `tests/scenarios`, which `build.rs` lists.
#![allow(non_snake_case, reason = "the tests have the names of their files")]

use wasm_bindgen_test::wasm_bindgen_test;

use super::expectations::check;

include!(concat!(env!("OUT_DIR"), "/scenarios.rs"));
