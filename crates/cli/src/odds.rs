//! `fencepost odds`: reports the outcome for every value of a duration.

mod text;

use anyhow::{Result, bail};
use document::model::Scenario;
use document::product::Evidence;
use document::text::join_words;
use document::{FaultKey, NetworkKey, Owner, Path};
use explore::{Certainty, Exposure, HarmfulTime, HarmfulTimeSearch, Odds, OddsSearch, Outcome, Vary, report};
use serde_json::json;

use crate::CommandOutcome;
use crate::all_cores::{finish, finish_round};
use crate::args::{OddsArgs, OddsFormat};
use crate::output::{print, write_output};
use crate::scenarios::{NamedDocument, load_changed, problems_error};
use crate::wrap::{item, paragraph};

pub(crate) fn odds(args: &OddsArgs) -> Result<CommandOutcome> {
    if args.lengths.is_some() && args.format == OddsFormat::Csv {
        bail!("--lengths cannot be used with --csv");
    }
    let NamedDocument { name, document } = load_changed(&args.scenario)?;
    let scenario = document.scenario().map_err(|problems| problems_error(&name, &problems))?;
    let (first, second) = match args.vary.as_slice() {
        [] => bail!("choose a duration to vary: {}", examples(&scenario)),
        [first] => (first, None),
        [first, second] => (first, Some(second)),
        _ => bail!("--vary: expected one or two durations, found {}", args.vary.len()),
    };
    let wrong = |problems| problems_error(&name, &problems);
    let mut search = OddsSearch::new(&document, first, second).map_err(wrong)?;
    if let Some(shard) = args.shard {
        return shard.examine(&document, &args.vary, &mut search);
    }
    let mut harmful_time = match &args.lengths {
        Some(_) if second.is_some() => bail!("--lengths: vary only the start of a fault"),
        Some(lengths) => {
            let fault = fault_of(first)?;
            let starts = (*first.path == *Path::fault(&fault, FaultKey::AT)).then_some(first);
            Some(HarmfulTimeSearch::for_lengths(&document, &fault, starts, lengths).map_err(wrong)?)
        }
        None => None,
    };
    finish(search.searches().chain(harmful_time.iter_mut().flat_map(HarmfulTimeSearch::round)))?;
    if let Some(search) = &mut harmful_time {
        while finish_round(search.round())? {}
    }
    let incidents = args.lengths.clone().zip(harmful_time).map(|(lengths, search)| {
        let OddsArgs { runs_per_day, faults_per_day, workers, .. } = *args;
        (search.result(), Exposure { runs_per_day, faults_per_day, workers, lengths })
    });
    report(&scenario, first, &search.odds().map_err(wrong)?, incidents, args.format)
}

/// Returns the fault whose start or length varies.
fn fault_of(vary: &Vary) -> Result<String> {
    let fault = vary.path.name_of(Owner::Fault).map(str::to_owned);
    let Some(fault) = fault else { bail!("--lengths: vary the start of a fault, not {}", vary.path) };
    Ok(fault)
}

/// Prints the outcomes as a table, JSON or CSV.
pub(crate) fn report(
    scenario: &Scenario,
    first: &Vary,
    odds: &Odds,
    incidents: Option<(HarmfulTime, Exposure)>,
    format: OddsFormat,
) -> Result<CommandOutcome> {
    let is_incomplete = |(time, exposure): &(HarmfulTime, Exposure)| {
        time.incidents(exposure).certainty == Certainty::Incomplete
    };
    let has_unknown = odds.share(Outcome::Unknown) > 0.0 || Evidence::of(scenario).is_open();
    let leaves_harm_open = has_unknown && odds.share(Outcome::Harm) == 0.0;
    let is_complete =
        odds.is_complete() && !leaves_harm_open && !incidents.as_ref().is_some_and(is_incomplete);
    if format == OddsFormat::Json {
        let mut object = report::odds_json(odds, scenario);
        if let Some((time, exposure)) = incidents {
            let incidents = time.incidents(&exposure);
            object["incidents_per_year"] = incidents.per_year_in_all().into();
            let lengths = time.by_length.iter().map(|(length, harmful)| json!({ "length_us": length.as_micros(), "harmful_us": harmful.as_micros() }));
            object["incidents"] = json!({
                "certainty": incidents.certainty.name(),
                "harmful_seconds": time.mean_seconds(&exposure.lengths),
                "lengths": lengths.collect::<Vec<_>>(),
                "sentence": incidents.to_string(),
                "notes": time.notes(&exposure),
            });
        }
        write_output(format!("{object:#}\n").as_bytes(), None)?;
    } else if format == OddsFormat::Csv {
        write_output(report::csv(odds).as_bytes(), None)?;
    } else {
        let often = incidents.map(|(time, exposure)| {
            let answer =
                paragraph(&format!("\nHow often does it violate safety? {}", time.incidents(&exposure)));
            time.notes(&exposure).iter().fold(answer, |text, note| text + &item("  ", note))
        });
        print(&(text::table(scenario, first, odds) + &often.unwrap_or_default()))?;
    }
    Ok(if is_complete { CommandOutcome::Done } else { CommandOutcome::Unknown })
}

/// Returns examples of `--vary`: the start of each fault.
pub(crate) fn examples(scenario: &Scenario) -> String {
    let faults = scenario.fault.iter().filter(|fault| fault.enabled());
    let example = |path: &str| format!("--vary {path}=0s..{}", scenario.duration);
    let starts: Vec<String> = faults.map(|fault| example(&Path::fault(fault.id(), FaultKey::AT))).collect();
    if starts.is_empty() { example(&Path::network(NetworkKey::DELAY)) } else { join_words(&starts, "or") }
}
