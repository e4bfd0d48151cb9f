//! Invariants of random simulations. `Actor::check_guarantees` checks the guarantees to each
//! machine.

use std::collections::BTreeMap;

use crate::common::random::a_setup;
use crate::common::*;
use kernel::*;
use proptest::prelude::{ProptestConfig, any, prop_assert, prop_assert_eq, proptest};

/// Formats a run completely: the state of the world, including the queue, and the trace.
fn text(run: &Run) -> String {
    format!("{:#?}\n{:?}", run.world, run.trace)
}

/// Formats the final state of a world without its trace.
fn end_state(world: &World<Actor>) -> String {
    let mut text = format!("{:?} {:?}", world.now(), world.inputs_taken());
    for process in (0..world.process_count() as u16).map(ProcessId) {
        let waiting = world.inputs_waiting(process);
        text += &format!(
            "\n{:?} {:?} {waiting} {:?} {:?}",
            world.health(process),
            world.readings(process),
            world.disk(process),
            world.machine(process)
        );
    }
    text
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(200))]

    #[test]
    fn every_record_is_in_order_and_names_what_led_to_it(setup in a_setup()) {
        let run = setup.run();
        let mut last: BTreeMap<ProcessId, RecordId> = BTreeMap::new();
        let mut now = SimTime::ZERO;
        for (id, record) in (0..).map(RecordId).zip(run.trace.records()) {
            prop_assert!(now <= record.at && record.at <= setup.horizon, "time never decreases and ends at the horizon");
            now = record.at;
            let before = last.insert(record.process, id).filter(|_| record.process != ProcessId::NONE);
            prop_assert_eq!(record.previous, before.unwrap_or(RecordId::NONE));
            if let Some(cause) = run.trace.get(record.cause) {
                prop_assert!(record.cause < id && cause.at <= record.at);
            } else {
                prop_assert_eq!(record.cause, RecordId::NONE);
                let first = matches!(record.what, RecordKind::Input(InputKind::Boot) | RecordKind::Fault(_));
                prop_assert!(first, "only boots and faults have no cause: {:?}", record);
            }
        }
    }

    #[test]
    fn a_message_comes_up_as_often_as_its_fate_says_and_not_before(setup in a_setup()) {
        let run = setup.run();
        // For each message: how often it was received, how often it was dropped, and how often its
        // sender was told of a refusal.
        let mut copies: BTreeMap<RecordId, (usize, usize, usize)> = BTreeMap::new();
        for record in run.trace.records() {
            let cause = run.trace.get(record.cause).map(|cause| (&cause.what, cause.process));
            let count = copies.entry(record.cause).or_default();
            match (&record.what, cause) {
                (RecordKind::Input(InputKind::Message) | RecordKind::Dropped, Some((RecordKind::Sent { to, delivery, .. }, _))) => {
                    prop_assert_eq!(*to, record.process);
                    let number = count.0 + count.1;
                    let at = match (delivery, number) {
                        (Delivery::Arrives(at), 0) | (Delivery::ArrivesTwice(at, _), 0) => Some(*at),
                        (Delivery::ArrivesTwice(_, again), 1) => Some(*again),
                        (Delivery::Arrives(_) | Delivery::ArrivesTwice(..) | Delivery::Lost | Delivery::Cut | Delivery::Refused(_), _) => None,
                    };
                    prop_assert!(at.is_some_and(|at| at <= record.at), "{:?} and {:?}", delivery, record);
                    if matches!(record.what, RecordKind::Dropped) { count.1 += 1 } else { count.0 += 1 }
                }
                (RecordKind::Input(InputKind::Refused), Some((RecordKind::Sent { delivery, .. }, sender))) => {
                    prop_assert_eq!(sender, record.process);
                    count.2 += 1;
                    let refused = if let Delivery::Refused(at) = delivery { usize::from(*at <= record.at) } else { count.1 };
                    prop_assert!(count.2 <= refused, "a sender is told at most once for each refused or dropped copy");
                }
                (RecordKind::Input(InputKind::Message) | RecordKind::Dropped, Some((RecordKind::Fault(fault_event), _))) => {
                    let kind = &setup.faults[usize::from(fault_event.fault.0)].kind;
                    let is_order = matches!(kind, FaultAction::Command { .. });
                    prop_assert!(is_order && fault_event.processes.contains(&record.process), "{:?}", record);
                }
                (RecordKind::Input(InputKind::Message | InputKind::Refused) | RecordKind::Dropped, cause) => {
                    prop_assert!(false, "{:?} cannot have led to {:?}", cause, record);
                }
                (RecordKind::Input(_) | RecordKind::Sent { .. } | RecordKind::Persisted(_) | RecordKind::Noted(_) | RecordKind::Fault(_), _) => {}
            }
        }
    }

    #[test]
    fn only_a_process_that_runs_takes_anything(setup in a_setup()) {
        let mut run = Run { world: World::new(setup.plan()), trace: Trace::recording() };
        let mut stopped_at = vec![None; setup.processes.len()];
        loop {
            let health: Vec<Health> = (0..setup.processes.len() as u16).map(|process| run.health(process)).collect();
            let (seen, taken) = (run.trace.records().len(), run.world.inputs_taken());
            if !run.world.step(&mut run.trace) {
                break;
            }
            let new = &run.trace.records()[seen..];
            for record in new {
                let process = record.process.index();
                match record.what {
                    // A pause before a send takes all inputs of the instant at which it stops the process.
                    RecordKind::Input(_) if stopped_at[process] == Some(record.at) => prop_assert!(health[process] != Health::Down),
                    RecordKind::Input(_) => prop_assert_eq!(health[process], Health::Running),
                    RecordKind::Sent { .. } | RecordKind::Noted(_) => prop_assert!(health[process] == Health::Running || is_fault_end(&new[0])),
                    RecordKind::Persisted(_) => prop_assert!(health[process] != Health::Down),
                    RecordKind::Dropped => prop_assert_eq!(run.health(record.process.0), Health::Down),
                    RecordKind::Fault(_) => {}
                }
                if matches!(record.what, RecordKind::Input(_)) && run.health(record.process.0) == Health::Paused {
                    stopped_at[process] = Some(record.at);
                }
            }
            prop_assert!(run.world.inputs_taken() - taken <= 1, "a step delivers at most one input");
        }
        prop_assert_eq!(run.world.now(), setup.horizon);
        prop_assert!(run.world.next_at().is_none_or(|at| at > setup.horizon));
    }

    #[test]
    fn a_world_goes_on_from_any_snapshot_as_the_original_does(setup in a_setup(), steps in any::<u16>()) {
        let mut run = Run { world: World::new(setup.plan()), trace: Trace::recording() };
        for _ in 0..steps % 300 {
            run.world.step(&mut run.trace);
        }
        let before = text(&run);
        let mut snapshot = run.clone();
        run.continue_until(setup.horizon);
        prop_assert_eq!(before, text(&snapshot), "the original must not change the snapshot");
        snapshot.continue_until(setup.horizon);
        prop_assert_eq!(text(&run), text(&snapshot));
        prop_assert_eq!(text(&run), text(&setup.run()), "a second run of the same plan must be identical");
    }

    #[test]
    fn stopping_on_the_way_or_not_writing_it_down_changes_nothing(setup in a_setup(), stops in any::<[u8; 4]>()) {
        let whole = setup.run();
        let mut stopped = setup.run_until(SimTime::ZERO);
        for stop in stops {
            let until = SimTime::from_micros(u64::from(stop) * 617);
            let now = stopped.world.now();
            stopped.continue_until(until);
            prop_assert_eq!(stopped.world.now(), until.max(now).min(setup.horizon));
        }
        stopped.continue_until(SimTime::NEVER);
        prop_assert_eq!(text(&whole), text(&stopped));
        let mut unwritten = World::new(setup.plan());
        unwritten.run_until(SimTime::NEVER, &mut Trace::off());
        prop_assert_eq!(end_state(&whole.world), end_state(&unwritten));
    }

    #[test]
    fn clocks_are_unbroken_and_read_what_the_trace_says(setup in a_setup()) {
        let run = setup.run();
        for (index, _) in setup.hosts.iter().enumerate() {
            let host = HostId(index as u16);
            let lines: Vec<&ClockSegment> =
                run.trace.clocks().iter().filter(|(of, _)| *of == host).map(|(_, line)| line).collect();
            for pair in lines.windows(2) {
                prop_assert!(pair[0].from <= pair[1].from);
                prop_assert_eq!(pair[0].mono_at(pair[1].from), pair[1].mono, "the monotonic clock never jumps");
            }
            prop_assert_eq!(*lines.last().unwrap(), run.world.clock(host).segment());
        }
    }
}

fn is_fault_end(record: &Record<Toy>) -> bool {
    matches!(&record.what, RecordKind::Fault(fault_event) if fault_event.phase == Phase::Ends)
}
