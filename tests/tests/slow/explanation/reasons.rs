//! Checks the readings of clocks, the votes and the reasons in banners and steps against the trace and other runs.

use actors::types::Note;
use document::model::{Lock, Reads};
use fencepost_tests::cases;
use kernel::{ProcessId, RecordKind, SimTime, Span};
use scenario::facts::{DeadlineBy, Ending, Lease};
use scenario::{FocusStep, Group, Move, Run, simulate};

use super::drops::{Dropped, server_skews, skews_and_failovers};
use super::laws::without;
use super::statements::{Said, false_statements};
use crate::sampling::sample;

/// Returns the process whose name fills the braces of a `form` in a text, and the rest of that text.
fn named<'a>(run: &Run, text: &'a str, form: &str) -> Option<(ProcessId, &'a str)> {
    let mut members = run.topology.members.iter();
    members.find_map(|one| Some((one.process, text.split_once(&form.replace("{}", &one.name))?.1)))
}

/// Returns the readings of the monotonic clock, counted from the start, and of the wall clock.
fn readings(run: &Run, process: ProcessId, at: SimTime) -> [i64; 2] {
    let [(origin, _), (mono, wall)] =
        [SimTime::ZERO, at].map(|at| run.clocks_at(run.topology.host_of(process), at));
    [mono.since(origin).as_micros() as i64, wall.as_micros()]
}

/// Returns each claim of a step, with true if the run confirms it.
fn step_claims(run: &Run, step: &FocusStep) -> Vec<(&'static str, bool)> {
    let mut claims = Vec::new();
    let own = [" clock read ", "so it read "]
        .iter()
        .find_map(|form| Some((step.process, step.text.split_once(form)?.1)));
    let of_named =
        ["{}'s clock read ", "{}' clock read "].iter().find_map(|form| named(run, &step.text, form));
    if let Some((process, rest)) = of_named.or(own)
        && let Some(said) = Said::parse(rest)
    {
        let at = match step.subject {
            scenario::StepSubject::Write(index) => run.facts.writes[index].sent,
            _ => step.at,
        };
        let is_said = |micros: i64| said.is(SimTime::ZERO + Span::from_micros(micros.unsigned_abs()));
        claims.push(("reading", readings(run, process, at).into_iter().any(is_said)));
    }
    let mut terms = run.facts.leader_terms.iter();
    if step.text.contains(" votes in term ") {
        let won = terms.clone().find(|term| term.from == step.at && term.process == step.process).unwrap();
        let votes = run.trace.records().iter().filter(|record| {
            let RecordKind::Noted(Note::Raft(raft::Note::Voted { term, candidate })) = record.what else {
                return false;
            };
            (term, candidate) == (won.term, won.process)
                && record.process != candidate
                && record.at <= step.at
        });
        let servers = run.topology.group(Group::LockService).count();
        let is_said =
            |count| step.text.contains(&format!(" {count} of {servers} votes in term {}", won.term));
        claims.push(("votes", (servers / 2 + 1..=votes.count() + 1).any(is_said)));
    }
    if let Some((old, _)) = named(run, &step.text, "{} still thought") {
        let leads = terms.any(|term| {
            term.process == old && (term.from..term.until.unwrap_or(SimTime::NEVER)).contains(&step.at)
        });
        claims.push(("two leaders", leads));
    }
    claims
}

fn is_forgotten(lease: &Lease) -> bool {
    matches!(lease.ended, Some((_, Ending::Forgotten | Ending::Disconnected | Ending::HostFailed)))
}

/// Returns each reason of a banner, with true if the run confirms it.
fn banner_claims(run: &Run, text: &str) -> Vec<(&'static str, bool)> {
    let mut claims = vec![("events", false_statements(run, text).is_empty())];
    let mut of_lease = |form: &'static str, holds: &dyn Fn(&Lease) -> bool| {
        if let Some((worker, _)) = named(run, text, form) {
            claims.push((form, run.facts.leases.iter().any(|lease| lease.worker == worker && holds(lease))));
        }
    };
    of_lease("no copy of {}'s lock", &is_forgotten);
    of_lease("lacks {}'s lock", &is_forgotten);
    of_lease("had stored {}'s lock", &|lease| !is_forgotten(lease));
    of_lease("restarts {}'s lease", &|lease| {
        lease.deadlines.iter().any(|one| one.by == DeadlineBy::NewLeader)
    });
    of_lease("ahead, so {}'s lease ended", &|lease| {
        let Some((at, Ending::Expired)) = lease.end(run.end()) else { return false };
        run.topology.group(Group::LockService).any(|server| {
            let [[_, first], [_, last]] = [lease.granted, at].map(|at| readings(run, server.process, at));
            last - first > at.since(lease.granted).as_micros() as i64
        })
    });
    if let Some((_, rest)) = text.split_once("issued token ") {
        let token = rest.split(' ').next().and_then(|token| token.parse().ok());
        claims.push(("token", run.facts.leases.iter().filter(|lease| lease.token == token).count() > 1));
    }
    if let Some((store, _)) = named(run, text, " {} does not check fencing tokens") {
        let mut scenario = run.scenario.clone();
        scenario.store.iter_mut().find(|one| one.name == run.name(store)).unwrap().settings.turn_fence_on();
        let harm = |run: &Run| (run.verdict.duplicates, run.verdict.corrupting, run.verdict.stale_accepted);
        claims.push(("missing fence", harm(&simulate(&scenario)) < harm(run)));
    }
    if text.contains("slow clock kept its leader lease") {
        let drifts =
            run.scenario.fault.iter().filter(|fault| fault.kind() == document::model::FaultKind::ClockDrift);
        let plain =
            simulate(&without(&run.scenario, &drifts.map(document::model::Fault::id).collect::<Vec<_>>()));
        claims.push(("slow leader", plain.verdict.overlap < run.verdict.overlap));
    }
    if text.contains("ReadIndex asks") || text.contains("leader lease ran out") {
        let mut scenario = run.scenario.clone();
        let Lock::Raft(raft) = &mut scenario.lock else { panic!("only Raft confirms a leadership") };
        raft.reads = Reads::CheckQuorum;
        let ends = |run: &Run| {
            run.facts
                .beliefs
                .iter()
                .map(|hold| hold.ended.map_or(SimTime::NEVER, |(at, _)| at))
                .collect::<Vec<_>>()
        };
        claims.push(("unconfirmed leader", ends(&simulate(&scenario)) > ends(run)));
    }
    claims
}

#[test]
fn readings_votes_and_reasons_are_true() {
    let stories =
        cases().into_iter().filter(|case| case.variant.is_none() || case.name().starts_with("two-leaders"));
    let dropped = skews_and_failovers(sample(90, 2_000)).chain(server_skews(sample(40, 1_000)));
    let runs = stories
        .map(|case| (case.name(), case.run().explained()))
        .chain(dropped.map(|Dropped { name, run, .. }| (name, run)));
    let mut refuted = Vec::new();
    let mut forms = std::collections::BTreeSet::new();
    for (name, run) in runs {
        let answer = run.scenario.fault.last().and_then(|fault| run.answer_about(fault.id()));
        // Its second sentence is about another run.
        let events = answer
            .and_then(|text| text.split(". ").next())
            .filter(|text| !text.starts_with("Without") && !text.contains("in a longer run"));
        let causes = std::iter::once(run.banner(Move::Opened).cause).chain(events.map(str::to_owned));
        let banners = causes.map(|text| (banner_claims(&run, &text), text));
        let steps = run.focus.steps.iter().map(|step| (step_claims(&run, step), step.text.clone()));
        for (claims, text) in banners.chain(steps) {
            for (form, is_true) in claims {
                forms.insert(form);
                refuted.extend((!is_true).then(|| format!("{name}, {form}: {text}")));
            }
        }
    }
    assert!(refuted.is_empty(), "{}", refuted.join("\n"));
    assert!(forms.len() >= 10, "only these forms were checked: {forms:?}");
}

#[test]
fn a_leader_that_is_down_does_not_fail_to_confirm_its_leadership() {
    let story = fencepost_tests::case("raft", None).document.to_toml();
    for (at, was_running) in [("5s", false), ("5.2s", false), ("5.4s", true)] {
        let text = format!("{story}\n[[fault]]\nid = 'down'\nkind = 'failover'\nat = '{at}'\nfor = '6s'");
        let run = fencepost_tests::run_text(&text).explained();
        let claims = banner_claims(&run, &run.banner(Move::Opened).cause);
        assert!(claims.iter().all(|(_, is_true)| *is_true), "{at}: {claims:?}");
        assert_eq!(claims.iter().any(|(form, _)| *form == "unconfirmed leader"), was_running, "{at}");
    }
}
