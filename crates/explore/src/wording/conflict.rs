//! The reason for which no settings meet the goals, in words.

use std::fmt;

use document::lint::Finding;
use document::text::{join_words, length, rounded_length};
use document::{Path, WorkerKey};
use kernel::Span;

use super::sheet_notes::NOT_EXCLUSIVE;
use crate::kit::claim::Extent;
use crate::questions::tolerances::{Figure, Margin, Tolerance};
use crate::questions::tune::conditions::{Breach, Floor};
use crate::questions::tune::{Conflict, Reason};

impl fmt::Display for Conflict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&match &self.reason {
            Reason::LessSafe { values, breach, is_late } => self.exclusion(values, breach, *is_late),
            Reason::Slow { values, takeover, floors } => self.slow(values, *takeover, floors),
            Reason::Lacks(figure) => self.lacks(*figure).to_owned(),
            Reason::HoldLimit(most) => self.hold_limit(*most),
            Reason::Unknown { longest } => self.unknown(longest),
            Reason::OutOfReach { longest, missed } => self.out_of_reach(longest, missed),
        })
    }
}

impl Conflict {
    /// Returns values under their names: "ttl = 30 s, loop_wait = 10 s and retry_timeout = 10 s".
    fn named(&self, values: &[Span]) -> String {
        let named = self.settings.list().iter().zip(values);
        let named = named.map(|(setting, value)| format!("{} = {}", setting.name, setting.text(*value)));
        join_words(&named.collect::<Vec<_>>(), "and")
    }

    /// Describes settings that survive the faults, but are less safe. With `is_late`, their takeover misses the goal, too.
    fn exclusion(&self, values: &[Span], breach: &Breach, is_late: bool) -> String {
        let first = format!("With {}, {}", self.named(values), breach_text(breach));
        match self.goals.takeover {
            Some(goal) if is_late => {
                format!("{first} A takeover would also take more than {}.", length(goal))
            }
            _ => first,
        }
    }

    fn floor(&self, floor: &Floor) -> String {
        let configuration = &self.settings.configuration;
        match floor {
            Floor::Margin => {
                let size =
                    self.margin.map(|margin| format!(" of {}", margin_text(margin))).unwrap_or_default();
                format!(
                    "They keep the current margin{size} between a holder's stop and the takeover. To accept a smaller one, \
                     start from settings that have it."
                )
            }
            Floor::Shutdown(time) => {
                format!("The lease leaves {} for the `shutdown` steps, and 1 s more.", length(*time))
            }
            Floor::Patroni => "Patroni requires loop_wait + 2 × retry_timeout ≤ ttl.".to_owned(),
            Floor::Least(name, value) => {
                format!("No {name} below {} is tried.", length(*value))
            }
            Floor::Job => format!(
                "A shorter lease is not tried, because the job of {} takes {}.",
                configuration.holder.name,
                rounded_length(configuration.unrenewed_job().unwrap_or_default())
            ),
            Floor::Shorter(breach) => format!("With a shorter lease, {}", breach_text(breach)),
        }
    }

    /// Describes the takeover with the shortest settings that survive, and why no shorter ones are offered.
    fn slow(&self, values: &[Span], takeover: Option<Span>, floors: &[Floor]) -> String {
        let floors = floors.iter().map(|floor| self.floor(floor)).reduce(|all, next| format!("{all} {next}"));
        let (configuration, named, faults) =
            (&self.settings.configuration, self.named(values), self.goals.survival_text());
        let takes = takeover
            .map_or("was not found to end".to_owned(), |time| format!("takes up to {}", length(time)));
        let first = if self.goals.survive.is_empty() {
            format!("Even with {named}, a takeover {takes}.")
        } else {
            format!(
                "The shortest settings that were found to survive {faults} are {named}. A candidate cannot tell a \
                 crashed holder from one that waits, so a takeover then {takes}."
            )
        };
        let every = configuration.schedule().map(|runs| rounded_length(runs.every));
        let runs = every.map(|every| format!("{} runs only every {every}.", configuration.candidate.name));
        let goal = self.goals.takeover.map(|time| format!("The goal is {}.", length(time)));
        sentences([Some(first), floors, runs, goal])
    }

    fn lacks(&self, figure: Figure) -> &'static str {
        match (figure, self.settings.configuration.renews()) {
            (Figure::Job, true) => "The client renews its lease without a limit, so a job can take any time.",
            (_, false) => {
                "The client does not renew its lease. Only the length of its job counts: use `job`."
            }
            (_, true) => NOT_EXCLUSIVE,
        }
    }

    fn hold_limit(&self, most: Span) -> String {
        let all = self.settings.configuration.client().settings();
        let is_limit = |key| Path::of_setting(key, "").is(WorkerKey::RENEW_MAX_DURATION);
        let own = all.iter().find(|known| is_limit(known.setting.key));
        let name = own.map_or("renew.max_duration", |known| known.setting.name);
        format!("The client stops renewing after {}: raise `{name}`.", length(most))
    }

    fn unknown(&self, longest: &[Span]) -> String {
        let (faults, named) = (self.goals.survival_text(), self.named(longest));
        format!("It is unknown which settings survive {faults}: {named} could not be simulated.")
    }

    /// Describes the figures that even the longest settings miss.
    fn out_of_reach(&self, longest: &[Span], missed: &[Tolerance]) -> String {
        let first =
            format!("No settings up to {} survive {}.", self.named(longest), self.goals.survival_text());
        let lease = self.settings.list()[0].of_product;
        let is_at_limit = !lease.limited_by.is_empty() && lease.most == longest.first().copied();
        let limit = is_at_limit.then(|| format!("That is the default limit of {}.", lease.limited_by));
        let client = self.settings.configuration.client();
        let assumed = missed.iter().find_map(|known| known.assumes).map(|key| {
            let (timeout, holder) = (length(client.timeout), &client.worker.name);
            format!(
                "But a default of our model decides this, not the product: `{key}` of {timeout}. Set \
                 `worker.{holder}.{key}` to your client's value."
            )
        });
        let reaches = |known: &Tolerance| format!("`{}` reaches {}", known.figure.name(), known.value_text());
        let reached = missed.iter().map(reaches).reduce(|all, next| format!("{all}, {next}"));
        sentences([Some(first), limit, assumed, reached.map(|all| all + ".")])
    }
}

/// Returns "13 s (26 % of the lease)".
fn margin_text(margin: Margin) -> String {
    format!("{} ({} of the lease)", length(margin.time), Extent::Ppm(margin.ppm))
}

/// Returns the end of a sentence.
fn breach_text(breach: &Breach) -> String {
    match breach {
        Breach::Lint(finding) => {
            let Finding { rule, problem, .. } = &**finding;
            format!("`lint` reports the error `{}` at `{}`. {}", rule.name(), problem.path, problem.message)
        }
        Breach::Overlap => "two workers could act at once.".to_owned(),
        Breach::Margin { before, after } => {
            format!("the margin would shrink from {} to {}.", margin_text(*before), margin_text(*after))
        }
    }
}

fn sentences(all: [Option<String>; 4]) -> String {
    all.into_iter().flatten().collect::<Vec<_>>().join(" ")
}
