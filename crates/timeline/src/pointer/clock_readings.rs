//! Readings of a host's clocks, for the tooltip of a lane.

use document::text::{drift, possessive, time};
use kernel::{HostId, Rate, SimTime};
use scenario::Run;

/// Returns the true time and the readings of a host's clocks: "12.4 s; B's wall clock reads 9.4 s".
pub fn clock_readings(run: &Run, host: HostId, at: SimTime) -> String {
    let truth = time(at.display_micros());
    let Some(line) = run.trace.clock(host, at) else { return truth };
    let (mono, wall) = (line.mono_at(at).as_micros() as i64, line.wall_at(at).as_micros());
    let possessive = possessive(run.topology.hosts.get(usize::from(host.0)).map_or("", |name| name));
    let is_true = |micros: i64| micros.abs_diff(at.as_micros() as i64) < 1_000;
    match (is_true(mono), is_true(wall)) {
        (true, true) => format!("{truth}; {possessive} clocks {}", pace(run, host, at)),
        (true, false) => format!("{truth}; {possessive} wall clock reads {}", time(wall)),
        (false, true) => format!("{truth}; {possessive} monotonic clock reads {}", time(mono)),
        (false, false) if mono == wall => format!("{truth}; {possessive} clocks read {}", time(mono)),
        (false, false) => {
            format!("{truth}; {possessive} monotonic clock reads {}, wall clock {}", time(mono), time(wall))
        }
    }
}

/// Describes clocks that read the true time: how they run, or when they will go wrong.
fn pace(run: &Run, host: HostId, at: SimTime) -> String {
    let error = |rate: Option<Rate>| match rate {
        None => Some("stand still".to_owned()),
        Some(rate) if rate == Rate::NOMINAL => None,
        Some(rate) => {
            Some(format!("run {}", drift(rate.millionths() as i32 - Rate::NOMINAL.millionths() as i32)))
        }
    };
    if let Some(now) = run.trace.clock(host, at).and_then(|segment| error(segment.rate)) {
        return now;
    }
    let Some((_, next)) = run.trace.clocks().iter().find(|(of, segment)| *of == host && segment.from > at)
    else {
        return "are correct".to_owned();
    };
    let from = time(next.from.display_micros());
    error(next.rate)
        .map_or_else(|| format!("are correct until {from}"), |error| format!("{error} from {from} on"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_drift_is_told_before_the_readings_differ() {
        let story = scenario::FIRST_STORY;
        let mut document = document::Document::parse(story.text).expect("the scenario is valid");
        let drift = r#"[{ id = "gc", kind = "clock-drift", on = "W1", at = "1s", ppm = "90 % slow" }]"#;
        document.set("fault", drift).expect("the fault is valid");
        let run = scenario::simulate(&document.scenario().expect("the scenario is valid"));
        let host = run.topology.host("W1").expect("the host exists");
        let said = [935, 1_000].map(|millis| pace(&run, host, SimTime::from_millis(millis)));
        assert_eq!(said, ["run 90 % slow from 1 s on", "run 90 % slow"]);
    }

    /// B's wall clock jumps by −3 s at 16 s; its monotonic clock does not.
    #[test]
    fn a_stepped_wall_clock_is_told_beside_true_time() {
        let story = scenario::story("billing").expect("the scenario is built in");
        let scenario = document::Document::parse(story.text).and_then(|document| document.scenario());
        let run = scenario::simulate(&scenario.expect("the scenario is valid"));
        let said = |name: &str, millis| {
            let host = run.topology.host(name).expect("the host exists");
            clock_readings(&run, host, SimTime::from_millis(millis))
        };
        assert_eq!(said("B", 15_000), "15 s; B's clocks are correct until 16 s");
        assert_eq!(said("B", 20_500), "20.5 s; B's wall clock reads 17.5 s");
        assert_eq!(said("A", 20_500), "20.5 s; A's clocks are correct");
    }
}
