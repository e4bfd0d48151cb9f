//! The result of the search for a figure, as a line of a data sheet and as a claim.

use document::model::Client;
use document::{Path, WorkerKey};

use super::experiment::{Experiment, Stop};
use super::worst_case::WorstCase;
use super::{Figure, FigureGroup, Limit, Tolerance};
use crate::kit::claim::{
    AddedFault, Basis, Claim, Condition, Extent, LeftOut, Scope, Statement, Varied, Witness,
};
use crate::kit::outcome::Failure;
use crate::kit::timed_fault::span;

impl Experiment {
    /// Returns true if the takeover follows the close of the crashed holder's connection, and waits for no lease.
    fn crash_frees_lock(&self) -> bool {
        self.figure == Figure::TakeoverCrash && self.configuration.scenario.lock.connection().is_some()
    }

    fn conditions(&self) -> Vec<Condition> {
        let Self { configuration, figure, .. } = self;
        let is_on_server = configuration.is_on_server(&configuration.holder);
        let is_of_network = matches!(figure, Figure::OutageRefused | Figure::OutageSilent | Figure::Latency);
        let all = [
            (is_on_server && figure.group() == FigureGroup::Takeover, Condition::ServerCrashes),
            (is_on_server && is_of_network, Condition::BetweenServers),
            (*figure == Figure::TakeoverStop || self.crash_frees_lock(), Condition::GrantIsKnown),
        ];
        all.into_iter().filter_map(|(applies, condition)| applies.then_some(condition)).collect()
    }
}

impl WorstCase {
    /// Returns the intermediate or final result.
    pub(super) fn result(&self) -> Tolerance {
        let (experiment, (limit, is_proven)) = (&self.experiment, self.limit());
        let has_value = matches!(limit, Limit::At(_) | Limit::Beyond(_));
        let (worst, times) = (self.worst.filter(|_| has_value), self.times.filter(|_| has_value));
        let is_takeover = experiment.figure.group() == FigureGroup::Takeover;
        let (longest, shortest) = times.unzip();
        let is_extended = longest.is_some_and(|longest| longest.is_extended);
        let mut tolerance = Tolerance {
            figure: experiment.figure,
            limit,
            proven: is_proven && experiment.is_argued,
            is_final: self.end.is_some(),
            shortest: shortest.filter(|_| is_takeover && matches!(limit, Limit::At(_))),
            run: worst.and_then(|worst| experiment.document(&worst, is_extended).ok()),
            shown: longest.map(|run| run.time).or(worst.map(|run| span(run.size))).map(Extent::Time),
            assumes: self.is_decided_by_timeout(limit).then_some("renew.timeout"),
            claim: None,
            is_invalid: self.end == Some(Err(Stop::Invalid)),
            repeats_after: None,
        };
        tolerance.claim = self.claim(&tolerance);
        tolerance
    }

    /// Returns true if the model's default for the timeout of a request decides a limit.
    fn is_decided_by_timeout(&self, limit: Limit) -> bool {
        let Experiment { configuration, figure, .. } = &self.experiment;
        let (Figure::Latency, Limit::At(Extent::Time(limit))) = (figure, limit) else { return false };
        // A slower answer than the timeout counts as none. A request can wait for a second one.
        let (client, reached) = (configuration.client(), limit + configuration.round_trip().times(8));
        client.has_assumed_timeout() && limit <= client.timeout && reached >= client.timeout.scaled(1, 2)
    }

    fn claim(&self, tolerance: &Tolerance) -> Option<Claim> {
        let fault = match tolerance.figure {
            Figure::OutageRefused => AddedFault::OutageRefused,
            Figure::OutageSilent => AddedFault::OutageSilent,
            Figure::Latency => AddedFault::Latency,
            Figure::Pause => AddedFault::Pause,
            Figure::Job => AddedFault::Job,
            Figure::TakeoverCrash => AddedFault::Crash,
            Figure::TakeoverStop => AddedFault::Stop,
            Figure::TakeoverFailover => AddedFault::CrashAndFailover,
            Figure::Overlap => AddedFault::Partition,
            Figure::RiskPause | Figure::RiskClockJump | Figure::RiskDrift => return None,
        };
        let duration = self.experiment.claimed_duration();
        let scope = Scope { duration, ..Scope::of(Varied::Added(fault)) };
        let (scope, statement) = match (tolerance.figure.group(), tolerance.limit) {
            (FigureGroup::Takeover, _) => (scope, Statement::TakeoverWithin(tolerance.time()?)),
            (FigureGroup::Overlap, _) => (scope, Statement::OverlapWithin(tolerance.time()?)),
            (_, Limit::At(most) | Limit::Beyond(most)) => {
                (scope.up_to(most), Statement::Never(Failure::Lost))
            }
            _ => return None,
        };
        Some(Claim {
            witness: tolerance.run.clone().map(|run| Witness::Document(Box::new(run))),
            left_out: self.left_out(tolerance),
            conditions: self.experiment.conditions(),
            ..Claim::new(scope, statement, Basis::of(tolerance.proven, self.experiment.work.runs))
        })
    }

    fn left_out(&self, tolerance: &Tolerance) -> Vec<LeftOut> {
        let Experiment { configuration, figure, variants, restart_loses_lock, .. } = &self.experiment;
        let (client, figure, group) = (configuration.client(), *figure, figure.group());
        let candidate = Client::of(&configuration.scenario, &configuration.candidate);
        let is_outage = matches!(figure, Figure::OutageRefused | Figure::OutageSilent);
        let times_out = matches!(figure, Figure::OutageSilent | Figure::Pause) || tolerance.assumes.is_some();
        let can_reject = configuration.scenario.store.iter().any(|store| !store.checks_nothing());
        let is_limited = client.renews && client.renew.max_duration.is_some() && figure != Figure::Job;
        let lacks_own_runs = variants.is_some() && self.experiment.own_rounds() == 0;
        let assumed = |key: &str| LeftOut::Assumed(key.to_owned());
        let part = |key| LeftOut::Part(Path::worker(&configuration.holder.name, key));
        let all = [
            (is_outage, LeftOut::Restart { loses_lock: *restart_loses_lock }),
            (figure == Figure::OutageSilent && client.retransmit, LeftOut::TcpBackoff),
            (times_out && client.has_assumed_timeout(), assumed("renew.timeout")),
            (is_outage && client.has_assumed_retry(), assumed("renew.retry")),
            (group == FigureGroup::Takeover && candidate.has_assumed_poll(), assumed("wait")),
            (self.experiment.crash_frees_lock(), LeftOut::LostHost(configuration.free_after())),
            (figure == Figure::Pause && can_reject, LeftOut::RepeatedWrites),
            (configuration.loses_packets(), LeftOut::PacketLoss),
            (is_limited && !figure.is_waiting_time(), part(WorkerKey::RENEW_MAX_DURATION)),
            (lacks_own_runs, part(WorkerKey::PROGRAM)),
        ];
        let removed = self.experiment.unbounded_keys().into_iter().map(LeftOut::Part);
        all.into_iter().filter_map(|(applies, part)| applies.then_some(part)).chain(removed).collect()
    }
}
