//! The places at which a playback stops, with their captions: the steps of the focus, and the stages of its failovers.

use document::text::{possessive, token};
use kernel::SimTime;
use scenario::facts::{Failover, Succession, WriteKind, failovers};
use scenario::system::Stage;
use scenario::{FocusStep, Run, StepSubject, system};

use super::Caption;
use crate::model::flight::{TravellingWrite, carried};

/// Returns the captions of a pause that outlasts a lease, for somebody who has never heard of one: a caption before the
/// first step, and one for each step but the last.
pub(super) fn introduction(run: &Run) -> Vec<Caption> {
    let [first, second, ..] = &run.facts.leases[..] else { return Vec::new() };
    let (paused, next) = (run.name(first.worker), run.name(second.worker));
    let has_job = run.terms.stores.iter().any(|store| store.adds_effects);
    let action = if has_job { "goes on with the job" } else { "writes its data" };
    let caption = |sentence: String, note: &str| Caption { sentence, note: note.to_owned() };
    vec![
        caption(
            "Fencepost shows how distributed locks fail.".to_owned(),
            &format!("{paused} holds a lease: a lock that expires."),
        ),
        caption(format!("{paused} freezes, for example in garbage collection."), ""),
        caption(format!("The lease expires, and {next} gets the lock."), "Each holder gets a higher token."),
        caption(format!("{next} {action}, with {}.", token(second.token)), ""),
    ]
}

#[derive(Clone, PartialEq, Debug)]
pub(super) struct Stop {
    pub(super) at: SimTime,
    /// Instant from which the clock moves slowly, if this is a stage of a failover and no step.
    pub(super) stage_from: Option<SimTime>,
    pub(super) write: Option<TravellingWrite>,
    /// The captions on the way to the stop, and once it has happened. Without one, the previous caption stays.
    pub(super) before: Option<Caption>,
    pub(super) after: Option<Caption>,
    /// True from the first stage of a failover to its last one.
    pub(super) shows_servers: bool,
}

pub(super) fn of_steps(run: &Run) -> Vec<Stop> {
    let steps = &run.focus.steps;
    let stop = |(index, step): (usize, &FocusStep)| {
        let write = TravellingWrite::of(run, step);
        let since = index.checked_sub(1).map_or(SimTime::ZERO, |before| steps[before].at);
        Stop {
            at: step.at,
            stage_from: None,
            write,
            before: write.map(|write| Caption::line(sending(run, write.index, since))),
            after: Some(Caption::after_steps(run, index + 1)),
            shows_servers: false,
        }
    };
    steps.iter().enumerate().map(stop).collect()
}

/// Returns the stops of a chapter with its plain captions. The verdict follows the last write.
pub(super) fn narrated(run: &Run, captions: &[Caption]) -> Vec<Stop> {
    let mut stops = of_steps(run);
    for (index, stop) in stops.iter_mut().enumerate() {
        stop.after = captions.get(index + 1).cloned();
        if stop.write.is_some() {
            stop.before = stop.after.take().or(stop.before.take());
        }
    }
    stops
}

/// Returns the changes of the leader that the steps tell: after a crash, or by an election after any other fault.
fn successions(run: &Run) -> Vec<Failover> {
    let mut all = failovers(&run.facts, &run.topology);
    let election = election(run).filter(|one| all.iter().all(|crash| crash.successor != one.successor));
    all.retain(|crash| run.focus.steps.iter().any(|step| step.subject == StepSubject::Fault(crash.fault)));
    all.extend(election);
    all
}

/// Returns the election that is a step, as if the last fault before its campaign had crashed the old leader.
fn election(run: &Run) -> Option<Failover> {
    let (steps, terms) = (&run.focus.steps, &run.facts.leader_terms);
    let (old, new) =
        terms.iter().zip(terms.iter().skip(1)).find(|(_, new)| run.focus.has_step(new.process, new.from))?;
    let campaign =
        run.facts.campaigns.iter().find(|won| won.process == new.process && won.until == Some(new.from))?;
    steps.iter().rev().filter(|step| step.at <= campaign.from).find_map(|step| {
        let StepSubject::Fault(fault) = step.subject else { return None };
        Some(Failover {
            fault,
            server: old.process,
            from: step.at,
            successor: Some((new.process, new.from)),
            how: Succession::Election,
            leases: Vec::new(),
        })
    })
}

/// Returns the steps, and between them the stages of each change of the leader, and of the commit of the grant that it inherits.
pub(super) fn with_stages(run: &Run) -> Vec<Stop> {
    let mut stops = of_steps(run);
    insert_stages(&mut stops, system::commit_stages(run), None);
    for failover in successions(run) {
        insert_stages(&mut stops, system::stages(run, &failover), Some(failover.from));
    }
    stops
}

/// Inserts stages in order of time. Each follows the `fault` and the earlier stages, and precedes the steps that it causes.
fn insert_stages(stops: &mut Vec<Stop>, stages: Vec<Stage>, fault: Option<SimTime>) {
    let (mut first, mut last) = (None, None::<usize>);
    for stage in stages {
        let earliest = last.map_or(0, |last| last + 1);
        let place = stops.partition_point(|stop| stop.at < stage.to || Some(stop.at) <= fault).max(earliest);
        last = Some(place);
        let before = Some(Caption::line(stage.sentence));
        let stage_from = Some(stage.from);
        stops.insert(
            place,
            Stop { at: stage.to, stage_from, write: None, before, after: None, shows_servers: true },
        );
        // A write between two stages needs the timeline.
        let between = &mut stops[*first.get_or_insert(place)..place];
        between.iter_mut().for_each(|stop| stop.shows_servers = stop.write.is_none());
    }
}

/// Announces a write without giving the store's decision away. `since` is the instant of the previous step.
fn sending(run: &Run, write: usize, since: SimTime) -> String {
    let write = &run.facts.writes[write];
    let (worker, host) = (run.name(write.worker), run.topology.host_of(write.worker));
    let noun = if write.kind == WriteKind::Raise { "claim" } else { "write" };
    let with = carried(run, write).map_or_else(String::new, |carried| format!(", with {carried}"));
    if write.sent < since {
        return format!("{} {noun} is still on its way{with}.", possessive(worker));
    }
    let wakes_up = run.facts.blocks.iter().any(|block| {
        let is_pause = run.topology.fault(block.fault).kind.stops_processes();
        is_pause
            && block.affects(write.worker, host)
            && block.until.is_some_and(|until| (since..=write.sent).contains(&until))
    });
    let action = if wakes_up { "wakes up and sends" } else { "sends" };
    format!("{worker} {action} its {noun}{with}.")
}
