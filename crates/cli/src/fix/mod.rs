//! `fencepost fix`: lists the changes that repair damage, a lost or stuck lock, or a job without progress.

mod grid;

use std::fmt::Write as _;

use anyhow::Result;
use document::product::Snippet;
use document::text::count;
use document::{Document, ValueChange};
use explore::{Fix, FixCell, FixSearch, FixTable, Fixes, Mark, Purpose, RemedyLines, report};
use scenario::code::code_of_remedies;
use scenario::listing;

use crate::CommandOutcome;
use crate::all_cores::finish_round;
use crate::args::{FixArgs, ListFormat};
use crate::output::{Styled, write_output};
use crate::scenarios::{NamedDocument, load_changed, problems_error};
use crate::wrap::{USUAL_COLUMNS, Wrap, item, paragraph, terminal_columns};

/// Most lines of a terminal that the summary has for one row of the table.
const ROW_LINES: usize = 3;

pub(crate) fn fix(args: &FixArgs) -> Result<CommandOutcome> {
    let NamedDocument { name, document } = load_changed(&args.scenario)?;
    let scenario = document.scenario().map_err(|problems| problems_error(&name, &problems))?;
    let search =
        args.vary.as_ref().map_or_else(|| FixSearch::of(&document), |vary| FixSearch::new(&document, vary));
    let search = finished(search.map_err(|problems| problems_error(&name, &problems))?.for_every_cell())?;
    let format = ListFormat::chosen(args.format, args.all);
    let (fixes, table) = (search.result(), search.whole_table());
    let assumptions = listing::assumptions(&document, &scenario);
    if format == ListFormat::Json {
        let mut json = report::fixes_json(&fixes, &assumptions, fixes.warning(&document).as_ref());
        json["table"] = table.json(&fixes, &document);
        write_output(format!("{json:#}\n").as_bytes(), None)?;
    } else {
        let mut out = Styled::default();
        let lead = if format == ListFormat::Summary { fixes.headline() } else { fixes.findings() };
        out.push(&format!("{}\n{}", paragraph(&scenario.title), paragraph(&lead)));
        if !table.rows.is_empty() {
            grid::push(&mut out, &table, &fixes, &lead);
        }
        let mut text = if format == ListFormat::Summary {
            summary(&table, &fixes)
        } else {
            details(&document, &table, &fixes)
        };
        for assumption in &assumptions {
            let _ = write!(text, "\n{}", paragraph(&assumption.text()));
            if fixes.needs_no_fix() {
                text += &remedies_after(&assumption.changes, document.clone())?;
            }
        }
        out.push(&text);
        out.print()?;
    }
    let own_row = table.rows.iter().take(1).flat_map(|row| row.cells.iter().flatten());
    let is_unknown = fixes.fixes.is_empty() && Mark::leave_damage_open(own_row.map(FixCell::mark));
    Ok(if is_unknown { CommandOutcome::Unknown } else { CommandOutcome::Done })
}

fn finished(mut search: FixSearch) -> Result<FixSearch> {
    while finish_round(search.parts())? {}
    Ok(search)
}

/// Returns the first remedy of each purpose for the scenario with these changes.
fn remedies_after(changes: &[ValueChange], mut document: Document) -> Result<String> {
    changes.iter().try_for_each(|change| document.set(&change.path, &change.value))?;
    let fixes = finished(FixSearch::of(&document)?)?.result();
    let mut out = String::new();
    for fix in Purpose::ALL.iter().filter_map(|purpose| fixes.recommended(*purpose).next()) {
        let RemedyLines { heading, limit, .. } = fixes.lines_of(fix);
        out += &(item("- ", &heading) + &item("  ", &limit));
    }
    Ok(if out.is_empty() { out } else { format!("Remedies in that case:\n{out}") })
}

/// Returns the lines of the listings that a fix removes and adds.
fn changed_lines(document: &Document, fix: &Fix) -> String {
    let (mut fixed, mut out) = (document.clone(), String::new());
    if fix.apply(&mut fixed).is_ok() {
        for line in listing::changed_lines(document, &fixed) {
            let _ = writeln!(out, "   {line}");
        }
    }
    out
}

/// Returns a few lines for each row.
fn summary(table: &FixTable, fixes: &Fixes) -> String {
    if fixes.fixes.is_empty() {
        return "\n--all shows what was tried.\n".to_owned();
    }
    if table.rows.len() == 1 {
        return "\n--all shows the changes that improve no cell, or need lucky timing.\n".to_owned();
    }
    let mut out = String::from("\n");
    for (place, index) in table.rows.iter().filter_map(|row| row.fix).enumerate() {
        out += &row_lines(&format!("{}. ", place + 1), fixes, &fixes.fixes[index]);
    }
    out + "\nThe options are for `fencepost run`. --all shows the details of each remedy.\n"
}

/// Returns the options of a fix, and as much about its risks and its price as fits into the lines of a row.
fn row_lines(number: &str, fixes: &Fixes, fix: &Fix) -> String {
    let width = terminal_columns().unwrap_or(USUAL_COLUMNS).max(1);
    let height = |text: &str| text.lines().map(|line| line.chars().count().div_ceil(width)).sum::<usize>();
    let mut out = format!("{number}{}\n", options(fix));
    if height(&out) > ROW_LINES {
        out = format!("{number}--all has its options.\n");
    }
    let RemedyLines { risks, price, .. } = fixes.lines_of(fix);
    for text in [risks, price].iter().filter(|text| !text.is_empty()) {
        let lines = Wrap::to(width).item("   ", text);
        if height(&out) + height(&lines) <= ROW_LINES {
            out += &lines;
        }
    }
    out
}

/// Returns the lines that say how to make a change: in a real system, and in the scenario.
fn instructions(document: &Document, fixes: &Fixes, fix: &Fix) -> String {
    let precondition = fixes.lines_of(fix).precondition;
    let mut out = if precondition.is_empty() { precondition } else { item("   ", &precondition) };
    out += &(changed_lines(document, fix) + &snippets(fix));
    for sample in code_of_remedies(document, &fix.remedies) {
        let _ = writeln!(out, "   Sample: {}, on the page under Share, More, Code", sample.file);
    }
    out + &format!("   {}\n", options(fix))
}

fn options(fix: &Fix) -> String {
    fix.changes.iter().map(ValueChange::option).collect::<Vec<_>>().join(" ")
}

/// Returns the lines with the settings in the product's syntax.
fn snippets(fix: &Fix) -> String {
    let mut out = String::new();
    for Snippet { place, text, .. } in fix.snippets() {
        let start = if text.contains('\n') { "\n" } else { " " };
        let _ = writeln!(out, "   {place}:{}", format!("{start}{text}").replace('\n', "\n     "));
    }
    out
}

/// Returns all about each fix. Those with a row come first, and have its number.
fn details(document: &Document, table: &FixTable, fixes: &Fixes) -> String {
    let mut out = String::from("\n");
    let mut order: Vec<usize> = table.rows.iter().filter_map(|row| row.fix).collect();
    order.extend((0..fixes.fixes.len()).filter(|index| table.rows.iter().all(|row| row.fix != Some(*index))));
    for (index, fix) in order.into_iter().map(|index| &fixes.fixes[index]).enumerate() {
        out += &item(&format!("{}. ", index + 1), &format!("{} ({})", fix.name(), fix.sort_text()));
        for line in [fixes.effect_of(fix), fixes.cost_of(fix), fixes.breaks_of(fix)] {
            out += &item("   ", &line);
        }
        let _ = writeln!(
            out,
            "   Purpose: {}.\n{}",
            table.heading(fix.purpose(fixes)),
            instructions(document, fixes, fix)
        );
    }
    if let Some(note) = fixes.repeated_writes() {
        out += &paragraph(&note);
    }
    if !fixes.fixes.is_empty() {
        let (takeover, renewals) = (fixes.cost.takeover_text(), fixes.cost.renewals_text());
        out += &paragraph("To try a change, add its options to `fencepost run` or `fencepost odds`.");
        out += &paragraph(&format!(
            "Takeover after a crash without a change: {takeover}. Renewals per hour: {renewals}."
        ));
    }
    out += &paragraph(&format!("{} Runs: {}.", fixes.coverage(), count(fixes.runs)));
    out + &paragraph(&fixes.evidence.text())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_shell_reads_an_option_as_it_is() {
        let of = |value: &str| ValueChange { path: "a.b".to_owned(), value: value.to_owned() }.option();
        assert_eq!(of("1.5s"), "--set a.b=1.5s");
        assert_eq!(of("it's $HOME"), r"--set 'a.b=it'\''s $HOME'");
    }
}
