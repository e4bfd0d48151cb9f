//! Sweeps over composed documents, and over the edits that the page offers. `cargo xtask test slow` runs them.

mod document_played;
mod offers;
