//! A data sheet as text and as JSON.

use document::text::{length, rounded_length, seconds};
use kernel::Span;
use serde_json::{Value, json};

use super::claims;
use crate::kit::claim::{Extent, LeftOut};
use crate::questions::tolerances::{Figure, FigureGroup, Limit, Margin, Requests, Tolerance, Tolerances};

impl FigureGroup {
    /// Returns the heading.
    pub const fn title(self) -> &'static str {
        match self {
            Self::Survival => "The holder keeps the lock through",
            Self::Takeover => "The next worker takes over within",
            Self::Overlap => "Two workers act at once for",
            Self::Risk => "Data is at risk from",
        }
    }
}

impl Tolerance {
    /// Returns the value in a few words: "8 s", "none up to 60 s".
    pub fn value_text(&self) -> String {
        let is_risk = self.figure.group() == FigureGroup::Risk;
        match self.limit {
            Limit::Pending => "not examined yet".to_owned(),
            Limit::NotApplicable => "does not apply".to_owned(),
            Limit::Unknown if self.is_invalid => "unknown: invalid experiment".to_owned(),
            Limit::Unknown => "unknown: too many events".to_owned(),
            Limit::At(_) if self.needs_no_fault() => "even without it".to_owned(),
            Limit::At(limit) => limit.to_string(),
            Limit::Beyond(most) if is_risk => format!("none up to {most}"),
            Limit::Beyond(most) if self.figure.is_waiting_time() => format!("no end within {most}"),
            Limit::Beyond(most) => format!("at least {most}"),
        }
    }

    /// Returns "proven", "sampled", or "assumed" if a default of the model decides the value; nothing for a figure without a value.
    pub fn certainty(&self) -> &'static str {
        match self.limit {
            _ if self.assumes.is_some() => "assumed",
            Limit::At(_) | Limit::Beyond(_) if self.proven => "proven",
            Limit::At(_) | Limit::Beyond(_) => "sampled",
            Limit::Pending | Limit::NotApplicable | Limit::Unknown => "",
        }
    }

    /// Returns what limits the figure, in a few words: "the servers keep running".
    pub fn caveat(&self) -> Option<String> {
        let claim = self.claim.as_ref()?;
        let words = |part: &LeftOut| {
            Some(match part {
                LeftOut::Restart { loses_lock: false } => "the servers keep running".to_owned(),
                LeftOut::Restart { .. } => "the servers keep running: a restart loses the lock".to_owned(),
                LeftOut::TcpBackoff => "TCP's back-off can lower it".to_owned(),
                LeftOut::LostHost(time) => format!("up to {} if the host is lost", rounded_length(*time)),
                LeftOut::Assumed(key) if self.assumes.is_some() => {
                    format!("depends on `{key}`, which is not set")
                }
                LeftOut::Assumed(key) => format!("assumed `{key}`"),
                LeftOut::Part(path) => format!("without `{path}`"),
                LeftOut::RepeatedWrites if self.figure == Figure::Pause => "no write is repeated".to_owned(),
                LeftOut::RepeatedWrites => format!(
                    "left out: a pause of more than {} can make the holder repeat a write",
                    length(self.repeats_after?)
                ),
                // These concern whole groups of figures, and have a note.
                _ => return None,
            })
        };
        let alone = if self.figure == Figure::RiskDrift { "nobody is cut off; " } else { "" };
        let duration =
            claim.scope.duration.map(|time| format!("{alone}simulated for {}", rounded_length(time)));
        let conditions = claim.conditions.iter().map(|condition| condition.text().to_owned());
        conditions
            .chain(claim.left_out.iter().filter_map(words))
            .chain(duration)
            .reduce(|all, next| format!("{all}; {next}"))
    }

    fn json(&self) -> Value {
        let unit = if self.figure == Figure::RiskDrift { "ppm" } else { "us" };
        let (status, limit, examined) = match self.limit {
            Limit::Pending => ("pending", None, None),
            Limit::NotApplicable => ("not-applicable", None, None),
            Limit::Unknown => ("unknown", None, None),
            Limit::At(limit) => ("found", Some(limit), None),
            Limit::Beyond(most) => ("not-found", None, Some(most)),
        };
        let mut json = json!({
            unit: limit.map(Extent::number),
            "proven": self.proven,
            "link": self.link(),
            "status": status,
            "assumes": self.assumes,
            "caveat": self.caveat(),
            format!("examined_{unit}"): examined.map(Extent::number),
            format!("shown_{unit}"): self.shown.map(Extent::number),
        });
        if self.figure.group() == FigureGroup::Takeover {
            json["shortest_us"] = json!(self.shortest.map(Span::as_micros));
        }
        json
    }
}

impl Margin {
    /// Words before its time.
    pub const TITLE: &str = "A holder that is cut off has a margin of";
}

impl Requests {
    /// Returns the load in words: "0.5 per second from the holder, 0.3 from each candidate".
    pub fn text(&self) -> String {
        let [holder, candidate] =
            [self.holder, self.candidate].map(|per_ks| seconds(per_ks as i64 * 1_000, 0));
        format!("{holder} per second from the holder, {candidate} from each candidate")
    }
}

impl Tolerances {
    /// Returns the settings in words: "ttl 30 s, loop_wait 10 s". Empty for a lock without durations.
    pub fn settings_text(&self) -> String {
        let named = self.values.iter().map(|known| format!("{} {}", known.setting.name, known.text()));
        named.collect::<Vec<_>>().join(", ")
    }

    /// Returns what is wrong with settings even if they meet a goal: "two workers can act at once for 4 s".
    pub fn hazard(&self) -> Option<String> {
        let overlap = self.get(Figure::Overlap).and_then(|overlap| match overlap.limit {
            Limit::At(time) if time > Extent::Time(Span::ZERO) => Some(time.to_string()),
            Limit::Beyond(time) => Some(format!("more than {time}")),
            _ => None,
        });
        let overlap = overlap.map(|time| format!("two workers can act at once for {time}"));
        let is_at_risk = self.figures.iter().any(Tolerance::needs_no_fault);
        let risk = is_at_risk.then(|| "data is at risk even without a fault".to_owned());
        overlap.into_iter().chain(risk).reduce(|overlap, risk| format!("{overlap}, and {risk}"))
    }

    /// Returns the report of `fencepost tolerances --json`.
    pub fn json(&self) -> Value {
        let rate = |per_ks: u64| per_ks as f64 / 1_000.0;
        let load = |load: Requests| json!({ "holder": rate(load.holder), "candidate": rate(load.candidate) });
        let mut json: Value = self.figures.iter().map(|known| (known.figure.name(), known.json())).collect();
        json["requests_per_second"] = json!(self.requests.map(load));
        json["settings_us"] =
            self.values.iter().map(|known| (known.setting.name, known.value.as_micros())).collect();
        json["margin"] = json!(self.margin.map(|own| json!({ "us": own.time.as_micros(), "ppm": own.ppm })));
        json["claims"] = claims::json(&self.claims());
        json["evidence"] = self.evidence.json();
        json["notes"] = json!(self.notes());
        json["runs"] = json!(self.runs);
        json
    }
}
