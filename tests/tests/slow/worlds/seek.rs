//! Compares states restored from snapshots with those of a simulation from the start.

use actors::Actor;
use document::model::Scenario;
use kernel::{Rng, SimTime, Stream, Trace, World};
use scenario::Run;

/// Compares the states at random instants.
pub(crate) fn check(seed: u64, scenario: &Scenario, run: &Run) {
    let mut rng = Rng::new(Stream::new(seed, 7_002, 0));
    let (_, plan) = scenario::topology::plan(scenario);
    let mut fresh = World::new(plan);
    let horizon = run.horizon().as_micros();
    let mut instants: Vec<SimTime> = (0..4).map(|_| SimTime::from_micros(rng.below(horizon + 1))).collect();
    instants.sort();
    for at in instants {
        fresh.run_until(at, &mut Trace::off());
        let reached = run.world_at(at).expect("a simulation has states");
        assert_eq!(state(&reached, run), state(&fresh, run), "at {at}");
        assert_eq!(run.view(at), run.view(at));
    }
}

/// Returns the observable state of all processes as text.
fn state(world: &World<Actor>, run: &Run) -> String {
    let mut text = format!("{:?} {} inputs, next {:?}\n", world.now(), world.inputs_taken(), world.next_at());
    for member in &run.topology.members {
        let process = member.process;
        text.push_str(&format!(
            "{}: {:?} {:?} waiting {} disk {:?} machine {:?}\n",
            member.name,
            world.health(process),
            world.readings(process),
            world.inputs_waiting(process),
            world.disk(process),
            world.machine(process),
        ));
    }
    text
}
