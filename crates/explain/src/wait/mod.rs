//! Cuts a time without work into consecutive parts, each with the one thing that kept the next worker out.
//!
//! At each instant, the lock can be taken (`lock`), the service unable to grant it (`service`), or every waiter unable to
//! ask (`waiters`). Of several such obstacles, the one that ends last counts. In the time without any, the next worker's
//! messages tell what it waited for (`attempts`).

mod attempts;
mod lock;
mod lock_delay;
mod reason;
mod service;
mod waiters;

use actors::types::SimTypes;
use judge::assessment::{Assessor, Idle};
use judge::facts::Clocks;
use judge::verdict::{Period, without};
use kernel::{Map, SimTime, Span, Trace};

use self::attempts::Attempts;
pub use self::lock_delay::lock_delays;
pub use self::reason::Reason;
pub(crate) use self::reason::{Holder, Stop, Term};
use self::waiters::Waiters;

/// Anything shorter belongs to the ordinary exchange of messages in which a lock changes hands.
pub const MOMENT: Span = Span::from_millis(100);

#[derive(Clone, Copy)]
pub struct Part<'a> {
    pub from: SimTime,
    pub until: SimTime,
    pub reason: Reason<'a>,
}

impl Part<'_> {
    pub(crate) fn length(&self) -> Span {
        self.until.since(self.from)
    }
}

/// Consecutive parts in which one obstacle lasts without a break.
type Obstacle<'a> = Vec<Part<'a>>;

pub struct Wait<'a> {
    pub idle: Idle<'a>,
    pub parts: Vec<Part<'a>>,
}

impl<'a> Wait<'a> {
    /// Without the `trace`, the time between the obstacles has no reason.
    pub(crate) fn of(run: &'a Assessor<'a>, idle: Idle<'a>, trace: Option<&Trace<SimTypes>>) -> Self {
        let clocks = trace.map(Clocks::new).unwrap_or_default();
        let waiters = Waiters::of(run, idle);
        let obstacles = if idle.lock.is_empty() {
            lock::row_locks(run, idle)
        } else {
            [service::obstacles(run, idle), lock::obstacles(run, idle, &clocks), waiters.obstacles()].concat()
        };
        let mut parts = ending_last(obstacles);
        let explained: Vec<Period> = parts.iter().map(|part| (part.from, part.until)).collect();
        let gaps = without(&[(idle.from, idle.until)], &explained);
        let mut attempts = Map::new();
        for (worker, period) in gaps.into_iter().flat_map(|gap| waiters.turns(gap)) {
            let own = attempts.entry(worker).or_insert_with(|| Attempts::of(run, trace, idle.lock, worker));
            parts.extend(own.parts(period, &clocks));
        }
        kernel::order::by_key(&mut parts, |part| part.from);
        Self { idle, parts: joined(parts) }
    }

    /// Returns the reason for the largest part of the wait, if it is known.
    pub(super) fn main_reason(&self) -> Option<Reason<'a>> {
        let all = totals(self.parts.iter().map(|part| (part.length(), part.reason)));
        let (_, reason) = all.into_iter().max_by_key(|(length, _)| *length)?;
        (reason != Reason::Unknown).then_some(reason)
    }
}

/// Adds up the lengths of equal reasons, in the order of their first parts.
pub fn totals<R: PartialEq>(parts: impl Iterator<Item = (Span, R)>) -> Vec<(Span, R)> {
    let mut totals: Vec<(Span, R)> = Vec::new();
    for (length, reason) in parts {
        match totals.iter_mut().find(|(_, known)| *known == reason) {
            Some((total, _)) => *total += length,
            None => totals.push((length, reason)),
        }
    }
    totals
}

/// Returns for each instant the part of the obstacle that ends last. Of two with the same end, the earlier in the list counts.
fn ending_last(obstacles: Vec<Obstacle<'_>>) -> Vec<Part<'_>> {
    let mut ranked: Vec<_> = obstacles.into_iter().rev().enumerate().collect();
    kernel::order::by_key(&mut ranked, |(place, obstacle)| (obstacle.last().map(|part| part.until), *place));
    let mut chosen = Vec::new();
    let mut explained_from = SimTime::NEVER;
    for part in ranked.into_iter().flat_map(|(_, obstacle)| obstacle).rev() {
        if part.from < explained_from {
            chosen.push(Part { until: part.until.min(explained_from), ..part });
            explained_from = part.from;
        }
    }
    chosen.reverse();
    chosen
}

/// Joins adjacent parts with the same reason.
fn joined(mut parts: Vec<Part<'_>>) -> Vec<Part<'_>> {
    parts.dedup_by(|next, part| {
        let continues = part.reason == next.reason && part.until == next.from;
        if continues {
            part.until = next.until;
        }
        continues
    });
    parts
}

/// Returns the obstacles within a period, given a reason that changes only at the `edges`.
fn obstacles_in<'a>(
    period: Period,
    edges: Vec<SimTime>,
    reason_at: &dyn Fn(SimTime) -> Option<Reason<'a>>,
) -> Vec<Obstacle<'a>> {
    let pieces = cut(period, edges).into_iter();
    let parts = pieces.filter_map(|(from, until)| Some(Part { from, until, reason: reason_at(from)? }));
    joined(parts.collect()).chunk_by(|part, next| part.until == next.from).map(<[_]>::to_vec).collect()
}

fn cut((from, until): Period, mut edges: Vec<SimTime>) -> Vec<Period> {
    edges.extend([from, until]);
    edges.retain(|edge| (from..=until).contains(edge));
    kernel::order::by_key(&mut edges, |edge| *edge);
    edges.dedup();
    edges.windows(2).map(|pair| (pair[0], pair[1])).collect()
}

/// Returns the starts and the ends of all faults.
fn fault_edges(run: &Assessor<'_>) -> Vec<SimTime> {
    run.activity.facts.blocks.iter().flat_map(|block| [Some(block.from), block.until]).flatten().collect()
}

/// Returns true if one of some ordered periods contains an instant.
fn contains(periods: &[Period], at: SimTime) -> bool {
    let next = periods.partition_point(|(_, until)| *until <= at);
    periods.get(next).is_some_and(|(from, _)| *from <= at)
}

/// Returns true if a clock has needed clearly more true time than it has measured.
fn is_stretched(measured: Span, true_length: Span) -> bool {
    true_length > measured.scaled(21, 20)
}
