//! Chart data of the billing story, and of hosts with jumping, suspended and fast clocks.

use document::Document;
use scenario::series::{LeaseSeries, LeaseView, Point, clocks, describe_clocks, describe_lease, leases};
use scenario::{Run, simulate, story};

fn billing(variant: Option<&str>) -> Run {
    let document = Document::parse(story("billing").unwrap().text).unwrap();
    let document = variant.map_or(document.clone(), |variant| document.with_variant(variant).unwrap());
    simulate(&document.scenario().unwrap())
}

/// Rounds instants and values to milliseconds.
fn ms(corners: &[Point]) -> Vec<(u64, i64)> {
    let round = |micros: i64| (micros + 500).div_euclid(1_000);
    corners.iter().map(|corner| (round(corner.at.as_micros() as i64) as u64, round(corner.micros))).collect()
}

fn of<'a>(all: &'a [LeaseSeries], run: &Run, worker: &str) -> &'a LeaseSeries {
    all.iter().find(|lines| run.name(lines.worker) == worker).unwrap()
}

fn left(side: &LeaseView) -> Vec<(u64, i64)> {
    ms(&side.left)
}

fn disagreements(lines: &LeaseSeries) -> Vec<(u64, u64, bool)> {
    let millis = |at: kernel::SimTime| (at.as_micros() + 500) / 1_000;
    let all = lines.disagreements.iter().map(|disagreements| {
        (millis(disagreements.from), millis(disagreements.until), disagreements.believed)
    });
    all.filter(|(from, until, _)| until > from).collect()
}

fn offsets(corners: &[Point]) -> Vec<(u64, i64)> {
    let off: Vec<Point> = corners.iter().map(|corner| corner.off_true()).collect();
    ms(&off)
}

#[test]
fn a_paused_holder_believes_on_and_its_own_clock_says_that_it_is_past_its_stop_time() {
    let run = billing(None);
    let all = leases(&run);
    let a = of(&all, &run, "A");
    assert_eq!(left(&a.beliefs[0]), [(0, 8_000), (3_000, 5_000), (3_000, 8_000), (19_000, -8_000)]);
    let record = a.record.as_ref().unwrap();
    assert_eq!(left(record), [(0, 10_000), (3_000, 7_000), (3_000, 10_000), (13_000, 0)]);
    assert_eq!(disagreements(a), [(13_000, 19_000, true)]);
    let stop = a.beliefs[0].limits.last().unwrap();
    assert_eq!((stop.reading + 500) / 1_000, 11_000);
    assert_eq!((stop.reached_at.unwrap().as_micros() + 500) / 1_000, 11_000);
    assert_eq!(a.beliefs[0].limits[0].reached_at, None, "the first stop time was extended before it passed");
}

#[test]
fn a_dead_holder_s_lease_stays_on_record_until_it_runs_out() {
    let run = billing(None);
    let all = leases(&run);
    let b = of(&all, &run, "B");
    assert_eq!(left(b.record.as_ref().unwrap()).last(), Some(&(29_500, 0)));
    assert_eq!(left(&b.beliefs[0]).last(), Some(&(21_500, 6_000)));
    assert_eq!(disagreements(b), [(21_500, 29_500, false)]);
}

#[test]
fn a_new_leader_gives_a_lease_its_full_length_again_on_its_own_clock() {
    let run = billing(Some("c-dies"));
    let all = leases(&run);
    let c = of(&all, &run, "C");
    let record = c.record.as_ref().unwrap();
    assert_eq!(left(record)[left(record).len() - 3..], [(49_100, 7_100), (49_100, 10_000), (59_100, 0)]);
    let host =
        |limit: &scenario::series::LeaseLimit| run.topology.hosts[usize::from(limit.host.0)].to_string();
    let hosts: Vec<String> = record.limits.iter().map(host).collect();
    assert_eq!(hosts, ["n1", "n1", "n1", "n2"]);
    assert_eq!(disagreements(c), [(47_000, 59_100, false)]);
}

#[test]
fn a_step_of_the_wall_clock_moves_what_is_timed_on_it_and_nothing_else() {
    let run = billing(None);
    let b = &clocks(&run)[4];
    assert_eq!(&*b.name, "B");
    assert_eq!(offsets(&b.mono), [(0, 0), (16_000, 0), (60_000, 0)]);
    assert_eq!(offsets(&b.wall), [(0, 0), (16_000, 0), (16_000, -3_000), (60_000, -3_000)]);
    assert!(clocks(&run).iter().all(|host| host.are_exact() == (host.name != b.name)));

    let run = billing(Some("wall-clock"));
    let all = leases(&run);
    let b = of(&all, &run, "B");
    let belief = &b.beliefs[0];
    assert_eq!(left(belief), [(13_500, 8_000), (16_000, 5_500), (16_000, 8_500), (24_500, 0)]);
    assert_eq!(left(b.record.as_ref().unwrap()), [(13_500, 10_000), (23_500, 0)]);
    assert_eq!(disagreements(b), [(23_500, 24_500, true)], "a second past the service's deadline");
}

const BENT: &str = r#"
version = 1
title   = "Clocks that are bent"
duration = "20s"

[network]
delay = "20us"

[lock]
kind = "lab"
ttl  = "10s"

[[store]]
name = "disk"
kind = "unfenced"

[[host]]
name        = "W"
wall_offset = "2s"

[[worker]]
name    = "W"
program = [{ acquire = "job" }, { work = "15s" }, { release = "job" }]
renew   = { every = "9s" }

[[fault]]
id   = "sleep"
kind = "suspend"
on   = "W"
at   = "2s"
for  = "3s"

[[fault]]
id   = "fast"
kind = "clock-drift"
on   = "W"
at   = "8s"
for  = "2s"
ppm  = 500000
"#;

#[test]
fn suspension_stops_what_is_left_and_a_fast_clock_eats_it() {
    let run = simulate(&Document::parse(BENT).unwrap().scenario().unwrap());
    let w = clocks(&run).into_iter().find(|host| &*host.name == "W").unwrap();
    let behind = [(0, 0), (2_000, 0), (5_000, -3_000), (8_000, -3_000), (10_000, -2_000), (20_000, -2_000)];
    assert_eq!(offsets(&w.mono), behind);
    let all = leases(&run);
    let lines = of(&all, &run, "W");
    let belief = &lines.beliefs[0];
    let first = belief.left[0].micros;
    let spent = belief.left.iter().map(|corner| Point { at: corner.at, micros: first - corner.micros });
    let spent = ms(&spent.collect::<Vec<_>>());
    assert_eq!(spent[..5], [(0, 0), (2_000, 2_000), (5_000, 2_000), (8_000, 5_000), (10_000, 8_000)]);
    // The server's own clock is exact: for the lock service, the lease expires at 10 s.
    assert_eq!(left(lines.record.as_ref().unwrap()).last(), Some(&(10_000, 0)));
    let said = describe_clocks(&w);
    assert!(said.starts_with("monotonic clock −2 s off at the end (range −3 s to 0 s); wall"), "{said}");
}

#[test]
fn the_same_in_words() {
    let run = billing(None);
    let all = leases(&run);
    assert_eq!(
        describe_lease(of(&all, &run, "A"), &run.topology),
        "token 7; holder: 0 s to 19 s, stop time 11 s on its monotonic clock; lock service: 0 s to 13 s, \
         deadline 13 s on n1's monotonic clock; valid for the holder only: 13 s to 19 s (6 s)"
    );
    let said: Vec<String> = clocks(&run).iter().map(describe_clocks).collect();
    assert_eq!(said[3], "both clocks exact");
    assert_eq!(said[4], "monotonic clock exact; wall clock −3 s off at the end (range −3 s to 0 s)");
}
