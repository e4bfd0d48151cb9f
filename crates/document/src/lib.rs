//! The scenario document, which users write, edit and share.
//!
//! A [`Document`] contains a tree of values and the text from which the tree was parsed. All edits
//! (`--set`, a drag on the page, a variant) change the tree by [`Path`].
//! [`Document::scenario`] reads the tree into the [`model`] and checks it. It reports all problems
//! at once, each with its path, its line and a suggested correction.
//!
//! ```
//! # use document::Document;
//! let mut document = Document::parse(r#"
//!     version = 1
//!     title = "One worker"
//!     duration = "10s"
//!     lock = { kind = "etcd", nodes = ["n1"], ttl = "5s" }
//!     worker = [{ name = "A", program = [{ acquire = "lock" }, { release = "lock" }] }]
//! "#)?;
//! document.set("worker.A.margin", "2s")?;
//! assert_eq!(document.scenario()?.worker[0].margin.unwrap().to_string(), "2s");
//!
//! document.set("worker.A.marjin", "2s")?;
//! let problems = document.scenario().unwrap_err();
//! assert_eq!(problems.to_string(), "worker.A.marjin: unknown key; did you mean `margin`?");
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod advice;
mod check;
mod document;
mod edit;
pub mod model;
pub mod product;
#[cfg(feature = "schema")]
mod schema;
pub mod text;
mod upgrade;

pub use self::advice::lint;
pub use self::advice::new_document;
pub use self::advice::protections::{Protection, ProtectionEffect};
pub use self::advice::remedies;
pub use self::advice::risks;
pub use self::check::hints::StandIn;
pub use self::document::Document;
pub use self::edit::changes::{Change, ValueChange};
pub use self::edit::keys_of;
#[cfg(feature = "schema")]
pub use self::schema::schema;
pub use self::text::fault_text;
pub use self::text::help;
pub use format::base::limits;
pub use format::base::nearest::{hint, nearest};
pub use format::base::path::*;
pub use format::base::problem::{Problem, Problems};
pub use format::syntax::comments::without_comments;
pub use format::syntax::recognize::is_scenario_file;
pub use format::syntax::value::{Table, Value};
pub use format::values::anchor;
pub use format::values::chance::Chance;
pub use format::values::clock_time::ClockTime;
pub use format::values::duration::{Dur, SignedDur};
pub use format::values::expected::Expected;
pub use format::values::range::DurRange;
