//! Addresses of servers, and the way to those that `--endpoint` names.

mod address;
mod endpoint;
mod port;
mod postgres_start;
mod tls;
mod tunnel;

pub(crate) use address::{Address, Protocol};
pub(crate) use endpoint::Endpoint;
pub(crate) use port::{Users, listen};
pub(crate) use tls::Files;
