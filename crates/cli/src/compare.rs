//! `fencepost compare`: one table of locks against faults.

use std::fmt::Write as _;

use anyhow::{Context as _, Result, anyhow};
use document::hint;
use explore::{Cell, CellSearch, LockFault, LockReport, LockTable, Search};

use crate::CommandOutcome;
use crate::all_cores::finish;
use crate::args::CompareArgs;
use crate::output::print;
use crate::scenarios::{NamedDocument, problems_error};
use crate::tolerances::load;

/// Width of the sentences under the table.
const WIDTH: usize = 80;

pub(crate) fn compare(args: &CompareArgs) -> Result<CommandOutcome> {
    let NamedDocument { name, document } = load(&args.configuration)?;
    let locks: Vec<&str> = args.locks.iter().map(String::as_str).collect();
    let fence = (args.fence || args.no_fence).then_some(args.fence);
    let table =
        LockTable::new(&document, &locks, fence).map_err(|problems| problems_error(&name, &problems))?;
    if let Some((lock, fault)) = &args.run {
        let row = table.rows.iter().find(|row| row.lock == *lock);
        let row = row.with_context(|| format!("the table has no row `{lock}`; add it with --locks"))?;
        let mut search = row.search(*fault);
        finish([&mut search as &mut dyn Search])?;
        let why = || anyhow!("{lock}: {}", row.needs().unwrap_or_else(|| "the cell has no run".to_owned()));
        print(&search.result().ok_or_else(why)?.run.to_toml())?;
        return Ok(CommandOutcome::Done);
    }
    let mut searches = table.column_searches();
    finish(searches.iter_mut().map(|search| search as &mut dyn Search))?;
    let cells: Vec<_> = searches.iter().map(CellSearch::result).collect();
    print(&match (args.json, args.markdown) {
        (true, _) => format!("{:#}\n", table.report(&cells).json()),
        (_, true) => table.report(&cells).markdown(args.page.as_deref()),
        _ => text(&table, &cells),
    })?;
    Ok(CommandOutcome::Done)
}

/// Reads the name of a row.
pub(crate) fn lock(name: &str) -> Result<String, String> {
    let (name, known) = (name.trim(), [explore::presets(), vec![LockTable::OWN]].concat());
    match document::nearest(name, known.iter().copied()) {
        _ if known.contains(&name) => Ok(name.to_owned()),
        Some(nearest) => Err(format!("unknown lock; did you mean `{nearest}`?")),
        None => Err(format!("unknown lock; the locks are {}", known.join(", "))),
    }
}

/// Reads `LOCK:FAULT`.
pub(crate) fn cell(text: &str) -> Result<(String, LockFault), String> {
    let (row, name) = text.split_once(':').ok_or("expected LOCK:FAULT, such as etcd:pause")?;
    let faults = || LockFault::COLUMNS.iter().copied().chain([LockFault::Failover]);
    let fault = faults().find(|fault| fault.name() == name).ok_or_else(|| {
        let hint = hint(name, faults().map(LockFault::name));
        format!("unknown fault{}", hint.map_or_else(String::new, |hint| format!("; {hint}")))
    })?;
    Ok((lock(row)?, fault))
}

fn text(table: &LockTable, cells: &[Option<Cell>]) -> String {
    let report = table.report(cells);
    let mut text = format!("{}\n\n{}", wrapped(&report.conclusion(), ""), grid(report));
    let _ = writeln!(text, "\n{}", wrapped(&format!("{} {}", LockTable::LEGEND, table.setup.text()), ""));
    text.extend(report.notes().iter().map(|note| wrapped(&format!("- {note}"), "  ") + "\n"));
    let switch =
        if table.setup.is_fenced { "--no-fence turns the fence off" } else { "--fence turns a fence on" };
    text + &format!("\n{switch}. --run LOCK:FAULT prints a cell's scenario.\n")
}

/// Returns the table, with two lines for the headings and for each lock.
fn grid(report: LockReport<'_>) -> String {
    let line = |title: &str, cells: Vec<String>| [vec![title.to_owned()], cells].concat();
    let heading = |fault: &LockFault| {
        let (above, below) = fault.title().rsplit_once(' ').unwrap_or(("", fault.title()));
        (above.to_owned(), below.to_owned())
    };
    let (above, below) = LockFault::COLUMNS.iter().map(heading).unzip();
    let mut lines = vec![line("", above), line("", below)];
    for (row, cells) in report.rows() {
        let data = |cell: &Option<Cell>| match cell {
            Some(cell) if cell.is_unsafe() => cell.data_text().to_uppercase(),
            Some(cell) => cell.data_text().to_owned(),
            None => "-".to_owned(),
        };
        lines.push(line(&row.title(), cells.iter().map(data).collect()));
        if cells.iter().any(Option::is_some) {
            let idle = cells.iter().map(|cell| cell.as_ref().map(Cell::short_idle_text).unwrap_or_default());
            lines.push(line("  idle", idle.collect()));
        }
    }
    let width = |column: usize| lines.iter().map(|line| line[column].chars().count()).max().unwrap_or(0) + 2;
    let mut text = String::new();
    for line in &lines {
        let padded = line.iter().enumerate().map(|(column, cell)| format!("{cell:<0$}", width(column)));
        let _ = writeln!(text, "{}", padded.collect::<String>().trim_end());
    }
    text
}

/// Breaks a text into lines, but not between a number and its unit.
fn wrapped(text: &str, indent: &str) -> String {
    let mut lines = vec![String::new()];
    let mut words = text.split(' ').peekable();
    while let Some(word) = words.next() {
        let unit = words.next_if(|_| word.ends_with(|last: char| last.is_ascii_digit()));
        let word = unit.map_or_else(|| word.to_owned(), |unit| format!("{word} {unit}"));
        match lines.last_mut() {
            Some(line) if line.is_empty() => *line = word,
            Some(line) if line.len() + word.len() < WIDTH => *line += &format!(" {word}"),
            _ => lines.push(format!("{indent}{word}")),
        }
    }
    lines.join("\n")
}
