//! The assessment of a run, and what searches conclude from it.

mod answers;
mod causes;
mod compare_and_set;
mod judgement;
mod missed_periods;
mod own_overwrites;
mod unlocked_writes;
