//! A layout in the geometry of an earlier run keeps its lanes.

use fencepost_tests::played;
use kernel::{FaultId, ProcessId};
use scenario::{Group, Run};
use timeline::{Frame, Geometry, Layout, Options, Rect, Scene, lanes_of_fault, layout_in};

/// A picture with all servers in its frame.
struct Picture {
    frame: Frame,
    geometry: Geometry,
}

impl Picture {
    fn of(run: &Run) -> Self {
        let mut frame = Frame::of(&run.focus);
        frame.unfold(run.topology.group(Group::LockService).map(|server| server.process));
        let options = Options { view: Some(frame.view), height: Some(560.0), ..Options::for_width(1_000.0) };
        let geometry = Geometry::of(&Scene::framed(run, &frame), &options, None);
        Self { frame, geometry }
    }

    fn show(&self, run: &Run) -> Layout {
        layout_in(&self.geometry, &Scene::framed(run, &self.frame))
    }
}

fn lanes(layout: &Layout) -> Vec<(ProcessId, Rect)> {
    layout.lanes.iter().map(|lane| (lane.process, lane.body)).collect()
}

#[test]
fn no_start_of_a_fault_moves_a_lane() {
    for story in ["billing", "zookeeper", "raft", "redlock", "kubernetes", "consul"] {
        let run = played(story, None, &[]);
        let picture = Picture::of(&run);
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
    let picture = Picture::of(&run);
    assert_eq!(picture.show(&run).sharing_lane_of(n1), [n2, n3]);
    let moved = picture.show(&played("redlock", None, &[("fault.n1-clock.at", "4.3s")]));
    assert_eq!((moved.sharing_lane_of(n1), &moved.folds[0].folded), (vec![], &vec![n2, n3]));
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
