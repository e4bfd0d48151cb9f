//! Servers show their roles, the copies of a grant, and the deciding vote.

use fencepost_tests::explained::runs;
use fencepost_tests::played;
use scenario::Run;
use timeline::{Detail, Frame, Layout, MessageArrow, Point, Role};

use super::focus::{WIDTHS, framed};

fn picture(run: &Run, detail: Detail) -> Layout {
    let mut frame = Frame::of(&run.focus);
    frame.detail = detail;
    framed(run, &frame, WIDTHS[2])
}

/// Returns the names of the sender and the receiver.
fn ends<'a>(run: &'a Run, layout: &Layout, arrow: &MessageArrow) -> [&'a str; 2] {
    let name = |at: Point| run.name(layout.lanes.iter().find(|lane| lane.body.contains(at)).unwrap().process);
    [arrow.from, arrow.to].map(name)
}

#[test]
fn a_leader_that_is_cut_off_is_deposed_from_the_vote_until_it_steps_down() {
    let run = played("two-leaders", None, &[]).explained();
    let (old, new) = (&run.facts.leader_terms[0], &run.facts.leader_terms[1]);
    for detail in [Detail::Steps, Detail::Compact, Detail::All] {
        let layout = picture(&run, detail);
        let deposed = layout.servers.roles.iter().filter(|bar| bar.role == Role::Deposed);
        let times: Vec<_> =
            deposed.map(|bar| [bar.rect.x, bar.rect.right()].map(|x| layout.scale.at(x))).collect();
        assert_eq!(times, [[new.from, old.until.unwrap()]]);
        let votes: Vec<_> = layout.deciding_votes().map(|vote| ends(&run, &layout, vote)).collect();
        assert_eq!(votes, [["n3", "n2"]]);
    }
}

#[test]
fn the_copy_of_a_grant_arrives_after_the_lag_or_ends_at_the_crash() {
    for (crash, second, arrives) in [("2s", 2, false), ("4s", 3, true)] {
        let run = played("failover", None, &[("fault.failover.at", crash)]).explained();
        let layout = picture(&run, Detail::Steps);
        let copies = layout.copies().map(|copy| {
            (ends(&run, &layout, copy), layout.scale.micros_at(copy.to.x) / 1_000_000, copy.arrives)
        });
        assert_eq!(copies.collect::<Vec<_>>(), [(["n1", "n2"], second, arrives)]);
    }
}

#[test]
fn with_etcd_both_followers_have_a_copy_and_one_votes() {
    let layout = picture(&played("failover", Some("etcd"), &[]).explained(), Detail::Steps);
    assert_eq!(layout.copies().map(|copy| copy.arrives).collect::<Vec<_>>(), [true, true]);
    assert_eq!(layout.deciding_votes().count(), 1);
}

#[test]
fn each_bar_is_the_role_of_a_running_server() {
    let mut checked = 0;
    for (name, run) in runs() {
        let layout = framed(&run, &Frame::all(&run), WIDTHS[2]);
        for bar in layout.servers.roles.iter().filter(|bar| bar.rect.w > 1.0) {
            let (server, at) = (layout.lanes[bar.lane].process, layout.scale.at(bar.rect.centre().x));
            let role = run.facts.role_at(&run.topology, server, at).unwrap();
            assert_eq!(role.leads(), bar.role != Role::Follower, "{name} at {at}");
            assert_ne!(timeline::caption(&timeline::Scene::of(&run), server, at), "down", "{name} at {at}");
            checked += 1;
        }
    }
    assert!(checked > 100, "{checked}");
}
