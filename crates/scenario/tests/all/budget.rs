//! Scenarios that would run forever, or for minutes, stop when their budget is spent.

use document::Document;
use scenario::{Run, Simulation, report, simulate};

fn played(lock: &str, store: &str, worker: &str, more: &str) -> Run {
    let text = format!(
        "version = 1\ntitle = \"Too much\"\n{more}\nlock = {{ kind = \"{lock}\" }}\nstore = [{{ name = \"log\", {store} }}]\nworker = [{{ name = \"A\", {worker} }}]"
    );
    let document = Document::parse(&text).expect("valid TOML");
    simulate(&document.scenario().unwrap_or_else(|problems| panic!("{problems}\n{text}")))
}

/// Checks that the run stopped early, names the busiest process, and can still be reported.
fn is_stopped(run: &Run) {
    let at = run.stopped_at.expect("the budget is too small for this run");
    assert!(at < run.horizon());
    assert!(run.headline.sentence.starts_with("Stopped at "), "{}", run.headline.sentence);
    assert!(run.headline.because.contains(" % of them"), "{}", run.headline.because);
    assert!(report::table(run).contains("Stopped at "));
    // The last instant may have endlessly many inputs.
    assert_eq!(run.world_at(run.horizon()).unwrap().inputs_taken(), run.inputs_taken);
    assert!(
        !scenario::expect::check_expectations(run)[0].ok,
        "a run that stopped early fails its expectations"
    );
}

#[test]
fn a_program_that_restarts_without_letting_time_pass_is_stopped() {
    let worker = "on_rejected_write = \"restart\", program = [{ finish = \"log\" }]";
    is_stopped(&played("consul", "kind = \"journal\"", worker, "duration = \"20s\""));
}

#[test]
fn a_million_checks_at_one_instant_are_stopped() {
    let checks = "{ repeat = 10000, steps = [{ repeat = 100, steps = [{ check = \"stop-time\" }] }] }";
    let worker = format!("program = [{{ acquire = \"job\" }}, {checks}]");
    is_stopped(&played("redis", "kind = \"unfenced\"", &worker, "duration = \"5s\""));
}

#[test]
fn heartbeats_of_a_millisecond_are_stopped() {
    let more = "duration = \"1h\"\nnetwork = { delay = \"20us\" }";
    let lock = "etcd\", heartbeat = \"1ms\", election_timeout = \"10ms";
    is_stopped(&played(lock, "kind = \"unfenced\"", "program = [{ acquire = \"job\" }]", more));
}

/// Each session request times out before its answer arrives, and leaves a session behind.
#[test]
fn tens_of_thousands_of_sessions_are_stopped() {
    for lock in ["chubby", "zookeeper", "consul", "etcd"] {
        let worker = "renew = { timeout = \"1ms\", retry = \"1ms\" }, program = [{ acquire = \"job\" }]";
        let run =
            played(lock, "kind = \"unfenced\"", worker, "duration = \"5m\"\nnetwork = { delay = \"20ms\" }");
        is_stopped(&run);
        assert!(run.inputs_taken < 500_000, "{lock}: an input costs more if the server has many sessions");
    }
}

/// Simulating in slices gives the same result.
#[test]
fn a_simulation_can_be_advanced_in_slices() {
    let document =
        Document::parse(scenario::story("billing").expect("the story exists").text).expect("it is good");
    let scenario = document.scenario().expect("it is good");
    let mut simulation = Simulation::new(&scenario);
    let mut slices = 0;
    while !simulation.advance(1_000) {
        slices += 1;
        assert!(simulation.progress() <= 1.0);
    }
    assert!(slices > 3);
    assert_eq!(simulation.finish().digest(), simulate(&scenario).digest());
}

/// Every alternative of an expensive run is expensive as well.
#[test]
fn alternatives_share_the_budget_of_one_play() {
    let fault = |nth: u32| {
        format!("{{ id = \"p{nth}\", kind = \"pause\", on = \"A\", at = \"{nth}s\", for = \"1s\" }}")
    };
    let faults: Vec<String> = (1..20).map(fault).collect();
    let text = format!(
        "version = 1\ntitle = \"Many\"\nduration = \"1h\"\nlock = {{ kind = \"etcd\", heartbeat = \"10ms\", election_timeout = \"100ms\" }}\n\
         worker = [{{ name = \"A\", program = [{{ acquire = \"job\" }}] }}]\nfault = [{}]",
        faults.join(", ")
    );
    let document = Document::parse(&text).expect("valid TOML");
    let baseline = simulate(&document.scenario().expect("it is good"));
    let all = scenario::why::otherwise(&document, &baseline);
    assert!(all.len() >= 19, "each fault is listed");
    assert!(
        all.iter().all(|other| other.differs.is_none()),
        "no alternative reaches its horizon, so the differences are unknown"
    );
    assert!(report::markdown(&baseline, &all).contains("| unknown |"));
}
