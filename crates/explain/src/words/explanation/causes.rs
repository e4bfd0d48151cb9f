//! Describes faults, wrong clocks and settings.

use document::model::{Client, longest_hold};
use document::text::{drift, rounded_length};
use judge::facts::{Block, FaultTarget, Loss};
use judge::verdict::LostBy;
use kernel::{HostId, SimTime, Span};

use super::Narrator;
use crate::candidates::{Cause, NetworkSetting, StoreSetting, WorkerSetting};
use crate::outcome::Outcome;
use crate::words::phrases::{fault_target, instant, length, period};
use crate::words::sentence::Phrase;

impl Narrator<'_> {
    /// Describes a cause that took effect `at` an instant.
    pub(super) fn cause(self, at: SimTime, cause: &Cause) -> Phrase {
        let host_name = |host: &HostId| &*self.run.topology.hosts[usize::from(host.0)];
        match cause {
            Cause::Fault(fault) => {
                let block = self.run.facts.block(*fault);
                self.fault(block.expect("only a fault that began is a candidate"))
            }
            Cause::Drift { host, ppm } => Phrase::of(host_name(host), format!("clocks ran {}", drift(*ppm))),
            Cause::Offset { host, micros } => {
                let way = if *micros > 0 { "ahead" } else { "behind" };
                let by = length(Span::from_micros(micros.unsigned_abs()));
                Phrase::of(host_name(host), format!("wall clock was {by} {way}"))
            }
            Cause::LockRisk(text) => Phrase::words(text),
            Cause::Worker(index, setting) => {
                let client = Client::of(self.run.scenario, &self.run.scenario.worker[*index]);
                Phrase::by(&client.worker.name, self.worker_setting(at, &client, setting))
            }
            Cause::Store(index, setting) => self.store_setting(at, *index, setting),
            Cause::Network(NetworkSetting::Loss) => Phrase::words("the network loses messages"),
            Cause::Network(NetworkSetting::Duplication) => Phrase::words("the network duplicates messages"),
            Cause::Network(NetworkSetting::Delay(delay)) => {
                Phrase::words(format!("messages take up to {}", rounded_length(*delay)))
            }
        }
    }

    pub(super) fn fault(self, block: &Block) -> Phrase {
        let (fault, target) = (self.run.topology.fault(block.fault), fault_target(self.run.topology, block));
        let (past, fill) =
            (fault.kind.text().past, |template: &str| fault.details.fill_for(template, &target));
        let (has_names, are_several) = match &block.target {
            FaultTarget::Processes(processes) => (true, processes.len() > 1),
            FaultTarget::Host(_) => (true, false),
            FaultTarget::Links(_) | FaultTarget::NotFound => (false, false),
        };
        // The templates of faults that hit processes begin with a placeholder for them.
        let what = match past.split_once(' ') {
            Some(("{on}", rest)) if has_names => match rest.split_once(' ') {
                Some(("was", state)) if are_several => Phrase::by(&target, "were ").then(&fill(state)),
                _ => Phrase::by(&target, fill(rest)),
            },
            Some(("{on's}", rest)) if has_names => Phrase::of(&target, fill(rest)),
            _ => Phrase::words(fill(past)),
        };
        if fault.kind.is_instant() {
            return what.then(" at ").then(&instant(block.from));
        }
        let interval = self.run.interval(block);
        let remark = if interval.until.is_some() && self.run.follows_check(block) {
            ", after checking its lease"
        } else if self.run.is_overridden(block) {
            ", except during another drift"
        } else {
            ""
        };
        what.then(" ").then(&period(interval)).then(remark)
    }

    /// Returns the words after the name of the worker.
    fn worker_setting(self, at: SimTime, client: &Client<'_>, setting: &WorkerSetting) -> String {
        let has_lease = client.ttl != Span::ZERO;
        match *setting {
            WorkerSetting::Risk(ref text) => text.clone(),
            WorkerSetting::NoRenewal if !has_lease => "does not check its connection".to_owned(),
            WorkerSetting::NoRenewal => {
                // The sentence about such a loss says that the holder does not renew.
                let has_stopped =
                    matches!(self.run.subject.lost(), Some((_, LostBy::Holder(Loss::StopTime))));
                if has_stopped && self.run.outcome == Outcome::Lost {
                    return format!(
                        "needs the lock for longer than its lease of {} allows",
                        rounded_length(client.ttl)
                    );
                }
                unrenewed(client)
            }
            WorkerSetting::RenewalLimit(most) => format!("stops renewing after {}", rounded_length(most)),
            WorkerSetting::RenewalInterval(every) => {
                let verb = if has_lease { "renews" } else { "checks its connection" };
                format!("{verb} only every {}", rounded_length(every))
            }
            WorkerSetting::Retry(retry) => format!("retries a renewal only after {}", rounded_length(retry)),
            WorkerSetting::Timeout(timeout) => {
                format!("waits only {} for the lock service", rounded_length(timeout))
            }
            WorkerSetting::Margin(margin) => {
                format!("stops {} before its lease expires", rounded_length(margin))
            }
            WorkerSetting::FirstAttempt => {
                "counts its lease from its first attempt to acquire the lock".to_owned()
            }
            WorkerSetting::CheckInterval(every) => {
                format!("checks its lease only every {}", rounded_length(every))
            }
            WorkerSetting::Shutdown => format!("began its shutdown steps at {}", instant(at)),
            WorkerSetting::Shared { key, other } => {
                format!("has the same {key} as {}", self.run.scenario.worker[other].name)
            }
        }
    }

    fn store_setting(self, at: SimTime, index: usize, setting: &StoreSetting) -> Phrase {
        let store = &self.run.scenario.store[index];
        match setting {
            StoreSetting::Risk(text) => Phrase::by(&store.name, text),
            StoreSetting::Expired(entry) => {
                let what = self.run.facts.entry_noun(entry, self.run.topology);
                let key = if store.durations().fence_ttl.is_some() { " (fence_ttl)" } else { "" };
                Phrase::of(&store.name, format!("{what} expired at {}{key}", instant(at)))
            }
            StoreSetting::FenceTtl(ttl) => {
                Phrase::by(&store.name, format!("has a fence_ttl of {}", rounded_length(*ttl)))
            }
            StoreSetting::Latency(most) => {
                Phrase::by(&store.name, format!("needs {} for a write", rounded_length(*most)))
            }
        }
    }
}

/// Says that a worker does not renew, with the library's name for the lease, and the work that outlasts it.
fn unrenewed(client: &Client<'_>) -> String {
    let is_queue = client.lock.is_queue();
    let verb = if is_queue { "extend the message's timeout" } else { "renew its lease" };
    let text = format!("does not {verb} of {}", rounded_length(client.ttl));
    let job = client.worker.program.as_deref().map_or(Span::ZERO, longest_hold);
    if job <= client.ttl {
        return text;
    }
    let mut settings = client.settings().into_iter().map(|value| value.setting);
    let (job, ttl) = (rounded_length(job), rounded_length(client.ttl));
    match settings.find(|setting| setting.key == "lock.ttl") {
        Some(setting) if client.preset().is_some() => {
            format!("works for {job}, longer than its {} of {ttl}", setting.name)
        }
        Some(_) | None => format!("works for {job} but {text}"),
    }
}
