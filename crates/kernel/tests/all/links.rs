//! Effects of faults on links: partition, loss, delay and duplicates, in one direction or both, and
//! the selection of the affected links.

use crate::common::*;
use kernel::*;

/// Every 10 ms from 10 to 50 ms, a and b send to each other. a sends 1 to 5, and b sends 11 to 15.
fn two_talkers() -> Setup {
    let mut setup = Setup::new(2);
    setup.sends(0, &[(10, 1, 1), (20, 1, 2), (30, 1, 3), (40, 1, 4), (50, 1, 5)]);
    setup.sends(1, &[(10, 0, 11), (20, 0, 12), (30, 0, 13), (40, 0, 14), (50, 0, 15)]);
    setup
}

/// Returns the deliveries of all messages that a process sent, in order.
fn deliveries(run: &Run, from: u16) -> Vec<String> {
    let sent = |record: &&Record<Toy>| {
        record.process == ProcessId(from) && matches!(record.what, RecordKind::Sent { .. })
    };
    let delivery = |record: &Record<Toy>| {
        let text = line(&run.trace, record);
        text[text.find('(').unwrap() + 1..text.len() - 1].to_string()
    };
    run.trace.records().iter().filter(sent).map(delivery).collect()
}

#[test]
fn a_cut_one_way_leaves_the_other() {
    let mut setup = two_talkers();
    setup.fault(15, 35, cut(these(&[0]), these(&[1]), FailureMode::Silent));
    let run = setup.run();
    assert_eq!(deliveries(&run, 0), ["11", "cut", "cut", "41", "51"]);
    assert_eq!(deliveries(&run, 1), ["11", "21", "31", "41", "51"]);
    let run = setup.run_until(ms(20));
    assert!(run.world.is_cut(HostId(0), HostId(1)) && !run.world.is_cut(HostId(1), HostId(0)));
    let run = setup.run_until(ms(35));
    assert!(!run.world.is_cut(HostId(0), HostId(1)));
}

#[test]
fn a_cut_both_ways_is_both() {
    let mut setup = two_talkers();
    let (from, to) = (these(&[0]), these(&[1]));
    setup.fault(15, 35, FaultAction::Partition { from, to, both_ways: true, mode: FailureMode::Silent });
    let run = setup.run();
    assert_eq!(deliveries(&run, 0), ["11", "cut", "cut", "41", "51"]);
    assert_eq!(deliveries(&run, 1), ["11", "cut", "cut", "41", "51"]);
}

#[test]
fn a_cut_that_refuses_tells_the_sender_when_word_is_back() {
    let mut setup = two_talkers();
    setup.links.push((1, 0, LinkSpec { delay: len(4), ..LinkSpec::default() }));
    setup.fault(15, 35, cut(these(&[0]), these(&[1]), FailureMode::Refused));
    let run = setup.run();
    assert_eq!(deliveries(&run, 0), ["11", "refused 25", "refused 35", "41", "51"]);
    let refused: Vec<String> = run.lines("a").into_iter().filter(|line| line.contains("a refused")).collect();
    assert_eq!(refused, ["25 a refused 2", "35 a refused 3"]);
    assert!(run.lines("b").iter().all(|line| !line.contains("takes 2") && !line.contains("drops")));
}

#[test]
fn what_is_under_way_when_a_cut_begins_arrives() {
    let mut setup = two_talkers();
    setup.link.delay = len(7);
    setup.fault(11, 45, cut(Side::Others, Side::Others, FailureMode::Silent));
    let run = setup.run();
    assert_eq!(deliveries(&run, 0), ["17", "cut", "cut", "cut", "57"]);
    assert!(run.lines("b").contains(&"17 b takes 1".into()));
}

#[test]
fn cuts_that_overlap_hold_until_the_last_ends_and_the_one_that_struck_first_decides() {
    let mut setup = two_talkers();
    setup.fault(15, 35, cut(these(&[0]), these(&[1]), FailureMode::Refused));
    setup.fault(25, 45, cut(these(&[0]), these(&[1]), FailureMode::Silent));
    assert_eq!(deliveries(&setup.run(), 0), ["11", "refused 22", "refused 32", "cut", "51"]);
    let mut setup = two_talkers();
    setup.fault(15, 35, cut(these(&[0]), these(&[1]), FailureMode::Silent));
    setup.fault(25, 45, cut(these(&[0]), these(&[1]), FailureMode::Refused));
    assert_eq!(deliveries(&setup.run(), 0), ["11", "cut", "cut", "refused 42", "51"]);
}

#[test]
fn a_cut_without_an_end_or_with_one_beyond_the_world_s_lasts() {
    for forever in [false, true] {
        let mut setup = two_talkers();
        let kind = cut(these(&[0]), these(&[1]), FailureMode::Silent);
        if forever {
            setup.fault_forever(15, kind)
        } else {
            setup.fault(15, 9_000, kind)
        };
        let run = setup.run();
        assert_eq!(deliveries(&run, 0), ["11", "cut", "cut", "cut", "cut"]);
        assert!(run.world.is_cut(HostId(0), HostId(1)));
    }
}

/// Returns the links that the first fault affects, as pairs of letters.
fn pairs(run: &Run) -> Vec<String> {
    let name = |host: HostId| char::from(b'a' + host.0 as u8);
    run.fault_events()[0].links.iter().map(|&(from, to)| format!("{}{}", name(from), name(to))).collect()
}

#[test]
fn a_side_is_hosts_or_roles_or_all_others_and_each_link_is_struck_once() {
    let leader = Side::Targets(vec![Target::Role(Part::Leader)]);
    let nobody_and_b = Side::Targets(vec![Target::Role(Part::Follower), Target::Process(ProcessId(1))]);
    let cases = [
        (these(&[0]), these(&[1, 2]), false, "ab ac"),
        (these(&[0, 1]), Side::Others, false, "ac ad bc bd"),
        (Side::Others, these(&[3]), false, "ad bd cd"),
        (these(&[0]), Side::Others, true, "ab ba ac ca ad da"),
        (these(&[0, 1]), these(&[0, 1]), true, "ab ba"),
        (leader, Side::Others, false, "ca cb cd"),
        (nobody_and_b, these(&[0]), false, "ba"),
    ];
    for (from, to, both_ways, expected) in cases {
        let mut setup = Setup::new(4);
        setup.on(2, On::Boot, &[Act::Play(Part::Leader, 1)]);
        let text = format!("{from:?} to {to:?}");
        setup.fault(5, 9, FaultAction::Partition { from, to, both_ways, mode: FailureMode::Silent });
        assert_eq!(pairs(&setup.run()).join(" "), expected, "{text}");
    }
    let mut setup = Setup::new(3);
    setup.fault(5, 9, cut(Side::Others, Side::Others, FailureMode::Silent));
    assert_eq!(pairs(&setup.run()).len(), 6);
}

#[test]
fn a_role_s_links_stay_struck_when_somebody_else_plays_it() {
    let mut setup = two_talkers();
    let leader = || Side::Targets(vec![Target::Role(Part::Leader)]);
    setup.on(0, On::Message(11), &[Act::Play(Part::Leader, 1)]);
    setup.on(1, On::Timer(13), &[Act::Send(0, 13), Act::Play(Part::Leader, 2)]);
    setup.fault(15, 35, cut(leader(), Side::Others, FailureMode::Silent));
    setup.fault(41, 60, cut(leader(), Side::Others, FailureMode::Silent));
    let run = setup.run();
    assert_eq!(deliveries(&run, 0), ["11", "cut", "cut", "41", "51"]);
    assert_eq!(deliveries(&run, 1), ["11", "21", "31", "41", "cut"]);
}

#[test]
fn processes_of_one_host_reach_each_other_whatever_is_cut() {
    let mut setup = Setup::new(2);
    let sidecar = setup.add_sidecar(0);
    setup.sends(0, &[(10, sidecar, 1), (20, 0, 2)]);
    setup.fault_forever(5, cut(Side::Others, Side::Others, FailureMode::Silent));
    let (from, to) = (Side::Others, Side::Others);
    setup.fault_forever(5, FaultAction::PacketLoss { from, to, both_ways: true, ratio: Ratio::new(1, 1) });
    let run = setup.run();
    assert_eq!(deliveries(&run, 0), ["10", "20"]);
    assert!(run.lines("a").contains(&"20 a takes 2".into()), "a process also reaches itself");
    assert!(run.lines("c").contains(&"10 c takes 1".into()));
}

fn loss(ratio: Ratio) -> FaultAction<Part> {
    FaultAction::PacketLoss { from: these(&[0]), to: these(&[1]), both_ways: false, ratio }
}

fn delay(extra: u64) -> FaultAction<Part> {
    FaultAction::Delay { from: these(&[0]), to: these(&[1]), both_ways: false, extra: len(extra) }
}

fn duplicate(ratio: Ratio) -> FaultAction<Part> {
    FaultAction::Duplicate { from: these(&[0]), to: these(&[1]), both_ways: false, ratio }
}

#[test]
fn loss_loses_without_a_word_and_a_refusal_comes_before_it() {
    let mut setup = two_talkers();
    setup.fault(15, 35, loss(Ratio::new(1, 1)));
    setup.fault(36, 45, loss(Ratio::NEVER));
    let run = setup.run();
    assert_eq!(deliveries(&run, 0), ["11", "lost", "lost", "41", "51"]);
    assert_eq!(deliveries(&run, 1), ["11", "21", "31", "41", "51"]);
    setup.fault(15, 25, cut(these(&[0]), these(&[1]), FailureMode::Refused));
    assert_eq!(deliveries(&setup.run(), 0), ["11", "refused 22", "lost", "41", "51"]);
}

#[test]
fn delays_add_up_and_let_a_later_message_overtake() {
    let mut setup = two_talkers();
    setup.fault(15, 35, delay(25));
    setup.fault(25, 35, delay(100));
    let run = setup.run();
    assert_eq!(deliveries(&run, 0), ["11", "46", "156", "41", "51"]);
    let taken: Vec<String> = run.lines("b").into_iter().filter(|line| line.contains("takes")).collect();
    assert_eq!(taken, ["11 b takes 1", "41 b takes 4", "46 b takes 2", "51 b takes 5", "156 b takes 3"]);
}

#[test]
fn a_duplicate_is_late_by_the_link_s_own_delay() {
    let mut setup = two_talkers();
    setup.fault(15, 35, duplicate(Ratio::new(1, 1)));
    setup.fault(25, 35, delay(3));
    let run = setup.run();
    assert_eq!(deliveries(&run, 0), ["11", "21 and 22", "34 and 35", "41", "51"]);
    let taken: Vec<String> = run.lines("b").into_iter().filter(|line| line.contains("takes")).collect();
    assert_eq!(taken[..3], ["11 b takes 1", "21 b takes 2", "22 b takes 2"]);
}

#[test]
fn a_link_s_own_loss_and_duplicates_come_out_as_they_say() {
    let mut setup = Setup::new(2);
    setup.horizon = SimTime::from_secs(100);
    setup.link = LinkSpec { loss: Ratio::new(1, 4), duplicate: Ratio::new(1, 10), ..setup.link };
    setup.on(0, On::Boot, &[Act::Arm(1, 10)]);
    setup.on(0, On::Timer(1), &[Act::Send(1, 1), Act::Arm(1, 10)]);
    let deliveries = deliveries(&setup.run(), 0);
    let count = |what: &str| deliveries.iter().filter(|delivery| delivery.contains(what)).count();
    assert_eq!(deliveries.len(), 10_000);
    assert!((2_350..2_650).contains(&count("lost")), "{} lost", count("lost"));
    assert!((670..830).contains(&count("and")), "{} twice", count("and"));
}

#[test]
fn a_link_of_its_own_differs_in_its_direction_alone_and_the_last_word_counts() {
    let mut setup = two_talkers();
    setup.links.push((0, 1, LinkSpec { delay: len(9), ..LinkSpec::default() }));
    setup.links.push((0, 1, LinkSpec { delay: len(5), ..LinkSpec::default() }));
    let run = setup.run();
    assert_eq!(deliveries(&run, 0)[0], "15");
    assert_eq!(deliveries(&run, 1)[0], "11");
}

#[test]
fn a_link_retransmits_until_its_limit() {
    let (silent, refused) = (FailureMode::Silent, FailureMode::Refused);
    for (faults, expected) in [
        (&[(15, 35, silent)][..], ["11", "cut", "36", "41", "51"]),
        (&[(15, 35, silent), (25, 38, silent)], ["11", "cut", "39", "41", "51"]),
        (&[(15, 35, silent), (25, 38, refused)], ["11", "cut", "cut", "41", "51"]),
    ] {
        let mut setup = two_talkers();
        for &(from, until, mode) in faults {
            setup.fault(from, until, cut(these(&[0]), these(&[1]), mode));
        }
        let mut plan = setup.plan();
        plan.retransmit(HostId(0), HostId(1), len(10));
        let mut run = Run { world: World::new(plan), trace: Trace::recording() };
        run.world.run_until(ms(100), &mut run.trace);
        assert_eq!(deliveries(&run, 0), expected);
    }
}
