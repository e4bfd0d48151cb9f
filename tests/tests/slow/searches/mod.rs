//! The searches against known answers, plain runs and each other.

mod agreement;
mod bands;
mod blind_spots;
mod designs;
mod lock_table;
mod odds;
mod pause_lengths;
mod proven;
mod repair_cards;
