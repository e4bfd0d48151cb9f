//! Advice about a document: findings, remedies and proposed values.

pub mod lint;
pub mod new_document;
pub(crate) mod offers;
pub(crate) mod protections;
pub mod remedies;
pub mod risks;
pub(crate) mod unused;
