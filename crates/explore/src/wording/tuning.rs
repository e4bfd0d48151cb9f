//! Goals, proposals and conflicts of `tune`, as text and as JSON.

use document::text::{join_words, length};
use kernel::Span;
use serde_json::{Value, json};

use super::claims;
use super::report::{by_format, set};
use crate::questions::tolerances::{Figure, Tolerances};
use crate::questions::tune::{Goals, Proposal, Tuning};

impl Goals {
    /// Returns all goals in words: "survive an outage of 30 s, take over within 90 s".
    pub fn text(&self) -> String {
        let survival = (!self.survive.is_empty()).then(|| format!("survive {}", self.survival_text()));
        let takeover = self.takeover.map(|time| format!("take over within {}", length(time)));
        survival.into_iter().chain(takeover).collect::<Vec<_>>().join(", ")
    }

    /// Returns the faults in words: "an outage of 30 s and added latency of 8 s".
    pub(crate) fn survival_text(&self) -> String {
        let is_both = self.of(Figure::OutageRefused) == self.of(Figure::OutageSilent);
        let fault = |(figure, time): &(Figure, Span)| {
            let noun = match figure {
                Figure::OutageSilent if is_both => return None,
                Figure::OutageRefused if is_both => "an outage of",
                Figure::OutageRefused => "refused connections for",
                Figure::OutageSilent => "a silent outage of",
                Figure::Latency => "added latency of",
                _ => &format!("{} of", figure.label()),
            };
            Some(format!("{noun} {}", length(*time)))
        };
        join_words(&self.survive.iter().filter_map(fault).collect::<Vec<_>>(), "and")
    }

    fn json(&self) -> Value {
        let all = self.survive.iter().copied().chain(self.takeover.map(|time| (Figure::TakeoverCrash, time)));
        all.map(|(figure, time)| (format!("{}_us", figure.name()), time.as_micros())).collect()
    }
}

impl Tuning {
    /// Returns the report of `fencepost tune --json`.
    pub fn json(&self) -> Value {
        let list = |all: &[Proposal]| all.iter().map(|one| one.json(&self.before)).collect::<Value>();
        json!({
            "settings": list(&self.proposals),
            "before": self.before.json(),
            "conflict": self.conflict.as_ref().map(ToString::to_string),
            "nearest": list(&self.nearest),
            "claims": claims::json(&self.claims()),
            "evidence": self.before.evidence.json(),
        })
    }
}

impl Proposal {
    /// Returns what is wrong with the settings, or worse than `before`: "the margin shrinks from 30 s to 27 s".
    pub fn hazard(&self, before: &Tolerances) -> Option<String> {
        let times = before.margin.zip(self.tolerances.margin).map(|(old, new)| (old.time, new.time));
        let text = |(old, new)| format!("the margin shrinks from {} to {}", length(old), length(new));
        let shrinks = times.filter(|(old, new)| new < old).map(text);
        self.tolerances.hazard().or(shrinks)
    }

    fn json(&self, before: &Tolerances) -> Value {
        let mut texts = by_format(&self.snippets, |snippet| &snippet.text);
        // Programs read this field also for products that have no flags.
        texts.entry("flags").or_insert_with(|| json!(""));
        json!({
            "set": set(&self.set),
            "tolerances": self.tolerances.json(),
            "goals": self.goals.json(),
            "as": texts,
            "places": by_format(&self.snippets, |snippet| snippet.place),
            "hazard": self.hazard(before),
        })
    }
}
