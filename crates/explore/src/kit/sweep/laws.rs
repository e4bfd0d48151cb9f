//! The laws of the sweep.
