//! The stores that a lock protects. Each has a row of work and checks every write before accepting
//! it.
//!
//! Each kind of store has its own module and implements [`Guard`], which decides from the store's
//! state and the write alone and reads no clock. [`Store`] is the process around the guard. It
//! answers requests, persists its state before it answers, and simulates the duration of requests.
//! A store can also check and write in two separate steps, to show why a fence must do both in one.
//!
//! The module of a kind also has its keys in documents, its [`Properties`] and its sample of real code. `registry` lists
//! the modules. Other code asks for the properties, never for the kind.

mod api;
mod concurrency;
mod dynamodb;
mod external_api;
mod fenced_row;
#[cfg(test)]
mod fixtures;
mod guard;
mod id_generator;
pub mod journal;
mod kafka;
mod precondition;
mod properties;
mod registry;
mod rejection;
mod reservation;
mod risks;
mod row;
mod s3_manifest;
mod server;
mod session_checked;
mod settings;
mod sql;
mod state;
mod stream;
mod table;
mod unfenced;
mod versioned_row;

pub use api::{Answer, Claim, Item, Msg, Op, Owner, Token, Version};
pub use concurrency::Concurrency;
pub use dynamodb::Dynamodb;
pub use external_api::{ExternalApi, Idempotency, KeyTtls};
pub use fenced_row::{Equal, FencedRow};
pub use format::advice::Trial;
pub use guard::{Admission, Effects, Guard};
pub use id_generator::IdGenerator;
pub use kafka::Kafka;
pub use precondition::Precondition;
pub use properties::{CheckWords, FenceSwitch, Properties, StoreCheck};
pub use registry::{Kind, StoreKind};
pub use rejection::RollbackReason;
pub use rejection::{Rejection, RetryReason};
pub use reservation::Reservation;
pub use row::{Row, RowState};
pub use s3_manifest::S3Manifest;
pub use server::{Decision, Note, Store, StoreTypes, Timer, Transaction};
pub use session_checked::SessionChecked;
pub use settings::{Durations, SampleLock, SampleStart, StoreSample};
pub use sql::{ClaimMethod, Sql};
pub use state::{Change, Key, Put, StateEntry, StoreState};
pub use stream::Stream;
pub use table::Settings;
pub use unfenced::Unfenced;
pub use versioned_row::VersionedRow;
