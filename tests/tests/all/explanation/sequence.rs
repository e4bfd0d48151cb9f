//! Causes, steps and waits follow the run: its faults, its clocks and its grants. `golden/sequence.txt` has the wording.

use fencepost_tests::documents::{document, untitled};
use fencepost_tests::explained::{numbers, text_of};
use fencepost_tests::golden;
use scenario::facts::Ending;
use scenario::{FaultRole, Group, Move, Run, StepSubject};

use super::truth::{millis, story, with_faults};

const FAST_N1: &str = "kind = 'clock-drift', on = 'n1', at = '0s', ppm = 500000";

fn roles(run: &Run) -> Vec<FaultRole> {
    run.focus.faults.iter().map(|effect| effect.role).collect()
}

/// Returns the names of the members of a group that the cause has.
fn named(run: &Run, group: Group) -> Vec<&str> {
    let cause = run.banner(Move::Opened).cause;
    let words: Vec<&str> = cause.split(|char: char| !char.is_alphanumeric()).collect();
    run.topology.group(group).map(|member| &*member.name).filter(|name| words.contains(name)).collect()
}

fn first_end(run: &Run) -> (u64, Ending) {
    let (at, ending) = run.facts.leases[0].end(run.end()).unwrap();
    (millis(at), ending)
}

fn jump_in_pause(by: &str) -> Run {
    story("double-charge", &[&format!("kind = 'clock-jump', on = 'n1', at = '11s', by = '{by}'")])
}

#[test]
fn a_skew_that_only_moves_the_expiry_leaves_the_cause_as_it_is() {
    let plain = story("double-charge", &[]);
    let drift = story("double-charge", &["kind = 'clock-drift', on = 'n1', at = '9s', ppm = 100000"]);
    for run in [jump_in_pause("200ms"), jump_in_pause("1s"), drift] {
        assert!(first_end(&run).0 < first_end(&plain).0);
        assert_eq!(roles(&run), [FaultRole::Causes, FaultRole::Changes]);
        assert_eq!(run.banner(Move::Opened).cause, plain.banner(Move::Opened).cause);
    }
}

fn unlock_in_pause() -> Run {
    let single = document("double-charge", &[("lock", "{ kind = 'redis', ttl = '3s', token = 'counter' }")]);
    with_faults(&single, &["kind = 'force-unlock', at = '11s'"])
}

#[test]
fn of_faults_that_each_suffice_the_one_that_ended_the_lease_is_the_cause() {
    for run in [jump_in_pause("5s"), unlock_in_pause()] {
        assert_eq!(first_end(&run).0, 11_000);
        assert_eq!(roles(&run), [FaultRole::Changes, FaultRole::Causes], "{}", text_of(&run));
    }
}

/// Returns a run in which A gets a lease of 10 s, and is paused from 1 s to 16 s.
fn paused_holder(lock: &str, faults: &[&str]) -> Run {
    let text = format!(
        "duration = '30s'\nlock = {{ ttl = '10s', {lock} }}\nstore = [{{ name = 'db', kind = 'unfenced' }}]\n\
         [[worker]]\nname = 'A'\nrenew = '3s'\n\
         program = [{{ acquire = 'job' }}, {{ work = '2s' }}, {{ write = 'db' }}, {{ release = 'job' }}]\n\
         [[worker]]\nname = 'B'\nextends = 'A'\nstart = '1s'"
    );
    with_faults(
        &untitled(&text, &[]),
        &[&["kind = 'pause', on = 'A', at = '1s', for = '15s'"], faults].concat(),
    )
}

const REPLICATED: &str = "kind = 'redis-replicated', lag = '1s', down_after = '5s'";
const DURABLE: &str = "kind = 'redis', persistence = 'always'";

#[test]
fn the_clock_of_a_server_that_is_down_ends_no_lease() {
    let down = "kind = 'crash', on = 'n1', at = '3s'";
    let slow = "kind = 'clock-drift', on = 'n1', at = '0s', ppm = -500000";
    let jumps =
        ["n1", "n2", "n3"].map(|on| format!("kind = 'clock-jump', on = '{on}', at = '4s', by = '10s'"));
    for (lock, faults) in [
        (REPLICATED, vec![down, FAST_N1]),
        (REPLICATED, vec![down, slow]),
        (REPLICATED, vec![down, &jumps[0]]),
        (DURABLE, vec![down, FAST_N1]),
        (DURABLE, vec![down, &jumps[0]]),
        ("kind = 'redlock'", vec![down, &jumps[0], &jumps[1], &jumps[2]]),
    ] {
        let (run, plain) = (paused_holder(lock, &faults), paused_holder(lock, &[down]));
        let ((at, ending), (due, _)) = (first_end(&run), first_end(&plain));
        assert!(at.abs_diff(due) <= 1 && ending == Ending::Expired, "{lock}, {faults:?}: {at}");
    }
}

#[test]
fn the_clock_of_a_server_counts_again_when_it_is_back() {
    for (length, expiry) in [("1s", 6_667), ("5s", 8_000)] {
        let down = format!("kind = 'crash', on = 'n1', at = '3s', for = '{length}'");
        let (at, ending) = first_end(&paused_holder(DURABLE, &[&down, FAST_N1]));
        assert!(at.abs_diff(expiry) <= 1 && ending == Ending::Expired, "{length}: {at}");
    }
}

fn paused_waiter() -> Run {
    story("playground", &["kind = 'pause', on = 'B', at = '11.8s', for = '10.1s'"])
}

#[test]
fn the_steps_of_an_open_end_have_the_grant_that_is_at_risk() {
    let run = paused_waiter();
    let grants = run.focus.steps.iter().filter_map(|step| match step.subject {
        StepSubject::Lease(index) => Some(index),
        _ => None,
    });
    assert_eq!(grants.collect::<Vec<_>>(), [run.facts.leases.len() - 1]);
}

fn counted_lease() -> Run {
    let text = "duration = '60s'\nseed = 8\nlock = { kind = 'kubernetes' }\nnetwork = { delay = '1ms' }\n\
                [[worker]]\nname = 'A'\nprogram = [{ acquire = 'lead' }, { work = '1h' }]\n\
                [[worker]]\nname = 'B'\nextends = 'A'\nstart = '500ms'";
    with_faults(&untitled(text, &[]), &["kind = 'crash', on = 'A', at = '4.9s'"])
}

#[test]
fn a_waiter_that_times_the_lease_waits_for_its_poll_only_after_its_own_count() {
    let run = counted_lease();
    let seen = run.facts.measured_from(1).unwrap().at;
    let [_, count, _poll] = &run.focus.wait[..] else { panic!("{}", text_of(&run)) };
    assert_eq!((millis(count.from), millis(count.until)), (first_end(&run).0, millis(seen) + 15_000));
}

/// Returns a run in which the clock of n1 reaches the end of W1's lease at 4 s, W2 has crashed, and n1 goes down.
fn without_rival(outage: &str) -> Run {
    let jump = "[{ id = 'jump', kind = 'clock-jump', on = 'n1', at = '2s', by = '6s' }]";
    let outage = format!("kind = 'crash', on = 'n1', at = '{outage}'");
    with_faults(
        &document("clock-skew", &[("fault", jump)]),
        &["kind = 'crash', on = 'W2', at = '2.9s'", &outage],
    )
}

#[test]
fn a_takeover_that_does_not_come_names_the_waiter_that_is_down() {
    let run = without_rival("3.7s");
    assert_eq!(named(&run, Group::Workers), ["W1", "W2"]);
    assert_eq!(named(&run, Group::LockService), ["n1"]);
}

fn lagging_replica(program: Option<&str>) -> Run {
    let failover = "[{ id = 'failover', kind = 'failover', at = '4.5s' }]";
    let mut changes = vec![("lock.lag", "6s"), ("store.billing.kind", "fenced-row"), ("fault", failover)];
    changes.extend(program.map(|program| ("worker.A.program", program)));
    with_faults(&document("double-charge", &changes), &[])
}

/// The lease of A expires before the replica is promoted.
fn repeated_token() -> Run {
    lagging_replica(None)
}

/// The replica lacks several grants, so the fence rejects its tokens.
fn lower_token() -> Run {
    lagging_replica(Some(
        "[{ items = 6, steps = [{ acquire = 'job' }, { claim = 'billing' }, { work = '1s' }, { write = 'billing' }, \
         { release = 'job' }, { work = '300ms' }] }]",
    ))
}

#[test]
fn the_cause_of_a_token_that_does_not_rise_has_the_replica_and_its_lag() {
    assert_eq!(first_end(&repeated_token()).1, Ending::Expired);
    for run in [repeated_token(), lower_token()] {
        let replica = run.name(run.facts.leader_terms[1].process);
        assert!(run.verdict.token_regressions > 0);
        assert!(named(&run, Group::LockService).contains(&replica), "{}", text_of(&run));
        assert!(numbers(&run.banner(Move::Opened).cause).contains(&6), "{}", text_of(&run));
    }
}

fn restarted_primary() -> Run {
    with_faults(&document("failover", &[("fault.failover.for", "1.18s")]), &[])
}

#[test]
fn a_restart_of_the_primary_has_other_causes_than_a_promotion() {
    let (run, promoted) = (restarted_primary(), story("failover", &[]));
    assert_eq!(named(&run, Group::LockService), ["n1"]);
    assert!(run.focus.settings.iter().all(|setting| !promoted.focus.settings.contains(setting)));
    assert_eq!((run.focus.settings.len(), promoted.focus.settings.len()), (1, 1));
}

#[test]
fn the_sentences_are_those_of_the_golden_file() {
    let runs = [
        jump_in_pause("200ms"),
        jump_in_pause("5s"),
        unlock_in_pause(),
        paused_holder(REPLICATED, &["kind = 'crash', on = 'n1', at = '3s'", FAST_N1]),
        paused_waiter(),
        counted_lease(),
        without_rival("3.7s"),
        without_rival("4.5s"),
        repeated_token(),
        lower_token(),
        restarted_primary(),
    ];
    golden::check("sequence.txt", &runs.map(|run| text_of(&run)).join("\n")).unwrap();
}

#[test]
fn the_step_of_a_pause_names_a_crash_during_it() {
    let story = fencepost_tests::case("double-charge", None).document.to_toml();
    for (at, is_during) in [("14.25", true), ("24.25", false)] {
        let crash = format!("[[fault]]\nid = 'down'\nkind = 'crash'\non = 'A'\nat = '{at}s'");
        let run = fencepost_tests::run_text(&format!("{story}\n{crash}")).explained();
        let pause = scenario::StepSubject::Fault(kernel::FaultId(0));
        let step = run.focus.steps.iter().find(|step| step.subject == pause).unwrap();
        assert_eq!(step.text.contains(at), is_during, "{}", step.text);
    }
}
