//! The end of a lease is the same in all views.

use fencepost_tests::explained::numbers;
use fencepost_tests::layouts::{SIZES, options_for};
use fencepost_tests::{cases, played};
use scenario::focus::{LeaseEvent, MarkSubject};
use scenario::series::leases;
use timeline::{BeliefState, Frame, Label, LabelStyle, Scene, layout};

#[test]
fn the_chart_and_the_timeline_turn_red_at_the_same_instant() {
    let mut compared = 0;
    for case in cases() {
        let run = case.run();
        let layout = layout(&Scene::of(&run), &options_for(&Frame::all(&run), SIZES[2]));
        let series = leases(&run);
        let shades = series.iter().flat_map(|lines| &lines.disagreements).filter(|shade| shade.believed);
        let starts: Vec<f64> = shades.map(|shade| layout.scale.x(shade.from)).collect();
        for piece in layout.beliefs.iter().filter(|piece| piece.state == BeliefState::Stale) {
            assert!(starts.iter().any(|x| (x - piece.rect.x).abs() < 1.0), "{}: {piece:?}", case.name());
            compared += 1;
        }
        assert!(starts.is_empty() || !run.facts.leases.is_empty(), "{}", case.name());
    }
    assert!(compared >= 50, "only {compared} beliefs outlast their leases");
}

/// The margin makes the holder expect less than the time by which its lease is cut short.
#[test]
fn an_early_expiry_has_one_length() {
    let run = played("clock-skew", None, &[("worker.W1.margin", "1s")]).explained();
    let frame = Frame::of(&run.focus);
    let layout = layout(&Scene::framed(&run, &frame), &options_for(&frame, SIZES[2]));
    let (expired, by) = run
        .focus
        .marks
        .iter()
        .find_map(|mark| match mark.subject {
            MarkSubject::Lease(_, LeaseEvent::ExpiredEarly { by }) => Some((mark.at, by)),
            _ => None,
        })
        .unwrap();
    let [gap] = layout.skew_gaps[..] else { panic!("{:?}", layout.skew_gaps) };
    assert_eq!([gap.x0, gap.x1], [expired, expired + by].map(|at| layout.scale.x_within(at)));
    let in_gap = |label: &&Label| label.style == LabelStyle::ByBar && (gap.x0..gap.x1).contains(&label.at.x);
    let label = layout.labels.iter().find(in_gap).unwrap();
    assert_eq!(numbers(&label.text).last(), Some(&10), "the end of the lease, and not the stop time");
}
