//! Strips in words.

use document::Path;
use document::model::Scenario;
use document::text::{capitalised, count, singular};
use scenario::{Availability, Tone, Verdict};

use crate::kit::outcome::Outcome;
use crate::kit::strip::{Interval, Strip};

/// Reads a number of a verdict.
type Number = fn(&Verdict) -> u64;

impl Strip {
    /// Describes the outcomes: "Invoices are charged more than once (5,000 duplicates) for 1 % of start times."
    /// The words for the damage are those of the scenario's stores. Claims "whatever the start time" only if
    /// every value is proven.
    pub fn sentence(&self, scenario: &Scenario) -> String {
        let (one, many) = names(&self.vary.path);
        let is_proven = self.intervals().iter().all(|interval| interval.proven);
        let examined = self.share_of(|interval| interval.assessment.is_some());
        let share = |has: &dyn Fn(&Interval) -> bool| self.share_of(has) / examined;
        let range = |share: f64| match is_proven {
            _ if share < 1.0 - f64::EPSILON * 8.0 => {
                let tried = if is_proven { many.to_owned() } else { format!("the {many} tried") };
                format!(" for {} of {tried}", percent(share))
            }
            true => format!(", whatever the {one}"),
            false => format!(" for all {many} tried"),
        };
        let has_store = !self.lacks_store();
        let unknown = share(&|interval| interval.tone().is_none() && interval.assessment.is_some());
        let none = if has_store { "No damage" } else { "No two workers work at once" };
        let (mut out, other_damage) = match share(&Interval::is_unsafe) {
            _ if self.worst() == Outcome::Invalid && examined == 0.0 => {
                return format!("The scenario is invalid with every {one}.");
            }
            _ if examined == 0.0 => return String::new(),
            0.0 if unknown > 0.0 => (String::new(), 0.0),
            0.0 if is_proven => (format!("{none}, whatever the {one}."), 0.0),
            0.0 => (format!("{none} for the {many} tried."), 0.0),
            all if !has_store => (format!("Two workers work at once{}.", range(all)), 0.0),
            all => {
                let (damage, part) = self.damage(scenario);
                (format!("{}{}.", capitalised(&damage), range(part / examined)), all - part / examined)
            }
        };
        if let Some(why) = self.unsettled().filter(|_| unknown > 0.0) {
            out +=
                &format!(" The outcome is unknown{}: {}.", range(unknown), scenario::unsettled_reason(why));
        }
        let of = |availability| {
            share(&|interval| interval.tone() == Some(Tone::Fault) && interval.has(availability))
        };
        for (what, share) in [
            ("There is other damage", other_damage),
            ("Work is left unfinished", of(Availability::NoProgress)),
            ("The lock is stuck", of(Availability::Stuck)),
            ("The lock is lost", of(Availability::Lost)),
        ] {
            if share > f64::EPSILON * 8.0 {
                out += &format!(" {what}{}.", range(share));
            }
        }
        out.trim_start().to_owned()
    }

    /// Describes the worst kind of damage, "invoices are charged more than once", and returns the share
    /// of values with it.
    fn damage(&self, scenario: &Scenario) -> (String, f64) {
        let (effects, done) = effect(scenario);
        let kinds: [(Number, &str, String); 4] = [
            (|verdict| verdict.duplicates, effects, format!("{done} more than once")),
            (|verdict| verdict.corrupting, "stale writes", "applied to the new holder's data".into()),
            (|verdict| verdict.unlocked_accepted, "writes", "accepted without the lock".into()),
            (|verdict| verdict.lost_acks, "acknowledged changes", "lost".into()),
        ];
        let worst = kinds.into_iter().find(|(number, ..)| self.most(*number) > 0);
        let Some((number, noun, done)) = worst else {
            return ("data is damaged".to_owned(), self.share(Outcome::Harm));
        };
        let most = self.most(number);
        let is_so = |interval: &Interval| interval.is_unsafe() && number(&interval.most) > 0;
        let all_alike =
            self.intervals().iter().filter(|one| is_so(one)).all(|one| number(&one.least) == most);
        let up_to = if all_alike { "" } else { "up to " };
        let damage = if self.most(|verdict| verdict.duplicates) > 0 {
            // The verdict does not say how many different effects the duplicates repeat.
            let duplicates = if most == 1 { "duplicate" } else { "duplicates" };
            format!("{noun} are {done} ({up_to}{} {duplicates})", count(most))
        } else if most == 1 {
            format!("{up_to}1 {} is {done}", singular(noun))
        } else {
            format!("{up_to}{} {noun} are {done}", count(most))
        };
        (damage, self.share_of(is_so))
    }

    fn harmful(&self) -> impl Iterator<Item = &Interval> {
        self.intervals().iter().filter(|interval| interval.is_unsafe())
    }

    fn most(&self, number: Number) -> u64 {
        self.harmful().map(|interval| number(&interval.most)).max().unwrap_or_default()
    }
}

/// Returns the name of a duration's values, in singular and plural.
fn names(path: &Path) -> (&'static str, &'static str) {
    match path.table_and_key().1 {
        "at" => ("start time", "start times"),
        "for" => ("duration", "durations"),
        "ttl" => ("lease duration", "lease durations"),
        "margin" => ("margin", "margins"),
        "every" => ("renewal interval", "renewal intervals"),
        _ => ("value", "values"),
    }
}

/// Returns the stores' words for their effects: "invoices" and "charged". Several stores with
/// different words get general ones.
fn effect(scenario: &Scenario) -> (&str, &str) {
    let mut stores = scenario
        .store
        .iter()
        .map(|store| store.effect.as_ref().map(|effect| (effect.noun.as_str(), effect.verb.as_str())));
    let first = stores.next().flatten();
    first.filter(|first| stores.all(|other| other == Some(*first))).unwrap_or(("effects", "applied"))
}

/// Formats a share between 0 and 1, without rounding it to nothing or to everything.
pub(crate) fn percent(share: f64) -> String {
    // Integers, because float formatting would add to the size of the page.
    match (share * 1_000.0).round() as u64 {
        0 => "less than 0.1 %".to_owned(),
        tenths @ 1..10 => format!("0.{tenths} %"),
        991.. => "more than 99 %".to_owned(),
        tenths => format!("{} %", (tenths + 5) / 10),
    }
}

#[cfg(test)]
mod tests {
    use document::Document;

    use super::*;

    /// Returns the strip of a built-in scenario, and the scenario.
    fn strip(story: &str, edits: &[(&str, &str)], vary: &str) -> (Strip, Scenario) {
        let mut document = Document::parse(scenario::story(story).unwrap().text).unwrap();
        edits.iter().for_each(|(path, value)| document.set(path, value).unwrap());
        (Strip::of(&document, &vary.parse().unwrap()).unwrap(), document.scenario().unwrap())
    }

    const UNFENCED: (&str, &str) = ("store.billing.kind", "unfenced");

    #[test]
    fn damage_is_told_in_the_words_of_the_store() {
        let (strip, scenario) = strip("billing", &[UNFENCED], "fault.a-pause.at=0s..10s");
        let sentence = strip.sentence(&scenario);
        assert!(
            sentence.starts_with("Invoices are charged more than once (5,000 duplicates) for "),
            "{sentence}"
        );
        assert!(sentence.contains(" % of start times."), "{sentence}");
    }

    #[test]
    fn a_strip_without_damage_says_so() {
        let (strip, scenario) = strip("billing", &[], "fault.a-pause.at=3s..5s");
        assert_eq!(strip.sentence(&scenario), "No damage, whatever the start time.");
    }

    /// After a pause of 10.05 s, most stale writes arrive before the next holder has used the store.
    #[test]
    fn the_share_of_damage_is_not_called_that_of_accepted_writes() {
        let (strip, scenario) =
            strip("kleppmann-gc-pause", &[("fault.gc.for", "10.05s")], "fault.gc.at=0s..20s");
        let damaged = strip.share_of(|interval| interval.least.corrupting > 0);
        assert!(strip.share_of(|interval| interval.least.stale_accepted > 0) > 10.0 * damaged);
        let sentence = strip.sentence(&scenario);
        assert!(sentence.contains(&percent(damaged)) && !sentence.contains("accepted"), "{sentence}");
    }

    #[test]
    fn damage_for_every_value_has_no_percentage() {
        let (strip, scenario) = strip("billing", &[UNFENCED], "fault.a-pause.at=4s..4.001s");
        assert_eq!(
            strip.sentence(&scenario),
            "Invoices are charged more than once (5,000 duplicates), whatever the start time."
        );
    }

    /// A search that has not ended claims nothing about the values that it has not tried.
    #[test]
    fn an_unfinished_search_speaks_of_what_it_tried() {
        let document = Document::parse(scenario::story("billing").unwrap().text).unwrap();
        let vary = "fault.a-pause.at=0s..60s".parse().unwrap();
        let mut search = crate::kit::strip::StripSearch::new(&document, &vary).unwrap();
        let scenario = document.scenario().unwrap();
        assert_eq!(search.strip().sentence(&scenario), "");
        search.advance(2);
        let sentence = search.strip().sentence(&scenario);
        assert!(sentence.ends_with("tried."), "{sentence}");
    }

    #[test]
    fn a_share_is_never_rounded_away() {
        for (share, text) in [
            (0.000_01, "less than 0.1 %"),
            (0.004, "0.4 %"),
            (0.0096, "1 %"),
            (0.126, "13 %"),
            (0.998, "more than 99 %"),
        ] {
            assert_eq!(percent(share), text);
        }
    }
}
