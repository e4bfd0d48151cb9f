//! Gives the steps the readings of the clocks that decided them.

use judge::facts::{Ending, FaultTarget, Loss, StopCause};
use judge::verdict::LostBy;
use kernel::HostId;

use super::{Event, Fact, Rank, Steps};
use crate::explainer::Explainer;
use crate::readings::Reading;

impl Steps<'_> {
    /// Adds the readings of the wrong clocks that are steps. A check gets that of a correct clock too, for comparison.
    pub(super) fn readings(&mut self) {
        let (explainer, skewed) = (self.explainer, self.skewed_hosts());
        if skewed.is_empty() {
            return;
        }
        for step in self.all.iter_mut().filter(|step| step.rank != Rank::Unlisted) {
            let fact = step.check.as_ref().unwrap_or(&step.fact);
            let Some(reading) = explainer.reading_for(fact) else { continue };
            let is_skewed =
                reading.is_wrong() && skewed.contains(&explainer.topology.host_of(reading.process));
            if is_skewed || matches!(fact.event, Event::Checked { .. }) {
                step.reading = Some(reading);
            }
        }
    }

    fn skewed_hosts(&self) -> Vec<HostId> {
        let topology = self.explainer.topology;
        let mut hosts = Vec::new();
        for step in &self.all {
            match &step.fact.event {
                Event::WrongClock(_) => hosts.push(topology.host_of(step.fact.process)),
                Event::Faults(blocks) => hosts.extend(blocks.iter().filter_map(|block| match block.target {
                    FaultTarget::Host(host) if topology.fault(block.fault).is_skew() => Some(host),
                    _ => None,
                })),
                _ => {}
            }
        }
        hosts
    }
}

impl Explainer<'_> {
    fn reading_for(&self, fact: &Fact<'_>) -> Option<Reading> {
        if matches!(fact.event, Event::LeaderLeaseValid) {
            return self.reading(fact.process, fact.at, false);
        }
        if Some(fact.process) != self.subject.worker {
            return None;
        }
        match fact.event {
            Event::LeaseEnded(Ending::Expired) | Event::MinimumOver { .. } | Event::Replaced { .. } => {
                self.reading_at_end().filter(|reading| reading.at == fact.at)
            }
            Event::Checked { passed: true, was_lost: true } if self.time_left(fact.at).is_some() => {
                self.reading_of_holder(fact.at)
            }
            Event::CheckFailed | Event::StoppedInTime(StopCause::STOP_TIME) => {
                self.reading_of_holder(fact.at)
            }
            Event::Lost(hold) if matches!(hold.lost, Some((_, LostBy::Holder(Loss::StopTime)))) => {
                // A clock that is behind can delay a loss, but does not bring it about.
                let reading = self.reading_of_holder(fact.at)?;
                (reading.error() > 0 || self.is_late_work()).then_some(reading)
            }
            _ => None,
        }
    }
}
