//! Names of messages, and sentences about them.

use actors::types::{Msg, SimTypes};
use document::text::possessive;
use explain::words::events::Tone;
use kernel::{InputKind, Record, RecordKind, TraceText as _};
use locks::redis::reaper;
use locks::replicated::{MemberMsg, PackedMsg};
use locks::{Logged, Peer, RequestPurpose, copies, etcd, regions};
use raft::Message;

use super::logs::{entry_text, entry_title};
use crate::present::run::Run;

/// Words for a message, without its receivers.
#[derive(PartialEq)]
pub(super) struct Phrase {
    pub(super) name: String,
    pub(super) tone: Tone,
    /// Parts of the sentence before and after the receivers.
    before: String,
    after: String,
}

impl Phrase {
    fn new(name: &str, before: String, after: &str) -> Self {
        Self { name: name.to_owned(), tone: Tone::Plain, before, after: after.to_owned() }
    }

    fn with(self, tone: Tone) -> Self {
        Self { tone, ..self }
    }

    pub(super) fn sentence(&self, receivers: &str) -> String {
        format!("{} {receivers}{}.", self.before, self.after)
    }
}

/// Returns true if a record sends a heartbeat, or the answer to one.
pub(super) fn is_heartbeat(run: &Run, record: &Record<SimTypes>) -> bool {
    let RecordKind::Sent { msg, to, .. } = &record.what else { return false };
    match (msg, copies_message(record)) {
        // A primary sends its state at intervals, also if nothing has changed.
        (_, Some(copies::Peer::State(state))) => {
            let earlier =
                std::iter::successors(run.trace.get(record.previous), |last| run.trace.get(last.previous));
            let mut states =
                earlier.take(256).filter_map(|earlier| match (&earlier.what, copies_message(earlier)) {
                    (RecordKind::Sent { to: same, .. }, Some(copies::Peer::State(state))) if same == to => {
                        Some(state)
                    }
                    _ => None,
                });
            states.next().is_some_and(|last| last.repeats(state))
        }
        (_, Some(copies::Peer::Ack { .. })) => match run.trace.get(record.cause) {
            Some(Record { what: RecordKind::Input(InputKind::Message), cause, .. }) => {
                run.trace.get(*cause).is_some_and(|state| is_heartbeat(run, state))
            }
            Some(Record { what: RecordKind::Input(InputKind::Timer(_)), .. }) => true,
            _ => false,
        },
        (Msg::Lock(locks::Msg::Etcd(etcd::Msg::Peer(msg))), _) => {
            matches!(msg, Message::Heartbeat { .. } | Message::HeartbeatAnswer { .. })
        }
        (Msg::Lock(locks::Msg::Member(msg)), _) => !matches!(msg, PackedMsg::Other(_)),
        _ => matches!(msg, Msg::Heartbeat | Msg::Lock(locks::Msg::Reaper(reaper::Command::Heartbeat(_)))),
    }
}

fn copies_message(record: &Record<SimTypes>) -> Option<&copies::Peer> {
    let RecordKind::Sent { msg: Msg::Lock(locks::Msg::Peer(peer)), .. } = &record.what else { return None };
    let Peer::Copies(peer) = &**peer else { return None };
    Some(peer)
}

pub(super) fn phrase(run: &Run, record: &Record<SimTypes>, msg: &Msg) -> Phrase {
    let from = run.name(record.process);
    match msg {
        Msg::Lock(msg) => of_lock(run, record, msg),
        Msg::Store(stores::Msg::Request { op, .. }) => {
            let name = match op {
                stores::Op::Raise(_) => "claim",
                stores::Op::Part(..) => "write",
                _ => op.word(),
            };
            match op.precondition().and_then(stores::Precondition::token) {
                Some(stores::Token(token)) => Phrase::new(
                    &format!("{name}, token {token}"),
                    format!("{from} sends a {name} with token {token} to"),
                    "",
                ),
                None => Phrase::new(name, format!("{from} sends a {name} to"), ""),
            }
        }
        Msg::Store(stores::Msg::Reply { answer, .. }) => match &**answer {
            stores::Answer::Rejected(why) => Phrase::new(
                "rejected",
                format!("{from} tells"),
                &format!(" that it has rejected the request: {why}"),
            ),
            answer => reply(from, answer.word()),
        },
        Msg::Store(stores::Msg::Journal(msg)) => match &**msg {
            stores::journal::Msg::Request { request, .. } => sends(from, request.word(), ""),
            stores::journal::Msg::Reply { reply: answer, .. } => reply(from, answer.word()),
        },
        Msg::Heartbeat => heartbeat(from),
        Msg::Store(stores::Msg::Fence(_)) | Msg::Sidecar(_) | Msg::Terminate => sends(from, msg.word(), ""),
    }
}

fn sends(from: &str, word: &str, after: &str) -> Phrase {
    let name = word.replace('-', " ");
    Phrase::new(&name, format!("{from} sends “{name}” to"), after)
}

fn reply(from: &str, word: &str) -> Phrase {
    let name = word.replace('-', " ");
    Phrase::new(&name, format!("{from} answers"), &format!(": “{name}”"))
}

fn heartbeat(from: &str) -> Phrase {
    Phrase::new("heartbeat", format!("{from} sends a heartbeat to"), "")
}

fn of_lock(run: &Run, record: &Record<SimTypes>, msg: &locks::Msg) -> Phrase {
    let from = run.name(record.process);
    let request = |request: &locks::Request| sends(from, request.name(), purpose(request, msg.purpose()));
    let forward = |client, word: &str| {
        let name = word.replace('-', " ");
        Phrase::new(&name, format!("{from} forwards {} “{name}” to", possessive(run.name(client))), "")
    };
    let back = |client, word: &str| sends(from, word, &format!(", as its answer for {}", run.name(client)));
    let event = || Phrase::new("watch event", format!("{from} notifies"), " of the change that it waits for");
    match msg {
        locks::Msg::Etcd(msg) => match msg {
            etcd::Msg::Peer(msg) => of_raft(run, record, msg),
            etcd::Msg::Request { request: asked, .. } => request(&locks::Request::Etcd(asked.clone())),
            etcd::Msg::Reply { reply: answer, .. } => reply(from, answer.name()),
            etcd::Msg::Forward { client, request, .. } => forward(*client, (**request).word()),
            etcd::Msg::ForwardReply { client, reply, .. } => back(*client, reply.name()),
            etcd::Msg::Deleted { .. } => event(),
        },
        locks::Msg::Member(msg) => match &*msg.unpack() {
            MemberMsg::Raft(msg) => of_raft(run, record, msg),
            MemberMsg::Forward { client, request, .. } if *client == record.process => {
                sends(from, request.name(), "")
            }
            MemberMsg::Forward { client, request, .. } => forward(*client, request.name()),
            MemberMsg::ForwardReply { client, msg } => back(*client, &of_lock(run, record, msg).name),
        },
        locks::Msg::Peer(_) | locks::Msg::Reaper(_) if is_heartbeat(run, record) => heartbeat(from),
        locks::Msg::Reaper(command) => sends(from, command.word(), ""),
        locks::Msg::Peer(peer) => of_peer(from, peer),
        locks::Msg::Request { request: asked, .. } => request(asked),
        locks::Msg::Reply { reply: answer, .. } => reply(from, answer.name()),
        locks::Msg::WatchStarted { .. } => reply(from, "watching"),
        locks::Msg::WatchTriggered { .. } => event(),
    }
}

fn of_peer(from: &str, peer: &Peer) -> Phrase {
    match peer {
        Peer::Copies(copies::Peer::Vote { .. }) => {
            Phrase::new("primary silent", format!("{from} tells"), " that the primary is silent")
        }
        Peer::Copies(copies::Peer::State(_)) | Peer::Region(regions::Peer::Copy(_)) => {
            Phrase::new("replicate", format!("{from} replicates its data to"), "")
        }
        Peer::Copies(copies::Peer::Ack { .. }) | Peer::Region(regions::Peer::Ack { .. }) => {
            Phrase::new("ack", format!("{from} tells"), " how much of the data it has")
        }
        Peer::Copies(copies::Peer::Promote) => sends(from, "promote", ""),
    }
}

/// Returns the end of a sentence that says why a client sends a request.
fn purpose(request: &locks::Request, purpose: Option<RequestPurpose>) -> &'static str {
    let is_etcd = matches!(request, locks::Request::Etcd(_));
    match purpose {
        _ if request.opens_session() && is_etcd => ", to get a lease",
        _ if request.opens_session() => ", to open a session",
        Some(RequestPurpose::Claim) if is_etcd && request.claimed_key().is_none() => ", to write a key",
        Some(RequestPurpose::Claim) => ", to acquire the lock",
        Some(RequestPurpose::Renewal) if matches!(request, locks::Request::Advisory(_)) => {
            ", to check its connection"
        }
        Some(RequestPurpose::Renewal) => ", to renew its lease",
        Some(RequestPurpose::Release | RequestPurpose::Query) | None => "",
    }
}

/// Returns the end of a sentence that names an entry for which a voter refuses a candidate.
fn lack(run: &Run, refusal: &Record<SimTypes>) -> String {
    let entry =
        run.logs().entry_that_candidate_lacks(&run.trace, refusal).map(|entry| &run.logs().entries[entry]);
    let described = entry.and_then(|entry| Some((entry.id?.index, entry_title(run, entry))));
    described.map_or_else(String::new, |(index, title)| format!(", whose log lacks entry {index} ({title})"))
}

fn of_raft<A: Logged>(run: &Run, record: &Record<SimTypes>, msg: &Message<A>) -> Phrase {
    let from = run.name(record.process);
    let say = |name: &str, verb: &str, after: &str| Phrase::new(name, format!("{from} {verb}"), after);
    match msg {
        Message::PreVote { term, .. } => {
            say("pre-vote?", "has no leader and asks", &format!(" for a pre-vote for term {term}"))
        }
        Message::PreVoteAnswer { term, granted: true } => {
            say("pre-vote: yes", "would vote for", &format!(" in term {term}")).with(Tone::Good)
        }
        Message::PreVoteAnswer { granted: false, .. } => {
            say("pre-vote: no", "would not vote for", &lack(run, record)).with(Tone::Bad)
        }
        Message::Vote { term, .. } => {
            say("vote?", &format!("campaigns in term {term} and asks"), " for a vote")
        }
        Message::VoteAnswer { term, granted: true } => {
            let candidate = match record.what {
                RecordKind::Sent { to, .. } => run.name(to),
                _ => "the candidate",
            };
            let why = format!(
                " in term {term}, because {} log is at least as new as its own",
                possessive(candidate)
            );
            say("vote: yes", "votes for", &why).with(Tone::Good)
        }
        Message::VoteAnswer { granted: false, .. } => {
            say("vote: no", "does not vote for", &lack(run, record)).with(Tone::Bad)
        }
        Message::Append { append, .. } => match &*append.entries {
            [] => {
                say("commit", "tells", &format!(" that the log is committed up to entry {}", append.commit))
            }
            [entry] => say(
                "append",
                &format!("sends entry {} ({}) to", entry.id.index, entry_text(run, entry).0),
                "",
            ),
            [first, .., last] => {
                say("append", &format!("sends entries {} to {} to", first.id.index, last.id.index), "")
            }
        },
        Message::Accepted { through, .. } => {
            say("append: ok", "confirms to", &format!(" that it has the log up to entry {through}"))
        }
        Message::Rejected { rejection, .. } => {
            let why = format!(" that its log lacks the leader's entry {}", rejection.rejected);
            say("append: no", "tells", &why).with(Tone::Bad)
        }
        Message::Heartbeat { .. } => heartbeat(from),
        Message::HeartbeatAnswer { .. } => say("heartbeat: ok", "answers the heartbeat of", ""),
        Message::Snapshot { .. } => say("snapshot", "sends its snapshot to", ""),
        Message::TimeoutNow { .. } => say("timeout now", "tells", " to campaign at once"),
        Message::Outdated { term } => {
            say("newer term", "tells", &format!(" that term {term} has begun")).with(Tone::Bad)
        }
        Message::Propose(_) => say("propose", "forwards a request to", ", which is to append it to the log"),
        Message::Read { .. } => say("read index?", "asks", " which entry a read has to wait for"),
        Message::ReadAnswer { index, .. } => {
            say("read index", "tells", &format!(" that the read needs entry {index}"))
        }
        Message::Transfer { .. } => say("transfer", "asks", " to transfer its leadership"),
    }
}
