//! Tests of a journal's nodes and writers. The tests deliver their messages.

use kernel::{DiskState, Effect, Effects, Input, ProcessId, Rng, Stream};
use stores::journal::{Client, Msg, Node, NodeState, NodeTypes, Note};
use stores::{Answer, Item, Op, Precondition, Version};

const NODES: [ProcessId; 3] = [ProcessId(0), ProcessId(1), ProcessId(2)];

/// A journal with three nodes and two writers.
struct Harness {
    nodes: [Node; 3],
    disks: [Option<NodeState>; 3],
    writers: [Client; 2],
    notes: Vec<(usize, Note)>,
    asks: u32,
}

impl Harness {
    fn new() -> Self {
        Self {
            nodes: [0, 1, 2].map(|_| Node::start(&None)),
            disks: [None; 3],
            writers: [0, 1].map(|_| Client::new(NODES.into(), 0)),
            notes: Vec::new(),
            asks: 0,
        }
    }

    /// Sends a request of a writer. Each message to or from a node is delivered only if `carries`
    /// returns true for the node.
    fn ask(&mut self, writer: usize, op: Op, carries: &mut impl FnMut(usize) -> bool) -> Option<Answer> {
        self.asks += 1;
        let mut outgoing = Vec::new();
        if let Some(answer) = self.writers[writer].start_request(self.asks, op, &mut outgoing) {
            return Some(answer);
        }
        let from = ProcessId(10 + writer as u16);
        let mut answered = None;
        while !outgoing.is_empty() {
            let (to, msg) = outgoing.remove(0);
            let node = to.index();
            if !carries(node) {
                continue;
            }
            let mut out = Effects::<NodeTypes>::default();
            self.nodes[node].on(Input::Message { from, msg: &msg }, &mut out);
            for effect in out.0 {
                match effect {
                    Effect::Persist(state) => self.disks[node].apply_write(&state),
                    Effect::Note(stores::Note::Journal(note)) => self.notes.push((node, *note)),
                    Effect::Send { msg: stores::Msg::Journal(msg), .. } if carries(node) => {
                        let heard = self.writers[writer].on_reply(to, &msg, &mut outgoing);
                        answered = answered.or(heard.map(|(_, answer)| answer));
                    }
                    Effect::Send { .. }
                    | Effect::Arm { .. }
                    | Effect::Disarm(_)
                    | Effect::Note(_)
                    | Effect::Connect { .. }
                    | Effect::Disconnect { .. } => {}
                }
            }
        }
        answered
    }

    fn raise(&mut self, writer: usize) -> Option<Answer> {
        self.ask(writer, Op::Raise(Precondition::new(None, Version::NONE)), &mut |_| true)
    }

    fn crash(&mut self, node: usize) {
        self.nodes[node] = Node::start(&self.disks[node]);
    }
}

fn write(number: u32) -> Op {
    Op::Write(Precondition::new(None, Version::NONE), Item { number, effects: 10, first: 0 })
}

#[track_caller]
fn accepted(answer: Option<Answer>) -> u32 {
    match answer {
        Some(Answer::Accepted(before)) => before.done,
        other => panic!("{other:?}"),
    }
}

#[track_caller]
fn refused(answer: Option<Answer>) -> String {
    match answer {
        Some(Answer::Rejected(why)) => why.to_string(),
        other => panic!("{other:?}"),
    }
}

#[test]
fn a_writer_that_has_raised_nothing_is_refused_and_the_last_to_raise_is_in() {
    let mut harness = Harness::new();
    assert_eq!(refused(harness.ask(0, write(0), &mut |_| true)), "the writer has no epoch");
    accepted(harness.raise(0));
    accepted(harness.ask(0, write(0), &mut |_| true));
    assert_eq!(accepted(harness.raise(1)), 1);
    let why = refused(harness.ask(0, write(1), &mut |_| true));
    assert_eq!(why, "epoch 1 is below 2, which a majority has promised");
}

#[test]
fn one_node_that_was_away_takes_the_old_writers_entry_and_is_no_majority() {
    let mut harness = Harness::new();
    accepted(harness.raise(0));
    accepted(harness.ask(1, Op::Raise(Precondition::new(None, Version::NONE)), &mut |node| node != 2));
    refused(harness.ask(0, write(0), &mut |_| true));
    let alone =
        |(node, note): &(usize, Note)| *node == 2 && matches!(note, Note::Appended { epoch: 1, txid: 2, .. });
    assert!(harness.notes.iter().any(alone));
    // The next writer's recovery removes the entry.
    assert_eq!(accepted(harness.raise(0)), 0);
    assert_eq!(harness.nodes[2].state().tail.epoch, 3);
}

#[test]
fn what_one_node_has_alone_is_finished_or_forgotten_and_never_both() {
    for (heard, items) in [([1, 2], 0), ([0, 1], 1)] {
        let mut harness = Harness::new();
        accepted(harness.raise(0));
        assert_eq!(harness.ask(0, write(0), &mut |node| node == 0), None, "one node is no majority");
        let op = Op::Raise(Precondition::new(None, Version::NONE));
        assert_eq!(accepted(harness.ask(1, op, &mut |node| heard.contains(&node))), items);
    }
}

#[test]
fn a_node_that_has_missed_an_entry_takes_no_later_one() {
    let mut harness = Harness::new();
    accepted(harness.raise(0));
    accepted(harness.ask(0, write(0), &mut |node| node != 2));
    accepted(harness.ask(0, write(1), &mut |_| true));
    assert_eq!(harness.nodes[2].state().tail.txid, 1);
    accepted(harness.raise(1));
    assert_eq!(harness.nodes[2].state().tail.row.done, 2);
}

#[test]
fn a_promise_survives_a_crash() {
    let mut harness = Harness::new();
    accepted(harness.raise(0));
    accepted(harness.raise(1));
    (0..3).for_each(|node| harness.crash(node));
    refused(harness.ask(0, write(0), &mut |_| true));
    accepted(harness.ask(1, write(0), &mut |_| true));
}

/// Checks with random packet loss and crashes that the next writer has every acknowledged write,
/// and that a writer cannot write after another one has established its epoch.
#[test]
fn nothing_that_was_acknowledged_is_lost_and_nobody_writes_beside_another() {
    for seed in 0..2_000 {
        let mut rng = Rng::new(Stream::new(seed, 0, 0));
        let mut harness = Harness::new();
        let mut acked = 0;
        let mut newest = None;
        let mut unanswered = [None; 2];
        for number in 0..30 {
            let writer = rng.below(2) as usize;
            let raises = rng.below(3) == 0;
            let op = if raises { Op::Raise(Precondition::new(None, Version::NONE)) } else { write(number) };
            let op = unanswered[writer].filter(|_| rng.below(3) > 0).unwrap_or(op);
            if rng.below(4) == 0 {
                harness.crash(rng.below(3) as usize);
            }
            let answer = harness.ask(writer, op, &mut |_| rng.below(5) > 0);
            unanswered[writer] = answer.is_none().then_some(op);
            let Some(Answer::Accepted(before)) = answer else { continue };
            assert!(before.version >= acked, "seed {seed}, request {number}: {before:?} after {acked}");
            acked = before.version + 1;
            if matches!(op, Op::Raise(_)) {
                newest = Some(writer);
            }
            assert_eq!(newest, Some(writer), "seed {seed}, request {number}");
        }
    }
}

#[test]
fn an_answer_of_an_earlier_round_does_not_count() {
    let mut writer = Client::new(NODES.into(), 0);
    let mut outgoing = Vec::new();
    assert_eq!(
        writer.start_request(1, Op::Raise(Precondition::new(None, Version::NONE)), &mut outgoing),
        None
    );
    let late = Msg::Reply { round_id: 0, reply: stores::journal::Reply::Done };
    for node in NODES {
        assert_eq!(writer.on_reply(node, &late, &mut outgoing), None);
    }
}
