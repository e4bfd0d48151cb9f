//! Real code for a lock or a store.

use super::RemedyKind;

/// A file of code, in which `{{ttl_ms}}` and similar words stand for values of a scenario.
#[derive(Clone, Copy, Debug)]
pub struct Sample {
    pub file: &'static str,
    pub text: &'static str,
    pub trial: Trial,
    /// The remedies that its code carries out. Settings are left out: their own text says more than a whole file.
    pub remedies: &'static [RemedyKind],
}

/// Way in which a sample was checked. `docs/evidence/conformance.md` lists the runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Trial {
    /// Run against a real server.
    Run,
    /// Run with two nodes on etcd, without the watchdog.
    RunOnEtcd,
    /// Run against a local substitute for AWS.
    Emulated,
    /// Read, and tried with mocks.
    Mocked,
    /// Read against the library's source.
    Read,
}

/// Creates the [`Sample`] of a file in the folder `code` of the calling crate.
#[macro_export]
macro_rules! sample {
    ($file:literal, $trial:ident $(, $remedy:ident)*) => {
        $crate::advice::Sample {
            file: $file,
            text: include_str!(concat!(env!("CARGO_MANIFEST_DIR"), "/code/", $file)),
            trial: $crate::advice::Trial::$trial,
            remedies: &[$($crate::advice::RemedyKind::$remedy),*],
        }
    };
}
