//! In random runs and ranges, each arrow is a message with its true times, and each commit follows a majority of chips.

use actors::types::Write;
use document::Document;
use document::model::{FaultKind, Lock, Shape};
use kernel::{Delivery, ProcessId, RecordKind, Rng, SimTime, Span, Stream};
use scenario::system::{Prominence, Topic};
use scenario::{Group, Run, simulate};
use timeline::{Arrow, Frame, Layout, Options, Scene, View, layout_of_run};

use crate::sampling::{sample, seeds};
use crate::worlds::draw::{Kind, draw};

const RANGES_PER_RUN: usize = 6;

#[derive(Default, Debug)]
struct Seen {
    arrows: usize,
    lost: usize,
    commits: usize,
    hollow: usize,
    waiting_copies: usize,
}

/// Returns a range of 5 to 120 delays around a grant, an election or a write to a log.
fn range(run: &Run, rng: &mut Rng) -> Option<View> {
    let grants = run.facts.leases.iter().map(|lease| lease.granted);
    let elections = run.facts.leader_terms.iter().map(|term| term.from);
    let unusual = run.logs().entries.iter().filter(|entry| entry.never_commits());
    let instants: Vec<SimTime> =
        grants.chain(elections).chain(unusual.map(|entry| run.logs().writes[entry.writes[0]].at)).collect();
    let at = *instants.get(rng.below(instants.len().max(1) as u64) as usize)?;
    let first = |group| run.topology.group(group).next().map(|member| member.process);
    let delay = run.usual_delay(first(Group::Workers)?, first(Group::LockService)?).max(Span::from_millis(1));
    let span = delay.times(5 + rng.below(115));
    let from = at.saturating_sub(span.scaled(rng.below(100), 100));
    Some(View { from, to: from + span }.within(run.horizon()))
}

fn check_arrow(run: &Run, layout: &Layout, arrow: &Arrow, seen: &mut Seen) {
    let (message, scale) = (arrow.message, layout.scale);
    assert_eq!(
        [arrow.line.from.x, arrow.line.to.x],
        [message.sent, message.ends].map(|at| scale.x_within(at))
    );
    let is_waiting_copy = matches!(run.scenario.lock, Lock::RedisReplicated(_))
        && (message.topic, message.prominence) == (Topic::Replication, Prominence::Deciding);
    if is_waiting_copy {
        seen.waiting_copies += 1;
        assert!(run.facts.leases.iter().any(|lease| lease.granted == message.sent), "{message:?}");
    }
    let Some(record) = run.trace.get(message.record) else {
        return assert!(is_waiting_copy && message.is_lost, "{message:?}");
    };
    let RecordKind::Sent { to, delivery, .. } = record.what else { panic!("{message:?} is no message") };
    assert_eq!([message.from, message.to], [record.process, to].map(|one| run.topology.lock_owner(one)));
    assert!(is_waiting_copy || message.sent == record.at, "{message:?}");
    match delivery {
        Delivery::Arrives(at) | Delivery::ArrivesTwice(at, _) => assert_eq!(message.ends, at),
        Delivery::Lost | Delivery::Cut | Delivery::Refused(_) => assert!(!arrow.line.arrives, "{message:?}"),
    }
    if let Some(lane) = layout.lanes.iter().find(|lane| lane.process == message.to) {
        assert!(!arrow.has_end || lane.rect.grown(1.0, 4.0).contains(arrow.line.to), "{message:?}");
    }
    seen.arrows += 1;
    seen.lost += usize::from(message.is_lost);
}

/// Returns the number of servers that have persisted anything at the instant of their write of an entry, up to `until`.
fn servers_that_persisted(run: &Run, entry: usize, until: SimTime) -> usize {
    let has_persisted = |server: ProcessId, at: SimTime| {
        let records = run.trace.records();
        let mut at_once = records[records.partition_point(|record| record.at < at)..].iter();
        at_once.by_ref().take_while(|record| record.at == at).any(|record| {
            record.process == server && matches!(record.what, RecordKind::Persisted(Write::Lock(_)))
        })
    };
    let writes = run
        .logs()
        .writes_of(entry)
        .filter(|write| write.at <= until && has_persisted(write.server, write.at));
    let mut servers: Vec<ProcessId> = writes.map(|write| write.server).collect();
    servers.sort();
    servers.dedup();
    servers.len()
}

/// Returns true if a server has lost its log, so that an entry has the index of one that was committed before. A follower
/// confirms its committed entries without comparing them, so it then confirms an entry that it does not have.
fn replaces_committed(run: &Run, entry: usize) -> bool {
    let (entries, faults) = (&run.logs().entries, &run.topology.faults);
    let index = |entry: usize| entries[entry].id.map(|id| id.index);
    let is_committed = |other: usize| entries[other].commit.is_some() && index(other) == index(entry);
    let loses_log =
        faults.iter().any(|fault| matches!(fault.kind, FaultKind::Restore | FaultKind::LostWrites));
    loses_log && index(entry).is_some() && (0..entry).any(is_committed)
}

fn check_log(run: &Run, layout: &Layout, seen: &mut Seen) {
    let (logs, servers) = (run.logs(), run.topology.group(Group::LockService).count());
    for mark in &layout.servers.commits {
        let commit = &logs.commits[mark.commit];
        assert_eq!(
            (layout.lanes[mark.lane].process, mark.centre.x),
            (commit.leader, layout.scale.x(commit.at))
        );
        for &entry in &commit.entries {
            let has_majority = 2 * servers_that_persisted(run, entry, commit.at) > servers;
            assert!(has_majority || replaces_committed(run, entry), "{commit:?}");
            let earlier = logs.entries[entry]
                .writes
                .iter()
                .filter(|write| (layout.scale.from()..=commit.at).contains(&logs.writes[**write].at));
            for write in earlier {
                let chip = layout
                    .servers
                    .chips
                    .iter()
                    .find(|chip| chip.write == *write)
                    .expect("a write in view has a chip");
                assert!(chip.rect.centre().x <= mark.centre.x + 1e-6 && !chip.is_hollow, "{commit:?}");
            }
        }
        seen.commits += 1;
    }
    for chip in layout.servers.chips.iter().filter(|chip| chip.is_hollow) {
        assert!(!chip.text.contains(':'), "{} has a token", chip.text);
        seen.hollow += 1;
    }
}

#[test]
fn arrows_have_true_times_and_commits_follow_a_majority() {
    let mut seen = Seen::default();
    for seed in seeds(sample(1_000, 3_000)) {
        let run = simulate(&Document::parse(&draw(seed, Kind::Any).text).unwrap().scenario().unwrap());
        let mut rng = Rng::new(Stream::new(seed, 122, 0));
        println!("seed {seed}");
        let zoomed = (0..RANGES_PER_RUN).filter_map(|_| range(&run, &mut rng));
        for view in zoomed.chain([Frame::of(&run.focus).view]) {
            let mut frame = Frame::all(&run);
            frame.view = view;
            let options = Options { view: Some(view), ..Options::for_width(1_000.0) };
            let layout = layout_of_run(&run, &Scene::framed(&run, &frame), &options);
            layout.servers.arrows.iter().for_each(|arrow| check_arrow(&run, &layout, arrow, &mut seen));
            check_log(&run, &layout, &mut seen);
        }
    }
    let Seen { arrows, lost, commits, hollow, waiting_copies } = seen;
    assert!(arrows > 5_000 && lost > 100 && commits > 200 && hollow > 0 && waiting_copies > 0, "{seen:?}");
}

#[test]
fn each_grant_of_a_log_follows_the_commit_of_its_entry() {
    let mut checked = 0;
    // With the last seed, a worker has two keys in etcd's queue.
    for seed in seeds(sample(200, 3_000)).chain([20_827_000_158]) {
        let run = simulate(&Document::parse(&draw(seed, Kind::Any).text).unwrap().scenario().unwrap());
        // Raft's own lock has no entries, and Felix can answer alone.
        let is_granted_by_log = matches!(run.topology.shape, Shape::ReplicatedLog { .. })
            && !matches!(run.scenario.lock, Lock::Raft(_) | Lock::Felix(_));
        if !is_granted_by_log {
            continue;
        }
        let logs = run.logs();
        for (index, lease) in run.facts.leases.iter().enumerate() {
            let entry = logs.entry_of(index).map(|entry| &logs.entries[entry]);
            let entry = entry.unwrap_or_else(|| panic!("seed {seed}: grant {index} has no entry"));
            assert_eq!(entry.worker, Some(lease.worker), "seed {seed}");
            assert!(logs.commits[entry.commit.unwrap()].at <= lease.granted, "seed {seed}: grant {index}");
            checked += 1;
        }
    }
    assert!(checked > 100, "{checked}");
}
