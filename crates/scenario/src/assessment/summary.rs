//! States the judgement in one short sentence, from the phrases of the full texts.

use document::model::{Availability, Data};
use document::text::{capitalised, possessive, rounded_length};
use kernel::Span;

use super::{Assessment, Assessor, Unsettled};
use crate::events::phrases::plural;
use crate::facts::Write;

impl Assessor<'_> {
    /// Returns the most important result, and a failure of availability that is not that result.
    pub(crate) fn summary(&self) -> (String, Option<String>) {
        let assessment = self.assessment();
        let availability = self.availability_lead(assessment.availability).map(|lead| lead + ".");
        match availability {
            Some(availability) if self.leads_with_availability(assessment) => (availability, None),
            // The loss of a lock is already a step of the outcome.
            _ => {
                let is_failure = assessment.availability >= Availability::Stuck;
                (self.data_lead(assessment) + ".", availability.filter(|_| is_failure))
            }
        }
    }

    fn data_lead(&self, assessment: Assessment) -> String {
        let (verdict, writes) = (self.verdict, &self.activity.facts.writes);
        let stale = |is_it: fn(&Write) -> bool| writes.iter().find(|write| write.stale && is_it(write));
        let whose = |write: &Write| {
            format!("{} stale {}", possessive(self.name(write.worker)), write.kind.noun("write"))
        };
        if verdict.duplicates > 0 {
            return self.twice();
        }
        if let Some(write) = stale(|write| write.corrupting) {
            return match self.activity.facts.overwritten_by(write) {
                Some(lost) => format!(
                    "{} overwrote {} data with a stale write",
                    self.name(write.worker),
                    possessive(self.name(lost.worker))
                ),
                None => format!("{} changed the data after the next holder had used it", whose(write)),
            };
        }
        if let Some(damage) = self.unlocked_writes().or_else(|| self.lost_writes()) {
            return damage;
        }
        match assessment.data {
            _ if !assessment.is_unsafe && assessment.unsettled.is_some_and(Unsettled::is_lasting) => {
                return "No damage in this run, but the message could be delivered again".to_owned();
            }
            Data::NotModelled if assessment.is_unsafe => return self.unjudged_work(),
            Data::Open => return "No damage so far, but the run ends too early".to_owned(),
            _ => {}
        }
        if let Some(write) = stale(|write| write.accepted) {
            return format!("{} was accepted, but overwrote nothing", whose(write));
        }
        if let Some(anomaly) = self.anomalies().first() {
            return capitalised(anomaly);
        }
        match (stale(|_| true), self.stale_replay(), self.unchecked_store()) {
            _ if assessment.data == Data::NotModelled => self.lead_without_store(assessment),
            (Some(write), ..) if verdict.stale_rejected == 1 => {
                format!("The store rejected {}", whose(write))
            }
            (Some(_), ..) => format!(
                "The store rejected {}",
                plural(verdict.stale_rejected, "stale write", "stale writes")
            ),
            (None, Some(replay), _) => {
                format!("{} stale write had no effect", possessive(self.name(replay.process)))
            }
            (None, None, Some(store)) => format!("No stale write was sent, but {store} would accept one"),
            (None, None, None) => "No stale write was sent, and the data is intact".to_owned(),
        }
    }

    fn lead_without_store(&self, assessment: Assessment) -> String {
        match self.verdict.overlap {
            _ if assessment.unsettled.is_some() => {
                "No two workers worked at once so far, but the run ends too early".to_owned()
            }
            overlap if overlap == Span::ZERO => "No two workers worked at once".to_owned(),
            overlap => {
                format!("For {}, two workers believed that they held the lock", rounded_length(overlap))
            }
        }
    }

    fn availability_lead(&self, availability: Availability) -> Option<String> {
        match availability {
            Availability::Ok => None,
            Availability::Lost => self.first_loss().map(|(lead, _)| lead.to_string()),
            Availability::Stuck => self.longest().map(|idle| {
                let deadlock = if self.blocked(idle).is_deadlock() { ": a deadlock" } else { "" };
                self.idle_lead(idle) + deadlock
            }),
            Availability::NoProgress => Some(self.no_progress().0),
        }
    }
}
