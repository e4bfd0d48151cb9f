//! Tests the picture "Now", and the facts about failovers that it shows.

use std::collections::BTreeSet;

use actors::Actor;
use document::model::{FaultKind, KINDS, Shape};
use document::{Document, Dur};
use fencepost_tests::{case, cases, played};
use kernel::{Health, SimTime, Span};
use locks::{AnyService, Server};
use scenario::facts::{LeaseFate, ServerRole, Succession, failovers};
use scenario::system::{self, ServiceLease, SystemView, WorkerState};
use scenario::{Run, simulate};
use timeline::now::{NowOptions, layout_with_logs};
use timeline::{Scene, caption};

fn ms(millis: u64) -> SimTime {
    SimTime::from_millis(millis)
}

/// Returns a document in which A holds the lock and B waits for it.
fn two_workers(lock: &str) -> Document {
    let text = format!(
        "version = 1\ntitle = \"Two workers\"\nduration = \"60s\"\n[lock]\n{lock}\n\
         [[store]]\nname = \"data\"\nkind = \"unfenced\"\n\
         [[worker]]\nname = \"A\"\nprogram = [{{ acquire = \"job\" }}, {{ work = \"90s\" }}]\n\
         [[worker]]\nname = \"B\"\nextends = \"A\"\nstart = \"1s\"\n"
    );
    Document::parse(&text).expect("valid TOML")
}

fn with_failover(lock: &str, at: u64, span: u64) -> Run {
    let mut document = two_workers(lock);
    let (at, span) = (Dur(Span::from_millis(at)), Dur(Span::from_millis(span)));
    assert_eq!(document.add_fault(FaultKind::Failover, "", at, span).expect("a fault"), "failover");
    simulate(&document.scenario().unwrap_or_else(|problems| panic!("{lock}: {problems}")))
}

/// Checks that the texts lie apart and within the picture. Returns the heights of the pictures.
fn check_texts(run: &Run, view: &SystemView, name: &str) -> [f64; 3] {
    let logs = system::log_table(run, view.at);
    [300.0, 370.0, 600.0].map(|width| {
        let picture = layout_with_logs(view, logs.as_ref(), &NowOptions { width, type_scale: 1.0 });
        for (nth, text) in picture.texts.iter().enumerate() {
            let rect = text.rect;
            let is_inside =
                rect.x >= 0.0 && rect.y >= 0.0 && rect.right() <= width && rect.bottom() <= picture.height;
            assert!(is_inside, "{name} at {:?}, {width} px: {text:?}", view.at);
            let other = picture.texts[..nth].iter().find(|other| other.rect.overlaps(&rect));
            assert_eq!(other, None, "{name} at {:?}, {width} px: {text:?}", view.at);
        }
        // The placer may leave texts out, but not the state of a server.
        let states = view
            .servers
            .iter()
            .filter_map(|server| server.node.trouble().or(server.role.map(ServerRole::word)));
        for state in states {
            assert!(
                picture.texts.iter().any(|text| text.text.contains(state)),
                "{name}, {width} px: no {state}"
            );
        }
        picture.height
    })
}

fn check_roles(run: &Run, view: &SystemView, name: &str) {
    let (scene, world) = (Scene::of(run), run.world_at(view.at).expect("a simulated run"));
    let word = |role| match role {
        raft::Role::Leader => "leader",
        raft::Role::PreCandidate | raft::Role::Candidate => "candidate",
        raft::Role::Follower => "follower",
    };
    for server in &view.servers {
        let process = server.node.process;
        let place = format!("{name}: {} at {:?}", server.node.name, view.at);
        let role = server.role.map(ServerRole::word);
        let said = caption(&scene, process, view.at);
        if server.node.health == Health::Running {
            assert_eq!(said.split(' ').next(), role.or(Some("")), "{place}");
        } else {
            assert!(["down", "restoring", "paused", "suspended"].contains(&said.as_str()), "{place}: {said}");
        }
        let actual = match world.machine(process) {
            _ if world.health(process) == Health::Down => None,
            Actor::Lock(Server::Etcd(server), ..) => Some(word(server.raft().role())),
            Actor::Lock(Server::Member(member), ..) => Some(word(member.raft().role())),
            Actor::Lock(Server::Single(server), ..) if let AnyService::Copies(redis) = server.service() => {
                Some(if redis.is_primary() { "primary" } else { "replica" })
            }
            _ => None,
        };
        assert_eq!(role, actual, "{place}");
    }
}

/// Checks the picture at every event, and when a campaign begins.
fn check_run(run: &Run, name: &str) {
    let campaigns = run.facts.campaigns.iter().map(|campaign| campaign.from);
    let instants: BTreeSet<SimTime> = run.events.iter().map(|event| event.at).chain(campaigns).collect();
    let heights = check_texts(run, &system::view(run, SimTime::ZERO, true), name);
    for at in instants {
        let view = system::view(run, at, true);
        assert_eq!(check_texts(run, &view, name), heights, "{name}: the height changes at {at:?}");
        check_roles(run, &view, name);
        assert!(view.sentence.ends_with('.'), "{name}: {}", view.sentence);
    }
}

#[test]
fn every_story_has_readable_pictures_with_the_roles_of_its_lanes() {
    for case in cases() {
        check_run(&case.run(), &case.name());
    }
}

#[test]
fn every_kind_of_lock_has_a_picture_and_a_failover_if_a_server_leads() {
    let mut without = Vec::new();
    for kind in KINDS {
        let lock = format!("kind = \"{}\"", kind.name);
        let document = two_workers(&lock);
        let scenario = document.scenario().expect("a valid scenario");
        assert_eq!(document.accepts_fault(FaultKind::Failover, ""), scenario.lock.has_failover(), "{lock}");
        let run = if scenario.lock.has_failover() {
            with_failover(&lock, 20_000, 8_000)
        } else {
            simulate(&scenario)
        };
        check_run(&run, kind.name);
        let view = system::view(&run, ms(19_000), false);
        assert_eq!(view.servers.len(), scenario.lock.nodes().len());
        let holder = view.workers.iter().find(|worker| worker.state == WorkerState::Holds);
        let (holder, token) =
            (holder.map(|holder| holder.node.process), holder.and_then(|holder| holder.token));
        assert_eq!(holder.is_some(), kind.shape != Shape::NoService, "{lock}");
        for server in &view.servers {
            if let Shape::ReplicatedLog { .. } = scenario.lock.kind().shape {
                let entry = server.log.iter().rfind(|entry| entry.token.is_some()).expect(kind.name);
                assert_eq!((entry.worker, entry.token, entry.is_committed), (holder, token, true), "{lock}");
            } else {
                assert_eq!(
                    server.records.iter().flatten().next().map(|record| record.holder),
                    holder,
                    "{lock}"
                );
            }
        }
        match failovers(&run.facts, &run.topology).as_slice() {
            [] => without.push(kind.name),
            [failover] => {
                assert!(failover.successor.is_some() && failover.leases.len() == 1, "{lock}: {failover:?}")
            }
            several => panic!("{lock}: {several:?}"),
        }
    }
    assert_eq!(without, ["redlock", "handover", "none"]);
}

#[test]
fn a_failover_restarts_keeps_or_loses_the_lease() {
    use {LeaseFate::*, Succession::*};
    for (lock, at, span, how, fate) in [
        ("kind = \"etcd\"", 5_000, 8_000, Election, Restarted),
        ("kind = \"raft\"", 5_000, 8_000, Election, Lost),
        ("kind = \"redis-replicated\"\ndown_after = \"5s\"\nttl = \"30s\"", 5_000, 20_000, Promotion, Kept),
        (
            "kind = \"redis-replicated\"\ndown_after = \"5s\"\nttl = \"30s\"\nlag = \"500ms\"",
            100,
            20_000,
            Promotion,
            Lost,
        ),
        ("kind = \"redis-replicated\"\ndown_after = \"5s\"\nttl = \"2s\"", 5_000, 20_000, Promotion, Expired),
        ("kind = \"redis-replicated\"\npersistence = \"always\"", 5_000, 500, Restart, Kept),
        ("kind = \"redis\"", 5_000, 500, Restart, Lost),
        ("kind = \"redis\"\npersistence = \"always\"", 5_000, 500, Restart, Kept),
        ("kind = \"kubernetes\"", 5_000, 2_000, Restart, Kept),
        ("kind = \"kubernetes\"", 5_000, 30_000, Restart, Expired),
    ] {
        let run = with_failover(lock, at, span);
        let failover = &failovers(&run.facts, &run.topology)[0];
        assert_eq!((failover.how, failover.leases.as_slice()), (how, [(0, fate)].as_slice()), "{lock}");
        check_run(&run, lock);
    }
}

#[test]
fn a_failover_of_one_server_says_that_it_is_a_restart() {
    let run = with_failover("kind = \"redis\"", 5_000, 500);
    let event = "n1 crashes and stays down for 500 ms: with a single server, a failover is a restart";
    assert!(run.events.iter().any(|told| told.text == event));
}

#[test]
fn the_deciding_vote_is_in_flight_while_nobody_leads() {
    for lock in ["kind = \"etcd\"", "kind = \"zookeeper\"", "kind = \"chubby\""] {
        let run = with_failover(lock, 5_000, 30_000);
        let failover = &failovers(&run.facts, &run.topology)[0];
        let view = system::view(&run, system::deciding_instant(&run, failover).expect("an election"), false);
        let (successor, _) = failover.successor.expect("an election");
        let vote = &view.messages[0];
        assert_eq!((vote.name.as_str(), vote.to, vote.progress), ("vote: yes", successor, 0.5), "{lock}");
        assert!(view.sentence.ends_with("it makes a majority."), "{}", view.sentence);
        assert_eq!(view.servers[successor.index()].role, Some(ServerRole::Candidate));
        assert_eq!(view.workers[0].service, Some(ServiceLease::Unknown));
    }
}

#[test]
fn steps_visit_the_same_instants_in_both_directions() {
    for (story, heartbeats) in
        [("raft", false), ("redis-failover", true), ("redis-failover", false), ("redlock", false)]
    {
        let run = case(story, None).run();
        let walk = |from, forward| -> Vec<SimTime> {
            std::iter::successors(Some(from), |at| system::step(&run, *at, forward, heartbeats))
                .skip(1)
                .collect()
        };
        let (forward, mut back) = (walk(SimTime::ZERO, true), walk(run.end() + Span::from_millis(1), false));
        back.retain(|at| *at > SimTime::ZERO);
        back.reverse();
        assert!(forward.len() > 10 && forward == back, "{story}: {} and {}", forward.len(), back.len());
        for at in forward {
            let view = system::view(&run, at, heartbeats);
            assert!(
                view.messages.first().is_some_and(|first| heartbeats || first.name != "heartbeat"),
                "{story} {at:?}"
            );
        }
    }
}

/// The lessons point at these lines of the picture.
#[test]
fn the_lessons_describe_what_the_picture_shows() {
    for (story, nth, expected) in [
        (
            "redis-failover",
            0,
            ["n1: primary, job held by C", "n2: replica, no holder", "n3: replica, no holder"].as_slice(),
        ),
        ("redis-failover", 1, &["n2: primary, no holder", "C: paused, believes it holds token 15"]),
        ("dynamodb-item", 0, &["A: paused, holds token 1, 500 ms until its stop time by its own clock"]),
        ("redis", 0, &["held by B", "A: believes it holds token 1, 7"]),
        ("billing", 0, &["n1: down", "of its election timeout left"]),
        ("raft", 0, &["A network partition separates n1 from n2 and n3."]),
    ] {
        let steps = case(story, None).run().scenario.step;
        let step = steps.iter().filter(|step| step.now).nth(nth).expect("a step that opens the picture");
        let run = played(story, step.variant.as_deref(), &[]);
        let at = scenario::lesson::instant(&run, &step.at).expect("the step is reached");
        let text = system::view(&run, at, false).lines().join("\n");
        assert!(expected.iter().all(|part| text.contains(part)), "{story}: {text}");
    }
}

#[test]
fn the_file_has_the_sentence_and_the_text_form() {
    let (run, at) = (played("billing", None, &[]), ms(19_050));
    let view = system::view(&run, at, false);
    assert!(view.lines().contains(&"billing: fence 12. Last request, 7 < 12: rejected.".to_owned()));
    let text = timeline::svg::now(&run, at, &timeline::svg::SvgOptions::default());
    let xml = roxmltree::Document::parse(&text).expect("valid XML");
    let said = |tag| {
        xml.descendants()
            .filter(|node| node.has_tag_name(tag))
            .filter_map(|node| node.text())
            .collect::<Vec<_>>()
    };
    assert_eq!(said("desc"), [view.lines().join(" ")]);
    assert!(said("text").join(" ").ends_with(&view.sentence));
}
