//! Events of faults and of clocks that are wrong from the start, and those that belong to no other subject.

use actors::StopReason;
use document::model::{EventKind, FaultKind, Worker};
use document::text::{drift, length, possessive, reading, rounded_length};
use judge::facts::{Block, Facts, FaultInterval, FaultTarget, Incident, IncidentKind, StopCause};
use kernel::{Map, ProcessId, RecordId, SimTime, Span};

use super::missed_faults::{never_started, no_target_text};
use super::{EventWriter, Tone};
use crate::words::phrases::{fault_target, period, plural};
use crate::words::reasons::{postpone_reason, stop_reason};

impl EventWriter<'_> {
    pub(super) fn faults(&mut self) {
        let facts = self.facts;
        for block in &facts.blocks {
            let fault = self.topology.fault(block.fault).clone();
            let text = fault.kind.text();
            let process = self.one_of(block);
            let (tone, record) = (Tone::Fault, block.record);
            if block.target == FaultTarget::NotFound {
                let text = no_target_text(&fault);
                self.add_event(block.from, process, EventKind::FaultSkipped, tone, record, text);
                continue;
            }
            let interval = facts.interval(block, self.topology);
            self.add_event(block.from, process, text.event, tone, record, self.start_text(block, interval));
            if let Some(until) = block.until
                && interval.until == block.until
                && let Some(ends) = self.end_text(block, until)
            {
                self.add_event(until, process, EventKind::FaultEnded, tone, record, ends);
            }
        }
        for (index, fault) in self.topology.faults.iter().enumerate() {
            if !facts.blocks.iter().any(|block| usize::from(block.fault.0) == index) {
                let (kind, text) = (EventKind::FaultSkipped, never_started(fault));
                let process = fault.on.unwrap_or(ProcessId::NONE);
                self.add_event(self.end, process, kind, Tone::Fault, RecordId::NONE, text);
            }
        }
    }

    fn start_text(&self, block: &Block, interval: FaultInterval) -> String {
        let fault = self.topology.fault(block.fault);
        let on = fault_target(self.topology, block);
        let mut details = fault.details.clone();
        if interval.from < block.from {
            let noun = details.fill_for(fault.kind.text().noun, &on);
            return format!("{noun} joins an earlier fault: together they last {}", period(interval));
        }
        if interval.is_joined {
            details.duration =
                interval.length.map_or_else(String::new, |all| format!(" for {} in all", length(all)));
        } else if let Some(standstill) = interval.length
            && block.planned_start(self.topology) < block.from
        {
            details.duration = format!(" for {}", rounded_length(standstill));
        }
        details.fill_for(fault.kind.text().begins, &on)
    }

    /// Returns `None` if another event tells the end of a fault, or if its end changes nothing.
    fn end_text(&self, block: &Block, at: SimTime) -> Option<String> {
        let fault = self.topology.fault(block.fault);
        let on = fault_target(self.topology, block);
        let usual = fault.details.fill_for(fault.kind.text().ends?, &on);
        if fault.kind != FaultKind::ClockDrift {
            return Some(usual);
        }
        // The newest drift sets the rate. Without any, the host has its own rate again.
        let other = self
            .facts
            .drifts_of(&block.target, self.topology)
            .rfind(|other| other.overlaps(at, at) && other.until != Some(at));
        let rate = match other {
            Some(newer) if newer.record > block.record => return None,
            Some(older) => Some(self.topology.fault(older.fault).details.detail.clone()),
            None => {
                let mut drifting = self.facts.wrong_clocks.iter().filter(|clock| clock.drift_ppm != 0);
                drifting
                    .find(|clock| block.target == FaultTarget::Host(clock.host))
                    .map(|clock| drift(clock.drift_ppm))
            }
        };
        Some(rate.map_or(usual, |rate| format!("{} clocks run {rate} again", possessive(&on))))
    }

    /// Reports clocks that are wrong from the start.
    pub(super) fn wrong_clocks(&mut self) {
        for clock in &self.facts.wrong_clocks {
            let host = possessive(&self.topology.hosts[usize::from(clock.host.0)]);
            let mut wrong = Vec::new();
            if clock.drift_ppm != 0 {
                wrong.push(format!("{host} clocks run {}", drift(clock.drift_ppm)));
            }
            if clock.offset != 0 {
                let way = if clock.offset > 0 { "ahead" } else { "behind" };
                let by = length(Span::from_micros(clock.offset.unsigned_abs()));
                wrong.push(format!("{host} wall clock is {by} {way}"));
            }
            let process = self.topology.members.iter().find(|member| member.host == clock.host);
            let process = process.map_or(ProcessId::NONE, |member| member.process);
            let text = format!("{} from the start", wrong.join("; "));
            self.add_event(SimTime::ZERO, process, EventKind::ClockWrong, Tone::Fault, clock.record, text);
        }
    }

    fn one_of(&self, block: &Block) -> ProcessId {
        let on_host = |host| self.topology.members.iter().find(|member| member.host == host);
        match &block.target {
            FaultTarget::Processes(processes) => processes.first().copied(),
            FaultTarget::Host(host) => on_host(*host).map(|member| member.process),
            FaultTarget::Links(links) => {
                links.first().and_then(|(from, _)| on_host(*from)).map(|member| member.process)
            }
            FaultTarget::NotFound => None,
        }
        .unwrap_or(ProcessId::NONE)
    }

    pub(super) fn incidents(&mut self) {
        let (facts, acts) = (self.facts, WorkerActions::of(self.facts));
        for (index, incident) in facts.incidents.iter().enumerate() {
            if let Some((kind, tone, text)) = self.incident(index, &acts) {
                self.add_incident(incident, kind, tone, text);
            }
        }
    }

    /// Returns the event of an incident, if it is worth one. Of several equal ones in a row, only the first is.
    fn incident(&self, index: usize, acts: &WorkerActions) -> Option<(EventKind, Tone, String)> {
        let (facts, incident) = (self.facts, &self.facts.incidents[index]);
        let name = self.name(incident.process);
        let earlier =
            || facts.incidents[..index].iter().rev().filter(|before| before.process == incident.process);
        Some(match &incident.what {
            IncidentKind::Checked { passed, stop } => {
                if *passed && !self.check_mattered(acts, incident.process, incident.at) {
                    return None;
                }
                let stop = stop.map_or(String::new(), |stop| format!(" ({})", reading(stop)));
                let outcome = if *passed { "not reached yet" } else { "already passed" };
                (EventKind::Checked, Tone::Plain, format!("{name} checks its stop time{stop}: {outcome}"))
            }
            IncidentKind::RenewalFailed { server, why } => {
                if earlier()
                    .next()
                    .is_some_and(|before| matches!(before.what, IncidentKind::RenewalFailed { .. }))
                {
                    return None;
                }
                let server = self.name(*server);
                let text = format!("{name} cannot renew via {server}: {why}");
                (EventKind::RenewalFailed, Tone::Fault, text)
            }
            IncidentKind::RenewedForOther { holder } => {
                let last = earlier().find(|before| {
                    !matches!(before.what, IncidentKind::Checked { .. } | IncidentKind::Read { .. })
                });
                if last.is_some_and(|last| last.what == incident.what) {
                    return None;
                }
                let other = document::text::possessive(self.name(*holder));
                let text = format!("{name} renews {other} lease, and takes it for its own");
                (EventKind::Renewed, Tone::Bad, text)
            }
            IncidentKind::PlaceLost { starts_again } => {
                let next = if *starts_again { "starts again" } else { "waits on without a key" };
                let text = format!("{name} has lost its lease while it waited, and {next}");
                (EventKind::RenewalFailed, Tone::Fault, text)
            }
            IncidentKind::AcquiredAgain { lock, count } => {
                let releases = match count {
                    1 => "one release will free it".to_owned(),
                    _ => format!("it takes {count} releases to free it"),
                };
                (
                    EventKind::Acquired,
                    Tone::Plain,
                    format!("{name} acquires {} while it holds it: {releases}", self.lock_name(lock)),
                )
            }
            IncidentKind::AwaitsOwnLock { lock } => {
                let text = format!(
                    "{name} asks for {} while it holds it, and waits for itself",
                    self.lock_name(lock)
                );
                (EventKind::LockHeld, Tone::Fault, text)
            }
            IncidentKind::KeptLock { lock, count } => {
                let releases = plural((*count).into(), "more release", "more releases");
                let text = format!(
                    "{name} releases {}, but keeps it: it takes {releases} to free it",
                    self.lock_name(lock)
                );
                (EventKind::Released, Tone::Plain, text)
            }
            IncidentKind::GivesUp { lock } => {
                let lock = self.lock_name(lock);
                let text = format!(
                    "{name} gives up {lock}: its stop time has passed; it works on while it tries to release it"
                );
                (EventKind::GaveUp, Tone::Plain, text)
            }
            IncidentKind::ShutsDown { why } => {
                (EventKind::ShutsDown, Tone::Plain, format!("{name} shuts down: {}", stop_reason(*why)))
            }
            IncidentKind::Stopped { .. }
                if incident.what.is_skip() && self.topology.scheduled.contains(&incident.process) =>
            {
                let is_end = |other: &&Incident| other.process == incident.process && other.what.ends_pass();
                if earlier().find(is_end).is_some_and(|before| before.what.is_skip()) {
                    return None;
                }
                let skips =
                    facts.incidents[index..].iter().filter(is_end).take_while(|end| end.what.is_skip());
                let runs = plural(skips.count() as u64, "run", "runs in a row");
                (EventKind::Stopped, Tone::Plain, format!("{name} skips {runs}: the lock is taken"))
            }
            IncidentKind::Stopped { why } => {
                (EventKind::Stopped, Tone::Plain, format!("{name} stops: {}", stop_reason(*why)))
            }
            IncidentKind::Restarts { why } => {
                let is_renamed = *why != StopCause::Worker(StopReason::Prefetched)
                    && self.worker(incident.process).is_some_and(Worker::has_new_identity);
                let how = if is_renamed { " with a new identity" } else { "" };
                (
                    EventKind::Restarted,
                    Tone::Plain,
                    format!("{name} restarts its program{how}: {}", stop_reason(*why)),
                )
            }
            IncidentKind::HeldBack { why } => {
                if earlier().next().is_some_and(|before| before.what == incident.what) {
                    return None;
                }
                (EventKind::Postponed, Tone::Good, format!("{name} holds back: {}", postpone_reason(*why)))
            }
            IncidentKind::Woken { .. } => (
                EventKind::Notified,
                Tone::Plain,
                format!("{name} wakes: {}", self.scenario.lock.kind().phrases.told),
            ),
            IncidentKind::Read { from, stale: true } => {
                let from = self.name(*from);
                let text = format!(
                    "stale read: {from} answers {name} with an older value than one already acknowledged"
                );
                (EventKind::StaleRead, Tone::Bad, text)
            }
            IncidentKind::Restored | IncidentKind::Restarted => {
                let source = if incident.what == IncidentKind::Restored { " from the backup" } else { "" };
                let mut faults = facts.in_force(incident.process, incident.at, self.topology);
                let is_paused =
                    faults.any(|fault| matches!(fault.kind, FaultKind::Pause | FaultKind::Suspend));
                let state = if is_paused { ", but is still paused" } else { "" };
                (EventKind::Started, Tone::Fault, format!("{name} restarts{source}{state}"))
            }
            IncidentKind::Woke => (EventKind::Resumed, Tone::Fault, format!("{name} resumes")),
            IncidentKind::Starts { left_out: left_out @ 1.., .. } => {
                let starts = plural((*left_out).into(), "start", "starts");
                let text =
                    format!("{name} starts on schedule, after leaving out {starts} during its previous run");
                (EventKind::Started, Tone::Plain, text)
            }
            IncidentKind::Finished
            | IncidentKind::Starts { .. }
            | IncidentKind::Read { stale: false, .. }
            | IncidentKind::LockHeld { .. }
            | IncidentKind::Replayed { .. }
            | IncidentKind::PutOff { .. }
            | IncidentKind::RowLocked { .. }
            | IncidentKind::RowAwaited { .. }
            | IncidentKind::RolledBack { .. }
            | IncidentKind::RecoveredEntry { .. }
            | IncidentKind::AcceptedAlone { .. } => return None,
        })
    }

    /// Returns true if the act that relied on a passed check was the first stale one of its kind, or
    /// if the process was stopped in between.
    fn check_mattered(&self, acts: &WorkerActions, process: ProcessId, at: SimTime) -> bool {
        let next_check = next(acts.checks.get(&process), |check| *check > at);
        let Some((acted, is_first_stale)) = next(acts.writes.get(&process), |(sent, _)| *sent >= at) else {
            return false;
        };
        next_check.is_none_or(|next_check| acted <= next_check)
            && (is_first_stale || self.was_stopped(process, at, acted))
    }
}

/// Instants at which each worker checked its stop time and sent its writes, in order.
struct WorkerActions {
    checks: Map<ProcessId, Vec<SimTime>>,
    /// With each write, true if it is the first stale one of this worker under its grant that the
    /// store accepted, or the first that the store rejected.
    writes: Map<ProcessId, Vec<(SimTime, bool)>>,
}

impl WorkerActions {
    fn of(facts: &Facts) -> Self {
        let (mut checks, mut writes): (Map<_, Vec<SimTime>>, Map<_, Vec<_>>) = (Map::new(), Map::new());
        let mut stale = Map::new();
        for incident in &facts.incidents {
            if matches!(incident.what, IncidentKind::Checked { .. }) {
                checks.entry(incident.process).or_default().push(incident.at);
            }
        }
        for write in &facts.writes {
            let is_first_stale =
                write.stale && stale.insert((write.worker, write.under, write.accepted), ()).is_none();
            writes.entry(write.worker).or_default().push((write.sent, is_first_stale));
        }
        // Stores do not decide in the order in which workers send.
        for (_, sent) in &mut writes {
            kernel::order::by_key(sent, |(at, _)| *at);
        }
        Self { checks, writes }
    }
}

/// Returns the first entry of a sorted list for which `is_later` is true.
fn next<T: Copy>(instants: Option<&Vec<T>>, is_later: impl Fn(&T) -> bool) -> Option<T> {
    let instants = instants?;
    instants.get(instants.partition_point(|at| !is_later(at))).copied()
}
