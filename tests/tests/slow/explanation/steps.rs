//! Laws of the summary, the cause and the steps.

use fencepost_tests::explained::{numbers, runs, text_of};
use kernel::Span;
use scenario::facts::{Ending, Lease, Write, WriteKind};
use scenario::{FaultRole, FocusStep, Run, StepSubject, Tone, Trial, simulate};
use timeline::{Frame, Options, Scene, layout};

use super::drops::{Dropped, aimed_drops, drops};
use super::laws::without;
use super::statements::{expiries, false_statements, statements};
use crate::sampling::sample;

fn event_defects(run: &Run) -> Vec<String> {
    let steps = run.focus.steps.iter().map(|step| &step.text);
    let texts = [&run.focus.summary, &run.focus.cause, &run.headline.because].into_iter().chain(steps);
    texts.flat_map(|text| false_statements(run, text)).collect()
}

/// Finds a step about an expiry that has no bar of a lease that ends there.
fn picture_defects(run: &Run) -> Vec<String> {
    let mut frame = Frame::of(&run.focus);
    // A document can ask for a range that ends before a step. The viewer then pans to it.
    if run.scenario.focus.as_ref().is_some_and(|focus| focus.to.is_some()) {
        frame.view.to = run.focus.steps.iter().map(|step| step.at).fold(frame.view.to, Ord::max);
    }
    let layout = layout(
        &Scene::framed(run, &frame),
        &Options { view: Some(frame.view), ..Options::for_width(1_400.0) },
    );
    let mut defects = Vec::new();
    for step in
        run.focus.steps.iter().filter(|step| layout.lock_lanes.len() == 1 && layout.scale.from() < step.at)
    {
        for said in statements(&step.text).into_iter().filter(|one| one.clause.contains("lease expired")) {
            let at = expiries(run).into_iter().map(|(_, at)| at).find(|at| said.at.is(*at));
            let has_bar = at.is_some_and(|at| {
                layout.leases.iter().any(|bar| (bar.rect.right() - layout.scale.x(at)).abs() < 2.0)
            });
            defects.extend((!has_bar).then(|| format!("no bar ends there: {}", step.text)));
        }
    }
    defects
}

fn repeated_steps(run: &Run) -> Vec<String> {
    let steps = &run.focus.steps;
    let repeated = steps.iter().enumerate().filter(|(nth, step)| {
        matches!(step.subject, StepSubject::Fault(_)) && steps[..*nth].iter().any(|one| one.text == step.text)
    });
    repeated.map(|(_, step)| format!("twice: {}", step.text)).collect()
}

/// Finds a write under a grant that the steps lack, although they have an earlier grant of its lock.
fn grant_defects(run: &Run) -> Vec<String> {
    let (facts, steps) = (&run.facts, &run.focus.steps);
    let lacks_grant = |(place, step): &(usize, &FocusStep)| {
        let StepSubject::Write(index) = step.subject else { return false };
        let write = &facts.writes[index];
        let lock = run.topology.lock_of(write.store);
        let mut leases =
            facts.leases.iter().filter(|lease| Some(&lease.lock) == lock && !lease.beliefs.is_empty());
        let is_own = |lease: &&Lease| (lease.worker, Some(lease.grant)) == (write.worker, write.under);
        let Some(own) = leases.clone().find(is_own) else { return false };
        let is_told = |lease: &Lease| {
            let mut said = steps[..=*place].iter().flat_map(|step| statements(&step.text));
            said.any(|one| one.at.is(lease.granted))
        };
        !is_told(own) && leases.any(|earlier| earlier.granted < own.granted && is_told(earlier))
    };
    // An election stands for the grant of its term.
    let found = steps.iter().enumerate().filter(|_| !run.topology.tokens_are_terms).filter(lacks_grant);
    found.map(|(_, step)| format!("no step has the grant of: {}", step.text)).collect()
}

fn is_late(run: &Run, write: &Write) -> bool {
    let lock = run.topology.lock_of(write.store);
    let mut leases =
        run.facts.leases.iter().filter(|lease| Some(&lease.lock) == lock && lease.granted <= write.at);
    let has_ended = leases.next_back().is_some_and(|lease| {
        (lease.worker, Some(lease.grant)) == (write.worker, write.under)
            && lease.end(write.at).is_some_and(|(at, ending)| at < write.at && ending != Ending::Released)
    });
    has_ended && matches!(write.kind, WriteKind::Item { .. })
}

fn write_defects(run: &Run) -> Vec<String> {
    let (steps, mut defects) = (&run.focus.steps, Vec::new());
    for (index, write) in
        run.facts.writes.iter().enumerate().filter(|(_, write)| write.kind != WriteKind::Requeue)
    {
        let is_counted = if write.accepted {
            write.stale || write.does_damage() || is_late(run, write)
        } else {
            write.stale && run.focus.tone == Tone::Good
        };
        if is_counted && !steps.iter().any(|step| step.writes.contains(&index)) {
            defects.push(format!("the write at {} has no step", write.at));
        }
    }
    for step in steps.iter().filter(|step| step.writes.len() > 1) {
        let (total, verdict) = (step.writes.len() as u64, run.verdict);
        let of_others = step.writes.iter().filter(|write| run.facts.writes[**write].worker != step.process);
        let counts: Vec<u64> =
            [total, of_others.count() as u64].into_iter().filter(|count| *count > 0).collect();
        // The name of a worker can follow the counts, and can end in a number.
        let sentence = step.text.split_once("In all").map_or("", |(_, rest)| rest);
        let is_said = numbers(&sentence.split(" from ").next().unwrap().replace(',', "")) == counts;
        let is_of_verdict = !step.text.contains(" stale writes were ")
            || [verdict.stale_accepted, verdict.stale_rejected].contains(&total);
        defects.extend((!is_said || !is_of_verdict).then(|| format!("not {total} writes: {}", step.text)));
    }
    defects
}

/// Returns the amount of each kind of damage.
fn damage(run: &Run) -> [u64; 5] {
    let verdict = run.verdict;
    let all = [
        verdict.duplicates,
        verdict.corrupting,
        verdict.unlocked_accepted,
        run.facts.lost_writes,
        verdict.concurrent_work.as_micros(),
    ];
    if run.assessment.is_unsafe { all } else { [0; 5] }
}

fn cause_defects(run: &Run) -> Vec<String> {
    let mut defects = Vec::new();
    let damaged: Vec<_> =
        run.facts.writes.iter().filter(|write| write.does_damage()).map(|write| write.store).collect();
    if damaged.is_empty() || !run.assessment.is_unsafe {
        return defects;
    }
    let first_sentence = run.focus.cause.split(". ").next().unwrap_or_default();
    for (store, _) in run.topology.stores.iter().filter(|(store, _)| !damaged.contains(store)) {
        let name = run.name(*store);
        defects.extend(
            first_sentence.contains(&format!("and {name} ")).then(|| format!("{name} is not damaged")),
        );
    }
    let with_role = |is_cause: bool| -> Vec<&str> {
        let effects = run.focus.faults.iter().filter(|effect| (effect.role == FaultRole::Causes) == is_cause);
        effects.map(|effect| &*run.topology.faults[usize::from(effect.fault.0)].id).collect()
    };
    let others = with_role(false);
    for id in with_role(true) {
        // Another fault can take its place, as with a majority of servers.
        let is_needed = (0..1_usize << others.len().min(6)).any(|set| {
            let mut gone: Vec<&str> =
                (0..others.len()).filter(|nth| set >> nth & 1 == 1).map(|nth| others[nth]).collect();
            gone.push(id);
            damage(&simulate(&without(&run.scenario, &gone)))
                .iter()
                .zip(damage(run))
                .any(|(less, more)| *less < more)
        });
        defects
            .extend((!is_needed && run.facts.wrong_clocks.is_empty()).then(|| format!("{id} is not needed")));
    }
    defects
}

/// Finds a lock that is said to have no expiry, and expires if the run goes on.
fn expiry_defects(run: &Run) -> Vec<String> {
    if !run.focus.cause.contains("has no expiry") {
        return Vec::new();
    }
    let (_, longer) = Trial::new(&run.scenario).settle_with_facts();
    let expires = longer.leases.iter().any(|lease| matches!(lease.ended, Some((_, Ending::Expired))));
    Vec::from_iter(expires.then(|| "the lock expires in a longer run".to_owned()))
}

/// Finds a holder that is said to have had no renewal since a fault, although all holders of that name had one.
fn renewal_defects(run: &Run) -> Vec<String> {
    let sentence = run.focus.cause.split(". ").next().unwrap_or_default();
    let Some((name, faults)) = sentence.split_once(" got no renewal ") else { return Vec::new() };
    let holds = run.facts.beliefs.iter().filter(|hold| run.name(hold.worker) == name);
    let Some(renewed) = holds.filter_map(|hold| Some(hold.last_renewal()?.sent)).min() else {
        return Vec::new();
    };
    let refuted = statements(faults).into_iter().filter(|start| start.at.is_before(renewed));
    refuted.map(|_| format!("{name} renewed at {renewed}")).collect()
}

/// Two workers at once never leave a run neutral, and only a headline says for how long.
fn concurrency_defects(run: &Run) -> Vec<String> {
    let is_hidden = run.verdict.concurrent_work > Span::ZERO && run.focus.tone == Tone::Plain;
    let is_aside = run.focus.availability.as_ref().is_some_and(|text| text.contains("Two workers worked"));
    Vec::from_iter(
        (is_hidden || is_aside).then(|| "two workers at once are hidden, or told aside".to_owned()),
    )
}

#[test]
fn causes_and_steps_agree_with_the_run_and_its_picture() {
    let dropped = drops(sample(200, 5_000))
        .chain(aimed_drops(sample(40, 1_000)))
        .map(|Dropped { name, run, .. }| (name, run.explained()));
    let (mut found, mut groups) = (Vec::new(), 0);
    for (name, run) in runs().into_iter().chain(dropped).filter(|(_, run)| run.focus.is_tested) {
        let defects = [
            event_defects,
            picture_defects,
            repeated_steps,
            grant_defects,
            write_defects,
            cause_defects,
            expiry_defects,
            concurrency_defects,
            renewal_defects,
        ]
        .map(|find| find(&run));
        let defects = defects.concat();
        if !defects.is_empty() {
            found.push(format!("{name}: {}\n{}", defects.join("\n"), text_of(&run)));
        }
        groups += run.focus.steps.iter().filter(|step| step.writes.len() > 1).count();
    }
    assert!(found.is_empty(), "{}", found.join("\n"));
    assert!(groups >= 30, "only {groups} steps stand for several writes");
}
