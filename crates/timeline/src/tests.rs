//! Tests of whole layouts: of the billing scenario, and of cases that it does not cover.

use document::model::FaultKind;
use kernel::{FaultId, HostId, ProcessId, SimTime};
use scenario::facts::{Block, Facts, FaultTarget};
use scenario::{Group, Member, Topology};

use crate::*;

const fn ms(millis: u64) -> SimTime {
    SimTime::from_millis(millis)
}

fn billing(width: f64) -> Layout {
    fixture::with_scene(|scene| layout(scene, &Options::for_width(width)))
}

/// Returns `workers` workers, two on each host, with a pause for each.
fn crowd(workers: u16) -> (Topology, Facts) {
    let members = (0..workers).map(|nth| Member {
        process: ProcessId(nth),
        name: format!("w{nth}").into(),
        host: HostId(nth / 2),
        group: Group::Workers,
    });
    let pauses =
        (0..workers).map(|nth| fixture::fault(&format!("p{nth}"), FaultKind::Pause, 1_000, Some(9_000)));
    let blocks = (0..workers).map(|nth| Block {
        fault: FaultId(nth),
        target: FaultTarget::Processes(vec![ProcessId(nth)]),
        from: ms(1_000),
        until: Some(ms(10_000)),
        record: kernel::RecordId::NONE,
    });
    let beliefs = (0..workers)
        .map(|nth| fixture::belief(ProcessId(nth), nth.into(), ms(500), &[(500, 8_000)], Some(ms(10_010))));
    let facts = Facts { blocks: blocks.collect(), beliefs: beliefs.collect(), ..Facts::default() };
    let hosts = (0..workers.div_ceil(2)).map(|nth| format!("h{nth}").into()).collect();
    (
        Topology {
            grant_quorum: 1,
            members: members.collect(),
            hosts,
            faults: pauses.collect(),
            ..Topology::default()
        },
        facts,
    )
}

fn labels_that_overlap(layout: &Layout) -> Vec<(&str, &str)> {
    let boxes: Vec<Rect> = layout.labels.iter().map(|label| label.area(1.0)).collect();
    let mut overlaps = Vec::new();
    for (nth, one) in boxes.iter().enumerate() {
        for (other, another) in boxes.iter().enumerate().skip(nth + 1) {
            if one.overlaps(another) {
                overlaps.push((layout.labels[nth].text.as_str(), layout.labels[other].text.as_str()));
            }
        }
    }
    overlaps
}

#[test]
fn the_billing_story_by_hand() {
    fixture::with_scene(|scene| {
        let layout = layout(scene, &Options::for_width(1_000.0));
        insta::assert_snapshot!(describe(scene, &layout));
    });
}

#[test]
fn a_belief_that_outlives_its_record_is_said_in_words() {
    let layout = billing(1_400.0);
    let stale_beliefs: Vec<&BeliefPiece> =
        layout.beliefs.iter().filter(|piece| piece.state == BeliefState::Stale).collect();
    assert_eq!(stale_beliefs.len(), 1, "A's, from 13.0 s to 19.06 s");
    assert_eq!(layout.scale.at(stale_beliefs[0].rect.x), ms(13_000));
    assert!(layout.labels.iter().any(|label| label.text == "thinks it holds"));
}

#[test]
fn no_two_labels_cover_each_other_at_any_width() {
    for width in [360.0, 390.0, 640.0, 760.0, 1_000.0, 1_400.0] {
        assert_eq!(labels_that_overlap(&billing(width)), [], "at {width} px");
    }
}

#[test]
fn a_stale_write_ends_at_the_fence_that_refused_it() {
    let layout = billing(1_000.0);
    let refused = layout.marks.iter().find(|mark| mark.tone == MarkTone::Stopped).expect("a rejected write");
    let fence = layout.fence_parts.iter().find(|part| part.rect.right() > refused.centre.x).expect("a fence");
    assert_eq!((refused.area().bottom(), fence.token), (fence.rect.y, 12));
    assert_eq!(refused.origin.map(|origin| layout.scale.at(origin.x)), Some(ms(19_040)));
}

#[test]
fn a_pause_is_taken_by_its_body_and_by_its_edges() {
    let layout = billing(1_000.0);
    let pause = layout.block(FaultId(0)).expect("the pause is in view").main;
    let y = pause.centre().y;
    let at = |x: f64, tolerance: f64| layout.hit(Point { x, y }, tolerance, None);
    let hit = |part| Some(Hit::Fault(FaultId(0), part));
    assert_eq!(at(pause.centre().x, tolerance::FINE), hit(BlockPart::Body));
    assert_eq!(at(pause.x - 4.0, tolerance::FINE), hit(BlockPart::Start), "just outside counts");
    assert_eq!(at(pause.x + 4.0, tolerance::FINE), hit(BlockPart::Start));
    assert_eq!(at(pause.right() + 15.0, tolerance::COARSE), hit(BlockPart::End), "a finger reaches further");
    assert_eq!(at(pause.right() + 15.0, tolerance::FINE), Some(Hit::Lane(3)));
}

#[test]
fn a_short_pause_keeps_a_body() {
    let (topology, mut facts) = crowd(1);
    facts.blocks[0].until = Some(ms(1_300));
    let scene = fixture::scene(&topology, &facts);
    let layout = layout(&scene, &Options::for_width(1_000.0));
    let main = layout.blocks[0].main;
    assert!(main.w < 5.0);
    assert_eq!(
        layout.hit(main.centre(), tolerance::COARSE, None),
        Some(Hit::Fault(FaultId(0), BlockPart::Body))
    );
}

#[test]
fn an_instant_has_no_edges() {
    let layout = billing(1_000.0);
    let step = layout.block(FaultId(1)).expect("the clock jump is in view");
    assert!(!step.is_resizable);
    let left = Point { x: step.main.x - 3.0, y: step.main.centre().y };
    assert_eq!(layout.hit(left, tolerance::FINE, None), Some(Hit::Fault(FaultId(1), BlockPart::Body)));
}

#[test]
fn the_axis_and_the_playhead_are_taken_where_no_fault_is() {
    let layout = billing(1_000.0);
    let playhead = Some(ms(35_000));
    let x = layout.scale.x(ms(35_000));
    let y = layout.lanes[2].rect.centre().y;
    assert_eq!(layout.hit(Point { x, y: 10.0 }, tolerance::FINE, playhead), Some(Hit::Axis));
    assert_eq!(layout.hit(Point { x: x + 2.0, y }, tolerance::FINE, playhead), Some(Hit::Playhead));
    assert_eq!(layout.hit(Point { x: x + 20.0, y }, tolerance::FINE, playhead), Some(Hit::Lane(2)));
    assert_eq!(layout.hit(Point { x: 3.0, y }, tolerance::FINE, playhead), None, "captions are not hit");
    let write = layout.marks.iter().position(|mark| mark.at == ms(14_000)).expect("B's chunk 2");
    assert_eq!(layout.hit(layout.marks[write].centre, tolerance::FINE, playhead), Some(Hit::Mark(write)));
}

#[test]
fn a_cut_off_host_has_the_block_and_the_others_are_unmarked() {
    let (topology, mut facts) = crowd(6);
    let (isolated, others) = (HostId(0), [HostId(1), HostId(2)]);
    let links = others.iter().flat_map(|other| [(isolated, *other), (*other, isolated)]).collect();
    facts.blocks = vec![Block { target: FaultTarget::Links(links), ..facts.blocks[0].clone() }];
    let scene = fixture::scene(&topology, &facts);
    let layout = layout(&scene, &Options::for_width(1_000.0));
    let forms: Vec<PieceShape> = layout.pieces.iter().map(|piece| piece.shape).collect();
    use PieceShape::{Full, Shade};
    assert_eq!(forms, [Full, Shade, Shade]);
    assert_eq!(layout.blocks[0].main, layout.pieces[0].rect);
    assert_eq!(layout.blocks[0].main.bottom(), layout.lanes[0].body.y, "the block is above the bars");
    assert_eq!(layout.lanes[1].body, layout.lanes[1].rect, "one block stands for both lanes of the host");
    let in_shade = layout.pieces[2].rect.centre();
    assert_eq!(layout.hit(in_shade, tolerance::FINE, None), Some(Hit::Fault(FaultId(0), BlockPart::Body)));
}

#[test]
fn sixty_lanes_lie_one_below_the_other_and_say_who_shares_a_host() {
    let (topology, facts) = crowd(60);
    let scene = fixture::scene(&topology, &facts);
    for width in [390.0, 1_000.0] {
        let layout = layout(&scene, &Options::for_width(width));
        assert_eq!(layout.lanes.len(), 60);
        assert!(layout.lanes.windows(2).all(|pair| pair[0].rect.bottom() < pair[1].rect.y));
        assert!(
            layout.lanes.iter().all(|lane| lane.body.h < 40.0 && lane.rect.h < 58.0),
            "lanes are compact"
        );
        assert_eq!(layout.hosts.len(), 30);
        assert_eq!(labels_that_overlap(&layout), []);
    }
}

#[test]
fn a_view_of_a_part_leaves_out_what_is_not_in_it() {
    fixture::with_scene(|scene| {
        let options =
            Options { view: Some(View { from: ms(18_000), to: ms(22_000) }), ..Options::for_width(1_000.0) };
        let layout = layout(scene, &options);
        let at: Vec<SimTime> = layout.marks.iter().map(|mark| mark.at).collect();
        assert_eq!(at, [ms(19_050), ms(20_000)]);
        assert_eq!(layout.blocks.len(), 2, "A's pause and B's crash");
        assert_eq!(layout.block(FaultId(0)).map(|pause| pause.main.x), Some(layout.scale.left()));
    });
}

#[test]
fn a_fault_that_struck_nobody_is_an_outline() {
    let (topology, mut facts) = crowd(2);
    facts.blocks[0].target = FaultTarget::NotFound;
    let scene = fixture::scene(&topology, &facts);
    let layout = layout(&scene, &Options::for_width(1_000.0));
    let [outline, struck] = [0, 1].map(|fault| layout.block(FaultId(fault)).unwrap());
    assert!(layout.is_quiet(outline) && !layout.is_quiet(struck));
    assert_eq!(layout.fault_at(outline.main.centre(), 0.0).map(|(fault, _)| fault), Some(FaultId(0)));
}

#[test]
fn captions_say_how_a_process_was_at_the_playhead() {
    fixture::with_scene(|scene| {
        let said = |process, at| caption(scene, process, ms(at));
        assert_eq!(said(fixture::N1, 0), "leader · term 4");
        assert_eq!(said(fixture::N2, 48_000), "follower");
        assert_eq!(said(fixture::N1, 50_000), "down");
        assert_eq!(said(fixture::A, 3_000), "holds · token 7");
        assert_eq!(said(fixture::A, 10_000), "paused");
        assert_eq!(said(fixture::C, 10_000), "");
        assert_eq!(said(fixture::BILLING, 14_000), "fence 12 · running");
        assert_eq!(said(fixture::SWEEPER, 14_000), "");
    });
}

#[test]
fn tips_tell_a_mark_in_a_sentence() {
    fixture::with_scene(|scene| {
        let layout = layout(scene, &Options::for_width(1_000.0));
        let tips: Vec<String> = layout.marks.iter().map(|mark| tip(scene, mark)).collect();
        assert!(tips.contains(
            &"19.05 s: A writes chunk 2 (5,000 effects) with token 7: 7 < 12, rejected".to_string()
        ));
        assert!(tips.contains(&"3.9 s: A checks its stop time: not reached yet".to_string()));
    });
}

/// Nearby writes share a mark; zooming in shows each of them.
#[test]
fn crowded_writes_share_a_mark_that_counts_them() {
    let (topology, mut facts) = (fixture::topology(), fixture::facts());
    facts.writes =
        (0..20_000).map(|nth| fixture::write(10_000 + nth, fixture::A, Some(7), Some(7), true)).collect();
    let scene = fixture::scene(&topology, &facts);
    let writes = |view| {
        let mut layout = layout(&scene, &Options { view, ..Options::for_width(1_400.0) });
        layout.marks.retain(|mark| mark.kind == MarkKind::Item);
        layout
    };
    let all = writes(None);
    let counts: Vec<usize> = all.marks.iter().map(|mark| mark.count).collect();
    assert_eq!(counts[0], 1, "the first write of a token has its own mark");
    assert_eq!((counts.len(), counts.iter().sum::<usize>()), (5, 20_000));
    assert_eq!(tip(&scene, &all.marks[1]), "10.001 s: A writes 5,366 times with token 7 until 15.366 s");
    assert_eq!(all.mark_at(all.marks[2].area().centre(), tolerance::FINE), Some(2));
    let close = writes(Some(View { from: ms(11_000), to: ms(11_020) }));
    assert_eq!(close.marks.iter().map(|mark| mark.count).collect::<Vec<_>>(), [1; 21]);
}
