//! Events about grants, renewals, new leaders, the ends of leases and the holders' beliefs.

use document::LockKey;
use document::model::{Anchor, Client, EventKind, Kind, Worker};
use document::text::{possessive, token};
use judge::facts::{Belief, Deadline, DeadlineBy, Ending, IncidentKind, LeaderTerm, Lease, Loss, Stop};
use judge::verdict::regressions;
use kernel::{Map, ProcessId, SimTime, Span};
use locks::Phrases;

use super::{EventWriter, Tone};
use crate::words::phrases::{deleter, instant, length, loss_in_words, reading, restart_extra};

/// Delay from which on an event names both the time of a grant and the time at which the worker
/// learned of it, or both a deadline and the time at which the service acted on it.
const NOTICEABLE: Span = Span::from_millis(100);

impl EventWriter<'_> {
    pub(super) fn worker(&self, process: ProcessId) -> Option<&Worker> {
        self.scenario.worker.iter().find(|worker| worker.name == self.name(process))
    }

    /// Returns the stop time of the holder after a renewal, as the end of a sentence. If the answer
    /// was lost, that is the previous stop time.
    fn stop_text(&self, lease: &Lease, deadline: &Deadline) -> String {
        let beliefs = lease.beliefs.iter().map(|&place| &self.facts.beliefs[place]);
        // Each belief's stop times are sorted by the time at which they were set.
        let mut stops = beliefs.filter_map(|belief| {
            let next = belief.stops.partition_point(|stop| stop.set < deadline.set);
            let answer = belief.stops.get(next).filter(|stop| stop.sent <= deadline.set);
            answer.or_else(|| belief.stops.get(next.checked_sub(1)?))
        });
        let stop = stops.next().filter(|stop| stop.at < SimTime::NEVER);
        match stop {
            Some(stop) if stop.on_wall => {
                format!(", stop time {} on its wall clock", reading(stop.reading))
            }
            Some(stop) => format!(", stop time {}", reading(stop.reading)),
            None => String::new(),
        }
    }

    pub(super) fn grants(&mut self) {
        let facts = self.facts;
        let mut regressions = regressions(facts, self.topology).peekable();
        for lease in &facts.leases {
            if facts.is_prefetched(lease) {
                self.prefetched(lease);
                continue;
            }
            let before = regressions.next_if(|(_, lower)| lower.record == lease.record);
            let before = before.and_then(|(higher, _)| higher.token);
            // The worker crashed or gave up before the answer came, or too few copies confirmed the
            // grant.
            let is_taken_up = !lease.beliefs.is_empty();
            let (worker, lock) = (self.name(lease.worker), self.lock_name(&lease.lock));
            let token = token(lease.token);
            let learned = lease.beliefs.first().map_or(lease.granted, |&first| facts.beliefs[first].from);
            let mut text = if is_taken_up && self.scenario.lock.is_queue() {
                format!("{worker} receives {lock} (delivery {})", self.delivery(lease))
            } else if learned.since(lease.granted) >= NOTICEABLE {
                format!("{worker} acquires {lock} ({token}, granted at {})", instant(lease.granted))
            } else if is_taken_up {
                format!("{worker} acquires {lock} ({token})")
            } else {
                format!("{worker} is granted {lock} ({token}) but never holds it")
            };
            if let Some(first) = lease.deadlines.first() {
                let stop = self.stop_text(lease, first);
                text = format!("{text}; lease until {}{stop}", instant(first.until));
            }
            if let Some(before) = before {
                let earlier = match lease.token {
                    Some(token) if token < before => format!("the higher token {before}"),
                    Some(_) | None => "this token".into(),
                };
                text = format!("{text}; {earlier} was issued before");
            }
            let tone = if before.is_some() { Tone::Bad } else { Tone::Plain };
            let record = facts.acquired_in(lease);
            self.add_event(learned, lease.worker, EventKind::Acquired, tone, record, text);
        }
    }

    /// Returns the index of the last renewal without which a waiting worker would have acquired the
    /// lock earlier.
    fn kept_alive(&self, lease: &Lease) -> Option<usize> {
        let ended = lease.ended.map_or(self.end, |(at, _)| at);
        let is_wanted = |at: SimTime| {
            self.facts.lock_waits.iter().any(|wait| {
                wait.lock == lease.lock
                    && wait.worker != lease.worker
                    && wait.from < at
                    && wait.until.is_none_or(|until| until > at)
            })
        };
        (1..lease.deadlines.len()).rev().find(|&index| {
            let expiry = lease.deadlines[index - 1].until;
            let next = lease.deadlines.get(index + 1).map_or(ended, |next| next.set);
            expiry < next && is_wanted(expiry)
        })
    }

    /// Reports only the renewals that mattered: the last one of a lease, the last one via each
    /// leader, the first one after a failure, and the last one that kept the lock from a waiting
    /// worker.
    pub(super) fn renewals(&mut self) {
        let facts = self.facts;
        let mut failures: Map<ProcessId, Vec<SimTime>> = Map::new();
        let mut foreign = Map::new();
        for incident in &facts.incidents {
            match incident.what {
                IncidentKind::RenewalFailed { .. } => {
                    failures.entry(incident.process).or_default().push(incident.at)
                }
                IncidentKind::RenewedForOther { holder } => _ = foreign.insert((holder, incident.at), ()),
                _ => {}
            }
        }
        for lease in &facts.leases {
            let failures = failures.get(&lease.worker).map(Vec::as_slice).unwrap_or_default();
            let kept_alive = self.kept_alive(lease);
            for (index, deadline) in lease.deadlines.iter().enumerate() {
                if deadline.by != DeadlineBy::Renewal || foreign.contains_key(&(lease.worker, deadline.set)) {
                    continue;
                }
                let last_with_this_leader = match lease.deadlines.get(index + 1) {
                    Some(next) => next.server != deadline.server,
                    // A released lease did not need its last renewal.
                    None => !matches!(lease.ended, Some((_, Ending::Released)) | None),
                };
                let since = index.checked_sub(1).map_or(lease.granted, |before| lease.deadlines[before].set);
                let next_failure = failures.get(failures.partition_point(|at| *at < since));
                let after_failure = next_failure.is_some_and(|at| *at <= deadline.set);
                if last_with_this_leader || after_failure || kept_alive == Some(index) {
                    let text = self.renewal_text(lease, deadline);
                    let Deadline { set, record, .. } = *deadline;
                    self.add_event(set, lease.worker, EventKind::Renewed, Tone::Plain, record, text);
                }
            }
        }
    }

    fn renewal_text(&self, lease: &Lease, deadline: &Deadline) -> String {
        let (name, server, until) =
            (self.name(lease.worker), self.name(deadline.server), instant(deadline.until));
        let is_over = lease.beliefs.last().map(|last| &self.facts.beliefs[*last]).is_some_and(|belief| {
            belief.ended.is_some_and(|(_, how)| !matches!(how, Loss::Jeopardy | Loss::Expired))
                && belief.end_record < deadline.record
        });
        if lease.kept_since.is_some() && lease.deadlines.last() == Some(deadline) {
            format!(
                "{name} has finished, and keeps {} for its minimum time: until {until}",
                self.lock_name(&lease.lock)
            )
        } else if self.scenario.lock.is_queue() && deadline.until == deadline.set {
            format!("{name} has reached its limit for renewals, and ends its lease; its work goes on")
        } else if is_over {
            format!("{server} grants a renewal that {name} had sent earlier: lease until {until}")
        } else {
            format!("{name} renews via {server}: lease until {until}{}", self.stop_text(lease, deadline))
        }
    }

    pub(super) fn takeovers(&mut self) {
        let facts = self.facts;
        let mut restarts = self.restarts();
        let Phrases { leader: role, term: revision_name, .. } = self.scenario.lock.kind().phrases;
        for (place, &LeaderTerm { process, term, from, record, .. }) in facts.leader_terms.iter().enumerate()
        {
            if from > SimTime::ZERO {
                let name = self.name(process);
                let begins = format!("{name} becomes {role} of the lock service ({revision_name} {term})");
                let text = [vec![begins], restarts.remove(&place).unwrap_or_default()].concat().join("; ");
                self.add_event(from, process, EventKind::Leader, Tone::Plain, record, text);
            }
        }
        for &LeaderTerm { process, until, record, .. } in &facts.leader_terms {
            if let Some(until) = until.filter(|until| !self.was_stopped(process, *until, *until)) {
                let text = format!("{} is no longer {role} of the lock service", self.name(process));
                self.add_event(until, process, EventKind::LeaderLost, Tone::Plain, record, text);
            }
        }
    }

    /// Returns sentences about the leases that each new leader restarted, by index of the leader's
    /// term.
    fn restarts(&self) -> Map<usize, Vec<String>> {
        let facts = self.facts;
        let mut terms: Map<ProcessId, Vec<usize>> = Map::new();
        for (place, leader_term) in facts.leader_terms.iter().enumerate() {
            terms.entry(leader_term.process).or_default().push(place);
        }
        let mut restarts: Map<usize, Vec<String>> = Map::new();
        for lease in &facts.leases {
            let mut told = None;
            for deadline in &lease.deadlines {
                let how = match deadline.by {
                    DeadlineBy::NewLeader => "restarts at full length",
                    DeadlineBy::Checkpoint => "continues with the time left at the last checkpoint",
                    DeadlineBy::Added => "is extended by one heartbeat interval",
                    DeadlineBy::Date => "is unchanged",
                    DeadlineBy::Grant | DeadlineBy::Renewal => continue,
                };
                let Some(terms) = terms.get(&deadline.server) else { continue };
                let begun = terms.partition_point(|&place| facts.leader_terms[place].from <= deadline.set);
                let Some(&place) = begun.checked_sub(1).and_then(|last| terms.get(last)) else { continue };
                // Only the first deadline that a leader sets for a lease becomes a sentence.
                if told == Some(place)
                    || facts.leader_terms[place].until.is_some_and(|until| deadline.set > until)
                {
                    continue;
                }
                told = Some(place);
                let lease = possessive(self.name(lease.worker));
                let text = format!(
                    "{lease} lease {how}, until {}{}",
                    instant(deadline.until),
                    restart_extra(self.scenario)
                );
                restarts.entry(place).or_default().push(text);
            }
        }
        restarts
    }

    pub(super) fn endings(&mut self) {
        let facts = self.facts;
        let Kind { revision_name, phrases, .. } = self.scenario.lock.kind();
        for lease in &facts.leases {
            let Some((at, ending)) = lease.ended else { continue };
            let (lock, worker) = (self.lock_name(&lease.lock), self.name(lease.worker));
            let (kind, tone, text) = match ending {
                Ending::Expired if lease.kept_since.is_some() => (
                    EventKind::Expired,
                    Tone::Plain,
                    format!("{} minimum time is over: {lock} is free", possessive(worker)),
                ),
                Ending::Expired if self.scenario.lock.is_queue() => {
                    (EventKind::Expired, Tone::Fault, self.timeout_text(lease))
                }
                Ending::Released if self.scenario.lock.is_queue() => {
                    let verb = if facts.is_given_back(lease) { "returns" } else { "acknowledges" };
                    (EventKind::Released, Tone::Plain, format!("{worker} {verb} {lock}"))
                }
                // An expired DynamoDB item still belongs to its holder until another worker takes
                // over or the TTL deletes the item.
                Ending::Expired if self.scenario.lock.has_key(LockKey::DELETED_AFTER) => {
                    let text = format!(
                        "DynamoDB's TTL deletes {} item: epochs start at 1 again",
                        possessive(worker)
                    );
                    (EventKind::Expired, Tone::Fault, text)
                }
                Ending::Expired | Ending::HostFailed => {
                    // Some services number the end of a lease like any other change.
                    let does = lease.end_revision.map_or(String::new(), |revision| {
                        format!("{} ({revision_name} {revision}); ", phrases.on_expiry)
                    });
                    let comes_of_it = match facts.lock_delay(lease, self.scenario, self.topology) {
                        None => format!("{lock} is free"),
                        Some(delay) => {
                            let clock = if delay.is_skewed { " by the server's clock" } else { "" };
                            format!(
                                "{lock} stays blocked for {}{clock} (lock-delay)",
                                length(delay.requested)
                            )
                        }
                    };
                    let overdue = lease
                        .deadlines
                        .last()
                        .filter(|last| last.until < at && at.since(last.until) >= NOTICEABLE);
                    let due = overdue
                        .map_or(String::new(), |last| format!("; the deadline was {}", instant(last.until)));
                    let ends = if ending == Ending::Expired {
                        "lease expires"
                    } else {
                        "host fails its health check, and its session ends"
                    };
                    let text = format!("{} {ends}: {does}{comes_of_it}{due}", possessive(worker));
                    (EventKind::Expired, Tone::Fault, text)
                }
                Ending::Released => {
                    let does = lease.end_revision.map_or(String::new(), |revision| {
                        format!(": {} ({revision_name} {revision})", phrases.on_release)
                    });
                    let text = if lease.is_known_to_holder() {
                        format!("{worker} releases {lock}{does}")
                    } else {
                        format!("{} client releases the unused grant{does}", possessive(worker))
                    };
                    (EventKind::Released, Tone::Plain, text)
                }
                Ending::Replaced => {
                    let text = match self.successor(lease) {
                        Some(next) if next == worker => {
                            format!("{} old lease ends: it acquires {lock} again", possessive(worker))
                        }
                        Some(next) => format!("{worker} loses {lock}: {next} has taken over"),
                        None => format!("{worker} loses {lock}: another worker has taken over"),
                    };
                    (EventKind::Replaced, Tone::Fault, text)
                }
                Ending::Disconnected => {
                    let text = format!("{} connection is closed: {lock} is free", possessive(worker));
                    (EventKind::Disconnected, Tone::Fault, text)
                }
                Ending::Deleted(by) => {
                    let text = format!(
                        "{} deletes {}, which {worker} holds",
                        deleter(self.topology, by),
                        self.lock_name(&lease.lock)
                    );
                    (EventKind::Deleted, if by == ProcessId::NONE { Tone::Fault } else { Tone::Bad }, text)
                }
                Ending::Forgotten => {
                    let token = lease.token.map_or(String::new(), |token| format!(" (token {token})"));
                    let text = format!("the lock service has lost {} grant{token}", possessive(worker));
                    if lease.is_known_to_holder() {
                        (EventKind::Forgotten, Tone::Bad, text)
                    } else {
                        (EventKind::Forgotten, Tone::Plain, format!("{text}, which {worker} never received"))
                    }
                }
            };
            // A release is the holder's event; any other end is an event of the server that
            // recorded it.
            let process = match ending {
                Ending::Released => lease.worker,
                _ => lease.ended_by,
            };
            self.add_event(at, process, kind, tone, lease.end_record, text);
        }
    }

    /// Reports how beliefs ended, and holders that are safe again after jeopardy. Releases and
    /// crashes have their own events.
    pub(super) fn beliefs(&mut self) {
        let facts = self.facts;
        for (index, belief) in facts.beliefs.iter().enumerate() {
            let name = self.name(belief.worker);
            let of_lease = facts.lease_of(belief).map(|lease| lease.beliefs.as_slice()).unwrap_or_default();
            let before = of_lease[..of_lease.partition_point(|&place| place < index)].last();
            let before = before.map(|&place| &facts.beliefs[place]);
            if let Some((since, Loss::Jeopardy)) = before.and_then(|before| before.ended) {
                let after = length(belief.from.since(since));
                let lock = self.lock_name(&belief.lock);
                let text = format!("{name} is safe after {after} in jeopardy: it still holds {lock}");
                self.add_event(belief.from, belief.worker, EventKind::Safe, Tone::Plain, belief.record, text);
            } else if before.is_some_and(|before| before.worker == belief.worker) {
                let text = format!(
                    "{name} has {} again: its old grant is still valid",
                    self.lock_name(&belief.lock)
                );
                self.add_event(
                    belief.from,
                    belief.worker,
                    EventKind::Acquired,
                    Tone::Plain,
                    belief.record,
                    text,
                );
            }
            self.never_granted(belief);
            for stop in &belief.stops {
                self.put_off(belief, stop);
            }
            let Some((at, loss)) = belief.ended else { continue };
            let (name, lock) = (self.name(belief.worker), self.lock_name(&belief.lock));
            let text = match loss_in_words(self.scenario, loss) {
                Loss::Released | Loss::Crashed => continue,
                // The worker's reaction has its own event.
                Loss::StopTime if self.facts.incidents.iter().any(|incident| incident.gives_up(belief)) => {
                    continue;
                }
                Loss::StopTime => self.stopped_text(belief, at),
                Loss::Disconnected => format!("{name} gives up {lock}: its connection is closed"),
                Loss::LeaseGone => format!("{name} gives up {lock}: the service says its lease is gone"),
                Loss::WriteRefused => format!("{name} gives up {lock}: the store rejected its write"),
                Loss::Abandoned => format!("{name} does not release {lock}"),
                Loss::RenewalFailed => format!("{name} gives up {lock}: a renewal failed"),
                Loss::Jeopardy | Loss::Expired => self.jeopardy_text(belief),
            };
            self.add_event(at, belief.worker, EventKind::GaveUp, Tone::Plain, belief.end_record, text);
        }
    }

    /// Reports a holder whose lock the service never granted. Skipped if the service has granted
    /// this lock to no worker.
    fn never_granted(&mut self, belief: &Belief) {
        if belief.lease.is_some() || self.facts.newest_lease(&belief.lock, belief.from).is_none() {
            return;
        }
        let (name, lock) = (self.name(belief.worker), self.lock_name(&belief.lock));
        let token = token(belief.token);
        let text = format!("{name} assumes it holds {lock} ({token}); the service never granted it");
        self.add_event(belief.from, belief.worker, EventKind::AssumedHeld, Tone::Bad, belief.record, text);
    }

    /// Reports a late renewal attempt that restarts the renew deadline.
    fn put_off(&mut self, belief: &Belief, stop: &Stop) {
        let Some(late) = stop.put_off else { return };
        let (name, late, stops) = (self.name(belief.worker), length(late), reading(stop.reading));
        let anchor = self.worker(belief.worker).map(|worker| Client::of(self.scenario, worker).anchor);
        let text = if anchor == Some(Anchor::Failure) {
            format!(
                "{name} notices that it cannot renew, and counts its whole lease from now: stop time {stops}"
            )
        } else {
            format!("{name} starts to renew {late} late; its renew deadline restarts now: stop time {stops}")
        };
        self.add_event(stop.set, belief.worker, EventKind::LateRenewal, Tone::Plain, stop.record, text);
    }

    fn jeopardy_text(&self, belief: &Belief) -> String {
        let name = self.name(belief.worker);
        let at = belief.stops.last().map_or(String::new(), |stop| format!(" at {}", reading(stop.reading)));
        format!(
            "{name} is in jeopardy: by its own clock its lease expired{at}, and the service has \
             not confirmed a renewal; {name} pauses its work"
        )
    }

    fn stopped_text(&self, belief: &Belief, at: SimTime) -> String {
        let (name, lock) = (self.name(belief.worker), self.lock_name(&belief.lock));
        let Some(stop) = belief.stops.last() else { return format!("{name} gives up {lock}") };
        let reading = reading(stop.reading);
        let clock = if stop.on_wall { " on its wall clock" } else { "" };
        let late = self.facts.lease_of(belief).and_then(|lease| self.late_text(lease, at));
        format!(
            "{name} gives up {lock}: its stop time ({reading}{clock}) has passed{}",
            late.unwrap_or_default()
        )
    }

    /// Says how long ago a lease ended, for a holder that notices only now.
    fn late_text(&self, lease: &Lease, at: SimTime) -> Option<String> {
        // Message delays of a few milliseconds do not count as late.
        let (ended, how) = lease.ended.filter(|(ended, _)| *ended + Span::from_millis(10) <= at)?;
        let ago = length(at.since(ended));
        Some(match how {
            Ending::Expired => format!("; the lease expired {} ago", length(at.since(lease.expiry(ended)))),
            Ending::Replaced => {
                format!("; {} took over {ago} ago", self.successor(lease).unwrap_or("another worker"))
            }
            Ending::HostFailed => format!("; the health check ended its session {ago} ago"),
            Ending::Disconnected => format!("; its connection was closed {ago} ago"),
            Ending::Deleted(by) => format!("; {} deleted its lock {ago} ago", deleter(self.topology, by)),
            Ending::Forgotten => format!("; the service lost its grant {ago} ago"),
            Ending::Released => return None,
        })
    }

    /// Returns the worker whose grant replaced a lease.
    fn successor(&self, lease: &Lease) -> Option<&str> {
        let (ended, _) = lease.ended?;
        let leases = &self.facts.leases;
        let from = leases.partition_point(|next| next.granted < ended);
        let mut next = leases[from..].iter().take_while(|next| next.granted == ended);
        let next = next.find(|next| next.lock == lease.lock && next.record != lease.record)?;
        Some(self.name(next.worker))
    }
}
