//! Functions that advance a simulation. They exist so that the kernel's generic code is compiled
//! for [`Actor`] in this crate, with optimization for speed.

use kernel::{SimTime, Trace, World};

use crate::Actor;
use crate::types::SimTypes;

/// Processes the next event that is due up to and including `until`. Returns false if there is
/// none.
#[inline(never)]
pub fn step(world: &mut World<Actor>, until: SimTime, trace: &mut Trace<SimTypes>) -> bool {
    world.step_until(until, trace)
}

/// Processes all events up to and including `until`, or until the processes have taken `inputs`
/// inputs in total. The limit is necessary because a simulation that has used up its budget may
/// never get past the instant at which it stopped.
#[inline(never)]
pub fn run_until(world: &mut World<Actor>, until: SimTime, inputs: u64) {
    while world.inputs_taken() < inputs && world.step_until(until, &mut Trace::off()) {}
}

/// See [`World::skip_quiet_rounds`].
#[inline(never)]
pub fn skip_quiet_rounds(world: &mut World<Actor>, until: SimTime, records_max: u64) -> u64 {
    world.skip_quiet_rounds(until, records_max)
}
