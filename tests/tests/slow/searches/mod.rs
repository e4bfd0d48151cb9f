//! The searches against known answers and plain runs.

pub(crate) mod agreement;
mod bands;
mod blind_spots;
mod designs;
mod lock_table;
mod marks;
mod odds;
mod pause_lengths;
mod proven;
mod repair_cards;
mod sweep;
mod work;
