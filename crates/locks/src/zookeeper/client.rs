//! Client half, after Curator's `InterProcessMutex`: a node in the queue and a watch on the node
//! just ahead.

use std::rc::Rc;

use kernel::{Mono, Span};

use super::{Reply, Request, ZookeeperToken};
use crate::client::{AcquirePhase, Context, Purpose, Step};
use crate::{GrantId, Key, Token, Wait};

/// Client state.
#[derive(Clone, Debug, PartialEq)]
pub struct Protocol {
    token: ZookeeperToken,
    session: Option<u64>,
    /// Negotiated session timeout.
    timeout: Span,
    /// Time of the last answer from a server.
    last_heard: Mono,
    /// The client's node: sequence number and czxid.
    node: Option<(u64, u64)>,
    /// Session and node of the last grant, until the client releases them or tries to reuse them.
    held: Option<(u64, (u64, u64))>,
}

fn request(request: Request) -> crate::Request {
    crate::Request::ZooKeeper(Rc::new(request))
}

impl Protocol {
    /// Creates a client that uses this number as its fencing token.
    pub fn new(token: ZookeeperToken) -> Self {
        Self {
            token,
            session: None,
            timeout: Span::ZERO,
            last_heard: Mono::default(),
            node: None,
            held: None,
        }
    }

    fn children(&self, cx: Context<'_>) -> crate::Request {
        request(Request::Children { lock: cx.lock.clone(), session: self.session })
    }

    fn list_children(&self, cx: Context<'_>) -> Step {
        Step::Send(AcquirePhase::LookAhead, self.children(cx))
    }

    fn check_position(&mut self, nodes: &[(u64, u64)], cx: Context<'_>) -> Step {
        let Some((own, czxid)) = self.node else { return Step::RetryNow };
        match nodes.iter().rposition(|(number, _)| *number < own) {
            // The own node is missing: either this server has not applied its creation yet, or the
            // session has expired. A ping tells which.
            _ if !nodes.iter().any(|(number, _)| *number == own) => self.verify(),
            None => {
                let token = match self.token {
                    ZookeeperToken::Czxid => czxid,
                    ZookeeperToken::Sequence => own,
                };
                self.held = self.session.zip(self.node);
                Step::Hold { grant: GrantId(czxid), token: Some(Token(token)), lease: None }
            }
            Some(ahead) => match cx.policy.wait {
                Wait::Poll(every) => Step::RetryAfter(every),
                Wait::Watch | Wait::Queue => {
                    let (lock, sequence) = (cx.lock.clone(), nodes[ahead].0);
                    let session = self.session;
                    Step::Watch(request(Request::Watch { lock, sequence, session }))
                }
            },
        }
    }

    fn verify(&self) -> Step {
        self.session.map_or(Step::RetryNow, |session| {
            Step::Send(AcquirePhase::Verify, request(Request::Ping { session }))
        })
    }
}

impl crate::client::ClientProtocol for Protocol {
    /// Keeps a node that is already in the queue.
    fn start_attempt(&mut self, cx: Context<'_>) -> Step {
        if let Some((session, node)) = self.held.take().filter(|_| cx.policy.reuses_lease) {
            (self.session, self.node) = (Some(session), Some(node));
            return Step::Send(AcquirePhase::Open, request(Request::Reconnect { session }));
        }
        match (self.session, self.node) {
            (Some(_), Some(_)) => self.list_children(cx),
            (Some(_), None) | (None, _) => {
                Step::Send(AcquirePhase::Open, request(Request::Connect { timeout: cx.policy.ttl }))
            }
        }
    }

    fn on_reply(&mut self, purpose: Purpose, msg: &crate::Msg, cx: Context<'_>) -> Step {
        let crate::Msg::Reply { reply: crate::Reply::ZooKeeper(reply), .. } = msg else {
            return Step::Nothing;
        };
        self.last_heard = cx.now.mono;
        match (purpose, &**reply) {
            (Purpose::Try(_), &Reply::Connected { session, timeout }) => {
                (self.session, self.timeout) = (Some(session), timeout);
                let create = Request::Create { lock: cx.lock.clone(), session };
                Step::Opened(timeout, AcquirePhase::Enqueue, request(create))
            }
            (Purpose::Try(_), &Reply::Created { sequence, czxid }) => {
                self.node = Some((sequence, czxid));
                self.list_children(cx)
            }
            (Purpose::Try(_), Reply::Children(nodes)) => self.check_position(nodes, cx),
            (Purpose::Try(AcquirePhase::Open), Reply::Pong) => {
                Step::Opened(self.timeout, AcquirePhase::LookAhead, self.children(cx))
            }
            (Purpose::Try(_), Reply::Pong) => self.list_children(cx),
            (Purpose::KeepAlive, Reply::Pong) => Step::Renewed(self.timeout),
            (Purpose::Try(_) | Purpose::KeepAlive, Reply::Expired) => Step::LeaseGone,
            (Purpose::Release, Reply::Deleted) => match self.session.take() {
                Some(session) => {
                    Step::ReleasedThenCleanUp(request(Request::Close { session, expired: false }))
                }
                None => Step::Released,
            },
            (Purpose::Release, Reply::Closed) => Step::Released,
            (
                _,
                Reply::Connected { .. }
                | Reply::Pong
                | Reply::Expired
                | Reply::Created { .. }
                | Reply::Deleted
                | Reply::Closed
                | Reply::Children(_),
            ) => Step::Nothing,
        }
    }

    fn on_watch_triggered(&mut self, cx: Context<'_>) -> Step {
        self.list_children(cx)
    }

    /// Sends a ping. After a silence of two thirds of the timeout (`readTimeout`) the client drops
    /// the connection and resumes the session on a new one, which needs the leader's confirmation.
    fn keep_alive(&mut self, cx: Context<'_>) -> Option<crate::Request> {
        let silent = cx.now.mono.since(self.last_heard);
        self.session.map(|session| {
            request(if silent.times(3) >= self.timeout.times(2) {
                Request::Reconnect { session }
            } else {
                Request::Ping { session }
            })
        })
    }

    fn resend(&mut self, purpose: Purpose, request: crate::Request, cx: Context<'_>) -> crate::Request {
        if purpose == Purpose::KeepAlive { self.keep_alive(cx).unwrap_or(request) } else { request }
    }

    /// Deletes the node and then closes the session.
    fn release_request(&mut self, cx: Context<'_>) -> Option<crate::Request> {
        self.held = None;
        let session = self.session?;
        Some(request(match self.node.take() {
            Some((sequence, czxid)) => {
                let czxid = cx.policy.release_checks_owner.then_some(czxid);
                Request::Delete { lock: cx.lock.clone(), sequence, czxid }
            }
            None => {
                self.session = None;
                Request::Close { session, expired: false }
            }
        }))
    }

    fn put(&self, _key: Key, _value: u64) -> Option<crate::Request> {
        None
    }

    fn forget(&mut self) {
        self.session = None;
        self.node = None;
    }
}
