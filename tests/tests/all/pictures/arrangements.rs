//! A layout that is given the previous arrangement keeps its lanes.

#![expect(deprecated, reason = "released programs still use arrangements")]

use fencepost_tests::{case, played};
use kernel::{FaultId, ProcessId};
use scenario::{Group, Run, simulate};
use timeline::{Arrangement, Frame, Layout, Options, Rect, Scene, lanes_of_fault, layout_like};

/// A picture with all servers in its frame.
struct Picture {
    frame: Frame,
    arrangement: Arrangement,
}

impl Picture {
    fn of(run: &Run) -> Self {
        let mut frame = Frame::of(&run.focus);
        frame.unfold(run.topology.group(Group::LockService).map(|server| server.process));
        Self { frame, arrangement: Arrangement::default() }
    }

    fn show(&mut self, run: &Run) -> Layout {
        let options =
            Options { view: Some(self.frame.view), height: Some(560.0), ..Options::for_width(1_000.0) };
        let (layout, arrangement) =
            layout_like(&self.arrangement, &Scene::framed(run, &self.frame), &options, None);
        self.arrangement = arrangement;
        layout
    }
}

fn lanes(layout: &Layout) -> Vec<(ProcessId, Rect)> {
    layout.lanes.iter().map(|lane| (lane.process, lane.body)).collect()
}

#[test]
fn no_start_of_a_fault_moves_a_lane() {
    for story in ["billing", "zookeeper", "raft", "redlock", "kubernetes", "consul"] {
        let run = played(story, None, &[]);
        let mut picture = Picture::of(&run);
        let before = lanes(&picture.show(&run));
        for at in ["1s", "4.3s", "9s"] {
            let moved = played(story, None, &[("fault.0.at", at)]);
            assert_eq!(lanes(&picture.show(&moved)), before, "{story}, at {at}");
        }
    }
}

#[test]
fn servers_that_no_longer_look_alike_are_folded_instead_of_sharing_a_lane() {
    let run = played("redlock", None, &[]).explained();
    let [n1, n2, n3] = ["n1", "n2", "n3"].map(|name| run.topology.process(name).unwrap());
    let mut picture = Picture::of(&run);
    assert_eq!(picture.show(&run).sharing_lane_of(n1), [n2, n3]);
    let moved = picture.show(&played("redlock", None, &[("fault.n1-clock.at", "4.3s")]));
    assert_eq!((moved.sharing_lane_of(n1), &moved.folds[0].folded), (vec![], &vec![n2, n3]));
}

#[test]
fn a_new_fault_has_its_row_whatever_its_start_until_it_is_removed() {
    let story = case("kleppmann-gc-pause", None);
    let with_pause = |at: &str| {
        let mut document = story.document.clone();
        document
            .add_fault(document::model::FaultKind::Pause, "W1", at.parse().unwrap(), "3s".parse().unwrap())
            .unwrap();
        simulate(&document.scenario().unwrap())
    };
    let mut picture = Picture::of(&story.run());
    let before = lanes(&picture.show(&story.run()));
    let [later, earlier] = ["5s", "0.5s"].map(|at| {
        let layout = picture.show(&with_pause(at));
        [0, 1].map(|fault| layout.block(FaultId(fault)).unwrap().main.y)
    });
    assert_ne!(later[0], later[1]);
    assert_eq!(earlier, later);
    assert_eq!(lanes(&picture.show(&story.run())), before);
}

#[test]
fn a_drop_into_its_room_moves_no_lane() {
    let run = played("playground", None, &[]);
    let mut picture = Picture { arrangement: Arrangement::with_bands(), ..Picture::of(&run) };
    let before = lanes(&picture.show(&run));
    let worker = run.topology.process("A").unwrap();
    picture.arrangement =
        picture.arrangement.with_room(&run.topology, document::model::FaultKind::Pause, &[worker]);
    let with_room = lanes(&picture.show(&run));
    assert_ne!(with_room, before);
    let pause = r#"[{ id = "gc", kind = "pause", on = "A", at = "1s", for = "7s" }]"#;
    let dropped = picture.show(&played("playground", None, &[("fault", pause)]));
    assert_eq!(lanes(&dropped), with_room);
    let band = dropped.lanes[dropped.lane_of(worker).unwrap()].band();
    assert_eq!(picture.arrangement.band_of_fault(&dropped, "gc"), Some(band));
}

#[test]
fn only_a_failover_needs_the_lanes_of_all_servers() {
    for (keys, expected) in
        [(r#"kind = "pause", on = "s2""#, &["s2"][..]), (r#"kind = "failover""#, &["s1", "s2", "s3"])]
    {
        let run = played(
            "kleppmann-gc-pause",
            None,
            &[("fault", &format!(r#"[{{ id = "gc", {keys}, at = "5s", for = "5s" }}]"#))],
        );
        let names: Vec<&str> =
            lanes_of_fault(&Scene::of(&run), FaultId(0)).into_iter().map(|lane| run.name(lane)).collect();
        assert_eq!(names, expected);
    }
}
