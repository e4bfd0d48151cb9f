//! `fencepost tune`: settings that meet goals for the tolerances.

use std::fmt::Write as _;

use anyhow::{Context as _, Result, anyhow};
use explore::{Goals, Proposal, Tolerance, Tolerances, TuneSearch, Tuning};

use crate::CommandOutcome;
use crate::all_cores::finish_round;
use crate::args::{Format, TuneArgs};
use crate::output::print;
use crate::scenarios::{NamedDocument, problems_error};
use crate::tolerances::{load, table};
use crate::wrap::{item, paragraph};

pub(crate) fn tune(args: &TuneArgs) -> Result<CommandOutcome> {
    let mut goals = Goals { takeover: args.takeover, ..Goals::default() };
    for text in &args.survive {
        goals.add_survival(text).map_err(|why| anyhow!("--survive {text}: {why}"))?;
    }
    let NamedDocument { name, document } = load(&args.configuration)?;
    let mut search =
        TuneSearch::new(&document, &goals).map_err(|problems| problems_error(&name, &problems))?;
    while finish_round(search.parts())? {}
    let tuning =
        search.result().with_context(|| format!("the search for settings of {name} has no result"))?;
    print(&match args.format {
        Format::Json => format!("{:#}\n", tuning.json()),
        Format::Text => paragraph(&format!("Goal for {name}: {}", goals.text())) + &text(&tuning, &search),
    })?;
    Ok(if tuning.conflict.is_none() { CommandOutcome::Done } else { CommandOutcome::Failed })
}

fn text(tuning: &Tuning, search: &TuneSearch) -> String {
    let (mut text, settings) = (String::new(), search.settings());
    let is_met = search.goals().are_met(&tuning.before);
    if is_met {
        let but = tuning.before.hazard().map(|hazard| format!(", but {hazard}")).unwrap_or_default();
        text += &paragraph(&if settings.has_assumed() {
            format!("The settings that the import assumed would meet this goal{but}. Yours can differ.")
        } else {
            format!("The current settings already meet this goal{but}.")
        });
    }
    if let Some(conflict) = &tuning.conflict {
        text += &paragraph(&format!("\nNo settings were found that meet this goal.\n{conflict}"));
    }
    let proposals: Vec<&Proposal> =
        tuning.proposals.iter().chain(&tuning.nearest).filter(|_| !is_met).collect();
    for (nth, proposal) in (1..).zip(&proposals) {
        let title = match (&tuning.conflict, &proposals[..]) {
            (Some(_), _) => format!("Option {nth}, for the nearest goal: {}", proposal.goals.text()),
            (None, [_]) => "Settings".to_owned(),
            (None, _) if nth == 1 => "Option 1".to_owned(),
            (None, _) => format!("Option {nth}, the closest to the goal"),
        };
        let _ = write!(text, "\n{}", paragraph(&title));
        for (setting, value) in settings.list().iter().zip(&proposal.values) {
            let now = if settings.is_assumed(setting) { "assumed to be" } else { "now" };
            let (name, old) = (setting.name, setting.text(setting.value));
            let _ = writeln!(text, "  {name}: {} ({now} {old})", setting.text(*value));
        }
        if let Some(hazard) = proposal.hazard(&tuning.before) {
            text += &item("  ", &format!("With these settings, {hazard}."));
        }
        // Plain words would repeat the lines above.
        for snippet in proposal.snippets.iter().filter(|snippet| snippet.format != "settings") {
            let _ = writeln!(text, "\n  {}:\n    {}", snippet.place, snippet.text.replace('\n', "\n    "));
        }
    }
    let sheets: Vec<&Tolerances> = std::iter::once(&tuning.before)
        .chain(proposals.iter().map(|proposal| &proposal.tolerances))
        .collect();
    [text, comparison(&sheets), paragraph(&tuning.before.evidence.text()), notes(&sheets)].concat()
}

fn title(nth: usize, sheets: usize) -> String {
    match (nth, sheets) {
        (_, 1) => "now".to_owned(),
        (0, _) => "before".to_owned(),
        (_, 2) => "after".to_owned(),
        _ => format!("option {nth}"),
    }
}

/// Returns the notes of the sheets. One that not all of them have follows the titles of its columns.
fn notes(sheets: &[&Tolerances]) -> String {
    let mut lines: Vec<String> = Vec::new();
    let notes: Vec<Vec<String>> = sheets.iter().map(|sheet| sheet.notes()).collect();
    for note in notes.iter().flatten() {
        let columns = (0..sheets.len()).filter(|nth| notes[*nth].contains(note));
        let columns: Vec<String> = columns.map(|nth| title(nth, sheets.len())).collect();
        let line = match columns.len() == sheets.len() {
            true => paragraph(note),
            false => paragraph(&format!("({}) {note}", columns.join(", "))),
        };
        if !lines.contains(&line) {
            lines.push(line);
        }
    }
    lines.concat()
}

/// Returns the sheets side by side.
fn comparison(sheets: &[&Tolerances]) -> String {
    let cell = |sheet: &Tolerances, figure| {
        let tolerance = sheet.get(figure)?;
        Some(match tolerance.certainty() {
            "" | "sampled" => tolerance.value_text(),
            certainty => format!("{} ({certainty})", tolerance.value_text()),
        })
    };
    let cells =
        sheets.iter().flat_map(|sheet| sheet.figures.iter().filter_map(|known| cell(sheet, known.figure)));
    let width = cells.map(|cell| cell.len()).max().unwrap_or(0) + 2;
    let row = |cells: Vec<String>| {
        cells.iter().fold(String::new(), |row, cell| format!("{row}{cell:<width$}")).trim_end().to_owned()
    };
    let titles = row((0..sheets.len()).map(|nth| title(nth, sheets.len())).collect());
    let cells = |known: &Tolerance| {
        row(sheets.iter().map(|sheet| cell(sheet, known.figure).unwrap_or_default()).collect())
    };
    let figures = table(sheets, cells, row);
    let rate = |sheet: &&Tolerances| {
        let rate = sheet.requests.map(|requests| document::text::seconds(requests.holder as i64 * 1_000, 0));
        rate.unwrap_or_else(|| "-".to_owned())
    };
    let requests = row(sheets.iter().map(rate).collect());
    let note = paragraph("Values that are not proven are the worst of the sampled runs.");
    format!("\n{:34}{titles}{figures}\n{:34}{requests}\n\n{note}", "", "Holder's requests per second")
}
