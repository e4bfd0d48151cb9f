//! Completes the faults of an outage. The loss of a majority is a cause, but naming only that would say that the other
//! servers were up.

use document::model::FaultKind;
use judge::facts::{Block, hit_by};
use judge::world::topology::Group;
use kernel::SimTime;

use super::explainer::Explainer;

impl<'a> Explainer<'a> {
    /// Returns the other faults that stop or cut off further servers in the same way as one of the `named`, and at the same time.
    pub(crate) fn rest_of_outage(&self, named: &[&'a Block]) -> Vec<&'a Block> {
        let hit = |block: &Block, of_service: bool| -> Vec<_> {
            let members = hit_by(block, self.topology)
                .filter(|member| (member.group == Group::LockService) == of_service);
            members.map(|member| member.process).collect()
        };
        let period = |block: &Block| {
            let interval = self.interval(block);
            interval.from..interval.until.unwrap_or(SimTime::NEVER)
        };
        let is_alike = |one: &Block, other: &Block| {
            let (kind, first, second) = (self.kind(one), period(one), period(other));
            kind == self.kind(other)
                && (kind.stops_processes() || kind == FaultKind::Partition)
                && first.start < second.end
                && second.start < first.end
                && !hit(one, true).is_empty()
                && hit(one, false) == hit(other, false)
        };
        let hits_further_server = |other: &Block| {
            hit(other, true).into_iter().any(|server| named.iter().all(|one| !self.affects(one, server)))
        };
        let others =
            self.facts.blocks.iter().filter(|other| other.from <= self.subject.at && !named.contains(other));
        others
            .filter(|other| named.iter().any(|one| is_alike(one, other)) && hits_further_server(other))
            .collect()
    }
}
