//! Edits of the remedies that add or move steps of a program.

use kernel::Span;

use super::RemedyKind as Kind;
use super::edits::{Edits, text};
use crate::model::{Client, Scenario, Step, Wait, any_step};
use format::base::WorkerKey;
use format::read::read_constant;
use format::syntax::value::Value;

/// A test of a step.
type Sought<'a> = &'a dyn Fn(&Step) -> bool;

pub(super) fn edit(kind: Kind, edits: &mut Edits<'_>) -> Option<()> {
    let (document, scenario) = (edits.document, edits.scenario);
    let mut hold = Span::ZERO;
    if kind == Kind::HoldLonger {
        let skips = |client: &Client<'_>| (client.worker.wait == Some(Wait::Skip)).then_some(client.ttl);
        let (most, _) = edits.extremes(&skips)?;
        let period = edits.extremes(&|client| Some(client.worker.every?.0));
        let most = period.map_or(most, |(every, _)| most.min(every.scaled(9, 10)));
        let client = edits.client()?;
        let is_own_schedule = period.is_some() && client.preset().is_none();
        if scenario.lock.is_plain() && (client.named_remedy(kind).is_some() || is_own_schedule) {
            return hold_at_least(edits, most);
        }
        // With any other library, the program can wait before it releases the lock.
        hold = edits.longer(Span::ZERO, most)?;
    }
    // A `release` step would acknowledge a message whose work is not done.
    if kind == Kind::ReleaseAfterWork && scenario.lock.is_queue() {
        return None;
    }
    for key in [WorkerKey::PROGRAM, WorkerKey::SHUTDOWN] {
        edits.each_worker(key, &|Client { worker, .. }| {
            let written = document.at(&document.stated_at(&worker.name, key.0)?)?.as_array()?;
            let mut steps = written.to_vec();
            match kind {
                Kind::ReleaseLast => {
                    release_last(&mut steps, key == WorkerKey::SHUTDOWN || scenario.store.is_empty())
                }
                Kind::ReleaseAfterWork if key == WorkerKey::PROGRAM => {
                    let kept = worker
                        .locks()
                        .into_iter()
                        .filter(|lock| find(written, &|step| step.released_lock() == Some(lock)).is_none());
                    steps.extend(kept.map(|lock| step("release", lock)));
                }
                Kind::CheckBeforeWrite if !worker.locks().is_empty() => {
                    insert_before(&mut steps, &Step::writes_result, &step("check", "stop-time"))
                }
                Kind::SkipShutdownWrites if key == WorkerKey::SHUTDOWN => {
                    steps.retain(|step| !has(step, &Step::writes_result))
                }
                _ if key == WorkerKey::SHUTDOWN => {}
                Kind::HoldLonger => insert_before(&mut steps, &releases, &step("work", &text(hold))),
                _ => {
                    for job in worker.jobs() {
                        prepare_store(kind, scenario, job.store, &mut steps);
                    }
                }
            }
            (steps != written).then(|| Value::Array(steps).to_string())
        });
    }
    Some(())
}

/// Keeps the lock for a time from its grant. That time exceeds the difference of the workers' clocks, by which their
/// starts differ. Where there is room, it also exceeds the difference of their written starts.
fn hold_at_least(edits: &mut Edits<'_>, most: Span) -> Option<()> {
    let Scenario { worker, host, .. } = edits.scenario;
    let offsets = worker.iter().map(|worker| {
        let name = worker.host.as_ref().unwrap_or(&worker.name);
        host.iter().find(|host| host.name == *name).map_or(0, |host| host.wall_offset.0)
    });
    let skew = Span::from_micros(offsets.clone().max()?.abs_diff(offsets.min()?));
    let (now, _) = edits.extremes(&|client| Some(client.worker.hold_at_least.unwrap_or_default().0))?;
    let (first, last) = edits.extremes(&|client| Some(client.worker.start.unwrap_or_default().0))?;
    let spread = (skew + last.saturating_sub(first)).min(most.scaled(1, 2));
    let least = edits.longer(now.max(skew).max(spread), most)?;
    edits.is_toward_default = now <= skew; // A short task then runs on every worker.
    edits.workers(WorkerKey::HOLD_AT_LEAST, &text(least), &|client| !client.worker.locks().is_empty());
    Some(())
}

fn step(verb: &str, object: &str) -> Value {
    Value::Table([(verb.to_owned(), Value::String(object.to_owned()))].into_iter().collect())
}

/// Returns true if a step, or one nested in it, is a sought one.
fn has(step: &Value, is_sought: Sought<'_>) -> bool {
    any_step(&[read_constant(step)], is_sought)
}

/// Returns true if the step itself is a sought one.
fn is(step: &Value, is_sought: Sought<'_>) -> bool {
    is_sought(&read_constant(step))
}

fn find(steps: &[Value], is_sought: Sought<'_>) -> Option<usize> {
    steps.iter().position(|step| has(step, is_sought))
}

fn acquires(step: &Step) -> bool {
    step.acquired_lock().is_some()
}

fn releases(step: &Step) -> bool {
    step.released_lock().is_some()
}

fn nested(step: &mut Value) -> Option<&mut Vec<Value>> {
    if let Value::Array(steps) = step.get_mut("steps")? { Some(steps) } else { None }
}

/// Inserts a step before each sought one, unless it is there.
fn insert_before(steps: &mut Vec<Value>, is_sought: Sought<'_>, new: &Value) {
    for mut step in std::mem::take(steps) {
        if let Some(nested) = nested(&mut step) {
            insert_before(nested, is_sought, new);
        } else if has(&step, is_sought) && steps.last() != Some(new) {
            steps.push(new.clone());
        }
        steps.push(step);
    }
}

/// Moves each release behind the writes that follow it, and behind the work if `counts_work`.
fn release_last(steps: &mut Vec<Value>, counts_work: bool) {
    let needs_lock = |step: &Step| step.writes_result() || (counts_work && step.work().is_some());
    for index in (0..steps.len()).rev() {
        if let Some(nested) = nested(&mut steps[index]) {
            release_last(nested, false);
            // A loop that does not acquire the lock would make its further passes without it.
            if find(nested, &acquires).is_none() {
                let moved: Vec<Value> = nested.extract_if(.., |step| is(step, &releases)).collect();
                if !moved.is_empty() {
                    steps.splice(index + 1..index + 1, moved);
                    return release_last(steps, counts_work);
                }
            }
        } else if is(&steps[index], &releases) {
            let rest = &mut steps[index..];
            let end = find(rest, &acquires).unwrap_or(rest.len());
            let last = rest[..end].iter().rposition(|step| has(step, &needs_lock)).unwrap_or(0);
            rest[..=last].rotate_left(1);
        }
    }
}

/// Adds the step that must come before the first write to a store: acquire, claim or read.
fn prepare_store(kind: Kind, scenario: &Scenario, name: &str, steps: &mut Vec<Value>) -> Option<()> {
    let store = scenario.store.iter().find(|store| store.name == name)?;
    let lock = store.lock.as_deref().or_else(|| scenario.locks().first().copied())?;
    let reads = |step: &Step| step.read_at_once() == Some(name);
    let first = find(steps, &|step| reads(step) || step.written_store() == Some(name))?;
    let acquire = find(steps, &|step| step.acquired_lock() == Some(lock));
    if acquire == Some(first) {
        return prepare_store(kind, scenario, name, nested(&mut steps[first])?);
    }
    let has_fence = store.properties().claim_excludes;
    match (kind, acquire) {
        (Kind::AcquireFirst, None) => {
            steps.insert(first, step("acquire", lock));
            steps.push(step("release", lock));
        }
        (Kind::AcquireFirst, Some(acquire)) if first < acquire && is(&steps[acquire], &acquires) => {
            steps[first..=acquire].rotate_right(1);
        }
        (Kind::ClaimFirst, Some(acquire))
            if has_fence && first > acquire && is(&steps[first], &|step| step.plain_read().is_some()) =>
        {
            steps[first] = step("claim", name);
        }
        (Kind::ClaimAtStart, Some(acquire)) if has_fence && find(&steps[acquire..], &reads).is_none() => {
            steps.insert(acquire + 1, step("claim", name));
        }
        (Kind::ReadProgress, Some(acquire)) if find(&steps[acquire..], &reads).is_none() => {
            steps.insert(acquire + 1, step("read", name));
        }
        _ => return None,
    }
    Some(())
}
