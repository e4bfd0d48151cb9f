//! The law of waits: the parts have no gaps, add up to the headline's number, and each holds throughout its interval.

use actors::types::Msg;
use document::model::{FaultKind, Shape};
use document::text::rounded_length;
use fencepost_tests::explained::text_of;
use kernel::{InputKind, ProcessId, RecordKind, SimTime, Span};
use scenario::facts::{Deadline, DeadlineBy, IncidentKind, Lease, Loss};
use scenario::{Group, Move, Run, WaitPart, simulate};

use super::drops::{Dropped, aimed_drops, drops};
use crate::assessment::laws::DOCUMENTS;
use crate::sampling::sample;

const UNKNOWN: &str = "shows no reason";
/// Time that a service can take to record an expiry, and a client for an ordinary request.
const MOMENT: Span = Span::from_millis(100);

/// An instant of a part.
struct Moment<'a> {
    run: &'a Run,
    part: &'a WaitPart,
    at: SimTime,
}

impl Moment<'_> {
    fn is_in(&self, from: SimTime, until: Option<SimTime>) -> bool {
        from <= self.at && until.is_none_or(|until| self.at < until)
    }

    fn has_fault(&self, process: ProcessId, is_it: fn(FaultKind) -> bool) -> bool {
        self.run.facts.blocks.iter().any(|block| {
            is_it(self.run.topology.faults[usize::from(block.fault.0)].kind)
                && block.affects(process, self.run.topology.host_of(process))
                && self.is_in(block.from, block.until)
        })
    }

    fn has_lease(&self, worker: ProcessId, holds: impl Fn(&Lease, Option<&Deadline>) -> bool) -> bool {
        self.run.facts.leases.iter().any(|lease| {
            lease.worker == worker
                && self.is_in(lease.granted, lease.ended.map(|(at, _)| at))
                && holds(lease, lease.deadlines.iter().rfind(|deadline| deadline.set <= self.at))
        })
    }

    fn runs_by(&self, worker: ProcessId, is_it: fn(DeadlineBy) -> bool) -> bool {
        self.has_lease(worker, |_, deadline| {
            deadline.is_some_and(|one| self.at < one.until + MOMENT && is_it(one.by))
        })
    }

    fn has_ended(&self, worker: ProcessId, is_it: fn(Loss) -> bool) -> bool {
        self.has_lease(worker, |lease, _| {
            let mut ends = lease.beliefs.iter().filter_map(|index| self.run.facts.beliefs[*index].ended);
            ends.any(|(at, why)| at <= self.at && is_it(why))
        })
    }

    fn had(&self, process: ProcessId, is_it: fn(&IncidentKind) -> bool) -> bool {
        self.run
            .facts
            .incidents
            .iter()
            .any(|one| one.process == process && one.at <= self.at && is_it(&one.what))
    }

    fn asks(&self, worker: ProcessId) -> bool {
        self.run
            .facts
            .lock_waits
            .iter()
            .any(|wait| wait.worker == worker && self.is_in(wait.from, wait.until))
    }

    fn client(&self, worker: ProcessId) -> ProcessId {
        self.run.topology.sidecar_of(worker).unwrap_or(worker)
    }

    /// Returns true if the worker is told that the lock is taken, and asks again within the part.
    fn polls_in_vain(&self, worker: ProcessId) -> bool {
        let is_inside = |at| self.part.from + MOMENT < at && at + MOMENT.times(5) < self.part.until;
        self.run.trace.records().iter().any(|record| {
            matches!(&record.what, RecordKind::Sent { to, msg: Msg::Lock(msg), .. } if *to == self.client(worker) && msg.is_taken())
                && is_inside(record.at)
        })
    }

    /// Returns true if the service grants nothing in the part, apart from requests that were on their way.
    fn grants_nothing(&self) -> bool {
        let (facts, part) = (&self.run.facts, self.part);
        facts.leases.iter().all(|lease| lease.granted < part.from + MOMENT || part.until <= lease.granted)
    }

    /// Returns each claim of the part's sentence, with true if it holds.
    fn claims(&self) -> Vec<(&'static str, bool)> {
        let Run { facts, topology, trace, scenario, .. } = self.run;
        let mut claims = Vec::new();
        let mut check = |form: &'static str, holds: &dyn Fn(ProcessId) -> bool| {
            let text = format!(" {}", self.part.text);
            let has_form =
                |name: &str| form.split('…').all(|piece| text.contains(&piece.replace("{}", name)));
            if let Some(named) = topology.members.iter().find(|member| has_form(&member.name)) {
                claims.push((form, holds(named.process)));
            }
        };
        let is_pause = |kind: FaultKind| kind.stops_processes() && !kind.is_crash();
        check(" {} was paused", &|who| self.has_fault(who, is_pause));
        check(" {} was down", &|who| self.has_fault(who, FaultKind::is_crash));
        check(" {} stalled", &|who| {
            self.has_fault(who, |kind| kind == FaultKind::DiskStall) && self.grants_nothing()
        });
        check(" {} had crashed", &|who| {
            self.has_fault(who, FaultKind::is_crash) || self.had(who, |what| *what == IncidentKind::Restarted)
        });
        check(" {} asked for the lock while it held it", &|who| {
            self.asks(who) && self.had(who, |what| matches!(what, IncidentKind::AwaitsOwnLock { .. }))
        });
        check(" {} had given up", &|who| self.has_ended(who, |why| why != Loss::Released));
        check(" {} had suspended", &|who| {
            self.has_ended(who, |why| matches!(why, Loss::Jeopardy | Loss::Expired))
        });
        check(" {} had asked for a release", &|who| self.has_ended(who, |why| why == Loss::Released));
        check(" {} had ended its program without", &|who| {
            self.had(who, |what| {
                matches!(
                    what,
                    IncidentKind::Finished | IncidentKind::Stopped { .. } | IncidentKind::Restarts { .. }
                )
            })
        });
        check(" {} had not learned", &|who| {
            self.has_lease(who, |lease, _| {
                lease.beliefs.iter().all(|index| facts.beliefs[*index].from > self.at)
            })
        });
        for form in [" {} …its lease …still ran", " {} …had not timed out"] {
            check(form, &|who| self.runs_by(who, |by| by != DeadlineBy::NewLeader));
        }
        check(" {} …kept renewing", &|who| self.runs_by(who, |by| by == DeadlineBy::Renewal));
        check(" {} …a late renewal", &|who| self.runs_by(who, |by| by == DeadlineBy::Renewal));
        check("got no confirmation", &|_| {
            topology
                .group(Group::Workers)
                .any(|worker| self.has_lease(worker.process, |lease, _| lease.beliefs.is_empty()))
        });
        check("had restarted {}'", &|who| self.runs_by(who, |by| by == DeadlineBy::NewLeader));
        for form in [" {} …has no expiry", " {} …connection with its lock", " {} …connection kept the lock"]
        {
            check(form, &|who| {
                self.has_lease(who, |_, deadline| deadline.is_none_or(|one| one.until > self.run.end()))
            });
        }
        check(" {}'…had run out", &|who| {
            self.has_lease(who, |_, deadline| deadline.is_some_and(|one| one.until <= self.at))
        });
        check(" {} kept …while it waited", &|who| {
            self.asks(who)
                || facts
                    .store_waits
                    .iter()
                    .any(|wait| wait.worker == who && self.is_in(wait.from, wait.until))
        });
        check(" {}'…open transaction", &|who| {
            self.had(who, |what| matches!(what, IncidentKind::RowLocked { .. }))
        });
        check("lock-delay", &|_| {
            scenario.lock.delay().0 > Span::ZERO && (self.grants_nothing() || scenario.locks().len() > 1)
        });
        for form in ["had no leader", "had no primary"] {
            check(form, &|_| {
                let newest = facts.leader_terms.iter().rfind(|term| term.from <= self.at);
                newest.is_none_or(|term| !self.is_in(term.from, term.until))
            });
        }
        check("a majority of", &|_| topology.shape != Shape::SingleRecord && self.grants_nothing());
        for form in ["on the leading server may work", "without a worker led"] {
            check(form, &|_| {
                topology.tokens_are_terms
                    && facts.leader_terms.iter().any(|term| self.is_in(term.from, term.until))
            });
        }
        check(" {} …stretched its", &|who| self.runs_by(who, |_| true));
        check("clock stretched", &|_| {
            let is_clock =
                |kind| matches!(kind, FaultKind::ClockDrift | FaultKind::ClockJump | FaultKind::Suspend);
            !facts.wrong_clocks.is_empty() || topology.faults.iter().any(|fault| is_clock(fault.kind))
        });
        check(" {} could not reach", &|who| {
            self.asks(who) && self.has_fault(self.client(who), |kind| kind == FaultKind::Partition)
        });
        check("longer than {}'", &|who| {
            self.asks(who) && self.has_fault(self.client(who), |kind| kind == FaultKind::Delay)
        });
        check(" {} was restarting", &|who| {
            !self.asks(who) && self.had(who, |what| matches!(what, IncidentKind::Restarts { .. }))
        });
        check(" {} waited for …to be queued", &|who| {
            !self.asks(who) && self.had(who, |what| matches!(what, IncidentKind::Read { .. }))
        });
        check("No worker was waiting", &|_| {
            let is_out = |who| !self.asks(who) || self.has_fault(who, FaultKind::is_crash);
            scenario.locks().len() > 1 || topology.group(Group::Workers).all(|worker| is_out(worker.process))
        });
        check(" {} waited until", &|who| self.asks(who));
        check(" {} got no majority", &|who| {
            self.asks(who) && facts.grant_copies.iter().any(|copy| self.is_in(copy.from, Some(copy.until)))
        });
        check(" {} waited for its next poll", &|who| self.asks(who) && !self.polls_in_vain(who));
        check(" {} waited for an answer", &|who| self.asks(who));
        check(" {} waited to try again", &|who| {
            let mut earlier = trace
                .records()
                .iter()
                .filter(|record| record.process == self.client(who) && record.at <= self.at);
            earlier.any(|record| {
                matches!(record.what, RecordKind::Input(InputKind::Refused | InputKind::Closed))
            })
        });
        claims
    }
}

fn sum_defects(run: &Run) -> Vec<String> {
    let (parts, headline) = (&run.focus.wait, run.banner(Move::Opened).headline);
    let total = parts.iter().fold(Span::ZERO, |sum, part| sum + part.length());
    let mut defects = Vec::new();
    if headline.contains("obody worked for") == parts.is_empty() {
        defects.push("a wait and its parts do not come together".to_owned());
    }
    if !parts.is_empty() && !headline.contains(&format!(" {}", rounded_length(total))) {
        defects.push(format!("the parts add up to {total}"));
    }
    if parts.windows(2).any(|pair| pair[0].until != pair[1].from)
        || parts.iter().any(|part| part.from >= part.until)
    {
        defects.push("a gap, an overlap or an empty part".to_owned());
    }
    defects
}

#[test]
fn a_wait_is_the_sum_of_parts_that_hold_throughout() {
    let written = DOCUMENTS
        .iter()
        .filter_map(|(name, document)| Some((name.clone(), simulate(&document.scenario().ok()?))));
    let dropped = drops(sample(250, 6_000)).chain(aimed_drops(sample(40, 1_000)));
    let (mut found, mut forms) = (Vec::new(), std::collections::BTreeSet::new());
    // Each wait has the same weight, or a few locks that last for a day would hide all others.
    let mut unknown_shares = Vec::new();
    for (name, run) in written.chain(dropped.map(|Dropped { name, run, .. }| (name, run))) {
        let mut defects = sum_defects(&run);
        let (mut all, mut unknown) = (0, 0);
        for part in &run.focus.wait {
            let length = part.length().as_micros();
            all += length;
            if part.text.contains(UNKNOWN) {
                unknown += length;
                continue;
            }
            for offset in [0, length / 3, length * 2 / 3, length - 1] {
                let claims = Moment { run: &run, part, at: part.from + Span::from_micros(offset) }.claims();
                forms.extend(claims.iter().map(|(form, _)| *form));
                if claims.is_empty() || claims.iter().any(|(_, holds)| !holds) {
                    defects.push(format!("{claims:?} from {} to {}: {}", part.from, part.until, part.text));
                    break;
                }
            }
        }
        unknown_shares.extend((all > 0).then(|| unknown as f64 / all as f64));
        found.extend(defects.first().map(|defect| format!("{name}: {defect}\n{}", text_of(&run))));
    }
    assert!(found.is_empty(), "{}", found.join("\n"));
    let unknown = unknown_shares.iter().sum::<f64>() / unknown_shares.len() as f64;
    println!("{:.2} % of {} waits have no reason", unknown * 100.0, unknown_shares.len());
    assert!(unknown <= 0.05 && forms.len() >= 18, "{unknown} without a reason; checked: {forms:?}");
}
