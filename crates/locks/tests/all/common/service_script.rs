//! Drives a server without a replicated log by a script.
//!
//! ```text
//! claim job a 10s      -> token 1
//! claim job b 10s      -> taken
//! wait 3s
//! renew job a 10s      -> renewed
//! down 2s                                 crash the server, restart it 2 s later
//! look job b           -> held
//! release job b        -> not its own
//! ```
//! A client's name can include the offset of its wall clock: `d+3s`. Services that keep a record
//! per lock have their own operations:
//!
//! ```text
//! get job              -> nothing
//! take job a 15s none  -> v1, token 0     create a record for a, if there is none
//! keep job a 15s v1    -> v2, token 0     renew a's record, if it still has version v1
//! free job 1s v1       -> conflict        write a record without a holder
//! delete job v2        -> deleted
//! ```
//! So do advisory locks, where each client has its own connection:
//!
//! ```text
//! try job a            -> granted
//! ping job a           -> stands
//! unlock job b         -> not its own
//! locked job           -> held
//! ```
//! And copies of a handover flag:
//!
//! ```text
//! set job a 1          -> done            make a the writer, with epoch 1
//! confirm job a 10s    -> done            let a write for 10 s
//! clear job b          -> refused
//! says job             -> epoch 1, taken
//! ```
//! A script numbers versions in the order in which they appear, whatever the server's own numbers
//! are.

use kernel::{ProcessId, SimTime, Span, Wall};
use locks::service::Durability;
use locks::{
    AnyService, ClientKind, Key, Msg, Reply, Request, Token, claim, handover, no_lock, postgres_advisory,
    record,
};

use super::script::{self, Language, span, word};
use super::{Harness, N1};

fn version(word: &str) -> Option<u64> {
    (word != "none")
        .then(|| word.trim_start_matches('v').parse().unwrap_or_else(|_| panic!("not a version: {word}")))
}

/// Client names by process id.
#[derive(Default)]
struct Names(Vec<String>);

impl Names {
    /// Returns an id that no process of the test world has.
    fn number(&mut self, client: &str) -> u16 {
        let place = self.0.iter().position(|name| name == client).unwrap_or_else(|| {
            self.0.push(client.to_owned());
            self.0.len() - 1
        });
        100 + place as u16
    }

    fn name(&self, process: ProcessId) -> &str {
        &self.0[usize::from(process.0) - 100]
    }
}

impl Language for Names {
    fn request(&mut self, op: &str, _id: u64, now: SimTime) -> Request {
        let (verb, lock): (&str, Key) = (word(op, 0), word(op, 1).into());
        let now = now.as_micros() as i64;
        // Number and wall clock of the client.
        let mut client = || {
            let client = word(op, 2);
            let place = client.find(['+', '-']).unwrap_or(client.len());
            let (name, offset) = client.split_at(place);
            let micros = offset.get(1..).map_or(0, |offset| span(offset).as_micros() as i64);
            let offset = if offset.starts_with('-') { -micros } else { micros };
            (u64::from(self.number(name)), Wall::from_micros(now + offset))
        };
        match verb {
            "claim" => {
                let (nonce, at) = client();
                claim::Request::Claim {
                    token: None,
                    lock,
                    nonce,
                    owner: None,
                    unconditional: false,
                    ttl: span(word(op, 3)),
                    at,
                }
                .into()
            }
            "renew" => {
                let (nonce, at) = client();
                claim::Request::Renew {
                    overwrites: false,
                    lock,
                    nonce,
                    owner: None,
                    namesakes: claim::Namesakes::NONE,
                    unconditional: false,
                    revision: None,
                    ttl: span(word(op, 3)),
                    at,
                }
                .into()
            }
            "release" => claim::Request::Release {
                lock,
                nonce: client().0,
                owner: None,
                namesakes: claim::Namesakes::NONE,
            }
            .into(),
            "look" => claim::Request::Query { lock, at: client().1 }.into(),
            "try" => {
                let nonce = client().0;
                postgres_advisory::Request::Lock { lock, session: nonce, nonce, blocking: false }.into()
            }
            "unlock" => {
                let nonce = client().0;
                postgres_advisory::Request::Unlock { lock, session: nonce, nonce }.into()
            }
            "ping" => {
                let nonce = client().0;
                postgres_advisory::Request::Ping { lock, session: nonce, nonce }.into()
            }
            "locked" => postgres_advisory::Request::Query { lock }.into(),
            "set" => {
                let epoch = word(op, 3).parse().unwrap_or_else(|_| panic!("not an epoch: {op}"));
                handover::Request::Set { lock, nonce: client().0, epoch: Token(epoch) }.into()
            }
            "confirm" => {
                handover::Request::Confirm { lock, nonce: client().0, lease: span(word(op, 3)) }.into()
            }
            "clear" => handover::Request::Clear { lock, nonce: client().0 }.into(),
            "says" => handover::Request::Query { lock }.into(),
            "get" => record::Request::Get { lock }.into(),
            "take" | "keep" => {
                let holder = Some(ProcessId(client().0 as u16));
                let record =
                    record::Record { holder, duration: span(word(op, 3)), renewed: Default::default() };
                let version = version(word(op, 4));
                record::Request::Put(record::Put {
                    lock,
                    version,
                    record,
                    new_grant: verb == "take",
                    frees_other: false,
                })
                .into()
            }
            "free" => {
                let record =
                    record::Record { holder: None, duration: span(word(op, 2)), renewed: Default::default() };
                let version = version(word(op, 3));
                record::Request::Put(record::Put {
                    lock,
                    version,
                    record,
                    new_grant: false,
                    frees_other: false,
                })
                .into()
            }
            "delete" => {
                let version = version(word(op, 2)).expect("`delete` needs a version");
                record::Request::Delete { lock, version }.into()
            }
            other => panic!("unknown operation: {other}"),
        }
    }

    fn answer(&self, _op: &str, answer: &Msg) -> String {
        let Msg::Reply { reply, .. } = answer else { panic!("{answer:?}") };
        let either = |done: bool, yes: &str, no: &str| if done { yes } else { no }.to_owned();
        let with_token = |text: String, token: Option<Token>| match token {
            Some(token) => format!("{text}token {token}"),
            None => text,
        };
        match reply {
            Reply::Claim(reply) => match **reply {
                claim::Reply::Granted { token: None, .. } => "granted".to_owned(),
                claim::Reply::Granted { token, .. } => with_token(String::new(), token),
                claim::Reply::Taken => "taken".to_owned(),
                claim::Reply::GrantedUntil(..)
                | claim::Reply::RenewedUntil(_)
                | claim::Reply::Acknowledged(_)
                | claim::Reply::Gone(_) => {
                    unreachable!("only a queue answers so")
                }
                claim::Reply::NotEnoughReplicas => "too few have it".to_owned(),
                claim::Reply::Renewed(done) => either(done, "renewed", "not its own"),
                claim::Reply::Released(done) => either(done, "released", "not its own"),
                claim::Reply::IsHeld(held) => either(held, "held", "free"),
                claim::Reply::Free(_) => "free".to_owned(),
                claim::Reply::Failed(why) => format!("failed: {why}"),
            },
            Reply::Advisory(reply) => match **reply {
                postgres_advisory::Reply::Granted(_) => "granted".to_owned(),
                postgres_advisory::Reply::Taken => "taken".to_owned(),
                postgres_advisory::Reply::Unlocked(done) => either(done, "unlocked", "not its own"),
                postgres_advisory::Reply::Connected(stands) => either(stands, "stands", "gone"),
                postgres_advisory::Reply::IsHeld(held) => either(held, "held", "free"),
            },
            Reply::Record(reply) => match &**reply {
                record::Reply::Got(None) => "nothing".to_owned(),
                record::Reply::Got(Some(kept)) => {
                    let holder = kept.record.holder.map_or("nobody", |holder| self.name(holder));
                    let duration = kept.record.duration.to_string().replace(' ', "");
                    format!("v{}, {holder} for {duration}, {} transitions", kept.version, kept.transitions)
                }
                record::Reply::Written { version, token, .. } => match token {
                    Some(token) => format!("v{version}, token {token}"),
                    None => format!("v{version}"),
                },
                record::Reply::Deleted => "deleted".to_owned(),
                record::Reply::Conflict => "conflict".to_owned(),
            },
            Reply::Handover(reply) => match **reply {
                handover::Reply::FlagState { epoch, taken } => {
                    format!("epoch {epoch}, {}", either(taken, "taken", "nobody's"))
                }
                handover::Reply::Done(done) => either(done, "done", "refused"),
            },
            _ => panic!("replies of this service are not supported in scripts"),
        }
    }
}

/// Runs a script against a server with this service and compares the answers with the expected
/// ones.
#[track_caller]
pub(crate) fn check(service: &AnyService, durability: Durability, script: &str) {
    let harness = Harness::of(1, service, durability, ClientKind::NoLock(no_lock::Protocol), Span::ZERO);
    script::check(harness, N1, Names::default(), script);
}
