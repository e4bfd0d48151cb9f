//! Sweeps over composed documents, links, and the edits that the page offers. `cargo xtask test slow` runs them.

mod document_played;
mod links;
mod offers;
