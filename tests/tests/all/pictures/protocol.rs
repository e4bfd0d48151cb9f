//! Messages, log entries and commits: in the chapter on Raft, and in the zoom to a grant or an election.

use fencepost_tests::explained::runs;
use fencepost_tests::layouts::{SIZES, options_for};
use fencepost_tests::played;
use kernel::{SimTime, Span};
use scenario::system::{self, Prominence, Topic};
use scenario::{Focus, Group, Run};
use timeline::schedule::Schedule;
use timeline::{Arrow, Frame, Layout, Point, Scene, View, layout_of_run, protocol_tip, tolerance};

use super::focus::{WIDTHS, framed};

fn chapter(variant: Option<&str>) -> (Run, Layout) {
    let run = played("raft-log", variant, &[]).explained();
    let layout = framed(&run, &Frame::of(&run.focus), WIDTHS[1]);
    (run, layout)
}

fn zoomed(run: &Run, (from, to): (SimTime, SimTime), width: f64) -> Layout {
    let mut frame = Frame::all(run);
    frame.view = View { from, to }.within(run.horizon());
    framed(run, &frame, width)
}

fn millis(at: SimTime) -> u64 {
    at.as_micros() / 1_000
}

/// Returns the server, the time in milliseconds and the text of each strong chip, in order of time.
fn strong_chips<'a>(run: &'a Run, layout: &'a Layout) -> Vec<(u64, &'a str, &'a str)> {
    let mut all: Vec<_> = layout
        .chips()
        .filter(|chip| chip.is_strong)
        .map(|chip| (&run.logs().writes[chip.write], &*chip.text))
        .map(|(write, text)| (millis(write.at), run.name(write.server), text))
        .collect();
    all.sort_unstable();
    all
}

/// Returns the time of the sending, the sender and the receiver of the arrows that are at least strong.
fn strong_arrows<'a>(run: &'a Run, layout: &Layout, topic: Topic) -> Vec<(u64, &'a str, &'a str)> {
    let messages = layout.arrows().map(|arrow| arrow.message);
    let strong =
        messages.filter(|message| message.prominence >= Prominence::Strong && message.topic == topic);
    let mut all: Vec<_> =
        strong.map(|message| (millis(message.sent), run.name(message.from), run.name(message.to))).collect();
    all.sort_unstable();
    all
}

#[test]
fn the_answer_leaves_with_the_commit_after_a_majority_has_the_entry() {
    let (run, layout) = chapter(None);
    assert_eq!(
        strong_chips(&run, &layout)[..3],
        [(1_430, "n1", "A: 33"), (1_880, "n2", "A: 33"), (1_880, "n3", "A: 33")]
    );
    let copies_and_confirmation = [(1_430, "n1", "n2"), (1_430, "n1", "n3"), (1_880, "n2", "n1")];
    assert_eq!(strong_arrows(&run, &layout, Topic::Replication)[..3], copies_and_confirmation);
    assert_eq!(strong_arrows(&run, &layout, Topic::Request)[0], (2_330, "n1", "A"));
    let commit = layout.commit_marks().find(|mark| mark.is_strong).unwrap();
    assert_eq!((commit.lane, commit.centre.x), (0, layout.scale.x(SimTime::from_millis(2_330))));
}

#[test]
fn an_entry_without_a_majority_is_hollow_and_is_replaced() {
    let (run, layout) = chapter(Some("cut-off"));
    let hollow: Vec<_> = layout.chips().filter(|chip| chip.is_hollow).collect();
    assert_eq!(hollow.iter().map(|chip| (chip.lane, &*chip.text)).collect::<Vec<_>>(), [(0, "claim A")]);
    let entries = &run.logs().writes[hollow[0].write].entries;
    let replacing = layout.chips().find(|chip| run.logs().writes[chip.write].replaced == *entries).unwrap();
    assert_eq!(replacing.lane, 0);
    let lost = layout.arrows().filter(|arrow| millis(arrow.message.sent) == 1_430 && !arrow.line.arrives);
    assert_eq!(lost.filter(|arrow| arrow.message.prominence == Prominence::Strong).count(), 2);
    assert!(run.focus.steps.iter().any(|step| (run.name(step.process), millis(step.at)) == ("n1", 1_430)));
}

#[test]
fn a_candidate_without_the_entry_is_refused_once_and_the_other_one_wins() {
    let (run, layout) = chapter(Some("behind"));
    let refusal = |arrow: &Arrow| Some((arrow.message, arrow.message.missing_entry(&run)?));
    let [(message, entry)] = layout.arrows().filter_map(refusal).collect::<Vec<_>>()[..] else {
        panic!("one refusal")
    };
    assert_eq!([run.name(message.from), run.name(message.to)], ["n2", "n3"]);
    assert_eq!(run.logs().entry_of(0), Some(entry));
    assert!(run.focus.steps.iter().any(|step| (step.process, step.at) == (message.from, message.sent)));
    let leaders: Vec<_> = run.facts.leader_terms.iter().map(|term| run.name(term.process)).collect();
    assert_eq!(leaders, ["n1", "n2"]);
}

#[test]
fn every_start_of_the_failover_has_a_grant_and_a_receipt_in_view_and_repeats_no_token() {
    for tenths in 0..140 {
        let start = format!("{}ms", tenths * 100);
        let run = played("raft-log", None, &[("fault.failover.at", &start)]);
        let layout = framed(&run, &Frame::of(&run.focus), WIDTHS[1]);
        assert_eq!((run.verdict.token_regressions, run.verdict.duplicates), (0, 0), "{start}");
        assert!(!layout.leases.is_empty() && layout.receipts().next().is_some(), "{start}");
    }
}

#[test]
fn a_playback_stops_at_the_copy_the_majority_and_the_grant() {
    let (run, _) = chapter(None);
    let stops = Schedule::with_failovers(&run, SimTime::ZERO, SimTime::NEVER).instants();
    // The last stop is the step of the grant.
    assert_eq!(stops[..4].iter().copied().map(millis).collect::<Vec<_>>(), [1_879, 2_329, 2_330, 2_330]);
}

#[test]
fn an_arrow_has_the_sentence_of_now_and_a_chip_names_its_entry() {
    let (run, layout) = chapter(None);
    let tip = |point: Point| protocol_tip(&run, &layout, point, tolerance::FINE).unwrap().0;
    let vote = layout.deciding_votes().next().unwrap();
    let middle = Point { x: (vote.from.x + vote.to.x) / 2.0, y: (vote.from.y + vote.to.y) / 2.0 };
    let instant = layout.arrow_at(middle, tolerance::FINE).unwrap().message.instant(&run);
    assert_eq!(tip(middle), system::view(&run, instant, false).sentence);
    let chip = layout.chips().find(|chip| chip.is_strong && chip.text == "A: 33").unwrap();
    assert!(tip(chip.rect.centre()).contains("claim A"));
}

#[test]
fn other_stories_have_only_their_deciding_messages_until_one_zooms() {
    for (name, run) in runs().into_iter().filter(|(name, _)| !name.starts_with("raft-log")) {
        let layout = framed(&run, &Frame::of(&run.focus), WIDTHS[2]);
        assert!(!layout.shows_messages() && layout.chips().next().is_none(), "{name}");
    }
}

#[test]
fn the_zoom_of_a_step_has_its_request_and_its_answer_for_every_kind_of_lock() {
    let mut kinds = Vec::new();
    for (name, run) in runs() {
        for range in run.focus.steps.iter().filter_map(|step| system::exchange(&run, step)) {
            let layout = zoomed(&run, range, WIDTHS[0]);
            let has = |is_answer: bool| layout.arrows().any(|arrow| arrow.message.is_answer == is_answer);
            assert!(layout.shows_messages(), "{name} at {}", range.0);
            if has(false) && has(true) {
                kinds.push(run.scenario.lock.kind().name);
            }
        }
    }
    let mut missing: Vec<_> = document::model::KINDS.iter().map(|kind| kind.name).collect();
    missing.retain(|kind| !kinds.contains(kind));
    assert_eq!(missing, ["none"]);
}

#[test]
fn redis_answers_before_its_replicas_have_the_chip() {
    let run = played("failover", None, &[("lock.lag", "2ms")]);
    let granted = run.facts.leases[0].granted;
    let layout = zoomed(
        &run,
        (granted.saturating_sub(Span::from_millis(5)), granted + Span::from_millis(10)),
        WIDTHS[1],
    );
    let chips: Vec<_> = strong_chips(&run, &layout)
        .into_iter()
        .map(|(at, server, _)| (at - millis(granted), server))
        .collect();
    assert_eq!(chips[..2], [(0, "n1"), (3, "n2")]);
    assert!(strong_arrows(&run, &layout, Topic::Request).contains(&(millis(granted), "n1", "W1")));
    assert_eq!(layout.commit_marks().count(), 0);
}

#[test]
fn a_range_has_the_same_messages_in_a_run_of_an_hour() {
    let range = (SimTime::ZERO, SimTime::from_secs(14));
    let [short, long] = ["20s", "1h"].map(|duration| played("raft-log", None, &[("duration", duration)]));
    let [of_short, of_long] = [&short, &long].map(|run| zoomed(run, range, WIDTHS[1]));
    assert_eq!(of_short.arrows().collect::<Vec<_>>(), of_long.arrows().collect::<Vec<_>>());
    assert!(!zoomed(&long, (SimTime::ZERO, long.horizon()), WIDTHS[1]).shows_messages());
}

#[test]
fn a_token_never_stands_alone_if_a_step_can_have_its_number() {
    for (name, run) in runs() {
        let layout = framed(&run, &Frame::of(&run.focus), WIDTHS[0]);
        let texts =
            layout.labels.iter().map(|label| &label.text).chain(layout.chips().map(|chip| &chip.text));
        let mut numbers = texts.filter_map(|text| text.parse::<usize>().ok());
        assert!(numbers.all(|number| number > Focus::STEPS_MAX), "{name}");
    }
}

#[test]
fn all_servers_keep_their_logs_in_a_low_picture() {
    let (run, _) = chapter(Some("behind"));
    let frame = Frame::of(&run.focus);
    let options = options_for(&frame, SIZES[0]);
    let layout = layout_of_run(&run, &Scene::framed(&run, &frame), &options);
    assert_eq!(layout.lanes.iter().filter(|lane| lane.group == Group::LockService).count(), 3);
}
