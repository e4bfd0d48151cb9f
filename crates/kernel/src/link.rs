//! Network links. Each link has one direction, and its own delay, jitter and random numbers.

use std::cell::Cell;
use std::rc::Rc;

use crate::linear::LastEvent;
use crate::plan::HostId;
use crate::random::{Ratio, Stream};
use crate::{Delivery, FailureMode, FaultId, SimTime, Span};

/// Properties of the link from one host to another, while no fault affects it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct LinkSpec {
    /// Minimum delay of a message.
    pub delay: Span,
    /// Maximum additional delay, drawn for each message.
    pub jitter: Span,
    /// Probability that a message is lost.
    pub loss: Ratio,
    /// Probability that a message is duplicated.
    pub duplicate: Ratio,
}

impl Default for LinkSpec {
    fn default() -> Self {
        Self { delay: Span::ZERO, jitter: Span::ZERO, loss: Ratio::NEVER, duplicate: Ratio::NEVER }
    }
}

/// Effect of a fault on links.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Rule {
    Cut(FailureMode),
    Loss(Ratio),
    Delay(Span),
    Duplicate(Ratio),
}

#[derive(Clone, Debug)]
struct ActiveRule {
    fault: FaultId,
    rule: Rule,
    /// Kind of the affected messages. `None`: all.
    messages: Option<&'static str>,
    /// Affected links, each as sender and receiver.
    pairs: Rc<[(HostId, HostId)]>,
    /// End of the fault. `None`: it has no end.
    until: Option<SimTime>,
    /// True if a retransmission has been decided by that end.
    is_end_used: Cell<bool>,
}

impl ActiveRule {
    fn affects(&self, from: HostId, to: HostId, kind: Option<&'static str>) -> bool {
        self.pairs.contains(&(from, to)) && (self.messages.is_none() || self.messages == kind)
    }
}

/// First decision about a message that is sent.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Transit {
    /// The message arrives once. This is the common case.
    Plain { after: Span },
    /// The message can be lost, duplicated, delayed or refused; [`Links::delivery`] decides.
    Impaired { after: Span, count: u64 },
}

#[derive(Clone, Debug)]
pub(crate) struct Links {
    hosts: usize,
    seed: u64,
    /// Properties of each link, and its stream for the jitter, which is the only draw that most
    /// messages need.
    specs: Rc<[(LinkSpec, Stream)]>,
    /// Links that retransmit, each with the time after which the sender gives up a message.
    retransmissions: Rc<[(HostId, HostId, Span)]>,
    sent: Vec<u64>,
    /// Last event of each link.
    last_events: Vec<LastEvent>,
    active: Vec<ActiveRule>,
}

/// Separate random streams of a link, so that a change of one setting does not affect the draws for
/// another.
#[derive(Clone, Copy)]
enum Purpose {
    Jitter = 1,
    Loss = 2,
    Duplicate = 3,
    DuplicateJitter = 4,
    FaultLoss = 5,
    FaultDuplicate = 6,
}

impl Links {
    pub(crate) fn new(
        hosts: usize,
        seed: u64,
        all: LinkSpec,
        links: &[(HostId, HostId, LinkSpec)],
        retransmissions: &[(HostId, HostId, Span)],
    ) -> Self {
        let mut specs = vec![all; hosts * hosts];
        for &(from, to, spec) in links {
            specs[from.index() * hosts + to.index()] = spec;
        }
        let ids = || (0..hosts as u16).map(HostId);
        let jitters = ids().flat_map(|from| ids().map(move |to| stream(seed, from, to, Purpose::Jitter)));
        Self {
            hosts,
            seed,
            specs: specs.into_iter().zip(jitters).collect(),
            retransmissions: retransmissions.into(),
            sent: vec![0; hosts * hosts],
            last_events: vec![LastEvent::default(); hosts * hosts],
            active: Vec::new(),
        }
    }

    /// Records an event that uses a link.
    #[inline]
    pub(crate) fn used(&self, from: HostId, to: HostId, now: SimTime) {
        self.last_events[from.index() * self.hosts + to.index()].happens(now);
    }

    pub(crate) fn begin_fault(
        &mut self,
        fault: FaultId,
        rule: Rule,
        messages: Option<&'static str>,
        pairs: Rc<[(HostId, HostId)]>,
        until: Option<SimTime>,
    ) {
        self.active.push(ActiveRule { fault, rule, messages, pairs, until, is_end_used: Cell::new(false) });
    }

    /// Moves the end of a fault's rule, if it has one. Returns false and changes nothing if a retransmission depends on it.
    pub(crate) fn move_end(&mut self, fault: FaultId, until: SimTime) -> bool {
        let Some(active) = self.active.iter_mut().find(|active| active.fault == fault) else { return true };
        if !active.is_end_used.get() {
            active.until = Some(until);
        }
        !active.is_end_used.get()
    }

    pub(crate) fn end_fault(&mut self, fault: FaultId) {
        self.active.retain(|active| active.fault != fault);
    }

    fn stream(&self, from: HostId, to: HostId, purpose: Purpose) -> Stream {
        stream(self.seed, from, to, purpose)
    }

    /// Sends one message. Messages within a host do not use the network.
    #[inline]
    pub(crate) fn send(&mut self, from: HostId, to: HostId) -> Transit {
        if from == to {
            return Transit::Plain { after: Span::ZERO };
        }
        let link = from.index() * self.hosts + to.index();
        let (spec, jitter) = &self.specs[link];
        let count = self.sent[link];
        self.sent[link] += 1;
        let mut after = spec.delay;
        if spec.jitter > Span::ZERO {
            after += jitter.span(count, spec.jitter);
        }
        if spec.loss.times == 0 && spec.duplicate.times == 0 && self.active.is_empty() {
            Transit::Plain { after }
        } else {
            Transit::Impaired { after, count }
        }
    }

    /// Returns the longest delay of a link that delivers each message once. `None` also if its delay or its last event has another
    /// slope than messages that are sent at `at`.
    pub(crate) fn reliable_delay(&self, from: HostId, to: HostId, at: SimTime) -> Option<Span> {
        let link = from.index() * self.hosts + to.index();
        let (spec, _) = &self.specs[link];
        let is_reliable = spec.loss.times == 0
            && spec.duplicate.times == 0
            && !self.active.iter().any(|active| active.pairs.contains(&(from, to)));
        let is_steady =
            !spec.delay.is_varied() && !spec.jitter.is_varied() && self.last_events[link].moves_with(at);
        (from != to && is_reliable && is_steady).then(|| spec.delay + spec.jitter)
    }

    /// Counts messages that are not simulated, so that later ones get their own draws.
    pub(crate) fn count_unsent(&mut self, from: HostId, to: HostId, count: u64) {
        self.sent[from.index() * self.hosts + to.index()] += count;
    }

    /// Decides the delivery of message number `count` of this kind, sent at `now` with a delay of `after`.
    /// Partitions are checked first, and the earliest one counts. Then losses are drawn; of several
    /// faults on a link, the highest probability counts. Delays add up.
    #[cold]
    pub(crate) fn delivery(
        &self,
        from: HostId,
        to: HostId,
        (count, kind): (u64, Option<&'static str>),
        mut after: Span,
        now: SimTime,
    ) -> Delivery {
        let spec = self.specs[from.index() * self.hosts + to.index()].0;
        let (mut is_lost, mut is_duplicated) = (false, false);
        if spec.loss.times > 0 {
            is_lost = self.stream(from, to, Purpose::Loss).hits(count, spec.loss);
        }
        if spec.duplicate.times > 0 {
            is_duplicated = self.stream(from, to, Purpose::Duplicate).hits(count, spec.duplicate);
        }
        let mut cut = None;
        for active in self.active.iter().filter(|active| active.affects(from, to, kind)) {
            match active.rule {
                Rule::Cut(mode) => cut = cut.or(Some(mode)),
                Rule::Loss(ratio) => is_lost |= self.stream(from, to, Purpose::FaultLoss).hits(count, ratio),
                Rule::Delay(extra) => after += extra,
                Rule::Duplicate(ratio) => {
                    is_duplicated |= self.stream(from, to, Purpose::FaultDuplicate).hits(count, ratio);
                }
            }
        }
        let mut leaves = now;
        match cut {
            Some(FailureMode::Silent) => match self.retransmitted_at(from, to, kind, now) {
                Some(at) => leaves = at,
                None => return Delivery::Cut,
            },
            Some(FailureMode::Refused) => {
                return Delivery::Refused(now + spec.delay + self.return_delay(from, to));
            }
            None => {}
        }
        if is_lost {
            return Delivery::Lost;
        }
        let at = leaves + after;
        if !is_duplicated {
            return Delivery::Arrives(at);
        }
        // A duplicate is late by at least the link's delay, so that it is recognizable as a
        // duplicate.
        let late = spec.delay + self.stream(from, to, Purpose::DuplicateJitter).span(count, spec.jitter);
        Delivery::ArrivesTwice(at, at + late)
    }

    /// Returns the end of the partitions that a message meets now, if the sender still retransmits it then.
    fn retransmitted_at(
        &self,
        from: HostId,
        to: HostId,
        kind: Option<&'static str>,
        now: SimTime,
    ) -> Option<SimTime> {
        let (_, _, limit) = self.retransmissions.iter().rfind(|link| (link.0, link.1) == (from, to))?;
        self.healed_at(from, to, kind, now).filter(|at| *at < now + *limit)
    }

    /// Returns the end of the partitions that a message meets now, or `now` if there are none. A partition that refuses
    /// messages or selects a kind of them is final.
    pub(crate) fn healed_at(
        &self,
        from: HostId,
        to: HostId,
        kind: Option<&'static str>,
        now: SimTime,
    ) -> Option<SimTime> {
        let mut at = now;
        for active in self.active.iter().filter(|active| active.affects(from, to, kind)) {
            match (active.rule, active.messages) {
                (Rule::Cut(FailureMode::Silent), None) => {
                    active.is_end_used.set(true);
                    at = at.max(active.until?);
                }
                (Rule::Cut(_), _) => return None,
                (Rule::Loss(_) | Rule::Delay(_) | Rule::Duplicate(_), _) => {}
            }
        }
        Some(at)
    }

    /// Returns the delay of a host's refusal. The network stack sends refusals, and they are never
    /// lost.
    pub(crate) fn return_delay(&self, from: HostId, to: HostId) -> Span {
        if from == to { Span::ZERO } else { self.specs[to.index() * self.hosts + from.index()].0.delay }
    }

    /// Reports if anything can arrive at all. A network stack repeats lost packets, so only a
    /// partition or a loss of 100% prevents a delivery.
    #[cold]
    pub(crate) fn can_deliver(&self, from: HostId, to: HostId) -> bool {
        let always = |ratio: Ratio| ratio.times > 0 && ratio.times >= ratio.of;
        let loses = |active: &ActiveRule| {
            active.messages.is_none() && matches!(active.rule, Rule::Loss(ratio) if always(ratio))
        };
        from == to
            || !(self.is_cut(from, to)
                || always(self.specs[from.index() * self.hosts + to.index()].0.loss)
                || self.active.iter().any(|active| loses(active) && active.pairs.contains(&(from, to))))
    }

    /// Returns the time until everything sent earlier has arrived, given the current delays.
    #[cold]
    pub(crate) fn flush_time(&self, from: HostId, to: HostId) -> Span {
        if from == to {
            return Span::ZERO;
        }
        let spec = self.specs[from.index() * self.hosts + to.index()].0;
        let mut after = spec.delay + spec.jitter;
        for active in self.active.iter().filter(|active| active.pairs.contains(&(from, to))) {
            if let Rule::Delay(extra) = active.rule {
                after += extra;
            }
        }
        after
    }

    /// Reports if a partition drops everything that is sent now.
    pub(crate) fn is_cut(&self, from: HostId, to: HostId) -> bool {
        let cuts = |active: &ActiveRule| matches!(active.rule, Rule::Cut(_)) && active.messages.is_none();
        self.active.iter().any(|active| cuts(active) && active.pairs.contains(&(from, to)))
    }
}

/// Derives the stream from the two hosts alone, so that an additional host does not change the
/// draws of existing links.
fn stream(seed: u64, from: HostId, to: HostId, purpose: Purpose) -> Stream {
    Stream::new(seed, purpose as u64, u64::from(from.0) << 16 | u64::from(to.0))
}

/// Returns the links between two sets of hosts.
pub(crate) fn pairs(from: &[HostId], to: &[HostId], both_ways: bool) -> Rc<[(HostId, HostId)]> {
    let mut pairs = Vec::new();
    for &a in from {
        for &b in to {
            let back = both_ways.then_some((b, a));
            for pair in [Some((a, b)), back].into_iter().flatten() {
                if a != b && !pairs.contains(&pair) {
                    pairs.push(pair);
                }
            }
        }
    }
    pairs.into()
}
