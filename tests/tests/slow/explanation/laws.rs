//! Laws of explanations. Plain runs without a fault are the judge.

use std::collections::BTreeMap;

use document::model::{FaultKind, Scenario};
use document::{Document, Dur};
use explore::{HolderFault, Safety, SafetySearch};
use fencepost_tests::explained::text_of;
use kernel::SimTime;
use scenario::facts::{Block, IncidentKind, WriteKind};
use scenario::{Availability, Data, FaultRole, Run, StepSubject, Trial, report, simulate};
use timeline::Frame;
use timeline::svg::{SvgOptions, framed_svg};

use super::drops::{Dropped, drops, drops_of, drops_on};
use crate::sampling::sample;

pub(super) fn without(scenario: &Scenario, ids: &[&str]) -> Scenario {
    let mut scenario = scenario.clone();
    scenario.fault.retain(|fault| !ids.contains(&fault.id()));
    scenario
}

/// Returns the rank of the worst thing in a run; 0 is damage.
fn grade(run: &Run) -> usize {
    let (verdict, availability) = (run.verdict, run.assessment.availability);
    let worst_first = [
        run.assessment.is_unsafe,
        availability == Availability::NoProgress,
        availability == Availability::Stuck,
        verdict.stale_accepted > 0,
        verdict.valid_rejected + verdict.token_regressions + verdict.lost_acks + verdict.stale_reads > 0,
        verdict.stale_rejected > 0,
    ];
    worst_first.iter().take_while(|has| !**has).count()
}

/// Returns all leaders, grants, holds and decisions with their times, and what became of them.
fn history(run: &Run) -> impl PartialEq + use<> {
    let facts = &run.facts;
    let expiry = |lease: &scenario::facts::Lease| lease.expiry(lease.ended.map_or(run.end(), |(at, _)| at));
    let leases: Vec<_> =
        facts.leases.iter().map(|one| (one.worker, one.granted, one.ended, expiry(one))).collect();
    let holds: Vec<_> = facts.beliefs.iter().map(|one| (one.worker, one.from, one.ended)).collect();
    let writes: Vec<_> = facts.writes.iter().map(|one| (one.worker, one.at, one.accepted)).collect();
    let terms: Vec<_> = facts.leader_terms.iter().map(|one| (one.process, one.from)).collect();
    let is_replay =
        |one: &&scenario::facts::Incident| matches!(one.what, scenario::facts::IncidentKind::Replayed { .. });
    let replays: Vec<_> = facts.incidents.iter().filter(is_replay).map(|one| (one.process, one.at)).collect();
    (terms, leases, holds, writes, replays, run.verdict, run.assessment, run.focus.summary.clone())
}

fn has_own_step(run: &Run, block: &Block) -> bool {
    run.focus.steps.iter().any(|step| step.subject == StepSubject::Fault(block.fault))
}

/// A document can ask for the faults of a process as steps, whatever they change.
fn is_followed(run: &Run, block: &Block) -> bool {
    let step = run.focus.steps.iter().find(|step| step.subject == StepSubject::Fault(block.fault));
    let mut followed = run.scenario.focus.iter().flat_map(|focus| &focus.follow);
    step.is_some_and(|step| followed.any(|name| name == run.name(step.process)))
}

/// Equal or joined faults, and those after the third, share a step.
fn is_in_steps(run: &Run, block: &Block) -> bool {
    let past = run.topology.faults[usize::from(block.fault.0)].kind.text().past;
    let words =
        past.split(['{', '}']).step_by(2).flat_map(str::split_whitespace).filter(|word| *word != "was");
    let interval = |block| run.facts.interval(block, &run.topology);
    let is_joined = |other| {
        (interval(other).from, interval(other).until) == (interval(block).from, interval(block).until)
    };
    run.facts
        .blocks
        .iter()
        .any(|other| other.target == block.target && is_joined(other) && has_own_step(run, other))
        || run.focus.steps.iter().any(|step| {
            let is_shared =
                step.text.contains("; ") || (step.at == block.from && step.text.contains("the same"));
            is_shared && words.clone().all(|word| step.text.to_lowercase().contains(word))
        })
}

/// Returns true if the fault matters once some of the others are gone.
fn is_one_of_several(run: &Run, id: &str) -> bool {
    let others: Vec<&str> =
        run.topology.faults.iter().map(|fault| &*fault.id).filter(|other| *other != id).collect();
    (1..1_usize << others.len().min(8)).any(|set| {
        let mut gone: Vec<&str> =
            (0..others.len()).filter(|nth| set >> nth & 1 == 1).map(|nth| others[nth]).collect();
        let with = history(&simulate(&without(&run.scenario, &gone)));
        gone.push(id);
        with != history(&simulate(&without(&run.scenario, &gone)))
    })
}

/// Returns true if the fault matters after the scenario's duration.
fn matters_later(run: &Run, other: &Run) -> bool {
    let settled = |run: &Run| {
        let judged = Trial::new(&run.scenario).settle();
        (judged.verdict, judged.assessment, judged.longest_idle, judged.losses, judged.last_write)
    };
    settled(run) != settled(other)
}

#[derive(Default)]
struct Violations {
    /// Faults that are named although they change nothing.
    innocent: Vec<String>,
    /// Faults that are not named although they change the finding.
    missing: Vec<String>,
    /// Roles that the run without the fault refutes.
    refuted: Vec<String>,
}

impl Violations {
    fn add(&mut self, name: &str, run: &Run) {
        for block in &run.facts.blocks {
            let index = usize::from(block.fault.0);
            let (id, effect) = (&*run.topology.faults[index].id, &run.focus.faults[index]);
            let other = simulate(&without(&run.scenario, &[id]));
            let report = || {
                format!(
                    "{name}, {id} ({}):\n{}Without it: {}",
                    effect.role.word(),
                    text_of(run),
                    other.focus.summary
                )
            };
            let is_unrequested_step = has_own_step(run, block) && !is_followed(run, block);
            let is_named =
                is_unrequested_step || !matches!(effect.role, FaultRole::None | FaultRole::Untested);
            if history(run) == history(&other)
                && is_named
                && !is_one_of_several(run, id)
                && !matters_later(run, &other)
            {
                self.innocent.push(report());
            }
            if grade(run) != grade(&other) && !is_in_steps(run, block) {
                self.missing.push(report());
            }
            let grants = |run: &Run| run.facts.leases.iter().map(|lease| lease.worker).collect::<Vec<_>>();
            let is_role_true = match effect.role {
                FaultRole::Causes | FaultRole::Untested => true,
                FaultRole::Prevents => !run.assessment.is_unsafe && grade(&other) <= grade(run),
                FaultRole::None => grade(run) == grade(&other) && grants(run) == grants(&other),
                _ => grade(&other) <= grade(run),
            };
            if !is_role_true {
                self.refuted.push(report());
            }
        }
    }
}

/// The budget suffices to continue this run, but not each run without one of its faults.
#[test]
fn a_longer_run_is_not_compared_with_a_short_one() {
    check_seed(20_816_003_357);
}

#[test]
fn a_fault_that_keeps_another_from_its_target_can_be_a_cause() {
    check_seed(20_822_000_692);
}

#[test]
fn a_duplicate_that_an_idempotency_key_absorbs_can_be_named() {
    check_drop(drops_on("journal/unfinished", [20_820_001_549].into_iter()).next().unwrap());
}

#[test]
fn a_partition_of_a_server_from_itself_does_not_hide_failed_attempts() {
    check_seed(100_103_000_882);
}

/// A lost message decides only whether the next leader restarts a lease that is renewed anyway.
#[test]
fn a_fault_is_no_step_for_an_election_that_happens_without_it() {
    check_seed(31_001_000_112);
}

fn check_seed(seed: u64) {
    check_drop(drops_of([seed].into_iter()).next().unwrap());
}

fn check_drop(Dropped { name, run, .. }: Dropped) {
    let mut violations = Violations::default();
    violations.add(&name, &run.explained());
    assert_eq!([violations.innocent, violations.missing, violations.refuted].concat(), [""; 0]);
}

#[test]
fn exactly_the_faults_that_matter_are_named() {
    let (mut violations, mut roles, mut untested, mut all) = (Violations::default(), BTreeMap::new(), 0, 0);
    for Dropped { name, run, .. } in drops(sample(250, 6_000)) {
        let run = run.explained();
        all += 1;
        if !run.focus.is_tested {
            untested += 1;
            continue;
        }
        assert_eq!(run.focus.faults.len(), run.scenario.fault.iter().filter(|fault| fault.enabled()).count());
        for effect in &run.focus.faults {
            *roles.entry(effect.role.word()).or_insert(0) += 1;
        }
        violations.add(&name, &run);
    }
    println!("{untested} of {all} explanations are untested; roles: {roles:?}");
    let Violations { innocent, missing, refuted } = violations;
    let [innocent, missing, refuted] = [innocent, missing, refuted].map(|all| all.join("\n"));
    assert!(
        innocent.is_empty() && missing.is_empty() && refuted.is_empty(),
        "INNOCENT:\n{innocent}\nMISSING:\n{missing}\nREFUTED:\n{refuted}"
    );
    assert!(untested * 50 <= all, "{untested} of {all} are untested");
    assert!(["causes", "prevents", "changes", "none"].iter().all(|role| roles[role] >= 5), "{roles:?}");
}

#[test]
fn estimates_break_these_laws() {
    let mut violations = Violations::default();
    let breaks_both = drops(500).any(|Dropped { name, run, .. }| {
        violations.add(&name, &run);
        !violations.innocent.is_empty() && !violations.missing.is_empty()
    });
    assert!(breaks_both);
}

/// Returns the letters and digits outside the tags and entities of a text.
fn letters(text: &str) -> String {
    let pieces = text.split('<').map(|piece| piece.split_once('>').map_or(piece, |(_, text)| text));
    let text = pieces.collect::<String>().replace("&#39;", "").replace("&apos;", "").replace("&quot;", "");
    text.chars().filter(|char| char.is_alphanumeric()).collect()
}

#[test]
fn all_views_have_the_same_finding_and_causes() {
    for Dropped { name, document, run } in drops(sample(30, 600)) {
        let run = run.explained();
        let (focus, json) = (&run.focus, report::json(&run, &[], false));
        assert_eq!(
            [&json["focus"]["summary"], &json["focus"]["cause"]],
            [&focus.summary, &focus.cause],
            "{name}"
        );
        for (index, effect) in focus.faults.iter().enumerate() {
            let id = &*run.topology.faults[index].id;
            let expected = serde_json::json!({ "id": id, "role": effect.role.word(), "text": effect.text });
            assert_eq!(json["focus"]["faults"][index], expected, "{name}");
        }
        let terminal = letters(&report::summary(&run, ""));
        let picture = letters(&framed_svg(&run, &SvgOptions::default(), &Frame::of(focus)));
        for line in [&focus.summary, &focus.cause].into_iter().filter(|line| !line.contains(['<', '>'])) {
            assert!(terminal.contains(&letters(line)) && picture.contains(&letters(line)), "{name}: {line}");
        }
        let figure = figure::Figure::of(document, &figure::Options::default()).unwrap();
        assert_eq!(figure.run(figure.start()).unwrap().1.focus, *focus, "{name}");
    }
}

#[test]
fn a_hint_is_true_when_it_is_followed() {
    let is_damaged = |document: &Document| simulate(&document.scenario().unwrap()).assessment.is_unsafe;
    let mut followed = 0;
    for Dropped { name, document, .. } in
        drops(sample(100, 1_000)).filter(|one| one.run.assessment.data == Data::Intact)
    {
        let mut search = SafetySearch::new(&document, 500_000).unwrap();
        while !search.advance(u64::MAX) {}
        let Safety::Exposed { kind, worker, fault } = &search.result() else { continue };
        let example = search.result().example(&document).unwrap_or_else(|| panic!("{name}: no example"));
        let mut by_button = document.clone();
        for change in &example.changes {
            by_button.set(&change.path, &change.value).unwrap();
        }
        assert!(is_damaged(&by_button), "{name}");
        if *kind == HolderFault::Pause {
            let mut by_hand = SafetySearch::subject(&document);
            if let Some(duration) = example.duration {
                by_hand.set("duration", &Dur(duration).to_string()).unwrap();
            }
            by_hand
                .add_fault(FaultKind::Pause, worker, Dur(fault.at.since(SimTime::ZERO)), Dur(fault.length))
                .unwrap();
            assert!(is_damaged(&by_hand), "{name}: {}", search.result().text());
        }
        followed += 1;
    }
    assert!(followed >= 3, "only {followed} hints were followed");
}

/// Replays the reads and writes as increments of a counter. Returns how many of them its final value lacks.
fn missing_increments(run: &Run) -> u64 {
    let reads = run.facts.incidents.iter().filter(|one| matches!(one.what, IncidentKind::Read { .. }));
    let writes =
        run.facts.writes.iter().filter(|one| one.accepted && matches!(one.kind, WriteKind::Item { .. }));
    let mut values = BTreeMap::new();
    for write in writes {
        let read = reads.clone().rfind(|read| read.process == write.worker && read.at <= write.sent).unwrap();
        let seen = values.range(..read.record).next_back().map_or(0, |(_, value)| *value);
        values.insert(write.record, seen + 1);
    }
    values.len() as u64 - values.values().next_back().unwrap()
}

#[test]
fn a_number_counts_what_its_sentence_names() {
    let mut counted = 0;
    for Dropped { name, run, .. } in drops(sample(150, 3_000)) {
        let [(_, store)] = &run.topology.stores[..] else { continue };
        let mut times: BTreeMap<(u32, u32), u64> = BTreeMap::new();
        for write in run.facts.writes.iter().filter(|write| write.accepted) {
            let WriteKind::Item { item, effects } = write.kind else { continue };
            let first = write.part.map_or(0, |part| part.first);
            (first..first + effects).for_each(|effect| *times.entry((item, effect)).or_default() += 1);
        }
        let repeated: Vec<u64> = times.values().copied().filter(|times| *times > 1).collect();
        let summary = run.focus.summary.replace(',', "").replace("twice.", "2").replace("twice:", "2");
        let expected = if store.guard().uses_client_clock() {
            continue;
        } else if summary.contains(" lost: ") && !repeated.is_empty() {
            vec![missing_increments(&run)]
        } else if let (Some(&least), Some(&most)) = (repeated.iter().min(), repeated.iter().max()) {
            let range = if least == most { vec![most] } else { vec![least, most] };
            [vec![repeated.len() as u64], range].concat()
        } else if summary.ends_with("each once.") {
            vec![times.len() as u64]
        } else {
            continue;
        };
        let said: Vec<u64> = summary.split(' ').filter_map(|word| word.parse().ok()).collect();
        assert_eq!(said, expected, "{name}: {summary}");
        counted += 1;
    }
    assert!(counted >= 15, "only {counted} numbers were counted");
}
