//! Laws of the workers' listings.

mod laws;
