//! Laws of the assessment.

pub(crate) mod laws;
mod laws_of_causes;
