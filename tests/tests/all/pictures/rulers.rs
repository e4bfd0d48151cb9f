//! A wrong clock is a ruler of its own readings.

use fencepost_tests::layouts::label_defects;
use fencepost_tests::played;
use kernel::SimTime;
use scenario::Run;
use scenario::focus::{LeaseEvent, MarkSubject};
use timeline::{BlockPart, Frame, Hit, Layout, View, tolerance};

use super::focus::{WIDTHS, framed};

fn with_skew(keys: &str) -> Run {
    let fault = format!("[{{ id = 'skew', on = 'n1', at = '2s', {keys} }}]");
    played("clock-skew", None, &[("step", "[]"), ("fault", &fault)]).explained()
}

fn picture(run: &Run, width: f64) -> Layout {
    let mut frame = Frame::of(&run.focus);
    (frame.view, frame.magnified) = (View::whole(SimTime::from_secs(10)), None);
    framed(run, &frame, width)
}

/// Returns the true time and the reading of each number, in tenths of a second and in order of time.
fn numbers(layout: &Layout, only_deciding: bool) -> Vec<(i64, i64)> {
    let tenths = |micros: i64| (micros + 50_000).div_euclid(100_000);
    let readings = layout.clocks[0].readings.iter().filter(|one| one.is_deciding || !only_deciding);
    let mut all: Vec<_> =
        readings.map(|one| (tenths(layout.scale.micros_at(one.x)), tenths(one.micros))).collect();
    all.sort_unstable();
    all
}

#[test]
fn a_jump_skips_numbers_and_the_expiry_is_marked() {
    let layout = picture(&with_skew("kind = 'clock-jump', by = '6s'"), 1_000.0);
    assert_eq!(numbers(&layout, false)[..6], [(0, 0), (10, 10), (20, 20), (20, 80), (30, 90), (40, 100)]);
    assert_eq!(numbers(&layout, true), [(40, 100)]);
    let (ruler, fault) = (layout.clocks[0].ruler(), layout.blocks[0].fault);
    assert_eq!(layout.hit(ruler.centre(), tolerance::FINE, None), Some(Hit::Fault(fault, BlockPart::Body)));
}

#[test]
fn a_lease_ends_early_by_the_time_that_it_had_left() {
    let lost_seconds = |run: Run| {
        run.focus.marks.iter().find_map(|mark| {
            let MarkSubject::Lease(_, LeaseEvent::ExpiredEarly { by }) = mark.subject else { return None };
            Some(by.as_micros() / 1_000_000)
        })
    };
    assert_eq!(lost_seconds(with_skew("kind = 'clock-jump', by = '6s'")), Some(6));
    assert_eq!(lost_seconds(with_skew("kind = 'clock-jump', by = '1h'")), Some(8));
    assert_eq!(lost_seconds(played("redlock", None, &[]).explained()), None, "each key has its own deadline");
}

#[test]
fn the_clock_of_a_crashed_primary_ends_no_lease() {
    let plain = fencepost_tests::case("failover", None);
    for skew in ["kind = 'clock-jump'\nby = '1m'", "kind = 'clock-drift'\nppm = 99000000"] {
        let text =
            format!("{}\n[[fault]]\nid = 'skew'\non = 'n1'\nat = '3s'\n{skew}", plain.document.to_toml());
        let [with, without] = [fencepost_tests::run_text(&text), plain.run()].map(Run::explained);
        assert_eq!(with.facts.leases[0].end(with.end()), without.facts.leases[0].end(without.end()));
        assert_eq!(with.focus.cause, without.focus.cause);
    }
}

#[test]
fn a_slow_clock_stretches_the_numbers() {
    let layout = picture(&with_skew("kind = 'clock-drift', ppm = '50 % slow'"), 1_000.0);
    assert_eq!(
        numbers(&layout, false),
        [(0, 0), (10, 10), (20, 20), (40, 30), (60, 40), (80, 50), (100, 60)]
    );
}

#[test]
fn each_number_is_a_reading_of_the_clock_whatever_the_skew() {
    let jumps = ["1ms", "-5s", "3.21s", "2h", "-400h"].map(|by| format!("kind = 'clock-jump', by = '{by}'"));
    let drifts = [200, -900_000, 3_000_000, 99_000_000]
        .map(|ppm| format!("kind = 'clock-drift', for = '5s', ppm = {ppm}"));
    for keys in jumps.iter().chain(&drifts) {
        let run = with_skew(keys);
        for layout in WIDTHS.map(|width| picture(&run, width)) {
            let line = &layout.clocks[0];
            assert!(line.readings.iter().any(|one| one.area.x > layout.blocks[0].main.x), "{keys}");
            assert_eq!(label_defects(&layout), [""; 0], "{keys}");
            for reading in &line.readings {
                // At a jump, the ruler has the readings before and after it.
                let at = layout.scale.at(reading.x);
                let around = [SimTime::from_micros(at.as_micros().saturating_sub(1)), at];
                let read = around.map(|at| run.trace.clock(line.host, at).unwrap().wall_at(at).as_micros());
                assert!(
                    read.iter().any(|micros| micros.abs_diff(reading.micros) <= 100),
                    "{keys}: {reading:?}"
                );
            }
        }
    }
}
