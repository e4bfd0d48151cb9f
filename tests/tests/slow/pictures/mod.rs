//! Pictures of runs with random faults.

mod calm;
