//! Runs in which one fault replaces those of the document, with any seed and any starts of the workers.

use document::Value;
use document::limits::{HORIZON_MAX, PPM_MIN};
use document::model::{Client, Scenario, Worker};
use explore::{AddedFault, Claim, Condition, Failure, Statement};
use kernel::{Rng, Span};
use scenario::Run;
use scenario::facts::{Belief, Loss};

use super::draft::{Draft, Micros, SECOND, affordable, micros, text};
use super::draw::{between, during_acquisition, instant, one_in, pause_point, pick, round_trip, size, split};
use super::ends::Ends;
use super::excuse::Excuse;
use super::judge::{holders, lost_at, takeover};
use super::refuter::{Refutation, Refuter};

/// Id of the added fault.
const ID: &str = "added";

/// Number of faults that are tried on one draw of the seed and the starts.
const FAULTS_PER_WORLD: u64 = 4;

/// Number of further runs in which one of those faults ends next to an event.
const ENDS_PER_WORLD: u64 = 1;
/// The same if the workers stay as they are. That saves making a new world and its run.
const ENDS_PER_KEPT_WORLD: u64 = 3;

/// One draw of the seed and the starts.
struct World {
    draft: Draft,
    /// The run without faults.
    calm: Run,
}

impl World {
    fn of(draft: Draft) -> Option<Self> {
        Some(Self { calm: draft.run()?, draft })
    }
}

/// A fault that was drawn for a world.
#[derive(Clone, Copy)]
struct Drawn<'a> {
    kind: AddedFault,
    /// The hold at which the fault is aimed.
    belief: &'a Belief,
    at: Micros,
    /// In microseconds or parts per million.
    size: Option<u64>,
    /// True if the run lasts ten times as long as it needs to.
    is_long: bool,
}

/// A run with a drawn fault.
struct Tried {
    draft: Draft,
    run: Run,
    /// The same document without the fault.
    without: Draft,
}

/// Returns true if the size of a fault is the time until it ends.
const fn has_length(kind: AddedFault) -> bool {
    !matches!(kind, AddedFault::Latency | AddedFault::Stop) && !is_clock(kind)
}

const fn is_clock(kind: AddedFault) -> bool {
    matches!(kind, AddedFault::ClockJump | AddedFault::ClockDrift)
}

/// The document without faults, and the roles in it.
struct Cast {
    draft: Draft,
    scenario: Scenario,
    /// The first worker that gets a lock, and its copies. Figures are about their settings.
    holders: Vec<String>,
    lock: String,
    /// Time for which a silent holder keeps the lock; the duration if that is for ever.
    lease: Micros,
    conditions: Vec<Condition>,
}

impl Cast {
    /// Returns `None` if no worker gets a lock.
    fn of(calm: &Draft, conditions: &[Condition]) -> Option<Self> {
        let run = calm.run()?;
        let run = if run.facts.beliefs.is_empty() { calm.lasting(affordable(&run)).run()? } else { run };
        let first = run.facts.beliefs.first()?;
        let holder = run.scenario.worker.iter().find(|worker| worker.name == run.name(first.worker))?;
        let mut draft = calm.lasting(micros(first.from) + SECOND);
        // A takeover, an overlap and a stale write need a second worker.
        if !run
            .scenario
            .worker
            .iter()
            .any(|other| other.name != holder.name && other.locks().contains(&&*first.lock))
        {
            let start = text(holder.start.unwrap_or_default().as_micros() + SECOND / 2);
            let copy = format!(r#"{{ name = "copy", extends = "{}", start = "{start}" }}"#, holder.name);
            draft = draft
                .clone()
                .with_items("worker", &[copy])
                .filter(|with| with.scenario().is_some())
                .unwrap_or(draft);
        }
        let scenario = draft.scenario()?;
        let settings = |worker: &Worker| {
            let mut settings = worker.clone();
            (settings.name, settings.extends, settings.start) = (String::new(), None, None);
            settings
        };
        let are_hosts_alike = scenario.host.is_empty() && scenario.network.link.is_empty();
        let is_holder = |worker: &&Worker| {
            worker.name == holder.name || (are_hosts_alike && settings(worker) == settings(holder))
        };
        let holders = scenario.worker.iter().filter(is_holder).map(|worker| worker.name.clone()).collect();
        let lease = Some(scenario.longest_silence())
            .filter(|lease| *lease < HORIZON_MAX)
            .unwrap_or(scenario.duration.0);
        let (lock, conditions) = (first.lock.to_string(), conditions.to_vec());
        Some(Self { draft, holders, lock, lease: lease.as_micros(), scenario, conditions })
    }

    fn is_holder(&self, run: &Run, belief: &Belief) -> bool {
        *belief.lock == *self.lock && self.holders.iter().any(|name| name == run.name(belief.worker))
    }

    /// Returns the document with another seed, and often with other starts or more items.
    fn world(&self, rng: &mut Rng) -> Draft {
        let (mut draft, workers) = (self.draft.clone(), &self.scenario.worker);
        draft.try_set("seed", &rng.below(1_000).to_string());
        // The distance between scheduled runs is a setting, and so is the job of a client that stops renewing.
        let is_scheduled = workers.iter().any(|worker| worker.every.is_some());
        let renews = |worker| {
            let client = Client::of(&self.scenario, worker);
            client.renews && client.renew.max_duration.is_none()
        };
        let (starts, spread) = (rng.below(4), self.lease.min(self.scenario.duration.as_micros() / 2));
        for worker in workers.iter().filter(|_| !is_scheduled && starts > 0) {
            let is_first = starts == 1 || (starts == 2 && worker.name == self.holders[0]);
            draft.try_set(
                &format!("worker.{}.start", worker.name),
                &text(if is_first { 0 } else { rng.below(spread + 1) }),
            );
        }
        if !is_scheduled && workers.iter().all(renews) && one_in(rng, 2) {
            for worker in workers {
                add_items(&mut draft, &format!("worker.{}.program", worker.name));
            }
        }
        draft
    }

    /// Simulates a world with a fault, for long enough to judge the claim. `rng` chooses what the fault leaves open,
    /// such as a server or the sides of a split. `None` if the document is invalid with it.
    fn with_fault(&self, rng: &mut Rng, claim: &Claim, world: &World, fault: Drawn<'_>) -> Option<Tried> {
        let (Drawn { kind, belief, at, size, is_long }, calm) = (fault, &world.calm);
        let bound = match claim.statement {
            Statement::TakeoverWithin(bound)
            | Statement::OverlapWithin(bound)
            | Statement::IdleWithin(bound) => bound.as_micros(),
            _ => 0,
        };
        let faults = self.faults(rng, kind, calm.name(belief.worker), at, size, bound)?;
        let lasts = if is_clock(kind) { 0 } else { size.unwrap_or(0) };
        let needed = (at + lasts + 2 * bound + 3 * self.lease + 10 * SECOND).max(micros(calm.end()));
        let duration = (needed * if is_long { 10 } else { 1 }).min(affordable(calm));
        let without =
            if claim.scope.duration.is_some() { world.draft.clone() } else { world.draft.lasting(duration) };
        let draft = without.clone().with_items("fault", &faults)?;
        Some(Tried { run: draft.run()?, without, draft })
    }

    /// Returns the faults as TOML. `size` is in microseconds or parts per million.
    fn faults(
        &self,
        rng: &mut Rng,
        kind: AddedFault,
        holder: &str,
        at: Micros,
        size: Option<u64>,
        bound: Micros,
    ) -> Option<Vec<String>> {
        let fault =
            |id: &str, at: Micros, keys: String| format!(r#"{{ id = "{id}", at = "{}", {keys} }}"#, text(at));
        let length = size.map_or_else(String::new, |size| format!(r#", for = "{}""#, text(size)));
        let (nodes, is_negative) = (self.scenario.lock.nodes(), one_in(rng, 2));
        let workers: Vec<_> = self.scenario.worker.iter().map(|worker| worker.name.clone()).collect();
        let hosts = if nodes.is_empty() || one_in(rng, 2) { &workers } else { nodes };
        let host = pick(rng, hosts)?;
        let cut = |from: &str, mode: &str| {
            format!(r#"kind = "partition", from = "{from}", to = "lock", mode = "{mode}"{length}"#)
        };
        let clients = if self.conditions.contains(&Condition::BetweenServers) { "lock" } else { "workers" };
        let keys = match kind {
            AddedFault::Pause => {
                format!(r#"kind = "pause", on = "{holder}", point = "{}"{length}"#, pause_point(rng))
            }
            AddedFault::Partition => cut(holder, "silent"),
            AddedFault::Split => {
                let [from, to] = split(rng, &self.scenario);
                format!(r#"kind = "partition", from = {from:?}, to = {to:?}{length}"#)
            }
            AddedFault::OutageRefused => cut(clients, "refused"),
            AddedFault::OutageSilent => cut(clients, "silent"),
            AddedFault::Latency => {
                format!(r#"kind = "delay", from = "{clients}", to = "lock", extra = "{}""#, text(size? / 2))
            }
            AddedFault::DelayedWrite => {
                format!(
                    r#"kind = "delay", from = "{holder}", to = "others", extra = "{}"{length}"#,
                    text(size?)
                )
            }
            AddedFault::Crash | AddedFault::CrashAndFailover => {
                format!(r#"kind = "crash", on = "{holder}"{length}"#)
            }
            AddedFault::Stop => format!(r#"kind = "terminate", on = "{holder}""#),
            AddedFault::ClockJump => {
                let sign = if is_negative { "-" } else { "" };
                format!(r#"kind = "clock-jump", on = "{host}", by = "{sign}{}""#, text(size?))
            }
            AddedFault::ClockDrift => {
                let ppm = if is_negative { (-(size? as i64)).max(PPM_MIN.into()) } else { size? as i64 };
                format!(r#"kind = "clock-drift", on = "{host}", ppm = {ppm}"#)
            }
            AddedFault::StorePause => {
                format!(r#"kind = "pause", on = "{}"{length}"#, pick(rng, &self.scenario.store)?.name)
            }
            AddedFault::Failover if self.scenario.lock.has_failover() => {
                format!(r#"kind = "failover"{length}"#)
            }
            AddedFault::Failover => format!(r#"kind = "crash", on = "{}"{length}"#, pick(rng, nodes)?),
            AddedFault::Restart => {
                let down = text(size.unwrap_or(SECOND));
                let id = |index| if index == 0 { ID.to_owned() } else { format!("{ID}-{index}") };
                let crash = |(index, node)| {
                    fault(&id(index), at, format!(r#"kind = "crash", on = "{node}", for = "{down}""#))
                };
                return Some(nodes.iter().enumerate().map(crash).collect());
            }
            other => panic!("the refuter cannot add {other:?}"),
        };
        let mut faults = vec![fault(ID, at, keys)];
        let host = self.scenario.worker.iter().find(|worker| worker.name == holder)?.host.as_ref();
        if self.conditions.contains(&Condition::ServerCrashes)
            && let Some(server) = host.filter(|host| nodes.contains(host))
        {
            faults.push(fault("added-server", at, format!(r#"kind = "crash", on = "{server}""#)));
        }
        if kind == AddedFault::CrashAndFailover {
            // It is worst just before the takeover, which is about a lease after the crash.
            let after =
                if one_in(rng, 2) { between(rng, self.lease / 2, self.lease) } else { rng.below(bound + 1) };
            faults.push(fault("added-failover", at + after, r#"kind = "failover", for = "10s""#.to_owned()));
        }
        Some(faults)
    }
}

/// Gives the outer loops of a program ten times as many rounds.
fn add_items(draft: &mut Draft, program: &str) {
    for step in 0..draft.items(program).len() {
        for key in ["items", "repeat"] {
            let path = format!("{program}.{step}.{key}");
            if let Some(&Value::Integer(count)) = draft.document.at(&path) {
                draft.try_set(&path, &(count * 10).to_string());
            }
        }
    }
}

/// Returns the draft without its faults. They are only disabled if other parts refer to them.
pub(super) fn without_faults(subject: &Draft) -> Draft {
    let (mut calm, count) = (subject.clone(), subject.items("fault").len());
    if count > 0 && !calm.try_set("fault", "[]") {
        for index in 0..count {
            calm.try_set(&format!("fault.{index}.enabled"), "false");
        }
    }
    calm
}

impl Refuter<'_> {
    /// Checks runs with a fault that hits the holder, the lock service, a clock or a store.
    pub(super) fn add_fault(&mut self, subject: &Draft, kind: AddedFault) -> Result<(), Refutation> {
        let calm = without_faults(subject);
        // "No damage up to 10 s" is false for a document that needs no fault for it.
        if self.claim.statement == Statement::Never(Failure::Damage) {
            self.check(&calm, true).map_err(|found| Refutation {
                reason: format!("without a fault, {}", found.reason),
                ..found
            })?;
        }
        let Some(cast) = Cast::of(&calm, &self.claim.conditions) else { return Ok(()) };
        let mut world = None;
        for index in 0..self.draws.div_ceil(FAULTS_PER_WORLD) {
            let is_own = index == 0 || self.claim.scope.keeps_workers;
            let draft = if is_own { cast.draft.clone() } else { cast.world(&mut self.rng) };
            if kind == AddedFault::Job {
                self.try_job(&cast, &draft)?;
                continue;
            }
            if !is_own || world.is_none() {
                world = World::of(draft);
            }
            if let Some(world) = &world {
                self.try_world(&cast, world, kind, index)?;
            }
        }
        Ok(())
    }

    /// Checks the faults of one world. Then ends those that had the longest length next to events of their runs.
    fn try_world(
        &mut self,
        cast: &Cast,
        world: &World,
        kind: AddedFault,
        index: u64,
    ) -> Result<(), Refutation> {
        let lengths = self.sizes_under_limit().filter(|(least, most)| has_length(kind) && least < most);
        let mut longest = Vec::new();
        for nth in 0..FAULTS_PER_WORLD {
            let Some(fault) = self.draw_fault(cast, &world.calm, kind, (index, nth)) else { continue };
            // A copy of the generator chooses the same target again.
            let targets = self.rng;
            let Some(tried) = cast.with_fault(&mut self.rng, self.claim, world, fault) else { continue };
            self.judge(world, fault, &tried).map_or(Ok(()), Err)?;
            if let Some(lengths) = lengths.filter(|(_, most)| fault.size == Some(*most)) {
                let ends = match kind {
                    AddedFault::DelayedWrite => {
                        Ends::of_delay(&tried.run, fault.belief.worker, fault.at, lengths)
                    }
                    _ => Ends::of(&tried.run, fault.at, lengths),
                };
                longest.push((fault, targets, ends));
            }
        }
        for _ in 0..if self.claim.scope.keeps_workers { ENDS_PER_KEPT_WORLD } else { ENDS_PER_WORLD } {
            let Some((fault, targets, ends)) = pick(&mut self.rng_of_ends, &longest) else { break };
            let Some(length) = ends.draw(&mut self.rng_of_ends) else { continue };
            let (fault, mut targets) = (Drawn { size: Some(length), is_long: false, ..*fault }, *targets);
            if let Some(tried) = cast.with_fault(&mut targets, self.claim, world, fault) {
                self.judge(world, fault, &tried).map_or(Ok(()), Err)?;
            }
        }
        Ok(())
    }

    /// Draws one fault. In each world one fault hits an acquisition, and in every second one a run is ten times
    /// as long.
    fn draw_fault<'a>(
        &mut self,
        cast: &Cast,
        calm: &'a Run,
        kind: AddedFault,
        (world_index, index): (u64, u64),
    ) -> Option<Drawn<'a>> {
        let (scope, sizes) = (&self.claim.scope, self.sizes_under_limit());
        let rng = &mut self.rng;
        // A worker that gets the lock only after the last start is not the holder during any of them.
        let is_in_scope =
            |belief: &Belief| scope.starts.is_none_or(|(_, last)| micros(belief.from) < last.as_micros());
        let is_chosen = |belief: &&Belief| cast.is_holder(calm, belief) && is_in_scope(belief);
        let beliefs: Vec<_> = calm.facts.beliefs.iter().filter(is_chosen).collect();
        let belief = *if one_in(rng, 2) { beliefs.first() } else { pick(rng, &beliefs) }?;
        let is_long = index == 0 && world_index % 2 == 0;
        let mut at = match index {
            1 if !is_clock(kind) => during_acquisition(rng, calm, belief, world_index),
            2 if is_clock(kind) => rng.below(micros(belief.from) + 1),
            _ => instant(rng, calm, belief),
        };
        if self.claim.conditions.contains(&Condition::GrantIsKnown) {
            at = at.max(micros(belief.from) + 1);
        }
        if let Some((first, last)) = scope.starts.map(|(first, last)| (first.as_micros(), last.as_micros())) {
            at = if (first..=last).contains(&at) { at } else { between(rng, first, last) };
        }
        let size = sizes.map(|sizes| size(rng, sizes));
        (size != Some(0)).then_some(Drawn { kind, belief, at, size, is_long })
    }

    /// Returns the refutation if the run with a fault contradicts the claim.
    fn judge(&mut self, world: &World, fault: Drawn<'_>, tried: &Tried) -> Option<Refutation> {
        let (Drawn { kind, belief, .. }, Tried { without, draft, run }) = (fault, tried);
        let reason = match self.claim.statement {
            // "The holder keeps the lock" is about a worker that holds it when the fault begins.
            Statement::Never(Failure::Lost) => {
                let began = micros(run.facts.blocks.first()?.from);
                let held = holders(run, began)
                    .find(|held| held.worker == belief.worker && held.lock == belief.lock)?;
                self.judged += 1;
                let lost = lost_at(run, held)?;
                let without = without.run()?;
                let is_same = |other: &&Belief| (other.worker, other.from) == (held.worker, held.from);
                let is_lost_anyway = without
                    .facts
                    .beliefs
                    .iter()
                    .find(is_same)
                    .is_some_and(|same| lost_at(&without, same).is_some());
                if is_lost_anyway {
                    self.excuse(Excuse::LostAnyway);
                    return None;
                }
                format!("{} loses the lock at {}", run.name(held.worker), text(lost))
            }
            Statement::TakeoverWithin(_) => {
                self.judged += u64::from(takeover(run).is_some());
                let reason = self.counted_contradiction(run)?;
                // A holder that loses its lock at that instant anyway has nothing to release when it stops.
                let end = |run: &Run| {
                    let mut beliefs = run.facts.beliefs.iter();
                    beliefs.find(|same| (same.worker, same.from) == (belief.worker, belief.from))?.ended
                };
                let is_lost_anyway = kind == AddedFault::Stop
                    && end(run).is_some_and(|(_, why)| why != Loss::Released)
                    && end(run) == end(&world.calm);
                if is_lost_anyway {
                    self.excuse(Excuse::LostAnyway);
                    return None;
                }
                reason
            }
            _ => {
                self.judged += 1;
                let reason = self.counted_contradiction(run)?;
                if self.contradiction(&without.run()?).is_some() {
                    self.excuse(Excuse::FailsAnyway);
                    return None;
                }
                reason
            }
        };
        Some(Refutation::new(reason, draft))
    }

    /// Checks a job of a drawn length. The length is the whole time under the lock, so it includes the writes.
    fn try_job(&mut self, cast: &Cast, world: &Draft) -> Result<(), Refutation> {
        let Some(sizes) = self.sizes_under_limit() else { return self.check(world, false) };
        let (job, mut draft) = (size(&mut self.rng, sizes), world.clone());
        for name in &cast.holders {
            let (path, mut edited) = (format!("worker.{name}.program"), draft.document.clone());
            if let (Ok(()), Some(program)) = (edited.set_job(name, Span::from_micros(job)), edited.get(&path))
            {
                draft.try_set(&path, &program);
            }
        }
        let draft = draft.lasting(cast.scenario.duration.as_micros() + job + cast.lease);
        if self.claim.statement != Statement::Never(Failure::Lost) {
            return self.check(&draft, false);
        }
        let Some(run) = draft.run() else { return Ok(()) };
        self.judged += 1;
        let mut excuse = None;
        for belief in run.facts.beliefs.iter().filter(|belief| cast.is_holder(&run, belief)) {
            let held = lost_at(&run, belief).map(|lost| lost.saturating_sub(micros(belief.from)));
            let Some(held) = held.filter(|held| *held < sizes.1) else { continue };
            if matches!(belief.ended, Some((_, Loss::WriteRefused))) {
                excuse = Some(Excuse::ValidWriteRejected);
            } else if held <= round_trip(&run) {
                excuse = Some(Excuse::GrantedTwice);
            } else {
                return Err(Refutation::new(format!("the lock is lost after {}", text(held)), &draft));
            }
        }
        if let Some(excuse) = excuse {
            self.excuse(excuse);
        }
        Ok(())
    }
}
