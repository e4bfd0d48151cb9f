//! The WebAssembly module of the npm package, which exports the functions of the library.
//!
//! It is a program, because Cargo applies no LTO to a library that is both a `cdylib` and an `rlib`, and would compile all
//! dependencies again for it.

use fencepost_headless as _;

fn main() {}
