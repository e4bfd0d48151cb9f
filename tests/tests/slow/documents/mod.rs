//! The reader of documents against the JSON Schema.

mod schema;
mod spellings;
