//! Laws of the answers to a dropped fault and to an edit. Plain runs are the judge.

use document::model::Fault;
use document::{Document, Dur};
use fencepost_tests::{played, run_text};
use kernel::{SimTime, Span};
use scenario::facts::{Block, Write};
use scenario::{Availability, FaultEffect, FaultRole, Move, Run, simulate};

use super::drops::{Dropped, aimed_drops, drops, drops_of, short_run};
use super::laws::without;
use super::statements::{Said, false_statements, is_in, statements};
use crate::sampling::sample;

const WORDS_MAX: usize = 30;

/// Returns everything that a picture shows of a run, except its faults.
fn picture(run: &Run) -> impl PartialEq + use<> {
    let facts = &run.facts;
    let leases = facts.leases.iter().map(|one| {
        let deadlines: Vec<SimTime> = one.deadlines.iter().map(|deadline| deadline.until).collect();
        (one.worker, one.granted, one.end(run.end()), deadlines)
    });
    let holds = facts.beliefs.iter().map(|one| {
        (one.worker, one.from, one.ended, one.stops.iter().map(|stop| stop.at).collect::<Vec<_>>())
    });
    let writes = facts.writes.iter().map(|one| (one.worker, one.at, one.accepted, one.stale, one.duplicates));
    let terms = facts.leader_terms.iter().map(|one| (one.process, one.from, one.until));
    let copies = facts.grant_copies.iter().map(|one| (one.server, one.worker, one.from, one.until));
    let bars = (leases.collect::<Vec<_>>(), holds.collect::<Vec<_>>(), writes.collect::<Vec<_>>());
    (
        bars,
        terms.collect::<Vec<_>>(),
        facts.lock_waits.clone(),
        facts.campaigns.clone(),
        copies.collect::<Vec<_>>(),
        run.verdict,
    )
}

/// Returns true if the same workers get grants, and have stale or rejected writes, at whatever times.
fn decide_alike(one: &Run, other: &Run) -> bool {
    let holders = |run: &Run| {
        let mut names: Vec<_> = run.facts.leases.iter().map(|one| run.name(one.worker).to_owned()).collect();
        names.sort();
        names
    };
    holders(one) == holders(other) && has_unusual_writes_of(one, other) && has_unusual_writes_of(other, one)
}

fn has_unusual_writes_of(run: &Run, other: &Run) -> bool {
    let is_unusual = |write: &&Write| write.stale || !write.accepted;
    // An event in the last moments of one run can be after the end of the other.
    let is_early = |write: &&Write| write.at + Span::from_secs(1) < other.end();
    other.facts.writes.iter().filter(is_unusual).filter(is_early).all(|wanted| {
        let mut own = run.facts.writes.iter().filter(is_unusual);
        own.any(|own| (run.name(own.worker), own.accepted) == (other.name(wanted.worker), wanted.accepted))
    })
}

/// Returns the claims that a worker has no grant or no write, at all or after some time, which the run refutes.
fn false_absences(run: &Run, text: &str) -> Vec<String> {
    let mut refuted = Vec::new();
    for member in &run.topology.members {
        let (worker, name) = (member.process, &member.name);
        let grant = run
            .facts
            .leases
            .iter()
            .filter(|one| one.worker == worker && !one.beliefs.is_empty())
            .map(|one| one.granted)
            .max();
        let write = run.facts.writes.iter().filter(|one| one.worker == worker).map(|one| one.at).max();
        for (claim, last) in
            [(format!(" {name} does not get "), grant), (format!("no write of {name} takes "), write)]
        {
            let (Some((_, rest)), Some(last)) = (text.split_once(&claim), last) else { continue };
            let clause = rest.split(". ").next().unwrap().split(", ").next().unwrap();
            let after = clause.split_once(" after ").map(|(_, time)| Said::parse(time).unwrap());
            if after.is_none_or(|after| after.is_before(last)) {
                refuted.push(format!("{name} has one at {last:?}: {text}"));
            }
        }
    }
    refuted
}

/// Returns true if a run says this sentence too, or has the rejection that it names.
fn is_true_of(run: &Run, sentence: &str) -> bool {
    let mut rejected = run.facts.writes.iter().filter(|write| write.stale && !write.accepted);
    run.focus.summary == sentence
        || run.focus.availability.as_ref().is_some_and(|besides| besides.contains(sentence))
        || rejected
            .any(|write| sentence.starts_with(&format!("The store rejected {}'s", run.name(write.worker))))
}

/// Returns the defects of an answer about `run`. `quote` precedes a sentence of the `other` run.
fn defects(text: &str, quote: &str, run: &Run, other: &Run) -> Vec<String> {
    let (events, quoted) = text.split_once(quote).map_or((text, None), |(events, rest)| (events, Some(rest)));
    let mut defects = false_statements(run, events);
    let mut check = |holds: bool, defect: &str| {
        if !holds {
            defects.push(format!("{defect}: {text} ({} / {})", run.focus.summary, other.focus.summary));
        }
    };
    check(text.split_whitespace().count() <= WORDS_MAX, "too many words");
    for statement in statements(events) {
        check(
            statement.otherwise.is_none_or(|at| is_in(other, text, statement.clause, at)),
            "not so in the other run",
        );
    }
    let besides = other.focus.availability.clone().unwrap_or_default();
    check(quoted.is_none_or(|quoted| quoted == other.focus.summary || besides.contains(quoted)), "misquoted");
    check(quoted.is_none_or(|quoted| !is_true_of(run, quoted)), "also true of this run");
    check(
        !(text.contains(", no write was stale") || text.contains("none was stale"))
            || other.facts.writes.iter().all(|write| !write.stale),
        "has a stale write",
    );
    check(
        !text.contains(", no holder lost") || other.assessment.availability == Availability::Ok,
        "has a loss",
    );
    check(
        !text.contains(", no two workers") || other.verdict.concurrent_work == Span::ZERO,
        "has two workers at once",
    );
    check(!text.contains("is the same") || run.focus.summary == other.focus.summary, "another result");
    check(!text.contains("changes nothing") || picture(run) == picture(other), "another picture");
    check(
        !text.to_lowercase().contains("no grant and no write") || decide_alike(run, other),
        "another course",
    );
    defects.extend(false_absences(run, events));
    defects
}

fn fault_defects(run: &Run, block: &Block, effect: &FaultEffect) -> Vec<String> {
    let (id, text) = (&*run.topology.faults[usize::from(block.fault.0)].id, &effect.text);
    let other = simulate(&without(&run.scenario, &[id]));
    let mut found = if let Some((events, _)) = text.split_once(" in a longer run: ") {
        [false_statements(run, events), false_absences(run, events)].concat()
    } else {
        let quote =
            text.find("Without ").and_then(|from| Some(&text[from..from + text[from..].find(": ")? + 2]));
        defects(text, quote.unwrap_or("Without it: "), run, &other)
    };
    let events = text.split("Without ").next().unwrap().split(" in a longer run: ").next().unwrap();
    let mut times = statements(events).into_iter().flat_map(|one| [Some(one.at), one.otherwise]).flatten();
    if times.any(|at| at.is_before(block.from)) {
        found.push(format!("an effect before the fault: {text}"));
    }
    if let Some(mark) = &effect.difference {
        let named = if mark.text.starts_with("without") { &other } else { run };
        let label = format!("{} at {} s", mark.short_text, mark.at.as_micros() as f64 / 1e6);
        found.extend(false_statements(named, &label));
        found.extend((mark.at < block.from).then(|| format!("a mark before the fault: {label}")));
    }
    found
}

/// An ID generator has as many duplicates without each pause, but of other items.
#[test]
fn the_same_number_of_other_duplicates_is_not_the_same_result() {
    let run = drops_of([20_820_001_790].into_iter()).next().unwrap().run.explained();
    for block in &run.facts.blocks {
        assert_eq!(fault_defects(&run, block, &run.focus.faults[usize::from(block.fault.0)]), [""; 0]);
    }
}

/// Behind a partition, the holder learns of its loss from the store, and else from the lock service at the same instant.
#[test]
fn another_reason_for_a_loss_is_a_change() {
    let run = drops_of([20_825_000_163].into_iter()).next().unwrap().run.explained();
    for block in &run.facts.blocks {
        assert_eq!(fault_defects(&run, block, &run.focus.faults[usize::from(block.fault.0)]), [""; 0]);
    }
}

#[test]
fn the_answer_to_a_drop_is_short_and_true() {
    let (mut found, mut stated, mut idle) = (Vec::new(), 0, 0);
    for Dropped { name, run, .. } in drops(sample(200, 5_000)).chain(aimed_drops(sample(40, 1_000))) {
        let run = run.explained();
        for block in &run.facts.blocks {
            let effect = &run.focus.faults[usize::from(block.fault.0)];
            if effect.role != FaultRole::Untested {
                found.extend(
                    fault_defects(&run, block, effect).into_iter().map(|defect| format!("{name}: {defect}")),
                );
                stated += statements(&effect.text).len();
                idle += usize::from(effect.text.contains("changes nothing"));
            }
        }
    }
    assert!(found.is_empty(), "{}", found.join("\n"));
    assert!(stated >= 200 && idle >= 30, "{stated} events, {idle} idle faults");
}

/// Returns the document after each of some moves: of its last fault, of its lease, of its lock and of its protections.
fn moves(document: &Document, run: &Run) -> Vec<Document> {
    let mut edits: Vec<Vec<(String, String)>> = Vec::new();
    if let Some(block) = run.facts.blocks.last() {
        let id = &run.topology.faults[usize::from(block.fault.0)].id;
        let part = |parts: u64| Dur(block.from.since(SimTime::ZERO).scaled(parts, 4)).to_string();
        edits.push(vec![(format!("fault.{id}.at"), part(3))]);
        edits.push(vec![(format!("fault.{id}.for"), part(2))]);
    }
    edits.push(vec![("lock.ttl".to_owned(), Dur(run.scenario.longest_lease().times(2)).to_string())]);
    edits.push(vec![("duration".to_owned(), Dur(run.end().since(SimTime::ZERO).scaled(1, 2)).to_string())]);
    edits.push(vec![("lock.kind".to_owned(), "redis".to_owned())]);
    for protection in document.protections(&run.scenario).into_iter().take(1) {
        edits.push(protection.changes.into_iter().map(|change| (change.path, change.value)).collect());
    }
    let edited = edits.iter().filter_map(|edits| {
        let mut document = document.clone();
        edits.iter().try_for_each(|(path, value)| document.switch(path, value)).ok()?;
        Some(document)
    });
    edited.collect()
}

#[test]
fn the_answer_to_an_edit_is_short_and_true() {
    check_edits(drops(sample(80, 2_000)));
}

#[test]
fn an_edit_of_a_race_at_the_fence_quotes_no_unchanged_summary() {
    check_edits(super::drops::drops_on("cases/bookkeeper-fence-race", 90_211_000_000..90_211_000_300));
}

#[test]
fn a_stale_write_under_another_successor_is_not_the_same_result() {
    check_edits(drops_of(20_823_000_200..20_823_000_280));
}

fn check_edits(all: impl Iterator<Item = Dropped>) {
    let (mut found, mut stated) = (Vec::new(), 0);
    for Dropped { name, document, run: before } in all {
        for run in moves(&document, &before).iter().filter_map(short_run) {
            let [opened, edited] = [Move::Opened, Move::Edited(&before)].map(|latest| run.banner(latest));
            if edited.cause != opened.cause {
                found.push(format!("{name}: the banner has lost its reason: {}", edited.cause));
            }
            let text = edited.details[opened.details.len()..].join(" ");
            found.extend(
                defects(&text, "Before: ", &run, &before)
                    .into_iter()
                    .map(|defect| format!("{name}: {defect}")),
            );
            stated += statements(&text).len();
        }
    }
    assert!(found.is_empty(), "{}", found.join("\n"));
    assert!(stated >= 100, "only {stated} events were checked");
}

/// The reason is that a clock does not matter. So a jump of any size must leave the leases as they are.
#[test]
fn a_clock_that_is_said_not_to_matter_can_jump_by_any_amount() {
    let mut tried = 0;
    for Dropped { name, run, .. } in drops(sample(200, 5_000)) {
        let run = run.explained();
        let is_reason = |text: &str| {
            ["monotonic clock", "reads no clock", "waiting worker's clock decides"]
                .iter()
                .any(|part| text.contains(part))
        };
        for effect in run.focus.faults.iter().filter(|effect| is_reason(&effect.text)) {
            for by in [-86_400_000_000, 86_400_000_000] {
                let (mut scenario, id) =
                    (run.scenario.clone(), &*run.topology.faults[usize::from(effect.fault.0)].id);
                let Some(Fault::ClockJump(jump)) = scenario.fault.iter_mut().find(|fault| fault.id() == id)
                else {
                    continue;
                };
                jump.by.0 = by;
                // A schedule and a timestamp read the wall clock, but they are no leases.
                let has_timestamps =
                    run.topology.stores.iter().any(|(_, store)| store.guard().uses_client_clock());
                if run.topology.scheduled.is_empty() && !has_timestamps {
                    assert!(decide_alike(&simulate(&scenario), &run), "{name}: {}", effect.text);
                    tried += 1;
                }
            }
        }
    }
    assert!(tried >= 6, "only {tried} jumps were tried");
}

#[test]
fn the_answers_to_the_usual_edits_are_those_of_the_golden_file() {
    const FIRST: &str = "kleppmann-gc-pause";
    let edits = [
        (FIRST, ("store.storage.kind", "fenced-row")),
        (FIRST, ("lock.ttl", "20s")),
        (FIRST, ("fault.gc.for", "5s")),
        (FIRST, ("fault.gc.at", "2.5s")),
        (FIRST, ("fault.gc.enabled", "false")),
        (FIRST, ("title", "Another title")),
        ("billing", ("fault.a-pause.at", "5.65s")),
        ("billing", ("fault.a-pause.for", "17s")),
        ("billing", ("store.billing.kind", "unfenced")),
        (FIRST, ("duration", "3m")),
        ("kubernetes", ("lock.ttl", "30s")),
    ];
    let answer = |(story, edit): (&str, (&str, &str))| {
        let run = played(story, None, &[edit]);
        let answer = run.answer_since(&played(story, None, &[])).unwrap();
        format!("# {story}: {} = {}\n{}\n{answer}\n", edit.0, edit.1, run.focus.summary)
    };
    let path = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("golden/answers.txt");
    fencepost_tests::golden::check_file(&path, &edits.map(answer).join("\n")).unwrap();
}

#[test]
fn a_new_name_is_answered_like_a_new_title() {
    let before = fencepost_tests::case("kleppmann-gc-pause", None);
    let retitled = played("kleppmann-gc-pause", None, &[("title", "Another title")]);
    for name in ["W1", "W2", "storage"] {
        let mut renamed = before.document.clone();
        renamed.rename_process(name, "X").unwrap();
        let run = simulate(&renamed.scenario().unwrap());
        assert_eq!(run.answer_since(&before.run()), retitled.answer_since(&before.run()), "{name}");
    }
}

#[test]
fn the_grant_of_a_removed_worker_is_a_change() {
    let worker = |name| {
        format!(
            "[[worker]]\nname = '{name}'\nprogram = [{{ acquire = 'job' }}, {{ work = '1s' }}, {{ release = 'job' }}]\n"
        )
    };
    let alone = format!(
        "version = 1\ntitle = 'Turns'\nduration = '10s'\n[lock]\nkind = 'redis'\nttl = '5s'\n{}",
        worker("A")
    );
    let (run, before) = (run_text(&alone), run_text(&format!("{alone}{}", worker("B"))));
    assert_eq!((run.facts.leases.len(), before.facts.leases.len()), (1, 2));
    assert_ne!(run.answer_since(&before), run.answer_since(&run));
}

#[test]
fn a_write_in_a_paused_store_has_not_been_stopped() {
    let story = fencepost_tests::case("kleppmann-gc-pause", None).document.to_toml();
    let pause = "[[fault]]\nid = 'store'\nkind = 'pause'\non = 'storage'\nat = '5s'\nfor = '1m'\n";
    let run = run_text(&format!("{story}\n{pause}")).explained();
    assert!(run.facts.writes.is_empty());
    assert!(run.facts.sent_writes.iter().any(|sent| run.name(sent.worker) == "W1"));
    assert!(run.focus.steps.iter().all(|step| !step.text.contains("W1 stopped")), "{:#?}", run.focus.steps);
}
