//! The picture shows the small events that decide a run, in a range and with an axis that suit them.

use document::Document;
use fencepost_tests::explained::runs;
use fencepost_tests::layouts::label_defects;
use fencepost_tests::played;
use kernel::SimTime;
use scenario::focus::{IncidentRole, LeaseEvent, MarkSubject, WriteRole};
use scenario::{FaultRole, Run};
use timeline::{Frame, Geometry, Layout, MarkSource, Options, PieceShape, Scene, layout_in};

use super::focus::{WIDTHS, framed};

fn picture(run: &Run) -> Layout {
    framed(run, &Frame::of(&run.focus), WIDTHS[1])
}

const CHARGE: &str = include_str!("../../../figures/charge.toml");
const TOKENS: &str = include_str!("../../../figures/tokens.toml");

fn variant(text: &str, name: &str, changes: &[(&str, &str)]) -> Run {
    let document = Document::parse(text).unwrap().with_variant(name).unwrap();
    scenario::simulate(&fencepost_tests::documents::changed(document, changes).scenario().unwrap())
        .explained()
}

/// Returns the run of two workers with these keys. The second one starts after 2 s.
fn two_workers(top: &str, worker: &str) -> Run {
    let second = "name = 'B'\nextends = 'A'\nstart = '2s'";
    let text =
        format!("version = 1\ntitle = 't'\n{top}\n[[worker]]\nname = 'A'\n{worker}\n[[worker]]\n{second}");
    scenario::simulate(&Document::parse(&text).unwrap().scenario().unwrap()).explained()
}

/// Returns the process and the time, in tenths of a second, of each matching mark.
fn marked(run: &Run, matches: impl Fn(MarkSubject) -> bool) -> Vec<(&str, u64)> {
    let marks = run.focus.marks.iter().filter(|mark| matches(mark.subject));
    marks.map(|mark| (run.name(mark.process), (mark.at.as_micros() + 50_000) / 100_000)).collect()
}

fn is_drawn(run: &Run, source: MarkSource) -> bool {
    let mut frame = Frame::of(&run.focus);
    (frame.view, frame.processes) = (timeline::View::whole(run.horizon()), None);
    framed(run, &frame, WIDTHS[2]).marks.iter().any(|mark| mark.source == source)
}

fn incidents(run: &Run, wanted: IncidentRole) -> Vec<(&str, u64)> {
    marked(run, |subject| match subject {
        MarkSubject::Incident(index, role) => role == wanted && is_drawn(run, MarkSource::Moment(index)),
        _ => false,
    })
}

fn writes(run: &Run, wanted: WriteRole) -> Vec<(&str, u64)> {
    marked(run, |subject| match subject {
        MarkSubject::Write(index, role) => role == wanted && is_drawn(run, MarkSource::Write(index)),
        _ => false,
    })
}

#[test]
fn a_pause_is_before_the_check_after_it_or_after_the_write() {
    assert_eq!(
        incidents(&variant(CHARGE, "check", &[("fault.pause.at", "1.2s")]), IncidentRole::CheckFailed),
        [("W1", 162)]
    );
    assert_eq!(
        incidents(&variant(CHARGE, "check", &[("fault.pause.at", "1.7s")]), IncidentRole::CheckPassed),
        [("W1", 15)]
    );
    let run = played("zookeeper", None, &[("fault.a-pause.at", "5.9s")]).explained();
    assert_eq!(incidents(&run, IncidentRole::CheckPassed), [("A", 38)]);
    assert_eq!(writes(&run, WriteRole::Last), [("A", 40)]);
    assert_eq!(incidents(&run, IncidentRole::LossNoticed), [("A", 219)]);
}

#[test]
fn a_read_is_before_or_after_the_other_write() {
    assert_eq!(
        incidents(&variant(CHARGE, "no-lock", &[("worker.W2.start", "1s")]), IncidentRole::ReadNothing),
        [("W1", 0), ("W2", 10)]
    );
    assert_eq!(
        incidents(&variant(CHARGE, "no-lock", &[("worker.W2.start", "4s")]), IncidentRole::ReadDone),
        [("W2", 40)]
    );
    assert_eq!(writes(&variant(TOKENS, "before-the-read", &[]), WriteRole::Claim), [("W2", 100)]);
}

#[test]
fn a_late_write_is_drawn_within_the_lock_delay() {
    let run = played("consul", None, &[]).explained();
    assert_eq!(writes(&run, WriteRole::Late), [("A", 309)]);
    let is_delay = |subject| matches!(subject, MarkSubject::Lease(0, LeaseEvent::LockDelay { .. }));
    assert_eq!(marked(&run, is_delay), [("A", 250)]);
}

#[test]
fn a_grant_reaches_the_next_leader_or_does_not() {
    let is_copy = |subject| matches!(subject, MarkSubject::Lease(0, LeaseEvent::Copied { .. }));
    let is_lost = |subject| matches!(subject, MarkSubject::Lease(0, LeaseEvent::NotCopied { .. }));
    let is_vote = |subject| matches!(subject, MarkSubject::Lease(0, LeaseEvent::Vote { .. }));
    let [fast, slow] = ["0.6s", "1.5s"].map(|lag| variant(TOKENS, "redis", &[("lock.lag", lag)]));
    let raft = variant(TOKENS, "raft", &[]);
    assert_eq!((marked(&fast, is_copy), marked(&fast, is_lost)), (vec![("n2", 6)], vec![]));
    assert_eq!((marked(&slow, is_copy), marked(&slow, is_lost)), (vec![], vec![("n2", 10)]));
    assert_eq!(
        (marked(&raft, is_copy), marked(&raft, is_vote)),
        (vec![("n2", 0), ("n3", 0)], vec![("n3", 19)])
    );
}

#[test]
fn an_outage_shows_both_renewals_and_the_return_of_the_holder() {
    let run = two_workers(
        "duration = '3m'\nlock.kind = 'kubernetes'
         fault = [{ id = 'api', kind = 'partition', from = 'workers', to = 'lock', at = '25s', for = '60s' }]",
        "client = 'patroni'\nprogram = [{ acquire = 'leader' }, { work = '3m' }]",
    );
    let is_last = |subject| matches!(subject, MarkSubject::Lease(0, LeaseEvent::LastRenewal { .. }));
    assert_eq!(marked(&run, is_last), [("A", 200)]);
    assert_eq!(incidents(&run, IncidentRole::RenewalFailed).len(), 1);
    assert!(run.focus.to > run.facts.beliefs[1].from);
}

#[test]
fn a_partition_shades_only_its_smaller_side() {
    let run = played("raft", None, &[]).explained();
    let layout = picture(&run);
    let shades = || layout.pieces.iter().filter(|piece| piece.shape == PieceShape::Shade);
    let shaded = layout.lanes.iter().filter(|lane| shades().any(|shade| shade.rect.overlaps(&lane.body)));
    assert_eq!(shaded.map(|lane| run.name(lane.process)).collect::<Vec<_>>(), ["n1", "r1"]);
}

#[test]
fn a_program_that_has_ended_is_not_drawn_as_a_holder() {
    let run = two_workers(
        "duration = '5m'\nlock = { kind = 'redis', ttl = '30s' }",
        "client = 'redisson'\nprogram = [{ acquire = 'job' }, { work = '9s' }]",
    );
    assert_eq!(marked(&run, |subject| subject == MarkSubject::Unreleased(0)), [("A", 90)]);
    let layout = picture(&run);
    assert!(layout.beliefs.iter().all(|piece| piece.rect.right() < layout.scale.x(SimTime::from_secs(10))));
}

#[test]
fn a_long_run_has_a_short_focus_and_an_axis_in_hours() {
    let run = two_workers(
        "duration = '24h'\nlock.kind = 'redis'\nstore = [{ name = 'mail', kind = 'unfenced' }]",
        "program = [{ acquire = 'job' }, { work = '200ms' }, { write = 'mail' }, { release = 'job' }]",
    );
    assert!(run.focus.to < SimTime::from_secs(4), "{}", run.focus.to);
    let layout = framed(&run, &Frame::all(&run), WIDTHS[0]);
    let labels: Vec<_> = layout.ticks.iter().map(|tick| layout.tick_label(tick).0).collect();
    assert_eq!(labels, ["0 s", "6 h", "12 h", "18 h", "24 h"]);
}

#[test]
fn a_fault_is_quiet_if_it_plays_no_part_even_when_selected() {
    let mut quiet = 0;
    for (name, run) in runs() {
        let frame = Frame::of(&run.focus);
        for (effect, width) in run.focus.faults.iter().flat_map(|effect| WIDTHS.map(|width| (effect, width)))
        {
            let options = Options { view: Some(frame.view), ..Options::for_width(width) };
            let scene = Scene::framed(&run, &frame);
            let layout = layout_in(&Geometry::of(&scene, &options, Some(effect.fault)), &scene);
            assert_eq!(label_defects(&layout), [""; 0], "{name}");
            if let Some(block) = layout.block(effect.fault) {
                let is_quiet = layout.pieces[block.pieces.start].shape == PieceShape::Shade;
                assert_eq!(is_quiet, effect.role == FaultRole::None, "{name}");
                quiet += usize::from(is_quiet);
            }
        }
    }
    assert!(quiet > 10, "{quiet}");
}
