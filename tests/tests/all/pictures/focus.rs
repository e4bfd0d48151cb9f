//! Tests the focus of all stories, variants and cases, and the pictures that it frames.

use std::ops::RangeInclusive;

use fencepost_tests::explained::runs;
use fencepost_tests::layouts::{fault_defects, label_defects, texts};
use fencepost_tests::{cases, played};
use kernel::{SimTime, Span};
use scenario::facts::FaultTarget;
use scenario::{Focus, Run, StepSubject, Tone, lesson};
use timeline::{Detail, Frame, Layout, Options, Scene, View, layout_of_run};

const FIRST: &str = "kleppmann-gc-pause";
pub(crate) const WIDTHS: [f64; 3] = [366.0, 930.0, 1_400.0];

pub(crate) fn framed(run: &Run, frame: &Frame, width: f64) -> Layout {
    layout_of_run(
        run,
        &Scene::framed(run, frame),
        &Options { view: Some(frame.view), ..Options::for_width(width) },
    )
}

fn focus_defects(run: &Run) -> Vec<String> {
    let Focus { summary, cause, from, to, steps, .. } = &run.focus;
    // "5 s" is read as one word.
    let words =
        summary.split(' ').filter(|word| !["s", "ms", "min"].contains(&word.trim_end_matches([',', '.'])));
    let checks = [
        (words.count() <= 15, "the summary has more than 15 words"),
        (cause.len() <= 180, "the cause is longer than a line"),
        (!cause.is_empty() || run.headline.tone != Tone::Bad, "damage has no cause"),
        ((1..=Focus::STEPS_MAX).contains(&steps.len()), "the number of steps is out of range"),
        (steps.is_sorted_by_key(|step| step.at), "the steps are out of order"),
        (steps.iter().all(|step| (*from..=*to).contains(&step.at)), "a step is outside the range"),
        (*to <= run.end(), "the range ends after the run"),
    ];
    checks
        .iter()
        .filter(|(holds, _)| !holds)
        .map(|(_, defect)| format!("{defect}: {summary} {cause}"))
        .collect()
}

fn step_defects(run: &Run, layout: &Layout) -> Vec<String> {
    let mut defects = Vec::new();
    for step in 0..run.focus.steps.len() {
        let Some(badge) = layout.steps.iter().find(|badge| badge.step == step) else {
            defects.push(format!("step {} is not in view", step + 1));
            continue;
        };
        let area = badge.area().grown(-1.0, -1.0);
        let labels = layout.labels.iter().map(|label| label.area(layout.options.type_scale));
        let others = layout.steps.iter().filter(|other| other.step != step).map(|other| other.area());
        if labels.chain(others).any(|other| other.overlaps(&area)) {
            defects.push(format!("step {} is covered", step + 1));
        }
        let mut earlier = layout.steps.iter().filter(|other| other.step < step).map(|other| other.centre);
        if earlier.any(|other| (other.y - badge.centre.y).abs() < area.h && other.x > badge.centre.x) {
            defects.push(format!("step {} is left of an earlier one", step + 1));
        }
        if area.x < 0.0 || area.right() > layout.options.width {
            defects.push(format!("step {} leaves the picture", step + 1));
        }
    }
    defects
}

/// Finds damage and faults that have neither a mark in the picture nor a marker at its edge.
fn hidden(run: &Run, layout: &Layout) -> Vec<String> {
    let (from, to) = (layout.scale.from(), layout.scale.to());
    let marker = |at: SimTime| layout.markers.iter().find(|marker| (marker.at < from) == (at < from));
    let mut defects = Vec::new();
    for write in run.facts.writes.iter().filter(|write| write.does_damage()) {
        let is_drawn = (from..=to).contains(&write.at) && layout.lane_of(write.store).is_some();
        let is_shown = match is_drawn {
            true => {
                layout.data.iter().any(|bar| bar.is_damaged)
                    || layout.marks.iter().any(|mark| mark.at == write.at)
            }
            false => marker(write.at).is_some_and(|marker| marker.has_damage),
        };
        if !is_shown {
            defects.push(format!("the damage at {} is hidden", write.at));
        }
    }
    for block in run.facts.blocks.iter().filter(|block| block.target != FaultTarget::NotFound) {
        // The fault of a server in a shared lane is drawn once for all of them.
        let mut sharing = layout.lanes.iter().flat_map(|lane| layout.sharing_lane_of(lane.process));
        let is_shared = sharing
            .any(|server| block.affects(server, run.topology.members[server.index()].host))
            && layout.blocks.iter().any(|drawn| drawn.from == block.from);
        if layout.block(block.fault).is_none() && !is_shared && marker(block.from).is_none() {
            defects.push(format!("the fault at {} is hidden", block.from));
        }
    }
    defects
}

/// Returns the least and the most duplicates that a text such as "2 emails sent 3 times" stands for.
fn duplicates_in(text: &str) -> Option<RangeInclusive<u64>> {
    if ![" twice", " again", " times", " update lost", " updates lost"].iter().any(|word| text.contains(word))
    {
        return None;
    }
    // "customer 2 is charged twice"
    if text.contains(" is ") && text.ends_with(" twice") {
        return Some(1..=1);
    }
    let mut numbers = text.split(' ').map(|word| word.replace(',', "").parse::<u64>().ok());
    let effects = numbers.next()??;
    let times: Vec<u64> = numbers.flatten().collect();
    let [least, most] = [times.first(), times.last()].map(|times| effects * (times.unwrap_or(&2) - 1));
    Some(least..=most)
}

fn number_defects(run: &Run, layout: &Layout) -> Vec<String> {
    let counts = texts(layout).into_iter().filter_map(duplicates_in);
    let drawn = counts.fold(0..=0, |sum, one| sum.start() + one.start()..=sum.end() + one.end());
    let said = duplicates_in(&run.focus.summary).unwrap_or(0..=0);
    let duplicates = run.verdict.duplicates;
    if drawn.contains(&duplicates) && said.contains(&duplicates) {
        return Vec::new();
    }
    vec![format!("{duplicates} duplicates: {drawn:?} in the picture, {said:?} in the verdict")]
}

#[test]
fn every_picture_shows_its_steps_and_hides_nothing_bad() {
    let mut defects = Vec::new();
    for (name, run) in runs() {
        defects.extend(focus_defects(&run).into_iter().map(|defect| format!("{name}: {defect}")));
        let fitted = Frame::of(&run.focus);
        for (width, frame) in
            WIDTHS.into_iter().flat_map(|width| [(width, fitted.clone()), (width, Frame::all(&run))])
        {
            let layout = framed(&run, &frame, width);
            let found = [
                step_defects(&run, &layout),
                label_defects(&layout),
                fault_defects(&layout),
                hidden(&run, &layout),
                number_defects(&run, &layout),
            ];
            let name = format!("{name} at {width}, {:?}", frame.detail);
            defects.extend(found.concat().into_iter().map(|defect| format!("{name}: {defect}")));
        }
        // A user can zoom to any part of the run.
        let tenth = run.end().since(SimTime::ZERO).scaled(1, 10);
        for from in [0, 4, 9].map(|tenths| SimTime::ZERO + tenth.scaled(tenths, 1)) {
            let mut frame = fitted.clone();
            frame.view = View { from, to: from + tenth };
            let found = hidden(&run, &framed(&run, &frame, WIDTHS[1]));
            defects.extend(found.into_iter().map(|defect| format!("{name} from {from}: {defect}")));
        }
    }
    assert!(defects.is_empty(), "{}", defects.join("\n"));
}

#[test]
fn the_steps_of_a_stale_write_lead_from_the_pause_to_the_write() {
    for (variant, accepted) in [(None, true), (Some("fenced"), false)] {
        let run = played(FIRST, variant, &[]);
        let steps = &run.focus.steps;
        let subjects: Vec<_> =
            steps.iter().map(|step| (run.topology.name(step.process), step.subject)).collect();
        let stale = run.facts.writes.iter().position(|write| write.stale).expect("W1 writes late");
        assert_eq!(run.facts.writes[stale].accepted, accepted);
        assert_eq!(subjects[0], ("W1", StepSubject::Fault(run.facts.blocks[0].fault)));
        assert_eq!(subjects[1], ("W1", StepSubject::Lease(0)));
        assert_eq!(subjects.last(), Some(&("W1", StepSubject::Write(stale))));
    }
}

#[test]
fn servers_have_lanes_only_if_they_take_part() {
    let servers = |run: &Run| {
        let layout = framed(run, &Frame::of(&run.focus), WIDTHS[1]);
        let servers = run.topology.group(scenario::Group::LockService);
        servers.filter(|server| layout.lane_of(server.process).is_some()).count()
    };
    let mut failover = fencepost_tests::case(FIRST, None);
    failover.document.set("fault", r#"[{ id = "gc", kind = "failover", at = "4s" }]"#).unwrap();
    assert_eq!(servers(&played(FIRST, None, &[])), 0);
    assert_eq!(servers(&failover.run()), 3);
    assert_eq!(servers(&played("redlock", None, &[])), 5);
}

#[test]
fn a_rejected_write_ends_at_the_wall_and_an_accepted_one_reaches_the_data() {
    let run = played(FIRST, Some("fenced"), &[]);
    let layout = framed(&run, &Frame::of(&run.focus), WIDTHS[1]);
    let wall = layout.fences[0].corners[0].y;
    let mark_of = |stale: bool| {
        let at = run.facts.writes.iter().rfind(|write| write.stale == stale).unwrap().at;
        layout.marks.iter().find(|mark| mark.at == at).unwrap()
    };
    assert!(mark_of(true).area().bottom() <= wall && wall < mark_of(false).centre.y);
    assert!(layout.data.iter().all(|bar| !bar.is_damaged));
}

#[test]
fn earlier_renewals_and_stop_times_need_every_detail() {
    let run = played("kubernetes", None, &[]);
    let mut frame = Frame::of(&run.focus);
    let layout = framed(&run, &frame, WIDTHS[1]);
    let ticks: Vec<_> = layout.lease_ticks.iter().map(|tick| layout.scale.at(tick.x)).collect();
    assert_eq!(ticks, [run.facts.leases[0].deadlines.last().unwrap().set]);
    frame.detail = Detail::All;
    assert!(framed(&run, &frame, WIDTHS[1]).lease_ticks.len() > 2);
}

#[test]
fn a_short_overlap_is_wide_enough_to_see() {
    for (name, run) in runs() {
        let Some((from, to)) =
            run.focus.decisive.filter(|(from, to)| run.focus.from <= *from && *to <= run.focus.to)
        else {
            continue;
        };
        let scale = framed(&run, &Frame::of(&run.focus), WIDTHS[1]).scale;
        assert!(scale.x(to) - scale.x(from) >= 8.0, "{name}");
        assert_eq!(scale.at(scale.x(to)), to, "{name}");
    }
}

#[test]
fn a_document_can_name_its_range_and_lanes() {
    let run = played(FIRST, None, &[("focus", r#"{ from = "9s", to = "12s", on = ["s2"] }"#)]);
    let second = |seconds| SimTime::ZERO + Span::from_secs(seconds);
    assert_eq!((run.focus.from, run.focus.to), (second(9), second(12)));
    let layout = framed(&run, &Frame::of(&run.focus), WIDTHS[1]);
    assert!(layout.lane_of(run.topology.process("s2").unwrap()).is_some());
    assert!(layout.markers.iter().any(|marker| marker.has_damage && marker.at > second(12)));
}

#[test]
fn every_lesson_step_has_its_subject_in_view() {
    let mut checked = 0;
    for case in cases() {
        let run = case.run();
        for step in run.scenario.step.iter().filter(|step| step.variant.as_deref() == case.variant.as_deref())
        {
            let Some((process, at)) = lesson::subject(&run, step) else { continue };
            let layout = framed(&run, &Frame::of(&lesson::focus(&run, step, Some(at))), WIDTHS[0]);
            assert!(layout.spot(&run.topology, process, at).is_some(), "{} at {at}", case.name());
            checked += 1;
        }
    }
    assert!(checked > 100, "{checked}");
}
