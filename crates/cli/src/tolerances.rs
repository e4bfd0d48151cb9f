//! `fencepost tolerances`: the data sheet of a configuration.

use std::fmt::Write as _;

use anyhow::{Result, anyhow, bail};
use document::hint;
use explore::{Extent, Figure, Limit, Margin, Tolerance, ToleranceSearch, Tolerances};

use crate::CommandOutcome;
use crate::all_cores::finish_round;
use crate::args::{ConfigurationArgs, Format, ScenarioArgs, TolerancesArgs};
use crate::output::print;
use crate::scenarios::{NamedDocument, changed, load_changed, problems_error};
use crate::wrap::{item, paragraph};

pub(crate) fn tolerances(args: &TolerancesArgs) -> Result<CommandOutcome> {
    let NamedDocument { name, document } = load(&args.configuration)?;
    let figures = args.run.as_ref().map_or(&Figure::ALL[..], std::slice::from_ref);
    let search = ToleranceSearch::of_figures(&document, figures, explore::Effort::Full);
    let mut search = search.map_err(|problems| problems_error(&name, &problems))?;
    while finish_round(search.parts())? {}
    let sheet = search.result();
    match (&sheet.figures[..], args.format) {
        ([Tolerance { run: Some(run), .. }], _) => print(&run.to_toml())?,
        ([only], _) => bail!("{name}: no run shows `{}` ({})", only.figure.name(), only.value_text()),
        (_, Format::Json) => print(&format!("{:#}\n", sheet.json()))?,
        (_, Format::Text) => print(&format!("Tolerances of {name}\n{}", text(&sheet)))?,
    }
    Ok(CommandOutcome::Done)
}

/// Loads a scenario or a preset, and applies the changes.
pub(crate) fn load(args: &ConfigurationArgs) -> Result<NamedDocument> {
    let ConfigurationArgs { scenario, preset, variant, sets } = args;
    let Some(name) = preset.clone() else {
        let scenario = scenario.clone().unwrap_or_default();
        return load_changed(&ScenarioArgs {
            scenario,
            variant: variant.clone(),
            sets: sets.clone(),
            seed: None,
        });
    };
    let document = explore::preset(&name).map_err(|_| {
        let known = explore::presets();
        match document::nearest(&name, known.iter().copied()) {
            Some(nearest) => anyhow!("unknown preset `{name}`; did you mean `{nearest}`?"),
            None => anyhow!("unknown preset `{name}`; the presets are {}", known.join(", ")),
        }
    })?;
    Ok(NamedDocument { document: changed(&name, document, None, sets)?, name })
}

pub(crate) fn figure(name: &str) -> Result<Figure, String> {
    Figure::named(name).ok_or_else(|| {
        let hint = hint(name, Figure::ALL.map(Figure::name));
        format!("unknown tolerance{}", hint.map_or_else(String::new, |hint| format!("; {hint}")))
    })
}

/// Returns the figures that apply to the last sheet under their headings, each with its caveats, and the margins.
/// `cells` returns the rest of the line of a figure, and `columns` joins one value of each sheet.
pub(crate) fn table(
    sheets: &[&Tolerances],
    cells: impl Fn(&Tolerance) -> String,
    columns: impl Fn(Vec<String>) -> String,
) -> String {
    let (mut text, mut group) = (String::new(), None);
    let Some(last) = sheets.last() else { return text };
    for tolerance in last.figures.iter().filter(|tolerance| tolerance.limit != Limit::NotApplicable) {
        let figure = tolerance.figure;
        if group.replace(figure.group()) != Some(figure.group()) {
            let _ = writeln!(text, "\n{}", figure.group().title());
        }
        let _ = writeln!(text, "  {:<32}{}", figure.label(), cells(tolerance).trim_end());
        text.extend(tolerance.caveat().map(|caveat| item("    ", &format!("({caveat})"))));
        if figure == Figure::Overlap && last.margin.is_some() {
            let row = |cell: fn(Margin) -> Extent| {
                let cell = |sheet: &&Tolerances| sheet.margin.map(|margin| cell(margin).to_string());
                columns(sheets.iter().map(|sheet| cell(sheet).unwrap_or_default()).collect())
            };
            let (time, drift) =
                (row(|margin| Extent::Time(margin.time)), row(|margin| Extent::Ppm(margin.ppm)));
            let _ = writeln!(text, "\n{}\n  {:<32}{time}", Margin::TITLE, "time until the takeover");
            let _ = writeln!(text, "  {:<32}{drift}", "clock drift that it covers");
        }
    }
    text
}

fn text(sheet: &Tolerances) -> String {
    let width = sheet.figures.iter().map(|tolerance| tolerance.value_text().len()).max().unwrap_or(0);
    let mut text = match sheet.settings_text() {
        none if none.is_empty() => none,
        settings => paragraph(&format!("Settings of the holder: {settings}")),
    };
    let cells = |tolerance: &Tolerance| {
        let shortest =
            tolerance.shortest.map(|time| format!("shortest {}", document::text::rounded_length(time)));
        let (value, certainty, name) =
            (tolerance.value_text(), tolerance.certainty(), tolerance.figure.name());
        format!("{value:<width$}  {certainty:<9}{name:<19}{}", shortest.unwrap_or_default())
    };
    text += &table(&[sheet], cells, |values| values.concat());
    if let Some(requests) = sheet.requests {
        text += &paragraph(&format!("\nRequests: {}.", requests.text()));
    }
    text += &paragraph(&format!("\n{}\n{}", sheet.evidence.text(), sheet.notes().join("\n")));
    text + &paragraph(
        "A proven value holds for all phases and random waits. A sampled one is the worst that was found.\n\
         `--run NAME` prints the scenario that shows a value, for `fencepost run -`.",
    )
}
