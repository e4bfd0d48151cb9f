//! Tests of overlapping requests, by the times at which they are answered.

use kernel::{Effect, Effects, Input, Mono, Now, ProcessId, Span, Wall};
use stores::{
    Answer, ClaimMethod, Dynamodb, ExternalApi, FencedRow, Item, Kafka, KeyTtls, Kind, Msg, Op, Precondition,
    S3Manifest, Sql, Store, StoreState, StoreTypes, Timer, Token, Version,
};

const A: ProcessId = ProcessId(1);
const B: ProcessId = ProcessId(2);

/// A store with a manual clock, and the answers that it has sent.
struct Harness {
    store: Store,
    disk: Option<StoreState>,
    millis: u64,
    timer: Option<(Timer, Mono)>,
    told: Vec<String>,
}

impl Harness {
    fn new(kind: Kind) -> Self {
        let store = Store::new(kind, Span::ZERO);
        Self { store, disk: None, millis: 0, timer: None, told: Vec::new() }
    }

    fn now(&self) -> Now {
        let micros = self.millis * 1_000;
        Now { mono: Mono::from_micros(micros), wall: Wall::from_micros(micros as i64) }
    }

    fn give(&mut self, input: Input<'_, StoreTypes>) {
        let mut out = Effects::<StoreTypes>::default();
        self.store.on(input, self.now(), &mut out);
        for effect in out.0 {
            match effect {
                Effect::Arm { timer, due } => self.timer = Some((timer, due)),
                Effect::Disarm(_) => self.timer = None,
                Effect::Persist(change) => kernel::DiskState::apply_write(&mut self.disk, &change),
                Effect::Send { to, msg: Msg::Reply { answer, .. } } => {
                    let who = if to == A { "A" } else { "B" };
                    let how = match &*answer {
                        Answer::Accepted(_) => "accepted".to_owned(),
                        Answer::Replayed(_) => "replayed".to_owned(),
                        Answer::Rejected(why) => format!("refused: {why}"),
                        Answer::Retry(why) => format!("again: {why}"),
                        Answer::Row(_) | Answer::Index(_) => "read".to_owned(),
                    };
                    self.told.push(format!("{} {who} {how}", self.millis));
                }
                Effect::Send { msg: Msg::Request { .. } | Msg::Journal(_) | Msg::Fence(_), .. }
                | Effect::Note(_)
                | Effect::Connect { .. }
                | Effect::Disconnect { .. } => {}
            }
        }
    }

    /// Advances the clock and fires the timers that are due.
    fn until(&mut self, millis: u64) {
        while let Some((timer, due)) = self.timer.filter(|(_, due)| due.as_micros() <= millis * 1_000) {
            self.timer = None;
            self.millis = due.as_micros() / 1_000;
            self.give(Input::Timer(timer));
        }
        self.millis = millis;
    }

    fn ask(&mut self, millis: u64, from: ProcessId, op: Op) {
        self.until(millis);
        self.give(Input::Message { from, msg: &Msg::Request { id: 1, op } });
    }

    /// Restarts the store with the state on its disk.
    fn crash(&mut self) {
        self.timer = None;
        self.store = self.store.start(&self.disk);
    }

    #[track_caller]
    fn check(&mut self, until: u64, expected: &[&str]) {
        self.until(until);
        assert_eq!(self.told, expected);
    }
}

fn raise(token: u64) -> Op {
    Op::Raise(Precondition::new(Some(Token(token)), Version::NONE))
}

fn write(token: u64, version: u32, number: u32) -> Op {
    Op::Write(Precondition::new(Some(Token(token)), Version(version)), Item { number, effects: 10, first: 0 })
}

#[test]
fn a_row_lock_makes_a_late_write_wait_and_then_see_the_new_fence() {
    let fence = FencedRow::default();
    let sql =
        Sql { claim_method: ClaimMethod::Fence, fence, transaction: Span::from_millis(200), idle: None };
    let mut harness = Harness::new(Kind::Sql(sql));
    harness.ask(0, A, raise(7));
    harness.ask(1_000, B, raise(12));
    harness.ask(1_050, A, write(7, 0, 0));
    harness.ask(1_060, B, write(12, 0, 0));
    harness.check(
        2_000,
        &[
            "200 A accepted",
            "1200 B accepted",
            "1200 A refused: token 7 is below the fence 12",
            "1400 B accepted",
        ],
    );
}

#[test]
fn two_transactions_that_use_the_fence_item_at_once_conflict() {
    let kind = Dynamodb { transaction: Span::from_millis(5), retries_conflicts: true, ..Dynamodb::default() };
    let mut harness = Harness::new(Kind::Dynamodb(kind));
    harness.ask(0, A, write(7, 0, 0));
    harness.ask(3, B, raise(12));
    harness.ask(10, B, raise(12));
    harness.ask(20, A, write(7, 0, 1));
    harness.check(
        30,
        &[
            "3 B again: another transaction is using the fence item (TransactionConflict)",
            "5 A accepted",
            "15 B accepted",
            "20 A refused: token 7 is below the fence 12",
        ],
    );
}

#[test]
fn of_two_uploads_the_first_to_finish_wins_and_the_other_is_to_try_again() {
    let mut harness =
        Harness::new(Kind::S3Manifest(S3Manifest { nonce: true, upload: Span::from_millis(200) }));
    harness.ask(0, B, write(12, 0, 0));
    harness.ask(50, A, write(7, 0, 0));
    harness.until(250);
    let last = harness.told.last().cloned();
    assert_eq!(
        last.as_deref(),
        Some("250 A again: another upload finished meanwhile (409 ConditionalRequestConflict)")
    );
    harness.ask(300, A, write(7, 0, 0));
    let last = harness.told.last().cloned().unwrap_or_default();
    assert!(last.starts_with("300 A refused: If-None-Match *, but the object exists"), "{last}");
}

fn api(marker: Span) -> Kind {
    let idempotency = Some(KeyTtls { keep: Span::from_secs(60), marker });
    Kind::ExternalApi(ExternalApi { idempotency, call: Span::from_secs(2) })
}

#[test]
fn a_repeat_is_put_off_while_the_call_is_in_progress_and_then_answered_with_its_result() {
    let mut harness = Harness::new(api(Span::from_secs(5)));
    harness.ask(0, A, write(7, 0, 0));
    harness.ask(1_000, B, write(12, 0, 0));
    harness.ask(2_500, B, write(12, 0, 0));
    harness.ask(3_000, B, write(12, 0, 1));
    harness.check(
        6_000,
        &[
            "1000 B again: a request with the same key is in progress (409)",
            "2000 A accepted",
            "2500 B replayed",
            "5000 B accepted",
        ],
    );
    // The stored result expires after 60 s.
    harness.ask(62_500, B, write(12, 0, 0));
    harness.check(
        65_000,
        &[
            "1000 B again: a request with the same key is in progress (409)",
            "2000 A accepted",
            "2500 B replayed",
            "5000 B accepted",
            "64500 B accepted",
        ],
    );
}

#[test]
fn a_call_that_died_after_its_effect_is_made_again_when_its_marker_has_lapsed() {
    let mut harness = Harness::new(api(Span::from_secs(5)));
    harness.ask(0, A, write(7, 0, 0));
    harness.until(1_000);
    harness.crash();
    harness.ask(4_999, A, write(7, 0, 0));
    harness.ask(5_000, A, write(7, 0, 0));
    harness
        .check(8_000, &["4999 A again: a request with the same key is in progress (409)", "7000 A accepted"]);
}

#[test]
fn taking_a_producers_id_over_aborts_its_transaction_and_fences_the_partition() {
    let kafka = Kafka { partitions: 3, verifies_epoch: false, transaction: Span::from_millis(100) };
    let mut harness = Harness::new(Kind::Kafka(kafka));
    harness.ask(0, A, raise(7)); // epoch 0
    harness.ask(10, A, write(7, 1, 0));
    harness.ask(20, B, raise(12)); // epoch 1, for the abort
    harness.ask(30, B, raise(12)); // epoch 2
    harness.ask(40, A, write(7, 1, 0));
    harness.ask(50, A, write(7, 1, 1)); // another partition, which knows no epoch
    harness.check(
        1_000,
        &[
            "0 A accepted",
            "20 A refused: its transaction was aborted: another producer took over its transactional ID",
            "20 B again: an open transaction with this ID is being aborted (CONCURRENT_TRANSACTIONS)",
            "30 B accepted",
            "40 A refused: epoch 0 is below 1, the newest epoch in partition 0",
            "150 A accepted",
        ],
    );
}

#[test]
fn what_a_producer_sends_again_is_committed_once() {
    let kafka = Kafka { partitions: 3, verifies_epoch: false, transaction: Span::from_millis(100) };
    let mut harness = Harness::new(Kind::Kafka(kafka));
    harness.ask(0, A, raise(7));
    harness.ask(10, A, write(7, 1, 0));
    harness.ask(60, A, write(7, 1, 0)); // while the first is in progress
    harness.ask(200, A, write(7, 1, 0)); // after a lost answer
    harness.check(1_000, &["0 A accepted", "110 A accepted", "200 A replayed"]);
}

#[test]
fn a_fence_that_has_lapsed_lets_a_stale_token_in() {
    let fence = FencedRow { ttl: Some(Span::from_secs(5)), ..FencedRow::default() };
    let mut harness = Harness::new(Kind::FencedRow(fence));
    harness.ask(0, B, raise(12));
    harness.ask(4_999, A, write(7, 0, 0));
    harness.crash();
    harness.ask(5_000, A, write(7, 0, 0));
    harness
        .check(5_001, &["0 B accepted", "4999 A refused: token 7 is below the fence 12", "5000 A accepted"]);
}

/// Returns a claim on the worker's first connection.
fn begin() -> Op {
    Op::Raise(Precondition::new(None, Version(1)))
}

fn item(number: u32, connection: u32) -> Op {
    Op::Write(Precondition::new(None, Version(connection)), Item { number, effects: 10, first: 0 })
}

fn row_lock(idle: Option<Span>) -> Harness {
    Harness::new(Kind::Sql(Sql { claim_method: ClaimMethod::RowLock, idle, ..Sql::default() }))
}

#[test]
fn a_row_lock_is_the_connections_and_goes_with_it() {
    let mut harness = row_lock(None);
    harness.ask(0, A, begin());
    harness.ask(10, A, item(0, 1));
    harness.ask(20, B, begin());
    harness.ask(30, A, Op::Read);
    assert_eq!(harness.store.row().done, 0, "uncommitted writes are not visible");
    harness.until(40);
    harness.give(Input::Closed { peer: A, number: 2 }); // another connection of A
    harness.until(50);
    harness.give(Input::Closed { peer: A, number: 1 });
    assert_eq!(harness.store.transaction().map(|open| open.owner), Some(B));
    harness.ask(60, A, item(1, 1));
    harness.ask(70, B, item(0, 1));
    harness.ask(80, B, Op::Finish(Precondition::new(None, Version(1))));
    harness.check(
        90,
        &[
            "0 A accepted",
            "10 A accepted",
            "30 A read",
            "50 B accepted",
            "60 A refused: its connection has no open transaction",
            "70 B accepted",
            "80 B accepted",
        ],
    );
    assert_eq!((harness.store.row().done, harness.store.transaction()), (1, None));
}

#[test]
fn a_next_life_waits_for_what_its_own_earlier_one_left_open() {
    let mut harness = row_lock(None);
    harness.ask(0, A, begin());
    harness.ask(10, A, Op::Raise(Precondition::new(None, Version(2))));
    harness.check(20, &["0 A accepted"]);
    harness.give(Input::Closed { peer: A, number: 1 });
    harness.check(20, &["0 A accepted", "20 A accepted"]);
}

#[test]
fn a_statement_that_comes_twice_is_carried_out_once() {
    let mut harness = row_lock(None);
    harness.ask(0, A, begin());
    harness.ask(10, A, item(0, 1));
    harness.ask(20, A, item(0, 1));
    assert_eq!(harness.store.transaction().map(|open| open.statements), Some(2));
}

#[test]
fn a_transaction_that_is_idle_for_too_long_is_rolled_back() {
    let mut harness = row_lock(Some(Span::from_secs(5)));
    harness.ask(0, A, begin());
    harness.ask(4_000, A, item(0, 1));
    harness.ask(5_000, B, begin());
    harness.check(8_999, &["0 A accepted", "4000 A accepted"]);
    harness.ask(9_500, A, item(1, 1));
    harness.check(
        9_600,
        &[
            "0 A accepted",
            "4000 A accepted",
            "9000 B accepted",
            "9500 A refused: its connection has no open transaction",
        ],
    );
}

#[test]
fn a_crash_of_the_server_leaves_nothing_of_a_transaction() {
    let mut harness = row_lock(None);
    harness.ask(0, A, begin());
    harness.ask(10, A, item(0, 1));
    harness.crash();
    assert_eq!((harness.store.row().done, harness.store.transaction()), (0, None));
}
