//! Messages, log entries and commits: in the chapter on Raft, and in the zoom to a grant or an election.

use document::Path;
use fencepost_tests::explained::runs;
use fencepost_tests::layouts::{SIZES, label_defects, options_for, texts};
use fencepost_tests::played;
use kernel::{SimTime, Span};
use scenario::system::{self, Prominence, Topic};
use scenario::{Focus, Group, Run};
use timeline::schedule::Schedule;
use timeline::{
    Arrow, BlockPart, FaultDrag, Frame, Layout, Point, Role, Scene, View, bar_tip, layout_of_run,
    protocol_tip, tolerance,
};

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
        .servers
        .chips
        .iter()
        .filter(|chip| chip.is_strong)
        .map(|chip| (&run.logs().writes[chip.write], &*chip.text))
        .map(|(write, text)| (millis(write.at), run.name(write.server), text))
        .collect();
    all.sort_unstable();
    all
}

/// Returns the time of the sending, the sender and the receiver of the arrows that are at least strong.
fn strong_arrows<'a>(run: &'a Run, layout: &Layout, topic: Topic) -> Vec<(u64, &'a str, &'a str)> {
    let messages = layout.servers.arrows.iter().map(|arrow| arrow.message);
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
    assert_eq!(strong_chips(&run, &layout), [(1_430, "n1", "A"), (1_880, "n2", "A"), (1_880, "n3", "A")]);
    assert!(layout.servers.chips.iter().all(|chip| !chip.is_committed));
    let copies_and_confirmation = [(1_430, "n1", "n2"), (1_430, "n1", "n3"), (1_880, "n2", "n1")];
    assert_eq!(strong_arrows(&run, &layout, Topic::Replication)[..3], copies_and_confirmation);
    assert_eq!(strong_arrows(&run, &layout, Topic::Request)[0], (2_330, "n1", "A"));
    let commit = layout.servers.commits.iter().find(|mark| mark.is_strong).unwrap();
    assert_eq!((commit.lane, commit.centre.x), (0, layout.scale.x(SimTime::from_millis(2_330))));
}

#[test]
fn an_entry_without_a_majority_is_hollow_and_is_replaced() {
    let (run, layout) = chapter(Some("cut-off"));
    let hollow: Vec<_> = layout.servers.chips.iter().filter(|chip| chip.is_hollow).collect();
    assert_eq!(hollow.iter().map(|chip| (chip.lane, &*chip.text)).collect::<Vec<_>>(), [(0, "A")]);
    let entries = &run.logs().writes[hollow[0].write].entries;
    let replacing =
        layout.servers.chips.iter().find(|chip| run.logs().writes[chip.write].replaced == *entries).unwrap();
    assert_eq!(replacing.lane, 0);
    let lost = layout
        .servers
        .arrows
        .iter()
        .filter(|arrow| millis(arrow.message.sent) == 1_430 && !arrow.line.arrives);
    assert_eq!(lost.filter(|arrow| arrow.message.prominence == Prominence::Strong).count(), 2);
    assert!(run.focus.steps.iter().any(|step| (run.name(step.process), millis(step.at)) == ("n1", 1_430)));
}

#[test]
fn a_candidate_without_the_entry_is_refused_once_and_the_other_one_wins() {
    let (run, layout) = chapter(Some("behind"));
    let refusal = |arrow: &Arrow| Some((arrow.message, arrow.message.missing_entry(&run)?));
    let [(message, entry)] = layout.servers.arrows.iter().filter_map(refusal).collect::<Vec<_>>()[..] else {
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
        assert!(!layout.leases.is_empty() && !layout.receipts.is_empty(), "{start}");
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
    let chip = layout.servers.chips.iter().find(|chip| chip.is_strong && chip.text == "A").unwrap();
    assert!(tip(chip.rect.centre()).contains("claim A"));
}

#[test]
fn other_stories_have_only_their_deciding_messages_until_one_zooms() {
    for (name, run) in runs().into_iter().filter(|(name, _)| !name.starts_with("raft-log")) {
        let layout = framed(&run, &Frame::of(&run.focus), WIDTHS[2]);
        assert!(!layout.shows_messages() && layout.servers.chips.is_empty(), "{name}");
    }
}

#[test]
fn the_zoom_of_a_step_has_its_request_and_its_answer_for_every_kind_of_lock() {
    let mut kinds = Vec::new();
    for (name, run) in runs() {
        for range in run.focus.steps.iter().filter_map(|step| system::exchange(&run, step)) {
            let layout = zoomed(&run, range, WIDTHS[0]);
            let has = |is_answer: bool| {
                layout.servers.arrows.iter().any(|arrow| arrow.message.is_answer == is_answer)
            };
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
    assert_eq!(layout.servers.commits.len(), 0);
}

#[test]
fn a_range_has_the_same_messages_in_a_run_of_an_hour() {
    let range = (SimTime::ZERO, SimTime::from_secs(14));
    let [short, long] = ["20s", "1h"].map(|duration| played("raft-log", None, &[("duration", duration)]));
    let [of_short, of_long] = [&short, &long].map(|run| zoomed(run, range, WIDTHS[1]));
    assert_eq!(
        of_short.servers.arrows.iter().collect::<Vec<_>>(),
        of_long.servers.arrows.iter().collect::<Vec<_>>()
    );
    assert!(!zoomed(&long, (SimTime::ZERO, long.horizon()), WIDTHS[1]).shows_messages());
}

#[test]
fn a_token_never_stands_alone_if_a_step_can_have_its_number() {
    for (name, run) in runs() {
        let layout = framed(&run, &Frame::of(&run.focus), WIDTHS[0]);
        let texts = layout
            .labels
            .iter()
            .map(|label| &label.text)
            .chain(layout.servers.chips.iter().map(|chip| &chip.text));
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

#[test]
fn a_copy_after_the_commit_is_filled_and_has_its_token() {
    let (run, layout) = chapter(Some("behind"));
    let filled = layout.servers.chips.iter().filter(|chip| chip.is_committed);
    let filled: Vec<_> =
        filled.map(|chip| (run.name(layout.lanes[chip.lane].process), &*chip.text)).collect();
    assert_eq!(filled, [("n3", "A: 33")]);
}

#[test]
fn only_a_zoom_or_every_detail_adds_to_the_entries_and_messages_of_the_steps() {
    for (variant, arrows, chips) in
        [(None, 7, 3), (Some("cut-off"), 8, 4), (Some("behind"), 9, 3), (Some("paused"), 1, 0)]
    {
        let (_, layout) = chapter(variant);
        assert_eq!((layout.servers.arrows.len(), layout.servers.chips.len()), (arrows, chips), "{variant:?}");
        assert!(layout.servers.arrows.iter().all(|arrow| arrow.message.prominence >= Prominence::Strong));
    }
    let (run, _) = chapter(None);
    let mut first_seconds = Frame::of(&run.focus);
    first_seconds.view.to = SimTime::from_secs(5);
    for frame in [first_seconds, Frame::all(&run)] {
        let layout = framed(&run, &frame, WIDTHS[1]);
        assert!(layout.servers.arrows.iter().any(|arrow| arrow.message.prominence == Prominence::Heartbeat));
        assert!(layout.servers.chips.iter().any(|chip| !chip.is_strong));
    }
}

#[test]
fn at_every_start_of_the_failover_the_chapter_is_as_calm_as_the_one_before_it() {
    for size in SIZES {
        let pictures = |story: &'static str, tenths: u64| {
            (0..tenths).map(move |tenths| {
                let run = played(story, None, &[("fault.failover.at", &format!("{}ms", tenths * 100 + 80))]);
                let frame = Frame::of(&run.focus);
                layout_of_run(&run, &Scene::framed(&run, &frame), &options_for(&frame, size))
            })
        };
        let most = pictures("lost-token", 200).map(|layout| layout.labels.len()).max().unwrap();
        for (tenths, layout) in pictures("raft-log", 140).enumerate() {
            assert_eq!(label_defects(&layout), [""; 0], "{size:?}, {tenths}");
            assert!(layout.labels.len() <= most, "{size:?}, {tenths}: {:?}", texts(&layout));
        }
    }
}

#[test]
fn a_lost_answer_and_the_votes_that_fail_are_drawn_at_every_scale() {
    let lost = |story: &str| {
        let run = played(story, None, &[]).explained();
        let layout = framed(&run, &Frame::of(&run.focus), WIDTHS[0]);
        let lost = layout.servers.arrows.iter().map(|arrow| arrow.message).filter(|message| message.is_lost);
        lost.map(|message| format!("{} {}", run.name(message.from), run.name(message.to))).collect::<Vec<_>>()
    };
    assert_eq!(lost("dynamodb-lock-client"), ["n1 A"]);
    assert_eq!(lost("minority"), ["n2 n3", "n2 n4", "n2 n5"]);
}

#[test]
fn a_candidate_and_a_follower_without_a_label_have_a_tooltip() {
    let (run, layout) = chapter(None);
    let follower = layout.servers.roles.iter().find(|bar| bar.role == Role::Follower).unwrap().rect;
    for bar in [layout.candidates[0].rect, follower] {
        let beside_bar = Point { y: bar.y - 3.0, ..bar.centre() };
        assert_eq!(bar_tip(&Scene::of(&run), &layout, beside_bar).map(|(_, area)| area), Some(bar));
    }
}

#[test]
fn the_end_of_an_endless_fault_goes_where_the_pointer_does() {
    let (run, layout) = chapter(None);
    let drag =
        FaultDrag::of(&run, run.facts.blocks[0].fault, BlockPart::End).unwrap().as_shown_by(&layout.scale);
    // From the end of the view at 14 s to 5 s.
    let edits = drag.moved(-9_000_000, Span::from_millis(50));
    assert_eq!(edits, [(Path::parse("fault.failover.for"), "1.1s".to_owned())]);
}
