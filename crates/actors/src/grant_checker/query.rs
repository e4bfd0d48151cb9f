//! Checks of grants by a query over the network. Rejects writes without a grant, and asks for a retry when no
//! server answers.

use std::rc::Rc;

use kernel::{Input, MapOutbox, Mono, Now, Outbox, ProcessId, Rng, Span};
use locks::HolderState;
use stores::{Admission, Rejection, RetryReason, Store, Token};

use super::GrantCheckerConfig;
use crate::clients::first_request;
use crate::types::{Msg, SimTypes, Timer};

/// Timeout for an answer of the lock service. Must be below a worker's timeout for the store
/// (default 1 s), or the worker would resend its request first.
const ANSWER_TIMEOUT: Span = Span::from_millis(800);

/// A write that waits for an answer of the lock service.
#[derive(Clone, Copy, Debug)]
struct PendingWrite {
    question: u64,
    token: Token,
    from: ProcessId,
    id: u32,
    op: stores::Op,
    /// Number of members that have been asked.
    members_asked: usize,
    until: Mono,
}

/// Checks writes with the lock service, in front of a store.
#[derive(Clone, Debug)]
pub(super) struct QueryCheck {
    config: Rc<GrantCheckerConfig>,
    next_id: u64,
    /// Index of the member to ask. Changes when a member gives no usable answer.
    member: usize,
    waiting: Vec<PendingWrite>,
}

impl QueryCheck {
    pub(super) fn new(config: Rc<GrantCheckerConfig>) -> Self {
        Self { config, next_id: 0, member: 0, waiting: Vec::new() }
    }

    pub(super) fn start(&self, mut rng: Rng) -> Self {
        Self { next_id: first_request(0, &mut rng), ..Self::new(self.config.clone()) }
    }

    /// Returns the number of writes that wait for an answer of the lock service.
    pub(super) fn waiting(&self) -> usize {
        self.waiting.len()
    }

    /// Handles writes and the answers of the lock service. Returns all other inputs, which the
    /// store handles.
    pub(super) fn on<'a>(
        &mut self,
        store: &mut Store,
        input: Input<'a, SimTypes>,
        now: Now,
        out: &mut impl Outbox<SimTypes>,
    ) -> Option<Input<'a, SimTypes>> {
        match input {
            Input::Message { from, msg: Msg::Store(stores::Msg::Request { id, op }) } => {
                let Some(token) = op.precondition().and_then(|precondition| precondition.token()) else {
                    return Some(input);
                };
                let (id, op, until) = (*id, *op, now.mono + ANSWER_TIMEOUT);
                self.ask(
                    PendingWrite { question: 0, token, from, id, op, members_asked: 0, until },
                    store,
                    now,
                    out,
                );
            }
            Input::Message { msg: Msg::Lock(msg), .. } => self.answered(msg, store, now, out),
            Input::Refused { msg: Msg::Lock(msg), .. } => {
                if let Some(write) = msg.sent_request_id().and_then(|id| self.take(id)) {
                    self.ask_another(write, store, now, out);
                }
            }
            Input::Timer(Timer::GrantCheckTimeout) => self.on_timeout(store, now, out),
            Input::Boot
            | Input::Message { .. }
            | Input::Refused { .. }
            | Input::Timer(_)
            | Input::Closed { .. } => {
                return Some(input);
            }
        }
        None
    }

    fn take(&mut self, question: u64) -> Option<PendingWrite> {
        let index = self.waiting.iter().position(|write| write.question == question)?;
        Some(self.waiting.remove(index))
    }

    fn ask(&mut self, mut write: PendingWrite, store: &mut Store, now: Now, out: &mut impl Outbox<SimTypes>) {
        if write.members_asked == self.config.members.len() {
            return Self::decide(write, Admission::Retry(RetryReason::LockService), store, now, out);
        }
        self.next_id += 1;
        write.question = self.next_id;
        write.members_asked += 1;
        let question = self.config.question.for_grant(locks::Token(write.token.0));
        out.send(self.config.members[self.member], question.msg(write.question, now));
        if self.waiting.is_empty() {
            out.arm(Timer::GrantCheckTimeout, write.until);
        }
        self.waiting.push(write);
    }

    fn ask_another(
        &mut self,
        write: PendingWrite,
        store: &mut Store,
        now: Now,
        out: &mut impl Outbox<SimTypes>,
    ) {
        self.member = (self.member + 1) % self.config.members.len();
        self.ask(write, store, now, out);
    }

    fn answered(&mut self, msg: &locks::Msg, store: &mut Store, now: Now, out: &mut impl Outbox<SimTypes>) {
        let answer = self.waiting.iter().find_map(|write| {
            let token = locks::Token(write.token.0);
            msg.grant_state(write.question, token).map(|answer| (write.question, answer))
        });
        let Some((question, answer)) = answer else { return };
        let Some(write) = self.take(question) else { return };
        match answer {
            HolderState::Held => {
                let msg = stores::Msg::Request { id: write.id, op: write.op };
                let input = Input::Message { from: write.from, msg: &msg };
                store.on(input, now, &mut MapOutbox::<SimTypes, _>::new(out));
            }
            HolderState::Free | HolderState::Recorded { .. } => {
                let rejection = Rejection::NoGrant { token: write.token };
                Self::decide(write, Admission::Reject(rejection), store, now, out);
            }
            HolderState::Unknown => self.ask_another(write, store, now, out),
        }
    }

    fn decide(
        write: PendingWrite,
        admission: Admission,
        store: &mut Store,
        now: Now,
        out: &mut impl Outbox<SimTypes>,
    ) {
        let PendingWrite { from, id, op, .. } = write;
        store.reject_before_guard((from, id, op), admission, now, &mut MapOutbox::<SimTypes, _>::new(out));
    }

    /// Asks for a retry of the writes whose timeout has passed, in order of arrival, and selects
    /// another member for later writes.
    fn on_timeout(&mut self, store: &mut Store, now: Now, out: &mut impl Outbox<SimTypes>) {
        let (over, waiting) = self.waiting.drain(..).partition(|write| write.until <= now.mono);
        let over: Vec<PendingWrite> = over;
        self.waiting = waiting;
        if !over.is_empty() {
            self.member = (self.member + 1) % self.config.members.len();
        }
        for write in over {
            Self::decide(write, Admission::Retry(RetryReason::LockService), store, now, out);
        }
        if let Some(until) = self.waiting.iter().map(|write| write.until).min() {
            out.arm(Timer::GrantCheckTimeout, until);
        }
    }
}

#[cfg(test)]
mod tests {
    use kernel::{Effect, Effects, Wall};
    use locks::{Request, consul};
    use stores::{Kind, Precondition, SessionChecked, Version};

    use super::*;

    const A: ProcessId = ProcessId(7);
    const SERVERS: [ProcessId; 2] = [ProcessId(0), ProcessId(1)];

    /// A store and its [`QueryCheck`], with a manual clock.
    struct Harness {
        store: Store,
        grant_checker: QueryCheck,
        millis: u64,
    }

    impl Harness {
        fn new() -> Self {
            let question = locks::ClientKind::Consul(locks::consul::Protocol::new(
                locks::consul::Behavior::Release,
                Span::ZERO,
            ))
            .holder_query(&"job".into(), false);
            let config = GrantCheckerConfig { members: SERVERS.into(), question };
            let store = Store::new(Kind::SessionChecked(SessionChecked), Span::ZERO);
            Self { store, grant_checker: QueryCheck::new(Rc::new(config)), millis: 0 }
        }

        /// Handles an input. Describes the queries to the lock service and the answers to the
        /// worker.
        fn give(&mut self, input: Input<'_, SimTypes>) -> Vec<String> {
            let micros = self.millis * 1_000;
            let now = Now { mono: Mono::from_micros(micros), wall: Wall::from_micros(micros as i64) };
            let mut out = Effects::<SimTypes>::default();
            assert!(self.grant_checker.on(&mut self.store, input, now, &mut out).is_none());
            let said = |effect| match effect {
                Effect::Send { to, msg: Msg::Lock(locks::Msg::Request { id, request }) } => {
                    assert!(matches!(request, Request::Consul(_)));
                    Some(format!("asks {} no. {id}", to.0))
                }
                Effect::Send { msg: Msg::Store(stores::Msg::Reply { answer, .. }), .. } => {
                    Some(match &*answer {
                        stores::Answer::Accepted(_) => "accepted".to_owned(),
                        stores::Answer::Rejected(rejection) => rejection.to_string(),
                        stores::Answer::Retry(conflict) => conflict.to_string(),
                        stores::Answer::Replayed(_) | stores::Answer::Row(_) | stores::Answer::Index(_) => {
                            unreachable!("the tests send no reads")
                        }
                    })
                }
                Effect::Send { .. }
                | Effect::Arm { .. }
                | Effect::Disarm(_)
                | Effect::Persist(_)
                | Effect::Note(_)
                | Effect::Connect { .. }
                | Effect::Disconnect { .. } => None,
            };
            out.0.into_iter().filter_map(said).collect()
        }

        fn raise(&mut self, token: u64) -> Vec<String> {
            let precondition = Precondition::new(Some(Token(token)), Version::NONE);
            let msg = Msg::Store(stores::Msg::Request { id: 1, op: stores::Op::Raise(precondition) });
            self.give(Input::Message { from: A, msg: &msg })
        }

        fn hear(&mut self, id: u64, reply: locks::Reply) -> Vec<String> {
            let msg = Msg::Lock(locks::Msg::Reply { id, reply });
            self.give(Input::Message { from: SERVERS[0], msg: &msg })
        }
    }

    fn holder(token: Option<u64>) -> locks::Reply {
        consul::Reply::Got(token.map(locks::Token)).into()
    }

    const UNASKED: &str = "the lock service did not confirm the grant";

    #[test]
    fn a_doorman_lets_in_whom_the_lock_service_knows_and_nobody_elses_grant_counts() {
        let mut harness = Harness::new();
        assert_eq!(harness.raise(7), ["asks 0 no. 1"]);
        assert_eq!(harness.hear(1, holder(Some(7))), ["accepted"]);
        harness.raise(7);
        assert_eq!(
            harness.hear(2, holder(Some(12))),
            ["the lock service has no grant with token 7 any more"]
        );
        harness.raise(7);
        assert_eq!(harness.hear(3, holder(None)), ["the lock service has no grant with token 7 any more"]);
        assert!(harness.hear(3, holder(Some(7))).is_empty(), "a duplicate answer is ignored");
    }

    #[test]
    fn a_doorman_asks_each_server_once_that_cannot_tell() {
        let mut harness = Harness::new();
        harness.raise(7);
        assert_eq!(harness.hear(1, locks::Reply::NoLeader), ["asks 1 no. 2"]);
        assert_eq!(harness.hear(2, locks::Reply::NoLeader), [UNASKED]);
        assert_eq!(harness.grant_checker.waiting(), 0);
    }

    #[test]
    fn a_doorman_waits_only_so_long_and_then_turns_to_another_server() {
        let mut harness = Harness::new();
        harness.raise(7);
        harness.millis = 500;
        harness.raise(7);
        harness.millis = 800;
        assert_eq!(harness.give(Input::Timer(Timer::GrantCheckTimeout)), [UNASKED]);
        assert_eq!(harness.grant_checker.waiting(), 1, "the second write has waited for only 300 ms");
        assert!(harness.hear(1, holder(Some(7))).is_empty(), "a late answer is ignored");
        assert_eq!(harness.raise(7), ["asks 1 no. 3"]);
    }
}
