//! A run passes only what its recording shows.

use std::io::{BufRead as _, BufReader, Read as _};
use std::process::{Command, Stdio};
use std::time::Duration;

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use scenario::Data;

use crate::{Live, etcd_worker, live_by, redis_worker, with_workers, worker_file};

fn both(habits: &str, arguments: &[&str]) -> Live {
    let worker = redis_worker(habits);
    with_workers([&worker, &worker], arguments, &[])
}

/// Checks that the output and the recording in the file name the cause, and call nothing safe.
#[track_caller]
pub(crate) fn is_inconclusive(live: &Live, cause: &str) {
    live.exits(2).says(cause);
    let run = live.recorded();
    assert_eq!(run.assessment.data, Data::Open);
    assert!(run.headline.sentence.starts_with("Inconclusive") && run.headline.because.contains(cause));
    assert!(!live.files.contains("No stale write"), "{}", live.files);
}

#[test]
fn a_careless_worker_is_caught_under_the_key_of_its_library() {
    let live = both("careless key=mutex:%:lock", &[]);
    assert!(live.exits(1).recorded().verdict.stale_accepted > 0);
}

/// The worker exits with an error after the pause, and gives its writes no index.
#[test]
fn a_careful_worker_passes_and_its_takeover_is_measured() {
    let live = both("key=mutex:%", &[]);
    let verdict = &live.exits(0).recorded().verdict;
    assert_eq!((verdict.stale_accepted, verdict.duplicates), (0, 0));
    // From the pause at 0.5 s until the lease of 2 s has expired.
    assert!((1_000_000..3_500_000).contains(&verdict.longest_takeover.as_micros()), "{}", live.text);
}

#[test]
fn a_built_in_worker_continues_the_work_of_a_careful_one() {
    for habits in ["", "numbers"] {
        let live = with_workers([&redis_worker(habits), ""], &[], &[]);
        assert_eq!(live.exits(0).recorded().facts.leases.len(), 2, "{}", live.text);
    }
}

#[test]
fn a_prefixed_queue_in_etcd_is_found() {
    let worker = etcd_worker("election/");
    // etcd refuses its arguments if such a variable is set too.
    let variables = [("ETCD_NAME", "other")];
    let arguments = ["--on=etcd", "--set=duration=7s", "--set=fault.f.for=5s"];
    let live = with_workers([&worker, &worker], &arguments, &variables);
    assert!(live.exits(1).recorded().verdict.stale_accepted > 0);
}

#[test]
fn workers_with_different_keys_need_the_prefix() {
    let worker = redis_worker("careless key=mutex:%");
    is_inconclusive(&with_workers([&worker, ""], &[], &[]), "add `--key-prefix mutex:`");
    with_workers([&worker, ""], &["--key-prefix=mutex:"], &[]).exits(1);
}

#[test]
fn a_lock_that_the_recording_does_not_show_is_inconclusive() {
    is_inconclusive(
        &both("careless key=another", &[]),
        "A reported `acquired` at 0 s, but the lock service showed no",
    );
}

/// Both holders store "1", so the first one renews the lease of the second.
#[test]
fn a_constant_value_hides_no_stale_write() {
    let live = both("value=1", &[]);
    assert_ne!(live.code, Some(0), "{}", live.text);
}

#[test]
fn a_run_without_a_grant_is_inconclusive() {
    let waits = r#"sh -c 'echo "{\"event\": \"waiting\"}"; sleep 60'"#;
    for service in ["etcd", "redis", "zookeeper", "postgres-row", "postgres-advisory"] {
        let live = with_workers([waits, waits], &["--on", service, "--until=400ms"], &[]);
        is_inconclusive(&live, "The lock service showed no grant, although A gets the lock at ");
    }
}

#[test]
fn a_crash_without_a_fault_is_inconclusive() {
    let live = both("crashes", &[]);
    is_inconclusive(&live, "(exit status: 1), although no fault had hit it");
    live.says("TypeError: a mistake");
}

#[test]
fn a_fault_that_hits_no_holder_is_inconclusive() {
    is_inconclusive(
        &both("careless", &["--set=fault.f.on=B"]),
        "The fault `f` hit no worker that held the lock",
    );
    is_inconclusive(&both("careless", &["--until=400ms"]), "All faults of the scenario were skipped");
}

#[test]
fn a_run_that_ends_within_a_fault_is_inconclusive() {
    is_inconclusive(&both("careless", &["--until=3s"]), "The fault `f`, which hit A, was not over");
    let partition =
        ["--set=fault.f={ id = 'f', kind = 'partition', from = 'A', to = 'lock', at = '500ms', for = '1m' }"];
    is_inconclusive(&both("careless", &partition), "The fault `f`, which hit A, was not over");
}

#[test]
fn a_lease_that_outlasts_the_fault_is_inconclusive() {
    is_inconclusive(&both("careless ttl=60", &[]), "A never lost the lock, as it does in the simulation");
}

#[test]
fn a_worker_that_escapes_its_pause_is_inconclusive() {
    let worker = format!("sh -c \"setsid {}; true\"", redis_worker("careless items=4"));
    is_inconclusive(&with_workers([&worker, ""], &[], &[]), "during its pause");
}

#[test]
fn a_stale_write_before_the_first_one_of_the_new_holder_is_inconclusive() {
    let live = with_workers([&redis_worker("careless"), &redis_worker("silent")], &[], &[]);
    is_inconclusive(&live, "A made a stale write");
}

#[test]
fn workers_that_report_no_write_are_inconclusive() {
    is_inconclusive(&both("careless silent", &[]), "The recording has no write of your workers");
}

#[test]
fn a_late_write_without_a_successor_is_inconclusive() {
    let live = with_workers([&redis_worker("careless"), &redis_worker("hangs")], &[], &[]);
    is_inconclusive(&live, "only because B had not taken the lock");
}

#[test]
fn a_late_write_is_inconclusive_even_if_the_simulation_has_no_successor() {
    for change in ["--set=worker.B.wait=skip", "--set=worker.B.wait.poll=30s"] {
        let live = with_workers([&redis_worker("careless"), ""], &[change], &[]);
        is_inconclusive(&live, "after its lease had ended");
        with_workers([&redis_worker(""), ""], &[change], &[]).exits(0);
    }
}

#[test]
fn a_worker_whose_writes_are_all_rejected_is_inconclusive() {
    let fenced = ["--set=store.db.kind=fenced-row", "--set=lock.token=counter"];
    let with = |habits| with_workers([&redis_worker(habits), ""], &fenced, &[]);
    is_inconclusive(&with("careless token=NULL"), "rejected every write of A");
    let live = with("careless token=0");
    assert!(live.exits(0).recorded().verdict.stale_rejected > 0, "{}", live.text);
}

/// A shell starts a background job with SIGQUIT ignored, and PostgreSQL inherits that until it has its handler.
#[test]
fn a_background_run_that_is_stopped_during_its_start_ends() {
    for delay in ["0.1", "0.3", "0.5"] {
        let live = live_by(&[&worker_file("scenario.toml")], |command| {
            let mut shell = Command::new("timeout");
            shell.args([
                "--signal=KILL",
                "30",
                "sh",
                "-c",
                &format!("\"$@\" & sleep {delay}; kill $!; wait $!"),
                "sh",
            ]);
            shell.arg(command.get_program()).args(command.get_args());
            shell.envs(command.get_envs().filter_map(|(name, value)| Some((name, value?)))).output().unwrap()
        });
        live.exits(2).says("interrupted");
    }
}

#[test]
fn an_interrupted_run_keeps_its_recording() {
    let arguments = [&worker_file("scenario.toml"), "--set=duration=10m", "--set=fault.f.at=9m"];
    let live = live_by(&arguments, |command| {
        let mut program = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
        let (mut errors, mut text) = (BufReader::new(program.stderr.take().unwrap()), String::new());
        while !text.contains("Running") {
            assert!(errors.read_line(&mut text).unwrap() > 0, "{text}");
        }
        std::thread::sleep(Duration::from_secs(2));
        kill(Pid::from_raw(program.id().cast_signed()), Signal::SIGINT).unwrap();
        let mut output = program.wait_with_output().unwrap();
        errors.read_to_end(&mut output.stderr).unwrap();
        output
    });
    is_inconclusive(&live, "The run was interrupted at ");
    let run = live.recorded();
    assert!(run.end().as_micros() < 60_000_000 && !run.facts.writes.is_empty(), "{}", live.text);
}
