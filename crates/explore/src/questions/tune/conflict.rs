//! Explains goals that no settings meet, and finds the nearest ones.

use document::text::{capitalised, join_words, length, rounded_length};
use kernel::Span;

use super::evaluations::Missing;
use super::family::{Family, round_down};
use super::goals::meets;
use super::search::Tuner;
use super::{Goals, Proposal};
use crate::{Effort, Figure, Limit, Tolerance, Tolerances};

impl Tuner<'_> {
    /// Returns why no settings meet all goals, and settings for the nearest goals.
    pub(super) fn conflict(
        &self,
        family: &Family<'_>,
        before: &Tolerances,
    ) -> Result<(String, Vec<Proposal>), Missing> {
        let Some(values) = self.surviving(family)? else { return self.out_of_reach(family, before) };
        let (named, faults) = (self.named(&values), self.goals.survival_text());
        if !self.keeps_exclusion(&values)? {
            return Ok((format!("With {named}, two workers could act at once."), Vec::new()));
        }
        let limits = self.limits(family, &values)?;
        let mut nearest: Vec<Proposal> = self.proposal(Some(values))?.into_iter().collect();
        let mut takeover = String::new();
        for proposal in &mut nearest {
            proposal.goals.takeover = proposal.tolerances.time(Figure::TakeoverCrash);
            takeover = match proposal.goals.takeover {
                Some(time) => format!("takes up to {}", length(time)),
                None => "was not found to end".to_owned(),
            };
        }
        let wanted = length(self.goals.takeover.unwrap_or_default());
        if self.goals.survive.is_empty() {
            let why = format!("Even with {named}, a takeover {takeover}.{limits} The goal is {wanted}.");
            return Ok((why, nearest));
        }
        let fast = match self.in_time(family)? {
            Some(values) if self.keeps_exclusion(&values)? => Some(values),
            _ => None,
        };
        if let Some(mut fast) = self.proposal(fast)? {
            fast.goals = self.reached(&fast.tolerances, &|time| time);
            nearest.push(fast);
        }
        let why = format!(
            "The shortest settings that were found to survive {faults} are {named}. A candidate cannot tell a \
             crashed holder from one that waits, so a takeover then {takeover}.{limits} The goal is {wanted}."
        );
        Ok((why, nearest))
    }

    /// Returns what else keeps a takeover from being sooner than with these values. Each sentence follows a space.
    fn limits(&self, family: &Family<'_>, values: &[Span]) -> Result<String, Missing> {
        let settings = &self.sheets.settings;
        let (configuration, value) = (&settings.configuration, settings.pick(values, family.varied.role));
        let mut sentences = Vec::new();
        match family.grid(value)[..] {
            [_] if family.least_for_job().is_some() => sentences.push(format!(
                " A shorter lease is not tried, because the job of {} takes {}.",
                configuration.holder.name,
                rounded_length(configuration.unrenewed_job().unwrap_or_default())
            )),
            [.., shorter, _] if self.goals.survive.is_empty() => {
                let shorter = family.values(shorter);
                if settings.with(&shorter).is_ok() && !self.keeps_exclusion(&shorter)? {
                    sentences.push(" With a shorter lease, two workers could act at once.".to_owned());
                }
            }
            _ => {}
        }
        sentences.extend(configuration.schedule().map(|schedule| {
            format!(" {} runs only every {}.", configuration.candidate.name, rounded_length(schedule.every))
        }));
        Ok(sentences.concat())
    }

    /// Explains a fault that no settings survive.
    fn out_of_reach(
        &self,
        family: &Family<'_>,
        before: &Tolerances,
    ) -> Result<(String, Vec<Proposal>), Missing> {
        let lacks =
            |figure: &Figure| before.get(*figure).is_none_or(|known| known.limit == Limit::NotApplicable);
        if let Some(figure) = self.figures().into_iter().find(lacks) {
            let why = match (figure, self.sheets.settings.configuration.renews()) {
                (Figure::Job, true) => {
                    "The client renews its lease without a limit, so a job can take any time."
                }
                (_, false) => {
                    "The client does not renew its lease. Only the length of its job counts: use `job`."
                }
                (_, true) => "Both workers hold the lock at once, even without a fault.",
            };
            return Ok((why.to_owned(), Vec::new()));
        }
        let configuration = &self.sheets.settings.configuration;
        if let Some(most) =
            configuration.hold_limit().filter(|most| self.goals.of(Figure::Job) >= Some(*most))
        {
            let settings = configuration.client().settings();
            let own = settings.iter().find(|known| known.setting.key.ends_with("max_duration"));
            let name = own.map_or("renew.max_duration", |known| known.setting.name);
            return Ok((
                format!("The client stops renewing after {}: raise `{name}`.", length(most)),
                Vec::new(),
            ));
        }
        let longest = family.values(self.candidates(family).0.last().copied().unwrap_or(family.varied.value));
        let mut why =
            format!("No settings up to {} survive {}.", self.named(&longest), self.goals.survival_text());
        let limited_by = family.varied.of_product.limited_by;
        if !limited_by.is_empty() && family.varied.of_product.most == longest.first().copied() {
            why += &format!(" That is the default limit of {limited_by}.");
        }
        let is_missed = |known: &&Tolerance| {
            self.goals.of(known.figure).is_some_and(|time| !meets(before, known.figure, time))
        };
        if let Some(key) = before.figures.iter().filter(is_missed).find_map(|known| known.assumes) {
            why += &format!(
                " But a default of our model decides this, not the product: `{key}` of {}. Set `worker.{}.{key}` to your client's value.",
                length(configuration.timeout()),
                configuration.holder.name
            );
        }
        let sheet = self.sheets.sheet(Some(&longest), &self.figures(), Effort::Quick)?;
        let Some(sheet) =
            sheet.filter(|sheet| sheet.figures.iter().all(|known| known.limit != Limit::Unknown))
        else {
            let (faults, named) = (self.goals.survival_text(), self.named(&longest));
            return Ok((
                format!("It is unknown which settings survive {faults}: {named} could not be simulated."),
                Vec::new(),
            ));
        };
        let goals = Goals { takeover: None, ..self.reached(sheet, &round_down) };
        let relaxed = Tuner { goals: &goals, ..*self };
        let values = match (goals.survive.is_empty(), goals.is_survived(before)) {
            (true, _) => None,
            (false, true) => Some(self.sheets.settings.values()),
            (false, false) => relaxed.meeting_all(family)?,
        };
        let missed = sheet.figures.iter().filter(|known| {
            self.goals.of(known.figure).is_some_and(|time| !meets(sheet, known.figure, time))
        });
        let missed: Vec<String> =
            missed.map(|known| format!("`{}` reaches {}", known.figure.name(), known.value_text())).collect();
        let why = if missed.is_empty() { why } else { format!("{why} {}.", capitalised(&missed.join(", "))) };
        Ok((why, relaxed.proposal(values)?.into_iter().collect()))
    }

    /// Returns the goals, with the faults lowered to what a sheet survives.
    fn reached(&self, sheet: &Tolerances, round: &dyn Fn(Span) -> Span) -> Goals {
        let lowered = |&(figure, time): &(Figure, Span)| match meets(sheet, figure, time) {
            true => Some((figure, time)),
            false => {
                sheet.time(figure).map(round).filter(|time| *time > Span::ZERO).map(|time| (figure, time))
            }
        };
        Goals {
            survive: self.goals.survive.iter().filter_map(lowered).collect(),
            takeover: self.goals.takeover,
        }
    }

    /// Returns values under their names: "ttl = 30 s, loop_wait = 10 s and retry_timeout = 10 s".
    fn named(&self, values: &[Span]) -> String {
        let named = self.sheets.settings.list().iter().zip(values);
        let named: Vec<String> =
            named.map(|(setting, value)| format!("{} = {}", setting.name, setting.text(*value))).collect();
        join_words(&named, "and")
    }
}
