//! Words for faults and scenarios. Several released results have fields of text, which their questions fill with these.

pub(crate) mod assumed;
pub(crate) mod coverage;
pub(crate) mod faults;
pub(crate) mod instruction;
