//! Each event has one time and one meaning in the facts. The sentences are in `golden/agreement.txt`.

use document::model::EventKind;
use document::product::Evidence;
use document::{Document, Path};
use fencepost_tests::documents::{document, of_explanation as input};
use fencepost_tests::explained::text_of;
use fencepost_tests::{golden, played};
use kernel::Span;
use scenario::facts::{IncidentKind, WriteKind};
use scenario::focus::MarkSubject;
use scenario::{Availability, Colour, Move, Run, StepSubject, simulate};
use timeline::{BlockPart, FaultDrag, Frame, Options, Scene, layout};

use super::truth::{millis, story, times};

fn run(document: &Document) -> Run {
    simulate(&document.scenario().unwrap()).explained()
}

#[test]
fn a_check_comes_before_the_pause_that_holds_its_write_back() {
    let run = run(&input("check-before-pause", &[]));
    let pause = &run.facts.blocks[0];
    assert_eq!((millis(pause.from), pause.until.map(millis)), (4_010, Some(16_100)));
    let at_stop = run.events.iter().filter(|event| event.at == pause.from);
    assert_eq!(at_stop.map(|event| event.kind).collect::<Vec<_>>(), [EventKind::Checked, EventKind::Paused]);
    assert_eq!(times(&run, EventKind::Checked), [4_010, 9_513]);
}

#[test]
fn a_drag_moves_the_planned_start_of_a_pause_before_a_send() {
    let run = run(&input("check-before-pause", &[]));
    let drag = FaultDrag::of(&run, run.facts.blocks[0].fault, BlockPart::Body).unwrap();
    assert_eq!(drag.moved(500_000, Span::from_millis(50)), [(Path::parse("fault.p.at"), "1.6s".to_owned())]);
}

#[test]
fn a_grant_that_never_arrived_is_not_lost_and_repeats_no_token() {
    for token in [&[][..], &[("lock.token", "counter"), ("worker.A.send_token", "true")]] {
        let run = run(&input("unconfirmed-grant", token));
        assert_eq!((run.verdict.lost_acks, run.verdict.token_regressions), (0, 0));
        assert_eq!(run.assessment.availability, Availability::Ok);
        let held = run.facts.lease_of(&run.facts.beliefs[0]).unwrap();
        assert!(held.granted > run.facts.leader_terms[1].from);
    }
    let received = run(&input("unconfirmed-grant", &[("lock.wait", "0")]));
    assert_eq!(received.verdict.lost_acks, 1);
}

#[test]
fn a_grant_that_never_arrived_does_not_make_its_own_worker_stale() {
    let run = story("playground", &["kind = 'pause', on = 'n1', at = '3.05s', for = '8s'"]);
    assert_eq!(run.facts.leases.iter().filter(|lease| lease.beliefs.is_empty()).count(), 1);
    assert_eq!(run.verdict.stale_accepted, 0);
    assert_eq!(run.banner(Move::Opened).colour, Colour::Neutral);
}

#[test]
fn work_is_not_unfinished_while_a_worker_waits_for_a_lease_to_end() {
    let short = run(&input("late-renewal", &[]));
    assert_eq!((short.verdict.unfinished, short.assessment.availability), (0, Availability::Stuck));
    assert_eq!(explore::LongerRun::of(&short).unwrap().judged.items_done, 3);
}

#[test]
fn a_lease_of_etcd_follows_the_wall_clock_that_times_it() {
    for (by, expiry) in [("-10m", 630), ("12s", 18)] {
        let run = run(&input("clock-set-back", &[("fault.back.by", by)]));
        assert_eq!(millis(run.facts.leases[0].deadlines.last().unwrap().until) / 1_000, expiry);
    }
}

#[test]
fn the_failover_and_the_sweeper_behind_a_wait_are_steps() {
    let failover = run(&input("slow-promotion", &[]));
    assert!(failover.focus.steps.iter().any(|step| matches!(step.subject, StepSubject::Fault(_))));
    let swept = waits_for_sweeper();
    let requeue = swept.facts.writes.iter().position(|write| write.kind == WriteKind::Requeue).unwrap();
    assert!(swept.focus.steps.iter().any(|step| step.subject == StepSubject::Write(requeue)));
    assert_eq!(swept.focus.wait[0].until, swept.facts.writes[requeue].at);
}

fn waits_for_sweeper() -> Run {
    story("billing", &["kind = 'pause', on = 'C', at = '25.1s', for = '28.9s'"])
}

#[test]
fn a_failover_that_needs_refused_connections_names_them() {
    let names_them = |changes: &[(&str, &str)]| {
        let document = input("refusing-server", changes);
        let all = scenario::listing::assumptions(&document, &document.scenario().unwrap());
        all.iter().flat_map(|one| &one.changes).any(|change| change.path == "fault.incident.mode")
    };
    assert!(names_them(&[]));
    assert!(names_them(&[("fault.incident.kind", "crash"), ("fault.incident.on", "n1")]));
    assert!(!names_them(&[("fault.incident.kind", "crash"), ("fault.incident.on", "n3")]));
    assert!(!names_them(&[("fault.incident.mode", "silent")]));
}

#[test]
fn a_stale_read_counts_however_the_next_holder_waits() {
    for wait in ["queue", "{ poll = '500ms' }"] {
        let changes = [("worker.A.wait", wait), ("worker.B.wait", wait)];
        let stale_reads = |variant| played("stale-read", variant, &changes).verdict.stale_reads;
        assert_eq!([None, Some("slow-clock"), Some("read-index")].map(stale_reads), [1, 1, 0], "{wait}");
    }
}

#[test]
fn a_stale_read_has_a_step_and_an_arrow_from_within_the_leader_lease() {
    let story = document("stale-read", &[]);
    for document in [story.with_variant("slow-clock").unwrap(), story, input("grant-not-known-yet", &[])] {
        let run = run(&document);
        let n1 = run.topology.process("n1").unwrap();
        let is_stale = IncidentKind::Read { from: n1, stale: true };
        let read = run.facts.incidents.iter().find(|one| one.what == is_stale).unwrap();
        assert!(run.focus.steps.iter().any(|step| (step.process, step.at) == (n1, read.at)));
        let mut subjects = run.focus.marks.iter().map(|mark| mark.subject);
        assert!(subjects.any(|mark| matches!(mark, MarkSubject::LeaderLease { until } if read.at < until)));
        for width in [380.0, 1_200.0] {
            let frame = Frame::of(&run.focus);
            let options = Options { view: Some(frame.view), ..Options::for_width(width) };
            let picture = layout(&Scene::framed(&run, &frame), &options);
            let starts: Vec<f64> = picture.stale_reads().map(|arrow| arrow.from.x).collect();
            assert_eq!(starts, [picture.scale.x(read.at)]);
            assert_eq!(picture.deciding_votes().count(), 1);
            assert!(picture.labels.iter().any(|label| label.text.starts_with("stale read")), "{width}");
        }
    }
}

#[test]
fn only_a_leader_without_read_index_has_unjudged_reads() {
    for (reads, is_unjudged) in [("check-quorum", true), ("read-index", false)] {
        let run = run(&input("deposed-reader", &[("lock.reads", reads)]));
        assert_eq!(Evidence::of(&run.scenario).condition().is_some(), is_unjudged);
        assert_eq!(run.focus.availability.is_some(), is_unjudged);
    }
}

#[test]
fn the_sentences_are_those_of_the_golden_file() {
    let names = ["never-reads", "slow-promotion", "dropped-update", "deposed-reader", "grant-not-known-yet"];
    let mut runs = Vec::from(names.map(|name| run(&input(name, &[]))));
    let crash = "[{ id = 'f', kind = 'crash', on = 'db', at = '3.1s', for = '1s' }]";
    let instead = |name, fault| run(&document(name, &[("fault", &format!("[{{ id = 'f', {fault} }}]"))]));
    let minimum_hold = [
        ("fault", "[]"),
        ("lock.kind", "postgres-row"),
        ("worker.A.hold_at_least", "5s"),
        ("worker.A.program", "[{ acquire = 'job' }, { work = '2s' }, { write = 'db' }, { release = 'job' }]"),
    ];
    runs.extend([
        run(&input("marker-expires", &[("fault", crash)])),
        run(&input("never-reads", &minimum_hold)),
        waits_for_sweeper(),
        story("clock-skew", &["kind = 'failover', at = '1.4s'"]),
        story("chubby", &["kind = 'failover', at = '26.5s', for = '10s'"]),
        story("lease-row", &["kind = 'clock-jump', on = 'n1', at = '19.1s', by = '10s'"]),
        story("message-processed-twice", &["kind = 'pause', on = 'A', at = '22.5s', for = '80s'"]),
        run(&document("two-leaders", &[("fault.cut.for", "800ms")])),
        story("advisory-connection", &["kind = 'failover', at = '6s'"]),
        // The release comes after the end of the lease, or does not arrive.
        story("lost-token", &["kind = 'partition', from = 'n2', to = 'others', at = '2s'"]),
        instead("early-expiry", "kind = 'partition', from = 'n1', to = 'others', at = '13.8s', for = '9.8s'"),
        // The holder never renews, or renews before the restart of its lease matters.
        instead("early-expiry", "kind = 'pause', on = 'billing', at = '13.6s', for = '5.3s'"),
        story("etcd-line", &["kind = 'partition', from = 'n1', to = 'others', at = '12.8s'"]),
        // A token is repeated in a run that ends too early, or after a grant that nobody has used.
        story("failover", &["kind = 'crash', on = 'W1', at = '6.4s', for = '2.1s'"]),
        story("lost-token", &["kind = 'pause', on = 'n1', at = '0.9s', for = '6.1s'"]),
    ]);
    let section = |run: &Run| format!("# {}\n{}{}\n", run.scenario.title, text_of(run), run.headline.text());
    let sections: Vec<String> = runs.iter().map(section).collect();
    golden::check_file(&golden::path("agreement.txt"), &sections.join("\n")).unwrap();
}
