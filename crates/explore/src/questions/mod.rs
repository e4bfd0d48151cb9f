//! One module for each question. Its answer consists of values and [claims](crate::Claim).

pub(crate) mod bands;
pub(crate) mod common_faults;
pub(crate) mod counterexample;
pub(crate) mod fixes;
pub(crate) mod incidents;
pub(crate) mod locks;
pub(crate) mod longer_run;
pub(crate) mod longest_safe;
pub(crate) mod odds;
pub(crate) mod other_faults;
pub(crate) mod placed_fault;
pub(crate) mod playground;
pub(crate) mod presets;
pub(crate) mod promise;
pub(crate) mod safety;
pub(crate) mod safety_example;
mod searches;
pub(crate) mod system;
pub(crate) mod tolerances;
pub(crate) mod tune;
