//! The pages of the book, and their generated tables and pictures.

mod docs;
pub(crate) mod essay;
mod first_scenario;
mod lock_keys;
pub(crate) mod product_tables;
