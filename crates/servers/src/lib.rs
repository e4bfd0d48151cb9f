//! Starts, signals and stops real servers.
//!
//! The module of each product turns addresses and settings into a [`Program`], which is not started yet. The
//! caller chooses where it runs, and asks the server with a client of its own whether it is ready.
#![cfg(unix)]

pub mod clock;
pub mod etcd;
mod ports;
pub mod postgres;
mod program;
pub mod redis;
pub mod zookeeper;

pub use nix::sys::signal::Signal;

pub use crate::ports::reserve_address;
pub use crate::program::Pipes;
pub use crate::program::Program;
