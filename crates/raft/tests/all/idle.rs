//! Cost of an idle cluster, in steps of the simulation.

use kernel::{SimTime, Trace, World};

/// Expects 190 inputs per second. 20 times per second, the heartbeat timer of the leader fires,
/// four followers receive a heartbeat, and the leader receives four answers: 20 × (1 + 4 + 4) =
/// 180. The quorum check runs 10 times per second. No election timer fires needlessly.
#[test]
fn an_idle_cluster_takes_190_inputs_a_second() {
    let mut trace = Trace::off();
    let mut world = World::new(crate::bare::idle_cluster(SimTime::from_secs(60)));
    world.run_until(SimTime::from_secs(10), &mut trace);
    let (before, mut steps) = (world.inputs_taken(), 0);
    while world.step(&mut trace) {
        steps += 1;
    }
    assert_eq!(world.inputs_taken() - before, 50 * 190);
    assert_eq!(steps, 50 * 190, "every step delivers one input");
}
